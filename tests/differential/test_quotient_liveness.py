"""Liveness on graphs reduced by symmetry compared with the full graph, on random symmetric systems."""

import random
from collections import Counter

import pytest
from support.harness.effort import minimum, scaled, seeds
from support.harness.fair_runs import check_is_fair_run
from support.strategies.compressed_graphs import flags
from support.strategies.graphs import explore
from support.strategies.process_tables import Quotient, SymmetricSystem, about_all, about_one, renamings_of

from clusterproof.checker.search.engines.learned.graphs import quotient_liveness
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph
from clusterproof.checker.search.engines.learned.graphs.quotient_liveness import UnreachedLoopError
from clusterproof.checker.search.graphs import liveness as full_liveness
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.liveness import FairLoop, FairRun

KINDS = ("eventually_always", "always_eventually", "leads_to")
UNDETERMINED = "undetermined"


def answer_in_full(quotient: Quotient, graph: Graph, kind: str, states: list) -> FairLoop | None:
    """Return the answer of the search in plain Python, which takes the labels of a graph as they are."""
    good, given = list(map(quotient.good, states)), list(map(quotient.given, states))
    return full_liveness.find_violation(kind, graph, quotient.system.fairness, good, given)


def answer_on_quotient(quotient: Quotient, graph: CompressedGraph, kind: str) -> FairRun | str | None:
    """Return the answer of a search on the reduced graph."""
    sets = [flags(map(quotient.given, quotient.stored))] * (kind == "leads_to")
    sets.append(flags(map(quotient.good, quotient.stored)))
    try:
        return quotient_liveness.find_violation(kind, graph, quotient, quotient.system.fairness, *sets[::-1])
    except UnreachedLoopError:
        return UNDETERMINED


def check_shown(quotient: Quotient, full: Graph, kind: str, run: FairRun) -> None:
    """Assert that the run has real steps from a reachable state, is fair, and violates the property."""
    states = quotient.states
    number = {state: at for at, state in enumerate(states)}
    edges = [(at, *edge) for at in range(full.states) for edge in full.edges(at)]
    start = quotient.reached(run.stem_state)
    path, loop = (tuple((label, number[state]) for label, state in steps) for steps in (run.path, run.loop))
    entry = path[-1][1] if path else number[start]
    shown = FairLoop(stem_state=number[start], path=path, entry=entry, loop=loop, starved=run.starved)
    check_is_fair_run(edges, quotient.system.fairness, shown)
    good = [quotient.good(states[at]) for at in shown.states]
    assert not (all(good) if kind == "eventually_always" else any(good))
    if kind == "leads_to":
        assert quotient.given(start)
        assert not any(quotient.good(state) for state in (start, *(state for _, state in run.path)))


def compare(quotient: Quotient, met: Counter[str]) -> None:
    """Assert that all searches answer as on the full graph; `met` counts the kinds of answers."""
    full, reduced = quotient.system.graph(quotient.states), quotient.explored()
    labels_only = explore(
        {at: [edge for edge in reduced.edges(at) if edge[1] != at] for at in range(reduced.states)},
        range(reduced.initial_states),
    )
    for kind in KINDS:
        expected = answer_in_full(quotient, full, kind, quotient.states)
        quotient.unfolded.clear()
        found = answer_on_quotient(quotient, reduced, kind)
        if found == UNDETERMINED:
            assert not quotient.commutes
            met[UNDETERMINED] += 1
            continue
        assert (found is None) == (expected is None), (kind, quotient.system)
        met["proved" if found is None else "loop" if found.loop else "rest"] += 1
        met["proved by unfolding"] += found is None and bool(quotient.unfolded)
        misled = answer_in_full(quotient, labels_only, kind, quotient.stored)
        met["labels would refute wrongly"] += found is None and misled is not None
        met["labels would prove wrongly"] += found is not None and misled is None
        if found is not None:
            check_shown(quotient, full, kind, found)


@pytest.mark.parametrize("about", ["all processes", "one process"])
def test_random_symmetric_graphs(about):
    """A property of all processes or of a single one has the same verdict on the reduced graph as on the full one.

    If the reduced graph were not unfolded, some properties of all processes would get a wrong verdict.
    """
    met = Counter()
    for source in map(random.Random, seeds(1_200)):
        system = SymmetricSystem.drawn(source)
        one = about == "one process"
        good, given = (about_one(source, 0) if one else about_all(source) for _ in range(2))
        renamings = renamings_of(system.processes, leaving=0 if one else None)
        compare(Quotient(system, system.states(), renamings, source.random() < 0.5, good, given), met)

    assert min(met["proved"], met["rest"], met["loop"]) >= minimum(400)
    assert met["proved by unfolding"] >= minimum(12)
    assert about == "one process" or met["labels would prove wrongly"] > 0


def test_pools_that_hand_out_their_first_id():
    """If a pool hands out its first free id, no verdict is wrong, and few are undetermined."""
    met = Counter()
    for source in map(random.Random, seeds(800)):
        system = SymmetricSystem.drawn(source, pools=True)
        renamings = renamings_of(system.processes)
        good, given = about_all(source), about_all(source)
        compare(Quotient(system, system.states(), renamings, source.random() < 0.5, good, given, commutes=False), met)

    assert min(met["proved"], met["rest"], met["loop"]) >= minimum(160)
    assert met["proved by unfolding"] > 0
    assert met[UNDETERMINED] < scaled(20)
