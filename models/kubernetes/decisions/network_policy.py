"""Whether NetworkPolicies let one pod connect to another, also if some of their labels are unknown.

A pod that no policy selects for a direction is open in that direction. Otherwise one rule of one of those policies has
to allow the connection. The client's egress and the server's ingress must both be open, and both see the port of the
pod, not that of a Service.

Source: https://kubernetes.io/docs/concepts/services-networking/network-policies/
"""

from collections.abc import Iterable, Iterator, Sequence
from enum import IntEnum

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import ContainerPort, Labels, LabelSelector, Requirement
from clusterproof.models.kubernetes.api.network_policies import NetworkPolicy, PolicyPeer, PolicyPort, PolicyRule
from clusterproof.models.kubernetes.api.selectors import requirement_matches
from clusterproof.models.kubernetes.decisions.service_ports import Port
from clusterproof.models.kubernetes.decisions.webhooks import NAME_LABEL


class Truth(IntEnum):
    """A value of three-valued logic, in which `min` is "and" and `max` is "or"."""

    NO = 0
    UNKNOWN = 1
    YES = 2


@frozen
class KnownLabels:
    """The labels of a pod or a namespace, as far as they are known."""

    labels: Labels = Factory(dict)
    are_all: bool = False
    unknown_key: str = ""
    """A further label, whose value is unknown."""


@frozen(kw_only=True)
class End:
    """One end of a connection. The default stands for any pod of any namespace."""

    pod: KnownLabels = Factory(KnownLabels)
    namespace: KnownLabels = Factory(KnownLabels)
    """Its name is the label kubernetes.io/metadata.name."""
    ports: Sequence[ContainerPort] | None = None
    """The ports that its containers declare; None if they are unknown."""
    is_elsewhere: bool = False
    """Whether its unknown namespace is at least not that of the other end."""
    is_outside: bool = False
    """Whether it is outside the cluster. Its address is then assumed to be in every ipBlock."""


@frozen
class Decision:
    """Whether a connection is allowed."""

    is_allowed: Truth
    policy: NetworkPolicy | None = None
    """A policy that isolates one of the ends; None if the connection is allowed."""
    is_egress: bool = False
    """Whether that end is the client."""


def connection(policies: Sequence[NetworkPolicy], client: End, server: End, port: Port) -> Decision:
    """Decide a connection to a port of the server. Policies are assumed not to isolate an end without a namespace."""
    both = (_direction(policies, client, server, port, is_egress=each) for each in (True, False))
    return min(both, key=lambda each: each.is_allowed)


def _direction(policies: Sequence[NetworkPolicy], client: End, server: End, port: Port, *, is_egress: bool) -> Decision:
    own, other = (client, server) if is_egress else (server, client)
    isolated, allowed, first = Truth.NO, Truth.NO, None
    for policy in policies:
        rules = policy.egress if is_egress else policy.ingress
        if rules is None or policy.metadata.namespace != own.namespace.labels.get(NAME_LABEL):
            continue
        selects = _selects(policy.pods, own.pod)
        if selects > isolated or (selects is Truth.YES and rules):  # a policy with rules is the one to edit
            isolated, first = selects, policy
        allows = _any(_allows(each, policy.metadata.namespace, other, server, port) for each in rules)
        allowed = max(allowed, min(selects, allows))
    result = max(Truth(Truth.YES - isolated), allowed)
    return Decision(result) if result is Truth.YES else Decision(result, first, is_egress)


def _allows(rule: PolicyRule, namespace: str, other: End, server: End, port: Port) -> Truth:
    peers = _any(_is_peer(each, namespace, other) for each in rule.peers) if rule.peers else Truth.YES
    return min(peers, _any(_is_port(each, server, port) for each in rule.ports) if rule.ports else Truth.YES)


def _is_peer(peer: PolicyPeer, namespace: str, end: End) -> Truth:
    if peer.is_ip_block:  # no manifest has the addresses of pods, and network plugins differ
        return Truth.YES if end.is_outside else Truth.UNKNOWN
    if peer.namespaces is None and end.is_elsewhere:
        return Truth.NO
    namespaces = peer.namespaces or LabelSelector(match_labels={NAME_LABEL: namespace})
    found = min(_selects(namespaces, end.namespace), _selects(peer.pods or LabelSelector(), end.pod))
    return min(found, Truth.UNKNOWN) if end.is_outside else found


def _is_port(allowed: PolicyPort, server: End, port: Port) -> Truth:
    number, protocol = port
    if allowed.protocol != protocol:
        return Truth.NO
    if isinstance(allowed.port, int):
        return _truth(holds=allowed.port <= number <= (allowed.end_port or allowed.port))
    if allowed.port is None:
        return Truth.YES
    if server.ports is None:
        return Truth.UNKNOWN
    return _truth(holds=(allowed.port, *port) in ((p.name, p.container_port, p.protocol) for p in server.ports))


def _selects(selector: LabelSelector, known: KnownLabels) -> Truth:
    def holds(requirement: Requirement) -> Truth:
        if requirement.key == known.unknown_key:
            return {"Exists": Truth.YES, "DoesNotExist": Truth.NO}.get(requirement.operator, Truth.UNKNOWN)
        is_known = known.are_all or requirement.key in known.labels
        return _truth(holds=requirement_matches(requirement, known.labels)) if is_known else Truth.UNKNOWN

    return min(map(holds, _requirements(selector)), default=Truth.YES)


def _requirements(selector: LabelSelector) -> Iterator[Requirement]:
    yield from (Requirement(key=key, operator="In", values=(value,)) for key, value in selector.match_labels.items())
    yield from selector.match_expressions


def _any(values: Iterable[Truth]) -> Truth:
    return max(values, default=Truth.NO)


def _truth(*, holds: bool) -> Truth:
    return Truth.YES if holds else Truth.NO
