"""A token goes round a ring, and a station sends when it has it. Weak fairness lets the first station send."""

from typing import Literal, NewType

from clusterproof import Component, Map, System, Whenever, leads_to, require, state, weak

Station = NewType("Station", int)
FIRST = Station(0)


@state
class Ring:
    """What each station does, and who has the token."""

    at: Map[Station, Literal["idle", "packed", "waiting", "sending"]]
    token: Station = FIRST


@leads_to
def the_first_sends(s: Ring) -> Whenever:
    """The first station does not wait forever."""
    return Whenever(given=s.at[FIRST] == "waiting", then=s.at[FIRST] == "sending")


def system(size: int = 9) -> System[Ring]:
    """Return a ring with this many stations."""
    stations = Component("stations", each=Station)

    @stations.action
    def prepare(s: Ring, me: Station) -> None:
        require(s.at[me] in ("idle", "packed"))
        s.at[me] = "packed" if s.at[me] == "idle" else "waiting"

    @stations.action(fair=weak)
    def use_token(s: Ring, me: Station) -> None:
        require(s.token == me)
        if s.at[me] == "waiting":
            s.at[me] = "sending"
            return
        if s.at[me] == "sending":
            s.at[me] = "idle"
        s.token = Station((me + 1) % size)

    ring = Ring(at=Map((Station(n), "idle") for n in range(size)))
    return System(ring, components=[stations], properties=[the_first_sends])
