"""In which states of a counterexample its claim is false, and what the property reads there."""

from contextlib import suppress

from clusterproof.checker.search.replay.violation import judged_at_the_end
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.runtime.compiled import Compiled


def false_states(compiled: Compiled, found: Counterexample) -> dict[int, frozenset[int]]:
    """The index of each row in which the claim is false (for `reachable`: true), with the slots that were read."""
    path, prop = found.path, found.instance.prop
    last = len(path.steps)
    false: dict[int, frozenset[int]] = {}
    for at in [last] if prop.kind == "step" or prop is NO_DEADLOCK else range(last + 1):
        start = max(0, at - 1)
        step = Path(steps=path.steps[start:at], rows=path.rows[start : at + 1])
        with suppress(SpecError, UserCodeError):  # no search may have asked the property about this state
            reads = reads_if_false(compiled, found, step, was_false=at - 1 in false)
            if reads is not None:
                false[at] = reads
    return false


def reads_if_false(compiled: Compiled, found: Counterexample, path: Path, *, was_false: bool) -> frozenset[int] | None:
    """The slots that the property reads at the end of a path, if the claim of `found` is false there; else None.

    was_false: whether it was false a step earlier. `leads_to` counts as false from `given` until `then`.
    """
    prop, row = found.instance.prop, path.rows[-1]
    if prop is NO_DEADLOCK:
        return frozenset() if compiled.is_deadlock(row, compiled.steps(row)) else None
    for judgement in judged_at_the_end(compiled, compiled.explained, found.instance, path):
        if prop.kind in LIVENESS:
            is_false = not judgement.good and (prop.kind != "leads_to" or was_false or judgement.given)
        else:
            wanted = prop.kind == "reachable"
            is_false = any(made.holds is wanted and made.says == found.says for made, _ in judgement.claims)
        if is_false:
            return frozenset(slot % len(compiled.schema.slots) for slot in judgement.reads)
    return None
