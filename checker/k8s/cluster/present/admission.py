"""What webhooks and admission policies say to the requests that a drain causes."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.present.factors import Condition, Factor, Obstacle
from clusterproof.checker.k8s.cluster.present.snapshot import Snapshot
from clusterproof.models.kubernetes.api import Labels
from clusterproof.models.kubernetes.api.admission import Webhook
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.webhooks import (
    REQUEST_WORDS,
    AdmissionRequest,
    Attributes,
    may_call_hook,
    policy_may_apply,
)


def admission(cluster: Snapshot, request: AdmissionRequest, namespace: str, labels: Labels) -> Iterator[Factor]:
    """An obstacle for each webhook that is down and refuses a request, and a condition for all else that sees it.

    namespace: empty for a Node.
    labels: those of the object that is sent. An Eviction and a Binding have none.
    """
    sent = Attributes(request, namespace, cluster.surroundings.namespaces.get(namespace), labels)
    for configuration in cluster.manifests.webhook_configurations:
        for webhook in configuration.webhooks:
            is_called = may_call_hook(webhook, sent)
            if is_called is False:
                continue
            why = why_down(cluster, webhook)
            if why and webhook.failure_policy == "Ignore":
                continue
            if why and is_called:
                yield Factor(Obstacle.WEBHOOK_DOWN, Ref.to(configuration), f"{REQUEST_WORDS[request]}, because {why}")
            else:
                yield Factor(Condition.WEBHOOK, Ref.to(configuration), REQUEST_WORDS[request])
    for (kind, name), policy in cluster.status.policies.items():
        unread_bindings = () if cluster.inventory.is_complete(f"{kind}Binding") else (policy,)
        bindings = cluster.status.bindings.get((kind, name), unread_bindings)
        if policy_may_apply(policy, bindings, sent):
            yield Factor(Condition.POLICY, Ref(kind, name), REQUEST_WORDS[request])


def why_down(cluster: Snapshot, webhook: Webhook) -> str:
    """Why a call of a webhook certainly fails now; empty if it may answer."""
    if webhook.service is None:
        return ""
    namespace, name = webhook.service
    ref = Ref("Service", name, namespace)
    service = cluster.services.get(ref)
    if service is None:
        return f"{ref} does not exist" if cluster.inventory.exists("Service", namespace, name) is False else ""
    if not service.selector or service.publish_not_ready_addresses:
        return ""
    if all(each.port != webhook.port for each in service.ports):
        return f"{ref} has no port {webhook.port}"
    if cluster.inventory.is_complete("Pod", namespace) and not cluster.endpoints(service):
        return f"{ref} has no ready pod"
    return ""
