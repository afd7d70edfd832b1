"""Chooses the fixes for each cause, and tries those of one workload together.

The search tries a question without the later fixes, and on top of earlier ones that no diagnostic may show. So its
outcomes need not hold for what a user applies: after the strategy Recreate, a readinessProbe keeps no rollout up.
A cure has to help beside the others, and its outcomes are those of exactly the fixes that it lists.
"""

from collections.abc import Mapping, Sequence
from functools import partial

import attrs

from clusterproof.checker.k8s.drill.fixes.search import helps
from clusterproof.checker.k8s.drill.fixes.trials import JointTrials
from clusterproof.checker.k8s.drill.model.causes import Cause, Cure, Harm
from clusterproof.checker.k8s.drill.model.outcome import Outcome
from clusterproof.checker.k8s.drill.model.proposals import Effect, ProposedFix
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.results.codes import CODES
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped

Outcomes = Mapping[tuple[str, str], Outcome]
"""By row and event."""


@frozen(eq=False)
class _Candidate:
    """The fixes that have helped against one cause in the search."""

    cause: Cause
    harms: Sequence[Harm]
    fixes: tuple[ProposedFix, ...]


def cures_of(
    harms: Sequence[Harm], proposals: Sequence[ProposedFix], trials: JointTrials, runner: Runner
) -> dict[Cause, Cure]:
    """The cure of each cause that has one."""
    confirmed = grouped((each.workload, each) for each in proposals if each.doubt is None)
    by_cause = grouped((each.cause, each) for each in harms if not each.inherited_from)
    candidates = (
        _Candidate(cause, own, _chosen(cause, own, confirmed.get(cause.workload, [])))
        for cause, own in by_cause.items()
    )
    by_workload = grouped((each.cause.workload, each) for each in candidates if each.fixes)
    found: dict[Cause, Cure] = {}
    untried = []
    for own in by_workload.values():
        if _is_tried(_fixes_of(own)):
            found |= _together(trials, own)
        else:
            untried.append(own)
    for _, cures in runner.results(partial(_together, trials), untried, "joint trials"):
        found |= cures
    return found


def _chosen(cause: Cause, harms: Sequence[Harm], fixes: Sequence[ProposedFix]) -> tuple[ProposedFix, ...]:
    """The safe fixes that act on a cause, or else the first question. If its code names none, any fix may."""
    rules = CODES[cause.code].fixes
    own = (each for each in fixes if each.rule in rules or not rules)
    helping = [each for each in own if _relieves(_promised([each]), harms)]
    return tuple([each for each in helping if not each.caution] or helping[:1])


def _promised(fixes: Sequence[ProposedFix]) -> Outcomes:
    """The outcomes after the last of some fixes that changed each cell."""
    return {(each.service, each.event): each.after for fix in fixes for each in fix.effects}


def _relieves(outcomes: Outcomes, harms: Sequence[Harm]) -> bool:
    for harm in harms:
        after = outcomes.get((harm.row, harm.event))
        if after is None or (harm.outcome.stuck and after.stuck):
            continue
        if helps(Effect(event=harm.event, service=harm.row, before=harm.outcome, after=after)):
            return True
    return False


def _fixes_of(candidates: Sequence[_Candidate]) -> list[ProposedFix]:
    return [*{fix.rule: fix for each in candidates for fix in each.fixes}.values()]


def _is_tried(fixes: Sequence[ProposedFix]) -> bool:
    """Whether the search has tried exactly these fixes."""
    return len(fixes) == 1 and not fixes[0].is_stacked


def _together(trials: JointTrials, candidates: Sequence[_Candidate]) -> dict[Cause, Cure]:
    """The cures of one workload. One that does not help beside the others is dropped, and the rest is tried again."""
    left = sorted(candidates, key=lambda each: CODES[each.cause.code].rank)
    while left:
        fixes = _fixes_of(left)
        outcomes = _outcomes(trials, fixes, [harm for each in left for harm in each.harms])
        useless = [each for each in left if not _relieves(outcomes, each.harms)]
        if not useless:
            return {each.cause: _smallest_cure(trials, each, fixes, outcomes) for each in left}
        left.remove(useless[-1])
    return {}


def _smallest_cure(trials: JointTrials, own: _Candidate, fixes: Sequence[ProposedFix], joint: Outcomes) -> Cure:
    """A cause's own fixes, with the workload's safe ones if that is better. Other questions are the last resort.

    joint: the outcomes with all `fixes` of the workload.
    """

    def cure(patch: Sequence[ProposedFix]) -> Cure:
        after = joint if len(patch) == len(fixes) else _outcomes(trials, patch, own.harms)
        return Cure(fixes=tuple(sorted(patch, key=lambda each: each not in own.fixes)), after=after)

    best = cure(own.fixes)
    with_safe = [each for each in fixes if each in own.fixes or not each.caution]
    if len(with_safe) > len(own.fixes) and _is_better(joint, best.after, own.harms):
        larger = cure(with_safe)
        if _is_better(larger.after, best.after, own.harms):
            best = larger
    return best if _relieves(best.after, own.harms) else cure(fixes)


def _is_better(new: Outcomes, old: Outcomes, harms: Sequence[Harm]) -> bool:
    """Whether some outcomes relieve what others leave of the harms."""
    left = [attrs.evolve(each, outcome=old[each.row, each.event]) for each in harms if (each.row, each.event) in old]
    return _relieves(new, left or harms)


def _outcomes(trials: JointTrials, fixes: Sequence[ProposedFix], harms: Sequence[Harm]) -> Outcomes:
    """The outcomes with some fixes. None is better than was promised, because that holds in the whole cluster."""
    promised = _promised(fixes)
    if _is_tried(fixes):
        return promised
    events = {harm.event for harm in harms if (harm.row, harm.event) in promised}
    tried = trials.outcomes(fixes, events)
    return {key: max(tried[key], promised[key], key=lambda each: each.badness) for key in promised if key in tried}
