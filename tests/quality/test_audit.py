"""With a fault planted in a reduction, a false property is PROVED, and the audit refutes it."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any, NewType

import attrs
import pytest
from support.kubernetes.clusters import deployment, quota, replica_set, service, small_system
from support.kubernetes.group_manifests import service as service_of
from support.kubernetes.group_manifests import workload

from clusterproof import (
    Claims,
    Component,
    Map,
    SetOf,
    System,
    Timer,
    always,
    choose,
    claim,
    eventually_always,
    require,
    state,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.cli import main
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.orbits import classes
from clusterproof.checker.search.engines.learned.orbits.symmetry_check import SymmetryCheck
from clusterproof.checker.search.engines.partial_order.proofs import Proofs
from clusterproof.checker.search.replay.replay import step_text
from clusterproof.checker.testing import replay
from clusterproof.equal_names import EqualIds
from clusterproof.models.kubernetes.setup.initial import deployed, groups
from clusterproof.models.kubernetes.setup.initial.races import Races
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.member_sets import MemberSet
from clusterproof.runtime.split_system import SplitSystem
from clusterproof.system import LastInProofs

pytestmark = pytest.mark.slow

Plant = Callable[[pytest.MonkeyPatch], System[Any]]
Lamp = NewType("Lamp", int)
LAMPS = [Lamp(n) for n in range(12)]


@state
class Room:
    """Lamps go on in any order, which makes the system large. `reported` follows them."""

    on: SetOf[Lamp] = SetOf(LAMPS)
    reported: int = 0
    closed: bool = False
    flicker: bool = False
    night: Timer = Timer(5)


room = Component("room", fair=weak)


@room.action(writes=("on",))
def switch_on(s: Room, lamp: Lamp) -> None:
    s.on.add(lamp)


@room.action(writes=("reported",), recomputes=True)
def report(s: Room) -> None:
    s.reported = len(s.on)


@room.action(writes=("closed",))
def close(s: Room) -> None:
    require(len(s.on) > 8)
    s.closed = True


@always
def never_reports_ten(s: Room) -> Claims:
    yield claim(s.reported != 10, "no report says 10")


@always
def closes_in_the_end(s: Room) -> Claims:
    yield claim(not s.closed or s.on.is_full(), "the room closes after all lamps are on")


def partial_order(patch: pytest.MonkeyPatch) -> System[Any]:
    """No property is thought to notice when reports are written."""
    patch.setattr(Proofs, "_is_unaffected", lambda *_: True)
    return System(Room(), components=[room], properties=[never_reports_ten])


def stale_reports(patch: pytest.MonkeyPatch) -> System[Any]:
    """An action that never rests after one stale report is trusted like a built-in one."""
    patch.setattr("clusterproof.checker.search.engines.partial_order.proofs.is_built_in", lambda _: True)
    staff, display = Component("staff", fair=weak, runs_when=lambda s: not s.closed), Component("display", fair=weak)
    staff.action(writes=("reported",), recomputes=True)(report.function)

    @display.action(writes=("flicker",), recomputes=True)
    def show(s: Room) -> None:
        s.flicker = s.reported == 9 and choose([False, True])

    @eventually_always
    def night_falls(s: Room) -> Claims:
        yield claim(s.night.due(), "time has passed")

    return System(Room(), components=[room, staff, display], properties=[night_falls], budgets={report: 0})


def late_termination(_: pytest.MonkeyPatch) -> System[Any]:
    """An action acts last although the property notices it."""
    promise = LastInProofs(actions=(close,))
    return System(Room(), components=[room], properties=[closes_in_the_end], last_in_proofs=promise)


Runner = NewType("Runner", str)
FIRST, SECOND = Runner("first"), Runner("second")


@state
class Race:
    """The second runner can win, and the first one cannot."""

    laps: Map[Runner, int] = Map({FIRST: 0, SECOND: 0})
    won: bool = False


race = Component("race", fair=weak)


@race.action
def run(s: Race, runner: Runner) -> None:
    require(s.laps[runner] < 20)
    s.laps[runner] += 1


@race.action
def win(s: Race) -> None:
    first, second = s.laps.values()
    require(second > first)
    s.won = True


@eventually_always
def nobody_wins(s: Race) -> Claims:
    yield claim(not s.won, "nobody has won")


def _unwatched(patch: pytest.MonkeyPatch, **ids: Any) -> System[Any]:
    patch.setattr(classes, "_is_usable", lambda *_: True)
    patch.setattr(classes, "_telling_apart", lambda *_: "")
    patch.setattr(SymmetryCheck, "check", lambda *_: ())
    return System(Race(), components=[race], properties=[nobody_wins], **ids)


def symmetry(patch: pytest.MonkeyPatch) -> System[Any]:
    """Actions are not tried under other names."""
    return _unwatched(patch, alike={Runner: [(FIRST, SECOND)]})


def model_symmetry(patch: pytest.MonkeyPatch) -> System[Any]:
    """A built-in action tells ids apart that its model calls equal."""
    patch.setattr("clusterproof.equal_names.is_built_in", lambda _: True)
    return System(Race(), components=[race], properties=[nobody_wins], alike={Runner: [EqualIds((FIRST, SECOND))]})


def declared_symmetry(patch: pytest.MonkeyPatch) -> System[Any]:
    """A false promise goes unnoticed."""
    patch.setattr("clusterproof.checker.check.run.check_symmetry", lambda *_, **__: None)
    return _unwatched(patch, symmetric=[Runner])


@state
class Post:
    """Some letters were sent."""

    sent: frozenset[int] = frozenset()


post = Component("post")


@post.action
def send(s: Post) -> None:
    s.sent |= {choose(range(10))}


@always
def one_is_missing(s: Post) -> Claims:
    yield claim(len(s.sent) < 10, "some letter was not sent")


def set_splitting(patch: pytest.MonkeyPatch) -> System[Any]:
    """A split set counts one member too few, and no property is compared with the original one."""
    patch.setattr(SplitSystem, "judge", Compiled.judge)
    patch.setattr(MemberSet, "__len__", lambda self: max(sum(1 for _ in self) - 1, 0))
    return System(Post(), components=[post], properties=[one_is_missing])


def deployment_order(patch: pytest.MonkeyPatch) -> System[Any]:
    """Two workloads race for a quota, and the first one always wins."""
    patch.setattr(Races, "widen", lambda *_: False)
    return small_system(quota("pods: '1'"), deployment(), replica_set(), properties=["replicas-converge"])


def placement_symmetry(patch: pytest.MonkeyPatch) -> System[Any]:
    """The worker that is drained counts as equal to the others, so the only pod never begins on it."""
    workers = tuple(NodeId(f"kind-worker{n}") for n in ("", 2, 3, 4))
    patch.setattr(deployed, "reducible_node_classes", lambda _: [workers])
    options: dict[str, Any] = {"actions": {"drain": 1}, "drains": workers[3:], "startup_seconds": 10}
    system = small_system(deployment(), service(), workers=4, mapped=False, properties=["service-available"], **options)
    return attrs.evolve(system, exchanged={NodeId: [workers]})


@state
class Shortcut:
    is_reduced: bool = False
    rang: bool = False
    is_polished: bool = False


bell = Component("bell")


@bell.action
def ring(s: Shortcut) -> None:
    require(not s.is_reduced)
    s.rang = True


@bell.action
def polish(s: Shortcut) -> None:
    s.is_polished = True


@always
def is_quiet(s: Shortcut) -> Claims:
    yield claim(not s.rang, "the bell never rings")


def postponed_steps(_patch: pytest.MonkeyPatch) -> System[Any]:
    """A system's own reduction leaves out a step that a property can see."""
    return System(Shortcut(), components=[bell], properties=[is_quiet], stepwise=True, reduction_switch="is_reduced")


LEARNED = {"engine": "learned", "symmetry": True}
PLANTED: dict[Reduction, tuple[Plant, dict[str, Any]]] = {
    Reduction.PARTIAL_ORDER: (partial_order, {}),
    Reduction.STALE_REPORTS: (stale_reports, {}),
    Reduction.LATE_TERMINATION: (late_termination, {}),
    Reduction.POSTPONED_STEPS: (postponed_steps, {}),
    Reduction.SYMMETRY: (symmetry, LEARNED),
    Reduction.MODEL_SYMMETRY: (model_symmetry, LEARNED),
    Reduction.DECLARED_SYMMETRY: (declared_symmetry, LEARNED),
    Reduction.SET_SPLITTING: (set_splitting, LEARNED),
    Reduction.DEPLOYMENT_ORDER: (deployment_order, {}),
    Reduction.PLACEMENT_SYMMETRY: (placement_symmetry, {}),
}


@pytest.mark.parametrize("reduction", PLANTED, ids=lambda reduction: reduction.title)
def test_a_planted_fault_is_found(reduction: Reduction, monkeypatch: pytest.MonkeyPatch) -> None:
    """The wrong proof names the reduction, and the audit replaces it with a trace that replays."""
    plant, options = PLANTED[reduction]
    system = plant(monkeypatch)
    unaudited, result = check_system(system, audit=False, **options), check_system(system, **options)

    proved = {(one.name, one.object_name): one for one in unaudited.properties if one.verdict is Verdict.PROVED}
    (found,) = (one for one in result.properties if "report it as a bug" in one.reason)
    assert found.verdict is Verdict.ERROR
    assert reduction in proved[found.name, found.object_name].rests_on
    assert not any(one.verdict is Verdict.PROVED for one in result.properties)
    trace = found.traces[0].run
    steps = [step_text(*step) for step in trace["steps"]]
    assert len(replay(system, steps, start=trace["initial"], start_seed=trace.get("start_seed"))) == len(steps) + 1


def test_groups_that_influence_each_other_are_found(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """Two workloads that do not fit on one node are checked separately, and the audit of both gives a usable trace."""
    monkeypatch.setattr(groups, "shares_of_each_node", lambda *_: {})
    monkeypatch.chdir(tmp_path)
    Path("app.yaml").write_text("---".join(f"{workload(name, cpu='3')}---{service_of(name)}" for name in "ab"))
    words = "-f", "app.yaml", "--workers", "1", "--set", "node_cpu=4", "--property", "replicas-converge", "--cores", "1"
    files = "--json", "run.json", "--out", "traces", "--html", "run.html"

    assert main(["check", *words, "--try-fixes=off", *files]) == 4
    assert "Please report this as a bug" in " ".join(capsys.readouterr().out.split())
    assert json.loads(Path("run.json").read_text())["audit"]["failed"]
    traces = map(str, sorted(Path("traces").glob("replicas-converge*.json")))
    trace = next(each for each in traces if "report it as a bug" in Path(each).read_text())
    assert main(["replay", trace]) == main(["pin", trace, "pins"]) == 0
    assert main(["kubectl", f"{trace}@0", "get", "pods"]) == 0
    assert "Pending" in capsys.readouterr().out
