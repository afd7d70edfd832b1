"""Changes that keep one pod of a Service answering while others stop."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import count
from math import ceil

from clusterproof.models.kubernetes.api import LabelSelector, PodSpec, Service
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.decisions.percent import max_surge, max_unavailable
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import required_node_affinity_matches
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.explain import catalogue
from clusterproof.models.kubernetes.explain.diagnosis.workloads import PodOwner, change, inline, setting, workload_of
from clusterproof.models.kubernetes.setup.constants.sets import POD_NAME
from clusterproof.models.kubernetes.state import Cluster, ContainerState, DrainState, PodPhase
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId
from clusterproof.models.kubernetes.state.storage_scope import ClaimScope


def changes_against_outages(c: Cluster, service: Service, pods: Sequence[PodId]) -> Iterator[str]:
    """A line for each workload behind a Service of which no pod answers."""
    for workload, own in _owners(c, pods):
        if POD_NAME in (service.selector or {}) and (workload.replicas or 0) > 1:
            text = f"remove {POD_NAME} from spec.selector, or accept this if clients can use another pod"
            yield change(service.source, f"Service/{service.metadata.name}", setting("spec.selector", text))
            continue
        parts = list(_parts(c, service, workload, own))
        if parts:
            yield workload.change(*parts)


def changes_for_drains(c: Cluster, pods: Collection[PodId]) -> Iterator[str]:
    """The changes that keep Services answering once a drain may evict the pods that it waits for."""
    for s, selected in c.scope.pods_of_service.items():
        for workload, own in _owners(c, [p for p in selected if p in pods]):
            parts = list(_parts(c, c.scope.services[s], workload, own))
            if parts:
                yield workload.change(*parts)


def _owners(c: Cluster, pods: Sequence[PodId]) -> Iterator[tuple[PodOwner, list[PodId]]]:
    """Each workload that owns some of these pods, with its existing pods among them."""
    found: dict[str, tuple[PodOwner, list[PodId]]] = {}
    for p in pods:
        workload = workload_of(c.scope, p, c.pods[p].owner) if p in c.pods else None
        if workload is not None:
            found.setdefault(workload.name, (workload, []))[1].append(p)
    yield from found.values()


def _spec(c: Cluster, own: Sequence[PodId]) -> PodSpec:
    return c.scope.template(own[0], c.pods[own[0]].owner).spec


def _parts(c: Cluster, service: Service, workload: PodOwner, own: Sequence[PodId]) -> Iterator[str]:
    """The changes to a workload and its related objects that prevent the outage in this state."""
    if workload.name.startswith("Pod/"):
        yield "let a Deployment with two pods take its place"
        return
    spec = _spec(c, own)
    lost, crashed = any(_is_on_lost_node(c, p) for p in own), any(_has_crashed(c, p) for p in own)
    drained = any(drain is not DrainState.NONE for drain in c.drains.values())
    together: list[str] = []
    if not (lost or crashed or drained) and workload.name.startswith("Deployment/"):
        together += _smooth_rollout(c, DeploymentId(workload.name.removeprefix("Deployment/")))
    else:
        together += _more_pods(c, workload, own, lost=lost, one_away=drained or not crashed)
    if lost and workload.replicas:
        together += _apart(c, workload, spec)
    if together and workload.name.startswith("Deployment/") and any(each.one_node for each in _claims(c, own[0])):
        yield "use a volume with accessModes: [ReadWriteMany]"
    yield from together
    if drained:
        yield from _budget(c, workload, own)
    if not (lost or crashed) and not any(container.readiness_probe for container in spec.containers):
        yield _probe(service)


def _claims(c: Cluster, p: PodId) -> list[ClaimScope]:
    return [c.scope.claims[claim] for claim in c.scope.claims_of(p, c.pods[p].owner)]


def on_one_lost_node(c: Cluster, pods: Sequence[PodId]) -> bool:
    """Whether all these pods that have a node have the same one, and it is down."""
    nodes = {node for p in pods if (node := c.pods[p].node) is not None}
    return len(nodes) == 1 and not c.machines[nodes.pop()].up


def is_hit_by_fault(c: Cluster, p: PodId) -> bool:
    """Whether a pod does not answer because of a fault: its node is lost, or its container has crashed."""
    return p in c.pods and (_is_on_lost_node(c, p) or _has_crashed(c, p))


def _is_on_lost_node(c: Cluster, p: PodId) -> bool:
    """Whether the node of a pod is down, or has just rebooted, so that the containers of the pod are gone."""
    pod = c.pods[p]
    return pod.node is not None and (
        not c.machines[pod.node].up or (pod.phase is PodPhase.RUNNING and p not in c.containers)
    )


def workers_for(c: Cluster, spec: PodSpec) -> int:
    """How many workers the node affinity of pods allows."""
    workers = [node for n, node in c.scope.nodes.items() if n not in c.scope.control_planes]
    return sum(required_node_affinity_matches(spec, worker) for worker in workers)


def _has_crashed(c: Cluster, p: PodId) -> bool:
    container = c.containers.get(p)
    if container is None or c.pods[p].deleting:
        return False
    return bool(container.crashes) or container.state is ContainerState.EXITED


def _more_pods(c: Cluster, workload: PodOwner, own: Sequence[PodId], *, lost: bool, one_away: bool) -> Iterator[str]:
    """A replica count that leaves one pod answering if containers crash while a worker or a pod is lost."""

    def enough(crashes: int) -> int:
        workers = max(workers_for(c, _spec(c, own)), 2)
        return next(n for n in count(2) if n - (ceil(n / workers) if lost else one_away) > crashes)

    if not workload.replicas or workload.replicas >= enough(c.scope.container_crashes):
        return
    text = f"set spec.replicas to {enough(c.scope.container_crashes)} or more"
    if (lost or one_away) and enough(c.scope.container_crashes) > enough(0):
        text += " (a container may crash meanwhile)"
    if workload.replicas == 1:
        keeps_data = workload.name.startswith("StatefulSet/") and _claims(c, own[0])
        text += ", if its pods copy their data to each other" if keeps_data else ", if the application can run twice"
    yield setting("spec.replicas", text)


def _apart(c: Cluster, workload: PodOwner, spec: PodSpec) -> Iterator[str]:
    """The changes that keep the pods from all running on one worker."""
    if workers_for(c, spec) < 2:
        yield setting(
            workload.pod_spec, "let several workers run its pods (nodeSelector and affinity.nodeAffinity in {field})"
        )
    if not _is_spread(spec):
        yield setting(
            workload.pod_spec, f"spread the pods over the workers: in {{field}}, add {workload.even_spread()}"
        )


def _is_spread(spec: PodSpec) -> bool:
    keys = [each.topology_key for each in hard_constraints(spec)]
    return HOSTNAME in keys or HOSTNAME in [each.topology_key for each in spec.required_pod_anti_affinity]


def _budget(c: Cluster, workload: PodOwner, own: Sequence[PodId]) -> Iterator[str]:
    """A PodDisruptionBudget that allows one eviction at a time, unless one exists."""
    budgets = {b for p in own for b in c.scope.budgets_of_pod.get(p, ())}
    if not budgets:
        yield f"add a PodDisruptionBudget with {one_at_a_time(c, workload.selector)} for these pods"
    elif len(own) > 1 and not any(c.budgets[b].desired_healthy for b in budgets):
        yield f"set {one_at_a_time(c, c.scope.budgets[min(budgets)].selector)} in PodDisruptionBudget/{min(budgets)}"


def one_at_a_time(c: Cluster, selector: LabelSelector | None) -> str:
    """The fields with which a budget that has this selector lets one pod go at a time, for a sentence."""
    jobs = [job.template.labels for job in c.scope.jobs.values()]
    return inline(catalogue.one_at_a_time(selector, jobs, is_new=False))


def _probe(service: Service) -> str:
    """A readiness probe that keeps a pod out of the Service until it listens."""
    for port in service.ports:
        if port.protocol == "TCP":
            target = port.port if port.target_port is None else port.target_port
            return f"add {inline(catalogue.tcp_probe(target))} to its container"
    return "add a readinessProbe"


def _smooth_rollout(c: Cluster, d: DeploymentId) -> Iterator[str]:
    """The changes that make a rollout keep each old pod until a new one is ready."""
    written = c.scope.deployments[d][-1]
    if written.strategy == "Recreate":
        yield setting(
            "spec.strategy.type", "set {field} to RollingUpdate, if the old and the new release can run side by side"
        )
    fields = (written.strategy, written.replicas, written.max_surge, written.max_unavailable)
    if written.strategy == "RollingUpdate" and max_unavailable(*fields):
        missing = {key: n for key, n in catalogue.start_first().items() if key != "maxSurge" or not max_surge(*fields)}
        yield setting("spec.strategy.rollingUpdate", f"set {inline(missing)} in {{field}}")
