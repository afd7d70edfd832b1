"""The effect of `kubectl apply` for one document: POST a new object, or PATCH an existing one with a three-way merge.

Source: staging/src/k8s.io/kubectl/pkg/cmd/apply
"""

from __future__ import annotations

from clusterproof import fresh
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import unqualified
from clusterproof.models.kubernetes.components import admission, apiserver, namespaces, rollout_progress, webhooks
from clusterproof.models.kubernetes.decisions.three_way_merge import three_way_merge
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    AutoscalerId,
    BudgetId,
    ConfigMapId,
    ControllerRevisionId,
    CronJobId,
    CustomObjectId,
    DaemonSetId,
    DeploymentId,
    JobId,
    PodId,
    QuotaId,
    ReplicaSetId,
    ServiceId,
    StatefulSetId,
    WebhookConfigurationId,
    WorkloadId,
)
from clusterproof.models.kubernetes.state.workload_scopes import Document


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
    found = _new_workload(c, document)
    return found is not None and bool(admission.refusals(c, document.kind, found.namespace, found.labels))


def refused_workload(c: Cluster, refused: Document) -> WorkloadId | None:
    """The workload of a refused document, which will be missing; None if the user has deleted its namespace."""
    return refused.workload if _is_namespace_active(c, refused) else None


def _new_workload(c: Cluster, document: Document) -> api.ObjectMeta | None:
    """The metadata of a workload that does not exist yet; None for other objects."""
    name, version, scope = document.name, document.version, c.scope
    if document.kind == "Deployment" and name not in c.deployments:
        return scope.deployments[DeploymentId(name)][version].metadata
    if document.kind == "StatefulSet" and name not in c.stateful_sets:
        return scope.stateful_sets[StatefulSetId(name)].manifests[version].metadata
    if document.kind == "DaemonSet" and name not in c.daemon_sets:
        return scope.daemon_sets[DaemonSetId(name)].manifests[version].metadata
    if document.kind == "Job" and JobId(f"Job/{name}") not in c.jobs:
        return scope.jobs[JobId(f"Job/{name}")].manifests[version].metadata
    if document.kind == "CronJob" and name not in c.cron_jobs:
        return scope.cron_jobs[CronJobId(name)].manifests[version].metadata
    if document.kind == "ReplicaSet" and name not in c.replica_sets:
        made = scope.replica_sets[ReplicaSetId(name)]
        return api.ObjectMeta(name=name, namespace=made.namespace, labels=made.template.labels)
    return None


def _is_namespace_active(c: Cluster, document: Document) -> bool:
    """Whether a document's namespace accepts new objects. Names outside `default` begin with their namespace."""
    if document.kind == "WebhookConfiguration" or not c.scope.namespaces:
        return True
    namespace, _ = unqualified(document.name)
    return namespaces.is_active(c, namespace)


def send(c: Cluster, document: Document) -> None:
    """Apply one document: POST a new object, or PATCH an existing one with a three-way merge."""
    if document.kind == "Deployment":
        _apply_deployment(c, DeploymentId(document.name), document.version)
    elif document.kind == "StatefulSet":
        _apply_stateful_set(c, StatefulSetId(document.name), document.version)
    elif document.kind == "DaemonSet":
        _apply_daemon_set(c, DaemonSetId(document.name), document.version)
    elif document.kind == "Job":
        _apply_job(c, JobId(f"Job/{document.name}"), document.version)
    elif document.kind == "CronJob":
        _apply_cron_job(c, CronJobId(document.name), document.version)
    elif document.kind == "Service":
        service = c.services[ServiceId(document.name)]
        if not service.exists:
            service.exists = True
            apiserver.update(c, service)
    elif document.kind == "PodDisruptionBudget":
        budget = c.budgets[BudgetId(document.name)]
        if not budget.exists:
            budget.exists = True
            apiserver.update(c, budget)
    elif document.kind == "HorizontalPodAutoscaler":
        _apply_autoscaler(c, AutoscalerId(document.name))
    elif document.kind == "ResourceQuota":
        _apply_quota(c, QuotaId(document.name))
    elif document.kind == "WebhookConfiguration":
        _apply_webhooks(c, WebhookConfigurationId(document.name))
    elif document.kind == "ConfigMap":
        config_map = c.config_maps[ConfigMapId(document.name)]
        if config_map.version != document.version:
            config_map.version = document.version
            apiserver.update(c, config_map)
    elif document.kind == "CustomResource":
        _apply_custom_object(c, CustomObjectId(document.name), document.version)
    elif document.kind == "ReplicaSet":
        _apply_replica_set(c, ReplicaSetId(document.name), document.version)
    else:
        _apply_pod(c, PodId(document.name))


def _apply_deployment(c: Cluster, d: DeploymentId, version: int) -> None:
    manifests, templates = c.scope.deployments[d], c.scope.templates[d]
    new = _applied(manifests[version], templates[version])
    deployment = c.deployments.get(d)
    if deployment is None:
        apiserver.create_deployment(
            c, d, manifest=version, replicas=manifests[version].replicas, template=templates[version]
        )
        return
    before = deployment.manifest
    last = _applied(manifests[before], templates[before])
    live = {"replicas": deployment.replicas, "template": deployment.template}
    merged = three_way_merge(last, live, new)
    deployment.manifest = version
    rollout_progress.change_deadline(c, d, manifests[before], manifests[version])
    change_spec(c, d, replicas=int(str(merged.get("replicas", 1))), template=str(merged["template"]))


def _applied(manifest: api.Deployment | api.StatefulSet, template: str) -> dict[str, object]:
    """The fields of a manifest that apply merges. Without `replicas`, the number of replicas stays unchanged."""
    return {"template": template, **_size(manifest)}


def _size(manifest: api.Deployment | api.StatefulSet | api.ReplicaSet) -> dict[str, object]:
    return {"replicas": manifest.replicas} if manifest.replicas_given else {}


def _apply_stateful_set(c: Cluster, s: StatefulSetId, version: int) -> None:
    manifests, revisions = c.scope.stateful_sets[s].manifests, c.scope.stateful_sets[s].revisions
    new = _applied(manifests[version], revisions[version])
    stateful_set = c.stateful_sets.get(s)
    if stateful_set is None:
        replicas = manifests[version].replicas
        apiserver.create_stateful_set(c, s, manifest=version, replicas=replicas, template=revisions[version])
        return
    before = stateful_set.manifest
    last = _applied(manifests[before], revisions[before])
    live = {"replicas": stateful_set.replicas, "template": stateful_set.template}
    merged = three_way_merge(last, live, new)
    wanted = version, int(str(merged.get("replicas", 1))), ControllerRevisionId(str(merged["template"]))
    if wanted != (before, stateful_set.replicas, stateful_set.template):
        stateful_set.observed = False
    stateful_set.manifest, stateful_set.replicas, stateful_set.template = wanted
    apiserver.update(c, stateful_set)


def _apply_daemon_set(c: Cluster, d: DaemonSetId, version: int) -> None:
    revisions = c.scope.daemon_sets[d].revisions
    daemon_set = c.daemon_sets.get(d)
    if daemon_set is None:
        apiserver.create_daemon_set(c, d, manifest=version, template=revisions[version])
        return
    last, live = {"template": revisions[daemon_set.manifest]}, {"template": daemon_set.template}
    merged = three_way_merge(last, live, {"template": revisions[version]})
    wanted = version, ControllerRevisionId(str(merged["template"]))
    if wanted != (daemon_set.manifest, daemon_set.template):
        daemon_set.observed = False
    daemon_set.manifest, daemon_set.template = wanted
    apiserver.update(c, daemon_set)


def _apply_job(c: Cluster, j: JobId, version: int) -> None:
    """A Job has the spec of the last applied manifest, because nothing else changes it."""
    job = c.jobs.get(j)
    if job is None:
        apiserver.create_job(c, j, manifest=version)
    elif job.manifest != version:
        job.manifest = version
        apiserver.update(c, job)


def _apply_cron_job(c: Cluster, k: CronJobId, version: int) -> None:
    cron_job = c.cron_jobs.get(k)
    if cron_job is None:
        apiserver.create_cron_job(c, k, manifest=version)
    elif cron_job.manifest != version:
        cron_job.manifest = version
        apiserver.update(c, cron_job)


def is_applied(c: Cluster, document: Document) -> bool:
    """Whether the live object matches the document, so that applying it would change nothing."""
    name, version = document.name, document.version
    if document.kind == "Deployment":
        d = DeploymentId(name)
        deployment = c.deployments.get(d)
        if deployment is None:
            return False
        manifest = c.scope.deployments[d][version]
        size = manifest.replicas if manifest.replicas_given else deployment.replicas
        wanted = (version, size, c.scope.templates[d][version])
        return wanted == (deployment.manifest, deployment.replicas, deployment.template)
    if document.kind == "StatefulSet":
        return _stateful_set_is(c, StatefulSetId(name), version)
    if document.kind == "DaemonSet":
        return _daemon_set_is(c, DaemonSetId(name), version)
    if document.kind == "Job":
        job = c.jobs.get(JobId(f"Job/{name}"))
        return job is not None and job.manifest == version
    if document.kind == "CronJob":
        cron_job = c.cron_jobs.get(CronJobId(name))
        return cron_job is not None and cron_job.manifest == version
    if document.kind == "Service":
        return c.services[ServiceId(name)].exists
    if document.kind == "PodDisruptionBudget":
        return c.budgets[BudgetId(name)].exists
    if document.kind == "HorizontalPodAutoscaler":
        a = AutoscalerId(name)
        return a not in c.autoscalers or c.autoscalers[a].exists
    if document.kind == "ResourceQuota":
        q = QuotaId(name)
        return q not in c.quotas or c.quotas[q].exists
    if document.kind == "WebhookConfiguration":
        w = WebhookConfigurationId(name)
        return w not in c.webhook_configurations or c.webhook_configurations[w].exists
    if document.kind == "ConfigMap":
        return c.config_maps[ConfigMapId(name)].version == version
    if document.kind == "CustomResource":
        o = c.custom_objects[CustomObjectId(name)]
        return o.exists and o.version == version
    if document.kind == "ReplicaSet":
        replica_set = c.replica_sets.get(ReplicaSetId(name))
        return replica_set is not None and replica_set.replicas == _size_of_replica_set(c, ReplicaSetId(name), version)
    return PodId(name) in c.pods


def _stateful_set_is(c: Cluster, s: StatefulSetId, version: int) -> bool:
    stateful_set, known = c.stateful_sets.get(s), c.scope.stateful_sets[s]
    if stateful_set is None:
        return False
    manifest = known.manifests[version]
    size = manifest.replicas if manifest.replicas_given else stateful_set.replicas
    wanted = (version, size, known.revisions[version])
    return wanted == (stateful_set.manifest, stateful_set.replicas, stateful_set.template)


def _daemon_set_is(c: Cluster, d: DaemonSetId, version: int) -> bool:
    daemon_set = c.daemon_sets.get(d)
    wanted = (version, c.scope.daemon_sets[d].revisions[version])
    return daemon_set is not None and wanted == (daemon_set.manifest, daemon_set.template)


def _apply_pod(c: Cluster, p: PodId) -> None:
    """An existing pod matches its manifest, because no later manifest may change it."""
    if p not in c.pods:
        apiserver.create_bare_pod(c, p)


def _apply_replica_set(c: Cluster, r: ReplicaSetId, version: int) -> None:
    size, replica_set = _size_of_replica_set(c, r, version), c.replica_sets.get(r)
    if replica_set is None:
        apiserver.create_replica_set(c, r, replicas=size)
    elif replica_set.replicas != size:
        replica_set.replicas, replica_set.observed = size, False
        apiserver.update(c, replica_set)


def _size_of_replica_set(c: Cluster, r: ReplicaSetId, version: int) -> int:
    """The replicas of a ReplicaSet after applying this version of its manifest; nothing else can change."""
    manifests, replica_set = c.scope.replica_sets[r].manifests, c.replica_sets.get(r)
    if replica_set is None:
        return manifests[version].replicas
    last, new = (_size(manifests[number]) for number in (max(version - 1, 0), version))
    return int(str(three_way_merge(last, {"replicas": replica_set.replicas}, new).get("replicas", 1)))


def _apply_autoscaler(c: Cluster, a: AutoscalerId) -> None:
    """An autoscaler with an unknown target is not in the scope."""
    if a in c.autoscalers and not c.autoscalers[a].exists:
        c.autoscalers[a].exists = True
        apiserver.update(c, c.autoscalers[a])


def _apply_quota(c: Cluster, q: QuotaId) -> None:
    """A quota that limits nothing in the model is not in the scope."""
    if q in c.quotas and not c.quotas[q].exists:
        c.quotas[q].exists = True
        apiserver.update(c, c.quotas[q])


def _apply_webhooks(c: Cluster, w: WebhookConfigurationId) -> None:
    """A configuration whose webhooks can refuse nothing is not in the scope."""
    if w in c.webhook_configurations and not c.webhook_configurations[w].exists:
        c.webhook_configurations[w].exists = True
        apiserver.update(c, c.webhook_configurations[w])


def _apply_custom_object(c: Cluster, o: CustomObjectId, version: int) -> None:
    custom_object = c.custom_objects[o]
    if custom_object.exists and custom_object.version == version:
        return
    if not custom_object.exists:
        custom_object.exists = True
        custom_object.uid = fresh
    custom_object.version = version
    apiserver.update(c, custom_object)


def change_spec(c: Cluster, d: DeploymentId, *, replicas: int, template: str) -> None:
    """Write a Deployment's spec. A change increases its generation, which its controller has yet to observe."""
    deployment = c.deployments[d]
    if (deployment.replicas, deployment.template) != (replicas, template):
        deployment.observed = False
    deployment.replicas, deployment.template = replicas, template
    apiserver.update(c, deployment)
