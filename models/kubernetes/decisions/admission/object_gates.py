"""The gates that other objects put before a pod: policies, its ServiceAccount, and its claims."""

from collections.abc import Iterator
from math import inf

from clusterproof.models.kubernetes.api import Labels, PodSpec
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.starts import Unjudged
from clusterproof.models.kubernetes.api.storage import PersistentVolumeClaim
from clusterproof.models.kubernetes.decisions import webhooks
from clusterproof.models.kubernetes.decisions.admission.ledger import gate_of_object
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings

MOUNTABLE_SECRETS = "kubernetes.io/enforce-mountable-secrets"


def of_policies(namespace: str, labels: Labels, around: Surroundings) -> Iterator[Unjudged]:
    """The enforced policies that see a new pod, its binding to a node, or its status."""
    for key, bindings in around.bindings.items():
        requests = [(webhooks.CREATE, labels), (webhooks.BIND, {}), (webhooks.REPORT, labels)]
        attempts = (
            webhooks.Attributes(each, namespace, around.namespaces.get(namespace), sent) for each, sent in requests
        )
        if any(webhooks.policy_may_apply(around.policies.get(key), bindings, each) for each in attempts):
            yield gate_of_object(Ref(*key))


def of_service_account(namespace: str, spec: PodSpec, around: Surroundings) -> Iterator[Unjudged]:
    """An account may restrict the Secrets of its pods. Source: plugin/pkg/admission/serviceaccount"""
    name = next((ref.name for ref in map(Ref.named, spec.required_objects) if ref.kind == "ServiceAccount"), "default")
    account = Ref("ServiceAccount", name, namespace)
    for each in around.others.get(account.kind, ()):
        if (
            each.metadata.annotations.get(MOUNTABLE_SECRETS, "").lower() in ("1", "t", "true")
            and Ref.to(each) == account
        ):
            yield gate_of_object(account)


def of_claim(namespace: str, claim: PersistentVolumeClaim, around: Surroundings) -> Iterator[Unjudged]:
    """What may keep a claim from being made or bound. None of it is certain, because the claim may be bound already."""
    yield from claim.gates
    for each in around.limit_ranges.get(namespace, ()):
        bounds = each.of_claims
        if bounds and not bounds.minimum.get("storage", 0) <= claim.storage_bytes <= bounds.maximum.get("storage", inf):
            yield gate_of_object(Ref.to(each))
    if not claim.volume_name:
        yield from of_kind("CSIStorageCapacity", around)


def of_kind(kind: str, around: Surroundings) -> Iterator[Unjudged]:
    """The gate of the first object of a kind whose spec is not read."""
    return (gate_of_object(Ref.to(each)) for each in around.others.get(kind, [])[:1])
