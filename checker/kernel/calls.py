"""Calls functions on a copy of a state, and gives `require`, `choose`, assignments and `Table.add` their meaning."""

import typing
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import attrs

from clusterproof.checker.kernel.objects import (
    Entries,
    Members,
    SortedSet,
    all_fields,
    fields_of,
    kind_of,
    parts_of,
    record,
    resolved,
    snapshot,
    types_in,
)
from clusterproof.interpreter import INTERPRETER
from clusterproof.values import Timer, unwatched

MAX_OPTIONS = 100_000
"""A check refuses a longer range, but the kernel also visits states that the check has skipped."""


class Disabled(BaseException):
    """The action is not possible with these choices."""


class NoFreeId(BaseException):
    """The action needs an id, and its pool has none."""


class Copy:
    """A copy of a state, which one run of an action may change. Other runs can use it until one does."""

    def __init__(self, original: Any, *, timed: bool, as_stored: Callable[[Timer], Timer], first: Any = None) -> None:
        """as_stored: returns what a field holds for a timer.

        first: the first initial state, which has the ids of all collections; None to copy another copy.
        """
        self.original, self.timed, self.as_stored, self.is_changed = original, timed, as_stored, False
        self._own: dict[int, Any] = {}  # the records and collections of the copy, by their `id`
        self._picks: list[int] = []
        self._option_counts: list[int] = []
        self._assigned: list[tuple[Any, Any, Any]] = []  # the parent, the name and the value of each assignment
        self._required: list[set[str]] = []  # the fields that were assigned before each call of `require_change`
        self.labels: list[str] = []
        """The choices of the last run, as text."""
        self.has_started_timer = False
        """Whether the last run has assigned a running timer."""
        self.restarted: set[tuple[Any, tuple[Any, ...]]] = set()
        """The calls whose deadlines the last run has restarted."""
        self._shares_values = first is None  # they are snapshots already
        self.root = self.stored(original, type(original), original if first is None else first)
        self._shares_values = False

    def again(self) -> Copy:
        """A copy of this copy."""
        return Copy(self.root, timed=self.timed, as_stored=self.as_stored)

    def run(self, function: Callable[[Any], Any], picks: Iterable[int] = ()) -> Any:
        """Call a function with the state. picks: the option to take at each choice; after them, the first one."""
        self._picks, self._option_counts, self.labels, self._required = list(picks), [], [], []
        self.restarted = set()
        self.has_started_timer, token = False, INTERPRETER.set(self)
        try:
            result = function(self.root)
        finally:
            INTERPRETER.reset(token)
        if any(paths.isdisjoint(self._changed()) for paths in self._required):
            raise Disabled
        return result

    def next_picks(self) -> list[int] | None:
        """The choices that follow those of the last run; None if these were the last ones."""
        picks = self._picks[: len(self._option_counts)]
        while picks and picks[-1] + 1 == self._option_counts[len(picks) - 1]:
            picks.pop()
        return [*picks[:-1], picks[-1] + 1] if picks else None

    # ---------------------------------------------------------------- the names of the language
    @property
    def state_class(self) -> Any:
        """The class of the state."""
        return type(self.original)

    def require(self, condition: Any) -> Any:
        """Only False and None disable an action."""
        if condition is None or condition is False:
            raise Disabled
        return condition

    def require_change(self) -> None:
        """One of the fields that the action has assigned so far, even to its old value, must differ when it ends."""
        places = {(id(parent), name) for parent, name, _ in self._assigned}
        for _, _, value in self._assigned:
            if id(value) in self._own and not isinstance(value, Members):
                places |= {(id(each.parent), each.name) for each in all_fields(value)}
        assigned = {each.path for each in all_fields(self.root) if (id(each.parent), each.name) in places}
        self._required.append(assigned | self._changed())  # `add` and `del` change a collection in place

    def note_assignment(self, parent: Any, name: Any, value: Any, old: Any) -> None:
        """Record an assignment, unless it only puts a record or a collection where it is already."""
        if value is not old or id(value) not in self._own:
            self._assigned.append((parent, name, value))

    def restart_deadline(self, action: Any, arguments: tuple[Any, ...]) -> None:
        """Deadlines are no fields, so the step has to look this up."""
        self.restarted.add((action, arguments))

    def _changed(self) -> set[str]:
        before, now = ({each.path: each.value for each in all_fields(root)} for root in (self.original, self.root))
        return {path for path in before | now if before.get(path, self) != now.get(path, self)}

    def choose(self, options: Iterable[Any], label: str) -> Any:
        """Take the option that this run is meant to try."""
        listed: Sequence[Any]
        if not isinstance(options, range):
            listed = list(SortedSet(options) if type(options) in (set, frozenset) else options)
        elif (listed := options)[MAX_OPTIONS:]:
            raise OverflowError(f"{options} has too many numbers to try each")
        if not listed:
            raise Disabled
        self._option_counts.append(len(listed))
        if len(self._picks) < len(self._option_counts):
            self._picks.append(0)
        picked = listed[self._picks[len(self._option_counts) - 1]]
        self.labels.append(f"{label}={picked}" if label else str(picked))
        return picked

    def is_due(self, seconds: int | None, *, cause: bool) -> bool:
        """Without a clock, a timer that has run out counts only while its cause lasts."""
        return seconds == 0 and (self.timed or cause)

    def assign(self, parent: Any, name: str, value: Any) -> None:
        """Only the records of the state can change. Constants and messages cannot."""
        if id(parent) not in self._own:
            raise attrs.exceptions.FrozenInstanceError
        self.is_changed = True
        cls: Any = type(parent)
        if (field := attrs.fields_dict(cls).get(name)) is not None:  # otherwise it is a property with a setter
            if field.validator is not None:
                field.validator(parent, field, value)
            value = self.stored(value, fields_of(cls)[name], getattr(parent, name))
            self.note_assignment(parent, name, value, getattr(parent, name))
        object.__setattr__(parent, name, value)

    def stored(self, value: Any, hint: Any, old: Any) -> Any:
        """What a field holds after an assignment: an object of the state itself, and a copy of anything else.

        old: the previous value of the field, if any. A collection keeps its ids.
        """
        kind = kind_of(hint)
        if kind not in ("record", "map", "table", "set"):
            if isinstance(value, Timer):
                self.has_started_timer |= bool(unwatched(value).seconds)
                return self.as_stored(value)
            return value if self._shares_values else snapshot(value)
        if id(value) in self._own:
            return value
        made: Any
        if kind == "record":
            parts = fields_of(hint).items()
            made = record(hint, {n: self.stored(getattr(value, n), of, _previous(old, hint, n)) for n, of in parts})
        elif kind == "set":
            made = Members(self, ids_of(value if old is None else old), map(snapshot, value))
        else:
            made = Entries(self, hint, ids_of(value if old is None else old))
            for key in value:
                made.entries[key] = self.stored(value[key], made.value_type, None if old is None else old.get(key))
        self._own[id(made)] = made
        return made

    def free_id(self, id_type: Any, pool: Iterable[Any]) -> Any:
        """The first id that is in no Table or SetOf of its type, and that no field which can hold it contains."""
        used: list[Any] = []
        for each in all_fields(self.root):
            if each.kind in ("table", "set"):
                used += each.value if resolved(typing.get_args(each.hint)[0]) == id_type else ()
            elif any(_can_hold(part, id_type) for part in types_in(each.hint)):
                used += _everything_in(each.value)
        for key in pool:
            if key not in used:
                return key
        raise NoFreeId


def ids_of(collection: Any) -> tuple[Any, ...]:
    """All ids that a collection can have."""
    return tuple(getattr(collection, "universe", None) or getattr(collection, "ids", None) or collection)


def default_of(cls: Any, name: str) -> Any:
    """The default value of a field; None if it has none."""
    default: Any = getattr(attrs.fields(cls), name).default
    if hasattr(default, "factory") and hasattr(default, "takes_self"):
        return None if default.takes_self else default.factory()
    return None if default is attrs.NOTHING else default


def _previous(old: Any, cls: Any, name: str) -> Any:
    """The value that a field had. In a new object, that is its default."""
    return default_of(cls, name) if old is None else getattr(old, name)


def _can_hold(hint: Any, id_type: Any) -> bool:
    """Whether a field of one type keeps ids of another in use. A plain `str` and a NewType of it do so both ways."""
    supertypes = [getattr(each, "__supertype__", each) for each in (hint, id_type)]
    return hint == id_type or (str in (hint, id_type) and supertypes == [str, str])


def _everything_in(value: Any) -> list[Any]:
    return [value, *(inner for part in parts_of(value) for inner in _everything_in(part))]
