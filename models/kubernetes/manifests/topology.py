"""The cluster that the manifests are applied to: a kind cluster configuration, or the default.

Source: https://kind.sigs.k8s.io/docs/user/configuration/ and sigs.k8s.io/kind/pkg/apis/config/v1alpha4/types.go
"""

import re
from collections.abc import Mapping, Sequence
from ipaddress import ip_address
from pathlib import Path

from clusterproof.models.kubernetes.api import NodeSpec, PortMapping, Taint, Topology
from clusterproof.models.kubernetes.api.storage import StorageKind
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION, accepted_version
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError, quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.limits import MAX_NODES
from clusterproof.models.kubernetes.manifests.names import LABEL_KEY, LABEL_VALUE
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

API_VERSION = "kind.x-k8s.io/v1alpha4"
DEFAULT_NAME = "kind"
DEFAULT_ALLOCATABLE: Mapping[str, int] = {"cpu": 4000, "memory": 8 * 2**30, "pods": 110}
"""The resources of each node: 4 cores, 8 GiB, and the kubelet's default of 110 pods.

kind gives every node the whole machine, whose size is not in the configuration. The report shows the assumed size, and
node_cpu and node_memory in the scope change it.
"""

PLATFORM_LABELS: Mapping[str, str] = {
    f"{prefix}/{name}": value
    for prefix in ("kubernetes.io", "beta.kubernetes.io")
    for name, value in (("os", "linux"), ("arch", "amd64"))
}
"""The kubelet's own labels, on an amd64 machine. Source: pkg/kubelet/kubelet_node_status.go (initialNode)"""

NODE_DISK: StorageKind = "local disk"
NETWORK_DISK: StorageKind = "network disk"
"""The default StorageClass of kind creates folders on the node of the pod; those of providers create disks.

Source: sigs.k8s.io/kind/pkg/build/nodeimage/const_storage.go
"""

CONTROL_PLANE = "control-plane"
WORKER = "worker"
CONTROL_PLANE_TAINT = Taint(key="node-role.kubernetes.io/control-plane", effect="NoSchedule")

_CLUSTER_NOT_MODELLED = (
    "containerdConfigPatches",
    "containerdConfigPatchesJSON6902",
    "featureGates",
    "kubeadmConfigPatches",
    "kubeadmConfigPatchesJSON6902",
    "networking",
    "runtimeConfig",
)
_NODE_NOT_MODELLED = ("extraMounts", "kubeadmConfigPatches", "kubeadmConfigPatchesJSON6902")
_MAX_NAME_LENGTH = 200  # node names are longer, and end at 253
_MAX_IMAGE_LENGTH = 300  # longer ones would take long to match, and contain no version
_CLUSTER_NAME = re.compile(r"[a-z0-9.-]+", re.ASCII)
_IMAGE_VERSION = re.compile(r"[^@]*:(v?\d+\.\d+(?:[.+-][^@]*)?)(?:@.*)?", re.ASCII)


def load_topology(path: str | Path | None) -> Topology:
    """The cluster of a kind configuration; default: a control-plane node and two workers.

    Raises ManifestError, like `load_manifests`.
    """
    if path is None:
        return default_topology()
    file = str(Path(path))
    documents = parse_documents(read_text(Path(path)), file, unique_keys=True)
    if len(documents) != 1:
        line = documents[1].line if documents else 1
        message = f"must hold one kind cluster configuration, not {len(documents)} documents; remove the others"
        raise ManifestError(file, line, "document", message)
    return _read_cluster(Fields.of(documents[0], "", Document(file, "Cluster", strict=True)))


def default_topology() -> Topology:
    """The default cluster, with the nodes kind-control-plane, kind-worker and kind-worker2."""
    roles = (CONTROL_PLANE, WORKER, WORKER)
    nodes = _name_nodes(DEFAULT_NAME, roles, ({}, {}, {}))
    return Topology(name=DEFAULT_NAME, nodes=nodes, default_storage=(NODE_DISK, NETWORK_DISK))


def _read_cluster(top: Fields) -> Topology:
    kind = top.required_text("kind", "write kind: Cluster")
    api_version = top.required_text("apiVersion", f"write apiVersion: {API_VERSION}")
    if kind != "Cluster":
        top.fail("kind", f"is {quoted(kind)}; write kind: Cluster")
    if api_version != API_VERSION:
        top.fail("apiVersion", f"is {quoted(api_version)}; write apiVersion: {API_VERSION}")
    name = top.text("name", "") or DEFAULT_NAME
    if not _CLUSTER_NAME.fullmatch(name) or len(name) > _MAX_NAME_LENGTH:
        advice = f"write at most {_MAX_NAME_LENGTH} lower-case letters, digits, - and ."
        top.fail("name", f"{quoted(name)} is not a cluster name; {advice}")
    all_fields = top.items("nodes")
    if len(all_fields) > MAX_NODES:
        top.fail("nodes", f"has {len(all_fields)} nodes, and at most {MAX_NODES} can be checked; write fewer")
    roles = tuple(fields.choice("role", (CONTROL_PLANE, WORKER), CONTROL_PLANE) for fields in all_fields)
    if all_fields and CONTROL_PLANE not in roles:
        top.fail("nodes", "has no control-plane node; write - role: control-plane")
    labels = tuple(_read_labels(fields) for fields in all_fields)
    nodes = _name_nodes(name, roles or (CONTROL_PLANE,), labels or ({},))
    port_mappings = tuple(
        mapping
        for fields, node in zip(all_fields, nodes, strict=False)
        for mapping in _read_port_mappings(fields, node.name)
    )
    version = _read_version(all_fields)
    for fields in all_fields:
        fields.close(_NODE_NOT_MODELLED)
    top.close(_CLUSTER_NOT_MODELLED)
    return Topology(
        name=name,
        nodes=nodes,
        default_storage=(NODE_DISK,),
        port_mappings=port_mappings,
        not_modelled=tuple(top.document.notes()),
    ).with_release(version)


def _name_nodes(cluster: str, roles: tuple[str, ...], labels: tuple[dict[str, str], ...]) -> tuple[NodeSpec, ...]:
    """The nodes with the names that kind gives them: kind-worker, kind-worker2 and so on.

    The control plane is tainted unless it is the only node.
    Source: sigs.k8s.io/kind/pkg/cluster/internal/providers/common (MakeNodeNamer), create/actions/kubeadminit
    """
    counts = {CONTROL_PLANE: 0, WORKER: 0}
    taints = (CONTROL_PLANE_TAINT,) if len(roles) > 1 else ()
    nodes = []
    for role, extra_labels in zip(roles, labels, strict=True):
        counts[role] += 1
        name = f"{cluster}-{role}{counts[role] if counts[role] > 1 else ''}"
        own_labels = {HOSTNAME: name, **PLATFORM_LABELS}
        if role == CONTROL_PLANE:
            own_labels[CONTROL_PLANE_TAINT.key] = ""
        nodes.append(
            NodeSpec(
                name=name,
                role=role,
                labels={**own_labels, **extra_labels},
                taints=taints if role == CONTROL_PLANE else (),
                allocatable=dict(DEFAULT_ALLOCATABLE),
            )
        )
    return tuple(nodes)


def _read_labels(node: Fields) -> dict[str, str]:
    return {
        LABEL_KEY.check(node, "labels", key): LABEL_VALUE.check(node, "labels", value)
        for key, value in node.text_map("labels").items()
    }


def _read_port_mappings(node: Fields, name: str) -> tuple[PortMapping, ...]:
    mappings = []
    for fields in node.items("extraPortMappings"):
        protocol = fields.choice("protocol", ("TCP", "UDP", "SCTP", "tcp", "udp", "sctp"), "TCP")
        mappings.append(
            PortMapping(
                node=name,
                container_port=fields.required_integer("containerPort", minimum=1, maximum=65535),
                host_port=fields.integer("hostPort", 0, minimum=-1, maximum=65535),
                listen_address=_read_listen_address(fields),
                protocol=protocol.upper(),
            )
        )
        fields.close()
    return tuple(mappings)


def _read_listen_address(fields: Fields) -> str:
    address = fields.text("listenAddress", "") or "0.0.0.0"  # noqa: S104
    try:
        return str(ip_address(address))
    except ValueError:
        fields.fail("listenAddress", f"{quoted(address)} is not an address; write for example 127.0.0.1")


def _read_version(nodes: tuple[Fields, ...]) -> str:
    """The version of the node images, which must agree. An image may have no version."""
    version = None
    for fields in nodes:
        image = fields.text("image", "")
        match = _IMAGE_VERSION.fullmatch(image) if len(image) <= _MAX_IMAGE_LENGTH else None
        if match is None:
            continue
        try:
            found = accepted_version(match[1])
        except ValueError as error:
            fields.fail("image", str(error))
        if version not in (None, found):
            fields.fail("image", f"is Kubernetes {found} and another node's is {version}; write one version")
        version = found
    return version or DEFAULT_VERSION


def node_size(nodes: Sequence[NodeSpec]) -> str:
    """The resources of each node in words: `4 cores and 8 GiB`; `2 to 4 cores` if nodes differ."""
    sizes = []
    for name, size, singular, plural in (("cpu", 1000, "core", "cores"), ("memory", 2**30, "GiB", "GiB")):
        found = sorted({node.allocatable[name] for node in nodes if name in node.allocatable})
        if found:
            amounts = dict.fromkeys(f"{round(amount / size, 1):g}" for amount in (found[0], found[-1]))
            sizes.append(f"{' to '.join(amounts)} {singular if [*amounts] == ['1'] else plural}")
    return " and ".join(sizes)
