"""Keys that identify the orbits of slots and instances under renamings of interchangeable ids."""

from collections.abc import Mapping
from typing import Any

from clusterproof.checker.search.symmetry.id_types import alternatives, id_types_in, typed_scalars
from clusterproof.checker.search.symmetry.renaming import hints_of
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.shapes import Shape

IdClasses = Mapping[Any, Mapping[Any, Any]]
"""For each id type and id, the first id of its class. Interchangeable ids have the same first id."""


def slot_orbit_keys(compiled: Compiled, classes: IdClasses) -> list[object]:
    """For every slot a key that is equal for slots that differ only by names."""
    keys: list[object] = list(range(len(compiled.schema.slots)))

    def walk(shape: Shape, path: tuple[object, ...]) -> None:
        if shape.slot >= 0:
            keys[shape.slot] = path
        for name, child in shape.children.items():
            walk(child, (*path, _without_names(name, shape.key_type, classes)))

    walk(compiled.schema.root, ())
    for instance in compiled.instances:
        if instance.deadline_slot >= 0:
            keys[instance.deadline_slot] = instance_orbit_key(instance, classes)
    return keys


def instance_orbit_key(instance: Instance, classes: IdClasses) -> object:
    """A key that is equal for instances of one action that differ only by names."""
    if instance.action is None:
        return instance
    arguments = zip(hints_of(instance.action), instance.arguments, strict=True)
    return instance.action, tuple(_without_names(argument, hint, classes) for hint, argument in arguments)


def _without_names(value: Any, hint: Any, classes: IdClasses) -> object:
    """The value with each id replaced by the first of its class, also inside tuples such as the ends of a link."""
    if id_types_in(hint).isdisjoint(classes):
        return value
    return tuple(
        next((first_ids[scalar] for of, first_ids in classes.items() if of in hints and scalar in first_ids), scalar)
        for scalar, hints in typed_scalars(value, alternatives(hint))
    )
