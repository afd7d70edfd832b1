"""Turns the lines of a log into events. A mistake is a UsageError that names the line.

In a line with only `start` or only `end`, `time` supplies the missing one. A call with a `start` counts as unanswered
if it has no `end`, `ok`, `result` or `after`. Unknown keys are ignored, and the report names them.
"""

import contextlib
import dataclasses
import difflib
import enum
import io
import json
import math
import sys
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import attrs
from attrs import field

from clusterproof.checker.logs.events import NOT_LOGGED, Event
from clusterproof.checker.logs.names import Names
from clusterproof.checker.logs.values import CLASS
from clusterproof.checker.request.errors import MAX_WORD_LENGTH, Place, UsageError, one_line
from clusterproof.data_classes import define
from clusterproof.errors import UserCodeError
from clusterproof.runtime.instances import text_of
from clusterproof.runtime.shapes import short_text
from clusterproof.runtime.source_lines import at, line_of

Parse = Callable[[str], Mapping[str, Any] | None]

MAX_LINE = 1 << 20
MAX_IGNORED = 20
MAX_SECONDS = 1e15
_TYPES: Mapping[str, tuple[tuple[type, ...], str]] = {
    "action": ((str,), "the name of an action"),
    "args": ((dict, list), 'an object, such as {"client": "ann"}'),
    "after": ((dict,), "an object with fields of the state"),
    "ok": ((bool,), "true, false for a refusal, or null for no answer"),
    "process": ((str, int), "a name or a number"),
}
_TIMES = ("time", "start", "end")
KEYS = (*_TYPES, "result", *_TIMES)


def lines_of(file: str) -> Iterator[tuple[int, str]]:
    """The lines that are not blank, with their numbers. The file may be UTF-8, -16 or -32; "-" is standard input."""
    with contextlib.ExitStack() as stack:
        content: Any = sys.stdin.buffer if file == "-" else stack.enter_context(Path(file).open("rb"))
        # A stray byte must not stop a user's function from reading a line, nor make two values equal.
        text = io.TextIOWrapper(content, json.detect_encoding(content.peek(4)), "backslashreplace")
        stack.callback(text.detach)
        for number, line in enumerate(iter(lambda: text.readline(MAX_LINE + 1), ""), start=1):
            if len(line) > MAX_LINE:
                raise UsageError.at(Place.of(name_of(file), number), f"the line is longer than {MAX_LINE:,} characters")
            if line.strip():
                yield number, line.rstrip("\n").lstrip("\ufeff")  # concatenated files have a BOM each


def name_of(file: str) -> str:
    """The name of a log in messages."""
    return "standard input" if file == "-" else file


def records_of(file: str, parse: Parse | None) -> Iterator[tuple[int, Any]]:
    """The number and the record of each line, parsed as JSON or by the user's function."""
    for number, line in lines_of(file):
        place = Place.of(name_of(file), number)
        record = _decoded(line, place) if parse is None else _parsed(parse, line, place)
        if record is not None or parse is None:
            yield number, record


def _decoded(line: str, place: str) -> Any:
    try:
        return json.loads(line)
    except (ValueError, RecursionError) as error:
        problem = f"{error.msg} (column {error.colno})" if isinstance(error, json.JSONDecodeError) else one_line(error)
        advice = "write one object on each line, in UTF-8, or translate the lines with --parse FILE.py:function"
        raise UsageError.at(place, f"the line is not JSON: {problem}; {advice}") from None


def _parsed(parse: Parse, line: str, place: str) -> Any:
    try:
        return plain(parse(line))
    except Exception as error:  # noqa: BLE001  (the line is at fault at least as often as the function)
        raised = UserCodeError(getattr(parse, "__name__", "--parse"), error, at(line_of(error)))
        raise UsageError.at(place, f"{one_line(raised)}; return None for a line that is no event") from None


def plain(value: Any, *, is_result: bool = False) -> Any:
    """A Python value, converted to the types of JSON. The objects in a result keep the names of their classes."""
    if isinstance(value, enum.Enum):
        return value.name
    if value is None or isinstance(value, bool | int | float | str):
        return value
    named = {CLASS: type(value).__name__} if is_result else {}
    if attrs.has(type(value)):
        value = named | attrs.asdict(value, recurse=False)
    elif dataclasses.is_dataclass(type(value)):
        value = named | {each.name: getattr(value, each.name) for each in dataclasses.fields(value)}
    if isinstance(value, Mapping):
        return {text_of(key): plain(inner, is_result=is_result or key == "result") for key, inner in value.items()}
    is_collection = isinstance(value, list | tuple | deque | AbstractSet)
    return [plain(each, is_result=is_result) for each in value] if is_collection else str(value)


@define(eq=False)
class Reader:
    """Turns records into events, and checks them against a specification."""

    names: Names
    log: str
    """The name of the log."""
    split_by: str = ""
    """The key or the argument that assigns a line to a part of the log."""
    ignored: list[str] = field(init=False, factory=list)
    """The unknown keys so far."""
    not_compared: set[str] = field(init=False, factory=set)
    """The actions that return nothing, but have a result in the log."""

    def event(self, line: int, record: Any) -> tuple[str | None, Event]:
        """The part to which a line belongs (None for all parts), and its event."""
        place = Place.of(str(self.log), line)
        if not isinstance(record, dict):
            raise UsageError(f'{place}: {short_text(record)} is no event; write an object, such as {{"action": "x"}}')
        self._check_keys(record, place)
        action, args, part = record.get("action"), record.get("args") or {}, record.get(self.split_by)
        if isinstance(args, dict) and self.split_by in args:
            part = args[self.split_by]
            if not self.names.takes(action, self.split_by, place):
                args = {name: value for name, value in args.items() if name != self.split_by}
        is_open = record.get("start") is not None and record.get("end") is None
        ok = record.get("ok", None if is_open and not {"result", "after"} & record.keys() else True)
        if ok is None and (record.get("result") is not None or record.get("after")):
            raise UsageError.at(place, "ok is null, which means no answer, but the line has one; write true or false")
        start, end = _times(record, place, is_answered=ok is not None)
        event = Event(
            line=line,
            action=action,
            args=args,
            result=record.get("result", NOT_LOGGED) if ok else NOT_LOGGED,
            after=record.get("after") or {},
            ok=ok,
            start=start,
            end=end,
            process=None if record.get("process") is None else str(record["process"]),
        )
        self.names.check(event, place)
        if action and event.result not in (NOT_LOGGED, None):
            called = self.names.of_event(event)[0].action
            self.not_compared.update([action] if called and not called.has_result else [])
        return None if part is None else text_of(part), event

    def _check_keys(self, record: Mapping[str, Any], place: str) -> None:
        for key, value in record.items():
            if key in _TYPES and value is not None and not isinstance(value, _TYPES[key][0]):
                raise UsageError.at(place, f"{key} is {short_text(value)}; write {_TYPES[key][1]}")
            if key not in KEYS and key != self.split_by and key not in self.ignored:
                lacking = [each for each in KEYS if each not in record]
                for near in difflib.get_close_matches(key[:MAX_WORD_LENGTH].lower(), lacking, 1, 0.8):
                    raise UsageError.at(place, f"there is no key {key!r}; did you mean {near}?")
                self.ignored += [key][: MAX_IGNORED - len(self.ignored)]


def _times(record: Mapping[str, Any], place: str, *, is_answered: bool) -> tuple[float | None, float | None]:
    """The start and the end. A single time is an instant, which has no end. `time` stands in for a missing one."""
    time, start, end = (_seconds(record.get(key), key, place) for key in _TIMES)
    if time is not None and start is None and end is not None and time < end:
        start = time
    if time is not None and end is None and start is not None and start < time and is_answered:
        end = time
    if start is None:
        return time if end is None else end, None
    if end is not None and end < start:
        raise UsageError.at(place, "the call ends before it starts; correct start or end")
    return start, end


def _seconds(value: Any, key: str, place: str) -> float | None:
    if value is None:
        return None
    if type(value) in (int, float) and abs(value) < MAX_SECONDS and math.isfinite(value):
        return float(value)
    try:
        moment = datetime.fromisoformat(value)
    except TypeError, ValueError:
        advice = 'write seconds, such as 12.5, or a time such as "2030-01-31T12:00:00Z"'
        raise UsageError.at(place, f"{key} is {short_text(value)}; {advice}") from None
    return moment.replace(tzinfo=moment.tzinfo or UTC).timestamp()
