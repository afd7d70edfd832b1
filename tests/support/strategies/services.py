"""Seeded random specifications that combine timers, deadlines, a table, serial numbers, a network and faults."""

import enum
import random
from collections.abc import Callable
from typing import Any, NewType

from clusterproof import (
    Claims,
    Component,
    HeldSerial,
    Map,
    Property,
    Serial,
    SetOf,
    System,
    Table,
    Timer,
    Whenever,
    choose,
    claim,
    fresh,
    require,
    require_change,
    state,
    strong,
    weak,
)  # fmt: skip
from clusterproof.networks import Bag, Network

Node = NewType("Node", str)
NODES = (Node("a"), Node("b"))


class Size(enum.Enum):
    """The type of a parameter, with a member that the Map of the state leaves out."""

    SMALL, LARGE, HUGE = range(3)


@state
class Note:
    """A message."""

    sender: Node
    to: Node
    number: int


@state
class Job:
    """An object that comes and goes."""

    uid: Serial = 0
    expires: Timer = Timer()


@state
class Config:
    """A record."""

    level: int = 0


@state
class Service:
    """One field of every kind."""

    number: int = 0
    timers: Map[Node, Timer] = Map({NODES[0]: Timer(2), NODES[1]: Timer()})
    jobs: Table[str, Job] = Table(("j1", "j2", "j3"))
    last: str | None = None
    up: SetOf[Node] = SetOf(NODES, NODES[:1])
    limits: Map[Size, int] = Map({Size.SMALL: 1, Size.LARGE: 2})
    version: Serial = 0
    seen: HeldSerial = None
    sent: Bag[Note] = frozenset()
    config: Config = Config()
    spare: Config = Config(level=1)
    printed: bytes = b""


NETWORK = Network("sent", loses=True, duplicates=True)

CONDITIONS: tuple[Callable[[Service, Node], bool], ...] = (
    lambda s, n: s.timers[n].due(),
    lambda s, n: s.timers[n].armed and not s.timers[n].due(),
    lambda s, n: not s.timers[n].armed,
    lambda s, n: s.number == 0,
    lambda s, n: s.number > 0,
    lambda s, n: n in s.up,
    lambda s, n: s.up <= {n},
    lambda s, n: s.last in s.jobs,
    lambda s, n: s.seen == s.version,
    lambda s, n: any(job.uid == s.seen for job in s.jobs.values()),
    lambda s, n: any(job.expires.due() for job in s.jobs.values()),
    lambda s, n: not NETWORK.waiting(s),
)
WITH_A_CAUSE = (*CONDITIONS, lambda s, n: s.timers[n].due(cause=s.number < 2))


def count(s: Service, _n: Node, size: Size) -> None:
    s.number = (s.number + size.value) % 3


def limit(s: Service, _n: Node, size: Size) -> None:
    s.number = choose(range(s.limits[size]))


def start(s: Service, n: Node, size: Size) -> None:
    s.timers[n] = Timer(size.value + 1)


def stop(s: Service, n: Node, _size: Size) -> None:
    s.timers[n] = Timer()


def create(s: Service, _n: Node, size: Size) -> None:
    require(len(s.jobs) < 2)
    s.last = s.jobs.add(Job(uid=fresh, expires=Timer(2)) if size is Size.SMALL else Job())


def delete(s: Service, _n: Node, _size: Size) -> None:
    del s.jobs[choose(s.jobs)]


def toggle(s: Service, n: Node, _size: Size) -> None:
    old, s.up = s.up, s.up ^ {n}
    s.number = len(old)


def write(s: Service, _n: Node, _size: Size) -> None:
    s.version = fresh


def read(s: Service, _n: Node, _size: Size) -> None:
    s.seen = choose([s.version, *(job.uid for job in s.jobs.values())])


def send(s: Service, n: Node, _size: Size) -> None:
    require(not s.sent)
    NETWORK.send(s, Note(sender=n, to=NODES[0], number=s.number))


def receive(s: Service, _n: Node, _size: Size) -> None:
    s.config.level = NETWORK.receive(s, NODES[0], Note).number % 2


def swap(s: Service, _n: Node, _size: Size) -> None:
    s.config, s.spare = s.spare, s.config
    s.printed = str(s.config).encode()


def changed(_s: Service, _n: Node, _size: Size) -> None:
    require_change()


EFFECTS = (count, limit, start, start, stop, create, delete, toggle, write, read, send, receive, swap)


def _action(draw: random.Random, name: str, conditions: Any) -> Any:
    guards, effects = draw.sample(conditions, draw.choice([0, 1, 1])), draw.sample(EFFECTS, draw.choice([1, 1, 2]))
    if effects == [create, read]:  # until its step ends, a new job may have the number 0, which a HeldSerial refuses
        effects.reverse()
    effects += [changed, count] * (draw.random() < 0.1)
    node, fixed = draw.choice(NODES), draw.choice(list(Size))

    def act(s: Service, n: Node, size: Size) -> None:
        require(all(guard(s, n) for guard in guards))
        for effect in effects:
            effect(s, n, size)

    def for_nodes(s: Service, n: Node) -> None:
        act(s, n, fixed if fixed is not Size.HUGE else Size.SMALL)

    def for_sizes(s: Service, size: Size) -> None:
        act(s, node, size)

    def alone(s: Service) -> None:
        for_nodes(s, node)

    function = draw.choice([alone, alone, for_nodes, for_sizes])
    function.__name__ = name
    return function


def _property(draw: random.Random, kind: Any) -> Property[Service]:
    (one, other), node = draw.sample(CONDITIONS, 2), draw.choice(NODES)

    def of_state(s: Service) -> Claims:
        yield claim(one(s, node) or not other(s, node), "it holds")

    def of_step(before: Service, after: Service) -> Claims:
        yield claim(one(before, node) or not other(after, node) or other(before, node), "it holds")

    def response(s: Service) -> Whenever:
        return Whenever(given=one(s, node), then=other(s, node))

    functions = {"step": of_step, "leads_to": response, "again_and_again": response}
    return Property(kind=kind, function=functions.get(kind, of_state), called=kind.replace("_", "-"))


def service(seed: int, *, actions: int = 4, conditions: Any = WITH_A_CAUSE) -> System[Service]:
    """Return a random timed system with a fault, and with a property of each kind."""
    draw, server = random.Random(seed), Component("server")
    paces = ({}, {}, {"urgent": False}, {"within_seconds": 1}, {"within_seconds": 2}, {"last": True})
    made = [
        server.action(fair=draw.choice([None, weak, weak, strong]), **draw.choice(paces))(function)
        for function in [_action(draw, f"act{number}", conditions) for number in range(actions)]
    ]
    budgets: Any = {
        server.fault(_action(draw, "fail", conditions)): 1,
        NETWORK.lose: 1,
        NETWORK.duplicate: draw.randrange(2),
    }
    budgets |= {action: draw.choice([1, 2]) for action in made if draw.random() < 0.4}
    kinds = ("always", "step", "reachable", "eventually_always", "always_eventually", "leads_to", "again_and_again")
    return System(
        Service(),
        components=[server, NETWORK],
        properties=[_property(draw, kind) for kind in kinds],
        budgets=budgets,
        fair=[draw.choice([weak, strong])(*made[:2])] * (draw.random() < 0.3),
        deadlock="forbidden",
    )
