"""The pod that a controller makes for an evicted one, and whether it is admitted and can start."""

from collections import Counter
from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.cluster.present.admission import admission
from clusterproof.checker.k8s.cluster.present.factors import Condition, Factor, Obstacle, unread
from clusterproof.checker.k8s.cluster.present.snapshot import LivePod, Snapshot
from clusterproof.checker.k8s.cluster.present.successors import CONTROLLER_LABELS, Successor
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.inventory import EVERYWHERE
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.starts import Gate
from clusterproof.models.kubernetes.decisions import pod_security_admission, resource_quota
from clusterproof.models.kubernetes.decisions.admission.pod_creation import NewPod, PodOrigin, create_pod
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.decisions.webhooks import BIND, CREATE, REPORT
from clusterproof.models.kubernetes.setup.workloads import template_of
from clusterproof.wording import series

NEED_A_CONTROLLER = (Gate.DEVICES, Gate.EPHEMERAL_VOLUME, Gate.READINESS, Gate.SCHEDULER)
"""These gates are conditions if something waits for the pod. The others are only named."""


def is_replaced(pod: LivePod) -> bool:
    """Whether a controller makes a new pod when this one is gone. Most have done so for a terminating pod."""
    status = pod.status
    if status.controller is None or status.has_ended or pod.workload.kind in ("DaemonSet", "Node"):
        return False
    if status.is_terminating:
        return pod.workload.kind == "StatefulSet"
    return status.runs_permanently or pod.workload.kind == "Job"


def template_for(cluster: Snapshot, pod: LivePod) -> api.PodTemplate | None:
    """The template of its replacement; None if that was not read, as for the old ReplicaSet of a Deployment."""
    workload = cluster.workloads.get(pod.workload)
    real = cluster.real(pod)
    if workload is None:
        return None
    if isinstance(workload, api.Deployment) and (workload.paused or (real and pod.status.name in real.old)):
        return None
    if isinstance(workload, api.StatefulSet) and workload.partition:
        ordinal = pod.status.name.rpartition("-")[2]
        if ordinal.isdecimal() and int(ordinal) < workload.start + workload.partition:
            return None
    return template_of(workload)


def new_pod(cluster: Snapshot, pod: LivePod) -> NewPod:
    """The replacement of a pod: from its template, or else a copy."""
    template = template_for(cluster, pod)
    labels = pod.status.labels
    spec = pod.status.spec
    if template is not None:
        labels = {**template.labels, **{key: labels[key] for key in labels if key in CONTROLLER_LABELS}}
        successor = Successor.of(template.spec, [pod.status])
        admitted = successor.with_priority(successor.with_containers(template.spec))
        spec = attrs.evolve(
            successor.with_node_rules(successor.with_tolerations(admitted)),
            overhead=template.spec.overhead or spec.overhead,
            claims=(*template.spec.claims, *spec.claims),
            scheduling_gates=(),  # something has removed them from the pod
        )
    origin = PodOrigin(pod.workload, api.PodTemplate(labels=labels, spec=spec), pod.status.source)
    workload, ordinal = cluster.workloads.get(pod.workload), pod.status.name.rpartition("-")[2]
    if isinstance(workload, api.StatefulSet) and ordinal.isdecimal():
        origin = attrs.evolve(origin, claim_templates=workload.volume_claim_templates, ordinal=int(ordinal))
    return attrs.evolve(create_pod(origin, cluster.surroundings), labels=labels)  # the real ones, without placeholders


def unplaced(pod: LivePod, made: NewPod) -> PlacedPod:
    """The replacement of a pod, as the scheduler gets it."""
    spec = Successor(requests=pod.status.requests).at_real_size(made.spec)
    return attrs.evolve(pod.placed, labels=made.labels, spec=spec, node="", terminating=False)


def injected_labels(cluster: Snapshot, pod: LivePod, new: PlacedPod) -> set[str]:
    """The labels of a replacement that its template lacks. It is a guess that it gets them."""
    written = cluster.written.get(pod.workload)
    labels = written.value("spec.template.metadata.labels") if written else None
    if not isinstance(labels, dict):
        return set()
    return set(new.labels) - set(labels) - CONTROLLER_LABELS


def creation(cluster: Snapshot, pod: LivePod, made: NewPod, new: PlacedPod) -> Iterator[Factor]:
    """What keeps the controller from making the replacement now, or the API server from admitting it."""
    yield from _controller(cluster, pod)
    yield from references(cluster, pod.workload, new)
    yield from _refusals(cluster, pod, made)
    yield from _quotas(cluster, new)
    yield from admission(cluster, CREATE, new.namespace, new.labels)
    yield from admission(cluster, BIND, new.namespace, {})
    for kind in ("LimitRange", "Namespace", "ResourceQuota"):
        if kind in cluster.inventory.failed:
            yield unread(kind, "it could not be listed")


def _controller(cluster: Snapshot, pod: LivePod) -> Iterator[Factor]:
    ref = pod.workload
    workload = cluster.workloads.get(ref)
    if (ref.kind, ref.namespace, ref.name) in cluster.inventory.terminating:
        yield Factor(Obstacle.TERMINATING, ref)
    if workload is None and pod.status.controller is not None:
        yield Factor(Condition.OWNER, Ref(*pod.status.controller, ref.namespace))
    if isinstance(workload, api.StatefulSet) and workload.pod_management_policy == "OrderedReady":
        healthy = {each.status.name for each in cluster.siblings(pod) if each.is_healthy}
        real = cluster.real(pod)
        for other in real.pods if real else ():
            is_earlier = (len(other.name), other.name) < (len(pod.status.name), pod.status.name)
            if is_earlier and other.name not in healthy:
                yield Factor(Obstacle.OUT_OF_ORDER, Ref("Pod", other.name, ref.namespace))


def references(cluster: Snapshot, workload: Ref, new: PlacedPod) -> Iterator[Factor]:
    """What is wrong with the objects and keys that a new pod of a workload names, or is unknown about them."""
    if ("Namespace", EVERYWHERE, new.namespace) in cluster.inventory.terminating:
        yield Factor(Obstacle.TERMINATING, Ref("Namespace", new.namespace))
    for ref, exists in cluster.named_by(new.spec, new.namespace):
        if not exists:
            yield Factor(Condition.EXISTS if exists is None else Obstacle.MISSING, ref)
    for key in new.spec.required_keys:
        ref = Ref(key.kind, key.name, new.namespace)
        if ref in cluster.keys and key.key not in cluster.keys[ref]:
            yield Factor(Obstacle.MISSING_KEY, ref, key.key)
    for ref in (Ref("PersistentVolumeClaim", name, new.namespace) for name in new.spec.claims):
        if obstacle := obstacle_of_claim(cluster, ref):
            is_made_anew = workload.kind == "StatefulSet" and obstacle is not Obstacle.LOST
            yield Factor(Condition.VOLUME, ref, "has to be made anew") if is_made_anew else Factor(obstacle, ref)


def obstacle_of_claim(cluster: Snapshot, claim: Ref) -> Obstacle | None:
    """Why no new pod can use a claim; None if it may."""
    identity = claim.kind, claim.namespace, claim.name
    if cluster.inventory.exists(*identity) is False:
        return Obstacle.MISSING
    if identity in cluster.inventory.terminating:
        return Obstacle.TERMINATING
    return Obstacle.LOST if identity[1:] in cluster.status.lost_claims else None


def _refusals(cluster: Snapshot, pod: LivePod, made: NewPod) -> Iterator[Factor]:
    for each in made.refusals:
        yield Factor(Obstacle.INVALID if each.by == pod.workload else Obstacle.REFUSED, each.by, each.why)
    level = pod.placed.namespace_labels.get(pod_security_admission.ENFORCE, "privileged")
    if level != "privileged" and template_for(cluster, pod) is None:  # a copy lacks the security context
        namespace = Ref("Namespace", pod.status.namespace)
        yield Factor(Condition.ADMITS, namespace, f"it enforces the Pod Security level {level}")
    for by in cluster.surroundings.limit_ranges.get(pod.status.namespace, ()):
        yield from (Factor(Condition.ADMITS, Ref.to(by), f"not modelled: {part}") for part in by.other_limits)


def gates(pod: LivePod, made: NewPod) -> Iterator[Factor]:
    """The gates before a replacement, except policies, which `admission` finds for every request of a drain."""
    for each in (*made.gates, *pod.status.spec.stated.gates):
        if each.gate in NEED_A_CONTROLLER:
            yield Factor(Condition.NEW_POD_STARTS, pod.workload, f"it sets {each.cause}")
        elif each.gate is not Gate.POLICY:
            yield Factor(Condition.GATE, pod.workload, str(each))


def _quotas(cluster: Snapshot, new: PlacedPod) -> Iterator[Factor]:
    quotas = [each for each in cluster.manifests.resource_quotas if each.metadata.namespace == new.namespace]
    used = Counter[str]()
    for pod in cluster.pods[new.namespace] if quotas else ():
        used.update({"count/pods": 1} if pod.status.has_ended else resource_quota.pod_compute_usage(pod.placed.spec))
    refused = (name for name, real in cluster.present.workloads.items() if real.is_refused)
    rivals = [name for name in refused if Ref.named(name).namespace == new.namespace]
    for quota in quotas:
        yield from (Factor(Condition.ADMITS, Ref.to(quota), f"{name} may use up the quota first") for name in rivals)
        if unspecified := resource_quota.constraints(quota.hard, new.spec):
            why = f"it must specify {series(unspecified)}"
        elif exceeded := resource_quota.exceeded(quota.hard, used, resource_quota.pod_compute_usage(new.spec)):
            why = f"it exceeds {series(exceeded)}"
        else:
            continue
        if quota.scoped:
            yield Factor(Condition.ADMITS, Ref.to(quota), "scopes are not modelled")
        else:
            yield Factor(Obstacle.REFUSED, Ref.to(quota), why)


def readiness(cluster: Snapshot, pod: LivePod, new: PlacedPod) -> Iterator[Factor]:
    """What keeps a replacement that has a node from becoming ready. The pods of its workload are the evidence."""
    yield from admission(cluster, REPORT, new.namespace, new.labels)
    real = cluster.real(pod)
    if real and (real.is_refused or real.cannot_start == "all" or pod.status.name in real.broken):
        yield Factor(Obstacle.FAILING_NOW, pod.workload)
    siblings = real.pods if real else (pod.status,)
    doubts = [f"{each.name} is not ready" for each in siblings if not each.is_ready][:1]
    doubts += _template_doubts(cluster, pod, {each.revision for each in siblings})
    template = template_for(cluster, pod)
    if template is not None and template.spec.scheduling_gates:
        doubts.append("it sets schedulingGates")
    yield from (Factor(Condition.NEW_POD_STARTS, pod.workload, each) for each in doubts)


def _template_doubts(cluster: Snapshot, pod: LivePod, revisions: set[str]) -> Iterator[str]:
    """Why a replacement may come from a template that was not judged, or never ran. revisions: those of the pods."""
    is_copy = template_for(cluster, pod) is None
    if not is_copy and pod.workload.kind == "ReplicaSet":
        yield "its template may have changed since its pods were made"
    counted = cluster.status.workloads.get(pod.status.workload)
    if counted is None:
        return
    if counted.update_revision not in ("", *revisions):
        yield "no pod has run its present template"
    if is_copy and counted.current_revision not in ("", pod.status.revision):
        yield f"it may return to the revision {counted.current_revision}, which was not read"
    if not is_copy and (counted.is_stalled or counted.cannot_create_pods):
        yield "its rollout is stuck, so it may come from an earlier template"
