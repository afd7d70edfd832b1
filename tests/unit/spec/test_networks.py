"""Predefined networks: the orders in which messages can arrive, and the effects of faults."""

from typing import Any, NewType

import pytest

from clusterproof import Claims, Component, SpecError, System, always, claim, state
from clusterproof.checker.check import check_system
from clusterproof.checker.search.engines.choice import ENGINES
from clusterproof.networks import Bag, Fifo, Network

Node = NewType("Node", str)
A, B = map(Node, "ab")


@state
class Note:
    """A numbered message."""

    sender: Node
    to: Node
    number: int


@state
class Stranger:
    """A message without a sender and a receiver."""

    text: str = ""


@state
class Unordered:
    """A network that delivers each message once, in any order."""

    sent: Bag[Note] = frozenset()
    got: tuple[int, ...] = ()


@state
class Ordered:
    """A network that delivers messages in the order in which they were sent."""

    sent: Fifo[Note] = frozenset()
    got: tuple[int, ...] = ()


@state
class Kept:
    """A network that delivers each message any number of times."""

    sent: frozenset[Note] = frozenset()
    got: tuple[int, ...] = ()


STATES: dict[str, Any] = {"bag": Unordered, "fifo": Ordered, "set": Kept}


def received(kind: Any, engine: str, **faults: Any) -> set[tuple[int, ...]]:
    """Return what B can receive in three messages after A has sent 1, 2 and 2."""
    network = Network("sent", kind, **{f"{name}s": True for name in faults})
    people = Component("people")

    @people.action
    def receive(s: Any) -> None:
        if len(s.got) < 3:
            s.got = (*s.got, network.receive(s, B, Note).number)

    seen: set[tuple[int, ...]] = set()

    @always
    def note(s: Any) -> Claims:
        seen.add(s.got)
        yield claim(True, "noted")

    start = STATES[kind]()
    post = Component("post")
    first = post.action(lambda s: network.send(s, *(Note(sender=A, to=B, number=n) for n in (1, 2, 2))))
    (full,) = first.outcomes(start).values()
    budgets = {getattr(network, name): times for name, times in faults.items()}
    check_system(System(full, components=[people, network], properties=[note], budgets=budgets), engine=engine)
    return {got for got in seen if len(got) == 3}


@pytest.mark.parametrize("engine", sorted(ENGINES))
@pytest.mark.parametrize(
    ("kind", "faults", "expected"),
    [
        ("bag", {}, {(1, 2, 2), (2, 1, 2), (2, 2, 1)}),
        ("fifo", {}, {(1, 2, 2)}),
        ("set", {}, {(a, b, c) for a in (1, 2) for b in (1, 2) for c in (1, 2)}),
        ("bag", {"lose": 1}, {(1, 2, 2), (2, 1, 2), (2, 2, 1)}),
        ("fifo", {"duplicate": 1}, {(1, 2, 2), (1, 1, 2)}),
        ("fifo", {"reorder": 1}, {(1, 2, 2), (2, 1, 2)}),
        ("fifo", {"duplicate": 1, "lose": 1}, {(1, 2, 2), (1, 1, 2), (2, 2, 2)}),
    ],
)
@pytest.mark.usefixtures("with_side_effects")
def test_what_arrives(kind, faults, expected, engine):
    """Each kind of network delivers only in its possible orders, and faults change these within their budgets."""
    assert received(kind, engine, **faults) == expected


def test_what_a_network_cannot_do_is_refused():
    """Impossible options and messages of a network are refused with an explanation."""
    network = Network("sent")
    send = Component("post").action(lambda s: network.send(s, Stranger()))

    with pytest.raises(SpecError, match="has no order"):
        Network("sent", "bag", reorders=True)
    with pytest.raises(SpecError, match="lets every message arrive again"):
        Network("sent", "set", duplicates=True)
    with pytest.raises(SpecError, match="write 'bag', 'set' or 'fifo'"):
        Network("sent", "tcp")  # type: ignore[arg-type]
    with pytest.raises(SpecError, match="of the kind 'bag', not 'fifo'"):
        Component("post").action(lambda s: Network("sent", "fifo").receive(s, B)).outcomes(Unordered())
    with pytest.raises(SpecError, match="Stranger has no fields `sender` and `to`"):
        send.outcomes(Unordered())


@pytest.mark.parametrize("kind", ["bag", "fifo", "set"])
def test_messages_of_one_sender_are_received(kind):
    """With `sender`, messages of others are not received."""
    network = Network("sent", kind)
    post = Component("post")
    (full,) = (
        post.action(lambda s: network.send(s, Note(sender=A, to=B, number=1), Note(sender=B, to=B, number=2)))
        .outcomes(STATES[kind]())
        .values()
    )

    def receive(s: Any) -> None:
        s.got = (network.receive(s, B, sender=B).number,)

    assert [after.got for after in post.action(receive).outcomes(full).values()] == [(2,)]
