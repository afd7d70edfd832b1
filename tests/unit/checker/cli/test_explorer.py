"""`clusterproof explorer`: choosing steps in the browser, tested through the server of its page."""

import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.client import HTTPConnection
from pathlib import Path
from threading import Thread
from typing import Any

import pytest
from support.kubernetes import builder

from clusterproof.checker import work_clock
from clusterproof.checker.cli.arguments import parse
from clusterproof.checker.cli.explorer.command import TOKEN, Explorer
from clusterproof.checker.cli.explorer.session import Session
from clusterproof.checker.cli.explorer.start import start_of
from clusterproof.checker.cli.local_server import HOST

CLUSTER = builder.app("web", builder.NO_PROBE)
COUNTER = """
from limit import MOST
from clusterproof import Claims, Component, System, always, claim, state

@state
class Counter:
    n: int = 0

clerk = Component("clerk")

@clerk.action
def add(s: Counter) -> None:
    s.n += 1

@always
def small(s: Counter) -> Claims:
    yield claim(s.n <= MOST, "the number is small")

system = System(Counter(), components=[clerk], properties=[small])
"""


class Page:
    """Sends the same requests as the page in the browser."""

    def __init__(self, server: Explorer) -> None:
        self.server = server
        found = re.search(r'id="data">(.*?)</script>', self.get("/")[1])
        assert found
        self.token = json.loads(found[1])["token"]

    def get(self, path: str, host: str = "") -> tuple[int, str]:
        """Get a page, and return the status and the text."""
        return self._request("GET", path, None, {"Host": host} if host else {})

    def ask(self, path: str, **asked: Any) -> Any:
        """Send a request, and return the answer with its status."""
        status, text = self._request("POST", path, json.dumps(asked), {TOKEN: self.token})
        return {"status": status, **json.loads(text)}

    def _request(self, method: str, path: str, body: str | None, headers: dict[str, str]) -> tuple[int, str]:
        connection = HTTPConnection(HOST, self.server.server_port, timeout=30)
        try:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()


@contextmanager
def page(*words: str) -> Iterator[Page]:
    """Serve a system on a free port of this machine while the test runs."""
    options = parse(["explorer", *words])
    options.began = work_clock.now()
    session = Session(subject=start_of(options).subject, directory=Path("traces"))
    with Explorer(session=session, command="", port=0) as server:
        thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        try:
            yield Page(server)
        finally:
            server.shutdown()
            thread.join()


@pytest.fixture
def cluster(here: Path) -> Iterator[Page]:
    """Serve a cluster of two workers."""
    (here / "web.yaml").write_text(CLUSTER)
    with page("-f", "web.yaml", "--workers", "2") as served:
        yield served


@pytest.fixture
def cars(bridge: Path) -> Iterator[Page]:
    """Serve a specification that is not a cluster."""
    with page(f"{bridge.name}:system") as served:
        yield served


def chosen(view: Any, action: str, argument: str) -> int:
    """Return the number of a possible step."""
    return next(s["number"] for s in view["steps"] if s["action"] == action and argument in s["arguments"])


@pytest.mark.slow
def test_what_if_this_worker_fails_now(cluster: Page, command: Callable[..., Any]) -> None:
    """A user can crash a worker, let the cluster run, and save the violated property for replay and pin."""
    start = cluster.ask("/view", choices=[0], at=0)
    worker = next(key.removeprefix("Nodes/") for key, thing in start["frames"][0]["state"].items() if thing.get("pods"))
    assert {one["state"] for one in start["properties"]} == {"holds", "true now"}

    lost = [0, chosen(start, "crash-node", worker)]
    view = cluster.ask("/view", choices=lost, at=1)
    assert view["frames"][1]["state"][f"Nodes/{worker}"]["pods"][0]["really"] == "dead"

    later = cluster.ask("/run", choices=lost, until="rest")
    assert later["frames"][-1]["seconds"] == 360
    assert [one["state"] for one in later["properties"] if one["name"] == "service-available"] == ["broken"]

    saved, _whole = cluster.ask("/save", choices=later["choices"])["traces"]
    assert "replayed: " in command(*saved["replay"].split()[1:]).out
    assert command(*saved["pin"].split()[1:]).code == 0
    assert "assert_fixed" in Path("tests/test_service_available_service_web.py").read_text()


@pytest.mark.slow
def test_an_exploration_goes_on_where_a_trace_ends(bridge: Path, command: Callable[..., Any]) -> None:
    """A trace opens with its steps already taken, and other steps can follow."""
    command("check", "bridge.py:system", "--property", "one-at-a-time", "--out", "found")
    words = ["explorer", "found/one-at-a-time.json", "--target", "bridge.py:system"]
    options = parse(words)
    options.began = 0.0
    begun = start_of(options)
    session = Session(subject=begun.subject, directory=bridge.parent)
    choices = begun.choices(session.visits)

    view = session.view(choices, 2)
    assert [frame["text"] for frame in view["frames"]] == ["start", "enter(c0)", "enter(c1)"]
    assert {step["action"] for step in view["steps"]} == {"leave", "collapse"}


@pytest.mark.slow
def test_a_trace_of_a_cluster_may_go_on_with_more_faults(here: Path, command: Callable[..., Any]) -> None:
    """In a trace of a cluster, more faults can follow than the check allowed."""
    (here / "web.yaml").write_text(CLUSTER)
    lost = ("--fault", "crash-node=1", "--property", "service-available", "--out", "found")
    command("check", "-f", "web.yaml", "--workers", "2", "--try-fixes=off", *lost)
    words = ["explorer", "found/service-available-Service-web.json@1", "--fault", "partition-node=1"]
    options = parse(words)
    options.began = 0.0
    begun = start_of(options)
    session = Session(subject=begun.subject, directory=here)
    choices = begun.choices(session.visits)

    view = session.view(choices, len(choices) - 1)
    assert "broken" in {one["state"] for one in view["properties"]}
    assert {"crash-node", "partition-node"} <= {step["action"] for step in view["steps"]}
    assert begun.command.split()[1:] == words


@pytest.mark.slow
def test_a_path_that_breaks_nothing_can_be_saved(cluster: Page, command: Callable[..., Any]) -> None:
    """A path without a violation can be saved and replayed, but not pinned."""
    (saved,) = cluster.ask("/save", choices=[0])["traces"]

    assert "pin" not in saved
    done = command(*saved["replay"].split()[1:])
    assert (done.code, done.out.splitlines()[-1]) == (0, "replayed: 0 steps repeated, 1 state compared")
    assert "breaks no property" in command("pin", saved["path"], "tests").err


def test_any_specification_can_be_explored(cars: Page) -> None:
    """Any specification can be explored: the page shows its fields, and the step at which a property was violated."""
    view = cars.ask("/view", choices=[0], at=0)
    choices = [0, chosen(view, "enter", "c0")]
    choices.append(chosen(cars.ask("/view", choices=choices, at=1), "enter", "c1"))
    view = cars.ask("/view", choices=choices, at=2)

    states = {one["name"]: (one["state"], one["at"]) for one in view["properties"]}
    assert states == {
        "one-at-a-time": ("broken", 2),
        "full": ("reached", 2),
        "calm": ("broken", 1),  # leaving has no fairness
        "cars-are-counted": ("holds", 0),
    }
    assert view["frames"][2]["state"] == {"crossing[c1]": True}
    before = cars.ask("/view", choices=choices, at=1)["properties"]
    assert {one["name"]: one["state"] for one in before}["one-at-a-time"] == "breaks later"


@pytest.mark.usefixtures("here")
@pytest.mark.parametrize(
    ("words", "file"),
    [
        (["counter.py"], "counter.py"),
        (["counter.py"], "limit.py"),
        pytest.param(["-f", "."], "web.yaml", marks=pytest.mark.slow),
        pytest.param(["clusterproof.yaml"], "clusterproof.yaml", marks=pytest.mark.slow),
    ],
)
def test_an_edit_is_noticed(words: list[str], file: str) -> None:
    """Nothing is shown or saved once a file of the system has changed, and a saved trace is no such change."""
    files = {"limit.py": "MOST = 1", "counter.py": COUNTER, "web.yaml": CLUSTER}
    for name, text in {file: "manifests: [web.yaml]", **files}.items():
        Path(name).write_text(text)
    with page(*words) as served:
        assert [served.ask(path, choices=[0])["status"] for path in ("/save", "/view")] == [200, 200]
        os.utime(file, (0, 0))

        errors = {served.ask(path, choices=[0])["error"] for path in ("/save", "/view")}
    assert errors == {f"{file} has changed: start clusterproof explorer again"}


def test_only_the_own_page_is_answered(cars: Page) -> None:
    """Requests with another host name, another path or a wrong token are refused."""
    assert cars.get("/", host="attacker.example")[0] == 403
    assert cars.get("/other")[0] == 404
    cars.token = "guessed"
    assert cars.ask("/view", choices=[0], at=0)["status"] == 403


@pytest.mark.parametrize(
    ("path", "asked", "error"),
    [
        ("/view", {"choices": [0, 99], "at": 0}, "step 1 of this address is not possible in this system"),
        ("/view", {"choices": [0, -60], "at": 0}, "step 1 of this address is not possible in this system"),
        ("/view", {"choices": [8], "at": 0}, "there is no start 9: the system has 1 start"),
        ("/view", {"choices": [-1], "at": 0}, "there is no start 0: the system has 1 start"),
        ("/wait", {"choices": [0], "seconds": 0}, "seconds should be a number from 1 to 86400"),
        ("/view", {"choices": [0], "at": 7}, "this address has no step 7"),
        ("/view", {"choices": [0], "at": None}, "the step after @ should be a number"),
        ("/view", {"choices": ["0"], "at": 0}, "the steps of an address should be whole numbers"),
        ("/view", {"choices": [], "at": 0}, "an address should have from 1 to 5000 numbers"),
        ("/run", {"choices": [0], "until": "ever"}, "until should be time or rest"),
        ("/other", {"choices": [0]}, "there is no such question"),
    ],
)
def test_wrong_questions_are_refused(cars: Page, path: str, asked: dict[str, Any], error: str) -> None:
    """An invalid request is refused in one line, and the server continues."""
    assert cars.ask(path, **asked) == {"status": 400, "error": error}
    assert cars.ask("/view", choices=[0], at=0)["status"] == 200


def test_the_command_serves_until_ctrl_c(here: Path) -> None:
    """The command prints its address, and Ctrl-C ends it without further output."""
    command = [sys.executable, "-m", "clusterproof", "explorer", "philosophers"]
    with subprocess.Popen(command, cwd=here, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as running:
        assert running.stdout is not None
        line = running.stdout.readline()
        running.send_signal(signal.SIGINT)
        out, err = running.communicate(timeout=30)

    assert re.fullmatch(r"philosophers: open http://127\.0\.0\.1:\d+/ in a browser; Ctrl-C ends it\n", line)
    assert (running.returncode, out, err) == (0, "", "")


def test_a_port_that_is_in_use(cars: Page, command: Callable[..., Any]) -> None:
    """A port that is in use, or is not a number, is refused in one line."""
    done = command("explorer", "philosophers", "--port", str(cars.server.server_port))

    assert (done.code, done.err.count("\n")) == (2, 1)
    assert "write another port, or 0 for any free one" in done.err
    assert "write a number up to 65535" in command("explorer", "philosophers", "--port", "web").err
