"""The core of Raft: servers elect leaders, which copy their logs to the others, although messages are lost or late.

Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm". Here a leader sends its whole log.
An entry is the term in which it was written.
"""

from collections.abc import Iterator
from itertools import combinations_with_replacement, product
from typing import NewType

from clusterproof import Claims, Component, Map, SetOf, System, always, choose, claim, reachable, require, state

# --- state

Server = NewType("Server", str)
SERVERS = tuple(map(Server, ("s1", "s2", "s3")))
Log = tuple[int, ...]


@state
class Candidacy:
    """A candidate asks for votes, and shows how new its log is."""

    candidate: Server
    term: int
    log: Log


@state
class Vote:
    """A server votes for a candidate."""

    voter: Server
    candidate: Server
    term: int


@state
class Copy:
    """A leader sends its log."""

    leader: Server
    term: int
    log: Log


@state
class Copied:
    """A server confirms that it has the first `length` entries of the leader's log."""

    follower: Server
    term: int
    length: int


Message = Candidacy | Vote | Copy | Copied


@state
class Raft:
    """The servers and their messages."""

    sent: SetOf[Message]
    """All messages ever sent. Each may arrive at any time, or never."""
    leads: SetOf[Server]
    """The servers that consider themselves leaders."""
    term: Map[Server, int]
    vote: Map[Server, Server | None]
    """The candidate that each server has voted for in its term."""
    log: Map[Server, Log]
    committed: Log = ()
    """The longest log that a leader has committed."""


# --- actions

server = Component("server", each=Server)


@server.action
def stand(s: Raft, i: Server) -> None:
    """A server has heard nothing from a leader, and begins a new term."""
    asks = Candidacy(candidate=i, term=s.term[i] + 1, log=s.log[i])
    require(asks in s.sent.universe)  # this bounds the number of terms
    join(s, i, asks.term)
    s.vote[i] = i
    s.sent.add(asks)


@server.action
def elect(s: Raft, i: Server) -> None:
    """A server votes once in a term, for somebody whose log is at least as new."""
    asked = choose(m for m in s.sent if isinstance(m, Candidacy) and m.candidate != i and m.term >= s.term[i])
    join(s, i, asked.term)
    require(s.vote[i] in (None, asked.candidate) and newness(asked.log) >= newness(s.log[i]))
    s.vote[i] = asked.candidate
    s.sent.add(Vote(voter=i, candidate=asked.candidate, term=asked.term))


@server.action
def win(s: Raft, i: Server) -> None:
    """With the votes of a majority, a candidate leads."""
    require(s.vote[i] == i and is_majority(1 + sum(m.candidate == i for m in received(s, Vote, s.term[i]))))
    s.leads.add(i)


@server.action
def write(s: Raft, i: Server) -> None:
    """A leader takes a new entry from a client."""
    require(i in s.leads and Copy(leader=i, term=s.term[i], log=(*s.log[i], s.term[i])) in s.sent.universe)
    s.log[i] = (*s.log[i], s.term[i])


@server.action
def send(s: Raft, i: Server) -> None:
    """A leader sends its log."""
    require(i in s.leads)
    s.sent.add(Copy(leader=i, term=s.term[i], log=s.log[i]))


@server.action
def copy(s: Raft, i: Server) -> None:
    """A server takes over the log of a leader. It keeps further entries if the others are the same."""
    got = choose(m for m in s.sent if isinstance(m, Copy) and m.leader != i and m.term >= s.term[i])
    join(s, i, got.term)
    if s.log[i][: len(got.log)] != got.log:
        s.log[i] = got.log
    s.sent.add(Copied(follower=i, term=got.term, length=len(got.log)))


@server.action
def commit(s: Raft, i: Server) -> None:
    """An entry of the leader's own term is committed when a majority has it, and so are those before it."""
    require(i in s.leads and len(s.log[i]) > 0 and s.log[i][-1] == s.term[i])
    copies = {m.follower for m in received(s, Copied, s.term[i]) if m.length >= len(s.log[i])}
    require(is_majority(1 + len(copies)) and len(s.log[i]) > len(s.committed))
    s.committed = s.log[i]


def join(s: Raft, i: Server, term: int) -> None:
    """A server that hears of a later term takes part in it, and leads no more."""
    if term > s.term[i]:
        s.term[i], s.vote[i] = term, None
        s.leads.discard(i)


def received[M: (Vote, Copied)](s: Raft, kind: type[M], term: int) -> Iterator[M]:
    """The messages of one kind and term."""
    return (m for m in s.sent.universe if isinstance(m, kind) and m.term == term and m in s.sent)


def is_majority(servers: int) -> bool:
    """Whether this many servers are a majority."""
    return servers > len(SERVERS) // 2


def newness(log: Log) -> tuple[int, int]:
    """The key that orders logs: first by the term of the last entry, then by length."""
    return (log[-1] if log else 0, len(log))


# --- properties


@always
def one_leader_in_a_term(s: Raft) -> Claims:
    """Two servers never lead in the same term."""
    terms = [s.term[i] for i in s.leads]
    yield claim(len(set(terms)) == len(terms), "every term has at most one leader", *s.leads)


@always
def leaders_have_what_is_committed(s: Raft, i: Server) -> Claims:
    """A later leader has every committed entry, so nothing is lost."""
    if i in s.leads and s.committed and s.term[i] >= s.committed[-1]:
        yield claim(s.log[i][: len(s.committed)] == s.committed, "the leader has all committed entries", i)


@reachable
def entries_are_committed(s: Raft) -> Claims:
    """Something can be committed."""
    yield claim(len(s.committed) > 0, "an entry is committed")


# --- system


def system(terms: int = 2, entries: int = 1) -> System[Raft]:
    """Return Raft with three servers, and at most this many terms and log entries."""
    numbers = range(1, terms + 1)
    logs = [log for length in range(entries + 1) for log in combinations_with_replacement(numbers, length)]
    messages: list[Message] = []
    for i, term in product(SERVERS, numbers):
        messages += [Candidacy(candidate=i, term=term, log=log) for log in logs if newness(log)[0] < term]
        messages += [Vote(voter=i, candidate=j, term=term) for j in SERVERS if j != i]
        messages += [Copy(leader=i, term=term, log=log) for log in logs if newness(log)[0] <= term]
        messages += [Copied(follower=i, term=term, length=length) for length in range(entries + 1)]
    return System(
        Raft(
            sent=SetOf(messages),
            leads=SetOf(SERVERS),
            term=Map(dict.fromkeys(SERVERS, 0)),
            vote=Map(dict.fromkeys(SERVERS)),
            log=Map(dict.fromkeys(SERVERS, ())),
        ),
        components=[server],
        properties=[one_leader_in_a_term, leaders_have_what_is_committed, entries_are_committed],
        symmetric=[Server],
        name="raft",
    )
