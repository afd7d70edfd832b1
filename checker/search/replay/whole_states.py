"""The states of a system without a narration of its own, as its traces show them: every field, and serials by name."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import count
from typing import Any

from clusterproof.checker.results.trace import FieldHistory
from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.processes.variables import SHOWN_IF_SET
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import text_of
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.shapes import Shape
from clusterproof.runtime.single_steps import steps_labelled
from clusterproof.values import Timer

Serials = Mapping[int, str]
"""The name of the serial number in each slot of a row that has one."""


def serial_names(compiled: Compiled, steps: Sequence[StepName], rows: Sequence[str]) -> list[Serials]:
    """For each row of an execution, its serial numbers as v1, v2... in the order of their issue.

    A row has only ranks, which change although nobody assigns them. So a name follows its number through the steps.
    The plain 0 of a new object is v0, because it is older than all others.
    """
    if compiled.system.narration.summarizes or not compiled.schema.serial_slots:
        return [{} for _ in rows]
    issue, ranks = count(1), _ranks(compiled.schema, rows[0])
    first = {rank: next(issue) for rank in sorted({*ranks.values()})}
    numbers = [{slot: first[rank] for slot, rank in ranks.items()}]
    for (instance, label), before, after in zip(steps, rows, rows[1:], strict=False):
        taken = (step.raw for step in steps_labelled(compiled, before, instance, label) if step.row == after)
        old, new = _ranks(compiled.schema, before), _ranks(compiled.schema, next(taken, after))
        known = {0: 0} | {rank: numbers[-1][slot] for slot, rank in old.items()}
        known |= {rank: next(issue) for rank in sorted({*new.values()} - {*known})}
        zeros = {slot: 0 for slot, rank in new.items() if rank == 0 and compiled.schema.slots[slot].role == "serial"}
        kept = {slot: numbers[-1][slot] for slot, rank in new.items() if old.get(slot) == rank}
        numbers.append({slot: known[rank] for slot, rank in new.items()} | zeros | kept)
    return [{slot: f"v{number}" for slot, number in each.items()} for each in numbers]


def _ranks(schema: Schema, row: str) -> dict[int, int]:
    """The serial numbers of a row, without those of absent objects."""
    owners = {slot: schema.presence_slots[slot] for slot in sorted(schema.serial_slots)}
    present = (slot for slot, owner in owners.items() if owner < 0 or schema.value_at(row, owner))
    return {slot: rank for slot in present if (rank := schema.value_at(row, slot)) is not None}


def state_parts(compiled: Compiled, row: str, serials: Serials) -> tuple[str, ...]:
    """A state as one text for each field. Each object of a Map or a Table has a text of its own."""
    return tuple(_parts(compiled, compiled.schema.root, row, serials))


def field_histories(
    compiled: Compiled, rows: Sequence[str], serials: Sequence[Serials], reads: frozenset[int]
) -> tuple[FieldHistory, ...]:
    """Each scalar and each set, with its value in each row. reads: the slots that the property has read."""
    states = [dict(_fields(compiled, compiled.schema.root, *each)) for each in zip(rows, serials, strict=True)]
    histories = []
    for shape in compiled.schema.root.walk():
        values = tuple(state.get(shape.path, "") for state in states)
        if any(values):
            slots = (shape.slot, *(each.slot for each in shape.children.values()))
            histories.append(FieldHistory(path=shape.path, values=values, is_read=not reads.isdisjoint(slots)))
    return tuple(histories)


def _fields(compiled: Compiled, shape: Shape, row: str, serials: Serials) -> Iterator[tuple[str, str]]:
    """The path and the value of each field. The value of a Table is the set of its ids."""
    if shape.kind in ("scalar", "set"):
        yield shape.path, part_text(compiled, shape, row, serials)
        return
    children = shape.children if shape.kind == "object" else _entries(compiled.schema, shape, row)
    if shape.kind == "table":
        yield shape.path, f"{{{', '.join(children)}}}"
    for child in children.values():
        yield from _fields(compiled, child, row, serials)


def _parts(compiled: Compiled, record: Shape, row: str, serials: Serials) -> Iterator[str]:
    for name, shape in record.children.items():
        if name in getattr(record.cls, SHOWN_IF_SET, ()) and compiled.schema.value_at(row, shape.slot) is None:
            continue
        entries = _entries(compiled.schema, shape, row) if shape.kind in ("map", "table") else {}
        if record is compiled.schema.root and any(entry.kind != "scalar" for entry in entries.values()):
            yield from (f"{name}/{key} {part_text(compiled, entry, row, serials)}" for key, entry in entries.items())
        else:
            yield f"{name} {part_text(compiled, shape, row, serials)}"


def _entries(schema: Schema, shape: Shape, row: str) -> dict[str, Shape]:
    """The entries or members that a collection has in a row."""
    children = shape.children.items()
    return {text_of(key): each for key, each in children if shape.kind == "map" or schema.value_at(row, each.slot)}


def part_text(compiled: Compiled, shape: Shape, row: str, serials: Serials) -> str:
    """A part of a state, such as `(owner ann, pages 3)` for a record, or `{a: 1, b: 0}` for a Map."""
    if shape.kind == "scalar":
        return serials.get(shape.slot) or value_text(compiled, compiled.schema.value_at(row, shape.slot))
    if shape.kind == "object":
        return f"({', '.join(_parts(compiled, shape, row, serials))})"
    entries = _entries(compiled.schema, shape, row)
    texts = (f"{key}: {part_text(compiled, entry, row, serials)}" for key, entry in entries.items())
    return f"{{{', '.join(entries if shape.kind == 'set' else texts)}}}"


def value_text(compiled: Compiled, value: Any) -> str:
    """The value of a field."""
    if isinstance(value, Timer) and value.seconds and not compiled.evaluator.timed:
        return "armed"
    if value is None:
        return "None"
    if isinstance(value, frozenset):
        return f"{{{', '.join(map(text_of, value))}}}"
    return text_of(value) or '""'
