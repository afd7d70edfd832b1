"""Plans where a drill starts if a dump or `--live` shows a real cluster, and what that leaves of each node.

Each pod keeps its node, labels, ports, requests and readiness, even where the scheduler would not place it today. Its
template serves only for replacements and other placements. An autoscaled workload has its present size. The pods of a
NotReady node are not replaced yet, and events leave that node out. Waiting for new pods is no outage, unless an event
prolongs the wait or takes the last ready pod.
The pods of Jobs, of other namespaces and of the other workloads in `--nodes` never move. An affinity to a workload in
`--nodes` fails wrongly, so such a dump belongs in `-f`.
"""

import time
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.dumped_pods import as_other_pods, with_other_pods
from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.present.reading import read_present
from clusterproof.checker.k8s.cluster.present.record import Present, RealWorkload
from clusterproof.checker.k8s.reading.live import is_live
from clusterproof.checker.request.errors import UsageError, unknown
from clusterproof.checker.request.request import DrillChoice, Request
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.status import ClusterStatus, ExistingPod
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.manifests.status_fields import parse_time
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    replicas_of,
    template_of,
    with_each_workload,
    with_pod_spec,
)
from clusterproof.models.kubernetes.state.names import NodeId


def present_of(
    request: Request, manifests: api.Manifests, applications: Sequence[Application], topology: api.Topology
) -> Present:
    """The state of the workloads that are drilled, and of the nodes. Raises UsageError."""
    choice = request.drill or DrillChoice()
    now = _date(choice) if choice.now or is_live(request.manifests) else None
    workloads = [each for application in applications for each in application.workloads]
    read = read_present(manifests, topology, workloads, now=now, is_exact=not choice.healthy)
    present = attrs.evolve(
        read,
        blocked_budgets=tuple(one for each in applications for one in _blocked(each, read.workloads, read.status)),
        only_nodes=_only_nodes(choice, topology.nodes, read.dead_nodes),
        named_nodes=tuple(map(NodeId, choice.node)),
    )
    nodes = among_other_pods(topology, present).nodes
    return attrs.evolve(present, may_run_out_of_memory=_may_run_out(present, workloads, nodes))


def _date(choice: DrillChoice) -> int:
    try:
        return parse_time(choice.now) if choice.now else int(time.time())
    except ValueError:
        raise UsageError(f"--now {choice.now}: write a date such as 2026-01-31, or 2026-01-31T12:00:00Z") from None


def _blocked(
    application: Application, real: Mapping[str, RealWorkload], status: ClusterStatus
) -> Iterator[api.PodDisruptionBudget]:
    """The budgets that allow no eviction for a reason that the simulated pods do not show, such as a pod of a Job."""
    for budget in application.manifests.pod_disruption_budgets:
        said = status.budgets.get((budget.metadata.namespace, budget.metadata.name))
        if said is not None and said.blocks:
            selected = [(each, real[full_name(each)]) for each in application.workloads if selects(budget, each)]
            healthy = sum((replicas_of(workload) or each.wanted) - each.missing for workload, each in selected)
            if said.failure or healthy > said.needed:
                yield budget


def _only_nodes(choice: DrillChoice, nodes: Sequence[api.NodeSpec], dead: Collection[str]) -> frozenset[str]:
    names = dict.fromkeys(workers_of(nodes))
    workers = [node for node in nodes if node.name in names]
    for name in choice.node:
        if name not in (known := [node.name for node in nodes]):
            raise unknown("node", name, known, "--drain" if choice.only_drains else "--node")
        if name in dead and not choice.only_drains:
            raise UsageError(f"--node {name}: it is NotReady, so it cannot reboot or be lost; write --drain {name}")
    if choice.zone and choice.zone not in (zones := {node.labels[ZONE] for node in workers if ZONE in node.labels}):
        raise unknown("zone", choice.zone, sorted(zones), "--zone")
    return frozenset(
        (*choice.node, *(node.name for node in workers if choice.zone and choice.zone == node.labels.get(ZONE)))
    )


def among_other_pods(topology: api.Topology, present: Present) -> api.Topology:
    """The nodes beside the pods that are not simulated, apart from those that every drilled workload could preempt."""
    if not present.is_exact or not (present.status.pods or present.status.nodes):
        return topology
    own = {(pod.namespace, pod.name) for each in present.workloads.values() for pod in each.pods}
    others = [each for each in present.status.pods if each.is_active and (each.namespace, each.name) not in own]
    lowest = min((each.spec.priority for each in present.workloads.values()), default=0)
    in_use, used = Counter[str](), Counter[str]()
    for use in filter(None, (each.memory_use for each in present.workloads.values())):
        in_use.update({node: sum(amounts) for node, amounts in use.measured.items()})
    for pod in others:
        used[pod.node] += sum(present.status.memory.get((pod.namespace, pod.name), {}).values())

    def changed(node: api.NodeSpec) -> api.NodeSpec:
        memory = node.allocatable.get("memory")
        return attrs.evolve(
            node,
            usable_memory=None if memory is None else max(memory - used[node.name], in_use[node.name]),
            taints=(*node.taints, *present.pressure_taints(node.name)),
            unschedulable=node.unschedulable or node.name in present.dead_nodes,
        )

    staying = as_other_pods(each for each in others if each.priority >= lowest)
    return with_other_pods(attrs.evolve(topology, nodes=tuple(map(changed, topology.nodes))), staying)


def _may_run_out(present: Present, workloads: Iterable[Workload], nodes: Sequence[api.NodeSpec]) -> bool:
    """Whether some node could get more pods than its memory holds: they use more than they request, and it is small."""
    uses = [(each, use) for each in workloads if (use := memory_use_of(present, each)) is not None]
    total = sum(2 * use * (replicas_of(each) or 1) for each, use in uses)  # a rollout may double the pods
    exceeds = any(use > pod_requests(template_of(each).spec).get("memory", 0) for each, use in uses)
    return any(
        node.memory_for_pods is not None
        and total > node.memory_for_pods
        and (exceeds or node.memory_for_pods < node.allocatable.get("memory", 0))
        for node in nodes
    )


def memory_use_of(present: Present, workload: Workload) -> int | None:
    """The bytes that a pod of a workload uses, by a setting or by its largest real pod; None if that is unknown."""
    real = present.workloads.get(full_name(workload)) if present.is_exact else None
    use = template_of(workload).spec.memory_use if real is None else real.memory_use
    return None if use is None else use.anywhere


def with_present_pods(manifests: api.Manifests, present: Present, min_startup_seconds: int) -> api.Manifests:
    """Give workloads the start-up time, use of memory, sidecars and tolerations of their real pods.

    A setting counts more. Budgets block as the real ones do.
    min_startup_seconds: the time that the user has set for all workloads. A longer one of real pods counts more.
    """
    if not present.is_exact or not (present.status.pods or present.blocked_budgets):
        return manifests

    def changed(workload: Workload) -> Workload:
        real, spec = present.workloads.get(full_name(workload)), template_of(workload).spec
        if real is None:
            return workload
        seen = real.startup_seconds and max(real.startup_seconds, min_startup_seconds)
        return with_pod_spec(
            workload,
            startup_seconds=seen if spec.startup_seconds is None else spec.startup_seconds,
            memory_use=real.memory_use,
            overhead=real.successor.with_sidecars_as_overhead(spec).overhead,
            tolerations=real.successor.with_tolerations(spec).tolerations,
        )

    budgets = tuple(
        attrs.evolve(each, min_available="100%", max_unavailable=None) if each in present.blocked_budgets else each
        for each in manifests.pod_disruption_budgets
    )
    return attrs.evolve(with_each_workload(manifests, changed), pod_disruption_budgets=budgets)


def existing_pods(application: Application, present: Present, nodes: Collection[str]) -> Iterator[ExistingPod]:
    """The pods with which the real placement begins. A workload has none if a fix changes where its pods may go."""
    for workload in application.workloads if present.has_placement else ():
        name, template = full_name(workload), template_of(workload)
        real = present.workloads.get(name)
        if real is None or _placement_rules(template.spec) != _placement_rules(real.spec):
            continue
        assumed = template.labels if name in application.makers else {}
        healed = [attrs.evolve(each, phase="Running", is_ready=True) for each in real.pods if each.is_active]
        for pod in real.all_pods if present.is_exact else healed[: replicas_of(workload)]:
            is_placed = pod.node in nodes or not (pod.is_terminating or isinstance(workload, api.DaemonSet))
            if is_placed and not pod.has_ended:
                status = attrs.evolve(pod, labels={**assumed, **pod.labels})
                yield ExistingPod(status=status, workload=name, is_broken=present.is_exact and pod.name in real.broken)


def _placement_rules(spec: api.PodSpec) -> tuple[object, ...]:
    """The parts of a specification with which a fix can move pods."""
    containers = [each.requests for each in spec.containers]
    spreads = [(each.topology_key, each.match_label_keys) for each in hard_constraints(spec)]
    return spec.required_pod_affinity, spec.required_pod_anti_affinity, spreads, containers
