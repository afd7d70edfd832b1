"""Details agree with the counterexample, and advice says what to do."""

from pathlib import Path

import pytest
from support.harness.checkout import Checkout
from support.harness.commands import run_command, run_on
from support.harness.pages import data_of
from support.kubernetes.builder import app, service, workload

from clusterproof.checker.results.stop_reason import StoppedBy, more_seconds_over, share_of
from clusterproof.testing import PropertyFailed, api_answers, check, plant, system_from

pytestmark = pytest.mark.usefixtures("in_empty_folder")


@pytest.mark.slow
def test_the_details_know_the_steps_of_a_simulation() -> None:
    """A simulation refutes the rollout, and only the crash is searched, which takes none of its steps."""
    edge = Checkout.around_the_tests().root / "docs/examples/rollout/edge.yaml"
    ran = run_command("prove", str(edge), "--event=rollout", "--event=container-crash", "--try-fixes=off", "-v")
    steps, _, unused = ran.screen.partition(" unused ")

    assert "daemonset-controller.create_new_pod" in steps
    assert ("delete_old_pod" in unused, "create_new_pod" in unused, "not covered" in steps) == (True, False, False)


@pytest.mark.slow
def test_a_drill_says_what_to_do() -> None:
    """It names the budget to add, and what brings back a missing replica."""
    ran = run_on(
        "drill --event=drain --event=worker-lost -v",
        workload(kind="StatefulSet", replicas=2),
        service(),
        app("db", replicas=2),
    )

    assert "help Add one that lets a single pod go at a time." in ran.screen
    assert "help It does not recover until you power off and delete the Node." in ran.screen


def test_the_time_after_a_refutation_has_no_share() -> None:
    """Its own text is no noun, and the user has set no such limit."""
    reason = share_of(more_seconds_over(3))

    assert (reason.text.startswith("the search ended early"), reason.by) == (True, StoppedBy.REFUTATION)


def kills(cluster, node, pod):
    """This kubelet removes containers while the API server is silent."""
    if not api_answers(cluster) and pod in cluster.containers and cluster.containers[pod].node == node:
        del cluster.containers[pod]


@pytest.mark.slow
@pytest.mark.usefixtures("first_finding_only")
def test_a_killed_pod_is_stopped() -> None:
    """Its container has run, so the page does not say that it has not started."""
    hello = system_from("hello-server", properties=["running-workloads-survive-control-plane-loss"])
    with pytest.raises(PropertyFailed):
        check(plant(hello, replace={"kubelet.stop_container": kills}), out="found")
    last = data_of(Path("found/counterexamples.html"))["stories"][0]["frames"][-1]["state"]

    assert [pod["really"] for each in last.values() for pod in each.get("pods", ())] == ["stopped", "runs", "runs"]
