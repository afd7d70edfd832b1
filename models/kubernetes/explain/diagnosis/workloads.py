"""Finds the workload in the manifests that a pod comes from, and builds suggested changes to it."""

from __future__ import annotations

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import LabelSelector, Source
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.explain.catalogue import Yaml, even_spread
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, OwnerId, PodId, StatefulSetId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.workload_scopes import ControllerRevisionScope, JobScope, ReplicaSetScope
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import series


@frozen
class PodOwner:
    """An object of the manifests that creates pods."""

    name: str
    source: Source
    selector: LabelSelector
    pod_spec: str = "spec.template.spec"
    """The path of the pod spec in the object."""
    replicas: int | None = None

    def change(self, *parts: str) -> SuggestedChange:
        """A change to this object."""
        return change(self.source, self.name, *parts)

    def even_spread(self) -> str:
        """The field of its pod spec that spreads its pods over the workers, for a sentence."""
        return inline(even_spread(HOSTNAME, self.selector, is_deployment=self.name.startswith("Deployment/")))


def inline(fields: Yaml) -> str:
    """Fields of a patch, for a sentence.

    >>> inline({"maxSurge": 1, "selector": {"matchLabels": {"app": "web"}}})
    'maxSurge: 1 and selector: {matchLabels: {app: web}}'
    """
    return series(yaml_line({name: value})[1:-1] for name, value in fields.items())


def change(source: Source, name: str, *parts: str) -> SuggestedChange:
    """A change to an object. parts: the edits to make together; `setting` builds an edit of one field."""
    records = [*map(SuggestedChange.of, parts)]
    field = next((each.field for each in records if each.field), "")
    return SuggestedChange(", and ".join(parts), field, name, str(source), any(each.adds_nodes for each in records))


def setting(field: str, text: str, *, adds_nodes: bool = False) -> SuggestedChange:
    """An edit of one field, for `change`. text: the advice, with {field} for the field's path."""
    return SuggestedChange(text.replace("{field}", field), field, adds_nodes=adds_nodes)


def workload_of(scope: ClusterScope, p: PodId, owner: OwnerId | None) -> PodOwner | None:
    """The object that created a pod; None for pods of other controllers."""
    if owner is None:
        bare = scope.bare_pods[p]
        return PodOwner(f"Pod/{p}", bare.source, LabelSelector(match_labels=bare.metadata.labels), "spec")
    of = scope.owner(owner)
    if isinstance(of, ControllerRevisionScope) and of.kind == "StatefulSet":
        stateful_set = scope.stateful_sets[StatefulSetId(of.owner)].manifests[-1]
        return PodOwner(
            f"StatefulSet/{of.owner}", stateful_set.source, stateful_set.selector, replicas=stateful_set.replicas
        )
    if isinstance(of, ControllerRevisionScope):
        daemon_set = scope.daemon_sets[DaemonSetId(of.owner)].manifests[-1]
        return PodOwner(f"DaemonSet/{of.owner}", daemon_set.source, daemon_set.selector)
    if isinstance(of, ReplicaSetScope) and of.deployment is not None:
        deployment = scope.deployments[DeploymentId(of.deployment)][-1]
        return PodOwner(
            f"Deployment/{of.deployment}", deployment.source, deployment.selector, replicas=deployment.replicas
        )
    return workload_of_job(owner, of) if isinstance(of, JobScope) else None


def workload_of_job(name: str, job: JobScope) -> PodOwner:
    """The object that created a Job: itself, or its CronJob. name: with its kind."""
    pod_spec = "spec.template.spec"
    if job.cron_job is not None:
        name, pod_spec = f"CronJob/{job.cron_job}", "spec.jobTemplate.spec.template.spec"
    return PodOwner(name, job.manifests[-1].source, LabelSelector(match_labels=job.template.labels), pod_spec)
