"""Collects events from `logging` while a test runs."""

import logging
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from clusterproof.checker.logs.orders import Order
from clusterproof.checker.logs.reading import plain
from clusterproof.checker.logs.report import plain_text
from clusterproof.checker.logs.search import Limits
from clusterproof.checker.logs.validation import LogVerdict
from clusterproof.checker.logs.whole_log import LogResult, Options, validate_log
from clusterproof.components import Action
from clusterproof.system import System

ParseRecord = Callable[[logging.LogRecord], Mapping[str, Any] | None]


class EventLog(logging.Handler):
    """The records of a test. An event is `extra={"event": {...}}`, with the keys of a line of a log."""

    def __init__(self) -> None:
        super().__init__()
        self._records: list[tuple[logging.LogRecord, Any]] = []

    def emit(self, record: logging.LogRecord) -> None:
        """Keep a record, with a copy of its event: the code may change these objects later."""
        event = getattr(record, "event", None)
        self._records.append((record, plain(event) if isinstance(event, Mapping) else None))

    def validate(
        self,
        system: System[Any],
        *,
        parse: ParseRecord | None = None,
        hidden: Sequence[Action[Any] | str] = (),
        order: Order | None = None,
        split_by: str = "",
        states: float = Limits().states,
        steps: float = Limits().steps,
    ) -> LogResult:
        """Fail the test unless the events so far are EXPLAINED.

        parse: turns a record into an event, or into None to skip it.
        hidden, order, split_by, states, steps: as the options and bounds of `clusterproof validate`.
        """
        __tracebackhide__ = True
        options = Options(hidden=hidden, order=order, split_by=split_by, limits=Limits(states=states, steps=steps))
        result = validate_log(system, "log", self._events(parse), options)
        if result.answer is not LogVerdict.EXPLAINED:
            lines = [found.event.line for _, found in result.failures if found.event]
            records = (self._records[line - 1][0] for line in lines)
            places = [
                f"log:{line} was written at {r.pathname}:{r.lineno}" for line, r in zip(lines, records, strict=True)
            ]
            raise AssertionError("\n".join([plain_text(result), *places]))
        return result

    def _events(self, parse: ParseRecord | None) -> Iterator[tuple[int, Any]]:
        for line, (record, own) in enumerate(self._records.copy(), start=1):
            event = own if parse is None else plain(parse(record))
            if event is not None:
                yield line, event
