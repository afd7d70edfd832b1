"""Explains why a cluster does not recover by itself, and what its users have to do."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import chain

from clusterproof.checker.drill.model.events import Event, Kind
from clusterproof.checker.drill.simulate.subjects import Subject
from clusterproof.checker.inputs.clusters.workers import workers_of
from clusterproof.models.kubernetes.components import images, volumes
from clusterproof.models.kubernetes.explain.diagnosis.addresses import address_unreachable, services_out_of_reach
from clusterproof.models.kubernetes.explain.diagnosis.admission import pods_refused
from clusterproof.models.kubernetes.explain.diagnosis.drains import drains_blocked
from clusterproof.models.kubernetes.explain.diagnosis.lost_workers import keeps_its_name, pods_that_never_leave
from clusterproof.models.kubernetes.explain.diagnosis.needs import pods_without_dependencies
from clusterproof.models.kubernetes.explain.diagnosis.readiness import pods_never_ready
from clusterproof.models.kubernetes.explain.diagnosis.references import pods_without_keys
from clusterproof.models.kubernetes.explain.diagnosis.scheduling import pods_without_node
from clusterproof.models.kubernetes.explain.diagnosis.services import service_unanswered
from clusterproof.models.kubernetes.explain.diagnosis.starting import pods_never_started
from clusterproof.models.kubernetes.explain.refused_pods import owners_lacking_pods
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AddressId, NodeId, PodId, ServiceId
from clusterproof.system import Diagnosis

SHARE_VOLUME = (
    "keep the pods that share the volume on one worker with a required podAffinity, "
    "or use a volume that several nodes can mount at a time (ReadWriteMany)"
)


def recovery_action(event: Event, c: Cluster) -> str:
    """The action that ends an outage which does not end by itself. c: the final state of the run."""
    if any(p not in c.pods or c.pods[p].deleting for p in c.scope.bare_pods):
        return "create the pod again, which a Deployment would do by itself"
    if event.release == "bad":
        return "roll the release back" + (" and delete its broken pods" if _waits_for_broken_pods(c) else "")
    if images.are_broken(c):
        return "repair the release"
    if _waits_for_quorum(c):
        return "set podManagementPolicy: Parallel, because OrderedReady waits for a first pod that needs the second"
    if event.kind is Kind.RESTART and (why := _first(pods_without_dependencies(c))):
        return f"let one of them start alone ({why})"
    if event.replaces_nodes and _has_lost_its_disk(c):
        return "restore a backup, because its data was on a worker that is gone"
    lost = {n for n, machine in c.machines.items() if machine.lost and not event.replaces_nodes}
    if lost.issuperset(workers_of(c.scope.nodes.values())):
        return "bring a worker back"
    if any("failed calling webhook" in why for each in pods_refused(c) for why in each.happened):
        return "delete its webhook configuration, which refuses every new pod"
    stuck = {p: pod for p, pod in c.pods.items() if pod.node in lost and (pod.deleting or keeps_its_name(c, pod))}
    for p, pod in stuck.items():
        claims = c.scope.claims_of(p, pod.owner)
        for claim, usable in zip(claims, volumes.usable_nodes(c, p, pod), strict=True):
            if usable.nodes and lost.issuperset(usable.nodes):
                volume = c.claims[claim].volume
                is_zonal = volume is not None and c.scope.volumes[volume].reach == "zone"
                if is_zonal or len(usable.nodes) > 1:
                    return "bring a worker of that zone back, because its data is there"
                return "bring the worker back or restore a backup, because its data is there"
    held = {claim for p, pod in stuck.items() for claim in c.scope.claims_of(p, pod.owner)}
    waiting = [c.scope.claims_of(p, pod.owner) for p, pod in c.pods.items() if pod.node is None]
    if lost and any(held.isdisjoint(claims) for claims in waiting) and _first(pods_without_node(c)):
        return "bring the worker back, because its pods fit on no other"
    if stuck:
        return "delete the Node, as many clouds do by themselves"
    if _first(pods_that_never_leave(c)):
        return "delete its pods on the lost worker, which tolerate that for good"
    why = (
        why_drained_for_ever(c)
        or why_pending(c)
        or _first(chain(pods_without_dependencies(c), services_out_of_reach(c)))
    )
    return f"act ({why})" if why else "find out why its pods do not answer"


def _waits_for_quorum(c: Cluster) -> bool:
    """Whether a StatefulSet creates no second pod, without which its first one is never ready."""
    for s in c.stateful_sets:
        known = c.scope.stateful_sets[s]
        manifest = known.manifests[-1]
        asks = any(need.target == f"StatefulSet/{s}" for need in manifest.template.spec.needs)
        if asks and manifest.pod_management_policy == "OrderedReady" and sum(p in c.pods for p in known.all_pods) == 1:
            return True
    return False


def _has_lost_its_disk(c: Cluster) -> bool:
    """Whether a pod waits for a volume that only machines which are gone can use."""
    usable = (each for p, pod in c.pods.items() if pod.node is None for each in volumes.usable_nodes(c, p, pod))
    return any(each.nodes and all(c.machines[NodeId(n)].lost for n in each.nodes) for each in usable)


def _waits_for_broken_pods(c: Cluster) -> bool:
    """Whether a StatefulSet replaces no pod before all are ready, so that those of a bad release stay.

    Source: https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback
    """
    sets = (c.scope.stateful_sets[s] for s in c.stateful_sets)
    ordered = [each for each in sets if each.manifests[-1].pod_management_policy == "OrderedReady"]
    return any(p in c.pods and not c.pods[p].ready for each in ordered for p in each.all_pods)


def why_drained_for_ever(c: Cluster) -> str:
    """The reason why a drain does not end; empty if all drains end."""
    return _first(drains_blocked(c))


def why_pending(c: Cluster) -> str:
    """The reason why a pod is not created, or gets no node or no volume; empty if all pods run."""
    not_mounted = _why_not_mounted(c)
    return _first(chain(pods_without_node(c), pods_refused(c))) or (
        f"a new pod never starts: {not_mounted}" if not_mounted else ""
    )


def workloads_lacking_pods(c: Cluster, workload_of: Mapping[PodId, str]) -> set[str]:
    """The workloads of which a pod is not created, or not ready."""
    missing = [pool[0] for _, _, pool, _ in owners_lacking_pods(c)]
    return {workload_of[p] for p in (*missing, *(p for p, pod in c.pods.items() if not pod.ready)) if p in workload_of}


def _why_not_mounted(c: Cluster) -> str:
    """The reason why a pod cannot use its volumes; empty if all pods can."""
    bound = [(p, pod) for p, pod in c.pods.items() if pod.node is not None and not pod.deleting]
    return next((why for p, pod in bound for why in volumes.why_not_mounted(c, p, pod)), "")


def why_lacking(c: Cluster) -> Diagnosis:
    """Diagnose pods that do not run before any event."""
    found = [*pods_without_node(c), *pods_refused(c)]
    not_mounted = _why_not_mounted(c)
    if not_mounted:
        found.append(Diagnosis(happened=(not_mounted,), change=(SHARE_VOLUME,)))
    return _joined(found)


def _joined(found: Sequence[Diagnosis]) -> Diagnosis:
    return Diagnosis(
        happened=tuple(dict.fromkeys(happened for each in found for happened in each.happened)),
        change=tuple(dict.fromkeys(change for each in found for change in each.change)),
    )


def _first(found: Iterable[Diagnosis]) -> str:
    return next((happened for each in found for happened in each.happened), "")


def why_never_answered(c: Cluster, subject: Subject) -> Diagnosis:
    """Diagnose a subject that does not work before any event."""
    found = [*pods_refused(c), *pods_without_node(c), *pods_without_keys(c), *pods_never_ready(c)]
    if subject.services and not found:
        found = list(address_unreachable(c, AddressId(subject.name)))
    if subject.takes_requests and not found:
        name = subject.services[0] if subject.services else subject.name
        found = list(service_unanswered(c, ServiceId(name.removeprefix("Service/")), ()))
    return _joined(found or [*pods_never_started(c)])
