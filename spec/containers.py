"""Map, Table and SetOf: collections with a fixed set of ids. They are immutable values that actions can assign to."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from typing import TYPE_CHECKING, NoReturn

from clusterproof.counting import Countable
from clusterproof.errors import SpecError
from clusterproof.runtime.ordered_sets import ordered
from clusterproof.runtime.recorder import current_recorder, refuse_comparison
from clusterproof.runtime.set_algebra import SetAlgebra, refuse_in_place
from clusterproof.set_methods import SetMethods
from clusterproof.state_class import is_state_class


def _refuse_assignment() -> NoReturn:
    if current_recorder() is not None:
        message = "a copy or a new collection is a value, and cannot change.\n"
        raise SpecError(message + "  change it in the state, or work with set(...) or dict(...) and assign that")
    message = "states are values: outside an action nothing can be assigned.\n"
    raise SpecError(message + "  inside an @action, assign to the state you were given")


def unique[K](ids: Iterable[K], what: str) -> tuple[K, ...]:
    """The ids in order. Raises SpecError for a duplicate."""
    listed = tuple(map(ordered, ids))
    if len(set(listed)) != len(listed):
        twice = next(i for i in listed if listed.count(i) > 1)
        raise SpecError(f"{what}: the id {twice!r} occurs twice")
    return listed


class Map[K, V](Countable[K], Mapping[K, V]):
    """A value for each id of a fixed set. Declare the field as `Map[Id, Value]`.

        printed: Map[Person, int] = Map({ANN: 0, BOB: 0})

    An action assigns to entries as in a dict, but cannot add or delete ids; use a `Table` for that. Outside an action,
    a Map is immutable. It iterates in the order of its ids, and may change during the loop, as may a Table or SetOf.
    """

    __slots__ = ("_entries",)

    def __init__(self, entries: Mapping[K, V] | Iterable[tuple[K, V]] = ()) -> None:
        pairs = tuple(entries.items() if isinstance(entries, Mapping) else entries)
        unique((key for key, _ in pairs), type(self).__name__)
        self._entries: dict[K, V] = dict(pairs)

    def __getitem__(self, key: K) -> V:
        return self._entries[key]

    def __setitem__(self, key: K, value: V) -> None:
        _refuse_assignment()

    def __iter__(self) -> Iterator[K]:
        return iter(self._entries)

    def __len__(self) -> int:
        return len(self._entries)

    def _all_ids(self) -> tuple[K, ...]:
        return tuple(self)

    def _has(self, identity: K) -> bool:
        return identity in self

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Mapping):
            refuse_comparison(self, other, "write a dict, e.g. s.owner == {a: 1, b: 2}")
            return False
        return dict(self.items()) == dict(other.items())

    def __hash__(self) -> int:
        return hash(frozenset(self._entries.items()))

    def __repr__(self) -> str:
        return f"{type(self).__name__}({dict(self.items())!r})"


class Table[K, V](Map[K, V]):
    """Objects that come and go, with ids from a fixed pool. Declare the field as `Table[Id, StateClass]`.

        jobs: Table[JobId, Job] = Table((JobId("j1"), JobId("j2")))

    An action creates an object with `add` or `table[id] = value`, and deletes it with `del`. Iteration, `in` and `len`
    see only existing objects, in the order of the pool. `add` reuses an id once nothing in the state refers to it.
    Deleting a missing object raises KeyError.

    Args:
        ids: the pool.
        present: the objects that exist at the beginning.
    """

    __slots__ = ("_ids",)

    def __init__(self, ids: Iterable[K], present: Mapping[K, V] | None = None) -> None:
        if present is None and isinstance(ids, Mapping) and any(is_state_class(type(each)) for each in ids.values()):
            message = "Table({id: object}): a Table needs all ids of its pool first.\n"
            raise SpecError(message + "  write Table(ids, {id: object})")
        self._ids: tuple[K, ...] = unique(ids, "Table")
        known = set(self._ids) if present else ()
        for key in present or ():
            if key not in known:
                raise SpecError(f"Table: {key!r} is present but not among its ids ({', '.join(map(str, self._ids))})")
        super().__init__({k: present[k] for k in self._ids if k in present} if present else {})

    @property
    def ids(self) -> tuple[K, ...]:
        """All ids of the pool, whether or not the objects exist."""
        return self._ids

    def _all_ids(self) -> tuple[K, ...]:
        return self.ids

    def __delitem__(self, key: K) -> None:
        _refuse_assignment()

    def add(self, value: V, *, among: Iterable[K] | None = None) -> K:  # noqa: ARG002  (values refuse)
        """Create an object with the first free id of the pool, and return the id. Works only in an action.

        An id is free if no value of its type in the state holds it, also inside a tuple, a frozenset or a message.
        Classes without `@state` are not searched. Give ids a `NewType`, so that a counter is not taken for one.

        If no id is free, the check proves nothing: its verdicts are UNDETERMINED and name the pool.

        Args:
            value: the new object.
            among: the part of the pool to take the id from; default: all of it.
        """
        _refuse_assignment()

    def recompute[*Arguments](
        self,
        wanted: Callable[[K, *Arguments], V | None],  # noqa: ARG002  (values refuse)
        /,
        *arguments: *Arguments,  # noqa: ARG002
        among: Iterable[K] | None = None,  # noqa: ARG002
    ) -> None:
        """Set each entry to `wanted(id, *arguments)`, or delete it if that is None. Works only in an action.

        Entries that are already correct are not written.

        Args:
            wanted: a function as for `count`. It is also called for ids that do not exist, and must not read this
                Table.
            *arguments: its further arguments.
            among: the ids to recompute; default: the whole pool.
        """
        _refuse_assignment()


class SetOf[K](SetAlgebra[K], SetMethods[K], Countable[K], AbstractSet[K]):
    """A subset of a fixed set of ids. Declare the field as `SetOf[Id]`.

        present: SetOf[Person] = SetOf(PEOPLE, [ANN])

    It can be compared and combined with Python's sets; `&`, `|`, `-` and `^` return a frozenset. An action changes it
    with the methods of a `set` and operators such as `|=`, or assigns any set of its ids.

    A comprehension such as `choose(m for m in s.sent if m.to == who)` is fast if the variables in its condition are
    immutable.

    Args:
        universe: every id that may be a member. This is also the order of iteration.
        members: the members at the beginning.
    """

    __slots__ = ("_members", "_universe")

    def __init__(self, universe: Iterable[K], members: Iterable[K] = ()) -> None:
        self._universe: tuple[K, ...] = unique(universe, "SetOf")
        self._members: frozenset[K] = frozenset(members)
        if extra := self._members - set(self._universe):
            raise SpecError(f"SetOf: {min(map(str, extra))!r} is a member but not in the universe")

    @property
    def universe(self) -> tuple[K, ...]:
        """Every id that may be a member."""
        return self._universe

    def _all_ids(self) -> tuple[K, ...]:
        return self.universe

    def _has(self, identity: K) -> bool:
        return identity in self

    def __contains__(self, key: object) -> bool:
        return key in self._members

    def __iter__(self) -> Iterator[K]:
        return (k for k in self.universe if k in self)

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def __bool__(self) -> bool:
        return any(True for _ in self)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, AbstractSet):
            refuse_comparison(self, other, "write a set, e.g. s.members == {a, b}")
            return False
        return all((k in self) == (k in other) for k in self.universe) and all(k in self for k in other)

    def __hash__(self) -> int:
        return hash(self._members)

    def __repr__(self) -> str:
        return "{" + ", ".join(map(str, self)) + "}"

    def is_full(self) -> bool:
        """Whether every id is a member."""
        return all(k in self for k in self.universe)

    def add(self, key: K) -> None:  # noqa: ARG002
        """Add an id of the universe. Works only in an action."""
        _refuse_assignment()

    def discard(self, key: K) -> None:  # noqa: ARG002
        """Remove an id if it is a member. Works only in an action."""
        _refuse_assignment()

    if not TYPE_CHECKING:
        __iand__ = __ior__ = __isub__ = __ixor__ = refuse_in_place

        def __getattr__(self, name: str) -> NoReturn:
            if name == "pop":
                raise SpecError("a SetOf has no pop().\n  write x = choose(...) to try each member, and then remove(x)")
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")
