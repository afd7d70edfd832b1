"""Special values: timers on the virtual clock, serial numbers that only grow, and flags that stay True."""

from collections.abc import Callable
from typing import Annotated, Any, Final, NoReturn

from clusterproof.data_classes import frozen
from clusterproof.docstrings import show_docstrings
from clusterproof.errors import SpecError
from clusterproof.interpreter import INTERPRETER
from clusterproof.runtime.recorder import current_recorder, refuse_comparison


@frozen(eq=False)
class Timer:
    """A timer on the virtual clock. Declare it as a field of its own: `expires: Timer = Timer()`.

        s.expires = Timer(15)  # start
        require(s.expires.due())
        s.expires = Timer()  # stop

    The clock jumps to the next instant at which a timer runs out, but not while an urgent step is enabled. In an
    untimed check, a running timer may fire at any moment while its cause lasts: it runs out by a weakly fair step.

    A step that restarts a running timer, such as a heartbeat, needs `within_seconds`, which counts from each start of
    the timer. It takes fewer states to start the timer only when something prevents the renewals.

    Once a function reads the time left, as with `seconds` or `== Timer(3)`, the clock stops at every second. Such a
    search has far more states, and no limit of its own on them.
    """

    seconds: int | None = None
    """The time left: None is off, and 0 is due."""

    def __attrs_post_init__(self) -> None:
        given: object = self.seconds
        if given is not None and not (isinstance(given, int) and given >= 0):
            raise SpecError(
                f"Timer({self.seconds!r}): write whole seconds, 0 or more, or Timer() for a timer that is off"
            )

    @property
    def armed(self) -> bool:
        """Whether the timer is running or due."""
        return self.seconds is not None

    def due(self, *, cause: bool = True) -> bool:
        """Whether the timer has run out.

        Args:
            cause: whether the reason for the timer still exists. Only untimed checks use it.
        """
        recorder = current_recorder()
        if recorder is None and (interpreter := INTERPRETER.get()) is not None:
            return interpreter.is_due(self.seconds, cause=cause)
        if recorder is None or recorder.timed:
            return self.seconds == 0
        return (self.seconds == 0 if recorder.has_expiries else self.seconds is not None) and cause

    def __eq__(self, other: object) -> bool:
        if isinstance(other, Timer):
            return self.seconds == other.seconds
        refuse_comparison(self, other, "write s.timer == Timer(5), s.timer.due() or not s.timer.armed", none=True)
        return False

    def __hash__(self) -> int:
        return hash((Timer, self.seconds))

    def __str__(self) -> str:
        return "off" if self.seconds is None else "due" if self.seconds == 0 else f"{self.seconds}s"


class WatchedTimer(Timer):
    """An armed timer as a function gets it. It calls `on_read` when the function could learn the time that is left.

    A due timer counts too: a step property finds it where a jump of the clock has skipped running ones.
    """

    __slots__ = ("_on_read", "plain", "stored")
    IS_WATCHED = True
    plain: Timer
    stored: Timer
    """The timer as a row holds it, which may count parts of seconds. `plain` is rounded up to whole ones."""
    _on_read: Callable[[], None]

    def __init__(self, stored: Timer, on_read: Callable[[], None], parts_of_second: int = 1) -> None:
        seconds = stored.seconds and -(-stored.seconds // parts_of_second)
        object.__setattr__(self, "plain", stored if seconds == stored.seconds else Timer(seconds))
        object.__setattr__(self, "stored", stored)
        object.__setattr__(self, "_on_read", on_read)

    def _read(self) -> Timer:
        self._on_read()
        return self.plain

    __class__ = property(lambda _self: Timer)  # for `evolve`
    seconds: Any = property(lambda self: self._read().seconds)
    armed: Any = True

    def due(self, *, cause: bool = True) -> bool:
        """Whether the timer has run out."""
        return self.plain.due(cause=cause)

    def __eq__(self, other: object) -> bool:
        given = unwatched(other)
        return other is self or (self._read() if isinstance(given, Timer) and given.seconds else self.plain) == given

    def __hash__(self) -> int:
        return hash(self._read())

    def __repr__(self) -> str:
        return repr(self._read())

    def __deepcopy__(self, _memo: object = None) -> WatchedTimer:
        return self

    __copy__ = __deepcopy__

    def __reduce__(self) -> tuple[Any, ...]:
        return Timer, (self.seconds,)


def unwatched(value: Any) -> Any:
    """The plain timer for a watched one; any other value unchanged."""
    return value.plain if type(value) is WatchedTimer else value


@frozen(repr=False)
class _SerialKind:
    held: bool


Serial = Annotated[int, _SerialKind(held=False)]
"""The type of a number that only grows, such as a revision or a uid. Assign `fresh` to get the next one.

The checker keeps only the order of these numbers, so the number of states stays finite. They can be compared with
each other and with `fresh`, but not calculated with. They cannot go into messages, and no effect may depend on their
digits. The only plain number is the 0 of a new object, which is older than all others, even an earlier 0.

Each order is a state. A step that changes only numbers, and not their order, is seen only by `@step` properties.
"""

HeldSerial = Annotated[int | None, _SerialKind(held=True)]
"""The type of a serial number that is kept for a later comparison, such as a resourceVersion that a client has read.

It may be None. In the built-in models, compare it only with the field that it came from.
"""


Latch = Annotated[bool, "latch"]
"""The type of a flag that actions only ever set to True, such as whether something has ever happened.

Assigning False is an error, unless its object is created or deleted. Partial-order reduction makes use of this.
"""


class _Fresh(int):
    """Larger than every number, and equal only to itself. It cannot be used in calculations."""

    def __eq__(self, other: object) -> bool:
        return self is other

    def __ne__(self, other: object) -> bool:
        return self is not other

    def __lt__(self, other: int) -> bool:
        return False

    def __le__(self, other: int) -> bool:
        return self is other

    def __gt__(self, other: int) -> bool:
        return self is not other

    def __ge__(self, other: int) -> bool:
        return True

    def __hash__(self) -> int:
        return hash("fresh")

    def _no_number(self, _other: object = None) -> NoReturn:
        message = "fresh stands for the next serial number, so it cannot be used in calculations.\n"
        raise SpecError(message + "  assign it unchanged, or compare it")

    __add__ = __radd__ = __sub__ = __rsub__ = _no_number
    __index__ = __int__ = _no_number

    def __repr__(self) -> str:
        return "fresh"

    __str__ = __reduce__ = __repr__  # a copy is the object with this name


fresh: Final[int] = _Fresh(-1)
"""The next serial number, larger than every number so far. All uses in one step are the same number."""

show_docstrings(globals(), "Serial", "HeldSerial", "Latch", "fresh")


def is_fresh(value: object) -> bool:
    """Whether a written value stands for the next serial number."""
    return value is fresh
