"""Rules on the route of requests: the assumed delays, and the parts that were not drilled."""

from collections.abc import Iterator

from clusterproof.checker.drill.model.notes import Basis, Note
from clusterproof.checker.drill.rules.rule import Facts, assumption, question, unchecked
from clusterproof.models.kubernetes.api.refs import ADDRESS, PART, Ref
from clusterproof.models.kubernetes.api.traffic import KUBE_PROXY, Backend
from clusterproof.models.kubernetes.setup.constants.documents import name_of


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
        yield Note(objects=(Ref(ADDRESS, address),), data={"label": label}, origin=Basis.ASSUMED)


@unchecked("ingress or gateway pods", "The way to {0}, because no pods were found for {proxy}.")
def proxy(facts: Facts) -> Iterator[Note]:
    """The ingress controllers and gateways that are not in the manifests."""
    missing = (
        (each.address, each.missing_controller or f"Service/{each.controller}")
        for each in _backends(facts)
        if each.missing_controller or (each.controller and f"Service/{each.controller}" not in facts.rows)
    )
    return (Note(objects=(Ref(ADDRESS, address),), data={"proxy": proxy}) for address, proxy in dict.fromkeys(missing))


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
    times = {KUBE_PROXY.name: {"delay": traffic.senders[KUBE_PROXY.name].delay}}
    for backend in _backends(facts):
        sender, own = traffic.senders[backend.sender], times.setdefault(backend.sender, {})
        follows_pods = sender.targets == "pods" or backend.service in local
        own |= {"registration": sender.registration, **({"delay": sender.delay} if follows_pods else {})}
        if sender.targets == "pods" or not follows_pods:
            own["health_check"] = sender.health_check
    yield from (Note(objects=(Ref(PART, name),), data=own) for name, own in times.items())
