"""A snapshot of a running system: banks send each other money, and the snapshot must contain all of it.

Source: Chandy and Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems". Messages between
two banks keep their order. So everything that was sent before a marker is part of the snapshot, and nothing else.
"""

from typing import NewType

from clusterproof import (
    Claims,
    Component,
    Map,
    SetOf,
    System,
    always,
    claim,
    eventually_always,
    reachable,
    require,
    state,
    weak,
)
from clusterproof.networks import Fifo, Network

# --- state

Bank = NewType("Bank", str)
BANKS = tuple(map(Bank, ("a", "b", "c")))


@state
class Coin:
    """Money on its way."""

    sender: Bank
    to: Bank


@state
class Marker:
    """The sender has recorded its money. Coins that it sends from now on are not in the snapshot."""

    sender: Bank
    to: Bank


@state
class Banks:
    """The banks, their messages, and the snapshot so far."""

    money: Map[Bank, int]
    sent: Fifo[Coin | Marker] = frozenset()
    recorded: Map[Bank, int | None] = Map(dict.fromkeys(BANKS))
    """The money that each bank had when it took its snapshot; None before."""
    arrived: Map[Bank, int] = Map(dict.fromkeys(BANKS, 0))
    """The number of coins that each bank has recorded as on their way to it."""
    markers: Map[Bank, SetOf[Bank]] = Map(dict.fromkeys(BANKS, SetOf(BANKS)))
    """The banks whose marker each bank has received."""


# --- actions

bank = Component("bank", each=Bank)
network = Network("sent", "fifo")


@bank.action
def pay(s: Banks, b: Bank, to: Bank) -> None:
    """A bank sends a coin."""
    require(b != to and s.money[b] > 0)
    s.money[b] -= 1
    network.send(s, Coin(sender=b, to=to))


@bank.action(fair=weak)
def record(s: Banks, b: Bank) -> None:
    """The first bank begins the snapshot."""
    require(b == BANKS[0] and s.recorded[b] is None)
    record_state(s, b)


@bank.action(fair=weak)
def receive(s: Banks, b: Bank, sender: Bank) -> None:
    """A message arrives. The sender is a parameter, so that nobody is ignored forever."""
    message = network.receive(s, b, Coin, Marker, sender=sender)
    if isinstance(message, Marker):
        if s.recorded[b] is None:
            record_state(s, b)
        s.markers[b].add(sender)
    else:
        s.money[b] += 1
        if s.recorded[b] is not None and sender not in s.markers[b]:
            s.arrived[b] += 1


def record_state(s: Banks, b: Bank) -> None:
    """A bank records its money, and tells all others."""
    s.recorded[b] = s.money[b]
    network.send(s, *(Marker(sender=b, to=other) for other in BANKS if other != b))


# --- properties


def is_complete(s: Banks) -> bool:
    """Whether every bank has the markers of all others."""
    return all(len(s.markers[b]) == len(BANKS) - 1 for b in BANKS)


@always
def no_money_is_lost(s: Banks) -> Claims:
    """The snapshot has as much money as there is."""
    if is_complete(s):
        there = sum(s.money.values()) + sum(isinstance(m, Coin) for m in network.waiting(s))
        seen = sum(s.recorded[b] or 0 for b in BANKS) + sum(s.arrived.values())
        yield claim(seen == there, "the snapshot has all the money")


@reachable
def coins_are_caught(s: Banks) -> Claims:
    """A snapshot may have a coin that was on its way."""
    yield claim(is_complete(s) and sum(s.arrived.values()) > 0, "a coin is in the snapshot, but in no bank")


@eventually_always
def the_snapshot_ends(s: Banks) -> Claims:
    """In the end the snapshot is complete, although the banks go on."""
    yield claim(is_complete(s), "the snapshot is complete")


# --- system


def system(coins: int = 1) -> System[Banks]:
    """Return three banks, of which the first has this many coins."""
    return System(
        Banks(money=Map((b, coins if b == BANKS[0] else 0) for b in BANKS)),
        components=[bank, network],
        properties=[no_money_is_lost, coins_are_caught, the_snapshot_ends],
        name="snapshot",
    )
