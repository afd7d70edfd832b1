"""Runs the learned engine with some number of threads, and records everything that its searches have found."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any
from unittest import mock

import numpy as np

from clusterproof import System
from clusterproof.checker.check.selection import instances_of, selected
from clusterproof.checker.search.engines.learned.engine import run
from clusterproof.checker.search.engines.learned.search import breadth_first, expansion, monitor, table
from clusterproof.checker.search.engines.learned.search.breadth_first import LearnedSearch
from clusterproof.checker.search.shared.options import Options
from clusterproof.runtime.compiled import Compiled


@contextmanager
def threads_for_everything() -> Iterator[None]:
    """Let every loop use all threads, even for one row, and begin with a table of only 128 places."""
    with ExitStack() as stack:
        stack.enter_context(mock.patch.object(expansion, "MIN_ROWS", 1))
        stack.enter_context(mock.patch.object(monitor, "MIN_EVALUATED", 1))
        stack.enter_context(mock.patch.object(breadth_first, "MIN_COUNTED", 1))
        stack.enter_context(mock.patch.object(table, "MIN_BUCKETS", 1))
        stack.enter_context(mock.patch.object(table, "FIRST_TABLE", 128))
        yield


def found(system: System[Any], options: Options) -> list[dict[str, Any]]:
    """Return everything that the searches of one check found, in their order: states, paths, edges and verdicts."""
    searches: list[LearnedSearch] = []
    search = LearnedSearch.run

    def noted(self: LearnedSearch) -> None:
        searches.append(self)
        search(self)

    compiled = Compiled(system)
    with mock.patch.object(LearnedSearch, "run", noted):
        result = run(compiled, instances_of(compiled, selected(system, None)), options)
    answers = [
        (str(answer.instance.prop.name), answer.verdict, repr(answer.counterexamples)) for answer in result.answers
    ]
    return [{"answers": answers}, *map(_of_search, searches)]


def _of_search(search: LearnedSearch) -> dict[str, Any]:
    effects, trail = search.learner.effects, search.trail
    return {
        "counts": (search.states, search.transitions, search.stuttering, search.full_states, search.beyond),
        "levels": (search.level_counts, trail.first, trail.fault_groups),
        "paths": [each.tolist() for each in trail.origins],
        "rows": [each.tolist() for each in search.kept_rows],
        "marks": [each.tolist() for each in search.marks],
        "edges": np.concatenate([np.zeros((0, 3), np.uint32), *search.output.edges]).tolist(),
        "steps": (effects.seen.tolist(), effects.exhausted_seen.tolist()),
        "calls": search.learner.calls,
        "findings": [(sorted(each.claims), repr(each.locations), each.given) for each in search.findings],
        "liveness": [each.tolist() for each in search.monitor.liveness_values],
        "end": (search.cut, search.needs_more_bits, search.error_state),
    }
