"""Fixes for pods that cannot start again, or that all restart at once. Each can do harm, so each is a question."""

from __future__ import annotations

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of_workload, pod_fix, spec_fix
from clusterproof.checker.drill.model.scripts.releases import SYNC_OPTIONS, recreated_by
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of


def keep_in_releases(_: Application, workload: Workload) -> Fix | None:
    """Remove the annotation that makes each release delete the workload."""
    key = recreated_by(workload)
    if not key:
        return None
    head = head_of_workload(workload)
    found = Fix(
        patches=({**head, "metadata": {**head["metadata"], "annotations": {key: None}}},),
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


def start_in_parallel(_: Application, workload: Workload) -> Fix | None:
    """Let a StatefulSet create all its pods at once."""
    if not isinstance(workload, api.StatefulSet) or workload.pod_management_policy == "Parallel":
        return None
    found = spec_fix(workload, {"podManagementPolicy": "Parallel"})
    question = "can you create the StatefulSet anew (kubectl delete --cascade=orphan keeps its pods)?"
    return attrs.evolve(found, question=question)


def pull_if_not_present(_: Application, workload: Workload) -> Fix | None:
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
    found = pod_fix(workload, written)
    return attrs.evolve(found, question="does every release get a new tag, so that a node never has an outdated image?")
