"""The known results of functions, shared by all slices of a system.

An evaluation differs between slices in only two things: writes to slots outside the slice are dropped, and reading such
a slot ends the evaluation. So a function is called once for each way of reading, for all slices together. Evaluations
that took an id from a pool are excluded, because the choice of a free id depends on the slice.
"""

from __future__ import annotations

from typing import Any

from attrs import evolve, field

from clusterproof.claims import StepInfo
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define
from clusterproof.evaluation import Evaluation, Judgement, Outcome
from clusterproof.instances import Instance, PropertyInstance
from clusterproof.radix_trees import Tree, find, insert
from clusterproof.recall import Renamed
from clusterproof.recorder import CutRead
from clusterproof.values import fresh, is_fresh


@define(eq=False)
class Recall:
    """A decision tree for each instance, with the evaluations of the slice that made them first.

    renamed, classes: see the interface.
    """

    renamed: dict[object, Renamed] = field(factory=dict)
    classes: dict[object, Any] = field(factory=dict)

    _actions: dict[int, Tree] = field(factory=dict)
    _properties: dict[tuple[Any, ...], Tree] = field(factory=dict)
    _cut: dict[int, frozenset[int]] = field(factory=dict)  # for each evaluation: the slots whose writes it dropped

    def evaluation(self, part: Compiled, row: str, instance: Instance) -> Evaluation | None:
        """What an instance does on a row of a slice, if known. Raises CutRead."""
        found = _walk(self._actions.get(instance.number), row, part.cut, len(row))
        return None if found is None else _as_in(part, found, self._cut[id(found)])

    def keep(self, part: Compiled, row: str, instance: Instance, evaluation: Evaluation) -> None:
        """Keep an evaluation that was made in a slice. Raises ImpureError."""
        root = self._actions.get(instance.number)
        self._actions[instance.number] = insert(root, evaluation.reads, row, evaluation, str(instance))
        self._cut[id(evaluation)] = part.cut

    def judgement(
        self, part: Compiled, about: PropertyInstance, row: str, after: str | None, step: StepInfo | None
    ) -> Judgement | None:
        """What a property says about a row or a step, if known. Raises CutRead."""
        root = self._properties.get((about.judged, about.arguments, step))
        found: Judgement | None = _walk(root, row + (after or ""), part.cut, len(row))
        return found

    def keep_judgement(
        self, about: PropertyInstance, row: str, after: str | None, step: StepInfo | None, judgement: Judgement
    ) -> None:
        """Keep a judgement. Raises ImpureError."""
        key = about.judged, about.arguments, step
        both = row + (after or "")
        self._properties[key] = insert(self._properties.get(key), judgement.reads, both, judgement, about.judged.name)


def _walk(tree: Tree, row: str, cut: frozenset[int], slots: int) -> Any:
    """The result at the end of the path for a row, or for two rows with this many slots; None if unknown."""
    found = find(tree, row)
    if cut and found is not None:
        for slot in found.reads:
            if slot % slots in cut:
                raise CutRead(slot % slots)
    return found


def _as_in(part: Compiled, evaluation: Evaluation, cut: frozenset[int]) -> Evaluation:
    """An evaluation from another slice, adapted to this one."""
    if cut == part.cut or not any(each.writes or each.dropped or each.issues for each in evaluation.outcomes):
        return evaluation
    return evolve(evaluation, outcomes=tuple(_outcome_in(part, outcome) for outcome in evaluation.outcomes))


def _outcome_in(part: Compiled, outcome: Outcome) -> Outcome:
    schema, cut = part.schema, part.cut
    values = [(slot, schema.decode[slot][ord(character)]) for slot, character in outcome.writes if slot in cut]
    there = [(slot, value) for slot, value in outcome.dropped if slot not in cut]
    writes = [each for each in outcome.writes if each[0] not in cut]
    writes += [(slot, schema.encode(slot, value)) for slot, value in there if not is_fresh(value)]
    issued = [(slot, fresh) for slot in outcome.issues if slot in cut]
    dropped = [each for each in outcome.dropped if each[0] in cut] + values + issued
    issues = [slot for slot in outcome.issues if slot not in cut] + [s for s, value in there if is_fresh(value)]
    return evolve(
        outcome,
        writes=tuple(sorted(writes)),
        issues=tuple(sorted(issues)),
        dropped=tuple(sorted(dropped, key=_slot)),
    )


def _slot(dropped: tuple[int, Any]) -> int:
    return dropped[0]
