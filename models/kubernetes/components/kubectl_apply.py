"""The effect of `kubectl apply` for one document: POST a new object, or PATCH an existing one with a three-way merge.

Source: staging/src/k8s.io/kubectl/pkg/cmd/apply
"""

from typing import Any

from clusterproof import Timer, fresh
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import unqualified
from clusterproof.models.kubernetes.components import admission, apiserver, namespaces, rollout_progress, webhooks
from clusterproof.models.kubernetes.decisions.three_way_merge import three_way_merge
from clusterproof.models.kubernetes.state import Cluster, DaemonSet, Deployment, ReplicaSet, StatefulSet
from clusterproof.models.kubernetes.state.job_state import CronJob, Job
from clusterproof.models.kubernetes.state.names import (
    CronJobId,
    DaemonSetId,
    DeploymentId,
    PodId,
    ReplicaSetId,
    StatefulSetId,
    WorkloadId,
)
from clusterproof.models.kubernetes.state.objects import IN_TABLES, exists, is_rollout, metadata_of, objects_of
from clusterproof.models.kubernetes.state.workload_scopes import Document

_Replicated = api.Deployment | api.StatefulSet | api.ReplicaSet
_WITH_VERSIONS = ("ConfigMap", "CustomResource")
"""Of the kinds that always have a place in the state, only these can change once they exist."""


def may_be_sent(c: Cluster, document: Document) -> bool:
    """Whether a document is sent now. If the scope says so, a webhook is sent only once it answers."""
    if document.kind != "WebhookConfiguration" or not c.scope.webhooks_come_last:
        return True
    return all(webhooks.answers(c, each) for each in c.scope.webhooks if each.configuration == document.name)


def is_refused(c: Cluster, document: Document) -> bool:
    """Whether the API server would refuse a document now, because of its namespace or as a new object."""
    if not admission.may_refuse(c):
        return False
    if not _is_namespace_active(c, document):
        return True
    if document.kind == "Pod":
        p = PodId(document.name)
        return p not in c.pods and bool(admission.refusals_of_pod(c, p, None))
    if document.workload is None or exists(c, document.kind, document.id):
        return False
    if is_rollout(c.scope, document.kind, document.id):
        return False
    metadata = metadata_of(c.scope, document.kind, document.id, document.version)
    return bool(admission.refusals(c, document.kind, metadata.namespace, metadata.labels))


def refused_workload(c: Cluster, refused: Document) -> WorkloadId | None:
    """The workload of a refused document, which will be missing; None if the user has deleted its namespace."""
    return refused.workload if _is_namespace_active(c, refused) else None


def _is_namespace_active(c: Cluster, document: Document) -> bool:
    """Whether a document's namespace accepts new objects. Names outside `default` begin with their namespace."""
    if document.kind == "WebhookConfiguration" or not c.scope.namespaces:
        return True
    namespace, _ = unqualified(document.name)
    return namespaces.is_active(c, namespace)


def is_applied(c: Cluster, document: Document) -> bool:
    """Whether the live object matches the document, so that applying it would change nothing."""
    kind, identity, version = document.kind, document.id, document.version
    live = objects_of(c, kind).get(identity)
    if live is None:
        # An autoscaler with an unknown target, and a quota or webhook that can refuse nothing, are not in the scope.
        return kind not in IN_TABLES
    if kind == "Pod":
        return True  # no later manifest may change it
    if kind == "ReplicaSet":
        return bool(live.replicas == _size_of_replica_set(c, ReplicaSetId(identity), version))
    if kind in ("Job", "CronJob"):
        return bool(live.manifest == version)  # nothing else changes its spec
    if kind in IN_TABLES:
        return _has_spec(c, document, live)
    return exists(c, kind, identity) and (kind not in _WITH_VERSIONS or live.version == version)


def _has_spec(c: Cluster, document: Document, live: Any) -> bool:
    """Whether a Deployment, StatefulSet or DaemonSet has the template and the replicas of a document."""
    manifest: api.Deployment | api.StatefulSet
    name, version = document.name, document.version
    if document.kind == "DaemonSet":
        return (live.manifest, live.template) == (version, c.scope.daemon_sets[DaemonSetId(name)].revisions[version])
    if document.kind == "Deployment":
        d = DeploymentId(name)
        manifest, template = c.scope.deployments[d][version], c.scope.templates[d][version]
    else:
        known = c.scope.stateful_sets[StatefulSetId(name)]
        manifest, template = known.manifests[version], known.revisions[version]
    size = manifest.replicas if manifest.replicas_given else live.replicas
    return (live.manifest, live.replicas, live.template) == (version, size, template)


def send(c: Cluster, document: Document) -> None:
    """Apply one document: POST a new object, or PATCH an existing one with a three-way merge."""
    kind, identity, version = document.kind, document.id, document.version
    if kind == "Deployment":
        _apply_deployment(c, DeploymentId(identity), version)
    elif kind == "StatefulSet":
        _apply_stateful_set(c, StatefulSetId(identity), version)
    elif kind == "DaemonSet":
        _apply_daemon_set(c, DaemonSetId(identity), version)
    elif is_applied(c, document):
        return
    elif kind == "ReplicaSet":
        _apply_replica_set(c, ReplicaSetId(identity), version)
    elif kind in ("Job", "CronJob"):
        _apply_job_or_cron_job(c, kind, identity, version)
    elif kind == "Pod":
        apiserver.create_bare_pod(c, PodId(identity))
    else:
        live = objects_of(c, kind)[identity]
        if kind == "CustomResource" and not live.exists:
            live.uid = fresh
        if kind != "ConfigMap":
            live.exists = True
        if kind in _WITH_VERSIONS:
            live.version = version
        apiserver.update(c, live)


def _apply_deployment(c: Cluster, d: DeploymentId, version: int) -> None:
    manifests, template = c.scope.deployments[d], c.scope.templates[d][version]
    deployment = c.deployments.get(d)
    if deployment is None:
        made = Deployment(manifest=version, replicas=manifests[version].replicas, template=template)
        apiserver.create(c, "Deployment", d, made, version)
        return
    last, new = manifests[deployment.manifest], manifests[version]
    deployment.manifest = version
    rollout_progress.change_deadline(c, d, last, new)
    change_spec(c, d, replicas=_merged_size(last, deployment.replicas, new), template=template)


def _apply_stateful_set(c: Cluster, s: StatefulSetId, version: int) -> None:
    manifests, template = c.scope.stateful_sets[s].manifests, c.scope.stateful_sets[s].revisions[version]
    stateful_set = c.stateful_sets.get(s)
    if stateful_set is None:
        made = StatefulSet(manifest=version, replicas=manifests[version].replicas, template=template)
        apiserver.create(c, "StatefulSet", s, made, version)
        return
    replicas = _merged_size(manifests[stateful_set.manifest], stateful_set.replicas, manifests[version])
    if (version, replicas, template) != (stateful_set.manifest, stateful_set.replicas, stateful_set.template):
        stateful_set.observed = False
    stateful_set.manifest, stateful_set.replicas, stateful_set.template = version, replicas, template
    apiserver.update(c, stateful_set)


def _apply_daemon_set(c: Cluster, d: DaemonSetId, version: int) -> None:
    template, daemon_set = c.scope.daemon_sets[d].revisions[version], c.daemon_sets.get(d)
    if daemon_set is None:
        apiserver.create(c, "DaemonSet", d, DaemonSet(manifest=version, template=template), version)
        return
    if (version, template) != (daemon_set.manifest, daemon_set.template):
        daemon_set.observed = False
    daemon_set.manifest, daemon_set.template = version, template
    apiserver.update(c, daemon_set)


def _apply_job_or_cron_job(c: Cluster, kind: str, identity: str, version: int) -> None:
    """The schedule of a CronJob runs from its creation on."""
    live = objects_of(c, kind).get(identity)
    if live is not None:
        live.manifest = version
        apiserver.update(c, live)
    elif kind == "Job":
        apiserver.create(c, kind, identity, Job(manifest=version), version)
    else:
        waits = c.scope.cron_jobs[CronJobId(identity)].seconds_between
        made = CronJob(manifest=version, next=Timer(waits[0]) if waits else Timer())
        apiserver.create(c, kind, identity, made, version)


def _apply_replica_set(c: Cluster, r: ReplicaSetId, version: int) -> None:
    replica_set = c.replica_sets.get(r)
    if replica_set is None:
        apiserver.create(c, "ReplicaSet", r, ReplicaSet(replicas=c.scope.replica_sets[r].manifests[version].replicas))
    else:
        replica_set.replicas, replica_set.observed = _size_of_replica_set(c, r, version), False
        apiserver.update(c, replica_set)


def _size_of_replica_set(c: Cluster, r: ReplicaSetId, version: int) -> int:
    """The replicas of a ReplicaSet after applying this version of its manifest; nothing else can change."""
    manifests = c.scope.replica_sets[r].manifests
    return _merged_size(manifests[max(version - 1, 0)], c.replica_sets[r].replicas, manifests[version])


def _merged_size(last: _Replicated, live: int, new: _Replicated) -> int:
    """The replicas after a three-way merge. If neither manifest has `replicas`, the number stays unchanged."""
    before, after = ({"replicas": each.replicas} if each.replicas_given else {} for each in (last, new))
    return int(str(three_way_merge(before, {"replicas": live}, after).get("replicas", 1)))


def change_spec(c: Cluster, d: DeploymentId, *, replicas: int, template: str) -> None:
    """Write a Deployment's spec. A change increases its generation, which its controller has yet to observe."""
    deployment = c.deployments[d]
    if (deployment.replicas, deployment.template) != (replicas, template):
        deployment.observed = False
    deployment.replicas, deployment.template = replicas, template
    apiserver.update(c, deployment)
