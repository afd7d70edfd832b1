"""Warns of workloads that run today but cannot start again once they are down, which no single event may show."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from attrs import evolve

from clusterproof.checker.drill.plan.quorums import quorum_of
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency, Origin, Purpose
from clusterproof.checker.inputs.clusters.dependencies.discovery import Dependencies
from clusterproof.checker.inputs.clusters.dependencies.infrastructure import dns_service
from clusterproof.checker.inputs.clusters.dependencies.modelled import readiness_needs_quorum
from clusterproof.checker.inputs.clusters.workloads import bare_name, full_name
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.admission import Webhook
from clusterproof.models.kubernetes.components.prober import probes_of
from clusterproof.models.kubernetes.decisions.selectors import matches
from clusterproof.models.kubernetes.decisions.webhooks import (
    AdmissionRequest,
    namespace_labels,
    rule_matches,
    should_call_hook,
)

_NEEDS = {Purpose.START: "to start", Purpose.READINESS: "to be ready", Purpose.REQUESTS: "for requests"}
_LEASES, _CONFIG_MAPS, _NODES = (
    [AdmissionRequest(operation=operation, group=group, resource=resource) for operation in ("CREATE", "UPDATE")]
    for group, resource in (("coordination.k8s.io", "leases"), ("", "configmaps"), ("", "nodes"))
)
_VITAL = (("kube-node-lease", _LEASES), ("kube-system", _LEASES), ("kube-system", _CONFIG_MAPS))
"""The objects that kubelets and the control plane must write: heartbeats, leader elections and their own settings."""
_PODS, _BINDINGS = (AdmissionRequest(operation="CREATE", group="", resource=each) for each in ("pods", "pods/binding"))
_TOLERATED_BY_DNS = ("CriticalAddonsOnly", "node-role.kubernetes.io/control-plane")
"""Source: the CoreDNS Deployment of kubeadm, cmd/kubeadm/app/phases/addons/dns/manifests.go"""
_PASSING_TAINTS = ("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/")


def registry_cycles(dependencies: Dependencies) -> Iterator[str]:
    """Warn of registries that need a workload whose image they serve. The event all-pods-restart finds other cycles."""
    edges: dict[str, list[Dependency]] = {}
    for each in dependencies.edges:
        for service in dependencies.services_of[each.workload]:
            edges.setdefault(service, []).append(each)
    reported: set[str] = set()
    for start in dict.fromkeys(each.service for each in dependencies.edges if each.origin is Origin.REGISTRY):
        cycle = () if start in reported else _cycle(start, edges)
        reported.update(each.service for each in cycle)
        if cycle:
            steps = (
                f"{bare_name(e.workload)} needs {bare_name(e.service)} {_NEEDS[e.purpose]} ({e.why})" for e in cycle
            )
            they, are = ("it", "is") if len(cycle) == 1 else ("they", "are all")
            never = "will never" if all(each.is_certain for each in cycle) else "may never"
            change = "pull that image from elsewhere"
            yield f"Warning: {'; '.join(steps)}. Once {they} {are} down, {they} {never} start again: {change}."


def _blocks(dependency: Dependency) -> bool:
    is_sure = dependency.is_certain or dependency.origin is Origin.REGISTRY
    return is_sure and dependency.purpose in (Purpose.START, Purpose.READINESS)


def _cycle(start: str, edges: Mapping[str, Sequence[Dependency]]) -> Sequence[Dependency]:
    """The shortest path from a registry back to itself. It serves images only if all Services for its requests run."""
    paths: dict[str, tuple[Dependency, ...]] = {start: ()}
    todo = [start]
    for name in todo:
        for each in edges.get(name, ()):
            if each.service == start and each.origin is Origin.REGISTRY:
                return (*paths[name], each)
            if each.service not in paths and (_blocks(each) or each.purpose is Purpose.REQUESTS):
                paths[each.service] = (*paths[name], each)
                todo.append(each.service)
    return ()


def ordered_quorums(manifests: objects.Manifests, dependencies: Dependencies) -> Iterator[str]:
    """Ask about StatefulSets whose first pod may need a quorum to be ready, so that the second is never created.

    If the probe is known to need the quorum, the event all-pods-restart shows the outage.
    """
    for each in manifests.stateful_sets:
        asks = any(probe.handler != "tcpSocket" for probe in probes_of(each.template.spec, "readiness"))
        is_known = readiness_needs_quorum(each, dependencies) or full_name(each) in dependencies.needs_quorum
        is_open = asks and not is_known and each.pod_management_policy == "OrderedReady"
        if is_open and quorum_of(each, manifests.pod_disruption_budgets) > 1:
            stays = "OrderedReady never creates the second pod after all are gone"
            answer = 'Say it with the annotation clusterproof/needs: "quorum: readiness" or "quorum: nothing".'
            yield f"{each.source}: if the readiness probe of {each.metadata.name} needs the quorum, {stays}. {answer}"


def vital_webhooks(manifests: objects.Manifests) -> Iterator[str]:
    """Webhooks that fail closed for the objects without which nodes and the control plane do not come back."""
    labels = {each.metadata.name: each.metadata.labels for each in manifests.namespaces}
    for configuration in manifests.webhook_configurations:
        for webhook in configuration.webhooks:
            guarded = list(_guarded(webhook, labels))
            if guarded:
                yield (
                    f"Warning: {configuration.source}: while the webhook {webhook.name} is away, nobody can write "
                    f"{', '.join(guarded)}, so nodes or the control plane may not come back. Limit its rules to what "
                    "it checks, leave out kube-system and kube-node-lease, or set failurePolicy: Ignore."
                )
            elif locked := _locked_out(webhook, labels):
                namespace, what = locked
                yield (
                    f"Warning: {configuration.source}: while the webhook {webhook.name} is away, {what}, so it may "
                    f"never come back. Leave out {namespace} with a namespaceSelector, or set failurePolicy: Ignore."
                )


def _locked_out(webhook: Webhook, labels: Mapping[str, objects.Labels]) -> tuple[str, str] | None:
    """A namespace in which a webhook blocks pods that it needs itself, and the effect in words; None if there is none.

    The events already show a webhook that blocks the creation of its own pods.
    """
    if webhook.service is None or not _fails_closed(webhook):
        return None

    def guards(request: AdmissionRequest, namespace: str) -> bool:
        return should_call_hook(webhook, request, namespace_labels(namespace, labels.get(namespace, {})), {})

    own = webhook.service[0]
    if guards(_BINDINGS, own):
        return own, "its own new pods cannot be scheduled (pods/binding)"
    if not guards(_PODS, own) and (guards(_PODS, "kube-system") or guards(_BINDINGS, "kube-system")):
        return "kube-system", "no new pod of DNS or the network plugin can start"
    return None


def _fails_closed(webhook: Webhook) -> bool:
    """Whether a webhook that is away refuses the requests of its rules for objects without labels."""
    return webhook.failure_policy == "Fail" and not webhook.conditional and matches(webhook.object_selector, {})


def _guarded(webhook: Webhook, labels: Mapping[str, objects.Labels]) -> Iterator[str]:
    """The vital objects that a webhook guards.

    A namespaceSelector does not count for Nodes. Source: webhook/predicates/namespace/matcher.go
    """
    if not _fails_closed(webhook):
        return
    for_nodes = [evolve(rule, scope="*") for rule in webhook.rules if rule.scope != "Namespaced"]
    if any(rule_matches(rule, request) for rule in for_nodes for request in _NODES):
        yield "nodes"
    for namespace, requests in _VITAL:
        is_selected = matches(webhook.namespace_selector, namespace_labels(namespace, labels.get(namespace, {})))
        if is_selected and any(rule_matches(rule, request) for rule in webhook.rules for request in requests):
            yield f"{requests[0].resource} in {namespace}"


def dns_without_place(manifests: objects.Manifests, nodes: Sequence[objects.NodeSpec]) -> Iterator[str]:
    """Warn if every node has a taint that DNS does not usually tolerate, and the manifests do not contain DNS."""
    taints = [
        [
            taint.key
            for taint in node.taints
            if taint.effect != "PreferNoSchedule" and not taint.key.startswith((*_TOLERATED_BY_DNS, *_PASSING_TAINTS))
        ]
        for node in nodes
    ]
    if taints and all(taints) and not dns_service(manifests):
        keys = ", ".join(dict.fromkeys(each[0] for each in taints))
        yield (
            f"Warning: every node has a taint ({keys}). Unless DNS and other add-ons tolerate it, their next pods "
            "have no place, and every call by name fails. Add their manifests to drill that."
        )
