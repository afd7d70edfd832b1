"""Finds the repairs among the possible steps, so that a fault lasts until the user ends it.

A repair is a step for which the specification sets no time limit, which was not possible before a fault, and which
gives a field the value back that the fault has taken from it. So a specification need not name its repairs.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from attrs import Factory

from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.data_classes import frozen
from clusterproof.runtime.instances import Step
from clusterproof.runtime.schema import differing_slots
from clusterproof.runtime.slot_roles import Slot


class _Before(NamedTuple):
    """How things were before a fault changed a slot."""

    character: str
    possible: frozenset[StepName]


@frozen(kw_only=True)
class Damage:
    """What is left of the faults of an execution in one of its states."""

    row: str
    possible: frozenset[StepName]
    """The steps that are possible in this state."""
    repairs: frozenset[StepName] = frozenset()
    """The repairs among them."""
    _struck: Mapping[int, _Before] = Factory(dict)
    """The slots that a fault was the last to change."""

    def after(self, taken: Step, offered: Sequence[Step], slots: Sequence[Slot]) -> Damage:
        """The damage after one more step. offered: the steps that are possible then."""
        struck = {slot: before for slot, before in self._struck.items() if taken.row[slot] == self.row[slot]}
        if taken.instance.fault:
            changed = (slot for slot in differing_slots(self.row, taken.row) if slots[slot].role != "deadline")
            struck |= {slot: _Before(self.row[slot], self.possible) for slot in changed}
        waiting = self.repairs - {name_of(taken)}  # a second fault may have changed the field of the first one
        repairs = (each for each in offered if name_of(each) in waiting or _undoes(each, struck))
        possible = frozenset(map(name_of, offered))
        return Damage(row=taken.row, possible=possible, repairs=frozenset(map(name_of, repairs)), struck=struck)


def _undoes(step: Step, struck: Mapping[int, _Before]) -> bool:
    instance = step.instance
    if instance.action is None or instance.fault or instance.urgent or instance.deadline_slot >= 0:
        return False
    return any(step.row[slot] == was.character and name_of(step) not in was.possible for slot, was in struck.items())


def name_of(step: Step) -> StepName:
    """The name of a step, which is the same in every state."""
    return step.instance, step.label
