"""The same manifests give the same cluster with and without events, and a pinned test follows its flaw."""

import runpy
from pathlib import Path

import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import only_if_full
from support.kubernetes.builder import (
    as_text,
    budget,
    mounts,
    node,
    on_nodes,
    postgres,
    requests,
    workload,
)

from clusterproof.checker.request.errors import UsageError
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.testing import PropertyFailed, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

QUESTIONS = ["--property replicas-converge", "--event container-crash"]
LAMP = """
from clusterproof import Component, System, always, claim, state

@state
class Lamp:
    watts: int = 0

switch = Component("switch")

@always
def stays_cool(s: Lamp):
    yield claim(s.watts < 2, "it takes less than 2 watts")

def system(model: int = 1):
    @switch.action
    def turn_on(s: Lamp):
        s.watts = model

    return System(initial=Lamp(), components=[switch], properties=[stays_cool])
"""


def converging(ran):
    return {each["object"]: each["verdict"] for each in ran.data["properties"] if each["name"] == "replicas-converge"}


@pytest.mark.parametrize("question", QUESTIONS)
def test_operators_and_rollouts_have_pods(question):
    """Both are workloads of the model."""
    rollout = workload(kind="Rollout", replicas=1, strategy={"canary": {}}) | {"apiVersion": "argoproj.io/v1alpha1"}

    assert {*converging(run_on(f"check {question}", rollout, postgres(1)))} == {"Rollout/web", "StatefulSet/db"}


@pytest.mark.parametrize("question", QUESTIONS)
def test_a_claim_without_a_manifest_is_assumed(question):
    """The pod starts, and the proof names the assumption."""
    ran = run_on(f"check {question}", workload(replicas=1, pod=mounts("data")))

    assert (ran.code, converging(ran)) == (0, {"Deployment/web": "PROVED"})
    assert "mount PersistentVolumeClaim/data on any number of nodes" in ran.screen


@pytest.mark.parametrize("question", QUESTIONS)
@pytest.mark.parametrize("version", ["v1.24.0", "v1.99.0"])
def test_the_dumped_nodes_of_any_version_count(question, version):
    """Assumed nodes in their place would hide that the pods do not fit."""
    small = node("small", size={"cpu": 1, "memory": "8Gi", "pods": 9})
    small["status"]["nodeInfo"] = {"kubeletVersion": version}

    assert run_on(f"check {question}", workload(container=requests(cpu=2), replicas=1), small).code == 1


def test_a_test_sees_every_placement():
    """The simulator counts equal workers once, but the code of a test may name one of them."""
    states = system_from(manifests=[workload(replicas=1)]).initial_states

    assert {pod.node for c in states for pod in c.pods.values()} == {"kind-worker", "kind-worker2"}


def write_blocker(home, **allowed):
    manifests = workload(replicas=1, pod=on_nodes({HOSTNAME: [home]})), budget(**allowed)
    Path("app.yaml").write_text(as_text(*manifests), encoding="utf-8")


@pytest.mark.parametrize("drain", ["--event drain", *only_if_full("--drain worker-1")])
def test_a_pinned_drain_follows_its_pod_to_another_node(drain):
    """The test fails while the budget blocks any drain."""
    write_blocker("worker-1", minAvailable=1)
    run_on(f"check -f app.yaml --workers 2 {drain} --property drain-is-not-blocked --out found")
    (trace,) = Path("found").glob("*.json")
    assert run_command("pin", str(trace), "tests").code == 0
    (file,) = Path("tests").glob("*.py")
    (test,) = (each for name, each in runpy.run_path(str(file)).items() if name.startswith("test_"))

    write_blocker("worker-2", minAvailable=1)
    with pytest.raises(PropertyFailed, match=r"REFUTED drain-is-not-blocked \[Node/worker-2\]"):
        test()
    write_blocker("worker-2", maxUnavailable=1)
    test()


def test_the_setting_model_is_refused():
    """Only stored files may have it, so a command and a test get the error for any unknown setting."""
    ran = run_on("check --set model=0.10", workload(replicas=1))

    assert ran.code == 2
    assert "there is no setting 'model'" in ran.err
    with pytest.raises(UsageError, match="there is no setting 'model'"):
        system_from(manifests=[workload(replicas=1)], settings={"model": "0.10"})


@pytest.mark.parametrize("target", ["target: lamp.py:system\n", ""], ids=["written", "only typed"])
def test_a_python_system_keeps_its_parameter_model(target):
    """Its check file and its trace pass the value on, because the flaw needs it."""
    Path("lamp.py").write_text(LAMP, encoding="utf-8")
    Path("lamp.yaml").write_text(f"{target}scope: {{model: 2}}\n", encoding="utf-8")

    assert run_command("check", "lamp.yaml", "--target", "lamp.py:system", "--out", "found").code == 1
    (trace,) = Path("found").glob("*.json")
    assert run_command("replay", str(trace), "--target", "lamp.py:system").code == 0


def test_a_trace_without_its_manifests_is_told_as_recorded():
    """`replay` prints the story and says what is missing, and `graph` draws it."""
    write_blocker("worker-1", minAvailable=1)
    run_on("check -f app.yaml --workers 2 --event drain --property drain-is-not-blocked --out found")
    (trace,) = Path("found").glob("*.json")
    Path("app.yaml").unlink()

    ran = run_command("replay", str(trace))

    assert (ran.code, run_command("graph", str(trace)).code) == (2, 0)
    assert "REFUTED drain-is-not-blocked" in ran.screen
    assert "not replayed" in ran.screen
    assert "app.yaml" in ran.err
