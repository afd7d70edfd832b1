"""Groups the outages of a drill by their cause, and ranks the causes by what they take down."""

from __future__ import annotations

from collections import ChainMap
from collections.abc import Iterator, Mapping, Sequence
from enum import Enum, auto

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.events import Event, Kind
from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.outcomes.entry_points import same_outage
from clusterproof.checker.drill.report.accepted import accepted_outages
from clusterproof.checker.drill.report.places import places_of_fix
from clusterproof.checker.drill.report.words import NEARLY
from clusterproof.checker.drill.result import DrillResult
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence

GENERAL_FIX = "leave-lost-nodes-early"
"""The fix that shortens an outage of almost every workload. The short report gives it one line, and no rank."""
GUESS = 0.5
"""The weight of a row that is only guessed to fail."""


class Problem(Enum):
    """The kind of a finding."""

    BROKEN = auto()
    """It does not answer even before any event."""
    LACKS_PODS = auto()
    FIXABLE = auto()
    SINGLE_POD = auto()
    """It has one pod, and should not get another."""
    UNFIXED = auto()


@frozen(kw_only=True)
class Harm:
    """The harm that one problem does through one workload."""

    problem: Problem
    workload: str
    row: ServiceResult
    """The row that it hits directly."""
    event: Event
    outcome: Outcome
    """The typical outage of that row."""
    down: Sequence[ServiceResult]
    """The other rows that go down with it."""
    guessed: Sequence[ServiceResult]
    """The rows that are only guessed to."""
    places: tuple[Source, Source]
    """The place to edit, and that of the field."""
    expected: str
    """`accepted` or `known` if none of its outages fails the run."""
    fix: ProposedFix | None = None
    single: Evidence | None = None

    @property
    def rank(self) -> tuple[object, ...]:
        """A sort key: the addresses that go down, then the Services, then the length. A stuck drain hits everyone."""
        rows = [(self.row, 1.0), *((each, 1.0) for each in self.down), *((each, GUESS) for each in self.guessed)]
        rows = rows if self.outcome.seconds else []
        addresses = sum(weight for row, weight in rows if row.is_address)
        addresses += self.outcome.stuck is not None and self.event.kind is Kind.DRAIN
        services = sum(weight for row, weight in rows if row.takes_requests) or self.outcome.stuck is not None
        is_now = self.defect is not None
        return not self.is_general, not self.expected, is_now, addresses, services, self.outcome.badness

    @property
    def defect(self) -> Reason | None:
        """The reason why the row does not work before any event, if that is the problem."""
        return {Problem.BROKEN: self.row.broken, Problem.LACKS_PODS: self.row.lacks}.get(self.problem)

    @property
    def is_general(self) -> bool:
        """Whether its fix is advice that applies everywhere."""
        return self.fix is not None and self.fix.rule == GENERAL_FIX

    @property
    def topic(self) -> object:
        """Equal for harms with the same cause, even if their fixes differ."""
        if self.fix is not None:
            return self.fix.rule, self.fix.cause, self.expected
        if self.problem is Problem.UNFIXED:
            why = self.outcome.stuck.why if self.outcome.stuck else self.outcome.remedy
            return self.event.name, why and why.kind, self.expected
        return self.problem, repr(self.defect), self.expected

    @property
    def advice(self) -> object:
        """Equal for harms with the same cause and the same advice."""
        return self.topic, self.fix and (self.fix.what_to_do, self.fix.question), self.single and self.single.reason


Finding = Sequence[Harm]
"""Harms with the same cause, the worst first."""


def findings_of(result: DrillResult, *, by_advice: bool) -> list[Finding]:
    """The findings, the worst first. by_advice: workloads that need different advice get findings of their own."""
    finder, groups = _Finder(result), dict[object, list[Harm]]()
    for harm in sorted(finder.harms(), key=lambda each: each.rank, reverse=True):
        groups.setdefault(harm.advice if by_advice else harm.topic, []).append(harm)
    return [*groups.values()]


class _Finder:
    """Finds the harms in a result."""

    def __init__(self, result: DrillResult) -> None:
        self._result, self._accepted = result, accepted_outages(result)
        self._rows = {row.name: row for row in result.all_rows}
        self._events = {event.name: event for event in result.events}
        # By event and row, the rows that go down with it, and those that are guessed to.
        self._down: dict[tuple[str, str], list[ServiceResult]] = {}
        self._guessed: dict[tuple[str, str], list[ServiceResult]] = {}
        for row in self._rows.values():
            for event, outcome in row.outcomes.items():
                for name in (*row.services, *outcome.fails_with) if outcome.seconds else ():
                    self._down.setdefault((event, name), []).append(row)
                for name in outcome.may_fail_with:
                    self._guessed.setdefault((event, name), []).append(row)

    def harms(self) -> Iterator[Harm]:
        for one in self._result.drilled:
            yield from self._before_any_event(one)
            for fix in (fixes := (*one.fixes, *one.questions)):
                # Where several workloads are behind one Service, only the fix of the last one may have an effect.
                found = fix.effects or [effect for each in fixes for effect in each.effects]
                effects = [e for e in found if e.after.badness <= e.before.badness] or found
                cells = [(self._rows[each.service], each.event, each.before) for each in effects]
                yield self._harm(Problem.FIXABLE, one, cells, fix)
            yield from self._remaining(one)

    def _before_any_event(self, one: ApplicationResult) -> Iterator[Harm]:
        """A row that only suffers from another row's problem has no finding of its own."""
        for row in (*one.entry_points, *one.rows):
            why = row.broken or row.lacks
            behind = [self._rows[name] for name in row.services if name in self._rows]
            if (
                why
                and why.kind not in (Why.NEEDS_BROKEN, Why.PROXY_BROKEN)
                and (row.broken or why.kind is not Why.FAILING_NOW)  # a note says so above the headline
                and not any(r.broken or r.lacks for r in behind)
            ):
                cells = [(row, event, row.outcomes[event]) for event in self._events]
                yield self._harm(Problem.BROKEN if row.broken else Problem.LACKS_PODS, one, cells)

    def _remaining(self, one: ApplicationResult) -> Iterator[Harm]:
        """The outages of a row's own making that no fix and no question ends."""
        asked = {(e.service, e.event) for fix in one.questions if fix.rule != GENERAL_FIX for e in fix.effects}
        fixed = ChainMap({row.name: row for row in one.all_fixed_rows}, self._rows)
        seen: set[tuple[str, ...]] = set()
        for left in (*one.fixed_rows, *one.fixed_entry_points):
            row = self._rows[left.name]
            is_single = any(name in one.single_pods for name in row.workloads) and not row.is_address
            cells = [
                (row, event, row.own.outcomes[event])
                for event, outcome in left.own.outcomes.items()
                if outcome.is_outage and (is_single or not outcome.fails_with) and (row.name, event) not in asked
                if not (row.is_address and same_outage(left, event, fixed))
                if outcome.stuck or row.own.outcomes[event].seconds  # else a fix ends what is stuck, and says the rest
            ]
            if is_single:  # a release replaces any number of pods, so it shows the harm of one pod least well
                cells = [each for each in cells if self._events[each[1]].release == "none"] or cells
            if cells and row.broken is None and row.workloads not in seen:
                seen.add(row.workloads)
                yield self._harm(Problem.SINGLE_POD if is_single else Problem.UNFIXED, one, cells)

    def _harm(
        self,
        problem: Problem,
        one: ApplicationResult,
        cells: Sequence[tuple[ServiceResult, str, Outcome]],
        fix: ProposedFix | None = None,
    ) -> Harm:
        row, event, outcome = self._typical([each for each in cells if not each[0].is_address] or cells)
        workload = fix.workload if fix else next((w for w in row.workloads if w in one.single_pods), row.workloads[0])
        source = one.sources[workload]
        hit = [row.name, *(each.name for each in one.rows if each.workloads == row.workloads)]

        def reached(index: Mapping[tuple[str, str], Sequence[ServiceResult]]) -> list[ServiceResult]:
            found = {each.name: each for name in hit for each in index.get((event, name), ()) if each.name not in hit}
            return [*found.values()] if outcome.seconds else []

        words = {self._accepted.get((each.name, name), "") for each, name, own in cells if own.is_outage}
        return Harm(
            problem=problem,
            workload=workload,
            row=row,
            event=self._events[event],
            outcome=outcome,
            down=reached(self._down),
            guessed=reached(self._guessed),
            places=places_of_fix(fix, self._result.written, source) if fix else (source, source),
            expected=min(words, default=""),
            fix=fix,
            single=one.single_pods.get(workload) if problem is Problem.SINGLE_POD else None,
        )

    def _typical(self, cells: Sequence[tuple[ServiceResult, str, Outcome]]) -> tuple[ServiceResult, str, Outcome]:
        """Among the worst and nearly longest outages that fail the run, that of the first event, which is likelier."""
        cells = [(r, e, o) for r, e, o in cells if o.is_outage and (r.name, e) not in self._accepted] or cells
        level, longest, _ = max(outcome.badness for _, _, outcome in cells)
        worst = [each for each in cells if each[2].badness[0] == level and each[2].seconds >= longest * NEARLY]
        return min(worst, key=lambda each: [*self._events].index(each[1]))
