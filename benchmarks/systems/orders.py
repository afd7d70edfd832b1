"""Workers fetch, build and ship, each within some seconds, so that no order is late."""

from typing import Literal, NewType

from clusterproof import Claims, Component, Map, System, Timer, always, claim, require, state

Worker = NewType("Worker", int)


@state
class Plant:
    """What each worker does next, and when its order is late."""

    at: Map[Worker, Literal["fetch", "build", "ship"]]
    late: Map[Worker, Timer]


workers = Component("workers", each=Worker)


@workers.action(within_seconds=2)
def fetch(s: Plant, w: Worker) -> None:
    """A worker takes an order."""
    require(s.at[w] == "fetch")
    s.at[w], s.late[w] = "build", Timer(9)


@workers.action(within_seconds=5)
def build(s: Plant, w: Worker) -> None:
    """It builds what was ordered."""
    require(s.at[w] == "build")
    s.at[w] = "ship"


@workers.action(within_seconds=3)
def ship(s: Plant, w: Worker) -> None:
    """It ships it."""
    require(s.at[w] == "ship")
    s.at[w], s.late[w] = "fetch", Timer()


@always
def on_time(s: Plant, w: Worker) -> Claims:
    """No order is late."""
    yield claim(not s.late[w].due(), "an order is shipped within 9 seconds", w)


def system(size: int = 4) -> System[Plant]:
    """Return a plant with this many workers."""
    ids = [Worker(n) for n in range(size)]
    plant = Plant(at=Map((w, "fetch") for w in ids), late=Map((w, Timer()) for w in ids))
    return System(plant, components=[workers], properties=[on_time])
