"""Builds a system in which some actions run last, and records which functions read their reports."""

from collections.abc import Collection, Iterable, Mapping
from functools import cached_property
from typing import Any

import attrs
from attrs import field

from clusterproof.checker.search.shared.memo import Memo
from clusterproof.claims import Property, StepInfo
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance

Fields = Mapping[Action[Any], frozenset[str]]
"""Some of the declared written fields of each action."""


class CannotPostpone(Exception):
    """Other functions depend on these fields of postponed actions, so they have to be written at once.

    The message is the reason for `--stats`, in which "it" is the field.
    """

    def __init__(self, fields: Fields, why: str) -> None:
        super().__init__(why)
        self.fields = fields


@define(eq=False, slots=False)
class ReducedSystem:
    """A system in which some actions are postponed, and the reads of their reports that its search observes."""

    compiled: Compiled
    """The original system."""
    at_once: Fields
    """The postponed actions, each with the fields that it still writes at once."""
    last: Collection[Action[Any]] = ()
    """Further actions that the system allows to run last."""
    reduced: Compiled = field(init=False)
    """The system in which all of these run last."""
    writes: Mapping[Instance, frozenset[int]] = field(init=False)
    """The slots that each postponed instance writes last, without serial numbers."""
    early: Mapping[Instance, frozenset[int]] = field(init=False)
    """The slots that an instance writes at once, if there are any."""
    sources: dict[Instance, set[int]] = field(init=False, factory=dict)
    """The reports that each postponed instance reads."""
    exact: dict[Property[Any], set[int]] = field(init=False, factory=dict)
    """The reports whose values each property reads."""
    at_rest: dict[Property[Any], set[int]] = field(init=False, factory=dict)
    """The reports that each property reads in steps of the clock."""
    compared: dict[Property[Any], set[int]] = field(init=False, factory=dict)
    """The reports that each property only compares before and after a step."""
    serial_readers: set[Property[Any]] = field(init=False, factory=set)
    """The properties that read serial numbers of postponed actions."""
    free_id_reads: set[int] = field(init=False, factory=set)
    """The reports that other actions read only to find a free id."""
    shared_writes: dict[Action[Any] | None, set[int]] = field(init=False, factory=dict)
    """The reports that each ordinary action writes too."""
    written: frozenset[int] = field(init=False)
    """The reports: all slots in `writes`."""
    _original: dict[Instance, Instance] = field(init=False)
    """The instance behind each part in `reduced`."""
    _clock: StepInfo | None = field(init=False)

    def __attrs_post_init__(self) -> None:
        compiled, serials = self.compiled, frozenset(self.slots_of("serial"))
        postponed = [each for each in compiled.instances if each.action in self.at_once]
        early = {
            each: self._slots_of_fields(each, self.at_once[each.action]) - serials for each in postponed if each.action
        }
        self.early = {each: slots for each, slots in early.items() if slots}
        self.writes = {each: (compiled.writable(each) or frozenset()) - serials - early[each] for each in postponed}
        self.written = frozenset().union(*self.writes.values())
        both = self.written & frozenset().union(*self.early.values())
        if both:
            raise CannotPostpone(self._owners(both), "another action writes it at once")
        self._original = {}
        acting = [part for each in compiled.instances for part in self._parts(each)]
        self.reduced = compiled.with_instances(acting)
        self.reduced.observe = self._observe
        clock = compiled.clock.info  # an action may have the same name
        self._clock = None if any(each.info == clock for each in compiled.instances) else clock

    def _parts(self, instance: Instance) -> list[Instance]:
        """The instances that replace one: itself; or one that runs last, and one for its immediate writes."""
        if instance not in self.writes and instance.action not in self.last:
            return [instance]
        parts = [attrs.evolve(instance, last=True, queued=instance in self.writes)]
        if instance in self.early:
            parts.append(attrs.evolve(instance, only=self.early[instance]))
        self._original |= dict.fromkeys(parts, instance)
        return parts

    @property
    def actions(self) -> Collection[Action[Any]]:
        """The postponed actions."""
        return self.at_once.keys()

    def _slots_of_fields(self, instance: Instance, names: Collection[str]) -> frozenset[int]:
        """The slots of some of the fields that an instance declares to write."""
        return frozenset().union(*(slots for name, slots in fields_of(self.compiled, instance) if name in names))

    def _owners(self, slots: Collection[int]) -> Fields:
        """The postponed actions that write some of these slots, with the fields that contain them."""
        found: dict[Action[Any], frozenset[str]] = {}
        for each in self.writes:
            names = frozenset(name for name, own in fields_of(self.compiled, each) if not own.isdisjoint(slots))
            if names and each.action is not None:
                found[each.action] = found.get(each.action, frozenset()) | names
        return found

    def sample_reads(self, states: Iterable[str]) -> None:
        """Evaluate every action in some states to observe its reads. Raises CannotPostpone."""
        memo = Memo(self.reduced)
        for row in states:
            for each in self.reduced.instances:
                memo.evaluate(row, each)

    def slots_of(self, role: str) -> list[int]:
        """The slots with a role."""
        return [slot.number for slot in self.compiled.schema.slots if slot.role == role]

    def _observe(self, row: str, by: Instance | PropertyInstance, found: Evaluation | Judgement) -> None:
        """Record the reads of reports in one evaluation. Raises CannotPostpone if an action depends on one."""
        instance = self._original.get(by, by) if isinstance(by, Instance) else by
        if self.compiled.observe is not None:
            self.compiled.observe(row, instance, found)
        is_step_property = isinstance(instance, PropertyInstance) and instance.prop.kind == "step"
        if not is_step_property and (instance not in self.writes or instance in self.early):
            seen = self.serial_writers.keys() & found.reads
            if seen:  # it sees whether there is a number, and in other orders there may be none
                raise CannotPostpone(
                    _everything(self.serial_writers[min(seen)]), f"{_name(instance)} reads its serial number"
                )
        if isinstance(instance, Instance) and isinstance(found, Evaluation):
            self._observe_action(row, instance, found, self.written.intersection(found.reads))
        elif isinstance(instance, PropertyInstance) and isinstance(found, Judgement):
            self._observe_property(instance.prop, found)

    def _observe_property(self, prop: Property[Any], found: Judgement) -> None:
        """Record the reports that a property reads."""
        slots = len(self.compiled.schema.slots)  # a step property reads two rows
        exact, compared = self.exact.setdefault(prop, set()), self.compared.setdefault(prop, set())
        if found.step is not None and found.step == self._clock:
            exact = self.at_rest.setdefault(prop, set())
        exact.update(self.written.intersection(slot % slots for slot in found.reads if slot not in found.unchanged))
        compared.update(self.written.intersection(slot % slots for slot in found.unchanged))
        if not self.serial_writers.keys().isdisjoint(slot % slots for slot in found.reads):
            self.serial_readers.add(prop)

    def sees_divided_steps(self, prop: Property[Any]) -> bool:
        """Whether a step property may see more of a divided action than its immediate writes."""
        return prop in self.serial_readers or bool(self.compared.get(prop))

    @cached_property
    def serial_writers(self) -> dict[int, Action[Any]]:
        """For each serial number that postponed actions may write, one of these actions."""
        serials, writable = frozenset(self.slots_of("serial")), self.compiled.writable
        return {slot: i.action for i in self.writes if i.action for slot in serials & (writable(i) or frozenset())}

    @cached_property
    def recomputed(self) -> dict[Instance, frozenset[int]]:
        """The slots that each postponed instance recomputes last."""
        recomputed = self.compiled.evaluator.declared_writes.recomputed
        return {each: own & recomputed(each.action, each.arguments) for each, own in self.writes.items()}

    @cached_property
    def with_history(self) -> frozenset[Action[Any]]:
        """The actions that also write a field that they do not recompute, such as a record of earlier values.

        Such a field may depend on the order. A Latch that is True from the beginning does not. Ids from pools do,
        because the free ids depend on earlier steps.
        """
        schema, starts = self.compiled.schema, self.compiled.initial_rows()
        always = {
            s for s in schema.latches if schema.presence_slots[s] < 0 and all(schema.value_at(row, s) for row in starts)
        }
        pools = {path for path, _, _ in self.compiled.evaluator.recorder.pools}
        named = {child.slot for shape in schema.root.walk() if shape.path in pools for child in shape.children.values()}
        with_history = {i.action for i, own in self.writes.items() if own - self.recomputed[i] - always or own & named}
        return frozenset(action for action in with_history if action is not None)

    def observed(self, prop: Property[Any]) -> set[int]:
        """The reports that are visible to a property.

        Comparing a report before and after a step counts only if an ordinary action writes it too, because other steps
        leave it unchanged.
        """
        shared_writes = set[int]().union(*self.shared_writes.values())
        return self.exact.get(prop, set()) | (self.compared.get(prop, set()) & shared_writes)

    def clears_serial(self, found: Evaluation) -> bool:
        """Whether an action writes None in place of a serial number."""
        decode = self.compiled.schema.decode
        writes = [write for outcome in found.outcomes for write in outcome.writes if write[0] in self.serial_writers]
        return any(decode[slot][ord(value)] is None for slot, value in writes)

    def _observe_postponed(self, instance: Instance, found: Evaluation) -> None:
        """Record the reads of a postponed action. It must not depend on the fields that it recomputes."""
        inputs, early = self.written & found.inputs, self.early.get(instance, frozenset())
        self.sources.setdefault(instance, set()).update(inputs)
        if instance.action and self.clears_serial(found):  # a step property may see it
            raise CannotPostpone(_everything(instance.action), "it takes a serial number back")
        if own := inputs & self.recomputed[instance]:
            raise CannotPostpone(self._owners(own), "the action reads it; assign it and call require_change() instead")
        if not early.isdisjoint(found.guard.dependent):  # whether these are written depends on the comparison
            inputs |= self.written & found.guard.slots
        if early and inputs:
            raise CannotPostpone(self._owners(inputs), f"what {_name(instance)} writes at once may depend on it")

    def _observe_action(self, row: str, instance: Instance, found: Evaluation, read: frozenset[int]) -> None:
        """Record the reads and writes of an action. `read` has the reports that it has read."""
        if instance in self.writes:
            self._observe_postponed(instance, found)
            return
        noticed = set(read - found.soft_reads)
        for outcome in found.outcomes:
            if reports := self.written.intersection(slot for slot, _ in outcome.writes):
                self.shared_writes.setdefault(instance.action, set()).update(reports)
            surely = {slot for slot, value in outcome.writes if slot in found.reads and row[slot] != value}
            if surely <= self.written:  # whether this is a step depends on what postponed actions wrote
                noticed.update(slot for slot, _ in outcome.writes if slot in self.written)
        if noticed:
            raise CannotPostpone(self._owners(noticed), f"{_name(instance)} depends on it")
        self.free_id_reads |= read


def fields_of(compiled: Compiled, instance: Instance) -> Iterable[tuple[str, frozenset[int]]]:
    """The fields that an instance declares to write, each with its slots."""
    slots = compiled.evaluator.declared_writes.fields(instance.action, instance.arguments)
    return zip(instance.action.writes or (), slots or (), strict=True) if instance.action else ()


def _name(instance: Instance | PropertyInstance) -> str:
    """The name of an action or a property, without arguments."""
    return str(instance.action) if isinstance(instance, Instance) else instance.prop.name


def _everything(action: Action[Any]) -> Fields:
    """All fields of an action."""
    return {action: frozenset(action.writes or ())}
