"""`clusterproof explorer`: faults that last, time that passes meanwhile, and the traces of such runs."""

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes import builder

from clusterproof.checker.cli.arguments import parse
from clusterproof.checker.cli.explorer.running import Runner
from clusterproof.checker.cli.explorer.session import Session
from clusterproof.checker.cli.explorer.start import start_of
from clusterproof.checker.k8s.events.catalogue import CHECKED_EVENTS, EVENTS_OF_ALL
from clusterproof.models.kubernetes.components.faults import FAULTS

Command = Callable[..., Any]

PUMP = """
from clusterproof import Claims, Component, System, Timer, always, claim, require, state, unbounded, weak


@state
class Plant:
    runs: bool = True
    alarm: Timer = Timer()
    rang: bool = False
    logged: bool = False


pump = Component("pump", fair=weak)


@pump.fault
def stall(s: Plant) -> None:
    require(s.runs)
    s.runs, s.alarm = False, Timer(90)


@pump.action(urgent=False)
def restart(s: Plant) -> None:
    require(not s.runs)
    s.runs, s.alarm = True, Timer()


@pump.action(urgent=False)
def log(s: Plant) -> None:
    require(not s.runs)
    s.logged = True


@pump.action
def ring(s: Plant) -> None:
    require(s.alarm.due())
    s.rang, s.alarm = True, Timer()


@always
def quiet(s: Plant) -> Claims:
    yield claim(not s.rang, "the alarm has not rung")


system = System(Plant(), components=[pump], properties=[quiet], budgets={stall: unbounded})
"""

LOCKS = """
from clusterproof import Claims, System, always, claim, label, process, require, state


@state
class Locks:
    held: frozenset[str] = frozenset()


@process(ids=["ab", "ORDER"])
async def thread(s: Locks, names: str) -> None:
    await label("first")
    require(names[0] not in s.held)
    s.held |= {names[0]}
    await label("second")
    require(names[1] not in s.held)
    s.held -= {names[0]}


@always
def few(s: Locks) -> Claims:
    yield claim(len(s.held) <= 2, "two locks are held at most")


system = System(Locks(), components=[thread], properties=[few])
"""


class User:
    """Does what the buttons of the page do."""

    def __init__(self, *words: str) -> None:
        options = parse(["explorer", *words])
        options.began = 0.0
        start = start_of(options)
        self.session = Session(subject=start.subject, directory=Path("traces"))
        self.choices = start.choices(self.session.visits)

    @property
    def view(self) -> dict[str, Any]:
        """What the page shows after the last step."""
        return self.session.view(self.choices)

    def take(self, action: str, *arguments: str) -> User:
        """Take the first possible step of an action with these arguments."""
        steps = (each for each in self.view["steps"] if each["action"] == action)
        self.choices += (next(each["number"] for each in steps if {*arguments} <= {*each["arguments"]}),)
        return self

    def let(self, seconds: int = 0) -> str:
        """Let some seconds pass, or without any let the system run, and return the note."""
        runner = Runner(self.session.visits, self.choices)
        note = runner.wait(seconds) if seconds else runner.run("rest")
        self.choices = runner.choices
        return note

    def story(self) -> list[tuple[int, str]]:
        """Return the time and the text of each step."""
        return [(each["seconds"], each["text"]) for each in self.view["frames"][1:]]

    def repairs(self) -> list[str]:
        """Return the actions of the offered repairs."""
        return [each["action"] for each in self.view["steps"] if each["kind"] == "repair"]

    def service(self) -> tuple[str, str]:
        """Return the real state of the only Service, and what kubectl says."""
        states = (one for each in self.view["frames"] for key, one in each["state"].items() if "Services/" in key)
        *_, last = states
        return last["really"], last["reported"]

    def save(self) -> list[dict[str, str]]:
        """Save the run, and return what the page says about each trace."""
        return self.session.save(self.choices)


@pytest.fixture
def pump(here: Path) -> User:
    """Explore a specification whose pump has just stalled."""
    (here / "pump.py").write_text(PUMP)
    return User("pump.py:system").take("stall")


def used(command: Command, line: str) -> Any:
    """Run a command that the page shows, and require that it succeeds."""
    done = command(*line.split()[1:])
    assert done.code == 0, done.err
    return done


# ---------------------------------------------------------------- events


def disruptions(*words: str) -> set[str]:
    """Return the faults and commands that the first page offers, with the workloads of rollouts."""
    steps = (each for each in User(*words).view["steps"] if each["kind"] in ("fault", "user"))
    return {" ".join([e["action"], *e["arguments"]]) if e["action"] == "rollout" else e["action"] for e in steps}


@pytest.mark.slow
def test_every_event_of_prove_is_offered(here: Path) -> None:
    """Each start of the catalogue is a choice, and the option or a check file selects among them."""
    (here / "two.yaml").write_text(builder.as_text(builder.workload("web"), builder.workload("api")))
    (here / "clusterproof.yaml").write_text("manifests: [two.yaml]\nevents: [rollout]")
    rollouts = {"rollout web", "rollout api"}
    starts = {start for name in EVENTS_OF_ALL for start in CHECKED_EVENTS[name].starts}

    assert disruptions("-f", "two.yaml") == starts - {"rollout"} | rollouts
    assert disruptions("clusterproof.yaml") == rollouts
    assert disruptions("-f", "two.yaml", "--event=drain", "--fault=partition-node") == {"drain", "partition-node"}
    assert disruptions("-f", "two.yaml", "--event=zone-lost", "--zones=3") == {"crash-zone"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "error"),
    [
        (("hello-server", "--event=nonsense"), "there is no event 'nonsense'"),
        (("hello-server", "--event=zone-lost"), "zone-lost needs workers in several zones"),
        (("philosophers", "--event=rollout"), "only a cluster has events"),
    ],
)
def test_an_event_that_cannot_happen_is_refused(words: tuple[str, ...], error: str, command: Command) -> None:
    """The command says why in one line, and serves no page without choices."""
    done = command("explorer", *words)

    assert (done.code, error in done.err) == (2, True)


@pytest.mark.slow
@pytest.mark.usefixtures("here")
def test_a_drained_worker_waits_for_the_user() -> None:
    """It stays cordoned, and a new pod that has the name of an evicted one says so."""
    user = User("hello-server").take("drain", "multinode-nodeport-worker")
    user.let()

    pods = (pod for each in user.view["frames"] for one in each["state"].values() for pod in one.get("pods", ()))
    assert {pod["name"] for pod in pods if "note" in pod} == {"hello-server-a", "hello-server-b"}
    assert user.repairs() == ["return_node"]


# ---------------------------------------------------------------- faults and time


@pytest.mark.slow
@pytest.mark.usefixtures("here")
def test_a_cluster_runs_without_its_control_plane(command: Command) -> None:
    """The Service answers and the kubelet restarts a container until the user starts the control plane again."""
    user = User("hello-server").take("stop-control-plane")
    assert user.let() == "Nothing happens by itself here. A fault lasts until you repair it."
    assert user.let(600) == ""
    assert user.story() == [(0, "stop-control-plane"), (600, "600s pass")]
    assert user.service() == ("every request is answered", "no answer")

    user.take("crash-container", "hello-server-a").let()
    assert (600, "restart_container(hello-server-a)") in user.story()
    assert (user.service(), user.repairs()) == (("every request is answered", "no answer"), ["start_control_plane"])

    user.take("start_control_plane").let()
    assert (user.service(), user.repairs()) == (("every request is answered", "3 ready endpoints"), [])

    (saved,) = user.save()
    assert "+600s    FAULT crash-container(hello-server-a)" in used(command, saved["replay"]).out
    assert User(saved["path"]).story() == user.story()


@pytest.mark.slow
@pytest.mark.parametrize("fault", [each for each in FAULTS if each.repair], ids=lambda each: each.name)
def test_every_fault_with_a_repair_lasts(fault: Any, here: Path) -> None:
    """The repair that the model declares for a fault is the only one offered, and it never happens by itself."""
    (here / "web.yaml").write_text(builder.app("web"))
    user = User("-f", "web.yaml", "--workers", "2", "--fault", f"{fault.name}=1").take(fault.name)
    assert user.repairs() == [fault.repair.name]

    user.let(7)
    assert (user.story()[-1][0], user.repairs()) == (7, [fault.repair.name])
    assert user.take(fault.repair.name).repairs() == []


@pytest.mark.slow
@pytest.mark.usefixtures("here")
def test_each_node_has_its_faults_and_repairs() -> None:
    """A step without arguments is about the node whose machine it changes."""
    user, node = User("hello-server"), "multinode-nodeport-control-plane"

    assert [each["action"] for each in user.view["steps"] if node in each["about"]] == ["stop-control-plane"]
    user.take("stop-control-plane")
    assert [each["action"] for each in user.view["steps"] if node in each["about"]] == ["start_control_plane"]


@pytest.mark.slow
@pytest.mark.usefixtures("here")
def test_repeating_a_fault_is_no_failure_to_recover() -> None:
    """A cluster that is back in an earlier state after a fault and its recovery has broken no liveness property."""
    user = User("hello-server", "--property", "replicas-converge")
    for _ in range(7):  # the model counts six restarts
        user.take("crash-container", "hello-server-a").let()

    rows = [each.row for each in user.session.visits.along(user.choices)]
    assert rows[-1] in rows[:-1]
    assert [each["state"] for each in user.view["properties"]] == ["true now"]


def test_a_fault_of_a_specification_lasts(pump: User) -> None:
    """Of the steps that a fault makes possible, only the one that undoes it waits for the user."""
    assert pump.repairs() == ["restart"]
    pump.let()

    assert pump.story() == [(0, "stall"), (0, "log"), (90, "90s pass"), (90, "ring")]
    assert pump.repairs() == ["restart"]


def test_exactly_the_wanted_time_passes(pump: User, command: Command) -> None:
    """A wait may end between two timers or after the last one, and its trace can be replayed and pinned."""
    pump.let(60)
    pump.let(60)
    assert pump.story()[2:] == [(60, "60s pass"), (90, "30s pass"), (90, "ring"), (120, "30s pass")]

    saved, whole = pump.save()
    assert "+90s" in used(command, saved["replay"]).out
    used(command, saved["pin"])
    assert used(command, whole["replay"]).out.startswith("RUN that breaks quiet")
    assert "pin the trace of a counterexample" in command("pin", whole["path"], "tests", "--target", "pump.py").err


def numbered_in(text: str) -> list[tuple[int, str]]:
    """Return the number and the action of each step of the pump that `replay` has printed."""
    found = re.findall(r"(?m)^ +(\d+) +\+\d+s .*?\b(stall|log|ring|pass)\b", text)
    return [(int(number), action) for number, action in found]


def test_a_saved_run_has_the_numbers_of_the_page(pump: User, command: Command) -> None:
    """The waits have numbers in the list, in the sentence and in both files, also when a file is opened again."""
    pump.let(60)
    pump.let(60)
    listed = [(number, re.findall(r"\w+", text)[-1]) for number, (_, text) in enumerate(pump.story(), start=1)]
    saved, whole = pump.save()

    assert [(each["state"], each["at"]) for each in pump.view["properties"]] == [("broken", 5)]
    assert numbered_in(used(command, saved["replay"]).out) == listed[:5]
    assert numbered_in(used(command, whole["replay"]).out) == listed
    assert User(whole["path"], "--target", "pump.py").story() == pump.story()


def test_an_opened_trace_keeps_its_numbers(pump: User, command: Command) -> None:
    """The wait that a check shows only as a time gets no number, and a further one does."""
    command("check", "pump.py", "--out", "found")
    user = User("found/quiet.json", "--target", "pump.py")
    user.let(10)
    assert user.story() == [(0, "stall"), (90, "ring"), (90, "log"), (100, "10s pass")]
    assert user.view["properties"][0]["at"] == 2
    assert user.session.view(user.choices, 1)["so_far"] == user.choices[:2]

    *_, whole = user.save()
    assert numbered_in(used(command, whole["replay"]).out) == [(1, "stall"), (2, "ring"), (3, "log"), (4, "pass")]


def test_a_pause_skips_neither_a_timer_nor_an_urgent_step(pump: User) -> None:
    """An address whose pause is longer than a timer, or comes before an urgent step, leads nowhere."""
    visits = pump.session.visits
    assert len(visits.along((*pump.choices, -90))) == 3
    for pauses in ((-91,), (-90, -1)):
        with pytest.raises(ValueError, match="is not possible"):
            visits.along((*pump.choices, *pauses))


# ---------------------------------------------------------------- traces


@pytest.mark.usefixtures("bridge")
def test_each_broken_property_gets_a_trace(command: Command) -> None:
    """A safety and a liveness failure of one run can be replayed and pinned, and neither is called shortest."""
    user = User("bridge.py:system").take("enter", "c0").take("enter", "c1").take("leave", "c0")
    *saved, whole = user.save()

    assert whole["title"] == "RUN that breaks one-at-a-time, calm: 3 steps, no fault"
    titles = ["REFUTED calm: 1 step, no fault", "REFUTED one-at-a-time: 2 steps, no fault"]
    assert [each["title"] for each in saved] == titles
    for each in saved:
        told = used(command, each["replay"]).out
        assert ("the claim is broken again" in told, "shortest" in told) == (True, False)
        used(command, each["pin"])


@pytest.mark.usefixtures("in_empty_folder")
@pytest.mark.parametrize(("order", "title"), [("ba", "REFUTED no-deadlock"), ("cd", "RUN that breaks nothing")])
def test_processes_that_wait_for_each_other_get_a_trace(order: str, title: str, command: Command) -> None:
    """The default rule for deadlocks refutes a run as it refutes a check, and is listed only then."""
    Path(f"{order}.py").write_text(LOCKS.replace("ORDER", order))
    user = User(f"{order}.py:system").take("first", "ab").take("first", order)

    (saved,) = user.save()

    listed = [each["name"] for each in user.view["properties"]]
    assert ("no-deadlock" in listed) == (order == "ba")
    assert used(command, saved["replay"]).out.startswith(title)


@pytest.mark.usefixtures("bridge")
def test_one_run_has_one_file() -> None:
    """Saving a run again writes no file, and another run does not replace it."""
    user = User("bridge.py:good").take("enter", "c0")
    assert user.save() == user.save() == User("bridge.py:good").take("enter", "c0").save()
    user.take("enter", "c1").save()

    assert sorted(each.name for each in Path("traces").iterdir()) == ["run-2.json", "run.json"]


@pytest.mark.usefixtures("bridge")
@pytest.mark.parametrize(
    ("words", "title"),
    [
        (("bridge.py:system", "--property", "full"), "REACHED full"),
        (("bridge.py:broken",), "ERROR "),
        (("bridge.py:good",), "RUN that breaks nothing"),
    ],
)
def test_a_run_without_a_violation_says_what_it_is(words: tuple[str, ...], title: str, command: Command) -> None:
    """A witness, an exception and a harmless run replay as such, and are not offered for `pin`."""
    saved = User(*words).take("enter", "c0").take("enter", "c1").save()[0]

    assert used(command, saved["replay"]).out.startswith(title)
    assert "pin" not in saved


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
@pytest.mark.parametrize(
    ("source", "edit", "is_shortest"),
    [
        ("check", {}, True),
        ("check", {"states_seen": 0}, False),  # as the explorer of 0.10.0 wrote it
        ("check", {"run": {"written_by": "0.9.0"}}, False),
        ("explore", {}, False),
    ],
)
def test_only_a_search_finds_a_shortest_trace(source: str, edit: Any, is_shortest: bool, command: Command) -> None:
    """`replay` calls a trace shortest only if a breadth-first search of this version has found it."""
    command(source, "bridge.py:system", "--property", "one-at-a-time", "--out", "found")
    path = Path("found/one-at-a-time.json")
    data = json.loads(path.read_text())
    data["#meta"] |= {**edit, "run": {**data["#meta"]["run"], **edit.get("run", {})}}
    path.write_text(json.dumps(data))

    assert ("shortest" in used(command, f"clusterproof replay {path} --target bridge.py:system").out) is is_shortest
