"""Turns the events of a request into ordinary requests, for each independent group of workloads."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Self

import attrs

from clusterproof.checker.inputs.clusters.cluster_facts import scope_line
from clusterproof.checker.inputs.clusters.cluster_scope import cluster_scope, upgrades_of
from clusterproof.checker.inputs.clusters.events.catalogue import CHECKED_EVENTS, EVENTS, Event
from clusterproof.checker.inputs.clusters.inputs import Inputs, read_inputs
from clusterproof.checker.inputs.clusters.patching import patched_inputs
from clusterproof.checker.inputs.targets import builtins
from clusterproof.checker.inputs.targets.errors import UsageError, unknown
from clusterproof.checker.inputs.targets.request import (
    ALL_EVENTS,
    RECOVERY,
    STORAGE_CLASSES,
    UPGRADES,
    ActionChoice,
    FaultChoice,
    Request,
)
from clusterproof.checker.inputs.targets.resolving import is_cluster, resolve
from clusterproof.checker.inputs.targets.subject import Preparation, Subject
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.manifests import WORKLOAD_KINDS
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.models.kubernetes.setup.initial.groups import names_in
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, waits_for_deletion
from clusterproof.properties.control_plane_loss import SURVIVE
from clusterproof.properties.excuses import excuses
from clusterproof.properties.nodes import drain_is_not_blocked
from clusterproof.properties.workloads import CONVERGE
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Bounds
from clusterproof.wording import dashed, listed

ROLLOUT, DRAIN, LOSS, REBOOT, OUTAGE = "rollout", "drain", "crash-node", "reboot-node", "stop-control-plane"
"""The faults and commands among `Event.starts` that need more than a budget."""
UNASKED_KINDS = ("Pod", "Job", "CronJob")
"""The default question does not ask that these run again, so they get no proof."""
MADE_BY_OPERATOR = "an operator makes some pods, which only clusterproof drill simulates"


@frozen
class Question:
    """One way in which an event happens."""

    event: str
    start: str
    """The fault or the command."""
    workload: str = ""
    """The workload of a rollout."""

    @property
    def column(self) -> tuple[str, str]:
        """A value that is equal for the questions which decide the same cells."""
        return self.event, self.workload


@frozen
class WorkloadGroup:
    """Workloads that no others can influence."""

    workloads: tuple[str, ...]
    objects: tuple[str, ...]
    """As `Request.group`: empty for the whole cluster."""
    questions: tuple[Question, ...]


def events_of(request: Request) -> list[Event]:
    """The events that a request names, in the order of the columns. Raises UsageError."""
    place = request.place("events") or "--event"
    if not is_cluster(request):
        raise UsageError.at(place, f"only a cluster has events, and {request.target} is none; name its faults instead")
    names = [*map(dashed, request.events)]
    for name in names:
        if name not in CHECKED_EVENTS and any(each.name == name for each in EVENTS):
            raise UsageError.at(place, f"only a drill has {name}; write one of {', '.join(CHECKED_EVENTS)}, or all")
        if name not in (ALL_EVENTS, *CHECKED_EVENTS):
            raise unknown("event", name, (ALL_EVENTS, *CHECKED_EVENTS), place)
    return [each for each in CHECKED_EVENTS.values() if each.name in names or ALL_EVENTS in names]


def _questions(request: Request, manifests: api.Manifests) -> Iterator[Question]:
    running = (each for each in manifests.deployments if not each.paused)  # kubectl refuses to restart a paused one
    sets: list[Workload] = [*manifests.stateful_sets, *manifests.daemon_sets]
    rolled = [*map(full_name, running), *(full_name(each) for each in sets if not waits_for_deletion(each))]
    for event in events_of(request):
        for start in event.starts:
            yield from (Question(event.name, start, each) for each in (rolled if start == ROLLOUT else [""]))


def with_questions(request: Request, questions: Sequence[Question], times: int = 1) -> Request:
    """The ordinary request in which these events may happen, beside what the user has named.

    times: how often each fault and drain may happen.
    """
    faults, actions, settings = {**request.faults}, [*request.actions], {**request.settings, RECOVERY: "on"}
    for question in questions:
        if question.start == ROLLOUT:
            actions.append(ActionChoice(action=ROLLOUT, object_name=question.workload))
        elif question.start == DRAIN:
            settings[UPGRADES] = str(upgrades_of(request) + times)
        else:
            named = faults.get(question.start, FaultChoice(budget=0))
            if named.budget != "unbounded":
                faults[question.start] = attrs.evolve(named, budget=named.budget + times)
    if request.drill is not None and request.drill.storage_classes:  # traces keep the settings, but not the drill
        declared = ",".join(f"{name}={kind}" for name, kind in request.drill.storage_classes.items())
        settings.setdefault(STORAGE_CLASSES, declared)
    recovery = [CONVERGE]
    if UPGRADES in settings or any(each.action == DRAIN for each in actions):
        recovery.append(drain_is_not_blocked.name)
    if OUTAGE in faults and faults[OUTAGE].budget:
        recovery.append(SURVIVE)
    properties = request.properties or tuple(recovery)
    return attrs.evolve(
        request, events=(), faults=faults, actions=tuple(actions), settings=settings, properties=properties
    )


def events_subject(title: str, request: Request, preparation: Preparation) -> Subject:
    """The subject of a request with events. Its system has all of them, and only provides information."""
    names = ", ".join(each.name for each in events_of(request))
    if request.ranges:
        raise UsageError.at(request.place_of_setting(request.ranges[0]), "events take no range; write one value")
    without = with_questions(request, ())
    inputs = preparation.inputs or read_inputs(builtins.with_manifests(without))
    questions = [*_questions(request, inputs.applied[0])]
    if not questions:
        why = "no workload has a rollout: each is paused, has the strategy OnDelete, or is of another kind"
        raise UsageError.at(request.place("events") or "--event", f"{why}; write another event, or all")
    unstarted = Preparation(bounds=Bounds(states=0), separate_groups=preparation.separate_groups, inputs=inputs)
    subject = resolve(with_questions(request, questions), unstarted, title=title)
    assert subject.topology is not None
    named = cluster_scope(without, attrs.evolve(inputs, topology=subject.topology))
    scope = scope_line(subject.topology, named, events=names)
    facts = [each for each in subject.facts if each[0] not in ("", "faults", "actions", "start")]
    excused = tuple(_excused(subject))
    return attrs.evolve(
        subject,
        request=attrs.evolve(request, target=subject.request.target),
        named=subject.named if request.properties else (),
        incomplete="",
        unstarted=False,
        scope=scope,
        facts=(*facts, ("scope", scope), *(("excused", each) for each in excused)),
        excused=excused,
        prepare_changed=partial(_changed_subject, title, request, inputs),
    )


def _changed_subject(
    title: str, request: Request, inputs: Inputs, changes: Sequence[SuggestedChange], preparation: Preparation
) -> Subject:
    patched = patched_inputs(inputs, builtins.with_manifests(request), changes)
    return events_subject(title, request, attrs.evolve(preparation, inputs=patched))


def shared_control_planes(subject: Subject) -> list[str]:
    """The control-plane nodes that also take ordinary pods. No fault of a worker strikes them."""
    scope = subject.system.initial_states[0].scope
    return [f"Node/{n}" for n, node in scope.nodes.items() if n in scope.control_planes and not node.taints]


def _of_operators(subject: Subject) -> tuple[str, ...]:
    """The custom objects for which a known operator makes pods."""
    custom = [each for each in subject.applied[0].others if each.is_custom]
    if not custom:
        return ()
    kinds = table_of(subject.request.drill.kinds if subject.request.drill else ())
    return tuple(str(Ref.to(each)) for each in custom if (each.api_version.partition("/")[0], each.kind) in kinds)


def _excused(subject: Subject) -> Iterator[str]:
    """The workloads that need not recover, with the reasons."""
    scope = subject.system.initial_states[0].scope
    if all(each.name != CONVERGE for each in subject.system.properties):
        return
    bare = [f"Pod/{p}" for p in scope.bare_pods]
    workers = [n for n in scope.nodes if n not in scope.control_planes and scope.excuses_lost_workers]
    found = {name: excuse for n in workers for name, excuse in excuses(scope, n).items()}
    asked = (name for name in found if Ref.named(name).kind not in UNASKED_KINDS)
    for excuse, names in grouped((found[name], name) for name in asked).items():
        yield f"{', '.join(names)} may wait until a lost worker returns ({excuse.value})"
    if scope.excuses_lost_workers and (subject.request.faults[LOSS].budget != 1 or scope.user.drains):
        yield "all workloads may wait while a second node is away or being drained"
    if scope.excuses_lost_workers and (shared := shared_control_planes(subject)):
        yield f"{listed(shared)}: a worker that also runs the control plane is never lost"
    if made := _of_operators(subject):
        yield f"{listed(made)}: {MADE_BY_OPERATOR}"
    if jobs := [*map(full_name, (*subject.applied[0].jobs, *subject.applied[0].cron_jobs))]:
        yield f"{listed(jobs)}: a Job need not run again"
    if bare:
        yield f"{listed(bare)}: nothing replaces a pod without a controller"


@frozen(kw_only=True)
class EventPlan:
    """The questions of a subject with events. It can be sent to another process."""

    title: str
    request: Request
    inputs: Inputs
    groups: tuple[WorkloadGroup, ...]
    """The smallest first."""
    of_operators: tuple[str, ...]
    """The custom objects whose pods no search has."""

    @classmethod
    def of(cls, subject: Subject) -> Self:
        """The plan for a subject from `events_subject`. Groups that share the resources of nodes stay together."""
        assert subject.inputs is not None
        questions = [*_questions(subject.request, subject.applied[0])]
        divided = [each.request.group for each in sorted(subject.groups, key=lambda each: each.size)]
        if not divided or subject.is_crowded or any(each.prepare_independence for each in subject.groups):
            divided = [subject.request.group]
        groups = []
        for objects in divided:
            names = sorted(objects or names_in(subject.applied))
            workloads = tuple(name for name in names if Ref.named(name).kind in WORKLOAD_KINDS)
            if own := tuple(each for each in questions if each.workload in ("", *workloads)):
                groups.append(WorkloadGroup(workloads, objects, own))
        request = attrs.evolve(subject.request, properties=subject.named)
        return cls(
            title=subject.title,
            request=request,
            inputs=subject.inputs,
            groups=tuple(groups),
            of_operators=_of_operators(subject),
        )

    def request_for(self, group: WorkloadGroup, questions: Sequence[Question], times: int = 1) -> Request:
        """The ordinary request for some questions about a group. times: as in `with_questions`."""
        return attrs.evolve(with_questions(self.request, questions, times), group=group.objects)

    def subject_for(self, request: Request, preparation: Preparation) -> Subject:
        """The subject of such a request. No property counts as named, because it may be about another group."""
        preparation.inputs = self.inputs
        return attrs.evolve(resolve(request, preparation, title=self.title), named=())
