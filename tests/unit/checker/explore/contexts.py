"""Walk contexts of small systems and constructed counterexamples, for tests of the explorer."""

from collections.abc import Sequence
from typing import Any

from clusterproof import System
from clusterproof.checker.check.selection import instances_of, selected
from clusterproof.checker.search.replay.replay import steps_named
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.walks.candidates import try_steps
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.runtime.compiled import Compiled


def context_of(system: System[Any]) -> WalkContext:
    """Return the walk context of a system with all its properties."""
    compiled = Compiled(system)
    return WalkContext(compiled, instances_of(compiled, selected(system, None)))


def example_of(context: WalkContext, steps: str, says: str = "", stem: int | None = None) -> Counterexample:
    """Return the counterexample to the first property that consists of these steps, e.g. "a.go() a.choose()->x".

    stem: the number of steps before the loop, if there is one. Raises AssertionError if the steps violate nothing.
    """
    about = context.monitor.statuses[0].instance
    named = [tuple(word.partition("->")[::2]) for word in steps.split()]
    taken = steps_named(context.compiled, named)
    path = Path(steps=tuple(taken), rows=(context.starts[0],))
    raw = Counterexample(instance=about, says=says, path=path, loop_from=stem)
    found = try_steps(context, raw, taken[:stem])
    assert found is not None, "the steps break nothing"
    return found


def text_of(example: Counterexample | None) -> str:
    """Return the steps of a counterexample in one line, or "none" if there is no counterexample."""
    return "none" if example is None else line_of(example.path.steps)


def line_of(steps: Sequence[tuple[Any, str]]) -> str:
    """Return steps in one line."""
    return " ".join(f"{instance}->{label}" if label else str(instance) for instance, label in steps)
