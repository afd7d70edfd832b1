"""Pods and pod templates.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-v1/ and
pkg/apis/core/v1/defaults.go (SetDefaults_PodSpec), pkg/apis/core/validation/validation.go (ValidatePodSpec)
"""

from collections.abc import Collection, Generator, Mapping, Sequence
from contextlib import contextmanager

from attrs import evolve

from clusterproof.models.kubernetes.api import Container, Pod, PodSpec, PodTemplate, defaults
from clusterproof.models.kubernetes.api.quantity import HUGE_PAGES
from clusterproof.models.kubernetes.api.starts import Stated
from clusterproof.models.kubernetes.api.written import plain
from clusterproof.models.kubernetes.decisions.admission.ledger import POD_METADATA, POD_SPEC, gates_of_fields
from clusterproof.models.kubernetes.decisions.admission.pod_validation import Amounts, container_requests
from clusterproof.models.kubernetes.decisions.admission.priority import SYSTEM_PRIORITIES
from clusterproof.models.kubernetes.decisions.failing_starts import verify_run_as_non_root
from clusterproof.models.kubernetes.decisions.pod_security import evaluate_annotations, evaluate_pod
from clusterproof.models.kubernetes.manifests.containers import (
    read_container,
    read_container_amounts,
    read_resource_amounts,
)
from clusterproof.models.kubernetes.manifests.errors import ManifestError, quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.metadata import read_metadata, read_template_metadata
from clusterproof.models.kubernetes.manifests.names import DNS_SUBDOMAIN, LABEL_KEY, read_labels
from clusterproof.models.kubernetes.manifests.pod_validation import refuse_invalid_pod, refuse_invalid_template
from clusterproof.models.kubernetes.manifests.priorities import POLICIES
from clusterproof.models.kubernetes.manifests.probes import check_pre_stop_sleep
from clusterproof.models.kubernetes.manifests.references import with_references
from clusterproof.models.kubernetes.manifests.rules import refuse_repeats
from clusterproof.models.kubernetes.manifests.scheduling import read_affinity, read_tolerations, read_topology_spread
from clusterproof.models.kubernetes.manifests.volumes import with_volumes


def read_pod(top: Fields) -> Pod:
    """A pod without a controller."""
    metadata = read_metadata(top)
    spec = top.required_fields("spec", "write the pod's spec with its containers")
    pod = Pod(metadata=metadata, spec=_read_spec(spec, metadata.annotations), source=top.source)
    refuse_invalid_pod(spec, pod.spec, metadata.labels)
    top.close()
    return pod


def read_pod_template(
    workload: Fields, restart_policies: Collection[str] = ("Always",), claims: Collection[str] = ()
) -> PodTemplate:
    """The pod template of a workload.

    restart_policies: the allowed values: Always, unless the pods run to completion.
    claims: the names of the volumeClaimTemplates.
    """
    template = workload.required_fields("template", "write the pod template (render patches first)")
    labels, annotations = read_template_metadata(template)
    spec_fields = template.required_fields("spec", "write the template's spec with its containers")
    if (policy := spec_fields.text("restartPolicy", None) or "Always") not in restart_policies:
        words = " or ".join(restart_policies)
        spec_fields.fail("restartPolicy", f"is {quoted(policy)}; write {words}, no other is allowed here")
    spec = _read_spec(spec_fields, annotations, claims)
    # Source: ValidatePodTemplateSpec, and ValidatePodTemplateSpecForReplicaSet with its like for the other kinds
    if spec_fields.items("ephemeralContainers"):
        spec_fields.fail("ephemeralContainers", "is not allowed in a template; remove it, and use kubectl debug")
    if spec.restart_policy == "Always" and spec_fields.has("activeDeadlineSeconds"):
        spec_fields.fail("activeDeadlineSeconds", "is allowed only for Jobs and single pods; remove it")
    refuse_invalid_template(spec_fields, spec)
    template.close()
    if gates := gates_of_fields(plain(template.fields_or_empty("metadata").node), POD_METADATA):
        spec = evolve(spec, stated=evolve(spec.stated, gates=(*gates, *spec.stated.gates)))
    return PodTemplate(labels=labels, annotations=annotations, spec=spec)


def _read_spec(spec: Fields, annotations: Mapping[str, str], made_claims: Collection[str] = ()) -> PodSpec:
    """The spec of a pod with its defaults, before admission.

    annotations: those of the pod, which may violate Pod Security, too.
    made_claims: the volumeClaimTemplates of a StatefulSet, which replace volumes with the same names.
    """
    affinity, class_name = read_affinity(spec), DNS_SUBDOMAIN.optional(spec, "priorityClassName")
    host_network = spec.boolean("hostNetwork", default=False)
    containers, init_containers = _read_containers(spec, host_network=host_network)
    requests, limits = _read_pod_resources(spec)
    read = evolve(
        with_volumes(affinity, spec, made_claims),
        containers=containers,
        init_containers=init_containers,
        restart_policy=spec.choice("restartPolicy", ("Always", "OnFailure", "Never"), "Always"),
        termination_grace_period_seconds=read_grace(spec),
        node_name=DNS_SUBDOMAIN.optional(spec, "nodeName") or None,
        scheduling_gates=_read_scheduling_gates(spec),
        node_selector=read_labels(spec, "nodeSelector"),
        topology_spread_constraints=read_topology_spread(spec),
        tolerations=read_tolerations(spec),
        priority=SYSTEM_PRIORITIES.get(class_name, spec.integer("priority", 0)),
        priority_class_name=class_name,
        preemption_policy=spec.choice("preemptionPolicy", POLICIES, POLICIES[0]),
        host_network=host_network,
        requests=_requests_of_pod(requests, limits, (*containers, *init_containers)),
        limits=limits,
        overhead=read_container_amounts(spec, "overhead"),
    )
    all_fields = (*spec.items("containers"), *spec.items("initContainers"))
    for fields, container in zip(all_fields, (*containers, *init_containers), strict=True):
        check_pre_stop_sleep(fields, container.pre_stop_sleep_seconds, read.termination_grace_period_seconds)
    spec.close()
    spec.fields_or_empty("os").choice("name", ("linux", "windows"), None)  # only validated, so it comes after `close`
    written = plain(spec.node)
    written = written if isinstance(written, dict) else {}
    read = evolve(read, forbidden_root=verify_run_as_non_root(written), stated=_stated(spec, read, requests, written))
    security = (*evaluate_pod(written), *evaluate_annotations(annotations))
    return with_references(evolve(read, not_modelled=spec.not_modelled(), security=security), spec, made_claims)


def _stated(spec: Fields, read: PodSpec, requests: Amounts, written: object) -> Stated:
    return Stated(
        priority=spec.integer("priority", None),
        preemption_policy=read.preemption_policy if spec.has("preemptionPolicy") else None,
        runtime_class=text_at(spec.node, "runtimeClassName") or "",
        overhead=read.overhead,
        node_selector=read.node_selector,
        requests=requests,
        container_requests=container_requests(read),
        invalid=tuple(why for path, why in spec.document.invalid_in_pods if path == spec.path),
        gates=gates_of_fields(written, POD_SPEC),
    )


def read_grace(spec: Fields) -> int:
    """A negative grace period is one second. Source: pkg/apis/core/v1/conversion.go (Convert_v1_Pod_To_core_Pod)"""
    seconds = spec.seconds("terminationGracePeriodSeconds", defaults.POD["terminationGracePeriodSeconds"])
    return 1 if seconds < 0 else seconds


def _read_scheduling_gates(spec: Fields) -> tuple[str, ...]:
    """The gates to remove before the pod is scheduled. Source: validatePodSpec (schedulingGates, nodeName)"""
    items, gates = spec.items("schedulingGates"), []
    for fields in items:
        gates.append(LABEL_KEY.required(fields, "name", "write the gate's name"))
        fields.close()
    refuse_repeats(zip(items, gates, strict=True), "name")
    if gates and spec.text("nodeName", ""):
        with _only_for_pods(spec):
            spec.fail("nodeName", "may not be given with schedulingGates; remove one")
    return tuple(gates)


def _read_containers(spec: Fields, *, host_network: bool) -> tuple[tuple[Container, ...], tuple[Container, ...]]:
    all_fields = spec.items("containers")
    if not all_fields:
        spec.fail("containers", "is missing or empty; write at least one container")
    init_fields = spec.items("initContainers")
    containers = tuple(read_container(fields) for fields in all_fields)
    init_containers = tuple(read_container(fields, init=True) for fields in init_fields)
    names = (each.name for each in (*init_containers, *containers))
    refuse_repeats(zip((*init_fields, *all_fields), names, strict=True), "name")
    _refuse_same_host_port(all_fields, containers)
    for fields, container in zip(init_fields, init_containers, strict=True):
        _refuse_same_host_port([fields], [container])
    for fields, container in zip((*all_fields, *init_fields), (*containers, *init_containers), strict=True):
        if container.image != container.image.strip():  # Source: validateContainerOnlyForPod
            with _only_for_pods(spec):
                fields.fail("image", "begins or ends with white space; remove it")
    if host_network:
        containers = tuple(map(_on_host_network, all_fields, containers))
        init_containers = tuple(map(_on_host_network, init_fields, init_containers))
        with _only_for_pods(spec):
            _refuse_same_host_port(all_fields, containers)
    return containers, init_containers


@contextmanager
def _only_for_pods(spec: Fields) -> Generator[None]:
    """Turn an error into a warning inside a template: the API server applies these rules only to pods."""
    try:
        yield
    except ManifestError as error:
        if not spec.path.endswith("template.spec"):
            raise
        spec.document.warn(error.line, error.field, f"makes Kubernetes refuse every pod: {error.message}")
        field = error.field.removeprefix(f"{spec.path}.")
        spec.document.invalid_in_pods.append((spec.path, f"{field}: {error.message}"))


def _refuse_same_host_port(all_fields: Sequence[Fields], containers: Sequence[Container]) -> None:
    """Refuse a host port that is used twice. Source: validation.go (checkHostPortConflicts)"""
    ports = (
        (port_fields, f"{port.host_ip}:{port.host_port}/{port.protocol}".removeprefix(":"))
        for fields, container in zip(all_fields, containers, strict=True)
        for port_fields, port in zip(fields.items("ports"), container.ports, strict=True)
        if port.host_port
    )
    refuse_repeats(ports, "hostPort")


def _on_host_network(fields: Fields, container: Container) -> Container:
    """On the node's network every container port is a host port.

    Source: pkg/apis/core/v1/defaults.go (defaultHostNetworkPorts), validation.go (validatePodHostNetworkDeps)
    """
    for port in container.ports:
        if port.host_port not in (0, port.container_port):
            fields.fail("ports", f"hostPort {port.host_port} must equal containerPort with hostNetwork; remove it")
    return evolve(container, ports=tuple(evolve(port, host_port=port.container_port) for port in container.ports))


def _read_pod_resources(spec: Fields) -> tuple[Amounts, Amounts]:
    """The pod-level requests and limits as they are written. Older versions drop them, whatever they are."""
    resources = spec.fields_or_empty("resources")
    requests, limits = read_resource_amounts(resources, "requests"), read_resource_amounts(resources, "limits")
    resources.close()
    return requests, limits


def _requests_of_pod(requests: Amounts, limits: Amounts, containers: Collection[Container]) -> Amounts:
    """The pod-level requests that replace those of the containers. A limit is the default if no container has one.

    Source: pkg/apis/core/v1/defaults.go (defaultPodRequests)
    """
    by_containers = {name for each in containers for name in each.requests if not name.startswith(HUGE_PAGES)}
    return {**{name: amount for name, amount in limits.items() if name not in by_containers}, **requests}
