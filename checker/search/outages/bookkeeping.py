"""Tells what a step does to a cluster from what it only notes for later steps."""

from clusterproof.checker.results.trace import Change
from clusterproof.checker.search.replay.differences import Differences
from clusterproof.processes.states import processes_in
from clusterproof.runtime.schema import differing_slots, patch

Effect = tuple[Change, ...]

MEMORIES = ("work_items", "creates", "kubectl", "zones", "autoscaler_memories", "needed")
"""The fields of `Cluster` that are no part of an object, a machine or a container."""


class Effects:
    """The changes of steps, without the labels and variables of processes and the memories of components."""

    def __init__(self, differences: Differences) -> None:
        self._differences = differences
        compiled = differences.compiled
        self._slots = compiled.schema.slots
        private = {*MEMORIES, *(each.name for each in processes_in(compiled.system.components))}
        fields = (shape for name, shape in compiled.schema.root.children.items() if name in private)
        self._private = {below.slot for shape in fields for below in shape.walk()}

    def between(self, before: str, after: str, *, with_timers: bool = True) -> Effect:
        """The changes between two rows."""
        undone = (
            (slot, before[slot])
            for slot in differing_slots(before, after)
            if slot in self._private or (not with_timers and self._slots[slot].role == "timer")
        )
        return self._differences.between(before, patch(after, tuple(undone)))
