"""Resolves the `writes` declarations of actions to slots.

A field is named as in Python, but without ids: "pods.node" is the node of every pod. "pods[p].node" is the node of the
pod that is the argument p of the action.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.declared_action import DeclaredAction
from clusterproof.errors import SpecError
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.shapes import Shape


@define(eq=False)
class DeclaredWrites:
    """The declarations of all actions. Actions with the same fields share their sets of slots."""

    schema: Schema
    _fields: dict[tuple[Any, ...], frozenset[int]] = field(init=False, factory=dict)
    _declared: dict[tuple[DeclaredAction, tuple[Any, ...]], tuple[frozenset[int], ...]] = field(
        init=False, factory=dict
    )
    _joined: dict[tuple[frozenset[int], ...], frozenset[int]] = field(init=False, factory=dict)

    def slots(self, action: DeclaredAction | None, arguments: tuple[Any, ...]) -> frozenset[int] | None:
        """The slots that an action may write with these arguments; None if it declares nothing, like the clock."""
        fields = self.fields(action, arguments)
        if fields is None:
            return None
        if fields not in self._joined:
            self._joined[fields] = frozenset().union(*fields)
        return self._joined[fields]

    def fields(self, action: DeclaredAction | None, arguments: tuple[Any, ...]) -> tuple[frozenset[int], ...] | None:
        """The slots of each declared field. Raises SpecError for an unknown field or parameter."""
        if action is None or action.writes is None:
            return None
        key = (action, arguments)
        if key not in self._declared:
            by_argument = any("[" in name for name in action.writes)
            named = dict(zip(action.parameters, arguments, strict=True)) if by_argument else {}
            try:
                self._declared[key] = tuple(self._field(name, named) for name in action.writes)
            except SpecError as error:
                raise SpecError(f"{action}, writes: {error}") from None
        return self._declared[key]

    def refuse_unknown_names(self, action: DeclaredAction | None, arguments: tuple[Any, ...]) -> None:
        """Raise SpecError for an unknown field or parameter, before the first step.

        A test does this for the built-in actions on their own state. Their steps are checked like all others.
        """
        if action is not None and (self.schema.is_own or not is_built_in(action.function)):
            self.fields(action, arguments)

    def recomputed(self, action: DeclaredAction | None, arguments: tuple[Any, ...]) -> frozenset[int]:
        """The slots of the fields that an action recomputes, see Action."""
        if action is None or action.recomputes is True:
            return self.slots(action, arguments) or frozenset()
        named = dict(zip(action.parameters, arguments, strict=True))
        return frozenset().union(*(self._field(name, named) for name in action.recomputes or ()))

    def refuse_others(
        self, written: Iterable[int], action: DeclaredAction, arguments: tuple[Any, ...], who: str
    ) -> None:
        """Raise SpecError if a slot was written that the action does not declare: proofs rely on the declaration."""
        fields = self.fields(action, arguments)
        if fields is None:
            return
        for slot in set(written).difference(*fields, self.schema.deadline_slots.values()):
            message = f"{who} assigns {self.schema.slots[slot].path}, which it does not declare.\n"
            raise SpecError(message + f"  add {field_of(self.schema, slot)!r} to writes=(...) of {action}")

    def _field(self, name: str, arguments: Mapping[str, Any]) -> frozenset[int]:
        key = (name, *(arguments.values() if "[" in name else ()))
        if key not in self._fields:
            steps = name.replace("[", ".[").split(".")
            self._fields[key] = frozenset(_below(self.schema, self.schema.root, steps, arguments))
        return self._fields[key]


def _below(schema: Schema, shape: Shape, steps: list[str], arguments: Mapping[str, Any]) -> Iterator[int]:
    """The slots at a path below a shape. Each step is the name of a field, or "[p]" for the id in the argument p."""
    if not steps:
        for each in shape.walk():
            yield from (() if each.slot < 0 else (each.slot, *schema.split.get(each.slot, {}).values()))
        return
    step, following = steps[0], steps[1:]
    if step.startswith("["):
        child = shape.children.get(_argument(shape, step[1:-1], arguments))
        yield from () if child is None else _below(schema, child, following, arguments)
    elif shape.kind == "object":
        if step not in shape.children:
            raise SpecError(f"{shape.cls.__name__} has no field {step!r}.\n  there are {', '.join(shape.children)}")
        yield from _below(schema, shape.children[step], following, arguments)
    elif shape.kind == "scalar":
        raise SpecError(f"{shape.path} is a value, and has no field {step!r}")
    else:
        for child in shape.children.values():
            yield from _below(schema, child, steps, arguments)


def _argument(shape: Shape, parameter: str, arguments: Mapping[str, Any]) -> Any:
    if shape.kind in ("scalar", "object"):
        raise SpecError(f"{shape.path or 'the state'} has no ids.\n  leave out [{parameter}]")
    if parameter not in arguments:
        known = ", ".join(arguments) or "none"
        raise SpecError(f"[{parameter}] is not the name of a parameter.\n  there are {known}")
    return arguments[parameter]


def field_of(schema: Schema, slot: int) -> str:
    """The field of a slot, without ids; "" for slots that are not in the state."""

    def find(shape: Shape, names: tuple[str, ...]) -> str | None:
        if shape.slot == slot:
            return ".".join(names)
        for name, child in shape.children.items():
            found = find(child, (*names, name) if shape.kind == "object" else names)
            if found is not None:
                return found
        return None

    return find(schema.root, ()) or ""
