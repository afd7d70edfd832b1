"""Linearizability: do all clients see an object that does one operation after the other?

The state holds a history of calls and answers, and a property checks it:

    history: History[Client, int] = ()

    s.history = called(s.history, client, "write", 1)
    s.history = answered(s.history, client)

    yield linearizable(s.history, register(0))

Source: Herlihy and Wing, "Linearizability: a correctness condition for concurrent objects".
"""

from collections.abc import Callable, Hashable
from typing import Any, TypeVar

from clusterproof.claims import Claim, claim
from clusterproof.data_classes import frozen
from clusterproof.docstrings import show_docstrings
from clusterproof.errors import SpecError

ANSWER = "answer"

# A `type` statement would hide the tuple from the code that reads the annotations of a state.
C = TypeVar("C")
V = TypeVar("V")
History = tuple[frozenset[tuple[C, str, V | None]], ...]
"""The type of a history of calls and answers: declare `history: History[Client, Value] = ()`.

A call is (client, operation, argument), and an answer (client, "answer", result). Consecutive calls are in one set, and
so are consecutive answers. Their order makes no difference, so this saves states.
"""

show_docstrings(globals(), "History")

Semantics = Callable[[Any, str, Any], tuple[Any, Any]]
"""A function from (value, operation, argument) to (next value, result)."""


@frozen
class Specified:
    """The sequential specification of an object, such as `register()` or `queue()`.

    `first` is the initial value, and `does` a function from (value, operation, argument) to (next value, result).
    """

    first: Hashable
    does: Semantics


def register(first: Any = None) -> Specified:
    """Specify a register with this initial value. Its operations are "write" with an argument, and "read"."""
    return Specified(first, _register)


def queue() -> Specified:
    """Specify an initially empty queue. Its operations are "put" with an argument, and "take" (None if it is empty)."""
    return Specified((), _queue)


def _register(value: Any, operation: str, argument: Any) -> tuple[Any, Any]:
    if operation == "write":
        return argument, None
    if operation == "read":
        return value, value
    raise _unknown("register", operation, "write or read")


def _queue(value: Any, operation: str, argument: Any) -> tuple[Any, Any]:
    if operation == "put":
        return (*value, argument), None
    if operation == "take":
        return value[1:], value[0] if value else None
    raise _unknown("queue", operation, "put or take")


def _unknown(what: str, operation: str, instead: str) -> SpecError:
    return SpecError(f"a {what} has no operation {operation!r}.\n  write {instead}")


# ---------------------------------------------------------------- histories


def called[C, V](history: History[C, V], client: C, operation: str, argument: V | None = None) -> History[C, V]:
    """Return the history with a new call. Raises SpecError if the client still waits for an answer."""
    if _waits(history, client):
        raise SpecError(f"{client} calls {operation}, but still waits for an answer.\n  use one client for each call")
    return _with(history, (client, operation, argument))


def answered[C, V](history: History[C, V], client: C, result: V | None = None) -> History[C, V]:
    """Return the history with the answer to the client's open call. Raises SpecError if there is none."""
    if not _waits(history, client):
        raise SpecError(f"{client} gets an answer without a call.\n  write called(...) when it asks")
    return _with(history, (client, ANSWER, result))


def _with[C, V](history: History[C, V], event: tuple[C, str, V | None]) -> History[C, V]:
    """Append an event, into the last set if that has events of the same kind."""
    last: frozenset[tuple[C, str, V | None]] = history[-1] if history else frozenset()
    if last and any((known[1] == ANSWER) == (event[1] == ANSWER) for known in last):
        return (*history[:-1], last | {event})
    return (*history, frozenset({event}))


def _waits[C, V](history: History[C, V], client: C) -> bool:
    events = (event for together in reversed(history) for event in together)
    return next((operation for who, operation, _ in events if who == client), ANSWER) != ANSWER


@frozen
class _Operation:
    """An operation with the moments of its call and its answer; without an answer, `end` is -1."""

    client: Any
    name: str
    argument: Any
    result: Any
    begin: int
    end: int

    def __str__(self) -> str:
        argument = "" if self.argument is None else repr(self.argument)
        answer = "no answer" if self.end < 0 else "ok" if self.result is None else repr(self.result)
        when = f"{self.begin + 1}-{'' if self.end < 0 else self.end + 1}"
        return f"{when} {self.client}: {self.name}({argument}) -> {answer}"


def _operations(history: History[Any, Any]) -> list[_Operation]:
    found: list[_Operation] = []
    for begin, together in enumerate(history):
        for client, name, argument in together:
            if name != ANSWER:
                later = (
                    (at, event[2])
                    for at, events in enumerate(history)
                    for event in events
                    if at > begin and event[0] == client
                )
                end, result = next(later, (-1, None))
                found.append(_Operation(client, name, argument, result, begin, end))
    return found


def is_linearizable(history: History[Any, Any], specified: Specified) -> bool:
    """Whether each operation can take effect between its call and its answer so that all results are as specified.

    An operation without an answer may have happened or not.
    """
    operations = _operations(history)
    seen: set[tuple[frozenset[int], Any]] = set()
    pending: list[tuple[frozenset[int], Any]] = [(frozenset(range(len(operations))), specified.first)]
    while pending:
        left, value = pending.pop()
        if (left, value) in seen:
            continue
        seen.add((left, value))
        ends = [operations[number].end for number in left if operations[number].end >= 0]
        if not ends:
            return True
        for number in left:
            operation = operations[number]
            if operation.begin < min(ends):  # no remaining operation was answered before this one was called
                after, result = specified.does(value, operation.name, operation.argument)
                if operation.end < 0 or result == operation.result:
                    pending.append((left - {number}, after))
    return False


def linearizable(history: History[Any, Any], specified: Specified) -> Claim:
    """Return the claim that a history is linearizable, for a property to yield.

    If it is false, the report lists the operations: `2-5 ann: write(1) -> ok` was called at moment 2 and answered at
    moment 5. Calls overlap if these intervals do.
    """
    holds = is_linearizable(history, specified)
    return claim(holds, "the history is linearizable", *([] if holds else map(str, _operations(history))))
