"""Reads where a pod of a running cluster is, and how it is doing.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-v1/#PodStatus
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from attrs import evolve

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.api.status import ContainerResources, ContainerStatus, PodStatus
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.manifests.containers import read_ports, read_resource_amounts
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.scheduling import read_tolerations
from clusterproof.models.kubernetes.manifests.status_fields import StatusFields
from clusterproof.models.kubernetes.manifests.stored import workload_of
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

PHASES = ("Pending", "Running", "Succeeded", "Failed", "Unknown")

_CONTAINER: Parts = {**dict.fromkeys(("name", "ports", "resources", "restartPolicy"), True), "readinessProbe": {}}
_STATE: Parts = {"waiting": {"reason": True}, "running": True, "terminated": {"reason": True, "finishedAt": True}}
_CONTAINER_STATUS: Parts = {"name": True, "ready": True, "restartCount": True, "state": _STATE, "lastState": _STATE}
POD_PARTS: Mapping[str, Parts] = {
    "spec": {
        **dict.fromkeys(("nodeName", "overhead", "priority", "resources", "restartPolicy", "tolerations"), True),
        **dict.fromkeys(("containers", "initContainers"), _CONTAINER),
    },
    "status": {
        **dict.fromkeys(("message", "phase", "reason", "startTime"), True),
        **dict.fromkeys(("containerStatuses", "initContainerStatuses"), _CONTAINER_STATUS),
        "conditions": dict.fromkeys(("lastTransitionTime", "message", "reason", "status", "type"), True),
    },
}
"""The fields that are read here, besides the metadata. None of them holds a setting or a program's output."""


def read_pod_status(top: Fields, namespace: str, reader: StatusFields) -> PodStatus:
    """A pod. Raises ManifestError if its name or node is damaged; any other damaged part is left out."""
    metadata, spec = top.fields_or_empty("metadata"), top.fields_or_empty("spec")
    labels: dict[str, str] = reader.attempt(partial(metadata.text_map, "labels"), {})
    kind, name = workload_of(top.node)
    pod = PodStatus(
        namespace=namespace,
        name=metadata.text("name", ""),
        workload=(kind, namespace, name),
        revision=next((labels[key] for key in REVISION_LABELS.values() if key in labels), ""),
        labels=labels,
        node=spec.text("nodeName", ""),
        finalizers=reader.attempt(partial(metadata.texts, "finalizers"), ()),
        is_terminating=metadata.has("deletionTimestamp"),
        deletion_time=reader.date(metadata, "deletionTimestamp"),
        start_time=reader.time(metadata, "creationTimestamp"),
        source=top.source,
    )
    pod = reader.attempt(partial(_with_resources, pod, spec), pod)
    pod = reader.attempt(partial(_with_own_spec, pod, spec), pod)
    return reader.attempt(partial(_with_status, pod, top, reader), pod)


def _with_resources(pod: PodStatus, spec: Fields) -> PodStatus:
    containers, init = (tuple(map(_container, spec.items(name))) for name in ("containers", "initContainers"))
    whole = PodSpec(
        containers=containers,
        init_containers=init,
        requests=read_resource_amounts(spec.fields_or_empty("resources"), "requests"),
        overhead=read_resource_amounts(spec, "overhead"),
    )
    resources = {
        each.name: ContainerResources(requests=each.requests, memory_limit=each.limits.get("memory") or None)
        for each in (*containers, *(each for each in init if each.restart_policy == "Always"))
    }
    return evolve(pod, priority=spec.integer("priority", 0), requests=pod_requests(whole), resources=resources)


def _with_own_spec(pod: PodStatus, spec: Fields) -> PodStatus:
    containers = (*spec.items("containers"), *spec.items("initContainers"))
    return evolve(
        pod,
        ports=tuple(port for each in containers for port in read_ports(each)),
        tolerations=read_tolerations(spec),
        has_readiness_probe=any(each.has("readinessProbe") for each in containers),
        runs_permanently=spec.text("restartPolicy", "Always") == "Always",
    )


def _container(fields: Fields) -> Container:
    resources = fields.fields_or_empty("resources")
    limits = read_resource_amounts(resources, "limits")
    return Container(
        name=fields.text("name", ""),
        requests=limits | read_resource_amounts(resources, "requests"),
        limits=limits,
        restart_policy=fields.text("restartPolicy", None),
    )


def _with_status(pod: PodStatus, top: Fields, reader: StatusFields) -> PodStatus:
    status = top.fields_or_empty("status")
    conditions = reader.conditions(status)
    ready, scheduled = conditions.get("Ready"), conditions.get("PodScheduled")
    phase = reader.attempt(partial(status.choice, "phase", PHASES, "Running"), "Running")
    read = partial(_container_status, reader)
    init, own = (reader.each(status, name, read) for name in ("initContainerStatuses", "containerStatuses"))
    is_ready = all(each for _, each in own) if ready is None else ready.holds
    reason, message = (reader.attempt(partial(status.text, name, ""), "") for name in ("reason", "message"))
    if scheduled is not None and not scheduled.holds:
        reason, message = scheduled.reason, scheduled.message
    return evolve(
        pod,
        phase=phase,
        reason=reason,
        message=message,
        is_ready=is_ready and phase == "Running",
        start_time=reader.time(status, "startTime") or (scheduled and scheduled.since) or pod.start_time,
        ready_time=None if ready is None else ready.since,
        containers=tuple(each for each, _ in (*init, *own)),
    )


def _container_status(reader: StatusFields, fields: Fields) -> tuple[ContainerStatus, bool]:
    """The status of a container, and whether it is ready."""
    state = fields.fields_or_empty("state")
    ended = state.fields("terminated") or fields.fields_or_empty("lastState").fields_or_empty("terminated")
    found = ContainerStatus(
        name=fields.text("name", ""),
        restarts=reader.attempt(partial(fields.integer, "restartCount", 0, minimum=0), 0),
        waiting=state.fields_or_empty("waiting").text("reason", ""),
        exit_reason=ended.text("reason", ""),
        exit_time=reader.time(ended, "finishedAt"),
        start_time=reader.time(state.fields_or_empty("running"), "startedAt"),
    )
    return found, fields.boolean("ready", default=not found.waiting)
