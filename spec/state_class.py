"""State classes: frozen values. An action gets a draft of them that it can assign to."""

import functools
import inspect
from types import FunctionType
from typing import Any, dataclass_transform

import attrs

from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError, recorded
from clusterproof.interpreter import INTERPRETER

_DISPLAY = "clusterproof display"
_MARK = "__clusterproof_state__"


def field(*, default: Any = attrs.NOTHING, validator: Any = None, display: str | None = None) -> Any:
    """Describe a field of a `@state` class more closely than a plain default does.

    Args:
        default: the default value.
        validator: a validator of attrs, which gets (object, attribute, value). It also runs when an action assigns.
        display: the name in traces, such as ".spec.nodeName". For a Map or Table it is the kind of its entries, such as
            "Pod", or "." if their ids are enough.
    """
    return attrs.field(default=default, validator=validator, metadata={} if display is None else {_DISPLAY: display})


def display_name(attribute: attrs.Attribute[Any]) -> str | None:
    """The display name of a field."""
    shown: str | None = attribute.metadata.get(_DISPLAY)
    return shown


# mypy and pyright accept a class that is both hashable and assignable only with these defaults.
@dataclass_transform(
    eq_default=False, frozen_default=False, kw_only_default=True, field_specifiers=(attrs.field, field)
)
def state[T](cls: type[T]) -> type[T]:
    """Make a class for the state, for a part of it, or for a message.

        @state
        class Job:
            owner: Person
            color: bool = False

    Its objects are immutable and hashable, and equal if their fields are. The constructor takes only keywords. An
    action gets a view of the state whose fields it can assign.

    A field holds an immutable value (a number, str, Enum, tuple, frozenset or None), another state class, a `Map`,
    `Table` or `SetOf`, a `Timer`, or a `Serial`.

    In an action, a record of the state is a view, whose class is a subclass. So write `isinstance(s.jobs[j], Job)`;
    comparing its `type(...)` with `Job` is an error. Objects of different state classes are never equal.

    A message holds only values, such as `frozenset(s.present)`. A record of the state that it is given is copied.
    """
    for base in cls.__mro__:
        for name, member in vars(base).items():
            _refuse_member(f"{cls.__name__}.{name}", name, member, own=base is cls)
    _refuse_hidden_methods(cls)
    made = frozen(cls, kw_only=True)
    attributes: tuple[attrs.Attribute[Any], ...] = made.__attrs_attrs__  # type: ignore[attr-defined]
    for attribute in attributes:
        _refuse_field(f"{cls.__name__}.{attribute.name}", attribute)
    count_as_state_class(made)
    made.__setattr__ = _assign  # type: ignore[method-assign]
    return made


def _assign(self: object, name: str, value: object) -> None:
    """The objects of a state class are frozen, except for those that an interpreter has made for an action."""
    if (interpreter := INTERPRETER.get()) is None:
        raise recorded(attrs.exceptions.FrozenInstanceError())
    interpreter.assign(self, name, value)


def is_frozen(value: object) -> bool:
    """Whether a value is an object of a state class outside of any action, so that nothing can be assigned to it."""
    return type(value).__setattr__ is _assign and INTERPRETER.get() is None


def _refuse_member(where: str, name: str, member: object, *, own: bool) -> None:
    """Raise SpecError for members that a state class cannot have."""
    if isinstance(member, functools.cached_property):
        message = f"{where} is a cached_property: it would remember the value of an earlier state.\n"
        raise SpecError(message + "  write @property instead")
    if isinstance(member, (list, dict, set)) and not name.startswith("__"):
        message = f"{where} = {member!r} is mutable and shared by all states.\n"
        raise SpecError(message + "  use a tuple, Map, Table or SetOf")
    if own and name in ("__eq__", "__hash__") and member is not None:
        raise SpecError(f"{where}: states are equal when their fields are.\n  write a method with a name of its own")
    if own and name == "__attrs_post_init__":
        message = f"{where} is not called when an action assigns to a field.\n"
        raise SpecError(message + "  write field(validator=...), or an @always property")


def _refuse_hidden_methods(cls: type) -> None:
    """Raise SpecError for a method or a property with the name of an inherited field, which attrs would drop."""
    for inherited in getattr(cls, "__attrs_attrs__", ()):
        is_method = isinstance(vars(cls).get(inherited.name), property | FunctionType)
        if is_method and inherited.name not in inspect.get_annotations(cls):  # or else it is the field's new default
            message = f"{cls.__name__}.{inherited.name}: a base class has a field of this name.\n"
            raise SpecError(message + "  give the method another name")


def _refuse_field(where: str, attribute: attrs.Attribute[Any]) -> None:
    if attribute.converter is not None:
        raise SpecError(f"{where} has a converter, which assignments would ignore.\n  convert before you assign")
    if not attribute.init or attribute.alias != attribute.name:
        raise SpecError(f"{where} cannot be given to the constructor.\n  write a plain field, without init or alias")


class View:
    """The base of what functions get in place of the records and collections of a state; see `views`."""

    __slots__ = ()
    _node: Any


def node_of(view: View) -> Any:
    """The `drafts.Node` behind a view."""
    return view._node  # noqa: SLF001  (the other names belong to the user's class)


def shown(value: object) -> str:
    """A value for an error message: the path of a view, or else its `repr`."""
    return (node_of(value).shape.path or type(value).__name__) if isinstance(value, View) else repr(value)


def count_as_state_class(cls: type) -> None:
    """Let `is_state_class` accept a class. Subclasses do not inherit this."""
    setattr(cls, _MARK, cls)


def is_state_class(hint: object) -> bool:
    """Whether `state` made this type; any other type is the value of one slot."""
    return isinstance(hint, type) and getattr(hint, _MARK, None) is hint


def evolve[T](value: T, **changes: Any) -> T:
    """Return a copy of a `@state` object with some fields changed.

        s.last = evolve(s.last, price=3)

    Use it for messages, new objects, initial states and tests. An action changes the state itself by assignment.
    """
    cls = type(value)
    if not attrs.has(cls):
        raise SpecError(f"evolve({value!r}): only @state values can be copied with changes")
    known = {a.name for a in attrs.fields(cls)}
    for name in changes:
        if name not in known:
            raise SpecError(f"{cls.__name__} has no field {name!r} (it has {', '.join(sorted(known))})")
    return attrs.evolve(value, **changes)  # type: ignore[misc]
