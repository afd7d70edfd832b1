"""Fixes for pods that wait for a lock, for their own Service, or for each other."""

from __future__ import annotations

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import ANNOTATION, Need
from clusterproof.models.kubernetes.explain.catalogue.fix import (
    Fix,
    field_patch,
    head_of_service,
    head_of_workload,
    object_fix,
    pod_fix,
    spec_fix,
)
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.kubernetes.setup.workloads import template_of


def release_lock_first(target: Target) -> Fix | None:
    """Let a rollout stop the pod that has the lock, although no other pod is ready."""
    workload = target.workload
    if isinstance(workload, api.StatefulSet) and workload.strategy == "RollingUpdate":
        fix = spec_fix(target, {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}})
        return fix.saying("leave rollouts to yourself", "you delete its pods after each release, the standbys first")
    if isinstance(workload, api.DaemonSet) and workload.strategy == "RollingUpdate":
        fix = spec_fix(target, {"updateStrategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": "100%"}}})
    elif isinstance(workload, api.Deployment) and workload.strategy != "Recreate":
        fix = spec_fix(target, {"strategy": {"type": "Recreate", "rollingUpdate": None}})
    else:
        return None
    condition = "it may be down in each rollout, and after a broken one until you roll back"
    return attrs.evolve(fix, costs_an_outage=True).saying("stop the old pods first", condition)


def list_unready_pods(service: api.Service) -> Fix:
    """Let peers find each other before they are ready."""
    fix = object_fix({**head_of_service(service), "spec": {"publishNotReadyAddresses": True}})
    return fix.saying("list unready pods, too", f"only its own pods use Service/{service.metadata.name}")


def do_without(target: Target, need: Need) -> Fix:
    """Break a cycle at one need. If that takes a change of the application, the patch declares its result."""
    workload = target.workload
    if need.effect == "init-waits":
        fix = pod_fix(workload, {"initContainers": [{"name": need.container, "$patch": "delete"}]})
        condition = f"its init container {need.container} only waits, and the application retries {need.target}"
        return attrs.evolve(fix, shown={}).saying("remove that init container", condition)
    path, annotations = "metadata.annotations", workload.metadata.annotations
    if not isinstance(workload, api.Pod) and ANNOTATION in template_of(workload).annotations:
        path, annotations = f"spec.template.{path}", template_of(workload).annotations
    line = f"{need.target.removeprefix('Service/')}: nothing"
    declared = "\n".join([*annotations.get(ANNOTATION, "").splitlines(), line])
    fix = Fix(patches=(merged(head_of_workload(workload), field_patch({}, path, {ANNOTATION: declared})),), shown={})
    return fix.saying(
        f'change it so, and then declare {ANNOTATION}: "{line}"',
        f"it can be made to start and pass its probes without {need.target}",
    )
