"""Reads where a pod of a running cluster is, and how it is doing.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-v1/#PodStatus
"""

from collections.abc import Iterator, Mapping
from functools import partial

from attrs import evolve

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.api.other import KeyRef
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.api.starts import Stated
from clusterproof.models.kubernetes.api.status import ContainerResources, ContainerStatus, PodStatus
from clusterproof.models.kubernetes.api.written import plain
from clusterproof.models.kubernetes.api.yaml_nodes import node_at
from clusterproof.models.kubernetes.decisions.admission.ledger import POD_SPEC, gates_of_fields
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.manifests.containers import read_ports, read_resource_amounts
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.pods import read_grace
from clusterproof.models.kubernetes.manifests.references import CLASSES
from clusterproof.models.kubernetes.manifests.resizes import HELD_PARTS, Held, read_held
from clusterproof.models.kubernetes.manifests.scheduling import read_affinity, read_tolerations, read_topology_spread
from clusterproof.models.kubernetes.manifests.status_fields import StatusFields
from clusterproof.models.kubernetes.manifests.stored import controller_of, workload_of
from clusterproof.models.kubernetes.manifests.volumes import ROOT_CERTIFICATE
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

PHASES = ("Pending", "Running", "Succeeded", "Failed", "Unknown")

MIRROR = "kubernetes.io/config.mirror"
"""The annotation of the pod that shows a static pod."""
_GATED = ("readinessGates", "resourceClaims", "schedulerName")
"""The fields with a gate that webhooks add to pods, so that a template may lack them."""

_CONTAINER: Parts = {
    **dict.fromkeys(("name", "ports", "resources", "restartPolicy"), True),
    "readinessProbe": {},
    "env": {"valueFrom": {"configMapKeyRef": True}},
    "envFrom": {"configMapRef": True},
}
_CONFIG_MAP: Parts = {"name": True, "optional": True}
_VOLUME: Parts = {
    "configMap": _CONFIG_MAP,
    "emptyDir": {},
    "persistentVolumeClaim": {"claimName": True},
    "projected": {"sources": {"configMap": _CONFIG_MAP}},
}
_STATE: Parts = {"waiting": {"reason": True}, "running": True, "terminated": {"reason": True, "finishedAt": True}}
_CONTAINER_STATUS: Parts = {
    **dict.fromkeys(("name", "ready", "restartCount"), True),
    **HELD_PARTS,
    "state": _STATE,
    "lastState": _STATE,
}
POD_PARTS: Mapping[str, Parts] = {
    "spec": {
        **dict.fromkeys(("nodeName", "overhead", "priority", "resources", "restartPolicy", "tolerations"), True),
        **dict.fromkeys(("affinity", "nodeSelector", "preemptionPolicy", "topologySpreadConstraints"), True),
        **dict.fromkeys(("priorityClassName", "runtimeClassName", "serviceAccountName"), True),
        **dict.fromkeys(("terminationGracePeriodSeconds", *_GATED), True),
        **dict.fromkeys(("containers", "initContainers"), _CONTAINER),
        "volumes": _VOLUME,
    },
    "status": {
        **dict.fromkeys(("message", "nominatedNodeName", "phase", "reason", "resize", "startTime"), True),
        **HELD_PARTS,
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
        controller=controller_of(top.node),
        is_mirror=node_at(metadata.node, "annotations", MIRROR) is not None,
        revision=next((labels[key] for key in REVISION_LABELS.values() if key in labels), ""),
        labels=labels,
        node=spec.text("nodeName", ""),
        finalizers=reader.attempt(partial(metadata.texts, "finalizers"), ()),
        is_terminating=metadata.has("deletionTimestamp"),
        deletion_time=reader.date(metadata, "deletionTimestamp"),
        start_time=reader.time(metadata, "creationTimestamp"),
        source=top.source,
    )
    held = reader.attempt(partial(read_held, top), Held())
    pod = reader.attempt(partial(_with_resources, pod, spec, held), pod)
    pod = reader.attempt(partial(_with_own_spec, pod, spec), pod)
    pod = reader.attempt(partial(_with_needs, pod, spec), pod)
    return reader.attempt(partial(_with_status, pod, top, reader), pod)


def _with_resources(pod: PodStatus, spec: Fields, held: Held) -> PodStatus:
    containers = tuple(_container(each, held) for each in spec.items("containers"))
    init = tuple(_container(each, held) for each in spec.items("initContainers"))
    whole = PodSpec(
        containers=containers,
        init_containers=init,
        requests=held.pod_level_requests(read_resource_amounts(spec.fields_or_empty("resources"), "requests")),
        limits=read_resource_amounts(spec.fields_or_empty("resources"), "limits"),
        priority=spec.integer("priority", 0),
        overhead=read_resource_amounts(spec, "overhead"),
    )
    resources = {
        each.name: ContainerResources(requests=each.requests, memory_limit=each.limits.get("memory") or None)
        for each in (*containers, *(each for each in init if each.restart_policy == "Always"))
    }
    return evolve(pod, spec=whole, priority=whole.priority, requests=pod_requests(whole), resources=resources)


def _with_own_spec(pod: PodStatus, spec: Fields) -> PodStatus:
    containers = (*spec.items("containers"), *spec.items("initContainers"))
    return evolve(
        pod,
        ports=tuple(port for each in (*pod.spec.containers, *pod.spec.init_containers) for port in each.ports),
        tolerations=read_tolerations(spec),
        has_readiness_probe=any(each.has("readinessProbe") for each in containers),
        runs_permanently=spec.text("restartPolicy", "Always") == "Always",
    )


def _with_needs(pod: PodStatus, spec: Fields) -> PodStatus:
    """Add where the pod may run, what it needs to start, and how it stops."""
    volumes = spec.items("volumes")
    claims = filter(None, (each.fields("persistentVolumeClaim") for each in volumes))
    references = [each for each in _config_map_references(spec) if each and not each.boolean("optional", default=False)]
    objects = [f"ConfigMap/{name}" for each in references if (name := each.text("name", "")) != ROOT_CERTIFICATE]
    objects += (f"{kind}/{name}" for field, kind in CLASSES if (name := spec.text(field, "")))
    keys = (KeyRef("ConfigMap", each.text("name", ""), each.text("key", "")) for each in references if each.has("key"))
    others = {name: plain(spec.node.entries[name].node) for name in _GATED if spec.has(name)}
    whole = evolve(
        read_affinity(spec),
        containers=pod.spec.containers,
        init_containers=pod.spec.init_containers,
        requests=pod.spec.requests,
        limits=pod.spec.limits,
        overhead=pod.spec.overhead,
        priority=pod.priority,
        priority_class_name=spec.text("priorityClassName", ""),
        preemption_policy=spec.text("preemptionPolicy", pod.spec.preemption_policy),
        tolerations=pod.tolerations,
        node_selector=spec.text_map("nodeSelector"),
        topology_spread_constraints=read_topology_spread(spec),
        termination_grace_period_seconds=read_grace(spec),
        claims=tuple(each.text("claimName", "") for each in claims),
        has_empty_dir=any(each.has("emptyDir") for each in volumes),
        required_objects=tuple(dict.fromkeys(objects)),
        required_keys=tuple(keys),
        stated=Stated(
            is_admitted=True, runtime_class=spec.text("runtimeClassName", ""), gates=gates_of_fields(others, POD_SPEC)
        ),
    )
    return evolve(pod, spec=whole)


def _config_map_references(spec: Fields) -> Iterator[Fields | None]:
    for volume in spec.items("volumes"):
        yield volume.fields("configMap")
        yield from (each.fields("configMap") for each in volume.fields_or_empty("projected").items("sources"))
    for container in (*spec.items("containers"), *spec.items("initContainers")):
        yield from (each.fields("configMapRef") for each in container.items("envFrom"))
        yield from (each.fields_or_empty("valueFrom").fields("configMapKeyRef") for each in container.items("env"))


def _container(fields: Fields, held: Held) -> Container:
    resources = fields.fields_or_empty("resources")
    limits = read_resource_amounts(resources, "limits")
    name = fields.text("name", "")
    return Container(
        name=name,
        requests=held.container_requests(name, limits | read_resource_amounts(resources, "requests")),
        limits=limits,
        ports=read_ports(fields),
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
        nominated_node=reader.attempt(partial(status.text, "nominatedNodeName", ""), ""),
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
