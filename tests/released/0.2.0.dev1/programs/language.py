"""Every name of docs/language.md in 0.2.0.dev1."""

from enum import Enum
from typing import Literal, NewType

import attrs

from clusterproof import (
    Action, Bounds, Claims, Component, HeldSerial, Map, Property, Serial, SetOf, SpecError, StepInfo, System, Table,
    Timer, Whenever, again_and_again, always, always_eventually, choose, claim, cover, eventually_always, evolve, field,
    fresh, leads_to, reachable, require, state, step, strong, unbounded, weak,
)  # fmt: skip
from clusterproof.linearizability import History, answered, called, linearizable, queue, register
from clusterproof.networks import Bag, Fifo, Network
from clusterproof.refinement import implements
from clusterproof.values import Latch

# --- a car park: all kinds of fields and properties
Car = NewType("Car", str)
TicketId = NewType("TicketId", str)
Hours = NewType("Hours", int)
RED, BLUE = CARS = (Car("red"), Car("blue"))


class Light(Enum):
    GO = "go"
    STOP = "stop"


@state
class Ticket:
    car: Car
    hours: int = 1


@state
class Gate:
    light: Light = Light.GO


def not_negative(_instance, _attribute, value):
    if value < 0:
        raise ValueError("negative")


@state
class Park:
    inside: SetOf[Car] = SetOf(CARS)
    visits: Map[Car, int] = Map(dict.fromkeys(CARS, 0))
    tickets: Table[TicketId, Ticket] = Table((TicketId("t1"), TicketId("t2")))
    gate: Gate = Gate()
    storms: int = field(default=0, validator=not_negative, display="storms so far")
    was_used: Latch = False


def is_long(t: TicketId, p: Park) -> bool:
    return p.tickets[t].hours > 1


def hours_of(t: TicketId, p: Park) -> int:
    return p.tickets[t].hours


def gate_is_open(p: Park) -> bool:
    return p.gate.light == Light.GO


def may_drive(p: Park, c: Car) -> bool:
    return gate_is_open(p)


drivers = Component("drivers", each=Car, fair=strong, runs_when=may_drive)
guard = Component("guard", fair=weak)


@drivers.action
def enter(p: Park, c: Car, hours: Hours) -> None:
    """A car takes a ticket."""
    require(c not in p.inside)
    p.inside.add(c)
    p.visits[c] = min(p.visits[c] + 1, 1)
    p.tickets.add(Ticket(car=c, hours=hours))
    p.was_used = True
    cover("somebody came")


@drivers.action
def leave(p: Park, c: Car, t: TicketId) -> None:
    """A car gives its ticket back."""
    ticket = require(p.tickets.get(t))
    require(ticket.car == c)
    del p.tickets[t]
    p.inside -= {c}


@guard.fault
def storm(p: Park, kind: Literal["rain", "hail"], loud: bool) -> None:
    """The gate closes."""
    require(p.gate.light == Light.GO)
    p.gate.light = Light.STOP
    p.storms = choose([0, 1], label="counted")


@guard.action(fair=weak)
def reopen(p: Park, light: Light) -> None:
    """The gate opens."""
    require(light == Light.GO)
    p.gate.light = light


@always
def tickets_match(p: Park) -> Claims:
    """There is a ticket for each car."""
    yield claim(len(p.tickets) == len(p.inside) and p.inside <= set(CARS), "one each", *p.inside)
    more = p.tickets.total(hours_of, p) - len(p.inside)
    yield claim(more == p.tickets.count(is_long, p), "hours add up", lambda: p.tickets.matching(is_long, p))
    yield claim(p.inside.isdisjoint(set(CARS) - p.inside) and (p.inside ^ p.inside) == (p.inside & set()), "sets")


@step
def only_drivers_drive(before: Park, after: Park, by: StepInfo) -> Claims:
    """The guard moves no car."""
    yield claim(before.inside == after.inside or by.component == "drivers", "drivers drive")


@reachable
def full(p: Park) -> Claims:
    """All cars may be inside."""
    yield claim(p.inside.is_full(), "full")


@eventually_always
def open_in_the_end(p: Park) -> Claims:
    """Storms end."""
    yield claim(gate_is_open(p), "open")


@always_eventually
def open_often(p: Park) -> Claims:
    """It never stays closed."""
    yield claim(gate_is_open(p), "open")


@leads_to
def cars_leave(p: Park, c: Car) -> Whenever:
    """Nobody stays."""
    return Whenever(given=c in p.inside, then=c not in p.inside)


@again_and_again
def used_if_open(p: Park) -> Whenever:
    """An open car park is used."""
    return Whenever(given=gate_is_open(p), then=len(p.inside) > 0)


@always
def empty(p: Park) -> Claims:
    """False."""
    yield claim(not p.inside, "nobody is inside")


park = System(
    Park(),
    components=[drivers, guard],
    properties=[tickets_match, only_drivers_drive, full, open_in_the_end, open_often, cars_leave, used_if_open],
    budgets={storm: 1},
    domains={Hours: [1, 2]},
    bounds=Bounds(seconds=200, states=100_000, depth=1000, memory_bytes=8 * 2**30),
    assumptions=["two cars"],
)
stormy = attrs.evolve(park, budgets={storm: unbounded}, properties=[open_in_the_end])
refuted = attrs.evolve(park, properties=[empty])
symmetric = attrs.evolve(park, properties=[tickets_match], symmetric=[Car], deadlock="forbidden")
alike = attrs.evolve(park, properties=[tickets_match], alike={Car: [CARS]}, sliced=True)
exchanged = attrs.evolve(park, properties=[only_drivers_drive], exchanged={Car: [CARS]})

assert evolve(Park(), storms=1).storms == 1
assert isinstance(enter, Action) and isinstance(full, Property) and issubclass(SpecError, Exception)
assert RED in enter.outcomes(Park(), RED, Hours(1))[""].inside
assert "last_in_proofs" in attrs.fields_dict(System)


# --- fairness of several actions, constraints, bounds, deadlock, several initial states
@state
class Counter:
    n: int = 0
    music: bool = False


house = Component("house")


@house.action
def count(s: Counter) -> None:
    """There is no last number."""
    s.n += 1


@house.action
def switch(s: Counter) -> None:
    """The radio goes on or off."""
    s.music = not s.music


once = Component("once")


@once.action
def cook(s: Counter) -> None:
    """Once."""
    s.n = 1


radio = Component("radio", runs_when=lambda s: s.n >= 0)


@radio.action
def turn(s: Counter) -> None:
    """The radio goes on or off."""
    s.music = not s.music


@always
def small(s: Counter) -> Claims:
    """The constraint."""
    yield claim(s.n <= 3, "small")


@always
def positive(s: Counter) -> Claims:
    """Never negative."""
    yield claim(s.n >= 0, "positive")


@eventually_always
def cooked(s: Counter) -> Claims:
    """It happens."""
    yield claim(s.n == 1, "cooked")


endless = System(Counter(), components=[house], properties=[positive], bounds=Bounds(states=100))
constrained = System([Counter(), Counter(n=2)], components=[house], properties=[positive], constraint=small)
deadlocked = System(Counter(), components=[once], properties=[positive], deadlock="forbidden")
unfair = System(Counter(), components=[once, radio], properties=[cooked], fair=[weak(cook, turn)])
fair = System(Counter(), components=[once, radio], properties=[cooked], fair=[strong(once), weak(turn)])
each_fair = attrs.evolve(park, properties=[cars_leave], fair=[weak(enter, leave, each=Car)])


# --- time and versions
@state
class Lease:
    version: Serial = 0
    read: HeldSerial = None
    expires: Timer = Timer()
    written: bool = False
    late: bool = False


client = Component("client", fair=weak)


@client.action(urgent=False)
def read(s: Lease) -> None:
    """The lease begins."""
    require(s.read is None)
    s.read = s.version
    s.expires = Timer(5)


@client.action(within_seconds=1)
def write(s: Lease) -> None:
    """It takes a second at most."""
    require(s.read == s.version and not s.written)
    s.late = s.expires.due()
    s.version = fresh
    s.written = True


@client.action(last=True)
def forget(s: Lease) -> None:
    """The timer is stopped."""
    require(s.written)
    s.expires = Timer()


@always
def in_time(s: Lease) -> Claims:
    """The write comes before the end of the lease."""
    yield claim(not s.late, "in time")


timed = System(Lease(), components=[client], properties=[in_time], timing="timed")
untimed = attrs.evolve(timed, timing="untimed")

# --- networks and linearizability
Node = NewType("Node", str)
A, B = Node("a"), Node("b")


@state
class Note:
    sender: Node
    to: Node
    number: int


def wire(kind, annotation, **faults):
    """Two notes are sent. Do they arrive in order, and once?"""

    @state
    class Wire:
        sent: annotation = frozenset()
        following: int = 1
        got: tuple[int, ...] = ()

    network = Network("sent", *kind, **faults)
    ends = Component("ends")

    @ends.action
    def send(s: Wire) -> None:
        """The next note."""
        require(s.following <= 2)
        network.send(s, Note(sender=A, to=B, number=s.following))
        s.following += 1

    @ends.action
    def receive(s: Wire) -> None:
        """Any note that arrives."""
        require(len(s.got) < 2)
        s.got = (*s.got, network.receive(s, B, Note, sender=A).number)

    @always
    def in_order(s: Wire) -> Claims:
        """1, then 2."""
        yield claim(s.got == (1, 2)[: len(s.got)], "in order")

    names = {"loses": "lose", "duplicates": "duplicate", "reorders": "reorder"}
    budgets = {getattr(network, names[each]): 1 for each in faults}
    return System(Wire(), components=[ends, network], properties=[in_order], budgets=budgets)


fifo = wire(["fifo"], Fifo[Note])
bag = wire([], Bag[Note])
as_set = wire(["set"], frozenset[Note])
faulty_fifo = wire(["fifo"], Fifo[Note], loses=True, duplicates=True, reorders=True)


@state
class Calls:
    history: History[str, int] = ()


def calls(specified, first, second, result):
    """Ann gives a 1, and then Bob gets the result."""
    clients = Component("clients")

    @clients.action
    def both(s: Calls) -> None:
        """One call after the other."""
        require(not s.history)
        s.history = answered(called(answered(called(s.history, "ann", first, 1), "ann"), "bob", second), "bob", result)

    @always
    def is_linearizable(s: Calls) -> Claims:
        """It looks like one object."""
        yield linearizable(s.history, specified)

    return System(Calls(), components=[clients], properties=[is_linearizable])


good_register = calls(register(0), "write", "read", 1)
stale_register = calls(register(0), "write", "read", 0)
good_queue = calls(queue(), "put", "take", 1)


# --- refinement
@state
class Used:
    used: bool = False


somebody = Component("somebody")


@somebody.action
def use(s: Used) -> None:
    """It is used."""
    s.used = True


def as_used(p: Park) -> Used:
    """What a state of the car park stands for."""
    return Used(used=p.was_used)


refines = implements(
    attrs.evolve(park, properties=[]), System(Used(), components=[somebody], name="used"), as_used
)
