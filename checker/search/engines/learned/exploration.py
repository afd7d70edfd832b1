"""One search by the learned engine, and its answers."""

import math
from collections.abc import Mapping, Sequence
from typing import Any

import attrs
from attrs import field

from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.stop_reason import ALL_DECIDED, INTERRUPTED
from clusterproof.checker.search.engines.learned.explored_graph import ExploredGraph
from clusterproof.checker.search.engines.learned.family_findings import FamilyResults, share_findings
from clusterproof.checker.search.engines.learned.full_states import TooManyStatesError
from clusterproof.checker.search.engines.learned.graphs.quotient_liveness import UnreachedLoopError
from clusterproof.checker.search.engines.learned.orbits.classes import Classes, is_equal_in_model
from clusterproof.checker.search.engines.learned.search.breadth_first import LearnedSearch
from clusterproof.checker.search.engines.learned.search.constraint import constraint_findings
from clusterproof.checker.search.engines.learned.search.fingerprints import chance_missed
from clusterproof.checker.search.engines.learned.search.kept_rows import KeptRows
from clusterproof.checker.search.graphs.liveness import FairRun
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun, answers, has_clock, run_of
from clusterproof.checker.search.shared.monitor import LIVENESS, Finding
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.checker.search.symmetry.exchanged import may_depend_on_names
from clusterproof.claims import Property
from clusterproof.data_classes import frozen
from clusterproof.equal_names import is_all_built_in
from clusterproof.errors import SpecError
from clusterproof.runtime.action_parts import IndivisibleError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.runtime.value_limit import TooManyValuesError, value_limit


@frozen
class Explored:
    """The result of a search."""

    run: EngineRun
    unknown: frozenset[PropertyInstance] = frozenset()
    """The properties whose answers are invalid, because states were merged."""
    unmerged: frozenset[PropertyInstance] = frozenset()
    """The unknown properties that need a search without merging."""
    distinguished: Mapping[Property[Any], frozenset[Any]] = field(factory=dict)
    """The id types that each property distinguishes."""


def explore(
    compiled: Compiled, properties: Sequence[PropertyInstance], options: Options, classes: Classes | None = None
) -> Explored:
    """Search a compiled system, and check the properties.

    classes: the ids by which states are merged.
    Raises SymmetryLost if they are not interchangeable, or SpecError if they were declared to be.
    """
    findings = [Finding(instance) for instance in properties]
    if any(finding.kind == "promise" for finding in findings):  # it needs the states behind the graph
        options = attrs.evolve(options, keep_rows=True)
    wants_graph = options.find_ends or has_clock(compiled) or any(finding.kind in LIVENESS for finding in findings)
    try:
        with value_limit():
            search = LearnedSearch(compiled, options, findings, wants_graph, classes, constraint_findings(compiled))
    except TooManyValuesError:
        if classes is None:
            raise
        return explore(compiled, properties, options)  # it renames no values
    except Cut:  # the time ran out while known values were renamed; a search without merging reports that
        return explore(compiled, properties, options.after(math.inf))
    try:
        search.run()
    except IndivisibleError:  # restart without dividing actions
        compiled.divisible = False
        return explore(compiled, properties, options, classes)
    if search.needs_more_bits and options.fingerprint_bits == 64:  # too many states for these fingerprints
        return explore(compiled, properties, attrs.evolve(options, fingerprint_bits=96), classes)
    graph = ExploredGraph(search)
    family_results = FamilyResults(set(), set()) if classes is None else share_findings(search, graph, classes)
    unmerged: set[PropertyInstance] = set()

    def find_loop(finding: Finding) -> FairRun[Any] | None:
        if (
            finding.instance in family_results.never_violated
            or finding.instance in family_results.unknown
            or _is_futile(search)
            or search.cut is ALL_DECIDED  # random runs have found the loop
        ):
            return None
        try:
            return graph.find_loop(finding)
        except UnreachedLoopError, TooManyStatesError, TooManyValuesError, SpecError:
            unmerged.add(finding.instance)
            return None

    run = _run_of(search, graph, answers(search, findings, find_loop), classes)
    return Explored(
        run, frozenset(family_results.unknown | unmerged), frozenset(unmerged), search.learner.distinguished
    )


def _is_futile(search: LearnedSearch) -> bool:
    """Whether the graph is not worth its time: after Ctrl-C, or if a search that is only for a proof stopped early."""
    return search.cut is INTERRUPTED or (search.options.find_ends and search.cut is not None)


def _reductions(search: LearnedSearch, classes: Classes | None, answer: EngineAnswer) -> list[Reduction]:
    """The reductions behind an answer of a search that merges states by these ids."""
    merged = () if classes is None else classes.of
    declared = [Reduction.DECLARED_SYMMETRY for each in merged if each.declared]
    found = [Reduction.SYMMETRY for each in merged if not each.declared]
    if found and all(is_equal_in_model(search.compiled, each) for each in merged):
        is_tested = may_depend_on_names(search.compiled.system) or not is_all_built_in(answer.instance.prop)
        found = [Reduction.MODEL_SYMMETRY, *(found if is_tested else ())]
    cached = [Reduction.STATEMENT_CACHE] if any(search.cuts.statements.calls().values()) else []
    return [Reduction.HASH_COMPACTION, *declared, *found, *cached]


def _run_of(
    search: LearnedSearch, graph: ExploredGraph, found: Sequence[EngineAnswer], classes: Classes | None
) -> EngineRun:
    """The result of the engine."""
    rows = KeptRows(search.learner.columns, search.kept_rows, search.options.workers)
    ends = graph.ends(rows) if search.options.find_ends else None
    is_over = search.options.is_late or _is_futile(search)
    return attrs.evolve(
        run_of("learned", search, (answer.using(*_reductions(search, classes, answer)) for answer in found)),
        diagnostics=tuple(graph.diagnostics() if search.wants_graph and not is_over else ()),
        rows=rows,
        chance_missed=chance_missed(search.states, search.options.fingerprint_bits),
        statistics=search.cuts.statistics(),
        symmetry="none" if search.orbits is None else str(search.orbits.merging),
        merged=frozenset() if classes is None else classes.hints,
        full_states=search.full_states,
        resumed=search.resumed,
        disk_bytes=search.overflow.largest_bytes,
        symmetry_classes=() if classes is None else tuple((each.hint, frozenset(each.ids)) for each in classes.of),
        ends=ends,
        pauses=None if ends is None else graph.pauses(rows),
        turns=None if ends is None else graph.turns(rows),
    )
