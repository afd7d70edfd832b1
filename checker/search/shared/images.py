"""Maps each state once for all properties of a refinement, and judges them once for each abstract state or step."""

from typing import Any

from attrs import field

from clusterproof.claims import Property
from clusterproof.data_classes import define, frozen
from clusterproof.errors import ImpureError, SpecError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.runtime.radix_trees import Trees

MAX_REMEMBERED = 1 << 20
"""After this many calls of mappings, their results are forgotten."""


@frozen(eq=False)
class Mapped:
    """The abstract row of some states, and the slots that the mapping reads in them."""

    row: str
    reads: tuple[int, ...]


@define(eq=False)
class Images:
    """The results of the refinement mappings of one compiled system."""

    compiled: Compiled
    calls: int = field(init=False, default=0)
    _trees: Trees = field(init=False, factory=Trees)
    _impure: dict[Property[Any], ImpureError] = field(init=False, factory=dict)
    _distinct: dict[object, Mapped] = field(init=False, factory=dict)
    _judgements: dict[object, Judgement] = field(init=False, factory=dict)

    def of(self, mapping: Property[Any], row: str) -> Mapped:
        """The image of a row. Raises the exceptions of the mapping."""
        if mapping in self._impure:
            raise self._impure[mapping]
        found: Mapped | None = self._trees.find(mapping, row)
        if found is None:
            self.calls += 1
            if not self.calls % MAX_REMEMBERED:
                self._trees, self._distinct, self._judgements = Trees(), {}, {}
            try:
                made = self.compiled.judge(PropertyInstance(prop=mapping), row)
                found = self._distinct.setdefault((made.image, made.reads), Mapped(made.image, made.reads))
                self._trees.add(mapping, made.reads, row, found, mapping.name)
            except ImpureError as error:  # the next call may pass the test, but no property can rely on it
                self._impure[mapping] = error
                raise
        return found

    def judge(self, instance: PropertyInstance, row: str, after: str | None = None) -> Judgement | None:
        """Evaluate a property from the images of its rows; None if only its function can tell, as after an error."""
        through = instance.prop.through
        if through is None or self.compiled.observe is not None:
            return None
        here, there = self.of(through.mapping, row), self.of(through.mapping, after) if after else None
        key = through, here, there
        if key not in self._judgements:
            reads = here.reads if there is None else (*here.reads, *[slot + len(row) for slot in there.reads])
            try:
                claims = [*(through.claims(here.row) if there is None else through.claims(here.row, there.row))]
            except SpecError, UserCodeError:
                return None
            self._judgements[key] = Judgement(reads, tuple([(made, reads) for made in claims]))
        return self._judgements[key]
