"""The fixed sample of renamings under which functions are tested for symmetry."""

import random
from functools import cached_property
from itertools import permutations
from math import factorial

from attrs import field

from clusterproof.checker.search.engines.learned.orbits.classes import Classes, IdClass
from clusterproof.checker.search.engines.learned.orbits.merging import together
from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled

_ALL_ROTATIONS, _SOME_ROTATIONS = 8, 4
"""Every evaluation is tested under all rotations, up to the first number. Beyond it, about the second number is enough
for a built-in function, unless it reads other slots under them, as one about a single id does."""

_EXCHANGES = 12
"""The limit on the exchanges of neighbours that are tried."""

_AT_RANDOM = 4
"""The number of random renamings that are also tried for a class with too many permutations."""


@define(eq=False, slots=False)
class SampleRenamings:
    """Renamings of the ids of a compiled system."""

    compiled: Compiled
    classes: Classes
    max_permutations: int
    """A class with more permutations is renamed only with a sample of them."""
    _rotations: list[Renaming] = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._rotations = _joint_rotations(self.classes)

    @cached_property
    def of_class(self) -> list[tuple[IdClass, Renamer]]:
        """Renamings of one class at a time."""
        return [
            (each, Renamer(self.compiled, renaming))
            for each in self.classes.of
            for renaming in _renamings(each, self.max_permutations)
        ]

    @cached_property
    def always(self) -> list[Renamer]:
        """Rotations of all classes at once, for every evaluation."""
        return [Renamer(self.compiled, renaming) for renaming in self._rotations[:: self._every]]

    @property
    def _every(self) -> int:
        count = len(self._rotations)
        return 1 if count <= _ALL_ROTATIONS else -(-count // _SOME_ROTATIONS)

    @cached_property
    def remaining(self) -> list[Renamer]:
        """The rotations that are not in `always`; few searches need them."""
        return [Renamer(self.compiled, each) for index, each in enumerate(self._rotations) if index % self._every]


def _renamings(each: IdClass, max_permutations: int) -> list[Renaming]:
    """All permutations of a class; or if they are too many, exchanges of neighbours and some random ones."""
    ids = each.ids
    if factorial(len(ids)) <= max_permutations:
        return [each.to(to) for to in permutations(ids) if to != ids]
    rng = random.Random(0)  # noqa: S311  (a sample, not a secret)
    at_random = (rng.sample(ids, len(ids)) for _ in range(_AT_RANDOM))
    return [*each.exchanges()[:_EXCHANGES], *map(each.to, at_random)]


def _joint_rotations(classes: Classes) -> list[Renaming]:
    """Rotations of all classes at once that take each id to each other one of its class."""
    found: list[Renaming] = []
    largest = max((len(each.ids) for each in classes.of), default=1)
    for offset in range(1, largest):
        starts = ((each, (offset - 1) % (len(each.ids) - 1) + 1) for each in classes.of)
        found.append(together(each.to((*each.ids[start:], *each.ids[:start])) for each, start in starts))
    return found
