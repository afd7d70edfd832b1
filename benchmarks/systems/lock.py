"""Workers share a lock, and take it with strong fairness. So the first gets it, and together they implement `turns`."""

from typing import Literal, NewType

import attrs

from clusterproof import Component, Map, System, Whenever, leads_to, require, state, strong, weak
from clusterproof.refinement import implements

Worker = NewType("Worker", int)
Phase = Literal["out", "waiting", "inside"]
FIRST = Worker(0)
SEEN: dict[str, Phase] = {"idle": "out", "packed": "out", "asked": "waiting", "holding": "inside", "worked": "inside"}


@state
class Lock:
    """What each worker has done last."""

    at: Map[Worker, Literal["idle", "packed", "asked", "holding", "worked"]]
    locked: bool = False


@state
class Turns:
    """The same, as users see it."""

    phase: Map[Worker, Phase]


workers = Component("workers", each=Worker)


@workers.action
def prepare(s: Lock, w: Worker) -> None:
    """A worker packs, and then asks for the lock."""
    require(s.at[w] in ("idle", "packed"))
    s.at[w] = "packed" if s.at[w] == "idle" else "asked"


@workers.action(fair=strong)
def take(s: Lock, w: Worker) -> None:
    """It takes the lock."""
    require(s.at[w] == "asked" and not s.locked)
    s.at[w], s.locked = "holding", True


@workers.action(fair=weak)
def finish(s: Lock, w: Worker) -> None:
    """It works, and then gives the lock back."""
    require(s.at[w] in ("holding", "worked"))
    s.at[w], s.locked = ("worked", True) if s.at[w] == "holding" else ("idle", False)


@leads_to
def the_first_gets_it(s: Lock) -> Whenever:
    """The first worker does not wait forever."""
    return Whenever(given=s.at[FIRST] == "asked", then=s.at[FIRST] == "holding")


def system(size: int = 9) -> System[Lock]:
    """Return a lock with this many workers."""
    lock = Lock(at=Map((Worker(n), "idle") for n in range(size)))
    return System(lock, components=[workers], properties=[the_first_gets_it])


def turns(size: int, fair: bool) -> System[Turns]:
    """Return users who take turns. If they are fair, each who waits enters, and leaves again."""
    users = Component("users", each=Worker)

    @users.action
    def ask(s: Turns, w: Worker) -> None:
        require(s.phase[w] == "out")
        s.phase[w] = "waiting"

    @users.action(fair=strong if fair else None)
    def enter(s: Turns, w: Worker) -> None:
        require(s.phase[w] == "waiting" and "inside" not in s.phase.values())
        s.phase[w] = "inside"

    @users.action(fair=weak if fair else None)
    def leave(s: Turns, w: Worker) -> None:
        require(s.phase[w] == "inside")
        s.phase[w] = "out"

    return System(Turns(phase=Map((Worker(n), "out") for n in range(size))), components=[users])


def as_turns(s: Lock) -> Turns:
    """Return what users see of the lock."""
    return Turns(phase=Map((w, SEEN[at]) for w, at in s.at.items()))


def refined(size: int = 9, fair: bool = True) -> System[Lock]:
    """Return the lock with the claim that it implements `turns`."""
    return implements(attrs.evolve(system(size), properties=[]), turns(size, fair), as_turns)
