"""`drill --from` reads a git revision without running anything of the repository, and leaves the work tree alone."""

import json
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from support.kubernetes.builder import as_text, claim, service, thing
from support.kubernetes.changes import workload

from clusterproof.checker.k8s.reading.revisions import Repository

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


@pytest.mark.slow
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


@pytest.mark.slow
def test_newer_commits_of_the_base_are_not_taken_back(root: Path, command: Callable[..., Any]) -> None:
    """A branch that is behind is compared with the common ancestor."""
    git("branch", "topic")
    commit({"k8s/more.yaml": as_text(thing("ConfigMap", "more"))})
    git("checkout", "-q", "topic")
    commit({"README": "text"})

    assert "No object that was read differs" in command("drill", "-f", ".", "--from", "main", *QUICK).out


@pytest.mark.slow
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
        (("shop", "--from", "main"), "add -f FOLDER"),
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


@pytest.mark.slow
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


@pytest.mark.slow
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


@pytest.mark.slow
@pytest.mark.parametrize(("old", "new"), [("k8s", "deploy/web"), ("k8s/web.yaml", "k8s/app.yaml")])
def test_a_renamed_input_is_compared(root: Path, command: Callable[..., Any], old: str, new: str) -> None:
    """Its objects are not new, also before git knows of the move."""
    Path(new).parent.mkdir(exist_ok=True)
    Path(old).rename(new)
    ran = command("drill", "-f", new, "--from", "main", *QUICK)

    assert (ran.code, "No object that was read differs" in ran.out) == (0, True)


@pytest.mark.slow
def test_a_revision_that_cannot_be_read_gives_no_answer(root: Path, command: Callable[..., Any]) -> None:
    """Nothing shows that the findings are old."""
    commit({"k8s/web.yaml": "apiVersion: v1\nkind: [\n"})
    commit({"k8s/web.yaml": READER})
    ran = command("drill", "-f", "k8s/web.yaml", "--from", "HEAD~", *QUICK)

    assert (ran.code, "HEAD~ cannot be read" in ran.out) == (3, True)


MOVED = as_text(workload(selector={"part": "web"}), service("web", {"part": "web"}))


@pytest.fixture
def compared(command: Callable[..., Any]) -> Callable[..., Any]:
    """Return a function that gives the exit code and the changed objects, or else the error."""

    def run(revision: str, path: str = "k8s") -> tuple[int, Any]:
        ran = command("drill", "-f", path, "--from", revision, "--json", "-", *QUICK)
        change = json.loads(ran.out)["change"] if ran.out else None
        return ran.code, ran.err if change is None else [*change["added"], *change["updated"], *change["deleted"]]

    return run


def test_a_link_behind_a_linked_temporary_folder(
    root: Path, here: Path, compared: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """As on macOS: the linked file is in the old version, too, so its refused update fails."""
    old, new = (as_text(thing("ConfigMap", "fixed", immutable=True, data={"a": each})) for each in "12")
    Path("k8s/link.yaml").symlink_to("../shared/real.yaml")
    commit({"shared/real.yaml": old})
    Path("shared/real.yaml").write_text(new)
    (here / "private").mkdir()
    (here / "temporary").symlink_to("private")
    monkeypatch.setattr("tempfile.tempdir", str(here / "temporary"))

    assert compared("HEAD") == (2, ["ConfigMap/fixed"])


@pytest.mark.slow
def test_a_link_that_may_not_be_created(
    root: Path, compared: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """As on Windows: it is an error, unless git makes no links either."""
    Path("link").symlink_to("k8s")
    commit({})
    monkeypatch.setattr(Path, "symlink_to", Mock(side_effect=PermissionError(1, "not allowed")))
    assert "cannot create the link link" in compared("HEAD")[1]
    git("config", "core.symlinks", "false")
    assert compared("HEAD") == (0, [])


def clone(root: Path, monkeypatch: pytest.MonkeyPatch, *options: str) -> None:
    """Change to a clone of the repository."""
    git("config", "uploadpack.allowFilter", "true")
    git("clone", "-q", *options, f"file://{root}", str(root.parent / "clone"))
    monkeypatch.chdir(root.parent / "clone")


@pytest.mark.slow
def test_a_shallow_clone_is_not_blamed(
    root: Path, compared: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Without the common ancestor there is no answer, and the command in the error brings it."""
    git("branch", "topic")
    commit({"k8s/web.yaml": MOVED})
    git("checkout", "-q", "topic")
    commit({"README": "text"})
    clone(root, monkeypatch, "--depth", "1", "-b", "topic")
    assert "git fetch --unshallow origin main:refs/remotes/origin/main" in compared("origin/main")[1]
    git("fetch", "-q", "origin", "main:refs/remotes/origin/main")
    assert "run git fetch --unshallow" in compared("origin/main")[1]
    git("fetch", "-q", "--unshallow")
    assert compared("origin/main") == (0, [])


@pytest.mark.slow
def test_a_shallow_clone_knows_its_parents(
    root: Path, compared: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The base of a pull request is a parent of its merge commit, so no history is needed."""
    git("checkout", "-qb", "topic")
    commit({"k8s/more.yaml": as_text(thing("ConfigMap", "more"))})
    clone(root, monkeypatch, "--depth", "1", "--no-single-branch", "-b", "topic")

    assert compared("origin/main") == (0, ["ConfigMap/more"])


@pytest.mark.slow
def test_a_branch_that_lags_is_no_rollback(root: Path, compared: Callable[..., Any]) -> None:
    """A newer tag is compared as it is, and so is a branch if an old commit is checked out."""
    git("branch", "topic")
    commit({"k8s/more.yaml": as_text(thing("ConfigMap", "more"))})
    git("tag", "v2")
    git("checkout", "-q", "topic")
    assert [compared(each)[1] for each in ("main", "v2")] == [[], ["ConfigMap/more"]]
    git("checkout", "-q", "--detach")
    assert compared("main")[1] == ["ConfigMap/more"]


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), ("--filter=blob:none",)])
def test_a_sparse_checkout(
    root: Path, compared: Callable[..., Any], monkeypatch: pytest.MonkeyPatch, options: tuple[str, ...]
) -> None:
    """What it omits is not deleted, also if it has moved; what a commit deletes inside it is."""
    commit({f"{folder}/{name}.yaml": as_text(claim(name)) for folder, name in (("k8s", "a"), ("db", "b"), ("db", "c"))})
    git("mv", "db/b.yaml", "db/moved.yaml")
    git("rm", "-q", "k8s/a.yaml")
    commit({})
    clone(root, monkeypatch, "--sparse", *options)
    git("sparse-checkout", "set", "k8s")
    assert compared("HEAD", ".") == (0, [])
    if options:
        git(*compared("HEAD~", ".")[1].partition("; git ")[2].split()[:3])
    assert compared("HEAD~", ".") == (0, ["PersistentVolumeClaim/a"])


@pytest.mark.slow
def test_line_ends_of_windows_are_no_change(root: Path, here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The copy has the line ends that git has given the work tree, but not those that a commit has changed."""
    commit({"same.txt": "a\nb\n", "other.txt": "a\nb\n"})
    commit({"other.txt": "a\r\nb\r\n"})
    clone(root, monkeypatch, "-c", "core.autocrlf=true")
    Repository(Path.cwd()).copy("HEAD~", here / "copy")

    assert [(here / "copy" / each).read_bytes() for each in ("same.txt", "other.txt")] == [b"a\r\nb\r\n", b"a\nb\n"]


@pytest.mark.slow
def test_a_further_work_tree_has_the_remotes(
    root: Path, compared: Callable[..., Any], command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The Application of another repository is not read from local files, in either version."""
    source = {"repoURL": "https://example.com/other.git", "path": "k8s"}
    commit(
        {
            "apps/a.yaml": as_text(
                thing("Application", "a", "argoproj.io/v1alpha1", spec={"source": source}), workload("own")
            )
        }
    )
    git("remote", "add", "origin", "https://example.com/shop.git")
    git("worktree", "add", "-q", "../second")
    monkeypatch.chdir("../second")

    assert "--fetch" in command("drill", "-f", "apps", "--list-units").out
    assert compared("HEAD", "apps") == (0, [])


@pytest.mark.slow
@pytest.mark.parametrize("name", ["origin/main", "main", "HEAD"])
def test_a_committed_folder_does_not_replace_the_base(root: Path, compared: Callable[..., Any], name: str) -> None:
    """The user's own folder does, and so does one that is written as a path."""
    git("update-ref", "refs/remotes/origin/main", "HEAD")
    git("checkout", "-qb", "topic")
    Path("k8s/web.yaml").write_text(MOVED)
    shutil.copytree("k8s", name)
    assert compared(name) == (0, [])
    commit({})
    assert f"write ./{name} or" in compared(name)[1]
    assert compared(f"./{name}") == (0, [])


@pytest.mark.slow
def test_head_is_empty_before_the_first_commit(root: Path, compared: Callable[..., Any]) -> None:
    """The pre-commit hook works from the start."""
    git("checkout", "-q", "--orphan", "first")

    assert sorted(compared("HEAD")[1]) == ["ConfigMap/env", "Deployment/web", "Service/web"]


@pytest.mark.parametrize("text", ["", "# nothing\n---\n", "{apiVersion: v1, kind: List, items: []}"])
@pytest.mark.parametrize("name", ["../old", "../old/all.yaml"])
def test_a_named_version_without_objects(root: Path, compared: Callable[..., Any], name: str, text: str) -> None:
    """It is what a failed export leaves, so it is refused."""
    Path("../old").mkdir()
    Path("../old/all.yaml").write_text(text)
    code, said = compared(name)

    assert (code, f"--from {name} has no objects" in said) == (2, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("environments", "changed"),
    [
        ("{staging: {sources: [b]}, production: {sources: [a]}}", []),
        ("{dev: {sources: [b]}, production: {sources: [a]}}", ["ConfigMap/b"]),
        ("{europe: {sources: [a]}, staging: {sources: [b]}}", []),
    ],
)
def test_both_versions_are_of_one_environment(
    root: Path, compared: Callable[..., Any], environments: str, changed: list[str]
) -> None:
    """The default may become another environment or a new one, and it may be renamed."""
    commit({f"{each}/all.yaml": as_text(thing("ConfigMap", each)) for each in "ab"})
    commit({"clusterproof.yaml": "environments: {production: {sources: [a]}, staging: {sources: [b]}}"})
    commit({"clusterproof.yaml": f"environments: {environments}"})

    assert compared("HEAD~", ".") == (0, changed)


@pytest.mark.slow
@pytest.mark.parametrize("words", [("prove", "--event=rollout"), ("drill", *QUICK)])
def test_the_hook_reads_only_tracked_files(
    root: Path, command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch, words: tuple[str, ...]
) -> None:
    """A file that was not added is missing, a draft fails nothing, and results go to the real work tree."""
    monkeypatch.setenv("PRE_COMMIT", "1")
    git("rm", "-q", "--cached", "k8s/env.yaml")
    Path("k8s/draft.yaml").write_text(as_text(workload("draft", replicas=-1)))
    assert "error[lost-name]" in command(*words, "-f", ".", "--from=HEAD").out

    git("add", "k8s/env.yaml")
    assert command(*words, "-f", ".", "--from=HEAD", "--junit=out.xml").code == 0
    assert (root / "out.xml").exists()
