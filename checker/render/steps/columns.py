"""Chooses the fields that get a column: those that the property read, then those that change."""

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import cached_property

from clusterproof.checker.render.drawing.measure import width_of, wrapped
from clusterproof.checker.render.phrases import change_cells
from clusterproof.checker.results.trace import FieldHistory, Trace
from clusterproof.data_classes import frozen
from clusterproof.runtime.instances import text_of
from clusterproof.wording import counted, limited, listed

SIZE, PADDING = 13, 14
MAX_CELL, MAX_LINES = 370, 4
MAX_LISTED = 12


@frozen(kw_only=True, eq=False)
class Column:
    """The headings of a column, and the lines of its cell in each row."""

    owner: str = ""
    name: str
    cells: Sequence[Sequence[str]]
    is_read: bool = False
    is_bold: bool = False
    is_flag: bool = False
    """Whether its texts are white on red."""
    changed: frozenset[int] = frozenset()
    """The rows in which the value is new."""

    @cached_property
    def width(self) -> float:
        """The room that it needs."""
        texts = (width_of(line, SIZE, is_bold=self.is_bold) for cell in self.cells for line in cell)
        name, owner = width_of(self.name, SIZE, is_bold=True), width_of(self.owner, SIZE - 2)
        return PADDING + max(name, owner - PADDING / 4, *texts)


def columns_of(trace: Trace, rows: Sequence[int], room: float) -> tuple[list[Column], list[tuple[str, str]]]:
    """The columns that fit, and notes on the other fields. rows: the number of the state in each row."""
    if not (trace.is_whole and trace.states):
        return [_changes(trace, rows, room)], []
    fields = [each for each in trace.fields or _stored_fields(trace) if each.is_read or not _is_in_lanes(trace, each)]
    chosen: dict[FieldHistory, Column] = {}
    for field in sorted(fields, key=lambda each: (not each.changes, not each.is_read)):
        if field.changes or field.is_read:
            column = _column(field, rows)
            if column.width <= room:
                chosen[field] = column
                room -= column.width
    fields.sort(key=lambda each: not each.is_read)
    hidden = [each.path for each in fields if each.changes and each not in chosen]
    constant = [f"{each.path} {each.values[0]}" for each in fields if not each.changes and each not in chosen]
    notes = [("not shown", f"{counted(len(hidden), 'more changing field')}: {listed(hidden)}")] if hidden else []
    if constant:
        notes.append(("unchanged", listed(constant, MAX_LISTED)))
    return [chosen[each] for each in fields if each in chosen], notes


def _stored_fields(trace: Trace) -> Iterator[FieldHistory]:
    """The fields of a trace from an earlier release, without the checker's own."""
    for path in dict.fromkeys(path for state in trace.states for path in state):
        if not path.startswith(("budget.", "deadline.")):
            yield FieldHistory(path=path, values=tuple(text_of(state.get(path, "")) for state in trace.states))


def _is_in_lanes(trace: Trace, field: FieldHistory) -> bool:
    """Whether arrows or captions show the field: it is a network, or only its own process changes it."""
    if any(each.field == field.path for each in trace.messages):
        return True
    own = {n for n, step in enumerate(trace.steps) if step.place and field.path.startswith(f"{step.lane}.")}
    return bool(own) and all(n in own or field.values[n] == field.values[n + 1] for n in range(len(trace.steps)))


def _column(field: FieldHistory, rows: Sequence[int]) -> Column:
    owner, _, name = field.path.rpartition(".")
    if name.count("]") > name.count("["):  # the dot is part of an id
        owner, name = "", field.path
    values = [field.values[number] for number in rows]
    changed = frozenset(row for row in range(1, len(rows)) if values[row] != values[row - 1])
    cells = [wrapped(value, MAX_CELL, SIZE, 1 if row else MAX_LINES) for row, value in enumerate(values)]
    for row in changed:
        texts = limited(_new_value(values[row - 1], values[row]), MAX_LINES)
        cells[row] = [line for text in texts for line in wrapped(text, MAX_CELL, SIZE, MAX_LINES)]
    owner, name = ("".join(wrapped(text, MAX_CELL, SIZE, 1)) for text in (owner, name))
    return Column(owner=owner, name=name, cells=cells, is_read=field.is_read, changed=changed)


def _new_value(before: str, after: str) -> list[str]:
    """The value; for a collection that needs several lines, the members that came and went."""
    if len(wrapped(after, MAX_CELL, SIZE, 2)) <= 1 or after[0] not in "({" or before[:1] != after[0]:
        return [after]
    old, new = _members(before), _members(after)
    if after[0] == "(" and old.total() == new.total():  # the positions matter
        return [after]
    return [*(f"+ {each}" for each in (new - old).elements()), *(f"- {each}" for each in (old - new).elements())] or [
        after
    ]


def _members(collection: str) -> Counter[str]:
    members = [""]
    depth = 0
    for letter in collection[1:-1]:
        depth += (letter in "([{") - (letter in ")]}")
        if letter == "," and not depth:
            members.append("")
        else:
            members[-1] += letter
    return Counter(each.strip() for each in members if each)


def _changes(trace: Trace, rows: Sequence[int], room: float) -> Column:
    """One column for a system that describes its states itself, as a cluster or an operator does."""
    cells = []
    for number in rows:
        texts = [str(change_cells(each)) for each in trace.steps[number - 1].changes] if number else trace.initial
        cells.append(
            [line for text in limited(texts, MAX_LINES + 1) for line in wrapped(text, room - PADDING, SIZE, MAX_LINES)]
        )
    return Column(name="changes", cells=cells)
