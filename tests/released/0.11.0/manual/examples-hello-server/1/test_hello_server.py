"""Follow hello-server through Kubernetes, prove it, and then break the kubelet."""

import pytest

from clusterproof import Bounds
from clusterproof.models.kubernetes.examples.otofu import otofu
from clusterproof.testing import (
    Cluster,
    NodeId,
    PodId,
    PropertyFailed,
    api_answers,
    built_in,
    check,
    delete_pod,
    edited,
    explore,
    plant,
    pods_of,
    system_from,
    workers_of,
)

SURVIVE = "running-workloads-survive-control-plane-loss"


def after(c: Cluster, action: str, *arguments: str, choice: str = "") -> Cluster:
    """The state after one step of a component."""
    return built_in(action).outcomes(c, *arguments)[choice]


def test_from_apply_to_a_container() -> None:
    """Each component reads what the one before has written to the API server."""
    (c,) = system_from("hello-server", settings={"start": "apply"}).initial_states
    c = after(c, "kubectl.apply_document")
    c = after(c, "deployment-controller.create_new_replica_set", "hello-server")
    (replica_set,) = c.replica_sets
    c = after(c, "replicaset-controller.create_pod", replica_set)
    (pod,) = pods_of(c, "Deployment/hello-server")
    worker = workers_of(c)[0]
    c = after(c, "scheduler.bind", pod, choice=f"node={worker}")
    c = after(c, "kubelet.start_container", worker, pod)
    c = after(c, "kubelet.report_status", worker, pod)
    print(c)  # noqa: T201
    assert c.containers[pod].node == worker


def test_both_invariants() -> None:
    """They hold in every order of steps, although a container crashes and the control plane stops."""
    check(system_from("hello-server", properties=[SURVIVE, "replicas-converge"]))


def test_the_kubelet_is_a_function() -> None:
    """It stops the container of a deleted pod, and does nothing about a lost control plane."""
    c = system_from("hello-server").initial_states[0]
    pod = pods_of(c, "Deployment/hello-server")[0]
    node, stop = c.pods[pod].node, built_in("kubelet.stop_container")

    deleted = after(edited(c, delete_pod, pod), "kubelet.hear_deletion", node, pod)
    (stopped,) = stop.outcomes(deleted, node, pod).values()

    assert pod in c.containers
    assert pod not in stopped.containers
    assert stop.outcomes(after(c, "fault.stop_control_plane"), node, pod) == {}


def stop_too_early(c: Cluster, n: NodeId, p: PodId) -> None:
    """This kubelet takes the silence of the API server for the deletion of its pods."""
    if not api_answers(c) and p in c.containers and c.containers[p].node == n:
        del c.containers[p]
    else:
        built_in("kubelet.stop_container").function(c, n, p)


def test_a_wrong_kubelet_is_found() -> None:
    """The explorer finds the counterexample, shrinks it, and draws it."""
    system = system_from("hello-server", properties=[SURVIVE])
    wrong = plant(system, replace={"kubelet.stop_container": stop_too_early})

    with pytest.raises(PropertyFailed, match="REFUTED") as failure:
        explore(wrong, bounds=Bounds(states=2_000), seed=1, database=None, out="found")
    print(failure.value)  # noqa: T201


def test_a_controller_of_your_own() -> None:
    """An Otofu gets its pod and its status, even if its controller crashes."""
    check(otofu.system)
