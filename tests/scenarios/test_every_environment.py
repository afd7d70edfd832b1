"""A check covers every environment that is declared or guessed, and with `--from` each one that is touched."""

import json
import shlex
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from scenarios.inner_pytest import run_pytest
from support.harness.commands import Ran, run_command
from support.kubernetes.builder import as_text, budget, node, thing, workload

from clusterproof.checker.cli import one_environment

pytest_plugins = ["pytester"]
pytestmark = pytest.mark.usefixtures("in_empty_folder")

WEB, CART, BLOCKING = as_text(workload()), as_text(workload("cart")), as_text(budget(minAvailable=1))
OWN = "environments: {prod: {sources: [prod]}, staging: {sources: [staging]}}\nevents: [drain]\n"
SOUND = {"clusterproof.yaml": OWN, "prod/web.yaml": WEB, "staging/web.yaml": WEB}
FLAWED = SOUND | {"staging/budget.yaml": BLOCKING}
UNREADABLE = SOUND | {"staging/web.yaml": "", "staging/kustomization.yaml": "resources: [gone.yaml]"}


def write(files: dict[str, str], folder: str = "new") -> None:
    """Write a version."""
    for name, text in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_text(text)


def proved(files: dict[str, str], *words: str, old: dict[str, str] | None = None) -> Ran:
    """Check a version, or the change from an old one."""
    write(files)
    write(old or {}, "old")
    compared = ["--from=old"] if old else []
    return run_command("prove", "new", "--cores=1", "--try-fixes=off", "--json=out.json", *compared, *words)


def test_every_output_names_the_environment() -> None:
    """The first line gives the answer, and the JSON of the first environment stays where it was."""
    ran = proved(FLAWED, "--junit=out.xml", "--sarif=out.sarif", "--html=out.html", "--comment=out.md")
    further = ran.data["further_environments"]["staging"]
    (failure,) = ET.parse("out.xml").findall(".//testcase[failure]")
    (alert,) = json.loads(Path("out.sarif").read_text())["runs"][0]["results"]

    assert (ran.code, ran.out.splitlines()[0]) == (1, "FAILED in 1 of 2 environments: staging.")
    assert (ran.data["exit_code"], ran.data["environment"], ran.data["findings"]) == (1, "prod", [])
    assert (further["exit_code"], len(further["findings"])) == (1, 1)
    assert "staging: Deployment/web" in failure.attrib["name"]
    for text in (ran.screen, alert["message"]["text"], Path("out.md").read_text(), Path("out.html").read_text()):
        assert "(in staging)" in text
    assert "other environments" not in ran.screen


@pytest.mark.slow
def test_a_shared_flaw_stands_once() -> None:
    """It names both environments."""
    ran = proved(SOUND | {"clusterproof.yaml": f"{OWN}sources: [base]", "base/budget.yaml": BLOCKING})

    assert (ran.code, ran.out.count("error["), "(in prod, staging)" in ran.screen) == (1, 1, True)


@pytest.mark.slow
@pytest.mark.parametrize("option", ["--environment=prod", "--nodes=nodes.yaml"])
def test_an_option_for_one_cluster_keeps_to_one(option: str) -> None:
    """The report names the other."""
    Path("nodes.yaml").write_text(as_text(node("a"), node("b")))
    ran = proved(FLAWED, option)

    assert (ran.code, "other environments: staging (--environment)" in ran.screen) == (0, True)


@pytest.mark.slow
def test_the_details_name_one_exit_code():
    """The last line of an environment that passes does not stand in a report that fails."""
    lines = proved(FLAWED, "-v").out.splitlines()

    assert [each[:12] for each in lines if each.startswith("exit code")] == ["exit code 1:"]


@pytest.mark.slow
def test_commands_and_traces_repeat_the_environment() -> None:
    """The traces of a further environment have their own folder."""
    lines = proved(FLAWED, "-v").out.splitlines()
    check, replay = next(each for each in lines if "--out traces;" in each).partition("clusterproof ")[2].split(";")

    assert "--environment staging" in check
    assert run_command(*shlex.split(check)).code == 1
    assert "broken again" in run_command(*shlex.split(replay)[1:]).out
    proved(FLAWED, "--out=all")
    assert "broken again" in run_command("replay", str(next(Path("all/staging").glob("*.json")))).out


@pytest.mark.slow
def test_a_baseline_excuses_a_finding_only_in_its_environment() -> None:
    """A file without the name of an environment is about the first, or about the one that the user names."""
    in_prod = SOUND | {"prod/budget.yaml": BLOCKING}
    proved(FLAWED, "--json=all.json")
    assert proved(FLAWED, "--baseline=all.json").code == 0
    assert proved(FLAWED, "--baseline=all.json", "--environment=staging").code == 0

    assert proved(in_prod, "--baseline=all.json", "--json=both.json").code == 1
    proved(in_prod, "--environment=prod", "--json=prod.json")
    assert proved(in_prod, "--baseline=prod.json").out.startswith("FAILED in 1 of 2 environments: staging.")
    assert proved(in_prod, "--baseline=both.json").code == 0


@pytest.mark.slow
def test_a_workload_is_checked_wherever_it_is() -> None:
    """A name that no environment has is refused."""
    files = FLAWED | {"prod/web.yaml": CART}
    names = (["cart"], ["web"], ["cart", "web"], ["wbe"], ["cart", "wbe"])

    assert [proved(files, *(f"--workload={e}" for e in each)).code for each in names] == [0, 1, 1, 2, 2]


@pytest.mark.slow
def test_parts_cover_all() -> None:
    """Some part has the flaw."""
    assert sorted(proved(FLAWED, f"--part={each}/2").code for each in (1, 2)) == [0, 1]


@pytest.mark.slow
def test_only_an_empty_environment_needs_no_answer() -> None:
    """One that cannot be read fails the run, and the other still has its answer."""
    ran = proved(SOUND | {"staging/web.yaml": as_text(thing("ConfigMap", "a"))})
    assert (ran.code, "There is no workload to check in staging." in ran.out) == (0, True)

    ran = proved(UNREADABLE)
    assert (ran.code, "PASSED prod 1 workload" in ran.screen, "gone.yaml" in ran.out) == (2, True, True)


@pytest.mark.slow
def test_ctrl_c_leaves_the_rest_without_an_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    """The answer for the first environment stays."""
    prepare = one_environment.prepare_subject

    def interrupted(asked, *others, **options):
        if asked.rendering.environment == "staging":
            raise KeyboardInterrupt
        return prepare(asked, *others, **options)

    monkeypatch.setattr(one_environment, "prepare_subject", interrupted)
    ran = proved(SOUND)

    assert (ran.code, ran.data["interrupted"], "PASSED prod 1 workload" in ran.screen) == (3, True, True)


EXPIRED = OWN.replace("[staging]", "[staging], accept: [drain until 2020-01-01]")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "changes", "code"),
    [
        (SOUND, FLAWED, 1),
        (SOUND, UNREADABLE, 2),
        (FLAWED, {"prod/cart.yaml": CART}, 0),
        (UNREADABLE, {"prod/cart.yaml": CART}, 0),
        (UNREADABLE, {"staging/kustomization.yaml": "resources: [gone.yaml, lost.yaml]"}, 3),
        (FLAWED | {"clusterproof.yaml": EXPIRED}, {"prod/cart.yaml": CART}, 1),
        (
            SOUND | {"staging/web.yaml": as_text(thing("ConfigMap", "a"))},
            {"staging/b.yaml": as_text(thing("Secret", "b"))},
            0,
        ),
    ],
    ids=["new flaw", "broken", "old flaw", "old error", "touched error", "expired", "no workload"],
)
def test_a_change_answers_for_what_it_touches(old: dict[str, str], changes: dict[str, str], code: int) -> None:
    """Besides, only an expired acceptance fails it."""
    ran = proved(old | changes, "--news=news.json", old=old)
    comment = run_command("comment", "--check=news.json")

    assert (ran.code, comment.code, "No check covers" in comment.out) == (code, int(bool(code)), False)


@pytest.mark.slow
def test_guessed_environments_are_checked_too() -> None:
    """A change is applied to each, as in a drill."""
    old = {f"envs/{name}/web.yaml": WEB for name in ("prod", "staging")}
    flawed = old | {"envs/staging/budget.yaml": BLOCKING}
    assert proved(flawed, "--event=drain").code == proved(flawed, "--event=drain", old=old).code == 1

    ran = proved(old | {"envs/staging/web.yaml": as_text(workload(selector={"a": "b"}))}, "--event=drain", old=old)
    assert (ran.code, "refused-update" in ran.out, "in staging" in ran.out.splitlines()[0]) == (1, True, True)


@pytest.mark.slow
def test_explore_covers_them_too() -> None:
    """It fails for the second environment, unless the first is named."""
    write(FLAWED)
    words = "explore", "new", "--cores=1", "--examples=2", "--try-fixes=off", "--database=none"
    ran = run_command(*words, "--html=out.html", "--comment=out.md")

    assert (ran.code, ran.out.splitlines()[0]) == (1, "FAILED in 1 of 2 environments: staging.")
    assert run_command(*words, "--environment=prod").code == 0


@pytest.mark.slow
def test_pytest_covers_them_too(pytester: pytest.Pytester) -> None:
    """The tests of the first environment keep their names."""
    write(FLAWED, str(pytester.path))
    words = "-p", "no:cacheprovider", "-v", "-k", "after- and not worker-lost"
    ran = run_pytest(pytester, *words)

    ran.stdout.fnmatch_lines(["clusterproof.yaml::after-* PASSED*", "clusterproof.yaml::staging::after-* FAILED*"])
    assert run_pytest(pytester, *words, "--clusterproof-environment=prod").ret == 0
    assert run_pytest(pytester, "clusterproof.yaml::staging", *words).parseoutcomes()["failed"] == 1
