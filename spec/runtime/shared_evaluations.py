"""Lets systems with the same slots call each function only once for the values that it reads.

A function knows nothing but its arguments and the slots that it reads, and the cache tests each of these reads.
Constants are in a slot, too. So an evaluation holds in every system whose rows have the same meaning.

The characters of the shared rows depend on which values earlier searches have met. So these rows are only for a search
whose result does not depend on characters.
"""

from collections.abc import Iterator
from contextlib import contextmanager

from attrs import field

from clusterproof.data_classes import define
from clusterproof.runtime.evaluation import Evaluator
from clusterproof.runtime.radix_trees import SharedCache

MAX_RESULTS = 20_000
"""The results outlast their search, so they are all dropped once there are this many."""


@define(eq=False)
class SharedEvaluations:
    """The values of the slots, the views and the results that several systems have in common."""

    _kept: tuple[Evaluator, SharedCache] | None = field(init=False, default=None)

    @contextmanager
    def in_place_of(self, own: Evaluator) -> Iterator[tuple[Evaluator, SharedCache]]:
        """The shared evaluator for the slots of a system, and its results. After an exception, nothing is kept."""
        assert not own.schema.is_own, "the warnings about a user's state, and its clock, belong to its own schema"
        kept, self._kept = self._kept, None
        if kept is None or _layout(kept[0]) != _layout(own):
            kept = Evaluator(own.schema.without_values(), timed=own.timed), SharedCache(room=MAX_RESULTS)
        yield kept
        if kept[1].room:
            self._kept = kept


def _layout(evaluator: Evaluator) -> object:
    """What gives a row its meaning. The slot of a budget may belong to any action, which alone reads it."""
    schema = evaluator.schema
    places = [(each.path, each.cls) for each in schema.root.walk()]
    return places, [each.role for each in schema.slots], schema.deadline_slots, schema.stride, evaluator.timed
