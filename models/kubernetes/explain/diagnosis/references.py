"""Wrong references: missing keys that pods wait for, and ports of Services on which nothing listens."""

from collections.abc import Collection, Iterator

from attrs import evolve

from clusterproof.models.kubernetes.api import Container, Labels, Service, ServicePort
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.endpoints import port_targets
from clusterproof.models.kubernetes.components.initialization import long_running
from clusterproof.models.kubernetes.decisions.service_ports import Target, ports_listened_on
from clusterproof.models.kubernetes.explain.catalogue.fix import head_of_service
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.guesses import with_port_variable
from clusterproof.models.kubernetes.explain.diagnosis.workloads import (
    about_pod,
    change,
    edit,
    pods_text,
    setting,
    workloads_with,
)
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.missing_keys import missing_keys
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId, ServiceId, StatefulSetId
from clusterproof.system import Diagnosis


def pods_without_keys(c: Cluster, among: Collection[object] | None = None) -> Iterator[Diagnosis]:
    """A diagnosis for every pod that waits with CreateContainerConfigError for a key. among: None for all pods."""
    for p, pod in c.pods.items():
        if pod.node is None or pod.deleting or p in c.containers or (among is not None and p not in among):
            continue
        versions = [c.config_maps[m].version for m in c.scope.config_maps_of(p, pod.owner)]
        for missing in missing_keys(c.scope, p, pod.owner, versions) if all(versions) else ():
            text = f"Use a key that {missing.kind}/{missing.name} has, or add the key {missing.key}."
            found = about_pod(c, p, codes.NEVER_ANSWERS, f"cannot start: {missing}.", text)
            yield evolve(found, involved=(str(Ref(missing.kind, missing.name, c.scope.namespace(p, pod.owner))),))


def wrong_references(c: Cluster, s: ServiceId, among: Collection[object] = ()) -> Iterator[Diagnosis]:
    """The mistakes in a Service: labels that no pod has, and ports on which none of its pods listens.

    among: the pods to consider; empty for all.
    """
    service = c.scope.services[s]
    if not c.scope.pods_of_service[s]:
        labels = ", ".join(f"{key}={value}" for key, value in (service.selector or {}).items())
        yield Diagnosis(
            happened=(f"Service/{s} selects no pod, because no pod has the labels {labels}.",),
            change=(
                change(
                    service.source,
                    f"Service/{s}",
                    selector_advice(service.selector or {}, _labels_of_namesake(c, s), service),
                ),
            ),
            codes=(codes.WRONG_SELECTOR,),
        )
    there = (p for p in c.scope.pods_of_service[s] if p in c.pods and p in c.containers)
    pods = [p for p in there if not among or p in among]
    for position, port in enumerate(service.ports if pods else ()):
        found = {port_targets(c, p, s)[position] for p in pods}
        if Target.ANSWERS in found:
            continue
        why = "nothing listens there" if Target.REFUSES in found else "no container has a port of this name"
        protocol = "" if port.protocol == "TCP" else f"/{port.protocol}"
        text = f"the targetPort of port {port.port} to {_suggested_ports(c, pods[0], port.protocol)}"
        text += ", or exclude these pods from spec.selector." if among else "."
        if Target.REFUSES in found:  # containerPort is only informational, so the Service may be right
            text = f"Declare containerPort {port.target_port} if a container listens there. Otherwise, set {text}"
        else:
            text = f"Set {text}"
        target = f"port {port.target_port}{protocol} of {pods_text(c, pods)}"
        wrong = Diagnosis(
            happened=(f"Service/{s} sends requests to {target}, but {why}.",),
            change=(change(service.source, f"Service/{s}", setting("spec.selector" if among else "spec.ports", text)),),
            codes=(codes.NEVER_ANSWERS,),
            involved=workloads_with(c, pods),
        )
        yield with_port_variable(wrong, c, pods[0], _asked_by(port, c, pods[0]))


def _asked_by(port: ServicePort, c: Cluster, p: PodId) -> Iterator[tuple[Container, int]]:
    """The containers that would answer a port of a Service but for their variable PORT, each with the number."""
    target = port.target_port or port.port
    for container in long_running(c.scope.template(p, c.pods[p].owner).spec):
        numbers = [each.container_port for each in container.ports if target in (each.name, each.container_port)]
        if not (numbers or container.ports) and isinstance(target, int):
            numbers = [target]
        yield from ((container, each) for each in numbers)


def selector_advice(selector: Labels, labels: Labels, service: Service | None = None) -> str:
    """The advice for a Service's selector, with a patch if the Service is given.

    labels: the matchLabels of its workload; empty if they are unknown.
    """
    if labels and labels.items() < selector.items():  # a wider selector might send writes to a standby
        further = yaml_line({key: value for key, value in selector.items() if key not in labels})
        return setting("spec.selector", f"Correct {further} in {{field}}, or label the pods that are meant to answer.")
    text = f"Set {{field}} to {yaml_line(dict(labels))}." if labels else "Set {field} to the labels of the pods."
    if service is None or not labels:
        return setting("spec.selector", text)
    return edit(head_of_service(service), "spec.selector", {**dict.fromkeys(service.selector or ()), **labels}, text)


def _labels_of_namesake(c: Cluster, s: ServiceId) -> Labels:
    """The matchLabels of the workload that has the Service's name; empty if there is none."""
    written = c.scope.deployments.get(DeploymentId(s), ())
    if written:
        return written[-1].selector.match_labels
    stateful_set = c.scope.stateful_sets.get(StatefulSetId(s))
    return stateful_set.manifests[-1].selector.match_labels if stateful_set is not None else {}


def _suggested_ports(c: Cluster, p: PodId, protocol: str) -> str:
    """The ports to suggest instead of a targetPort on which nothing listens."""
    return " or ".join(map(str, listened_ports(c, p, protocol))) or "a port on which a container listens"


def listened_ports(c: Cluster, p: PodId, protocol: str = "TCP") -> list[int]:
    """The ports on which a pod listens, as far as manifests say it."""
    owner = c.pods[p].owner
    contents = [c.scope.config_maps[m][-1] for m in c.scope.config_maps_of(p, owner) if m in c.scope.config_maps]
    found = ports_listened_on(c.scope.template(p, owner).spec, contents)
    return [number for number, of in sorted(found) if of == protocol]
