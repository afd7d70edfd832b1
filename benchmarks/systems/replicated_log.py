"""Leaders copy their logs to followers, over a network that may lose and duplicate messages.

An election is one step, and a message carries the whole log. Source: D. Ongaro, J. Ousterhout, "In Search of an
Understandable Consensus Algorithm" (2014).
"""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, claim, require, state
from clusterproof.networks import Bag, Network

ServerId = NewType("ServerId", int)


@state
class Server:
    """The term of a server, the terms of its entries, and how many of them it knows to be committed."""

    term: int = 0
    leads: bool = False
    log: tuple[int, ...] = ()
    committed: int = 0


@state
class Append:
    """A leader sends its log."""

    sender: ServerId
    to: ServerId
    term: int
    log: tuple[int, ...]


@state
class Stored:
    """A follower has this many entries of the leader."""

    sender: ServerId
    to: ServerId
    term: int
    length: int


@state
class Group:
    """The servers, and the messages in flight."""

    servers: Map[ServerId, Server]
    sent: Bag[Append | Stored] = frozenset()


def freshness(log: tuple[int, ...]) -> tuple[int, int]:
    """The last term and the length of a log. Only a server with the larger pair can get the other's vote."""
    return log[-1] if log else 0, len(log)


@always
def commits_agree(group: Group, one: ServerId, other: ServerId) -> Claims:
    """Two servers have the same entries, as far as both know them to be committed."""
    length = min(group.servers[one].committed, group.servers[other].committed)
    yield claim(group.servers[one].log[:length] == group.servers[other].log[:length], "committed entries agree", one)


def system(terms: int = 2, entries: int = 2, in_flight: int = 2) -> System[Group]:
    """Return three servers, with limits on terms, on the entries of a log, and on the messages in flight."""
    server, network = Component("server", each=ServerId), Network("sent", loses=True, duplicates=True)

    @server.action
    def elect(group: Group, me: ServerId, voter: ServerId) -> None:
        own, other = group.servers[me], group.servers[voter]
        term = max(own.term, other.term) + 1
        require(me != voter and term <= terms and freshness(own.log) >= freshness(other.log))
        own.term, own.leads = term, True
        other.term, other.leads = term, False

    @server.action
    def add_entry(group: Group, me: ServerId) -> None:
        own = group.servers[me]
        require(own.leads and len(own.log) < entries)
        own.log += (own.term,)

    @server.action
    def replicate(group: Group, me: ServerId, follower: ServerId) -> None:
        own = group.servers[me]
        require(me != follower and own.leads and len(own.log) > own.committed)
        require(len(network.waiting(group)) < in_flight)
        network.send(group, Append(sender=me, to=follower, term=own.term, log=own.log))

    @server.action
    def receive(group: Group, me: ServerId) -> None:
        message = network.receive(group, me, Append, Stored)
        own = group.servers[me]
        match message:
            case Append() if message.term >= own.term:
                own.term, own.leads = message.term, False
                if own.log[: len(message.log)] != message.log:
                    own.log = message.log
                network.send(group, Stored(sender=me, to=message.sender, term=own.term, length=len(message.log)))
            case Stored() if own.leads and message.term == own.term == own.log[message.length - 1]:
                own.committed = max(own.committed, message.length)

    return System(
        Group(servers=Map((ServerId(number), Server()) for number in range(3))),
        components=[server, network],
        properties=[commits_agree],
        budgets={network.lose: 1, network.duplicate: 1},
    )
