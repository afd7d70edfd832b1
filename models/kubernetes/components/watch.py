"""Watches: a write of an object triggers the controllers of custom objects that watch its kind.

A watch event only puts the key of a custom object into its controller's work queue, at most once. Without custom
objects, nothing is read or written here. Source: sigs.k8s.io/controller-runtime/pkg/builder (For, Owns, Watches) and
pkg/handler/enqueue_owner.go; staging/src/k8s.io/client-go/util/workqueue/queue.go (a key is in the queue once)
"""

from typing import Any

from clusterproof.models.kubernetes.state import (
    Cluster,
    ConfigMap,
    CustomObject,
    DaemonSet,
    Deployment,
    Pod,
    ReplicaSet,
    Service,
    StatefulSet,
)
from clusterproof.models.kubernetes.state.job_state import CronJob, Job
from clusterproof.models.kubernetes.state.names import CustomObjectId

KINDS: tuple[type[object], ...] = (
    Pod,
    ReplicaSet,
    Deployment,
    StatefulSet,
    DaemonSet,
    Job,
    CronJob,
    Service,
    ConfigMap,
)
"""The built-in kinds that a custom controller may own or watch."""


def send(c: Cluster, written: Any) -> None:
    """Trigger every running controller that watches the kind of the written object."""
    for o, scope in c.scope.custom_objects.items():
        if isinstance(written, CustomObject):
            if written is c.custom_objects[o]:
                enqueue(c, o)
            continue
        kind = next((known.__name__ for known in KINDS if isinstance(written, known)), "")
        owned = kind in scope.owns and isinstance(written, Pod) and written.owner == o
        if owned or kind in scope.watches:
            enqueue(c, o)


def enqueue(c: Cluster, o: CustomObjectId) -> None:
    """Put an object's key into its controller's work queue. It is lost if the process does not run."""
    if c.controller_processes[c.scope.custom_objects[o].controller].running and c.custom_objects[o].exists:
        c.work_items[o].queued = True
