"""A check in progress: first the whole system, then slices of it, within the time that is left."""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Collection, Iterable, Sequence
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any

import attrs
from attrs import field

from clusterproof.checker.checking.exchanged import for_exchanged_states
from clusterproof.checker.checking.noted import Noted
from clusterproof.checker.checking.selection import (
    OnRefuted,
    instances_of,
    named,
    out_of_scope,
    result_for,
    selected,
    tell_refuted,
    with_traces,
)
from clusterproof.checker.checking.single_faults import SHARE, SingleFaults
from clusterproof.checker.checking.within import refuse_closed, stays_within, with_leaving, without_leaving
from clusterproof.checker.engines.choice import Engine, engine_named, run_auto, run_learned
from clusterproof.checker.engines.verification import Verification, verify_engine
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.stop_reason import (
    FIRST_REFUTATION,
    INTERRUPTED,
    StoppedBy,
    states_bound,
    stopped_by,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.searching.answers import Answer, EngineRun
from clusterproof.checker.searching.checkpoints import CheckpointDirectory, Checkpoints
from clusterproof.checker.searching.judging import needs_every_state
from clusterproof.checker.searching.machines import RemoteSystem
from clusterproof.checker.searching.options import Options
from clusterproof.checker.searching.time_left import TimeLeft
from clusterproof.checker.symmetry.declared import check_symmetry
from clusterproof.checker.symmetry.exchanged import with_exchanged_states
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.instances import PropertyInstance
from clusterproof.system import System

if TYPE_CHECKING:
    from clusterproof.checker.slicing import Footprints

SEEN_FIRST = 30_000
"""After so many states, a first attempt ends if the growth of its levels says that it would not see them all."""

IF_NEAR = 16
"""A first attempt may find so many times its states while the end seems near: finding slices takes longer."""

IF_NEAR_FOR_EACH = 4
"""For each property, it may find at most so many times its states: a single one needs a single slice."""

POSTPONED_FOR_EACH, POSTPONED_IF_NEAR = 10, 100
"""The same two limits for a proof in which reports are written last. It is larger, because slices take all orders."""

LIMITS = {StoppedBy.SECONDS, StoppedBy.STATES, StoppedBy.MEMORY, StoppedBy.REFUTATION}
"""What stops a search that is too large."""

Results = dict[PropertyInstance, PropertyResult]


@define(eq=False, kw_only=True)
class Run:
    """The current check.

    fewer_faults: leave out faults that only make a counterexample shorter. postpones: see engines/postponed. broken:
    the properties, with the object, of which a counterexample was found although the system is too large for the
    shortest one. Their other claims are not searched. remote: where slices are searched, if not here.
    """

    system: System[Any]
    engine: Engine
    options: Options
    whole_first: int
    on_refuted: OnRefuted | None
    fewer_faults: bool
    postpones: bool = False
    remote: RemoteSystem | None = None
    whole: Compiled = field(init=False)
    noted: Noted = field(factory=Noted)
    unmerged: list[str] = field(factory=list)
    broken: set[tuple[str, str]] = field(factory=set)
    time: TimeLeft = field(init=False)
    single_faults: SingleFaults = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.time = TimeLeft(self.options.bounds.seconds, self.options.more_seconds)
        self.system = with_exchanged_states(self.system, always=not self.options.reductions)
        self.whole = Compiled(self.system)
        self.single_faults = SingleFaults(self.whole)
        if self.options.bounds.seconds is not None:
            self.options = attrs.evolve(self.options, until=self.time.started + self.options.bounds.seconds)

    @cached_property
    def footprints(self) -> Footprints:
        """What the functions read and write, which decides on the slices."""
        from clusterproof.checker.slicing import Footprints  # noqa: PLC0415  (few systems are sliced)

        found = Footprints(self.whole)
        found.vetted = frozenset()
        return found

    def keep(self, wanted: Checkpoints, chosen: Sequence[str] | None, how: Iterable[object]) -> None:
        """Save checkpoints from now on. how: the settings besides the options that influence the result."""
        if self.system.constraint is not None:
            message = "a check with a constraint cannot save checkpoints.\n"
            raise SpecError(message + "  leave out the checkpoints, or limit the actions with require(...)")
        from clusterproof.checker.engines.learned.machine_code.model_hash import model_hash  # noqa: PLC0415  (few runs need it)

        options = self.options
        decide = (*how, self.whole_first, options.stop_at_first, options.symmetry, options.fingerprint_bits)
        check = model_hash(self.whole, instances_of(self.whole, selected(self.system, chosen)), decide)
        self.options = attrs.evolve(options, checkpoints=CheckpointDirectory.opened(wanted, check))

    def check(self, chosen: Sequence[str] | None, *, sliced: bool, merged: bool) -> list[PropertyResult]:
        """The results, in the declared order of the properties.

        merged: follow one order of steps if others end the same, as far as possible.
        """
        if self.system.constraint is not None:  # a part, or one order of steps, would not show what is beyond it
            sliced = merged = False
            refuse_closed(self.whole)
        elif self.single_faults.are_several and self.options.bounds.seconds and self.options.checkpoints is None:
            self.time.share = 1.0 - SHARE
        wanted = instances_of(self.whole, selected(self.system, chosen))
        if needs_every_state(self.whole, wanted):
            sliced = merged = False
        results = {about: out for about in wanted if (out := out_of_scope(self.whole, about)) is not None}
        if merged:
            results |= self._prove([about for about in wanted if about not in results])
        inside = [about for about in wanted if about not in results]
        if inside or not wanted:
            with contextlib.suppress(UserCodeError):  # the search finds it too, and says after which steps
                # Where it stops depends on the time, and a checkpoint depends on which values were met, and in which
                # order.
                check_symmetry(self.whole if self.options.checkpoints is None else Compiled(self.system))
            if not sliced or self.whole_first:
                results |= self._explore_whole(inside, first_look=sliced)
            if sliced:
                results |= self._explore_slices(self._undecided(inside, results))
            if self.time.share < 1:
                self._try_single_faults(results)
        if not wanted and self.noted.error:  # with a property, the property reports it
            return [PropertyResult(name="actions", verdict=Verdict.ERROR, reason=self.noted.error)]
        results = for_exchanged_states(self.whole, results)
        said = {about.judged.name for about in wanted if results[about].verdict is not None}
        return [named(results[a], by_name=chosen is not None and a.judged.name not in said) for a in wanted]

    def _prove(self, abouts: Sequence[PropertyInstance]) -> Results:
        """Decide what can be decided without taking steps in all orders."""
        from clusterproof.checker.engines.instants import prove  # noqa: PLC0415  (few runs need it)

        proofs = prove(self.whole, abouts, self._remaining().for_proofs())
        self.unmerged += proofs.unmerged
        if stopped_by(proofs.left) is StoppedBy.USER:
            self.noted.interrupted = True
            return {about: result_for(about, Verdict.UNDETERMINED, INTERRUPTED) for about in abouts}
        if proofs.answers:
            self.noted.explorations.append(proofs.exploration)
            self.noted.engine = "instants"
            self.noted.fired |= {f"{instance.component}.{instance.name}" for instance in proofs.fired}
            self.noted.possible_marks |= proofs.marks
        return {answer.about: self._with_traces(answer, proofs.states) for answer in proofs.answers}

    def _explore_whole(self, abouts: Sequence[PropertyInstance], *, first_look: bool) -> Results:
        """Let the engine search the whole system. The first attempt stops before it becomes expensive."""
        options, looked = attrs.evolve(self._remaining(), on_first_run=partial(self._tell_early, abouts)), None
        if first_look:
            whole = options.bounds.states
            options = self._for_first_look(options, properties=len({about.judged.name for about in abouts}))
            looked = states_bound(options.bounds.states or 0) if options.bounds.states != whole else None
            self.whole.observe, self.whole.recall = self.footprints.note, self.footprints.recall
        run = without_leaving(self.engine(self.whole, with_leaving(self.whole, abouts), options))
        self.unmerged += run.unmerged
        self.noted.assumptions += stays_within(self.whole, run)
        self.whole.observe = self.whole.recall = None
        if first_look:
            self.footprints.vetted = run.merged
        self.time.note(refuted=any(a.verdict is Verdict.REFUTED for a in run.answers), resumed=run.resumed)
        self.noted.join(Noted.of(self.whole, run, first_look=looked))
        results = {answer.about: self._with_traces(answer, run.states_behind(answer)) for answer in run.answers}
        self.broken |= {a.about.key for a in run.answers if not all(one.shortest for one in a.counterexamples)}
        tell_refuted(results.values(), self.on_refuted)
        return results

    def _for_first_look(self, options: Options, *, properties: int) -> Options:
        """The options with the limits on states after which slices are expected to take less time."""

        def states(times: int = 1) -> int:
            return int(min(times * self.whole_first, options.bounds.states or math.inf))

        bounds = attrs.evolve(options.bounds, states=min(states(), SEEN_FIRST))
        near = states(min(IF_NEAR, IF_NEAR_FOR_EACH * properties))
        limited = attrs.evolve(options, bounds=bounds, states_if_near=near)
        if not self.postpones or options.checkpoints is not None or not options.symmetry:
            return limited
        near = states(min(POSTPONED_IF_NEAR, POSTPONED_FOR_EACH * properties))
        return attrs.evolve(limited, postponed_states=states(), postponed_if_near=near)

    def _with_traces(self, answer: Answer, states_seen: int) -> PropertyResult:
        return with_traces(self.whole, answer, states_seen, fewer_faults=self.fewer_faults)

    def _tell_early(self, abouts: Collection[PropertyInstance], run: EngineRun) -> None:
        """Pass on what a search has refuted, while others still follow."""
        refuted = [a for a in run.answers if a.verdict is Verdict.REFUTED and a.about in abouts]
        self.time.note(refuted=bool(refuted), resumed=False)
        tell_refuted((self._with_traces(answer, run.states) for answer in refuted), self.on_refuted)

    def _undecided(self, abouts: Sequence[PropertyInstance], results: Results) -> list[PropertyInstance]:
        """What was not searched yet, or left undecided by a search that did not find every state."""
        ended = all(one.exhaustive for one in self.noted.explorations)
        undecided = {about for about, result in results.items() if result.verdict is Verdict.UNDETERMINED and not ended}
        left = (about for about in abouts if about not in results or about in undecided)
        return [about for about in left if about.key not in self.broken]

    def _explore_slices(self, abouts: Sequence[PropertyInstance]) -> Results:
        """Let the engine search only what each group of properties depends on."""
        over = self._is_over()
        if over or not abouts:
            return {about: result_for(about, Verdict.UNDETERMINED, over) for about in abouts}
        from clusterproof.checker.checking.slices import explore_slices  # noqa: PLC0415  (few systems are sliced)
        from clusterproof.checker.slicing import Limits, Plan  # noqa: PLC0415

        large = self.engine is run_auto and self.noted.engine == "learned"  # then the slices are hardly small either
        engine = run_learned if large else self.engine
        try:
            plan = Plan.of(self.footprints, abouts, Limits.within(self.time.left()))
            results, noted = explore_slices(
                plan,
                engine,
                self.options,
                self.time,
                self.on_refuted,
                fewer_faults=self.fewer_faults,
                remote=self.remote,
            )
        except KeyboardInterrupt:  # between searches; the answers for the whole system stay
            self.noted.interrupted = True
            return {about: result_for(about, Verdict.UNDETERMINED, INTERRUPTED) for about in abouts}
        self.noted.join(noted)
        return results

    def _try_single_faults(self, results: Results) -> None:
        """Use the rest of the time to find out what holds if only one kind of fault happens."""
        self.time.share = 1.0
        unknown = [about for about, result in results.items() if result.verdict is Verdict.UNDETERMINED]
        if not unknown or self._is_over() or not any(stopped_by(one.cut) in LIMITS for one in self.noted.explorations):
            return

        def search(part: Compiled, abouts: Sequence[PropertyInstance], later: int) -> EngineRun:
            seconds = (self.time.left() or 0.0) / (later + 1)
            bounds = attrs.evolve(self.options.bounds, seconds=seconds)
            return self.engine(
                part, abouts, attrs.evolve(self.options, bounds=bounds, until=time.monotonic() + seconds)
            )

        decided, told = self.single_faults.search(unknown, search)
        for about, text in told.items():
            known = results[about]
            results[about] = attrs.evolve(known, reason=f"{known.reason}; {text}")
        found = {about: self._with_traces(answer, 0) for about, answer in decided.items()}
        results |= found
        tell_refuted(found.values(), self.on_refuted)

    def _is_over(self) -> str:
        """Why the search ends here; empty if it continues."""
        if self.noted.interrupted:
            return INTERRUPTED
        if self.options.stop_at_first and self.time.refuted_at is not None:
            return FIRST_REFUTATION
        return self.time.over() if self.time.left() == 0 else ""

    def _remaining(self) -> Options:
        """The options with the remaining seconds, of the time limit and after the first counterexample."""
        return attrs.evolve(self.options, bounds=attrs.evolve(self.options.bounds, seconds=self.time.left()))

    def verified(self, chosen: Sequence[str] | None, states: int, engine: str) -> Verification:
        """The engine compared with the reference engine on the first states of the whole system, without reductions."""
        wanted = instances_of(self.whole, selected(self.system, chosen))
        inside = [about for about in wanted if out_of_scope(self.whole, about) is None]
        options = attrs.evolve(self.options, until=math.inf)
        return verify_engine(self.whole, inside, options, states=states, engine=engine_named(engine), called=engine)

    def never(self, *, fault: bool) -> tuple[str, ...]:
        """The actions (or faults) that never changed anything."""
        names = dict.fromkeys(f"{i.component}.{i.name}" for i in self.whole.instances if i.fault is fault)
        return tuple(name for name in names if name not in self.noted.fired) if self.noted.explorations else ()
