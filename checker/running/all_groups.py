"""Repeats the proofs of independent groups in the whole cluster, if it is small enough.

Faults happen only when a timer is due. So a group has more behaviours beside the timers of other groups than alone.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence

import attrs

from clusterproof.assumption_kinds import SpecificAssumption
from clusterproof.checker.inputs.targets.division import with_only_properties
from clusterproof.checker.inputs.targets.subject import Preparation, Subject
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.stop_reason import StoppedBy
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.joined_groups import GroupResult
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.running.one_check import OneCheck, with_time_left
from clusterproof.checker.search.shared.stopping import deferred_interrupts
from clusterproof.system import Bounds

MAX_PLACEMENTS, MAX_STATES_IN_GROUPS = 64, 20_000
"""With more initial states together, or more states in the groups, the whole cluster is too large to try."""

MAX_STATES = 300_000
"""How many states the search of the whole cluster may find."""
OWN_TIMERS = SpecificAssumption(
    "faults and users strike a workload only when one of its own timers is due; --slicing off adds those of the others"
)
"""The assumption of a proof that was only made for a group, if the groups may notice each other's timers."""


def with_groups_together(
    result: CheckResult,
    found: Sequence[GroupResult],
    subject: Subject,
    check: OneCheck,
    bounds: Bounds,
    progress: ProgressLine,
) -> CheckResult:
    """Replace the proofs of the groups by the verdicts of the whole cluster, as far as its search decides them.

    If a group's proof remains, the result has the assumption OWN_TIMERS.
    found: the results of the groups.
    bounds: the bounds, with the time that is left.
    """
    unconfirmed = {_key(one) for one in result.properties if one.rests_on_every_state}
    if subject.prepare_together is None or not unconfirmed:
        return result
    is_over = any(one.is_stopped_by(StoppedBy.USER) or (check.stop_at_first and one.refuted) for one in found)
    if not is_over and not subject.elsewhere and _is_small(found, subject):
        whole = _checked_together(subject, {name for name, _ in unconfirmed}, check, bounds, progress)
        is_late = whole.is_stopped_by(StoppedBy.SECONDS) or whole.is_stopped_by(StoppedBy.USER)
        taken = {  # a slow machine must not keep a proof that a fast one refutes
            _key(one): one
            for one in joined(whole.result).properties
            if _key(one) in unconfirmed and (is_late or one.verdict is not Verdict.UNDETERMINED)
        }
        unconfirmed -= taken.keys()
        result = attrs.evolve(
            result,
            properties=tuple(taken.get(_key(one), one) for one in result.properties),
            explorations=(*result.explorations, *(() if unconfirmed else whole.result.explorations)),
        )
    return attrs.evolve(result, assumptions=(OWN_TIMERS, *result.assumptions)) if unconfirmed else result


def _checked_together(
    subject: Subject, names: Collection[str], check: OneCheck, bounds: Bounds, progress: ProgressLine
) -> GroupResult:
    """Prepare the whole cluster, and check these properties."""
    assert subject.prepare_together is not None
    bounds = attrs.evolve(bounds, states=min(bounds.states or MAX_STATES, MAX_STATES))
    preparation = Preparation(bounds=bounds)
    with deferred_interrupts() as preparation.interrupted:
        whole = with_only_properties(subject.prepare_together(preparation), names)
    whole = attrs.evolve(with_time_left(whole, bounds, preparation), request=subject.request, named=())
    check = attrs.evolve(check, checkpoints=None, verify=0, audit=False)
    return GroupResult.of(whole, check.result(whole, progress.search, progress.on_refuted))


def _key(one: PropertyResult) -> tuple[str, str]:
    return one.name, one.object_name


def _is_small(found: Sequence[GroupResult], subject: Subject) -> bool:
    groups = zip(found, subject.groups, strict=True)
    placements = math.prod(one.initial_states for one, group in groups if not group.only_services)
    return placements <= MAX_PLACEMENTS and sum(one.result.states for one in found) <= MAX_STATES_IN_GROUPS
