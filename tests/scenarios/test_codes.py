"""One flaw has one code in every command, by which users look it up and accept it."""

import json
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.harness.effort import only_if_full
from support.kubernetes.builder import apart, app, as_text, budget, claim, mounts, quota, said
from support.kubernetes.drills import drill_cells

from clusterproof.checker.cli import main
from clusterproof.checker.results.codes import ACCEPTABLE, CODES, UNKNOWN_CAUSE
from clusterproof.models.kubernetes.explain.catalogue.refusals import TO_RECREATE, anew
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.testing import drill

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

pytest_plugins = ["pytester"]

ZONAL = "--set=storage_classes=default=zonal"
MOUNT = {"volumeMounts": [{"name": "data", "mountPath": "/data"}]}
ON_A_DISK = as_text(app("web", MOUNT, replicas=1, pod=mounts("data")), claim("data", accessModes=["ReadWriteOnce"]))
"""Its rollout hangs on Multi-Attach."""


def run(manifests, *words, command="check"):
    """Run a command on some manifests."""
    return run_on([command, *words], manifests)


def found_codes():
    """Return the codes of the last run's findings, by their object and their event."""
    findings = json.loads(Path("out.json").read_text())["findings"]
    return {(each["object"], each["event"]): each["codes"] for each in findings}


def test_the_diagnoses_use_the_codes_of_the_drill():
    """So `--explain` knows each, and `--accept` each but one."""
    assert {value for name, value in vars(codes).items() if name.isupper()} - {*ACCEPTABLE} == {UNKNOWN_CAUSE}


@pytest.mark.parametrize("command", ["check", "explore"])
def test_every_output_has_the_code(command):
    """The name of the property stays where it was."""
    ran = run(ON_A_DISK, "--event=rollout", "--sarif=out.sarif", "--junit=out.xml", command=command)

    [finding] = json.loads(Path("out.json").read_text())["findings"]
    [result] = json.loads(Path("out.sarif").read_text())["runs"][0]["results"]
    assert ran.code == 1
    assert "error[multi-attach]" in ran.screen
    assert (finding["name"], finding["cause"]) == ("replicas-converge", "replicas-converge")
    assert finding["codes"] == ["multi-attach"]
    assert result["ruleId"] == "replicas-converge"
    assert result["properties"] == {"code": "replicas-converge", "codes": ["multi-attach"]}
    assert "Code: multi-attach" in Path("out.xml").read_text()


@pytest.mark.parametrize("command", ["check", "explore", "drill"])
def test_every_command_explains_a_code(capsys, command):
    """It needs no manifests."""
    assert main([command, "--explain", "multi-attach"]) == 0
    assert capsys.readouterr().out.startswith("multi-attach: A new pod waits for a volume")


def test_an_unknown_code_gets_a_hint(capsys):
    """A typo is a usage error."""
    assert main(["check", "--explain", "multiattach"]) == 2
    assert "did you mean multi-attach?" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("entry", "exit_code"),
    [
        ("web:multi-attach", 0),
        ("multi-attach", 0),
        ("web:replicas-converge", 0),
        ("db:multi-attach", 1),
        ("web:unschedulable", 1),
        ("web:multi-attach until 2020-01-01", 1),
        ("web:multi-attach<=60s", 2),
        ("unknown-cause", 2),
    ],
)
def test_both_commands_accept_by_code(entry, exit_code):
    """An entry accepts only its own cause of its own object, until it expires."""
    assert run(ON_A_DISK, "--event=rollout", f"--accept={entry}").code == exit_code
    if "converge" not in entry:
        assert drill_cells("rollout", ON_A_DISK, options=f"{ZONAL} '--accept={entry}'").code == exit_code


def test_an_annotation_accepts_by_code_in_a_test():
    """`drill` returns the accepted finding."""
    Path("app.yaml").write_text(
        as_text(
            app("web", MOUNT, replicas=1, marks=said(accept="multi-attach"), pod=mounts("data")),
            claim("data", accessModes=["ReadWriteOnce"]),
        )
    )

    [found] = drill("app.yaml", events=["rollout"], settings={"storage_classes": "default=zonal"})

    assert (found.code, found.is_accepted) == ("multi-attach", True)


def test_a_check_file_accepts_by_code_in_pytest(pytester):
    """The cell is an expected failure."""
    (pytester.path / "app.yaml").write_text(ON_A_DISK)
    (pytester.path / "clusterproof.yaml").write_text(
        "sources: [app.yaml]\nevents: rollout\naccept: 'web:multi-attach'\ndrill: {events: rollout}"
    )

    outcomes = pytester.runpytest_inprocess("clusterproof.yaml").parseoutcomes()

    assert (outcomes.get("xfailed"), outcomes.get("failed")) == (1, None)


def test_the_same_property_still_fails_for_another_cause():
    """The quota blocks the rollout, and the pods' rule keeps them from the only worker that is left."""
    manifests = as_text(app(replicas=2, pod=apart()), quota({"pods": "2"}))
    events = "--event=rollout", "--event=worker-lost", "--workers=2"

    code = run(manifests, *events, "--accept=web:pod-refused").code

    assert code == 1
    assert found_codes()["Deployment/web", "rollout"] == ["pod-refused"]
    assert "unschedulable" in found_codes()["Deployment/web", "worker-lost"]


def test_a_finding_with_two_causes_needs_both_codes():
    """Of two new pods, one fits no node, and the quota refuses the other."""
    surge = {"rollingUpdate": {"maxSurge": 2, "maxUnavailable": 0}}
    manifests = as_text(app(replicas=2, strategy=surge, pod=apart()), quota({"pods": "3"}))
    words = "--event=rollout", "--workers=2", "--accept=web:pod-refused"

    ran = run(manifests, *words)

    assert ran.code == 1
    assert "not accepted: you accept pod-refused, but the finding is also caused by unschedulable" in ran.said
    assert run(manifests, *words, "--accept=web:unschedulable").code == 0


def test_the_report_says_that_an_accepted_cause_may_hide_another():
    """The quota refuses the pod that would wait for the disk."""
    ran = run(as_text(ON_A_DISK, quota({"pods": "1"})), "--event=rollout", "--accept=web:pod-refused")

    assert ran.code == 0
    assert "(as pod-refused; only the first cause is reported, so there may be others)" in ran.said


@pytest.mark.parametrize(
    ("manifests", "words", "expected"),
    [
        (app(replicas=1), ["--fault=crash-container=1"], "single-replica"),
        (app(replicas=2), ["--fault=crash-node=1"], "same-node"),
        *only_if_full(
            (app(replicas=2), ["--event=upgrade"], "no-budget"),
            (app(replicas=2, strategy={"type": "Recreate"}), ["--event=rollout"], "stops-first"),
        ),
        (as_text(app(replicas=2), budget(minAvailable=1)), ["--fault=crash-container=2"], "unknown-cause"),
    ],
)
def test_an_outage_has_the_code_of_its_cause(manifests, words, expected):
    """Two crashes of two pods are nothing that the drill plays."""
    run(manifests, "--property=service-available", *words)

    assert [*found_codes().values()] == [[expected]]


def test_remedies_have_the_steps_of_the_fixes() -> None:
    """The codes may not import the model, so they repeat the steps of the catalogue word for word."""
    assert TO_RECREATE in CODES["multi-attach"].remedy
    assert anew("StatefulSet") in CODES["ordered-start"].remedy
