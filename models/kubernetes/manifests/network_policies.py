"""Reads NetworkPolicies. Source: pkg/apis/networking/v1/defaults.go, pkg/apis/networking/validation/validation.go"""

from collections.abc import Iterable, Iterator

from clusterproof.models.kubernetes.api import LabelSelector
from clusterproof.models.kubernetes.api.network_policies import NetworkPolicy, PolicyPeer, PolicyPort, PolicyRule
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.probes import read_port
from clusterproof.models.kubernetes.manifests.selectors import read_label_selector

NETWORK_POLICY = ("networking.k8s.io", "NetworkPolicy")


def network_policies(written: Iterable[WrittenObject]) -> Iterator[NetworkPolicy]:
    """The policies among some objects that were loaded."""
    return (read_policy(each) for each in written if each.key[:2] == NETWORK_POLICY)


def read_policy(written: WrittenObject) -> NetworkPolicy:
    """A policy. Raises ManifestError if the API server refuses it."""
    spec = Fields.of(written.node, "", Document(written.source.file)).fields_or_empty("spec")
    ingress = tuple(_rule(each, "from") for each in spec.items("ingress"))
    egress = tuple(_rule(each, "to") for each in spec.items("egress"))
    types = spec.texts("policyTypes") or ("Ingress", *(["Egress"] if egress else []))
    if not {*types} <= {"Ingress", "Egress"}:
        spec.fail("policyTypes", "write Ingress, Egress or both")
    return NetworkPolicy(
        metadata=written.metadata,
        pods=read_label_selector(spec, "podSelector") or LabelSelector(),
        ingress=ingress if "Ingress" in types else None,
        egress=egress if "Egress" in types else None,
        source=written.source,
    )


def _rule(rule: Fields, peers: str) -> PolicyRule:
    return PolicyRule(peers=tuple(map(_peer, rule.items(peers))), ports=tuple(map(_port, rule.items("ports"))))


def _peer(peer: Fields) -> PolicyPeer:
    found = PolicyPeer(
        pods=read_label_selector(peer, "podSelector"),
        namespaces=read_label_selector(peer, "namespaceSelector"),
        is_ip_block=peer.fields("ipBlock") is not None,
    )
    if found == PolicyPeer():
        peer.fail("podSelector", "is missing; write podSelector, namespaceSelector or ipBlock")
    return found


def _port(item: Fields) -> PolicyPort:
    port = read_port(item, "port")
    if item.has("endPort") and not isinstance(port, int):
        item.fail("endPort", "needs a number as port; write one, or remove endPort")
    last = item.integer("endPort", None, minimum=port if isinstance(port, int) else 1, maximum=65535)
    protocol = item.choice("protocol", ("TCP", "UDP", "SCTP"), "TCP")
    return PolicyPort(protocol=protocol, port=port, end_port=last)
