"""The assumptions that all verdicts of a system share, and the `cover` marks that it declares."""

from collections.abc import Callable
from functools import lru_cache
from typing import Any

from clusterproof.checker.search.shared.answers import has_clock
from clusterproof.checker.search.shared.marks import marks_named_by
from clusterproof.checker.search.shared.slow_steps import own_slow_steps
from clusterproof.notices import Notice, Place, as_notices
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.surroundings import purity_assumptions
from clusterproof.runtime.user_code import user_functions
from clusterproof.system import System
from clusterproof.wording import dashed

TIMED_ASSUMPTIONS = (
    "every component acts as soon as it can",
    "faults happen, and end, only at moments when something else is due",
)
SLOW_STEPS = "steps that are not urgent happen only at moments when something is due"


def assumptions_of(compiled: Compiled, *, has_ticked: bool = False) -> tuple[Notice, ...]:
    """The assumptions of every verdict: those of the system, its constraint, its timing and its budgets.

    has_ticked: whether the proofs were repeated for every second.
    """
    system = compiled.system
    given = (system.notices.get(str(each), each) for each in system.assumptions)
    lines = [*system.late_assumptions(), *given, *impurities_of(system)]
    if system.constraint is not None:
        lines.append(f"the search stops where the constraint {system.constraint.name} does not hold")
    if has_clock(compiled):
        ticks = compiled.ticks or has_ticked
        lines += TIMED_ASSUMPTIONS[:1] if ticks else TIMED_ASSUMPTIONS
        lines += [SLOW_STEPS] if own_slow_steps(compiled) and not ticks else []
    budgets = system.budgets.items()
    lines += (
        Notice(f"budget {dashed(action.name)}: {getattr(budget, 'value', budget)}", place=Place.SCOPE)
        for action, budget in budgets
    )
    return tuple(dict.fromkeys(as_notices(lines)))


def impurities_of(system: System[Any]) -> tuple[str, ...]:
    """The assumptions about functions that use more than the state, also those in the user's other files."""
    modules = {getattr(each, "__module__", None) for each in system.functions}
    elsewhere = (each for each in user_functions(system.functions) if each.__module__ not in modules)
    return purity_assumptions([*system.functions, *elsewhere])


def declared_marks(compiled: Compiled) -> list[str]:
    """The `cover("...")` marks in the source of the actions, and of the functions that they call."""
    functions = frozenset(each.action.function for each in compiled.instances if each.action is not None)
    return [*_built_in_marks(functions)] if all(map(is_built_in, functions)) else marks_named_by(functions)


@lru_cache
def _built_in_marks(functions: frozenset[Callable[..., Any]]) -> list[str]:
    """Reading the source is slow, and many searches of a cluster have the same actions."""
    return marks_named_by(functions)
