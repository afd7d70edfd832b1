"""What a dump or `--live` does not show, although it could stop any drain."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.present.factors import Condition, Factor, unread
from clusterproof.checker.k8s.cluster.present.snapshot import Snapshot
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.admission_policies import POLICIES

WEBHOOKS = ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")
NEEDED_KINDS = ("Pod", "PodDisruptionBudget", "Service", *WEBHOOKS, *POLICIES)
"""A yes needs all objects of these kinds from `--live`."""
OFTEN_ABSENT = (*WEBHOOKS, POLICIES[0], "ResourceQuota", "LimitRange", "Namespace", "Service")
"""A dump without one of these kinds is taken to have no such object that matters."""
LEADERS = ("kube-controller-manager", "kube-scheduler")
"""A drain needs these components. Each renews a Lease of its name."""
SILENT_SECONDS = 60
"""Leaders renew every two seconds by default. The rest allows for slower settings, and for clocks that differ."""


def unknowns_of(cluster: Snapshot, *, has_nodes: bool) -> Iterator[Factor]:
    """The conditions that belong to no single pod. has_nodes: whether the nodes are the real ones."""
    inventory = cluster.inventory
    yield from (unread(kind, "it could not be listed") for kind in NEEDED_KINDS if kind in inventory.failed)
    is_confined = inventory.is_recorded and inventory.has_listed("Pod") and not inventory.is_complete("Pod")
    if cluster.namespace or is_confined:
        yield unread("Namespace", "only one was read")
    if not has_nodes:
        yield unread("Node", "their sizes, labels and taints are unknown")
    for source, field, _ in cluster.status.damaged[:1]:
        yield Factor(Condition.DAMAGED, Ref("Field", field), f"{field} in {source}")
    for each in cluster.manifests.omitted:
        if each.is_placed:
            yield Factor(Condition.DAMAGED, Ref(each.kind, each.name), f"{each.kind}/{each.name} in {each.source}")
    yield from _silent_leaders(cluster)
    if inventory.is_recorded:
        return
    if cluster.present.lacks("PodDisruptionBudget") and not cluster.manifests.pod_disruption_budgets:
        yield unread("PodDisruptionBudget", "the dump has none, and kubectl get all leaves them out")
    for kind, name in cluster.status.bindings:
        if not inventory.is_complete(kind):
            yield Factor(Condition.POLICY, Ref(kind, name), "the drain")
    for name, real in cluster.present.workloads.items():
        if real.unlisted:
            yield Factor(Condition.UNLISTED_PODS, Ref.named(name))


def _silent_leaders(cluster: Snapshot) -> Iterator[Factor]:
    """The newest Lease tells the time at which they were listed, because each API server renews one, too."""
    renewals = cluster.status.renewals
    for name in LEADERS:
        if name in renewals and max(renewals.values()) - renewals[name] > SILENT_SECONDS:
            yield Factor(Condition.RUNS, Ref("Lease", name, "kube-system"))


def assumed_absent(cluster: Snapshot) -> tuple[str, ...]:
    """The kinds that a user's dump lacks."""
    kinds = [*OFTEN_ABSENT]
    if any(each.driver for each in cluster.manifests.persistent_volumes):
        kinds.append("CSINode")
    return tuple(filter(cluster.present.lacks, kinds))


def only_namespace(cluster: Snapshot) -> str:
    """The namespace of all pods in a user's dump, which suggests that it was taken without -A; else empty."""
    return next(iter(cluster.pods)) if len(cluster.pods) == 1 and not cluster.inventory.is_recorded else ""
