"""The count of capacity, and the cells of workloads that share a finding; `test_capacity.py` has the slow tests.

A mistake here is a false pass or a false alarm, so these tests stay quick whatever they take.
"""

import xml.etree.ElementTree as ET

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import HOSTNAME, budget, quota, workload
from support.kubernetes.tight_clusters import priority_class, running, workers

from clusterproof.checker.results.capacity import Fit

pytestmark = pytest.mark.usefixtures("in_empty_folder")

HIGH = {"priorityClassName": "high"}


def loss_of_n1(sizes, *pods):
    """Return the count for the first worker. It needs no search, so a bound keeps the searches short."""
    ran = run_on("check --event=worker-lost --bound=states=1", *workers(*sizes), priority_class("high", 100), *pods)
    [losses] = (each["losses"] for each in ran.data["capacity"] if each["event"] == "worker-lost")
    return next(each for each in losses if each["name"] == "n1")


@pytest.mark.parametrize(("size", "fit", "is_proved"), [(700, Fit.NO, True), (800, Fit.EVERY_ORDER, False)])
def test_a_sum_proves_a_shortage(size, fit, is_proved):
    """Each pod alone would fit on the other worker."""
    loss = loss_of_n1((1000, size), *running("web", 400, "n1", "n1"))

    assert (loss["fit"], loss["is_proved_by_sum"]) == (fit.value, is_proved)


@pytest.mark.parametrize(("pod", "stranded"), [({}, "Deployment/batch"), (HIGH, "Deployment/web")])
def test_preemption_moves_the_shortage(pod, stranded):
    """The victim is the pod without room, and a pod of the same priority is no victim."""
    pods = *running("web", 600, "n1", pod=HIGH), *running("batch", 600, "n2", pod=pod), *running("small", 100, "n2")

    assert loss_of_n1((1000, 1000), *pods)["without_room"] == [stranded]


def test_a_victim_may_fit_elsewhere():
    """No worker has room for the important pod, but preemption makes some."""
    loss = loss_of_n1((1000, 1000, 500), *running("web", 800, "n1", pod=HIGH), *running("batch", 400, "n2"))

    assert (loss["without_room"], loss["is_proved_by_sum"]) == ([], False)
    assert loss["fit"] == Fit.TRIED_ORDERS.value  # the counting bound knows no preemption, so it proves nothing


def test_no_sum_ignores_preemption():
    """The victim lacks room only if the small pod takes the larger spare worker first."""
    pods = *running("web", 800, "n1", pod=HIGH), *running("small", 300, "n1"), *running("batch", 400, "n2")

    loss = loss_of_n1((1100, 1000, 500, 300), *pods)

    assert (loss["fit"], loss["is_proved_by_sum"]) == (Fit.NO.value, False)


@pytest.mark.parametrize("joined", ["on", "off"])
def test_an_accepted_workload_excuses_no_other(joined):
    """One drain waits for both workloads, so one run refutes both, but each has to be accepted."""
    pinned = {"nodeSelector": {HOSTNAME: "worker-1"}}
    blocked = [each for name in "ab" for each in (workload(name, pod=pinned), budget(name, maxUnavailable=0))]
    options = f"--accept=PodDisruptionBudget/a:upgrade --set=unreachable_quotas={joined}"

    ran = run_on(f"check --event=upgrade {options}", *blocked, quota({"pods": 2}))

    assert ran.code == 1
    assert {each["workload"] for each in ran.data["findings"] if not each["accepted"]} == {"Deployment/b"}


def test_junit_says_that_a_pod_may_wait():
    """The cell passes, but its reason is not lost on the way to the file."""
    ran = run_on("check --event=worker-lost --junit=out.xml", workload(kind="StatefulSet", replicas=1))

    assert (ran.code, ran.cell()["shown"]) == (0, "may wait")
    assert ran.cell()["excuse"] in ET.parse("out.xml").findtext(".//testcase/system-out", "")


def test_a_blocked_drain_proves_nothing_for_the_neighbour():
    """In one search, the first budget hides whether the drain would end for the other workload."""
    objects = workload(replicas=1), budget(minAvailable=1), workload("api", replicas=1), quota({"pods": 2})

    ran = run_on("check --event=upgrade --workers=2 --set=unreachable_quotas=on", *objects)

    assert (ran.cell("web")["verdict"], ran.cell("api")["verdict"]) == ("REFUTED", "UNDETERMINED")
