"""Properties about single objects: which ids they distinguish, and which of their instances share an answer.

A property gives the same result for pod a in one state as for pod b in the renamed state. So with symmetry reduction,
all instances of a property are checked together, as a *family*. If none is violated, all are proved. If one is
violated, its trace is real; the consequence for the others depends on the family.
"""

from collections.abc import Collection, Sequence
from itertools import combinations
from typing import Any

from clusterproof.checker.search.engines.learned.orbits.classes import Classes, IdClass
from clusterproof.checker.search.engines.learned.orbits.merging import ids_in_arguments, ids_named
from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming, hints_of
from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance


@frozen(kw_only=True)
class Family:
    """Instances of one property that are renamings of each other."""

    members: tuple[PropertyInstance, ...]
    uniform: bool
    """Whatever can happen to one member can happen to the others in as many steps. So they share a verdict, and
    `renamed_trace` converts their traces. Otherwise the others stay open when one is refuted; search for them with the
    classes from `without_ids_of`."""
    pooled: bool
    """Actions take some of their ids from a pool."""


def without_ids_of(property_instances: Collection[PropertyInstance], classes: Classes) -> Classes:
    """The classes without the ids of some property instances, so that each instance can be checked by itself.

    A pool hands out the ids before such an id earlier than those after it, so these are distinguished too.
    """
    named = {
        (classes.of[number].hint, identity)
        for instance in property_instances
        for number, identity in ids_in_arguments(instance, classes.of)
    }
    return classes.split(lambda each, identity: (identity,) if (each.hint, identity) in named else ())


def split_by_initial_states(
    compiled: Compiled, property_instances: Collection[PropertyInstance], classes: Classes
) -> Classes:
    """Split classes so that the declared ids of an instance start equally, which makes their families uniform.

    Classes of pool ids stay whole, because the fate of their ids depends on their order anyway. Ids that are neither
    declared nor pooled stay together only if they exist in the same initial states, because no other id ever takes
    their place. Ids inside tuples are distinguished, because no family is found for them.
    """
    classes = without_ids_of(
        [instance for instance in property_instances if _has_nested_ids(instance, classes)], classes
    )
    named = {number for instance in property_instances for number, _ in ids_in_arguments(instance, classes.of)}
    starts = set(compiled.initial_rows())

    def kinds(number: int, each: IdClass) -> dict[Any, Any]:
        if each.pooled:
            return {}
        if not each.declared:
            return _initially_present(compiled, each, starts)
        return _initially_equal(compiled, each, starts) if number in named else {}

    first = {each: kinds(number, each) for number, each in enumerate(classes.of)}
    return classes.split(lambda each, identity: first[each].get(identity))


def missing_members(
    compiled: Compiled, property_instances: Collection[PropertyInstance], classes: Classes
) -> list[PropertyInstance]:
    """The members of families that are missing among some instances.

    In merged states, something that happens to a requested id may appear as happening to another one.
    """
    present = {(instance.prop, instance.arguments) for instance in property_instances}
    kinds = {_kind(instance, classes) for instance in property_instances if ids_in_arguments(instance, classes.of)}
    props = dict.fromkeys(instance.prop for instance in property_instances if ids_in_arguments(instance, classes.of))
    return [
        other
        for each in props
        for other in compiled.property_instances(each)
        if (each, other.arguments) not in present and _kind(other, classes) in kinds
    ]


def _has_nested_ids(instance: PropertyInstance, classes: Classes) -> bool:
    """Whether an argument of an instance is no id, but holds one."""
    named = {identity for _, identity in ids_in_arguments(instance, classes.of)}
    return any(argument not in instance.arguments for argument in named)


def renaming_between(one: PropertyInstance, other: PropertyInstance, classes: Classes) -> Renaming:
    """A renaming that turns an instance into another one of its family."""
    named = zip(one.arguments, other.arguments, hints_of(one.prop), strict=True)
    found: dict[Any, dict[Any, Any]] = {}
    for argument, target, hint in named:
        for number, _ in ids_named(argument, hint, classes.of) if argument != target else ():
            found.setdefault(classes.of[number].hint, {})[argument] = target
    for to in found.values():
        left = [identity for identity in to if identity not in to.values()]
        to |= dict(zip([identity for identity in to.values() if identity not in to], left, strict=True))
    return found


def families(compiled: Compiled, property_instances: Sequence[PropertyInstance], classes: Classes) -> list[Family]:
    """The families of some instances of properties, in the order of their first members."""
    starts = set(compiled.initial_rows())
    alike = {number: _initially_equal(compiled, each, starts) for number, each in enumerate(classes.of)}
    found: dict[object, list[PropertyInstance]] = {}
    for instance in property_instances:
        found.setdefault(_kind(instance, classes), []).append(instance)
    made: list[Family] = []
    for members in found.values():
        named = [each for instance in members for each in ids_in_arguments(instance, classes.of)]
        numbers = {number for number, _ in named}
        pooled = any(classes.of[number].pooled for number in numbers)
        uniform = not pooled and all(
            len({alike[number][i] for n, i in named if n == number}) == 1 for number in numbers
        )
        made.append(Family(members=tuple(members), uniform=uniform, pooled=pooled))
    return made


def _kind(instance: PropertyInstance, classes: Classes) -> object:
    """A key that is equal for renamings of an instance: each id is replaced by its class and first occurrence."""
    kinds: list[object] = []
    seen: dict[Any, int] = {}
    for argument, hint in zip(instance.arguments, hints_of(instance.prop), strict=True):
        named = list(ids_named(argument, hint, classes.of))
        if named == [(named[0][0], argument)] if named else False:
            kinds.append((named[0][0], seen.setdefault(named[0], len(seen))))
        else:
            kinds.append((hint, argument))
    return instance.prop, tuple(kinds)


def _initially_equal(compiled: Compiled, each: IdClass, starts: set[str]) -> dict[Any, Any]:
    """For each id of a class, the first id whose exchange with it maps the set of initial states to itself."""
    first: dict[Any, Any] = {identity: identity for identity in each.ids}
    if each.pooled:  # pooled families are never uniform
        return first
    for one, other in combinations(each.ids, 2):
        if first[one] == one and first[other] == other:
            renamer = Renamer(compiled, each.exchange(one, other))
            if all(renamer.row(row) in starts for row in starts):  # different rows stay different
                first[other] = one
    return first


def _initially_present(compiled: Compiled, each: IdClass, starts: set[str]) -> dict[Any, Any]:
    """For each id of a class, the pairs of Table and initial state in which it has an object."""
    schema, found = compiled.schema, dict[Any, set[tuple[str, str]]]((identity, set()) for identity in each.ids)
    for table in schema.root.walk():
        if table.kind == "table" and table.key_type is each.hint:
            for identity in found.keys() & table.children.keys():
                slot = table.children[identity].slot
                found[identity] |= {(table.path, row) for row in starts if schema.value_at(row, slot)}
    return {identity: frozenset(occurrences) for identity, occurrences in found.items()}
