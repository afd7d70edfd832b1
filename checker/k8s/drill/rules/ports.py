"""Rules on ports and probes. `containerPort` is only informational, so an undeclared port proves nothing."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.ports import (
    PortGuess,
    idle_side_ports,
    is_side_port,
    ports_beside_variable,
)
from clusterproof.checker.k8s.cluster.programs import probed_sidecars
from clusterproof.checker.k8s.cluster.selecting import selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import question, unchecked, warning
from clusterproof.checker.k8s.mistakes.rules.ports import undeclared_in
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.explain.assumptions import undeclared_ports as asked_by_probes
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of


@question(
    "A port differs from the variable PORT",
    "Does anything in {0} listen on port {port}? A probe or a Service asks it, but PORT is {own}.",
    "If nothing does, not even an injected sidecar, every request fails until you correct one of them.",
)
def port_variable(facts: Facts) -> Iterator[Note]:
    """The simulation lets containers listen on such ports."""
    for workload, port, own in ports_beside_variable(facts.manifests):
        yield note_on(workload, Ref(PART, str(port)), origin=Basis.ASSUMED, port=port, own=own)


@warning(
    "Only a sidecar has a readiness probe",
    "Only the sidecar {sidecar} of {0} has a readiness probe, so a pod is ready although the application may not be. "
    "The drill does not count this probe.",
)
def sidecar_probe(facts: Facts) -> Iterator[Note]:
    """A probe matters only behind a Service."""
    for one in facts.applications:
        for workload in workloads_of(one.as_written) if one.manifests.services else ():
            if probed := probed_sidecars(template_of(workload).spec):
                yield note_on(workload, sidecar=probed[0].name)


@question(
    "A port is used but not declared",
    "{0:Does|Do} {0} listen on port {port}? A probe or a Service asks it, and no container declares it with that "
    "protocol. The drill assumes so.",
)
def undeclared_port(facts: Facts) -> Iterator[Note]:
    """Other ports of the same workload are declared and used."""
    asked = [(w, port) for w in workloads_of(facts.manifests) for port in asked_by_probes(template_of(w).spec)]
    asked += ((workload, each.port) for workload, each in undeclared_in(facts.manifests, PortGuess.FURTHER_PORT))
    for workload, port in {(full_name(w), port): (w, port) for w, port in asked}.values():
        yield note_on(workload, origin=Basis.ASSUMED, port=port)


@unchecked("ports for metrics", "Port {port} of {0:kind}, because no container has a port named {name}.")
def side_port(facts: Facts) -> Iterator[Note]:
    """Charts leave such a port in the Service when its exporter is switched off."""
    return _idle_ports(facts, are_side_ports=True)


@warning(
    "A port of a running Service leads nowhere",
    "Port {port} of {0} does not answer, because no container has a port named {name}.",
    comes_first=True,
)
def dead_port(facts: Facts) -> Iterator[Note]:
    """The row is about its other ports, at which real pods answer."""
    return _idle_ports(facts, are_side_ports=False)


def _idle_ports(facts: Facts, *, are_side_ports: bool) -> Iterator[Note]:
    index = WorkloadIndex(workloads_of(facts.manifests))
    for service in facts.manifests.services:
        for idle in idle_side_ports(service, selected(service, index), facts.manifests.status.pods):
            if is_side_port(idle) == are_side_ports:
                yield note_on(service, port=idle.port, name=idle.target_port)
