"""Comparisons of what actions do to the first id of a class, which hold for its other ids, too.

An action that looks at no other id does to b what it would do to a in the place of b. So if that was compared under
every other name, then this was, too: the renamings go round the class, and two of them in a row are again one of them.
"""

from __future__ import annotations

from typing import Any

from attrs import field

from clusterproof.checker.engines.learned.orbits.classes import IdClass
from clusterproof.checker.engines.learned.orbits.merging import Named, ids_in_paths, ids_named
from clusterproof.checker.symmetry.renaming import Renamer, hints_of
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define, frozen
from clusterproof.decision_trees import Node, insert
from clusterproof.equal_names import is_declared_to_ignore_names
from clusterproof.errors import SpecError
from clusterproof.evaluation import Evaluation
from clusterproof.instances import Instance


@frozen(eq=False)
class StandIn:
    """The same action about the first id of the class. renamer: puts that in the place of the other id."""

    identity: Any
    renamer: Renamer
    first: Instance


@define(eq=False)
class FirstIds:
    """What actions do to the first id of a class, if a system has no other class."""

    compiled: Compiled
    each: IdClass
    _turns: dict[int, Renamer] = field(init=False, factory=dict)
    _known: dict[int, Node] = field(init=False, factory=dict)
    _in_paths: list[tuple[Named, ...]] = field(init=False)
    _stand_ins: dict[int, StandIn | None] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        self._in_paths = ids_in_paths(self.compiled, (self.each,))

    def turns(self) -> list[Renamer]:
        """The renamings that go round the class: they take each id to each other one."""
        return [self._turn(places) for places in range(1, len(self.each.ids))]

    def _turn(self, places: int) -> Renamer:
        """Take each id to the one so many places after it."""
        if places not in self._turns:
            ids = self.each.ids
            self._turns[places] = Renamer(self.compiled, self.each.to((*ids[places:], *ids[:places])))
        return self._turns[places]

    def stand_in(self, instance: Instance, known: Evaluation) -> StandIn | None:
        """Who stands in for an instance; None if this evaluation looks at other ids of the class, or counts."""
        if instance.number not in self._stand_ins:
            self._stand_ins[instance.number] = self._find_stand_in(instance)
        found = self._stand_ins[instance.number]
        if found is None or known.folds is not None:
            return None
        others = (identity != found.identity for slot in known.reads for _, identity in self._in_paths[slot])
        return None if any(others) else found

    def _find_stand_in(self, instance: Instance) -> StandIn | None:
        if instance.action is None or is_declared_to_ignore_names(instance.action):  # seldom compared
            return None
        arguments = zip(instance.arguments, hints_of(instance.action), strict=True)
        about = [i for value, hint in arguments for _, i in ids_named(value, hint, (self.each,))]
        if len(about) != 1:
            return None
        ids = self.each.ids
        renamer = self._turn(-ids.index(about[0]) % len(ids))
        try:
            return StandIn(about[0], renamer, renamer.instance(instance))
        except SpecError:  # this action is not about the first id
            return None

    def find(self, row: str, other: StandIn) -> Evaluation | None:
        """What is known to be done to the first id in the place of another one, reading all that was compared."""
        node = self._known.get(other.first.number)
        while node.__class__ is tuple:
            slot = other.renamer.back[node[0]]
            node = node[1].get(other.renamer.character(slot, row[slot]))
        return node

    def keep(self, first: Instance, row: str, compared: Evaluation) -> None:
        """Keep what is done to the first id, reading all that was compared."""
        self._known[first.number] = insert(self._known.get(first.number), compared.reads, row, compared, str(first))
