"""Groups the outages of a drill by their cause, and ranks the causes by what they take down."""

from collections import ChainMap
from collections.abc import Iterable, Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event, Kind
from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import ApplicationResult, ProposedFix
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.outcomes.excuses import same_outage
from clusterproof.checker.drill.report.answers import accepted_outages
from clusterproof.checker.drill.report.words import short_names
from clusterproof.checker.drill.result import DrillResult
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence

GENERAL_FIX = "leave-lost-nodes-early"
"""The fix that shortens an outage of almost every workload. The short report gives it one line, and no rank."""
GUESS = 0.5
"""The weight of a row that is only guessed to fail."""
NEARLY = 0.8
"""An outage that lasts this share of another one is nearly as long."""

Cause = ProposedFix | Reason | Evidence | None
"""What a fix mends, a defect before any event, one pod with the evidence against a second, or nothing known."""
_Cell = tuple[ServiceResult, str, Outcome]


@frozen(kw_only=True)
class Harm:
    """The harm that one cause does through one workload."""

    cause: Cause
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
    expected: str
    """`accepted` or `known` if none of its outages fails the run."""

    @property
    def fix(self) -> ProposedFix | None:
        """Its fix, if it has one."""
        return self.cause if isinstance(self.cause, ProposedFix) else None

    @property
    def is_general(self) -> bool:
        """Whether its fix is advice that applies everywhere."""
        return self.fix is not None and self.fix.rule == GENERAL_FIX

    def rank(self, guess: float = GUESS) -> tuple[object, ...]:
        """A sort key: the addresses that go down, then the Services, then the length. A stuck drain hits everyone."""
        rows = [(self.row, 1.0), *((each, 1.0) for each in self.down), *((each, guess) for each in self.guessed)]
        rows = rows if self.outcome.seconds else []
        addresses = sum(weight for row, weight in rows if row.is_address)
        addresses += self.outcome.stuck is not None and self.event.kind is Kind.DRAIN
        services = sum(weight for row, weight in rows if row.takes_requests) or self.outcome.stuck is not None
        is_now = isinstance(self.cause, Reason)
        return not self.is_general, not self.expected, is_now, addresses, services, self.outcome.badness

    def topic(self, *, by_advice: bool) -> object:
        """Equal for harms with the same cause, and if `by_advice` also the same advice."""
        match self.cause:
            case ProposedFix() as fix:
                return fix.rule, fix.cause, by_advice and (fix.what_to_do, fix.question, repr(fix.doubt))
            case Evidence() as single:
                return Evidence, by_advice and single.reason
            case Reason() as defect:
                return self.row.broken is None, repr(defect)
        why = self.outcome.stuck.why if self.outcome.stuck else self.outcome.remedy
        return self.event.name, why and why.kind


Finding = Sequence[Harm]
"""Harms with the same cause, the worst first."""


def findings_of(harms: Iterable[Harm], *, by_advice: bool) -> list[Finding]:
    """Group harms in their order. by_advice: workloads that need different advice get findings of their own."""
    groups: dict[object, list[Harm]] = {}
    for harm in harms:
        groups.setdefault((harm.topic(by_advice=by_advice), harm.expected), []).append(harm)
    return [*groups.values()]


class Ranking:
    """What the screen and the page share: the names of the rows, and the harms, the worst first.

    The first harm makes the headline, so no guess counts for its place.
    """

    def __init__(self, result: DrillResult) -> None:
        self.result, self.accepted = result, accepted_outages(result)
        self._rows = dict(result.by_name)
        self.names = short_names(self._rows)
        # A bad release does at least as much harm as a good one, so it is not blamed if both do the same.
        self._events = {event.name: event for event in sorted(result.events, key=lambda each: each.release != "good")}
        # By event and row, the rows that go down with it, and those that are guessed to.
        self._down: dict[tuple[str, str], list[ServiceResult]] = {}
        self._guessed: dict[tuple[str, str], list[ServiceResult]] = {}
        for row in self._rows.values():
            for event, outcome in row.outcomes.items():
                for name in (*row.services, *outcome.fails_with) if outcome.seconds else ():
                    self._down.setdefault((event, name), []).append(row)
                for name in outcome.may_fail_with:
                    self._guessed.setdefault((event, name), []).append(row)
        finders = self._before_any_event, self._fixable, self._remaining
        harms = sorted(
            (h for one in result.drilled for find in finders for h in find(one)), key=Harm.rank, reverse=True
        )
        first = max(harms, key=lambda each: each.rank(guess=0), default=None)
        self.harms = sorted(harms, key=lambda each: each is not first)

    def _before_any_event(self, one: ApplicationResult) -> Iterator[Harm]:
        """A row that only suffers from another row's problem has no finding of its own."""
        for row in one.rows:
            why = row.broken or row.lacks
            behind = [self._rows[name] for name in row.services if name in self._rows]
            if (
                why
                and why.kind not in (Why.NEEDS_BROKEN, Why.PROXY_BROKEN)
                and (row.broken or why.kind is not Why.FAILING_NOW)  # a note says so above the headline
                and not any(r.broken or r.lacks for r in behind)
            ):
                yield self._harm(why, one, [(row, event, row.outcomes[event]) for event in self._events])

    def _fixable(self, one: ApplicationResult) -> Iterator[Harm]:
        for fix in (fixes := (*one.fixes, *one.questions)):
            # Where several workloads are behind one Service, only the fix of the last one may have an effect.
            found = fix.effects or [effect for each in fixes for effect in each.effects]
            if effects := [e for e in found if e.after.badness <= e.before.badness] or found:
                yield self._harm(fix, one, [(self._rows[each.service], each.event, each.before) for each in effects])

    def _remaining(self, one: ApplicationResult) -> Iterator[Harm]:
        """The outages of a row's own making that no fix and no question ends."""
        asked = {(e.service, e.event) for fix in one.questions if fix.rule != GENERAL_FIX for e in fix.effects}
        fixed = ChainMap({row.name: row for row in one.fixed_rows}, self._rows)
        seen: set[tuple[str, ...]] = set()
        for left in one.fixed_rows:
            row = self._rows[left.name]
            single = next(
                (one.single_pods[w] for w in row.workloads if w in one.single_pods and not row.is_address), None
            )
            cells = [
                (row, event, row.own.outcomes[event])
                for event, outcome in left.own.outcomes.items()
                if outcome.is_outage and (single or not outcome.fails_with) and (row.name, event) not in asked
                if not (row.is_address and same_outage(left, event, fixed))
                if outcome.stuck or row.own.outcomes[event].seconds  # else a fix ends what is stuck, and says the rest
            ]
            if single:  # a release replaces any number of pods, so it shows the harm of one pod least well
                cells = [each for each in cells if self._events[each[1]].release == "none"] or cells
            if cells and row.broken is None and row.workloads not in seen:
                seen.add(row.workloads)
                yield self._harm(single, one, cells)

    def _harm(self, cause: Cause, one: ApplicationResult, cells: Sequence[_Cell]) -> Harm:
        row, event, outcome = self._typical([each for each in cells if not each[0].is_address] or cells)
        workload = next((name for name in row.workloads if name in one.single_pods), row.workloads[0])
        hit = [row.name, *(each.name for each in one.rows if each.workloads == row.workloads and not each.is_address)]

        def reached(index: Mapping[tuple[str, str], Sequence[ServiceResult]]) -> list[ServiceResult]:
            found = {each.name: each for name in hit for each in index.get((event, name), ()) if each.name not in hit}
            return [*found.values()] if outcome.seconds else []

        words = {self.accepted.get((each.name, name), "") for each, name, own in cells if own.is_outage}
        return Harm(
            cause=cause,
            workload=cause.workload if isinstance(cause, ProposedFix) else workload,
            row=row,
            event=self._events[event],
            outcome=outcome,
            down=reached(self._down),
            guessed=reached(self._guessed),
            expected=min(words, default=""),
        )

    def _typical(self, cells: Sequence[_Cell]) -> _Cell:
        """Among the worst and nearly longest outages that fail the run, that of the first event, which is likelier."""
        cells = [(r, e, o) for r, e, o in cells if o.is_outage and (r.name, e) not in self.accepted] or cells
        level, longest, _ = max(outcome.badness for _, _, outcome in cells)
        worst = [each for each in cells if each[2].badness[0] == level and each[2].seconds >= longest * NEARLY]
        return min(worst, key=lambda each: [*self._events].index(each[1]))
