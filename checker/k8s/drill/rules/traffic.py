"""Rules on the route of requests: its delays, its parts that were not drilled, and what is assumed of policies."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from clusterproof.checker.k8s.cluster.facts.dependencies.blocks import is_of_plugin
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption, question, unchecked
from clusterproof.models.kubernetes.api.refs import ADDRESS, PART, Ref
from clusterproof.models.kubernetes.api.traffic import KUBE_PROXY, Backend
from clusterproof.models.kubernetes.manifests.network_policies import NETWORK_POLICY
from clusterproof.models.kubernetes.manifests.routes import routes
from clusterproof.models.kubernetes.setup.constants.documents import name_of

_SERVICE_KEY = re.compile(r"(service|svc|backend|upstream)(name|ref)?s?$", re.IGNORECASE)


def _backends(facts: Facts) -> list[Backend]:
    return [backend for each in facts.applications for backend in each.backends] if facts.cluster.traffic else []


@question(
    "Pods behind a load balancer may lack a readiness gate",
    "{0} may go down in rollouts and drains, where the table says errors, unless the pods have a readiness gate.",
    "Add their Namespace to the manifests; it needs the label {label}: enabled.",
)
def readiness_gate_unknown(facts: Facts) -> Iterator[Note]:
    """A label of the Namespace decides, and the Namespace is not in the manifests."""
    for address, label in {
        each.address: each.gate_label for each in _backends(facts) if each.gate == "unknown"
    }.items():
        yield note_on(Ref(ADDRESS, address), origin=Basis.ASSUMED, label=label)


@unchecked("ingress or gateway pods", "The way to {0}, because no pods were found for {proxy}.")
def proxy(facts: Facts) -> Iterator[Note]:
    """The ingress controllers and gateways that are not in the manifests."""
    missing = (
        (each.address, each.missing_controller or f"Service/{each.controller}")
        for each in _backends(facts)
        if each.missing_controller or (each.controller and f"Service/{each.controller}" not in facts.rows)
    )
    return (note_on(Ref(ADDRESS, address), proxy=proxy) for address, proxy in dict.fromkeys(missing))


@unchecked("other kinds that name a Service", "{0:kind}, which {0:names|name} a Service but {0:is|are} not simulated.")
def unread_kind(facts: Facts) -> Iterator[Note]:
    """Such an object may be a route, whose address then has no row."""
    manifests = facts.manifests
    simulated = (*(each.by for each in routes(manifests.written)), *manifests.made.values())
    others = {*map(Ref.to, manifests.others)} - {*map(Ref.to, simulated)}  # a chart's objects can share one source
    services = {each.metadata.name for each in manifests.services}
    for each in manifests.written:
        if Ref.to(each) in others and not services.isdisjoint(_service_names(each.value("spec"))):
            yield note_on(each)


def _service_names(value: object, *, is_reference: bool = False) -> Iterator[str]:
    """The names below a key such as `services`, `backendRef` or `serviceName`, or beside `kind: Service`."""
    if isinstance(value, Mapping):
        is_reference |= value.get("kind") == "Service"
        for key, each in (e for e in value.items() if e[0] != "matchLabels"):  # a label names no object
            is_name = bool(_SERVICE_KEY.search(key)) or (is_reference and key == "name")
            yield from _service_names(each, is_reference=is_name)
    elif isinstance(value, list):
        yield from (name for each in value for name in _service_names(each, is_reference=is_reference))
    elif isinstance(value, str) and is_reference:
        yield re.split("[.:]", value.rpartition("//")[2])[0]


@assumption(
    "The delays of proxies and load balancers",
    "The delays of {0}.[[ A pod that stops is dropped after {delay:duration}.]]"
    "[[ A new pod is used after {registration:duration}.]][[ A lost node is dropped after {health_check:duration}.]]",
    "Change them with --set NAME.delay=3s, or with annotations.",
)
def delays(facts: Facts) -> Iterator[Note]:
    """Only the times that matter for the targets of each proxy or load balancer."""
    traffic, services = facts.cluster.traffic, [each for one in facts.applications for each in one.manifests.services]
    if traffic is None or not services:
        return
    local = {name_of(each) for each in services if each.external_traffic_policy == "Local"}
    times: dict[str, dict[str, Any]] = {KUBE_PROXY.name: {"delay": traffic.senders[KUBE_PROXY.name].delay}}
    for backend in _backends(facts):
        sender, own = traffic.senders[backend.sender], times.setdefault(backend.sender, {})
        follows_pods = sender.targets == "pods" or backend.service in local
        own |= {"registration": sender.registration, **({"delay": sender.delay} if follows_pods else {})}
        if sender.targets == "pods" or not follows_pods:
            own["health_check"] = sender.health_check
    yield from (note_on(Ref(PART, name), **own) for name, own in times.items())


@assumption(
    "The NetworkPolicies in the manifests are all",
    "There are no NetworkPolicies besides {0}, and the network plugin enforces them.",
)
def network_policy(facts: Facts) -> Iterator[Note]:
    """Another policy could allow what these block, or block what they leave open."""
    return (note_on(each) for each in facts.manifests.written if each.key[:2] == NETWORK_POLICY)


@unchecked("the policies of the network plugin", "{0:kind}, assumed to block nothing.")
def plugin_policy(facts: Facts) -> Iterator[Note]:
    """Such as those of Cilium and Calico."""
    return map(note_on, filter(is_of_plugin, facts.manifests.written))
