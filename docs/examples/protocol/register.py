"""A server sends each write to its copy over a network that may lose it, and a read may reach either of them."""

from typing import NewType

from clusterproof import Claims, Component, System, always, choose, state
from clusterproof.linearizability import History, answered, called, linearizable, register
from clusterproof.networks import Bag, Network

Node = NewType("Node", str)
SERVER, COPY = Node("server"), Node("copy")


@state
class Update:
    """A message. Each needs the fields `sender` and `to`."""

    sender: Node
    to: Node
    value: int


@state
class Store:
    """The two values, the messages in flight, and the calls and answers that the clients have seen."""

    value: int = 0
    copied: int = 0
    sent: Bag[Update] = frozenset()
    history: History[str, int] = ()


network = Network("sent", loses=True)
servers = Component("servers")


@servers.action
def write(s: Store) -> None:
    """Answer Ann at once, although the update is still on its way."""
    s.value = 1
    network.send(s, Update(sender=SERVER, to=COPY, value=1))
    s.history = answered(called(s.history, "ann", "write", 1), "ann")


@servers.action
def copy(s: Store) -> None:
    """Take an update from the network."""
    s.copied = network.receive(s, COPY, Update).value


@servers.action
def read(s: Store) -> None:
    """Answer Bob from the server or from its copy."""
    if len(s.history) <= 2:
        s.history = answered(called(s.history, "bob", "read"), "bob", choose([s.value, s.copied]))


@always
def is_one_register(s: Store) -> Claims:
    """The clients cannot tell the two servers from one register that begins with 0."""
    yield linearizable(s.history, register(0))


system = System(Store(), components=[servers, network], properties=[is_one_register], budgets={network.lose: 1})
