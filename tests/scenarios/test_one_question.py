"""Every command and every function for tests asks the same question, unless the user names another one."""

import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.harness.effort import all_if_full
from support.kubernetes.builder import app, as_text, budget, quota

from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.checker.request.question import RECOVERY_PROPERTIES
from clusterproof.models.kubernetes.property_names import SURVIVE
from clusterproof.properties.nodes import drain_is_not_blocked
from clusterproof.properties.workloads import CONVERGE
from clusterproof.testing import (
    Machine,
    PropertyFailed,
    Verdict,
    assert_fixed,
    check,
    check_system,
    explore,
    explore_system,
    system_from,
)

pytest_plugins = ["pytester"]
pytestmark = pytest.mark.usefixtures("in_empty_folder")

HANGS, MENDED = (as_text(app(replicas=2), quota({"pods": pods})) for pods in (2, 3))
SINGLE = app(replicas=1)
QUICK = ("--cores=1", "--try-fixes=off")
RANDOM = (*QUICK, "--seed=0", "--examples=2", "--database=none")
SYSTEM = "from clusterproof.testing import system_from\nsystem = system_from(manifests='web.yaml')"


def command(*words):
    """Return the door that runs a command, and says whether it has passed."""

    def passes():
        ran = run_command(*words, *(RANDOM if words[0] == "explore" else QUICK))
        assert ran.code in (0, 1), ran.out + ran.err
        return ran.code == 0

    return passes


def function(search, **options):
    """Return the door for a function that raises an exception or returns a verdict."""

    def passes():
        try:
            return search(system_from(manifests="web.yaml"), **options).verdict is not Verdict.REFUTED
        except PropertyFailed:
            return False

    return passes


DOORS = {
    "prove": command("prove", "web.yaml"),
    "check -f": command("check", "-f", "web.yaml"),
    "check without an input": command("check"),
    "check of a check file": command("check", "checks/web.clusterproof.yaml"),
    "check of Python": command("check", "checks/web.py:system"),
    "a property of recovery": command("prove", "web.yaml", "--property", CONVERGE),
    "explore -f": command("explore", "-f", "web.yaml"),
    "explore without an input": command("explore"),
    "explore of Python": command("explore", "checks/web.py:system"),
    "check()": function(check),
    "check() of one property": function(check, properties=[CONVERGE]),
    "explore()": function(explore, examples=2, seed=0, database=None),
    "check_system()": function(check_system),
    "explore_system()": function(explore_system, examples=2, seed=0),
}


def write(manifests):
    """Write the manifests, a check file for them, and the same in Python."""
    Path("web.yaml").write_text(manifests)
    Path("checks").mkdir(exist_ok=True)
    Path("checks/web.clusterproof.yaml").write_text("manifests: ../web.yaml")
    Path("checks/web.py").write_text(SYSTEM)


IN_EVERY_RUN = ["check without an input", "explore of Python", "check()", "explore()", "pytest"]


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")
@pytest.mark.parametrize("door", all_if_full(DOORS, always=IN_EVERY_RUN))
def test_every_door_gives_the_same_three_answers(door, pytester):
    """A rollout that hangs fails, its fix passes, and so does a single pod."""

    def in_pytest():
        return pytester.runpytest_inprocess("checks").ret == 0

    answers = []
    for manifests in (HANGS, MENDED, SINGLE):
        write(manifests)
        answers.append(DOORS.get(door, in_pytest)())

    assert answers == [False, True, True]


def test_the_properties_of_recovery_are_those_of_the_model():
    """A request is completed before the model is loaded, so it has its own copy of their names."""
    assert (CONVERGE, drain_is_not_blocked.name, SURVIVE) == RECOVERY_PROPERTIES


@pytest.mark.slow
@pytest.mark.parametrize("words", ["--fault crash-container=1", "--property service-available"])
def test_a_named_question_still_fails_a_single_pod(words):
    """Whoever names a fault or this property asks whether the Service stays up."""
    write(SINGLE)

    assert run_command("check", "web.yaml", *words.split(), *QUICK).code == 1


@pytest.mark.slow
@pytest.mark.parametrize(("more", "code"), [("", 0), (as_text(budget(minAvailable=1)), 1)])
@pytest.mark.parametrize("name", ["prove", "explore"])
def test_a_drain_alone_asks_about_recovery(name, more, code):
    """No fault happens beside it, so a single pod passes unless its budget blocks the drain."""
    write(as_text(SINGLE, more))

    ran = run_command(name, "web.yaml", "--drain", "worker-1", *(RANDOM if name == "explore" else QUICK))

    assert (ran.code, "faults: none" in " ".join(ran.out.split())) == (code, True)


@pytest.mark.parametrize("name", ["prove", "check", "explore", "drill"])
def test_no_command_answers_for_an_example(name):
    """Neither an empty folder nor a check file without manifests passes."""
    empty = run_command(name)
    Path("checks.yaml").write_text("accept: []")
    bare = run_command(name, "checks.yaml")

    assert (empty.code, f"clusterproof {name} hello-server" in empty.err) == (2, True)
    assert (bare.code, "checks.yaml names no manifests" in bare.err) == (2, True)


@pytest.mark.slow
def test_a_test_never_passes_on_a_simulation(monkeypatch):
    """A search that the command would leave to the simulations is completed."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 5)
    write(MENDED)

    assert "simulated" in run_command("check", "web.yaml", *QUICK).out
    assert {each.verdict for each in check(system_from(manifests="web.yaml")).cells} == {Verdict.PROVED}


@pytest.mark.slow
def test_the_same_system_is_checked_stepped_and_pinned():
    """Only the search completes the request, so a `Machine` keeps its faults and the names of its machines."""
    write(HANGS)
    system = system_from(manifests="web.yaml")
    with pytest.raises(PropertyFailed):
        check(system, out="found")
    [trace] = Path("found").glob("*.json")

    assert "kind-worker" in Machine(system_from(manifests="web.yaml")).initial[0].value.machines
    with pytest.raises(PropertyFailed):
        assert_fixed(system, trace)
    write(MENDED)
    assert_fixed(system_from(manifests="web.yaml"), trace)


@pytest.mark.slow
def test_a_result_has_the_mistakes_of_the_manifests():
    """The caller of `check_system` sees no report, so an object that the API server refuses is a refutation."""
    write(app("web", {"securityContext": {"runAsUser": "1000"}}, replicas=1))

    result = check_system(system_from(manifests="web.yaml"))

    assert [one.name for one in result.properties if one.verdict is Verdict.REFUTED] == ["invalid-field"]


@pytest.mark.slow
@pytest.mark.parametrize(("sizes", "code", "named"), [("1..4", 1, 3), ("1..2", 0, 2)])
def test_ranges_get_the_events_too(sizes, code, named):
    """The quota has room for a surge pod beside two replicas, and the report names the smallest size that fails."""
    write(MENDED)

    ran = run_command("explore", "web.yaml", f"--set=deployment/web.replicas={sizes}", *RANDOM)

    assert ran.code == code
    assert ran.out.splitlines()[1].endswith(f"--set deployment/web.replicas={named}")


@pytest.mark.slow
def test_several_targets_share_one_junit_and_one_summary(monkeypatch):
    """Each keeps its pictures, and one that cannot be loaded neither stops the others nor passes."""
    write(HANGS)
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")
    targets = ["web.yaml", "missing.py:system", "checks/web.py:system", "philosophers"]

    ran = run_command("explore", *targets, "--junit=all.xml", "--out=found", *RANDOM)

    suites = {each.get("name"): (each.get("failures"), each.get("errors")) for each in ET.parse("all.xml").getroot()}
    titles = [line for line in Path("summary.md").read_text().splitlines() if line.startswith("###")]
    assert (ran.code, ran.out.splitlines()[-1].count("did not pass")) == (1, 1)
    assert [*suites] == [f"clusterproof.explore.{each}" for each in targets]
    assert [(failures != "0", errors != "0") for failures, errors in suites.values()] == [
        (True, False),
        (False, True),
        (True, False),
        (False, False),
    ]
    assert len(titles) == len({*titles}) == len(targets)
    assert {each.parent.name for each in Path("found").glob("*/*.svg")} == {"1-manifests", "3-web"}


def test_several_targets_refuse_a_file_for_one():
    """The second result would replace the first."""
    ran = run_command("explore", "philosophers", "two-phase-commit", "--json=out.json")

    assert (ran.code, ran.out, "use --junit" in ran.err) == (2, "", True)
