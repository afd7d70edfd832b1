"""Validates a whole log: reads all its lines, chooses their order, and validates each of its parts."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing
from typing import Any

from clusterproof.checker.logs.clock import Clock
from clusterproof.checker.logs.events import NOT_LOGGED, Event
from clusterproof.checker.logs.names import Names
from clusterproof.checker.logs.nodes import Guesses
from clusterproof.checker.logs.orders import Order
from clusterproof.checker.logs.reading import KEYS, Reader
from clusterproof.checker.logs.search import Limits
from clusterproof.checker.logs.store import Store
from clusterproof.checker.logs.successors import Successors
from clusterproof.checker.logs.validation import LogVerdict, Validation, checked_properties, validate_stream
from clusterproof.checker.request.errors import Place, UsageError, unknown
from clusterproof.components import Action
from clusterproof.data_classes import frozen
from clusterproof.stepping import Machine
from clusterproof.system import System

MAX_FAILURES = 5


@frozen(kw_only=True)
class Options:
    """The options for reading and validating a log: see docs/guides/validate-logs.md.

    hidden: actions or faults that may happen any number of times without a line.
    order: with "position", the lines happened in their order. With "time", calls that overlap may have happened in any
        order, but those of one process that only touch keep theirs. With "process", only the lines of one process are
        ordered, and times are ignored.
    split_by: each value of this key or argument is a log of its own. Lines without it belong to all.
    limits: the states multiply with missing arguments and results, overlapping calls and unanswered calls.
    """

    hidden: Sequence[Action[Any] | str] = ()
    order: Order | None = None
    split_by: str = ""
    limits: Limits = Limits()


@frozen(kw_only=True)
class LogResult:
    """The answer for a log."""

    log: str
    options: Options
    order: Order
    events: int
    unanswered: int
    parts: Counter[LogVerdict]
    """The number of parts with each answer. Without `split_by` there is one part."""
    failures: tuple[tuple[str | None, Validation], ...]
    """The worst few parts, each with its name."""
    guesses: Guesses
    """The sum over the explained parts."""
    visited: int
    properties: tuple[str, ...]
    """The names of the checked properties."""
    ignored: tuple[str, ...]
    """The unknown keys in the log."""
    not_compared: tuple[str, ...]
    """The actions that return nothing, but have a result in the log."""
    is_inexact: bool
    """Whether the timers were compared with the times of a real clock."""

    @property
    def answer(self) -> LogVerdict:
        """The worst answer of any part."""
        return max(self.parts, key=lambda each: each.value)


def validate_log(system: System[Any], log: str, records: Iterable[tuple[int, Any]], options: Options) -> LogResult:
    """Validate the numbered records of the log with this name. Raises UsageError for one that cannot be read.

    Real runs are longer than checked ones, so neither the constraint nor the budgets of the system apply.
    """
    machine = Machine(system, constraint=False, budgets=False)
    names = Names(machine)
    hidden = [call for action in options.hidden for call in names.of_action(action, "--hidden")]
    reader = Reader(names, log, options.split_by)
    parts, guesses, visited, is_inexact = Counter[LogVerdict](), Guesses(), 0, False
    failures: list[tuple[str | None, Validation]] = []
    with closing(Store(_events(reader, records))) as store:
        order = options.order or _order_of(store, log)
        for part in _parts(store, reader):
            events = store.events(part, order)
            clock = Clock(machine, events, order)
            found = validate_stream(Successors(machine, names, clock, hidden), events, order, options.limits)
            parts[found.answer] += 1
            visited, is_inexact = visited + found.visited, is_inexact or clock.is_inexact
            if found.answer is LogVerdict.EXPLAINED:
                guesses = guesses.plus(found.guesses)
            else:
                failures = sorted([*failures, (part, found)], key=_worst_first)[:MAX_FAILURES]
        return LogResult(
            log=log,
            options=options,
            order=order,
            events=store.count(),
            unanswered=store.unanswered(),
            parts=parts,
            failures=tuple(failures),
            guesses=guesses,
            visited=visited,
            properties=checked_properties(system),
            ignored=tuple(reader.ignored),
            not_compared=tuple(sorted(reader.not_compared)),
            is_inexact=is_inexact,
        )


def _worst_first(failure: tuple[str | None, Validation]) -> tuple[int, int]:
    found = failure[1]
    return -found.answer.value, found.event.line if found.event else 0


def _events(reader: Reader, records: Iterable[tuple[int, Any]]) -> Iterator[tuple[str | None, Event]]:
    """The events. A log that says nothing would be explained by anything, so it is refused."""
    says_something = has_answer = False
    for line, record in records:
        part, event = reader.event(line, record)
        says_something = says_something or bool(event.action or event.args or event.after)
        says_something = says_something or event.result is not NOT_LOGGED
        has_answer = has_answer or event.ok is not None
        yield part, event
    if not says_something:
        others = f", only {', '.join(reader.ignored)}; translate the lines with --parse" if reader.ignored else ""
        raise UsageError(f"{reader.log}: nothing to validate: no event has action, args, result or after{others}")
    if not has_answer:
        advice = "give finished calls an end or a result, or write time in place of start"
        raise UsageError(f"{reader.log}: nothing to validate: no call has an answer, so none must happen; {advice}")


def _order_of(store: Store, log: str) -> Order:
    line = store.first_without_time()
    if line is not None and store.has_durations():
        advice = "write --order position, or --order time if it may have happened at any time"
        raise UsageError.at(
            Place.of(str(log), line), f"the line has no time, but others have a start and an end; {advice}"
        )
    return "time" if line is None else "position"


def _parts(store: Store, reader: Reader) -> Iterable[str | None]:
    if not reader.split_by:
        return [None]
    if next(store.parts(), None) is None:
        raise unknown("key or argument", reader.split_by, [*reader.ignored, *KEYS], f"--split-by: {reader.log}")
    return store.parts()
