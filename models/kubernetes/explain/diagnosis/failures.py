"""What goes wrong if a property of Kubernetes is refuted, whatever the cause is.

A diagnosis knows only some causes, and a claim says only what should happen. Without a known cause, a finding needs
these sentences. Each has to be true for all parts of its property.
"""

from collections.abc import Mapping

from clusterproof.system import BrokenClaim

_ENDLESS_DRAIN = "The drain of {name} may never finish."

FAILURES: Mapping[str, str] = {
    "address-available": "Requests to {name} can fail.",
    "apply-keeps-min-replicas": "Applying the manifests can leave fewer pods than the minReplicas of {object}.",
    "at-most-one-pod-per-ordinal": "Two pods of {object} with the same name can run at the same time.",
    "autoscaler-keeps-its-limits": "The number of replicas can be outside the limits of {object}.",
    "autoscaler-settles": "The number of replicas may never settle at what {object} asks for.",
    "cron-jobs-do-not-overlap": "Two Jobs of {object} can be active at the same time.",
    "cron-jobs-run": "{object} may never create a Job that is due.",
    "deletion-is-final": "The deletion of {object} can be undone, or can skip a finalizer.",
    "deployment-deletion": "The deletion of {object} may never finish.",
    "drain-is-not-blocked": _ENDLESS_DRAIN,
    "drain-terminates": _ENDLESS_DRAIN,
    "endpoints-eventually-right": "The endpoints of {object} may never match the pods that can answer.",
    "entry-point-reachable": "Connections to {object} through the port on the host can fail.",
    "evictions-respect-the-budget": "{object} can be evicted although its PodDisruptionBudget does not allow that.",
    "failed-probes-restart": "A container of {object} can keep failing a probe without being restarted.",
    "finished-jobs-stay-finished": "{object} can change its result or create a pod after it has finished.",
    "fresh-uids": "{object} can get a UID that is not new.",
    "init-containers-run-first": "A container of {object} can start before its init containers are done.",
    "job-pods-count-once": "The status of {object} can miscount the finished pods.",
    "jobs-finish": "{object} may never finish.",
    "jobs-keep-their-parallelism": "{object} can run more pods at the same time than its spec allows.",
    "lost-pods-are-replaced": "Pods of a lost node may never be replaced, even after you have given up the node.",
    "namespace-deletion": "The deletion of {object} may never finish, or may not keep new pods out.",
    "no-double-binding": "{object} can be bound to a second node.",
    "no-mass-eviction-after-outage": "{object} can be evicted from a healthy node.",
    "no-new-pod-on-an-unschedulable-node": "{object} can be scheduled on a cordoned node.",
    "no-request-to-dead-endpoint": "Requests to {object} can be sent to a pod that does not answer.",
    "no-write-while-control-plane-down": "{object} can change while the control plane is down.",
    "node-capacity": "The pods on {name} can request more than the node can allocate.",
    "optimistic-concurrency": "An eviction can overwrite a newer status of {object}.",
    "ordinals-in-order": "The pods of {object} can be created, updated or deleted out of order.",
    "orphans-stay": "{object} or its pods can be deleted despite --cascade=orphan.",
    "pods-outlast-their-traffic": "Requests can be sent to a pod that has already stopped.",
    "preemption-makes-room": "{object} may stay Pending, although it could preempt pods with a lower priority.",
    "preemption-spares-the-important": "{object} can preempt a pod whose priority is not lower.",
    "quotas-are-kept": "The usage in the namespace can exceed {object}.",
    "replicas-converge": "{object} may never reach its desired state.",
    "revisions-grow": "{object} can change without getting the next resourceVersion.",
    "rollout-keeps-its-ceiling": "A rollout of {object} can create more pods than maxSurge allows.",
    "rollout-keeps-its-floor": "A rollout of {object} can take down more pods than maxUnavailable allows.",
    "rollout-status-ends": "The command kubectl rollout status may wait forever for {object}.",
    "rollouts-meet-their-deadline": "A rollout of {object} can exceed its progress deadline.",
    "running-workloads-survive-control-plane-loss": "A running workload can be disrupted, or may not be restarted.",
    "service-available": "Connections to {object} can fail.",
    "store-outlives-lost-disks": "After the loss of a disk, etcd can lose objects or stay unavailable.",
    "webhooks-answer": "A webhook of {object} may never answer again.",
}
"""By the name of the property. {object} is what the property is about, and {name} is the same without its kind."""


def failure_of(broken: BrokenClaim) -> str:
    """The sentence for a false claim; empty for a user's own property."""
    name = broken.object_name.partition("/")[2] or broken.object_name
    return FAILURES.get(broken.property_name, "").format(object=broken.object_name, name=name)
