"""A check that has not tested a fault or a `given` does not pass, at any door."""

from functools import partial
from unittest.mock import Mock

import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import workload

from clusterproof import (
    Bounds,
    Claims,
    Component,
    SpecError,
    System,
    Whenever,
    always,
    choose,
    claim,
    evolve,
    label,
    leads_to,
    process,
    require,
    state,
    weak,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.networks import Bag, Network
from clusterproof.testing import (
    Cluster,
    PropertyFailed,
    SpecWarning,
    check,
    check_system,
    explore,
    explore_system,
    system_from,
    to_state_machine,
)


@state
class Note:
    """A message."""

    sender: int
    to: int


@state
class Store:
    """A store with one write."""

    written: bool = False
    durable: bool = False
    sent: Bag[Note] = frozenset()


@always
def is_in_order(s: Store) -> Claims:
    """This holds in all systems here."""
    yield claim(s.written or not s.durable, "only what is written is durable")


def response(*, is_tested: bool, **options):
    """Return a property whose `given` is true after the write, or never."""

    @leads_to(**options)
    def is_flushed(s: Store) -> Whenever:
        return Whenever(given=s.written and not s.durable if is_tested else s.durable and not s.written, then=s.durable)

    return is_flushed


def store(*properties, can_crash=True, crashes=1):
    """Return a store whose crash loses a write that is not durable yet."""
    disk = Component("disk", fair=weak)

    @disk.action
    def write(s: Store) -> None:
        s.written, s.durable = True, s.written

    @disk.action
    def never(s: Store) -> None:
        require(s.durable and not s.written)
        s.written = True

    @disk.fault
    def crash(s: Store) -> None:
        require(can_crash and not s.durable)
        s.written = False

    return System(Store(), components=[disk], properties=[is_in_order, *properties], budgets={crash: crashes})


def test_an_idle_fault_voids_the_proofs():
    """An idle action does not, and neither does a fault with the budget 0."""
    (idle,) = check_system(store(can_crash=False)).properties
    assert idle.verdict is Verdict.UNDETERMINED
    assert "The fault crash never changes the state" in idle.reason
    for healthy in (store(), store(can_crash=False, crashes=0)):
        result = check_system(healthy)
        assert (result.verdict, result.never_fired) == (Verdict.PROVED, ("disk.never",))


def test_an_idle_fault_of_a_network_fails_a_test():
    """The user has written its budget, but nothing is ever sent."""
    network, system = Network("sent", loses=True), store()
    budgets = {**system.budgets, network.lose: 1}
    with pytest.raises(PropertyFailed, match="The fault lose never changes the state"):
        check(evolve(system, components=[*system.components, network], budgets=budgets))


def test_a_given_that_is_never_true_is_undetermined():
    """The reason names the keyword that passes it, also if the property is named."""
    result = check_system(store(response(is_tested=False)))
    assert [each.verdict for each in result.properties] == [Verdict.PROVED, Verdict.UNDETERMINED]
    assert "@leads_to(allow_vacuous=True)" in result.properties[1].reason
    assert not any("was not checked" in each for each in result.warnings)
    assert check_system(store(response(is_tested=True))).exit_code() == 0
    assert (
        check_system(store(response(is_tested=False, allow_vacuous=True)), properties=["is-flushed"]).exit_code() == 0
    )


def test_a_budget_of_0_excuses_no_given():
    """The fault may have nothing to do with the property."""
    assert check_system(store(response(is_tested=False), crashes=0)).exit_code() == 3
    assert check_system(store(response(is_tested=True), crashes=0)).exit_code() == 0


@always
def is_silent(s: Store) -> Claims:
    """Its condition never holds."""
    if s.durable and not s.written:
        yield claim(not s.sent, "nothing is sent")


def handshake(*, begins):
    """Return a system whose fault always happens, and whose only action may never."""
    disk = Component("disk", fair=weak)

    @disk.action
    def write(s: Store) -> None:
        require(begins)
        s.written = True

    @disk.fault
    def shout(s: Store) -> None:
        s.sent = frozenset({(Note(sender=0, to=1), 1)})

    return System(Store(), components=[disk], properties=[is_in_order], budgets={shout: 1})


FEW_RUNS = {"examples": 3, "database": None}
DOORS = {
    "check": check,
    "explore": partial(explore, seed=0, **FEW_RUNS),
    "state machine": to_state_machine,
}


@pytest.mark.parametrize("door", DOORS)
@pytest.mark.parametrize(
    ("system", "advice"),
    [
        (store(can_crash=False), "The fault crash never changes the state"),
        (store(response(is_tested=False)), "allow_vacuous=True"),
        (store(is_silent), r"claim\(not bad"),
        (handshake(begins=False), "No action ever changes the state"),
    ],
    ids=["fault", "given", "invariant", "actions"],
)
def test_each_door_refuses_what_cannot_be_exercised(door, system, advice):
    """All give the same reason."""
    with pytest.raises((PropertyFailed, SpecError), match=advice):
        DOORS[door](system)


@pytest.mark.filterwarnings("ignore:disk.never never happened")
@pytest.mark.parametrize("door", DOORS)
def test_each_door_passes_the_sound_twins(door):
    """A `given` may be declared vacuous."""
    DOORS[door](handshake(begins=True))
    DOORS[door](store(response(is_tested=False, allow_vacuous=True), crashes=0))


@state
class Dice:
    """The number of right throws in a row."""

    streak: int = 0
    alarm: bool = False
    age: int = 0


def dice(*, needed: int = 6, ages: int = 1, may_ring: bool = True):
    """Return a system whose fault and `given` need a rare streak. With many ages, it is too large for a small check."""
    player = Component("player", fair=weak)

    @player.action
    def throw(s: Dice) -> None:
        s.streak = min(s.streak + 1, 6) if choose(range(30)) == s.streak else 0

    @player.action
    def grow(s: Dice) -> None:
        s.age = min(s.age + 1, ages)

    @player.action
    def calm(s: Dice) -> None:
        s.alarm = False

    @player.fault
    def cheat(s: Dice) -> None:
        require(s.streak == needed)
        s.alarm = True

    @leads_to
    def is_calmed(s: Dice) -> Whenever:
        return Whenever(given=s.alarm, then=not s.alarm)

    @always
    def is_quiet(s: Dice) -> Claims:
        yield claim(may_ring or not s.alarm, "the alarm is off")

    return System(Dice(), components=[player], properties=[is_calmed, is_quiet], budgets={cheat: 1})


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_rare_is_not_impossible(seed):
    """What the runs miss gives a warning, also if it is named, and only what no run can meet fails."""
    rare = explore_system(dice(), properties=["is-calmed"], seed=seed, **FEW_RUNS)
    assert rare.exit_code("refuted") == 0
    assert [each.split()[:3] for each in rare.warnings] == [["is-calmed", "was", "not"], ["The", "fault", "cheat"]]
    assert explore_system(dice(needed=-1), seed=seed, **FEW_RUNS).exit_code("refuted") == 3


@pytest.mark.slow
def test_an_incomplete_check_fails_only_a_named_property():
    """Nobody knows whether the fault can happen."""
    large = dice(needed=-1, ages=10_000)
    unnamed, named = (explore_system(large, properties=each, seed=0, **FEW_RUNS) for each in (None, ["is-calmed"]))
    assert (unnamed.exit_code("refuted"), len(unnamed.warnings), named.exit_code("refuted")) == (0, 2, 3)
    assert "too large" in named.properties[0].reason


@pytest.mark.slow
def test_a_wide_choice_ends_the_small_check(monkeypatch):
    """Its few states would take long, so it counts the runs of actions, too."""
    monkeypatch.setattr("clusterproof.checker.check.complete.SMALL_RUNS", 50)
    assert explore_system(dice(needed=-1), seed=0, **FEW_RUNS).exit_code("refuted") == 0


@pytest.mark.slow
def test_a_counterexample_of_the_small_check_is_reported():
    """The runs have missed the fault that breaks the invariant."""
    with pytest.raises(PropertyFailed, match="the alarm is off"):
        explore(dice(may_ring=False), seed=0, **FEW_RUNS)
    with pytest.warns(SpecWarning, match="is-quiet: REFUTED"):
        to_state_machine(dice(may_ring=False))


@pytest.mark.slow
@pytest.mark.parametrize(("needed", "code"), [("6..7", 0), ("7..8", 3)])
def test_one_scope_is_enough_to_exercise_a_fault(needed, code):
    """A range fails only if the fault is impossible in all its scopes."""
    options = ("--seed", "0", "--examples", "4", "--database", "none", "--cores", "1")
    assert run_command("explore", f"{__file__}:dice", "--set", f"needed={needed}", *options).code == code


@pytest.mark.slow
@pytest.mark.parametrize(("event", "code"), [("control-plane-away", 3), ("container-crash", 0)])
def test_explore_needs_a_start_for_a_fault_of_the_registry(event, code):
    """The fault strikes in both searches, but only a new container notices it."""
    system = system_from(manifests=workload("web", replicas=1), events=[event], faults={"stop-registry": 1})
    result = explore_system(system, seed=0, examples=2)
    assert result.exit_code("refuted") == code
    assert any("No container starts" in each.reason for each in result.properties) == bool(code)


def bank(kind, *, needed=3):
    """Return a system whose fault changes nothing, and can happen only after some steps."""

    @process(fair=weak)
    async def teller(s: Dice) -> None:
        while True:
            await label("count")
            s.streak = (s.streak + 1) % 5

    @teller.fault
    def crash(s: Dice) -> None:
        require(s.streak == needed)
        if kind == "restarts":
            teller.restart(s)
        elif kind == "writes":
            s.alarm = False

    @always
    def is_quiet(s: Dice) -> Claims:
        yield claim(not s.alarm, "the alarm is off")

    return System(Dice(), components=[teller], properties=[is_quiet], budgets={crash: 1})


@pytest.mark.parametrize("engine", ["reference", pytest.param("learned", marks=pytest.mark.slow)])
@pytest.mark.parametrize(
    ("kind", "needed", "verdict", "codes"),
    [
        ("restarts", 3, Verdict.PROVED, []),
        ("writes", 3, Verdict.PROVED, ["harmless-fault"]),
        ("is empty", 3, Verdict.UNDETERMINED, ["impossible-fault"]),
        ("restarts", 9, Verdict.UNDETERMINED, ["impossible-fault"]),
    ],
)
def test_a_fault_that_does_no_harm_has_happened(engine, kind, needed, verdict, codes):
    """It must run to its end, and restart a process or write to the state."""
    (one,) = check_system(bank(kind, needed=needed), engine=engine).properties
    assert (one.verdict, [each.kind.code for each in one.limits]) == (verdict, codes)


@pytest.mark.slow
def test_a_random_search_counts_a_harmless_fault():
    """A restart needs no warning, and an equal write gets that of the proof."""
    explore(bank("restarts"), seed=0, **FEW_RUNS)
    with pytest.warns(SpecWarning, match="only writes values that are there already"):
        explore(bank("writes"), seed=0, **FEW_RUNS)


@pytest.mark.slow
def test_a_harmless_fault_weakens_the_cells_of_events():
    """The caveat reaches the table."""

    @state
    class Own(Cluster):
        has_failed: bool = False

    cloud = Component("cloud")

    @cloud.fault
    def fail(c: Own) -> None:
        c.has_failed = False

    system = system_from(manifests=workload("web", replicas=1), events=["rollout"], components=[cloud])
    (cell,) = check_system(system).cells
    assert (cell.verdict, [each.kind.code for each in cell.caveats]) == (Verdict.PROVED, ["harmless-fault"])


@pytest.mark.slow
@pytest.mark.parametrize(("pods", "verdict"), [(0, Verdict.PROVED), (9, Verdict.UNDETERMINED)])
def test_an_idle_fault_voids_the_cells_of_events(pods, verdict):
    """The cluster never has more than nine pods."""

    @state
    class Own(Cluster):
        has_failed: bool = False

    cloud = Component("cloud")

    @cloud.fault
    def fail(c: Own) -> None:
        require(len(c.pods) > pods)
        c.has_failed = True

    system = system_from(manifests=workload("web", replicas=1), events=["rollout"], components=[cloud])
    assert {each.verdict for each in check_system(system).cells} == {verdict}
    assert explore_system(system, seed=0, examples=2).exit_code("refuted") == verdict.exit_code


@pytest.mark.slow
@pytest.mark.parametrize(("inits", "verdict"), [(["setup"], Verdict.PROVED), ([], Verdict.UNDETERMINED)])
def test_a_named_fault_needs_an_object(inits, verdict):
    """Without an init container, none can fail."""
    web = workload("web", replicas=1, pod={"initContainers": [{"name": each, "image": "app"} for each in inits]})
    system = system_from(manifests=web, events=["rollout"], faults={"fail-init-container": 1})
    assert check_system(system).verdict is verdict


@pytest.mark.slow
def test_the_default_faults_of_a_cluster_excuse_no_given():
    """Most faults of a cluster have the budget 0, but not because the user has said so."""

    @leads_to
    def shrinks(c: Cluster) -> Whenever:
        return Whenever(given=len(c.pods) > 9, then=not c.pods)

    properties = ["no-double-binding", shrinks]
    system = system_from(manifests=workload("web", replicas=1), faults={"crash-container": 1}, properties=properties)
    with pytest.raises(PropertyFailed, match="allow_vacuous"):
        check(system)


@state
class Failing(Cluster):
    """A cluster with a fault of the user."""

    has_failed: bool = False


def hidden_flaw(pods=1):
    """Return a fault that needs more than some pods, and an invariant that it breaks."""
    cloud = Component("cloud")

    @cloud.fault
    def fail(c: Failing) -> None:
        require(len(c.pods) > pods)
        c.has_failed = True

    @always
    def is_intact(c: Failing) -> Claims:
        yield claim(not c.has_failed, "nothing has failed")

    return {"components": [cloud], "properties": [is_intact]}


@pytest.mark.slow
def test_a_cluster_takes_the_counterexample_of_the_small_check(monkeypatch):
    """The runs miss the fault, and the table gets the refuted cell."""
    for name in ("_walk", "_play_mixes"):
        monkeypatch.setattr(f"clusterproof.checker.k8s.recovery.scenarios.exploring.WrittenSearch.{name}", Mock())
    system = system_from(manifests=workload("web", replicas=1), events=["rollout"], **hidden_flaw())
    with pytest.raises(PropertyFailed, match="nothing has failed"):
        explore(system, seed=0, **FEW_RUNS)


@pytest.mark.slow
def test_a_fault_of_a_test_must_be_known_to_happen(monkeypatch):
    """No run strikes it, and the cluster is too large for the small check."""
    monkeypatch.setattr("clusterproof.checker.answering.exploring.SMALL", Bounds(states=3))
    system = system_from(manifests=workload("web", replicas=1), events=["rollout"], **hidden_flaw(pods=9))
    with pytest.raises(PropertyFailed, match="The fault fail never changed the state in these runs"):
        explore(system, seed=0, **FEW_RUNS)
