"""Checks that a replayed execution still violates its property."""

from clusterproof.checker.search.replay.replay import ReplayError, steps_called
from clusterproof.checker.search.shared.answers import Counterexample, fairness_of
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.endless_runs import breaks_property, undecided_deadlock, undecided_in, unfair_to
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK, JudgeFunction
from clusterproof.checker.search.shared.slow_steps import SlowSteps
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import PropertyInstance


def require_violation(compiled: Compiled, found: Counterexample) -> None:
    """Raise ReplayError if the execution violates nothing (for `reachable`: is no witness)."""
    prop, rows = found.instance.prop, found.path.rows
    if prop is NO_DEADLOCK:
        _require_deadlock(compiled, rows[-1])
    elif prop.kind in LIVENESS:
        if not breaks_property(compiled, found):
            raise ReplayError("the steps are possible, but the property holds in the end")
        _require_fairness(compiled, found)
    elif found.says not in claims_at_the_end(compiled, found.instance, found.path, holds=prop.kind == "reachable"):
        raise ReplayError(f"the steps are possible, but {found.says!r} is no longer broken")


def _require_deadlock(compiled: Compiled, row: str) -> None:
    steps = compiled.steps(row)
    if (undecided := undecided_deadlock(compiled, row, steps)) is not None:
        raise undecided.error("whether the last state is a deadlock")
    if not compiled.is_deadlock(row, steps):
        raise ReplayError("the last state has steps: it is no longer a deadlock")


def claims_at_the_end(compiled: Compiled, property_instance: PropertyInstance, path: Path, *, holds: bool) -> list[str]:
    """The claims about the last state or the last step that are true (or false)."""
    judgements = judged_at_the_end(compiled, compiled.judge, property_instance, path)
    return [made.says for judgement in judgements for made, _ in judgement.claims if made.holds is holds]


def judged_at_the_end(compiled: Compiled, judge: JudgeFunction, about: PropertyInstance, path: Path) -> list[Judgement]:
    """Evaluate a property on the last state, or on each outcome that the last step may have been."""
    if about.prop.kind != "step":
        return [judge(about, path.rows[-1])]
    if not path.steps:
        return []
    (instance, label), (before, after) = path.steps[-1], path.rows[-2:]
    steps = (step for step in steps_called(compiled, before, (instance, label)) if step.row == after)
    return [judge(about, before, step.raw, instance.info if about.prop.wants_step else None) for step in steps]


def _require_fairness(compiled: Compiled, found: Counterexample) -> None:
    """Raise ReplayError if the loop is not fair."""
    if labels := unfair_to(compiled, found, fairness_of(compiled, found.instance.prop)):
        name = next(str(each) for each in compiled.promised if each.number == labels.bit_length() - 1)
        raise ReplayError(f"the loop is not fair: {name} never happens")
    if SlowSteps(compiled).stalls(found):
        raise ReplayError("the loop is not fair: its slow steps never take time, although a timer runs")
    if (undecided := undecided_in(compiled, found)) is not None:
        raise undecided.error("whether the loop is fair")
