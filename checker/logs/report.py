"""The result of a validation, as rows of text and as JSON."""

from collections.abc import Iterator
from typing import Any

from clusterproof.checker.logs.nodes import Guesses
from clusterproof.checker.logs.reasons import Nearest
from clusterproof.checker.logs.validation import LogVerdict, Validation
from clusterproof.checker.logs.whole_log import LogResult
from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.errors import shown
from clusterproof.runtime.instances import text_of
from clusterproof.wording import counted

Row = tuple[str, str]
"""A heading and its text. The heading of an answer is its name; the others are indented."""

MAX_FIELDS = 12
MAX_STEPS = 3
_ORDERS = {"position": "by position", "time": "by time", "process": "within each process"}
_GUESSED = ("hidden step", "action", "argument", "result", "unanswered call", "second")


def rows_of(result: LogResult) -> list[Row]:
    """The report. Its texts are safe to print."""
    rows = [row for part, found in result.failures for row in _failure(result, part, found)]
    if not rows:
        rows = [
            (
                "EXPLAINED",
                f"the specification has an execution with the {counted(result.events, 'event')} of {result.log}",
            )
        ]
        rows.append(("guessed", _guessed(result.guesses)))
        rows += [("holds", f"on this execution: {', '.join(result.properties)}")] if result.properties else []
    return [(heading, shown(text)) for heading, text in (*rows, *_circumstances(result))]


def _guessed(guesses: Guesses) -> str:
    return ", ".join(counted(*each) for each in zip(guesses, _GUESSED, strict=True) if each[0]) or "nothing"


def _failure(result: LogResult, part: str | None, found: Validation) -> Iterator[Row]:
    where = f"{result.log}:{found.event.line}: {found.event}" if found.event else f"{result.log}: the initial state"
    yield found.answer.name, where + (f" ({result.options.split_by} {part})" if part is not None else "")
    if found.answer is LogVerdict.REFUTED:
        whose = "every execution that explains the log breaks"
        if found.is_any_of:
            yield "because", f"{whose} one of these properties"
        for claim in found.broken:
            about = f" ({', '.join(map(text_of, claim.about))})" if claim.about else ""
            yield "" if found.is_any_of else "because", f"{f'{whose} ' * (not found.is_any_of)}{claim.property_name}"
            yield "expected", claim.says + about
    elif found.answer is LogVerdict.UNDETERMINED:
        yield "because", f"no explanation was found beyond this line, but {found.reason}"
    for number, nearest in enumerate(found.nearest[: None if found.answer is LogVerdict.UNEXPLAINED else 1]):
        if found.answer is not LogVerdict.REFUTED:
            heading = "there" if found.answer is LogVerdict.UNDETERMINED else "or" if number else "because"
            yield from (("" if place else heading, reason) for place, reason in enumerate(nearest.reasons))
        yield "in state", _state(nearest, found.nearest[0] if number else None)
    if steps := _last_steps(found):
        yield "last steps", "; ".join(steps)
    if found.overlapping:
        yield "beside", "; ".join(f"line {each.line}: {each}" for each in found.overlapping[:MAX_STEPS])
    yield "explained", f"{counted(found.explained, 'event')}; guessed for them: {_guessed(found.guesses)}"


def _state(nearest: Nearest, first: Nearest | None) -> str:
    """The fields of a state; of all but the first state only those that differ from it."""
    fields = [
        (path, value) for path, value in nearest.state.items() if not first or first.state.get(path, ...) != value
    ]
    texts = [f"{path}={text_of(value)}" for path, value in fields[:MAX_FIELDS]]
    texts += [f"and {len(fields) - MAX_FIELDS} more, see --json"] * (len(fields) > MAX_FIELDS)
    return ", ".join(texts) if not first else " with ".join(filter(None, ["the same", ", ".join(texts)]))


def _last_steps(found: Validation) -> list[str]:
    """The steps of actions that led to the nearest state."""
    steps: list[str] = []
    node = found.end
    while node is not None and len(steps) < MAX_STEPS:
        steps += [str(node.step)] if node.step and node.step.action and node.step.after != node.step.before else []
        node = node.parent
    return steps[::-1]


def _circumstances(result: LogResult) -> Iterator[Row]:
    if result.options.split_by:
        counts = ", ".join(f"{result.parts[each]:,} {each.name}" for each in LogVerdict if result.parts[each])
        yield "parts", f"by {result.options.split_by}: {counts}"
    unanswered = f", {result.unanswered:,} without an answer" * bool(result.unanswered)
    events = f"{counted(result.events, 'event')}{unanswered}, ordered {_ORDERS[result.order]}"
    yield "searched", f"{counted(result.visited, 'state')} for {events}"
    if result.is_inexact:
        yield "assumed", "a timer may be off by less than a second, as the times come from a real clock"
    if result.ignored:
        yield "ignored", f"the keys {', '.join(result.ignored)}"
    if result.not_compared:
        yield "ignored", f"the results of {', '.join(result.not_compared)}: the specification returns nothing there"


def plain_text(result: LogResult) -> str:
    """The report for the failure of a test."""
    return "\n".join(
        f"{'' if head.isupper() else '  ':s}{head:<{14 if head.isupper() else 12}}{text}"
        for head, text in rows_of(result)
    )


def to_json(result: LogResult) -> dict[str, Any]:
    """The result as data; docs/reference/json.md explains the keys."""
    return {
        "answer": result.answer.name,
        "exit_code": result.answer.exit_code,
        "log": result.log,
        "events": result.events,
        "unanswered": result.unanswered,
        "order": result.order,
        "states": result.visited,
        "guessed": result.guesses._asdict(),
        "properties": list(result.properties),
        "parts": {each.name: result.parts[each] for each in LogVerdict},
        "ignored_keys": list(result.ignored),
        "ignored_results": list(result.not_compared),
        "failures": [_failure_json(part, found) for part, found in result.failures],
    }


def _failure_json(part: str | None, found: Validation) -> dict[str, Any]:
    return {
        "answer": found.answer.name,
        "part": part,
        "line": found.event.line if found.event else None,
        "event": printable(str(found.event)) if found.event else None,
        "overlapping_lines": [each.line for each in found.overlapping],
        "explained": found.explained,
        "guessed": found.guesses._asdict(),
        "reason": found.reason,
        "broken": [{"property": each.property_name, "claim": each.says} for each in found.broken],
        "nearest": [{"state": each.state, "reasons": list(each.reasons)} for each in found.nearest],
    }
