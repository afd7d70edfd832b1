"""Registers behind a network: one server is linearizable, and two servers without communication are not.

Stateright's example "single-copy register" has 33 states with two clients and one server, and refutes two servers.
"""

from typing import Any, NewType

import pytest

from clusterproof import Claims, Component, Map, System, always, state
from clusterproof.checker.results.verdict import Verdict
from clusterproof.linearizability import History, answered, called, linearizable, register
from clusterproof.networks import Bag, Network

pytestmark = pytest.mark.slow

Node = NewType("Node", str)
Client = NewType("Client", Node)
CLIENTS = (Client(Node("ann")), Client(Node("bob")))


@state
class Put:
    """A request to store a value."""

    sender: Node
    to: Node
    value: str


@state
class PutOk:
    """The answer that a value is stored."""

    sender: Node
    to: Node


@state
class Get:
    """A request for the stored value."""

    sender: Node
    to: Node


@state
class GetOk:
    """The answer with the stored value."""

    sender: Node
    to: Node
    value: str


@state
class World:
    """The values of the servers, the messages, and the operations of the clients."""

    values: Map[Node, str]
    sent: Bag[Put | PutOk | Get | GetOk]
    history: History[Node, str] = ()


network = Network("sent", loses=True)
clients = Component("clients")
servers = Component("servers")


@clients.action
def ask(s: World, client: Client) -> None:
    """Let a client whose value is stored read a value, from another server if there is one."""
    stored = network.receive(s, client, PutOk)
    others = [server for server in s.values if server != stored.sender]
    network.send(s, Get(sender=client, to=(others or [stored.sender])[0]))


@servers.action
def serve(s: World, server: Node) -> None:
    """Let a server answer a request; the call and its answer are one step."""
    asked = network.receive(s, server, Put, Get)
    if isinstance(asked, Put):
        s.values[server] = asked.value
        s.history = answered(called(s.history, asked.sender, "write", asked.value), asked.sender)
        network.send(s, PutOk(sender=server, to=asked.sender))
    else:
        value = s.values[server]
        s.history = answered(called(s.history, asked.sender, "read"), asked.sender, value)
        network.send(s, GetOk(sender=server, to=asked.sender, value=value))


@always
def is_one_register(s: World) -> Claims:
    """Clients cannot distinguish the servers from a single register."""
    yield linearizable(s.history, register(""))


def world(*names: str, losses: int = 0) -> System[World]:
    """Return a system with two clients that have each sent a request to store a value."""
    there: Any = [Node(name) for name in names]
    puts = [Put(sender=c, to=there[i % len(there)], value=c[0]) for i, c in enumerate(CLIENTS)]
    start = World(values=Map(dict.fromkeys(there, "")), sent=frozenset((put, 1) for put in puts))
    return System(
        start,
        components=[clients, servers, network],
        properties=[is_one_register],
        budgets={network.lose: losses},
        domains={Client: CLIENTS},
    )


def test_one_server_is_a_register(check):
    """One server is linearizable, with as many states as in Stateright, and also if a message is lost."""
    kept, lossy = check(world("s1"), symmetry=False), check(world("s1", losses=1), symmetry=False)

    assert (kept.verdict, kept.states) == (Verdict.PROVED, 33)
    assert lossy.verdict is Verdict.PROVED
    assert lossy.states > 33


def test_two_servers_are_not(check):
    """Two servers are not linearizable, and the report shows the operations that no order explains."""
    result = check(world("s1", "s2"))
    operations = [each.text for each in result.traces[0].why.witnesses]

    assert result.verdict is Verdict.REFUTED
    assert operations[0].startswith("1-2 ann: write('a') -> ok")
    assert operations[1].startswith("3-4 ann: read() -> ''")
