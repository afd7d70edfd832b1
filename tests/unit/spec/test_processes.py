"""Processes are components: they wait, end, restart and keep variables, in every engine."""

from contextlib import nullcontext
from enum import Enum
from pathlib import Path
from typing import Any, NewType

import attrs
import pytest
from support.systems import tellers
from support.systems.processes import module_with

from clusterproof import (
    Claims,
    HeldSerial,
    Map,
    Serial,
    SpecError,
    System,
    Timer,
    always,
    claim,
    eventually_always,
    fresh,
    label,
    process,
    require,
    state,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.state_machine import to_state_machine
from clusterproof.checker.testing import PropertyFailed, check, explore
from clusterproof.refinement import implements

Client = NewType("Client", str)
ANN, BOB = CLIENTS = Client("ann"), Client("bob")
ENGINES = ["reference", pytest.param("learned", marks=pytest.mark.slow)]


@state
class Store:
    """What the processes share."""

    count: int = 0
    owner: int | None = None
    version: Serial = 0
    ready: Map[Client, bool] = Map(dict.fromkeys(CLIENTS, False))


@process(ids=CLIENTS, fair=weak)
async def client(s: Store, me: Client) -> None:
    """Add one, in two steps."""
    await label("read")
    seen: int = s.count
    await label("write")
    s.count = seen + 1


@process(fair=weak)
async def waiter(s: Store) -> None:
    """Wait until both have added one."""
    await label("wait")
    require(s.count == 2)


def verdicts(system: System[Any], engine: str = "reference") -> dict[str, str]:
    """Return the verdict of each property."""
    return {each.name: each.verdict.name for each in check_system(system, engine=engine).properties}


def after(made: Any, s: Any, *me: Any) -> Any:
    """Return the state after the next step of a process."""
    (found,) = made.steps[made.at(s, *me)].outcomes(s, *me).values()
    return found


def start(*components: Any) -> Any:
    """Return the first state of a system with these processes."""
    return System(Store(), components=components).initial_states[0]


def test_a_variable_is_forgotten_after_its_last_use() -> None:
    """Two runs that differ only in what a process once read end in the same state."""
    first = start(client)
    slow = after(client, after(client, attrs.evolve(first, count=5), ANN), ANN)
    quick = after(client, after(client, first, ANN), ANN)

    assert (client.at(quick, ANN), client.at(quick, BOB)) == ("done", "read")
    assert attrs.evolve(slow, count=1) == quick


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_the_states_are_those_of_tlc(engine: str) -> None:
    """TLC counts 2,292 states for three tellers in PlusCal, if that resets dead variables too."""
    assert check(tellers.system(3), engine=engine).states == 2292


@pytest.mark.parametrize("engine", ENGINES)
def test_the_end_of_all_processes_is_no_deadlock(engine: str) -> None:
    """Processes that have ended are no deadlock, but one that waits forever beside them is."""
    ending = System(Store(), components=[client], deadlock="forbidden")

    assert verdicts(ending, engine) == {"no-deadlock": "PROVED"}
    assert verdicts(attrs.evolve(ending, components=[client, waiter]), engine) == {"no-deadlock": "REFUTED"}


@pytest.mark.slow
def test_random_runs_tell_the_end_from_a_deadlock() -> None:
    """`explore` and a state machine accept the end of all processes, and `explore` finds the waiting one."""
    ending = System(Store(), components=[client], deadlock="forbidden")

    explore(ending, seed=1)
    to_state_machine(ending).TestCase().runTest()
    with pytest.raises(PropertyFailed, match="no-deadlock"):
        explore(attrs.evolve(ending, components=[client, waiter]), seed=1)


def test_processes_may_divide_the_ids_of_a_type() -> None:
    """Each process runs only for its own ids."""

    @process(ids=[ANN])
    async def first(s: Store, me: Client) -> None:
        await label("go")
        s.ready[me] = True

    @process(ids=[BOB])
    async def second(s: Store, me: Client) -> None:
        await label("go")
        require(s.ready[ANN])
        s.ready[me] = True

    assert check(System(Store(), components=[first, second], deadlock="forbidden")).states == 3


@pytest.mark.parametrize(("idles", "verdict"), [(False, "PROVED"), (True, "REFUTED")])
def test_a_label_replaces_the_fairness_of_its_process(idles: bool, verdict: str) -> None:
    """With `fair=None` a fair process may stay at one label forever."""

    @process(fair=weak)
    async def worker(s: Store) -> None:
        await label("try", fair=None if idles else weak)
        s.count = 1

    @eventually_always
    def ends(s: Store) -> Claims:
        yield claim(worker.at(s) == "done", "it ends")

    assert verdicts(System(Store(), components=[worker], properties=[ends])) == {"ends": verdict}


def test_a_restart_forgets_the_variables() -> None:
    """A fault takes a process to its beginning, or to a label that needs no variables."""

    @process(ids=[0, 1])
    async def adder(s: Store, me: int) -> None:
        amount: int = me + 1
        await label("read")
        amount += s.count
        await label("write")
        s.count = amount

    @adder.fault
    def crash(s: Store, me: int, to: str) -> None:
        adder.restart(s, me, at=to)

    first = System(Store(count=3), components=[adder], budgets={crash: 1}).initial_states[0]
    later = after(adder, first, 1)

    assert crash.outcomes(later, 1, "") == {"": first}
    assert adder.at(crash.outcomes(later, 1, "done")[""], 1) == "done"
    with pytest.raises(SpecError, match="where it needs amount"):
        crash.outcomes(later, 1, "write")
    with pytest.raises(SpecError, match="has no label 'wirte'"):
        crash.outcomes(later, 1, "wirte")


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize(("compares", "verdict"), [(True, "PROVED"), (False, "REFUTED")])
def test_variables_hold_timers_and_serials(engine: str, compares: bool, verdict: str) -> None:
    """A process sleeps on its own timer, and notices by a held serial number that another has written."""

    @process(ids=CLIENTS)
    async def sleeper(s: Store, me: Client) -> None:
        await label("read")
        token: HeldSerial = s.version
        nap: Timer = Timer(5)
        seen: int = s.count
        await label("write")
        require(nap.due())
        if token == s.version or not compares:
            s.count, s.version, s.ready[me] = seen + 1, fresh, True

    @always
    def counts(s: Store) -> Claims:
        yield claim(s.count == sum(s.ready.values()), "no write is lost")

    assert verdicts(System(Store(), components=[sleeper], properties=[counts]), engine) == {"counts": verdict}


def test_require_accepts_an_optional_zero() -> None:
    """As in an action, 0 passes `require` if its type is optional."""

    @process
    async def reader(s: Store) -> None:
        await label("read")
        s.count = require(s.owner) + 1

    assert after(reader, attrs.evolve(start(reader), owner=0)).count == 1


def test_generated_names_hide_none_of_the_user() -> None:
    """Variables may have the names that the translation would take."""

    @process
    async def counter(s: Store) -> None:
        n_left: int = 10
        resumed: int = 100
        for n in range(2):
            await label("add")
            if n == 0:
                continue
            s.count = n + n_left + resumed

    assert after(counter, after(counter, start(counter))).count == 111


def test_symmetry_names_the_loop_that_breaks_it() -> None:
    """A `for` with a label visits ids in one order."""

    @process(ids=CLIENTS)
    async def visitor(s: Store, me: Client) -> None:
        other: Client
        await label("start")
        for other in s.ready:
            await label("visit")
            s.ready[other] = other != me

    with pytest.raises(SpecError, match=r"a `for` takes them in a fixed order \(test_processes.py:\d+\)"):
        check(System(Store(), components=[visitor], deadlock="forbidden", symmetric=[Client]))


def test_mistakes_around_a_process_are_refused() -> None:
    """A taken name, a process that is not listed, a missing id and an abstract process each get their advice."""

    @process
    async def count(s: Store) -> None:
        await label("go")

    with pytest.raises(SpecError, match="a name that no field has"):
        start(count)
    with pytest.raises(SpecError, match=r"components=\[..., client\]"):
        client.at(start(waiter), ANN)
    with pytest.raises(SpecError, match=r"write at\(s, me\)"):
        client.at(start(client))
    with pytest.raises(SpecError, match="write its steps as actions"):
        implements(System(Store()), System(Store(), components=[client]), lambda s: s)


def test_the_state_is_not_compared_with_one_without_processes() -> None:
    """The two would never be equal, so the claim would be proved."""

    @always
    def never_one(s: Store) -> Claims:
        yield claim(s != Store(count=1), "the count is not 1")

    with pytest.raises((SpecError, PropertyFailed), match="also holds its processes"):
        check(System(Store(), components=[client], properties=[never_one]))


@pytest.mark.parametrize("engine", ENGINES)
def test_a_function_cannot_restart_the_process_that_calls_it(engine: str) -> None:
    """The end of the step would undo the restart, but another process may call the same function."""

    def reset(s: Store, which: Any) -> None:
        which.restart(s)

    @process
    async def worker(s: Store) -> None:
        await label("go")
        reset(s, worker)

    @process
    async def watchdog(s: Store) -> None:
        await label("go")
        reset(s, waiter)

    watched = System(Store(count=2), components=[watchdog, waiter], deadlock="forbidden")
    assert check(watched, engine=engine).states == 4
    with pytest.raises(SpecError, match="cannot restart itself"):
        check(System(Store(), components=[worker], deadlock="forbidden"), engine=engine)


def test_a_property_cannot_read_a_variable() -> None:
    """The variable is None after its last use, so the claim would be proved."""

    @always
    def saw_nothing(s: Store) -> Claims:
        mine = s.client[ANN]
        yield claim(client.at(s, ANN) != "done" or mine.seen != 1, "ann has not seen bob's write")

    with pytest.raises(SpecError, match=r"(?s)reads seen, which client forgets.*test_processes.py:\d+"):
        check(System(Store(), components=[client], properties=[saw_nothing]))


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize("copies", [False, True])
def test_a_variable_shares_no_object_with_the_state(tmp_path: Path, engine: str, copies: bool) -> None:
    """In Python the variable would see the later change, unless the state got a copy."""
    stored = "copy.deepcopy(y)" if copies else "y"
    steps = f"await label('a')\ns.box = {stored}\nawait label('b')\ns.box.n = 2\ns.x = 1 - y.n"
    module = module_with(tmp_path, f"y: Box = Box(n=1)\n{steps}")
    system = System(module.World(), components=[process(module.p)], properties=[module.anything])

    with nullcontext() if copies else pytest.raises(SpecError, match="its later changes"):
        assert check(system, engine=engine).states == 3


def test_changes_show_enum_ids_as_states_do() -> None:
    """An id has one text in all steps of a trace."""
    side = Enum("side", {"LEFT": "l", "RIGHT": "r"})

    @process(ids=list(side))
    async def hand(s: Store, me: side) -> None:
        await label("lift")
        s.count = int(me is side.LEFT)

    @always
    def rests(s: Store) -> Claims:
        yield claim(s.count == 0, "nothing is lifted")

    with pytest.raises(PropertyFailed, match=r"hand/l +\.at") as raised:
        check(System(Store(), components=[hand], properties=[rests]))
    assert "LEFT" not in str(raised.value)
