"""A cache of evaluations that several searches of one system share."""

from __future__ import annotations

from typing import Any

from attrs import field

from clusterproof.claims import StepInfo
from clusterproof.data_classes import define
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.radix_trees import Tree, find, insert


@define(eq=False)
class SharedCache:
    """A decision tree for each instance of an action and of a property."""

    classes: dict[object, Any] = field(factory=dict)
    """The classes of ids that seem interchangeable, by the id types that are known not to be."""
    _actions: dict[int, Tree] = field(factory=dict)
    _properties: dict[tuple[Any, ...], Tree] = field(factory=dict)

    def evaluation(self, row: str, instance: Instance) -> Evaluation | None:
        """The cached evaluation of an instance on a row, if any."""
        found: Evaluation | None = find(self._actions.get(instance.number), row)
        return found

    def add_evaluation(self, row: str, instance: Instance, evaluation: Evaluation) -> None:
        """Cache an evaluation. Raises ImpureError if it contradicts an earlier one."""
        root = self._actions.get(instance.number)
        self._actions[instance.number] = insert(root, evaluation.reads, row, evaluation, str(instance))

    def judgement(self, instance: PropertyInstance, rows: str, step: StepInfo | None) -> Judgement | None:
        """The cached judgement of a property on a row, or on the two concatenated rows of a step, if any."""
        found: Judgement | None = find(self._properties.get((instance.prop, instance.arguments, step)), rows)
        return found

    def add_judgement(self, instance: PropertyInstance, rows: str, step: StepInfo | None, judgement: Judgement) -> None:
        """Cache a judgement. Raises ImpureError if it contradicts an earlier one."""
        key = instance.prop, instance.arguments, step
        self._properties[key] = insert(self._properties.get(key), judgement.reads, rows, judgement, instance.prop.name)
