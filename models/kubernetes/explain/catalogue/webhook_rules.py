"""Fixes of the rules of a webhook, so that pods can leave a lost node while the webhook is down.

Source: https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
"""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.models.kubernetes.api.admission import WebhookRule
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.webhooks import CORDON, DELETE, rule_matches
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, Yaml, head_of, object_fix
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope

_OTHER_OPERATIONS = ("CREATE", "UPDATE", "CONNECT")


def spare_nodes(webhook: WebhookScope) -> Fix | None:
    """Limit the rules that match Nodes to objects in namespaces; None if a rule is meant for Nodes."""
    rules = webhook.webhook.rules
    matching = [each for each in rules if rule_matches(each, CORDON, is_namespaced=False)]
    if any(each.scope == "Cluster" or "nodes" in each.resources for each in matching):
        return None
    narrowed = [attrs.evolve(each, scope="Namespaced") if each in matching else each for each in rules]
    return _with_rules(webhook, narrowed).saying(
        "Add scope: Namespaced to the rules that match Nodes.",
        price="These rules then check no cluster-scoped objects, such as Namespaces and ClusterRoles.",
    )


def spare_deletions(webhook: WebhookScope) -> Fix | None:
    """Take DELETE out of the rules that match pods; None if a rule is meant for deletions."""
    rules = webhook.webhook.rules
    matching = [each for each in rules if rule_matches(each, DELETE)]
    if any(each.operations == (DELETE.operation,) for each in matching):
        return None
    return _with_rules(webhook, [_without_deletions(each) if each in matching else each for each in rules]).saying(
        "Remove the operation DELETE from the rules that match pods.",
        price="These rules then no longer protect anything from being deleted.",
    )


def _without_deletions(rule: WebhookRule) -> WebhookRule:
    kept = (each for each in _OTHER_OPERATIONS if each in rule.operations or "*" in rule.operations)
    return attrs.evolve(rule, operations=tuple(kept))


def _with_rules(webhook: WebhookScope, rules: Sequence[WebhookRule]) -> Fix:
    """A patch replaces the whole list of rules."""
    configuration = Ref.named(webhook.configuration)
    head = head_of("admissionregistration.k8s.io/v1", configuration.kind, configuration.name)
    return object_fix({**head, "webhooks": [{"name": webhook.webhook.name, "rules": [*map(_written, rules)]}]})


def _written(rule: WebhookRule) -> Yaml:
    scope = {} if rule.scope == "*" else {"scope": rule.scope}
    lists = {"apiGroups": rule.api_groups, "apiVersions": rule.api_versions, "operations": rule.operations}
    return {**{name: [*each] for name, each in lists.items()}, "resources": [*rule.resources], **scope}
