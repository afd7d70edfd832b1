"""Systems whose processes spin or wait for messages, after a fault or beside others."""

from support.systems.waits import Shared, acquire, after_a_fault, greetings, order, spin_locks, system_of, with_fault

from clusterproof import Component, evolve, label, process, require, unbounded


async def spin(s: Shared, lock: int) -> None:
    """Wait for a lock in a loop that tests it first."""
    await label("try")
    while not s.free[lock]:
        await label("spin")
    s.free[lock] = False


async def retry(s: Shared, lock: int) -> None:
    """Wait for a lock in a set, in a loop with one label."""
    while True:
        await label("try")
        if lock not in s.taken:
            s.taken |= {lock}
            return


def spinning_after_a_fault(*, is_ordered: bool):
    """The same threads spin."""
    return after_a_fault(is_ordered=is_ordered, acquire=spin)


def retrying_after_a_fault(*, is_ordered: bool):
    """The same threads repeat their attempts."""
    return after_a_fault(is_ordered=is_ordered, acquire=retry)


def spinning_at_the_end(*, is_ordered: bool):
    """The spin is the last loop of each thread, but no place to wait for work."""

    @process(ids=[0, 1])
    async def thread(s: Shared, me: int) -> None:
        await acquire(s, order(me, 2, is_ordered=is_ordered)[0])
        await label("try")
        while not s.free[order(me, 2, is_ordered=is_ordered)[1]]:
            await label("spin")
        s.free[0] = s.free[1] = True

    return system_of(thread)


def beside_strangers(system):
    """Return the system with an action, an idle process and an endless fault, which use none of its fields."""
    stranger = Component("stranger")

    @stranger.action
    def show(s: Shared) -> None:
        s.shown = 1

    @stranger.fault
    def flicker(s: Shared) -> None:
        s.is_dark = not s.is_dark

    @process
    async def idler(s: Shared) -> None:
        await label("idle")
        require(s.shown == 2)

    return system_of(*system.components, stranger, idler, budgets={**system.budgets, show: 1, flicker: unbounded})


def spinning_beside_strangers(*, is_ordered: bool):
    """Others act, too."""
    return beside_strangers(spin_locks(is_ordered=is_ordered))


def greetings_beside_strangers(*, is_ordered: bool):
    """Others act, and a message may be lost. Without an order, the peers hang before that."""
    return beside_strangers(greetings(is_ordered=is_ordered, losses=1))


def on_call(faults: int):
    """Two repairers wait for a fault that need never happen."""

    @process(ids=[0, 1])
    async def repairer(s: Shared, me: int) -> None:
        await label("boot")
        await label("repair")
        require(s.is_broken)

    system = with_fault(system_of(repairer))
    return beside_strangers(evolve(system, budgets=dict.fromkeys(system.budgets, faults)))


def polling_client():
    """A client spins for an answer, and the server for a request, which a fault has lost."""

    @process
    async def client(s: Shared) -> None:
        while True:
            await label("ask")
            s.count = 1
            while not s.active[1]:
                await label("spin")
            s.active[1] = False

    @process
    async def server(s: Shared) -> None:
        while True:
            await label("prepare")
            while s.count == 0:
                await label("spin")
            s.count, s.active[1] = 0, True

    def lose(s: Shared) -> None:
        s.count = 0

    return with_fault(system_of(client, server), lose)


def spinning_producers():
    """Two producers spin beside a full buffer, because a fault has stopped the consumer."""

    @process(ids=[0, 1])
    async def producer(s: Shared, me: int) -> None:
        while True:
            await label("make")
            while s.count == 2:
                await label("spin")
            s.count += 1

    @process
    async def consumer(s: Shared) -> None:
        while True:
            await label("take")
            require(s.count > 0)
            s.count -= 1

    return with_fault(system_of(producer, consumer), lambda s: consumer.restart(s, at="done"))


def polling_workers():
    """Two workers poll at the top of their loops, after they have done all the work."""

    @process(ids=[0, 1])
    async def worker(s: Shared, me: int) -> None:
        while True:
            await label("idle")
            while s.count == 2:
                await label("poll")
            s.count += 1

    return system_of(worker)
