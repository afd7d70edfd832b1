"""Makes one finding for each workload, and ranks the findings by how little the user expects them.

No rank depends on a fix, so a drill knows which findings the screen shows before it searches for their fixes.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import IntEnum, auto
from math import inf

import attrs

from clusterproof.checker.drill.fixes.search import is_harm
from clusterproof.checker.drill.model.events import Event, Kind
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.model.story import ACT, Reason, Why
from clusterproof.checker.drill.outcomes.excuses import same_outage
from clusterproof.checker.drill.report.answers import accepted_outages
from clusterproof.checker.drill.report.running import urgency
from clusterproof.checker.drill.report.words import short_names
from clusterproof.checker.drill.result import DrillResult
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence

NEARLY = 0.8
"""An outage that lasts this share of another one is nearly as long."""
UNCHANGED = 9, inf, inf
"""Worse than the badness of any outcome."""


class Rank(IntEnum):
    """The kinds of findings, the most surprising first."""

    BROKEN = auto()
    ENDLESS = auto()
    SEVERAL_PODS = auto()
    """Something has several pods, and goes down anyway."""
    OBVIOUS = auto()
    """One pod or a missing readiness probe explains it, which any linter reports."""
    NO_OUTAGE = auto()
    """A pod stays missing, or some requests keep failing."""


@frozen
class Cell:
    """What an event does to a row through its own pods."""

    row: ServiceResult
    event: Event
    outcome: Outcome


@frozen(kw_only=True, eq=False)
class Finding:
    """All that is wrong with one workload."""

    rank: Rank
    workload: str
    row: ServiceResult
    defect: Reason | None = None
    """Why the row does not work before any event."""
    cells: Sequence[Cell] = ()
    """Its typical outage. An obvious finding may have two: one for its single pod, and one for its missing probe."""
    steps: Sequence[ProposedFix] = ()
    """The steps of its fix, first those that do most for these cells."""
    single: Evidence | None = None
    """What is known about a second pod; None if it has several."""
    is_unprobed: bool = False
    """Whether a missing readiness probe explains one of the cells."""
    down: Sequence[ServiceResult] = ()
    """The other rows that go down with it."""
    guessed: Sequence[ServiceResult] = ()
    """The rows that are only guessed to."""
    expected: str = ""
    """`accepted` or `known` if none of its outages fails the run."""

    def order(self) -> tuple[object, ...]:
        """A sort key, the lowest first. Within a rank, addresses count, then Services. A stuck drain hits everyone."""
        outcome = self.cells[0].outcome if self.cells else Outcome(seconds=inf)
        rows = [self.row, *self.down] if outcome.seconds else []
        blocks_drains = outcome.stuck is not None and self.cells[0].event.kind is Kind.DRAIN
        addresses = sum(row.is_address for row in rows) + blocks_drains
        services = sum(row.takes_requests for row in rows) or outcome.stuck is not None
        is_likely = outcome.likelihood is None or outcome.likelihood.now
        worst = max((each.outcome.badness for each in self.cells), default=outcome.badness)
        harm = is_likely, addresses, services, *worst, len(self.guessed)
        defect = self.row.broken is None, bool(self.defect and self.defect.premise)  # as in the headline
        return bool(self.expected), self.rank, *defect, *(-each for each in harm)

    def topic(self, *, by_advice: bool) -> object:
        """Equal for findings with the same outages, remedies and victims, and if `by_advice` the same fixes."""
        outcomes = [(each.event.name, each.outcome) for each in self.cells]
        cells = [(name, o.seconds, o.likelihood, o.stuck and o.stuck.why.kind, o.remedy) for name, o in outcomes]
        needed = [o.fails_with for _, o in outcomes]
        steps = [(each.cause, each.what_to_do, each.question, each.doubt) for each in self.steps]
        facts = self.rank, self.expected, self.row.pods, self.row.needed, self.is_unprobed, self.defect, cells
        reach = [row.name for row in self.down if self.workload not in row.workloads]
        is_against = self.single and self.single.is_against
        return repr((facts, reach, needed, is_against, by_advice and (steps, self.single)))


def joined_findings(findings: Iterable[Finding], *, by_advice: bool) -> list[list[Finding]]:
    """Group equal findings, in their order. by_advice: those that need different advice stay apart."""
    return [*grouped((each.topic(by_advice=by_advice), each) for each in findings).values()]


def left_by(fix: ProposedFix, cell: Cell) -> tuple[int, float, float]:
    """How bad a cell is with a fix. It is `UNCHANGED` if the fix does nothing for the cell."""
    own = (each for each in fix.effects if (each.service, each.event) == (cell.row.name, cell.event.name))
    return next((each.after.badness for each in own if each.after.badness <= each.before.badness), UNCHANGED)


class Ranking:
    """What the screen and the page share: the names of the rows, and the findings in their order."""

    def __init__(self, result: DrillResult) -> None:
        self.result, self.accepted = result, accepted_outages(result)
        self._rows = result.by_name
        self.names = short_names(self._rows)
        # A bad release does at least as much harm as a good one, so it is not blamed if both do the same.
        self._events = sorted(result.events, key=lambda each: each.release != "good")
        self._fixes = grouped((each.workload, each) for each in result.proposals)
        # By event and row, the rows that go down with it, and those that are guessed to.
        self._down: dict[tuple[str, str], list[ServiceResult]] = {}
        self._guessed: dict[tuple[str, str], list[ServiceResult]] = {}
        by_workload: dict[str, list[ServiceResult]] = {}
        for row in sorted(self._rows.values(), key=lambda row: (row.is_address, len(row.workloads))):
            by_workload.setdefault(row.workloads[0], []).append(row)
            for event, outcome in row.outcomes.items():
                for name in (*row.services, *outcome.fails_with) if outcome.seconds else ():
                    self._down.setdefault((event, name), []).append(row)
                for name in outcome.may_fail_with:
                    self._guessed.setdefault((event, name), []).append(row)
        found = (each for name, rows in by_workload.items() for each in self._findings(name, rows))
        self.findings = sorted(found, key=lambda each: (self._urgency(each), each.order()))

    def _urgency(self, finding: Finding) -> tuple[object, ...]:
        event = None if finding.rank is Rank.BROKEN else finding.cells[0].event
        rows = finding.row, *finding.down
        return bool(finding.expected), finding.rank is Rank.NO_OUTAGE, urgency(self.result, rows, event)

    def _findings(self, workload: str, rows: Sequence[ServiceResult]) -> Iterator[Finding]:
        """The finding of a workload. Only if several of its rows are broken does each get one."""
        own = self._of_outages(workload, rows)
        defects = [(row, why) for row in rows if (why := self._defect(row))]
        yield from [own] if own and not defects else ()
        for row, why in defects:
            found = attrs.evolve(own, row=row) if own else Finding(rank=Rank.BROKEN, workload=workload, row=row)
            if row.broken:
                words = (self.accepted.get((row.name, event), "") for event in row.outcomes)
                found = self._with_reach(attrs.evolve(found, cells=(), expected=min(words)), [row], self._events[0])
            yield attrs.evolve(found, rank=Rank.BROKEN, defect=why)
            own = None

    def _defect(self, row: ServiceResult) -> Reason | None:
        """A row that only suffers from another row's problem has no defect of its own."""
        why = row.broken or row.lacks
        behind = (self._rows[name] for name in row.services if name in self._rows)
        if why is None or why.kind in (Why.NEEDS_BROKEN, Why.PROXY_BROKEN) or any(r.broken or r.lacks for r in behind):
            return None
        return why if row.broken or why.kind is not Why.FAILING_NOW else None  # a note says so above the headline

    def _of_outages(self, workload: str, rows: Sequence[ServiceResult]) -> Finding | None:
        """The finding for the harm that the rows of a workload do not merely take over from others."""
        cells = [
            Cell(row, event, outcome)
            for row in rows
            for event in self._events
            if row.broken is None and is_harm(outcome := row.own.outcomes[event.name])
            if not (row.is_address and same_outage(row, event.name, self._rows))
            if not outcome.fails_with or outcome.stuck or row.pods == 1
        ]
        if not cells:
            return None
        outages = [each for each in cells if each.outcome.is_outage]
        failing = [each for each in outages if (each.row.name, each.event.name) not in self.accepted]
        counting = [(urgency(self.result, [each.row], each.event), each) for each in failing or outages or cells]
        first = min(key for key, _ in counting)
        ranks = [(self._rank(each), each) for key, each in counting if key == first]
        rank = min(rank for rank, _ in ranks)
        chosen = [each for own, each in ranks if own is rank]
        unprobed = [each for each in chosen if rank is Rank.OBVIOUS and self._lacks_a_probe(each)]
        others = [each for each in chosen if each not in unprobed]
        if chosen[0].row.pods == 1:  # a release replaces any number of pods, so it shows the harm of one least well
            others = [each for each in others if each.event.release == "none" or rank is not Rank.OBVIOUS] or others
        told = [_typical(each) for each in (others, unprobed) if each]
        row = told[0].row
        steps = [each for name in row.workloads for each in self._fixes.get(name, ())]
        finding = Finding(
            rank=rank,
            workload=workload,
            row=row,
            cells=told,
            steps=sorted(steps, key=lambda fix: (left_by(fix, told[0])[0], *(left_by(fix, c)[0] for c in told[1:]))),
            single=self.result.single_pods.get(workload) if row.pods == 1 else None,
            is_unprobed=bool(unprobed),
            expected="" if failing else min((self.accepted[c.row.name, c.event.name] for c in outages), default=""),
        )
        same = [each for each in rows if each.workloads == row.workloads and not each.is_address]
        return self._with_reach(finding, [row, *same], told[0].event) if told[0].outcome.seconds else finding

    def _with_reach(self, finding: Finding, own: Sequence[ServiceResult], event: Event) -> Finding:
        """Add the other rows that go down with its own in an event."""
        names = dict.fromkeys(row.name for row in own)

        def reached(index: Mapping[tuple[str, str], Sequence[ServiceResult]]) -> list[ServiceResult]:
            rows = (row for name in names for row in index.get((event.name, name), ()) if row.name not in names)
            return sorted({row.name: row for row in rows}.values(), key=lambda row: not row.is_address)

        down = reached(self._down)
        certain = {row.name for row in down}
        return attrs.evolve(finding, down=down, guessed=[e for e in reached(self._guessed) if e.name not in certain])

    def _lacks_a_probe(self, cell: Cell) -> bool:
        is_outage = cell.event.release != "none" and not cell.outcome.stuck
        return is_outage and not self.result.unprobed.isdisjoint(cell.row.workloads)

    def _rank(self, cell: Cell) -> Rank:
        row, outcome = cell.row, cell.outcome
        if not outcome.is_outage:
            return Rank.NO_OUTAGE
        if self._lacks_a_probe(cell):
            return Rank.OBVIOUS
        if outcome.stuck or (outcome.grade is Grade.NEVER and not (row.pods == 1 and _needs_no_explanation(outcome))):
            return Rank.ENDLESS
        hit = (row, *self._down.get((cell.event.name, row.name), ()))
        return Rank.SEVERAL_PODS if any(each.pods != 1 for each in hit) else Rank.OBVIOUS


def _needs_no_explanation(outcome: Outcome) -> bool:
    """Whether it is how single pods stay down: the pod or its volume is on a lost worker, or its release is bad."""
    remedy = outcome.remedy or ACT
    if remedy.obstacle is not None:
        blamed = {*remedy.obstacle.data}
        return "volumes" in blamed or blamed == {"tolerations"}  # which the taints of lost workers call for
    return remedy.kind not in (Why.ACT, Why.DELETE_WEBHOOK)


def _typical(cells: Sequence[Cell]) -> Cell:
    """Among the worst and nearly longest outages, that of the first event, which is likelier.

    Outages that the table shows unchanged come first, and then those that need no bad luck.
    """
    cells = [each for each in cells if each.outcome.seconds == each.row.outcomes[each.event.name].seconds] or cells
    level, longest, _ = max(each.outcome.badness for each in cells)
    worst = [each for each in cells if each.outcome.badness[0] == level and each.outcome.seconds >= longest * NEARLY]
    return min(worst, key=lambda each: (each.row.is_address, each.outcome.likelihood is not None))
