"""The pytest plugin from end to end: it collects check files, judges them, and reports what is wrong."""

import shlex
from xml.etree import ElementTree as ET

import pytest
from scenarios.inner_pytest import run_pytest as run
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from support.kubernetes.check_files import CHECK_FILE, DEPLOYMENT, break_it, lay_out

pytestmark = pytest.mark.slow

pytest_plugins = ["pytester"]

ON_TWO_WORKERS = CHECK_FILE + "scope: {workers: 2, node_cpu: 4, node_memory: 8Gi}\n"
SPECIFICATION = "target: philosophers\n"
WEB = "web.clusterproof.yaml::after-crash-container[Deployment/web]"


@pytest.fixture(autouse=True)
def _in_a_project(pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch) -> None:
    """Run in a directory with two workloads and a check file, where every warning is an error."""
    monkeypatch.delenv("PYTEST_ADDOPTS", raising=False)
    lay_out(pytester.path)
    (pytester.path / "k8s" / "cart.yaml").write_text(DEPLOYMENT.replace("web", "cart"))
    (pytester.path / "web.clusterproof.yaml").write_text(ON_TWO_WORKERS)
    pytester.makeini("[pytest]\naddopts = --strict-markers --strict-config -p no:randomly\nfilterwarnings = error\n")


def run_apart(pytester: pytest.Pytester, *words: str) -> pytest.RunResult:
    """Run pytest as users do, in a separate process."""
    return pytester.runpytest_subprocess(*words, timeout=120)


def test_an_item_per_workload(pytester: pytest.Pytester) -> None:
    """Each workload of a cluster is one test, which is named after the faults."""
    done = run_apart(pytester, "-v")

    done.assert_outcomes(passed=2)
    done.stdout.fnmatch_lines(
        [
            "web.clusterproof.yaml::after-crash-container[[]Deployment/cart] PASSED*",
            "web.clusterproof.yaml::after-crash-container[[]Deployment/web] PASSED*",
        ]
    )


def test_an_item_per_property_and_object(pytester: pytest.Pytester) -> None:
    """Each property of a specification is one test for each object, in their declared order."""
    (pytester.path / "web.clusterproof.yaml").write_text(SPECIFICATION)
    done = run(pytester, "-v")

    done.assert_outcomes(passed=9)
    of_each = [f"{name}[[]doing/{n}]" for name in ("neighbours-never-eat-together", "the-hungry-eat") for n in range(4)]
    done.stdout.fnmatch_lines([f"web.clusterproof.yaml::{name} PASSED*" for name in ("no-deadlock", *of_each)])


def test_a_mark_can_skip_an_item(pytester: pytest.Pytester) -> None:
    """A conftest.py skips the tests of a check file like any others, and the rest still runs."""
    hook = "def pytest_collection_modifyitems(items):\n    items[0].add_marker(pytest.mark.skip(reason='too slow'))"
    pytester.makeconftest(f"import pytest\n{hook}")

    done = run_apart(pytester, "-rs")

    done.assert_outcomes(passed=1, skipped=1)
    done.stdout.fnmatch_lines(["SKIPPED*web.clusterproof.yaml*too slow"])


def test_what_is_out_of_scope_fails_only_if_it_is_named(pytester: pytest.Pytester) -> None:
    """A property outside of the scope fails no test, unless the check file selects it by name."""
    crash = "faults: {crash-container: 1}\n"
    (pytester.path / "web.clusterproof.yaml").write_text("manifests: k8s\n" + crash)
    unnamed = run(pytester)
    (pytester.path / "web.clusterproof.yaml").write_text("manifests: k8s\nproperties: drain-is-not-blocked\n" + crash)
    asked = run(pytester)

    unnamed.assert_outcomes(passed=2)
    asked.assert_outcomes(failed=2)
    asked.stdout.fnmatch_lines(["drain-is-not-blocked [[]Node/worker-1]: UNDETERMINED: vacuous: needs drain"])


def test_a_named_property_without_object_fails(pytester: pytest.Pytester) -> None:
    """It is skipped if the file allows missing answers."""
    text = "manifests: k8s\nfaults: {crash-container: 1}\nproperties: [jobs-finish]\n"
    (pytester.path / "web.clusterproof.yaml").write_text(text)
    refused = run(pytester)
    (pytester.path / "web.clusterproof.yaml").write_text(text + "undetermined: allow\n")
    allowed = run(pytester)

    refused.assert_outcomes(failed=2)
    refused.stdout.fnmatch_lines(["jobs-finish: UNDETERMINED: vacuous: the manifests have no object that it is about"])
    allowed.assert_outcomes(skipped=2)


def test_a_broken_manifest_turns_the_right_item_red(pytester: pytest.Pytester) -> None:
    """Three replicas on two nodes fail exactly the right test, with the full explanation."""
    break_it(pytester.path)
    done = run(pytester)

    done.assert_outcomes(passed=1, failed=1)
    done.stdout.fnmatch_lines(
        [
            "REFUTED replicas-converge [[]Deployment/web]*",
            "*expected  Exactly the desired pods are running and ready.*",
            "*  Pod web-? cannot be scheduled:*",
            "*worker-1: node(s) didn't match pod anti-affinity rules*",
            "*worker-2: node(s) didn't match pod anti-affinity rules*",
            "*spec.template.spec.affinity.podAntiAffinity*",
            f"FAILED {WEB.replace('[', '[[]')}*",
        ]
    )
    done.stdout.no_fnmatch_line("*Traceback*")


def test_an_accepted_finding_is_an_expected_failure(pytester: pytest.Pytester) -> None:
    """A refuted property that the check file accepts is an expected failure, and the summary has its reason."""
    break_it(pytester.path)
    accepted = "accept: [replicas-converge because two workers are enough]\n"
    (pytester.path / "web.clusterproof.yaml").write_text(ON_TWO_WORKERS + accepted)
    done = run(pytester, "-rx", WEB)

    done.assert_outcomes(xfailed=1)
    done.stdout.fnmatch_lines(["XFAIL *accepted: two workers are enough*"])


def test_the_replay_line_can_be_pasted(pytester: pytest.Pytester) -> None:
    """The replay command in a failure works, with the trace in the cache or in the chosen folder."""
    break_it(pytester.path)
    for words in ((), ("--clusterproof-out", "traces"), ("-p", "no:cacheprovider")):
        done = run(pytester, *words)
        line = next(line for line in done.outlines if line.startswith("  replay    clusterproof "))
        replayed = run_command(*shlex.split(line.removeprefix("  replay    clusterproof ")))

        assert "REFUTED replicas-converge" in replayed.screen, replayed.err
    assert (pytester.path / "traces" / "web.clusterproof.yaml").is_dir()


@pytest.mark.parametrize("words", [("web.clusterproof.yaml::no-deadlock",), ("-k", "no-deadlock")])
def test_selected_properties_are_checked_alone(pytester: pytest.Pytester, words: tuple[str, ...]) -> None:
    """If a node id or -k selects a test of a specification, only its property is checked."""
    (pytester.path / "web.clusterproof.yaml").write_text(SPECIFICATION)
    done = run(pytester, "-q", *words)

    done.assert_outcomes(passed=1, deselected=8 if words[0] == "-k" else 0)


@pytest.mark.parametrize("words", [(WEB,), ("-k", "Deployment/web")])
def test_selected_workloads_are_checked_alone(pytester: pytest.Pytester, words: tuple[str, ...]) -> None:
    """If a node id or -k selects a test, only its workload is checked."""
    (pytester.path / "k8s" / "cart.yaml").write_text(
        DEPLOYMENT.replace("web", "cart").replace("replicas: 2", "replicas: 3")
    )
    done = run(pytester, "-q", *words)

    done.assert_outcomes(passed=1, deselected=1 if words[0] == "-k" else 0)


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
    small = ON_TWO_WORKERS.replace("seconds: 60", "states: 5")
    (pytester.path / "web.clusterproof.yaml").write_text(small)
    refused = run(pytester, WEB)
    (pytester.path / "web.clusterproof.yaml").write_text(f"{small}undetermined: allow\n")
    allowed = run(pytester, WEB)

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

    done.assert_outcomes(passed=1, failed=1)
    if dist == "loadfile":
        assert len({line.split("]")[0] for line in done.outlines if line.startswith("[gw")}) == 1


def test_items_of_a_file_are_a_group(pytester: pytest.Pytester) -> None:
    """Tests have the mark with which --dist loadgroup keeps the tests of a file in one process."""
    run(pytester, "-q", "--collect-only", "-m", "xdist_group").stdout.fnmatch_lines(["2 tests collected*"])


def test_junit(pytester: pytest.Pytester) -> None:
    """The JUnit file has readable test names, the story, and the verdict and the number of states as properties."""
    break_it(pytester.path)
    run(pytester, "--junitxml=junit.xml")
    cases = {case.attrib["name"]: case for case in ET.parse(pytester.path / "junit.xml").iter("testcase")}
    case = cases["after-crash-container[Deployment/web]"]
    values = {each.attrib["name"]: each.attrib["value"] for each in case.iter("property")}

    assert "  Pod web-b cannot be scheduled" in (case.find("failure").text or "")
    assert (values["verdict"], int(values["states"]) > 10) == ("REFUTED", True)
    assert cases["after-crash-container[Deployment/cart]"].find("failure") is None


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
