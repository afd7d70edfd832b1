"""Two threads take two locks in opposite orders."""

from clusterproof import Claims, System, always, claim, label, process, require, state, weak

IS_MENDED = False


@state
class Locks:
    held: tuple[str, ...] = ()


def take(s: Locks, name: str) -> None:
    require(name not in s.held)
    s.held = tuple(sorted((*s.held, name)))


@process(fair=weak)
async def reader(s: Locks) -> None:
    await label("first")
    take(s, "index")
    await label("second")
    take(s, "table")
    await label("release")
    s.held = ()


@process(fair=weak)
async def writer(s: Locks) -> None:
    await label("first")
    take(s, "index" if IS_MENDED else "table")
    await label("second")
    take(s, "table" if IS_MENDED else "index")
    await label("release")
    s.held = ()


@always
def held_once(s: Locks) -> Claims:
    yield claim(len({*s.held}) == len(s.held), "no lock is held twice")


system = System(Locks(), components=[reader, writer], properties=[held_once])
allowed = System(Locks(), components=[reader, writer], properties=[held_once], deadlock="allowed")
