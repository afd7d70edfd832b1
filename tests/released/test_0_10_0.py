"""What was written for 0.10.0 still works, as far as it was new in that release."""

from __future__ import annotations

from pathlib import Path

import pytest
from released.answers import read_json, refuted, values, verdicts
from released.as_a_user import QUICK, clusterproof, commit, edit, needs, quick_check
from released.pytest_runs import by_folder, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.10.0"
FROZEN = "-f manifests/frozen.yaml --event rollout --fault stop-control-plane=1 --property service-available"
KEPT = "manifests/single.yaml manifests/gate.yaml --event worker-lost --workers 2"
GUESSED = "manifests/stock.yaml --event rollout"
TILL = "Deployment/till"


def prove(words):
    return clusterproof(f"prove {QUICK} {words}")


def start_the_new_pod_first():
    edit("manifests/frozen.yaml", "maxSurge: 0, maxUnavailable: 1", "maxSurge: 1, maxUnavailable: 0")


def test_a_service_is_proved_to_answer_through_an_outage():
    """A stored baseline knows the rollout that stops an old pod first, and the other order is proved."""
    flawed = quick_check(f"{FROZEN} --baseline baselines/frozen.json --json a.json")
    start_the_new_pod_first()
    mended = quick_check(f"{FROZEN} --json b.json")

    assert (flawed.code, verdicts(flawed)) == (0, {(TILL, "rollout"): "REFUTED"})
    assert (mended.code, verdicts(mended)) == (0, {(TILL, "rollout"): "PROVED"})


def test_an_error_names_its_guess():
    """The JSON has it as a row, and the trace has it beside the objects that are involved."""
    ran = prove(f"{GUESSED} --json a.json --out found")

    (trace,) = Path("found").glob("*.json")
    why = read_json(trace)["#meta"]["why"]
    assert (ran.code, ran.diagnostics) == (1, [("error", "multi-attach")])
    assert len(ran.details("guess")) == len(why["guesses"]) == 1
    assert {*why["involved"]} >= {"Deployment/stock", "PersistentVolumeClaim/stock", "StorageClass/fast"}


def test_several_settings_of_storage_classes_add_up():
    """Each states what the check would guess for one of the two workloads."""
    both = f"manifests/archive.yaml {GUESSED} --json a.json --set storage_classes=fast=local"

    assert refuted(prove(both)) == {("Deployment/archive", "rollout")}
    assert prove(f"{both} --set storage_classes=slow=local").code == 0


def test_a_webhook_keeps_a_pod_on_a_lost_worker():
    """The finding has its code, by which it can be accepted, and the trace marks the pod."""
    ran = prove(f"{KEPT} --set model=0.10 --accept till:webhook-blocks-eviction --json a.json --out found")

    (trace,) = Path("found").glob("*.json")
    assert (ran.code, refuted(ran)) == (0, {(TILL, "worker-lost")})
    assert [each["codes"] for each in ran.data["findings"]] == [["webhook-blocks-eviction"]]
    assert read_json(trace)["states"][-1]["pods[till-a].given_up"]


@pytest.mark.parametrize(("words", "name"), [(KEPT, "kept"), (GUESSED, "guessed")], ids=["kept", "guessed"])
def test_a_stored_baseline_knows_its_finding(words, name):
    """The cell stays refuted, and the run passes."""
    ran = prove(f"{words} --baseline baselines/{name}.json --json a.json")

    assert (ran.code, len(refuted(ran))) == (0, 1)


@needs("kustomize")
def test_a_source_that_does_not_render_warns():
    """The other sources keep their verdicts, also against a stored baseline that has the warning."""
    ran = prove("repository --event rollout --baseline baselines/broken.json --json a.json")

    assert ran.code == 0
    assert values(read_json("baselines/broken.json")["diagnostics"], "code") == {"render-error"}
    assert ("warning", "render-error") in ran.diagnostics
    assert verdicts(ran) == {(TILL, "rollout"): "PROVED", ("Deployment/stock", "rollout"): "PROVED"}


@needs("kustomize")
def test_a_change_that_breaks_a_source_does_not_pass(monkeypatch):
    """The same code is then an error."""
    monkeypatch.chdir("repository")
    edit("apps/mail/kustomization.yaml", "[app.yaml, gone.yaml]", "[app.yaml]")
    commit()
    edit("apps/mail/kustomization.yaml", "[app.yaml]", "[app.yaml, gone.yaml]")

    ran = prove("--event rollout --from HEAD --json ../a.json")

    assert (ran.code, ran.diagnostics) == (2, [("error", "render-error")])


def test_the_model_needs_no_quotes_in_a_check_file():
    """YAML reads 0.10 as the number 0.1."""
    assert quick_check("model.yaml --out found").code == 1

    (trace,) = Path("found").glob("*.json")
    assert read_json(trace)["#meta"]["run"]["request"]["settings"]["model"] == "0.10"


def test_the_new_codes_can_be_explained():
    """One of them is the code of an assumption."""
    assert prove("--explain webhook-blocks-eviction --explain render-error --explain default-class").code == 0


@pytest.mark.parametrize("name", ["frozen", "kept", "guessed"])
def test_a_stored_trace_replays(name):
    """They have stale routes, a deletion that Kubernetes has given up, and a guess."""
    assert clusterproof(f"replay traces/{name}/trace.json").code == 0


def test_the_tests_of_a_user_keep_their_outcomes():
    """A search under events finds the flaw of a process, and the pinned tests find theirs."""
    assert by_folder(outcomes_of("tests")) == {"tests.programs": {"refuted": 1}, "tests.pinned": {"refuted": 4}}


def test_the_tests_of_a_user_pass_once_mended():
    """They read the manifests and programs as they are now."""
    start_the_new_pod_first()
    edit("programs/own.py", "IS_MENDED = False", "IS_MENDED = True")
    edit("manifests/budget.yaml", "minAvailable: 1", "maxUnavailable: 1")
    edit("manifests/gate.yaml", "[CREATE, DELETE]", "[CREATE]")

    assert by_folder(outcomes_of("tests")) == {"tests.programs": {"passed": 1}, "tests.pinned": {"passed": 4}}
