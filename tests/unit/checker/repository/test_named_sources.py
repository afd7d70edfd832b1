"""Traces and tests name charts, kustomizations and environments, and render them again."""

import io
import json
import re
import runpy
import shlex
import sys
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from support.kubernetes.builder import as_text, budget, env, thing, workload
from unit.checker.repository.repositories import needs_helm, needs_kustomize, write

from clusterproof.checker.cli import main
from clusterproof.testing import Chart, PropertyFailed, check, system_from

pytestmark = pytest.mark.slow

PASSWORDS = "hunter-two", "80417263"
WEB = as_text(
    workload("web", env(A=PASSWORDS[0], B=PASSWORDS[1]) | {"args": [*PASSWORDS]}, marks={"pin": PASSWORDS[1]}),
    thing("ConfigMap", "web", data={"a": PASSWORDS[0], "b": PASSWORDS[1]}),
    thing("Login", "web", "example.com/v1", spec={"pin": int(PASSWORDS[1])}),
)
BLOCKING = "minAvailable: 1\n"
BUDGET = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\n"
BUDGET += "spec:\n  selector: {matchLabels: {app: web}}\n  "
CHART = {
    "shop/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
    "shop/values.yaml": "minAvailable: 0",
    "shop/templates/web.yaml": WEB,
    "shop/templates/budget.yaml": BUDGET + "minAvailable: {{ .Values.minAvailable }}\n",
}
PLAIN = {"k8s/web.yaml": WEB, "k8s/budget.yaml": BUDGET + BLOCKING}
ENVIRONMENTS = "environments: {east: {sources: [k8s/web.yaml]}, west: {sources: [k8s]}}\nevents: all"
KUSTOMIZED = PLAIN | {"k8s/kustomization.yaml": "{namePrefix: a-, resources: [web.yaml, budget.yaml]}"}


def trace_of(words):
    """Return the file of a blocked drain."""
    usual = "--event upgrade --cores 1 --try-fixes off --out ../traces --json ../result.json"
    ran = run_command("check", *shlex.split(f"{words} {usual}"))
    assert ran.code == 1
    return str(next(Path("../traces").resolve().glob("*.json")))


def has_password(file):
    """Return whether a file has one."""
    return any(each in Path(file).read_text() for each in PASSWORDS)


def require_pinned(trace, flawed, *consent):
    """Assert that the test of a trace fails until a file is mended."""
    assert run_command("pin", trace, "tests", *consent).code == 0
    (test,) = (v for k, v in runpy.run_path(str(next(Path("tests").glob("*.py")))).items() if k.startswith("test_"))
    with pytest.raises(PropertyFailed, match=r"forbids\s+the\s+eviction"):
        test()
    Path(flawed).write_text(Path(flawed).read_text().replace(BLOCKING, "minAvailable: 0\n"))
    test()


@pytest.fixture(autouse=True)
def _inner_folder(tmp_path, monkeypatch):
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")


@pytest.mark.parametrize(
    ("files", "words", "flawed"),
    [
        pytest.param(CHART | {"own.yaml": BLOCKING}, "-f shop --values own.yaml", "own.yaml", marks=needs_helm),
        *only_if_full(
            pytest.param(
                CHART | {"shop/values-prod.yaml": BLOCKING}, "-f shop", "shop/values-prod.yaml", marks=needs_helm
            ),
            pytest.param(KUSTOMIZED, "-k k8s", "k8s/budget.yaml", marks=needs_kustomize),
        ),
        (PLAIN | {"clusterproof.yaml": ENVIRONMENTS}, "--environment west", "k8s/budget.yaml"),
        *only_if_full((PLAIN | {"check.yaml": "sources: [k8s]"}, "check.yaml", "k8s/budget.yaml")),
    ],
)
def test_a_trace_names_its_sources(files, words, flawed, capsys, monkeypatch):
    """It has no password, replays from another folder with the true line, and becomes a test."""
    write(files)
    trace = trace_of(words)
    assert not has_password(trace)
    assert not has_password("../result.json")

    with monkeypatch.context() as elsewhere:
        elsewhere.chdir("..")
        assert main(["replay", trace]) == 0
    replayed = capsys.readouterr().out
    assert re.search(r"work/(k8s|shop/templates)/budget.yaml:1:", replayed)
    assert "have changed" not in replayed
    require_pinned(trace, flawed)


@needs_helm
def test_the_chart_of_a_test_is_named():
    """Its values are in a file."""
    write(CHART | {"own.yaml": BLOCKING, ".git/HEAD": ""})
    with pytest.raises(PropertyFailed):
        check(system_from(manifests=Chart("shop", values_files="own.yaml"), events="upgrade"), out="traces")
    trace = str(next(Path("traces").glob("*.json")))

    assert not has_password(trace)
    require_pinned(trace, "own.yaml")


def test_a_trace_runs_no_command(capsys):
    """The user has to allow it again, whatever the trace says."""
    command = "touch ran; cat k8s/web.yaml; echo; echo ---; cat k8s/budget.yaml"
    write(PLAIN | {"clusterproof.yaml": json.dumps({"sources": [{"command": command}]})})
    trace = trace_of("--run-commands")
    Path("ran").unlink()
    edited = json.loads(Path(trace).read_text())
    edited["#meta"]["run"]["request"]["sources"]["needs_commands"] = False
    Path("../traces/edited.json").write_text(json.dumps(edited))

    for words in (["replay", trace], ["pin", trace, "tests"], ["replay", "../traces/edited.json"]):
        assert main(words) == 2
        assert "add --run-commands" in capsys.readouterr().err
    assert not Path("ran").exists()
    require_pinned(trace, "k8s/budget.yaml", "--run-commands")


def test_a_pipe_is_embedded(monkeypatch):
    """Only the trace has its masked text, and `--json` has not."""
    text = as_text(WEB, budget(minAvailable=1))
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(text.encode())))
    trace = trace_of("-f -")

    assert ["masked1" in Path(each).read_text() for each in (trace, "../result.json")] == [True, False]
    assert not has_password(trace)
    assert main(["replay", trace]) == 0
