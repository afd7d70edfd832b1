"""Verifies that folds treat interchangeable ids equally: every id must contribute the same under its new name.

Rows with the same leaf may differ in the folded values. So it is not enough that a renaming commutes with the function
on one of these rows. It has to commute with the term of each id, and each term was evaluated on some row.
"""

import typing
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import chain, repeat
from typing import Any

from attrs import evolve

from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.data_classes import frozen
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.folds import Fold, Folds, code_key
from clusterproof.state_class import is_state_class


@frozen
class Comparison:
    """The result of comparing an evaluation with the one under a renaming."""

    renamed_reads: tuple[int, ...] | None = None
    """The slots of the renamed row that are read outside matching folds; None if they are the same slots."""
    extra_reads: tuple[int, ...] = ()
    """The slots of the original row that are read only under the renaming. The result holds for rows that are equal in
    these too."""
    folds_alike: bool = True
    """Every term of every fold was compared. Otherwise the result holds only for the folded values."""
    coincidental: bool = False
    """The writes differ, and have the same effect only because of values that were not read."""


def compare_reads(renamer: Renamer, known: Evaluation | Judgement, renamed: Evaluation | Judgement) -> Comparison:
    """Compare the reads of two evaluations; for a step, in both rows side by side."""
    exact, folds = exact_and_folds(known)
    exact_there, folds_there = exact_and_folds(renamed)
    alike = True
    left = list(folds_there)
    for fold in folds:
        partner = next((other for other in left if _is_renamed(renamer, fold, other)), None)
        if partner is not None and _is_alike(renamer, fold, partner):
            left.remove(partner)
        else:
            alike = False
    known_slots = frozenset(exact)
    there = _in_order(exact_there, [fold if fold in left else evolve(fold, parts=()) for fold in folds_there])
    extra_reads = tuple(dict.fromkeys(s for s in _back(renamer, there) if s not in known_slots))
    return Comparison(there, extra_reads, alike)


def _in_order(exact: tuple[int, ...], folds: Sequence[Fold]) -> tuple[int, ...]:
    """All reads in order, because the next read depends on the earlier ones."""
    return Folds(exact, tuple(folds)).all_reads() if folds else exact


def exact_and_folds(known: Evaluation | Judgement) -> tuple[tuple[int, ...], tuple[Fold, ...]]:
    """The reads outside folds, and the folds."""
    return (known.reads, ()) if known.folds is None else (known.folds.exact, known.folds.each)


def _back(renamer: Renamer, renamed: Iterable[int]) -> list[int]:
    """Map slots of a renamed row back to the original row."""
    back, slots = renamer.back, len(renamer.back)
    return [back[slot] if slot < slots else slots + back[slot - slots] for slot in renamed]


def _is_renamed(renamer: Renamer, fold: Fold, other: Fold) -> bool:
    """Whether one fold is the other under new names."""
    if not (
        fold.complete
        and other.complete
        and code_key(fold.where) == code_key(other.where)
        and fold.collects == other.collects
    ):
        return False
    renamed = tuple(renamer.value(argument, hint) for argument, hint in typed_arguments(fold))
    ids = Counter(_named(renamer, fold, part.identity) for part in fold.parts)
    return renamed == other.arguments and ids == Counter(part.identity for part in other.parts)


def _is_alike(renamer: Renamer, fold: Fold, other: Fold) -> bool:
    """Whether every id has the same result under its new name, reading nothing else."""
    there = {part.identity: part for part in other.parts}
    for part in fold.parts:
        renamed = there[_named(renamer, fold, part.identity)]
        if renamed.amount != part.amount or not set(part.slots).issuperset(_back(renamer, renamed.slots)):
            return False
    return True


def _named(renamer: Renamer, fold: Fold, identity: Any) -> Any:
    return renamer.value(identity, id_type_of(fold))


def id_type_of(fold: Fold) -> Any:
    """The type of the ids of a fold; None if unknown."""
    return fold.id_type or next(iter(_hints(fold.where)), None)


def typed_arguments(fold: Fold) -> Iterator[tuple[Any, Any]]:
    """The arguments of a fold with their types; None for the state, which is recorded as a tuple, or if unknown."""
    for argument, hint in zip(fold.arguments, chain(_hints(fold.where)[1:], repeat(None)), strict=False):
        yield argument, None if is_state_class(hint) and type(argument) is tuple else hint


@lru_cache(maxsize=1024)
def _hints(where: Callable[..., int]) -> tuple[Any, ...]:
    """The types of the parameters in order; None for one without an annotation."""
    try:
        hints = typing.get_type_hints(where)
    except NameError, TypeError:
        hints = {}
    code = where.__code__
    return tuple(hints.get(name) for name in code.co_varnames[: code.co_argcount])
