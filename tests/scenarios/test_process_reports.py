"""Reports explain the exceptions and deadlocks of processes, and draw each process in a lane."""

from pathlib import Path
from typing import Any, Literal

import attrs
import pytest
from support.systems.processes import FIRST_LINE, module_with

from clusterproof import Claims, Component, SpecError, System, always, choose, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.cli import main
from clusterproof.checker.explore import explore_system
from clusterproof.checker.render.drawing.shapes import Label
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.text import trace_text
from clusterproof.checker.results.verdict import Verdict
from clusterproof.networks import Fifo, Network

RACE = """\
while True:
    await label('read')
    seen: int = s.x
    await label('write')
    s.log = choose([7])
    assert seen == s.x, 'alone'
    s.x = (seen + 1) % 5"""
SYSTEM = "system = System(World(), components=[process(ids=[0, 1])(p)], properties=[anything], deadlock='forbidden')"


def two_of(folder: Path, body: str) -> Any:
    """Return a module whose `system` has two processes with this body."""
    return module_with(folder, body, "s: World, me: int", SYSTEM)


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["reference", "learned", "explore"])
def test_a_failed_assert_has_one_short_trace(tmp_path: Path, engine: str) -> None:
    """It is named by its line, and has the values that no state shows."""
    module = two_of(tmp_path, RACE)
    system = module.system
    result = explore_system(system, seed=1) if engine == "explore" else check_system(system, engine=engine)

    (trace,) = result.traces
    assert (result.verdict, len(trace.steps)) == (Verdict.ERROR, 3)
    assert trace.property_name == f"{module.__name__}.py:{FIRST_LINE + 5}"
    assert trace.says.endswith("write() -> 7 raised AssertionError: alone")
    assert trace.why.happened[2:] == ("with seen = 0", "the step had assigned log = 7")


def test_the_exception_of_a_property_has_its_trace(tmp_path: Path) -> None:
    """The trace begins in the initial state that leads to it."""
    module = two_of(tmp_path, "await label('a')\ns.x += 1")

    @always
    def divides(s: Any) -> Claims:
        yield claim(1 / (s.x - 6) != 0, "it can divide")

    system = attrs.evolve(module.system, initial=[module.World(), module.World(x=5)], properties=[divides])
    (trace,) = check_system(system, audit=False).traces

    assert [each["x"] for each in trace.states] == [5, 6]


@pytest.mark.slow
def test_the_trace_of_an_exception_is_written_and_replays(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The exit code is that of an ERROR, and the first line names the assertion."""
    target = f"{two_of(tmp_path, RACE).__file__}:system"

    assert main(["check", target, "--out", str(tmp_path / "out"), "--html", str(tmp_path / "page.html")]) == 4
    assert capsys.readouterr().out.splitlines()[0].endswith(f".py:{FIRST_LINE + 5}")
    (written,) = (tmp_path / "out").glob("*.json")
    assert written.with_suffix(".dot").exists()
    assert main(["replay", str(written), "--target", target]) == 0
    assert "the exception is raised again" in capsys.readouterr().out


def test_a_deadlock_says_where_each_process_waits(tmp_path: Path) -> None:
    """A condition of several lines is shown whole, and busy waiting has the line of its label."""
    module = two_of(tmp_path, "while True:\n await label('a')\n require(\n  me == 1\n )")

    (trace,) = check_system(module.system, audit=False).traces

    assert trace.why.notes == (
        f"p[0] waits at {module.__name__}.py:{FIRST_LINE + 2}: require(me == 1)",
        f"p[1] waits at {module.__name__}.py:{FIRST_LINE + 1}: its step changes nothing",
    )


@state
class Desk:
    """A desk that takes two questions."""

    asked: Literal[0, 1, 2] = 0
    is_open: bool = False


def test_a_deadlock_names_only_the_budget_that_causes_it() -> None:
    """A spent action that is disabled anyway is not named, and the step beyond the budget leaves no warning."""
    desk = Component("desk")

    @desk.action
    def open_up(s: Desk) -> None:
        require(not s.is_open)
        s.is_open = True

    @desk.action
    def ask(s: Desk) -> None:
        s.asked += 1

    system = System(Desk(), components=[desk], deadlock="forbidden", budgets={open_up: 1, ask: 2})

    result = check_system(system, audit=False)

    assert result.traces[0].why.notes == ("desk.ask would be possible, but it may happen at most 2 times",)
    assert not result.warnings


def test_each_process_has_a_lane(tmp_path: Path) -> None:
    """A step stands in its lane, with the changes of the shared fields and of its own variables."""
    layout = trace_layout(check_system(two_of(tmp_path, RACE).system).traces[0])
    labels = [each for each in layout.shapes if isinstance(each, Label)]
    left = {each.text: each.x for each in labels}
    first, second = (each.x for each in labels if each.text.endswith("now seen = 0"))

    assert left["p[0]"] < first < left["p[1]"] < second < left["x"]
    assert left["7"] == left["log"]


@state
class Note:
    """A message."""

    sender: int
    to: int
    text: str


@state
class Post:
    """The messages, and the last text that has arrived."""

    sent: Fifo[Note] = frozenset()
    last: str = ""


NETWORK, EMPTY = Network("sent", "fifo"), Post()


def start() -> Post:
    """Send two notes, in a constant."""
    NETWORK.send(EMPTY, Note(sender=0, to=1, text=choose("ab")), Note(sender=0, to=1, text="z"))
    return EMPTY


def test_the_function_for_initial_states_may_send() -> None:
    """Each choice has its own messages, and the constant stays as it was."""
    states = System(start).initial_states

    assert [[note.text for note in NETWORK.waiting(each)] for each in states] == [["a", "z"], ["b", "z"]]
    assert not EMPTY.sent


def test_a_message_stands_once_in_a_step() -> None:
    """The step names the received note, and its changes name the new one, without the rest of their queue."""
    reader = Component("reader")

    @reader.action
    def read(s: Post) -> None:
        s.last = NETWORK.receive(s, 1, Note).text
        NETWORK.send(s, Note(sender=0, to=1, text="new"))

    @always
    def unread(s: Post) -> Claims:
        yield claim(not s.last, "nothing has arrived")

    system = System(start, components=[reader, NETWORK], properties=[unread])
    (trace,) = check_system(system, stop_at_first=True).traces
    text = trace_text(attrs.evolve(trace, initial=(), final=()), "")

    assert [text.count(each) for each in ("'a'", "'z'", "'new'")] == [1, 0, 1]


@pytest.mark.parametrize(("runs_when", "states"), [(lambda s: not s.last, 3), (lambda _, me: me, 2)])
def test_runs_when_may_take_the_id(runs_when: Any, states: int) -> None:
    """It gets the id only if it has a parameter for it, and is refused with its line if it has too many."""
    writers = Component("writers", each=bool, runs_when=runs_when)

    @writers.action
    def write(s: Post, me: bool) -> None:
        s.last = str(me)

    assert check_system(System(Post(), components=[writers])).states == states
    with pytest.raises(SpecError, match=r"test_process_reports\.py:\d+"):
        Component("one", runs_when=lambda _, me: me)


def test_a_trace_leaves_out_iterators_and_variables_that_go_out_of_scope(tmp_path: Path) -> None:
    """A variable that is still in scope is shown when it becomes None."""
    body = """\
for _ in range(2):
    await label('turn')
seen: int | None = 1
last: int = 2
await label('forget')
seen = None if last else seen
await label('end')
assert seen"""
    module = module_with(tmp_path, body, "s: World, me: int", SYSTEM.replace("[0, 1]", "[0]"))
    (trace,) = check_system(module.system, engine="reference").traces
    changes = [(each.path, each.before, each.after) for step in trace.steps for each in step.changes]

    assert [each for each in changes if each[0] != ".at"] == [
        (".last", "", "2"),
        (".seen", "", "1"),
        (".seen", "1", ""),
    ]
    assert "1 -> None" in trace_text(trace, "", 120)
