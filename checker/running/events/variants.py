"""Simulates the events of a group on other inputs than its search has, within an allowance of steps.

A failure refutes if the other inputs are as real as the searched ones. Otherwise it only limits the proof.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple

import attrs
from attrs import field

from clusterproof.assumption_kinds import SpecificAssumption
from clusterproof.checker.inputs.clusters.inputs import Inputs
from clusterproof.checker.inputs.clusters.workers import workers_of
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import AUTOSCALED, SPARE_WORKERS
from clusterproof.checker.inputs.targets.subject import Preparation
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.running.events.alone import played_alone, simulation_of
from clusterproof.checker.running.events.cells import owners_in, workloads_behind
from clusterproof.checker.running.events.plan import EventPlan, WorkloadGroup
from clusterproof.checker.running.events.questions import DRAIN, LOSS, OUTAGE, ROLLOUT, Question, means_recovery
from clusterproof.data_classes import define
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.system import Bounds
from clusterproof.wording import counted, series

MAX_STEPS = 6_000
"""The allowance of the deployment of a variant, and that of its runs."""
MAX_INSTANCES = 10_000
"""A group with more instances of actions takes too long to deploy."""
FEWEST_WORKERS = 2
"""Nobody needs to be told that recovery takes a second worker."""
NEED_ROOM = (ROLLOUT, DRAIN, LOSS)
"""The faults and commands after which a pod needs another place."""


class Failure(NamedTuple):
    """What a simulation has refuted."""

    question: Question | None
    """None if it is broken without any event."""
    result: PropertyResult
    workloads: tuple[str, ...]
    """Those that do not recover."""


class Played(NamedTuple):
    """The outcome of one variant."""

    failures: list[Failure]
    is_complete: bool
    """Whether every run has ended within the allowance."""


@define(eq=False)
class Variants:
    """Plays the variants of one group, and collects what they add to its searches."""

    plan: EventPlan
    group: WorkloadGroup
    may_go_on: Callable[[], bool]
    refuted: list[Failure] = field(init=False, factory=list)
    limits: list[EventCell] = field(init=False, factory=list)
    """Parts of cells that have only a limit."""
    assumed: list[str] = field(init=False, factory=list)

    def play(
        self, questions: Sequence[Question], settings: Mapping[str, str], described: Inputs | None = None
    ) -> Played:
        """Simulate with further settings. described: replaces `whole.described`; then no trace can replay."""
        if not questions or not self.may_go_on():
            return Played([], is_complete=not questions)
        plan, group = self.plan.altered(settings, described), attrs.evolve(self.group, questions=tuple(questions))
        preparation = Preparation(bounds=Bounds(states=MAX_STEPS), first_only=True, max_instances=MAX_INSTANCES)
        try:
            simulation = simulation_of(plan, group, preparation)
        except (UsageError, ManifestError):  # it has more pods or nodes than the model allows
            return Played([], is_complete=False)
        is_complete = not simulation.subject.unstarted and simulation.subject.system.is_timed

        def may_go_on() -> bool:
            nonlocal is_complete
            is_complete = simulation.steps < MAX_STEPS and self.may_go_on()
            return is_complete

        owners = owners_in(simulation.subject.system.initial_states[0].scope)
        failures = [
            Failure(by, one, tuple(sorted(workloads_behind(one, owners))) or group.workloads)
            for by, one in played_alone(plan, group, simulation, may_go_on)
            if one.object_name not in group.judged_elsewhere
        ]
        return Played(failures, is_complete and not simulation.failure)

    def limit(self, failure: Failure, kind: LimitKind, detail: str) -> None:
        """Put a limit on the cells of a failure."""
        for question in [failure.question] if failure.question else self.group.questions:
            for row in self.group.rows(question):
                if row in failure.workloads:
                    limit = Limit(kind, row, detail)
                    self.limits.append(EventCell(workload=row, event=question.event, limits=(limit,)))

    def try_all(self, found: Sequence[tuple[Question | None, PropertyResult]]) -> None:
        """Play all variants. found: the failures of the searched inputs, whose cells need none."""
        owners = owners_in(self.group.constants)

        def is_open(question: Question) -> bool:
            own = (one for by, one in found if by is None or by.column == question.column)
            refuted = {name for one in own for name in workloads_behind(one, owners)}
            return not refuted.issuperset(self.group.rows(question))

        questions = [*filter(is_open, self.group.questions)]
        self.try_other_sizes(questions)
        self._try_without_spares(questions)

    def try_other_sizes(self, questions: Sequence[Question]) -> None:
        """Play the written size and the largest one of autoscaled workloads. The search has the smallest.

        An outage of the control plane replaces no pods, and judging each of its steps is costly, so it is left out.
        """
        sizes, complete = self.group.sizes, dict[str, bool]()
        for size, smaller in (("written", "min"), ("max", "written")):
            if any(getattr(each, size) > getattr(each, smaller) for each in sizes.values()):
                known = {each.question.column for each in self.refuted if each.question}
                asked = [each for each in questions if each.start != OUTAGE and each.column not in known]
                if asked:
                    failures, complete[size] = self.play(asked, {AUTOSCALED: size})
                    for failure in failures:
                        self._judge(failure, size)
        self.assumed += map(SpecificAssumption, self._lines_on_sizes(complete))
        self._try_sizes_for_named_recovery([each for each in questions if each.start != OUTAGE])

    def _try_sizes_for_named_recovery(self, questions: Sequence[Question]) -> None:
        """Other properties keep the autoscalers in the search, at the written size. `recovery` also asks the others."""
        request, whole = self.plan.request, self.plan.whole
        is_asked = any(means_recovery(each, request) for each in request.properties)
        if not is_asked or request.actions or AUTOSCALED in request.settings:
            return
        sizes = {name: whole.sizes[name] for name in self.group.workloads if name in whole.sizes}
        plan = attrs.evolve(self.plan, request=attrs.evolve(request, properties=(), own_properties=()))
        alone = Variants(plan, attrs.evolve(self.group, sizes=sizes), self.may_go_on)
        for size in ("min", "max"):
            if any(getattr(each, size) != each.written for each in sizes.values()):
                for failure in alone.play(questions, {AUTOSCALED: size}).failures:
                    alone._judge(failure, size)
        self.refuted += alone.refuted
        self.limits += alone.limits

    def _judge(self, failure: Failure, size: str) -> None:
        """`maxReplicas` may be more than ever runs, and nodes that the user describes may be added under load."""
        pods = series(f"{counted(getattr(of, size), 'pod')} of {name}" for name, of in self.group.sizes.items())
        has_given_nodes = self.plan.whole.has_given_nodes(self.plan.whole.request)
        if size == "max" and (failure.question is None or has_given_nodes):
            self.limit(failure, LimitKind.LARGEST_SIZE, pods)
        else:
            self.refuted.append(failure)

    def _lines_on_sizes(self, complete: Mapping[str, bool]) -> Iterator[str]:
        for name, sizes in self.group.sizes.items():
            line = f"{name}: searched with {counted(sizes.min, 'pod')}, the fewest that its autoscaler keeps"
            for words, has_ended in (("simulated with", True), ("the simulation did not finish with", False)):
                others = {getattr(sizes, size) for size in complete if complete[size] == has_ended} - {sizes.min}
                if others:
                    line += f"; {words} {series(map(str, sorted(others)))}"
            yield line

    def _try_without_spares(self, questions: Sequence[Question]) -> None:
        """Find the cells whose proof needs the spare workers of the assumed cluster."""
        workers, settings = len(workers_of(self.group.inputs.topology.nodes)), {SPARE_WORKERS: "off"}
        if workers <= FEWEST_WORKERS:
            return
        request = self.plan.altered(settings).request_for(self.group, ())
        fewer = len(workers_of(self.plan.whole.inputs_for(request).topology.nodes))
        if fewer < workers:
            for failure in self.play([each for each in questions if each.start in NEED_ROOM], settings).failures:
                self.limit(failure, LimitKind.SPARE_WORKERS, f"{workers} workers, and does not recover on {fewer}")
