"""Fixes of webhooks that keep their own pods from starting."""

from __future__ import annotations

from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of, object_fix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import WebhookConfiguration
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import NAMESPACE_NAME_LABEL
from clusterproof.models.kubernetes.kubectl.api_objects.selectors import label_selector
from clusterproof.models.kubernetes.setup.workloads import Workload


def leave_out_own_namespace(application: Application, workload: Workload) -> Fix | None:
    """Exclude the namespace of a webhook's own pods from the webhook, which cannot answer before they run."""
    namespace = workload.metadata.namespace
    other = api.Requirement(key=NAMESPACE_NAME_LABEL, operator="NotIn", values=(namespace,))
    patches = [
        {**head_of("admissionregistration.k8s.io/v1", each.kind, each.metadata.name), "webhooks": webhooks}
        for each in application.manifests.webhook_configurations
        if (webhooks := _narrowed(each, other))
    ]
    if not patches:
        return None
    is_shared = namespace in application.shared_namespaces
    question = "may the other workloads of its namespace do without the webhook?" if is_shared else ""
    return attrs.evolve(object_fix(*patches), question=question)


def _narrowed(configuration: WebhookConfiguration, other: api.Requirement) -> list[dict[str, Any]]:
    """The webhooks that fail closed, each with one more expression. A patch replaces the whole list of them."""
    return [
        {"name": each.name, "namespaceSelector": label_selector(api.LabelSelector(match_expressions=(*own, other)))}
        for each in configuration.webhooks
        if each.failure_policy == "Fail" and other not in (own := each.namespace_selector.match_expressions)
    ]
