"""Four equal caches share a line with the protocol MSI. An invalid copy keeps its old value."""

from typing import Literal, NewType

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state

Cache = NewType("Cache", str)
CACHES = [Cache(f"c{n}") for n in range(4)]


@state
class Line:
    """The mode and the copy of each cache, and the value in the memory."""

    mode: Map[Cache, Literal["invalid", "reading", "writing", "shared", "modified"]]
    copy: Map[Cache, int]
    memory: int = 0


@always
def copies_are_fresh(s: Line, c: Cache) -> Claims:
    """A shared copy is the newest value."""
    if s.mode[c] == "shared":
        yield claim(s.copy[c] == s.memory and "modified" not in s.mode.values(), "nobody has a newer value", c)


def system(size: int = 7) -> System[Line]:
    """Return a line with this many different values."""
    caches = Component("caches", each=Cache)

    @caches.action
    def ask(s: Line, me: Cache) -> None:
        require(s.mode[me] == "invalid")
        s.mode[me] = "writing" if choose([False, True], label="writes") else "reading"

    @caches.action
    def get(s: Line, me: Cache) -> None:
        require(s.mode[me] in ("reading", "writing") and "modified" not in s.mode.values())
        require(s.mode[me] == "reading" or "shared" not in s.mode.values())
        s.mode[me], s.copy[me] = "shared" if s.mode[me] == "reading" else "modified", s.memory

    @caches.action
    def increment(s: Line, me: Cache) -> None:
        require(s.mode[me] == "modified")
        s.copy[me] = (s.copy[me] + 1) % size

    @caches.action
    def evict(s: Line, me: Cache) -> None:
        require(s.mode[me] in ("shared", "modified"))
        s.mode[me], s.memory = "invalid", s.copy[me]

    line = Line(mode=Map((c, "invalid") for c in CACHES), copy=Map((c, 0) for c in CACHES))
    return System(line, components=[caches], properties=[copies_are_fresh], symmetric=[Cache])
