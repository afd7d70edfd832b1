"""The picture of a cluster: what really runs, beside what kubectl shows."""

from functools import cache

import pytest
from support.kubernetes.clusters import CONTROL_PLANE, WORKER, changed, deployment, running_cluster, service, without
from support.kubernetes.runs import Run

from clusterproof import Map
from clusterproof.models.kubernetes.components import faults
from clusterproof.models.kubernetes.examples.application import application
from clusterproof.models.kubernetes.explain.picture import NO_ANSWER, PictureItem, picture
from clusterproof.models.kubernetes.state import Cluster


@cache
def calm() -> Cluster:
    """Return a running Deployment of one pod behind a Service."""
    return running_cluster(deployment(), service(), faults={"crash-node": 1})


def thing(run: Run, heading: str, name: str) -> PictureItem:
    """Return one object of the picture after a run."""
    return next(each for each in picture(run.now)[heading] if each.name == name)


@pytest.mark.slow
def test_what_runs_is_reported_as_running() -> None:
    """In a healthy cluster, the picture and kubectl agree."""
    worker = thing(Run(calm()), "Nodes", WORKER)

    assert (worker.really, worker.reported, worker.grade) == ("runs", "Ready", "good")
    assert worker.inside == (PictureItem(name="web-a", really="runs", reported="1/1 Running"),)
    assert thing(Run(calm()), "Services", "web").really == "every request is answered"
    assert thing(Run(calm()), "Workloads", "web").reported == "1/1 ready"


def test_pods_of_a_lost_node_are_dead_and_called_running() -> None:
    """The pods of a lost node are shown as dead, while kubectl still lists them as Running."""
    worker = thing(Run(calm()).take(faults.crash_node, WORKER), "Nodes", WORKER)

    assert (worker.really, worker.reported, worker.grade) == ("lost", "Ready", "bad")
    assert worker.inside == (
        PictureItem(name="web-a", really="dead", reported="1/1 Running", grade="bad", unnoticed=True),
    )


def test_kubectl_has_no_answer_without_control_plane() -> None:
    """While no API server answers, the picture shows running pods without an answer from kubectl."""
    run = Run(calm()).take(faults.stop_control_plane)

    assert thing(run, "Nodes", WORKER).inside == (PictureItem(name="web-a", really="runs", reported=NO_ANSWER),)
    assert thing(run, "Nodes", CONTROL_PLANE).reported == NO_ANSWER


def test_pods_without_a_node_stand_apart() -> None:
    """A pod without a node is shown beside the nodes."""
    waiting = without(changed(calm(), "pods", "web-a", node=None), "containers", "web-a")

    (pod,) = thing(Run(waiting), "Nodes", "").inside
    assert (pod.name, pod.really, pod.grade) == ("web-a", "waits for a node", "waiting")


def test_containers_of_a_deleted_pod_are_shown() -> None:
    """Containers that still run after their pod was deleted are shown, although kubectl does not list them."""
    run = Run(without(calm(), "pods", "web-a"))

    (ghost,) = thing(run, "Nodes", WORKER).inside
    assert (ghost.name, ghost.really, ghost.reported) == ("web-a", "runs", "deleted")


def test_custom_objects_show_their_status() -> None:
    """The picture shows the status that a custom controller has written."""
    start = application.system.initial_states[0]
    name = next(iter(start.custom_objects))
    fresh = changed(start, "custom_objects", name, exists=True)
    silent = changed(fresh, "custom_objects", name, status=Map({}))

    assert picture(Run(start).now)["Custom objects"] == ()
    assert thing(Run(fresh), "Custom objects", name).really == "sync.status: Unknown"
    assert thing(Run(silent), "Custom objects", name).really == "no status yet"
