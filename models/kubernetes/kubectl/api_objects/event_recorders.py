"""The events that components record for their steps.

Source: the recorders in pkg/scheduler, pkg/kubelet/events/event.go and pkg/controller/{replicaset,deployment,
statefulset,daemon,job,tainteviction,nodelifecycle}
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components import initialization, node_objects, scheduler
from clusterproof.models.kubernetes.decisions.scheduler import explain
from clusterproof.models.kubernetes.kubectl.api_objects.instant import PastStep
from clusterproof.models.kubernetes.kubectl.api_objects.jobs import MESSAGES
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import (
    plain_name,
)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.job_state import JobEnd
from clusterproof.models.kubernetes.state.names import JobId, NodeId, OwnerId, PodId


@frozen(kw_only=True)
class Event:
    """A recorded event. kind, name and namespace identify the object that it is about."""

    kind: str
    name: str
    namespace: str
    reason: str
    message: str
    component: str
    host: str = ""
    """The node, if a kubelet recorded the event."""
    warning: bool = False


def _scheduled(step: PastStep) -> Iterator[Event]:
    p = PodId(step.arguments[0])
    message = f"Successfully assigned {_full_name(step.after, p)} to {step.after.pods[p].node}"
    yield _pod_event(step.after, p, "Scheduled", message, "default-scheduler")


def _failed_scheduling(step: PastStep) -> Iterator[Event]:
    """The reasons of all nodes, counted. Source: pkg/scheduler/framework/types.go (FitError)"""
    c, p = step.before, PodId(step.arguments[0])
    reasons = explain(scheduler.placed(c, p, c.pods[p]), scheduler.snapshot(c, p))
    counted = sorted(f"{count} {reason}" for reason, count in Counter(reasons.values()).items())
    message = f"0/{len(node_objects.existing_nodes(c))} nodes are available: {', '.join(counted)}."
    yield _pod_event(c, p, "FailedScheduling", message, "default-scheduler", warning=True)


def _created(kind: str) -> Callable[[PastStep], Iterator[Event]]:
    """The recorder for a controller of this kind that has created a pod."""

    def recorder(step: PastStep) -> Iterator[Event]:
        for p, pod in step.after.pods.items():
            if p not in step.before.pods:
                yield _owner_event(step, kind, pod.owner, "SuccessfulCreate", _pod_message(kind, "create", p, step))

    return recorder


def _deleted(kind: str) -> Callable[[PastStep], Iterator[Event]]:
    """The recorder for a controller of this kind that has deleted a pod."""

    def recorder(step: PastStep) -> Iterator[Event]:
        for p, pod in step.before.pods.items():
            if p not in step.after.pods or step.after.pods[p].deleting != pod.deleting:
                yield _owner_event(step, kind, pod.owner, "SuccessfulDelete", _pod_message(kind, "delete", p, step))

    return recorder


def _pod_message(kind: str, verb: str, p: PodId, step: PastStep) -> str:
    """Source: pkg/controller/controller_utils.go; statefulset/stateful_pod_control.go (recordPodEvent)"""
    if kind == "StatefulSet":
        return f"{verb} Pod {plain_name(p)} in StatefulSet {plain_name(step.arguments[0])} successful"
    return f"{verb.capitalize()}d pod: {plain_name(p)}"


def _job_pod_deleted(step: PastStep) -> Iterator[Event]:
    """Source: deleteJobPods; a finalizer that is removed is no event"""
    p = PodId(step.arguments[0])
    if p not in step.after.pods or step.after.pods[p].deleting:
        message = _pod_message("Job", "delete", p, step)
        yield _job_event(step.before, step.before.scope.job_of[p], "SuccessfulDelete", message)


def _job_ended(step: PastStep) -> Iterator[Event]:
    """Source: recordJobEvents, syncJob (Suspended, Resumed)"""
    j = JobId(step.arguments[0])
    before, job = step.before.jobs[j], step.after.jobs[j]
    if job.finished:
        done = job.target is JobEnd.COMPLETE
        reason, message = ("Completed", "Job completed") if done else (job.reason, MESSAGES.get(job.reason, ""))
        yield _job_event(step.after, j, reason, message, warning=not done)
    if job.suspended != before.suspended:
        word = "Suspended" if job.suspended else "Resumed"
        yield _job_event(step.after, j, word, f"Job {word.lower()}")


def _job_event(c: Cluster, j: JobId, reason: str, message: str, *, warning: bool = False) -> Event:
    return Event(
        kind="Job",
        name=plain_name(j),
        namespace=c.scope.jobs[j].namespace,
        reason=reason,
        message=message,
        component="job-controller",
        warning=warning,
    )


def _owner_event(step: PastStep, kind: str, owner: OwnerId | None, reason: str, message: str) -> Event:
    return Event(
        kind=kind,
        name=plain_name(step.arguments[0]),
        namespace="" if owner is None else step.after.scope.owner(owner).namespace,
        reason=reason,
        message=message,
        component=f"{kind.lower()}-controller",
    )


def _scaled(step: PastStep) -> Iterator[Event]:
    """Source: pkg/controller/deployment/sync.go (scaleReplicaSet)"""
    for r, replica_set in step.after.replica_sets.items():
        before = step.before.replica_sets[r].replicas if r in step.before.replica_sets else 0
        if before != replica_set.replicas:
            way = "up" if replica_set.replicas > before else "down"
            yield Event(
                kind="Deployment",
                name=plain_name(step.arguments[0]),
                namespace=step.after.scope.replica_sets[r].namespace,
                reason="ScalingReplicaSet",
                message=f"Scaled {way} replica set {plain_name(r)} from {before} to {replica_set.replicas}",
                component="deployment-controller",
            )


def _started(step: PastStep) -> Iterator[Event]:
    n, p = step.arguments[0], PodId(step.arguments[1])
    c = step.after
    if p in c.pods:
        spec = c.scope.template(p, c.pods[p].owner).spec
        for each in initialization.started_last(c.containers[p], spec):
            yield _pod_event(c, p, "Started", f"Started container {each.name}", "kubelet", host=n)


def _sidecars_started(step: PastStep) -> Iterator[Event]:
    n, p = step.arguments[0], PodId(step.arguments[1])
    spec = step.after.scope.template(p, step.after.pods[p].owner).spec
    for each in filter(initialization.is_sidecar, spec.init_containers):
        yield _pod_event(step.after, p, "Started", f"Started container {each.name}", "kubelet", host=n)


def _killing(step: PastStep) -> Iterator[Event]:
    yield from _container_events(step.before, step, "Killing", "Stopping container {}")


def _unhealthy(step: PastStep) -> Iterator[Event]:
    """Source: pkg/kubelet/kuberuntime/kuberuntime_manager.go (SyncPod)"""
    probe = "liveness" if step.before.containers[PodId(step.arguments[1])].started else "startup"
    message = f"Container {{}} failed {probe} probe, will be restarted"
    yield from _container_events(step.before, step, "Killing", message)


def _container_events(c: Cluster, step: PastStep, reason: str, message: str) -> Iterator[Event]:
    """An event for each running container. During the init phase these are the current one and earlier sidecars."""
    n, p = step.arguments[0], PodId(step.arguments[1])
    if p in c.pods:
        spec, container = c.scope.template(p, c.pods[p].owner).spec, c.containers[p]
        for each in initialization.running(container, spec):
            yield _pod_event(c, p, reason, message.format(each.name), "kubelet", host=n)


def _marked_for_deletion(step: PastStep) -> Iterator[Event]:
    p = PodId(step.arguments[0])
    message = f"Marking for deletion Pod {_full_name(step.before, p)}"
    yield _pod_event(step.before, p, "TaintManagerEviction", message, "taint-eviction-controller")


def _deletion_cancelled(step: PastStep) -> Iterator[Event]:
    p = PodId(step.arguments[0])
    message = f"Cancelling deletion of Pod {_full_name(step.before, p)}"
    yield _pod_event(step.before, p, "TaintManagerEviction", message, "taint-eviction-controller")


def _node_not_ready(step: PastStep) -> Iterator[Event]:
    yield _node_event(NodeId(step.arguments[0]), "NodeNotReady", "node-controller")


def _node_ready(step: PastStep) -> Iterator[Event]:
    yield _node_event(NodeId(step.arguments[0]), "NodeReady", "kubelet")


def _node_removed(step: PastStep) -> Iterator[Event]:
    """Source: pkg/controller/nodelifecycle/node_lifecycle_controller.go (monitorNodeHealth)"""
    n = NodeId(step.arguments[0])
    yield _node_event(n, "RemovingNode", "node-controller", f"Removing Node {n} from Controller")


def _node_registered(step: PastStep) -> Iterator[Event]:
    n = NodeId(step.arguments[0])
    yield _node_event(n, "RegisteredNode", "node-controller", f"Registered Node {n} in Controller")


def _node_event(n: NodeId, reason: str, component: str, event: str = "") -> Event:
    message = f"Node {n} event: {event}" if event else f"Node {n} status is now: {reason}"
    return Event(kind="Node", name=n, namespace="", reason=reason, message=message, component=component)


def _pod_event(
    c: Cluster, p: PodId, reason: str, message: str, component: str, *, host: str = "", warning: bool = False
) -> Event:
    return Event(
        kind="Pod",
        name=plain_name(p),
        namespace=c.scope.namespace(p, c.pods[p].owner),
        reason=reason,
        message=message,
        component=component,
        host=host,
        warning=warning,
    )


def _full_name(c: Cluster, p: PodId) -> str:
    return f"{c.scope.namespace(p, c.pods[p].owner)}/{plain_name(p)}"


RECORDERS: Mapping[str, Callable[[PastStep], Iterator[Event]]] = {
    "scheduler.bind": _scheduled,
    "scheduler.report_unschedulable": _failed_scheduling,
    "replicaset-controller.create_pod": _created("ReplicaSet"),
    "replicaset-controller.delete_pod": _deleted("ReplicaSet"),
    "statefulset-controller.create_pod": _created("StatefulSet"),
    "statefulset-controller.delete_pod": _deleted("StatefulSet"),
    "daemonset-controller.create_pod": _created("DaemonSet"),
    "daemonset-controller.delete_pod": _deleted("DaemonSet"),
    "daemonset-controller.create_new_pod": _created("DaemonSet"),
    "daemonset-controller.delete_old_pod": _deleted("DaemonSet"),
    "job-controller.create_pod": _created("Job"),
    "job-controller.delete_pod": _job_pod_deleted,
    "job-controller.update_status": _job_ended,
    "deployment-controller.create_new_replica_set": _scaled,
    "deployment-controller.scale_replica_set": _scaled,
    "kubelet.start_container": _started,
    "kubelet.restart_container": _started,
    "kubelet.finish_init_container": _started,
    "kubelet.restart_sidecars": _sidecars_started,
    "kubelet.kill_unhealthy_container": _unhealthy,
    "kubelet.hear_deletion": _killing,
    "kubelet.report_node_ready": _node_ready,
    "kubelet.register_node": _node_registered,
    "user.delete_node": _node_removed,
    "node-lifecycle.mark_unreachable": _node_not_ready,
    "taint-eviction.delete": _marked_for_deletion,
    "taint-eviction.cancel": _deletion_cancelled,
}
"""The recorder for each `component.action`."""
