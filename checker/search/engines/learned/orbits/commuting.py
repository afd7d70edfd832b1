"""Tests that a function commutes with a renaming: on the renamed row, it must give the renamed result."""

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Any

from attrs import evolve

from clusterproof.checker.search.engines.learned.orbits.folded import Comparison, compare_reads, exact_and_folds
from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming
from clusterproof.errors import ImpureError, SpecError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.outcomes import ActionOutcome


def compare_action(renamer: Renamer, row: str, instance: Instance, known: Evaluation) -> Comparison | None:
    """The reads of the renamed instance on the renamed row; None unless it gives the renamed evaluation there.

    A function that raises an exception only after the renaming does not commute.
    A function that iterates over ids in their order may stop early under one renaming, and late under another.
    """
    compiled = renamer.compiled
    try:
        target = renamer.instance(instance)
        same = target is instance and all(renamer.fixes(row, slot) for slot in known.reads)
        if same and all(renamer.fixes_write(*write) for outcome in known.outcomes for write in outcome.writes):
            return Comparison()
        there, renamed = renamer.row(row), known  # equal reads give equal results
        if not same:
            with renamer.handing_out():
                renamed = compiled.evaluate(there, target)
    except SpecError, UserCodeError, ImpureError:
        return None
    if bool(known.exhausted) != bool(renamed.exhausted) or len(known.outcomes) != len(renamed.outcomes):
        return None
    expected = [_renamed(renamer, outcome) for outcome in known.outcomes]
    found = Comparison() if same else compare_reads(renamer, known, renamed)
    if set(map(_effect, expected)) == set(map(_effect, renamed.outcomes)):
        return found
    if _reached(compiled, there, target, expected) != _reached(compiled, there, target, renamed.outcomes):
        return None
    read = {*(renamer.moved[slot] for slot in exact_and_folds(known)[0]), *exact_and_folds(renamed)[0]}
    if _changes(there, read, expected) == _changes(there, read, renamed.outcomes):
        return found
    unread = sorted({slot for outcome in (*expected, *renamed.outcomes) for slot, _ in outcome.writes} - read)
    extra_reads = dict.fromkeys((*found.extra_reads, *(renamer.back[slot] for slot in unread)))
    return evolve(found, extra_reads=tuple(extra_reads), coincidental=True)


def _renamed(renamer: Renamer, outcome: ActionOutcome) -> ActionOutcome:
    """The renamed outcome."""
    writes = sorted((renamer.moved[slot], renamer.character(slot, character)) for slot, character in outcome.writes)
    issues = sorted(renamer.moved[slot] for slot in outcome.fresh_slots)
    return ActionOutcome(outcome.label, tuple(writes), tuple(issues), outcome.marks)


def _effect(outcome: ActionOutcome) -> object:
    """A key that is equal only for outcomes that lead to the same row. Redundant writes make it differ."""
    return outcome.writes, outcome.fresh_slots, outcome.marks


def _changes(row: str, read: Collection[int], outcomes: Iterable[ActionOutcome]) -> set[object]:
    """The effects of outcomes, without the writes that change nothing in any row with the same values in some slots."""
    return {
        (tuple((s, code) for s, code in each.writes if s not in read or row[s] != code), each.fresh_slots, each.marks)
        for each in outcomes
    }


def _reached(
    compiled: Compiled, row: str, instance: Instance, outcomes: Iterable[ActionOutcome]
) -> set[tuple[str, tuple[str, ...]]]:
    """The rows that outcomes lead to, before anything is derived from them, with their `cover` marks."""
    return {(compiled.apply(row, instance, outcome) or row, outcome.marks) for outcome in outcomes}


def compare_property(
    renamer: Renamer,
    instance: PropertyInstance,
    known: Judgement,
    row: str,
    after: str | None,
    step: Instance | None,
) -> Comparison | None:
    """The reads of a property on the renamed rows; None if its result there is not the renamed result."""
    try:
        target = renamer.property_instance(instance)
        by = renamer.instance(step).info if step else None
        there = renamer.row(row)
        renamed = renamer.compiled.judge(target, there, None if after is None else renamer.row(after), by)
    except SpecError, UserCodeError, ImpureError:
        return None
    if known.response != renamed.response or _claims(known, renamer.renaming) != _claims(renamed, {}):
        return None
    return compare_reads(renamer, known, renamed)


def comparable(known: Evaluation | Judgement) -> object:
    """A key that is equal for equal results, whatever the order of the outcomes or claims."""
    if isinstance(known, Evaluation):
        return known.exhausted, Counter(map(_effect, known.outcomes))
    return known.response, known.image, _claims(known, {})


def _claims(judgement: Judgement, renaming: Renaming) -> Counter[object]:
    """The multiset of claims, with their witnesses renamed. The type of an id may be ambiguous."""
    to = {(one.__class__, one): other for ids in renaming.values() for one, other in ids.items()}
    return Counter(
        (made.holds, made.says, frozenset(Counter(_named(part, to) for part in made.about).items()))
        for made, _ in judgement.claims
    )


def _named(part: Any, to: dict[Any, Any]) -> Any:
    if isinstance(part, tuple):
        return tuple(_named(inside, to) for inside in part)
    try:
        return to.get((part.__class__, part), part)
    except TypeError:  # an unhashable value is no id
        return repr(part)
