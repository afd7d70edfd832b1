"""By default, processes that wait for each other are a deadlock, and a system that has come to rest is none."""

from typing import NewType

import pytest

from clusterproof import (
    Bounds,
    Claims,
    Component,
    Map,
    System,
    always,
    choose,
    claim,
    evolve,
    label,
    process,
    reachable,
    require,
    state,
    unbounded,
)
from clusterproof.networks import Bag, Network
from clusterproof.testing import PropertyFailed, check, check_system, explore_system, to_state_machine

Node = NewType("Node", int)
PEERS = (Node(0), Node(1))


@state
class Ping:
    """A message."""

    sender: Node
    to: Node


@state
class Shared:
    """What the processes of these tests share."""

    free: Map[int, bool] = Map({0: True, 1: True, 2: True})
    taken: frozenset[int] = frozenset()
    count: int = 0
    active: Map[int, bool] = Map({0: True, 1: False})
    sent: Bag[Ping] = frozenset()


@always
def is_counted(s: Shared) -> Claims:
    """This holds in all systems here."""
    yield claim(s.count >= 0, "the count is not negative")


def system_of(*components, **options):
    """Return a system with the default rule for deadlocks."""
    return System(Shared(), components=components, properties=[is_counted], **options)


def order(me: int, count: int, *, is_ordered: bool) -> tuple[int, ...]:
    """Return the two locks of a thread."""
    locks = (me, (me + 1) % count)
    return tuple(sorted(locks)) if is_ordered else locks


async def acquire(s: Shared, lock: int) -> None:
    """Wait for a lock."""
    await label("acquire")
    require(s.free[lock])
    s.free[lock] = False


def philosophers(*, is_ordered: bool):
    """Three endless threads wait in one procedure, first for work and then in the middle of it."""

    @process(ids=[0, 1, 2])
    async def thread(s: Shared, me: int) -> None:
        while True:
            await acquire(s, order(me, 3, is_ordered=is_ordered)[0])
            await acquire(s, order(me, 3, is_ordered=is_ordered)[1])
            await label("release")
            s.free[me] = s.free[(me + 1) % 3] = True

    return system_of(thread)


def locks_in_one_field(*, is_ordered: bool):
    """Two threads keep both locks in one set, beside a process that ends."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        lock: int
        for lock in order(me, 2, is_ordered=is_ordered):
            await label("acquire")
            require(lock not in s.taken)
            s.taken |= {lock}
        await label("release")
        s.taken = frozenset()

    @process
    async def bystander(s: Shared) -> None:
        await label("count")
        s.count = 1

    return system_of(thread, bystander)


def spin_locks(*, is_ordered: bool):
    """Two threads spin instead of calling `require`."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        lock: int
        for lock in order(me, 2, is_ordered=is_ordered):
            await label("try")
            while not s.free[lock]:
                await label("spin")
            s.free[lock] = False
        await label("release")
        s.free[0] = s.free[1] = True

    return system_of(thread)


def greetings(*, is_ordered: bool, losses=0):
    """Two peers greet each other. Without an order, both wait to be greeted first."""
    network = Network("sent", loses=True)

    @process(ids=PEERS)
    async def peer(s: Shared, me: Node) -> None:
        await label("start")
        if is_ordered and me == 0:
            network.send(s, Ping(sender=me, to=Node(1)))
        await label("listen")
        network.receive(s, me, Ping)
        if me == 1 or not is_ordered:
            network.send(s, Ping(sender=me, to=Node(1 - me)))

    return system_of(peer, network, budgets={network.lose: losses})


def upgrades(*, is_ordered: bool):
    """Two readers each wait to be the only one. With an order, only one of them reads at a time."""

    @process(ids=[0, 1])
    async def transaction(s: Shared, me: int) -> None:
        await label("read")
        require(not (is_ordered and s.taken))
        s.taken |= {me}
        await label("upgrade")
        require(s.taken == {me})
        s.taken = frozenset()

    return system_of(transaction)


def sleepers(*, is_ordered: bool):
    """A producer and a consumer wake each other. Unless each tests again as it falls asleep, a wake-up can be lost."""

    @process(ids=[0, 1])
    async def sleeper(s: Shared, me: int) -> None:
        while True:
            await label("test")
            if s.count == me:
                s.count, s.free[1 - me] = 1 - me, True
                continue
            await label("sleep")
            s.free[me] = is_ordered and s.count == me
            await label("wake")
            require(s.free[me])

    return system_of(sleeper)


def listeners(*, is_ordered: bool):
    """Without a first message, both peers wait at their first label, and nothing ever happens."""
    network = Network("sent")

    @process(ids=PEERS)
    async def peer(s: Shared, me: Node) -> None:
        await label("listen")
        if not (is_ordered and me == 0):
            network.receive(s, me, Ping)
        network.send(s, Ping(sender=me, to=Node(1 - me)))

    return system_of(peer, network)


def idle_master():
    """Both workers have asked for a job, and the master has none left."""
    network = Network("sent")

    @process
    async def master(s: Shared) -> None:
        while True:
            await label("serve")
            network.receive(s, Node(2), Ping)

    @process(ids=PEERS)
    async def worker(s: Shared, me: Node) -> None:
        await label("ask")
        network.send(s, Ping(sender=me, to=Node(2)))
        await label("wait")
        network.receive(s, me, Ping)

    return system_of(master, worker, network)


def bound_inside_a_lock():
    """One thread stops at the bound while it holds the lock for which the other one waits."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        while True:
            await label("think")
            s.taken |= {me}
            await acquire(s, 0)
            await label("count")
            require(s.count < 2)
            s.count, s.free[0] = s.count + 1, True

    return system_of(thread)


def losers():
    """Those who lose an election wait forever, but not for each other."""

    @process(ids=[0, 1, 2])
    async def candidate(s: Shared, me: int) -> None:
        await label("stand")
        s.taken |= {me}
        await label("win")
        require(s.count == 0)
        s.count = 1

    return system_of(candidate)


def passive_nodes():
    """Each node may wake the other, until both are passive."""

    @process(ids=[0, 1])
    async def node(s: Shared, me: int) -> None:
        await label("boot")
        while True:
            await label("work")
            require(s.active[me])
            s.active[me], s.active[1 - me] = False, choose([True, s.active[1 - me]])

    return system_of(node)


def bounded_counters():
    """Both threads stop in the middle of their work, at the bound that keeps the system finite."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        while True:
            await label("read")
            s.taken |= {me}
            await label("write")
            require(s.count < 3)
            s.count += 1

    return system_of(thread)


def spent_server():
    """Both clients wait for a server that has used its budget."""
    network, server = Network("sent"), Component("server")

    @server.action
    def answer(s: Shared) -> None:
        network.send(s, Ping(sender=Node(2), to=network.receive(s, Node(2), Ping).sender))

    @process(ids=PEERS)
    async def client(s: Shared, me: Node) -> None:
        while True:
            await label("ask")
            network.send(s, Ping(sender=me, to=Node(2)))
            await label("wait")
            network.receive(s, me, Ping)

    return system_of(client, server, network, budgets={answer: 2})


def verdicts(result):
    """Return the verdict of each property."""
    return {one.name: one.verdict.value for one in result.properties}


@pytest.mark.parametrize("engine", ["reference", pytest.param("learned", marks=pytest.mark.slow)])
@pytest.mark.parametrize(
    "threads", [philosophers, locks_in_one_field, spin_locks, greetings, upgrades, sleepers, listeners]
)
def test_a_circle_is_refuted_and_an_order_is_proved(threads, engine):
    """The mended system has no verdict on deadlocks, because the default rule proves less than that name says."""
    flawed = check_system(threads(is_ordered=False), engine=engine)
    assert verdicts(flawed) == {"no-deadlock": "REFUTED", "is-counted": "PROVED"}
    assert 'System(deadlock="allowed")' in flawed.traces[0].why.notes[-1]
    assert verdicts(check_system(threads(is_ordered=True), engine=engine)) == {"is-counted": "PROVED"}


@pytest.mark.parametrize(
    "system",
    [
        losers(),
        passive_nodes(),
        bounded_counters(),
        bound_inside_a_lock(),
        idle_master(),
        spent_server(),
        greetings(is_ordered=True, losses=1),
        greetings(is_ordered=True, losses=unbounded),
    ],
)
def test_rest_is_no_deadlock(system):
    """Each of these has a state without a step, in which two processes wait."""
    assert verdicts(check_system(system)) == {"is-counted": "PROVED"}
    assert verdicts(check_system(evolve(system, deadlock="forbidden")))["no-deadlock"] == "REFUTED"


def test_a_circle_can_be_allowed():
    """The keyword that the counterexample names passes the system."""
    check(evolve(philosophers(is_ordered=False), deadlock="allowed"))


def test_the_default_rule_is_no_property_of_its_own():
    """A system without properties is still not checked, and a search ends as soon as its own properties are decided."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        while True:
            await label("count")
            s.count += me

    @reachable
    def counts_to_three(s: Shared) -> Claims:
        yield claim(s.count == 3, "the count is 3")

    with pytest.raises(PropertyFailed, match="nothing was checked"):
        check(evolve(spin_locks(is_ordered=True), properties=[]))
    named = check_system(spin_locks(is_ordered=True), properties=["no-deadlock"])
    assert verdicts(named) == {"no-deadlock": "UNDETERMINED"}
    endless = System(Shared(), components=[thread], properties=[counts_to_three], bounds=Bounds(states=1_000))
    assert check(endless).states < 10


@pytest.mark.slow
@pytest.mark.parametrize("is_ordered", [False, True])
def test_random_runs_use_the_same_rule(is_ordered):
    """`explore` and the state machine find the circle, and pass the order."""
    system = philosophers(is_ordered=is_ordered)
    found = explore_system(system, seed=0, examples=20)
    assert verdicts(found).get("no-deadlock") == (None if is_ordered else "REFUTED")
    machine = to_state_machine(system)()
    for me in (0, 1) if is_ordered else (0, 1, 2):
        machine.take(f"thread[{me}].acquire()")
    if is_ordered:
        machine.is_no_deadlock()
    else:
        with pytest.raises(PropertyFailed, match="wait for each other"):
            machine.is_no_deadlock()
