"""Multi-Paxos with interchangeable replicas, whose names are inside a growing set of messages.

One promise covers all positions of the log. The leader of a ballot proposes its number where it may choose.
Source: L. Lamport, "Paxos Made Simple" (2001), section 3.
"""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state

ReplicaId = NewType("ReplicaId", str)
Ballot = NewType("Ballot", int)
Position = NewType("Position", int)
Vote = tuple[int, int]
"""A ballot and a value; (0, 0) before the first vote."""


@state
class Replica:
    """The promised ballot of a replica, its last vote for each position, and the ballot that it leads."""

    votes: tuple[Vote, ...]
    promised: int = 0
    leads: int = 0


@state
class Campaign:
    """A replica asks for promises."""

    ballot: int


@state
class Promise:
    """A replica takes part in no earlier ballot."""

    sender: ReplicaId
    ballot: int
    votes: tuple[Vote, ...]


@state
class Proposal:
    """The value of a ballot for a position."""

    ballot: int
    position: int
    value: int


@state
class Voted:
    """A replica has accepted the proposal of a ballot."""

    sender: ReplicaId
    ballot: int
    position: int


@state
class Group:
    """The replicas, all messages so far, and the positions with the values that were decided."""

    replicas: Map[ReplicaId, Replica]
    sent: frozenset[Campaign | Promise | Proposal | Voted] = frozenset()
    decided: frozenset[tuple[int, int]] = frozenset()


replica = Component("replica", each=ReplicaId)


@replica.action
def campaign(group: Group, r: ReplicaId, ballot: Ballot) -> None:
    """Begin a ballot that nobody has begun."""
    require(ballot > group.replicas[r].promised and Campaign(ballot=ballot) not in group.sent)
    group.replicas[r].leads = ballot
    group.sent |= {Campaign(ballot=ballot)}


@replica.action
def promise(group: Group, r: ReplicaId) -> None:
    """Answer a later ballot with the votes so far."""
    own = group.replicas[r]
    own.promised = choose(m for m in group.sent if isinstance(m, Campaign) and m.ballot > own.promised).ballot
    group.sent |= {Promise(sender=r, ballot=own.promised, votes=own.votes)}


@replica.action
def propose(group: Group, r: ReplicaId, position: Position) -> None:
    """With the promises of a majority, propose the value of their latest vote."""
    ballot = group.replicas[r].leads
    require(not any(isinstance(m, Proposal) and (m.ballot, m.position) == (ballot, position) for m in group.sent))
    votes = [m.votes[position] for m in group.sent if isinstance(m, Promise) and m.ballot == ballot]
    require(2 * len(votes) > len(group.replicas))
    group.sent |= {Proposal(ballot=ballot, position=position, value=max(votes)[1] or ballot)}


@replica.action
def vote(group: Group, r: ReplicaId) -> None:
    """Accept a proposal of the promised ballot."""
    own = group.replicas[r]
    asked = choose(m for m in group.sent if isinstance(m, Proposal) and m.ballot == own.promised)
    own.votes = (*own.votes[: asked.position], (asked.ballot, asked.value), *own.votes[asked.position + 1 :])
    group.sent |= {Voted(sender=r, ballot=asked.ballot, position=asked.position)}


@replica.action
def decide(group: Group, r: ReplicaId) -> None:
    """Decide an own proposal that a majority has accepted."""
    ballot = group.replicas[r].leads
    own = choose(m for m in group.sent if isinstance(m, Proposal) and m.ballot == ballot)
    voted = [m for m in group.sent if isinstance(m, Voted) and (m.ballot, m.position) == (ballot, own.position)]
    require(2 * len(voted) > len(group.replicas))
    group.decided |= {(own.position, own.value)}


@always
def agreement(group: Group) -> Claims:
    """No position has two values."""
    yield claim(len(dict(group.decided)) == len(group.decided), "each position has one value")


def system(replicas: int = 3, ballots: int = 2, positions: int = 2) -> System[Group]:
    """Return a group of replicas that fills this many positions in this many ballots."""
    names = [ReplicaId(f"r{number}") for number in range(replicas)]
    return System(
        Group(replicas=Map(dict.fromkeys(names, Replica(votes=((0, 0),) * positions)))),
        components=[replica],
        properties=[agreement],
        domains={Ballot: range(1, ballots + 1), Position: range(positions)},
        symmetric=[ReplicaId],
    )
