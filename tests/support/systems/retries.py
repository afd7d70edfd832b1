"""Clients that retry a call until a timeout is over, with and without flaws."""

import random
from typing import Any

from clusterproof import (
    Claims,
    Component,
    System,
    Timer,
    Whenever,
    again_and_again,
    always_eventually,
    claim,
    eventually_always,
    label,
    leads_to,
    process,
    require,
    state,
    strong,
    weak,
)


@state
class Call:
    """The timeout runs from the start."""

    timeout: Timer = Timer(30)
    gave_up: bool = False


@eventually_always
def gives_up(s: Call) -> Claims:
    yield claim(s.gave_up, "the client gives up")


def retrying(*, restarts: int = 0, has_deadline: bool = True, clients: int = 1) -> System[Call]:
    """Return clients whose test is urgent, and whose call takes time.

    restarts: the flaw, in which each attempt starts a timeout of so many seconds.
    has_deadline: whether a call takes up to five seconds, or any time.
    """

    @process(ids=range(clients), fair=weak)
    async def client(s: Call, _me: int) -> None:
        while True:
            await label("test")
            if s.timeout.due():
                break
            if restarts:
                s.timeout = Timer(restarts)
            if has_deadline:
                await label("call", within_seconds=5)
            else:
                await label("slow_call", urgent=False)
        s.gave_up = True

    return System(Call(), components=[client], properties=[gives_up])


@state
class Phases:
    """Two timers, and the phase that the actions pass around."""

    phase: int = 0
    first: Timer = Timer(3)
    second: Timer = Timer()
    beside: int = 0


def random_retries(seed: int, *, has_neighbour: bool = False) -> System[Phases]:
    """Return a ring of urgent and slow actions that test and start timers, and actions that leave the ring.

    has_neighbour: whether a second ring runs beside it, so that the two can take turns at their urgent steps.
    """
    draw = random.Random(seed)
    size = draw.choice([2, 2, 3])
    paces: list[Any] = [{}, {}, {}, {"urgent": False}, {"within_seconds": 1}, {"within_seconds": 2}]

    def component(name: str, before: int, after: int, *, is_due: bool | None, of: str = "phase") -> Component:
        tested, started = draw.choice(["first", "first", "second"]), draw.choice(["", "", "", "first", "second"])
        seconds, made = draw.choice([1, 2, 4]), Component(name, fair=draw.choice([weak, weak, weak, strong]))

        @made.action(**draw.choice(paces))
        def act(s: Phases) -> None:
            require(getattr(s, of) == before and is_due in (None, getattr(s, tested).due()))
            setattr(s, of, after)
            if started:
                setattr(s, started, Timer(seconds))

        return made

    def has_left(s: Phases) -> Claims:
        yield claim(s.phase == size, "it has left the ring")

    def leaves(s: Phases) -> Whenever:
        return Whenever(given=s.phase == 1, then=s.phase == size)

    ring = [component(f"ring{n}", n, (n + 1) % size, is_due=None if n else False) for n in range(size)]
    exits = [component("leave", 0, size, is_due=True), component("back", size, 0, is_due=None)]
    properties = [
        eventually_always(name="ends")(has_left),
        always_eventually(name="returns")(has_left),
        leads_to(name="answers")(leaves),
        again_and_again(name="keeps-answering")(leaves),
    ]
    components = [*ring, *exits[: draw.choice([1, 1, 2])]]
    if has_neighbour:
        components += [component(f"beside{n}", n, 1 - n, is_due=None if n else False, of="beside") for n in (0, 1)]
    return System(Phases(), components=components, properties=properties)
