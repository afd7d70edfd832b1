"""Counterexamples of operators are repeated with a real API server."""

from pathlib import Path

import pytest
from observed.control_plane import ControlPlane, missing_programs
from support.harness.commands import run_command

from clusterproof.checker.cli import main
from clusterproof.models.operators.api_server import ApiServer, Fresh, Request
from clusterproof.models.operators.confirming.confirmation import confirm_on
from clusterproof.models.operators.history import RecordedStep
from clusterproof.models.operators.steps.move import Exchange

pytestmark = pytest.mark.slow

TARGET = "clusterproof.models.operators.examples.systems:two_secrets"


@pytest.fixture(scope="module")
def replay(tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    """Return the command that confirms a counterexample."""
    folder = tmp_path_factory.mktemp("traces")
    run_command("check", TARGET, "--out", str(folder))
    return ["replay", str(folder / "same-end.json"), "--target", TARGET, "--confirm"]


@pytest.mark.skipif(bool(missing_programs()), reason="needs etcd and kube-apiserver on the PATH")
def test_a_counterexample_is_confirmed(replay: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    """One option starts a real server, and says that the trace happens there."""
    assert main(replay) == 0
    assert "CONFIRMED: it happens with kube-apiserver v1." in capsys.readouterr().out


def test_missing_programs_are_named(
    replay: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Without the programs, one line says what to install."""
    monkeypatch.setenv("PATH", str(tmp_path))

    assert main(replay) == 2
    assert "--confirm: a real API server needs etcd and kube-apiserver" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("namespace", "planted", "difference"),
    [
        ("confirmed", ("", ""), ""),
        ("other-default", ('"None"', '"ClientIP"'), '.spec.sessionAffinity is "ClientIP" in the model, and "None" on'),
    ],
)
def test_a_wrong_model_is_noticed(
    api_server: ControlPlane, namespace: str, planted: tuple[str, str], difference: str
) -> None:
    """Generated names, addresses and versions are translated, and a planted wrong default is found at its step."""
    model, history, path = ApiServer(), [], f"/api/v1/namespaces/{namespace}/services"
    start, _ = model.handle(
        (), Request.of("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}}), Fresh.numbered(9)
    )

    def send(request: Request) -> dict:
        objects, response = model.handle(
            history[-1].objects if history else start, request, Fresh.numbered(len(history))
        )
        told = response._replace(text=response.text.replace(*planted)) if request.method == "PUT" else response
        history.append(RecordedStep("operator", "", (Exchange(request, told),), objects))
        return response.body()

    made = send(Request.of("POST", path, {"metadata": {"generateName": "a-"}, "spec": {"ports": [{"port": 80}]}}))
    changed = made | {"metadata": made["metadata"] | {"labels": {"a": "b"}}}
    send(Request.of("PUT", f"{path}/{made['metadata']['name']}", changed))
    assert send(Request.of("PUT", f"{path}/{made['metadata']['name']}", changed))["reason"] == "Conflict"
    send(Request("GET", path))
    found = confirm_on(api_server, model, start, history)

    assert (found.step, found.difference[: len(difference) or None]) == (2 if difference else 0, difference)
