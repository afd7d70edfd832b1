"""Adds up the coverage of the walks in one scope, and estimates the number of states that they missed."""

from collections import Counter, deque
from collections.abc import Collection

from attrs import Factory

from clusterproof.data_classes import define, frozen

MAX_STATES = 5_000_000
"""The limit on stored fingerprints; each needs about a hundred bytes."""

RECENT_WALKS = 100


@frozen(kw_only=True)
class Estimate:
    """The number of visited states, and an estimate for all states.

    Source: A. Chao, "Estimating the population size for capture-recapture data with unequal catchability" (Biometrics
    1987).
    """

    seen: int
    at_least: int
    """Chao's lower bound for all states, from the numbers of states that occurred in exactly one walk and in two."""
    new_share: float
    """The share of new states in the last walks."""
    full: bool = False
    """Whether more states occurred than are stored."""


@define(eq=False)
class Tally:
    """The totals of some walks."""

    limit: int = MAX_STATES
    walks: int = 0
    steps: int = 0
    taken: Counter[int] = Factory(Counter)
    """The number of times that each instance changed the state, by number."""
    marks: Counter[str] = Factory(Counter)
    exhausted: dict[str, None] = Factory(dict)
    _walks_with: Counter[int] = Factory(Counter)
    """The number of walks that visited each fingerprint."""
    _not_kept: int = 0
    _recent: deque[tuple[int, int]] = Factory(lambda: deque(maxlen=RECENT_WALKS))
    """The numbers of all states and of new states in each of the last walks."""

    @property
    def seen(self) -> int:
        """The number of different states. If not all are remembered, some may count twice."""
        return len(self._walks_with) + self._not_kept

    def add_walk(self, states: Collection[int]) -> bool:
        """Count a walk with these different states. Returns whether one of them is new."""
        before, kept = self.seen, states
        if len(self._walks_with) >= self.limit:
            kept = [state for state in states if state in self._walks_with]
            self._not_kept += len(states) - len(kept)
        self._walks_with.update(kept)
        self.walks += 1
        self._recent.append((len(states), self.seen - before))
        return self.seen > before

    def estimate(self) -> Estimate:
        """An estimate for the number of all states."""
        frequencies = Counter(self._walks_with.values())
        once, twice = frequencies[1], frequencies[2]
        unseen = once * once / (2 * twice) if twice else once * (once - 1) / 2
        visited = sum(visited for visited, _ in self._recent)
        return Estimate(
            seen=self.seen,
            at_least=self.seen + int(unseen),
            new_share=sum(new for _, new in self._recent) / visited if visited else 0.0,
            full=self._not_kept > 0,
        )
