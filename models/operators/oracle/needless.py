"""Finds the deletions that the reference run does not make after the same step of the user."""

from functools import cached_property

from clusterproof.data_classes import define
from clusterproof.models.operators.api_server import Key, Objects
from clusterproof.models.operators.oracle.ends import Ends
from clusterproof.models.operators.oracle.fault_free import Plan
from clusterproof.models.operators.world import Loss, World, is_being_deleted


@define(eq=False, slots=False)
class NeedlessDeletions:
    """Compares the losses of a world with the deletions of the reference run."""

    ends: Ends

    def is_needless(self, w: World, loss: Loss) -> bool:
        """Whether a deletion leaves fewer such objects than that run does, or repeats one that it makes only once.

        If the user has not waited, the operator may rightly act on any mixture of the steps, so none is needless.
        """
        run = self.ends.reference_run
        rest = run.rest_after(w.done) if w.has_waited and not loss.overwritten else None
        if rest is None:
            return False
        own = ((before, move.world) for before, move in run.steps() if before.done == move.world.done == w.done)
        counts = ([self.count_like(loss.key, each.objects) for each in pair] for pair in own)
        after_deletions = [new for old, new in counts if new < old]
        allowed = [] if loss.is_repeated and len(after_deletions) == 1 else after_deletions
        return self.count_like(loss.key, w.objects) < min([self.count_like(loss.key, rest.objects), *allowed])

    def count_like(self, key: Key, objects: Objects) -> int:
        """How often an object is there, and not being deleted. Those of a kind whose names vary count alike."""
        if key in self._fixed_names:
            like = [each for each in objects if each.key == key]
        else:
            like = [each for each in objects if each.key[:2] == key[:2] and each.key not in self._fixed_names]
        return sum(not is_being_deleted(each) for each in like)

    def pattern(self, key: Key) -> str:
        """The title of an object, with * for the end of a name that varies."""
        name = key[2] if key in self._fixed_names else f"{''.join(key[2].rpartition('-')[:2])}*"
        return self.ends.model.title((key[0], key[1], name))

    @cached_property
    def _fixed_names(self) -> set[Key]:
        """The objects that have the same name with other random numbers and at another time."""
        runs = [self.ends.reference_run, self.ends.run(Plan(), 1, is_later=True)]
        for run in runs:
            run.rest_after(len(self.ends.model.script))
        one, other = ({each.key for move in run.moves for each in move.world.objects} for run in runs)
        return one & other
