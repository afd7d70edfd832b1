"""The objects of a running cluster by name, and its pods as a drain changes them."""

from collections.abc import Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.simplifying import keys_in
from clusterproof.checker.k8s.cluster.present.owners import pods_by_workload
from clusterproof.checker.k8s.cluster.present.record import Present, RealWorkload
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.inventory import EVERYWHERE
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches_labels
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions.admission.priority import SYSTEM_PRIORITIES
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.decisions.webhooks import namespace_labels
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.stored import MADE_IN_EACH_NAMESPACE
from clusterproof.models.kubernetes.setup.workloads import Workload, workloads_of


@define(kw_only=True, eq=False)
class LivePod:
    """A pod of the cluster, or the replacement of one."""

    status: PodStatus
    """The pod in the dump. For a replacement, that is the pod which it replaces."""
    placed: PlacedPod
    workload: Ref
    is_healthy: bool
    """Whether it is ready, and is not being deleted."""

    @property
    def ref(self) -> Ref:
        """The reference to the pod in the dump."""
        return Ref("Pod", self.status.name, self.status.namespace)


class Snapshot:
    """A running cluster. Only `pods` changes."""

    def __init__(self, manifests: api.Manifests, present: Present, topology: api.Topology, namespace: str) -> None:
        self.manifests = manifests
        self.present = present
        self.topology = topology
        self.namespace = namespace
        """The only namespace that was read; empty for all."""
        self.status = present.status
        self.inventory = present.status.inventory
        self.services = {Ref.to(each): each for each in manifests.services}
        self.keys = keys_in(manifests)
        self.written = {Ref.to(each): each for each in manifests.written if not each.made_by}
        self.workloads: dict[Ref, Workload] = {
            Ref.to(each): each for each in workloads_of(manifests) if Ref.to(each) in self.written
        }
        """The workloads that were read, without those that only stand for an operator's pods."""
        self.surroundings = Surroundings([manifests], topology.kubernetes_version)
        self.pods = grouped((each.status.namespace, each) for each in self._live_pods())
        """By namespace."""

    def _live_pods(self) -> Iterator[LivePod]:
        owned = pods_by_workload([*workloads_of(self.manifests)], attrs.evolve(self.manifests, status=self.status))
        workloads = {(pod.namespace, pod.name): Ref.named(name) for name, pods in owned.items() for pod in pods}
        for pod in self.status.pods:
            kind, namespace, name = pod.workload
            placed = PlacedPod(
                namespace=namespace,
                labels=pod.labels,
                spec=pod.spec,
                node=pod.node,
                terminating=pod.is_terminating,
                namespace_labels=self.labels_of_namespace(namespace),
            )
            yield LivePod(
                status=pod,
                placed=placed,
                workload=workloads.get((namespace, pod.name), Ref(kind, name, namespace)),
                is_healthy=pod.is_active and pod.is_ready and pod.node not in self.present.dead_nodes,
            )

    def labels_of_namespace(self, name: str) -> api.Labels:
        """Its labels, as far as they are known."""
        namespace = self.surroundings.namespaces.get(name)
        return namespace_labels(name, namespace.metadata.labels if namespace else {})

    def is_read(self, namespace: str) -> bool:
        """Whether -n lets the objects of a namespace in."""
        return self.namespace in ("", namespace)

    def all_pods(self) -> list[LivePod]:
        """The pods that exist now."""
        return [each for pods in self.pods.values() for each in pods]

    def siblings(self, pod: LivePod) -> list[LivePod]:
        """The pods of the same workload that exist now, and have not ended."""
        near = self.pods[pod.status.namespace]
        return [each for each in near if each.workload == pod.workload and not each.status.has_ended]

    def endpoints(self, service: api.Service) -> Sequence[LivePod]:
        """The healthy pods that a Service selects now."""
        healthy = (each for each in self.pods.get(service.metadata.namespace, ()) if each.is_healthy)
        return [each for each in healthy if service.selector and matches_labels(service.selector, each.placed.labels)]

    def named_by(self, spec: api.PodSpec, namespace: str) -> Iterator[tuple[Ref, bool | None]]:
        """The objects that a new pod needs, and whether each exists. Secrets are never listed in full."""
        config_maps = [
            *spec.config_map_volumes,
            *(each.name for each in spec.required_keys if each.kind == "ConfigMap"),
        ]
        config_maps += (name for each in (*spec.containers, *spec.init_containers) for name in each.config_map_env_from)
        names = [*spec.required_objects, *(f"ConfigMap/{name}" for name in config_maps)]
        if spec.priority_class_name and spec.priority_class_name not in SYSTEM_PRIORITIES:
            names.append(f"PriorityClass/{spec.priority_class_name}")
        for kind, _, name in (each.partition("/") for each in names):
            if kind == "Secret" or (kind, name) in MADE_IN_EACH_NAMESPACE:
                continue
            scope = EVERYWHERE if kind in CLUSTER_SCOPED else namespace
            yield Ref(kind, name, scope or "default"), self.inventory.exists(kind, scope, name)

    def real(self, pod: LivePod) -> RealWorkload | None:
        """What the dump shows of a pod's workload; None if that is not drilled, such as a Job."""
        return self.present.workloads.get(str(pod.workload))

    def may_recover(self, pod: LivePod) -> bool:
        """Whether an unhealthy pod is starting, or is about to be replaced."""
        real = self.real(pod)
        if real is None or pod.is_healthy or pod.status not in real.pods:
            return False
        if pod.status.node in self.present.dead_nodes:
            return pod.workload.kind in ("Deployment", "ReplicaSet", "Rollout")
        return pod.status.name not in real.broken | real.unscheduled
