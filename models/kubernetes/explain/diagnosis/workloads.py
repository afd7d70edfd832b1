"""Finds the workload in the manifests that a pod comes from, and builds suggested changes to it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Deployment, LabelSelector, Service, Source, StatefulSet
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.setup.workloads import FIELDS, Workload, template_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, OwnerId, PodId, StatefulSetId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.workload_scopes import ControllerRevisionScope, JobScope, ReplicaSetScope
from clusterproof.suggested_changes import SuggestedChange

_WORKLOADS = tuple(FIELDS.values())


@frozen
class PodOwner:
    """An object of the manifests that creates pods."""

    name: str
    source: Source
    selector: LabelSelector
    pod_spec: str = "spec.template.spec"
    """The path of the pod spec in the object."""
    manifest: Workload | None = None
    """None for a Job."""

    @property
    def replicas(self) -> int | None:
        """None for a workload that cannot be scaled."""
        return self.manifest.replicas if isinstance(self.manifest, Deployment | StatefulSet) else None

    def change(self, *parts: str) -> SuggestedChange:
        """A change to this object."""
        return change(self.source, self.name, *parts)

    def target(self, c: Cluster, pods: Iterable[PodId] = (), service: Service | None = None) -> Target | None:
        """What the catalogue of fixes needs to know about it and some of its pods; None for a Job."""
        if self.manifest is None:
            return None
        budgets = dict.fromkeys(b for p in pods for b in c.scope.budgets_of_pod.get(p, ()))
        return Target(
            workload=self.manifest,
            written=self.manifest,
            containers=template_of(self.manifest).spec.containers,
            ports=service.ports if service else (),
            budgets=[c.scope.budgets[b] for b in budgets],
            budget_names=c.scope.budgets.keys(),
            job_labels=[job.template.labels for job in c.scope.jobs.values()],
        )


def advice(*fixes: Fix | None, kinds: Collection[str] = _WORKLOADS, adds_nodes: bool = False) -> SuggestedChange:
    """The words and patches of fixes that are to be made together, after their questions; empty without a fix.

    kinds: those of the object that the line is about. A patch for another kind names its object.
    """
    found, parts, fields = [each for each in fixes if each is not None], list[str](), list[str]()
    for fix in found:
        patch = next(iter((*fix.patches, *fix.resources)), None)
        if patch is None:
            parts.append(fix.what_to_do)
            continue
        path, value = "spec", patch["spec"]
        while isinstance(value, Mapping) and len(value) == 1:
            [(name, value)] = value.items()
            path += f".{name}"
        other = "" if patch["kind"] in kinds else f"{patch['kind']}/{patch['metadata']['name']}, "
        parts.append(f"{fix.what_to_do} ({other}{yaml_line({path: value})[1:-1]})")
        fields += [] if other else [path]
    questions = " And ".join(each.question for each in found if each.question)
    text = (f"{questions} If so, " if questions else "") + ", and ".join(parts)
    return SuggestedChange(
        f"{text}, or add nodes" if adds_nodes else text, next(iter(fields), ""), adds_nodes=adds_nodes
    )


def change(source: Source, name: str, *parts: str) -> SuggestedChange:
    """A change to an object. parts: the edits to make together; `setting` builds an edit of one field."""
    parts = tuple(filter(None, parts))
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
        return PodOwner(f"Pod/{p}", bare.source, LabelSelector(match_labels=bare.metadata.labels), "spec", bare)
    of = scope.owner(owner)
    if isinstance(of, ControllerRevisionScope) and of.kind == "StatefulSet":
        stateful_set = scope.stateful_sets[StatefulSetId(of.owner)].manifests[-1]
        return PodOwner(f"StatefulSet/{of.owner}", stateful_set.source, stateful_set.selector, manifest=stateful_set)
    if isinstance(of, ControllerRevisionScope):
        daemon_set = scope.daemon_sets[DaemonSetId(of.owner)].manifests[-1]
        return PodOwner(f"DaemonSet/{of.owner}", daemon_set.source, daemon_set.selector, manifest=daemon_set)
    if isinstance(of, ReplicaSetScope) and of.deployment is not None:
        deployment = scope.deployments[DeploymentId(of.deployment)][-1]
        return PodOwner(f"Deployment/{of.deployment}", deployment.source, deployment.selector, manifest=deployment)
    return workload_of_job(owner, of) if isinstance(of, JobScope) else None


def workload_of_job(name: str, job: JobScope) -> PodOwner:
    """The object that created a Job: itself, or its CronJob. name: with its kind."""
    pod_spec = "spec.template.spec"
    if job.cron_job is not None:
        name, pod_spec = f"CronJob/{job.cron_job}", "spec.jobTemplate.spec.template.spec"
    return PodOwner(name, job.manifests[-1].source, LabelSelector(match_labels=job.template.labels), pod_spec)
