"""`prove` says what it has read and what it has not, and one odd input costs the others no verdict."""

import gzip
import os
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command, run_on
from support.kubernetes.builder import Object, app, as_text, autoscaler, job, thing, workload

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]
needs_pipes = pytest.mark.skipif(sys.platform == "win32", reason="needs the pipes of POSIX")

WEB = as_text(app())


def prove(*words: str) -> Ran:
    """Check the rollouts."""
    return run_command("prove", *words, "--event=rollout", "--cores=1", "--try-fixes=off")


@pytest.fixture
def pipe(monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[..., str]]:
    """Return a function that pipes a text to standard input, and returns another path of that pipe."""
    reading, writing = os.pipe()
    with open(reading) as source, open(writing, "w") as sink:  # noqa: PTH123 (descriptors)
        monkeypatch.setattr(sys, "stdin", source)

        def send(text: str, *, closes: bool = True) -> str:
            print(text, end="", file=sink, flush=True)
            if closes:
                sink.close()
            return f"/dev/fd/{reading}"

        yield send


@needs_pipes
@pytest.mark.parametrize("is_named", [False, True], ids=["standard input", "a substituted process"])
@pytest.mark.parametrize("more", [["--from", "web.yaml"], ["web.yaml"]])
def test_an_empty_pipe_is_refused(pipe: Callable[..., str], is_named: bool, more: list[str]) -> None:
    """The command before it has probably failed, so it must not look like a change that removes everything."""
    Path("web.yaml").write_text(WEB)
    path = pipe("")

    ran = prove(path if is_named else "-", *more)

    assert ran.code == 2
    assert "the pipe is empty" in ran.err


@needs_pipes
def test_a_chart_without_objects_may_be_piped(pipe: Callable[..., str]) -> None:
    """Helm prints an empty line for it."""
    Path("web.yaml").write_text(WEB)
    pipe("\n")

    assert prove("-", "web.yaml").code == 0


@needs_pipes
@pytest.mark.parametrize(
    ("text", "closes", "words", "is_told"),
    [
        (WEB, True, [], True),
        (WEB, False, [], True),
        ("", False, [], False),
        ("", True, [], False),
        (WEB, True, ["-"], False),
    ],
    ids=["manifests", "a slow command", "the open pipe of a CI system", "a closed pipe", "a pipe that is read"],
)
def test_an_unread_pipe_gets_a_notice(
    pipe: Callable[..., str], text: str, closes: bool, words: list[str], is_told: bool
) -> None:
    """The run never waits for the pipe, and says nothing unless text is left in it."""
    Path("web.yaml").write_text(WEB)
    pipe(text, closes=closes)

    ran = prove(*words)

    assert ran.code == 0
    assert ("`clusterproof prove -`" in ran.err) == is_told


def test_only_the_check_file_of_a_parent_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nothing is said in the file's own folder or for a typed path, also without any standard input."""
    for folder in (".git", "k8s"):
        Path(folder).mkdir()
    Path("k8s/web.yaml").write_text(WEB)
    Path("clusterproof.yaml").write_text("sources: [k8s/]")
    monkeypatch.setattr(sys, "stdin", None)

    assert prove().err == ""
    monkeypatch.chdir("k8s")
    assert f"using {Path('../clusterproof.yaml')};" in prove().err
    assert prove(".").err == ""


@pytest.mark.parametrize(
    ("content", "advice"),
    [
        (b"replicas: 2", "--values FILE"),
        (b"{apiVersion: v2, name: shop, version: 1.0.0}", "the chart's folder"),
        (gzip.compress(b"shop/Chart.yaml", mtime=0), "unpack it"),
        (b"{apiVersion: apps/v1, spec: {replicas: 2}}", "kind: Deployment"),
        (b"{metadata: {name: web}}", "kind: Deployment"),
    ],
    ids=["values", "Chart.yaml", "a packaged chart", "a manifest without metadata", "one without apiVersion"],
)
def test_the_files_of_helm_get_their_own_advice(content: bytes, advice: str) -> None:
    """Only what looks like a manifest is told to name a kind."""
    Path("file.yaml").write_bytes(content)

    ran = prove("-f", "file.yaml")

    assert ran.code == 2
    assert advice in ran.said


@pytest.mark.parametrize(
    ("kind", "group", "container", "is_named"),
    [
        ("RunnerGroup", "ci.example.com", {"image": "runner:1"}, True),
        ("WorkerPool", "ci.example.com", {"resources": {"limits": {"cpu": 1}}}, True),
        ("NightlyBackup", "ci.example.com", {"image": "dump:1"}, True),
        ("StoragePool", "ci.example.com", {"access": "private"}, False),
        ("OnePasswordItem", "onepassword.com", {"itemPath": "vaults/a"}, False),
        ("BackupStorageLocation", "velero.io", {"bucket": "a"}, False),
        ("ClusterPolicy", "kyverno.io", {"image": "!*:latest"}, False),
    ],
)
def test_the_content_of_an_unknown_kind_decides(kind: str, group: str, container: Object, is_named: bool) -> None:
    """An object that lists the containers of a pod is named as not checked, unless it is a rule for other pods."""
    spec = {"sets": [{"template": {"containers": [{"name": "a", **container}]}}]}

    ran = run_on("prove --event=rollout", app(), thing(kind, "builders", f"{group}/v1", spec=spec))

    assert ran.code == 0
    assert ("builders" in ran.screen) == is_named


CRAWLER = workload("crawler", replicas=300)
FEWER = "--set deployment/crawler.replicas="


def test_a_large_workload_costs_only_its_own_verdict() -> None:
    """The option that the reason names gives it one, too."""
    ran = run_on("prove --event=rollout", app(), CRAWLER)

    assert (ran.code, ran.cell("web")["shown"], ran.cell("crawler")["shown"]) == (3, "PROVED", "UNDETERMINED")
    assert f"{FEWER}N" in ran.screen
    assert run_on(f"prove --event=rollout {FEWER}2", app(), CRAWLER).code == 0
    assert run_on("prove --event=rollout --workload=web", app(), CRAWLER).code == 0


def test_a_large_job_costs_no_verdict() -> None:
    """It has no cell."""
    assert run_on("prove --event=rollout", app(), job(completions=1000)).code == 0


@pytest.mark.parametrize(
    ("objects", "advice"),
    [
        ([CRAWLER], f"{FEWER}N"),
        ([app(), workload("crawler", replicas=1_000_000)], f"{FEWER}N"),
        ([workload(), autoscaler(300, 400)], "spec.minReplicas: is 300, and at most 250 can be checked; write fewer"),
    ],
    ids=["alone", "a million", "an autoscaler"],
)
def test_a_size_that_is_refused_has_advice_that_works(objects: list[Object], advice: str) -> None:
    """The option is not offered if an autoscaler would override it."""
    ran = run_on("prove --event=rollout", *objects)

    assert ran.code == 2
    assert advice in ran.said
