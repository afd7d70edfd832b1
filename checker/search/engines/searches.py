"""Several searches of one system, with one answer for each property: no counterexample is lost between them."""

from collections.abc import Iterable

import attrs
from attrs import field

from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.statistics import joined_statistics
from clusterproof.checker.results.stop_reason import (
    ALL_DECIDED,
    FIRST_REFUTATION,
    INTERRUPTED,
    StoppedBy,
    StopReason,
    stopped_by,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import define
from clusterproof.runtime.instances import PropertyInstance

CONTRADICTION = (
    "two searches contradict each other: one found a trace, which --out saves, and the other says that there is none. "
    "This is a bug in clusterproof; please report it, and check with --reductions off"
)

LIMITS = {StoppedBy.STATES, StoppedBy.CALLS, StoppedBy.SECONDS, StoppedBy.MEMORY}
"""The reasons to stop after which another search may take over."""


@define(eq=False)
class Searches:
    """The combined answers of several searches."""

    options: Options
    time: TimeLeft = field(init=False)
    first: EngineRun = field(init=False)
    """The first search, which has an answer for every property."""
    runs: list[EngineRun] = field(init=False, factory=list)
    """The searches whose states the result counts."""
    answers: dict[PropertyInstance, EngineAnswer] = field(init=False, factory=dict)
    unmerged: list[str] = field(init=False, factory=list)
    """The reasons that prevented partial-order reduction."""
    _interrupted: bool = field(init=False, default=False)

    def __attrs_post_init__(self) -> None:
        self.time = TimeLeft(self.options.bounds.seconds, self.options.more_seconds)

    def add(self, run: EngineRun, *, repeated: bool = False) -> None:
        """Keep the answers of a search. With `repeated`, its states do not count, because the next one finds them."""
        if not self.answers:
            self.first = run
        if not repeated:
            self.runs.append(run)
        self._interrupted |= stopped_by(run.cut) is StoppedBy.USER
        self.keep(run.answers, run.states)

    def keep(self, answers: Iterable[EngineAnswer], states: int) -> None:
        """Keep answers that were found among this many states. New refutations are passed on at once."""
        refuted = []
        for answer in answers:
            known = self.answers.get(answer.instance)
            both = self.answers[answer.instance] = answer if known is None else joined_answer(known, answer)
            if both.verdict is Verdict.REFUTED and (known is None or known.verdict is not Verdict.REFUTED):
                refuted.append(both)
        self.time.note(refuted=bool(refuted), resumed=False)
        if refuted:
            self.options.on_refuted(refuted, states)

    def still_open(self) -> list[PropertyInstance]:
        """The undecided properties, except those whose object has a counterexample that may not be the shortest.

        None is left if nobody has asked for them, because no search goes on for their sake.
        """
        answers = self.answers.values()
        refuted = {each.instance.key for each in answers if not all(one.shortest for one in each.counterexamples)}
        undecided = [each.instance for each in answers if each.verdict is Verdict.UNDETERMINED]
        left = [each for each in undecided if each.key not in refuted]
        return [] if all(each.is_incidental for each in left) else left

    @property
    def is_stopped(self) -> bool:
        """Whether the user wants no more answers."""
        return self._interrupted or (self.options.stop_at_first and self.time.refuted_at is not None)

    def reason_to_stop(self) -> StopReason | None:
        """Why no search may follow; None if one may."""
        if self.is_stopped:
            return INTERRUPTED if self._interrupted else FIRST_REFUTATION
        return self.time.over() if self.time.left() == 0 else None

    def remaining(self) -> Options:
        """The options with the remaining seconds, of the time limit and after the first counterexample."""
        return self.options.bounded(seconds=self.time.left())

    def with_time_limit(self, run: EngineRun) -> EngineRun:
        """If a search ran out of its remaining seconds, name the overall limit as its reason to stop."""
        return run.stopped_by(self.time.over()) if stopped_by(run.cut) is StoppedBy.SECONDS else run

    def stop(self, why: StopReason) -> None:
        """End without another search. Undecided properties get this reason."""
        self.runs = [run for run in self.runs if run is not self.first]
        left = (each for each in self.answers.values() if each.verdict is Verdict.UNDETERMINED)
        self.add(attrs.evolve(self.first, cut=why, answers=tuple(each.explained(why) for each in left)))

    def result(self) -> EngineRun:
        """The last search, with the answers of all."""
        *earlier, last = self.runs
        is_enough = last.postponed or (last is self.first and not self.still_open())  # or another search would follow
        if is_enough and stopped_by(last.cut) in LIMITS:
            last = attrs.evolve(last, cut=ALL_DECIDED)
        return attrs.evolve(
            last,
            answers=tuple(self.answers.values()),
            fired=frozenset().union(*(run.fired for run in self.runs)),
            marks=frozenset().union(*(run.marks for run in self.runs)),
            possible_marks=frozenset().union(*(run.possible_marks for run in self.runs)),
            statistics=joined_statistics([one for run in self.runs for one in run.statistics]),
            unmerged=tuple(self.unmerged),
            earlier=(*(attrs.evolve(run, first_look=stopped_by(run.cut) in LIMITS) for run in earlier), *last.earlier),
        )


def joined_answer(earlier: EngineAnswer, later: EngineAnswer) -> EngineAnswer:
    """Combine two answers for one property, with the counterexamples of both. A contradiction is an ERROR."""
    if earlier.verdict is Verdict.UNDETERMINED:
        return later
    if later.verdict is Verdict.UNDETERMINED:
        return earlier
    by_claim = {each.says: each for each in later.counterexamples}
    shown = [*later.counterexamples, *(each for each in earlier.counterexamples if each.says not in by_claim)]
    both = attrs.evolve(
        earlier if earlier.verdict is Verdict.ERROR else later,
        counterexamples=tuple(sorted(shown, key=lambda each: len(each.path.steps))),
    )
    if both.verdict is Verdict.ERROR or earlier.verdict is later.verdict:
        return both
    return attrs.evolve(both, needs="").with_evidence(Kind.CONTRADICTION, Source.SEARCH, CONTRADICTION)
