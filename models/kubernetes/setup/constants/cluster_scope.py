"""Builds a scope from manifests and nodes."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import accumulate, chain
from typing import Any

import attrs
from attrs import Factory

from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import CronJob, Job
from clusterproof.models.kubernetes.components.initialization import is_sidecar, stages
from clusterproof.models.kubernetes.components.prober import probes_of
from clusterproof.models.kubernetes.decisions.node_lifecycle import node_monitor_grace_seconds, zone_key
from clusterproof.models.kubernetes.decisions.preemption import NEVER
from clusterproof.models.kubernetes.decisions.probes import PROBE_KINDS
from clusterproof.models.kubernetes.manifests.admission import default_toleration_seconds
from clusterproof.models.kubernetes.manifests.disabled_fields import without_disabled_fields
from clusterproof.models.kubernetes.manifests.limits import (
    Owner,
    pool_size,
    refuse_many_objects,
    refuse_many_pods,
    refuse_many_replicas,
)
from clusterproof.models.kubernetes.manifests.pod_security import refuse_forbidden_pods
from clusterproof.models.kubernetes.manifests.updates import refuse_changed_fields
from clusterproof.models.kubernetes.setup.constants.admission import (
    build_quotas,
    build_webhooks,
    labels_of_namespaces,
    pods_of_namespaces,
)
from clusterproof.models.kubernetes.setup.constants.autoscalers import Target, build_autoscalers, largest_sizes
from clusterproof.models.kubernetes.setup.constants.config_maps import build_config_maps
from clusterproof.models.kubernetes.setup.constants.documents import document_count, documents_of, name_of, versions_of
from clusterproof.models.kubernetes.setup.constants.existing_pods import ByWorkload, with_ids, with_own_templates
from clusterproof.models.kubernetes.setup.constants.jobs import (
    CRON_JOB_RUNS,
    build_cron_jobs,
    build_jobs,
    job_pool_size,
)
from clusterproof.models.kubernetes.setup.constants.limit_ranges import Ranges, ranges_of, with_limit_ranges
from clusterproof.models.kubernetes.setup.constants.needs import asking_pods, build_needed
from clusterproof.models.kubernetes.setup.constants.neighbours import neighbours_of
from clusterproof.models.kubernetes.setup.constants.pod_templates import admitted, pool_of, revisions_of
from clusterproof.models.kubernetes.setup.constants.selected_pods import (
    PodIndex,
    PossiblePod,
    covered,
    found_at,
    pods_of_services,
    served_by,
    starting_pods,
)
from clusterproof.models.kubernetes.setup.constants.sets import (
    PODS_PER_ORDINAL,
    Sets,
    build_sets,
    ordinals_of,
    pods_per_node,
)
from clusterproof.models.kubernetes.setup.constants.storage import build_storage
from clusterproof.models.kubernetes.setup.workloads import full_name
from clusterproof.models.kubernetes.state.names import (
    BudgetId,
    CronJobId,
    CustomObjectId,
    DeploymentId,
    JobId,
    NodeId,
    PodId,
    ProcessId,
    ReplicaSetId,
    ServiceId,
    ZoneId,
)
from clusterproof.models.kubernetes.state.scope import ClusterScope, SchedulerChoice
from clusterproof.models.kubernetes.state.static_pods import static_pods_of
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.models.kubernetes.state.workload_scopes import (
    CronJobScope,
    CustomObjectScope,
    JobScope,
    ReplicaSetScope,
)

MANAGED_CONTROL_PLANE = NodeId("managed-control-plane")
"""The machine on which a provider runs the control plane. It has no Node, takes no pods, and constraints ignore it.

Source: https://docs.aws.amazon.com/eks/latest/userguide/eks-architecture.html
"""


@frozen(kw_only=True)
class CustomParts:
    """The parts that custom controllers add to a scope."""

    custom_objects: Mapping[CustomObjectId, CustomObjectScope] = Factory(dict)
    known: Sequence[api.Manifests] = ()
    """The manifests that a controller may apply, but kubectl does not."""
    most_creates: int | None = None
    """The argument of `controller_system` with this name."""


_NO_CUSTOM_PARTS = CustomParts()


@define
class _Workloads:
    """The workloads of the manifests, while the scope is being built."""

    deployments: dict[DeploymentId, tuple[api.Deployment, ...]] = Factory(dict)
    templates: dict[DeploymentId, tuple[str, ...]] = Factory(dict)
    replica_sets: dict[ReplicaSetId, ReplicaSetScope] = Factory(dict)
    replica_set_of: dict[tuple[DeploymentId, str], ReplicaSetId] = Factory(dict)
    pods_of_deployment: dict[DeploymentId, tuple[PodId, ...]] = Factory(dict)
    bare_pods: dict[PodId, api.Pod] = Factory(dict)
    sets: Sets = Factory(Sets)
    jobs: dict[JobId, JobScope] = Factory(dict)
    cron_jobs: dict[CronJobId, CronJobScope] = Factory(dict)
    existing: ByWorkload = Factory(dict)

    def pods(self) -> tuple[PodId, ...]:
        """The pods of all workloads except Jobs."""
        pools = (*self.pods_of_deployment.values(), *(r.pods for r in self.replica_sets.values()))
        return _unique(chain(chain.from_iterable(pools), self.bare_pods, self.sets.pods))


def build_scope(
    applied: Sequence[api.Manifests],
    topology: api.Topology,
    actions: UserActions,
    custom: CustomParts = _NO_CUSTOM_PARTS,
    scheduler: SchedulerChoice = "any-feasible-node",
    *,
    for_check: bool = True,
) -> ClusterScope:
    """The scope of a check. Raises ManifestError if the cluster is too large.

    applied: the manifests that kubectl applies, one after the other; the first ones exist at the start.
    scheduler: see `ClusterScope.scheduler`.
    for_check: False for a simulation, which has no size limits.
    """
    everything, ranges = _accepted([*applied, *custom.known], topology.kubernetes_version)
    nodes = {NodeId(spec.name): spec for spec in topology.nodes}
    autoscalers = build_autoscalers(everything, actions.demands, _user_sizes(actions))
    scaled = largest_sizes(autoscalers.values())
    if for_check:
        refuse_many_objects(everything)
        refuse_many_replicas(everything)
        refuse_many_pods(_pools(everything, actions, len(nodes), scaled))
    workloads = _workloads(everything, actions, nodes, scaled, custom)
    possible_pods, existing = with_own_templates(_possible_pods(workloads, custom), workloads.existing)
    services = {ServiceId(name_of(s)): s for m in everything for s in m.services}
    budgets = {BudgetId(name_of(b)): b for m in everything for b in m.pod_disruption_budgets}
    namespaces = labels_of_namespaces(everything)
    refuse_forbidden_pods(everything, namespaces, topology.kubernetes_version)
    storage = build_storage(everything, topology, possible_pods)
    index = PodIndex(possible_pods)
    return ClusterScope(
        **_node_fields(topology, nodes),
        **_pods_by_template(possible_pods),
        **_endpoints(everything, services, index, len(nodes) if for_check else 0),
        deployments=workloads.deployments,
        templates=workloads.templates,
        replica_sets=workloads.replica_sets,
        replica_set_of=workloads.replica_set_of,
        stateful_sets=workloads.sets.stateful_sets,
        daemon_sets=workloads.sets.daemon_sets,
        controller_revisions=workloads.sets.controller_revisions,
        jobs=workloads.jobs,
        cron_jobs=workloads.cron_jobs,
        bare_pods=workloads.bare_pods,
        existing_pods=existing,
        services=services,
        budgets=budgets,
        autoscalers=autoscalers,
        quotas=build_quotas(everything, possible_pods),
        limit_ranges=ranges,
        webhooks=build_webhooks(everything, services, namespaces),
        namespace_labels=namespaces,
        claims=storage.claims,
        volumes=storage.volumes,
        pods_of_namespace=pods_of_namespaces(actions.targets.get("delete_namespace", ()), possible_pods),
        pods_of_deployment=workloads.pods_of_deployment,
        pods_of_budget={b: _unique(covered(budget, index)) for b, budget in budgets.items()},
        scheduler=scheduler,
        neighbours=neighbours_of(possible_pods, list(nodes.values()), scheduler, namespaces, everyone=not for_check),
        documents=documents_of(applied),
        batches=tuple(accumulate(document_count(manifests) for manifests in applied)),
        user=actions,
        custom_objects=custom.custom_objects,
        most_creates=custom.most_creates,
    )


def _accepted(known: Sequence[api.Manifests], version: str) -> tuple[list[api.Manifests], Ranges]:
    """The manifests as the API server stores them, and their LimitRanges. Raises ManifestError for a refused update."""
    ranges = ranges_of(known)
    stored = (without_disabled_fields(manifests, version) for manifests in known)
    everything = [with_limit_ranges(manifests, ranges) for manifests in stored]
    refuse_changed_fields(everything, version)
    return everything, ranges


def _node_fields(topology: api.Topology, nodes: Mapping[NodeId, api.NodeSpec]) -> dict[str, Any]:
    """The fields of the scope that follow from the topology alone."""
    control_planes = _control_planes(topology)
    return {
        "nodes": nodes,
        "control_planes": control_planes,
        "zone_of": {n: ZoneId(zone_key(spec.labels).replace("\0", "") or "the only zone") for n, spec in nodes.items()},
        "processes": _processes(nodes, control_planes),
        "port_mappings": topology.port_mappings,
        "kubernetes_version": topology.kubernetes_version,
        "grace_seconds": node_monitor_grace_seconds(topology.kubernetes_version),
    }


def _control_planes(topology: api.Topology) -> tuple[NodeId, ...]:
    """The machines of the control plane. If a provider runs it, this is one machine without a Node."""
    if topology.is_managed:
        return (MANAGED_CONTROL_PLANE,)
    names = tuple(NodeId(spec.name) for spec in topology.nodes if spec.role == "control-plane")
    return names or (NodeId(topology.nodes[0].name),)


def _pods_by_template(possible_pods: Sequence[PossiblePod]) -> dict[str, Any]:
    """The pods that may have each kind of probe, init containers, sidecars, and high priorities."""
    return {
        "preempting_pods": _preempting(possible_pods),
        "probes": {kind: _unique(p for p, _, t in possible_pods if probes_of(t.spec, kind)) for kind in PROBE_KINDS},
        "init_pods": _unique(p for p, _, t in possible_pods if stages(t.spec)),
        "sidecar_pods": _unique(p for p, _, t in possible_pods if any(map(is_sidecar, t.spec.init_containers))),
    }


def _endpoints(
    everything: Sequence[api.Manifests],
    services: Mapping[ServiceId, api.Service],
    index: PodIndex,
    nodes: int,
) -> dict[str, Any]:
    """The fields of the scope about the pods behind Services, and about what these pods need to start and answer.

    nodes: the number of nodes that count towards the limit on kube-proxy rules.
    """
    config_maps = build_config_maps(everything, index.possible_pods)
    served = {s: served_by(service, index) for s, service in services.items()}
    pods_of_service = pods_of_services(services, served, nodes)
    needed = build_needed(index.possible_pods, pods_of_service)
    return {
        "pods_of_service": pods_of_service,
        "needed": needed,
        "asking_pods": asking_pods(index.possible_pods, needed),
        "starting_pods": starting_pods(services, served),
        "found_at": found_at(services, served, config_maps),
        "config_maps": config_maps,
        "others_make_pods": any(each.is_custom for manifests in everything for each in manifests.others),
        "secrets": {name_of(each): each.keys for m in everything for each in m.secrets},
    }


# ---------------------------------------------------------------- workloads


def _workloads(
    applied: Sequence[api.Manifests],
    actions: UserActions,
    nodes: Mapping[NodeId, api.NodeSpec],
    scaled: Mapping[Target, int],
    custom: CustomParts,
) -> _Workloads:
    """The workloads. scaled: the largest size that an autoscaler may choose for each."""
    found = _Workloads(existing=with_ids(pod for each in applied for pod in each.existing_pods))
    found.sets = build_sets(applied, nodes, actions, scaled, found.existing)
    for name, (pod, *_) in versions_of(each for m in applied for each in m.pods).items():
        found.bare_pods[PodId(name)] = attrs.evolve(pod, spec=default_toleration_seconds(pod.spec))
    # Objects of different kinds may have the same name, but their pods must not.
    taken = {*found.pods(), *(p for each in custom.custom_objects.values() for p in each.pods)}
    taken.update(p for pods in found.existing.values() for p in pods)
    for name, sizes in versions_of(each for m in applied for each in m.replica_sets).items():
        r = ReplicaSetId(name)
        made = _bare_replica_set(r, sizes, scaled, actions.pods_per_replica, taken)
        found.replica_sets[r] = attrs.evolve(made, pods=(*made.pods, *found.existing.get(f"ReplicaSet/{r}", ())))
    taken.update(found.pods())
    for name, versions in versions_of(each for m in applied for each in m.deployments).items():
        _add_deployment(found, DeploymentId(name), versions, actions, scaled, taken)
    taken.update(found.pods())
    found.jobs = build_jobs(applied, taken)
    found.cron_jobs, created = build_cron_jobs(applied, taken)
    found.jobs |= created
    return found


def _user_sizes(actions: UserActions) -> dict[Target, tuple[int, ...]]:
    """The replica counts to which the user may scale each workload."""
    sizes: dict[Target, tuple[int, ...]] = {("Deployment", d): sizes for d, sizes in actions.scales.items()}
    return sizes | {("StatefulSet", s): sizes for s, sizes in actions.stateful_set_scales.items()}


def _pools(
    applied: Sequence[api.Manifests], actions: UserActions, nodes: int, scaled: Mapping[Target, int]
) -> Iterator[tuple[Owner, int]]:
    """Every owner of pods with the size of its pool, the largest over all its versions."""
    largest: dict[Target, tuple[Owner, int]] = {}
    sizes = _user_sizes(actions)
    for m in applied:
        long_running: list[Owner] = [*m.pods, *m.replica_sets, *m.deployments, *m.stateful_sets, *m.daemon_sets]
        for owner in (*long_running, *m.jobs, *m.cron_jobs):
            key = type(owner).__name__, name_of(owner)
            size = _pool_size(owner, max((*sizes.get(key, ()), scaled.get(key, 0))), actions.pods_per_replica, nodes)
            if key not in largest or size > largest[key][1]:
                largest[key] = owner, size
    yield from largest.values()


def _pool_size(owner: Owner, scaled: int, per_replica: int, nodes: int) -> int:
    """The number of possible pods of an owner. scaled: the largest size that the user or an autoscaler may give it."""
    if isinstance(owner, api.ReplicaSet | api.Deployment):
        return pool_size(max(owner.replicas, scaled), per_replica)
    if isinstance(owner, api.StatefulSet):
        return PODS_PER_ORDINAL * len(ordinals_of([owner], [scaled]))
    if isinstance(owner, api.DaemonSet):
        return pods_per_node(owner) * nodes
    if isinstance(owner, CronJob):
        return CRON_JOB_RUNS * job_pool_size(owner.job)
    return job_pool_size(owner) if isinstance(owner, Job) else 1


def _bare_replica_set(
    r: ReplicaSetId,
    versions: Sequence[api.ReplicaSet],
    scaled: Mapping[Target, int],
    per_replica: int,
    taken: Container[PodId],
) -> ReplicaSetScope:
    max_replicas = max(*(version.replicas for version in versions), scaled.get(("ReplicaSet", r), 0))
    return ReplicaSetScope(
        deployment=None,
        template=admitted(versions[0].template),
        selector=versions[0].selector,
        namespace=versions[0].metadata.namespace,
        pods=pool_of(r, max_replicas, per_replica, taken),
        manifests=tuple(versions),
        min_ready_seconds=versions[0].min_ready_seconds,
    )


def _add_deployment(
    found: _Workloads,
    d: DeploymentId,
    versions: list[api.Deployment],
    actions: UserActions,
    scaled: Mapping[Target, int],
    taken: Container[PodId],
) -> None:
    templates, numbers = revisions_of((version.template for version in versions), actions.rollouts.get(d, 0))
    max_replicas = max([*(v.replicas for v in versions), *actions.scales.get(d, ()), scaled.get(("Deployment", d), 0)])
    existing = found.existing.get(full_name(versions[0]), ())
    pool = (*pool_of(d, max_replicas, actions.pods_per_replica, taken), *existing)
    found.deployments[d], found.pods_of_deployment[d] = tuple(versions), pool
    found.templates[d] = tuple(f"revision {number + 1}" for number in numbers)
    for number, template in enumerate(templates):
        r = ReplicaSetId(f"{d}-{number + 1}")
        while r in found.replica_sets:  # a ReplicaSet in the manifests has this name
            r = ReplicaSetId(f"{r}x")
        found.replica_set_of[d, f"revision {number + 1}"] = r
        found.replica_sets[r] = ReplicaSetScope(
            deployment=d,
            template=admitted(template),
            selector=versions[0].selector,
            namespace=versions[0].metadata.namespace,
            pods=pool,
            min_ready_seconds=versions[-1].min_ready_seconds,
        )


# ---------------------------------------------------------------- possible pods


def _possible_pods(workloads: _Workloads, custom: CustomParts) -> list[PossiblePod]:
    """Every possible pod with every template that it may have: (pod, namespace, template)."""
    possible_pods = [(p, r.namespace, r.template) for r in workloads.replica_sets.values() for p in r.pods]
    possible_pods += [
        (p, r.namespace, t) for r in workloads.sets.controller_revisions.values() for p, t in r.templates.items()
    ]
    possible_pods += [(p, job.namespace, job.template) for job in workloads.jobs.values() for p in job.pods]
    for o in custom.custom_objects.values():
        possible_pods += [(p, o.namespace, o.template) for p in o.pods if o.template is not None]
    for p, bare in workloads.bare_pods.items():
        template = api.PodTemplate(labels=bare.metadata.labels, spec=bare.spec)
        possible_pods.append((p, bare.metadata.namespace, template))
    return possible_pods


def _preempting(possible_pods: Sequence[PossiblePod]) -> tuple[PodId, ...]:
    """The pods that may preempt others, because they have a higher priority."""
    lowest = min((t.spec.priority for _, _, t in possible_pods), default=0)
    return _unique(p for p, _, t in possible_pods if t.spec.priority > lowest and t.spec.preemption_policy != NEVER)


def _processes(nodes: Iterable[NodeId], control_planes: Sequence[NodeId]) -> dict[ProcessId, tuple[str, str]]:
    """The processes that may be killed. With one control-plane node, its processes are named without it."""
    found: dict[ProcessId, tuple[str, str]] = {}
    for s, fixed in static_pods_of(control_planes).items():
        name = f"{fixed.component} on {fixed.node}" if len(control_planes) > 1 else fixed.component
        found[ProcessId(name)] = ("static pod", s)
    for n in nodes:
        found[ProcessId(f"kubelet on {n}")] = ("kubelet", n)
        found[ProcessId(f"containerd on {n}")] = ("container runtime", n)
        found[ProcessId(f"kube-proxy on {n}")] = ("proxy", n)
    return found


def _unique(pods: Iterable[PodId]) -> tuple[PodId, ...]:
    return tuple(dict.fromkeys(pods))
