"""The reference engine: a simple breadth-first search, with which the other engines are compared.

It trades speed and memory for simplicity: it stores whole states and uses no reduction. It visits every state of a
compiled system, checks every state and step, and looks for liveness violations in the graph.
"""

from collections.abc import Sequence
from functools import partial

from attrs import evolve

from clusterproof.checker.results.stop_reason import INTERRUPTED
from clusterproof.checker.search.engines.reference.abstract_promises import broken_promise
from clusterproof.checker.search.engines.reference.diagnostics import livelock_lines, recurrence_line
from clusterproof.checker.search.engines.reference.purity import functions_of
from clusterproof.checker.search.graphs import liveness
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.stalling import Stalling
from clusterproof.checker.search.graphs.strongly_connected import nontrivial_components
from clusterproof.checker.search.shared.answers import EngineRun, answers, fairness_of, has_clock, run_of
from clusterproof.checker.search.shared.breadth_first import Search
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.checker.search.shared.monitor import Finding, JudgeFunction, Monitor
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.rows import ListedRows
from clusterproof.checker.search.shared.slow_steps import SlowSteps
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance


def run(compiled: Compiled, properties: Sequence[PropertyInstance], options: Options) -> EngineRun:
    """Search a compiled system, and check the properties."""
    memo = Memo(compiled, options.max_calls, options.max_runs) if options.memo and not options.calls_twice else None
    functions = (compiled.evaluate, compiled.judge) if memo is None else (memo.evaluate, memo.judge)
    evaluate, judge = functions_of(options, *functions)
    findings = [Finding(instance) for instance in properties]
    before = compiled.evaluate_with, compiled.enabled_with, compiled.judge_with
    compiled.evaluate_with, compiled.judge_with = evaluate, judge
    if memo is not None:
        compiled.enabled_with = memo.enabled
    try:
        monitor = Monitor(findings, judge, always_graph=has_clock(compiled), remember=memo is not None)
        search = Search(compiled, options, monitor, lambda paused: options.between_levels(paused, findings))
        search.run()
        if memo is not None:
            memo.max_calls = memo.max_runs = None  # they bound only the search
        stalling = SlowSteps(compiled, lambda: options.is_late).on(search.rows.__getitem__)
        found = answers(search, findings, partial(_find_loop, search, judge, stalling))
    finally:
        compiled.evaluate_with, compiled.enabled_with, compiled.judge_with = before
    rows = ListedRows([row for row in search.rows if row])
    diagnostics = [] if search.cut is INTERRUPTED else _diagnostics(compiled, search.graph)
    return evolve(run_of("reference", search, found), rows=rows, diagnostics=tuple(diagnostics))


def _find_loop(
    search: Search, judge: JudgeFunction, stalling: Stalling | None, finding: Finding
) -> liveness.FairLoop | None:
    """A fair run that breaks a liveness property, if the graph has one."""
    graph, fairness = search.graph, fairness_of(search.compiled, finding.instance.prop)
    if graph is None:
        raise AssertionError("a liveness property needs the graph")
    stalling = stalling and evolve(stalling, on_discard=finding.note_discarded_loop)
    if finding.kind == "promise":
        return broken_promise(search, graph, fairness, finding, judge, stalling)
    return liveness.find_violation(finding.kind, graph, fairness, finding.good, finding.given, stalling)


def _diagnostics(compiled: Compiled, graph: Graph | None) -> list[str]:
    """Findings that influence no verdict: cycles, and endless steps while the clock stands still."""
    if graph is None:
        return []
    lines = recurrence_line([len(cycle) for cycle in nontrivial_components(graph)])
    if has_clock(compiled):
        urgent, steps = {instance.number for instance in compiled.instances if instance.urgent}, Graph()
        for _ in range(graph.states):
            steps.add_state()
        for state in range(graph.expanded):
            steps.expand(state, [(label, target) for label, target in graph.edges(state) if label in urgent])
        lines += livelock_lines(compiled, steps, nontrivial_components(steps))
    return lines
