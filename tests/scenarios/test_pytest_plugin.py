"""The pytest plugin from end to end: it collects check files, judges them, and reports what is wrong."""

from __future__ import annotations

import shlex
import subprocess
import sys
from contextlib import redirect_stdout
from io import StringIO
from xml.etree import ElementTree as ET

import pytest
from support.harness.effort import only_if_full
from support.kubernetes.check_files import CHECK_FILE, CONVERGES, break_it, lay_out

pytestmark = pytest.mark.slow

pytest_plugins = ["pytester"]


@pytest.fixture(autouse=True)
def _in_a_project(pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch) -> None:
    """Run in a directory with a folder of manifests and a check file, where every warning is an error."""
    monkeypatch.delenv("PYTEST_ADDOPTS", raising=False)
    lay_out(pytester.path)
    pytester.makeini("[pytest]\naddopts = --strict-markers --strict-config -p no:randomly\nfilterwarnings = error\n")


def run_apart(pytester: pytest.Pytester, *words: str) -> pytest.RunResult:
    """Run pytest as users do, in a separate process."""
    return pytester.runpytest_subprocess(*words, timeout=120)


def run(pytester: pytest.Pytester, *words: str) -> pytest.RunResult:
    """Run pytest in this process, which has loaded the model already. Pytester's own way would unload modules."""
    with redirect_stdout(StringIO()) as screen:
        code = pytest.main([f"--rootdir={pytester.path}", *words])
    return pytest.RunResult(code, screen.getvalue().splitlines(), [], duration=0)


def test_an_item_per_property_and_object(pytester: pytest.Pytester) -> None:
    """Each property is one test for each object, in the order of the file."""
    done = run_apart(pytester, "-v")

    done.assert_outcomes(passed=4)
    done.stdout.fnmatch_lines(
        [
            "web.clusterproof.yaml::replicas-converge[[]Deployment/web] PASSED*",
            "web.clusterproof.yaml::node-capacity[[]Node/kind-control-plane] PASSED*",
            "web.clusterproof.yaml::node-capacity[[]Node/kind-worker] PASSED*",
            "web.clusterproof.yaml::node-capacity[[]Node/kind-worker2] PASSED*",
        ]
    )


def test_a_mark_can_skip_an_item(pytester: pytest.Pytester) -> None:
    """A conftest.py skips the tests of a check file like any others, and the rest still runs."""
    hook = "def pytest_collection_modifyitems(items):\n    items[0].add_marker(pytest.mark.skip(reason='too slow'))"
    pytester.makeconftest(f"import pytest\n{hook}")

    done = run_apart(pytester, "-rs")

    done.assert_outcomes(passed=3, skipped=1)
    done.stdout.fnmatch_lines(["SKIPPED*web.clusterproof.yaml*too slow"])


def test_what_is_out_of_scope_is_skipped(pytester: pytest.Pytester) -> None:
    """A property outside of the scope is skipped with the reason, unless the check file selects it by name."""
    crash = "faults: {crash-container: 1}\n"
    (pytester.path / "web.clusterproof.yaml").write_text("manifests: k8s\n" + crash)
    skipped = run(pytester, "-rs", "-k", "drain-is-not-blocked")
    (pytester.path / "web.clusterproof.yaml").write_text("manifests: k8s\nproperties: drain-is-not-blocked\n" + crash)
    asked = run(pytester)

    skipped.assert_outcomes(skipped=3, deselected=skipped.parseoutcomes()["deselected"])
    skipped.stdout.fnmatch_lines(["SKIPPED*not checked: needs drain"])
    asked.assert_outcomes(failed=3)
    asked.stdout.fnmatch_lines(["drain-is-not-blocked [[]Node/kind-worker]: UNDETERMINED: vacuous: needs drain"])


def test_a_named_property_without_object_fails(pytester: pytest.Pytester) -> None:
    """It is skipped if the file allows missing answers."""
    text = "manifests: k8s\nproperties: [jobs-finish, node-capacity]\n"
    (pytester.path / "web.clusterproof.yaml").write_text(text)
    run(pytester, "-k", "jobs-finish").assert_outcomes(failed=1)
    (pytester.path / "web.clusterproof.yaml").write_text(text + "undetermined: allow\n")
    run(pytester, "-k", "jobs-finish").assert_outcomes(skipped=1)


def test_a_broken_manifest_turns_the_right_item_red(pytester: pytest.Pytester) -> None:
    """Three replicas on two nodes fail exactly the right test, with the full explanation."""
    break_it(pytester.path)
    done = run(pytester)

    done.assert_outcomes(passed=3, failed=1)
    done.stdout.fnmatch_lines(
        [
            "REFUTED replicas-converge [[]Deployment/web]*",
            "*expected  Exactly the desired pods are running and ready.*",
            "*  Pod web-c cannot be scheduled:*",
            "*kind-worker: node(s) didn't match pod anti-affinity rules*",
            "*kind-worker2: node(s) didn't match pod anti-affinity rules*",
            "*spec.template.spec.affinity.podAntiAffinity*",
            f"FAILED {CONVERGES.replace('[', '[[]')}*",
        ]
    )
    done.stdout.no_fnmatch_line("*Traceback*")


def test_an_accepted_finding_is_an_expected_failure(pytester: pytest.Pytester) -> None:
    """A refuted property that the check file accepts is an expected failure, and the summary has its reason."""
    break_it(pytester.path)
    accepted = "accept: [replicas-converge because two workers are enough]\n"
    (pytester.path / "web.clusterproof.yaml").write_text(CHECK_FILE + accepted)
    done = run(pytester, "-rx", CONVERGES)

    done.assert_outcomes(xfailed=1)
    done.stdout.fnmatch_lines(["XFAIL *accepted: two workers are enough*"])


def test_the_replay_line_can_be_pasted(pytester: pytest.Pytester) -> None:
    """The replay command in a failure works, with the trace in the cache or in the chosen folder."""
    break_it(pytester.path)
    for words in ((), ("--clusterproof-out", "traces"), ("-p", "no:cacheprovider")):
        done = run(pytester, *words)
        line = next(line for line in done.outlines if line.startswith("  replay    clusterproof "))
        command = [sys.executable, "-m", *shlex.split(line.removeprefix("  replay    "))]
        replayed = subprocess.run(command, cwd=pytester.path, capture_output=True, text=True, timeout=60, check=False)

        assert "REFUTED replicas-converge" in " ".join(replayed.stdout.split()), replayed.stderr
    assert (pytester.path / "traces" / "web.clusterproof.yaml").is_dir()


@pytest.mark.parametrize("words", [(CONVERGES,), ("-k", "replicas-converge")])
def test_selected_properties_are_checked_alone(pytester: pytest.Pytester, words: tuple[str, ...]) -> None:
    """If a node id or -k selects a test, only its property is checked."""
    done = run(pytester, "-q", *words)

    done.assert_outcomes(passed=1, deselected=3 if words[0] == "-k" else 0)


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (
            "faults: {crash-nod: 1}\nmanifests: k8s\n",
            "web.clusterproof.yaml:1: faults.crash-nod: there is no fault 'crash-nod'*",
        ),
        ("manifests: [\n", "web.clusterproof.yaml*"),
        *only_if_full(
            ("properties: [no-such]\nmanifests: k8s\n", "web.clusterproof.yaml:1: properties: there is no property*"),
            ("manifests: gone\n", "*gone*"),
            (
                "accept: replicas-converg\nmanifests: k8s\n",
                "*:1: accept: there is no event or property *",
            ),
        ),
    ],
)
def test_a_bad_file_is_one_line(pytester: pytest.Pytester, text: str, line: str) -> None:
    """A mistake in a check file is reported with file, line and field, and without a traceback."""
    (pytester.path / "web.clusterproof.yaml").write_text(text)
    done = run(pytester)

    assert done.ret == pytest.ExitCode.INTERRUPTED
    done.stdout.fnmatch_lines(["*ERROR collecting web.clusterproof.yaml*", line])
    done.stdout.no_fnmatch_line("*Traceback*")
    done.stdout.no_fnmatch_line("*checker/*.py*")


def test_undetermined_fails_unless_the_file_allows_it(pytester: pytest.Pytester) -> None:
    """A check that stops at a bound fails with reason and command, unless the file allows this; then the summary names
    it.
    """
    small = CHECK_FILE.replace("seconds: 60", "states: 5")
    (pytester.path / "web.clusterproof.yaml").write_text(small)
    refused = run(pytester, CONVERGES)
    (pytester.path / "web.clusterproof.yaml").write_text(f"{small}undetermined: allow\n")
    allowed = run(pytester, CONVERGES)

    refused.assert_outcomes(failed=1)
    refused.stdout.fnmatch_lines(["*UNDETERMINED: *bound of 5 states*", "*clusterproof check web.clusterproof.yaml*"])
    allowed.assert_outcomes(passed=1)
    allowed.stdout.fnmatch_lines(["*allowed to be undetermined*", "web.clusterproof.yaml::*UNDETERMINED: *5 states*"])


@pytest.mark.parametrize("dist", [*only_if_full("load"), "loadfile"])
def test_xdist(pytester: pytest.Pytester, dist: str) -> None:
    """The same tests pass and fail in several processes, and --dist loadfile
    keeps the tests of a file in one of them.
    """
    break_it(pytester.path)
    done = run_apart(pytester, "-n", "2", "--dist", dist, "-v")

    done.assert_outcomes(passed=3, failed=1)
    if dist == "loadfile":
        assert len({line.split("]")[0] for line in done.outlines if line.startswith("[gw")}) == 1


def test_items_of_a_file_are_a_group(pytester: pytest.Pytester) -> None:
    """Tests have the mark with which --dist loadgroup keeps the tests of a file in one process."""
    run(pytester, "-q", "--collect-only", "-m", "xdist_group").stdout.fnmatch_lines(["4 tests collected*"])


def test_junit(pytester: pytest.Pytester) -> None:
    """The JUnit file has readable test names, the story, and the verdict and the number of states as properties."""
    break_it(pytester.path)
    run(pytester, "--junitxml=junit.xml")
    cases = {case.attrib["name"]: case for case in ET.parse(pytester.path / "junit.xml").iter("testcase")}
    case = cases["replicas-converge[Deployment/web]"]
    values = {each.attrib["name"]: each.attrib["value"] for each in case.iter("property")}

    assert "  Pod web-c cannot be scheduled" in (case.find("failure").text or "")
    assert (values["verdict"], int(values["states"]) > 100) == ("REFUTED", True)
    assert cases["node-capacity[Node/kind-worker]"].find("failure") is None


def test_the_plugin_can_be_left_out(pytester: pytest.Pytester) -> None:
    """With -p no:clusterproof, check files are not collected."""
    assert run(pytester, "-p", "no:clusterproof").ret == pytest.ExitCode.NO_TESTS_COLLECTED


def test_nothing_is_loaded_before_there_is_a_check_file(pytester: pytest.Pytester) -> None:
    """Without a check file, the plugin loads neither the models nor Hypothesis, PyYAML or graphviz."""
    (pytester.path / "web.clusterproof.yaml").unlink()
    pytester.makepyfile(
        """
        import sys

        def test_it():
            slow = ("clusterproof.models", "clusterproof.checker.cli", "hypothesis.strategies", "yaml", "graphviz")
            assert "clusterproof.checker.pytest_plugin" in sys.modules
            assert [name for name in slow if name in sys.modules] == []
            assert "clusterproof.checker.testing.failures" not in sys.modules
        """
    )
    run_apart(pytester, "-p", "no:hypothesispytest").assert_outcomes(passed=1)


def test_a_state_machine_under_the_ci_profile(pytester: pytest.Pytester) -> None:
    """A state machine runs with Hypothesis' own profile `ci`, and its failure prints steps that can be pasted."""
    pytester.makepyfile(
        """
        from clusterproof import Claims, Component, System, always, claim, state
        from clusterproof.checker.state_machine import to_state_machine

        @state
        class Lamp:
            on: bool = False

        hand = Component("hand")

        @hand.action
        def switch(lamp: Lamp) -> None:
            lamp.on = not lamp.on

        @always
        def dark(lamp: Lamp) -> Claims:
            yield claim(not lamp.on, "the lamp is off")

        TestLamp = to_state_machine(System(Lamp(), components=[hand], properties=[dark], name="lamp")).TestCase
        """
    )
    done = run_apart(pytester, "--hypothesis-profile=ci", "test_a_state_machine_under_the_ci_profile.py")

    done.assert_outcomes(failed=1)
    lines = ["*expected  the lamp is off*", "*state = LampStateMachine()*", "*state.hand_switch(step=*"]
    done.stdout.fnmatch_lines(lines)


def test_what_is_not_drilled_is_a_test_too(pytester: pytest.Pytester) -> None:
    """A refused object is a failed test, and one whose pods are not simulated is a skipped test."""
    (pytester.path / "web.clusterproof.yaml").write_text("manifests: k8s\ndrill: {events: container-crash}\n")
    (pytester.path / "k8s" / "more.yaml").write_text(
        "apiVersion: k8s.keycloak.org/v2alpha1\nkind: Keycloak\nmetadata: {name: login}\n---\n"
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: db}\nspec: {replicas: -1}\n"
    )
    done = run(pytester, "-v", "-k", "not crash and not conclusion")

    done.assert_outcomes(failed=1, skipped=1)
    done.stdout.fnmatch_lines(["*::refused[[]Deployment/db] FAILED*", "*::left-out[[]Keycloak/login] SKIPPED*"])


def test_the_file_of_a_repository_is_drilled(pytester: pytest.Pytester) -> None:
    """A clusterproof.yaml with sources needs no arguments, and its commands need consent."""
    (pytester.path / "clusterproof.yaml").write_text("sources: [k8s, {command: echo kind ; false}]\n")
    done = run(pytester, "clusterproof.yaml", "-k", "left-out")

    assert done.parseoutcomes()["failed"] == 1
    done.stdout.fnmatch_lines(["*command `echo kind ; false`: was not run*"])
    run(pytester, "-k", "left-out", "--clusterproof-run-commands").stdout.fnmatch_lines(["*exit code 1*"])
