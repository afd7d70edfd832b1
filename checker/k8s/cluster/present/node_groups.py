"""What the input shows of the Cluster Autoscaler: whether it runs, and the node groups that it scales."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.status import ClusterStatus, Identity
from clusterproof.models.kubernetes.manifests.inventory import AUTOSCALER_STATUS
from clusterproof.models.kubernetes.manifests.masking.known_words import NODE_GROUP
from clusterproof.models.kubernetes.setup.workloads import identity_of

_WORKLOAD = re.compile(r"(.*-)?cluster-autoscaler(-default)?")
_PROGRAM = re.compile(r"(\S*/)?cluster-autoscaler(-amd64|-arm64)?([:@\s]|$)")
"""The beginning of its image, or of its command."""
_CANNOT_GROW = re.compile(r"(status|Health|ScaleUp): +(Unhealthy|Backoff)\b")
"""The states in which it skips a group, such as after the cloud has refused a machine."""


class NodeGroup(NamedTuple):
    """Equal machines of a cloud, under the cloud's name for them."""

    name: str
    maximum: int
    size: int | None = None
    """The machines that the cloud has been asked for; None if that is unknown."""


class ClusterAutoscaler(NamedTuple):
    """The settings of a Cluster Autoscaler."""

    groups: Sequence[NodeGroup] | None
    """None if the input does not list them."""
    totals: Mapping[str, int]
    """The most nodes, CPU and memory of the whole cluster, as far as they are limited."""
    workloads: frozenset[Identity]
    """Those that run it."""


def cluster_autoscaler(manifests: api.Manifests, status: ClusterStatus) -> ClusterAutoscaler | None:
    """The Cluster Autoscaler; None if there is none, or if it is down."""
    own = [each for each in manifests.deployments if any(map(_is_the_program, each.template.spec.containers))]
    known, names = {*map(identity_of, manifests.deployments)}, {*map(identity_of, own)}
    # The status of a pod has no image, so the name has to do if its Deployment was not read.
    names |= {e.workload for e in status.pods if e.workload not in known and _WORKLOAD.fullmatch(e.workload[2])}
    pods = [each for each in status.pods if each.workload in names]
    if pods:
        runs = any(each.is_active and each.is_ready for each in pods)
    elif own:
        runs = any(each.replicas for each in own)
    else:
        runs = any((kind, name) == ("ConfigMap", AUTOSCALER_STATUS) for kind, _, name in status.inventory.objects)
    if not runs:
        return None
    flags = " ".join(container.command_line for each in own for container in each.template.spec.containers)
    reports = (each for each in manifests.config_maps if each.metadata.name == AUTOSCALER_STATUS)
    report = "".join(each.data.get("status", "") for each in reports)
    groups = [*_reported_groups(report)] if "autoscaler" in report.lower() else [*_named_groups(flags)] or None
    return ClusterAutoscaler(groups, _totals(flags), frozenset(names))


def _totals(flags: str) -> dict[str, int]:
    totals = {
        "nodes": _number_after("--max-nodes-total", flags),
        "cpu": _number_after(r"--cores-total[= ]\d+", flags) * 1000,
        "memory": _number_after(r"--memory-total[= ]\d+", flags) * 2**30,
    }
    return {resource: amount for resource, amount in totals.items() if amount}


def members_of(group: NodeGroup, pools: Mapping[str, Sequence[str]]) -> Sequence[str]:
    """The nodes of a group. Either their names begin with its name, or its name contains that of their pool."""
    name = group.name.rpartition("/")[2].removesuffix("-grp")
    # Azure appends six characters. The others append a hyphen and one word.
    pattern = re.compile(re.escape(name) + r"(-[^-]+|[0-9a-z]{6})")
    named = [node for nodes in pools.values() for node in nodes if pattern.fullmatch(node)]
    if named or group.name.endswith(("-grp", "-vmss")):
        return named
    # EKS and eksctl surround the name of the pool, and kOps appends that of the cluster.
    inside = re.fullmatch(r"eks-(.+?)(?:-[0-9a-f]{4,12}){5}|eksctl-.+?-nodegroup-(.+)-NodeGroup-.+|([^.]+).*", name)
    return pools.get("".join(inside.groups("")), ()) if inside else ()


def _is_the_program(container: api.Container) -> bool:
    return bool(_PROGRAM.match(container.image) or _PROGRAM.match(container.command_line))


def _named_groups(flags: str) -> Iterator[NodeGroup]:
    for maximum, name in NODE_GROUP.findall(flags):
        yield NodeGroup(name.rpartition(":")[2], int(maximum))


def _reported_groups(report: str) -> Iterator[NodeGroup]:
    """The report is YAML since 1.30, with its keys in any order. Before, it was a text with the name first."""
    for text in re.split(r"(?m)^ *(?:- |(?=Name: ))", report)[1:]:
        if name := re.search(r"""(?m)^ *[Nn]ame: +["']?([^\s"']+)""", text):
            maximum = 0 if _CANNOT_GROW.search(text) else _number_after("maxSize", text)
            yield NodeGroup(name[1], maximum, _number_after("cloudProviderTarget", text))


def _number_after(key: str, text: str) -> int:
    found = re.search(key + r"[=: ]+(\d{1,9})", text)
    return int(found[1]) if found else 0
