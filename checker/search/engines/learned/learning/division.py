"""Divides actions that choose among the members of a set into parts that are learned separately: see spec/parts.py."""

from __future__ import annotations

import random
from pathlib import Path

import attrs
from attrs import field

from clusterproof.checker.search.engines.learned.orbits.merging import merging_saves_little
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.symmetry.declared import sampled_rows
from clusterproof.data_classes import frozen
from clusterproof.errors import ImpureError, SpecError, UserCodeError
from clusterproof.runtime.action_parts import ActionPart, IndivisibleError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.external_inputs import is_built_in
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
    def of(cls, compiled: Compiled, options: Options, *, merging: bool) -> Division:
        """Divide the instances that choose among many members, unless evaluations have to be complete."""
        divided = cls()
        choosing = [instance for instance in compiled.instances if _chooses(instance)]
        sets = [*compiled.schema.split.values(), *(shape.members for shape in compiled.schema.root.walk())]
        has_sets = any(len(members) >= MIN_IDS for members in sets)
        timed = any(instance.deadline_slot >= 0 for instance in compiled.instances)
        if choosing and has_sets and allows_partial_evaluations(compiled, options) and not (merging or timed):
            for instance, ids in _widths(compiled, choosing, options.until).items():
                for number in range(ids if ids >= MIN_IDS else 0):
                    part = attrs.evolve(instance, part=ActionPart(number, ids))
                    divided.whole[part] = instance
                    divided._parts.setdefault(instance, []).append(part)
        return divided

    def parts(self, instance: Instance) -> list[Instance]:
        """The parts of an instance, or the instance itself."""
        return self._parts.get(instance, [instance])


def allows_partial_evaluations(compiled: Compiled, options: Options) -> bool:
    """Whether only this search uses its evaluations, so that they may be divided."""
    consumers = compiled.observe, compiled.shared_cache, options.checkpoints
    shared = any(other is not None for other in consumers)
    return options.reductions and compiled.divisible and not (compiled.system.recomputes or shared)


def is_faster_in_parts(compiled: Compiled, options: Options) -> bool:
    """Whether to give up symmetry reduction, so that actions can be divided."""
    return merging_saves_little(compiled) and bool(Division.of(compiled, options, merging=False).whole)


def _widths(compiled: Compiled, instances: list[Instance], until: float) -> dict[Instance, int]:
    """The largest number of ids among which each instance chooses in a sample of states."""
    recorder, found = compiled.evaluator.recorder, dict.fromkeys(instances, 0)
    evaluate = compiled.evaluate_with

    def measured(row: str, instance: Instance) -> Evaluation:
        recorder.max_universe = 0
        evaluation = evaluate(row, instance)
        if instance in found:
            found[instance] = max(found[instance], recorder.max_universe)
            if recorder.indivisible:
                raise IndivisibleError
        return evaluation

    compiled.evaluate_with = measured
    try:
        for _ in sampled_rows(compiled, SAMPLED, random.Random(0), until):  # noqa: S311  (a sample, not a secret)
            pass
    except (SpecError, UserCodeError, ImpureError, IndivisibleError):  # the search reports errors with a trace
        return {}
    finally:
        compiled.evaluate_with = evaluate
    return found


def chooses_at(instance: Instance) -> str:
    """The file and line of an action of the user that calls `choose`; "" for others."""
    if instance.action is None or not _chooses(instance) or is_built_in(instance.action.function):
        return ""
    code = instance.action.function.__code__
    return f"{Path(code.co_filename).name}:{code.co_firstlineno}"


def _chooses(instance: Instance) -> bool:
    """Whether the function of an action names `choose`."""
    code = None if instance.action is None else getattr(instance.action.function, "__code__", None)
    return code is not None and "choose" in code.co_names
