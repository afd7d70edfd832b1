"""The rule on Services that also select pods without their port. A port need not be declared, so it only warns."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.ports import (
    PortGuess,
    UndeclaredPort,
    undeclared_ports,
)
from clusterproof.checker.k8s.cluster.selecting import selected, services_by_workload
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.mistakes.notes import Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, warning
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of


def undeclared_in(manifests: api.Manifests, guess: PortGuess) -> Iterator[tuple[Workload, UndeclaredPort]]:
    """The ports that Services lead to and workloads do not declare, for one likely reason."""
    services, index = services_by_workload(manifests), WorkloadIndex(workloads_of(manifests))
    behind = {id(service): selected(service, index) for service in manifests.services}
    for workload in workloads_of(manifests):
        own = services[full_name(workload)]
        others = [other for service in own for other in behind[id(service)]]
        yield from ((workload, each) for each in undeclared_ports(own, workload, others) if each.guess is guess)


def declared_by(workload: Workload) -> tuple[int, ...]:
    """The numbers of the ports that its containers declare."""
    return tuple(port.container_port for each in template_of(workload).spec.containers for port in each.ports)


@warning(
    "A Service selects the pods of another application",
    "{0:kind} also {0:selects|select} the pods of {1}, which declare no port {port}[[, only {declared}]]. "
    "Their share of the requests probably fails all the time.",
    "Add a label to the selector that {1} does not have.",
)
def wide_selector(facts: ManifestFacts) -> Iterator[Note]:
    """Another workload behind the Service declares the port."""
    found = undeclared_in(facts.manifests, PortGuess.OTHER_APPLICATION)
    for workload, each in {(id(port.service), id(w)): (w, port) for w, port in found}.values():
        yield note_on(each.service, Ref.to(workload), port=each.port, declared=declared_by(workload))
