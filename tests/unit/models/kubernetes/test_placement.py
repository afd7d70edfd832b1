"""Which nodes can run a pod: node names, cordons, scheduling gates, and labels of namespaces.

Source: https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/
"""

import pytest
from support.kubernetes.clusters import (
    WORKER,
    WORKER2,
    changed,
    deployment,
    is_enabled,
    pod,
    running_cluster,
    small_system,
)

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.components import scheduler
from clusterproof.models.kubernetes.explain.narration import unschedulable_pods
from clusterproof.models.kubernetes.state import PodPhase
from clusterproof.models.kubernetes.state.names import NodeId, PodId

CONTROL_PLANE = NodeId("kind-control-plane")
WEB_A = PodId("web-a")
NAMED = f"nodeName: {WORKER}"


def converges(*documents: str, **options: object) -> Verdict:
    """Return the verdict on replicas-converge for these documents."""
    result = check_system(small_system(*documents, properties=["replicas-converge"], **options))
    return max((each.verdict for each in result.properties), key=lambda verdict: verdict is Verdict.REFUTED)


def test_a_pod_that_names_its_node_passes_taints() -> None:
    """A pod that names its node ignores NoSchedule taints, because it does not pass through the scheduler."""
    c = running_cluster(deployment(spec=f"nodeName: {CONTROL_PLANE}"))

    assert (c.pods[WEB_A].node, c.pods[WEB_A].ready) == (CONTROL_PLANE, True)


@pytest.mark.slow
def test_a_pod_that_names_its_node_passes_cordons() -> None:
    """A pod whose template names its node is replaced on this node, even if that is cordoned."""
    options = {"targets": {"cordon": (WORKER,)}, "actions": {"cordon": 1, "delete-pod": 1}}

    assert converges(deployment(spec=NAMED), **options) is Verdict.PROVED
    assert converges(deployment(), **options) is Verdict.REFUTED


@pytest.mark.parametrize(
    ("spec", "reason"),
    [
        (f"{NAMED}, nodeSelector: {{disk: ssd}}", "node(s) didn't match Pod's node affinity/selector"),
        (f"{NAMED}, runtimeClassName: heavy, overhead: {{cpu: 5}}", "Insufficient cpu"),
    ],
)
def test_the_kubelet_rejects_what_the_scheduler_was_not_asked_about(spec: str, reason: str) -> None:
    """A pod that names a node on which it cannot run is rejected by the kubelet, and the explanation says why."""
    c = running_cluster(deployment(spec=spec))

    assert WEB_A not in c.containers
    assert unschedulable_pods(c)[0] == f"Pod/web-a is rejected by the kubelet of {WORKER}: {reason}"


def test_a_bare_pod_that_is_rejected_fails() -> None:
    """A bare pod that the kubelet rejects stays Failed, because nothing replaces it."""
    (c,) = small_system(pod(f"{NAMED}, nodeSelector: {{disk: ssd}}"), properties=()).initial_states

    assert {each.phase for each in c.pods.values()} == {PodPhase.FAILED}


def test_a_pod_with_scheduling_gates_waits() -> None:
    """A pod with scheduling gates is never scheduled, because nothing in the model removes them."""
    c = running_cluster(deployment(spec="schedulingGates: [{name: example.com/quota}]"))

    assert c.pods[WEB_A].node is None
    assert "waiting for scheduling gates: example.com/quota" in unschedulable_pods(c)[1]


@pytest.mark.slow
@pytest.mark.parametrize(("policy", "fits"), [("Honor", True), ("Ignore", False)])
def test_a_cordon_is_a_taint_to_topology_spread(policy: str, fits: bool) -> None:
    """With nodeTaintsPolicy Honor, a cordoned worker does not count for topology spread."""
    constraint = (
        "{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, "
        f"nodeTaintsPolicy: {policy}, labelSelector: {{matchLabels: {{app: web}}}}}}"
    )
    system = small_system(deployment(2, spec=f"topologySpreadConstraints: [{constraint}]"), workers=2, properties=())
    c = changed(system.initial_states[0], "nodes", WORKER2, unschedulable=True)
    (gone,) = (p for p, each in c.pods.items() if each.node == WORKER2)
    c = changed(c, "pods", gone, node=None, phase=PodPhase.PENDING, ready=False)

    assert is_enabled(c, scheduler.bind, gone) is fits


@pytest.mark.slow
@pytest.mark.parametrize(
    ("selector", "verdict"),
    [
        ("{matchLabels: {team: store}}", Verdict.REFUTED),
        ("{matchLabels: {kubernetes.io/metadata.name: store}}", Verdict.REFUTED),
        ("{matchLabels: {team: other}}", Verdict.PROVED),
    ],
)
def test_namespace_selectors_see_the_labels_of_namespaces(selector: str, verdict: Verdict) -> None:
    """Anti-affinity applies to the pods of namespaces that are selected by their labels or name."""
    term = f"{{topologyKey: kubernetes.io/hostname, labelSelector: {{}}, namespaceSelector: {selector}}}"
    web = deployment(
        spec=f"affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}"
    )
    namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: store, labels: {team: store}}}"
    cache = pod(name="cache").replace("name: cache", "name: cache, namespace: store", 1)

    assert converges(namespace, cache, web) is verdict
