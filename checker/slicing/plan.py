"""The order of a sliced check: which properties are searched together, and which of them again."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import Any

from attrs import field

from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.searching.answers import Answer, EngineRun
from clusterproof.checker.slicing.footprints import Footprints, Limits
from clusterproof.checker.slicing.slice import Slice
from clusterproof.checker.slicing.slicer import Slicer
from clusterproof.checker.symmetry.renaming import id_types_of
from clusterproof.claims import Property
from clusterproof.data_classes import define, frozen
from clusterproof.equal_names import is_all_built_in
from clusterproof.instances import PropertyInstance


@frozen
class Task:
    """Properties to search together. named: it matters which free id is used."""

    abouts: tuple[PropertyInstance, ...]
    named: bool = False


@define(eq=False)
class Plan:
    """The remaining searches of a system."""

    slicer: Slicer
    _waiting: list[Task] = field(init=False, factory=list)

    @classmethod
    def of(cls, footprints: Footprints, abouts: Iterable[PropertyInstance], limits: Limits) -> Plan:
        """Search all of these, small slices first. footprints: what is known about the whole system."""
        plan = cls(Slicer(footprints.whole, limits, footprints))
        plan._waiting.extend(Task(tuple(group)) for group in plan.slicer.groups(abouts))
        return plan

    def take(self) -> list[Task]:
        """Remove all tasks and return them. They do not depend on each other."""
        taken, self._waiting = self._waiting, []
        return taken

    def search_by_name(self, abouts: Sequence[PropertyInstance]) -> None:
        """Search again for properties of which some are false, if it is unknown for which ids."""
        if abouts:
            self._waiting.append(Task(tuple(abouts), named=True))

    def slice_for(self, task: Task) -> Slice:
        """The slice for these properties."""
        return self.slicer.slice_for(task.abouts, named=task.named, named_types=self._doubted(task))

    def mergeable(self, task: Task) -> frozenset[Any]:
        """The id types by which states of a slice may be merged: those that the whole system does not distinguish.

        What the slice leaves out is then evaluated in only one of the merged states.
        """
        return frozenset(self.slicer.footprints.interchangeable()) - self._doubted(task)

    def _doubted(self, task: Task) -> frozenset[Any]:
        """The id types that only seemed interchangeable so far, if functions of the user take part.

        These may distinguish ids in later states. Nobody would notice: what a slice leaves out is not tried under other
        names, and a slice that takes other free ids than the whole system may never reach such a state.
        """
        whole = self.slicer.compiled
        actions = {instance.action for instance in whole.instances if instance.action is not None}
        if all(map(is_all_built_in, actions)) and all(is_all_built_in(about.judged) for about in task.abouts):
            return frozenset()
        return frozenset(self.slicer.footprints.interchangeable()).difference(whole.system.symmetric)

    def settled(self, part: Slice, run: EngineRun) -> list[Answer]:
        """The final answers; the other properties need a search by name."""
        mixed_up = _mixed_up(part, run.answers)
        proved = {answer.about.judged for answer in run.answers if answer.verdict is Verdict.PROVED}
        return [_not_silent(answer, part, proved) for answer in run.answers if answer.about not in mixed_up]


def _not_silent(answer: Answer, part: Slice, proved: Collection[Property[Any]]) -> Answer:
    """The answer of a property that said something about other ids, which is the same, or about unseen steps."""
    about = answer.about
    nameless = bool(part.compiled.nameless & id_types_of(about.judged))
    spoke = about in part.said_of_unseen or (nameless and about.judged in proved)
    return Answer(about=about, verdict=Verdict.PROVED) if answer.verdict is None and spoke else answer


def _mixed_up(part: Slice, answers: Sequence[Answer]) -> tuple[PropertyInstance, ...]:
    """The properties about single ids of which some are false, if it is unknown for which ids."""
    nameless = part.compiled.nameless
    refuted = {answer.about.judged for answer in answers if answer.verdict is Verdict.REFUTED}
    unclear = {judged for judged in refuted if nameless & id_types_of(judged)}
    return tuple(answer.about for answer in answers if answer.about.judged in unclear)
