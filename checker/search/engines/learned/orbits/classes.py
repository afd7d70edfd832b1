"""Finds interchangeable ids: those that the system declares, and others for which renaming changes nothing.

A pool hands out its first free id, which commutes with renaming only if the choice among free ids does not matter. That
holds if free ids are equal in everything, because exchanging two of them then changes nothing. The conditions on
classes of pool ids below ensure this.
"""

import math
import random
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import partial
from itertools import cycle, pairwise
from typing import Any

from attrs import evolve, field

from clusterproof.checker import work_clock
from clusterproof.checker.search.engines.learned.orbits.commuting import compare_action
from clusterproof.checker.search.engines.learned.orbits.constants import texts_in
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.symmetry.declared import sampled_rows
from clusterproof.checker.search.symmetry.id_types import id_types_in
from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming, id_types_of_values, is_one_of
from clusterproof.data_classes import frozen
from clusterproof.equal_names import EqualIds, is_all_built_in
from clusterproof.errors import SpecError
from clusterproof.runtime.compiled import Compiled

Pool = tuple[str, Any, tuple[Any, ...]]
"""A pool from which an action took an id: the path of the Table, the id type, and the ids."""

WALKED_STATES, MIN_WALKED = 500, 40
MAX_EVALUATIONS = 200_000
"""The limit on evaluations during the random walks, unless it leaves fewer than MIN_WALKED states."""
CHECKED_STATES = 8
SHUFFLED = 4


class SymmetryLost(Exception):
    """Ids turned out not to be interchangeable, so a search that merged states by them is invalid.

    Search again with the classes that `find_classes` gives without the types in `hints`. These are empty if the ids may
    still be interchangeable in other classes. `function` is the name of the one that may tell them apart, if any.
    """

    def __init__(self, hints: frozenset[Any], why: str, function: str = "") -> None:
        super().__init__(why)
        self.hints, self.function = hints, function


@frozen(kw_only=True)
class IdClass:
    """At least two interchangeable ids of one type."""

    hint: Any
    """The id type."""
    ids: tuple[Any, ...]
    declared: bool
    """The system declares them symmetric, so a function that distinguishes them is an error."""
    pooled: bool
    """Actions take free ids from them."""

    def to(self, ids: Iterable[Any]) -> Renaming:
        """The renaming that turns the ids into these, in their order."""
        return {self.hint: dict(zip(self.ids, ids, strict=True))}

    def exchange(self, one: Any, other: Any) -> Renaming:
        """The renaming that exchanges two ids."""
        return {self.hint: {one: other, other: one}}

    def exchanges(self) -> list[Renaming]:
        """The exchanges of neighbours, which generate every renaming of the class."""
        return [self.exchange(one, other) for one, other in pairwise(self.ids)]

    def __str__(self) -> str:
        return f"{len(self.ids)} {name_of(self.hint)}s"


@frozen(kw_only=True)
class Classes:
    """The classes of interchangeable ids of a system."""

    of: tuple[IdClass, ...]
    pools: frozenset[Pool] = frozenset()
    """The pools that were known when the classes were found."""
    told_apart: tuple[tuple[str, Any], ...] = field(default=(), eq=False, repr=False)
    """The names of the actions that have ruled out further classes, each with the id type."""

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
        return evolve(self, of=_contiguous(finer, self.pools))


def name_of(hint: Any) -> str:
    """An id type, for messages."""
    return getattr(hint, "__name__", str(hint))


def find_classes(
    compiled: Compiled, *, walked: int | None = None, without: Collection[Any] = (), until: float = math.inf
) -> Classes:
    """The interchangeable ids of a system.

    Pools that no random walk used are not among the classes; `used_new_pools` says whether to search again.

    walked: the number of states on the random walks; by default fewer for large systems.
    without: the id types to exclude.
    until: the end of the time limit, after which no ids count as interchangeable.
    Raises the UserCodeError or SpecError of a function in one of these states.
    """
    memoized = compiled.with_instances(compiled.instances)
    remember(memoized)
    affordable = 0 if _knows_all_pools(compiled) else MAX_EVALUATIONS // max(len(compiled.instances), 1)
    walked = walked or (max(MIN_WALKED, min(WALKED_STATES, affordable)) if _has_candidates(compiled) else 0)
    rows = list(sampled_rows(memoized, walked, random.Random(0), until))  # noqa: S311  (a sample, not a secret)
    checked = rows[:: max(1, len(rows) // CHECKED_STATES)]
    pools = frozenset(compiled.evaluator.recorder.pools)
    kept: list[IdClass] = []
    told_apart: list[tuple[str, Any]] = []
    for candidate in (
        *_drawn_or_declared(compiled, pools, without),
        *_never_drawn(memoized, pools, without, checked[::2]),
        *_listed_as_alike(compiled, pools, without),
    ):
        if work_clock.now() >= until:
            return Classes(of=(), pools=pools)
        if any(each.hint is candidate.hint and not set(each.ids).isdisjoint(candidate.ids) for each in kept):
            continue  # found in another way
        if not _is_usable(compiled, candidate):
            continue
        if not candidate.declared and (action := _telling_apart(memoized, candidate, checked)):
            told_apart.append((action, candidate.hint))
        else:
            kept.append(candidate)
    return Classes(of=tuple(kept), pools=pools, told_apart=tuple(told_apart))


def is_equal_in_model(compiled: Compiled, candidate: IdClass) -> bool:
    """Whether a built-in model says that its functions ignore these names, and no domain has only some of them."""
    system, ids = compiled.system, set(candidate.ids)
    if not any(isinstance(group, EqualIds) and ids.issubset(group) for group in system.alike.get(candidate.hint, ())):
        return False
    domains = (domain for hint, domain in system.domains.items() if is_one_of(hint, candidate.hint))
    return all(ids.issubset(domain) or ids.isdisjoint(domain) for domain in domains)


def used_new_pools(compiled: Compiled, classes: Classes) -> bool:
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
    return _contiguous(found, pools)


def _never_drawn(
    memoized: Compiled, pools: frozenset[Pool], without: Collection[Any], rows: Sequence[str]
) -> list[IdClass]:
    """The ids of Tables that no action has taken, in runs of neighbours that behave equally in a sample of states."""
    schema, found = memoized.schema, []
    tables = {shape.key_type for shape in schema.root.walk() if shape.kind == "table"}
    for hint in schema.universes:
        if hint not in tables or hint in schema.ambiguous or hint in (*memoized.system.symmetric, *without):
            continue
        drawn = {identity for _, of, ids in pools if of is hint for identity in ids}
        rest = tuple(identity for identity in schema.universes[hint] if identity not in drawn)
        runs = dict.fromkeys(rest, 0)
        for one, other in pairwise(rest):
            pair = IdClass(hint=hint, ids=(one, other), declared=False, pooled=False)
            runs[other] = runs[one] + bool(not _is_usable(memoized, pair) or _telling_apart(memoized, pair, rows))
        whole = IdClass(hint=hint, ids=rest, declared=False, pooled=False)
        found += _parts(whole, runs.get)
    return found


def _listed_as_alike(compiled: Compiled, pools: frozenset[Pool], without: Collection[Any]) -> list[IdClass]:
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


def _contiguous(classes: Iterable[IdClass], pools: Iterable[Pool]) -> tuple[IdClass, ...]:
    """Divide classes where a pool has another id between two of their ids.

    If that id is free as well, the first free id depends on which of the two is free.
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


def _is_usable(compiled: Compiled, candidate: IdClass) -> bool:
    """Whether the state allows a class, whatever its functions do."""
    schema = compiled.schema
    try:
        for exchange in () if is_equal_in_model(compiled, candidate) else candidate.exchanges():
            if sorted(Renamer(compiled, exchange).moved) != list(range(len(schema.slots))):
                return False  # exchanging two of them would lose a slot
    except SpecError:
        return False
    if not candidate.pooled:
        return True
    for shape in schema.root.walk():
        map_of_ids = shape.kind == "map" or shape.key_type is not candidate.hint
        kept = (each.slot >= 0 for each in shape.walk())
        if candidate.hint in id_types_in(shape.key_type) and map_of_ids and any(kept):
            return False  # it remembers what is about an id after that went back to its pool
    for slot, hints in schema.ids_in.items():
        named = candidate.hint in id_types_of_values(compiled, slot)
        if named and candidate.hint not in hints:
            return False  # it holds ids under another type, which keeps none from being recycled
    return True


def _telling_apart(memoized: Compiled, candidate: IdClass, rows: Sequence[str]) -> str:
    """The name of an action that distinguishes the ids in a sample of states; empty if there is none."""
    instances = list(memoized.instances)
    if is_equal_in_model(memoized, candidate):
        instances = [each for each in instances if each.action is not None and not is_all_built_in(each.action)]
    if not instances:
        return ""
    rng = random.Random(0)  # noqa: S311  (a sample, not a secret)
    shuffled = {tuple(rng.sample(candidate.ids, len(candidate.ids))) for _ in range(SHUFFLED)} - {candidate.ids}
    renamers = [Renamer(memoized, candidate.to(ids)) for ids in sorted(shuffled, key=str) or [candidate.ids[::-1]]]
    for row, renamer in zip(rows, cycle(renamers), strict=False):
        for instance in instances:
            if compare_action(renamer, row, instance, memoized.evaluate_with(row, instance)) is None:
                return str(instance.action)
    return ""
