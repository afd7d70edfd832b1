"""Keeps the global variables of an operator in the state, so a crash clears them and a re-run does not count twice.

After the import, every container that the operator's modules can reach is recorded with its content. The memory of a
process is a pickle of the containers that differ from this snapshot. It is restored in place, so aliases stay aliases.
"""

import enum
import gc
import inspect
import io
import pickle
import queue
import sys
import threading
from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Iterator, Mapping, MutableMapping, MutableSequence, MutableSet
from contextlib import AbstractContextManager, nullcontext
from datetime import datetime
from functools import cache, partial
from types import CellType, FunctionType, MappingProxyType, MethodType, ModuleType, SimpleNamespace
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.advice import as_stop, proposal, stop
from clusterproof.models.operators.running.locks import LOCKS, arguments_of
from clusterproof.models.operators.world import TIME, CannotFollowError
from clusterproof.runtime.newer_python import FROZEN_DICT

_ATOMS = (str, bytes, int, float, bool, type(None))
_HOLDERS = (MutableMapping, MutableSequence, MutableSet, SimpleNamespace, queue.Queue, threading.Event)
_STATELESS = ("Api", "Client", "Configuration", "Config", "Session", "Logger", "LoggerAdapter", "Environment")
"""Library objects whose class name ends like this hold no facts about the cluster, so they are interchangeable."""
_HANDLES = ("lock", "RLock", "Condition", "Task", "Thread", "Executor", "SSLContext")
"""The same for the objects of libraries through which code runs concurrently, other than the locks that are watched."""
_PLAIN = (dict, MappingProxyType, list, set)
_ABSENT = "clusterproof: no value"

Content = dict[Any, Any] | list[Any] | set[Any]


@define(eq=False)
class Memory:
    """The tracked containers of an operator."""

    is_own: Callable[[str], bool]
    """Tells whether the module with a given name belongs to the operator."""
    importable: Callable[[], AbstractContextManager[None]] = nullcontext
    """Lets pickle find the operator's classes while no run is going on."""
    ignored_names: set[str] = field(factory=set)
    _known: list[object] = field(factory=list)
    _number_of: dict[int, int] = field(factory=dict)
    _original: dict[int, tuple[Any, Content]] = field(factory=dict)
    """By its number, each container with its content after the import."""
    _unchanged: dict[int, object] = field(factory=dict)
    """Modules and classes with the internal names that their content lacks, for a quick comparison."""
    _stateless: dict[str, object] = field(factory=dict)
    _ignored: set[int] = field(factory=set)
    _timeless: dict[bytes, bytes] = field(factory=dict)
    _restored_locks: list[object] = field(factory=list)

    def track(self, roots: Iterable[object]) -> None:
        """Track the containers that these objects reach, with their present content."""
        pending = [*roots]
        while pending:
            value = pending.pop()
            if type(value) in _ATOMS or id(value) in self._number_of:
                continue
            self._number_of[id(value)] = len(self._known)
            self._known.append(value)
            if (content := self._content(value)) is not None:
                self._original[len(self._known) - 1] = value, content
                pending += _members(content)
            pending += self._references_of(value)

    def is_tracked(self, value: object) -> bool:
        """Whether an object is tracked."""
        return id(value) in self._number_of

    def can_change(self, value: object) -> bool:
        """Whether a value is a container, a lock or an instance of one of the operator's classes."""
        return isinstance(value, (*_HOLDERS, *LOCKS)) or self.is_own(type(value).__module__)

    def name_of_lock(self, lock: object) -> str:
        """A name that a lock has in all runs that overlap; empty if no global variable holds it."""
        if self.is_tracked(lock):
            return str(self._number_of[id(lock)])
        if places := [at for at, each in enumerate(self._restored_locks) if each is lock]:
            return f"restored {places[0]}"
        tables = ((number, each) for number, (each, _) in self._original.items() if isinstance(each, dict))
        return next((f"{at}[{key!r}]" for at, table in tables for key, each in dict.items(table) if each is lock), "")

    def holds_new(self, value: object) -> bool:
        """Whether the global variables hold a mutable object that was made after the import. `restore` copies those."""
        return self.can_change(value) and not self.is_tracked(value) and self._new_objects().is_tracked(value)

    def place_of(self, value: object) -> tuple[int, object] | None:
        """The number of a tracked dict and the key under which it has got a mutable object since the import."""
        changes = self._differences().items() if self.can_change(value) else ()
        tables = ((number, now) for number, now in changes if isinstance(now, dict))
        return next(((number, key) for number, now in tables for key, each in now.items() if each is value), None)

    def _new_objects(self) -> Memory:
        """The objects that the changes reach, up to those that existed after the import."""
        inside = Memory(self.is_own)
        inside._number_of = dict(self._number_of)
        inside.track(each for now in self._differences().values() for each in _members(now))
        return inside

    def modules(self) -> list[dict[str, object]]:
        """The variables of each of the operator's modules."""
        return [each for each, _ in self._original.values() if _is_a_module(each)]

    def ignore(self, names: Iterable[str]) -> None:
        """Ignore changes to these global variables and their contents, such as counters for metrics."""
        self.ignored_names = {*names}
        inside = self._inside([each[name] for each in self.modules() for name in self.ignored_names if name in each])
        self._ignored = {number for key, number in self._number_of.items() if key in inside._number_of}  # noqa: SLF001

    def adopt_changes(self) -> None:
        """Accept changes made between runs as the new snapshot. They come from other code, such as a test module."""
        for number, content in [*self._changed()]:
            self._original[number] = self._original[number][0], content
            self._unchanged.pop(number, None)
            self.track(_members(content))

    def differs_from(self, saved: bytes) -> bool:
        """Whether the changes since the import differ from the saved ones."""
        try:
            return self.saved() != saved
        except CannotFollowError:
            return True

    def saved(self) -> bytes:
        """The changes since the import. Raises CannotFollowError for a value that cannot be kept."""
        changes = self._differences()
        try:
            return self.pickled(changes) if changes else b""
        except CannotFollowError as error:
            names = [*dict.fromkeys(self._uncopyable_variables(changes))]
            advice = proposal("ignore", names, " if that decides nothing") if names else "a stand-in for what makes it"
            raise CannotFollowError(stop(as_stop(error).problem, advice)) from None

    def _uncopyable_variables(self, changes: Mapping[int, Content]) -> Iterator[str]:
        for variables in self.modules():
            rebound: Any = changes.get(self._number_of[id(variables)], {})
            for name in (each for each in variables if not _is_internal_name(each)):
                inside = self._inside([variables[name]])
                parts = [change for number, change in changes.items() if inside.is_tracked(self._known[number])]
                try:
                    self.pickled([rebound.get(name), parts])
                except CannotFollowError:
                    yield name

    def _differences(self) -> dict[int, Content]:
        changes: dict[int, Content] = {}
        for number, now in self._changed():
            container, original = self._original[number]
            change = _difference(original, now)
            if isinstance(container, dict) and isinstance(change, dict):
                ignored = self.ignored_names if _is_a_module(container) else ()
                is_table = isinstance(container, defaultdict) or type(container) is dict
                change = {  # a lock for each object is made on demand, and its place names it
                    name: each
                    for name, each in change.items()
                    if name not in ignored and not (is_table and name not in original and isinstance(each, LOCKS))
                }
            if number not in self._ignored and (change or not isinstance(change, dict)):
                changes[number] = change
        return changes

    def is_inside(self, saved: bytes, roots: Iterable[object]) -> bool:
        """Whether all saved changes are in containers that some objects reach."""
        inside = Memory(lambda _module: False)
        inside.track(roots)
        with self.importable():
            numbers = self.unpickled(saved) if saved else ()
        return all(inside.is_tracked(self._known[number]) for number in numbers)

    def without_times(self, saved: bytes) -> bytes:
        """Saved changes in a form that is equal for those that differ only in readings of the clock."""
        if saved and saved not in self._timeless:
            with self.importable():
                self._timeless[saved] = self.pickled(self.unpickled(saved), _is_time)
        return self._timeless.get(saved, b"")

    def names_that_differ(self, memories: Iterable[bytes]) -> list[str]:
        """The global variables that hold what differs among some saved changes, or else its keys, as in a memo."""
        distinct = {self.without_times(each): each for each in memories}.values()
        with self.importable():
            return self._names_that_differ(distinct)

    def _names_that_differ(self, distinct: Iterable[bytes]) -> list[str]:
        changes: list[dict[int, Any]] = [self.unpickled(each) if each else {} for each in distinct]
        variables = [entry for each in self.modules() for entry in each.items() if not _is_internal_name(entry[0])]
        names: set[str] = set()
        for number in {number for each in changes for number in each}:
            container, versions = self._known[number], [each.get(number, {}) for each in changes]
            if self._differ(versions):
                holders = {name for name, value in variables if self._inside([value]).is_tracked(container)}
                is_module = any(container is each for each in self.modules())
                names |= holders or {*self._keys_that_differ(versions, is_deep=not is_module)}
        return sorted(names)

    def _keys_that_differ(self, versions: list[Any], *, is_deep: bool) -> Iterator[str]:
        tables = [each for each in versions if isinstance(each, dict)]
        for key in {key for each in tables for key in each}:
            values = [each.get(key) for each in tables]
            if is_deep and all(isinstance(each, dict) for each in values):
                yield from self._keys_that_differ(values, is_deep=False)
            elif self._differ(values):
                yield str(key)

    def _differ(self, values: Iterable[object]) -> bool:
        return len({self.pickled(each, _is_time) for each in values}) > 1

    def _inside(self, values: list[object]) -> Memory:
        """The containers that some values hold, without following the operator's functions and modules."""
        inside = Memory(lambda _module: False)
        fields = (getattr(each, "__dict__", None) for each in values if self.is_own(type(each).__module__))
        inside.track([*values, *fields])
        return inside

    def restore(self, saved: bytes) -> None:
        """Apply saved changes to containers that are as after the import."""
        self._restored_locks.clear()
        for number, change in self.unpickled(saved).items() if saved else ():
            container, original = self._original[number]
            if isinstance(original, dict):
                merged = {**original, **change}.items()
                _fill(container, {key: each for key, each in merged if not (type(each) is str and each == _ABSENT)})
            else:
                _fill(container, change)

    def reset(self) -> None:
        """Restore the content that the containers had after the import."""
        for number, _ in [*self._changed()]:
            _fill(*self._original[number])

    def switch_to(self, saved: bytes, shared: Mapping[str, object]) -> str:
        """Replace the present changes by saved ones, while code holds some objects. Those stay in their places.

        Returns the name of a shared object whose place is not known.
        """
        places = {name: (self.place_of(value), value) for name, value in shared.items() if self.holds_new(value)}
        self.reset()
        self.restore(saved)
        for name, (place, value) in places.items():
            if place is None or type(self._content(getattr(value, "__dict__", value))) is not dict:
                return name
            table: Any = self._differences().get(place[0], {})
            copy = table.get(place[1])
            if type(copy) is type(value) and copy is not value:
                _fill(getattr(value, "__dict__", value), getattr(copy, "__dict__", copy))
                self._replace_everywhere(copy, value)
        return ""

    def _replace_everywhere(self, old: object, new: object) -> None:
        changed = [(self._original[number][0], now) for number, now in self._changed()]
        for container, content in (*changed, *self._new_objects()._original.values()):  # noqa: SLF001
            if any(each is old for each in _members(content)):
                entries = content.items() if isinstance(content, dict) else enumerate(content)
                swapped = {key: new if each is old else each for key, each in entries}
                _fill(container, swapped if isinstance(content, dict) else [*swapped.values()])

    def pickled(self, value: object, is_left_out: Callable[[object], bool] | None = None) -> bytes:
        """A value as bytes that are equal for equal values. Objects that existed after the import stay references."""
        written = io.BytesIO()
        pickler = _Pickler(
            written, (lambda each: is_left_out(each) or self._reference(each)) if is_left_out else self._reference
        )
        try:
            pickler.dump(value)
        except (pickle.PicklingError, TypeError, AttributeError) as error:
            message = f"the operator keeps a value in a global variable that cannot be copied ({error})"
            raise CannotFollowError(stop(message, "that variable into ignore=")) from None
        return written.getvalue()

    def unpickled(self, data: bytes) -> Any:
        """The value that `pickled` was given."""
        return _Unpickler(io.BytesIO(data), self._dereference).load()

    # ---------------------------------------------------------------- containers
    def _changed(self) -> Iterator[tuple[int, Content]]:
        for number, (container, original) in self._original.items():
            whole = vars(container) if isinstance(container, type) else container
            try:
                if type(whole) in _PLAIN and whole == self._unchanged.get(number, original):
                    continue
            except ValueError:  # arrays refuse to be compared
                pass
            now = self._content(container)
            if now is not None and _differs(original, now):
                yield number, now
            elif type(whole) in (dict, MappingProxyType):
                self._unchanged[number] = dict(whole)

    def _content(self, value: Any) -> Content | None:
        """A shallow copy of a container's content; None for anything else."""
        if isinstance(value, dict):
            if _is_a_module(value):
                return {name: each for name, each in value.items() if not _is_internal_name(name)}
            return dict(dict.items(value))
        if isinstance(value, list | deque):
            return list(value)
        if isinstance(value, set):
            return set(value)
        if isinstance(value, CellType):
            return [] if value == CellType() else [value.cell_contents]
        if isinstance(value, type) and self.is_own(value.__module__) and not issubclass(value, enum.Enum):
            return {name: each for name, each in vars(value).items() if not name.startswith(("__", "_abc_"))}
        if self.is_own(type(value).__module__) and hasattr(type(value), "__slots__") and not isinstance(value, tuple):
            names = [
                name
                for cls in inspect.getmro(type(value))
                for name in getattr(cls, "__slots__", ())
                if name[:2] != "__"
            ]
            return {name: getattr(value, name) for name in names if hasattr(value, name)} if names else None
        return None

    def _references_of(self, value: Any) -> list[object]:
        """The objects that a value refers to, besides its content. The internals of libraries are skipped."""
        if isinstance(value, ModuleType):
            return [vars(value)] if self.is_own(value.__name__) else []
        if isinstance(value, FunctionType):
            own = self.is_own(value.__globals__.get("__name__", ""))
            inside = [value.__globals__, value.__defaults__, value.__kwdefaults__, *(value.__closure__ or ())]
            return [*inside, vars(value)] if own else [getattr(value, "__wrapped__", None)]
        if isinstance(value, MethodType):
            return [value.__self__, value.__func__]
        if isinstance(value, partial):
            return [value.func, value.args, value.keywords]
        if isinstance(value, staticmethod | classmethod):
            return [value.__func__]
        if isinstance(value, tuple | frozenset):
            return [*value]
        if isinstance(value, FROZEN_DICT):
            return [*value, *value.values()]
        if isinstance(value, type):
            return [*inspect.getmro(value)] if self.is_own(value.__module__) else []
        if self.is_own(type(value).__module__) or isinstance(value, _HOLDERS) or _is_index(value):
            return [] if _is_environment(value) else [type(value), getattr(value, "__dict__", None)]
        # A library's client may hold an object of the operator, such as one that keeps a token.
        fields = (each.values() if type(each) is dict else [each] for each in gc.get_referents(value))
        return [each for some in fields for each in some if self.is_own(type(each).__module__)]

    # ---------------------------------------------------------------- pickles
    def _reference(self, value: Any) -> object:
        if type(value) is str:
            return sys.intern(value)  # a pickle shows which equal strings are one object
        if type(value) in _ATOMS or type(value) is tuple:
            return None
        if id(value) in self._number_of:
            return self._number_of[id(value)]
        if type(value) is set:
            return "set", sorted(value, key=repr)
        cls: Any = type(value)
        if isinstance(value, LOCKS):
            return "lock", (cls, arguments_of(value))
        if name := sys.intern(self._interchangeable_name(value)):
            if self._stateless.setdefault(name, value) is value:
                self.track(self._references_of(value))
            return "one of", name
        return None

    def _interchangeable_name(self, value: object) -> str:
        """The name that a value shares with all that can replace it; empty if none can."""
        cls = value if isinstance(value, type) else type(value)
        name = f"{cls.__module__}.{cls.__qualname__}"
        if cls is not value:
            return name * (not self.is_own(cls.__module__) and _is_interchangeable(cls))
        if _is_importable(cls):
            return ""
        # Clients make a class for each custom kind, which no module holds.
        fields = {key: each for key, each in vars(cls).items() if not key.startswith("_")}
        return f"{name} {cls.__bases__} {fields}" * all(type(each) in _ATOMS for each in fields.values())

    def _dereference(self, reference: Any) -> object:
        if isinstance(reference, tuple) and reference[0] == "lock":
            self._restored_locks.append(reference[1][0](*reference[1][1]))
            return self._restored_locks[-1]
        if isinstance(reference, tuple):
            return set(reference[1]) if reference[0] == "set" else self._stateless[reference[1]]
        return reference if isinstance(reference, str) else self._known[reference]


class _Pickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO, reference: Callable[[object], object]) -> None:
        self._reference = reference
        super().__init__(file)

    def persistent_id(self, obj: object) -> object:
        return self._reference(obj)


class _Unpickler(pickle.Unpickler):
    def __init__(self, file: io.BytesIO, referred: Callable[[object], object]) -> None:
        self._dereference = referred
        super().__init__(file)

    def persistent_load(self, pid: object) -> object:
        return self._dereference(pid)


def _is_a_module(value: object) -> bool:
    """Whether a value holds the variables of a module. A subclass of dict may run the operator's code for `in`."""
    return type(value) is dict and "__builtins__" in value


def _is_internal_name(name: str) -> bool:
    """Whether Python or pytest has put a name into a module."""
    return name.startswith(("__", "@"))


@cache
def _is_interchangeable(cls: type) -> bool:
    """Whether a library's class, or one of its bases, is a client or a handle. boto3 makes a class for each service."""
    is_client = any(each.__name__.endswith(_STATELESS) for each in cls.__mro__[1:]) and not issubclass(cls, _HOLDERS)
    return is_client or cls.__name__.endswith((*_STATELESS, *_HANDLES))


def _is_importable(cls: type) -> bool:
    found: Any = sys.modules.get(cls.__module__)
    for name in cls.__qualname__.split("."):
        found = getattr(found, name, None)
    return found is cls


def _is_time(value: object) -> bool:
    found = TIME.match(str(value)) if isinstance(value, str | int | float | datetime) else None
    return found is not None and found.string[found.end() :] in ("", "Z", "+00:00")


def _is_index(value: object) -> bool:
    return type(value).__module__ == "kopf._core.engines.indexing"


def _is_environment(value: object) -> bool:
    return type(value).__module__ == "os"


def _members(content: Content) -> list[object]:
    return [*content, *content.values()] if isinstance(content, dict) else [*content]


def _is_same(one: object, other: object) -> bool:
    return one is other or (type(one) in _ATOMS and type(one) is type(other) and one == other)


def _differs(original: Content, now: Content) -> bool:
    if isinstance(original, dict) and isinstance(now, dict):
        return len(original) != len(now) or bool(_difference(original, now))
    if isinstance(original, set):
        return original != now
    return len(original) != len(now) or not all(map(_is_same, original, now))


def _difference(original: Content, now: Content) -> Content:
    if not (isinstance(original, dict) and isinstance(now, dict)):
        return now
    changed = {key: each for key, each in now.items() if not _is_same(original.get(key, _ABSENT), each)}
    return changed | {key: _ABSENT for key in original if key not in now}


def _fill(container: Any, content: Any) -> None:
    """Give a container this content, in place."""
    if isinstance(container, dict):
        is_module = _is_a_module(container)
        for key in [key for key in container if key not in content and not (is_module and _is_internal_name(key))]:
            del container[key]
        for key, each in content.items():
            container[key] = each
    elif isinstance(container, CellType):
        container.cell_contents = content[0] if content else None
    elif isinstance(container, list | deque):
        container.clear()
        container.extend(content)
    elif isinstance(container, set):
        container.clear()
        container.update(content)
    else:
        assign = setattr if isinstance(container, type) else object.__setattr__
        for name, each in content.items():
            assign(container, name, each)
        for name in [*vars(container)] if isinstance(container, type) else ():
            if name not in content and not name.startswith(("__", "_abc_")):
                delattr(container, name)
