"""A plan as plain data, from which another machine finds the same slices. It contains no states."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Self

from clusterproof.checker.slicing.footprints import Footprints, Limits
from clusterproof.checker.slicing.plan import Plan, Task
from clusterproof.checker.slicing.slicer import Slicer
from clusterproof.compiled import Compiled
from clusterproof.data_classes import frozen
from clusterproof.instances import PropertyInstance
from clusterproof.system import System


@frozen(kw_only=True)
class PortablePlan:
    """Some tasks of a plan, and what the search of the whole system has found out for them.

    build: makes the system again. outline: what that system must look like. tasks: for each the names of its
    properties, and whether it is named. pools: see Recorder. The other fields are those of Footprints.
    """

    build: Callable[[], System[Any]]
    outline: object
    tasks: Sequence[tuple[Sequence[object], bool]]
    reads: list[set[int]]
    soft_reads: list[set[int]]
    changes: list[set[int]]
    vetted: frozenset[Any] | None
    pools: set[tuple[str, Any, tuple[Any, ...]]]

    @classmethod
    def of(cls, plan: Plan, tasks: Sequence[Task], build: Callable[[], System[Any]]) -> Self:
        """These tasks of a plan."""
        known = plan.slicer.footprints
        return cls(
            build=build,
            outline=_outline(known.whole),
            tasks=[([*map(_name, task.abouts)], task.named) for task in tasks],
            reads=known.reads,
            soft_reads=known.soft_reads,
            changes=known.changes,
            vetted=known.vetted,
            pools=known.whole.evaluator.recorder.pools,
        )

    def opened(self, limits: Limits) -> tuple[Plan, list[Task]]:
        """The plan and the tasks. Raises ValueError if the system is not the same, or its properties are ambiguous."""
        whole = Compiled(self.build())
        abouts = [about for judged in whole.system.properties for about in whole.property_instances(judged)]
        by_name = {_name(about): about for about in abouts}
        if _outline(whole) != self.outline or len(by_name) < len(abouts):
            raise ValueError("a node cannot build the same system")
        whole.evaluator.recorder.pools |= self.pools
        known = Footprints(whole)
        known.reads, known.soft_reads, known.changes = self.reads, self.soft_reads, self.changes
        known.vetted = self.vetted
        tasks = [Task(tuple(by_name[name] for name in names), named) for names, named in self.tasks]
        return Plan(Slicer(whole, limits, known)), tasks


def _name(about: PropertyInstance) -> object:
    return about.key, about.judged.function.__qualname__


def _outline(whole: Compiled) -> object:
    """What the numbers of slots and instances mean, and how many initial states there are."""
    return [slot.path for slot in whole.schema.slots], [*map(str, whole.instances)], len(whole.initial_rows())
