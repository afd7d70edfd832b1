"""Set splitting: each member of a large frozenset gets its own slot, so trees read only some. See `split_sets`."""

from __future__ import annotations

import random
import time
from collections.abc import Sequence
from functools import lru_cache
from typing import Any

import attrs

from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.search.engines.learned.exploration import explore
from clusterproof.checker.search.engines.learned.learning.division import allows_partial_evaluations
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.rows import ListedRows
from clusterproof.checker.search.symmetry.declared import sampled_rows
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.runtime.member_sets import NotSplitError
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.split_sets import NewMembers
from clusterproof.runtime.split_system import SplitSystem

SAMPLED = 100
"""The number of states in which members are collected before the search."""

MANY_IDS = 8
"""A `SetOf` with this many ids is worth reading member by member."""

MANY_SETS, MAX_MEMBERS = 32, 1000
"""A field that has had more different sets is split, unless all such fields together have too many members."""

MAX_CACHED = 1 << 15
"""The number of cached evaluations of the original functions: a restarted search meets the same states."""


def run_split(compiled: Compiled, properties: Sequence[PropertyInstance], options: Options) -> EngineRun | None:
    """Search with split sets, and check the properties.

    None if there is no large set, or if a function needs one as a whole.
    """
    if not (options.splits and allows_partial_evaluations(compiled, options)):
        return None
    members = _members(compiled, options.until)
    if not members and max(len(shape.members) for shape in compiled.schema.root.walk()) < MANY_IDS:
        return None
    started, original = time.monotonic(), lru_cache(MAX_CACHED)(compiled.evaluate)
    while sum(map(len, members.values())) <= MAX_MEMBERS:
        try:
            system = SplitSystem(compiled.system, compiled, members, original)
            run = explore(system, properties, options.after(time.monotonic() - started)).run
        except NewMembers as found:
            members = {slot: known | found.members.get(slot, set()) for slot, known in members.items()}
        except NotSplitError:
            return None
        else:
            return _unsplit(run, system.schema, compiled)
    return None


def _members(compiled: Compiled, until: float) -> dict[int, set[Any]]:
    """The sets that are worth splitting, by their slots, with the members that they have had so far."""
    schema, first = compiled.schema, compiled.initial_rows()[0]
    sets = [
        slot
        for slot in range(len(first))
        if schema.presence_slots[slot] < 0 and isinstance(schema.value_at(first, slot), frozenset)
    ]
    if not sets:
        return {}
    try:
        for _ in sampled_rows(compiled, SAMPLED, random.Random(0), until):  # noqa: S311  (a sample, not a secret)
            pass
    except (SpecError, UserCodeError):  # the search reports it with a trace
        return {}
    return {slot: set[Any]().union(*schema.decode[slot]) for slot in sets if _is_large(schema.decode[slot])}


def _is_large(values: Sequence[Any]) -> bool:
    return len(values) > MANY_SETS and all(isinstance(value, frozenset) for value in values)


def _unsplit(run: EngineRun, schema: Schema, whole: Compiled) -> EngineRun:
    """Convert the rows and paths of a result back to the system without split sets."""

    def path(of: Path) -> Path:
        rows = tuple(map(schema.joined_row, of.rows))
        return attrs.evolve(of, rows=rows, steps=tuple(map(step, of.steps, rows, rows[1:])))

    def step(taken: StepName, before: str, after: str) -> StepName:
        """A part of an action does not know that another part has an outcome with the same label."""
        instance, label = taken
        labels = [each.label for each in whole.steps(before).steps if each.instance is instance and each.row == after]
        return taken if label in labels or not labels else (instance, labels[0])

    def answer(one: EngineAnswer) -> EngineAnswer:
        shown = tuple(attrs.evolve(each, path=path(each.path)) for each in one.counterexamples)
        return attrs.evolve(one, counterexamples=shown).using(Reduction.SET_SPLITTING)

    rows = ListedRows(list(map(schema.joined_row, run.rows)))
    return attrs.evolve(run, answers=tuple(map(answer, run.answers)), rows=rows)
