"""The limits of ResourceQuotas that the model does not enforce, and whether the manifests may exceed them.

Source: pkg/quota/v1/evaluator/core (persistent_volume_claims.go, services.go, pods.go)
"""

from collections.abc import Iterator, Mapping, Sequence
from math import inf

from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.api.starts import Gate
from clusterproof.models.kubernetes.decisions.resource_quota import ENFORCED, pod_compute_usage
from clusterproof.models.kubernetes.setup.constants.cluster_scope import possible_pods_of
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.constants.storage import assumed_claim, claims_given
from clusterproof.models.kubernetes.state.names import ClaimId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope

STORAGE, CLAIMS = "requests.storage", "persistentvolumeclaims"
_OF_A_CLASS = ".storageclass.storage.k8s.io/"

Specs = Mapping[PodId, Sequence[api.PodSpec]]
"""The possible pods of a namespace, with the specs that each may have."""


def quotas_at_risk(
    applied: Sequence[api.Manifests], scope: ClusterScope
) -> Iterator[tuple[ResourceQuota, str, set[PodId]]]:
    """Each such quota, with its key and the pods that it may affect."""
    for quota in (quota for manifests in applied for quota in manifests.resource_quotas):
        pods = grouped(
            (p, each.spec) for p, there, each in possible_pods_of(scope) if there == quota.metadata.namespace
        )
        for key, affected in keys_at_risk(quota, applied, pods):
            yield quota, key, affected


def keys_at_risk(
    quota: ResourceQuota, applied: Sequence[api.Manifests], pods: Specs
) -> Iterator[tuple[str, set[PodId]]]:
    """The keys of `spec.hard` that the model drops although they may refuse something, with the affected pods."""
    with_claims = {p for p, specs in pods.items() if any(e.claims or _has_ephemeral_claim(e) for e in specs)}
    namespace = quota.metadata.namespace
    for key, allowed in {**quota.hard, **quota.other_resources}.items():
        if is_about_claims(key):
            may_refuse = _used_by_claims(key, namespace, applied, pods) > allowed
        elif key in quota.other_resources:
            may_refuse = _object_count(key, namespace, applied) > allowed
        elif quota.scoped:  # at worst its scopes match all pods
            amounts = [[pod_compute_usage(spec).get(key, 0) for spec in specs] for specs in pods.values()]
            is_unspecified = key in ENFORCED and not all(map(all, amounts))
            may_refuse = is_unspecified or sum(map(max, amounts)) > allowed
        else:
            continue
        if may_refuse:
            yield key, with_claims if is_about_claims(key) else set(pods)


def is_about_claims(key: str) -> bool:
    """Whether a key limits the size or the number of PersistentVolumeClaims."""
    return key.rpartition("/")[2] in (STORAGE, CLAIMS)


def _used_by_claims(key: str, namespace: str, applied: Sequence[api.Manifests], pods: Specs) -> float:
    """The largest usage. A claim without a class may get any."""
    specs = [spec for of_pod in pods.values() for spec in of_pod]
    if any(map(_has_ephemeral_claim, specs)):
        return inf  # their templates are not read
    written = (each for manifests in applied for each in manifests.persistent_volume_claims)
    names = {ClaimId(name_of(each)) for each in written if each.metadata.namespace == namespace}
    names |= {ClaimId(qualified(namespace, name)) for spec in specs for name in spec.claims}
    given = claims_given(applied, names)
    claims = [given.get(name) or assumed_claim(name) for name in names]
    if storage_class := key.rpartition(_OF_A_CLASS)[0]:
        claims = [each for each in claims if each.storage_class in (None, storage_class)]
    return sum(each.storage_bytes for each in claims) if key.endswith(STORAGE) else len(claims)


def _has_ephemeral_claim(spec: api.PodSpec) -> bool:
    """Whether a pod has a generic ephemeral volume, for which Kubernetes creates a claim."""
    return any(each.gate is Gate.EPHEMERAL_VOLUME for each in spec.stated.gates)


def _object_count(key: str, namespace: str, applied: Sequence[api.Manifests]) -> int:
    """The number of objects in the manifests that a key such as `services` or `count/secrets` counts."""
    services = {name_of(s): s for m in applied for s in m.services if s.metadata.namespace == namespace}.values()
    if key == "services.loadbalancers":
        return sum(each.type == "LoadBalancer" for each in services)
    if key == "services.nodeports":
        return sum(len(each.ports) for each in services if each.type in ("NodePort", "LoadBalancer"))
    plural = key.removeprefix("count/").partition(".")[0]
    there = {(e.kind.lower(), e.metadata.name) for m in applied for e in m.written if e.metadata.namespace == namespace}
    return sum(plural in (f"{kind}s", f"{kind}es", f"{kind[:-1]}ies") for kind, _ in there)
