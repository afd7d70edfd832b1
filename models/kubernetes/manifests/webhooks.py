"""ValidatingWebhookConfigurations and MutatingWebhookConfigurations, and the Namespaces whose labels they select.

Source: https://kubernetes.io/docs/reference/kubernetes-api/extend-resources/validating-webhook-configuration-v1/ and
pkg/apis/admissionregistration/validation/validation.go
"""

from clusterproof.models.kubernetes.api import LabelSelector
from clusterproof.models.kubernetes.api.admission import Namespace, Webhook, WebhookConfiguration, WebhookRule
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields, did_you_mean
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.names import DNS_LABEL
from clusterproof.models.kubernetes.manifests.pod_security import refuse_unknown_policy
from clusterproof.models.kubernetes.manifests.rules import refuse_repeats
from clusterproof.models.kubernetes.manifests.selectors import read_label_selector

OPERATIONS = ("CREATE", "UPDATE", "DELETE", "CONNECT", "*")
SCOPES = ("Cluster", "Namespaced", "*")


def read_namespace(top: Fields) -> Namespace:
    """A Namespace."""
    metadata = read_metadata(top, syntax=DNS_LABEL, namespaced=False)
    refuse_unknown_policy(top.required_fields("metadata", ""), metadata.labels)
    spec = top.fields_or_empty("spec")
    spec.ignore("finalizers")
    spec.close()
    top.close()
    return Namespace(metadata=metadata, source=top.source)


def read_webhook_configuration(top: Fields) -> WebhookConfiguration:
    """A ValidatingWebhookConfiguration or MutatingWebhookConfiguration."""
    kind, metadata = top.text("kind", ""), read_metadata(top, namespaced=False)
    items = top.items("webhooks")
    webhooks = tuple(_read_webhook(fields, kind) for fields in items)
    refuse_repeats(zip(items, (each.name for each in webhooks), strict=True), "name")
    top.close()
    return WebhookConfiguration(kind=kind, metadata=metadata, webhooks=webhooks, source=top.source)


def _read_webhook(fields: Fields, kind: str) -> Webhook:
    """Source: validateWebhook"""
    name = fields.required_text("name", "write for example policy.example.com")
    if name.count(".") < 2:
        fields.fail("name", f"{quoted(name)} has fewer than three parts; write for example policy.example.com")
    service, port = _read_service(fields)
    webhook = Webhook(
        name=name,
        service=service,
        port=port,
        rules=tuple(map(read_rule, fields.items("rules"))),
        failure_policy=fields.choice("failurePolicy", ("Fail", "Ignore"), "Fail"),
        namespace_selector=read_label_selector(fields, "namespaceSelector") or LabelSelector(),
        object_selector=read_label_selector(fields, "objectSelector") or LabelSelector(),
        conditional=bool(fields.items("matchConditions")),
    )
    fields.ignore("admissionReviewVersions", "matchPolicy", "sideEffects", "timeoutSeconds")
    if kind == "MutatingWebhookConfiguration":
        fields.ignore("reinvocationPolicy")
    fields.close()
    return webhook


def _read_service(fields: Fields) -> tuple[tuple[str, str] | None, int]:
    """The Service that answers, and its port. Source: validateWebhookClientConfig"""
    client = fields.required_fields("clientConfig", "write the service that answers")
    client.ignore("caBundle")
    service = client.fields("service")
    if (service is None) == (client.text("url", None) is None):
        client.fail("service", "write one of service and url, and no other")
    client.close()
    if service is None:
        return None, 0
    found = (
        service.required_text("namespace", "write the namespace of the Service"),
        service.required_text("name", "write the name of the Service"),
    )
    service.ignore("path")
    port = service.integer("port", 443, minimum=1, maximum=65535)
    service.close()
    return found, port


def read_rule(fields: Fields) -> WebhookRule:
    """A rule of a webhook or an admission policy. Source: validateRuleWithOperations"""
    lists = {name: fields.texts(name) for name in ("operations", "apiGroups", "apiVersions", "resources")}
    for name, words in lists.items():
        if not words or (name != "apiGroups" and not all(words)):
            fields.fail(name, 'is missing; write a list such as ["*"]')
    for operation in lists["operations"]:
        if operation not in OPERATIONS:
            hint = did_you_mean(operation, OPERATIONS)
            fields.fail("operations", f"{quoted(operation)} is unknown{hint}; write some of {', '.join(OPERATIONS)}")
    rule = WebhookRule(
        operations=lists["operations"],
        api_groups=lists["apiGroups"],
        api_versions=lists["apiVersions"],
        resources=lists["resources"],
        scope=fields.choice("scope", SCOPES, "*"),
    )
    fields.close()
    return rule
