"""The events that components record for their steps.

Source: the recorders in pkg/scheduler, pkg/kubelet/events/event.go and pkg/controller/{replicaset,deployment,
statefulset,daemon,job,tainteviction,nodelifecycle}
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.components import initialization, node_objects, scheduler
from clusterproof.models.kubernetes.decisions.scheduler import explain
from clusterproof.models.kubernetes.kubectl.api_objects.instant import PastStep
from clusterproof.models.kubernetes.kubectl.api_objects.jobs import MESSAGES
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import plain_name
from clusterproof.models.kubernetes.state import Cluster, Container
from clusterproof.models.kubernetes.state.job_state import JobEnd
from clusterproof.models.kubernetes.state.names import JobId, PodId
from clusterproof.models.kubernetes.state.objects import metadata_of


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


Recorder = Callable[[PastStep], Iterator[Event]]
_Containers = Callable[[Container, api.PodSpec], Iterable[api.Container]]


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


def _created(kind: str) -> Recorder:
    """The recorder for a controller of this kind that has created a pod."""

    def recorder(step: PastStep) -> Iterator[Event]:
        for p in step.after.pods:
            if p not in step.before.pods:
                yield _pod_written(step, kind, step.arguments[0], "create", p)

    return recorder


def _deleted(kind: str) -> Recorder:
    """The recorder for a controller of this kind that has deleted a pod."""

    def recorder(step: PastStep) -> Iterator[Event]:
        for p, pod in step.before.pods.items():
            if p not in step.after.pods or step.after.pods[p].deleting != pod.deleting:
                yield _pod_written(step, kind, step.arguments[0], "delete", p)

    return recorder


def _pod_written(step: PastStep, kind: str, owner: str, verb: str, p: PodId) -> Event:
    """Source: pkg/controller/controller_utils.go; statefulset/stateful_pod_control.go (recordPodEvent)"""
    message = f"{verb.capitalize()}d pod: {plain_name(p)}"
    if kind == "StatefulSet":
        message = f"{verb} Pod {plain_name(p)} in StatefulSet {plain_name(owner)} successful"
    return _controller_event(step.after, kind, owner, f"Successful{verb.capitalize()}", message)


def _job_pod_deleted(step: PastStep) -> Iterator[Event]:
    """Source: deleteJobPods; a finalizer that is removed is no event"""
    p = PodId(step.arguments[0])
    if p not in step.after.pods or step.after.pods[p].deleting:
        yield _pod_written(step, "Job", step.before.scope.job_of[p], "delete", p)


def _job_ended(step: PastStep) -> Iterator[Event]:
    """Source: recordJobEvents, syncJob (Suspended, Resumed)"""
    j = JobId(step.arguments[0])
    before, job = step.before.jobs[j], step.after.jobs[j]
    if job.finished:
        done = job.target is JobEnd.COMPLETE
        reason, message = ("Completed", "Job completed") if done else (job.reason, MESSAGES.get(job.reason, ""))
        yield _controller_event(step.after, "Job", j, reason, message, warning=not done)
    if job.suspended != before.suspended:
        word = "Suspended" if job.suspended else "Resumed"
        yield _controller_event(step.after, "Job", j, word, f"Job {word.lower()}")


def _controller_event(
    c: Cluster, kind: str, identity: str, reason: str, message: str, *, warning: bool = False
) -> Event:
    """An event that the controller of a workload records about it."""
    return Event(
        kind=kind,
        name=plain_name(identity),
        namespace=metadata_of(c.scope, kind, identity).namespace,
        reason=reason,
        message=message,
        component=f"{kind.lower()}-controller",
        warning=warning,
    )


def _scaled(step: PastStep) -> Iterator[Event]:
    """Source: pkg/controller/deployment/sync.go (scaleReplicaSet)"""
    for r, replica_set in step.after.replica_sets.items():
        before = step.before.replica_sets[r].replicas if r in step.before.replica_sets else 0
        if before != replica_set.replicas:
            way = "up" if replica_set.replicas > before else "down"
            message = f"Scaled {way} replica set {plain_name(r)} from {before} to {replica_set.replicas}"
            yield _controller_event(step.after, "Deployment", step.arguments[0], "ScalingReplicaSet", message)


def _started(step: PastStep) -> Iterator[Event]:
    return _container_events(step.after, step, initialization.started_last, "Started", "Started container {}")


def _sidecars_started(step: PastStep) -> Iterator[Event]:
    def sidecars(_: Container, spec: api.PodSpec) -> Iterable[api.Container]:
        return filter(initialization.is_sidecar, spec.init_containers)

    return _container_events(step.after, step, sidecars, "Started", "Started container {}")


def _killing(step: PastStep) -> Iterator[Event]:
    return _container_events(step.before, step, initialization.running, "Killing", "Stopping container {}")


def _unhealthy(step: PastStep) -> Iterator[Event]:
    """Source: pkg/kubelet/kuberuntime/kuberuntime_manager.go (SyncPod)"""
    probe = "liveness" if step.before.containers[PodId(step.arguments[1])].started else "startup"
    message = f"Container {{}} failed {probe} probe, will be restarted"
    return _container_events(step.before, step, initialization.running, "Killing", message)


def _container_events(c: Cluster, step: PastStep, which: _Containers, reason: str, message: str) -> Iterator[Event]:
    """An event of the kubelet for some containers of the step's pod."""
    n, p = step.arguments[0], PodId(step.arguments[1])
    if p in c.pods:
        for each in which(c.containers[p], c.scope.template(p, c.pods[p].owner).spec):
            yield _pod_event(c, p, reason, message.format(each.name), "kubelet", host=n)


def _taint_eviction(says: str) -> Recorder:
    """The recorder for a decision of the taint eviction controller about a pod."""

    def recorder(step: PastStep) -> Iterator[Event]:
        p = PodId(step.arguments[0])
        if step.before.pods[p].given_up:  # forgetting a refused deletion cancels nothing
            return
        message = f"{says} Pod {_full_name(step.before, p)}"
        yield _pod_event(step.before, p, "TaintManagerEviction", message, "taint-eviction-controller")

    return recorder


def _about_node(reason: str, component: str, event: str = "") -> Recorder:
    """Source: pkg/controller/nodelifecycle/node_lifecycle_controller.go (monitorNodeHealth)"""

    def recorder(step: PastStep) -> Iterator[Event]:
        n = step.arguments[0]
        message = f"Node {n} event: {event.format(n)}" if event else f"Node {n} status is now: {reason}"
        yield Event(kind="Node", name=n, namespace="", reason=reason, message=message, component=component)

    return recorder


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


RECORDERS: Mapping[str, Recorder] = {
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
    "kubelet.report_node_ready": _about_node("NodeReady", "kubelet"),
    "kubelet.register_node": _about_node("RegisteredNode", "node-controller", "Registered Node {} in Controller"),
    "user.delete_node": _about_node("RemovingNode", "node-controller", "Removing Node {} from Controller"),
    "node-lifecycle.mark_unreachable": _about_node("NodeNotReady", "node-controller"),
    "taint-eviction.delete": _taint_eviction("Marking for deletion"),
    "taint-eviction.cancel": _taint_eviction("Cancelling deletion of"),
}
"""The recorder for each `component.action`."""
