"""The pieces for the properties of a refinement. They share the tree of the mapping, and then read only its results."""

from collections.abc import Sequence
from typing import Any

from attrs import field

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import ANSWER
from clusterproof.checker.search.engines.learned.pieces.batches import Learned
from clusterproof.checker.search.engines.learned.pieces.cache import PieceCache
from clusterproof.checker.search.engines.learned.pieces.functions import ASK_WHOLE
from clusterproof.checker.search.engines.learned.pieces.statements import Statements
from clusterproof.checker.search.shared.images import Images
from clusterproof.claims import Property, Through
from clusterproof.data_classes import define, frozen
from clusterproof.errors import ImpureError, SpecError, UserCodeError

CALLER, BEFORE, AFTER, VARIABLES = range(4)
"""The variables: the piece that makes the claims, and the images of the states before and after a step."""


@define(eq=False)
class Mappings:
    """Adds the pieces. A property runs through `_Begin`, `_Map` for each of its states, `_Return` and `_Claims`."""

    statements: Statements
    images: Images
    _first: dict[Property[Any], tuple[int, int]] = field(init=False, factory=dict)
    """The first `_Map` of each mapping: for one state, and for two."""

    def of_property(self, prop: Property[Any], through: Through) -> int:
        """Add the pieces of a property, and return the number of the first."""
        cache, mapping, name = self.statements.cache, through.mapping, through.mapping.name
        if mapping not in self._first:
            cache.width = max(cache.width, cache.first_variable + VARIABLES)
            before = cache.add(_Map(cache, self.images, mapping, BEFORE, cache.add(_Return(cache), name)), name)
            self._first[mapping] = before, cache.add(_Map(cache, self.images, mapping, AFTER, before), name)
        claims = cache.add(_Claims(self.statements, through, prop.states), prop.name)
        leaf = 1, self._first[mapping][prop.states - 1], 1, cache.first_variable + CALLER, claims
        return cache.add(_Begin(leaf), prop.name)


@frozen(eq=False)
class _Begin:
    leaf: tuple[int, ...]

    def learn(self, _row: str, _after: str, _registers: Sequence[int]) -> Learned:
        return (), None, self.leaf


@frozen(eq=False)
class _Map:
    cache: PieceCache
    images: Images
    mapping: Property[Any]
    variable: int
    following: int

    def learn(self, row: str, after: str, _registers: Sequence[int]) -> Learned:
        cache, offset = self.cache, len(row) * (self.variable == AFTER)
        try:
            image = self.images.of(self.mapping, after if offset else row)
        except UserCodeError, ImpureError:  # the whole function reports it
            return [slot + offset for slot in self.images.compiled.evaluator.recorder.all_reads()], None, ASK_WHOLE
        writes = cache.first_variable + self.variable, cache.variables.number(image.row)
        return [slot + offset for slot in image.reads], None, (1, self.following, 1, *writes)


@frozen(eq=False)
class _Return:
    cache: PieceCache

    def learn(self, _row: str, _after: str, registers: Sequence[int]) -> Learned:
        caller = self.cache.first_variable + CALLER
        return (caller,), None, (1, registers[caller], 0)


@frozen(eq=False)
class _Claims:
    statements: Statements
    through: Through
    states: int

    def learn(self, _row: str, _after: str, registers: Sequence[int]) -> Learned:
        cache = self.statements.cache
        reads = [cache.first_variable + each for each in (BEFORE, AFTER)[: self.states]]
        try:
            claims = [*self.through.claims(*[cache.variables.stored[registers[each]] for each in reads])]
        except SpecError, UserCodeError:
            return reads, None, ASK_WHOLE
        notes = self.statements.claims.extended(0, [(made.holds, made.says) for made in claims])
        return reads, None, (1, ANSWER, 1, cache.notes, notes)
