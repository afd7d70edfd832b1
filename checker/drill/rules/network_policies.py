"""Notes on NetworkPolicies, which the drill does not simulate.

Source: k8s.io/api/networking/v1/types.go
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress

from clusterproof.checker.drill.model.notes import Note, Severity, note_on
from clusterproof.checker.drill.model.references import ADDRESS, Ref
from clusterproof.checker.drill.plan.selecting import selected
from clusterproof.checker.drill.rules.rule import Facts, rule
from clusterproof.checker.inputs.clusters.workload_index import WorkloadIndex
from clusterproof.checker.inputs.clusters.workloads import Workload, template_of, workloads_of
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.decisions.selectors import matches
from clusterproof.models.kubernetes.decisions.webhooks import NAME_LABEL, namespace_labels
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.selectors import read_label_selector
from clusterproof.models.kubernetes.manifests.written import WrittenObject
from clusterproof.models.kubernetes.setup.constants.documents import name_of


def _policies(manifests: objects.Manifests) -> list[WrittenObject]:
    """The policies of Kubernetes and of network plugins, such as CiliumNetworkPolicy."""
    return [each for each in manifests.written if each.kind.endswith("NetworkPolicy")]


@rule(
    "network-policy", Severity.UNCHECKED, "NetworkPolicies", "{0:kind}. No policy is assumed to block a request or DNS."
)
def assumed_policies(facts: Facts) -> Iterator[Note]:
    """The policies that are assumed to block nothing."""
    return map(note_on, _policies(facts.manifests))


@rule(
    "blocked-address",
    Severity.WARNING,
    "No NetworkPolicy lets the proxy in",
    "{0} may never answer: {1:kind} isolates the pods, and no policy in the manifests allows ingress from their proxy "
    "or load balancer.",
    "Add an ingress rule for it.",
)
def blocked_addresses(facts: Facts) -> Iterator[Note]:
    """The addresses whose pods are isolated by policies, none of which can let the proxy or load balancer in."""
    manifests, backends = facts.manifests, facts.cluster.traffic.backends if facts.cluster.traffic else ()
    policies = _policies(manifests)
    if not policies or any(each.api_version != "networking.k8s.io/v1" for each in policies):
        return  # a plugin's own policy may allow more
    index = WorkloadIndex(workloads_of(manifests))
    behind = {name_of(service): selected(service, index) for service in manifests.services}
    namespaces = {each.metadata.name: each.metadata.labels for each in manifests.namespaces}
    blocked: dict[str, WrittenObject] = {}
    for backend in backends:
        proxies = behind.get(backend.controller, [])
        with suppress(ManifestError):  # the API server refuses a malformed policy, so it blocks nothing
            found = [_blocking(policies, each, proxies, namespaces) for each in behind.get(backend.service, ())]
            if found and all(found):
                blocked[backend.address] = found[0][0]
    for address, policy in blocked.items():
        yield Note(objects=(Ref(ADDRESS, address), Ref.to(policy)), source=policy.source)


def _blocking(
    policies: Sequence[WrittenObject],
    workload: Workload,
    proxies: Sequence[Workload],
    namespaces: Mapping[str, objects.Labels],
) -> list[WrittenObject]:
    """The policies that isolate a workload; empty if a rule may let a proxy in. Ports are not compared."""
    template, own, found = template_of(workload), workload.metadata.namespace, []
    if any(template_of(each).spec.host_network for each in (workload, *proxies)):
        return []  # the effect depends on the network plugin
    for policy in (each for each in policies if each.metadata.namespace == own):
        spec = Fields.of(policy.node, "", Document(policy.source.file)).fields_or_empty("spec")
        selector = read_label_selector(spec, "podSelector") or objects.LabelSelector()
        if "Ingress" in (spec.texts("policyTypes") or ("Ingress",)) and matches(selector, template.labels):
            for peers in (each.items("from") for each in spec.items("ingress")):
                if not peers or any(_may_admit(peer, own, proxies, namespaces) for peer in peers):
                    return []
            found.append(policy)
    return found


def _may_admit(peer: Fields, own: str, proxies: Sequence[Workload], namespaces: Mapping[str, objects.Labels]) -> bool:
    """Whether a peer of a rule may mean a proxy. A proxy that is not in the manifests is in another namespace."""
    pods, spaces = read_label_selector(peer, "podSelector"), read_label_selector(peer, "namespaceSelector")
    if peer.has("ipBlock") or (spaces is not None and not proxies):
        return True

    def may_select(namespace: str) -> bool:
        if spaces is None:
            return namespace == own
        keys = {*spaces.match_labels, *(each.key for each in spaces.match_expressions)}
        is_known = namespace in namespaces or keys <= {NAME_LABEL}
        return not is_known or matches(spaces, namespace_labels(namespace, namespaces.get(namespace, {})))

    return any(
        may_select(each.metadata.namespace) and (pods is None or matches(pods, template_of(each).labels))
        for each in proxies
    )
