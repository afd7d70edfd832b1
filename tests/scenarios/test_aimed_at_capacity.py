"""Tiny dumps that are aimed at the answer about capacity."""

import pytest
from support.kubernetes.builder import ZONE, apart, spread
from support.kubernetes.checked_dumps import checked, verdicts_of
from support.kubernetes.tight_clusters import not_ready, operated, priority_class, running, worker, workers

pytestmark = pytest.mark.slow

HIGH, URGENT = priority_class("high", 100), {"priorityClassName": "high", "priority": 100}


def without_n1(folder, objects, *options, states=4000):
    """Return the check of a lost worker, and its answer for the first one."""
    found = checked(folder, objects, "--event=worker-lost", f"--bound=states={states}", *options)
    return found, next(each for each in found.data["capacity"][0]["losses"] if each["name"] == "n1")


def test_a_rule_preempts_despite_room(tmp_path):
    """The victim of an anti-affinity needs room, although the preempting pod would fit beside it."""
    pods = [*running("web", 400, "n1", pod=URGENT | apart("low")), *running("low", 600, "n2", "n3")]
    _, loss = without_n1(tmp_path, [HIGH, *workers(1000, 1000, 1000), *pods])
    assert loss["without_room"] == ["Deployment/low"]


def test_a_preempted_daemon_is_named(tmp_path):
    """A pod that gets its room from a DaemonSet is not the one that lacks it."""
    pods = [*running("web", 400, "n1", "n2", pod=URGENT), *running("agent", 300, "n1", "n2", kind="DaemonSet")]
    _, loss = without_n1(tmp_path, [HIGH, *workers(1000, 1000), *pods])
    assert loss["without_room"] == ["DaemonSet/agent"]


def test_a_lost_pod_still_closes_its_zone(tmp_path):
    """A pod that its terminating predecessor keeps out of the zone takes no room from another."""
    pods = [*running("api", 600, "n1", pod=apart("api", ZONE)), *running("web", 300, "n1")]
    found, loss = without_n1(tmp_path, [*workers(1000, 700), *pods])
    assert (loss["without_room"], verdicts_of(found)["web"]) == ([], "PROVED")


def test_a_spread_that_honours_taints_needs_room(tmp_path):
    """Such a spread does not wait for the lost node, so it hides no shortage."""
    pods = [*operated("op", 600, "n1", "n2", **spread("op", nodeTaintsPolicy="Honor")), *running("web", 100, "n1")]
    found, loss = without_n1(tmp_path, [*workers(1000, 1000), *pods])
    assert (found.code, loss["without_room"]) == (1, ["BrokerSet/op"])


def test_a_short_toleration_gets_the_room(tmp_path):
    """A pod that leaves minutes before its equal is not refuted with it."""
    soon = {
        "key": "node.kubernetes.io/unreachable",
        "operator": "Exists",
        "effect": "NoExecute",
        "tolerationSeconds": 9,
    }
    pods = [*running("web", 600, "n1", pod={"tolerations": [soon]}), *running("api", 600, "n1")]
    found, _ = without_n1(tmp_path, [*workers(2000, 1000), *pods])
    assert verdicts_of(found) == {"web": "PROVED", "api": "REFUTED"}


def test_a_cordoned_node_has_no_room(tmp_path):
    """A pod whose other nodes are all cordoned does not fit."""
    pods = [*operated("op", 300, "n1"), *running("db", 100, "n2", kind="StatefulSet")]
    found, loss = without_n1(tmp_path, [worker("n1", 1000), worker("n2", 1000, unschedulable=True), *pods])
    assert (found.code, loss["without_room"]) == (1, ["BrokerSet/op"])


def test_the_last_healthy_worker_is_needed(tmp_path):
    """A node that is not ready does not count as another node."""
    _, loss = without_n1(tmp_path, [worker("n1", 1000), not_ready(worker("n2", 1000)), *running("web", 100, "n1")])
    assert loss["fit"] == "does not fit"


def test_a_preempted_stateful_set_has_no_excuse(tmp_path):
    """A StatefulSet that loses its healthy node to a preemption fails the run."""
    pods = [*running("web", 600, "n1", pod=URGENT), *running("db", 600, "n2", kind="StatefulSet")]
    found, loss = without_n1(tmp_path, [HIGH, *workers(2000, 1000), *pods], states=50_000)
    assert verdicts_of(found)["db"] == "PROVED"  # the cell reads `may wait`
    assert (found.code, loss["without_room"]) == (1, ["StatefulSet/db"])


def test_an_accepted_shortage_hides_no_other(tmp_path):
    """A sum about other nodes and pods of the same pool still fails the run."""
    pods = [*running("web", 2900, "n1"), *operated("op", 900, "n2", "n3")]
    found, _ = without_n1(tmp_path, [*workers(3000, 1000, 1000), *pods], "--accept=web:replicas-converge")
    assert found.code == 1
