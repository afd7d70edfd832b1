"""Networks between processes: messages that arrive in any order, again, or in the order in which they were sent.

A field of the state holds what is on the way, and a `Network` sends and receives:

    @state
    class Shop:
        sent: Bag[Order | Bill] = frozenset()

    network = Network("sent", loses=True)

    network.send(s, Order(sender=ann, to=shop, item="tea"))
    order = network.receive(s, shop, Order)
    unpaid = len(network.waiting(s, Bill))

A message is an object of an @state class with the fields `sender` and `to`. Losing, duplicating and reordering are
faults, with a budget each: `System(components=[..., network], budgets={network.lose: 1})`.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache, partial
from typing import Any, Literal, NamedTuple, TypeVar, get_args, get_origin

from clusterproof.action_functions import choose, require
from clusterproof.components import Action, Component
from clusterproof.docstrings import show_docstrings
from clusterproof.errors import SpecError
from clusterproof.initial_states import InitialRun
from clusterproof.interpreter import INTERPRETER
from clusterproof.runtime.pushdown import among
from clusterproof.runtime.recorder import current_recorder
from clusterproof.runtime.records import hints_of_fields, without_views

# A `type` statement would hide the frozenset from the code that reads the annotations of a state.
M = TypeVar("M")
Bag = frozenset[tuple[M, int]]
"""The type of a field for `Network(field)`: messages arrive once and in any order. It holds (message, count) pairs."""

Fifo = frozenset[tuple[M, ...]]
"""The type of a field for `Network(field, "fifo")`. It holds a queue for each pair of sender and receiver."""

show_docstrings(globals(), "Bag", "Fifo")

Kind = Literal["bag", "set", "fifo"]
Verb = Literal["send", "receive", "lose", "duplicate", "reorder"]


class Operation(NamedTuple):
    """One thing that a network did with a message, for sequence diagrams."""

    network: Network
    kind: Verb
    message: Any
    at: int
    """The position of the message in its queue."""
    contents: Any
    """The value of the network's field afterwards."""
    choices: list[str]
    """The labels of this run of the action. The list is complete once the run has ended."""


_COLLECTED: ContextVar[list[Operation] | None] = ContextVar("operations of networks", default=None)


@contextmanager
def collecting_operations() -> Iterator[list[Operation]]:
    """Collect the operations of all networks, for diagrams."""
    operations: list[Operation] = []
    token = _COLLECTED.set(operations)
    try:
        yield operations
    finally:
        _COLLECTED.reset(token)


class Network(Component):
    """A component that carries the messages in a field of the state. Add it to `System(components=...)`.

    A message is an object of an `@state` class with the fields `sender` and `to`. Each fault needs a budget.

    Args:
        field: the name of the field.
        kind: "bag" for a field `Bag[Message]`, "fifo" for `Fifo[Message]`, or "set" for `frozenset[Message]`, where a
            message stays and can be received again and again.
        name: the name of the component in traces.
        loses: adds the fault `lose`.
        duplicates: adds the fault `duplicate`; not for a "set".
        reorders: adds the fault `reorder`; only for a "fifo".
    """

    lose: Action[[]]
    duplicate: Action[[]]
    reorder: Action[[]]

    def __init__(
        self,
        field: str,
        kind: Kind = "bag",
        *,
        name: str = "network",
        loses: bool = False,
        duplicates: bool = False,
        reorders: bool = False,
    ) -> None:
        super().__init__(name)
        if kind not in ("bag", "set", "fifo"):
            raise SpecError(f"Network({field!r}, {kind!r}): there is no such kind.\n  write 'bag', 'set' or 'fifo'")
        if reorders and kind != "fifo":
            raise SpecError(f"Network({field!r}, {kind!r}) has no order.\n  leave out reorders=True, or write 'fifo'")
        if duplicates and kind == "set":
            message = f"Network({field!r}, 'set') lets every message arrive again.\n"
            raise SpecError(message + "  leave out duplicates=True, or write 'bag'")
        self.field = field
        self.kind: Kind = kind
        for wanted, change in ((loses, self._lose), (duplicates, self._duplicate), (reorders, self._reorder)):
            if wanted:
                setattr(self, change.__name__.lstrip("_"), self.fault(_named(change)))

    # ---------------------------------------------------------------- for actions
    def send(self, s: Any, *messages: Any) -> None:
        """Send messages. Call it in an action or in the function for the initial states, with the state `s`."""
        for message in messages:
            _endpoints(message)
            self._change(s, message, partial(_with, message))
            self._note(s, "send", message)

    def receive[M](self, s: Any, to: Any, *types: type[M], sender: Any = None) -> M:
        """Receive any one of the messages that can arrive at `to`. Without one, the action is disabled.

        Args:
            s: the state.
            to: the receiver.
            *types: the classes of messages to accept; default: all.
            sender: the only sender to accept. Make it a parameter of a fair action, so that no sender is ignored
                forever.
        """
        contents, kind, wanted = self._contents(s), self.kind, types or (object,)

        def arrives(entry: Any) -> bool:
            first: Any = _queue(entry, kind)[0]
            return first.to == to and sender in (None, first.sender) and isinstance(first, wanted)

        firsts = (_queue(entry, kind)[0] for entry in among(contents, arrives) if arrives(entry))
        found: Any = choose(firsts, label="message")
        if kind != "set":
            self._change(s, found, lambda queue: queue[1:])
        self._note(s, "receive", found)
        return found  # type: ignore[no-any-return]

    def waiting(self, s: Any, *types: type) -> tuple[Any, ...]:
        """Return the messages in flight, each as often as it is on the way. Read this, and not the field.

        The field holds pairs or queues, so counting it or looking for a message in it gives the proofs a caveat.
        `not s.sent` is fine.

        Args:
            s: the state.
            *types: the classes of messages to return; default: all.
        """
        messages = (message for entry in self._contents(s) for message in _queue(entry, self.kind))
        return tuple(each for each in messages if not types or isinstance(each, types))

    # ---------------------------------------------------------------- faults
    def _lose(self, s: Any) -> None:
        """A message is lost."""
        message, at = self._any_place(s)
        self._change(s, message, lambda queue: queue[:at] + queue[at + 1 :])
        self._note(s, "lose", message, at)

    def _duplicate(self, s: Any) -> None:
        """A message arrives twice."""
        message, at = self._any_place(s)
        self._change(s, message, lambda queue: queue[: at + 1] + queue[at:])
        self._note(s, "duplicate", message, at)

    def _reorder(self, s: Any) -> None:
        """A message overtakes the one before it."""
        message, at = self._any_place(s)
        require(at > 0)
        self._change(s, message, lambda queue: (*queue[: at - 1], queue[at], queue[at - 1], *queue[at + 1 :]))
        self._note(s, "reorder", message, at)

    def _note(self, s: Any, kind: Verb, message: Any, at: int = 0) -> None:
        operations = _COLLECTED.get()
        if operations is not None and (recorder := current_recorder()) is not None:
            operations.append(Operation(self, kind, without_views(message), at, self._contents(s), recorder.labels))

    # ---------------------------------------------------------------- the field
    def _contents(self, s: Any) -> Any:
        declared = _kind_of(s.__class__, self.field)
        if declared not in (None, self.kind):
            message = f"{self.field} has the type for a network of the kind {declared!r}, not {self.kind!r}.\n"
            raise SpecError(message + f"  write Network({self.field!r}, {declared!r}), or change the type of the field")
        return getattr(s, self.field)

    def _any_place(self, s: Any) -> _Place:
        kind = self.kind
        return choose((each for entry in self._contents(s) for each in _places(entry, kind)), label="message")

    def _change(self, s: Any, message: Any, change: Callable[[tuple[Any, ...]], tuple[Any, ...]]) -> None:
        """Change the queue that a message belongs to."""
        contents, kind = self._contents(s), self.kind

        def is_its_own(entry: Any) -> bool:
            first = _queue(entry, kind)[0]
            return bool(_endpoints(first) == _endpoints(message) if kind == "fifo" else first == message)

        known = next(filter(is_its_own, among(contents, is_its_own)), None)
        queue = change(() if known is None else _queue(known, kind))
        contents = contents if known is None else contents - {known}
        contents = contents | {_entry(queue, kind)} if queue else contents
        if isinstance(run := INTERPRETER.get(), InitialRun) and current_recorder() is None:
            run.set_messages(s, self.field, contents)
        else:
            setattr(s, self.field, contents)


@cache
def _kind_of(cls: Any, field: str) -> Kind | None:
    """The kind of network that a field is declared for; None if unknown."""
    hint = hints_of_fields(cls).get(field)
    inside = get_args(hint)
    if get_origin(hint) is not frozenset or inside == (Any,):
        return None
    if get_origin(inside[0]) is not tuple:
        return "set"
    return "fifo" if get_args(inside[0])[-1] is ... else "bag"


def _queue(entry: Any, kind: Kind) -> tuple[Any, ...]:
    """The messages of one entry of the field, in their order."""
    if kind == "fifo":
        return tuple(entry)
    return (entry[0],) * entry[1] if kind == "bag" else (entry,)


def _with(message: Any, queue: tuple[Any, ...]) -> tuple[Any, ...]:
    return (*queue, message)


def _entry(queue: tuple[Any, ...], kind: Kind) -> Any:
    if kind == "fifo":
        return queue
    return (queue[0], len(queue)) if kind == "bag" else queue[0]


def _named(change: Any) -> Any:
    """The fault as a function whose name has no underscore, because traces show it."""

    def fault(s: Any) -> None:
        change(s)

    fault.__name__, fault.__doc__ = change.__name__.lstrip("_"), change.__doc__
    return fault


def _endpoints(message: Any) -> tuple[Any, Any]:
    if not (hasattr(message, "sender") and hasattr(message, "to")):
        text = f"{type(message).__name__} has no fields `sender` and `to`.\n"
        raise SpecError(text + "  add them to its @state class, so that the network knows its way")
    return message.sender, message.to


class _Place(NamedTuple):
    """The position of a message in its queue. Traces show only the message."""

    message: Any
    at: int

    def __str__(self) -> str:
        return str(self.message)


def _places(entry: Any, kind: Kind) -> Iterator[_Place]:
    """The positions in the queue of an entry. Equal neighbours count once."""
    queue = _queue(entry, kind)
    return (_Place(m, at) for at, m in enumerate(queue) if at == 0 or queue[at - 1] != m)
