"""NetworkPolicies as plain frozen values. Source: k8s.io/api/networking/v1/types.go"""

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import LabelSelector, ObjectMeta, Source


@frozen(kw_only=True)
class PolicyPeer:
    """An item of `from` or `to`."""

    pods: LabelSelector | None = None
    """None for all pods."""
    namespaces: LabelSelector | None = None
    """None for the namespace of the policy."""
    is_ip_block: bool = False


@frozen(kw_only=True)
class PolicyPort:
    """An item of `ports`."""

    protocol: str = "TCP"
    port: int | str | None = None
    """A number, the name of a container port, or None for all ports."""
    end_port: int | None = None


@frozen(kw_only=True)
class PolicyRule:
    """An item of `ingress` or `egress`. Without peers it allows all peers, and without ports all ports."""

    peers: tuple[PolicyPeer, ...] = ()
    ports: tuple[PolicyPort, ...] = ()


@frozen(kw_only=True)
class NetworkPolicy:
    """A NetworkPolicy after defaulting."""

    metadata: ObjectMeta
    pods: LabelSelector
    ingress: tuple[PolicyRule, ...] | None
    """None if the policy does not restrict this direction."""
    egress: tuple[PolicyRule, ...] | None
    source: Source
