"""Snapshot isolation, where the first committer wins (Berenson and others, 1995). The store keeps every version."""

from typing import Literal, NewType

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state

Client = NewType("Client", int)


@state
class Version:
    """A committed write."""

    key: int
    writer: int
    time: int


@state
class Transaction:
    """What a client has read and written since its snapshot."""

    phase: Literal["new", "running", "committed", "aborted"] = "new"
    began: int = 0
    reads: frozenset[Version] = frozenset()
    writes: frozenset[int] = frozenset()


@state
class Store:
    """The time is the number of commits."""

    of: Map[Client, Transaction]
    versions: frozenset[Version]
    time: int = 0


def visible(s: Store, key: int, time: int) -> Version:
    """Return the version of a key in a snapshot."""
    return max((v for v in s.versions if v.key == key and v.time <= time), key=lambda v: v.time)


@always
def is_isolated(s: Store, c: Client) -> Claims:
    """Reads are repeatable, and no update is lost."""
    own = s.of[c]
    yield claim(all(v == visible(s, v.key, own.began) for v in own.reads), "it has read its snapshot", c)
    replaced = (visible(s, v.key, v.time - 1) for v in s.versions if v.writer == c)
    yield claim(all(v.time <= own.began for v in replaced), "it has replaced only what it could see", c)


def system(clients: int = 3, keys: int = 2, operations: int = 3) -> System[Store]:
    """Return a store in which each client runs one transaction."""
    client = Component("client", each=Client)

    @client.action
    def begin(s: Store, me: Client) -> None:
        require(s.of[me].phase == "new")
        s.of[me] = Transaction(phase="running", began=s.time)

    @client.action
    def access(s: Store, me: Client) -> None:
        own = s.of[me]
        require(own.phase == "running" and len(own.reads) + len(own.writes) < operations)
        key = choose(key for key in range(keys) if key not in own.writes)
        if choose([False, True], label="writes"):
            own.writes |= {key}
        else:
            own.reads |= {visible(s, key, own.began)}

    @client.action
    def end(s: Store, me: Client) -> None:
        own = s.of[me]
        require(own.phase == "running")
        if any(v.key in own.writes and v.time > own.began for v in s.versions):
            own.phase = "aborted"
        else:
            own.phase = "committed"
            s.time += 1
            s.versions |= {Version(key=key, writer=me, time=s.time) for key in own.writes}

    first = frozenset(Version(key=key, writer=0, time=0) for key in range(keys))
    store = Store(of=Map((Client(n + 1), Transaction()) for n in range(clients)), versions=first)
    return System(store, components=[client], properties=[is_isolated])
