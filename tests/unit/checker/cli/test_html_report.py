"""`--html FILE`: the results and traces of a drill, a check and an exploration as a page."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.harness.pages import assert_same_conclusion, data_of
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
    assert data["headline"] == "web is down for 6m when a node is lost."
    assert all(line in done.out for _, lines in data["passages"] for line in lines)
    assert data["command"] == "clusterproof drill -f web.yaml --event worker-lost --twice all"
    [[service, pods, lost]] = data["table"]["rows"]
    assert (service["text"], pods["text"], lost["text"], lost["grade"]) == ("web", "1 pod", "DOWN 6m", "bad")
    [code] = data["cards"][0]["code"]
    assert code["text"].endswith("  1 | spec:\n    +   replicas: 2")
    assert code["to_copy"] == "spec:\n  replicas: 2"
    story = data["stories"][lost["story"]]
    assert (
        story["replay"]
        == "clusterproof drill -f web.yaml --event worker-lost --twice all --explain Service/shop/web -v"
    )
    [pod] = [pod for thing in states(story)[1].values() for pod in thing.get("pods", ())]
    assert (pod["name"], pod["really"], pod["reported"], pod["unnoticed"]) == ("web-a", "dead", "1/1 Running", True)


@pytest.mark.usefixtures("web")
def test_the_page_of_a_change_begins_like_its_screen(command: Callable[..., Any]) -> None:
    """With an earlier version, the answer is what has changed."""
    ran = command("drill", "-f", "web.yaml", "--from", "web.yaml", "--html", "out.html")

    assert data_of("out.html")["headline"] == ran.out.splitlines()[0]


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

    assert (ran.code, "--html" in ran.out) == (1, False)
    assert_same_conclusion(ran.out, data)
    assert "service-available" in str(data["cards"][0])
    assert [heading for heading, _ in data["cards"][0]["facts"]] == ["Where", "Because", "Fix"]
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


def texts(page: Any) -> list[list[str]]:
    """Return the headings and the rows of the table of a page."""
    return [page["table"]["headings"], *([cell["text"] for cell in row] for row in page["table"]["rows"])]


DOORS = """
from typing import NewType
from clusterproof import Claims, Component, Map, System, always, claim, state

Door = NewType("Door", str)
people = Component("people")

@state
class House:
    is_open: Map[Door, bool]

@people.action
def enter(house: House) -> None:
    house.is_open[Door("front")] = True

@always
def stays_shut(house: House, door: Door) -> Claims:
    yield claim(not house.is_open[door], "it is shut")

@always
def has_doors(house: House) -> Claims:
    yield claim(len(house.is_open) == 2, "there are two doors")

house = House(is_open=Map({Door("front"): False, Door("back"): False}))
mixed = System(house, components=[people], properties=[stays_shut, has_doors])
plain = System(house, components=[people], properties=[has_doors])
"""


@pytest.mark.usefixtures("here")
def test_a_property_has_one_answer(command: Callable[..., Any]) -> None:
    """A property that holds for only some objects is REFUTED, and a column without any text is left out."""
    Path("doors.py").write_text(DOORS)
    command("check", "doors.py:mixed", "--html", "mixed.html")
    command("check", "doors.py:plain", "--html", "plain.html")
    command("check", "doors.py:mixed", "--accept", "is_open/front:stays-shut", "--html", "accepted.html")
    mixed, plain, accepted = map(data_of, ("mixed.html", "plain.html", "accepted.html"))

    assert (mixed["headline"], mixed["grade"]) == ("FAILED: stays-shut is REFUTED.", "bad")
    assert texts(mixed)[1:] == [["REFUTED", "stays-shut", "is_open/front"], ["PROVED", "has-doors", ""]]
    assert texts(plain) == [["Answer", "Property"], ["PROVED", "has-doors"]]
    assert [heading for heading, _ in plain["passages"]] == ["Scope", "Searched", "Based on"]
    assert (accepted["headline"], accepted["cards"]) == ("PASSED: every finding is accepted or known.", [])
    assert texts(accepted)[1][0] == "REFUTED, accepted"
    assert accepted["table"]["rows"][0][0]["story"] == 0


@pytest.mark.usefixtures("here")
def test_a_random_search_claims_no_proof(command: Callable[..., Any]) -> None:
    """The page of a specification has the sentence of the screen on what a random search has not refuted."""
    Path("doors.py").write_text(DOORS)
    ran = command("explore", "doors.py:plain", "--examples=5", "--database=none", "--cores=1", "--html=out.html")
    page = data_of("out.html")

    assert page["subtitle"].endswith("This is not a proof.")
    assert page["subtitle"] in ran.screen
    assert texts(page)[1:] == [["none found", "has-doors"]]


def test_the_legend_explains_the_words_of_the_table(web: Path, command: Callable[..., Any]) -> None:
    """The row of a Job and a simulated cell are explained, and a plain proof needs no such lines."""
    words = ("prove", "web.yaml", "--cores=1", "--html=out.html", "--event=container-crash")
    command(*words)
    assert len(data_of("out.html")["table"]["legend"]) == 1

    web.write_text(builder.as_text(builder.workload(replicas=2), builder.job("once")))
    nodes = (builder.node(f"n{n}", {"topology.kubernetes.io/zone": f"z{n}"}) for n in range(2))
    Path("nodes.yaml").write_text(builder.as_text(*nodes))
    ran = command(*words, "--event=zone-lost", "--nodes=nodes.yaml")
    page = data_of("out.html")

    assert_same_conclusion(ran.out, page)
    assert texts(page)[1:] == [["Deployment/web", "PROVED", "simulated"], ["Job/once", "-", "-"]]
    assert [each.partition(":")[0] for each in page["table"]["legend"][1:]] == ['"simulated"', '"-"']
    assert "But" not in dict(page["facts"])


def test_all_answers_of_a_drill_have_their_own_cell(web: Path, command: Callable[..., Any]) -> None:
    """Equal Services and events are not merged, and the price of a fix is a sentence outside its code."""
    cache = {"volumes": [{"name": "cache", "emptyDir": {}}]}
    web.write_text(
        builder.as_text(
            *(
                e
                for name in "abc"
                for e in (
                    builder.workload(name, {"volumeMounts": [{"name": "cache", "mountPath": "/cache"}]}, pod=cache),
                    builder.service(name),
                )
            )
        )
    )
    command("drill", "-f", "web.yaml", "--event=worker-lost", "--event=worker-lost-after-drain", "--html=out.html")
    page = data_of("out.html")

    assert texts(page)[0][2:] == ["worker-lost", "worker-lost-after-drain"]
    assert [page["stories"][row[2]["story"]]["title"].split()[0] for row in page["table"]["rows"]] == ["a", "b", "c"]
    assert page["subtitle"].startswith("There are also findings for b and c.")
    further = page["cards"][0]["code"][-1]
    assert ("emptyDir" in further["text"], "emptyDir" in further["after"][-1]) == (False, True)
