"""Fixes for pods that wait for a lock, for their own Service, or for each other."""

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import ANNOTATION, Need
from clusterproof.models.kubernetes.explain.catalogue.fix import (
    Fix,
    field_patch,
    head_of_service,
    head_of_template,
    head_of_workload,
    object_fix,
    pod_fix,
    spec_fix,
)
from clusterproof.models.kubernetes.explain.catalogue.rollouts import recreate, with_outage
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.kubernetes.setup.workloads import template_of


def release_lock_first(target: Target) -> Fix | None:
    """Let a rollout stop the pod that has the lock, although no other pod is ready."""
    workload = target.workload
    if isinstance(workload, api.StatefulSet) and workload.strategy == "RollingUpdate":
        fix = spec_fix(target, {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}})
        what_to_do = f"Replace the pods by hand: {fix.steps or 'use the strategy OnDelete'}."
        price = f"After each release, you must delete the pods of {workload.metadata.name}, the standby pods first."
        return attrs.evolve(fix, what_to_do=what_to_do, price=price)
    if isinstance(workload, api.DaemonSet) and workload.strategy == "RollingUpdate":
        fix = spec_fix(target, {"updateStrategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": "100%"}}})
        return with_outage(target, fix, "Stop the old pods first: set maxSurge to 0 and maxUnavailable to 100%.")
    if isinstance(workload, api.Deployment) and workload.strategy != "Recreate":
        return recreate(target)
    return None


def list_unready_pods(service: api.Service) -> Fix:
    """Let peers find each other before they are ready."""
    fix = object_fix({**head_of_service(service), "spec": {"publishNotReadyAddresses": True}})
    return fix.saying(
        f"Set publishNotReadyAddresses to true in Service/{service.metadata.name}, "
        "so that the pods find each other before they are ready.",
        "that Service has no clients other than its own pods",
    )


def do_without(target: Target, need: Need) -> Fix:
    """Break a cycle at one need. If that takes a change of the application, the patch declares its result."""
    workload = target.workload
    if need.effect == "init-waits":
        fix = pod_fix(workload, {"initContainers": [{"name": need.container, "$patch": "delete"}]})
        condition = f"that container does nothing but wait, and the application retries {need.target}"
        return attrs.evolve(fix, shown={}).saying(f"Remove the init container {need.container}.", condition)
    head, path, annotations = head_of_workload(workload), "metadata.annotations", workload.metadata.annotations
    if not isinstance(workload, api.Pod) and ANNOTATION in template_of(workload).annotations:
        head, path, annotations = head_of_template(workload), f"spec.template.{path}", template_of(workload).annotations
    line = f"{need.target.removeprefix('Service/')}: nothing"
    declared = "\n".join([*annotations.get(ANNOTATION, "").splitlines(), line])
    fix = Fix(patches=(merged(head, field_patch({}, path, {ANNOTATION: declared})),), shown={})
    return fix.saying(
        f"Change the application so that it does not wait for {need.target}, "
        f'and then declare that with the annotation {ANNOTATION}: "{line}".',
        f"{workload.metadata.name} can be made to start and pass its probes without {need.target}",
    )
