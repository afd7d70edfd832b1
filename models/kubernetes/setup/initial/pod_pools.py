"""The pods that each workload may have during a check, with their templates."""

from collections import Counter
from collections.abc import Iterable, Sequence

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.workloads import DEPLOYMENT_KINDS
from clusterproof.models.kubernetes.components.scheduler import from_template
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import pod_requests
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, OwnerId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope

ObjectName = str
"""The kind of an object and its name in the scope: `Deployment/web`."""


@frozen(kw_only=True)
class PodPool:
    """The possible pods of a workload."""

    name: ObjectName
    pods: tuple[PodId, ...]
    on_one_node: int
    """The maximum number of its pods on one node."""
    at_rest: int
    """The maximum number of its pods while none is replaced."""
    templates: tuple[PlacedPod, ...]
    config_maps: frozenset[ObjectName]

    def requests(self) -> Counter[str]:
        """The largest requests of a pod; the pod itself counts under `pods`."""
        largest: Counter[str] = Counter(pods=1)
        for template in self.templates:
            largest |= Counter(pod_requests(template.spec))
        return largest


class PodOwners:
    """Finds the workloads that may have some pods."""

    def __init__(self, pools: Iterable[PodPool]) -> None:
        self._names = grouped((p, each.name) for each in pools for p in each.pods)

    def of(self, pods: Iterable[PodId]) -> frozenset[ObjectName]:
        """Their names."""
        return frozenset(name for p in pods for name in self._names.get(p, ()))


def possible_specs(scope: ClusterScope) -> list[api.PodSpec]:
    """The specs that pods may have."""
    return [template.spec for each in pod_pools(scope) for template in each.templates]


def pod_pools(scope: ClusterScope) -> list[PodPool]:
    """The pool of each workload."""
    found: dict[ObjectName, tuple[tuple[PodId, ...], int, list[tuple[PodId, OwnerId | None]]]] = {}
    for d, pods in scope.pods_of_deployment.items():
        found[scope.full_name_of(d)] = pods, len(pods), [(pods[0], r) for r in scope.replica_sets_of(d) if pods]
    for r, replica_set in scope.replica_sets.items():
        if replica_set.deployment is None and replica_set.pods:
            found[f"ReplicaSet/{r}"] = replica_set.pods, len(replica_set.pods), [(replica_set.pods[0], r)]
    for revision, of in scope.controller_revisions.items():
        name = f"{of.kind}/{of.owner}"
        pods, per_node, made = found.get(name, ((), 0, []))
        per_node = max(per_node, _on_one_node(scope, of.kind, of.owner) or len(of.pods))
        found[name] = tuple(dict.fromkeys((*pods, *of.pods))), per_node, [*made, *((p, revision) for p in of.pods)]
    for j, job in scope.jobs.items():
        name = str(j) if job.cron_job is None else f"CronJob/{job.cron_job}"
        pods, per_node, made = found.get(name, ((), 0, []))
        found[name] = (*pods, *job.pods), per_node + len(job.pods), [*made, *((p, j) for p in job.pods[:1])]
    for p in scope.bare_pods:
        found[f"Pod/{p}"] = (p,), 1, [(p, None)]
    scaled = {"/".join(each.target) for each in scope.autoscalers.values()}
    return [_pool(scope, name, *each, is_scaled=name in scaled) for name, each in found.items()]


def _on_one_node(scope: ClusterScope, kind: str, owner: str) -> int:
    """How many pods of a DaemonSet a node may have; 0 for other kinds."""
    pools = scope.daemon_sets[DaemonSetId(owner)].pods.values() if kind == "DaemonSet" else ()
    return max(map(len, pools), default=0)


def _pool(
    scope: ClusterScope,
    name: ObjectName,
    pods: tuple[PodId, ...],
    on_one_node: int,
    made: Sequence[tuple[PodId, OwnerId | None]],
    *,
    is_scaled: bool,
) -> PodPool:
    """The pool of a workload. made: pairs of a pod and an owner that cover each possible template at least once."""
    templates = {(id(scope.template(p, owner)), owner): from_template(scope, p, owner) for p, owner in made}
    read = {m for p, owner in made for m in scope.config_maps_of(p, owner)}
    return PodPool(
        name=name,
        pods=pods,
        on_one_node=on_one_node,
        at_rest=_at_rest(scope, name, is_scaled=is_scaled) or len(pods),
        templates=tuple(templates.values()),
        config_maps=frozenset(f"ConfigMap/{m}" for m in read if scope.config_maps[m][0].source.file),
    )


def _at_rest(scope: ClusterScope, name: ObjectName, *, is_scaled: bool) -> int:
    """How many pods a Deployment has while none is replaced; 0 for other kinds, and for one that can be scaled."""
    ref = Ref.named(name)
    if ref.kind not in DEPLOYMENT_KINDS or is_scaled:
        return 0
    return max(manifest.replicas for manifest in scope.deployments[DeploymentId(ref.qualified_name)])
