"""Manifests from the user's own kustomize and kubectl, which test scripts on PATH replace."""

import json
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes import builder

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.cli.arguments import parse, request_of
from clusterproof.checker.k8s.cluster.inputs import read_inputs
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import Request

_CONTAINER = {"image": "nginx:1.27", **builder.NO_PROBE}
WEB = builder.as_yaml(builder.with_metadata(builder.workload("web", _CONTAINER, replicas=1), namespace="shop"))

SCRIPT = """\
#!/bin/sh
echo "$(basename "$0") $*" >> "$HERE/calls"
case "$*" in
  */fails) echo "error: no such folder" >&2; exit 1 ;;
  *kustomize*|build*) cat "$HERE/web.yaml" ;;
esac
"""


@pytest.fixture
def programs(here: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., None]:
    """Return a function that puts replacements of these programs on PATH, and hides the real ones."""
    (here / "web.yaml").write_text(WEB)
    monkeypatch.setenv("HERE", str(here))
    for folder in (here / "prod", here / "fails"):
        folder.mkdir()
        (folder / "kustomization.yaml").write_text("namePrefix: a\n")
    tools = here / "bin"
    tools.mkdir()
    for tool in ("sh", "cat", "basename"):
        (tools / tool).symlink_to(next(p for d in os.get_exec_path() if (p := Path(d) / tool).exists()))
    monkeypatch.setenv("PATH", str(tools))

    def install(*names: str) -> None:
        for name in names:
            (tools / name).write_text(SCRIPT)
            (tools / name).chmod(0o755)

    return install


def asked(*words: str) -> Request:
    """Return the request of a command line."""
    return expanded(request_of(parse(["check", *words])))


def calls(here: Path) -> list[str]:
    """Return the calls of the replacement programs."""
    return (here / "calls").read_text().splitlines()


@pytest.mark.parametrize(
    ("installed", "called"),
    [(["kustomize", "kubectl"], "kustomize build"), (["kubectl"], "kubectl kustomize")],
)
def test_kustomize_renders_a_folder(here: Path, programs: Any, installed: list[str], called: str) -> None:
    """`-k` uses kustomize if it is installed, and `kubectl kustomize` otherwise."""
    programs(*installed)
    (manifests,) = read_inputs(asked("-k", "prod/")).applied

    assert [each.metadata.name for each in manifests.deployments] == ["web"]
    call = calls(here)[-1]  # the first ones try the sandbox
    assert (call.startswith(called), call.endswith(f"{here}/prod")) == (True, True)


def test_a_missing_program_is_one_line(programs: Any) -> None:
    """If a program is missing or fails, one line says what is wrong."""
    with pytest.raises(UsageError, match=r"-k prod: kustomize is not installed \(see https"):
        asked("-k", "prod")
    with pytest.raises(UsageError, match="--live: kubectl is not installed"):
        asked("--live")
    programs("kubectl")
    with pytest.raises(UsageError, match="-k fails: kubectl: no such folder"):
        asked("-k", "fails")


def test_older_traces_need_no_program(here: Path, programs: Any) -> None:
    """A request of release 0.4 contains the output of the programs, so that replaying it starts no program."""
    programs("kubectl")
    request = asked("-k", "prod")
    (here / "bin" / "kubectl").unlink()
    text = json.dumps(request.rendered["-k prod"].resources[0].value())
    kept = Request.from_json(json.loads(json.dumps(request.to_json() | {"sources": None, "texts": {"-k prod": text}})))

    assert len(read_inputs(kept).applied[0].deployments) == 1


@pytest.mark.slow
def test_nodes_may_be_drained(command: Any, programs: Any) -> None:
    """`--drain` adds a drain of a node, and refuses a node that does not exist."""
    programs()
    quick = ("--fault", "stop-control-plane=0", "--fault", "crash-container=0", "--property", "drain-terminates")
    ran = command("check", "-f", "web.yaml", "--workers", "2", "--drain", "worker-1", *quick, "-v")

    assert ran.code == 0
    assert "drain once (worker-1" in " ".join(ran.out.split())
    assert (
        "--drain: there is no node 'x'; there are: worker-1, worker-2"
        in command("check", "-f", "web.yaml", "--workers", "2", "--drain", "x").err
    )


def test_a_context_needs_a_cluster() -> None:
    """`--context` without `--live` is refused, because it would have no effect."""
    with pytest.raises(UsageError, match="--context names a cluster for --live"):
        asked("--context", "prod")


@pytest.mark.slow
def test_a_drill_takes_the_same_inputs(command: Any, here: Path, programs: Any) -> None:
    """`clusterproof drill` reads the output of kustomize, and lists the files that it skipped in a folder."""
    programs("kustomize")
    (here / "k8s").mkdir()
    (here / "k8s" / "web.yaml").write_text(WEB)
    (here / "k8s" / "values.json").write_text("{}")
    event = ("--event", "container-crash", "--workers", "1", "--accept", "any<=1h")

    assert command("drill", "-k", "prod", *event).code == 0
    skipped = "warning[input]: skipped k8s/values.json: not a manifest"
    assert skipped in command("drill", "-f", "k8s", "-n", "shop", *event).out
