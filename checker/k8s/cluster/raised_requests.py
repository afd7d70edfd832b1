"""Gives the pods of a dump the size that they have once the manifests are applied.

A manifest that raises a request replaces every pod of its workload, so the pods that an event spares grow, too.

A pod with a claim, or of a DaemonSet, is `unanswered` if it outgrows its node. The old size still counts for `drill
--drain`, and outside the namespace of `-n`.
"""

from collections import Counter
from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.cluster.dumped_pods import DumpedPods, unhealthy_nodes, with_dumped_state
from clusterproof.checker.k8s.cluster.facts.scalers import vertical_autoscalers
from clusterproof.checker.k8s.cluster.present.record import Present
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions.scheduling.filling import fits
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import capacity_of
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.workloads import full_name, identity_of, template_of, workloads_of


def with_raised_requests(
    dumped: DumpedPods, manifests: api.Manifests, topology: api.Topology, present: Present
) -> DumpedPods:
    """A pod grows on its node if that has room. Otherwise it leaves the dump, and is placed like a further replica."""
    sizes = dict(_written_sizes(manifests, present))
    raised = [
        (name, pod, more)
        for name, size in sizes.items()
        for pod in dumped.of_workload.get(name, ())
        if (more := size - Counter(pod.requests))
    ]
    if not raised:
        return dumped
    lasting = (pod for pods in dumped.of_workload.values() for pod in pods if pod.workload[0] != "Job")
    nodes, unhealthy = with_dumped_state(topology, [*dumped.staying, *lasting]).nodes, unhealthy_nodes(topology)
    free = {each.name: capacity_of(each) for each in nodes if each.name not in unhealthy}
    of_workload, outgrown = {name: [*pods] for name, pods in dumped.of_workload.items()}, {}
    raised.sort(key=lambda each: _rank(*each))
    for name, pod, more in (each for each in raised if each[1].node in free):
        own = of_workload[name]
        if fits(more, free[pod.node]):
            free[pod.node] = {resource: amount - more[resource] for resource, amount in free[pod.node].items()}
            own[own.index(pod)] = attrs.evolve(pod, requests=dict(Counter(pod.requests) + more))
        elif pod.spec.claims or pod.workload[0] == "DaemonSet":  # a further replica would lose its tie to this place
            outgrown[name] = pod.node
        else:
            own.remove(pod)
    return attrs.evolve(dumped, of_workload=of_workload, outgrown=outgrown)


def _rank(workload: str, pod: PodStatus, more: Counter[str]) -> tuple[object, ...]:
    """The pods that may be unable to move get the room first, and then those that grow least, in any order of files."""
    return pod.workload[0] != "DaemonSet", not pod.spec.claims, sorted(more.items()), workload, pod.name


def _written_sizes(manifests: api.Manifests, present: Present) -> Iterator[tuple[str, Counter[str]]]:
    """The requests of each workload that is yet to be applied, unless a vertical autoscaler sets them."""
    stored = {Ref.to(each) for each in manifests.written if each.is_stored}
    resized = {
        Ref(str(each.value("spec.targetRef.kind")), str(each.value("spec.targetRef.name")), each.metadata.namespace)
        for each in vertical_autoscalers(manifests)
    }
    kept = stored | resized
    for workload in workloads_of(with_admitted_pods(manifests)):
        name, identity = full_name(workload), identity_of(workload)
        owners = Ref.to(workload), Ref.to(manifests.made.get(identity, workload))
        if kept.isdisjoint(owners) and identity not in manifests.status.workloads:
            spec = present.workloads[name].successor.with_containers(template_of(workload).spec)
            yield name, Counter(pod_requests(spec))
