"""Checks refinement of fairness: a system must keep the fairness promises of the abstract system that it implements.

A fair run breaks a promise if, from some point on, it never takes the promised step, although that step stays enabled
(weak) or is enabled infinitely often (strong). So the promised steps are redirected to a sink: they stay enabled, but
no loop contains them.
"""

from collections.abc import Mapping
from functools import partial

import attrs

from clusterproof.checker.search.graphs import liveness
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.stalling import Stalling
from clusterproof.checker.search.shared.breadth_first import Search
from clusterproof.checker.search.shared.monitor import Finding, JudgeFunction
from clusterproof.fairness import Fairness
from clusterproof.runtime.instances import PropertyInstance


def broken_promise(
    search: Search,
    graph: Graph,
    fairness: Mapping[int, Fairness],
    finding: Finding,
    judge: JudgeFunction,
    stalling: Stalling | None,
) -> liveness.FairLoop | None:
    """A fair run that breaks a promise, if there is one."""
    without = _redirected(search, graph, finding, judge)
    idle = [*map(bool, finding.good), *[True] * (without.states - len(finding.good))]
    kind = "eventually_always" if finding.instance.prop.strong else "always_eventually"
    return liveness.find_violation(kind, without, fairness, idle, stalling=stalling)


def _redirected(search: Search, graph: Graph, finding: Finding, judge: JudgeFunction) -> Graph:
    """The graph in which promised steps lead to a sink."""
    part = Graph()
    for state in range(graph.states):
        part.add_state(initial=state < graph.initial_states)
    sink, kept_by = part.add_state(), finding.instance.prop.kept_by
    assert kept_by is not None
    is_promised = partial(_is_promised_step, search, judge, attrs.evolve(finding.instance, prop=kept_by))
    for state in range(graph.expanded):
        possible = not finding.good[state]
        edges = graph.edges(state)
        part.expand(state, [(label, sink if possible and is_promised(state, to) else to) for label, to in edges])
    if graph.complete:
        part.expand(sink, ())
    return part


def _is_promised_step(
    search: Search, judge: JudgeFunction, kept_by: PropertyInstance, source: int, target: int
) -> bool:
    """Whether a step is the promised one."""
    before, after = search.rows[source], search.rows[target]
    return bool(after) and judge(kept_by, before, after).holds
