"""Collects the harms of each cause into one finding, and ranks the findings."""

from collections.abc import Iterable, Sequence

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Purpose
from clusterproof.checker.k8s.drill.model.causes import Cause, Harm
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.story import Reason
from clusterproof.checker.k8s.drill.report.running import is_add_on, urgency
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.events.catalogue import BY_NAME, CHANGE, NODE_FAULTS, Kind
from clusterproof.checker.reports.conclusion.answers import Answer, findings, is_expected
from clusterproof.checker.reports.diagnostics.diagnostic import Level
from clusterproof.checker.results.codes import CODES, Rank
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref

NEARLY = 0.8
"""An outage that lasts this share of another one is nearly as long."""
ROUTINE = (Kind.ROLLOUT, Kind.DRAIN)
"""The events that need no fault."""


@frozen(kw_only=True, eq=False)
class Finding:
    """All that one cause does."""

    cause: Cause
    level: Level
    rank: Rank
    harms: Sequence[Harm]
    """The worst own harm in each event."""
    typical: Sequence[Harm]
    """The few of them that stand for all, the worst last."""
    defect: Reason | None
    """Why the workload does not work before any event."""
    down: Sequence[ServiceResult]
    """The addresses and other workloads that go down with it."""
    waiting: Sequence[ServiceResult]
    """The rows whose new pods wait for it."""
    guessed: Sequence[ServiceResult]
    """The rows that are only guessed to go down with it."""
    probes: Sequence[Dependency]
    """The probes of other workloads that fail with it."""
    expected: str
    """`accepted` or `known` if that holds for all its outages."""
    is_guess: bool
    """Whether nothing is known to deploy the workload, while something deploys others."""

    @property
    def worst(self) -> Outcome:
        """The outcome of its worst typical harm."""
        return self.typical[-1].outcome

    @property
    def is_minor(self) -> bool:
        """Whether one line is enough for it."""
        return self.rank is Rank.MINOR or bool(self.expected)


def findings_of(result: DrillResult, answers: Iterable[Answer] | None = None) -> list[Finding]:
    """The findings, the most important first. answers: the only ones to explain."""
    harms = result.harms
    explained = {each.key for each in harms if each.is_decisive}
    for each in findings(result.answers):
        assert each.key in explained or not each.event or each.name == CHANGE.name, f"{each} has no cause"
    if answers is not None:
        keys = {each.key for each in answers}
        asked = {(each.cause, each.event) for each in harms if each.key in keys and each.is_decisive}
        harms = [each for each in harms if (each.cause, each.event) in asked]
    collector = _Collector(result)
    groups = grouped((each.cause, each) for each in harms).values()
    found = (collector.finding(own) for own in groups if any(each.defect or not each.outcome.excuse for each in own))
    return sorted(found, key=lambda each: _order(each, result))


def alike(found: Iterable[Finding]) -> list[list[Finding]]:
    """Group the findings with the same cause and remedy, in their order. Each defect has a reason of its own."""

    def topic(finding: Finding) -> object:
        remedy = finding.worst.remedy.kind if finding.worst.remedy and not finding.is_minor else None
        own = finding.cause if finding.defect else None
        standing = finding.level, finding.expected, finding.is_guess, finding.is_minor
        title = title_template(finding.cause)
        value = finding.cause.value if "{name}" in title and "{value}" in title else None  # one line claims it of all
        return finding.cause.code, finding.cause.case, value, remedy, own, standing

    return [*grouped((topic(each), each) for each in found).values()]


def title_template(cause: Cause) -> str:
    """The title of a cause, before its fields are filled in."""
    code = CODES[cause.code]
    return code.cases.get(cause.case, code.title)


def is_invented(harm: Harm, result: DrillResult) -> bool:
    """Whether it needs zones that nobody has mentioned."""
    return result.has_invented_zones and BY_NAME[harm.event].kind is Kind.ZONE_LOSS


class _Collector:
    """Makes the findings of one result."""

    def __init__(self, result: DrillResult) -> None:
        self._result = result
        self._answers = {each.key: each for each in result.answers if each.event}
        self._needs = grouped((each.workload, each) for each in result.dependencies if each.is_certain)
        cells = ((row, event, each) for row in result.all_rows for event, each in row.outcomes.items())
        self._guessed = grouped(((name, event), row) for row, event, each in cells for name in each.may_fail_with)

    def finding(self, harms: Sequence[Harm]) -> Finding:
        """The finding for all harms of one cause."""
        cause, rows = harms[0].cause, self._result.by_name
        answers = [each for harm in harms if (each := self._answer(harm))]
        own = [each for each in harms if not each.inherited_from] or harms
        by_event = grouped((each.event, each) for each in own)
        worst = [max(same, key=lambda each: each.outcome.badness) for same in by_event.values()]
        typical = self._typical(worst, answers)
        events = {each.event for each in typical if each.outcome.seconds}
        passed = [each for each in harms if each.inherited_from and each.outcome.seconds and each.event in events]
        down, waiting = self._reach(passed, {each.row for each in own})
        guessed = {row.name for e in own if e.event in events for row in self._guessed.get((e.row, e.event), ())}
        guessed -= {each.row for each in harms}
        probes = (need for each in passed for need in self._needs_behind(each))
        unit = self._result.coverage.units.get(cause.workload)
        defect = next((each.defect for each in own if each.defect), None)
        expected = min((each.state for each in answers), default="") if all(map(is_expected, answers)) else ""
        rank = Rank.BROKEN if defect else self._rank(typical[-1], down)
        return Finding(
            cause=cause,
            level=self._level(answers, is_harmless=bool(expected) or rank is Rank.MINOR),
            rank=rank,
            harms=worst,
            typical=typical,
            defect=defect,
            down=down,
            waiting=waiting,
            guessed=[row for name, row in rows.items() if name in guessed],
            probes=[*dict.fromkeys(each for each in probes if each.purpose in (Purpose.READINESS, Purpose.LIVENESS))],
            expected=expected,
            is_guess=unit is not None and unit.is_unreached,
        )

    def _answer(self, harm: Harm) -> Answer | None:
        is_outage = harm.outcome.is_outage or self._result.by_name[harm.row].broken
        return self._answers.get(harm.key) if harm.is_decisive and is_outage else None

    def _level(self, answers: Sequence[Answer], *, is_harmless: bool) -> Level:
        if any(each.key in self._result.failing for each in answers):
            return Level.ERROR
        return Level.NOTE if is_harmless else Level.WARNING

    def _typical(self, harms: Sequence[Harm], answers: Sequence[Answer]) -> list[Harm]:
        """The worst harm of a routine event and that of a fault, among those that count most."""
        failing = {each.name for each in findings(answers)}
        harms = [each for each in harms if each.event in failing] or harms
        harms = [each for each in harms if not is_invented(each, self._result)] or harms
        routine = [each for each in harms if BY_NAME[each.event].kind in ROUTINE]
        faults = [each for each in harms if BY_NAME[each.event].kind not in ROUTINE]
        # A broken rollout is the user's own fault, so one of the cluster says more.
        faults = [each for each in faults if BY_NAME[each.event].kind in NODE_FAULTS] or faults
        return sorted((_first_of_worst(each) for each in (routine, faults) if each), key=lambda e: e.outcome.badness)

    def _needs_behind(self, harm: Harm) -> list[Dependency]:
        """The reasons why a row needs the one from which it inherits a harm."""
        needs = (each for name in self._result.by_name[harm.row].workloads for each in self._needs.get(name, ()))
        return [each for each in needs if each.service == harm.inherited_from]

    def _reach(self, passed: Sequence[Harm], own: set[str]) -> tuple[list[ServiceResult], list[ServiceResult]]:
        """The rows that go down with some others, and those that cannot start without them. Addresses come first."""
        waiting = {each.row for each in passed if {e.purpose for e in self._needs_behind(each)} == {Purpose.START}}
        callers = grouped((each.inherited_from, each.row) for each in passed if each.row not in waiting)
        down = [*own]
        for name in down:
            down += callers.pop(name, ())
        others = [row for row in self._result.all_rows if row.name not in own]
        return [r for r in others if r.name in down], [r for r in others if r.name in waiting and not r.is_address]

    def _rank(self, worst: Harm, down: Sequence[ServiceResult]) -> Rank:
        rank = CODES[worst.cause.code].rank
        if rank is Rank.MINOR or is_invented(worst, self._result):
            return Rank.MINOR
        if rank not in (Rank.SEVERAL_PODS, Rank.OBVIOUS):
            return rank
        if worst.outcome.stuck:
            return Rank.ENDLESS
        if self._result.by_name[worst.row].pods == 1:
            return Rank.SEVERAL_PODS if any(row.pods != 1 for row in down) else Rank.OBVIOUS
        often = worst.outcome.likelihood
        is_rare = often is not None and often.drawn > 0 and not (often.count or often.now)
        return Rank.OBVIOUS if is_rare else rank


def _first_of_worst(harms: Sequence[Harm]) -> Harm:
    """Among the worst and nearly longest harms, that of the first event that needs no bad luck, which is likelier."""
    level, longest, _ = max(each.outcome.badness for each in harms)
    worst = [each for each in harms if each.outcome.badness[0] == level and each.outcome.seconds >= longest * NEARLY]
    return min(worst, key=lambda each: each.outcome.likelihood is not None)


def _order(finding: Finding, result: DrillResult) -> tuple[object, ...]:
    """A sort key, the lowest first. Within a rank, what is likely, endless and public comes first."""
    harm, outcome = finding.typical[-1], finding.worst
    event, row = BY_NAME[harm.event], result.by_name[harm.row]
    reached = [row, *finding.down, *finding.waiting, *finding.guessed]
    blocks_drains = outcome.stuck is not None and event.kind is Kind.DRAIN  # which hits everyone
    has_host = any(Ref.named(each.name).kind == ADDRESS for each in reached)
    is_public = any(each.is_address for each in (row, *finding.down))
    hits_only_add_ons = all(is_add_on(name) for each in reached for name in each.workloads)
    can_wait = hits_only_add_ons and not (blocks_drains or finding.defect)
    is_endless = outcome.seconds == FOREVER and row.takes_requests
    weights = (
        row.broken is not None,
        outcome.likelihood is None or outcome.likelihood.now,
        blocks_drains or (has_host and is_endless),
        is_public and is_endless and row.pods != 1,  # its replicas show that it is meant to stay up
        is_endless and event.release == "none",
        is_public,
        any(each.is_address for each in reached),
        row.takes_requests,
        outcome.seconds == FOREVER,
        sum(not each.is_address for each in reached),
        event.release == "none",
        len(reached),
        outcome.seconds,
    )
    standing = bool(finding.expected), finding.is_guess, finding.is_minor, finding.level is not Level.ERROR
    urgent = urgency(result, [row, *finding.down], None if finding.defect else event)
    return standing, urgent, can_wait, finding.rank, [-each for each in weights]
