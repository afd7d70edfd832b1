"""What a random search needs of each walk, and the walks in Python that give it. `native_walks` gives it faster."""

import random
from collections.abc import Callable, Sequence
from typing import NamedTuple, Protocol

from attrs import evolve, field

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.long_timers import broken_at_the_end
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.checker.search.walks.value_hashes import ValueHashes
from clusterproof.checker.search.walks.walk import Walk, Walker
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.schema import differing_slots


class Summary(NamedTuple):
    """One walk, without the steps of its fair suffix."""

    steps: int
    taken: list[int]
    """The instances of the steps that changed the state, by number."""
    marks: list[str]
    states: set[int]
    """The fingerprints of its states, except the one in which it continued an earlier walk."""
    is_from_start: bool
    found: list[Counterexample]
    error: Exception | None
    """The exception that a function raised after the last step."""
    path: Callable[[], Path]
    """Returns the path from an initial state. It is valid until the next walk."""


class WideRangeMet(Exception):
    """A walk needs numbers from a wide range, which only the walks in Python draw."""


class Walks(Protocol):
    """Takes the walks of a random search in one system, and updates the statuses of the context's monitor."""

    context: WalkContext

    def begin_round(self) -> None:
        """Forget all earlier walks."""

    def take(self, config: SwarmConfig, rng: random.Random, length: int, suffix_length: int) -> Summary:
        """Take a walk of at most `length` steps, and a fair suffix if a liveness property is open."""


@define(eq=False)
class PythonWalks:
    """`Walks` that need no machine code."""

    context: WalkContext
    _walker: Walker = field(init=False)
    _of_rows: dict[str, int] = field(init=False)
    """The fingerprint of each row."""
    _of_values: dict[tuple[int, str], int] = field(init=False, factory=dict)
    """The hash of each value of each slot."""
    _hashes: ValueHashes = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._hashes = ValueHashes(self.context.compiled.schema)

    def begin_round(self) -> None:
        """See `Walks`."""
        self.context.reset()
        self._walker, self._of_rows = Walker(self.context), {}

    def take(self, config: SwarmConfig, rng: random.Random, length: int, suffix_length: int) -> Summary:
        """See `Walks`."""
        before = self.context.steps
        walk = self._walker.walk(config, rng, length)
        found = [*walk.found, *self._liveness_violations(walk, rng, suffix_length)]
        found = [evolve(each, path=self.context.with_unique_labels(each.path)) for each in found]
        is_from_start = self.context.visited.is_start(walk.began)
        fingerprints = self._fingerprints(walk.rows)
        return Summary(
            steps=self.context.steps - before,
            taken=[instance.number for instance, _ in walk.steps],
            marks=walk.marks,
            states=set(fingerprints if is_from_start else fingerprints[1:]),
            is_from_start=is_from_start,
            found=found,
            error=walk.error,
            path=lambda: self.context.with_unique_labels(walk.path),
        )

    def _liveness_violations(self, walk: Walk, rng: random.Random, length: int) -> Sequence[Counterexample]:
        """Counterexamples for the liveness properties that a walk violates if it continues fairly."""
        if walk.error is None and self.context.monitor.open_endings():
            try:
                return broken_at_the_end(self.context, walk.path, rng, length)
            except (UserCodeError, ImpureError) as error:
                walk.error = error
        return ()

    def _fingerprints(self, rows: Sequence[str]) -> list[int]:
        """The fingerprint of a state is the xor of a hash for the value in each slot (Zobrist hashing)."""
        known = self._of_rows
        if rows[0] not in known:
            known[rows[0]] = 0
            for slot, character in enumerate(rows[0]):
                known[rows[0]] ^= self._hash(slot, character)
        before = rows[0]
        for row in rows:
            if row not in known:
                fingerprint = known[before]
                for slot in differing_slots(before, row):
                    fingerprint ^= self._hash(slot, before[slot]) ^ self._hash(slot, row[slot])
                known[row] = fingerprint
            before = row
        return [*map(known.__getitem__, rows)]

    def _hash(self, slot: int, character: str) -> int:
        found = self._of_values.get((slot, character))
        if found is None:
            found = self._of_values[slot, character] = self._hashes.of(slot, ord(character))
        return found
