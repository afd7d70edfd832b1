"""Fixes of webhooks that keep their own pods from starting."""

from __future__ import annotations

from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of, requirement_yaml
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import Workload
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.admission import WebhookConfiguration
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import NAMESPACE_NAME_LABEL


def leave_out_own_namespace(application: Application, workload: Workload) -> Fix | None:
    """Exclude the namespace of a webhook's own pods from the webhook, which cannot answer before they run."""
    namespace = workload.metadata.namespace
    other = objects.Requirement(key=NAMESPACE_NAME_LABEL, operator="NotIn", values=(namespace,))
    configurations = application.manifests.webhook_configurations
    changed = tuple(_with(each, other) for each in configurations)
    patches = tuple(_patch(new) for old, new in zip(configurations, changed, strict=True) if new != old)
    if not patches:
        return None
    manifests = attrs.evolve(application.manifests, webhook_configurations=changed)
    shown = {key: value for key, value in patches[0].items() if key != "apiVersion"}
    is_shared = namespace in application.shared_namespaces
    question = "may the other workloads of its namespace do without the webhook?" if is_shared else ""
    application = attrs.evolve(application, manifests=manifests)
    return Fix(application=application, patches=patches, shown=shown, question=question)


def _with(configuration: WebhookConfiguration, other: objects.Requirement) -> WebhookConfiguration:
    """Add an expression to the namespace selector of each webhook that fails closed."""
    webhooks = []
    for each in configuration.webhooks:
        selector = each.namespace_selector
        if each.failure_policy == "Fail" and other not in selector.match_expressions:
            selector = attrs.evolve(selector, match_expressions=(*selector.match_expressions, other))
        webhooks.append(attrs.evolve(each, namespace_selector=selector))
    return attrs.evolve(configuration, webhooks=tuple(webhooks))


def _patch(configuration: WebhookConfiguration) -> dict[str, Any]:
    """The selectors as YAML; a patch replaces the whole list of expressions."""
    return {
        **head_of("admissionregistration.k8s.io/v1", configuration.kind, configuration.metadata.name),
        "webhooks": [
            {"name": each.name, "namespaceSelector": {"matchExpressions": list(map(requirement_yaml, expressions))}}
            for each in configuration.webhooks
            if (expressions := each.namespace_selector.match_expressions)
        ],
    }
