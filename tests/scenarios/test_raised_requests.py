"""A manifest that raises the requests of running pods replaces all of them, and not only those that an event moves."""

from itertools import permutations
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import as_text, thing
from support.kubernetes.checked_dumps import stored, verdicts_of
from support.kubernetes.tight_clusters import container, operated, pods_of, sized, worker, workers

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

LOST = "check --event=worker-lost"


def database(cpu):
    """Return a workload that may wait for a lost node, so that only its neighbours can fail."""
    return sized("db", cpu, kind="StatefulSet")


OLD = stored(database(100))
DUMP = [worker("n1", 1000, "a"), worker("n2", 1000, "b"), OLD, *pods_of(OLD, "n1"), *operated("broker", 500, "n2")]


@pytest.mark.parametrize("words", [LOST, "check --event=zone-lost"])
@pytest.mark.parametrize(("cpu", "code"), [(600, 1), (500, 0)])
def test_the_pods_that_stay_have_the_new_size(words, cpu, code):
    """They leave less capacity for the pod of an operator."""
    assert run_on(words, database(cpu), nodes=DUMP).code == code


@pytest.mark.parametrize(("size", "verdict"), [(1000, "REFUTED"), (1200, "PROVED")])
def test_a_pod_that_outgrows_its_node_takes_capacity_elsewhere(size, verdict):
    """Its successor fits only on the spare node, which another workload needs after a loss."""
    web = sized("web", 500)
    dump = [*workers(400, 600, size), *pods_of(OLD, "n1"), *pods_of(web, "n2")]

    assert verdicts_of(run_on(LOST, web, database(700), nodes=dump))["web"] == verdict


@pytest.mark.parametrize(("cpu", "code"), [(700, 3), (400, 0)])
def test_a_pod_with_a_volume_that_outgrows_its_node_has_no_answer(cpu, code):
    """The dump does not show where its successor would run."""
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "data-db-0"}}]
    dump = [*workers(400, 1000), *pods_of(OLD, "n1", volumes=volumes)]

    assert run_on(LOST, database(cpu), nodes=dump).code == code


@pytest.mark.parametrize(("cpu", "code"), [(700, 3), (400, 0)])
@pytest.mark.parametrize("words", [LOST, "check --event=rollout", f"{LOST} --from=old.yaml"])
def test_selecting_a_neighbour_hides_no_pod_that_outgrows_its_node(words, cpu, code):
    """The successor of that pod may take the capacity that the neighbour needs."""
    volumes, web = [{"name": "data", "persistentVolumeClaim": {"claimName": "data-db-0"}}], sized("web", 500)
    dump = [*workers(400, 600, 1000), *pods_of(OLD, "n1", volumes=volumes), *pods_of(web, "n2")]
    Path("old.yaml").write_text(as_text(web, database(450)))

    assert run_on(f"{words} --workload=web", web, database(cpu), nodes=dump).code == code


@pytest.mark.parametrize(("mode", "code"), [("Off", 1), ("Recreate", 0)])
def test_a_vertical_autoscaler_keeps_the_running_size(mode, code):
    """It has lowered the requests, and would lower them again."""
    spec = {"targetRef": {"kind": "StatefulSet", "name": "db"}, "updatePolicy": {"updateMode": mode}}
    autoscaler = thing("VerticalPodAutoscaler", "db", "autoscaling.k8s.io/v1", spec=spec)

    assert run_on(LOST, database(600), autoscaler, nodes=DUMP).code == code


@pytest.mark.parametrize(("cpu", "code"), [(450, 1), (100, 0)])
def test_an_injected_container_does_not_add_to_an_init_container(cpu, code):
    """They never run at the same time, so an unchanged manifest raises nothing."""
    pod = {"initContainers": [container("restore", 500)]}
    pods = pods_of(OLD, "n1", containers=[container("db", 100), container("proxy", 100)], **pod)
    dump = [*workers(1000, 1000), *pods, *operated("broker", 500, "n2")]

    assert run_on(LOST, sized("db", cpu, kind="StatefulSet", pod=pod), nodes=dump).code == code


def test_the_order_of_manifests_does_not_choose_the_pod_that_moves():
    """Only one of two pods can grow on their node, and the larger one takes the spare node from a neighbour."""
    cache, old = (sized("cache", cpu, kind="StatefulSet") for cpu in (400, 100))
    dump = [*workers(900, 600, 1000), *pods_of(OLD, "n1"), *pods_of(old, "n1"), *operated("broker", 550, "n2")]

    assert [run_on(LOST, *each, nodes=dump).code for each in permutations((database(700), cache))] == [1, 1]
