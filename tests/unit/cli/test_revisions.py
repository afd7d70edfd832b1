"""`drill --from` reads a git revision without running anything of the repository, and leaves the work tree alone."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.builder import as_text, service, thing
from support.kubernetes.changes import workload

from clusterproof.checker.inputs.repository.revisions import Repository

pytestmark = pytest.mark.skipif(not shutil.which("git"), reason="needs git on the PATH")

QUICK = ("--event", "change", "--placements", "0", "--cores", "1")
READER = as_text(workload(container={"envFrom": [{"configMapRef": {"name": "env"}}]}), service())
SETTINGS = as_text(thing("ConfigMap", "env", data={"A": "1"}))


def git(*words: str) -> str:
    """Run git in the current directory."""
    person = ("-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false")
    return subprocess.run(["git", *person, *words], capture_output=True, text=True, check=True).stdout


def commit(files: dict[str, str]) -> None:
    """Write files, and commit everything."""
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
    git("add", "-A")
    git("commit", "-qm", "commit")


@pytest.fixture
def root(here: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Change to a repository whose branch `main` has an application, and return it."""
    (here / "repo").mkdir()
    monkeypatch.chdir(here / "repo")
    git("init", "-qb", "main")
    commit({"k8s/web.yaml": READER, "k8s/env.yaml": SETTINGS})
    return here / "repo"


@pytest.mark.parametrize(("where", "path"), [(".", "."), ("k8s", "."), ("..", "repo/k8s"), (".", "{root}/k8s")])
def test_a_revision_is_compared_with_the_work_tree(
    root: Path, command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch, where: str, path: str
) -> None:
    """The paths may be written in any way, and nothing in the repository changes."""
    Path("k8s/env.yaml").unlink()
    files = {each: each.read_bytes() for each in root.rglob("*") if each.is_file()}
    monkeypatch.chdir(where)
    ran = command("drill", "-f", path.format(root=root), "--from", "main", *QUICK)

    assert (ran.code, "ConfigMap/env is deleted" in ran.out) == (1, True)
    assert {each: each.read_bytes() for each in root.rglob("*") if each.is_file()} == files


def test_newer_commits_of_the_base_are_not_taken_back(root: Path, command: Callable[..., Any]) -> None:
    """A branch that is behind is compared with the common ancestor."""
    git("branch", "topic")
    commit({"k8s/more.yaml": as_text(thing("ConfigMap", "more"))})
    git("checkout", "-q", "topic")
    commit({"README": "text"})

    assert "No object that was read differs" in command("drill", "-f", ".", "--from", "main", *QUICK).out


def test_a_new_folder_is_all_added(root: Path, command: Callable[..., Any]) -> None:
    """The revision need not have the path."""
    commit({"new/web.yaml": READER})

    assert "2 added" in command("drill", "-f", "new", "--from", "HEAD~", *QUICK).out


@pytest.mark.parametrize(
    ("words", "says"),
    [
        (("-f", "k8s", "--from", "origin/main"), "git fetch origin main:refs/remotes/origin/main"),
        (("-f", "k8s", "--from=--output=x"), "there is no such file, folder or revision"),
        (("-f", "built.yaml", "--from", "main"), "git ignores built.yaml"),
        (("--from", "main"), "add -f FOLDER"),
        (("-f", "k8s", "--from", ""), "--from is empty"),
    ],
)
def test_a_wrong_revision(root: Path, command: Callable[..., Any], words: tuple[str, ...], says: str) -> None:
    """One line says what to do."""
    git("remote", "add", "origin", str(root))
    commit({".gitignore": "built.yaml", "built.yaml": READER})
    ran = command("drill", *words)

    assert (ran.code, ran.err.count("\n")) == (2, 1)
    assert says in ran.err


def test_a_copy_runs_nothing_and_has_no_link_to_the_outside(root: Path, here: Path) -> None:
    """Filters, hooks and attributes have no effect on the copy, and only the links within it are kept."""
    (here / "outside.yaml").write_text(SETTINGS)
    for name, target in {"out": "../outside.yaml", "whole": here / "outside.yaml", "in": "k8s", "via": "out"}.items():
        Path(name).symlink_to(target)
    commit({".gitattributes": "*.yaml filter=mark export-ignore"})
    for key in ("filter.mark.smudge", "core.fsmonitor"):
        git("config", key, f"touch {here / 'ran'}")
    repository = Repository(root)
    repository.ignores(root / "k8s")
    repository.copy(repository.commit("main"), here / "copy")

    assert sorted(each.name for each in (here / "copy").iterdir()) == [".git", ".gitattributes", "in", "k8s"]
    assert (here / "copy/in/env.yaml").read_text() == SETTINGS
    assert not (here / "ran").exists()


def test_a_revision_gets_the_subcharts_of_its_versions(root: Path, here: Path) -> None:
    """Git ignores downloaded archives, and the old chart would not render without them."""
    chart = "dependencies: [{name: a, version: 1.2.3}, {name: b, version: 2.0.0}]"
    commit({".gitignore": "*.tgz", "Chart.yaml": chart, "charts/a-1.2.3.tgz": "", "charts/b-2.0.1.tgz": ""})
    Repository(root).copy("main", here / "copy")

    assert [each.name for each in (here / "copy/charts").iterdir()] == ["a-1.2.3.tgz"]


def test_a_file_that_cannot_be_read_is_not_deleted(root: Path, command: Callable[..., Any]) -> None:
    """Its objects are unknown, both when it breaks and when it is repaired."""
    commit({"k8s/env.yaml": SETTINGS + "---\napiVersion: v1\nkind: [\n"})
    broken = command("drill", "-f", "k8s", "--from", "HEAD~", *QUICK)
    commit({"k8s/env.yaml": SETTINGS})
    repaired = command("drill", "-f", "k8s", "--from", "HEAD~", *QUICK)

    assert (broken.code, repaired.code) == (2, 0)
    assert "eleted" not in broken.out


@pytest.mark.skipif(not shutil.which("helm"), reason="needs helm on the PATH")
@pytest.mark.slow
def test_a_chart_that_renders_at_random_or_not_at_all(root: Path, command: Callable[..., Any]) -> None:
    """Chance is no change, and the objects of a chart that fails are not deleted."""
    secret = as_text(thing("Secret", "key", immutable=True, stringData={"a": "{{ randAlpha 9 }}"}))
    commit({"c/Chart.yaml": "{apiVersion: v2, name: c, version: 1.0.0}", "c/templates/all.yaml": READER + secret})
    same = command("drill", "-f", "c", "--from", "HEAD", *QUICK)
    commit({"k8s/web.yaml": as_text(workload("other")), "c/templates/fails.yaml": "{{ nonsense }}"})
    failing = command("drill", "-f", "c", "-f", "k8s/web.yaml", "--from", "HEAD~", *QUICK)

    assert (same.code, "No object that was read differs" in same.out) == (0, True)
    assert (failing.code, "eleted" in failing.out) == (3, False)


@pytest.mark.parametrize(("old", "new"), [("k8s", "deploy/web"), ("k8s/web.yaml", "k8s/app.yaml")])
def test_a_renamed_input_is_compared(root: Path, command: Callable[..., Any], old: str, new: str) -> None:
    """Its objects are not new, also before git knows of the move."""
    Path(new).parent.mkdir(exist_ok=True)
    Path(old).rename(new)
    ran = command("drill", "-f", new, "--from", "main", *QUICK)

    assert (ran.code, "No object that was read differs" in ran.out) == (0, True)


def test_a_revision_that_cannot_be_read_gives_no_answer(root: Path, command: Callable[..., Any]) -> None:
    """Nothing shows that the findings are old."""
    commit({"k8s/web.yaml": "apiVersion: v1\nkind: [\n"})
    commit({"k8s/web.yaml": READER})
    ran = command("drill", "-f", "k8s/web.yaml", "--from", "HEAD~", *QUICK)

    assert (ran.code, "HEAD~ cannot be read" in ran.out) == (3, True)
