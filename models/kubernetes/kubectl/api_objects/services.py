"""Services."""

from collections.abc import Iterator, Sequence
from typing import Any

from clusterproof.models.kubernetes.api import Service, ServicePort
from clusterproof.models.kubernetes.kubectl.api_objects.addresses import cluster_ips
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import stored_metadata, typed
from clusterproof.models.kubernetes.state.objects import existing

REACHED_FROM_OUTSIDE = ("NodePort", "LoadBalancer")


def services(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every Service."""
    c = instant.cluster
    for s in existing(c, "Service"):
        yield typed(
            "Service",
            metadata=stored_metadata(instant, "Service", s),
            spec=service_spec(c.scope.services[s], cluster_ips(c, s)),
            status={"loadBalancer": {}},
        )


def service_spec(manifest: Service, addresses: Sequence[str]) -> dict[str, Any]:
    """The spec of a Service with its defaults. Source: pkg/apis/core/v1/defaults.go (SetDefaults_Service)"""
    outside = manifest.type in REACHED_FROM_OUTSIDE
    return given(
        type=manifest.type,
        clusterIP=addresses[0] if addresses else None,
        clusterIPs=list(addresses),
        externalName=manifest.external_name,
        selector=dict(manifest.selector or {}),
        ports=[_port(port) for port in manifest.ports],
        publishNotReadyAddresses=manifest.publish_not_ready_addresses or None,
        externalTrafficPolicy=manifest.external_traffic_policy if outside else None,
        internalTrafficPolicy=manifest.internal_traffic_policy if manifest.type != "ExternalName" else None,
    )


def _port(port: ServicePort) -> dict[str, Any]:
    return given(
        name=port.name, port=port.port, protocol=port.protocol, targetPort=port.target_port, nodePort=port.node_port
    )
