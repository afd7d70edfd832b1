"""Tests the cells of a check by a fixed list of scenarios, each with one event.

Neither the list nor its allowance depends on time or on Hypothesis. A cell whose list was not played does not pass.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from functools import cached_property

import attrs
from attrs import field

from clusterproof.checker.interrupts import dropped_when, was_interrupted
from clusterproof.checker.k8s.recovery.cells import with_one_trace_for_each_cell
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.scenarios.stage import RunVerdicts, Stage
from clusterproof.checker.k8s.recovery.scenarios.starts import Starts
from clusterproof.checker.k8s.recovery.scenarios.written import WrittenCluster, WrittenGroup
from clusterproof.checker.k8s.recovery.variants import within_the_allowance
from clusterproof.checker.results.cell import CellKey, EventCell, joined_cell
from clusterproof.checker.results.evidence import Evidence, Kind, Source
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.reasons import Reasons
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.scenarios import PlayedScenarios
from clusterproof.checker.results.stop_reason import INTERRUPTED, share_of
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import define
from clusterproof.deadlines import Overdue
from clusterproof.groups import grouped, reachable
from clusterproof.properties.workloads import CONVERGE

_OF_DRAINS = (LimitKind.HELD_DRAIN, LimitKind.DRAIN_OF_OTHERS)


@define(eq=False)
class RunsBesideProofs:
    """The scenarios of one check."""

    cluster: WrittenCluster
    limit: TimeLeft
    show: Callable[[int, int], None]
    """Gets the number of groups that are done, and that of all."""
    _done: set[CellKey] = field(init=False, factory=set)
    _failed: list[RunVerdicts] = field(init=False, factory=list)
    _waiting: list[EventCell] = field(init=False, factory=list)
    _played: PlayedScenarios = field(init=False, factory=PlayedScenarios)

    def before_the_searches(self, cells: Collection[CellKey], share: float) -> list[PropertyResult]:
        """Play those of some cells that have ties, in a share of the time. Return what they refute in any case."""
        self._play(cells, (), share)
        certain = (each for each in self._failed if not _clients_of_broken(each))
        return [one for each in certain for one in each.refuting(lambda part: part.key in self._done)[0]]

    def after_the_searches(self, result: CheckResult) -> CheckResult:
        """Play the cells that would pass without their scenarios, and add all that the scenarios have shown."""
        passing = {each.key for each in result.cells if each.passes}
        simulated = {each.key for each in result.cells if each.key in passing and each.is_simulated}
        self._play(passing, simulated, 1.0)
        for each in self._failed:
            result = self._with_failure(result, each)
        reason = INTERRUPTED if was_interrupted() else share_of(self.limit.over())
        unplayed = self._wanted(passing, simulated)
        result = _without_proofs(result, dict.fromkeys(unplayed, (reason,)))
        excuses = {each.key: each.excuse_kind for each in self._waiting}
        cells = tuple(attrs.evolve(e, excuse_kind=e.excuse_kind or excuses.get(e.key)) for e in result.cells)
        return attrs.evolve(result, cells=cells, scenarios=self._played)

    @cached_property
    def _tied(self) -> set[CellKey]:
        return self.cluster.tied_cells()

    def _wanted(self, cells: Collection[CellKey], simulated: Collection[CellKey]) -> set[CellKey]:
        return self._tied.intersection(cells).union(simulated) - self._done

    def _play(self, cells: Collection[CellKey], simulated: Collection[CellKey], share: float) -> None:
        if not (wanted := self._wanted(cells, simulated)) or was_interrupted():
            return
        with suppress(KeyboardInterrupt, Overdue), dropped_when(lambda: self.limit.left() == 0):
            # A server without ties of its own is played with its clients.
            groups = [e for e in self.cluster.groups_for(wanted) if e.ties or not e.cells.isdisjoint(simulated)]
            self._played += self.cluster.skipped_waits(wanted)
            last = {cell: each for each in groups for cell in each.cells & wanted}
            self._done |= wanted - last.keys()
            for number, written in enumerate(groups):
                if self.limit.left(share) == 0:
                    return
                self.show(number, len(groups))
                self._play_group(written, wanted)
                self._done |= {cell for cell in written.cells if last.get(cell) is written}

    def _play_group(self, written: WrittenGroup, wanted: Collection[CellKey]) -> None:
        questions = [each for each in written.group.questions if not written.cells_of(each).isdisjoint(wanted)]
        if not questions:
            return
        stage = Stage(Starts(written=written, preparation=within_the_allowance, times=1))
        self._failed += stage.broken_placements()
        for question in questions:
            self._failed += stage.fixed_failures(question)
        self._waiting += stage.waiting
        self._played += stage.played

    def _with_failure(self, result: CheckResult, run: RunVerdicts) -> CheckResult:
        """Refute the cells of a run, unless they tell its failure already."""
        cells, clients = {each.key: each for each in result.cells}, _clients_of_broken(run)
        of_waits = {*EventPlan.of(self.cluster.subject).whole.facts.waits.values()}

        def is_new(part: EventCell) -> bool:
            if (cell := cells.get(part.key)) is None:
                return False
            if part.key not in self._done and any(each.kind is LimitKind.ONE_PLACEMENT for each in cell.limits):
                return False  # it has no ties, and its verdict must not depend on whether others have some
            if part.workload in clients and any(e in of_waits or e.kind is LimitKind.LIMITED_NEED for e in cell.limits):
                return False  # who accepts the finding of a server need not accept one for each client
            return all(e.verdict is not Verdict.REFUTED for e in cell.parts if e.property_name == part.property_name)

        result = _with_parts(result, *run.refuting(is_new))
        return _without_proofs(result, _stuck_behind_a_drain(run, cells))


def _stuck_behind_a_drain(run: RunVerdicts, cells: Mapping[CellKey, EventCell]) -> dict[CellKey, Reasons]:
    """The cells of the workloads that do not recover because another one holds a drain, each with that reason.

    A limit about that drain is enough, unless the holder is stuck itself, as a client that waits for its server is.
    """
    own = [each for each in run.parts if each.keys == ((CONVERGE, each.workload),)]
    enough = () if any(each.verdict is Verdict.REFUTED for each in own) else _OF_DRAINS
    stuck = (each for each in own if each.verdict is Verdict.UNDETERMINED and each.key in cells)
    return {each.key: each.reasons for each in stuck if all(one.kind not in enough for one in cells[each.key].limits)}


def _clients_of_broken(run: RunVerdicts) -> set[str]:
    """The workloads that need another one which the run refutes, and which does not need them in return."""
    refuted = {each.workload for each in run.parts if each.verdict is Verdict.REFUTED}
    needs = {name: reachable(run.group.needed, name) for name in refuted}
    return {name for name in refuted if any(name not in needs[server] for server in needs[name] & refuted)}


def _without_proofs(result: CheckResult, reasons: Mapping[CellKey, Reasons]) -> CheckResult:
    """The result in which some passing cells are UNDETERMINED."""
    results, parts = list[PropertyResult](), list[EventCell]()
    for cell in (each for each in result.cells if each.key in reasons and each.passes):
        names = [each.property_name for each in cell.parts]
        name = CONVERGE if CONVERGE in names else next(iter(names), CONVERGE)
        gap = Evidence(Kind.GAP, Source.SIMULATION, reasons[cell.key])
        one = PropertyResult(name=name, object_name=cell.workload, evidence=(gap,))
        results.append(one)
        parts.append(attrs.evolve(cell, evidence=one.evidence, keys=(one.key,), parts=()))
    return _with_parts(result, results, parts)


def _with_parts(result: CheckResult, results: Sequence[PropertyResult], parts: Sequence[EventCell]) -> CheckResult:
    if not parts:
        return result
    added = grouped((each.key, each) for each in parts)
    cells = (joined_cell(e.key, [*e.parts, *added[e.key]]) if e.key in added else e for e in result.cells)
    properties = joined(attrs.evolve(result, properties=(*result.properties, *results))).properties
    return attrs.evolve(result, properties=tuple(map(with_one_trace_for_each_cell, properties)), cells=tuple(cells))
