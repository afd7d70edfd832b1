"""The assumptions of a check about admission."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.assumption_kinds import SpecificAssumption
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.admission import Webhook, WebhookConfiguration
from clusterproof.models.kubernetes.components.webhooks import REQUESTS
from clusterproof.models.kubernetes.decisions.webhooks import rule_matches
from clusterproof.models.kubernetes.setup.constants.admission import can_refuse
from clusterproof.models.kubernetes.state.scope import ClusterScope


def admission_assumptions(scope: ClusterScope, applied: Sequence[Manifests]) -> list[str]:
    """One line for each part of the quotas and webhooks in these manifests that is not modelled."""
    lines: list[str] = []
    for quota in (quota for manifests in applied for quota in manifests.resource_quotas):
        who = f"ResourceQuota/{quota.metadata.name} ({quota.source})"
        if quota.scoped:
            lines.append(f"{who}: is ignored, because it counts only some pods")
            continue
        lines += [f"{who}: {resource} is assumed to be within the quota" for resource in quota.other_resources]
    for manifests in applied:
        for configuration in manifests.webhook_configurations:
            lines += [_webhook_assumption(scope, configuration, webhook) for webhook in configuration.webhooks]
        for limit_range in manifests.limit_ranges:
            who = f"LimitRange/{limit_range.metadata.name} ({limit_range.source})"
            lines.append(f"{who}: exists from the beginning")
            lines += [f"{who}: {other} is ignored" for other in limit_range.other_limits]
        for namespace in manifests.namespaces:
            lines.append(f"Namespace/{namespace.metadata.name} ({namespace.source}): exists from the beginning")
    order = "kubectl apply creates webhooks last; with --start apply in the order of the files"
    return [*([order] if scope.webhooks_come_last and scope.webhooks else []), *map(SpecificAssumption, lines)]


def _webhook_assumption(scope: ClusterScope, configuration: WebhookConfiguration, webhook: Webhook) -> str:
    who = f"{configuration.kind}/{configuration.metadata.name} ({configuration.source}): {webhook.name}"
    if can_refuse(webhook, scope.services):
        return f"{who} accepts everything when it answers; it is asked when {', '.join(_matched_requests(webhook))}"
    if webhook.failure_policy == "Ignore":
        return f"{who} accepts everything, even when it fails"
    return f"{who} always answers and accepts everything"


def _matched_requests(webhook: Webhook) -> list[str]:
    """The requests for which the model calls a webhook. Other requests that match its rules are accepted."""
    return [
        f"a {kind} is {'created' if operation == 'CREATE' else 'deleted'}"
        for (operation, kind), request in REQUESTS.items()
        if any(rule_matches(rule, request) for rule in webhook.rules)
    ]
