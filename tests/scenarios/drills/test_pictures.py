"""The pictures with which the page of a drill tells the story of an outage."""

from typing import Any

import pytest
from support.kubernetes.builder import app, budget, said
from support.kubernetes.drills import Drill, drill, workers

pytestmark = pytest.mark.slow


def frames(found: Drill) -> list[Any]:
    """Return the frames of the first story, each with the whole state."""
    state: dict[str, Any] = {}
    return [frame | {"state": (state := state | frame["state"])} for frame in found.page["stories"][0]["frames"]]


def pods(frame: Any) -> list[tuple[str, str, str]]:
    """Return the pods in a frame: what they really do, and what kubectl says."""
    found = (pod for node in frame["state"].values() for pod in node.get("pods", ()))
    return [(pod["name"], pod["really"], pod["reported"]) for pod in found]


def test_the_pictures_show_the_outage() -> None:
    """They show only the own pods, a dead one that kubectl lists as Running, and each line of the story."""
    found, bare = (drill("worker-lost", app(), app("db"), options=f"{workers(2)} {more}") for more in ("--html=p", ""))

    before, lost, *_, last = told = frames(found)
    assert (before["text"], pods(before)) == ("before", [("web-a", "runs", "1/1 Running")])
    assert [name for name in before["state"] if not name.startswith("Nodes/")] == ["Services/web", "Workloads/web"]
    assert (lost["struck"], pods(lost)) == (True, [("web-a", "dead", "1/1 Running")])
    assert lost["state"]["Services/web"]["really"] == "every request fails"
    assert (last["seconds"], last["state"]["Services/web"]["really"]) == (360, "every request is answered")
    assert all(line in [{key: frame[key] for key in line} for frame in told] for line in found.cell()["story"])
    assert found.data == bare.data


def test_the_pictures_of_a_stuck_upgrade_show_what_the_answer_says() -> None:
    """They show the drain of the node that the result names."""
    found = drill("upgrade", app(), budget(minAvailable=1), options=f"{workers(3)} --html=p")

    [(name, node)] = (each for each in frames(found)[-1]["state"].items() if "Disabled" in each[1]["reported"])
    assert f"The drain of {name.removeprefix('Nodes/')} waits" in found.cell()["action"]
    assert [pod["name"] for pod in node["pods"]] == ["web-a"]


def test_the_pictures_without_a_quorum() -> None:
    """While fewer pods run than a quorum needs, the Service of a StatefulSet does not answer in the picture either."""
    db = app("db", kind="StatefulSet", replicas=3, marks=said(quorum="majority"))

    found = drill("worker-lost", db, options=f"{workers(1)} --html=p")

    assert frames(found)[1]["state"]["Services/db"]["really"] == "no quorum"
