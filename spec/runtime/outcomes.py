"""Turns the writes of one run of an action into an outcome, and refuses values that a row cannot hold."""

from typing import Any

from attrs import evolve, field

from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError
from clusterproof.runtime.branches import Chosen
from clusterproof.runtime.recorder import Reader, Recorder
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.serial_numbers import SerialNumber
from clusterproof.runtime.slot_roles import Slot
from clusterproof.runtime.source_lines import at
from clusterproof.values import HeldSerial, Timer, WatchedTimer, is_fresh, unwatched

_SERIALS = ("serial", "held serial")


@frozen
class ActionOutcome:
    """One outcome of an action."""

    label: str
    """The choices and the result, as traces show them."""
    writes: tuple[tuple[int, str], ...]
    """The (slot, character) of each assignment, ordered by slot."""
    fresh_slots: tuple[int, ...] = ()
    """The slots that were assigned `fresh`, and so get the next serial number."""
    marks: tuple[str, ...] = ()
    """The situations that `cover` recorded."""
    result: Any = None
    """The return value of the action."""
    choices: tuple[Chosen, ...] = field(default=(), eq=False)
    """The choices that lead to it, by which `ByIndices` runs it again."""
    started: tuple[int, ...] = field(default=(), eq=False)
    """The slots that get a running timer other than their own, even if it has as much time left."""

    def within(self, slots: frozenset[int] | None) -> ActionOutcome:
        """A copy that writes only these slots; None stands for all slots.

        The copy has no marks, because a partial step may see a state that the whole action never leaves behind.
        """
        if slots is None:
            return self
        writes = tuple(each for each in self.writes if each[0] in slots)
        return evolve(
            self, writes=writes, fresh_slots=tuple(slot for slot in self.fresh_slots if slot in slots), marks=()
        )


def outcome_of(schema: Schema, recorder: Recorder, result: Any) -> ActionOutcome:
    """The outcome of the run that has just ended. Raises SpecError for a value that its slot cannot hold."""
    writes: list[tuple[int, str]] = []
    fresh_slots: list[int] = []
    started: list[int] = []
    for number in sorted(recorder.writes):
        try:
            value = stored_value(schema, recorder, number)
            if is_fresh(value):
                fresh_slots.append(number)
            else:
                writes.append((number, schema.encode(number, value)))
                if type(value) is Timer and value.seconds and not _runs_on(schema, recorder, number):
                    started.append(number)
        except SpecError as error:
            raise SpecError(f"{error}{at(recorder.lines.get(number, '') if recorder.tracks_lines else '')}") from None
    label, marks = ", ".join(recorder.labels), tuple(recorder.marks)
    return ActionOutcome(
        label, tuple(writes), tuple(fresh_slots), marks, result, tuple(recorder.chosen), tuple(started)
    )


def stored_value(schema: Schema, recorder: Recorder, number: int) -> Any:
    """The value that a run has assigned to a slot, as a row holds it. Raises SpecError if the slot cannot hold it."""
    slot, value = schema.slots[number], unwatched(recorder.writes[number])
    if slot.role == "timer" and not (value is None or isinstance(value, Timer)):
        message = f"{recorder.who} assigns {value!r} to {slot.path}, a Timer.\n"
        raise SpecError(message + "  write e.g. Timer(5), or Timer() to stop it")
    if slot.role in _SERIALS:
        _refuse_plain_number(slot, value, recorder)
    elif isinstance(value, SerialNumber) or is_fresh(value):
        what = "fresh" if is_fresh(value) else "a serial number"
        message = f"{recorder.who} assigns {what} to {slot.path}, which is not a serial number.\n"
        raise SpecError(message + "  annotate the field Serial (or HeldSerial, for a number that is remembered)")
    if type(value) is SerialNumber:
        return int.__int__(value) - value.shift  # int() is refused
    if slot.role != "timer" or value is None:
        return value
    if value.seconds == 1 and not _runs_on(schema, recorder, number):
        schema.one_second_timers.add(number)
    return schema.timed(recorder.writes[number]) if recorder.timed else schema.untimed(value)


def _runs_on(schema: Schema, recorder: Recorder, number: int) -> bool:
    """Whether a run has assigned a user's timer to its own slot, as a process does with a variable that it keeps."""
    timer = recorder.writes[number]
    return type(timer) is WatchedTimer and any(timer is each for each in schema.visible[number])


def with_unique_labels(outcomes: list[ActionOutcome]) -> tuple[ActionOutcome, ...]:
    """Append "#2", "#3"... to the labels that different outcomes share, because a trace records only labels."""
    if len(outcomes) < 2:
        return tuple(outcomes)
    effects: dict[str, dict[object, int]] = {}
    found = []
    for outcome in outcomes:
        alike = effects.setdefault(outcome.label, {})
        number = alike.setdefault((outcome.writes, outcome.fresh_slots), len(alike) + 1)
        found.append(outcome if number == 1 else evolve(outcome, label=f"{outcome.label} #{number}"))
    return tuple(found)


def refuse_writes_to_deleted(schema: Schema, reader: Reader) -> None:
    """Raise SpecError for a write to a missing object, which has one encoding so that equal states are equal rows."""
    writes, slots = reader.recorder.writes, schema.slots
    for slot, value in writes.items():
        entry = schema.presence_slots[slot]
        if entry < 0 or value is None or (value is False and slots[slot].role == "presence"):
            continue
        if not (writes[entry] if entry in writes else reader.read(entry, slots[entry].path)):
            message = f"{reader.recorder.who} assigns {slots[slot].path}, of an object that does not exist.\n"
            raise SpecError(message + f"  create {slots[entry].path} first, and keep no view between steps")


def refuse_open_latches(schema: Schema, recorder: Recorder) -> None:
    """Raise SpecError if a Latch gets another value than True, unless its object is created or deleted."""
    writes = recorder.writes
    for slot in schema.latches.intersection(writes):
        if writes[slot] is not True and schema.presence_slots[slot] not in writes:
            message = f"{recorder.who} sets {schema.slots[slot].path}, a Latch, to {writes[slot]!r}.\n"
            raise SpecError(message + "  only set it to True, or declare the field as bool")


def _refuse_plain_number(slot: Slot, value: object, recorder: Recorder) -> None:
    """Raise SpecError for a plain number, because serial numbers are stored as ranks. A new object's 0 is allowed."""
    if type(value) is int and recorder.tracks_lines and (value or slot.hint == HeldSerial):
        message = f"{recorder.who} assigns {value} to {slot.path}, but only the order of serial numbers is known.\n"
        raise SpecError(message + "  assign fresh, another serial number, or None for a HeldSerial")
