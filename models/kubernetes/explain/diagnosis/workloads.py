"""Finds the workload in the manifests that a pod comes from, and builds suggested changes to it."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Deployment, LabelSelector, Rollout, Source, StatefulSet
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, Yaml, caution_for, field_patch
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.setup.workloads import FIELDS, Workload
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, OwnerId, PodId, StatefulSetId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.workload_scopes import ControllerRevisionScope, JobScope, ReplicaSetScope
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Diagnosis
from clusterproof.wording import capitalized, counted, series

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
        found = change(self.source, self.name, *parts)
        holder = self.manifest.template_from if isinstance(self.manifest, Rollout) else ""
        if holder and not found.fixes and found.field.startswith(self.pod_spec):
            return change(self.source, self.name, *parts, f"The pod template is in Deployment/{holder}.")
        return found


def advice(*fixes: Fix | None, of: str = "", adds_nodes: bool = False) -> SuggestedChange:
    """The actions of fixes that are to be made together, their caution, and their patches; empty without a fix.

    of: the object that the line is about; by default a workload. A patch for another object names that.
    """
    found, shown, fields = [each for each in fixes if each is not None], dict[str, list[str]](), list[str]()
    for fix in (each for each in found if each.documents):
        patch = fix.documents[0]
        path, _ = _only_field(patch)
        is_own = patch["kind"] in ([Ref.named(of).kind] if of else _WORKLOADS)
        other = "" if is_own else f" for {patch['kind']}/{patch['metadata']['name']}"
        if fix.shown and path:
            in_order = (_only_field(each) for each in (fix.first_patch, patch) if each)
            texts = (yaml_line({field: value})[1:-1] for field, value in in_order)
            shown.setdefault(other, []).append(" in the first step, and then ".join(texts))
        fields += [path] if is_own else []
    summary = " ".join(filter(None, (*(each.what_to_do for each in found), caution_for(found))))
    text = " ".join((summary, *(f"The patch{other} is {', and '.join(parts)}." for other, parts in shown.items())))
    patches = tuple(found) if all(each.documents for each in found) else ()
    return SuggestedChange(text, next(iter(fields), ""), adds_nodes=adds_nodes, fixes=patches, summary=summary)


def _only_field(patch: Yaml) -> tuple[str, Any]:
    """The longest path that leads to all of a patch, and its value. It is empty if only the metadata change."""
    path = next((name for name in ("spec", "webhooks") if name in patch), "")
    value = patch.get(path)
    while isinstance(value, Mapping) and len(value) == 1:
        [(name, value)] = value.items()
        path += f".{name}"
    return path, value


def change(source: Source | str, name: str, *parts: str) -> SuggestedChange:
    """A change to an object. parts: the edits to make together. It has fixes only if all of them do."""
    records = [*map(SuggestedChange.of, filter(None, parts))]
    field = next((each.field for each in records if each.field), "")
    fixes = tuple(fix for each in records for fix in each.fixes) if all(each.fixes for each in records) else ()
    adds_nodes = any(each.adds_nodes for each in records)
    summary = " ".join(each.summary for each in records)
    return SuggestedChange(" ".join(records), field, name, str(source), adds_nodes, fixes, summary)


def setting(field: str, text: str, *, adds_nodes: bool = False) -> SuggestedChange:
    """An edit of one field without a patch, for `change`. text: the advice, with {field} for the field's path."""
    return SuggestedChange(text.replace("{field}", field), field, adds_nodes=adds_nodes)


def alternative(other: SuggestedChange, *, adds_nodes: bool = False) -> SuggestedChange:
    """The words of a change that the user may make instead of an earlier one. It has no patch, so it is not tried."""
    text = f"Alternatively, {other.text[0].lower()}{other.text[1:]}"  # each change begins with a verb
    return setting(other.field, text, adds_nodes=adds_nodes)


def also(other: SuggestedChange) -> SuggestedChange:
    """A change that the user has to make together with an earlier one."""
    text, summary = (f"Also {each[0].lower()}{each[1:]}" for each in (other.text, other.summary))
    return SuggestedChange(text, other.field, adds_nodes=other.adds_nodes, fixes=other.fixes, summary=summary)


def edit(head: Yaml, field: str, value: Any, text: str) -> SuggestedChange:
    """Like `setting`, with the patch that gives the field a value. head: the first fields of a patch for the object."""
    text = text.replace("{field}", field)
    fix = Fix(patches=(field_patch(head, field, value),), shown={}).saying(text)  # its words state it completely
    return SuggestedChange(fix.what_to_do, field, fixes=(fix,))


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
        deployment = scope.deployments[of.deployment][-1]
        return PodOwner(scope.full_name_of(of.deployment), deployment.source, deployment.selector, manifest=deployment)
    return workload_of_job(owner, of) if isinstance(of, JobScope) else None


def workloads_with(c: Cluster, pods: Iterable[PodId]) -> tuple[str, ...]:
    """The full names of the workloads that have created those of some pods that exist."""
    found = (workload_of(c.scope, p, c.pods[p].owner) for p in pods if p in c.pods)
    return tuple(dict.fromkeys(each.name for each in found if each))


def pods_text(c: Cluster, pods: Sequence[PodId]) -> str:
    """Such as `pod web-a`. Without a trace, those whose names are in no input are counted by their workloads."""
    made = [] if c.scope.has_trace else [p for p in pods if c.pods[p].owner and p not in c.scope.existing_pods]
    owners = {p: each.name.partition("/")[2] for p in made if (each := workload_of(c.scope, p, c.pods[p].owner))}
    counts = (f"{counted(n, 'pod') if n > 1 else 'a pod'} of {name}" for name, n in Counter(owners.values()).items())
    named = [p for p in pods if p not in owners]
    return (f"{'pods' if named[1:] else 'pod'} " if named else "") + series([*named, *counts])


def pods_as_subject(c: Cluster, pods: Sequence[PodId]) -> str:
    """The same at the beginning of a sentence."""
    return capitalized(pods_text(c, pods))


def about_pod(c: Cluster, p: PodId, code: str | None, happened: str, *changes: str) -> Diagnosis:
    """What happens to a pod, with alternative changes to its workload if it has one.

    code: None if this is only the effect of another cause.
    happened: sentences, of which the first lacks its subject.
    """
    workload, subject = workload_of(c.scope, p, c.pods[p].owner), pods_as_subject(c, [p])
    edits = tuple(map(workload.change, filter(None, changes))) if workload else ()
    return Diagnosis(happened=(f"{subject} {happened}",), change=edits, about=(p,), codes=(code,) if code else ())


def workload_of_job(name: str, job: JobScope) -> PodOwner:
    """The object that created a Job: itself, or its CronJob. name: with its kind."""
    pod_spec = "spec.template.spec"
    if job.cron_job is not None:
        name, pod_spec = f"CronJob/{job.cron_job}", "spec.jobTemplate.spec.template.spec"
    return PodOwner(name, job.manifests[-1].source, LabelSelector(match_labels=job.template.labels), pod_spec)
