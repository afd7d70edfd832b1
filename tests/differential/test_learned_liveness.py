"""Liveness searches on compiled arrays compared with plain Python: same answers, and valid counterexamples."""

import random
from collections.abc import Mapping, Sequence
from typing import Any

import attrs
import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from numpy.typing import NDArray
from support.harness.effort import scaled
from support.harness.fair_runs import check_is_fair_run
from support.strategies.compressed_graphs import compress, compressed_graphs, edges_of, flags, plain_graph, random_steps
from support.strategies.graphs import state_sets

from clusterproof.checker.search.engines.learned.graphs import compiled_liveness, compiled_loops
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph
from clusterproof.checker.search.engines.learned.graphs.distances import depths
from clusterproof.checker.search.graphs import liveness as in_python
from clusterproof.checker.search.graphs.liveness import FairLoop
from clusterproof.fairness import Fairness

Promises = Mapping[int, Fairness]
Flags = NDArray[np.uint8]

LABELS = (0, 1, 2, 3, 64, 129)
SEARCHES = {"eventually_always": 1, "always_eventually": 1, "leads_to": 2, "again_and_again": 2}


def expected_loop(search: str, graph: CompressedGraph, fairness: Promises, *sets: Flags) -> FairLoop | None:
    """Return the answer of the same search in plain Python."""
    plain, numbers = plain_graph(graph)
    found = in_python.find_violation(search, plain, fairness, *(holds[numbers].tolist() for holds in reversed(sets)))

    def renumbered(steps: Any) -> Any:
        return tuple((label, int(numbers[state])) for label, state in steps)

    return found and attrs.evolve(
        found,
        stem_state=int(numbers[found.stem_state]),
        path=renumbered(found.path),
        entry=int(numbers[found.entry]),
        loop=renumbered(found.loop),
    )


def steps_shown(graph: CompressedGraph, found: FairLoop) -> int:
    """Return the number of steps of the counterexample, from the start."""
    return int(depths(graph)[found.stem_state]) + len(found.path) + len(found.loop)


def check_breaks(graph: CompressedGraph, search: str, sets: Sequence[Flags], found: FairLoop) -> None:
    """Assert that the states of the run violate the property."""
    good = sets[-1]
    visited = {found.stem_state, *(state for _, state in found.path), *found.states}
    assert graph.expanded[list(visited)].all()
    if search == "eventually_always":
        assert not good[list(found.states)].all()
    elif search == "always_eventually":
        assert not good[list(found.states)].any()
    elif search == "again_and_again":
        assert sets[0][list(found.states)].any()
        assert not good[list(found.states)].any()
    else:
        assert sets[0][found.stem_state]
        assert not good[list(visited)].any()


def compare(graph: CompressedGraph, fairness: Promises, one: Flags, other: Flags) -> list[FairLoop | None]:
    """Assert that each search has the verdict of the simple one, and a valid counterexample of at most its length."""
    answers = []
    for search, sets_needed in SEARCHES.items():
        sets = (one, other)[:sets_needed]
        found = compiled_liveness.find_violation(search, graph, fairness, *sets[::-1])
        expected = expected_loop(search, graph, fairness, *sets)
        assert (found is None) == (expected is None)
        for run in (found, expected):
            if run is not None:
                check_is_fair_run(edges_of(graph), fairness, run)
                check_breaks(graph, search, sets, run)
        if found is not None:
            assert steps_shown(graph, found) <= steps_shown(graph, expected)
        answers.append(found)
    return answers


@given(
    compressed_graphs(labels=LABELS),
    st.dictionaries(st.sampled_from(LABELS), st.sampled_from(Fairness)),
    state_sets(12),
    state_sets(12),
)
@settings(max_examples=scaled(150), deadline=None)
def test_small_graphs(graph, fairness, one, other):
    """All three searches answer as plain Python does, also with unexpanded states and many labels."""
    compare(graph, fairness, flags(one[: graph.states]), flags(other[: graph.states]))


@pytest.mark.parametrize("closings_forward", [compiled_loops.FORWARD_CLOSINGS, 1])
def test_large_graphs(closings_forward, monkeypatch):
    """All three searches answer as plain Python does on graphs of a hundred states and labels."""
    monkeypatch.setattr(compiled_loops, "FORWARD_CLOSINGS", closings_forward)
    source = random.Random(4)
    loops = none = 0
    for _ in range(300):
        states, labels = source.randint(20, 120), source.choice([3, 20, 100])
        graph = compress(random_steps(source, states, labels), unexpanded=source.sample(range(1, states), 3))
        strict = source.random()
        fairness = {label: source.choice(list(Fairness)) for label in range(labels) if source.random() < strict}
        one, other = (flags(source.random() < source.choice([0.5, 0.9]) for _ in range(graph.states)) for _ in "12")
        for found in compare(graph, fairness, one, other):
            loops += bool(found and found.loop)
            none += found is None

    assert loops > 100
    assert none > 100
