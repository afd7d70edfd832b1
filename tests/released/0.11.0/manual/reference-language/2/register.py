from typing import NewType

from clusterproof import Claims, Component, System, always, choose, state
from clusterproof.linearizability import History, answered, called, linearizable, register
from clusterproof.networks import Bag, Network

Node = NewType("Node", str)
SERVER, COPY = Node("server"), Node("copy")


@state
class Update:
    sender: Node
    to: Node
    value: int


@state
class Store:
    value: int = 0
    copied: int = 0
    sent: Bag[Update] = frozenset()
    history: History[str, int] = ()


network = Network("sent", loses=True)
servers = Component("servers")


@servers.action
def write(s: Store) -> None:
    s.value = 1
    network.send(s, Update(sender=SERVER, to=COPY, value=1))
    s.history = answered(called(s.history, "ann", "write", 1), "ann")


@servers.action
def copy(s: Store) -> None:
    s.copied = network.receive(s, COPY, Update).value


@servers.action
def read(s: Store) -> None:
    if len(s.history) <= 2:
        s.history = answered(called(s.history, "bob", "read"), "bob", choose([s.value, s.copied]))


@always
def is_one_register(s: Store) -> Claims:
    yield linearizable(s.history, register(0))


system = System(Store(), components=[servers, network], properties=[is_one_register], budgets={network.lose: 1})
