"""The graph of a search, for liveness and diagnostics."""

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, partial
from typing import Any

import numpy as np
from attrs import evolve, field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.array_files import ArrayFile, in_parts, release_pages
from clusterproof.checker.search.engines.learned.full_states import FullRows
from clusterproof.checker.search.engines.learned.graphs import compiled_liveness, quotient_liveness
from clusterproof.checker.search.engines.learned.graphs.compiled_components import nontrivial_components
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph, EdgeChunk
from clusterproof.checker.search.engines.learned.loops import kernel
from clusterproof.checker.search.engines.learned.search.breadth_first import LearnedSearch
from clusterproof.checker.search.engines.learned.search.kept_rows import KeptRows
from clusterproof.checker.search.engines.learned.search.level_expansion import ALL_DONE
from clusterproof.checker.search.engines.learned.search.overflow import using_files
from clusterproof.checker.search.engines.learned.trees.judgements import GIVEN, GOOD
from clusterproof.checker.search.engines.reference.diagnostics import livelock_lines, recurrence_line
from clusterproof.checker.search.graphs.liveness import FairRun
from clusterproof.checker.search.graphs.stalling import Stalling
from clusterproof.checker.search.shared.answers import fairness_of, has_clock
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.checker.search.shared.rows import Rows
from clusterproof.checker.search.shared.slow_steps import SlowSteps
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.claims import RESPONSES, Property, Through
from clusterproof.data_classes import define, frozen

_AbstractSteps = tuple[list[tuple[str, str]], NDArray[np.int64]]
"""The distinct pairs of abstract rows, which are empty for an unknown state, and the index of each edge's pair."""


@define(eq=False, slots=False)
class ExploredGraph:
    """The graph of one search, built on demand.

    If a pool ran out of ids, the graph has an additional, unknown state as the target of the steps that needed an id,
    so that these stay enabled. It counts as good, because an unknown state refutes nothing.
    """

    search: LearnedSearch
    _abstract_steps: dict[Property[Any], _AbstractSteps] = field(init=False, factory=dict)

    def find_loop(self, finding: Finding) -> FairRun[Any] | None:
        """A fair run that breaks a liveness property, if there is one.

        If states were merged, raises UnreachedLoopError, TooManyStatesError or SpecError when they cannot decide the
        property.
        """
        graph, fairness = self.graph, fairness_of(self.search.compiled, finding.instance.prop)
        good, given = self._good(finding), self._given(finding) if finding.kind in RESPONSES else None
        stalling = self._stalling and evolve(self._stalling, on_discard=finding.note_discarded_loop)
        if self.search.orbits is not None and self.search.classes is not None:
            full = FullRows(self.search, self.search.classes, self.search.orbits, finding)
            return quotient_liveness.find_violation(finding.kind, graph, full, fairness, good, given, stalling)
        if (kept_by := finding.instance.prop.kept_by) is not None:
            assert kept_by.through is not None  # `implements` has made it
            promised, strong = self._edges_where(kept_by.through), finding.instance.prop.strong
            return compiled_liveness.find_broken_promise(
                graph, fairness, good, promised, strong=strong, stalling=stalling
            )
        return compiled_liveness.find_violation(finding.kind, graph, fairness, good, given, stalling)

    @cached_property
    def _stalling(self) -> Stalling | None:
        search = self.search
        return SlowSteps(search.compiled, lambda: search.options.is_late).on(partial(search.trail.row, known={}))

    def _edges_where(self, through: Through) -> NDArray[np.bool_]:
        """The mask of the edges on which a step property of a refinement holds."""
        if through.mapping not in self._abstract_steps:
            self._abstract_steps[through.mapping] = self._mapped_edges(through.mapping)
        steps, step_of_edge = self._abstract_steps[through.mapping]
        holds = [
            bool(here and there) and all(made.holds for made in through.claims(here, there)) for here, there in steps
        ]
        return np.array(holds, np.bool_)[step_of_edge]

    def _mapped_edges(self, mapping: Property[Any]) -> _AbstractSteps:
        search, graph, numbers = self.search, self.graph, {"": 0}
        images = (
            search.learner.images.of(mapping, row).row for row in KeptRows(search.learner.columns, search.kept_rows)
        )
        known = np.fromiter((numbers.setdefault(image, len(numbers)) for image in images), np.int64)
        of_state, rows = np.append(known, np.zeros(graph.states - len(known), np.int64)), [*numbers]
        pairs = np.repeat(of_state, np.diff(graph.offsets)) * len(rows) + of_state[graph.targets]
        distinct, step_of_edge = np.unique(pairs, return_inverse=True)
        return [(rows[pair // len(rows)], rows[pair % len(rows)]) for pair in distinct.tolist()], step_of_edge

    def may_be_violated(self, findings: Sequence[Finding]) -> bool:
        """Whether a run may break a liveness property about one of the merged ids."""
        good = np.minimum.reduce([self._good(finding) for finding in findings])
        given = None
        if findings[0].kind == "leads_to":
            pending = [self._given(finding) & (1 - self._good(finding)) for finding in findings]
            given = np.max(pending, axis=0)
        fairness = fairness_of(self.search.compiled, findings[0].instance.prop)
        return quotient_liveness.may_be_violated(findings[0].kind, self.graph, fairness, good, given)

    def ends(self, rows: KeptRows) -> Rows | None:
        """The states among all `rows` in which a run may end; None if the graph has a cycle or is incomplete."""
        if self.search.cut is not None or self.search.exhausted or len(nontrivial_components(self.graph).sizes):
            return None
        return rows.chosen(~self._has_edge(fairness_of(self.search.compiled)))

    def pauses(self, rows: KeptRows) -> Rows:
        """The states among all `rows` in which time passes."""
        return rows.chosen(self._has_edge([self.search.compiled.clock.number]))

    def turns(self, rows: KeptRows) -> Rows:
        """The states among all `rows` in which an action with `last=True` runs, or a run ends for one property."""
        compiled = self.search.compiled
        found = self._has_edge(each.number for each in compiled.instances if each.last and not each.queued)
        for prop in (each for each in compiled.system.properties if each.without_fairness):
            found |= ~self._has_edge(fairness_of(compiled, prop))
        return rows.chosen(found)

    def _has_edge(self, labels: Iterable[int]) -> NDArray[np.bool_]:
        """The mask of the states that have an edge with one of these labels."""
        taken = np.isin(self.graph.labels, np.array([*labels], np.int32))
        before = np.concatenate([[0], np.cumsum(taken)])
        found: NDArray[np.bool_] = before[self.graph.offsets[1:]] > before[self.graph.offsets[:-1]]
        return found

    def diagnostics(self) -> list[str]:
        """Findings about the graph that influence no verdict."""
        compiled = self.search.compiled
        lines = recurrence_line(nontrivial_components(self.graph).sizes.tolist())
        if has_clock(compiled):
            urgent = np.zeros(compiled.clock.number + 1 + len(compiled.groups), np.uint8)
            urgent[[instance.number for instance in compiled.instances if instance.urgent]] = 1
            steps = self.graph.only(urgent)
            cycles = nontrivial_components(steps)
            lines += livelock_lines(compiled, steps, (cycles[number].tolist() for number in range(len(cycles))))
        return lines

    @cached_property
    def graph(self) -> CompressedGraph:
        """The edges of all states that were expanded."""
        search = self.search
        unknown = bool(search.exhausted)
        expanded = np.zeros(search.states + unknown, np.uint8)
        marks = np.concatenate([np.zeros(0, np.uint8), *search.marks])
        expanded[: len(marks)] = marks & ALL_DONE == ALL_DONE
        if unknown:
            expanded[-1] = 1
        of_search = partial(
            CompressedGraph.of, initial_states=len(search.trail.initial_rows), quotient=search.classes is not None
        )
        empty = np.empty if search.overflow.file is None else ArrayFile.empty
        try:
            with using_files():
                return of_search(_Chunks(self, expanded), expanded=expanded, empty=empty)
        except Cut as cut:  # nothing is known about endless runs
            search.cut = cut.why
            return of_search([], expanded=np.zeros_like(expanded))

    def chunk(self, edges: NDArray[np.uint32], expanded: NDArray[np.uint8]) -> EdgeChunk:
        """Some edges, without those of states that were not completely expanded."""
        sources, labels, targets = edges[expanded[edges[:, 0]] == 1].T.copy()
        exhausted_edges = targets == kernel.UNKNOWN
        if exhausted_edges.any():
            exhausted = self.search.learner.effects.exhausted
            labels[exhausted_edges] = [exhausted[leaf][0].number for leaf in labels[exhausted_edges].tolist()]
            targets[exhausted_edges] = self.search.states
        numbered = labels.astype(np.int32)
        for group in self.search.compiled.groups:  # a parallel edge with the label of the fairness group
            taken = np.flatnonzero(np.isin(labels, [*group.members]))
            sources, targets = np.append(sources, sources[taken]), np.append(targets, targets[taken])
            numbered = np.append(numbered, np.full(len(taken), group.number, np.int32))
        return EdgeChunk(sources, numbered, targets)

    def _good(self, finding: Finding) -> NDArray[np.uint8]:
        """The mask of the states that satisfy the goal of a property, or were not checked."""
        return self._per_state(finding, GOOD, unknown=1)

    def _given(self, finding: Finding) -> NDArray[np.uint8]:
        """The mask of the states that trigger a response."""
        return self._per_state(finding, GIVEN, unknown=0)

    def _per_state(self, finding: Finding, flag: int, *, unknown: int) -> NDArray[np.uint8]:
        mask = np.full(self.graph.states, unknown, np.uint8)
        end = 0
        for level in self.search.monitor.values_of(finding):
            end += len(level)
            mask[end - len(level) : end] = (level & flag) > 0
        return mask


@frozen(eq=False)
class _Chunks:
    """The edges of a graph in parts that fit into memory. Each iteration builds them again."""

    graph: ExploredGraph
    expanded: NDArray[np.uint8]

    def __iter__(self) -> Iterator[EdgeChunk]:
        for edges in self.graph.search.output.edges:
            for part in in_parts(edges):
                yield self.graph.chunk(part, self.expanded)
            release_pages()
