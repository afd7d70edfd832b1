"""Decides whether a group must be searched on the nodes of the whole cluster, and not on as few as it needs itself.

One simulated run on those nodes is enough unless they give the group further placements or further pods.
"""

from clusterproof.checker.k8s.cluster.assumed_storage import has_zonal_volume
from clusterproof.checker.k8s.cluster.nodes.assumed_labels import pod_counts, topology_keys_of
from clusterproof.checker.request.inputs import Inputs
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.workloads import workloads_of


def notices_nodes(group: Inputs, whole: api.Topology) -> bool:
    """Whether the whole cluster has more of something that a group can tell apart. group: on its own nodes."""
    return any(_domains(whole, key) > _domains(group.topology, key) for key in noticed_keys(group, whole))


def counts_daemon_pods(manifests: api.Manifests) -> bool:
    """Whether each further node adds a pod that a quota, a spread or a budget counts."""
    limited = {each.metadata.namespace for each in manifests.resource_quotas if each.hard or each.other_resources}
    specs = [spec for spec, _ in pod_counts(manifests)]
    selectors = [each.label_selector for spec in specs for each in hard_constraints(spec)]
    if len(specs) > len(manifests.daemon_sets):  # a drain asks no budget about the pods of a DaemonSet themselves
        selectors += (each.selector for each in manifests.pod_disruption_budgets)
    return any(
        each.metadata.namespace in limited or any(matches(selector, each.template.labels) for selector in selectors)
        for each in manifests.daemon_sets
    )


def noticed_keys(group: Inputs, whole: api.Topology) -> set[str]:
    """The labels of nodes whose number of values matters to a group.

    A further worker only adds a place, so rules on host names do not count. But it adds a pod to a DaemonSet.
    """
    manifests = group.applied[0]
    keys = {key for spec, _ in pod_counts(manifests) for key in topology_keys_of(spec)} - {HOSTNAME}
    if counts_daemon_pods(manifests):
        keys.add(HOSTNAME)
    if any(has_zonal_volume(each, manifests, whole) for each in workloads_of(manifests)):
        keys.add(ZONE)
    return keys


def _domains(topology: api.Topology, key: str) -> int:
    return len({node.labels[key] for node in topology.nodes if key in node.labels})
