"""The scripts, tests and workflow of a user of 0.10.0 keep working, beyond the examples of its manual."""

import shutil
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from released.answers import read_json, refuted, values, verdicts
from released.as_a_user import (
    SCRIPTS,
    clusterproof,
    commands_of,
    commit,
    drill,
    edit,
    needs,
    posted_by,
    prove,
    quick_check,
    read_yaml,
)
from released.pytest_runs import outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

FROZEN = "-f manifests/frozen.yaml --event rollout --fault stop-control-plane=1 --property service-available"
KEPT = "manifests/single.yaml manifests/gate.yaml --event worker-lost --workers 2"
GUESSED = "manifests/stock.yaml --event rollout"
BLOCKED = "manifests/single.yaml manifests/budget.yaml"
TILL = "Deployment/till"


@pytest.fixture(autouse=True)
def _in_its_folder(enter):
    enter("0.10.0")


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


def test_the_tests_of_a_user_keep_their_outcomes():
    """Those of the cluster pass, and a search under events finds the flaw of a process until it is mended."""
    outcomes = outcomes_of("tests/programs")
    edit("programs/own.py", "IS_MENDED = False", "IS_MENDED = True")

    assert {name: each for name, each in outcomes.items() if each != "passed"} == {
        "tests.programs.test_walks::test_sweeper": "refuted"
    }
    assert [*outcomes_of("tests/programs/test_walks.py").values()] == ["passed"]


def test_prove_keeps_its_events_and_its_files():
    """The default events find the blocked drain, and each file names it."""
    ran = prove(f"{BLOCKED} --json a.json --junit a.xml --sarif a.sarif --html a.html --comment a.md --out found")

    events = {"rollout", "container-crash", "upgrade", "worker-lost", "control-plane-away"}
    assert (ran.code, ran.data["conclusion"], refuted(ran)) == (1, "refuted", {(TILL, "upgrade")})
    assert {event for _, event in ran.cells} >= events
    assert b'"drain-is-not-blocked[Deployment/till] after upgrade"' in Path("a.xml").read_bytes()
    assert "eviction-refused" in read_json("a.sarif")["runs"][0]["results"][0]["properties"]["codes"]
    assert all(b"till" in Path(each).read_bytes() for each in ("a.html", "a.md"))
    assert {each.suffix for each in Path("found").iterdir()} >= {".json", ".dot", ".md"}


def test_a_drill_keeps_its_events_and_its_files():
    """It takes each event that the manual names, except for a change."""
    events = """rollout container-crash drain worker-lost control-plane-away zone-lost all-pods-restart bad-release
        worker-reboot worker-lost-after-drain node-replacement drain-during-bad-release scale-down registry-away"""
    options = " ".join(f"--event {each}" for each in events.split())

    ran = drill(f"-f manifests/shop.yaml {options} --html a.html --sarif a.sarif --junit a.xml --write-fixes fixes")

    assert ran.code == 1
    assert read_json("a.sarif")["runs"][0]["results"]
    assert ET.parse("a.xml").find(".//testcase/failure") is not None
    assert b"<html" in Path("a.html").read_bytes().lower()
    assert read_yaml("fixes/kustomization.yaml")["kind"] == "Component"


@pytest.mark.parametrize(
    ("finding", "code"),
    [
        ("till:drain", 0),
        ("till:upgrade", 0),
        ("till:eviction-refused until 2999-12-31 because we drain by hand", 0),
        ("till:eviction-refused until 2020-01-01", 1),
        ("till:rollout", 1),
    ],
)
def test_a_finding_can_be_accepted(finding, code):
    """An event or a code names it, until its last day."""
    assert prove(f"{BLOCKED} --event drain --accept '{finding}'").code == code


def test_the_annotations_count():
    """The manifests have every form of their values."""
    ran = drill("-f manifests/annotated.yaml --event container-crash --json a.json")

    assert ran.code == 1
    assert {each["service"].split("/")[-1] for each in ran.data["dependencies"]} == {"db", "cart", "votes"}
    assert {each["workload"].split("/")[-1] for each in ran.data["changes"]} == {"web"}


@pytest.mark.parametrize("graph", ["jaeger.json", "metrics.txt", "query.json"])
def test_needs_reads_a_graph_of_calls(graph):
    """Each format has the call of cart."""
    ran = clusterproof(f"needs -f manifests/shop.yaml --traces graphs/{graph}")

    assert ran.code == 0
    assert any(line.lstrip().startswith("cart: requests") for line in ran.out.splitlines())


def test_the_plugin_of_kubectl_is_installed():
    """kubectl finds it by its name."""
    assert shutil.which("kubectl-clusterproof", path=SCRIPTS)


def test_the_written_workflow_comments_on_a_new_flaw(monkeypatch):
    """Its commands get the options that the action adds, and its last step runs as it is."""
    production, staging, drilled = commands_of("workflow.yml")
    added = "--cores 1 --from HEAD~1 --comment ../a.md"
    monkeypatch.chdir("initialised")
    commit()
    shutil.copy("../manifests/budget.yaml", "k8s/staging")
    commit()

    assert clusterproof(f"{production} {added} --news ../1.news --bound seconds=3000").code == 0
    assert clusterproof(f"{staging} {added} --news ../2.news --bound seconds=3000 --try-fixes off").code == 1
    assert clusterproof(f"{drilled} {added} --news ../3.news --fail-on breakage").code in (0, 1)
    posted = posted_by("../workflow.yml", CHECK="1.news", CHECK_2="2.news", DRILL="3.news")
    assert "eviction-refused" in posted
    assert "staging" in posted
