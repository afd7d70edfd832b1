"""Single fields with a wrong value: replicas beside an autoscaler, and a deadline that is too short."""

from collections.abc import Iterator, Sequence

from clusterproof.models.kubernetes.api import Deployment, StatefulSet
from clusterproof.models.kubernetes.explain.diagnosis.workloads import change, setting
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AutoscalerId, DeploymentId, StatefulSetId
from clusterproof.system import Diagnosis


def replicas_beside_autoscaler(c: Cluster, a: AutoscalerId) -> Iterator[Diagnosis]:
    """A manifest that sets spec.replicas although an autoscaler scales the workload.

    Source: https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#migrating-deployments-and-statefulsets-to-horizontal-autoscaling
    """
    kind, name = c.scope.autoscalers[a].target
    written: Sequence[Deployment | StatefulSet] = ()
    if kind == "Deployment":
        written = c.scope.deployments.get(DeploymentId(name), ())
    elif kind == "StatefulSet" and StatefulSetId(name) in c.scope.stateful_sets:
        written = c.scope.stateful_sets[StatefulSetId(name)].manifests
    if not written or not any(each.replicas_given for each in written):
        return
    source, which = written[-1].source, "The" if written[-1].replicas_given else "An earlier"
    happened = f"{which} manifest of {kind}/{name} sets spec.replicas, although HorizontalPodAutoscaler/{a} scales it."
    first = f"Remove spec.replicas with kubectl apply edit-last-applied {kind.lower()}/{name}, and then from this file."
    yield Diagnosis(happened=(happened,), change=(change(source, f"{kind}/{name}", setting("spec.replicas", first)),))


def short_deadline(c: Cluster, d: DeploymentId) -> Iterator[Diagnosis]:
    """A rollout that is still going on after its progressDeadlineSeconds, while a pod is starting or stopping."""
    pods = (c.pods[p] for p in c.scope.pods_of_deployment[d] if p in c.pods)
    if not any(pod.node is not None and c.machines[pod.node].up and (pod.deleting or not pod.ready) for pod in pods):
        return
    written = c.scope.deployments[d][-1]
    seconds = written.progress_deadline_seconds
    happened = f"No new pod of Deployment/{d} becomes ready within {seconds} seconds."
    text = setting("spec.progressDeadlineSeconds", "Set {field} to twice the time that a pod needs to become ready.")
    yield Diagnosis(happened=(happened,), change=(change(written.source, f"Deployment/{d}", text),))
