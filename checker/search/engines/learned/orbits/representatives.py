"""Caches the symmetry checks of actions on the first id of a class, which are valid for its other ids too.

An action that inspects no other id does to b what it would do to a in b's place. So checking it for a under all
rotations also checks it for b, because the rotations form a group.
"""

from typing import Any

from attrs import field

from clusterproof.checker.search.engines.learned.orbits.classes import IdClass
from clusterproof.checker.search.engines.learned.orbits.merging import (
    ClassId,
    ids_in_arguments,
    ids_in_paths,
)
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.data_classes import define, frozen
from clusterproof.equal_names import is_declared_to_ignore_names
from clusterproof.errors import SpecError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.radix_trees import Trees


@frozen(eq=False)
class Representative:
    """The instance for the first id of the class, which stands in for the instance for another id."""

    identity: Any
    """The other id."""
    renamer: Renamer
    """Renames the other id to the first one."""
    first: Instance


@define(eq=False)
class RepresentativeCache:
    """The checked evaluations of actions on the first id of a class, for systems with only one class."""

    compiled: Compiled
    id_class: IdClass
    checked: Trees = field(init=False, factory=Trees)
    """The evaluations by instance number. Their reads include those under all rotations."""
    _rotations: dict[int, Renamer] = field(init=False, factory=dict)
    _in_paths: list[tuple[ClassId, ...]] = field(init=False)
    _representatives: dict[int, Representative | None] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        self._in_paths = ids_in_paths(self.compiled, (self.id_class,))

    def rotations(self) -> list[Renamer]:
        """The rotations of the class, which take each id to each other one."""
        return [self._rotation(offset) for offset in range(1, len(self.id_class.ids))]

    def _rotation(self, offset: int) -> Renamer:
        """The renaming that takes each id to the one `offset` positions later."""
        if offset not in self._rotations:
            ids = self.id_class.ids
            self._rotations[offset] = Renamer(self.compiled, self.id_class.to((*ids[offset:], *ids[:offset])))
        return self._rotations[offset]

    def representative_of(self, instance: Instance, known: Evaluation) -> Representative | None:
        """The representative of an instance; None if this evaluation inspects other ids of the class, or has folds."""
        if instance.number not in self._representatives:
            self._representatives[instance.number] = self._find_representative(instance)
        found = self._representatives[instance.number]
        if found is None or known.folds is not None:
            return None
        others = (identity != found.identity for slot in known.reads for _, identity in self._in_paths[slot])
        return None if any(others) else found

    def _find_representative(self, instance: Instance) -> Representative | None:
        if instance.action is None or is_declared_to_ignore_names(instance.action):  # seldom compared
            return None
        argument_ids = [identity for _, identity in ids_in_arguments(instance, (self.id_class,))]
        if len(argument_ids) != 1:
            return None
        ids = self.id_class.ids
        renamer = self._rotation(-ids.index(argument_ids[0]) % len(ids))
        try:
            return Representative(argument_ids[0], renamer, renamer.instance(instance))
        except SpecError:  # this action is not about the first id
            return None
