"""A workload that is scaled to zero is named, and nothing is proved about it."""

import json
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import scaled_object, workload

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

NAMED = "workloads with 0 replicas (web)"


def test_it_is_not_among_the_proved_workloads():
    """Neither the headline, a cell nor a property counts it."""
    ran = run_on("prove --json out.json", workload(replicas=0), workload("other"))
    data = json.loads(Path("out.json").read_text())

    assert "PASSED: 1 workload," in ran.screen
    assert NAMED in " ".join(ran.screen.split())
    assert {each["shown"] for each in data["cells"] if each["workload"] == "Deployment/web"} == {"-"}
    assert all(each["object"] != "Deployment/web" for each in data["properties"])


@pytest.mark.parametrize("words", ["", "--event rollout"])
def test_an_input_without_any_pod_passes_unless_strict(words):
    """The option that --strict advises gives it a pod."""
    ran = run_on(f"prove {words}", workload(replicas=0))

    assert (ran.code, "PROVED" in ran.screen) == (0, False)
    assert run_on(f"prove {words} --strict", workload(replicas=0)).code == 3
    assert run_on(f"prove {words} --strict --set Deployment/web.replicas=1", workload(replicas=0)).code == 0


@pytest.mark.parametrize(("most", "is_checked"), [(1, True), (0, False)])
def test_keda_gives_it_a_pod(most, is_checked):
    """Unless its maximum is zero, too."""
    ran = run_on("prove --event drain", workload(replicas=0), scaled_object(minReplicaCount=0, maxReplicaCount=most))

    assert ("PROVED" in ran.screen, NAMED in " ".join(ran.screen.split())) == (is_checked, not is_checked)
