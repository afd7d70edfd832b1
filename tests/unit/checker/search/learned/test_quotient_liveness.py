"""Liveness on graphs of merged states: which parts are unfolded, why labels are not enough, and what is refused."""

from collections.abc import Callable

import numpy as np
import pytest
from attrs import evolve
from support.strategies.compressed_graphs import flags
from support.strategies.process_tables import FREE, Quotient, Rule, State, SymmetricSystem, renamings_of

from clusterproof.checker.search.engines.learned.graphs import compiled_liveness
from clusterproof.checker.search.engines.learned.graphs.compiled_components import nontrivial_components
from clusterproof.checker.search.engines.learned.graphs.quotient_liveness import (
    UnreachedLoopError,
    find_violation,
    renamed_inside,
)
from clusterproof.errors import SpecError
from clusterproof.fairness import Fairness

COMES, GOES, LEAVES = 0, 1, 2


def someone_waits(state: State) -> bool:
    """Return whether a process is at 1."""
    return 1 in state[0]


def nobody_waits(state: State) -> bool:
    """Return whether no process is at 1."""
    return 1 not in state[0]


@pytest.fixture
def impatience() -> SymmetricSystem:
    """Return a system in which one process waits at 1 while another may alternate between 0 and 2.

    A waiting process leaves by weak fairness, so it does not wait forever.
    """
    rule = {"cell_is": "any", "cell_becomes": "same", "first_only": False}
    rules = (
        Rule(at=0, becomes=2, others=1, **rule),
        Rule(at=2, becomes=0, others=1, **rule),
        Rule(at=1, becomes=2, others=None, **rule),
    )
    return SymmetricSystem(2, rules, {LEAVES: Fairness.WEAK}, (((0, 1), FREE), ((1, 0), FREE)))


def quotient_of(
    system: SymmetricSystem, good: Callable[[State], bool], *, sorted_states: bool, commutes: bool = True
) -> Quotient:
    """Return the system reduced by all renamings."""
    renamings = renamings_of(system.processes)
    return Quotient(system, system.states(), renamings, sorted_states, good, someone_waits, commutes=commutes)


def test_labels_of_a_quotient_mislead(impatience):
    """Searching a graph of merged states by its labels alone would find a fair run that does not exist.

    The waiting process has another name in each of two sorted states, so no label seems to be enabled all the time.
    """
    quotient = quotient_of(impatience, nobody_waits, sorted_states=True)
    graph = quotient.explored()
    good = flags(map(nobody_waits, quotient.stored))
    as_it_is = evolve(graph, renamed=np.empty(0, np.uint8))

    assert compiled_liveness.find_violation("eventually_always", as_it_is, impatience.fairness, good) is not None
    assert find_violation("eventually_always", graph, quotient, impatience.fairness, good) is None
    assert len(quotient.unfolded) == 2


def test_a_component_without_renamed_edges_is_not_unfolded(impatience):
    """If no step within a component leads to a renamed state, its labels are right and it is not unfolded."""
    quotient = quotient_of(impatience, nobody_waits, sorted_states=False)
    graph = quotient.explored()

    assert renamed_inside(graph, nontrivial_components(graph)).tolist() == [False]
    good = flags(map(nobody_waits, quotient.stored))
    assert find_violation("always_eventually", graph, quotient, impatience.fairness, good) is None
    assert not quotient.unfolded


@pytest.mark.parametrize("sorted_states", [True, False])
def test_a_run_is_shown_in_states_that_are_reached(impatience, sorted_states):
    """A counterexample begins in a reachable state; here a process may wait forever, because no action is fair."""
    quotient = quotient_of(impatience, nobody_waits, sorted_states=sorted_states)
    graph = quotient.explored()
    then = flags(map(nobody_waits, quotient.stored))

    found = find_violation("leads_to", graph, quotient, {}, then, 1 - then)

    assert found is not None
    assert (found.stem_state, found.path, found.loop) == (0, (), ())
    only_leaving_is_unfair = dict.fromkeys(range(2 * LEAVES), Fairness.STRONG)
    found = find_violation("leads_to", graph, quotient, only_leaving_is_unfair, then, 1 - then)
    assert found is not None
    assert quotient.reached(found.stem_state) == ((0, 1), FREE)
    assert found.loop == ((COMES, ((2, 1), FREE)), (GOES * 2, ((0, 1), FREE)))
    assert [one.label for one in found.starved] == [LEAVES * 2 + 1]


def test_a_property_of_one_process_is_refused(impatience):
    """A property of one process is refused on states that are merged by this process."""
    quotient = quotient_of(impatience, lambda state: state[0][0] != 1, sorted_states=True)
    graph = quotient.explored()
    good = flags(map(quotient.good, quotient.stored))

    with pytest.raises(SpecError, match="differ by a renaming only"):
        find_violation("eventually_always", graph, quotient, impatience.fairness, good)


def test_a_loop_that_may_be_out_of_reach_decides_nothing(impatience):
    """If renamed steps may not exist, a loop that might be unreachable is reported as undecided."""
    only_first = {LEAVES * 2: Fairness.WEAK}
    system = evolve(impatience, initial=(((1, 0), FREE),))
    quotient = quotient_of(system, nobody_waits, sorted_states=True, commutes=False)
    graph = quotient.explored()
    good = flags(map(nobody_waits, quotient.stored))

    with pytest.raises(UnreachedLoopError, match="cannot be reached"):
        find_violation("eventually_always", graph, quotient, only_first, good)
