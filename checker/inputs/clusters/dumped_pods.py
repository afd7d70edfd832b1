"""Puts what a dump shows of nodes and pods into the inputs of a check of events.

A workload of the manifests may have more and larger pods than it says. Any other pod takes room, too: it either stays
on its node, which is then smaller, or it gets a workload that stands in for its controller.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import reduce
from operator import or_

import attrs

from clusterproof.checker.inputs.clusters.stand_ins import StandIn, stand_ins_for
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.api.topology import OtherPod
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import CONTROL_PLANE_REQUESTS
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import room_taken_by, size_with
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    identity_of,
    selector_of,
    template_of,
    with_each_workload,
    with_pod_spec,
    workloads_of,
)


@frozen(kw_only=True, eq=False)
class DumpedPods:
    """The pods of a dump that run or wait for a node. It is empty for manifests alone."""

    of_workload: Mapping[str, Sequence[PodStatus]] = attrs.Factory(dict)
    """Those of the manifests' workloads and of the stand-ins, as far as they are on the nodes or wait for one."""
    stand_ins: Mapping[str, StandIn] = attrs.Factory(dict)
    staying: Sequence[PodStatus] = ()
    """The others, which belong to their nodes."""
    of_unclear_size: frozenset[str] = frozenset()
    """The workloads whose next pod may be smaller than their largest one."""


def pods_by_workload(workloads: Sequence[Workload], manifests: api.Manifests) -> dict[str, list[PodStatus]]:
    """The pods of each workload: by their owners or, for those of Argo Rollouts and operators, by their labels."""
    named = {identity_of(each): full_name(each) for each in workloads}
    made = {name for name, maker in manifests.made.items() if not maker.is_unknown}
    by_labels = [each for each in workloads if isinstance(each, api.Rollout) or identity_of(each) in made]
    found: dict[str, list[PodStatus]] = {}
    for pod in manifests.status.pods:
        name = named.get(pod.workload)
        if name is None and pod.workload[0] != "Job":
            near = (each for each in by_labels if each.metadata.namespace == pod.namespace)
            name = next((full_name(each) for each in near if matches(selector_of(each), pod.labels)), None)
        if name is not None:
            found.setdefault(name, []).append(pod)
    return found


def listed_pods(manifests: api.Manifests, topology: api.Topology) -> list[PodStatus]:
    """The pods among the manifests and in the file of the nodes, each once."""
    return [*{(each.namespace, each.name): each for each in (*topology.status.pods, *manifests.status.pods)}.values()]


def own_and_other_pods(
    manifests: api.Manifests, pods: Sequence[PodStatus], *, only_active: bool = False
) -> tuple[dict[str, list[PodStatus]], list[PodStatus]]:
    """Some pods by the workloads of the manifests, and the rest. only_active: whether only replicas are their own."""
    status = attrs.evolve(manifests.status, pods=tuple(each for each in pods if each.is_active or not only_active))
    own = pods_by_workload([*workloads_of(manifests)], attrs.evolve(manifests, status=status))
    known = {(each.namespace, each.name) for some in own.values() for each in some}
    return own, [each for each in pods if (each.namespace, each.name) not in known]


def dumped_pods(manifests: api.Manifests, topology: api.Topology) -> DumpedPods:
    """The listed pods that take room. One on a node that is not described has no place."""
    nodes = {each.name: each for each in topology.nodes}
    pods = [*_taking_room(listed_pods(manifests, topology), manifests)]
    if not pods:
        return DumpedPods()
    own, rest = own_and_other_pods(manifests, pods)
    jobs = {("Job", each.metadata.namespace, each.metadata.name) for each in manifests.jobs}
    others = [each for each in rest if each.workload not in jobs]
    stand_ins = stand_ins_for([each for each in others if not _stays(each)], map(full_name, workloads_of(manifests)))
    staying = (each for each in others if _stays(each) and each.node in nodes)
    by_workload = {**own, **{name: each.pods for name, each in stand_ins.items()}}
    return DumpedPods(
        of_workload={name: [e for e in some if e.node in nodes or not e.node] for name, some in by_workload.items()},
        stand_ins=stand_ins,
        staying=tuple(staying),
        of_unclear_size=frozenset(
            full_name(each)
            for each in workloads_of(manifests)
            if _may_shrink(each, own.get(full_name(each), ()), manifests)
        ),
    )


def _taking_room(pods: Sequence[PodStatus], manifests: api.Manifests) -> Iterator[PodStatus]:
    """StatefulSets and DaemonSets replace a terminating pod only when it is gone, so it stands for its successor."""
    replicas = {identity_of(each): each.replicas for each in manifests.stateful_sets}
    active = grouped((each.workload, each.node) for each in pods if each.is_active)

    def has_a_successor(pod: PodStatus) -> bool:
        nodes = active.get(pod.workload, [])
        if pod.workload[0] == "StatefulSet":
            return pod.workload not in replicas or len(nodes) < replicas[pod.workload]
        return pod.workload[0] == "DaemonSet" and pod.node not in nodes

    return (each for each in pods if each.is_active or (not each.has_ended and has_a_successor(each)))


def _may_shrink(workload: Workload, pods: Sequence[PodStatus], manifests: api.Manifests) -> bool:
    """Whether its pods differ, or a manifest lowers a request, which a vertical autoscaler may raise again."""
    if any(each.requests != pods[0].requests for each in pods):
        return True
    if not pods or identity_of(workload) in manifests.status.workloads:
        return False
    running = pods[0].resources
    containers = (each for each in template_of(workload).spec.containers if each.name in running)
    return any(own < running[e.name].requests.get(name, 0) for e in containers for name, own in e.requests.items())


def _stays(pod: PodStatus) -> bool:
    """Whether it has a node, and nothing replaces it on another."""
    return bool(pod.node) and (pod.is_mirror or pod.workload[0] in ("DaemonSet", "Node", "Pod"))


def as_dumped(manifests: api.Manifests, dumped: DumpedPods) -> api.Manifests:
    """The manifests whose workloads have as many pods as in the dump, as large as the largest, and with their priority.

    Whatever has scaled a workload, or has injected a sidecar, may do so again.
    """
    if not dumped.of_workload:
        return manifests
    admitted = {full_name(each): template_of(each).spec for each in workloads_of(with_admitted_pods(manifests))}
    classes = {each.metadata.name for each in manifests.priority_classes}

    def changed(workload: Workload) -> Workload:
        spec, pods = admitted[full_name(workload)], dumped.of_workload.get(full_name(workload), ())
        largest = reduce(or_, (Counter(each.requests) for each in pods), Counter[str]())
        if more := largest - Counter(pod_requests(spec)):
            workload = with_pod_spec(workload, overhead=dict(Counter(spec.overhead) + more))
        is_unknown = not spec.priority and spec.priority_class_name not in classes
        alike = (each.spec for each in pods if spec.priority_class_name in ("", each.spec.priority_class_name))
        if is_unknown and (real := next((each for each in alike if each.priority), None)):
            workload = with_pod_spec(workload, priority=real.priority, preemption_policy=real.preemption_policy)
        if isinstance(workload, api.DaemonSet | api.Pod) or identity_of(workload) in manifests.status.workloads:
            return workload
        # A manifest may differ from the real size. A rollout in progress has further pods, but not of one revision.
        revisions = Counter(each.revision for each in pods if each.is_active)
        return attrs.evolve(workload, replicas=max([workload.replicas, *revisions.values()]))

    return with_each_workload(manifests, changed)


def with_stand_ins(manifests: api.Manifests, dumped: DumpedPods) -> api.Manifests:
    """The manifests with a workload for the other pods that move. The pods of Jobs end, so they block nothing."""
    lasting = [each.workload for each in dumped.stand_ins.values() if not each.ends]
    return with_workloads(manifests, lasting)


def with_workloads(manifests: api.Manifests, workloads: Sequence[api.Deployment | api.StatefulSet]) -> api.Manifests:
    """The manifests with further workloads."""
    return attrs.evolve(
        manifests,
        deployments=(*manifests.deployments, *(each for each in workloads if isinstance(each, api.Deployment))),
        stateful_sets=(*manifests.stateful_sets, *(each for each in workloads if isinstance(each, api.StatefulSet))),
    )


def unhealthy_nodes(topology: api.Topology) -> dict[str, tuple[api.Taint, ...]]:
    """The nodes that are NotReady or under pressure, each with the taints that keep new pods away."""
    return {name: each.taints for name, each in topology.status.nodes.items() if each.taints}


def with_dumped_state(topology: api.Topology, dumped: DumpedPods) -> api.Topology:
    """The nodes with the taints of their conditions, and without the room that the staying pods take."""
    taints = unhealthy_nodes(topology)
    nodes = (attrs.evolve(each, taints=(*each.taints, *taints.get(each.name, ()))) for each in topology.nodes)
    control_planes = {each.name for each in topology.nodes if each.role != "worker"}
    static = grouped((each.node, each) for each in dumped.staying if each.is_mirror and each.node in control_planes)
    others = as_other_pods(each for each in dumped.staying if not (each.is_mirror and each.node in control_planes))
    return with_other_pods(attrs.evolve(topology, nodes=tuple(nodes)), [*others, *_beyond_the_usual(static)])


def _beyond_the_usual(static: Mapping[str, Sequence[PodStatus]]) -> Iterator[tuple[str, OtherPod]]:
    """What the static pods of each control-plane node request beyond those for which `capacity_of` allows."""
    for node, pods in static.items():
        total = sum((Counter(each.requests) for each in pods), Counter[str]())
        if more := total - Counter(CONTROL_PLANE_REQUESTS):
            yield node, OtherPod(workload=str(Ref("Node", node)), requests=more, is_static=True)


def as_described(topology: api.Topology) -> api.Topology:
    """The nodes with their whole size again."""
    nodes = (attrs.evolve(each, allocatable=size_with(each, each.other_pods), other_pods=()) for each in topology.nodes)
    return attrs.evolve(topology, nodes=tuple(nodes))


def as_other_pods(pods: Iterable[PodStatus], workload: str = "") -> Iterator[tuple[str, OtherPod]]:
    """Each pod with its node. workload: their name in the model, if they have one."""
    for pod in pods:
        kind, namespace, name = ("Pod", pod.namespace, pod.name) if pod.is_mirror else pod.workload
        owner = workload or str(Ref(kind, name, namespace))
        yield pod.node, OtherPod(workload=owner, requests=pod.requests, is_static=pod.is_mirror)


def with_other_pods(topology: api.Topology, pods: Iterable[tuple[str, OtherPod]]) -> api.Topology:
    """The nodes without the room that some pods take. pods: each with its node."""
    on_node = grouped(pods)

    def smaller(node: api.NodeSpec) -> api.NodeSpec:
        there = on_node.get(node.name, [])
        taken = room_taken_by(there)
        left = {name: max(amount - taken[name], 0) for name, amount in node.allocatable.items()}
        return attrs.evolve(node, allocatable=left, other_pods=(*node.other_pods, *there))

    return attrs.evolve(topology, nodes=tuple(map(smaller, topology.nodes)))
