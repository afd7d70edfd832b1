"""The groups for scenarios: each client with its servers, its certain waits, its webhooks and its written size.

Guessed waits and the waits of Jobs are not followed. An explicit `dependencies=off` leaves out all waits, but
`all-pods-restart` still follows circular ones.
"""

from collections.abc import Collection, Sequence
from contextlib import suppress
from functools import cached_property

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.checks import SETTING
from clusterproof.checker.k8s.recovery.cells import cells_of
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.planning import plan_with_waits, planned_group
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.whole_cluster import with_shared_room
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import AUTOSCALED
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.cell import CellKey
from clusterproof.checker.results.scenarios import PlayedScenarios, Skipped
from clusterproof.data_classes import define, frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools


@frozen(eq=False)
class WrittenGroup:
    """A group whose model lacks nothing that its pods need."""

    plan: EventPlan
    """The plan with the settings of that model."""
    group: WorkloadGroup
    """Its servers have rows and rollouts in it, too."""

    @property
    def ties(self) -> int:
        """In how many ways its pods may wait for each other. The event for circular waits is mixed with no other."""
        return 0 if all(each.is_added for each in self.group.questions) else _ties_of(self.group)

    @property
    def cells(self) -> set[CellKey]:
        """The cells of all its questions."""
        return {cell for each in self.group.questions for cell in self.cells_of(each)}

    def cells_of(self, question: Question) -> set[CellKey]:
        """The cells that a run of one event may refute."""
        return {(row, question.event) for row in self.group.rows(question)}


@define(eq=False)
class WrittenCluster:
    """Divides a cluster in the same way whichever cells are selected, so that a selection proves no more."""

    subject: Subject

    @cached_property
    def _waiting(self) -> set[str]:
        """The workloads with certain waits. The setting follows only these, so a guess refutes nothing."""
        facts = EventPlan.of(self.subject).whole.facts
        return {*(each.workload for each in facts.waits), *facts.cycles.workloads}

    @cached_property
    def _with_waits(self) -> EventPlan | None:
        """None if the waits join more pods or nodes than a model allows."""
        if SETTING in self.subject.request.settings or not self._waiting:
            return EventPlan.of(self.subject)
        with suppress(UsageError, ManifestError):
            plan = plan_with_waits(self.subject)
            for each in plan.all_groups:
                if not self._waiting.isdisjoint(each.workloads):  # the waits make no other group larger
                    each.model.get()
            return plan
        return None

    def skipped_waits(self, cells: Collection[CellKey]) -> PlayedScenarios:
        """The record for the workloads of some cells whose scenarios have to do without their waits."""
        rows = () if self._with_waits else tuple(sorted(self._waiting.intersection(row for row, _ in cells)))
        return PlayedScenarios.skipping(rows, Skipped.TOO_LARGE) if rows else PlayedScenarios()

    @cached_property
    def _plan(self) -> EventPlan:
        plan = self._with_waits or EventPlan.of(self.subject)
        groups = (each for each in plan.all_groups if not each.is_idle and all(map(plan.whole.has_row, each.workloads)))
        return attrs.evolve(plan, groups=tuple(groups)).only(lambda _, each: plan.can_decide(each))

    @cached_property
    def _shared(self) -> EventPlan | None:
        return with_shared_room(self._plan.only(lambda _, each: not each.is_added))

    def followed_waits(self, workloads: Collection[str]) -> set[str]:
        """What a search assumes about some workloads, and their scenarios do not."""
        if not self._plan.request.is_on(SETTING):
            return set()
        return {*map(str, EventPlan.of(self.subject).whole.facts.ignored_waits(workloads))}

    def tied_cells(self) -> set[CellKey]:
        """The selected cells of the workloads that need or influence each other in more ways than by taking room.

        They follow from the plan of the proof, so they are known even if no time is left for another plan.
        """
        plan = EventPlan.of(self.subject)
        selected = {name for each in plan.groups for name in each.workloads}
        groups = (each for each in plan.all_groups if not each.questions[0].is_added)
        tied = [
            each
            for each in groups
            if each.guards
            or not self._waiting.isdisjoint(each.workloads)
            or (not selected.isdisjoint(each.workloads) and _ties_of(each))
        ]
        servers = (guard.server for each in tied for guard in each.guards)
        return {*cells_of(attrs.evolve(plan, groups=(*tied, *servers)))}.intersection(cells_of(plan))

    def groups_for(self, cells: Collection[CellKey]) -> list[WrittenGroup]:
        """The groups that have some of these cells, those with the most ties first."""
        wanted = set(cells)
        own = [each for each in self._plan.groups if not self._cells_of(each).isdisjoint(wanted)]
        # The events that a proof keeps apart for the sake of circular waits can be mixed here.
        alike = grouped(((e.with_modelled_guards, e.loses_a_zone, e.questions[0].is_added), e) for e in own)
        found = [*map(self._joined, alike.values())]
        if own and self._shared:
            # A tied group keeps its own turn, because any workload may fail first in the whole cluster.
            rows = {*self._shared.groups[0].workloads}
            found = [e for e in found if e.group.questions[0].is_added or (e.ties and {*e.group.workloads} != rows)]
            found += (WrittenGroup(_at_written_size(self._shared), each) for each in self._shared.groups)
        return sorted(found, key=lambda each: each.ties, reverse=True)

    def _joined(self, alike: Sequence[WorkloadGroup]) -> WrittenGroup:
        plan, group = self._plan, alike[0]
        if len(alike) > 1 or group.modelled_guards:
            questions = dict.fromkeys(one for each in alike for part in _with_servers(each) for one in part.questions)
            request = attrs.evolve(plan.request, group=group.with_modelled_guards)
            group = planned_group(plan.whole, request, [*filter(plan.can_decide, questions)], None)
        return WrittenGroup(_at_written_size(plan), group)

    def _cells_of(self, group: WorkloadGroup) -> set[CellKey]:
        return {*cells_of(attrs.evolve(self._plan, groups=_with_servers(group)))}


def _with_servers(group: WorkloadGroup) -> tuple[WorkloadGroup, ...]:
    return group, *(each.server for each in group.modelled_guards)


def _ties_of(group: WorkloadGroup) -> int:
    model = group.constants
    return max(len(pod_pools(model)) - 1, 0) + sum(map(bool, (model.webhooks, model.quotas, model.needed)))


def _at_written_size(plan: EventPlan) -> EventPlan:
    if AUTOSCALED in plan.request.settings or plan.additions.needs_autoscalers:
        return plan
    return plan.altered({AUTOSCALED: "written"})
