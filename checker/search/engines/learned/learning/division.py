"""Divides actions that choose among the members of a set into parts that are learned separately: see `action_parts`."""

import random

import attrs
from attrs import field

from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.symmetry.declared import sampled_rows
from clusterproof.data_classes import frozen
from clusterproof.errors import ImpureError, SpecError, UserCodeError
from clusterproof.runtime.action_parts import ActionPart, IndivisibleError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance

SAMPLED, MIN_IDS = 24, 3
"""The number of states in which the choices of actions are sampled, and the fewest ids that justify a division."""


@frozen
class Division:
    """The parts of the divided instances."""

    whole: dict[Instance, Instance] = field(factory=dict)
    """The instance of each part."""
    _parts: dict[Instance, list[Instance]] = field(factory=dict)

    @classmethod
    def of(cls, compiled: Compiled, options: Options) -> Division:
        """Divide the instances that choose among many members, if the sets of the system are split."""
        divided = cls()
        sets = [*compiled.schema.split.values(), *(shape.members for shape in compiled.schema.root.walk())]
        has_sets = any(len(members) >= MIN_IDS for members in sets)
        timed = any(instance.deadline_slot >= 0 for instance in compiled.instances)
        if has_sets and compiled.evaluator.pushdown and compiled.divisible and not timed:
            for instance, ids in _widths(compiled, options.until).items():
                for number in range(ids if ids >= MIN_IDS else 0):
                    part = attrs.evolve(instance, part=ActionPart(number, ids))
                    divided.whole[part] = instance
                    divided._parts.setdefault(instance, []).append(part)
        return divided

    def parts(self, instance: Instance) -> list[Instance]:
        """The parts of an instance, or the instance itself."""
        return self._parts.get(instance, [instance])


def _widths(compiled: Compiled, until: float) -> dict[Instance, int]:
    """The largest number of ids among which each instance chooses in a sample of states."""
    recorder, found = compiled.evaluator.recorder, dict.fromkeys(compiled.instances, 0)
    evaluate = compiled.evaluate_with

    def measured(row: str, instance: Instance) -> Evaluation:
        recorder.max_universe = 0
        evaluation = evaluate(row, instance)
        found[instance] = max(found[instance], recorder.max_universe)
        if recorder.indivisible:
            raise IndivisibleError
        return evaluation

    compiled.evaluate_with = measured
    try:
        for _ in sampled_rows(compiled, SAMPLED, random.Random(0), until):  # noqa: S311  (a sample, not a secret)
            pass
    except SpecError, UserCodeError, ImpureError, IndivisibleError:  # the search reports errors with a trace
        return {}
    finally:
        compiled.evaluate_with = evaluate
    return found
