"""Notes on what the manifests suggest but do not prove. Each gives its evidence, and none fails a build."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.plan import quorums
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import selected, services_by_workload
from clusterproof.checker.drill.plan.sidecars import probed_sidecars
from clusterproof.checker.drill.plan.undeclared_ports import (
    PortGuess,
    UndeclaredPort,
    idle_side_ports,
    undeclared_ports,
)
from clusterproof.checker.drill.report.table import some_names
from clusterproof.checker.drill.report.words import duration
from clusterproof.checker.drill.simulate.failover import SWITCHOVER_SECONDS
from clusterproof.checker.inputs.clusters.workload_index import WorkloadIndex
from clusterproof.checker.inputs.clusters.workloads import Workload, full_name, template_of, workloads_of
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.operators import FAILOVER, QUORUM
from clusterproof.models.kubernetes.explain.probe_assumptions import undeclared_ports as asked_by_probes

MAX_PORT_NOTES = 3
"""If there are more notes on ports, they share one line."""


def _undeclared(manifests: objects.Manifests) -> Iterator[tuple[Workload, UndeclaredPort]]:
    services, index = services_by_workload(manifests), WorkloadIndex(workloads_of(manifests))
    behind = {id(service): selected(service, index) for service in manifests.services}
    for workload in workloads_of(manifests):
        own = services[full_name(workload)]
        others = [other for service in own for other in behind[id(service)]]
        yield from ((workload, each) for each in undeclared_ports(own, workload, others))


def _declared(workload: Workload) -> str:
    ports = (port.container_port for each in template_of(workload).spec.containers for port in each.ports)
    return " and ".join(map(str, dict.fromkeys(ports)))


def wide_selectors(manifests: objects.Manifests) -> Iterator[str]:
    """Services that seem to select the pods of another application, too."""
    found = (each for each in _undeclared(manifests) if each[1].guess is PortGuess.OTHER_APPLICATION)
    for workload, each in {(id(port.service), id(w)): (w, port) for w, port in found}.values():
        service, name = each.service, workload.metadata.name
        declared = f"port {_declared(workload)} and not {each.port}" if _declared(workload) else "no port"
        yield (
            f"Warning: {service.source}: Service/{service.metadata.name} also selects the pods of {name}, which "
            f"declare {declared}. Their share of the requests probably fails "
            f"all the time: add a label to the selector that {name} does not have."
        )


def port_notes(manifests: objects.Manifests) -> Iterator[str]:
    """Ports that probes and Services ask and no container declares: if it is a mistake, they are never answered."""
    yield from wide_selectors(manifests)
    index = WorkloadIndex(workloads_of(manifests))
    for own in manifests.services:
        for idle in idle_side_ports(own, selected(own, index)):
            why = f"no container has a port named {idle.target_port}"
            name = f"port {idle.port} of Service/{own.metadata.name}"
            yield f"Warning: {own.source}: {name} is not drilled, because {why}."
    asking = {
        (full_name(workload), port): (workload, f"the probes of {workload.metadata.name} ask")
        for workload in workloads_of(manifests)
        for port in asked_by_probes(template_of(workload).spec)
    }
    for workload, each in _undeclared(manifests):
        service = f"Service/{each.service.metadata.name}"
        if each.guess is PortGuess.FURTHER_PORT:
            asking.setdefault((full_name(workload), each.port), (workload, f"{service} asks"))
        elif each.guess is PortGuess.MISMATCH:
            yield (
                f"Warning: {each.service.source}: {service} leads to port {each.port}, but {workload.metadata.name} "
                f"declares {_declared(workload)}. The drill assumes that it listens on {each.port}. If it does, "
                "correct its containerPort, which has no effect; if not, every request fails until you correct the "
                "targetPort."
            )
    if len(asking) > MAX_PORT_NOTES:
        ports = some_names([f"{w.metadata.name}:{port}" for (_, port), (w, _) in asking.items()])
        yield f"Assumed: something listens on the ports that probes or Services ask and no container declares: {ports}."
        return
    for (_, port), (w, asks) in asking.items():
        yield f"Assumed: something listens on port {port}, which {asks} and no container declares ({w.source})."


def sidecar_notes(applications: Sequence[Application]) -> Iterator[str]:
    """Readiness probes that protect only a sidecar."""
    for workload in (each for one in applications if one.manifests.services for each in workloads_of(one.as_written)):
        if probed := probed_sidecars(template_of(workload).spec):
            yield (
                f"Warning: {workload.source}: only the sidecar {probed[0].name} of {workload.metadata.name} has a "
                "readiness probe, so the pod is ready although the application may not be. The drill does not count it."
            )


def quorum_notes(applications: Sequence[Application]) -> Iterator[str]:
    """Name the StatefulSets that have a budget but no other sign of a quorum."""
    names = [
        each.metadata.name
        for one in applications
        for each in one.as_written.stateful_sets
        if each.replicas > 2 and QUORUM not in each.metadata.annotations and one.quorum(each) == 1
        if quorums.is_protected(each, one.as_written.pod_disruption_budgets)
    ]
    if names:
        yield (
            f"Assumed: one running pod is enough for {some_names(names)}. "
            f"Where most pods have to run, add the annotation {QUORUM}: majority."
        )


def operator_notes(applications: Sequence[Application]) -> Iterator[str]:
    """Name the custom objects whose pods are assumed, and the assumed failover times."""
    makers = (one.makers.get(full_name(each)) for one in applications for each in one.workloads)
    if names := [*dict.fromkeys(f"{each.kind}/{each.metadata.name}" for each in makers if each)]:
        yield f"Assumed: default settings for the operators of {some_names(names)}. Their releases are not drilled."
    leaders: dict[int, list[str]] = {}
    for one in applications:
        for service in one.manifests.services:
            if (seconds := one.failover(service)) is not None:
                leaders.setdefault(seconds, []).append(service.metadata.name)
    if leaders:
        times = "; ".join(f"{some_names(names)} {duration(seconds)}" for seconds, names in leaders.items())
        planned = f"{SWITCHOVER_SECONDS}s if it is stopped in order"
        yield f"Assumed: a lost leader is replaced after: {times} (annotation {FAILOVER}); {planned}."
