"""Verifies that the free ids of a pool are really equal, wherever actions use them."""

from typing import Any

from attrs import field

from clusterproof.checker.search.engines.learned.orbits.classes import Classes, SymmetryLost, runs_in
from clusterproof.checker.search.symmetry.id_types import id_types_in
from clusterproof.checker.search.symmetry.renaming import hints_of
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.shapes import refers


@define(eq=False)
class PoolUse:
    """Checks the pools that the actions of a compiled system have used so far."""

    compiled: Compiled
    classes: Classes
    _pools: int = field(init=False, default=-1)
    """The number of pools at the last check."""
    _in_use: dict[tuple[Any, Any], dict[int, bool]] = field(init=False)
    """See `_signs_of_use`."""

    def __attrs_post_init__(self) -> None:
        self._in_use = _signs_of_use(self.compiled, self.classes)

    def check_pools(self) -> None:
        """Raise SymmetryLost if an action used an unknown pool that divides a class."""
        pools = self.compiled.evaluator.recorder.pools
        if len(pools) == self._pools:
            return
        self._pools = len(pools)
        for path, hint, pool in sorted(pools, key=str):
            for each in self.classes.of:
                runs = runs_in(pool, each.ids) if each.hint is hint else {}
                whole = each.pooled and len(runs) == len(each.ids) and len(set(runs.values())) == 1
                if runs and not whole:
                    known = (path, hint, pool) in self.classes.pools
                    raise SymmetryLost(frozenset({hint} if known else ()), f"{path} has a pool that cuts {each} apart")

    def check_deadline(self, row: str, instance: Instance, known: Evaluation) -> None:
        """Raise SymmetryLost if a deadline may run for a free id, because free ids must be equal in everything."""
        if instance.deadline_slot < 0 or instance.action is None or not known.outcomes:
            return
        value_at = self.compiled.schema.value_at
        for argument, hint in zip(instance.arguments, hints_of(instance.action), strict=True):
            for of in id_types_in(hint):
                signs = self._in_use.get((of, argument))
                if signs is None:
                    continue
                read = [(value_at(row, slot), holds) for slot, holds in signs.items() if slot in known.reads]
                if not any(refers(value, argument, holds_id=holds) for value, holds in read):
                    why = f"{instance} has a deadline, although {argument} may be free"
                    raise SymmetryLost(frozenset({of}), why, str(instance.action))


def _signs_of_use(compiled: Compiled, classes: Classes) -> dict[tuple[Any, Any], dict[int, bool]]:
    """For each pool id, the slots that may show that it is in use, and whether they hold it: see `Shape.references`."""
    pooled = {(each.hint, identity) for each in classes.of if each.pooled for identity in each.ids}
    signs: dict[tuple[Any, Any], dict[int, bool]] = {named: {} for named in pooled}
    for shape in compiled.schema.root.walk():
        for key, child in shape.children.items() if shape.kind == "table" else ():
            if (shape.key_type, key) in signs:
                signs[shape.key_type, key] |= {child.slot: False, **dict(child.references)}
    return signs
