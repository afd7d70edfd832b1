"""The states that walks have visited, and the estimated number of others."""

import random

import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.systems.small import all_is_done, nothing_is_lost, shop
from unit.checker.explore.contexts import context_of

from clusterproof.checker.explore.tally import Tally
from clusterproof.checker.search.walks.cells import MAX_MEMBERS, Cells
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.checker.search.walks.visited import VisitedStates
from clusterproof.checker.search.walks.walk import Walker


def met(walks: list[str], limit: int = 1000) -> VisitedStates:
    """Return the record of walks that each visit some states, written as letters; the first one is an initial state."""
    visited = VisitedStates(limit=limit)
    for walk in walks:
        before, taken = -1, None
        for row in walk:
            before, _ = visited.visit(row, before, taken)
            taken = ("step", "")
    return visited


def counted(walks: list[str], limit: int = 1000) -> Tally:
    """Return the sums of such walks."""
    tally = Tally(limit=limit)
    for walk in walks:
        tally.add_walk(set(map(ord, walk)))
    return tally


def test_the_estimate_is_chaos():
    """The estimate of unseen states is Chao's: f1^2 / (2 f2), for f1 states seen in one walk and f2 seen in two."""
    estimate = counted(["abc", "abd", "abe", "abcf"]).estimate()  # d, e and f in one walk, c in two, a and b in four

    assert (estimate.seen, estimate.at_least) == (6, 6 + 9 // 2)


def test_without_a_state_met_twice_the_estimate_is_the_corrected_one():
    """If no state was seen in two walks, the estimate of unseen states is f1 (f1 - 1) / 2."""
    assert counted(["abcd"]).estimate().at_least == 4 + 6
    assert counted(["ab", "ab", "ab"]).estimate().at_least == 2


def test_states_beyond_the_limit_are_counted_and_not_kept():
    """When the fingerprints fill their limit, a further state counts each time, and the estimate says so."""
    estimate = counted(["ab", "ac", "ac"], limit=2).estimate()

    assert (estimate.seen, estimate.full) == (4, True)


def test_the_share_of_new_states_is_of_the_last_walks():
    """The share of new states is computed from the last hundred walks only."""
    assert counted(["ab", "ab", "ac"]).estimate().new_share == 0.5
    assert counted(["ab"] * 102).estimate().new_share == 0.0


@pytest.mark.slow
@given(st.lists(st.text("abcdefgh", min_size=1, max_size=8), min_size=1, max_size=9))
def test_every_remembered_state_has_a_way(walks):
    """Each remembered state has a path from an initial state, and the estimate is never below the number of seen
    states.
    """
    visited = met(walks)
    for number, row in enumerate(visited.rows):
        path = visited.path(number)
        assert path.rows[-1] == row
        assert path.rows[0] in {walk[0] for walk in walks}
        assert len(path.rows) == len(path.steps) + 1

    assert counted(walks).estimate().at_least >= len(visited.rows) == len({*"".join(walks)})


def test_memory_is_bounded_and_walks_go_on():
    """When the memory for states is full, further states are still judged."""
    context = context_of(shop(nothing_is_lost, all_is_done, jobs=2, crashes=2))
    context.visited.limit = 3
    walker = Walker(context)
    walks = [walker.walk(SwarmConfig(restart_rate=0.0), random.Random(n), 30) for n in range(20)]

    assert len(context.visited.rows) == 3
    assert len({row for walk in walks for row in walk.rows}) > 3
    assert [one.says for walk in walks for one in walk.found] == ["no job is lost"]
    assert all(len(one.path.rows) == len(one.path.steps) + 1 for walk in walks for one in walk.found)


def test_a_gigabyte_holds_more_short_rows_than_long_ones():
    """The number of states that are remembered depends on their size."""
    few, many = VisitedStates.for_rows_like("x" * 10_000), VisitedStates.for_rows_like("x")

    assert 50_000 < few.limit < many.limit < 10_000_000


# ---------------------------------------------------------------- cells


def test_walks_begin_in_cells_where_few_began():
    """Walks start in rare kinds of states nearly as often as in frequent ones."""
    rows = [f"a{number:04}" for number in range(1000)] + ["b0000"]
    cells = Cells(rows)
    cells.add_slots({0})
    chance = random.Random(1)
    begun = [cells.restart_state(chance) for _ in range(200)]

    assert 80 <= begun.count(1000) <= 120


def test_a_cell_keeps_a_sample_of_its_states():
    """Each kind of states keeps a sample of limited size, with early and late ones."""
    cells = Cells([f"a{number:04}" for number in range(2000)])
    cells.add_slots({0})
    chance = random.Random(1)
    begun = {cells.restart_state(chance) for _ in range(2000)}

    assert len(begun) <= MAX_MEMBERS
    assert min(begun) < 1000 <= max(begun)


def test_cells_are_sorted_anew_when_more_is_read():
    """If a function begins to read another slot, states that differ in this slot become different kinds."""
    cells = Cells(["aa", "ab", "ac"])
    for number in range(3):
        cells.add(number, random.Random(1))
    cells.add_slots({0})
    together = len(cells._cells)
    cells.add_slots({1})

    assert (together, len(cells._cells)) == (1, 3)


def test_initial_states_are_stored_beyond_the_limit():
    """A walk that begins in a new initial state has its own path, even if no room is left for other states."""
    visited = met(["ab"], limit=2)
    number, _ = visited.visit("c", -1, None)

    assert visited.path(number).rows == ("c",)
