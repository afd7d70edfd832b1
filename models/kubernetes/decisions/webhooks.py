"""The requests for which a webhook is called.

Source: staging/src/k8s.io/apiserver/pkg/admission/plugin/webhook/{rules/rules,generic/webhook}.go
"""

from __future__ import annotations

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Labels
from clusterproof.models.kubernetes.api.admission import Webhook, WebhookRule
from clusterproof.models.kubernetes.api.selectors import matches

NAME_LABEL = "kubernetes.io/metadata.name"
"""A label that every namespace has. Source: plugin/pkg/admission/namespace, KEP-2161"""


@frozen(kw_only=True)
class AdmissionRequest:
    """A request about an object in a namespace."""

    operation: str
    group: str
    resource: str
    """The plural name, such as pods, or pods/binding for a subresource."""
    version: str = "v1"


def rule_matches(rule: WebhookRule, request: AdmissionRequest) -> bool:
    """Whether a rule matches a request. Source: Matcher.Matches"""
    return (
        rule.scope != "Cluster"
        and _is_in(request.operation, rule.operations)
        and _is_in(request.group, rule.api_groups)
        and _is_in(request.version, rule.api_versions)
        and any(_is_resource(each, request.resource) for each in rule.resources)
    )


def _is_in(word: str, words: tuple[str, ...]) -> bool:
    return "*" in words or word in words


def _is_resource(written: str, resource: str) -> bool:
    name, _, subresource = written.partition("/")
    asked, _, asked_subresource = resource.partition("/")
    return name in ("*", asked) and subresource in ("*", asked_subresource)


def should_call_hook(webhook: Webhook, request: AdmissionRequest, namespace: Labels, labels: Labels) -> bool:
    """Whether a webhook is called for a request about an object with these labels. Source: ShouldCallHook"""
    return (
        any(rule_matches(rule, request) for rule in webhook.rules)
        and matches(webhook.namespace_selector, namespace)
        and matches(webhook.object_selector, labels)
    )


def namespace_labels(name: str, labels: Labels) -> dict[str, str]:
    """The labels of a namespace, with the name label that the API server adds."""
    return {**labels, NAME_LABEL: name}
