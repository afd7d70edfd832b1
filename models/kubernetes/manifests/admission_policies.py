"""Reads which requests an admission policy may deny. Its expressions are not evaluated.

Source: https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
"""

from collections.abc import Mapping

from clusterproof.models.kubernetes.api import LabelSelector
from clusterproof.models.kubernetes.api.admission import Webhook, WebhookRule
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.selectors import read_label_selector
from clusterproof.models.kubernetes.manifests.webhooks import read_rule
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

POLICIES = ("ValidatingAdmissionPolicy", "MutatingAdmissionPolicy")
BINDINGS = tuple(f"{kind}Binding" for kind in POLICIES)
POLICY_PARTS: Mapping[str, Parts] = {
    "spec": dict.fromkeys(("matchConstraints", "matchResources", "policyName", "validationActions"), True)
}
"""The fields of policies and bindings that are read."""

_ANY_REQUEST = WebhookRule(operations=("*",), api_groups=("*",), api_versions=("*",), resources=("*/*",))


def read_matched_requests(match: Fields, name: str) -> Webhook:
    """The matchConstraints of a policy or the matchResources of a binding, which select requests as a webhook does."""
    return Webhook(
        name=name,
        rules=tuple(map(read_rule, match.items("resourceRules"))) or (_ANY_REQUEST,),
        namespace_selector=read_label_selector(match, "namespaceSelector") or LabelSelector(),
        object_selector=read_label_selector(match, "objectSelector") or LabelSelector(),
    )
