"""Explains why a cluster does not recover by itself."""

from collections.abc import Iterable, Iterator, Mapping
from itertools import chain, islice

from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.simulate.subjects import Subject
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components import volumes
from clusterproof.models.kubernetes.components.disruption_controller import budgets_of
from clusterproof.models.kubernetes.components.locks import is_standby
from clusterproof.models.kubernetes.components.missing_pods import owners_lacking_pods
from clusterproof.models.kubernetes.explain.catalogue.target import Targets
from clusterproof.models.kubernetes.explain.diagnosis.addresses import address_unreachable, services_out_of_reach
from clusterproof.models.kubernetes.explain.diagnosis.admission import pods_refused
from clusterproof.models.kubernetes.explain.diagnosis.diagnose import joined
from clusterproof.models.kubernetes.explain.diagnosis.drains import drains_blocked
from clusterproof.models.kubernetes.explain.diagnosis.references import pods_without_keys
from clusterproof.models.kubernetes.explain.diagnosis.refused_requests import (
    pods_kept_by_webhooks,
    replica_sets_refused,
)
from clusterproof.models.kubernetes.explain.diagnosis.scheduling import (
    pods_without_node,
    refusals_of_nodes,
    refusals_text,
)
from clusterproof.models.kubernetes.explain.diagnosis.services import service_unanswered
from clusterproof.models.kubernetes.explain.diagnosis.starting import (
    pods_never_ready,
    pods_never_started,
)
from clusterproof.models.kubernetes.explain.diagnosis.waits import pods_without_dependencies, pods_without_locks
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AddressId, PodId, ServiceId
from clusterproof.system import Diagnosis


def why_down(c: Cluster) -> Reason | None:
    """What the model says about an outage that does not end. c: the part of the cluster that is down."""
    others = chain(drains_blocked(c), pods_without_dependencies(c), services_out_of_reach(c))
    kept = _quoting(Why.KEPT_BY_WEBHOOK, pods_kept_by_webhooks(c))
    return kept or why_unscheduled(c) or why_pending(c) or _quoting(Why.DIAGNOSED, others)


def why_unscheduled(c: Cluster) -> Reason | None:
    """The scheduler's message for the first pod that fits no node. Its data are the fields that the message blames."""
    for p, pod in c.pods.items():
        if reasons := refusals_of_nodes(c, p, pod):
            said = Diagnosis(happened=(refusals_text(c.scope.template(p, pod.owner).spec, reasons),))
            return Reason(Why.PENDING, quoted=said, data=(*sorted({f for e in reasons.values() for f in e.fields}),))
    return None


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
        or _quoting(Why.POD_REFUSED, chain(pods_refused(c), replica_sets_refused(c)))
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


def why_not_ready(c: Cluster) -> Reason | None:
    """The reason why a pod on a node does not start or become ready; None if there is none."""
    return _quoting(Why.DIAGNOSED, chain(pods_without_keys(c), pods_never_ready(c), pods_without_dependencies(c)))


def why_locked_out(c: Cluster) -> Reason | None:
    """The reason why a controller waits for a standby; None if none does."""
    return _quoting(Why.LOCKED_OUT, pods_without_locks(c))


def workloads_lacking_pods(c: Cluster, workload_of: Mapping[PodId, str]) -> set[str]:
    """The workloads of which a pod is not created, or not ready."""
    missing = [pool[0] for _, _, pool, _ in owners_lacking_pods(c)]
    missing += (p for p, pod in c.pods.items() if not (pod.ready or is_standby(c, p)))
    missing += (PodId(str(p)) for each in pods_without_locks(c) for p in each.about)
    return {workload_of[p] for p in missing if p in workload_of}


def _not_mounted(c: Cluster) -> Iterator[Diagnosis]:
    """The diagnosis of the first pod that cannot use its volumes."""
    bound = [(p, pod) for p, pod in c.pods.items() if pod.node is not None and not pod.deleting]
    return islice((Diagnosis(happened=(why,)) for p, pod in bound for why in volumes.why_not_mounted(c, p, pod)), 1)


def why_lacking(c: Cluster, targets: Targets) -> Reason:
    """The reason why pods do not run before any event."""
    found = joined(
        [*pods_without_node(c, targets), *pods_refused(c, targets), *_not_mounted(c), *pods_without_locks(c, targets)]
    )
    if not found.happened and (failing := _failing_now(c)):
        return failing
    return Reason(Why.NOT_MOUNTED if any(_not_mounted(c)) else Why.DIAGNOSED, quoted=found)


def _quoting(kind: Why, found: Iterable[Diagnosis]) -> Reason | None:
    return next((Reason(kind, quoted=each) for each in found), None)


def why_never_answered(c: Cluster, targets: Targets, subject: Subject) -> Reason:
    """The reason why a subject does not work before any event."""
    found = [*pods_refused(c, targets), *pods_without_node(c, targets), *pods_without_keys(c), *pods_never_ready(c)]
    if not found and (failing := _failing_now(c)):
        return failing
    if subject.services and not found:
        found = list(address_unreachable(c, AddressId(subject.name)))
    if subject.takes_requests and not found:
        name = subject.services[0] if subject.services else subject.name
        found = list(service_unanswered(c, targets, ServiceId(name.removeprefix("Service/")), ()))
    return Reason(Why.DIAGNOSED, quoted=joined(found or [*pods_never_started(c, targets)]))
