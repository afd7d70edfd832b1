"""`prove --from` fails for all that `drill --from --fail-on breakage` fails, and says each flaw once."""

import json
import shlex
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from attrs import evolve
from support.harness.commands import Ran, run_command, run_on
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes.builder import (
    Object,
    apart,
    as_text,
    budget,
    claim,
    ingress,
    mounts,
    quota,
    said,
    service,
    thing,
    with_metadata,
)
from support.kubernetes.changes import mounting, workload

from clusterproof.checker.k8s.drill.change import run as change_run
from clusterproof.checker.k8s.drill.rules.table import OF_A_CHANGE
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.mistakes.rules.table import OF_ONE_VERSION

pytestmark = pytest.mark.usefixtures("in_empty_folder")

Objects = list[Object]

WEB, SERVICE, NEW_IMAGE = workload(), service(), {"image": "main:2"}
FRONT = service("front", {"app": "web"})
RELABELLED = [workload(labels={"tier": "a"}), service("web", {"app": "web", "tier": "a"})]
READER = workload(container={"envFrom": [{"configMapRef": {"name": "env"}}]})
DEAF = {"readinessProbe": {"httpGet": {"port": "nowhere"}}}
SINGLE = {"replicas": 1, "strategy": {"type": "Recreate"}}
FULL = quota({"pods": 2})
SURGING = {"strategy": {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}}

BROKEN: dict[str, tuple[Objects, Objects, str]] = {
    "renamed claim": ([mounting("a"), claim("a")], [mounting("b"), claim("b")], "lost-data"),
    "new selector": ([WEB, SERVICE], RELABELLED, "harmful-change"),
    "renamed workload": ([WEB, SERVICE], [workload("front", selector={"app": "web"}), SERVICE], "harmful-change"),
    "immutable field": ([WEB], [workload(selector={"part": "web"})], "refused-update"),
    "deleted ConfigMap": ([READER, thing("ConfigMap", "env")], [READER], "lost-name"),
    "image without a name": ([WEB, SERVICE], [workload(container={"image": ":2"}), SERVICE], "lost-name"),
    "misspelt backend": ([WEB, SERVICE, ingress("web")], [WEB, SERVICE, ingress("wbe")], "lost-name"),
    "idle budget": ([WEB], [WEB, budget("web", {"app": "wbe"}, maxUnavailable=1)], "idle-budget"),
    "wrong selector": ([WEB, SERVICE], [WEB, service("web", {"app": "wbe"})], "wrong-selector"),
    "wrong selector under another name": ([WEB, FRONT], [WEB, service("front", {"app": "wbe"})], "wrong-selector"),
    "new workload that never answers": ([WEB], [WEB, workload("cart", DEAF), service("cart")], "never-answers"),
    "old flaw in a new rollout": (
        [workload(**SURGING), SERVICE, FULL],
        [workload(container=NEW_IMAGE, **SURGING), SERVICE, FULL],
        "pod-refused",
    ),
    "refused object": ([WEB], [WEB, workload("cart", replicas=-1)], "refused"),
}
HARMLESS: dict[str, tuple[Objects, Objects]] = {
    "new image": ([WEB, SERVICE], [workload(container=NEW_IMAGE), SERVICE]),
    "usual outage": ([workload(**SINGLE), SERVICE], [workload(container=NEW_IMAGE, **SINGLE), SERVICE]),
    "new single pod": ([WEB], [WEB, workload("cart", **SINGLE), service("cart")]),
    "fewer replicas": ([WEB, SERVICE], [workload(replicas=1), SERVICE]),
    "removed application": ([WEB, workload("cart"), service("cart")], [WEB]),
    "first workload": ([thing("ConfigMap", "env")], [READER, thing("ConfigMap", "env")]),
    "old mistake": (
        [WEB, budget("a", maxUnavailable=1)],
        [workload(container=NEW_IMAGE), budget("a", maxUnavailable=1)],
    ),
    "pods that keep apart": ([workload(pod=apart())], [workload(container=NEW_IMAGE, pod=apart())]),
}


def changed(old: Objects, new: Objects, *words: str, command: str = "prove") -> Ran:
    """Run a command on a change. `prove` searches only rollouts, which is enough here."""
    Path("old.yaml").write_text(as_text(*old))
    own = "--event=rollout" if command == "prove" else "--fail-on=breakage"
    return run_on([command, "--from=old.yaml", own, *words], *new)


def errors(ran: Ran) -> list[str]:
    """Return the codes of the errors."""
    return [code for level, code in ran.diagnostics if level == "error"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    all_if_full(
        BROKEN,
        always=["renamed claim", "immutable field", "deleted ConfigMap", "old flaw in a new rollout", "refused object"],
    ),
)
def test_what_fails_the_drill_fails_once(name: str) -> None:
    """The two engines give one error together, and no warning repeats it."""
    old, new, code = BROKEN[name]
    ran = changed(old, new)

    assert changed(old, new, command="drill").code != 0
    assert (ran.code != 0, errors(ran), ("warning", code) in ran.diagnostics) == (True, [code], False)


@pytest.mark.slow
@pytest.mark.parametrize("name", all_if_full(HARMLESS, always=["new image", "usual outage", "old mistake"]))
def test_an_ordinary_change_passes_both(name: str) -> None:
    """That includes a new outage that needs a fault, and the outage of every rollout."""
    assert [changed(*HARMLESS[name], command=each).code for each in ("drill", "prove")] == [0, 0]


@pytest.mark.slow
def test_the_events_that_a_check_file_names_for_the_drill_count() -> None:
    """The drill fails for them even with --fail-on breakage."""
    Path("own.yaml").write_text("drill: {events: [worker-lost]}")
    old, new = HARMLESS["fewer replicas"]

    assert [changed(old, new, "own.yaml", command=each).code for each in ("drill", "prove")] == [1, 1]


def test_every_output_has_the_harm() -> None:
    """It stands once in each, although every cell is PROVED."""
    files = {name: Path(f"out.{name}") for name in ("junit", "sarif", "html", "comment", "news")}
    ran = changed([WEB, SERVICE], RELABELLED, *(f"--{name}={file}" for name, file in files.items()))
    (finding,), (alert, advice) = ran.data["findings"], json.loads(files["sarif"].read_text())["runs"][0]["results"]

    assert (ran.code, ran.data["conclusion"], {*ran.shown.values()}) == (1, "harmful-change", {"PROVED"})
    assert ran.out.startswith("FAILED: 1 of 1 affected workload has an error")
    assert (finding["name"], finding["object"], alert["level"]) == ("change", "Service/web", "error")
    assert (advice["ruleId"], advice["level"]) == ("service-moves-first", "warning")
    assert ran.data["change"]["updated"] == ["Deployment/web", "Service/web"]
    assert len(ET.parse(files["junit"]).findall(".//failure")) == 1
    for text in (ran.out, files["comment"].read_text(), run_command("comment", "--check=out.news").out):
        assert (text.count("harmful-change]"), text.count("Add the labels to the pods first")) == (1, 1)
    assert "error[harmful-change]" in files["html"].read_text()


@pytest.mark.slow
def test_a_raised_mistake_fails_in_the_json() -> None:
    """Alone, the new version only warns of it."""
    old, new, _ = BROKEN["idle budget"]

    assert [each["effect"] for each in changed(old, new).data["mistakes"]] == ["fails"]
    assert run_on("prove --event=rollout", *new).code == 0


def test_no_rule_of_one_version_counts_as_one_of_a_change() -> None:
    """Only the order of an installation has both forms, although a module that imports a rule would add it."""
    assert [each.name for each in OF_A_CHANGE if each in OF_ONE_VERSION] == ["created-too-late"]


def database(name: str) -> Objects:
    """Return a workload with its Service and its claim, whose container keeps its name."""
    return [workload(name, {"name": "db"}, pod=mounts(f"{name}-data"), **SINGLE), service(name), claim(f"{name}-data")]


DB, SETTINGS = database("db"), thing("ConfigMap", "env")
MISREADER = workload(container={"envFrom": [{"configMapRef": {"name": "evn"}}]})
ASKED: dict[str, tuple[Objects, Objects, str, str]] = {
    "moved": (DB, [with_metadata(each, namespace="shop") for each in DB], "lost-data", "Claim/db-data"),
    "renamed": (DB, database("store"), "lost-data", "Claim/db-data"),
    "misspelt": ([READER, SETTINGS], [MISREADER, SETTINGS], "lost-name", "ConfigMap/evn"),
    "Recreate": ([WEB], [workload(strategy={"type": "Recreate"})], "refused-update", "maxSurge to 0"),
    "no pods": ([WEB, SERVICE], [workload(replicas=0), SERVICE], "lost-pods", "web no longer selects"),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", all_if_full(ASKED, always=["moved", "misspelt", "Recreate", "no pods"]))
def test_a_question_of_the_drill_is_a_warning(name: str) -> None:
    """It stands once, names what is lost, reaches the comment, and counts for --strict unless it is accepted."""
    old, new, code, lost = ASKED[name]
    ran = changed(old, new, "--news=news.json")

    assert f"question[{code}]" in changed(old, new, command="drill").out
    assert (ran.code, ran.diagnostics, "no new outage" in ran.screen) == (0, [("warning", code)], False)
    assert all(lost in text for text in (ran.screen, run_command("comment", "--check=news.json").out))
    assert changed(old, new, "--strict").data["conclusion"] == "strict"
    assert changed(old, new, f"--accept={code}").diagnostics == changed(new, new).diagnostics == []


@pytest.mark.slow
def test_a_namespace_that_is_only_spelt_out_loses_nothing() -> None:
    """Either -n says so, or the workload has no data."""
    assert changed(*ASKED["moved"][:2], "-n", "shop").diagnostics == []
    assert changed([WEB], [with_metadata(WEB, namespace="shop")]).diagnostics == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "entry", "code"),
    [
        ("renamed claim", "lost-data", 0),
        ("renamed claim", "lost-data until 2020-01-01", 1),
        ("new selector", "web:change<=1s", 1),
        ("new selector", "web:rollout", 1),
        ("idle budget", "idle-budget", 0),
        ("wrong selector under another name", "wrong-selector", 0),
        ("deleted ConfigMap", "web:lost-name", 0),
        ("old flaw in a new rollout", "web:rollout", 0),
        ("old flaw in a new rollout", "pod-refused", 0),
    ],
)
def test_a_finding_can_be_accepted(name: str, entry: str, code: int) -> None:
    """Who has accepted that a rollout hangs need not accept it again for the change that starts it."""
    assert changed(*BROKEN[name][:2], f"--accept={entry}").code == code


@pytest.mark.slow
def test_the_error_says_how_to_accept_it() -> None:
    """The report then names the accepted outage, and does not deny it."""
    (option,) = changed([WEB, SERVICE], RELABELLED).details("to accept")
    ran = changed([WEB, SERVICE], RELABELLED, *shlex.split(option))

    assert (ran.code, "Accepted: Service/web: change" in ran.screen, "no new outage" in ran.screen) == (0, True, False)


@pytest.mark.slow
def test_a_selection_keeps_its_own_harm() -> None:
    """It belongs to its workload, and to the first part."""
    old, new = [WEB, SERVICE, workload("cart")], [*RELABELLED, workload("cart")]
    options = ("--workload=web", "--workload=cart", "--part=1/2", "--part=2/2")

    assert [changed(old, new, each).code for each in options] == [1, 0, 1, 0]


@pytest.mark.slow
def test_a_simulation_without_an_answer_is_no_pass(monkeypatch: pytest.MonkeyPatch) -> None:
    """The exit code is that of a missing answer."""
    judge = change_run.of_the_change
    monkeypatch.setattr(
        change_run, "of_the_change", lambda *given: [evolve(e, state="no answer") for e in judge(*given)]
    )
    ran = changed(*HARMLESS["new image"])

    assert (ran.code, errors(ran)) == (3, ["no-answer"])


def test_an_interrupted_simulation_is_no_pass(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nothing has been searched by then."""
    results = Runner.results

    def interrupted(runner: Runner, *given: object) -> object:
        found, runner.interrupted = results(runner, *given), True
        return found

    monkeypatch.setattr(Runner, "results", interrupted)

    assert changed(*HARMLESS["new image"]).code == 3


@pytest.mark.slow
def test_an_expired_acceptance_fails_a_drill_too() -> None:
    """The change does not reach its workload."""
    marks = said(accept="container-crash<=1h until 2020-01-01")
    same = [workload(replicas=1, marks=marks), SERVICE]
    Path("old.yaml").write_text(as_text(*same))

    assert run_on("drill --from=old.yaml --event=container-crash", *same).code == 1


def volume(name: str, **spec: object) -> Object:
    """Return a PersistentVolume."""
    source = {"nfs": {"server": "nas.example.com", "path": f"/{name}"}}
    fields = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, **source, **spec}
    return thing("PersistentVolume", name, spec=fields)


def user(name: str, **spec: object) -> Objects:
    """Return a workload with its claim."""
    return [workload(name, pod=mounts(name), **SINGLE), claim(name, accessModes=["ReadWriteOnce"], **spec)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kept", "deleted"),
    [
        pytest.param([*user("a"), *user("b"), volume("a")], volume("b"), id="one of two"),
        *only_if_full(
            pytest.param(user("a"), volume("a"), id="the only one"),
            pytest.param(
                user("a", storageClassName="manual"), volume("a", storageClassName="manual"), id="named class"
            ),
        ),
    ],
)
def test_a_deleted_volume_does_not_flip_the_guess(kept: Objects, deleted: Object) -> None:
    """The check and its trace keep the old guess, although the new version alone passes."""
    assert run_on("prove --event=rollout", *kept).code == changed(kept, [*kept, deleted]).code == 0
    assert changed([*kept, deleted], kept, "--out=traces").code == 1
    assert "broken again" in run_command("replay", str(next(Path("traces").glob("*.json")))).out


@pytest.mark.slow
def test_a_new_claim_may_get_a_default_class() -> None:
    """No volume is deleted, so nothing shows that the guess is wrong."""
    old = [*user("a"), volume("a")]

    assert changed(old, [*old, *user("b")]).code == 0
