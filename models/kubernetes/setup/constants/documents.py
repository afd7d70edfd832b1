"""The documents of the manifests, in the order in which kubectl applies them."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota, WebhookConfiguration
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.api.jobs import CronJob, Job
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.state.workload_scopes import Document, DocumentKind

Named = (
    api.Deployment
    | api.ReplicaSet
    | api.StatefulSet
    | api.DaemonSet
    | Job
    | CronJob
    | api.Pod
    | api.Service
    | api.PodDisruptionBudget
    | HorizontalPodAutoscaler
    | ResourceQuota
    | WebhookConfiguration
    | api.ConfigMap
    | api.CustomResource
)
"""An object of a kind in the model."""


def documents_of(applied: Sequence[api.Manifests]) -> tuple[Document, ...]:
    """The documents of manifests that are applied one after the other, in order, each with its version."""
    documents: list[Document] = []
    seen: dict[tuple[str, str], int] = {}
    contents: dict[str, tuple[int, object]] = {}
    for manifests in applied:
        listed: list[tuple[api.Source, DocumentKind, str, object]] = []
        for kind, found in _by_kind(manifests).items():
            for each in found:
                listed.append((each.source, kind, name_of(each), _contents(each)))  # noqa: PERF401  (keeps the kind's type)
        for _, kind, name, data in sorted(listed, key=lambda each: (each[0].file, each[0].line)):
            version = seen.get((kind, name), -1) + 1
            if kind == "ConfigMap":
                before, held = contents.get(name, (0, None))
                version = before if held == data and before else before + 1
                contents[name] = (version, data)
            seen[kind, name] = version
            documents.append(Document(kind=kind, name=name, version=version))
    return tuple(documents)


def deployed_order(
    documents: Sequence[Document], batches: Sequence[int], applied: Sequence[api.Manifests]
) -> tuple[Document, ...]:
    """The documents, with the webhooks of each batch at its end, followed by its `late_documents`.

    batches: the number of documents after each batch.
    """
    ends = (0, *batches)
    late = {each for manifests in applied for each in late_documents(manifests)}

    def place(each: Document) -> int:
        return 2 if (each.kind, each.name) in late else int(each.kind == "WebhookConfiguration")

    ordered = (sorted(documents[begin:end], key=place) for begin, end in zip(ends, batches, strict=False))
    return tuple(each for batch in ordered for each in batch)


def late_documents(manifests: api.Manifests) -> set[tuple[DocumentKind, str]]:
    """The kind and name of each Job, CronJob and pod that runs to completion. A check begins by applying them."""
    jobs: set[tuple[DocumentKind, str]] = {("Job", name_of(job)) for job in manifests.jobs}
    cron_jobs: set[tuple[DocumentKind, str]] = {("CronJob", name_of(cron_job)) for cron_job in manifests.cron_jobs}
    ending = (pod for pod in manifests.pods if pod.spec.restart_policy != "Always")
    pods: set[tuple[DocumentKind, str]] = {("Pod", name_of(pod)) for pod in ending}
    return jobs | cron_jobs | pods


def _by_kind(manifests: api.Manifests) -> dict[DocumentKind, Sequence[Named]]:
    return {
        "Deployment": manifests.deployments,
        "ReplicaSet": manifests.replica_sets,
        "StatefulSet": manifests.stateful_sets,
        "DaemonSet": manifests.daemon_sets,
        "Job": manifests.jobs,
        "CronJob": manifests.cron_jobs,
        "Pod": manifests.pods,
        "Service": manifests.services,
        "PodDisruptionBudget": manifests.pod_disruption_budgets,
        "HorizontalPodAutoscaler": manifests.autoscalers,
        "ResourceQuota": manifests.resource_quotas,
        "WebhookConfiguration": manifests.webhook_configurations,
        "ConfigMap": manifests.config_maps,
        "CustomResource": manifests.custom_resources,
    }


def _contents(found: Named) -> object:
    """The data of a ConfigMap, which gets a new version only if the data changes; None for other kinds."""
    return dict(found.data) if isinstance(found, api.ConfigMap) else None


def document_count(manifests: api.Manifests) -> int:
    """The number of documents that kubectl applies for these manifests."""
    return len(documents_of([manifests]))


def name_of(found: Named) -> str:
    """The name of an object in the scope."""
    if isinstance(found, WebhookConfiguration):
        return f"{found.kind}/{found.metadata.name}"
    name = qualified(found.metadata.namespace, found.metadata.name)
    return f"{found.kind}/{name}" if isinstance(found, api.CustomResource) else name
