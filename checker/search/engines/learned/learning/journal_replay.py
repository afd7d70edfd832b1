"""Rebuilds a learner from its journal, and hashes a learner to verify the result."""

from collections.abc import Callable, Iterator

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.learning import journal
from clusterproof.checker.search.engines.learned.learning.cuts import Cuts
from clusterproof.checker.search.engines.learned.learning.learner import Learner
from clusterproof.checker.search.engines.learned.machine_code.model_hash import canonical, digest
from clusterproof.checker.search.engines.learned.trees.transitions import Transition
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.compiled import Compiled


def replay(
    cuts: Cuts,
    calls: NDArray[np.int64],
    differences: NDArray[np.uint32],
    misses: NDArray[np.int32],
    rename: Callable[[], None],
) -> None:
    """Repeat the calls. Raises the exception of a function that raised none when it was recorded."""
    learner, pending = cuts.learner, list[tuple[int, str, Transition]]()
    for kind, root, effect, row in _rows(learner.initial_rows[0], calls, differences):
        match kind:
            case journal.ACTION:
                pending.append((root, row, learner.evaluate_action(root, row)))
            case journal.LEARN:
                learner.learn_actions(pending)
                pending = []
            case journal.STATE | journal.STEP:
                _learn_property(learner, kind, root, row, effect)
            case journal.RENAME:
                rename()
            case journal.CUT_ACTION:
                cuts.cut_action(root)
            case journal.CUT_PROPERTY:
                cuts.cut_property(root)
            case journal.MISSES:
                cuts.learn(misses[: root * effect].reshape(root, effect), lambda _: None)
                misses = misses[root * effect :]
            case journal.CLEAR:
                cuts.clear()
            case journal.FIT:
                cuts.fit(root, effect)
            case journal.NAME:
                cuts.name(root, effect >> 2 & 0x3FFFFFFF, effect >> 32, effect & 3)
            case journal.JUDGE:
                cuts.leaf(learner.findings[root], effect)


def _learn_property(learner: Learner, kind: int, root: int, row: str, effect: int) -> None:
    finding = learner.finding_of_step(root) if kind == journal.STEP else learner.state_findings[root]
    try:
        if kind == journal.STEP:
            learner.learn_step(root, row, effect)
        else:
            learner.learn_state(root, row)
    except (UserCodeError, ImpureError) as error:
        finding.error = error


def _rows(
    first_row: str, calls: NDArray[np.int64], differences: NDArray[np.uint32]
) -> Iterator[tuple[int, int, int, str]]:
    """The kind, root, effect and row of every call."""
    start = 0
    for kind, root, effect, end in calls.T.tolist():
        characters = list(first_row)
        for slot, value in differences[:, start:end].T.tolist():
            characters[slot] = chr(value)
        start = end
        yield kind, root, effect, "".join(characters)


def digest_of(learner: Learner) -> str:
    """A hash of the learner's arrays for compiled code, and of the meaning of their numbers."""
    return digest(_texts(learner))


def _texts(learner: Learner) -> Iterator[str | bytes]:
    yield repr((learner.columns.slots, learner.columns.capacity))
    for forest in (learner.actions, learner.states, learner.steps):
        yield repr(forest.direct)
        yield forest.roots.tobytes()
        yield forest.nodes.tobytes()
    for part in learner.effects.lasting_arrays():
        yield part.tobytes()
    for instance, effect in learner.effects.by_number:
        yield repr(
            (instance.number, effect.number, effect.label, effect.writes, effect.raw, effect.marks, effect.awaited)
        )
    for judgements in (learner.state_judgements, learner.step_judgements):
        yield judgements.value.items.tobytes()
        for finding, judgement in judgements.results:
            claims = [(made.says, made.holds) for made, _ in judgement.claims]
            yield repr((finding.instance.prop.name, finding.instance.object_name, claims, judgement.response))
    yield repr(sorted(prop.name for prop in learner.distinguished))
    yield from numbering_of(learner.compiled)


def numbering_of(compiled: Compiled) -> Iterator[str]:
    """The value behind each code of each slot."""
    for slot, values in enumerate(compiled.schema.decode):
        yield f"{slot} {len(values)}"
        yield from map(canonical, values)
