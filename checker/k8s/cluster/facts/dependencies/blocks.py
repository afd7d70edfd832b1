"""The connections that NetworkPolicies block: from a proxy to its pods, and from a pod to a Service or to DNS.

The policies in the manifests are assumed to be all, and the network plugin to enforce them. The address of the API
server is unknown, so connections to it are not judged.
"""

from collections.abc import Iterable, Iterator, Sequence
from enum import Enum
from itertools import islice, product

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import dns_service, uses_cluster_dns
from clusterproof.checker.k8s.cluster.selecting import selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.network_policies import NetworkPolicy
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.decisions.network_policy import Decision, End, KnownLabels, Truth, connection
from clusterproof.models.kubernetes.decisions.service_ports import Port
from clusterproof.models.kubernetes.decisions.webhooks import NAME_LABEL, namespace_labels
from clusterproof.models.kubernetes.manifests.network_policies import NETWORK_POLICY, network_policies
from clusterproof.models.kubernetes.manifests.routes import routes
from clusterproof.models.kubernetes.setup.selected_pods import labels_of_pods
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of

MAX_PODS = 10
"""The pods of a StatefulSet differ only in their names, so the first few stand for all."""
DNS = Ref("Service", "kube-dns", "kube-system")
_USUAL_DNS = (
    ("kube-system", {"k8s-app": "kube-dns"}, 53),
    ("openshift-dns", {"dns.operator.openshift.io/daemonset-dns": "default"}, 5353),
)
"""The namespace, the labels and the port of the DNS pods in most clusters, and in OpenShift."""
_TUNNELS = ((15008, "TCP"), (4143, "TCP"))
"""The ports on which Istio's ambient mode and Linkerd carry connections to other ports."""
_WITHOUT_CONNECTION = (Origin.DNS, Origin.WEBHOOK, Origin.REGISTRY)


class Doubt(Enum):
    """Why a block is not certain."""

    NONE = ""
    LABELS = "labels"
    """It depends on labels or addresses that are not in the manifests."""
    GUESS = "guess"
    """The client is only guessed to need the connection."""
    PLUGIN = "plugin"
    """A policy of a network plugin may allow it."""


@frozen(kw_only=True)
class Block:
    """A connection that an address or a workload needs, and that no policy is known to allow."""

    client: Ref
    server: Ref
    """A Service, or `DNS`."""
    policy: NetworkPolicy
    is_egress: bool
    ports: tuple[int, ...]
    """The ports of the server's pods."""
    doubt: Doubt
    dependency: Dependency | None = None
    """None if the client is an address."""

    @property
    def purpose(self) -> Purpose:
        """What the client needs the connection for."""
        return self.dependency.purpose if self.dependency else Purpose.REQUESTS


def blocks_in(manifests: api.Manifests, backends: Sequence[Backend], needs: Sequence[Dependency]) -> list[Block]:
    """The blocked connections."""
    policies = [*network_policies(manifests.written)]
    if not policies:
        return []
    network = _Network(manifests, policies)
    calls = [each for each in needs if each.origin not in _WITHOUT_CONNECTION and each.service != API_SERVER]
    found = [*network.to_backends(backends), *(block for each in calls for block in network.to_needed(each))]
    if any(map(is_of_plugin, manifests.written)):
        return [evolve(each, doubt=Doubt.PLUGIN) if each.doubt is Doubt.NONE else each for each in found]
    return found


def may_be_blocked(manifests: api.Manifests, need: Dependency, ports: Iterable[int | None]) -> bool:
    """Whether a policy may keep a workload from any of these ports of a Service, or from DNS. None: all its ports."""
    policies = [*network_policies(manifests.written)]
    network = _Network(manifests, policies) if policies else None
    return network is not None and any(True for port in ports for _ in network.to_needed(need, port))


def policy_against_webhook(manifests: api.Manifests, service: api.Service, port: int) -> NetworkPolicy | None:
    """The policy that admits no caller from outside the cluster, such as the API server, to a port of a Service."""
    policies = [*network_policies(manifests.written)]
    blocks = _Network(manifests, policies).from_outside(service, port) if policies else ()
    return next((each.policy for each in blocks if each.doubt is Doubt.NONE), None)


def is_of_plugin(written: WrittenObject) -> bool:
    """Whether an object is a policy that is not read, such as a CiliumNetworkPolicy or an AdminNetworkPolicy."""
    return written.kind.endswith("NetworkPolicy") and written.key[:2] != NETWORK_POLICY


class _Network:
    """The pods and the policies of some manifests."""

    def __init__(self, manifests: api.Manifests, policies: Sequence[NetworkPolicy]) -> None:
        self._manifests, self._policies = manifests, policies
        self._index = WorkloadIndex(workloads_of(manifests))
        self._workloads = {full_name(each): each for each in self._index.workloads}
        self._services = {service_name(each): each for each in manifests.services}
        self._written = {str(Ref.to(each)): each for each in manifests.written}
        self._namespaces = {each.metadata.name: each.metadata.labels for each in manifests.namespaces}

    def to_backends(self, backends: Iterable[Backend]) -> Iterator[Block]:
        """The blocks between a proxy or load balancer and the pods behind an address."""
        ports: dict[tuple[api.Source, str], set[int | str | None]] = {}
        for route in routes(self._manifests.written):
            ports.setdefault((route.by.source, route.service), set()).add(route.port)
        for backend in backends:
            service = self._services[f"Service/{backend.service}"]
            proxies = self._behind(f"Service/{backend.controller}")
            anyone = End(is_outside=not (backend.controller or backend.missing_controller))
            clients = [end for each in proxies for end in self._ends(each)] or [anyone]
            wanted = ports.get((backend.source, service.metadata.name), {None})
            yield from self._to_service(Ref(ADDRESS, backend.address), clients, service, wanted)

    def from_outside(self, service: api.Service, port: int) -> Iterator[Block]:
        """The blocks between an address outside the cluster and a port of a Service."""
        return self._to_service(Ref.named(API_SERVER), [End(is_outside=True)], service, {port})

    def to_needed(self, need: Dependency, port: int | None = None) -> Iterator[Block]:
        """The blocks between a workload and a port of a Service, or all of them, and the lookup of its name."""
        workload, written = self._workloads[need.workload], self._written[need.workload]
        client, ends = Ref.to(workload), self._ends(workload)
        found = [*self._to_service(client, ends, self._services[need.service], {port})]
        if uses_cluster_dns(written):
            has_address = "_SERVICE_HOST" in str(written.value("spec"))  # the kubelet sets these to IP addresses
            found += (evolve(each, doubt=Doubt.GUESS) if has_address else each for each in self._to_dns(client, ends))
        return (evolve(each, dependency=need, doubt=each.doubt if need.is_certain else Doubt.GUESS) for each in found)

    def _to_service(
        self, client: Ref, clients: Sequence[End], service: api.Service, wanted: set[int | str | None]
    ) -> Iterator[Block]:
        """A block, unless one of the wanted ports of a Service can be reached at one of its pods. None: any port."""
        ports = [each for each in service.ports if not wanted.isdisjoint((None, each.port, each.name))]
        servers = [end for each in self._behind(service_name(service)) for end in self._ends(each)]
        targets = [(server, port) for server in servers for port in _ports_at(server, service, ports)]
        yield from self._block(client, Ref.to(service), clients, targets, [*product(servers, _TUNNELS)])

    def _to_dns(self, client: Ref, clients: Sequence[End]) -> Iterator[Block]:
        own = self._services.get(dns_service(self._manifests))
        ends = [end for each in self._behind(dns_service(self._manifests)) for end in self._ends(each)]
        targets = [(end, p) for end in ends if own for p in _ports_at(end, own, own.ports) if p[1] == "UDP"] or [
            (End(pod=KnownLabels(labels), namespace=self._namespace(namespace)), (port, "UDP"))
            for namespace, labels, port in _USUAL_DNS
        ]
        others = [(End(is_elsewhere=True), (53, each)) for each in ("UDP", "TCP")]  # such as a cache on each node
        return (evolve(each, ports=(53,)) for each in self._block(client, DNS, clients, targets, others))

    def _block(
        self,
        client: Ref,
        server: Ref,
        clients: Sequence[End],
        targets: Sequence[tuple[End, Port]],
        detours: Sequence[tuple[End, Port]],
    ) -> Iterator[Block]:
        """A block, unless a client reaches a target. It is in doubt if a client may reach a target or a detour."""

        def best(ways: Sequence[tuple[End, Port]]) -> Decision:
            decisions = (connection(self._policies, end, *way) for end in clients for way in ways)
            return max(decisions, key=lambda each: each.is_allowed, default=Decision(Truth.YES))

        found = best(targets)
        if found.policy is not None:
            is_certain = found.is_allowed is Truth.NO and best(detours).is_allowed is Truth.NO
            is_certain &= not self._rests_on_made_up_namespace(found, [*clients, *(end for end, _ in targets)])
            yield Block(
                client=client,
                server=server,
                policy=found.policy,
                is_egress=found.is_egress,
                ports=tuple(dict.fromkeys(number for _, (number, _) in targets)),
                doubt=Doubt.NONE if is_certain else Doubt.LABELS,
            )

    def _rests_on_made_up_namespace(self, refusal: Decision, ends: Sequence[End]) -> bool:
        """Whether a policy admits some peers, among which the real namespace of a chart may be."""
        assert refusal.policy is not None
        namespaces = {each.namespace.labels.get(NAME_LABEL) for each in ends} - {None}
        rules = refusal.policy.egress if refusal.is_egress else refusal.policy.ingress
        peers = [peer for rule in rules or () for peer in rule.peers]
        is_open = any(len(namespaces) > 1 or each.namespaces for each in peers)
        is_known = all(each.namespace.labels for each in ends)  # an unknown end has had the benefit of the doubt
        return is_open and is_known and not namespaces.isdisjoint(self._manifests.made_up_namespaces)

    def _behind(self, service: str) -> list[Workload]:
        return selected(self._services[service], self._index) if service in self._services else []

    def _ends(self, workload: Workload) -> list[End]:
        """The pods of a workload. Most network plugins treat a pod on the host's network like its node."""
        spec, ref = template_of(workload).spec, Ref.to(workload)
        ports = [port for each in (*spec.containers, *spec.init_containers) for port in each.ports]
        if spec.host_network:
            return [End(ports=ports, is_outside=True)]
        are_all = (ref.kind, ref.namespace, ref.name) not in self._manifests.made  # an operator may set more
        namespace = self._namespace(ref.namespace)
        labels = (KnownLabels(each, are_all, REVISION_LABELS.get(ref.kind, "")) for each in labels_of_pods(workload))
        return [End(pod=each, namespace=namespace, ports=ports) for each in islice(labels, MAX_PODS)]

    def _namespace(self, name: str) -> KnownLabels:
        return KnownLabels(namespace_labels(name, self._namespaces.get(name, {})), are_all=name in self._namespaces)


def _ports_at(pod: End, service: api.Service, ports: Iterable[api.ServicePort]) -> Iterator[Port]:
    """The ports of a pod to which some ports of a Service lead. A headless Service leads to all of them."""
    for each in ports:
        if isinstance(each.target_port, int):
            yield each.target_port, each.protocol
        for declared in pod.ports or ():
            if declared.name == each.target_port or service.cluster_ip == "None":
                yield declared.container_port, declared.protocol
