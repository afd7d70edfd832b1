"""Tests and drills cover every environment, whether it is declared or guessed."""

import json
import re
import warnings
from pathlib import Path

import pytest
from scenarios.inner_pytest import run_pytest
from support.harness.commands import run_command
from support.harness.effort import pairs
from support.kubernetes.builder import as_text, budget, node, thing, workload

from clusterproof import testing
from clusterproof.testing import PropertyFailed, SpecWarning, assert_fixed, check, drill, explore, system_from

pytest_plugins = ["pytester"]
pytestmark = [pytest.mark.usefixtures("in_empty_folder"), pytest.mark.slow]

WEB, BLOCKING = as_text(workload(replicas=2)), as_text(budget(minAvailable=2))
SOUND = {"envs/prod/web.yaml": WEB, "envs/staging/web.yaml": WEB}
FLAW = {"envs/staging/budget.yaml": BLOCKING}
INVALID = {"envs/staging/cart.yaml": as_text(workload("cart", replicas="many"))}
EMPTY = {"envs/staging/web.yaml": as_text(thing("ConfigMap", "a"))}
DECLARED = {"clusterproof.yaml": "environments: {prod: {sources: [envs/prod]}, staging: {sources: [envs/staging]}}\n"}
IN_STAGING = "in the environment staging"

OWN_FILES = {"guessed": {}, "declared": DECLARED}
declared_or_guessed = pytest.mark.parametrize("own", OWN_FILES.values(), ids=OWN_FILES)
QUESTIONS = {
    "check": lambda **more: check(system_from(manifests="k8s", events="drain", **more)),
    "explore": lambda **more: explore(system_from(manifests="k8s", events="drain", **more), examples=2, database=None),
    "drill": lambda **more: drill("k8s", events=["drain"], **more),
}


def write(*parts: dict[str, str], folder: Path = Path("k8s")) -> None:
    """Write the sound manifests, and more."""
    for name, text in (each for part in (SOUND, *parts) for each in part.items()):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


@pytest.mark.parametrize(("question", "kind"), pairs(QUESTIONS, OWN_FILES))
def test_a_flaw_in_a_further_environment_fails_a_test(question: str, kind: str) -> None:
    """The mended twin passes, and so does a test that selects the other environment."""
    own = OWN_FILES[kind]
    write(own)
    QUESTIONS[question]()

    write(own, FLAW)
    with pytest.raises(PropertyFailed, match=IN_STAGING):
        QUESTIONS[question]()
    QUESTIONS[question](environment="prod")


@pytest.mark.parametrize("question", ["check", "drill"])
def test_only_findings_fail_a_further_guess(question: str) -> None:
    """An invalid object there is named, hides no finding, and fails once the environment is declared."""
    write(INVALID)
    with pytest.warns(SpecWarning, match="in staging.*cart"):
        QUESTIONS[question]()

    write(INVALID, DECLARED)
    with pytest.raises((PropertyFailed, testing.UsageError), match=IN_STAGING):
        QUESTIONS[question]()

    Path("k8s/clusterproof.yaml").unlink()
    write(INVALID, FLAW)
    with pytest.raises(PropertyFailed, match=IN_STAGING):
        QUESTIONS[question]()


@pytest.mark.parametrize("question", ["check", "drill"])
def test_an_environment_without_a_workload_is_named(question: str) -> None:
    """It fails no test."""
    write(DECLARED, EMPTY)
    with pytest.warns(SpecWarning, match=IN_STAGING):
        QUESTIONS[question]()


def test_a_result_is_that_of_the_worst_environment() -> None:
    """A function that returns its result names the environment in it."""
    write(FLAW)
    result = testing.check_system(system_from(manifests="k8s", events="drain"))
    found = drill("k8s", events=["drain"], allow_findings=True)

    assert (result.verdict, "environment staging" in result.warnings[-1]) == (testing.Verdict.REFUTED, True)
    assert {each.environment for each in found} == {"staging"}


def test_a_planted_change_reaches_each_environment() -> None:
    """The copy of a system still has all of them."""
    write(FLAW)
    planted = testing.plant(system_from(manifests="k8s", events="drain"))

    with pytest.raises(PropertyFailed, match=IN_STAGING):
        check(planted)


def test_a_trace_is_pinned_in_its_own_environment() -> None:
    """The call that a failure prints fails until that environment is mended."""
    write(FLAW)
    with pytest.raises(PropertyFailed) as failure:
        QUESTIONS["check"]()
    trace = re.findall(r"assert_fixed\(system, '(.*)'\)", str(failure.value))[0]

    with pytest.raises(PropertyFailed):
        assert_fixed(system_from(manifests="k8s", events="drain"), trace)
    assert "replayed in staging" in run_command("replay", trace).out
    Path("k8s/envs/staging/budget.yaml").write_text(as_text(budget(minAvailable=1)))
    assert_fixed(system_from(manifests="k8s", events="drain"), trace)


def test_a_test_of_one_environment_names_the_others() -> None:
    """That holds for given nodes and for a system that is used as a whole, unless the test has chosen."""
    write(FLAW)
    Path("nodes.yaml").write_text(as_text(node("a"), node("b")))
    with pytest.warns(SpecWarning, match="only the environment prod, and not staging"):
        system_from(manifests="k8s", nodes="nodes.yaml")
    with pytest.warns(SpecWarning, match="only the environment prod, and not staging"):
        assert system_from(manifests="k8s", faults={"crash-node": 0}).initial_states

    with warnings.catch_warnings(record=True, action="always") as caught:
        system_from(manifests="k8s", nodes="nodes.yaml", environment="prod")
    assert not caught


@pytest.mark.parametrize(
    ("text", "question"),
    pairs(
        ["manifests: k8s\n", DECLARED["clusterproof.yaml"].replace("envs/", "k8s/envs/")],
        ["events: [drain]", "drill: {events: [drain]}"],
    ),
)
def test_a_check_file_has_tests_for_each_environment(pytester: pytest.Pytester, text: str, question: str) -> None:
    """The option selects one, and the mended twin passes."""
    (pytester.path / "a.clusterproof.yaml").write_text(text + question)
    write(folder=pytester.path / "k8s")
    assert run_pytest(pytester, "-p", "no:cacheprovider").ret == 0

    write(FLAW, folder=pytester.path / "k8s")
    run_pytest(pytester, "-p", "no:cacheprovider", "-v").stdout.fnmatch_lines(
        ["a.clusterproof.yaml::staging::* FAILED*"]
    )
    codes = [run_pytest(pytester, f"--clusterproof-environment={each}").ret for each in ("prod", "staging")]
    assert codes == [0, 1]


def test_a_check_file_only_names_what_a_further_guess_lacks(pytester: pytest.Pytester) -> None:
    """Its other workloads are still checked."""
    (pytester.path / "a.clusterproof.yaml").write_text("manifests: k8s\nevents: [drain]\ndrill: {events: [drain]}")
    write(INVALID, folder=pytester.path / "k8s")
    ran = run_pytest(pytester, "-p", "no:cacheprovider", "-v")

    assert ran.ret == 0
    ran.stdout.fnmatch_lines(["*::staging::*cart* SKIPPED*", "*::staging::after-*web* PASSED*"])


@declared_or_guessed
def test_the_drill_covers_them_too(own: dict[str, str]) -> None:
    """A baseline excuses a finding only in its environment."""
    words = "drill", "k8s", "--event=drain", "--cores=1"
    write(own)
    assert run_command(*words, "--json=sound.json").code == 0

    write(own, FLAW)
    ran = run_command(*words, "--json=out.json", "--comment=out.md", "--html=out.html")
    assert (ran.code, ran.out.splitlines()[0]) == (1, "FAILED in 1 of 2 environments: staging.")
    assert json.loads(Path("out.json").read_text())["further_environments"]["staging"]["exit_code"] == 1
    assert run_command(*words, "--environment=prod").code == run_command(*words, "--baseline=out.json").code == 0
    assert run_command(*words, "--baseline=sound.json", "--comment=out.md").code == 1
    assert "staging: " in Path("out.md").read_text()

    write(own, {"envs/prod/budget.yaml": BLOCKING})
    assert run_command(*words, "--baseline=out.json").out.startswith("FAILED in 1 of 2 environments: prod.")


def test_the_drill_only_names_what_a_further_guess_lacks() -> None:
    """An invalid object fails only with `--strict`, or once its environment is declared."""
    words = "drill", "k8s", "--event=drain", "--cores=1"
    write(INVALID)
    ran = run_command(*words)
    assert (ran.code, "cart" in ran.out, run_command(*words, "--strict").code) == (0, True, 2)

    write(INVALID, DECLARED)
    assert run_command(*words).code == 2


@pytest.mark.parametrize("words", ["drill --explain=web", "drill --write-fixes=fixes", "footprint", "needs"])
def test_a_command_for_one_cluster_names_its_environment(words: str) -> None:
    """The flaw of the other environment is not its subject."""
    write(FLAW)
    ran = run_command(*words.split(), "-f", "k8s")

    assert re.search("[Ee]nvironment:? prod", ran.out + ran.err)


@pytest.mark.parametrize("command", ["prove", "explore"])
def test_a_command_covers_the_environments_of_a_system(command: str) -> None:
    """The system of a test gets the same answer from the command line, and its trace replays."""
    write()
    Path("shop.py").write_text(
        f"from {testing.__name__} import *\nsystem = system_from(manifests='k8s', events='drain')"
    )
    words = (command, "shop.py:system", "--try-fixes=off", "--out=out")
    assert run_command(*words).code == 0

    write(FLAW)
    assert run_command(*words).out.startswith("FAILED in 1 of 2 environments: staging.")
    trace = next(Path("out/staging").glob("*.json"))
    assert "broken again" in run_command("replay", str(trace), "--target=shop.py:system").screen
