"""Admission control: the checks of the API server before it stores or deletes an object.

Nothing is read or written in a cluster without quotas, webhooks, restrictions on pods and deletable namespaces.
Source: https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/

Left out: a LimitRange's limits on claims, and its earlier versions; the warnings, audits, exemptions and server-wide
defaults of Pod Security, of which only the labels `enforce` and `enforce-version` of a Namespace count.
"""

from clusterproof import require
from clusterproof.models.kubernetes.api import Labels
from clusterproof.models.kubernetes.components import namespaces, quotas, webhooks
from clusterproof.models.kubernetes.decisions.resource_quota import COUNTED_KINDS, pod_compute_usage
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope
from clusterproof.models.kubernetes.state.names import OwnerId, PodId
from clusterproof.models.kubernetes.state.template_hashes import hash_label


def may_refuse(c: Cluster) -> bool:
    """Whether the cluster has anything that could refuse a request."""
    scope = c.scope
    return bool(scope.quotas or scope.webhooks or scope.namespaces or scope.restricts_pods)


def admit_pod(c: Cluster, p: PodId, owner: OwnerId | None) -> None:
    """POST of a pod. Not enabled if it is refused, so its controller keeps trying."""
    if not may_refuse(c):
        return
    template, namespace = c.scope.template(p, owner), c.scope.namespace(p, owner)
    namespaces.admit(c, namespace)
    require(not template.spec.refusals)
    webhooks.admit(c, "CREATE", "Pod", namespace, labels_of(c, p, owner))
    quotas.charge(c, namespace, pod_compute_usage(template.spec), template.spec)


def labels_of(c: Cluster, p: PodId, owner: OwnerId | None) -> Labels:
    """The labels that the objectSelector of a webhook sees."""
    return {**c.scope.template(p, owner).labels, **hash_label(c.scope, owner)}


def admit_deletion(c: Cluster, p: PodId) -> None:
    """DELETE of a pod, including the last one by its kubelet. Quotas do not matter here."""
    if c.scope.webhooks:
        owner = c.pods[p].owner
        webhooks.admit(c, "DELETE", "Pod", c.scope.namespace(p, owner), labels_of(c, p, owner))


def refusing_deletion(c: Cluster, p: PodId) -> list[WebhookScope]:
    """The webhooks that refuse the DELETE of a pod because they do not answer."""
    owner = c.pods[p].owner
    return webhooks.refusing(c, "DELETE", "Pod", c.scope.namespace(p, owner), labels_of(c, p, owner))


def admit(c: Cluster, kind: str, namespace: str, labels: Labels) -> None:
    """POST of an object other than a pod."""
    if may_refuse(c):
        namespaces.admit(c, namespace)
        webhooks.admit(c, "CREATE", kind, namespace, labels)
        quotas.charge(c, namespace, {COUNTED_KINDS[kind]: 1} if kind in COUNTED_KINDS else {})


def refusals(c: Cluster, kind: str, namespace: str, labels: Labels) -> list[str]:
    """The reasons why the API server would now refuse a new object other than a pod."""
    usage = {COUNTED_KINDS[kind]: 1} if kind in COUNTED_KINDS else {}
    by_quotas = (quotas.refusal(c, q, usage) for q in quotas.of_namespace(c, namespace))
    return [*webhooks.refusals(c, "CREATE", kind, namespace, labels), *(reason for reason in by_quotas if reason)]


def refusals_of_pod(c: Cluster, p: PodId, owner: OwnerId | None) -> list[str]:
    """Why the API server would refuse a pod now."""
    template, namespace = c.scope.template(p, owner), c.scope.namespace(p, owner)
    usage = pod_compute_usage(template.spec)
    by_namespace = namespaces.refusal(c, namespace)
    by_quotas = (quotas.refusal(c, q, usage, template.spec) for q in quotas.of_namespace(c, namespace))
    return [
        *([by_namespace] if by_namespace else []),
        *(each.why for each in template.spec.refusals),
        *webhooks.refusals(c, "CREATE", "Pod", namespace, labels_of(c, p, owner)),
        *(reason for reason in by_quotas if reason),
    ]
