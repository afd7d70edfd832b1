"""Finds the running pods whose scheduling rules are not those of their successors.

The model makes old and new pods from one template, and places them by its rules.
"""

from collections.abc import Iterator, Sequence
from itertools import islice

import attrs

from clusterproof.checker.k8s.cluster.present.snapshot import LivePod, Snapshot
from clusterproof.checker.k8s.cluster.present.stand_ins import name_in_the_cluster
from clusterproof.checker.k8s.cluster.present.successors import (
    certain_tolerations,
    rules_about_pods,
    with_general_rules,
)
from clusterproof.checker.k8s.cluster.workload_index import placed_pod
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.daemonset import add_or_update_daemon_pod_tolerations
from clusterproof.models.kubernetes.decisions.scheduler import is_constrained_by, node_rules, passes_node_filters
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import inter_pod_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import node_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import node_ports
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import pod_topology_spread
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of

_FILTERS = (node_affinity, node_ports, pod_topology_spread, inter_pod_affinity)
"""The filters that a further rule can make refuse a node."""


def rule_contradictions(cluster: Snapshot) -> Iterator[Contradiction]:
    """One for each such workload. Its pods may also keep the pods of other workloads away."""
    placed = [each for each in cluster.all_pods() if each.status.is_active and each.status.node]
    pods = grouped((str(each.workload), each) for each in placed)
    workloads = [*workloads_of(with_admitted_pods(cluster.manifests))]
    for workload in workloads:
        name = full_name(workload)
        differences = ((each, _difference(cluster, each, workload, placed)) for each in pods.get(name, ()))
        for pod, difference in islice((each for each in differences if each[1]), 1):
            others = (full_name(each) for each in workloads if is_constrained_by(placed_pod(each), pod.placed))
            about = name_in_the_cluster(workload, cluster.manifests)
            text = (
                f"The pod {pod.status.name} of {about} {difference}. "
                "This check does not cover pods that the scheduler would place differently today."
            )
            concerned = tuple(dict.fromkeys((name, *others)))
            yield Contradiction(codes=("rollout-now",), about=about, text=text, workloads=concerned)


def _difference(cluster: Snapshot, pod: LivePod, workload: Workload, placed: Sequence[LivePod]) -> str:
    """How a pod differs from its successor; empty if that changes nothing on these nodes."""
    old, new = with_general_rules(pod.status), template_of(workload).spec
    real, nodes = cluster.present.workloads[full_name(workload)], cluster.topology.nodes
    old_rules, new_rules = rules_about_pods(old), rules_about_pods(new)
    if any(each not in new_rules for each in old_rules):
        return "has an affinity, a spread constraint or a hostPort that its template lacks"
    confined = attrs.evolve(new, node_selector=old.node_selector)
    if not isinstance(workload, api.DaemonSet):
        confined = attrs.evolve(confined, required_node_affinity=old.required_node_affinity)
    if _allows_more(new, confined, nodes):
        return "is limited to fewer nodes than its template"
    if not real.is_unchanged:
        certain = attrs.evolve(new, tolerations=certain_tolerations(real.spec, new))
        if isinstance(workload, api.DaemonSet):
            certain = add_or_update_daemon_pod_tolerations(certain)
        if _allows_more(new, certain, nodes):
            return "tolerates a taint that its template does not tolerate"
    if isinstance(workload, api.DaemonSet) and nodes:  # without any node, the model would want no pod of it
        rules = node_rules(add_or_update_daemon_pod_tolerations(new))
        if not any(passes_node_filters(rules, each) for each in nodes):
            return "would get no successor on any node"
    has_new_rules = confined != new or any(each not in old_rules for each in new_rules)
    if has_new_rules and not _may_take_its_place(pod, new, nodes, placed):
        return "runs where its template does not allow it"
    return ""


def _allows_more(spec: api.PodSpec, other: api.PodSpec, nodes: Sequence[api.NodeSpec]) -> bool:
    own, others = node_rules(spec), node_rules(other)
    return own != others and any(passes_node_filters(own, e) and not passes_node_filters(others, e) for e in nodes)


def _may_take_its_place(
    pod: LivePod, successor: api.PodSpec, nodes: Sequence[api.NodeSpec], placed: Sequence[LivePod]
) -> bool:
    """Whether the scheduler could have made this placement from the new template."""
    others = grouped((each.placed.node, each.placed) for each in placed if each is not pod)
    infos = {each.name: NodeInfo(spec=each, pods=tuple(others.get(each.name, ()))) for each in nodes}
    home, new = infos.get(pod.placed.node), attrs.evolve(pod.placed, spec=successor, node="")
    return home is None or not any(each(new, home, [*infos.values()]) for each in _FILTERS)
