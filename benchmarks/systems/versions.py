"""Clients increment counters with optimistic concurrency: a write succeeds only if the version is the one they read."""

from typing import NewType

from clusterproof import Claims, Component, HeldSerial, Map, Serial, System, always, claim, fresh, require, state

ClientId = NewType("ClientId", int)
Key = NewType("Key", int)
KEYS, MODULUS = 2, 5


@state
class Counter:
    """A stored number."""

    value: int = 0
    version: Serial = 0


@state
class Client:
    """What a client has read."""

    key: Key | None = None
    value: int = 0
    version: HeldSerial = None


@state
class Store:
    """The counters and their clients."""

    counters: Map[Key, Counter]
    clients: Map[ClientId, Client]


clients = Component("clients", each=ClientId)


@clients.action
def read(s: Store, me: ClientId, key: Key) -> None:
    """A client reads a counter."""
    own, counter = s.clients[me], s.counters[key]
    require(own.key is None)
    own.key, own.value, own.version = key, counter.value, counter.version


@clients.action
def write(s: Store, me: ClientId) -> None:
    """It writes the next value, unless somebody else was faster."""
    own = s.clients[me]
    counter = s.counters[require(own.key)]
    if counter.version == own.version:
        counter.value, counter.version = (own.value + 1) % MODULUS, fresh
    own.key, own.value, own.version = None, 0, None


@always
def versions_name_values(s: Store, c: ClientId) -> Claims:
    """A client with the newest version has the newest value."""
    own = s.clients[c]
    if own.key is not None and s.counters[own.key].version == own.version:
        yield claim(s.counters[own.key].value == own.value, "equal versions have equal values", c)


def system(size: int = 3) -> System[Store]:
    """Return a store with this many clients."""
    store = Store(
        counters=Map((Key(n), Counter()) for n in range(KEYS)),
        clients=Map((ClientId(n), Client()) for n in range(size)),
    )
    return System(store, components=[clients], properties=[versions_name_values])
