"""The public fields of a cluster, and the functions that read and change it, as the manual describes them."""

import inspect

import pytest

from clusterproof import Claims, always, claim, require
from clusterproof.testing import Cluster, NodeId, PodId, PropertyFailed, ReplicaSetId, UsageError, Verdict
from clusterproof.testing import built_in, check, check_system, create_pod, delete_pod, edited, labels_of
from clusterproof.testing import node_is_ready, plant, pod_fits, pods_of, stop_node, system_from

SINGLE, TILL, FIRST = "manifests/single.yaml", "Deployment/till", ReplicaSetId("till-1")
QUIET = {"crash-container": 0, "stop-control-plane": 0}
PARAMETERS = {
    "replicaset-controller": {"create_pod": "r", "delete_pod": "r"},
    "scheduler": {"bind": "p"},
    "kubelet": dict.fromkeys(
        ("start_container", "restart_container", "hear_deletion", "stop_container", "report_status"), "np"
    ),
    "node-lifecycle": {
        "mark_unreachable": "n",
        "mark_pod_not_ready": "p",
        "taint_no_execute": "n",
        "untaint_no_execute": "n",
    },
    "taint-eviction": {"delete": "p"},
}


def refuted():
    return pytest.raises(PropertyFailed, match="REFUTED")


def applied():
    return system_from(manifests=SINGLE, faults=QUIET, settings={"start": "apply"}, properties=["replicas-converge"])


@pytest.fixture(scope="module")
def c():
    return system_from(manifests=SINGLE).initial_states[0]


def test_the_public_fields(c):
    (p,) = pods_of(c, TILL)
    pod, n = c.pods[p], c.containers[p].node
    assert (pod.node, pod.owner, pod.restarts, c.replica_sets[FIRST].replicas) == (n, FIRST, 0, 1)
    assert pod.ready and not pod.deleting
    assert not c.nodes[n].unschedulable and not c.nodes[n].unreachable_no_execute
    assert c.machines[n].up and c.machines[n].link and c.machines[NodeId("kind-control-plane")].up


def test_edited_leaves_its_argument(c):
    (p,) = pods_of(c, TILL)
    n = c.pods[p].node
    assert edited(c, delete_pod, p).pods[p].deleting and not c.pods[p].deleting
    assert not edited(c, stop_node, n).machines[n].up and c.machines[n].up


def test_the_listed_actions_rest_in_a_healthy_cluster(c):
    (p,) = pods_of(c, TILL)
    ids = {"p": p, "n": c.pods[p].node, "r": FIRST}
    for component, actions in PARAMETERS.items():
        for name, letters in actions.items():
            action = built_in(f"{component}.{name}")
            assert len(inspect.signature(action.function).parameters) == 1 + len(letters), name
            assert action.outcomes(c, *map(ids.get, letters)) == {}, name


def test_outcomes_by_their_labels(c):
    more = edited(c, create_pod, FIRST)
    (p,) = {*pods_of(more, TILL)} - {*pods_of(c, TILL)}
    bound = built_in("scheduler.bind").outcomes(more, p)
    assert more.pods[p].node is None
    assert bound and all(key == f"node={each.pods[p].node}" for key, each in bound.items())


def test_a_wrong_name():
    with pytest.raises(UsageError):
        built_in("scheduler.no_such_action")


def test_remove_changes_only_the_copy():
    system = applied()
    with refuted():
        check(plant(system, remove=["scheduler.bind"]))
    check(system)


def test_runs_when():
    def never(c: Cluster) -> bool:
        return False

    with refuted():
        check(plant(applied(), runs_when={"scheduler": never}))


@always
def all_open(c: Cluster) -> Claims:
    yield claim(not any(c.nodes[n].unschedulable for n in c.nodes), "no node is cordoned")


def test_add():
    def cordon(c: Cluster, p: PodId) -> None:
        require(p in c.containers and not c.nodes[c.containers[p].node].unschedulable)
        c.nodes[c.containers[p].node].unschedulable = True

    with refuted():
        check(plant(system_from(manifests=SINGLE, faults=QUIET, properties=[all_open]), add={"scheduler": cordon}))


def test_labels_of(c):
    (p,) = pods_of(c, TILL)
    assert dict(labels_of(c, p)) == {"app": "till"}


def test_a_silent_node_is_still_ready(c):
    n = NodeId("kind-worker")
    assert node_is_ready(c, n) and node_is_ready(edited(c, stop_node, n), n)


def test_pod_fits(c):
    (p,) = pods_of(c, TILL)
    assert {n for n in c.nodes if pod_fits(c, p, n)} == {NodeId("kind-worker"), NodeId("kind-worker2")}


def test_replicas_are_read_and_assigned(c):
    def double(c, d):
        c.deployments[d].replicas *= 2

    assert (edited(c, double, "till").deployments["till"].replicas, c.deployments["till"].replicas) == (2, 1)


def test_check_system_returns_the_verdict():
    result = check_system(plant(applied(), remove=["scheduler.bind"]))
    assert [(each.name, each.verdict) for each in result.properties] == [("replicas-converge", Verdict.REFUTED)]
