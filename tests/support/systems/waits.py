"""Systems whose processes wait: for each other, or because they have come to rest."""

from typing import NewType

from clusterproof import (
    Claims,
    Component,
    Map,
    System,
    always,
    choose,
    claim,
    label,
    process,
    require,
    state,
    weak,
)
from clusterproof.networks import Bag, Network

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
    asleep: frozenset[int] = frozenset()
    is_broken: bool = False
    is_dark: bool = False
    shown: int = 0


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


def with_fault(system, effect=lambda _: None):
    """Return the system with a fault that may happen once."""
    world = Component("world")

    @world.fault
    def strike(s: Shared) -> None:
        s.is_broken = True
        effect(s)

    return system_of(*system.components, world, budgets={**system.budgets, strike: 1})


def after_a_fault(*, is_ordered: bool, acquire=acquire):
    """Only a fault makes the second thread take the locks in its own order."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        await label("choose")
        first: int = me if s.is_broken and not is_ordered else 0
        await acquire(s, first)
        await acquire(s, 1 - first)
        await label("release")
        s.free[0], s.free[1], s.taken = True, True, frozenset()

    return with_fault(system_of(thread))


def beside_a_report(*, is_ordered: bool):
    """An unrelated action recomputes a field, so that a large search uses partial-order reduction."""
    status = Component("status", fair=weak)

    @status.action(recomputes=True, writes=("shown",))
    def report(s: Shared) -> None:
        s.shown = len(s.taken)

    return system_of(*locks_in_one_field(is_ordered=is_ordered).components, status)


def queue(*, is_ordered: bool):
    """Consumers sleep in a loop until there is an item. Without an order, they keep the mutex meanwhile."""

    @process
    async def producer(s: Shared) -> None:
        sent: int = 0
        while sent < 2:
            await acquire(s, 0)
            await label("put")
            sent += 1
            s.count, s.asleep, s.free[0] = s.count + 1, frozenset(), True

    @process(ids=[0, 1])
    async def consumer(s: Shared, me: int) -> None:
        while True:
            await acquire(s, 0)
            await label("test")
            while s.count == 0:
                s.asleep, s.free[0] = s.asleep | {me}, is_ordered
                await label("wait")
                require(me not in s.asleep and (s.free[0] or not is_ordered))
                s.free[0] = False
                await label("test_again")
            s.count, s.free[0] = s.count - 1, True

    return system_of(producer, consumer)


def crashing_producer():
    """The consumers sleep for good, because the producer has crashed outside the mutex."""
    system = queue(is_ordered=True)
    producer = system.components[0]

    def crash(s: Shared) -> None:
        require(producer.at(s) == "acquire")
        producer.restart(s, at="done")

    return with_fault(system, crash)


def crashing_holder(*, is_freed: bool):
    """A thread crashes while it holds the lock, and starts again."""

    @process(ids=[0, 1, 2])
    async def thread(s: Shared, me: int) -> None:
        await label("think")
        await acquire(s, 0)
        await label("release")
        s.free[0] = True

    def crash(s: Shared) -> None:
        require(thread.at(s, 0) == "release")
        thread.restart(s, 0)
        s.free[0] = is_freed

    return with_fault(system_of(thread), crash)


def full_buffer():
    """The only consumer has left, so the producers sleep in a loop beside a full buffer."""

    @process(ids=[0, 1])
    async def producer(s: Shared, me: int) -> None:
        while True:
            await acquire(s, 0)
            await label("test")
            while s.count == 1:
                s.asleep, s.free[0] = s.asleep | {me}, True
                await label("wait")
                require(me not in s.asleep and s.free[0])
                s.free[0] = False
                await label("test_again")
            s.count, s.free[0] = 1, True

    @process
    async def consumer(s: Shared) -> None:
        await label("take")
        require(s.free[0] and s.count == 1)
        s.count, s.asleep = 0, frozenset()

    return system_of(producer, consumer)


def pipeline():
    """Two workers wait in the middle of their work for a source that has reached its bound."""

    @process
    async def source(s: Shared) -> None:
        while True:
            await label("make")
            await label("put")
            require(s.shown < 2)
            s.shown, s.count = s.shown + 1, s.count + 1

    @process(ids=[0, 1])
    async def worker(s: Shared, me: int) -> None:
        while True:
            await label("prepare")
            await label("take")
            require(s.count > 0)
            s.count -= 1

    return with_fault(system_of(source, worker))


def broken_barrier():
    """Two threads wait at a barrier for a third, which has crashed."""

    @process(ids=[0, 1, 2])
    async def thread(s: Shared, me: int) -> None:
        await label("arrive")
        s.taken |= {me}
        await label("leave")
        require(len(s.taken) == 3)

    return with_fault(system_of(thread), lambda s: thread.restart(s, 0, at="done"))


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
