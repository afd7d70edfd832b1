"""A small system whose searches use all compiled loops of the learned engine, with every type of argument.

Tests compare the machine code in the package with it, and .ci/compile.py makes that machine code.
"""

from typing import Any, NewType
from unittest import mock

import numpy as np
from support.harness.cuts import cutting_early

from clusterproof import Claims, Component, Map, Property, System, always, always_eventually, claim, state, step, strong
from clusterproof.checker.check import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.search.engines.learned.graphs import compiled_loops
from clusterproof.checker.search.engines.learned.pieces import cache
from clusterproof.checker.search.engines.learned.search.kept_rows import KeptRows
from clusterproof.checker.search.engines.learned.trees.columns import Columns

Guest = NewType("Guest", str)
HOURS = 8


@state
class Hotel:
    """What hour it is for each guest."""

    hours: Map[Guest, int]


guests = Component("guests", each=Guest, fair=strong)


@guests.action
def live(h: Hotel, g: Guest) -> None:
    """An hour passes for a guest."""
    h.hours[g] = (h.hours[g] + 1) % HOURS


@always
def days_are_short(h: Hotel, g: Guest) -> Claims:
    """Every day ends."""
    yield claim(h.hours[g] < HOURS, "the day ends")


@step
def days_follow_days(before: Hotel, after: Hotel, g: Guest) -> Claims:
    """After the last hour comes the first."""
    yield claim(before.hours[g] < HOURS - 1 or after.hours[g] in {0, HOURS - 1}, "a new day begins")


@always_eventually
def all_sleep(h: Hotel) -> Claims:
    """Refuted: the guests need not sleep at the same time."""
    yield claim(not any(h.hours.values()), "all sleep")


def hotel(guest_count: int, *properties: Property[Any]) -> System[Hotel]:
    """Return a hotel with 8 states for each guest."""
    start = Hotel(hours=Map((Guest(f"g{number}"), 0) for number in range(guest_count)))
    return System(start, components=[guests], properties=properties, symmetric=[Guest], name="hotel")


def run_all_loops() -> None:
    """Search so that every compiled loop runs, and those that read states run for values of 8, 16 and 32 bits."""
    many = hotel(5, days_are_short)  # the table of states grows
    check_system(many, engine="learned", symmetry=False)
    explore_system(many, seed=1, examples=2)  # and that of the walks
    with cutting_early(), mock.patch.object(cache, "FIRST_BUCKETS", 2):
        check_system(hotel(2, days_are_short), engine="learned", symmetry=False)
    for width in (np.uint8, np.uint16, np.uint32):
        # Small systems need neither large values nor many ways back in a loop.
        with mock.patch.object(Columns, "kind", width), mock.patch.object(compiled_loops, "FORWARD_CLOSINGS", 1):
            for system in (hotel(3, days_are_short), hotel(3, days_follow_days, all_sleep)):
                for symmetry in (False, True):
                    check_system(system, engine="learned", symmetry=symmetry)
            KeptRows(Columns("a"), [np.zeros((1, 0), width)]).distinct([0])
