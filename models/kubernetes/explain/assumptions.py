"""The assumptions behind a verdict about a cluster, one line each."""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.assumption_kinds import SpecificAssumption, UnmodelledObject
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests, ObjectMeta, PodDisruptionBudget, PodSpec, Service, Source
from clusterproof.models.kubernetes.api.admission import Namespace, ResourceQuota
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.api.jobs import CronJob
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.api.selectors import selects_a_leader
from clusterproof.models.kubernetes.components.initialization import is_sidecar
from clusterproof.models.kubernetes.explain.admission_assumptions import admission_assumptions
from clusterproof.models.kubernetes.explain.autoscaler_assumptions import autoscaler_assumptions
from clusterproof.models.kubernetes.explain.probe_assumptions import probe_assumptions
from clusterproof.models.kubernetes.explain.storage_assumptions import storage_assumptions
from clusterproof.models.kubernetes.explain.traffic_assumptions import traffic_assumptions
from clusterproof.models.kubernetes.manifests.topology import node_size
from clusterproof.models.kubernetes.setup.constants.jobs import CRON_JOB_RUNS, scheduled_times
from clusterproof.models.kubernetes.setup.initial.equal_nodes import reducible_node_classes
from clusterproof.models.kubernetes.setup.initial.equal_pods import equal_pods
from clusterproof.models.kubernetes.setup.initial.placements import why_in_any_placement
from clusterproof.models.kubernetes.state.scope import ClusterScope

_NOWHERE = Source(file="", line=0)


@frozen
class Assumption:
    """An assumption that every check makes."""

    says: str
    affects: str
    """The properties that may be wrong if the assumption does not hold."""


ALWAYS = (
    Assumption(
        "the scheduler may choose any node on which a pod fits, although it prefers some",
        "no wrong PROVED; a counterexample may need a node that the scheduler seldom chooses",
    ),
    Assumption(
        "controllers always see the current objects, without the delay of a cache",
        "`rollout-keeps-its-floor`, `rollout-keeps-its-ceiling`, `replicas-converge`: with an old cache a "
        "controller acts later, or twice",
    ),
    Assumption(
        "the containers of a pod start, exit and become ready together, and exit at once on SIGTERM",
        "`running-workloads-survive-control-plane-loss`, `endpoints-eventually-right`: a pod of which only some "
        "containers run is not seen",
    ),
    Assumption(
        "images can be pulled; a probe fails only through the fault fail-probe, or where nothing listens on its port",
        "`replicas-converge`, `drain-terminates`: a pod that is never ready for another reason is not seen",
    ),
    Assumption(
        "add-ons such as DNS, CNI and metrics run, and need no CPU or memory",
        "`replicas-converge`, `node-capacity`, `entry-point-reachable`",
    ),
)
"""The assumptions of every verdict about a cluster. docs/kubernetes-model.md lists them in a table."""

HIGHEST_SCORE = Assumption(
    "the scheduler chooses a node with the highest score (default profile, images on every node, nodes of {room} "
    "without other pods)",
    "all properties: other nodes may have the highest score if nodes have another size or run other pods",
)
"""Replaces the first of ALWAYS if the scheduler uses scores. {room} stands for the size of the nodes."""


def assumptions(
    scope: ClusterScope, applied: Sequence[Manifests], start: str, deployed: int = 1, *, also_small: bool = False
) -> tuple[str, ...]:
    """The assumptions of a check: first the general ones, then those about these manifests.

    deployed: how many of the manifests are applied before the check begins.
    also_small: see `equal_pods`.
    """
    any_node, *first, last = (each.says for each in ALWAYS)
    scores_decide = scope.scheduler == "highest-score"
    scheduler = HIGHEST_SCORE.says.format(room=node_size(list(scope.nodes.values()))) if scores_decide else any_node
    lines: list[str] = [scheduler, *first, *_control_planes(scope), last, *traffic_assumptions(scope.traffic)]
    if start == "deployed":
        lines.append("the check begins when all pods run, in the placements that were found for kubectl apply")
        lines += [
            f"{len(nodes)} workers ({nodes[0]}, ...) are equal, so placements that only exchange them are checked once"
            for nodes in reducible_node_classes(scope)
        ]
        lines += [
            f"the pods {pods[0]}, {pods[1]}, ... are equal, so placements that only exchange them are checked once"
            for pods in equal_pods(scope, also_small=also_small)
        ]
    if start == "sampled":
        lines.append("the check begins when all pods run, in a random sample of their placements")
    if start != "apply" and (why := why_in_any_placement(scope, deployed)):
        lines.append(f"the check also begins in placements that the scheduler would not choose, because {why}")
    if scope.ending_pods:
        lines.append("a container that runs to completion may end at any time, and fails only through a fault")
        if start != "apply":
            lines.append("Jobs and other pods that run to completion start when the check begins")
    others = [o for manifests in applied for o in manifests.others]
    lines += [UnmodelledObject(f"not modelled: {o.kind}/{o.metadata.name} ({o.source})") for o in others]
    lines += [line for manifests in applied for line in manifests.not_modelled]
    lines += autoscaler_assumptions(scope, applied)
    lines += admission_assumptions(scope, applied)
    lines += storage_assumptions(scope, applied)
    specific = _read_but_without_effect(applied)
    specific += [] if scores_decide else _preferences(applied)
    specific += _probes(scope, applied)
    specific += _changed_later(applied)
    specific += _assumed_to_exist(scope, applied)
    return (*lines, *map(SpecificAssumption, specific))


def _assumed_to_exist(scope: ClusterScope, applied: Sequence[Manifests]) -> list[str]:
    """Objects that pods need to start, but that are in no manifest."""
    given = {f"Secret/{s}" for s in scope.secrets} | {"ServiceAccount/default"}
    given |= {
        f"{o.kind}/{qualified(o.metadata.namespace or 'default', o.metadata.name)}" for m in applied for o in m.others
    }
    wanted = [f"ConfigMap/{m}" for m, versions in scope.config_maps.items() if not versions[0].source.file]
    for manifests in applied:
        for _, namespace, spec in _pods_of(manifests):
            for each in spec.required_objects:
                kind, _, name = each.partition("/")
                wanted.append(f"{kind}/{name if kind == 'RuntimeClass' else qualified(namespace, name)}")
    for s, pods in scope.pods_of_service.items():
        selector = scope.services[s].selector
        if selector and not pods and (scope.others_make_pods or selects_a_leader(selector)):
            wanted.append(f"pods of Service/{s}")
    missing = [each for each in dict.fromkeys(wanted) if each not in given]
    return [f"{', '.join(missing)}: in no manifest, and taken to exist"] if missing else []


def _control_planes(scope: ClusterScope) -> tuple[str, ...]:
    """The assumptions about leaders and about connections between several control-plane nodes."""
    if not scope.is_highly_available:
        return ("a restarted kube-controller-manager or kube-scheduler works at once",)
    first = scope.control_planes[0]
    lost = "an etcd member without its disk stays down until it is replaced"
    return (
        *((lost,) if scope.disks_may_be_lost else ()),
        f"{len(scope.control_planes)} control-plane nodes: their load balancer works, and they always reach each other",
        f"leader election: the processes on {first} lead at first",
    )


def _read_but_without_effect(applied: Sequence[Manifests]) -> list[str]:
    """Fields in a manifest that are read but have no effect in the model."""
    lines: list[str] = []
    for manifests in applied:
        named = [("Deployment", d.metadata, d.source) for d in manifests.deployments]
        named += [("StatefulSet", s.metadata, s.source) for s in manifests.stateful_sets]
        named += [("DaemonSet", d.metadata, d.source) for d in manifests.daemon_sets]
        named += [("Job", j.metadata, j.source) for j in manifests.jobs]
        lines += [
            f"{kind}/{metadata.name} ({source}): its finalizers are ignored"
            for kind, metadata, source in named
            if metadata.finalizers
        ]
        for name, _, spec in _pods_of(manifests):
            if spec.init_containers:
                lines.append(f"{name}: {_initialization(spec)}")
        lines += _policies_of_jobs(manifests)
        lines += [f"CronJob/{each.metadata.name} ({each.source}): {_runs(each)}" for each in manifests.cron_jobs]
        lines += [
            f"Service/{service.metadata.name} ({service.source}): {_local_traffic(service)}"
            for service in manifests.services
            if service.internal_traffic_policy != "Cluster" and service.cluster_ip != "None"
        ]
    return lines


def _runs(cron_job: CronJob) -> str:
    """The assumption about the runs of a CronJob."""
    if not scheduled_times(cron_job):
        return "its schedule never comes, and nobody starts it by hand"
    return f"only {CRON_JOB_RUNS} runs are checked, beginning with the start of a year"


def _local_traffic(service: Service) -> str:
    """The assumption about a Service with internalTrafficPolicy Local."""
    if service.type in ("NodePort", "LoadBalancer"):
        return "its internalTrafficPolicy is ignored, because only connections to its node port are checked"
    return "with internalTrafficPolicy Local, it counts as answered while the pod of one node answers"


def _preferences(applied: Sequence[Manifests]) -> list[str]:
    """A line for each workload with scheduling preferences, which are ignored without scores."""
    return [
        f"{name}: its preferred nodes are ignored; --set scheduler=highest-score respects them"
        for manifests in applied
        for name, _, spec in _pods_of(manifests)
        if spec.preferred_node_affinity
        or spec.preferred_pod_affinity
        or spec.preferred_pod_anti_affinity
        or any(each.when_unsatisfiable == "ScheduleAnyway" for each in spec.topology_spread_constraints)
    ]


def _pods_of(manifests: Manifests) -> list[tuple[str, str, PodSpec]]:
    """The pod specs of the manifests: (owner with its file and line, namespace, spec)."""
    owners: list[tuple[str, ObjectMeta, PodSpec, Source]] = []
    owners += [("Deployment", d.metadata, d.template.spec, d.source) for d in manifests.deployments]
    owners += [("ReplicaSet", r.metadata, r.template.spec, r.source) for r in manifests.replica_sets]
    owners += [("StatefulSet", s.metadata, s.template.spec, s.source) for s in manifests.stateful_sets]
    owners += [("DaemonSet", d.metadata, d.template.spec, d.source) for d in manifests.daemon_sets]
    owners += [("Job", j.metadata, j.template.spec, j.source) for j in manifests.jobs]
    owners += [("CronJob", k.metadata, k.job.template.spec, k.source) for k in manifests.cron_jobs]
    owners += [("Pod", p.metadata, p.spec, p.source) for p in manifests.pods]
    return [(f"{kind}/{m.name} ({source})", m.namespace, spec) for kind, m, spec, source in owners]


def _initialization(spec: PodSpec) -> str:
    """The assumptions about init containers and sidecars."""
    says = []
    if not all(map(is_sidecar, spec.init_containers)):
        says.append("init containers take no time, and fail only through the fault fail-init-container")
    if any(map(is_sidecar, spec.init_containers)):
        says.append("all sidecars exit and restart together")
    return "; ".join(says)


def _probes(scope: ClusterScope, applied: Sequence[Manifests]) -> list[str]:
    """Probes that are assumed to succeed; a workload that is applied again is named once."""
    lines = [
        f"{name}: {says}"
        for manifests in applied
        for name, namespace, spec in _pods_of(manifests)
        for says in probe_assumptions(scope, namespace, spec)
    ]
    return list(dict.fromkeys(lines))


def _policies_of_jobs(manifests: Manifests) -> list[str]:
    """The assumption about what a Job's podFailurePolicy tests."""
    return [
        f"Job/{job.metadata.name} ({job.source}): a failed container may have any exit code that podFailurePolicy "
        "mentions, and a deleted pod may have the condition DisruptionTarget"
        for job in (*manifests.jobs, *(cron_job.job for cron_job in manifests.cron_jobs))
        if job.pod_failure_policy
    ]


def _changed_later(applied: Sequence[Manifests]) -> list[str]:
    """Services and budgets that a later manifest changes, because the model has only one version of each."""
    lines: list[str] = []
    seen: dict[tuple[str, str, str], object] = {}
    for manifests in applied:
        found: list[
            tuple[str, ObjectMeta, Service | PodDisruptionBudget | HorizontalPodAutoscaler | Namespace | ResourceQuota]
        ] = []
        found += [("Service", s.metadata, attrs.evolve(s, source=_NOWHERE)) for s in manifests.services]
        for a in manifests.autoscalers:
            found.append(("HorizontalPodAutoscaler", a.metadata, attrs.evolve(a, source=_NOWHERE)))
        for n in manifests.namespaces:
            found.append(("Namespace", n.metadata, attrs.evolve(n, source=_NOWHERE)))
        for q in manifests.resource_quotas:
            found.append(("ResourceQuota", q.metadata, attrs.evolve(q, source=_NOWHERE)))
        for b in manifests.pod_disruption_budgets:
            found.append(("PodDisruptionBudget", b.metadata, attrs.evolve(b, source=_NOWHERE)))
        for kind, metadata, value in found:
            before = seen.setdefault((kind, metadata.namespace, metadata.name), value)
            if before != value:
                lines.append(f"{kind}/{metadata.name} changes in a later manifest, which is used from the beginning")
    return lines
