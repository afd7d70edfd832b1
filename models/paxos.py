"""Paxos: acceptors agree on one value, although messages are lost and several leaders compete.

Source: Lamport, "Paxos Made Simple". With two ballots there are as many states as in the model MCPaxosTiny of the TLA+
examples: 3,921.
"""

from collections.abc import Iterator
from itertools import combinations, product
from typing import NewType

from clusterproof import Claims, Component, Map, SetOf, System, always, choose, claim, reachable, require, state

# --- state

Acceptor = NewType("Acceptor", str)
Value = NewType("Value", str)
Ballot = NewType("Ballot", int)
ACCEPTORS = tuple(map(Acceptor, ("a1", "a2", "a3")))
VALUES = tuple(map(Value, ("v1", "v2")))


@state
class Prepare:
    """The leader of a ballot asks for promises."""

    ballot: Ballot


@state
class Vote:
    """An acceptor votes for the value of a ballot."""

    acceptor: Acceptor
    ballot: Ballot
    value: Value


@state
class Promise:
    """An acceptor promises to take part in no earlier ballot, and reports its last vote."""

    acceptor: Acceptor
    ballot: Ballot
    last: Vote | None


@state
class Propose:
    """The leader of a ballot asks for votes."""

    ballot: Ballot
    value: Value


Message = Prepare | Promise | Propose | Vote


@state
class Paxos:
    """The messages and the memory of the acceptors."""

    sent: SetOf[Message]
    """All messages ever sent. Each may arrive at any time, or never."""
    promised: Map[Acceptor, int]
    """The latest ballot in which each acceptor has taken part, or -1."""
    last: Map[Acceptor, Vote | None]
    """The last vote of each acceptor."""


# --- actions

leader = Component("leader")
acceptor = Component("acceptor", each=Acceptor)


@leader.action
def prepare(s: Paxos, b: Ballot) -> None:
    """Somebody begins a ballot."""
    s.sent.add(Prepare(ballot=b))


@leader.action
def propose(s: Paxos, b: Ballot, v: Value) -> None:
    """With promises of a majority, the leader proposes the value of their latest vote, or any if there is none."""
    require(not [*received(s, Propose, b)])
    promises = {m.acceptor: m.last for m in received(s, Promise, b)}
    majorities = ([promises[a] for a in some] for some in majority() if promises.keys() >= set(some))
    require(any(allows(votes, v) for votes in majorities))
    s.sent.add(Propose(ballot=b, value=v))


@acceptor.action
def promise(s: Paxos, a: Acceptor) -> None:
    """An acceptor answers the leader of a later ballot."""
    asked = choose(m for m in s.sent if isinstance(m, Prepare) and m.ballot > s.promised[a])
    s.promised[a] = asked.ballot
    s.sent.add(Promise(acceptor=a, ballot=asked.ballot, last=s.last[a]))


@acceptor.action
def vote(s: Paxos, a: Acceptor) -> None:
    """An acceptor votes, unless it has promised not to."""
    asked = choose(m for m in s.sent if isinstance(m, Propose) and m.ballot >= s.promised[a])
    s.promised[a] = asked.ballot
    s.last[a] = Vote(acceptor=a, ballot=asked.ballot, value=asked.value)
    s.sent.add(Vote(acceptor=a, ballot=asked.ballot, value=asked.value))


def received[M: (Promise, Propose, Vote)](s: Paxos, kind: type[M], b: Ballot) -> Iterator[M]:
    """The messages of one kind and ballot."""
    return (m for m in s.sent.universe if isinstance(m, kind) and m.ballot == b and m in s.sent)


def majority() -> Iterator[tuple[Acceptor, ...]]:
    """Every smallest majority; any two of them have an acceptor in common."""
    return combinations(ACCEPTORS, len(ACCEPTORS) // 2 + 1)


def allows(votes: list[Vote | None], v: Value) -> bool:
    """Whether a value may be proposed after these last votes."""
    latest = max((known.ballot for known in votes if known), default=-1)
    return latest < 0 or any(known.value == v for known in votes if known and known.ballot == latest)


# --- properties


def chosen(s: Paxos, v: Value) -> bool:
    """Whether a majority has voted for a value in the same ballot."""
    ballots = {m.ballot for m in s.sent.universe if isinstance(m, Vote)}
    votes = ({m.acceptor for m in received(s, Vote, b) if m.value == v} for b in sorted(ballots))
    return any(len(who) > len(ACCEPTORS) // 2 for who in votes)


@always
def one_value_is_chosen(s: Paxos) -> Claims:
    """The acceptors never agree on two values."""
    both = [v for v in VALUES if chosen(s, v)]
    yield claim(len(both) < 2, "at most one value is chosen", *both)


@reachable
def a_value_can_be_chosen(s: Paxos, v: Value) -> Claims:
    """Each value has a chance."""
    yield claim(chosen(s, v), "the value is chosen", v)


# --- system


def system(ballots: int = 3) -> System[Paxos]:
    """Return Paxos with three acceptors, two values and this many ballots. Only with three do votes compete."""
    numbers = tuple(map(Ballot, range(ballots)))
    votes = [Vote(acceptor=a, ballot=b, value=v) for a, b, v in product(ACCEPTORS, numbers, VALUES)]
    messages: list[Message] = [Prepare(ballot=b) for b in numbers]
    messages += [Promise(acceptor=a, ballot=b, last=None) for a, b in product(ACCEPTORS, numbers)]
    messages += [Promise(acceptor=m.acceptor, ballot=b, last=m) for m, b in product(votes, numbers) if m.ballot < b]
    messages += [Propose(ballot=b, value=v) for b, v in product(numbers, VALUES)]
    messages += votes
    return System(
        Paxos(
            sent=SetOf(messages),
            promised=Map(dict.fromkeys(ACCEPTORS, -1)),
            last=Map(dict.fromkeys(ACCEPTORS)),
        ),
        components=[leader, acceptor],
        properties=[one_value_is_chosen, a_value_can_be_chosen],
        domains={Ballot: numbers, Value: VALUES},
        name="paxos",
    )
