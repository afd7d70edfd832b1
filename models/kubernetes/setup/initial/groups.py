"""Compositional checking: divides a cluster into groups of objects that can be checked separately.

A group behaves the same with and without the others. Objects influence each other through selectors (budgets,
autoscalers), through the scheduler (affinity, spreading, host ports) and through the resources of the nodes. All
workloads share these resources, so each workload gets a share of every node. If all shares fit, and each workload is
proved to stay within its own, no pod finds a node full because of another group.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import combinations
from math import ceil
from typing import Any

import attrs
from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.manifests import FIELD_OF, WORKLOAD_KINDS, ModelledObject
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.scheduler import from_template
from clusterproof.models.kubernetes.decisions.scheduler import is_constrained_by, may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import capacity_of, pod_requests
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.setup.constants.cluster_scope import build_scope
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.constants.needs import SERVICE
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, OwnerId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope, SchedulerChoice
from clusterproof.models.kubernetes.state.user_actions import UserActions

ObjectName = str
"""The kind of an object and its name in the scope: `Deployment/web`."""

KINDS: Mapping[str, str] = {
    FIELD_OF[kind]: kind
    for kind in (*WORKLOAD_KINDS, "PodDisruptionBudget", "HorizontalPodAutoscaler", "Service", "ConfigMap")
}
"""The fields of manifests that can be divided. If any other object exists, nothing is divided."""

WITHOUT_EFFECT = (
    "others",
    "not_modelled",
    "warnings",
    "remarks",
    "omitted",
    "status",
    "nodes",
    "made",
    "written",
    "secret_values",
    "namespaces",
    "limit_ranges",
    "priority_classes",
    "persistent_volume_claims",
    "persistent_volumes",
    "storage_classes",
)
"""The fields that influence no group."""


SHARES = (1.0, 0.75, 2 / 3, 0.5)
"""The fractions of a workload's pods that may be on one node at a time, in the order tried. 1.0 needs no proof."""

AT_REST = 0.0
"""The smallest share: the pods of a workload while none is replaced."""


@frozen(kw_only=True)
class Share:
    """The maximum number of these pods that may be on one node at a time."""

    pods: frozenset[PodId]
    max_pods: int


@frozen(kw_only=True)
class Group:
    """Objects to check together."""

    objects: frozenset[ObjectName]
    shares: Mapping[ObjectName, Share] = Factory(dict)
    """The share of each workload; empty if all pods fit on every node."""
    only_services: bool = False
    """Whether the group exists only to check Services that span several groups. Its workloads also have their own."""
    pods: int = 0
    """The number of possible pods."""


@frozen(kw_only=True)
class _Workload:
    """The owner of some pods, with their possible templates."""

    name: ObjectName
    pods: tuple[PodId, ...]
    on_one_node: int
    """The maximum number of its pods on one node."""
    at_rest: int
    """The number of its pods while none is replaced."""
    templates: tuple[PlacedPod, ...]
    config_maps: frozenset[ObjectName]

    def share(self, part: float) -> int:
        """How many pods may be on one node at a time, for a fraction in SHARES."""
        return max(ceil(self.on_one_node * part), self.at_rest)

    def requests(self) -> Counter[str]:
        """The largest requests of a pod; the pod itself counts under `pods`."""
        largest: Counter[str] = Counter(pods=1)
        for template in self.templates:
            largest |= Counter(pod_requests(template.spec))
        return largest


def independent_groups(
    applied: Sequence[api.Manifests],
    topology: api.Topology,
    actions: UserActions,
    scheduler: SchedulerChoice = "any-feasible-node",
    *,
    pods_stay: bool = False,
) -> tuple[Group, ...]:
    """The independent groups of objects, in the order of the manifests; a single one if the influences are unknown.

    With scores there is a single group, because every pod uses resources of its node and so changes the scores of
    all others. Raises ManifestError for a cluster that is too large.

    pods_stay: whether neither faults nor users replace pods, so that workloads may have smaller shares.
    """
    if scheduler == "highest-score":
        return (Group(objects=names_in(applied)),)
    scope = build_scope(applied, topology, actions)
    workloads = _workloads(scope)
    shares = _shares(workloads, topology.nodes, (*SHARES, AT_REST) if pods_stay else SHARES)
    if shares is None or not _is_separable(applied, scope) or _drains_join(scope) or scope.namespaces:
        return (Group(objects=names_in(applied)),)
    together = _DisjointSets(each.name for each in workloads)
    selecting = _selecting(scope, workloads)
    for name, selected in selecting.items():
        if not name.startswith(SERVICE):
            together.join(selected)
    for pods in _sharing_volumes(scope):
        together.join(each.name for each in workloads if not pods.isdisjoint(each.pods))
    for one, other in combinations(workloads, 2):
        if any(is_constrained_by(a, b) or is_constrained_by(b, a) for a in one.templates for b in other.templates):
            together.join((one.name, other.name))
    groups = _groups(applied, selecting, workloads, together, shares)
    return tuple(_with_own_pod_names(group, applied, topology, actions) for group in groups)


def _with_own_pod_names(
    group: Group, applied: Sequence[api.Manifests], topology: api.Topology, actions: UserActions
) -> Group:
    """The group with shares that name the pods as its own scope does.

    A pod has another name in the whole cluster if a workload of another group has taken its usual one.
    """
    if not group.shares:
        return group
    own = [restricted(manifests, group.objects) for manifests in applied]
    workloads = _workloads(build_scope(own, topology, restricted_actions(actions, own)))
    shares = {each.name: attrs.evolve(group.shares[each.name], pods=frozenset(each.pods)) for each in workloads}
    return attrs.evolve(group, shares=shares)


def without_services(group: Group) -> Group:
    """The group without its Services, which influence nothing."""
    return attrs.evolve(group, objects=frozenset(name for name in group.objects if not name.startswith(SERVICE)))


def restricted(manifests: api.Manifests, group: Iterable[ObjectName]) -> api.Manifests:
    """The part of the manifests about a group, and everything that influences no group."""
    kept: dict[str, Any] = {}
    for field, kind in KINDS.items():
        kept[field] = tuple(each for each in getattr(manifests, field) if _name(kind, each) in group)
    return attrs.evolve(manifests, **kept)


def restricted_actions(actions: UserActions, manifests: Sequence[api.Manifests]) -> UserActions:
    """The user's actions on the objects of these manifests."""

    def among(field: str, limited: Mapping[Any, Any]) -> dict[Any, Any]:
        there = {name_of(each) for each_manifests in manifests for each in getattr(each_manifests, field)}
        return {name: value for name, value in limited.items() if name in there}

    return attrs.evolve(
        actions,
        scales=among("deployments", actions.scales),
        rollouts=among("deployments", actions.rollouts),
        undo_revisions=among("deployments", actions.undo_revisions),
        cascades=among("deployments", actions.cascades),
        stateful_set_scales=among("stateful_sets", actions.stateful_set_scales),
        stateful_set_rollouts=among("stateful_sets", actions.stateful_set_rollouts),
        daemon_set_rollouts=among("daemon_sets", actions.daemon_set_rollouts),
        demands={of: levels for of, levels in actions.demands.items() if "/".join(of) in names_in(manifests)},
    )


def names_in(applied: Sequence[api.Manifests]) -> frozenset[ObjectName]:
    """The names of all objects in manifests."""
    fields = [(kind, getattr(manifests, field)) for manifests in applied for field, kind in KINDS.items()]
    return frozenset(_name(kind, each) for kind, found in fields for each in found)


def possible_specs(scope: ClusterScope) -> list[api.PodSpec]:
    """The specs that pods may have."""
    return [template.spec for each in _workloads(scope) for template in each.templates]


# ---------------------------------------------------------------- workloads


def _workloads(scope: ClusterScope) -> list[_Workload]:
    found: dict[ObjectName, tuple[tuple[PodId, ...], int, list[tuple[PodId, OwnerId | None]]]] = {}
    for d, pods in scope.pods_of_deployment.items():
        found[f"Deployment/{d}"] = pods, len(pods), [(pods[0], r) for r in scope.replica_sets_of(d) if pods]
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
    return [_workload(scope, name, *each) for name, each in found.items()]


def _on_one_node(scope: ClusterScope, kind: str, owner: str) -> int:
    """How many pods of a DaemonSet a node may have; 0 for other kinds."""
    pools = scope.daemon_sets[DaemonSetId(owner)].pods.values() if kind == "DaemonSet" else ()
    return max(map(len, pools), default=0)


def _workload(
    scope: ClusterScope,
    name: ObjectName,
    pods: tuple[PodId, ...],
    on_one_node: int,
    made: Sequence[tuple[PodId, OwnerId | None]],
) -> _Workload:
    """A workload. made: pairs of a pod and an owner that cover each possible template at least once."""
    templates = {(id(scope.template(p, owner)), owner): from_template(scope, p, owner) for p, owner in made}
    read = {m for p, owner in made for m in scope.config_maps_of(p, owner)}
    return _Workload(
        name=name,
        pods=pods,
        on_one_node=on_one_node,
        at_rest=_at_rest(scope, name) or on_one_node,
        templates=tuple(templates.values()),
        config_maps=frozenset(f"ConfigMap/{m}" for m in read if scope.config_maps[m][0].source.file),
    )


def _at_rest(scope: ClusterScope, name: ObjectName) -> int:
    """How many pods a Deployment has while none is replaced; 0 for other kinds, and for one that can be scaled."""
    ref = Ref.named(name)
    if ref.kind != "Deployment" or any("/".join(a.target) == name for a in scope.autoscalers.values()):
        return 0
    return max(manifest.replicas for manifest in scope.deployments[DeploymentId(ref.qualified_name)])


def _shares(
    workloads: Sequence[_Workload], nodes: Sequence[api.NodeSpec], parts: Sequence[float]
) -> dict[ObjectName, Share] | None:
    """The largest shares that fit on every node together: empty if all pods fit, None if no shares do."""
    specs = [template.spec for each in workloads for template in each.templates]
    sizes = [capacity_of(node) for node in nodes if any(may_run_on(spec, node) for spec in specs)]
    for part in parts:
        used: Counter[str] = Counter()
        for each in workloads:
            used.update({name: amount * each.share(part) for name, amount in each.requests().items()})
        if all(used[name] <= amount for size in sizes for name, amount in size.items()):
            if part == 1:
                return {}
            return {each.name: Share(pods=frozenset(each.pods), max_pods=each.share(part)) for each in workloads}
    return None


# ---------------------------------------------------------------- influences between workloads


def _is_separable(applied: Sequence[api.Manifests], scope: ClusterScope) -> bool:
    """Whether the manifests contain only objects whose influence is known.

    Quotas and webhooks influence every pod that they cover, unless they can refuse nothing. A Service influences the
    pods that need it.
    """
    if scope.needed:
        return False
    fields = {field.name for field in attrs.fields(api.Manifests)} - KINDS.keys() - set(WITHOUT_EFFECT)
    fields -= set() if scope.quotas else {"resource_quotas"}
    fields -= set() if scope.webhooks else {"webhook_configurations"}
    return not any(getattr(manifests, field) for manifests in applied for field in fields)


def _drains_join(scope: ClusterScope) -> bool:
    """Whether a drain could connect workloads, because kubectl may refuse a node for one pod on it."""
    return bool(scope.user.drains and scope.user.missing_flags)


def _sharing_volumes(scope: ClusterScope) -> Iterator[frozenset[PodId]]:
    """The pods that influence each other through a claim, or through a volume for several claims."""
    yield from (frozenset(claim.pods) for claim in scope.claims.values())
    for v, volume in scope.volumes.items():
        if volume.given:
            yield frozenset(p for claim in scope.claims.values() if v in claim.volumes for p in claim.pods)


def _selecting(scope: ClusterScope, workloads: Sequence[_Workload]) -> dict[ObjectName, frozenset[ObjectName]]:
    """The workloads that each Service and each budget may select, and those with an autoscaler."""
    pods = {f"{SERVICE}{s}": found for s, found in scope.pods_of_service.items()}
    pods |= {f"PodDisruptionBudget/{b}": found for b, found in scope.pods_of_budget.items()}
    selecting = {
        name: frozenset(each.name for each in workloads if not set(found).isdisjoint(each.pods))
        for name, found in pods.items()
    }
    targets = {f"HorizontalPodAutoscaler/{a}": "/".join(of.target) for a, of in scope.autoscalers.items()}
    there = {each.name for each in workloads}
    return selecting | {a: frozenset({name} & there) for a, name in targets.items()}


class _DisjointSets:
    """Disjoint sets of names (union-find)."""

    def __init__(self, names: Iterable[ObjectName]) -> None:
        self.of = {name: {name} for name in names}

    def join(self, names: Iterable[ObjectName]) -> None:
        """Join all sets that contain any of these names."""
        joined: set[ObjectName] = set().union(*(self.of[name] for name in names))
        self.of |= dict.fromkeys(joined, joined)


def _groups(
    applied: Sequence[api.Manifests],
    selecting: Mapping[ObjectName, frozenset[ObjectName]],
    workloads: Sequence[_Workload],
    together: _DisjointSets,
    shares: Mapping[ObjectName, Share],
) -> tuple[Group, ...]:
    """A group for each set of workloads, with the objects that select them or that they read. The first gets the rest.

    A ConfigMap belongs to every group that reads it, because only kubectl writes it. A Service over workloads of
    several groups gets an additional group with all of these.
    """
    by_name = {each.name: each for each in workloads}
    kept_together = list({id(names): frozenset(names) for names in together.of.values()}.values())
    spanning = {
        name: frozenset().union(*(names for names in kept_together if names & selected))
        for name, selected in selecting.items()
        if sum(not names.isdisjoint(selected) for names in kept_together) > 1
    }
    found: list[set[ObjectName]] = []
    for number, names in enumerate([*kept_together, *dict.fromkeys(spanning.values())]):
        own = {name for name, selected in selecting.items() if selected & names and name not in spanning}
        if number >= len(kept_together):
            own = {name for name in own if not name.startswith(SERVICE)}
            own |= {name for name, wanted in spanning.items() if wanted == names}
        found.append({*names, *own, *(m for name in names for m in by_name[name].config_maps)})
    if not found:
        return (Group(objects=names_in(applied)),)
    found[0] |= names_in(applied) - set().union(*found)
    return tuple(
        Group(
            objects=frozenset(names),
            shares={name: share for name, share in shares.items() if name in names},
            only_services=number >= len(kept_together),
            pods=sum(len(each.pods) for each in workloads if each.name in names),
        )
        for number, names in enumerate(found)
    )


def _name(kind: str, each: ModelledObject) -> ObjectName:
    return f"{kind}/{name_of(each)}"
