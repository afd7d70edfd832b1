"""A trace as text for the terminal: headline, steps with their changes, what was expected and what happened."""

from collections.abc import Iterator, Sequence
from textwrap import wrap

from attrs import evolve

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.outages.text import outage_lines
from clusterproof.checker.render.phrases import (
    ChangeCells,
    change_cells,
    code_rows,
    ending,
    final_parts,
    headline_parts,
    loop_steps,
    mark_of_step,
    reasons,
    scope_text,
    starved_text,
    step_text,
    time_text,
    title,
)
from clusterproof.checker.render.short_names import FULL_NAMES, ShortNames
from clusterproof.checker.results.trace import Trace
from clusterproof.data_classes import frozen
from clusterproof.wording import with_object

MIN_WIDTH = 60
# On narrower terminals, the changes stand below the step instead of beside it.
BESIDE_WIDTH = 90
GAP = "  "
HEADING_WIDTH = 10
"""The width of the headings below the steps: expected, happened, change."""


@frozen
class Columns:
    """Where the columns of a trace begin, the same for all lines."""

    width: int
    number_width: int
    step_at: int
    step_width: int
    object_width: int
    target_width: int

    @property
    def change_at(self) -> int:
        """Where the changes begin: beside the step, or below it on a narrow terminal."""
        return self.step_at + (self.step_width + len(GAP) + 1 if self.step_width else len(GAP))

    def target(self, cells: ChangeCells) -> str:
        """The object and the path in their columns."""
        return f"{cells.object_name:<{self.object_width}} {cells.path}" if cells.path else cells.object_name


Printed = dict[tuple[str, ...], str]
"""The steps that a report has printed so far, each with the name of its property."""


def trace_text(
    trace: Trace, replay_command: str, width: int = 120, printed: Printed | None = None, names: ShortNames = FULL_NAMES
) -> str:
    """Write a trace as text with lines up to `width`, except for the command that replays it.

    replay_command: the command that runs the trace again. It stays on one line so that it can be copied. Empty if there
    is none.
    """
    width = max(width, MIN_WIDTH)
    lines = [*_wrapped("   ".join(headline_parts(trace)), width, "", " " * 8)]
    if trace.summary:
        lines += _wrapped(printable(names.sentence(trace.summary)), width, "  ", "  ")
    lines += execution_lines(trace, width, {} if printed is None else printed)
    if trace.outage:
        lines += outage_lines(trace.outage, width, "in short", names)
    lines += _reason_lines(trace, width, names)
    if scope_text(trace):
        lines += _wrapped(scope_text(trace), width, f"  {'scope':<{HEADING_WIDTH}}", " " * (HEADING_WIDTH + 2))
    if replay_command:
        lines.append(f"  {'replay':<{HEADING_WIDTH}}{printable(replay_command)}")
    return "\n".join(line.rstrip() for line in lines) + "\n"


def repetition_text(trace: Trace, first: Trace) -> str:
    """The lines for a trace whose flaw another one shows."""
    same = printable(with_object(first.property_name, first.object_name))
    return f"{title(trace)}\n  {'steps':<{HEADING_WIDTH}}This is the same flaw as for {same}."


def execution_lines(trace: Trace, width: int, printed: Printed) -> list[str]:
    """The first state, every step with its changes, the last state, and what follows. Equal ones are printed once."""
    columns = _measure(trace, max(width, MIN_WIDTH))
    lines = (*_step_lines(trace, columns), *_ending_lines(trace, columns))
    if trace.steps and lines in printed:
        return _wrapped(f"the same as for {printed[lines]}", columns.width, f"  {'steps':<{HEADING_WIDTH}}", " " * 12)
    printed[lines] = printable(with_object(trace.property_name, trace.object_name))
    return [*lines]


def _measure(trace: Trace, width: int) -> Columns:
    number_width = len(str(len(trace.steps)))
    times = [len(time_text(step.at_seconds)) for step in trace.steps]
    step_at = 2 + number_width + len(GAP) + (max(times) + 3 if any(times) else 0)
    steps = [len(step_text(step)) for step in trace.steps]
    # A very long step must not move the changes of all others to the right edge.
    step_limit = width * 2 // 5
    step_width = max([len("initial"), *(length for length in steps if length <= step_limit)])
    changes = [change_cells(change) for step in trace.steps for change in step.changes]
    objects = [len(cells.object_name) for cells in changes if cells.path and len(cells.object_name) <= width // 6]
    columns = Columns(
        width=width,
        number_width=number_width,
        step_at=step_at,
        step_width=step_width if width >= BESIDE_WIDTH else 0,
        object_width=max(objects, default=0),
        target_width=0,
    )
    targets = [len(columns.target(cells)) for cells in changes if cells.value]
    limit = (width - columns.change_at) * 3 // 4
    return evolve(columns, target_width=max((length for length in targets if length <= limit), default=0))


def _step_lines(trace: Trace, columns: Columns) -> Iterator[str]:
    start = f"  {0:>{columns.number_width}}"
    parts = [*map(printable, trace.initial)]
    initial = _state_cells(parts if trace.is_whole else [", ".join(parts)], columns)
    yield from _line(start, "initial", initial, mark_of_step(trace, 0), columns)
    repeated = loop_steps(trace)
    for number, step in enumerate(trace.steps, start=1):
        edge = " "
        if number in repeated:
            edge = "+" if number in (repeated[0], repeated[-1]) else "|"
        start = f"{edge} {number:>{columns.number_width}}{GAP}{time_text(step.at_seconds)}"
        cells = [change_cells(change) for change in step.changes]
        yield from _line(start, step_text(step), cells, mark_of_step(trace, number), columns)
    if final := final_parts(trace):
        yield from _line(" ", "end", _state_cells(final, columns), "", columns)


def _state_cells(parts: Sequence[str], columns: Columns) -> list[ChangeCells]:
    """The parts of a state, as many on each line as fit. A part with several values has a line of its own."""
    lines: list[list[str]] = []
    for part in filter(None, parts):
        is_simple = lines and ", " not in lines[-1][0] and ", " not in part
        if is_simple and len(", ".join([*lines[-1], part])) <= columns.width - columns.change_at:
            lines[-1].append(part)
        else:
            lines.append([part])
    return [ChangeCells(", ".join(line), "", "") for line in lines]


def _line(start: str, text: str, changes: list[ChangeCells], marked: str, columns: Columns) -> Iterator[str]:
    """Write one step: its text, with its changes beside or below it."""
    bar = start[0] if start[0] == "|" else " "
    details = [*_change_lines(changes, marked, columns)]
    head = f"{start:<{columns.step_at}}"
    if columns.step_width and len(text) <= columns.step_width and details:
        yield f"{head}{text:<{columns.change_at - columns.step_at}}{details.pop(0)}"
    else:
        yield from _wrapped(head + text, columns.width, "", " " * (columns.step_at + 4))
    for detail in details:
        yield f"{bar}{' ' * (columns.change_at - 1)}{detail}"


def _change_lines(changes: list[ChangeCells], marked: str, columns: Columns) -> Iterator[str]:
    """The changes of one step, without indentation; the mark is at the end of the first one."""
    room = columns.width - columns.change_at
    if not changes and marked:
        yield marked
    for place, cells in enumerate(changes):
        target = columns.target(cells)
        tail = marked if place == 0 else ""
        value = "   ".join(filter(None, [cells.value, tail]))
        line = f"{target:<{columns.target_width}}   {value}" if value else target
        if len(line) <= room:
            yield line
            continue
        yield from _wrapped(target, room, "", "    ")
        yield from _wrapped(cells.value, room, "    ", "    ")
        if tail:
            yield f"    {tail}"


def _ending_lines(trace: Trace, columns: Columns) -> Iterator[str]:
    indent = " " * columns.step_at
    if ending(trace):
        yield from _wrapped(ending(trace), columns.width, indent, indent + "    ")
    for starved in trace.starved:
        yield from _wrapped(starved_text(starved), columns.width, indent, indent + "    ")


def _reason_lines(trace: Trace, width: int, names: ShortNames) -> Iterator[str]:
    later = " " * (HEADING_WIDTH + 2)
    for heading, lines in (*reasons(trace), *code_rows(trace)):
        first = f"  {heading:<{HEADING_WIDTH}}"
        for line in map(names.sentence, lines):
            yield from _wrapped(line, width, first, later + ("  " if line.startswith(" ") else ""))
            first = later


def _wrapped(text: str, width: int, first: str, later: str) -> list[str]:
    if len(first) + len(text) <= width:
        return [first + text] if text else []
    return wrap(text, width, initial_indent=first, subsequent_indent=later, break_on_hyphens=False)
