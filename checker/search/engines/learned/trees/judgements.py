"""The leaves of the property trees: the results of properties, and the first state or step with each."""

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.trees.growing import Growing
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.data_classes import define
from clusterproof.runtime.evaluation import Judgement

GOOD = 1
"""Flag of a state that satisfies the goal of a liveness property; for leads_to, `then` holds."""

GIVEN = 2
"""Flag of a state in which the `given` of a leads_to holds."""


@define(eq=False)
class Judgements:
    """The distinct results of the properties of one forest, by leaf."""

    results: list[tuple[Finding, Judgement]] = field(init=False, factory=list)
    value: Growing = field(init=False)
    """GOOD and GIVEN, for each leaf."""
    seen: Growing = field(init=False)
    """1 for each leaf that the search has reached."""
    first_seen: Growing = field(init=False)
    """The state in which each leaf was first reached, and for a step its effect."""
    _leaves: dict[object, int] = field(init=False, factory=dict)
    _unreported: set[int] = field(init=False, factory=set)

    def __attrs_post_init__(self) -> None:
        self.value, self.seen = Growing(np.uint8), Growing(np.uint8)
        self.first_seen = Growing(np.int64, 2)

    def leaf(self, finding: Finding, judgement: Judgement) -> int:
        """Return the leaf for a judgement. Judgements with the same claims and response share one."""
        claims = [(made.holds, made.says, made.about) for made, _ in judgement.claims]
        key = id(finding), judgement.response, *claims
        known = self._leaves.get(key)
        if known is None:
            known = self._leaves[key] = len(self.results)
            self.results.append((finding, judgement))
            self.value.append(GOOD * judgement.good + GIVEN * judgement.given)
            self.seen.append(0)
            self.first_seen.append((0, 0))
            self._unreported.add(known)
        return known

    def note_seen(self, leaf: int, state: int, effect: int = 0) -> None:
        """Record where the search has first reached a leaf."""
        self.seen.array[leaf], self.first_seen.array[leaf] = 1, (state, effect)

    def for_parts(self, parts: int) -> tuple[NDArray[np.uint8], NDArray[np.int64]]:
        """Return `seen` and `first_seen` for each part of a loop; `merge` combines them again."""
        seen, first_seen = self.seen.array[np.newaxis], self.first_seen.array[np.newaxis]
        return (
            (seen, first_seen) if parts == 1 else (np.repeat(seen, parts, axis=0), np.repeat(first_seen, parts, axis=0))
        )

    def merge(self, seen: NDArray[np.uint8], first_seen: NDArray[np.int64]) -> None:
        """Add the leaves that the parts of a loop have reached. Earlier parts take precedence."""
        for own_seen, own_first_seen in zip(seen, first_seen, strict=True) if len(seen) > 1 else ():
            new = own_seen > self.seen.array
            self.seen.array[new], self.first_seen.array[new] = 1, own_first_seen[new]

    def newly_seen(self) -> list[int]:
        """The leaves that were first reached since the last call."""
        new = [leaf for leaf in self._unreported if self.seen.array[leaf]]
        self._unreported.difference_update(new)
        return new
