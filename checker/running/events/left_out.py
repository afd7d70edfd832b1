"""Compares the model of a group with the manifests, and records each simplification."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import attrs

from clusterproof.checker.inputs.clusters.autoscaled import at_fixed_size
from clusterproof.checker.inputs.clusters.dumped_pods import unhealthy_nodes
from clusterproof.checker.inputs.clusters.events.catalogue import CHECKED_EVENTS, Kind
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import Purpose, service_name
from clusterproof.checker.inputs.clusters.facts.dependencies.peers import GuessedWait
from clusterproof.checker.inputs.clusters.facts.scalers import scaled_to_zero
from clusterproof.checker.inputs.clusters.inputs import reads_dumped_state
from clusterproof.checker.inputs.clusters.noticed_nodes import noticed_keys, notices_nodes
from clusterproof.checker.inputs.clusters.parameters import SIZES
from clusterproof.checker.inputs.clusters.stand_ins import as_placed
from clusterproof.checker.inputs.clusters.whole import WholeCluster
from clusterproof.checker.inputs.clusters.workers import workers_of
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import OWN, OWN_NODES, ROOM, SPARE_WORKERS, Request
from clusterproof.checker.running.events.plan import WorkloadGroup
from clusterproof.checker.running.events.questions import (
    DRAIN,
    LOSS,
    OUTAGE,
    ROLLOUT,
    Question,
    asks_for_convergence,
)
from clusterproof.checker.running.events.simplifications import SIMULATED_SIZES, Cover, Simplification
from clusterproof.groups import grouped
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import ANNOTATION
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import NOT_READY, PodStatus
from clusterproof.models.kubernetes.decisions.node_lifecycle import ZoneState, compute_zone_state, zone_key
from clusterproof.models.kubernetes.decisions.scheduler import is_constrained_by, may_run_on
from clusterproof.models.kubernetes.setup.constants.cluster_scope import build_scope
from clusterproof.models.kubernetes.setup.constants.dropped_quotas import quotas_at_risk
from clusterproof.models.kubernetes.setup.initial.groups import restricted
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.wording import counted, listed, series

FEWEST_WORKERS = 2
"""Nobody needs to be told that recovery takes a second worker."""
NEED_ROOM = (ROLLOUT, DRAIN, LOSS)
"""The faults and commands after which a pod needs another place."""
UNFINISHED = "because that simulation did not finish"


def simplifications_of(whole: WholeCluster, request: Request, group: WorkloadGroup) -> Iterator[Simplification]:
    """The records of a group, but for its guards. request: the ordinary request for all its questions."""
    in_the_model = (*group.workloads, *sorted(group.judged_elsewhere))
    for limit in (*group.inputs.invented, *whole.facts.unsure_waits):
        if limit.about in in_the_model:
            yield Simplification(cover=Cover.NOTHING, limit=limit, rows=tuple(group.needing([limit.about])))
    yield from _other_sizes(whole, request, group)
    yield from _needed_at_zero(group)
    yield from _other_nodes(whole, request, group)
    yield from _nodes_under_load(whole, group)
    yield from _spare_workers(whole, request, group)
    yield from _beside_the_dump(whole, group)
    if asks_for_convergence(request):
        guesses = whole.facts.guessed_waits
        yield from (each for name in in_the_model if name in guesses for each in _guess(guesses[name], group))


def unplayed(cover: Cover, rows: Sequence[str], detail: str) -> Simplification:
    """The record for something that concerns a whole group, and that a run or a search is to play back."""
    return Simplification(cover=cover, limit=Limit(LimitKind.NOT_PLAYED_BACK, listed(rows), detail), rows=tuple(rows))


# ---------------------------------------------------------------- sizes


def pods_at(group: WorkloadGroup, size: str) -> str:
    """Such as `5 pods of Deployment/web`. size: a field of `Sizes`."""
    if [*group.sizes] == [*group.workloads] and len(group.workloads) == 1:
        return counted(getattr(group.sizes[group.workloads[0]], size), "pod")
    return series(f"{counted(getattr(of, size), 'pod')} of {name}" for name, of in group.sizes.items())


def _other_sizes(whole: WholeCluster, request: Request, group: WorkloadGroup) -> Iterator[Simplification]:
    """The search has one size of each autoscaled workload."""
    sizes = group.sizes.values()
    if any(each.min < each.written for each in sizes):
        if group.has_smallest_size:
            yield from _at_size(whole, request, group, Cover.WRITTEN_RUN, Cover.WRITTEN_SEARCH)
        else:
            yield from _at_size(whole, request, group, Cover.SMALLEST_RUN, None)
    if any(each.written < each.max for each in sizes):
        search = Cover.LARGEST_SEARCH if group.has_smallest_size else None
        yield from _at_size(whole, request, group, Cover.LARGEST_RUN, search)


def _at_size(
    whole: WholeCluster, request: Request, group: WorkloadGroup, run: Cover, search: Cover | None
) -> Iterator[Simplification]:
    """search: None if the user has named properties, which need not hold at another size."""
    size = SIMULATED_SIZES[run]
    pods, advice = pods_at(group, size), f"--set autoscaled={size} searches that size"
    yield unplayed(run, group.workloads, f"with {pods}, {UNFINISHED}. {advice}")
    yield from _quotas_at(whole, request, group, size)
    starts = tuple(each.start for each in group.questions if each.start != OUTAGE)
    if starts and search and _placement_matters(whole, request, group):
        record = unplayed(search, group.workloads, f"with {pods} in every placement. {advice}")
        yield attrs.evolve(record, starts=starts)


def _needed_at_zero(group: WorkloadGroup) -> Iterator[Simplification]:
    """The search has a pod of a workload that KEDA may leave without any, and others may have to run beside it."""
    needed = {name for own in group.needed.values() for name in own}
    for name in sorted(needed & scaled_to_zero(group.inputs.applied[0])) if needed else ():
        for row in (each for each in group.needing([name]) if each != name):
            limit = Limit(LimitKind.UNMODELLED_PROGRAM, row, f"find a pod of {name}, although KEDA may remove them all")
            yield Simplification(cover=Cover.NOTHING, limit=limit, rows=(row,))


def _placement_matters(whole: WholeCluster, request: Request, group: WorkloadGroup) -> bool:
    """Whether one pod can take something from another, or one worker can hold all that the others need."""
    model = group.constants
    has_sizes = whole.request.nodes or not request.settings.keys().isdisjoint(SIZES)
    may_be_full = has_sizes and request.settings.get(ROOM) != OWN
    competes = model.neighbours or model.claims or model.quotas or model.lock_rivals or may_be_full
    return bool(competes or model.webhooks or model.needed)


def _quotas_at(whole: WholeCluster, request: Request, group: WorkloadGroup, size: str) -> Iterator[Simplification]:
    """No run shows a quota that the model does not enforce. Workloads of other groups may count towards it, too."""
    namespaces = {Ref.named(name).namespace for name in group.sizes}
    if not any(each.metadata.namespace in namespaces for one in whole.inputs.applied for each in one.resource_quotas):
        return
    objects = {name for name in whole.names if Ref.named(name).namespace in namespaces}
    applied = [at_fixed_size(restricted(each, objects), size, request.release) for each in whole.inputs.applied]
    scope = build_scope(applied, whole.inputs.topology, UserActions(), for_check=False)
    for quota, key, _ in quotas_at_risk(applied, scope):
        if quota.metadata.namespace not in namespaces:
            continue
        pods = pods_at(group, size)
        detail = f"{key} ({quota.source}), which the manifests may exceed with {pods}"
        limit = Limit(LimitKind.UNMODELLED_INPUT, str(Ref.to(quota)), detail)
        if size == "max":  # that many pods may never run
            detail = f"stay within {key} of {Ref.to(quota)}, which the manifests may exceed with {pods}"
            limit = Limit(LimitKind.UNMODELLED_PROGRAM, listed(group.sizes), detail)
        yield Simplification(cover=Cover.NOTHING, limit=limit, rows=group.workloads)


# ---------------------------------------------------------------- nodes


def _other_nodes(whole: WholeCluster, request: Request, group: WorkloadGroup) -> Iterator[Simplification]:
    """The search has only the nodes that the group needs. Of described ones, only a DaemonSet could use more."""
    if request.settings.get(ROOM) == OWN and not group.constants.daemon_sets:
        return
    nodes = _topology_with(whole, request, OWN_NODES)
    labels = [each.labels for each in nodes.nodes]
    if labels != [each.labels for each in group.inputs.topology.nodes]:
        workers = counted(len(workers_of(nodes.nodes)), "worker")
        detail = f"on the {workers} of the whole cluster, {UNFINISHED}. --set {OWN_NODES}=off searches them"
        yield attrs.evolve(unplayed(Cover.WRITTEN_RUN, group.workloads, detail), omitted=tuple(labels))


def _nodes_under_load(whole: WholeCluster, group: WorkloadGroup) -> Iterator[Simplification]:
    """Assumed nodes grow with the largest size of a workload, but only in the runs of its own group."""
    others = [name for name in whole.sizes if name not in group.sizes and name not in group.workloads]
    if not others or whole.has_given_nodes(whole.request) or not noticed_keys(group.inputs, whole.inputs.topology):
        return
    try:
        is_noticed = notices_nodes(group.inputs, whole.at_largest_size(others, whole.request).topology)
    except UsageError:  # there would be more nodes than the model allows
        is_noticed = True
    if is_noticed:
        detail = "on the nodes that other workloads need at their largest size. Write your number with --workers N"
        yield unplayed(Cover.NOTHING, group.workloads, detail)


def _spare_workers(whole: WholeCluster, request: Request, group: WorkloadGroup) -> Iterator[Simplification]:
    """The search has a spare worker in each zone and pool."""
    workers = len(workers_of(group.inputs.topology.nodes))
    starts = tuple(each.start for each in group.questions if each.start in NEED_ROOM)
    if workers <= FEWEST_WORKERS or not starts:
        return
    fewer = len(workers_of(_topology_with(whole, request, SPARE_WORKERS).nodes))
    for row in group.workloads if fewer < workers else ():
        detail = f"on {counted(fewer, 'worker')} instead of {workers}, {UNFINISHED}. Write your number with --workers N"
        record = unplayed(Cover.RUN_WITHOUT_SPARES, [row], detail)
        yield attrs.evolve(record, starts=starts, omitted=(workers, fewer))


def _topology_with(whole: WholeCluster, request: Request, off: str) -> api.Topology:
    """The nodes of a group if a setting is off."""
    return whole.inputs_for(attrs.evolve(request, settings={**request.settings, off: "off"})).topology


# ---------------------------------------------------------------- dumps


def _beside_the_dump(whole: WholeCluster, group: WorkloadGroup) -> Iterator[Simplification]:
    """In the search, all nodes work, and the pods of other namespaces and of operators only take room."""
    if not (whole.request.nodes and reads_dumped_state(whole.request)):
        return
    topology, dumped = whole.inputs.topology, whole.dumped
    unhealthy = [each for each in topology.nodes if each.name in unhealthy_nodes(topology)]
    others = [*dumped.staying, *(each.pods[0] for each in dumped.stand_ins.values())]
    for pool in (each for each in pod_pools(group.constants) if each.templates and each.name not in whole.stand_ins):
        pod, details = pool.templates[0], []
        if tolerated := [each.name for each in unhealthy if may_run_on(pod.spec, each)]:
            details.append(f"run on the unhealthy {listed(tolerated)}, whose taint it tolerates")
        if near := dict.fromkeys(each.workload[2] for each in others if is_constrained_by(pod, as_placed(each))):
            details.append(f"be placed as if the pods of {listed(near)} were not there, although rules relate them")
        if any(_has_fewer_nodes(each, pod.spec, topology) for each in dumped.of_workload.get(pool.name, ())[:1]):
            details.append("run on all nodes that its template allows, although its running pods may not")
        for detail in (*details, *_unknown_pods(whole)):
            limit = Limit(LimitKind.UNMODELLED_PROGRAM, pool.name, detail)
            yield Simplification(cover=Cover.NOTHING, limit=limit, rows=tuple(group.needing([pool.name])))
    if _may_stop_evictions(topology):
        detail = (
            "be evicted from a lost worker, although Kubernetes slows or stops that with so many dead nodes in a zone"
        )
        limits = {row: Limit(LimitKind.UNMODELLED_PROGRAM, row, detail) for row in group.workloads}
        yield from (
            Simplification(cover=Cover.NOTHING, limit=e, rows=(row,), starts=(LOSS,)) for row, e in limits.items()
        )


def _has_fewer_nodes(pod: PodStatus, template: api.PodSpec, topology: api.Topology) -> bool:
    """Whether admission has added a selector to a pod. That of a DaemonSet is always tied to its node."""
    if pod.workload[0] == "DaemonSet":
        return False
    real = attrs.evolve(
        template, node_selector=pod.spec.node_selector, required_node_affinity=pod.spec.required_node_affinity
    )
    return real != template and any(may_run_on(template, e) and not may_run_on(real, e) for e in topology.nodes)


def _unknown_pods(whole: WholeCluster) -> Iterator[str]:
    """What is assumed about the pods that take room, but that nothing describes."""
    status = whole.inputs.applied[0].status
    if status.inventory.lacks_pods:
        yield "share the nodes only with the pods that could be listed. Allow listing all pods"
    damaged = (*status.damaged, *whole.inputs.topology.status.damaged)
    if place := next((source for source, field, _ in damaged if "spec." in field), None):
        yield f"share the nodes only with what could be read of their pods, unlike {place}"
    running = {each.workload for each in (*status.pods, *whole.inputs.topology.status.pods)}
    unread = (each for each in sorted(status.unread_workloads - running) if each[0] != "Pod")
    if others := dict.fromkeys(namespace for _, namespace, _ in unread):
        yield f"share the nodes with no workload of {listed(others)}, which -n leaves out"


def _may_stop_evictions(topology: api.Topology) -> bool:
    """Whether one more lost worker may put a zone into partial disruption."""
    dead = {name for name, each in topology.status.nodes.items() if NOT_READY in each.problems}
    zones = grouped((zone_key(e.labels), "Unknown" if e.name in dead else "True") for e in topology.nodes)
    after = (["Unknown", *sorted(each)[1:]] for each in zones.values())  # `True` sorts first
    return any(compute_zone_state(each) is ZoneState.PARTIAL_DISRUPTION for each in after)


# ---------------------------------------------------------------- guessed waits


def _guess(guess: GuessedWait, group: WorkloadGroup) -> Iterator[Simplification]:
    """The search lacks a circular wait that the manifests only suggest."""
    name = full_name(guess.workload)
    # If a pod itself calls its Service, not even the first deployment may end, so that concerns every question.
    starts = () if guess.call else tuple(each.start for each in group.questions if _may_stop_all(each, guess))
    if starts or guess.call:
        limit, rows = Limit(LimitKind.GUESSED_WAIT, name, _advice(guess)), tuple(group.needing([name]))
        yield Simplification(cover=Cover.RUN_WITH_GUESS, limit=limit, rows=rows, starts=starts, omitted=(guess,))


def _may_stop_all(question: Question, guess: GuessedWait) -> bool:
    event = CHECKED_EVENTS[question.event]
    if replicas_of(guess.workload) == 1:
        return event.kind is not Kind.CONTROL_PLANE
    return event.takes_a_worker or event.is_for_cycles


def _advice(guess: GuessedWait) -> str:
    purpose = Purpose.READINESS
    needed, fix = "its readiness probe needs a majority of them", "podManagementPolicy: Parallel"
    if guess.call:
        purpose, fix = guess.call.purpose, "to let the first pod start without it"
        needed = f"each pod waits for its own {guess.call.service} ({guess.call.evidence})"
    elif guess.service:
        needed = "its readiness probe needs to find its peers"
        fix = f"publishNotReadyAddresses: true in {service_name(guess.service)}"
    return (
        f'{needed}, which is a guess. If so, annotate it with {ANNOTATION}: "{guess.target}: {purpose.value}"; '
        f'the fix is {fix}. If not, write "{guess.target}: nothing"'
    )
