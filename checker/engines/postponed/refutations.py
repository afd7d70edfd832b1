"""Counterexamples of a system that is too large for the shortest ones, found during its proof: see docs/adr/0065."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable, Sequence

import attrs
from attrs import field

from clusterproof.checker.engines.learned.search.expected import expected_states
from clusterproof.checker.engines.single_orders import SAFETY, Engine, of_whole, refute
from clusterproof.checker.results.stop_reason import ALL_DECIDED, FIRST_REFUTATION, INTERRUPTED, StoppedBy, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.searching.answers import Answer, Counterexample, EngineRun, Underway, counterexamples_of
from clusterproof.checker.searching.judging import LIVENESS
from clusterproof.checker.searching.options import Options
from clusterproof.checker.searching.stopping import Cut
from clusterproof.checker.searching.time_left import TimeLeft
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define
from clusterproof.instances import PropertyInstance

TIMES_IF_NEAR = 4
"""A system is not large if its proof seems to need at most so many times `postponed_states`."""


@define(eq=False)
class Refutations:
    """Looks for counterexamples between the levels of a proof, as soon as the system turns out to be large.

    begun: the search before the proof. runs: the searches in single orders. answers: what the proof has seen broken,
    and is broken in the whole system, too. _suspected: what it has seen broken; empty once that was tried.
    """

    compiled: Compiled
    begun: EngineRun
    options: Options
    engine: Engine
    runs: list[EngineRun] = field(init=False, factory=list)
    answers: list[Answer] = field(init=False, factory=list)
    _suspected: dict[PropertyInstance, Sequence[Counterexample]] = field(init=False, factory=dict)
    _is_large: bool = field(init=False, default=False)
    _time: TimeLeft = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._time = TimeLeft(None, self.options.more_seconds)
        self._time.note(refuted=any(each.verdict is Verdict.REFUTED for each in self.begun.answers), resumed=False)

    def search(self, part: Compiled, abouts: Sequence[PropertyInstance], options: Options) -> EngineRun:
        """The engine for proofs: it looks for counterexamples on the way, and notes those of its last level."""
        options = attrs.evolve(options, states_if_near=options.postponed_if_near, between_levels=self._between_levels)
        run = self.engine(part, abouts, options)
        for each in run.answers:
            if each.verdict is Verdict.REFUTED and each.about.judged.kind in (*SAFETY, *LIVENESS):
                self._suspected.setdefault(each.about, each.counterexamples)
        return run

    def _between_levels(self, search: Underway) -> None:
        """Look for counterexamples if a proof is large. Raises Cut if it need not or must not continue."""
        for finding in search.findings:
            if finding.places and finding.kind in SAFETY and finding.about not in self._suspected:
                self._suspected[finding.about] = counterexamples_of(search, finding)
        if not self._is_large and not self._seems_large([level.states for level in search.level_counts[-4:]]):
            return
        abouts = [finding.about for finding in search.findings]
        self.look(abouts, search.states)
        if self.runs and stopped_by(self.runs[-1].cut) is StoppedBy.USER:
            raise Cut(INTERRUPTED, by_chance=True)
        if not self.still_open(abouts):
            raise Cut(ALL_DECIDED)
        if self._time.refuted_at is not None and self.options.stop_at_first:
            raise Cut(FIRST_REFUTATION)
        search.pace.refuted_at = self._time.refuted_at or search.pace.refuted_at

    def look(self, abouts: Iterable[PropertyInstance], states: int) -> list[EngineRun]:
        """Try what a large proof has seen broken in so many states; the first time, also search in single orders.

        Returns these searches.
        """
        self.try_suspected(states, self._suspected)
        if self._is_large:
            return []
        self._is_large = True
        options = self.options.after(time.monotonic() - self._time.started)
        for run in refute(self.compiled, self.still_open(abouts), options, self.engine):
            self.runs.append(run)
            self._tell(run)
        return self.runs

    def try_suspected(self, states: int, abouts: Collection[PropertyInstance]) -> None:
        """Try in the whole system what a proof with so many states has seen broken of these properties."""
        for about, suspected in self._suspected.items():
            self._suspected[about] = ()
            is_open = about in abouts and self.still_open([about])
            answer = of_whole(suspected, self.compiled) if suspected and is_open else None
            if answer is not None:
                self.answers.append(answer)
                self._tell(attrs.evolve(self.begun, answers=(answer,), states=states))

    @property
    def refuted(self) -> list[Answer]:
        """All that is refuted here."""
        return [*self.answers, *(answer for run in self.runs for answer in run.answers)]

    @property
    def is_enough(self) -> bool:
        """Whether something is refuted, and the check may not continue after that, or not any longer."""
        return self._time.refuted_at is not None and (self.options.stop_at_first or self._time.left() == 0)

    def still_open(self, abouts: Iterable[PropertyInstance]) -> list[PropertyInstance]:
        """Those that the first search left open, unless another claim about the same object is refuted here."""
        undecided = {each.about for each in self.begun.answers if each.verdict is Verdict.UNDETERMINED}
        refuted = {answer.about.key for answer in self.refuted}
        return [about for about in abouts if about in undecided and about.key not in refuted]

    def _seems_large(self, found: Sequence[int]) -> bool:
        """Whether a proof is far from its end. found: how many states it knew at the beginning of its last levels."""
        most = TIMES_IF_NEAR * self.options.postponed_states
        return found[-1] > self.options.postponed_states and expected_states(found, most) > most

    def _tell(self, run: EngineRun) -> None:
        """Pass refutations on at once, because the proof may take long."""
        self._time.note(refuted=bool(run.answers), resumed=False)
        self.options.on_first_run(run)
