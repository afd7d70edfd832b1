"""`count`, `total` and `matching`: folds over the ids of a collection.

    active = c.pods.count(is_active, c)
    cpu = c.pods.total(requested_cpu, c)

mean `sum(is_active(p, c) for p in c.pods)` and `sum(requested_cpu(p, c) for p in c.pods)`. The rest of the action then
depends only on the number, not on which pods were active, so its decision tree stays small. See
docs/adr/learned-engine.md.
"""

import dis
import enum
from collections.abc import Callable, Hashable, Iterable
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any, NoReturn

from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.folds import Fold, FoldPart, code_key
from clusterproof.runtime.newer_python import LAZY_IMPORT
from clusterproof.runtime.ordered_sets import has_no_order
from clusterproof.runtime.radix_trees import Trees
from clusterproof.runtime.recorder import Reader, Recorder, current_recorder
from clusterproof.runtime.records import parts_of
from clusterproof.runtime.rewriting import globals_of
from clusterproof.state_class import is_state_class, shown

_PLAIN = (str, bytes, int, float, bool, type(None), enum.Enum)
_MUTABLE = (list, dict, set, bytearray)


class Countable[K]:
    """The base of the collections that have `count`, `total` and `matching`."""

    __slots__ = ()

    def _all_ids(self) -> tuple[K, ...]:
        """Every id, whether or not it exists."""
        raise NotImplementedError

    def _has(self, identity: K) -> bool:
        """Whether the id exists."""
        raise NotImplementedError

    def count[*Arguments](
        self, where: Callable[[K, *Arguments], bool], /, *arguments: *Arguments, among: Iterable[K] | None = None
    ) -> int:
        """Return the number of existing ids for which `where(id, *arguments)` is True.

            active = s.pods.count(is_active, s)

        A check is faster than with a loop, because it distinguishes only the numbers, not the ids behind them.

        Args:
            where: a function without a closure that only reads the state and returns a bool.
            *arguments: everything else that the function needs: the whole state, ids and other immutable values.
            among: the ids to consider; default: all.

        Raises:
            SpecError: for a function that could keep data between calls, and for mutable arguments.
        """
        return sum(holds for _, holds in self._scan("count", where, arguments, among).found())

    def total[*Arguments](
        self, amount: Callable[[K, *Arguments], int], /, *arguments: *Arguments, among: Iterable[K] | None = None
    ) -> int:
        """Return the sum of the ints `amount(id, *arguments)` over the existing ids. The rules of `count` apply."""
        return sum(found for _, found in self._scan("total", amount, arguments, among).found())

    def matching[*Arguments](
        self, where: Callable[[K, *Arguments], bool], /, *arguments: *Arguments, among: Iterable[K] | None = None
    ) -> tuple[K, ...]:
        """Return the existing ids for which `where(id, *arguments)` is True, in order. The rules of `count` apply."""
        return tuple(identity for identity, holds in self._scan("matching", where, arguments, among).found() if holds)

    def _scan(self, name: str, where: Any, arguments: tuple[Any, ...], among: Iterable[Any] | None) -> Scan:
        _refuse_function(name, where)
        place = getattr(self, "_place", None)
        return Scan(
            name=name,
            ids=self._all_ids() if among is None else _ids_among(name, among),
            id_type=None if place is None else place.key_type,
            place=place,
            reader=getattr(self, "_reader", None),
            exists=self._has,
            where=where,
            arguments=arguments,
            recorded_arguments=tuple(_as_recorded(name, argument) for argument in arguments),
        )


def any_id(_identity: object) -> bool:
    """The condition that `len` counts."""
    return True


@frozen(kw_only=True, eq=False)
class Scan:
    """One call of `count`, `total`, `matching` or `Table.recompute`."""

    name: str
    """The name of the method."""
    ids: tuple[Any, ...]
    id_type: Any
    place: Hashable | None
    """The shape of the collection, if it is a view of the state."""
    reader: Reader | None
    """The reader of the collection, if it is a view of the state."""
    exists: Callable[[Any], bool]
    """Tells whether an id exists."""
    where: Callable[..., int]
    arguments: tuple[Any, ...]
    recorded_arguments: tuple[Any, ...]
    """The arguments as `Fold.arguments` records them."""
    differs: Callable[[Any], bool] | None = None
    """For `Table.recompute`: tells whether an entry differs from the value that `where` returns."""

    def found(self) -> list[tuple[Any, int]]:
        """Each id with its result: whether it counts, or its amount."""
        recorder = current_recorder()
        if recorder is None or recorder.fold_name:  # a fold inside another one is not recorded as a fold
            return [(identity, self._amount(identity)) for identity in self.ids]
        picks = tuple(recorder.picks[: len(recorder.option_counts)])
        key = picks, recorder.folds_begun, self.name, self.where, self.recorded_arguments, self.ids
        recorder.folds_begun += 1
        if key not in recorder.fold_results:  # otherwise an earlier run with the same choices has computed it
            recorder.fold_results[key] = self._recorded(recorder)
        return recorder.fold_results[key]

    def _amount(self, identity: Any) -> int:
        """Evaluate one id, including whether it exists."""
        if self.differs is not None:
            return self.differs(identity)
        kind = int if self.name == "total" else bool
        amount: Any = self.where(identity, *self.arguments) if self.exists(identity) else kind()
        if type(amount) is not kind:
            self._refuse_amount(identity, amount)
        return amount

    def _refuse_amount(self, identity: Any, amount: Any) -> NoReturn:
        returned = f"{self.name}(): {self.where.__qualname__} returned {amount!r} for {identity!r}"
        if self.name != "total":
            raise SpecError(
                f"{returned}: count needs True or False.\n  write the comparison, e.g. n > 0 or x is not None"
            )
        if isinstance(amount, bool):
            raise SpecError(f"{returned}: total needs a number.\n  write count(...) for how many there are")
        raise SpecError(f"{returned}: total needs a whole number.\n  write one, e.g. thousandths, and 0 for nothing")

    def _recorded(self, recorder: Recorder) -> list[tuple[Any, int]]:
        """Evaluate one id after the other, and record the reads for each separately."""
        before, may_write, at = recorder.reads, recorder.may_write, len(recorder.reads)
        cache, row = self._cache(recorder)
        parts: list[FoldPart] = []
        complete = False
        recorder.may_write, recorder.fold_name = False, self.name
        try:
            recorder.reads = {}
            for identity in self.ids:
                part = None if cache is None else cache.find(identity, row)
                if part is None:
                    amount = self._amount(identity)
                    part = FoldPart(identity, tuple(recorder.reads), amount)
                    recorder.reads = {}
                    if cache is not None and max(part.slots, default=0) < len(row):  # not the state after a step
                        cache.add(identity, part.slots, row, part, self.where.__qualname__)
                parts.append(part)
            complete = True
        finally:
            before.update(recorder.reads)  # reads for the current id, when an exception ended the evaluation
            recorder.reads, recorder.may_write, recorder.fold_name = before, may_write, ""
            fold = Fold(
                at=at,
                id_type=self.id_type,
                where=self.where,
                arguments=self.recorded_arguments,
                collects=self.name not in ("count", "total"),
                complete=complete,
                parts=tuple(parts),
                compares=self.differs is not None,
            )
            recorder.note_fold(fold)
        return [(part.identity, part.amount) for part in parts]

    def _cache(self, recorder: Recorder) -> tuple[Trees | None, str]:
        """The cache of this function and the row; None if the function has to be called.

        Functions of users are never cached, so that the purity check notices when they depend on more than the state.
        """
        reader = self.reader
        if reader is None or reader.row is None or reader.offset or recorder.changes or not is_built_in(self.where):
            return None, ""
        key = self.name, self.place, self.where.__module__, code_key(self.where), self.recorded_arguments
        if key not in recorder.fold_caches:
            recorder.fold_caches[key] = Trees()
        return recorder.fold_caches[key], reader.row


# ---------------------------------------------------------------- checks of the arguments
def _ids_among(name: str, among: Iterable[Any]) -> tuple[Any, ...]:
    """The ids to consider."""
    if has_no_order(among):
        message = f"{name}(among=...): the order of a set changes from run to run.\n"
        raise SpecError(message + "  write a tuple, or sorted(...)")
    listed = tuple(among)
    for identity in listed:
        if not _is_plain(identity):
            message = f"{name}(among=...): a {_kind(identity)} is not an id.\n"
            raise SpecError(message + "  pass ids, e.g. `for p, pod in c.pods.items()` and p")
    return listed


def _as_recorded(name: str, argument: Any) -> Any:
    """An argument as it is recorded. The whole state becomes ("state", the number of its first slot)."""
    place = getattr(argument, "_place", None)
    if place is not None and place.path == "":
        return ("state", getattr(argument, "_offset", 0))
    if place is None and (_is_plain(argument) or is_state_class(type(argument))):
        return argument
    message = f"{name}(..., {shown(argument)}): a {_kind(argument)} might change, or remember what was seen.\n"
    raise SpecError(message + "  pass the state itself, ids, and other plain values or tuples of them")


def _is_plain(value: Any) -> bool:
    parts = parts_of(value)
    return isinstance(value, _PLAIN) if parts is None else all(map(_is_plain, parts))


def _kind(value: Any) -> str:
    return "place in the state" if hasattr(value, "_place") else type(value).__name__


def _refuse_function(name: str, where: Any) -> None:
    """Raise SpecError for a function that could keep data between calls."""
    if type(where) is not FunctionType:
        message = f"{name}(..., {where!r}): a {type(where).__name__} might remember what it saw.\n"
        raise SpecError(message + "  write a function or a lambda, and pass what it needs as arguments")
    if where.__closure__:
        closed = ", ".join(where.__code__.co_freevars)
        message = f"{name}(): {where.__qualname__} uses {closed} of the function around it.\n"
        raise SpecError(message + f"  pass it as an argument, e.g. {name}(lambda p, c, n: c.pods[p].node == n, c, n)")
    for default in (*(where.__defaults__ or ()), *(where.__kwdefaults__ or {}).values()):
        if not _is_plain(default):
            _refuse(name, where, f"has a default value that is a {type(default).__name__}")
    for variable in _global_names(where.__code__):
        if variable.startswith("="):
            _refuse(name, where, f"assigns to the global {variable[1:]}")
        kind = type(where.__globals__.get(variable))
        if kind in LAZY_IMPORT:  # `globals_of` walks the code, which is too slow for every count
            kind = type(globals_of(where)[variable])
        if issubclass(kind, _MUTABLE):
            _refuse(name, where, f"uses the global {variable}, a {kind.__name__}")


def _refuse(name: str, where: Any, does: str) -> NoReturn:
    message = f"{name}(): {where.__qualname__} {does}, where it could remember what it saw.\n"
    raise SpecError(message + "  use only its arguments, and constants such as tuples")


@lru_cache(maxsize=4096)
def _global_names(code: CodeType) -> tuple[str, ...]:
    """The global variables that the code uses; those that it assigns have "=" in front."""
    found: dict[str, None] = {}
    for instruction in dis.get_instructions(code):
        if instruction.opname in ("LOAD_GLOBAL", "LOAD_NAME"):
            found[instruction.argval] = None
        elif instruction.opname in ("STORE_GLOBAL", "DELETE_GLOBAL"):
            found[f"={instruction.argval}"] = None
        elif isinstance(instruction.argval, CodeType):
            found.update(dict.fromkeys(_global_names(instruction.argval)))
    return tuple(found)
