"""Finds interchangeable ids: those that the system declares, and others for which renaming changes nothing.

A pool uses its first free id, so renaming commutes with this only if the choice between free ids does not matter. This
is correct as long as free ids are equal in everything, because exchanging two free ids then changes nothing. This
explains the conditions for classes of pool ids below.
"""

from __future__ import annotations

import math
import random
import time
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import partial
from itertools import cycle, pairwise
from typing import Any

from attrs import evolve

from clusterproof.checker.engines.learned.orbits.commuting import commutes
from clusterproof.checker.engines.learned.orbits.constants import texts_in
from clusterproof.checker.searching.memo import Memo
from clusterproof.checker.symmetry.declared import sampled_rows
from clusterproof.checker.symmetry.id_types import id_types_in
from clusterproof.checker.symmetry.renaming import Renamer, Renaming, id_types_of_values
from clusterproof.compiled import Compiled
from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError

Pool = tuple[str, Any, tuple[Any, ...]]
"""Where an action took an id from: the path of the Table, the id type, the ids."""

WALKED_STATES, FEWEST_WALKED = 500, 40
ASKED = 200_000
"""The largest number of instances that are evaluated on random walks, if this leaves some states."""
CHECKED_STATES = 8
SHUFFLED = 4


class SymmetryLost(Exception):
    """Ids that seemed to be interchangeable are not, so states that were merged by them say nothing.

    hints: their types; none if they may be interchangeable in another way. Search again, with the result of
    `find_classes` without them.
    """

    def __init__(self, hints: frozenset[Any], why: str) -> None:
        super().__init__(why)
        self.hints = hints


@frozen(kw_only=True)
class IdClass:
    """Ids of one type that are interchangeable, at least two.

    declared: by the system, so a function that distinguishes them is wrong. pooled: actions take free ids from them.
    """

    hint: Any
    ids: tuple[Any, ...]
    declared: bool
    pooled: bool

    def to(self, ids: Iterable[Any]) -> Renaming:
        """The renaming that turns the ids into these, in their order."""
        return {self.hint: dict(zip(self.ids, ids, strict=True))}

    def exchange(self, one: Any, other: Any) -> Renaming:
        """The renaming that exchanges two ids."""
        return {self.hint: {one: other, other: one}}

    def exchanges(self) -> list[Renaming]:
        """Exchanges of neighbours, which make up every renaming of the class."""
        return [self.exchange(one, other) for one, other in pairwise(self.ids)]

    def __str__(self) -> str:
        return f"{len(self.ids)} {name_of(self.hint)}s"


@frozen(kw_only=True)
class Classes:
    """The classes of interchangeable ids, their assumptions, and a line for each type that had to be excluded."""

    of: tuple[IdClass, ...]
    pools: frozenset[Pool] = frozenset()
    left_out: tuple[str, ...] = ()

    @property
    def hints(self) -> frozenset[Any]:
        """The types that have interchangeable ids."""
        return frozenset(each.hint for each in self.of)

    def without(self, hints: Collection[Any]) -> Classes:
        """The classes of other types only."""
        return evolve(self, of=tuple(each for each in self.of if each.hint not in hints))

    def split(self, kind: Callable[[IdClass, Any], object]) -> Classes:
        """Smaller classes: ids stay together if they are of one kind and still neighbours in every pool."""
        finer = [part for each in self.of for part in _parts(each, partial(kind, each))]
        return evolve(self, of=_unbroken(finer, self.pools))


def name_of(hint: Any) -> str:
    """An id type, for messages."""
    return getattr(hint, "__name__", str(hint))


def find_classes(
    compiled: Compiled, *, walked: int | None = None, without: Collection[Any] = (), until: float = math.inf
) -> Classes:
    """The interchangeable ids of a system.

    walked: the number of states on random walks in which pools are searched; few for large systems by default. without:
    id types to exclude. until: the end of the time limit; no ids are interchangeable after it. Raises UserCodeError
    or SpecError if a function does so in such a state.

    Pools that no walk used are not among the classes; `drew_elsewhere` says whether to search again.
    """
    walker = _remembering(compiled)
    most = 0 if _knows_all_pools(compiled) else ASKED // max(len(compiled.instances), 1)
    walked = walked or (max(FEWEST_WALKED, min(WALKED_STATES, most)) if _has_candidates(compiled) else 0)
    rows = list(sampled_rows(walker, walked, random.Random(0), until))  # noqa: S311  (a sample, not a secret)
    checked = rows[:: max(1, len(rows) // CHECKED_STATES)]
    pools = frozenset(compiled.evaluator.recorder.pools)
    kept: list[IdClass] = []
    left_out: list[str] = []
    for candidate in (
        *_drawn_or_declared(compiled, pools, without),
        *_never_drawn(walker, pools, without, checked[::2]),
        *_seemingly_alike(compiled, pools, without),
    ):
        if time.monotonic() >= until:
            return Classes(of=(), pools=pools)
        if any(each.hint is candidate.hint and not set(each.ids).isdisjoint(candidate.ids) for each in kept):
            continue  # found in another way
        why = _unsuited(compiled, candidate) or ("" if candidate.declared else _tells_apart(walker, candidate, checked))
        if why:
            left_out.append(f"{candidate}: {why}")
        else:
            kept.append(candidate)
    return Classes(of=tuple(kept), pools=pools, left_out=tuple(left_out))


def drew_elsewhere(compiled: Compiled, classes: Classes) -> bool:
    """Whether actions have used pools that were unknown when the classes were found."""
    return not classes.pools.issuperset(compiled.evaluator.recorder.pools)


def _has_candidates(compiled: Compiled) -> bool:
    """Whether ids may be interchangeable without a declaration, so that random walks have something to find out."""
    return bool(compiled.system.alike) or any(shape.kind == "table" for shape in compiled.schema.root.walk())


def _knows_all_pools(compiled: Compiled) -> bool:
    """Whether earlier searches have used pools, and these have all ids of their types."""
    drawn: dict[Any, set[Any]] = {}
    for _, hint, ids in compiled.evaluator.recorder.pools:
        drawn.setdefault(hint, set()).update(ids)
    return bool(drawn) and all(ids.issuperset(compiled.schema.universes.get(hint, ())) for hint, ids in drawn.items())


def _remembering(compiled: Compiled) -> Compiled:
    """The same system with a memory in front, for looking at many states."""
    walker = compiled.with_instances(compiled.instances)
    memo = Memo(walker)
    walker.evaluate_with, walker.enabled_with = memo.evaluate, memo.enabled
    return walker


def _drawn_or_declared(compiled: Compiled, pools: frozenset[Pool], without: Collection[Any]) -> tuple[IdClass, ...]:
    """Ids that are declared symmetric, or that actions took from the same pools."""
    schema = compiled.schema
    found: list[IdClass] = []
    for hint, universe in schema.universes.items():
        if hint in without or hint in schema.ambiguous:
            continue
        drawn = [ids for _, of, ids in pools if of is hint]
        declared = hint in compiled.system.symmetric
        ids = universe if declared else tuple(i for i in universe if any(i in pool for pool in drawn))
        whole = IdClass(hint=hint, ids=ids, declared=declared, pooled=False)
        in_pools = {identity: tuple(identity in pool for pool in drawn) for identity in ids}
        found += [evolve(part, pooled=any(in_pools[part.ids[0]])) for part in _parts(whole, in_pools.get)]
    return _unbroken(found, pools)


def _never_drawn(
    walker: Compiled, pools: frozenset[Pool], without: Collection[Any], rows: Sequence[str]
) -> list[IdClass]:
    """Ids of Tables that no action has used, if no difference between neighbours was found in some states."""
    schema, found = walker.schema, []
    tables = {shape.key_type for shape in schema.root.walk() if shape.kind == "table"}
    for hint in schema.universes:
        if hint not in tables or hint in schema.ambiguous or hint in (*walker.system.symmetric, *without):
            continue
        drawn = {identity for _, of, ids in pools if of is hint for identity in ids}
        rest = tuple(identity for identity in schema.universes[hint] if identity not in drawn)
        runs = dict.fromkeys(rest, 0)
        for one, other in pairwise(rest):
            pair = IdClass(hint=hint, ids=(one, other), declared=False, pooled=False)
            runs[other] = runs[one] + bool(_unsuited(walker, pair) or _tells_apart(walker, pair, rows))
        whole = IdClass(hint=hint, ids=rest, declared=False, pooled=False)
        found += _parts(whole, runs.get)
    return found


def _seemingly_alike(compiled: Compiled, pools: frozenset[Pool], without: Collection[Any]) -> list[IdClass]:
    """The ids that the system calls alike, unless an action names one of them or takes it from a pool."""
    actions = {instance.action for instance in compiled.instances if instance.action is not None}
    named = frozenset[Any]().union(*(texts_in(action.function) for action in actions), *(ids for _, _, ids in pools))
    return [
        IdClass(hint=hint, ids=tuple(ids), declared=False, pooled=False)
        for hint, groups in compiled.system.alike.items()
        for ids in groups
        if len(ids) > 1 and hint not in without and named.isdisjoint(ids)
    ]


def _parts(whole: IdClass, kind: Callable[[Any], object]) -> list[IdClass]:
    """The class divided into ids of one kind, without groups of one."""
    kinds: dict[object, list[Any]] = {}
    for identity in whole.ids:
        kinds.setdefault(kind(identity), []).append(identity)
    return [evolve(whole, ids=tuple(ids)) for ids in kinds.values() if len(ids) > 1]


def _unbroken(classes: Iterable[IdClass], pools: Iterable[Pool]) -> tuple[IdClass, ...]:
    """Classes divided where a pool has another id between two of theirs.

    If that one is free as well, the first free id would depend on which of the two is free.
    """
    done = list(classes)
    for _, hint, pool in sorted(pools, key=str):
        cut: list[IdClass] = []
        for each in done:
            cut += _parts(each, runs_in(pool, each.ids).get) if each.hint is hint else [each]
        done = cut
    return tuple(done)


def runs_in(pool: tuple[Any, ...], ids: tuple[Any, ...]) -> dict[Any, int]:
    """For each of some ids in a pool, the number of the uninterrupted sequence that contains it."""
    runs: dict[Any, int] = {}
    run = 0
    for identity in pool:
        if identity in ids:
            runs[identity] = run
        else:
            run += 1
    return runs


def _unsuited(compiled: Compiled, candidate: IdClass) -> str:
    """Why a class cannot be used, whatever its functions do; "" if it can."""
    schema = compiled.schema
    try:
        for exchange in candidate.exchanges():
            if sorted(Renamer(compiled, exchange).moved) != list(range(len(schema.slots))):
                return "exchanging two of them would lose a slot"
    except SpecError as error:
        return str(error).partition("\n")[0]
    if not candidate.pooled:
        return ""
    for shape in schema.root.walk():
        map_of_ids = shape.kind == "map" or shape.key_type is not candidate.hint
        kept = (each.slot >= 0 for each in shape.walk())
        if candidate.hint in id_types_in(shape.key_type) and map_of_ids and any(kept):
            return f"{shape.path} remembers what is about an id after it went back to its pool"
    for slot, hints in schema.ids_in.items():
        named = candidate.hint in id_types_of_values(compiled, slot)
        if named and candidate.hint not in hints:
            return f"{schema.slots[slot].path} holds ids under another type, which keeps none from being recycled"
    return ""


def _tells_apart(walker: Compiled, candidate: IdClass, rows: Sequence[str]) -> str:
    """Which function distinguishes undeclared ids in some states; "" if none does."""
    chance = random.Random(0)  # noqa: S311  (a sample, not a secret)
    shuffled = {tuple(chance.sample(candidate.ids, len(candidate.ids))) for _ in range(SHUFFLED)} - {candidate.ids}
    renamers = [Renamer(walker, candidate.to(ids)) for ids in sorted(shuffled, key=str) or [candidate.ids[::-1]]]
    for row, renamer in zip(rows, cycle(renamers), strict=False):
        for instance in walker.instances:
            if not commutes(renamer, row, instance, walker.evaluate_with(row, instance)):
                return f"{instance} tells them apart"
    return ""
