"""`--html FILE`: the results and traces of a drill, a check and an exploration as a page."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes import builder
from support.kubernetes.tight_clusters import running, workers

pytestmark = pytest.mark.slow

WEB = builder.app("web", builder.NO_PROBE, namespace="shop")
LOST_WORKER = ("-f", "web.yaml", "--workers", "1", "--fault", "crash-node=1", "--property", "service-available")


@pytest.fixture
def web(here: Path) -> Path:
    """Return a file with a Deployment of one pod behind a Service."""
    file = here / "web.yaml"
    file.write_text(WEB)
    return file


def data_of(file: str) -> Any:
    """Return the data of a page."""
    found = re.search(r'<script type="application/json" id="data">(.*?)</script>', Path(file).read_text(), re.DOTALL)
    assert found
    return json.loads(found[1])


def states(story: Any) -> list[dict[str, Any]]:
    """Return the complete state after each frame of a story."""
    found: list[dict[str, Any]] = [{}]
    for frame in story["frames"]:
        found.append({k: v for k, v in {**found[-1], **frame["state"]}.items() if k not in frame["gone"]})
    return found[1:]


@pytest.mark.usefixtures("web")
def test_a_drill_as_a_page(command: Callable[..., Any]) -> None:
    """The page of a drill has the table and the change, and shows a dead pod that kubectl still lists as Running."""
    done = command("drill", "-f", "web.yaml", "--event", "worker-lost", "--twice", "all", "--html", "out.html")
    data = data_of("out.html")

    assert done.code == 1
    assert data["cards"][0]["title"] in done.out
    assert data["command"] == "clusterproof drill -f web.yaml"
    [[service, pods, lost]] = data["table"]["rows"]
    assert (service["text"], pods["text"], lost["text"], lost["grade"]) == ("web", "1 pod", "DOWN 6m", "bad")
    [code] = data["cards"][0]["code"]
    assert code["text"].endswith("  1 | spec:\n    +   replicas: 2")
    assert code["to_copy"] == "spec:\n  replicas: 2"
    story = data["stories"][lost["story"]]
    assert story["replay"] == "clusterproof drill -f web.yaml --event worker-lost -v"
    [pod] = [pod for thing in states(story)[1].values() for pod in thing.get("pods", ())]
    assert (pod["name"], pod["really"], pod["reported"], pod["unnoticed"]) == ("web-a", "dead", "1/1 Running", True)


def test_a_refutation_without_a_trace_has_the_card_of_its_error(web: Path, command: Callable[..., Any]) -> None:
    """The loss of the only node has one card, with the code by which users accept it."""
    web.write_text(builder.as_text(*workers(4000), *running("web", 100, "n1")))
    command("check", "-f", "web.yaml", "--event", "worker-lost", "--html", "out.html")

    assert [each["title"].partition(":")[0] for each in data_of("out.html")["cards"]] == ["error[only-node]"]


def test_a_page_begins_with_what_never_answers(web: Path, command: Callable[..., Any]) -> None:
    """The headline of a drill names a Service that never answers before it says that there is no other outage."""
    web.write_text(builder.app("web", builder.NO_PROBE, namespace="shop", service={"selector": {"app": "wep"}}))
    command("drill", "-f", "web.yaml", "--event", "container-crash", "--html", "out.html")

    assert data_of("out.html")["cards"][0]["title"] == "error[wrong-selector]: Service/web selects no pod"


@pytest.mark.usefixtures("web")
def test_a_check_as_a_page(command: Callable[..., Any]) -> None:
    """The page of a check has the violation, the change, the trace in pictures, and a replay command that works."""
    ran = command("check", *LOST_WORKER, "--html", "out.html")
    data = data_of("out.html")

    assert (ran.code, data["headline"]) == (1, ran.out.splitlines()[0])
    assert "service-available" in str(data["cards"][0])
    assert [heading for heading, _ in data["cards"][0]["facts"]] == ["Expected", "Happened", "Code", "Fix"]
    story = data["stories"][data["cards"][0]["stories"][0]]
    assert [frame["text"] for frame in story["frames"] if frame["struck"]] == ["crash-node(worker-1)"]
    assert states(story)[-1]["Nodes/worker-1"]["really"] == "lost"
    assert states(story)[-1]["Services/web"]["really"] == "every request fails"
    check, replay = (each.split()[1:] for each in story["replay"].split(";"))
    command(*check)
    assert "replayed: 2 steps" in command(*replay).out


@pytest.mark.usefixtures("bridge")
def test_a_specification_as_a_page(command: Callable[..., Any]) -> None:
    """For a system that is not a cluster, the page shows the fields of its states."""
    command("check", "bridge.py:system", "--html", "out.html")
    data = data_of("out.html")

    story = data["stories"][data["cards"][0]["stories"][0]]
    assert states(story)[-1] == {"crossing[c0]": True, "crossing[c1]": True}
    assert [row[0]["text"] for row in data["table"]["rows"]] == ["REFUTED", "REFUTED", "PROVED", "PROVED"]


@pytest.mark.usefixtures("web")
def test_an_exploration_as_a_page(command: Callable[..., Any]) -> None:
    """The page of an exploration shows a counterexample with the cluster in which it was found."""
    words = ("-f", "web.yaml", "--set", "workers=1..2", "--set", "control_plane=managed", "--fault", "crash-node=1")
    limits = ("--stop-at-first", "--property", "service-available", "--database", "none", "--seed", "1")
    done = command("explore", *words, *limits, "--html", "out.html")

    assert done.code == 1, done.err
    story = data_of("out.html")["stories"][0]
    assert states(story)[-1]["Services/web"]["really"] == "every request fails"
