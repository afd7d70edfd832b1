"""The picture of a cluster at one moment: the real state of everything, beside what kubectl prints.

The two can differ: the pods of a lost machine are dead, but kubectl prints `Running` until the loss is noticed.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import Any, Literal

import attrs

from clusterproof import Map, SetOf
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components import apiserver, node_objects
from clusterproof.models.kubernetes.components.endpoints import (
    Availability,
    availability,
    entry_ports,
    listens,
    live_endpoints,
)
from clusterproof.models.kubernetes.explain.diagnosis.routes import Routes, frozen_routes
from clusterproof.models.kubernetes.kubectl.api_objects.daemon_sets import daemon_sets
from clusterproof.models.kubernetes.kubectl.api_objects.deployments import deployments
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.nodes import nodes
from clusterproof.models.kubernetes.kubectl.api_objects.pods import pods
from clusterproof.models.kubernetes.kubectl.api_objects.stateful_sets import stateful_sets
from clusterproof.models.kubernetes.kubectl.printers.kinds import DAEMON_SET, DEPLOYMENT, NODE, POD, STATEFUL_SET
from clusterproof.models.kubernetes.kubectl.printers.table import Options
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus, ContainerState, Machine, PodPhase
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId, pod_name
from clusterproof.runtime.instances import text_of
from clusterproof.runtime.records import own_fields
from clusterproof.state_class import is_state_class
from clusterproof.wording import counted, some_of

Grade = Literal["good", "waiting", "bad"]

NO_ANSWER = "no answer"
"""The text that replaces kubectl's output while no API server answers."""
_REUSED = "a new pod, with the name of a deleted one"
"""The model has few names, so the old pod would seem to have moved."""

_REQUESTS: Mapping[Availability, tuple[str, Grade]] = {
    Availability.ANSWERED: ("every request is answered", "good"),
    Availability.SOME_FAIL: ("some requests fail", "waiting"),
    Availability.NONE_ANSWERED: ("every request fails", "bad"),
}
_ENDED: Mapping[ContainerState, tuple[str, Grade]] = {
    ContainerState.INITIALIZING: ("initializing", "waiting"),
    ContainerState.EXITED: ("stopped", "bad"),
    ContainerState.COMPLETED: ("completed", "good"),
}


@frozen(kw_only=True)
class PictureItem:
    """A Service, workload, node or pod in the picture."""

    name: str
    really: str
    """The real state."""
    reported: str = ""
    """The state that kubectl prints."""
    grade: Grade = "good"
    note: str = ""
    unnoticed: bool = False
    """Whether the state is bad, but kubectl reports a good one."""
    inside: tuple[PictureItem, ...] = ()
    """The pods of a node."""


Picture = Mapping[str, tuple[PictureItem, ...]]
"""The items under each heading: Services, Workloads, Custom objects, Your fields, Nodes."""


def picture(instant: Instant) -> Picture:
    """The picture of a moment."""
    instant = attrs.evolve(instant, at_seconds=None)  # timestamps take long to find, and are not shown
    answers = apiserver.is_serving(instant.cluster)
    return {
        "Services": tuple(_services(instant.cluster, answers=answers)),
        "Workloads": tuple(_workloads(instant, answers=answers)),
        "Custom objects": tuple(_custom_objects(instant.cluster)),
        "Your fields": tuple(_own_fields(instant.cluster)),
        "Nodes": tuple(_nodes(instant, answers=answers)),
    }


def _services(c: Cluster, *, answers: bool) -> Iterator[PictureItem]:
    for s, service in c.services.items():
        if service.exists:
            really, grade = _REQUESTS[availability(c, s)]
            if stale := frozen_routes(c, s):
                really += f": {_stale_route(c, stale)}"
            elif grade == "good" and (closed := _closed_entry(c, s)):
                really, grade = f"{really} inside the cluster, but {closed}", "waiting"
            ready = sum(endpoint.condition.conditions.ready for endpoint in service.endpoints.values())
            reported = counted(ready, "ready endpoint") if answers else NO_ANSWER
            unnoticed = answers and grade == "bad" and ready > 0
            yield PictureItem(name=s, really=really, reported=reported, grade=grade, unnoticed=unnoticed)


def _closed_entry(c: Cluster, s: ServiceId) -> str:
    """Why requests from the host fail although the Service answers; empty if they do not."""
    for n, port in entry_ports(c, s):
        if not c.machines[n].up:
            return f"the host's port leads to {n}, which is down"
        if port is None or not live_endpoints(c, n, s, port):
            return "none on the host's port"
    return ""


def _stale_route(c: Cluster, stale: Routes) -> str:
    routes = "the endpoints" if stale.node is None else f"the rules on {stale.node}"
    old, new = (some_of([pod_name(p) for p in each]) for each in (stale.pods(c), stale.missing(c)))
    return f"{routes} still lead to {old}, and not to {new}" if old else f"{routes} do not lead to {new}"


def _workloads(instant: Instant, *, answers: bool) -> Iterator[PictureItem]:
    """The column READY of kubectl, beside the number of pods that really run."""
    scope, options = instant.cluster.scope, Options(now=instant.now)
    c = instant.cluster
    for d, one in zip(c.deployments, deployments(instant), strict=True):
        yield _workload(c, d, scope.pods_of_deployment[d], str(DEPLOYMENT.cells(one, options)[1]), answers=answers)
    for s, one in zip(c.stateful_sets, stateful_sets(instant), strict=True):
        pods_of_set = scope.stateful_sets[s].all_pods
        yield _workload(c, s, pods_of_set, str(STATEFUL_SET.cells(one, options)[1]), answers=answers)
    for daemon, one in zip(c.daemon_sets, daemon_sets(instant), strict=True):
        _, desired, _, ready, *_ = DAEMON_SET.cells(one, options)
        yield _workload(c, daemon, scope.daemon_sets[daemon].all_pods, f"{ready}/{desired}", answers=answers)


def _workload(c: Cluster, name: str, its_pods: Collection[PodId], ready: str, *, answers: bool) -> PictureItem:
    running = sum(_container_state(c, p)[1] == "good" for p in its_pods if p in c.containers)
    reported, wanted = map(int, ready.split("/"))
    # A rollout may hang while all old pods run.
    pending = sum(c.pods[p].phase is PodPhase.PENDING for p in its_pods if p in c.pods) if running >= wanted else 0
    return PictureItem(
        name=name,
        really=f"{running} of {wanted} run" + (f", and {counted(pending, 'new pod')} pending" if pending else ""),
        reported=f"{ready} ready" if answers else NO_ANSWER,
        grade="good" if running >= wanted and not pending else "waiting" if running else "bad",
        unnoticed=answers and running < wanted <= reported,
    )


def _custom_objects(c: Cluster) -> Iterator[PictureItem]:
    """The custom objects with the status that their controllers wrote."""
    for o, custom_object in c.custom_objects.items():
        if custom_object.exists:
            status = (f"{path}: {value}" for path, value in custom_object.status.items() if value not in (None, ""))
            yield PictureItem(name=o, really=", ".join(status) or "no status yet")


def _own_fields(c: Cluster) -> Iterator[PictureItem]:
    """The fields of the user's subclass."""
    cls: Any = type(c)
    return (PictureItem(name=name, really=_text(getattr(c, name))) for name in own_fields(cls))


def _text(value: Any) -> str:
    if is_state_class(type(value)):
        return f"({', '.join(f'{k}: {_text(v)}' for k, v in attrs.asdict(value, recurse=False).items())})"
    if isinstance(value, Map):
        return ", ".join(f"{text_of(key)}: {_text(each)}" for key, each in value.items()) or "empty"
    if isinstance(value, SetOf | frozenset | tuple):
        return ", ".join(map(_text, value)) or "empty"
    return text_of(value)


# ---------------------------------------------------------------- nodes and their pods


def _nodes(instant: Instant, *, answers: bool) -> Iterator[PictureItem]:
    c, options = instant.cluster, Options(now=instant.now)
    says = {one["metadata"]["name"]: str(NODE.cells(one, options)[1]) for one in nodes(instant)}
    inside: dict[NodeId | None, list[PictureItem]] = {}
    for (p, pod), one in zip(c.pods.items(), pods(instant), strict=True):
        _, ready, status, *_ = POD.cells(one, options)
        reported = f"{ready} {status}" if answers else NO_ANSWER
        really, grade = _pod_state(c, p)
        unnoticed = answers and grade != "good" and status == "Running" and _all_ready(str(ready))
        item = PictureItem(name=pod_name(p), really=really, reported=reported, grade=grade, unnoticed=unnoticed)
        if any(p in step.before.pods and p not in step.after.pods for step in instant.past):
            item = attrs.evolve(item, note=_REUSED)
        inside.setdefault(pod.node, []).append(item)
    for p, container in c.containers.items():
        if p not in c.pods:
            really, _ = _container_state(c, p)
            gone = PictureItem(name=pod_name(p), really=really, reported="deleted", grade="waiting")
            inside.setdefault(container.node, []).append(gone)
    for n in c.scope.nodes:
        really, grade = _machine_state(c.machines[n])
        exists = node_objects.exists(c, n)
        reported = (says.get(n, "deleted") if exists else "deleted") if answers else NO_ANSWER
        unnoticed = answers and grade == "bad" and exists and c.nodes[n].ready is ConditionStatus.TRUE
        own = tuple(inside.get(n, ()))
        yield PictureItem(name=n, really=really, reported=reported, grade=grade, unnoticed=unnoticed, inside=own)
    if None in inside:
        yield PictureItem(name="", really="no node yet", grade="waiting", inside=tuple(inside[None]))


def _all_ready(ready: str) -> bool:
    """Whether a READY column, such as 1/1, says that all containers are ready."""
    count, _, total = ready.partition("/")
    return count == total


def _machine_state(machine: Machine) -> tuple[str, Grade]:
    if not machine.up:
        return ("lost" if machine.lost else "off"), "bad"
    if not machine.link:
        return "cut off from the network", "bad"
    processes = {"kubelet": machine.kubelet, "container runtime": machine.runtime, "kube-proxy": machine.proxy}
    stopped = [name for name, runs in processes.items() if not runs]
    return (f"{' and '.join(stopped)} stopped", "bad") if stopped else ("runs", "good")


def _pod_state(c: Cluster, p: PodId) -> tuple[str, Grade]:
    """The real state of a pod, whatever its kubelet has reported."""
    pod = c.pods[p]
    if pod.phase in (PodPhase.SUCCEEDED, PodPhase.FAILED):
        return pod.phase.value.lower(), "good" if pod.phase is PodPhase.SUCCEEDED else "bad"
    if pod.node is None:
        return ("fits no node" if pod.unschedulable else "waits for a node"), "waiting"
    if not c.machines[pod.node].up:
        return "dead", "bad"
    if p in c.containers:
        return _container_state(c, p)
    return ("stopped" if pod.phase is PodPhase.RUNNING else "not started"), "waiting"


def _container_state(c: Cluster, p: PodId) -> tuple[str, Grade]:
    container: Any = c.containers[p]
    if not c.machines[container.node].up:
        return "dead", "bad"
    if container.state is not ContainerState.RUNNING:
        return _ENDED[container.state]
    if container.stopping.armed:
        return "stopping", "waiting"
    return ("runs", "good") if listens(c, p) else ("does not answer yet", "waiting")
