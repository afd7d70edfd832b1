"""Fixes of the rules of a webhook, so that pods can leave a lost node while the webhook is down.

Source: https://kubernetes.io/docs/concepts/cluster-administration/admission-webhooks-good-practices/
"""

from collections.abc import Sequence

import attrs

from clusterproof.models.kubernetes.api.admission import WebhookRule
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.webhooks import CORDON, DELETE, names_nodes, rule_matches
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, Yaml, head_of, object_fix
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope

_OTHER_OPERATIONS = ("CREATE", "UPDATE", "CONNECT")
# What to do, and its price.
_NAMESPACED = (
    "Add scope: Namespaced to the rules that match Nodes.",
    "These rules then check no cluster-scoped objects, such as Namespaces and ClusterRoles.",
)
_NO_DELETE = (
    "Remove the operation DELETE from the rules that match pods.",
    "These rules then no longer protect anything from being deleted.",
)


def spare_lost_nodes(webhooks: Sequence[WebhookScope]) -> Fix | None:
    """Let the webhooks of one configuration see neither the taints of Nodes nor the deletion of pods.

    It is one fix, because a patch replaces the whole list of rules. None if a rule is meant for these requests.
    """
    rules = [rule for each in webhooks for rule in each.webhook.rules]
    for_nodes, for_deletions = [*filter(_matches_nodes, rules)], [each for each in rules if rule_matches(each, DELETE)]
    if any(each.scope == "Cluster" or names_nodes(each) for each in for_nodes):
        return None
    if any(each.operations == (DELETE.operation,) for each in for_deletions):
        return None
    configuration = Ref.named(webhooks[0].configuration)
    head = head_of("admissionregistration.k8s.io/v1", configuration.kind, configuration.name)
    narrowed = [
        {"name": each.webhook.name, "rules": [_written(_narrowed(rule)) for rule in each.webhook.rules]}
        for each in webhooks
    ]
    changes = [words for words, needed in ((_NAMESPACED, for_nodes), (_NO_DELETE, for_deletions)) if needed]
    what_to_do, price = (" ".join(each) for each in zip(*changes, strict=True))
    return object_fix({**head, "webhooks": narrowed}).saying(what_to_do, price=price)


def _matches_nodes(rule: WebhookRule) -> bool:
    return rule_matches(rule, CORDON, is_namespaced=False)


def _narrowed(rule: WebhookRule) -> WebhookRule:
    if _matches_nodes(rule):
        rule = attrs.evolve(rule, scope="Namespaced")
    if rule_matches(rule, DELETE):
        kept = (each for each in _OTHER_OPERATIONS if each in rule.operations or "*" in rule.operations)
        rule = attrs.evolve(rule, operations=tuple(kept))
    return rule


def _written(rule: WebhookRule) -> Yaml:
    scope = {} if rule.scope == "*" else {"scope": rule.scope}
    lists = {"apiGroups": rule.api_groups, "apiVersions": rule.api_versions, "operations": rule.operations}
    return {**{name: [*each] for name, each in lists.items()}, "resources": [*rule.resources], **scope}
