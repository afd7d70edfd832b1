"""A mistake whose harm is certain fails every command and every test, whatever the question."""

import json
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from support.kubernetes.builder import as_text, service, webhook, with_metadata, workload

from clusterproof import Bounds
from clusterproof.testing import (
    PropertyFailed,
    Verdict,
    check,
    check_system,
    drill,
    explore,
    explore_system,
    system_from,
)

pytest_plugins = ["pytester"]
pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

PROBED = {"readinessProbe": {"tcpSocket": {"port": 80}}}
REFUSED, VALID = (workload("web", PROBED | {"securityContext": {"runAsUser": e}}, replicas=2) for e in ("1000", 1000))
CODE = "invalid-field"
FEW_STATES = Bounds(states=200)
FAULTS = {"crash-container": 1, "stop-control-plane": 0}
NAMED = "--fault crash-container=1 --fault stop-control-plane=0"
RANDOM = "--seed 0 --examples 1 --bound states=200 --database none"
QUESTIONS = {
    "a fault": f"prove web.yaml {NAMED}",
    "a property": "prove web.yaml --event container-crash --property service-available",
    "a Python target": "prove web.py:system",
    "a random search": f"explore web.yaml {NAMED} {RANDOM}",
    "overlaps": "explore web.yaml --overlaps --examples 1 --try-fixes off",
    "a drill": "drill -f web.yaml --event rollout",
}


def write(*objects):
    """Write the manifests with a Service, and a system in Python for them."""
    Path("web.yaml").write_text(as_text(*objects, service()))
    system = f"system_from(manifests='web.yaml', faults={FAULTS})"
    Path("web.py").write_text(f"from clusterproof.testing import system_from\nsystem = {system}")


def code_of(command):
    """Return the exit code of a command."""
    return run_command(*command.split(), "--cores=1").code


@pytest.mark.parametrize("command", QUESTIONS.values(), ids=QUESTIONS)
def test_a_refused_object_fails_unless_it_is_accepted_or_known(command):
    """The screen says it once, every result file has it, and the mended version passes."""
    write(REFUSED)
    ran = run_command(*command.split(), "--cores=1", "--json=old.json", "--junit=r.xml", "--sarif=r.sarif")

    assert (ran.code, ran.out.count(f"error[{CODE}]"), " ".join(ran.out.split()).count("without quotes")) == (1, 1, 1)
    assert [each["name"] for each in json.loads(Path("old.json").read_text())["findings"]] == [CODE]
    assert [CODE in each.attrib["name"] for each in ET.parse("r.xml").iterfind(".//testcase[failure]")] == [True]
    results = json.loads(Path("r.sarif").read_text())["runs"][0]["results"]
    assert [each["ruleId"] for each in results if each["level"] == "error"] == [CODE]
    assert code_of(f"{command} --baseline old.json") == 0
    write(with_metadata(REFUSED, annotations={"clusterproof/accept": CODE}))
    assert code_of(command) == 0
    write(VALID)
    assert code_of(command) == 0


@pytest.mark.parametrize("question", ["a property", "a drill"])
@pytest.mark.parametrize(("old", "code"), [(REFUSED, 0), (VALID, 1)], ids=["old", "new"])
def test_only_a_new_mistake_fails_a_change(question, old, code):
    """The change also adds a replica."""
    Path("old.yaml").write_text(as_text(old, service()))
    write(REFUSED | {"spec": REFUSED["spec"] | {"replicas": 3}})

    assert code_of(f"{QUESTIONS[question]} --from old.yaml") == code


@pytest.mark.parametrize(("severity", "code"), [("mistake", 0), ("warning", 1)])
def test_the_baseline_of_an_earlier_drill_knows_its_mistakes(severity, code):
    """Release 0.10 lists them only among the warnings, and one that was not certain then is new."""
    write(REFUSED)
    code_of(f"{QUESTIONS['a drill']} --json old.json")
    old = json.loads(Path("old.json").read_text())
    warnings = [each | {"severity": severity} for each in old["warnings"] if each["rule"] == CODE]
    Path("old.json").write_text(json.dumps(old | {"findings": [], "warnings": warnings}))

    assert code_of(f"{QUESTIONS['a drill']} --baseline old.json") == code


def test_only_one_part_reports_it():
    """Otherwise the joined results would have it twice."""
    write(REFUSED, workload("api"))

    assert [code_of(f"{QUESTIONS['a fault']} --part {number}/2") for number in (1, 2)] == [1, 0]


def test_a_counterexample_stands_for_its_mistake():
    """A wrong selector also refutes a named property, and the screen says it once."""
    Path("web.yaml").write_text(as_text(VALID, service(selector={"app": "wbe"})))

    assert run_command(*QUESTIONS["a fault"].split(), "--cores=1").out.count("error[wrong-selector]") == 1


def passes(door):
    """Return whether a function for tests passes."""
    try:
        return getattr(door(system_from(manifests="web.yaml", faults=FAULTS)), "verdict", None) is not Verdict.REFUTED
    except PropertyFailed as failure:
        assert CODE in str(failure)  # noqa: PT017  (the mended version raises nothing)
        return False


@pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")
@pytest.mark.parametrize(
    "door",
    [
        check,
        check_system,
        lambda system: explore(system, examples=1, seed=0, database=None, bounds=FEW_STATES),
        lambda system: explore_system(system, examples=1, seed=0, bounds=FEW_STATES),
        lambda _: drill("web.yaml", events=["rollout"]),
    ],
    ids=["check", "check_system", "explore", "explore_system", "drill"],
)
def test_it_fails_each_function_for_tests(door):
    """Those that return their result have it as a refuted property."""
    write(REFUSED)
    assert not passes(door)
    write(VALID)
    assert passes(door)


@pytest.mark.parametrize(
    "question", [*only_if_full(f"faults: {FAULTS}", "overlaps: true"), "drill: {events: [rollout]}"]
)
def test_it_fails_one_test_of_a_check_file(question, pytester):
    """The other tests of the file pass."""
    write(REFUSED)
    Path("web.clusterproof.yaml").write_text(f"manifests: web.yaml\n{question}")

    ran = pytester.runpytest_inprocess("web.clusterproof.yaml")

    assert (ran.parseoutcomes()["failed"], CODE in ran.stdout.str()) == (1, True)


@pytest.mark.parametrize(("port", "policy", "code"), [(8000, "Fail", 1), (80, "Fail", 0), (8000, "Ignore", 0)])
def test_prove_fails_a_webhook_whose_service_lacks_its_port(port, policy, code):
    """It guards no pod of these manifests, so no event shows it."""
    calls = {"service": {"namespace": "default", "name": "web", "port": port}}
    write(VALID, webhook(resources="configmaps", clientConfig=calls, failurePolicy=policy))

    assert code_of("prove web.yaml --event rollout") == code


@pytest.mark.parametrize(
    ("earlier", "later"),
    [
        (QUESTIONS["a fault"], "prove web.yaml --event rollout"),
        ("drill -f web.yaml --event container-crash", QUESTIONS["a drill"]),
    ],
    ids=["prove", "drill"],
)
def test_a_finding_that_was_not_asked_is_not_gone(earlier, later):
    """The single pod is still down after a crash, whereas the mistake is mended."""
    write(REFUSED | {"spec": REFUSED["spec"] | {"replicas": 1}})
    code_of(f"{earlier} --json old.json")
    write(VALID | {"spec": VALID["spec"] | {"replicas": 1}})

    ran = run_command(*later.split(), "--baseline=old.json", "--cores=1")

    labels = [line[2:13].strip() for line in ran.out.splitlines() if line.startswith(("  gone ", "  not checked "))]
    assert (ran.code, labels) == (0, ["gone", "not checked"])
