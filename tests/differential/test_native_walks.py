"""The walks in machine code, compared with the functions themselves and with the walks in Python."""

import random
from collections import Counter
from collections.abc import Callable, Iterator
from itertools import pairwise
from typing import Any

import attrs
import pytest
from differential.test_explorer import context_of, judged_anew, manners, some_tables, true_steps, with_reachable
from hypothesis import given, seed, settings
from hypothesis import strategies as st
from planted.systems import outage_with_lost_node
from support.harness.effort import scaled
from support.strategies.table_systems import Table, system_of
from support.systems.small import Number, all_is_done, at_most_one_thing, box, lease, nobody_notices, shop, two_claims
from support.systems.strikes import copier

from clusterproof import Claims, Component, System, always, choose, claim, require, state
from clusterproof.checker.explore import explore_system, scopes, workers
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.engines.learned.machine_code import code_store, shipped_code
from clusterproof.checker.search.engines.learned.pieces import cache
from clusterproof.checker.search.native_walks import layout, learning, loop
from clusterproof.checker.search.native_walks.arrays import SUFFIX
from clusterproof.checker.search.native_walks.tables import size_of
from clusterproof.checker.search.native_walks.walker import NativeWalks
from clusterproof.checker.search.walks.summaries import PythonWalks, Summary, Walks
from clusterproof.checker.search.walks.swarm import STRATEGIES, Strategy, SwarmConfig
from clusterproof.models import mini_cluster

FROM_START = SwarmConfig(restart_rate=0.0, disturbance_rate=0.3)


def taken(walks: Walks, configs: list[SwarmConfig], count: int, length: int) -> Iterator[Summary]:
    """Take some walks with each configuration."""
    walks.begin_round()
    for config in configs:
        rng = random.Random(config.seed)
        for _ in range(count):
            walk = walks.take(config, rng, length, 5 * length)
            assert walk.error is None
            yield walk


def allows(config: SwarmConfig, instance: Any) -> bool:
    """Return whether a configuration lets an instance act."""
    return f"{instance.component}.{instance.name}" not in config.off


def is_true_to_the_functions(system: System[Any], configs: list[SwarmConfig], count: int, length: int) -> None:
    """Assert that walks and suffixes take true steps, end only where they must, and find their states' claims."""
    walks = NativeWalks(context := context_of(system))
    compiled, rows = context.compiled, set[str]()
    for number, walk in enumerate(taken(walks, configs, count, length)):
        path, whole = walk.path(), walks._replayed(size_of(walks.walk.trail.states))
        for before, (instance, label), after in zip(whole.rows, whole.steps, whole.rows[1:], strict=False):
            assert (instance, label, after) in [(s.instance, s.label, s.row) for s in true_steps(compiled, before)]
        suffix = whole.steps[len(path.steps) :]
        assert len(suffix) == size_of(walks.walk.trail.states) - walks._at[SUFFIX]
        assert all(compiled.is_fair(instance) and not instance.fault for instance, _ in suffix)
        if walk.steps < length:
            assert not any(allows(configs[number // count], s.instance) for s in true_steps(compiled, path.rows[-1]))
        own = path.rows[len(path.steps) - len(walk.taken) + (not walk.is_from_start) :]
        assert len(walk.states) == len(set(own))
        rows.update(own)
    for status in context.monitor.statuses:
        if status.kind in ("always", "reachable"):
            said, broken = zip(*[judged_anew(compiled, status.instance, row) for row in rows], strict=True)
            assert (status.claims, status.broken) == (set().union(*said), set().union(*broken))


@given(st.data(), some_tables)
@settings(max_examples=scaled(15), deadline=None)
def test_walks_in_random_systems_are_true(data: st.DataObject, table: Table) -> None:
    """In random systems with timers, deadlines, budgets and folds, the loop does what the functions do."""
    system = system_of(table, with_reachable(table))
    is_true_to_the_functions(system, data.draw(manners(system)), count=3, length=12)


@pytest.mark.parametrize(
    "make",
    [
        lambda: shop(two_claims, all_is_done, jobs=2, crashes=2),
        lambda: box(at_most_one_thing),
        lambda: lease(nobody_notices, spinning=True),
        mini_cluster.system,
        outage_with_lost_node,
    ],
    ids=["budgets", "an empty pool", "a clock", "a cluster", "a lost node"],
)
def test_walks_are_true(make: Callable[[], System[Any]]) -> None:
    """With pools, serial numbers and steps that act last, the loop does what the functions do."""
    is_true_to_the_functions(make(), [SwarmConfig(strategy="rare", disturbance_rate=0.3)], count=2, length=12)


def findings(walks: Walks) -> list[object]:
    """Return the steps that many short walks take, and the claims that they find about states and steps."""
    steps, schema = set(), walks.context.compiled.schema
    for walk in taken(walks, [FROM_START], 400, 2):
        path = walk.path()
        # The machine code keeps no labels, so two choices with the same result are one step.
        steps.add(tuple((str(instance), str(schema.state(path.rows[1]))) for instance, _ in path.steps[:1]))
    statuses = [each for each in walks.context.monitor.statuses if each.kind in ("always", "reachable", "step")]
    return [steps, *((each.claims, each.broken) for each in statuses)]


@seed(1)
@given(some_tables)
@settings(max_examples=scaled(8), deadline=None, database=None)
def test_both_walkers_find_the_same(table: Table) -> None:
    """Enough walks of two steps take the same first steps and find the same claims in Python and in machine code."""
    system = system_of(table, [each for each in with_reachable(table) if each.kind in ("always", "reachable", "step")])

    assert findings(NativeWalks(context_of(system))) == findings(PythonWalks(context_of(system)))


def test_every_option_is_taken() -> None:
    """Walks take each option of nested choices, of choices among lists, and of a choice whose result is not used."""
    player = Component("player")

    @player.action
    def play(n: Number) -> None:
        pips = choose(range(choose((1, 3))))
        pips = choose((pips, pips + 3))
        cards = choose(([10], 20, [30, 10]))
        require(pips != 1)
        n.value = pips + (cards if cards == 20 else sum(cards))
        _unused = choose("ab")

    walks = NativeWalks(context := context_of(System(Number(), components=[player])))
    reached = {walk.path().rows[-1] for walk in taken(walks, [FROM_START], 500, 1)}

    assert reached == {step.row for step in true_steps(context.compiled, context.starts[0])}
    assert len(reached) == 15


# ---------------------------------------------------------------- schedules


def counters() -> System[Number]:
    """Return a counter with three lanes and a fault, which can always act."""
    first, second, third = (Component(name) for name in "abc")

    @first.action(weight=4)
    def up(n: Number) -> None:
        n.value += 1

    @second.action
    def down(n: Number) -> None:
        n.value -= 1

    @third.action
    def back(n: Number) -> None:
        n.value -= 2

    @third.fault
    def jump(n: Number) -> None:
        n.value += 7

    return System(Number(), components=[first, second, third], budgets={jump: 1000})


@pytest.mark.parametrize(
    "config",
    [
        SwarmConfig(disturbance_rate=0.2),
        SwarmConfig(weights={"b.down": 16}, off=frozenset({"c.back"})),
        SwarmConfig(strategy="rare", disturbance_rate=0.01),
        SwarmConfig(strategy="priority", changes=3, disturbance_rate=0.0),
    ],
    ids=["weights", "weighted and off", "rare", "priority"],
)
def test_both_walkers_have_the_same_schedules(config: SwarmConfig) -> None:
    """Each action is taken about as often as in Python, and so often does another instance act than before."""

    def shares(walks: Walks) -> list[float]:
        runs = [walk.taken for walk in taken(walks, [attrs.evolve(config, restart_rate=0.0)], 400, 20)]
        counts = Counter(number for run in runs for number in run)
        switches = sum(one != other for run in runs for one, other in pairwise(run))
        return [each / counts.total() for each in (*(counts[number] for number in range(4)), switches)]

    native, python = shares(NativeWalks(context_of(counters()))), shares(PythonWalks(context_of(counters())))

    assert native == pytest.approx(python, abs=0.04)
    assert native[-1] == pytest.approx(python[-1], rel=0.15)


@pytest.mark.parametrize("strategy", STRATEGIES)
def test_both_walkers_have_the_same_strikes(strategy: Strategy) -> None:
    """A crash follows each label about as often as in Python, and so often does another event follow it."""

    def shares(walks: Walks) -> list[float]:
        config, instances = SwarmConfig(strategy=strategy, restart_rate=0.0), walks.context.instances
        runs = [" ".join(instances[n].name for n in walk.taken) for walk in taken(walks, [config], 1000, 12)]
        crashes = [run.partition(" crash") for run in runs if " crash" in run]
        counts = [sum(before.endswith(name) for before, _, _ in crashes) for name in ("read", "first", "second")]
        return [each / len(runs) for each in (*counts, sum("refresh" in after for _, _, after in crashes))]

    native, python = shares(NativeWalks(context_of(copier()))), shares(PythonWalks(context_of(copier())))

    assert native == pytest.approx(python, abs=0.05)


# ---------------------------------------------------------------- a seed


@state
class Post:
    """Letters on their way, and the last one that has arrived."""

    letters: frozenset[tuple[int, int]] = frozenset()
    sent: int = 0
    last: str = ""


def post() -> System[Post]:
    """Return a system with sets of tuples, choices of which some fail, and values outside their type."""
    office = Component("office")

    @office.action
    def send(s: Post) -> None:
        require(s.sent < 6)
        s.letters |= {(s.sent, choose((-1, -2)))}
        s.sent += 1

    @office.action
    def deliver(s: Post) -> None:
        letter = choose(s.letters)
        require(letter[0] != 2)
        s.last = letter[1] + choose((0, 1, 2))
        s.letters -= {letter}

    @always
    def few_wait(s: Post) -> Claims:
        yield claim(len(s.letters) < 5, "few letters wait")
        yield claim(s.sent < 7, "few letters are sent")

    return System(Post(), components=[office], properties=[few_wait])


def explored_post(**options: Any) -> CheckResult:
    """Return the result of a search without its measurements."""
    result = explore_system(post(), seed=5, examples=14, steps=15, **options)
    return attrs.evolve(result, seconds=0.0, peak_mib=0.0, coverage=attrs.evolve(result.coverage, seconds=0.0))


def test_the_cache_changes_no_result(monkeypatch: pytest.MonkeyPatch) -> None:
    """A search has the same result if its cache is emptied again and again, or if other processes fill their own."""
    expected, cleared, clear = explored_post(), [], cache.PieceCache.clear
    monkeypatch.setattr(workers, "processes_for", min)
    assert explored_post(workers=3) == expected

    monkeypatch.setattr(cache, "MAX_ENTRIES", 400)
    monkeypatch.setattr(learning, "MIN_SPACE", 16)
    monkeypatch.setattr(cache.PieceCache, "clear", lambda self: cleared.append(clear(self)))
    assert explored_post() == expected
    assert len(cleared) > 3

    monkeypatch.setattr(scopes, "MANY_VALUES", 0)
    assert explored_post() == expected


def test_a_walk_takes_one_option(monkeypatch: pytest.MonkeyPatch) -> None:
    """The statements after a choice run only for the option that a walk takes."""
    die, calls = Component("die"), list[int]()

    @die.action
    def throw(n: Number) -> None:
        pips = choose(range(1000))
        n.value += pips + 1

    walks = NativeWalks(context_of(System(Number(), components=[die])))
    monkeypatch.setattr(learning.Learner, "_test", lambda *_: calls.append(1))
    (walk,) = taken(walks, [FROM_START], 1, 100)

    assert (walk.steps, len(walks.context.compiled.schema.decode[0])) == (100, 101)
    assert 0 < len(calls) < 50


def test_walks_go_on_when_the_memory_is_full(monkeypatch: pytest.MonkeyPatch) -> None:
    """States beyond the limit are not stored, but judged, and their counterexamples have paths."""
    monkeypatch.setattr(layout, "MAX_BYTES", 300)
    walks = NativeWalks(context_of(post()))
    found = [one for walk in taken(walks, [SwarmConfig()], 200, 15) for one in walk.found]

    assert size_of(walks.walk.visited.states) == 3
    assert [one.says for one in found] == ["few letters wait"]
    assert len(found[0].path.steps) >= 5


def test_python_walks_without_machine_code(monkeypatch: pytest.MonkeyPatch) -> None:
    """Without machine code and numba, a search finds the same counterexample, with any number of cores."""
    expected = explored_post().traces[0]
    monkeypatch.setattr(shipped_code, "address_of", lambda _: None)
    monkeypatch.setattr(code_store, "has_compiler", lambda: False)
    monkeypatch.setattr(loop.go_on, "_entries", {})
    monkeypatch.setattr(workers, "processes_for", min)
    result = explored_post()

    assert (result.traces[0].says, len(result.traces[0].steps)) == (expected.says, len(expected.steps))
    assert explored_post(workers=2) == result
