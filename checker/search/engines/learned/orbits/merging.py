"""Chooses how a fingerprint ignores the names of each class of ids: as a multiset, by sorting, or by permuting.

A slot *mentions* the ids in its path and in its value. If no slot mentions more than one id, every class is
*unordered*: the fingerprint hashes the multiset of the data of its ids.

If a slot mentions ids of two classes, such as the node of a pod, one class is unordered, and the ids of the other are
*sorted* by their data. The state is then a table with a cell for every pair of ids: see keys.py.

This fails if a slot mentions two ids of one class (a pod in a field of another pod, or a tuple of ids), or ids of three
classes. Such classes are *permuted*: the fingerprint hashes the multiset of the fingerprints of the state under each of
their permutations. The other classes are unordered or sorted within each of these.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import chain, combinations, permutations, product
from math import factorial, prod
from typing import Any

from clusterproof.checker.search.engines.learned.orbits.classes import Classes, IdClass
from clusterproof.checker.search.symmetry.id_types import alternatives, id_types_in, typed_scalars
from clusterproof.checker.search.symmetry.orbit_keys import slot_orbit_keys
from clusterproof.checker.search.symmetry.renaming import Renaming, hints_of, id_types_of_values
from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.shapes import Shape

MAX_RENAMINGS = 120

FEW_RENAMINGS = 24
"""With no more renamings than this, a faster way to run the functions saves more than merging states."""

ClassId = tuple[int, Any]
"""An interchangeable id: the number of its class, and the id."""


@frozen(kw_only=True)
class Merging:
    """The treatment of each class of ids in the fingerprints of a system."""

    unordered: tuple[IdClass, ...]
    """The classes that are hashed as multisets. A slot mentions at most one of their ids."""
    ordered: tuple[IdClass, ...]
    """The classes that are sorted. A slot mentions at most one of their ids."""
    permuted: tuple[IdClass, ...]
    renamings: tuple[Renaming, ...]
    """All permutations of the permuted classes, the identity first."""

    @property
    def permutations(self) -> int:
        """The order of the symmetry group: at most this many states are merged into one."""
        return len(self.renamings) * prod(factorial(len(each.ids)) for each in (*self.unordered, *self.ordered))

    def __str__(self) -> str:
        return ", ".join(sorted(map(str, (*self.unordered, *self.ordered, *self.permuted))))


def merging_of(compiled: Compiled, classes: Classes, *, max_renamings: int = MAX_RENAMINGS) -> Merging:
    """Choose the unordered, sorted and permuted classes, with at most `max_renamings` permutations."""
    conflicts = _conflicts(compiled, classes.of)
    sizes = [len(each.ids) for each in classes.of]
    sides: tuple[list[int], list[int]] = [], []
    for i in sorted(range(len(sizes)), key=lambda i: (sum(i in pair for pair in conflicts), -sizes[i])):
        sides = _bipartition([i, *sides[0], *sides[1]], conflicts, sizes) or sides
    rest = Classes(of=tuple(each for i, each in enumerate(classes.of) if i not in chain(*sides)), pools=classes.pools)
    permuted = _within_limit(rest, max_renamings)
    unordered, ordered = (tuple(classes.of[i] for i in sorted(side)) for side in sides)
    return Merging(unordered=unordered, ordered=ordered, permuted=permuted, renamings=tuple(all_renamings(permuted)))


def merging_saves_little(compiled: Compiled) -> bool:
    """Whether merging states would save at most a factor of `FEW_RENAMINGS`."""
    pools = {shape.key_type for shape in compiled.schema.root.walk() if shape.kind == "table"}
    universes = compiled.schema.universes
    renamings = prod(factorial(len(universes.get(hint, ()))) for hint in {*compiled.system.symmetric, *pools})
    return renamings <= FEW_RENAMINGS


def _bipartition(
    classes: Sequence[int], conflicts: Collection[tuple[int, int]], sizes: Sequence[int]
) -> tuple[list[int], list[int]] | None:
    """Divide classes into two sides without a conflict inside, with few ids on the second; None if impossible."""
    sides: tuple[list[int], list[int]] = [], []
    left = set(classes)
    while left:
        connected: tuple[set[int], set[int]] = {min(left)}, set()
        grown = 0
        while grown < len(connected[0]) + len(connected[1]):
            grown = len(connected[0]) + len(connected[1])
            for here, there in (connected, connected[::-1]):
                there |= {j for i in here for j in classes if _pair(i, j) in conflicts}
        if connected[0] & connected[1]:
            return None
        left -= connected[0] | connected[1]
        larger, smaller = sorted(connected, key=lambda side: sum(sizes[i] for i in side), reverse=True)
        sides[0].extend(larger)
        sides[1].extend(smaller)
    return sides


def all_renamings(classes: Iterable[IdClass]) -> Iterator[Renaming]:
    """Every renaming of the ids in their classes; the first one changes nothing."""
    yield from map(together, product(*(map(each.to, permutations(each.ids)) for each in classes)))


def together(renamings: Iterable[Renaming]) -> Renaming:
    """Combine renamings of disjoint ids."""
    found: dict[Any, dict[Any, Any]] = {}
    for renaming in renamings:
        for hint, to in renaming.items():
            found.setdefault(hint, {}).update(to)
    return found


def _within_limit(classes: Classes, max_renamings: int) -> tuple[IdClass, ...]:
    """Shrink classes to the limit on renamings, keeping small ones first."""
    renamings = 1
    sizes: dict[IdClass, int] = {}
    for each in sorted(classes.of, key=lambda each: len(each.ids)):
        size = max(n for n in range(1, len(each.ids) + 1) if n == 1 or renamings * factorial(n) <= max_renamings)
        renamings *= factorial(size)
        sizes[each] = size
    return classes.split(lambda each, identity: () if identity in each.ids[: sizes[each]] else (identity,)).of


# ---------------------------------------------------------------- the ids in slots


def _conflicts(compiled: Compiled, classes: tuple[IdClass, ...]) -> set[tuple[int, int]]:
    """The pairs of classes of which one slot may mention an id each. A class may conflict with itself."""
    found: set[tuple[int, int]] = set()
    for slot, path in enumerate(ids_in_paths(compiled, classes)):
        types = id_types_of_values(compiled, slot)
        held = [i for i, each in enumerate(classes) if each.hint in types]
        found |= {_pair(a[0], b[0]) for a, b in combinations(path, 2) if a != b}
        found |= {_pair(i, j) for i, _ in path for j in held}
        if compiled.schema.slots[slot].id_type not in {each.hint for each in classes}:  # perhaps several ids at once
            found |= {_pair(i, j) for i in held for j in held}
    return found


def _pair(i: int, j: int) -> tuple[int, int]:
    return min(i, j), max(i, j)


def ids_in_paths(compiled: Compiled, classes: tuple[IdClass, ...]) -> list[tuple[ClassId, ...]]:
    """The interchangeable ids in the path of each slot: two for `nodes[n1].pods[web-a]`."""
    found: list[tuple[ClassId, ...]] = [() for _ in compiled.schema.slots]

    def walk(shape: Shape, path: tuple[ClassId, ...]) -> None:
        if shape.slot >= 0:
            found[shape.slot] = path
        for key, child in shape.children.items():
            walk(child, (*path, *ids_named(key, shape.key_type, classes)))

    walk(compiled.schema.root, ())
    for instance in compiled.instances:
        if instance.deadline_slot >= 0:
            found[instance.deadline_slot] = tuple(ids_in_arguments(instance, classes))
    return found


def equivalent_slots(compiled: Compiled, classes: tuple[IdClass, ...]) -> dict[int, list[int]]:
    """For each slot of an interchangeable id, the slots with the same field of all ids of its class."""
    first_of: dict[Any, dict[Any, Any]] = {}
    for each in classes:
        first_of.setdefault(each.hint, {}).update(dict.fromkeys(each.ids, each.ids[0]))
    groups: dict[object, list[int]] = {}
    for slot, key in enumerate(slot_orbit_keys(compiled, first_of)):
        groups.setdefault(key, []).append(slot)
    return {slot: group for group in groups.values() if len(group) > 1 for slot in group}


def ids_named(value: Any, hint: Any, classes: tuple[IdClass, ...]) -> Iterator[ClassId]:
    """The interchangeable ids in a value of a type."""
    for scalar, hints in typed_scalars(value, alternatives(hint)) if id_types_in(hint) else ():
        for number, each in enumerate(classes):
            if each.hint in hints and scalar in each.ids:
                yield number, scalar
                break


def ids_in_arguments(instance: Instance | PropertyInstance, classes: tuple[IdClass, ...]) -> list[ClassId]:
    """The interchangeable ids that an instance of an action or a property is about."""
    function = instance.action if isinstance(instance, Instance) else instance.prop
    arguments = zip(instance.arguments, () if function is None else hints_of(function), strict=True)
    return [named for value, hint in arguments for named in ids_named(value, hint, classes)]


def ids_in_slot(compiled: Compiled, slot: int, code: int, classes: tuple[IdClass, ...]) -> Iterator[ClassId]:
    """The interchangeable ids in the value of a slot that has this code."""
    schema = compiled.schema
    if schema.ids_in.get(slot):
        yield from ids_named(schema.decode[slot][code], schema.slots[slot].hint, classes)
