"""Services.

Source: https://kubernetes.io/docs/reference/kubernetes-api/service-resources/service-v1/ and
pkg/apis/core/v1/defaults.go (SetDefaults_Service), pkg/apis/core/validation/validation.go (ValidateService)
"""

from clusterproof.models.kubernetes.api import Service, ServicePort
from clusterproof.models.kubernetes.api.yaml_nodes import ScalarNode
from clusterproof.models.kubernetes.manifests.containers import PROTOCOLS
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.names import DNS_LABEL, DNS_SUBDOMAIN, SERVICE_NAME, read_labels
from clusterproof.models.kubernetes.manifests.probes import read_port
from clusterproof.models.kubernetes.manifests.rules import refuse_repeats

TYPES = ("ClusterIP", "NodePort", "LoadBalancer", "ExternalName")
NODE_PORTS = range(30000, 32768)
"""The API server's default --service-node-port-range."""


def read_service(top: Fields) -> Service:
    """A Service with its defaults. A missing node port stays None, because the API server would choose one."""
    metadata = read_metadata(top, syntax=DNS_LABEL)
    if not SERVICE_NAME(metadata.name):
        written = top.fields_or_empty("metadata")
        written.require_version("name", "begins with a digit", "RelaxedServiceNameValidation", "a letter first")
    spec = top.required_fields("spec", "write the Service's spec with its ports")
    kind = spec.choice("type", TYPES, "ClusterIP")
    cluster_ip = spec.text("clusterIP", "") or None
    internal_policy = spec.choice("internalTrafficPolicy", ("Cluster", "Local"), "Cluster")
    service = Service(
        metadata=metadata,
        type=kind,
        selector=_read_selector(spec),
        ports=_read_ports(spec, kind),
        cluster_ip=cluster_ip,
        external_name=_read_external_name(spec, kind, cluster_ip),
        publish_not_ready_addresses=spec.boolean("publishNotReadyAddresses", default=False),
        external_traffic_policy=spec.choice("externalTrafficPolicy", ("Cluster", "Local"), "Cluster"),
        internal_traffic_policy="Cluster" if kind == "ExternalName" else internal_policy,
        source=top.source,
    )
    if not service.ports and kind != "ExternalName" and cluster_ip != "None":
        spec.fail("ports", "is missing or empty; write at least one port")
    if cluster_ip == "None" and kind in ("NodePort", "LoadBalancer"):
        spec.fail("clusterIP", f"a headless Service cannot be a {kind}; write type: ClusterIP or remove clusterIP")
    if kind in ("ClusterIP", "ExternalName") and spec.text("externalTrafficPolicy", "") and not spec.has("externalIPs"):
        spec.fail("externalTrafficPolicy", f"means nothing for a {kind} Service; remove it or write type: NodePort")
    spec.close()
    top.close()
    return service


def _read_external_name(spec: Fields, kind: str, cluster_ip: str | None) -> str:
    """The name behind an ExternalName Service, which has no address of its own."""
    name = spec.text("externalName", "")
    if kind != "ExternalName":
        if name:
            spec.note("externalName", "has no effect, because the type is not ExternalName")
        return ""
    if not name:
        spec.fail("externalName", "is missing; write the DNS name that the Service stands for")
    if not DNS_SUBDOMAIN(name.removesuffix(".")):
        spec.fail("externalName", f"{quoted(name)} is not a DNS name; write for example db.example.org")
    if cluster_ip is not None:
        spec.fail("clusterIP", "an ExternalName Service has no address; remove it")
    return name


def _read_selector(spec: Fields) -> dict[str, str] | None:
    """The plain labels. An empty selector selects nothing, like a missing one."""
    selector = spec.fields_or_empty("selector")
    for name in ("matchLabels", "matchExpressions"):
        if selector.has(name) and not isinstance(selector.node.entries[name].node, ScalarNode):
            selector.fail(name, "a Service's selector is plain labels; write them right under selector")
    return read_labels(spec, "selector") or None


def _read_ports(spec: Fields, kind: str) -> tuple[ServicePort, ...]:
    all_fields = spec.items("ports")
    ports = tuple(_read_port(fields, kind) for fields in all_fields)
    pairs = list(zip(all_fields, ports, strict=True))
    for fields, port in pairs:
        if not port.name and len(ports) > 1:
            fields.fail("name", "is missing; write a name for every port, because there are several")
    refuse_repeats(((fields, port.name) for fields, port in pairs), "name")
    refuse_repeats(((fields, f"{port.port}/{port.protocol}") for fields, port in pairs), "port")
    node_ports = ((fields, f"{port.node_port}/{port.protocol}") for fields, port in pairs if port.node_port)
    refuse_repeats(node_ports, "nodePort")
    return ports


def _read_port(fields: Fields, kind: str) -> ServicePort:
    port = fields.required_integer("port", minimum=1, maximum=65535)
    name = DNS_LABEL.optional(fields, "name")
    node_port = fields.integer("nodePort", 0)
    if node_port and kind not in ("NodePort", "LoadBalancer"):
        fields.fail("nodePort", f"may not be given with type: {kind}; remove it or write type: NodePort")
    if node_port and node_port not in NODE_PORTS:
        usual = f"{NODE_PORTS[0]} to {NODE_PORTS[-1]}"
        fields.warn(
            "nodePort", f"is {node_port}, which a cluster with the default range {usual} refuses", may_be_refused=True
        )
    target_port = 0 if fields.integer_or_text("targetPort") in (0, "") else read_port(fields, "targetPort")
    read = ServicePort(
        port=port,
        name=name,
        protocol=fields.choice("protocol", PROTOCOLS, "TCP"),
        target_port=target_port or port,
        node_port=node_port or None,
    )
    fields.close()
    return read
