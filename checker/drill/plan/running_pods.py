"""Completes the manifests of a running cluster with what only its pods show, before applications are planned."""

from collections.abc import Iterable, Sequence
from typing import Any, TypeVar

import attrs

from clusterproof.checker.inputs.clusters.dumped_pods import pods_by_workload
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.api.status import Identity, PodStatus
from clusterproof.models.kubernetes.decisions.statefulset import identity_labels
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    identity_of,
    template_of,
    with_each_workload,
    with_template,
    workloads_of,
)

NOT_REPLACED_ELSEWHERE = ("DaemonSet", "Job", "Node", "Pod")
"""The owners whose pods need no stand-in: a drain leaves them, or they end, or nothing replaces them."""

Item = TypeVar("Item")


def shared(groups: Iterable[Iterable[Item]]) -> list[Item]:
    """The items that all groups have; none without a group."""
    lists = [[*each] for each in groups]
    return [item for first in lists[:1] for item in first if all(item in each for each in lists)]


def with_injections(manifests: api.Manifests) -> api.Manifests:
    """Add to each template the labels and ports that all its ready pods have, and that a Service or a budget asks for.

    A webhook or an operator has added them, and is assumed to do so again.
    """
    pods = pods_by_workload([*workloads_of(manifests)], manifests)
    selectors = [each.selector or {} for each in manifests.services]
    selectors += [each.selector.match_labels for each in manifests.pod_disruption_budgets if each.selector]
    keys = {key for each in selectors for key in each} - identity_labels("", 0).keys()
    targets = {port.target_port or port.port for each in manifests.services for port in each.ports}

    def changed(workload: Workload) -> Workload:
        template, ready = template_of(workload), [each for each in pods.get(full_name(workload), ()) if each.is_ready]
        labels = {key: value for key, value in shared(each.labels.items() for each in ready) if key in keys}
        first, *others = containers = template.spec.containers
        known = {port.container_port for each in (*containers, *template.spec.init_containers) for port in each.ports}
        new = (each for each in shared(pod.ports for pod in ready) if each.container_port not in known)
        ports = (each for each in new if each.name in targets or (known and each.container_port in targets))
        spec = attrs.evolve(template.spec, containers=(attrs.evolve(first, ports=(*first.ports, *ports)), *others))
        return with_template(workload, attrs.evolve(template, labels={**labels, **template.labels}, spec=spec))

    return with_each_workload(manifests, changed) if pods else manifests


def with_fixed_outsiders(manifests: api.Manifests) -> api.Manifests:
    """Leave only the room that they take of the pods in the namespaces that `--live` has not read.

    A drill never moves them: their workloads, Jobs and budgets are unknown, and so are most of their labels.
    """
    status, pods = manifests.status, list[PodStatus]()
    if not (status.inventory.is_recorded and status.inventory.has_listed("Pod")):
        return manifests
    for pod in status.pods:
        if status.inventory.is_complete("Pod", pod.namespace):
            pods.append(pod)
        elif pod.node:
            pods.append(attrs.evolve(pod, workload=("Pod", pod.namespace, pod.name), controller=None, labels={}))
    return attrs.evolve(manifests, status=attrs.evolve(status, pods=tuple(pods)))


def with_stand_ins(manifests: api.Manifests, namespace: str) -> api.Manifests:
    """Add a workload for each owner of pods that is not among the manifests. namespace: empty for all."""
    status, listed = manifests.status, pods_by_workload([*workloads_of(manifests)], manifests)
    known, owned = {pod.workload for pods in listed.values() for pod in pods}, dict[Identity, list[PodStatus]]()
    for pod in status.pods:
        is_replaced = pod.is_active and pod.runs_permanently and pod.workload[0] not in NOT_REPLACED_ELSEWHERE
        if is_replaced and pod.workload not in known and namespace in ("", pod.namespace):
            owned.setdefault(pod.workload, []).append(pod)
    found = {owner: _stand_in(owner, pods) for owner, pods in owned.items()}
    made = {
        identity_of(each): Maker(api_version="", kind=owner[0], metadata=each.metadata, is_unknown=True)
        for owner, each in found.items()
    }
    pods = (attrs.evolve(e, workload=identity_of(found[e.workload])) if e.workload in found else e for e in status.pods)
    named = {(kind, name) for kind, _, name in found}  # an omission may have the API group after the kind
    # A workload that is in the dump, but cannot be read, stays an error.
    omitted = (e for e in manifests.omitted if e.is_placed or (e.kind.partition(".")[0], e.name) not in named)
    return attrs.evolve(
        manifests,
        replica_sets=(*manifests.replica_sets, *(each for each in found.values() if isinstance(each, api.ReplicaSet))),
        stateful_sets=(*manifests.stateful_sets, *(e for e in found.values() if isinstance(e, api.StatefulSet))),
        made={**manifests.made, **made},
        omitted=tuple(omitted),
        status=attrs.evolve(status, pods=tuple(pods)),
    )


def _stand_in(owner: Identity, pods: Sequence[PodStatus]) -> Workload:
    """A workload that makes pods like these. Where they may go is unknown, and so is how fast their owner acts."""
    (kind, namespace, name), first = owner, pods[0]
    labels = dict(shared(each.labels.items() for each in pods))
    probe = api.Probe(handler="exec") if first.has_readiness_probe else None
    container = api.Container(name=name, requests=first.requests, ports=first.ports, readiness_probe=probe)
    fields: dict[str, Any] = {
        "metadata": api.ObjectMeta(name=name, namespace=namespace),
        "replicas": len(pods),
        "selector": api.LabelSelector(match_labels=labels),
        "template": api.PodTemplate(labels=labels, spec=api.PodSpec(containers=(container,), priority=first.priority)),
        "source": first.source,
    }
    return api.StatefulSet(**fields) if kind == "StatefulSet" else api.ReplicaSet(**fields)
