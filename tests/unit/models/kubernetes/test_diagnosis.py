"""The explanation of a violation in a cluster says what happened, and which field to change."""

from typing import Any

import pytest
from support.kubernetes.clusters import (
    WORKER,
    after,
    deployment,
    disruption_budget,
    job,
    manifests,
    quota,
    running_cluster,
    service,
    small_system,
    stateful_set,
)

from clusterproof import System
from clusterproof.checker.check import check_system
from clusterproof.checker.k8s.cluster.facts.targets import CheckedTargets
from clusterproof.checker.results.trace import Why
from clusterproof.models.kubernetes.components import deployment_controller, kubectl
from clusterproof.models.kubernetes.explain.catalogue.target import no_targets
from clusterproof.models.kubernetes.explain.diagnosis.services import service_unanswered
from clusterproof.models.kubernetes.state.names import ServiceId

CONVERGE = {"workers": 2, "properties": ["replicas-converge"]}
APART = """affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
 [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}"""

MANY_DOMAINS = """topologySpreadConstraints: [{maxSkew: 1, minDomains: 4, topologyKey: kubernetes.io/hostname,
 whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]"""


def targets_of(*documents: str) -> CheckedTargets:
    """Return what fixes know about some objects."""
    return CheckedTargets([manifests(*documents)], ())


def why(system: System[Any]) -> Why:
    """Return the explanation of the last refuted claim of a system."""
    found = [trace.why for one in check_system(system).properties for trace in one.traces]
    assert found[-1] is not None
    return found[-1]


@pytest.mark.slow
def test_a_blocked_drain_names_its_budget() -> None:
    """A blocked drain is explained by its budget with its line, and the proposed
    change allows one eviction at a time.
    """
    drained = {"drains": [WORKER], "actions": {"drain": 1}, "properties": ["drain-terminates"]}
    found = why(small_system(deployment(), disruption_budget("minAvailable: 1"), **drained))

    (happened,) = found.happened
    assert happened.startswith("The drain of kind-worker waits forever, because PodDisruptionBudget/web forbids")
    assert happened.endswith("the eviction of pod web-a. The budget requires 1 healthy pod, and has 1.")
    [change] = found.change
    assert (
        "PodDisruptionBudget/web: Allow one eviction at a time: use a maxUnavailable of 1 instead of minAvailable. "
        "While web has only one pod, a drain of its node will take it down." in change
    )


@pytest.mark.slow
def test_a_rollout_is_told_what_is_missing() -> None:
    """If a rollout leaves no pod that answers, the advice is a strategy, and not the probe that it has."""
    probe = "readinessProbe: {tcpSocket: {port: 80}}"
    at_once = deployment(2, strategy="{rollingUpdate: {maxUnavailable: 2}}", container=probe)
    c = running_cluster(at_once, service(), rollouts=1, actions={"rollout": 0})
    c = after(after(c, kubectl.rollout, "web"), deployment_controller.create_new_replica_set, "web")
    (found,) = service_unanswered(c, targets_of(at_once, service()), ServiceId("web"), ())

    assert found.change[0].endswith("spec.strategy.rollingUpdate: {maxSurge: 1, maxUnavailable: 0}.")


@pytest.mark.slow
def test_two_budgets_for_a_pod_are_named() -> None:
    """A drain fails if two budgets select a pod, although both allow its eviction, and the advice is to delete one."""
    drained = {"drains": [WORKER], "actions": {"drain": 1}, "properties": ["drain-terminates"]}
    budgets = [disruption_budget(), disruption_budget().replace("name: web", "name: second")]
    found = why(small_system(deployment(), *budgets, **drained))

    (happened,), (change,) = found.happened, found.change
    assert "PodDisruptionBudget/web and PodDisruptionBudget/second select pod web-a" in happened
    assert "PodDisruptionBudget/second: Delete PodDisruptionBudget/second" in change


@pytest.mark.slow
def test_a_lost_worker_says_where_the_pods_ran() -> None:
    """If a lost worker had all pods of a Service, the advice is a second replica, or a spread if there are several.

    Several pods on one worker are a surprise, unless the manifests select this worker.
    """
    lost = {"workers": 2, "faults": {"crash-node": 1}, "properties": ["entry-point-reachable"]}
    single, together = (why(small_system(deployment(n), service(), **lost)) for n in (1, 2))
    pinned = deployment(2, spec=f"nodeSelector: {{kubernetes.io/hostname: {WORKER}}}")

    assert single.happened == ("No pod of Service/web answers. Pod web-a is on kind-worker2, which is down.",)
    assert "Run two pods." in single.change[0]
    assert "The patch is spec.replicas: 2" in single.change[0]
    assert together.happened == (
        "No pod of Service/web answers. Pods web-a and web-b are on kind-worker2, which is down.",
        "The scheduler prefers to spread these pods over several nodes, but the manifests do not require that.",
    )
    assert len(why(small_system(pinned, service(), **lost)).happened) == 1
    assert "spec.template.spec.topologySpreadConstraints: " in together.change[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("tolerations", "stays"),
    [("[]", "stays Terminating"), ("[{operator: Exists}]", "tolerates unreachable nodes and is never evicted")],
)
def test_a_job_waits_for_its_pod_on_a_lost_worker(tolerations: str, stays: str) -> None:
    """A Job with a pod on a lost worker is complete only when somebody deletes the Node of this worker."""
    lost = {"workers": 2, "faults": {"crash-node": 1}, "properties": ["jobs-finish"]}
    found = why(small_system(job(pod=f"restartPolicy: Never, tolerations: {tolerations}"), **lost))

    assert found.happened == (f"Job/pi waits for pod pi-a, which {stays} while kind-worker is down.",)
    assert found.change == ("Run kubectl delete node kind-worker, but only when the machine is permanently off.",)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("budget", "advice"),
    [
        ([], "Add a PodDisruptionBudget"),
        ([disruption_budget("maxUnavailable: 2")], "for PodDisruptionBudget/web is spec.maxUnavailable: 1."),
    ],
    ids=["without a budget", "with a budget for all"],
)
def test_the_advice_against_a_drain_is_something_new(budget: list[str], advice: str) -> None:
    """If a drain leaves no pod, the advice is a budget, or a better one."""
    probed = deployment(2, container="readinessProbe: {tcpSocket: {port: 80}}")
    c = after(running_cluster(probed, service(), *budget, drains=[WORKER]), kubectl.drain, WORKER)
    (found,) = service_unanswered(c, targets_of(probed, service(), *budget), ServiceId("web"), ())

    assert advice in found.change[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("manifests", "happened", "change"),
    [
        (
            [deployment(container="resources: {requests: {cpu: 100}}")],
            "Pod web-a cannot be scheduled: 0/3 nodes are available: ",
            "Lower spec.template.spec.containers[].resources.requests.cpu, or use more nodes or larger nodes.",
        ),
        (
            [deployment(3, spec=APART)],
            "Pod web-c cannot be scheduled: 0/3 nodes are available: ",
            "app: web}}, nodeTaintsPolicy: Honor, matchLabelKeys: [pod-template-hash]}]}.",
        ),
        (
            [deployment(3, spec=MANY_DOMAINS)],
            "Pod web-c cannot be scheduled: 0/3 nodes are available: ",
            "with nodeTaintsPolicy: Honor in spec.template.spec.topologySpreadConstraints, or add nodes.",
        ),
        (
            [quota("pods: 1"), deployment(2)],
            "ReplicaSet/web-1 cannot create a pod: exceeded quota: all",
            "ResourceQuota/all: Set pods to 2 or more in spec.hard.",
        ),
    ],
    ids=["too large", "too many", "too few domains", "quota"],
)
def test_pods_that_are_missing_say_why(manifests: list[str], happened: str, change: str) -> None:
    """A missing pod is explained by the node filters or the API server's
    refusal, and the responsible field is named.
    """
    found = why(small_system(*manifests, **CONVERGE))

    assert found.happened[0].startswith(happened)
    assert [line.endswith(change) for line in found.change] == [True]


@pytest.mark.slow
def test_a_pod_that_stays_terminating_waits_for_its_node() -> None:
    """A StatefulSet with a pod on a lost worker is incomplete until somebody deletes the Node."""
    found = why(small_system(stateful_set(1), faults={"crash-node": 1}, **CONVERGE))

    assert found.happened == ("Pod db-0 stays Terminating while kind-worker is down, and is not replaced.",)
    assert found.change == ("Run kubectl delete node kind-worker, but only when the machine is permanently off.",)


@pytest.mark.slow
def test_a_pod_with_a_name_of_its_own_that_tolerates_lost_nodes_waits_for_its_node() -> None:
    """No toleration brings the pod of a StatefulSet back from a lost worker: somebody has to delete the Node."""
    found = why(
        small_system(stateful_set(1, pod="tolerations: [{operator: Exists}]"), faults={"crash-node": 1}, **CONVERGE)
    )

    stays = "Pod db-0 is never evicted from kind-worker, which is down."
    assert found.happened == (f"{stays} The pod tolerates unreachable nodes without a time limit.",)
    assert found.change == ("Run kubectl delete node kind-worker, but only when the machine is permanently off.",)


def test_a_paused_deployment_gets_no_pods() -> None:
    """A Service without pods names the Deployment that is created paused."""
    c = running_cluster(deployment(more="paused: true"), service())
    (found,) = service_unanswered(c, no_targets, ServiceId("web"), ())

    assert found.happened == ("Deployment/web has no pods, because it is created with spec.paused: true.",)
    assert found.change[0].endswith("Deployment/web: Remove spec.paused.")


@pytest.mark.slow
def test_a_new_release_that_fits_nowhere() -> None:
    """A rollout is told to stop old pods first only if the new pods would fit in their place."""
    large = deployment(2, image="web:2", container="resources: {requests: {cpu: 100}}")
    found = why(small_system(deployment(2), second=(large,), actions={"apply": 1}, **CONVERGE))

    assert "Lower spec.template.spec.containers[].resources.requests.cpu" in found.change[0]
