"""The requests that recovery needs, that a webhook may refuse, and about which the model does not ask it.

The model asks a webhook only about new objects, deleted pods and one taint, and only if it knows when the webhook is
called and which pods answer. Anything else that a webhook with failurePolicy Fail may see is a fact.
"""

import re
from collections.abc import Iterator, Sequence

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.blocks import policy_against_webhook
from clusterproof.checker.k8s.cluster.facts.dependencies.checks import merged_manifests
from clusterproof.checker.k8s.cluster.facts.record import Fact, FactKind
from clusterproof.checker.k8s.cluster.facts.scalers import scaled_to_zero
from clusterproof.checker.k8s.cluster.selecting import selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import Webhook
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.webhooks import REQUESTS
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.webhooks import (
    CORDON,
    CREATE,
    DELETE,
    NODES,
    VITAL,
    AdmissionRequest,
    Attributes,
    guards_nodes,
    may_call_hook,
    names_nodes,
    writes_of,
)
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.setup.constants.admission import service_of
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of
from clusterproof.wording import listed

MAX_RESOURCES = 3
_OUTLIVES_WORKERS = "even while a worker is lost, because its pods require a control-plane node"
_OF_NODES = (*NODES, AdmissionRequest(operation="UPDATE", group="", resource="nodes/status"))
_LABEL_OF_NODES = re.compile(r"((beta|node|node-role|topology)\.)?kubernetes\.io/")
_TOKEN = AdmissionRequest(operation="CREATE", group="", resource="serviceaccounts/token")
"""A kubelet asks for one before it starts a pod."""
_OF_DISKS = (
    *writes_of("storage.k8s.io", "volumeattachments"),
    *writes_of("storage.k8s.io", "volumeattachments/status"),
    AdmissionRequest(operation="DELETE", group="storage.k8s.io", resource="volumeattachments"),
)
_OF_SERVICES = writes_of("discovery.k8s.io", "endpointslices")
_OF_DEPLOYMENTS = (*writes_of("apps", "replicasets"), *writes_of("apps", "replicasets/status"))
_OF_SETS = writes_of("apps", "controllerrevisions")
"""What the controllers of workloads write besides pods. These objects have the labels of the pods."""


def dropped_webhooks(applied: Sequence[api.Manifests]) -> Iterator[Fact]:
    """A fact for each webhook configuration that may refuse such a request while it is away."""
    configurations = [each for manifests in applied for each in manifests.webhook_configurations]
    if not configurations:
        return
    everything, sent = merged_manifests(applied), [*_requests(applied)]
    for configuration in configurations:
        for webhook in (each for each in configuration.webhooks if each.failure_policy == "Fail"):
            seen = [each.request for each in sent if _may_see(webhook, each)]
            why = _why_not_followed(webhook, everything, applied[0].selection.namespace) if seen else None
            asked = [] if why else [*REQUESTS.values()]
            if not why and webhook.outlives_workers and (CORDON in seen or DELETE in seen):
                why, asked = _OUTLIVES_WORKERS, [each for each in asked if each != DELETE]
            if resources := dict.fromkeys(each.resource for each in seen if each not in asked):
                changes = "other changes" if guards_nodes(webhook) and not why else "changes"  # than the taint
                why = why or "even while the webhook is down"
                assumed = f"allow all {changes} to {listed(resources, MAX_RESOURCES)}, {why}"
                about = Ref.to(configuration)
                yield Fact(FactKind.DROPPED_WEBHOOK, about, assumed, configuration.source, is_cluster_wide=True)
                break


def _may_see(webhook: Webhook, sent: Attributes) -> bool:
    """The labels of Nodes are unknown here. A selector may match them if it, or a rule, seems to be meant for Nodes."""
    selector = webhook.object_selector
    keys = *selector.match_labels, *(each.key for each in selector.match_expressions)
    if sent.request in _OF_NODES and (any(map(names_nodes, webhook.rules)) or any(map(_LABEL_OF_NODES.match, keys))):
        webhook = evolve(webhook, object_selector=api.LabelSelector())
    return may_call_hook(webhook, sent) is not False


def _why_not_followed(webhook: Webhook, manifests: api.Manifests, namespace: str) -> str | None:
    """Why the model cannot tell whether a webhook is called and answers; None if it can.

    namespace: the only one that was read; empty for all.
    """
    service = {name_of(each): each for each in manifests.services}.get(service_of(webhook))
    if webhook.service is None or (service is not None and not service.selector):
        return "although its server is not in the manifests and may be down"
    if service is None and namespace not in ("", webhook.service[0]):
        return f"although its Service {service_of(webhook)} is outside the namespace {namespace}, and was not checked"
    if service is None:
        return f"although no manifest defines its Service {service_of(webhook)}"
    if webhook.conditional:
        return "even while the webhook is down, because clusterproof cannot evaluate its matchConditions"
    if (idle := scaled_to_zero(manifests)) and any(
        full_name(each) in idle for each in selected(service, WorkloadIndex(workloads_of(manifests)))
    ):
        return "although an autoscaler may scale its pods to zero"
    if policy := policy_against_webhook(manifests, service, webhook.port):
        return f"although {Ref.to(policy)} may block the API server from reaching its pods"
    return None


def _requests(applied: Sequence[api.Manifests]) -> Iterator[Attributes]:
    namespaces = Surroundings(applied).namespaces

    def inside(namespace: str, requests: Sequence[AdmissionRequest], labels: api.Labels) -> Iterator[Attributes]:
        return (Attributes(each, namespace, namespaces.get(namespace), labels) for each in requests)

    for manifests in applied:
        for origin in pod_origins(manifests):
            yield from inside(origin.owner.namespace, (CREATE, DELETE), origin.template.labels)
            yield from inside(origin.owner.namespace, [_TOKEN], {})
            if origin.template.spec.claims or any(each.volume_claim_templates for each in manifests.stateful_sets):
                yield from (Attributes(each, "", None, {}) for each in _OF_DISKS)
    for namespace, requests in VITAL:
        yield from inside(namespace, requests, {})
    yield from (Attributes(each, "", None, {}) for each in _OF_NODES)
    for manifests in applied:
        for service in manifests.services:
            yield from inside(service.metadata.namespace, _OF_SERVICES, service.metadata.labels)
        for deployment in manifests.deployments:
            yield from inside(deployment.metadata.namespace, _OF_DEPLOYMENTS, deployment.template.labels)
        sets: list[Workload] = [*manifests.stateful_sets, *manifests.daemon_sets]
        for each in sets:
            yield from inside(each.metadata.namespace, _OF_SETS, template_of(each).labels)
