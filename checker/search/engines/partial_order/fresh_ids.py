"""Finds the answers that do not depend on the ids that new objects get in other orders."""

from collections.abc import Sequence
from functools import cached_property
from typing import Any, NewType

from clusterproof.checker.search.engines.partial_order.reduced_system import ReducedSystem
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun
from clusterproof.checker.search.symmetry.id_types import id_types_in
from clusterproof.checker.search.symmetry.renaming import id_types_of
from clusterproof.claims import Property
from clusterproof.data_classes import define
from clusterproof.groups import grouped


@define(eq=False, slots=False)
class FreshIds:
    """The ids of new objects in a search with postponed actions."""

    system: ReducedSystem
    run: EngineRun

    def groups(self) -> list[Sequence[EngineAnswer]]:
        """The answers that other ids cannot change, in groups that can only be kept together."""
        by_property = grouped((answer.instance.prop, answer) for answer in self.run.answers)
        groups: list[Sequence[EngineAnswer]] = []
        for prop, answers in by_property.items():
            if self._keeps_its_objects(prop):
                groups += ([answer] for answer in answers)
            elif self._cover_all_objects(prop, answers):
                groups.append(answers)
        return [answers for answers in groups if self._ignore_free_ids(answers)]

    def _ignore_free_ids(self, answers: Sequence[EngineAnswer]) -> bool:
        """Whether the answers hold for any choice among free ids, which may depend on reports.

        Their searches have shown this if they could merge states by these ids.
        """
        types, pools = self._order_dependent_types, self.system.compiled.evaluator.recorder.pools
        drawn = [(hint, set(ids)) for _, hint, ids in pools if hint in types]
        searches = [*self.run.earlier, self.run]
        if all(answer.instance in self.run.answered_first for answer in answers):
            del searches[1:]
        return types <= self.run.merged.intersection(hint for hint, _ in drawn) and all(
            any(hint is of and ids <= alike for of, alike in run.symmetry_classes)
            for run in searches
            for hint, ids in drawn
        )

    def _keeps_its_objects(self, prop: Property[Any]) -> bool:
        """Whether the objects of a property never take each other's places: neither in a pool nor in a merged state."""
        pooled = [hint for _, hint, _ in self.system.compiled.evaluator.recorder.pools]
        merged = (hint for run in (*self.run.earlier, self.run) for hint, _ in run.symmetry_classes)
        exchanged = frozenset[Any]().union(*(id_types_in(hint) for hint in (*pooled, *merged)))
        are_ids = all(isinstance(hint, NewType) for hint in (*pooled, *prop.parameters.values()))
        return are_ids and exchanged.isdisjoint(id_types_of(prop))

    def _cover_all_objects(self, prop: Property[Any], answers: Sequence[EngineAnswer]) -> bool:
        """Whether all objects of a property have an answer."""
        return len(answers) == len(self.system.compiled.property_instances(prop))

    @cached_property
    def _order_dependent_types(self) -> set[Any]:
        """The id types whose next free id may depend on a report."""
        referred: dict[int, set[Any]] = {}
        for shape in self.system.compiled.schema.root.walk():
            if shape.kind == "table":
                for slot in (slot for entry in shape.children.values() for slot, _ in entry.references):
                    referred.setdefault(slot, set()).add(shape.key_type)
        return {hint for slot in self.system.free_id_reads for hint in referred.get(slot, {None})}
