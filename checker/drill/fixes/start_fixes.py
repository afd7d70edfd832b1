"""Fixes for pods that cannot start again, or that all restart at once. Each can do harm, so each is a question."""

from __future__ import annotations

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, changed_spec, changed_template, with_changed
from clusterproof.checker.drill.model.scripts.releases import SYNC_OPTIONS, recreated_by
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import Workload, template_of
from clusterproof.models.kubernetes import api as objects


def keep_in_releases(application: Application, workload: Workload) -> Fix | None:
    """Remove the annotation that makes each release delete the workload."""
    key = recreated_by(workload)
    if not key:
        return None
    annotations = {name: value for name, value in workload.metadata.annotations.items() if name != key}
    changed = attrs.evolve(workload, metadata=attrs.evolve(workload.metadata, annotations=annotations))
    found = Fix(
        application=with_changed(application, workload, changed),
        shown={"metadata": {"annotations": {key: None}}},
        question="can it be released without waiting for other hooks, and can the release adopt the existing object?",
    )
    if key != SYNC_OPTIONS:
        return found
    return attrs.evolve(
        found,
        cause="Force=true with Replace=true, so Argo CD deletes the workload in each sync",
        what_to_do="remove these two sync options",
        question="do its releases leave the selector and other immutable fields alone?",
    )


def start_in_parallel(application: Application, workload: Workload) -> Fix | None:
    """Let a StatefulSet create all its pods at once."""
    if not isinstance(workload, objects.StatefulSet) or workload.pod_management_policy == "Parallel":
        return None
    changed = attrs.evolve(workload, pod_management_policy="Parallel")
    found = changed_spec(application, workload, changed, {"podManagementPolicy": "Parallel"})
    question = "can you create the StatefulSet anew (kubectl delete --cascade=orphan keeps its pods)?"
    return attrs.evolve(found, question=question)


def pull_if_not_present(application: Application, workload: Workload) -> Fix | None:
    """Let containers start from the image that their node has."""
    spec = template_of(workload).spec
    kinds = {"containers": spec.containers, "initContainers": spec.init_containers}
    written = {
        key: [{"name": each.name, "imagePullPolicy": "IfNotPresent"} for each in containers if each.pulls_always]
        for key, containers in kinds.items()
        if any(each.pulls_always for each in containers)
    }
    if not written:
        return None
    containers, first = (tuple(attrs.evolve(c, pulls_always=False) for c in each) for each in kinds.values())
    changed = attrs.evolve(spec, containers=containers, init_containers=first)
    found = changed_template(application, workload, changed, written)
    return attrs.evolve(found, question="does every release get a new tag, so that a node never has an outdated image?")
