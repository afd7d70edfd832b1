"""Rules that name what the answers say nothing about."""

from collections.abc import Iterator

from clusterproof.checker.drill.model.notes import Basis, Note, note_on
from clusterproof.checker.drill.plan.selecting import services_of_members, services_without_workload
from clusterproof.checker.drill.rules.rule import Facts, unchecked
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import template_of, waits_for_deletion, workloads_of

PUBLIC_PORTS = {80, 443}
"""Host ports by which clients from outside reach a cluster; others are for agents."""


@unchecked(
    "capacity (pass --nodes)",
    "Capacity, because the size of the workers is unknown. Pass --nodes, or set node_cpu and node_memory.",
)
def capacity(facts: Facts) -> Iterator[Note]:
    """Workers without a size have capacity for everything."""
    if not facts.sizes_known:
        yield Note(origin=Basis.ASSUMED)


@unchecked("releases of Argo Rollouts", "New releases of {0}, because Argo Rollouts is not simulated.")
def argo_rollout(facts: Facts) -> Iterator[Note]:
    """Their pods are drilled in all other events."""
    return (note_on(each) for each in facts.manifests.deployments if isinstance(each, api.Rollout))


@unchecked(
    "releases with OnDelete",
    "New releases of {0}, because with the strategy OnDelete a pod gets one only when it is deleted, by hand or by "
    "the next drain.",
)
def on_delete(facts: Facts) -> Iterator[Note]:
    """Such a release replaces no pod."""
    return map(note_on, filter(waits_for_deletion, workloads_of(facts.manifests)))


@unchecked(
    "Services without pods",
    "{0}, because no workload in {0:its|their} namespace has the labels that {0:it selects|they select}.",
)
def service_without_pods(facts: Facts) -> Iterator[Note]:
    """Something else may create the pods. A Service with a wrong selector has a row instead."""
    names = services_without_workload(facts.manifests)
    return (Note(objects=(Ref.named(name),)) for name in names if name not in facts.rows)


@unchecked("Services of single pods", "{0}, because each leads to one pod, and clients can use another one.")
def member_service(facts: Facts) -> Iterator[Note]:
    """Such as those of Kafka's brokers."""
    return (Note(objects=(Ref.named(name),)) for name in services_of_members(facts.manifests))


@unchecked("host ports", "The host ports of {0}, which answer only on workers where a pod runs.")
def host_port(facts: Facts) -> Iterator[Note]:
    """Only the ports of HTTP and HTTPS."""
    for workload in workloads_of(facts.manifests):
        if any(port.host_port in PUBLIC_PORTS for each in template_of(workload).spec.containers for port in each.ports):
            yield note_on(workload)
