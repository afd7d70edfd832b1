"""The steps of the scheduler: which nodes it chooses, and what it reports if there is none.

Source: pkg/scheduler/schedule_one.go
"""

from functools import cache

import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    WORKER,
    WORKER2,
    after,
    changed,
    deployment,
    is_enabled,
    pod,
    small_system,
)

from clusterproof import Table, evolve
from clusterproof.models.kubernetes.components import faults, scheduler
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId, ProcessId, ReplicaSetId

BARE = PodId("bare")


@cache
def pending(spec: str = "", pods: int = 110) -> Cluster:
    """Return a cluster of two workers in which a bare pod waits for a node."""
    (start,) = small_system(pod(spec), workers=2, pods=pods, start="apply", properties=()).initial_states
    return evolve(start, pods=Table(start.pods.ids, {BARE: Pod()}))


def nodes(c: Cluster) -> set[str]:
    """Return the nodes to which the pod may be bound."""
    return {label.removeprefix("node=") for label in scheduler.bind.outcomes(c, BARE)}


def test_any_feasible_node_may_be_taken() -> None:
    """By default any feasible node may be chosen, and the control plane is not feasible because of its taint."""
    assert nodes(pending()) == {WORKER, WORKER2}


def test_a_toleration_opens_the_control_plane() -> None:
    """A pod that tolerates the taint of the control plane may run there."""
    spec = "tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]"

    assert nodes(pending(spec)) == {CONTROL_PLANE, WORKER, WORKER2}


def test_a_cordoned_node_is_not_taken() -> None:
    """No pod is bound to a cordoned node."""
    assert nodes(changed(pending(), "nodes", WORKER, unschedulable=True)) == {WORKER2}


def test_an_unreachable_node_is_not_taken() -> None:
    """No pod is bound to an unreachable node, because of its taint."""
    assert nodes(changed(pending(), "nodes", WORKER, unreachable_no_schedule=True)) == {WORKER2}


def test_a_node_selector_chooses() -> None:
    """A pod with a node selector is bound only to nodes with this label."""
    assert nodes(pending("nodeSelector: {kubernetes.io/hostname: kind-worker2}")) == {WORKER2}


def test_a_preference_that_cannot_be_parsed_allows_no_choice() -> None:
    """Scoring fails, so the pod is bound only if a single node fits, as the real scheduler 1.34 was seen to do."""
    term = "{weight: 1, preference: {matchExpressions: [{key: size, operator: In, values: [m5.*]}]}}"
    spec = f"affinity: {{nodeAffinity: {{preferredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}"

    assert nodes(pending(spec)) == set()
    assert nodes(pending(f"{spec}, nodeSelector: {{kubernetes.io/hostname: {WORKER}}}")) == {WORKER}


def test_a_bound_pod_is_never_bound_again() -> None:
    """A pod that has a node is never bound again."""
    c = changed(pending(), "pods", BARE, node=WORKER)

    assert not is_enabled(c, scheduler.bind, BARE)


@pytest.mark.slow
def test_a_full_node_is_not_taken() -> None:
    """No pod is bound to a node that has reached its limit of pods."""
    settled = small_system(deployment(2), workers=2, pods=1, properties=()).initial_states

    assert {frozenset(pod.node for pod in c.pods.values()) for c in settled} == {frozenset({WORKER, WORKER2})}


def test_what_fits_nowhere_is_reported_once() -> None:
    """A pod that fits on no node is reported once as Unschedulable, and then stays Pending until something changes."""
    nowhere = pending("nodeSelector: {disk: ssd}")
    assert nodes(nowhere) == set()
    c = after(nowhere, scheduler.report_unschedulable, BARE)

    assert c.pods[BARE].unschedulable
    assert not is_enabled(c, scheduler.report_unschedulable, BARE)


def test_what_fits_is_not_reported() -> None:
    """A pod that fits on a node is not reported as Unschedulable."""
    assert not is_enabled(pending(), scheduler.report_unschedulable, BARE)


def test_no_scheduler_no_binding() -> None:
    """No pod is bound while the scheduler or the API server is down."""
    for process in ("kube-scheduler", "kube-apiserver", "etcd"):
        assert nodes(after(pending(), faults.kill_process, ProcessId(process))) == set()


def test_pods_have_the_labels_of_their_revision() -> None:
    """With matchLabelKeys [pod-template-hash], each revision is spread separately, because pods have this label."""
    key = "matchLabelKeys: [pod-template-hash], labelSelector: {matchLabels: {app: web}}"
    hosts = "maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule"
    spec = f"topologySpreadConstraints: [{{{hosts}, nodeTaintsPolicy: Honor, {key}}}]"
    system = small_system(
        deployment(3, spec=spec), workers=2, rollouts=1, actions={"rollout": 1}, start="apply", properties=()
    )
    (start,) = system.initial_states
    a, b, c = (PodId(f"web-{letter}") for letter in "abc")
    first, second = ReplicaSetId("web-1"), ReplicaSetId("web-2")
    old = {a: Pod(owner=first, node=WORKER), b: Pod(owner=second, node=WORKER2)}

    def nodes_of(owner: ReplicaSetId) -> set[str]:
        pods = Table(start.pods.ids, {**old, c: Pod(owner=owner)})
        return {label.removeprefix("node=") for label in scheduler.bind.outcomes(evolve(start, pods=pods), c)}

    assert nodes_of(first) == {WORKER2}
    assert nodes_of(second) == {WORKER}


def test_two_deployments_have_different_hashes() -> None:
    """An anti-affinity with matchLabelKeys [pod-template-hash] does not keep the pods of two Deployments apart."""
    term = "topologyKey: kubernetes.io/hostname, labelSelector: {}, matchLabelKeys: [pod-template-hash]"
    web = deployment(
        spec=f"affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{{{term}}}]}}}}"
    )
    both = f"{web}\n---\n{web.replace('web', 'canary')}"
    (start,) = small_system(both, workers=1, start="apply", properties=()).initial_states
    placed, waiting = PodId("web-a"), PodId("canary-a")
    pods = {placed: Pod(owner=ReplicaSetId("web-1"), node=WORKER), waiting: Pod(owner=ReplicaSetId("canary-1"))}
    assert is_enabled(evolve(start, pods=Table(start.pods.ids, pods)), scheduler.bind, waiting)
