"""What callers of the simulator rely on: draws, orders, watchers, marks, limits, and independence of other worlds."""

import multiprocessing
from typing import NewType

import pytest

from clusterproof import Component, Map, SpecError, System, Table, Timer, choose, require, state
from clusterproof.checker.search.processes.children import forking
from clusterproof.checker.search.simulator.records import Change, OutOfIdsError, StepLimitError
from clusterproof.checker.search.simulator.simulator import Simulator

pytestmark = pytest.mark.usefixtures("with_side_effects")

Oven = NewType("Oven", str)
Cake = NewType("Cake", str)


@state
class Baking:
    """A cake, and where it is."""

    oven: Oven | None = None
    timer: Timer = Timer()
    done: bool = False


@state
class Bakery:
    """Cakes are baked once it is open."""

    cakes: Map[Cake, Baking]
    used: Map[Oven, int]
    is_open: bool = False


baker = Component("baker")
CALLS: list[str] = []


@baker.action(urgent=False)
def open_up(s: Bakery) -> None:
    """The day begins."""
    s.is_open = True


@baker.action
def put_in(s: Bakery, cake: Cake) -> None:
    """A cake goes into any oven."""
    require(s.is_open and s.cakes[cake].oven is None)
    oven = choose(s.used)
    s.cakes[cake] = Baking(oven=oven, timer=Timer(10 + len(cake)))


@baker.action
def take_out(s: Bakery, oven: Oven, cake: Cake) -> None:
    """A cake is done."""
    CALLS.append(cake)
    baking = s.cakes[cake]
    require(baking.oven == oven and baking.timer.due())
    baking.timer, baking.done = Timer(), True
    s.used[oven] += 1


def bakery(cakes: int = 3, ovens: int = 50, **options: object) -> Simulator[Bakery]:
    """Return an open bakery that records its steps."""
    first = Bakery(
        cakes=Map({Cake("c" * (n + 1)): Baking() for n in range(cakes)}),
        used=Map({Oven(f"o{n}"): 0 for n in range(ovens)}),
    )
    simulator = Simulator(System(first, components=[baker]), **options)
    simulator.recording = True
    assert simulator.do("open_up")
    return simulator


def ovens_of(simulator: Simulator[Bakery], seed: int = 0) -> list[Oven | None]:
    """Run to the end, and return where each cake was."""
    simulator.seed = seed
    simulator.run()
    return [baking.oven for baking in simulator.frozen().cakes.values()]


def test_draws_depend_on_the_seed_and_not_on_other_steps() -> None:
    """Another seed gives other choices, and more cakes do not change those of the first ones."""
    assert ovens_of(bakery(3)) == ovens_of(bakery(6))[:3] != ovens_of(bakery(3), seed=1)


def test_the_caller_overrides_draws_and_the_order() -> None:
    """A preferred option is taken, and instances act in the order of their keys."""
    simulator = bakery(orders={put_in: lambda cake: (-len(cake),)})
    simulator.prefer = lambda _action, _arguments, _options: "o7"

    assert ovens_of(simulator) == ["o7"] * 3
    assert [taken.arguments for taken in simulator.history if taken.action is put_in] == [("ccc",), ("cc",), ("c",)]


def test_watchers_report_changes_with_their_time() -> None:
    """A watched function is reported at first, and then once for each instant in which its value changes."""
    simulator = bakery()
    simulator.watch("done", lambda s: min(2, sum(baking.done for baking in s.cakes.values())))
    simulator.run()

    assert simulator.changes == [Change(0, "done", 0), Change(11, "done", 1), Change(12, "done", 2)]
    assert (simulator.watched("done"), simulator.now) == (2, 13)


def test_undo_returns_to_a_mark() -> None:
    """After an undo the same happens again, with the timers that were running at the mark."""
    simulator = bakery()
    simulator.run(until=5)
    mark, marked = simulator.mark(), simulator.frozen()
    simulator.run()
    ended = simulator.frozen(), list(simulator.history), simulator.steps
    simulator.undo(mark)

    assert (simulator.frozen(), simulator.now, marked.cakes["c"].timer) == (marked, 5, Timer(6))
    simulator.run()
    assert (simulator.frozen(), simulator.history, simulator.steps) == ended


def test_work_does_not_grow_with_what_a_step_leaves_alone() -> None:
    """Ten times as many ovens cause no more calls of an action that has an instance for each oven and cake."""
    counts = []
    for ovens in (10, 100):
        CALLS.clear()
        bakery(ovens=ovens).run()
        counts.append(len(CALLS))

    assert counts[0] == counts[1] < 10 * 3


@state
class Shelf:
    """It has room for one cake."""

    cakes: Table[Cake, Baking] = Table((Cake("only"),))


@pytest.mark.parametrize("urgent", [True, False])
def test_a_run_without_free_ids_does_not_end_quietly(urgent) -> None:
    """An action that finds no free id raises an error, whether it acts by itself or is told to."""
    seller = Component("seller")

    @seller.action(urgent=urgent)
    def stock(s: Shelf) -> None:
        s.cakes.add(Baking())

    simulator = Simulator(System(Shelf(), components=[seller]))
    mark = simulator.mark()
    assert simulator.do(stock)
    with pytest.raises(OutOfIdsError, match="only"):
        simulator.run() if urgent else simulator.do(stock)
    simulator.undo(mark)

    assert simulator.do(stock)


def test_steps_are_limited() -> None:
    """A run stops after the allowed number of steps, and an undo makes the simulator usable again."""
    simulator = bakery()
    mark, simulator.max_steps = simulator.mark(), 4
    with pytest.raises(StepLimitError):
        simulator.run()
    simulator.undo(mark)
    simulator.max_steps = 6

    assert ovens_of(simulator) == ovens_of(bakery())


def test_only_actions_and_edits_change_the_state() -> None:
    """An assignment from outside is refused, and an edit wakes the actions that it enables."""
    simulator = bakery()
    simulator.run()
    with pytest.raises(SpecError, match="outside an action"):
        simulator.state.is_open = False
    simulator.edit(lambda s: setattr(s.cakes["c"], "oven", None))
    simulator.run()

    assert sum(simulator.state.used.values()) == 4


@pytest.mark.slow
def test_worlds_are_independent_and_survive_a_fork() -> None:
    """A world that is half done ends the same way in a child process, and while another one runs."""
    simulator, context = bakery(), multiprocessing.get_context("fork")
    simulator.run(until=11)
    results = context.SimpleQueue()
    child = context.Process(target=lambda: results.put((ovens_of(simulator), simulator.steps)))
    with forking():
        child.start()
    ovens_of(bakery(), seed=5)

    assert results.get() == (ovens_of(simulator), simulator.steps) == (ovens_of(bakery()), 7)
    child.join()
