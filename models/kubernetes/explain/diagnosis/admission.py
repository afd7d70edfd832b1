"""Pods that the API server refuses, because of a quota, a limit, a policy, a webhook or a deleted namespace."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import NAMESPACE_NAME_LABEL
from clusterproof.models.kubernetes.explain.diagnosis.rollouts import STOP_FIRST, could_stop_first
from clusterproof.models.kubernetes.explain.diagnosis.workloads import PodOwner, change, setting, workload_of
from clusterproof.models.kubernetes.explain.refused_pods import owners_lacking_pods, refusals
from clusterproof.models.kubernetes.kubectl.api_objects.quantities import quantity
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.admission_state import Resource
from clusterproof.models.kubernetes.state.names import QuotaId
from clusterproof.system import Diagnosis


def pods_refused(c: Cluster) -> Iterator[Diagnosis]:
    """A diagnosis for every workload whose new pods are refused."""
    for line, p, owner in refusals(c):
        yield Diagnosis(happened=(line,), change=tuple(_changes(c, line, workload_of(c.scope, p, owner))))


def _changes(c: Cluster, refusal: str, workload: PodOwner | None) -> Iterator[str]:
    for q, quota in c.scope.quotas.items():
        if f"exceeded quota: {quota.manifest.metadata.name}," in refusal:
            yield change(quota.manifest.source, f"ResourceQuota/{q}", _more_room(c, q))
            if workload is not None and could_stop_first(c, workload):
                yield workload.change(setting(STOP_FIRST.field, f"or {STOP_FIRST}"))
    written = ""
    if "must specify" in refusal:
        written = "write these into the containers, or give the namespace a LimitRange with defaults"
    if "violates PodSecurity" in refusal:
        written = "change these fields of the pods, or lower the level in the labels of the Namespace"
    if written:
        yield written if workload is None else workload.change(written)
    for scope in c.scope.webhooks:
        if f'failed calling webhook "{scope.webhook.name}"' in refusal and scope.webhook.service:
            namespace, _ = scope.webhook.service
            others = yaml_line({"key": NAMESPACE_NAME_LABEL, "operator": "NotIn", "values": [namespace]})
            text = f"set failurePolicy: Ignore, or add {others} to namespaceSelector.matchExpressions"
            yield change(scope.source, f"webhook {scope.webhook.name}", text)


def _more_room(c: Cluster, q: QuotaId) -> str:
    """The change that raises a quota enough for all pods that are wanted now."""
    scope, hard = c.scope.quotas[q], c.scope.quotas[q].manifest.hard
    needed = Counter({resource: c.quotas[q].used[Resource(resource)] for resource in hard})
    for _, owner, pool, missing in owners_lacking_pods(c):
        if c.scope.namespace(pool[0], owner) == scope.namespace:
            usage = pod_compute_usage(c.scope.template(pool[0], owner).spec)
            needed.update({resource: usage.get(resource, 0) * missing for resource in hard})
    short = {resource: amount for resource, amount in needed.items() if amount > hard[resource]}
    amounts = " and ".join(f"{name} to {quantity(name.rpartition('.')[2], amount)}" for name, amount in short.items())
    less = ", or let the pods request less" if short.keys() - {"pods", "count/pods"} else ""
    return setting("spec.hard", f"set {amounts} or more in {{field}}{less}")
