"""Merges the facts of many runs into one row for each subject: the worst of each fact, and how often it occurs."""

from collections.abc import Collection, Mapping, Sequence

import attrs
from attrs import Factory

from clusterproof.checker.k8s.cluster.present.record import Eviction
from clusterproof.checker.k8s.drill.model.outcome import Grade, Likelihood, Outcome, Placement, ServiceResult, Source
from clusterproof.checker.k8s.drill.model.story import Defect, Reason, Why
from clusterproof.checker.k8s.drill.outcomes.excuses import with_excuses
from clusterproof.checker.k8s.drill.outcomes.facts import NOT_POSSIBLE, Fact
from clusterproof.checker.k8s.drill.simulate.calls import Share
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.subjects import Subject, all_subjects
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.refs import Ref

INTERRUPTED = Outcome(unknown=Reason(Why.INTERRUPTED))

Key = tuple[str, str, Fact]
"""A fact about a subject and an event."""


@define(eq=False)
class PlacementResult:
    """The facts of the runs in one placement."""

    placement: Placement
    defects: Mapping[str, Defect] = Factory(dict)
    events: set[str] = Factory(set)
    """The events that were tried. A cell has no facts if all its strikes were skipped."""
    outcomes: dict[Key, Outcome] = Factory(dict)
    """The worst outcome for each fact."""
    unavoidable: set[tuple[Key, Grade]] = Factory(set)
    """The outages that did not need several pods in one place."""
    at_once: set[tuple[Key, Grade]] = Factory(set)
    """The outages without an earlier event."""
    evictions: list[Eviction] = Factory(list)

    def add(self, other: PlacementResult) -> None:
        """Merge in the facts of other events in the same placement."""
        self.defects = {**self.defects, **other.defects}
        self.events |= other.events
        self.evictions += other.evictions
        self.unavoidable |= other.unavoidable
        self.at_once |= other.at_once
        for key, outcome in other.outcomes.items():
            self.keep(key, outcome)

    def keep(self, key: Key, outcome: Outcome) -> None:
        """Merge in the outcome of one run."""
        known = self.outcomes.setdefault(key, outcome)
        if known is not outcome:
            self.outcomes[key] = _worst(key[2], (known, outcome))

    def is_worse(self, key: Key, outcome: Outcome) -> bool:
        """Whether an outcome is worse than the known one."""
        return key not in self.outcomes or _rank(outcome) > _rank(self.outcomes[key])


def _rank(outcome: Outcome) -> tuple[object, ...]:
    """The sort key of an outcome. A tie goes to the outcome after fewer events, which has the simpler story."""
    events = len(outcome.origin.path) if outcome.origin else 0
    return outcome.badness, outcome.lacks_pods, outcome.is_possible, -events


def _worst(fact: Fact, outcomes: Sequence[Outcome]) -> Outcome:
    """The first of the worst outcomes. A caller fails with what it fails with in any of them."""
    worst = max(outcomes, key=_rank, default=NOT_POSSIBLE)
    if fact is not Fact.CALLS or not any(each.fails_with or each.may_fail_with for each in outcomes):
        return worst
    certain = dict.fromkeys(name for each in (worst, *outcomes) for name in each.fails_with)
    guessed = dict.fromkeys(name for each in (worst, *outcomes) for name in each.may_fail_with if name not in certain)
    return attrs.evolve(worst, fails_with=tuple(certain), may_fail_with=tuple(guessed))


@define(eq=False)
class Merging:
    """Makes rows from the results of placements."""

    cluster: DrilledCluster
    events: Sequence[str]
    found: list[PlacementResult] = Factory(list)
    missing: set[str] = Factory(set)
    """The events that an interruption has cut short."""

    def add(self, result: PlacementResult) -> None:
        """Merge in a result. Those of one placement have to follow each other."""
        if not self.found or self.found[-1].placement != result.placement:
            self.found.append(PlacementResult(result.placement))
        self.found[-1].add(result)

    def rows(self) -> dict[str, ServiceResult]:
        """The complete row of each subject."""
        return {each.name: self._row(each) for each in all_subjects(self.cluster.applications)}

    def _row(self, subject: Subject) -> ServiceResult:
        name, calls = subject.name, self.cluster.calls
        defect, is_broken = self._defect(name), self._is_broken(name)
        own = subject.row(self._cells(name, Fact.OWN, ()))
        own = attrs.evolve(own, broken=defect) if is_broken else attrs.evolve(own, lacks=defect)
        if name not in calls.of:
            return with_excuses(own)
        whole = attrs.evolve(
            own,
            outcomes=self._cells(name, Fact.CALLS, calls.certain(name)),
            broken=own.broken or self._broken_call(name),
            controllers=tuple(
                each for each in subject.controllers if any(c.proxy == each for c in calls.of[name].values())
            ),
            without_calls=with_excuses(own),
        )
        return with_excuses(whole)

    def _cells(self, name: str, fact: Fact, called: Collection[str]) -> dict[str, Outcome]:
        """A placement in which pods of the subject, or of what it calls, do not run counts only if none is better.

        It is reported as a defect, and users make sure that their pods run. The real placement always counts.
        """

        def defects(result: PlacementResult) -> tuple[int, int]:
            own, *others = (
                1 + result.defects[each].is_down if each in result.defects else 0 for each in (name, *called)
            )
            return own, sum(others)

        fewest = min(map(defects, self.found), default=None)
        used = [each for each in self.found if defects(each) == fewest or each.placement.source is Source.REAL]
        is_unknown = any(row.name in called and not row.broken for row in self.cluster.unsimulated)
        unknown = Reason(Why.TOO_LARGE) if is_unknown else None
        cells = {event: self._cell(name, event, fact, used, unknown) for event in self.events}
        return cells | {event: INTERRUPTED for event in self.missing if not cells[event].is_outage}

    def _cell(
        self, name: str, event: str, fact: Fact, used: Sequence[PlacementResult], unknown: Reason | None
    ) -> Outcome:
        key = name, event, fact
        outcome, end = _merged(key, used), _merged((name, event, Fact.STUCK), used)
        unknown = _merged((name, event, Fact.UNKNOWN), used).unknown or unknown
        is_untried = not any(key in each.outcomes for each in used)
        if is_untried and any(each.outcomes.get(key, NOT_POSSIBLE).is_possible for each in self.found):
            unknown = unknown or Reason(Why.LACKS_PODS)
        if end.stuck:
            outcome = (
                outcome if outcome.seconds else attrs.evolve(outcome, origin=end.origin, likelihood=end.likelihood)
            )
            outcome = attrs.evolve(outcome, stuck=attrs.evolve(end.stuck, likelihood=end.likelihood))
        if unknown and outcome.grade is not Grade.NEVER:
            origin = outcome.origin if outcome.is_outage else None
            outcome = attrs.evolve(outcome, unknown=unknown, is_possible=True, origin=origin)
        return outcome

    def _is_broken(self, name: str) -> bool:
        """Whether a subject is down in the real placement or, without one, in a placement that no other dominates."""
        real = [each for each in self.found if each.placement.source is Source.REAL]
        down = [each for each in real or self.found if name in each.defects and each.defects[name].is_down]
        return any(not any(other.defects.keys() < each.defects.keys() for other in real or self.found) for each in down)

    def _broken_call(self, name: str) -> Reason | None:
        for other, call in self.cluster.calls.certain(name, Share.ALL).items():
            if other in self.cluster.dead or self._is_broken(other):
                premise = why.premise if (why := self._defect(other)) else None
                if call.proxy:
                    return Reason(Why.PROXY_BROKEN, (Ref.named(call.proxy),), premise=premise)
                return Reason(Why.NEEDS_BROKEN, (Ref.named(other),), evidence=call.path[0], premise=premise)
        return None

    def _defect(self, name: str) -> Reason | None:
        """Why pods do not run. Only the real placement can say that of a running cluster."""
        found = [each for each in self.found if each.placement.source is Source.REAL] or self.found
        having = [each.defects[name].why for each in found if name in each.defects]
        if having and len(having) < len(found):
            return attrs.evolve(having[0], placements=(len(having), len(found)))
        return next(iter(having), None)


def _merged(key: Key, used: Sequence[PlacementResult]) -> Outcome:
    """The worst outcome for a fact, with its likelihood if some placements do not have it."""
    having = [each for each in used if key in each.outcomes]
    worst = _worst(key[2], [each.outcomes[key] for each in having])
    if not worst.is_outage or all(each.placement.source is Source.REAL for each in used):
        return worst
    alike = [each for each in having if each.outcomes[key].grade is worst.grade]
    if any((key, worst.grade) in each.unavoidable for each in alike):
        return worst
    tried = [each for each in used if key[1] in each.events]
    drawn = [each for each in tried if each.placement.source is Source.RANDOM]
    count = sum(each in alike for each in drawn)
    if count == len(drawn) and (drawn or (len(alike) == len(tried) and not worst.needs_bad_luck)):
        return worst
    now = any(each.placement.source is Source.REAL and (key, worst.grade) in each.at_once for each in alike)
    return attrs.evolve(worst, likelihood=Likelihood(count, len(drawn), now))
