"""Parameters of a cluster in the scope: the numbers of workers and zones, and some fields of the manifests.

`--set workers=3`, `--set deployment/web.replicas=4`; `clusterproof explore` also takes ranges such as `2..4`.
"""

import re
from typing import Any

import attrs

from clusterproof.checker.request.errors import UsageError, unknown
from clusterproof.checker.request.hidden_fields import parts_of_key
from clusterproof.checker.request.object_names import name_among
from clusterproof.checker.request.request import Request, is_number
from clusterproof.checker.request.startup import startup_seconds
from clusterproof.models.kubernetes.api import Manifests, NodeSpec, Topology
from clusterproof.models.kubernetes.api.pods import MemoryUse
from clusterproof.models.kubernetes.api.quantity import resource_amount
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.setup.workloads import FIELDS, with_pod_spec
from clusterproof.wording import counted

SIZES = {"node_cpu": "cpu", "node_memory": "memory"}
"""The settings for the resources of each node."""
MAX_WORKERS = 5000
MAX_REPLICAS = 1000
_KINDS = {kind.lower(): name for name, kind in (FIELDS | {"pod_disruption_budgets": "PodDisruptionBudget"}).items()}
"""The fields of Manifests, by the kinds that have parameters."""
_OF_PODS = ("startup", "memory")
"""The parameters of every kind with pods: the seconds until a container listens, and the memory that a pod uses."""
PARAMETERS = {
    "deployment": ("replicas", "maxSurge", "maxUnavailable", "minReadySeconds", *_OF_PODS),
    "replicaset": ("replicas", "minReadySeconds", *_OF_PODS),
    "statefulset": ("replicas", "partition", "maxUnavailable", "minReadySeconds", *_OF_PODS),
    "daemonset": ("maxSurge", "maxUnavailable", "minReadySeconds", *_OF_PODS),
    "poddisruptionbudget": ("minAvailable", "maxUnavailable"),
    "pod": _OF_PODS,
}
"""What can be set for each kind. The model has the fields of manifests in snake case."""

_PERCENT = re.compile(r"[0-9]{1,3}%", re.ASCII)


def with_parameters(applied: list[Manifests], request: Request) -> list[Manifests]:
    """Set the parameters in each of the manifests that has their object. Raises UsageError for unknown ones."""
    for key, text in request.settings.items():
        if "/" in key:
            applied = _with_parameter(applied, request, key, text)
    return applied


def _with_parameter(applied: list[Manifests], request: Request, key: str, text: str) -> list[Manifests]:
    place = request.place_of_setting(key)
    kind, name, field = parts_of_key(key)
    if kind not in PARAMETERS:
        raise unknown("kind with parameters", key.partition("/")[0], PARAMETERS, place)
    if field not in PARAMETERS[kind]:
        raise unknown(f"parameter of a {kind}", field, PARAMETERS[kind], place)
    names = dict.fromkeys(_qualified(each) for manifests in applied for each in getattr(manifests, _KINDS[kind]))
    name = name_among(kind, name, names, place)

    def changed(manifests: Manifests) -> Manifests:
        objects: Any = tuple(
            _with_field(each, kind, field, text, place) if _qualified(each) == name else each
            for each in getattr(manifests, _KINDS[kind])
        )
        return attrs.evolve(manifests, **{_KINDS[kind]: objects})

    return [*map(changed, applied)]


def _with_field(each: Any, kind: str, field: str, text: str, place: str) -> Any:
    """Set one field of an object, or a parameter of its pods."""
    if field == "startup":
        return with_pod_spec(each, startup_seconds=startup_seconds(text, place))
    if field == "memory":
        return with_pod_spec(each, memory_use=MemoryUse(anywhere=_amount("memory", text, place)))
    changed: dict[str, int | str | None] = {re.sub("([A-Z])", r"_\1", field).lower(): _value(field, text, place)}
    if kind == "poddisruptionbudget":  # one of the two is set, never both
        changed = {"min_available": None, "max_unavailable": None, **changed}
    return attrs.evolve(each, **changed)


def _amount(resource: str, text: str, place: str) -> int:
    try:
        return resource_amount(resource, text)
    except ValueError as error:
        raise UsageError.at(place, f"{text!r} {error}") from None


def _qualified(each: Any) -> str:

    return qualified(each.metadata.namespace, each.metadata.name)


def _value(field: str, text: str, place: str) -> int | str:
    if _PERCENT.fullmatch(text) and field not in ("replicas", "partition", "minReadySeconds"):
        return text
    if not is_number(text) or int(text) > MAX_REPLICAS:
        raise UsageError.at(place, f"invalid {field} {text!r}; use a number up to {MAX_REPLICAS}")
    return int(text)


def with_workers(topology: Topology, request: Request) -> Topology:
    """The topology with the number of workers in the setting `workers`: the first ones, or copies of the last one."""
    if "workers" not in request.settings:
        return topology
    wanted = _count(request, "workers")
    workers = [node for node in topology.nodes if node.role == "worker"]
    if not workers:
        raise UsageError.at(
            request.place_of_setting("workers"), "the cluster has no workers, so their number cannot change"
        )
    others = [node for node in topology.nodes if node.role != "worker"]
    copies = [copy_of_node(workers[-1], worker_name(topology, n)) for n in range(len(workers) + 1, wanted + 1)]
    kept = [*workers[:wanted], *copies]
    names = {node.name for node in (*others, *kept)}
    mappings = tuple(mapping for mapping in topology.port_mappings if mapping.node in names)
    return attrs.evolve(topology, nodes=(*others, *kept), port_mappings=mappings)


def with_node_size(topology: Topology, request: Request) -> Topology:
    """The topology with the `node_cpu` and `node_memory` of the settings for every node."""
    given = (key for key in SIZES if key in request.settings)
    size = {SIZES[key]: _amount(SIZES[key], request.settings[key], request.place_of_setting(key)) for key in given}
    nodes = (attrs.evolve(node, allocatable={**node.allocatable, **size}) for node in topology.nodes)
    return attrs.evolve(topology, nodes=tuple(nodes))


def with_zones(topology: Topology, request: Request) -> Topology:
    """The topology with its workers spread evenly over the zones in the setting `zones`."""
    text = request.settings.get("zones")
    if text is None:
        return topology
    zones = _count(request, "zones")
    place = request.place("scope", "zones") or f"--zones {text}"
    workers = [node for node in topology.nodes if node.role == "worker"]
    if any(ZONE in node.labels for node in workers):
        raise UsageError.at(place, "the nodes already have zones; leave it out")
    if zones > len(workers):
        present = counted(len(workers), "worker")
        raise UsageError.at(place, f"the cluster has {present}; write at most {len(workers)}")
    zone_of = {node.name: f"zone-{number % zones + 1}" for number, node in enumerate(workers)}
    nodes = tuple(
        attrs.evolve(node, labels={**node.labels, ZONE: zone_of[node.name]}) if node.name in zone_of else node
        for node in topology.nodes
    )
    return attrs.evolve(topology, nodes=nodes)


def _count(request: Request, key: str) -> int:
    text = request.settings[key]
    if not is_number(text) or not 1 <= int(text) <= MAX_WORKERS:
        raise UsageError.at(request.place_of_setting(key), f"invalid number of {key} {text!r}; use 1 to {MAX_WORKERS}")
    return int(text)


def worker_name(topology: Topology, number: int) -> str:
    """The name of a further worker. The first one of kind has no number."""
    return f"worker-{number}" if topology.is_managed else f"{topology.name}-worker{number if number > 1 else ''}"


def copy_of_node(node: NodeSpec, name: str) -> NodeSpec:
    """An equal node with another name."""
    return attrs.evolve(node, name=name, labels={**node.labels, HOSTNAME: name})
