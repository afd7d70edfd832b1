"""Explains why a cluster does not recover by itself, and what its users have to do."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain, islice

from clusterproof.checker.drill.model.events import Event, Kind
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.simulate.subjects import Subject
from clusterproof.checker.inputs.clusters.workers import workers_of
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components import failing_pods, images, volumes, webhooks
from clusterproof.models.kubernetes.components.admission import labels_of
from clusterproof.models.kubernetes.components.disruption_controller import budgets_of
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
from clusterproof.models.kubernetes.explain.refused_pods import owners_lacking_pods, refusals
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AddressId, NodeId, PodId, ServiceId
from clusterproof.system import Diagnosis


def remedy_for(event: Event, c: Cluster) -> Reason:
    """What ends an outage that does not end by itself. c: the final state of the run."""
    if any(p not in c.pods or c.pods[p].deleting for p in c.scope.bare_pods):
        return Reason(Why.CREATE_POD)
    if event.release == "bad":
        return Reason(Why.ROLL_BACK_AND_DELETE if _waits_for_broken_pods(c) else Why.ROLL_BACK)
    if images.are_broken(c):
        return Reason(Why.REPAIR_RELEASE)
    if _waits_for_quorum(c):
        return Reason(Why.START_IN_PARALLEL)
    if event.kind is Kind.RESTART and (cycle := _quoting(Why.START_ONE_ALONE, pods_without_dependencies(c))):
        return cycle
    if event.replaces_nodes and _has_lost_its_disk(c):
        return Reason(Why.RESTORE_BACKUP)
    lost = {n for n, machine in c.machines.items() if machine.lost and not event.replaces_nodes}
    if lost.issuperset(workers_of(c.scope.nodes.values())):
        return Reason(Why.RETURN_ANY_WORKER)
    if _is_refused_by_a_webhook(c):
        return Reason(Why.DELETE_WEBHOOK)
    if any(_never_starts(c, p) for p in c.pods):
        return Reason(Why.REPAIR_PODS)
    if any(memory.pressure.armed for memory in c.memory.values()):
        return Reason(Why.ADD_MEMORY)
    if kind := _remedy_for_lost_workers(c, lost):
        return Reason(kind)
    others = chain(drains_blocked(c), pods_without_node(c), pods_refused(c), _not_mounted(c))
    found = _quoting(Why.INVESTIGATE, chain(others, pods_without_dependencies(c), services_out_of_reach(c)))
    return found or Reason(Why.INVESTIGATE)


def _remedy_for_lost_workers(c: Cluster, lost: set[NodeId]) -> Why | None:
    stuck = {p: pod for p, pod in c.pods.items() if pod.node in lost and (pod.deleting or keeps_its_name(c, pod))}
    for p, pod in stuck.items():
        claims = c.scope.claims_of(p, pod.owner)
        for claim, usable in zip(claims, volumes.usable_nodes(c, p, pod), strict=True):
            if usable.nodes and lost.issuperset(usable.nodes):
                volume = c.claims[claim].volume
                is_zonal = volume is not None and c.scope.volumes[volume].reach == "zone"
                return Why.RETURN_ZONE if is_zonal or len(usable.nodes) > 1 else Why.RETURN_DATA
    held = {claim for p, pod in stuck.items() for claim in c.scope.claims_of(p, pod.owner)}
    waiting = (c.scope.claims_of(p, pod.owner) for p, pod in c.pods.items() if pod.node is None and not pod.deleting)
    if lost and any(map(held.isdisjoint, waiting)):  # the cluster is quiet, so these pods fit no node
        return Why.RETURN_CAPACITY
    if stuck:
        return Why.DELETE_NODE
    return Why.DELETE_PODS if any(pods_that_never_leave(c)) else None


def _is_refused_by_a_webhook(c: Cluster) -> bool:
    return any(
        webhooks.refusals(c, "CREATE", "Pod", c.scope.namespace(p, owner), labels_of(c, p, owner))
        for _, p, owner in refusals(c)
    )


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


def why_drain_waits(c: Cluster, workload: str) -> Reason:
    """The reason why the pods of a workload keep a drain from ending. c: the part of the cluster with these pods."""
    budgets = dict.fromkeys(
        b for p, pod in c.pods.items() if pod.awaited and not pod.deleting for b in budgets_of(c, p)
    )
    about = tuple(Ref.named(f"PodDisruptionBudget/{b}") for b in budgets) or (Ref.named(workload),)
    return Reason(Why.BUDGET_BLOCKS if budgets else Why.DRAIN_WAITS, about, next(drains_blocked(c), Diagnosis()))


def why_pending(c: Cluster) -> Reason | None:
    """The reason why a pod is not created, or gets no node or no volume; None if all pods run."""
    return (
        _quoting(Why.NO_NODE, pods_without_node(c))
        or _quoting(Why.POD_REFUSED, pods_refused(c))
        or _quoting(Why.NOT_MOUNTED, _not_mounted(c))
        or _failing_now(c)
    )


def _failing_now(c: Cluster) -> Reason | None:
    """The reason for pods that fail because real ones do."""
    # A ReplicaSet replaces a terminating pod at once. StatefulSets and DaemonSets wait for it.
    waiting = (
        p for p, pod in c.pods.items() if not (pod.ready or (pod.deleting and pod.owner in c.scope.replica_sets))
    )
    names = map(c.scope.failing_workload_of.get, waiting)
    return next((Reason(Why.FAILING_NOW, (Ref.named(name),)) for name in names if name is not None), None)


def _never_starts(c: Cluster, p: PodId) -> bool:
    return c.pods[p].node is not None and failing_pods.never_starts(c, p, c.pods[p])


def why_not_ready(c: Cluster) -> Reason | None:
    """The reason why a pod on a node does not start or become ready; None if there is none."""
    return _quoting(Why.DIAGNOSED, chain(pods_without_keys(c), pods_never_ready(c), pods_without_dependencies(c)))


def workloads_lacking_pods(c: Cluster, workload_of: Mapping[PodId, str]) -> set[str]:
    """The workloads of which a pod is not created, or not ready."""
    missing = [pool[0] for _, _, pool, _ in owners_lacking_pods(c)]
    return {workload_of[p] for p in (*missing, *(p for p, pod in c.pods.items() if not pod.ready)) if p in workload_of}


def _not_mounted(c: Cluster) -> Iterator[Diagnosis]:
    """The diagnosis of the first pod that cannot use its volumes."""
    bound = [(p, pod) for p, pod in c.pods.items() if pod.node is not None and not pod.deleting]
    return islice((Diagnosis(happened=(why,)) for p, pod in bound for why in volumes.why_not_mounted(c, p, pod)), 1)


def why_lacking(c: Cluster) -> Reason:
    """The reason why pods do not run before any event."""
    found = _joined([*pods_without_node(c), *pods_refused(c), *_not_mounted(c)])
    if not found.happened and (failing := _failing_now(c)):
        return failing
    return Reason(Why.NOT_MOUNTED if any(_not_mounted(c)) else Why.DIAGNOSED, quoted=found)


def _joined(found: Sequence[Diagnosis]) -> Diagnosis:
    return Diagnosis(
        happened=tuple(dict.fromkeys(happened for each in found for happened in each.happened)),
        change=tuple(dict.fromkeys(change for each in found for change in each.change)),
    )


def _quoting(kind: Why, found: Iterable[Diagnosis]) -> Reason | None:
    return next((Reason(kind, quoted=each) for each in found), None)


def why_never_answered(c: Cluster, subject: Subject) -> Reason:
    """The reason why a subject does not work before any event."""
    found = [*pods_refused(c), *pods_without_node(c), *pods_without_keys(c), *pods_never_ready(c)]
    if not found and (failing := _failing_now(c)):
        return failing
    if subject.services and not found:
        found = list(address_unreachable(c, AddressId(subject.name)))
    if subject.takes_requests and not found:
        name = subject.services[0] if subject.services else subject.name
        found = list(service_unanswered(c, ServiceId(name.removeprefix("Service/")), ()))
    return Reason(Why.DIAGNOSED, quoted=_joined(found or [*pods_never_started(c)]))
