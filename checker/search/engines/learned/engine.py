"""Plans the searches of the learned engine, which trades start-up time for speed.

It loads compiled code, and calls a function once for each combination of values that it reads. That pays if values
repeat in many states, but not in small systems or if every state has values of its own. It stores fingerprints instead
of states (hash compaction), which saves memory at a tiny risk of missing a state.

With symmetry reduction there are up to three rounds. The first answers what merged states can answer. The second
distinguishes the ids of properties about single objects: liveness of one id, or one of several ids with different
initial values. The third searches the rest without merging, in a large system after a short search for suspected loops.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import Any

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.results.evidence import Kind
from clusterproof.checker.results.statistics import joined_statistics
from clusterproof.checker.results.stop_reason import (
    FIRST_REFUTATION,
    INTERRUPTED,
    NO_TIME,
    StoppedBy,
    StopReason,
    stopped_by,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.exploration import Explored, explore
from clusterproof.checker.search.engines.learned.family_findings import answer_renamed
from clusterproof.checker.search.engines.learned.orbits.classes import (
    Classes,
    SymmetryLost,
    find_classes,
    name_of,
    used_new_pools,
)
from clusterproof.checker.search.engines.learned.orbits.merging import merging_saves_little
from clusterproof.checker.search.engines.learned.orbits.property_families import (
    families,
    missing_members,
    split_by_initial_states,
    without_ids_of,
)
from clusterproof.checker.search.engines.learned.splitting import run_split
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun, engine_answer
from clusterproof.checker.search.shared.monitor import LIVENESS, needs_every_state
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.rows import JoinedRows
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.claims import Property
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

Instances = Sequence[PropertyInstance]

LARGE_STATES = 20_000
"""With more merged states, a search of all states without merging takes too long to wait for a suspected loop."""


def run(compiled: Compiled, properties: Instances, options: Options) -> EngineRun:
    """Search a compiled system, and check the properties."""
    unmerged = needs_every_state(compiled, properties) or options.symmetry is False or not options.reductions
    if options.merge_at_once and compiled.system.symmetric and not unmerged:
        return _Rounds(compiled, tuple(properties), options).run()
    # Split sets cannot be merged, but mostly save more time than merging does.
    if unmerged or merging_saves_little(compiled) or compiled.system.symmetric:
        run = run_split(compiled, properties, options, may_merge=not unmerged)
        if run is not None:
            return run
    if unmerged:
        return explore(compiled, properties, options).run
    return _Rounds(compiled, tuple(properties), options).run()


@define(eq=False)
class _Rounds:
    """The searches of one run with symmetry reduction."""

    compiled: Compiled
    properties: tuple[PropertyInstance, ...]
    options: Options
    excluded: set[Any] = field(init=False, factory=set)
    """The id types that turned out not to be interchangeable."""
    distinguished: dict[Property[Any], frozenset[Any]] = field(init=False, factory=dict)
    """The id types that each property distinguishes."""
    told_apart: set[tuple[str, Any]] = field(init=False, factory=set)
    """The names of the functions because of which the next search merges less, each with the id type."""
    unmerged: set[PropertyInstance] = field(init=False, factory=set)
    """The properties that need a search without merging."""
    runs: list[EngineRun] = field(init=False, factory=list)
    answers: dict[PropertyInstance, EngineAnswer] = field(init=False, factory=dict)
    answered_first: frozenset[PropertyInstance] = field(init=False, default=frozenset())
    """The properties that the first search has answered."""
    time: TimeLeft = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.time = TimeLeft(self.options.bounds.seconds, self.options.more_seconds)

    def run(self) -> EngineRun:
        """Search until every property has its answer."""
        for explore_some in (
            self._search_merged,
            self._search_single_ids,
            self._find_near_loops,
            self._search_unmerged,
        ):
            pending = [instance for instance in self.properties if instance not in self.answers]
            over = self._reason_to_stop()
            if over:
                left = {instance: engine_answer(instance, Kind.GAP, over) for instance in pending}
                self.answers |= left
                break
            if pending or not self.runs:
                explore_some(pending)
        return self._combined()

    # ---------------------------------------------------------------- rounds
    def _search_merged(self, pending: Instances) -> None:
        """Answer everything that merged states can answer."""

        def choose(classes: Classes) -> tuple[Instances, Classes]:
            classes = split_by_initial_states(self.compiled, pending, classes)
            others = missing_members(self.compiled, pending, classes)
            return [*pending, *others], classes

        self._explore(pending, choose)

    def _search_single_ids(self, pending: Instances) -> None:
        """Answer properties about single ids, which are distinguished; for equal ids, one of them is enough."""
        pending = [instance for instance in pending if instance not in self.unmerged]
        if not pending:
            return
        others: dict[PropertyInstance, list[PropertyInstance]] = {}

        def choose(classes: Classes) -> tuple[Instances, Classes]:
            others.clear()
            property_instances: list[PropertyInstance] = []
            distinguished = frozenset().union(*(self.distinguished.get(instance.prop, ()) for instance in pending))
            classes = classes.without(distinguished)
            for family in families(self.compiled, pending, split_by_initial_states(self.compiled, pending, classes)):
                uniform = family.uniform and family.members[0].prop.kind in LIVENESS
                property_instances += family.members[:1] if uniform else family.members
                others[family.members[0]] = [*family.members[1:]] if uniform else []
            return property_instances, without_ids_of(property_instances, classes)

        classes = self._explore(pending, choose)
        for instance, members in others.items():
            unanswered = [one for one in members if instance in self.answers and one not in self.answers]
            for other in unanswered:
                answer = answer_renamed(self.compiled, self.answers[instance], other, classes)
                if answer is not None:
                    self.answers[other] = answer

    def _find_near_loops(self, pending: Instances) -> None:
        """Refute what the first states without merging can, because a search looks for loops only when it ends."""
        suspected = [instance for instance in pending if instance in self.unmerged]
        if not suspected or self.runs[-1].states <= LARGE_STATES or self.options.saves_in is not None:
            return
        near = self._remaining().with_at_most(self.runs[-1].states)  # at most as much again
        near = attrs.evolve(near, states_if_near=0, find_ends=False, between_levels=lambda *_: None)
        explored = explore(self.compiled, suspected, near)
        if stopped_by(explored.run.cut) is StoppedBy.USER:
            self._record(explored)
            return
        # The run is not recorded, because its bound must not void the proofs of the complete searches.
        refuted = {answer.instance: answer for answer in explored.run.answers if answer.verdict is Verdict.REFUTED}
        self.answers |= refuted
        self.time.note(refuted=bool(refuted), resumed=False)

    def _search_unmerged(self, pending: Instances) -> None:
        """Answer the rest, without merging anything."""
        self._record(explore(self.compiled, pending, self._remaining()))

    def _explore(self, pending: Instances, choose: Callable[[Classes], tuple[Instances, Classes]]) -> Classes:
        """Search until no symmetry is lost, and return the classes. `choose` selects properties and classes."""
        while True:
            classes = self._classes()
            self.told_apart.update(classes.told_apart)
            property_instances, chosen = choose(classes)
            try:
                if chosen.of:
                    self._record(explore(self.compiled, property_instances, self._remaining(), chosen))
                else:
                    self._record(explore(self.compiled, pending, self._remaining()))
            except SymmetryLost as lost:
                self.excluded |= lost.hints
                self.told_apart.update((lost.function, hint) for hint in lost.hints if lost.function)
            else:
                return classes

    def _classes(self) -> Classes:
        """The ids that seem to be interchangeable."""
        try:
            return self._found_classes()
        except UserCodeError, ImpureError:  # the search reports it with a trace
            return Classes(of=())

    def _found_classes(self) -> Classes:
        """Find the classes, or reuse those of an earlier search of the system if no new pool was used since."""
        known = {} if self.compiled.shared_cache is None else self.compiled.shared_cache.classes
        key = frozenset(self.excluded)
        if key not in known or used_new_pools(self.compiled, known[key]):
            known[key] = find_classes(self.compiled, without=self.excluded, until=self.options.until)
        found: Classes = known[key]
        return found

    # ---------------------------------------------------------------- results
    def _record(self, explored: Explored) -> None:
        told_apart = sorted((function, name_of(hint)) for function, hint in self.told_apart)
        run = attrs.evolve(explored.run, told_apart=tuple(told_apart))
        self.told_apart.update((prop.name, hint) for prop, hints in explored.distinguished.items() for hint in hints)
        self.unmerged |= explored.unmerged
        self.distinguished |= explored.distinguished
        self.runs.append(run)
        found = [answer for answer in run.answers if answer.instance not in explored.unknown]
        self.answers |= {answer.instance: answer for answer in found}
        if len(self.runs) == 1:
            self.answered_first = frozenset(self.answers)
        refuted = any(answer.verdict is Verdict.REFUTED for answer in self.answers.values())
        self.time.note(refuted=refuted, resumed=run.resumed)
        if run.resumed:  # the limit may be a share of a larger one, which does not count the reading of earlier results
            self.time.started = work_clock.now()

    def _reason_to_stop(self) -> StopReason | None:
        """Why nothing more is searched; None if the search continues."""
        if not self.runs:
            return None
        if stopped_by(self.runs[-1].cut) is StoppedBy.USER:
            return INTERRUPTED
        if (cut := self.runs[-1].cut) and cut.by is StoppedBy.VALUES:  # the next search would have the same values
            return cut
        if self.options.stop_at_first and self.time.refuted_at is not None:
            return FIRST_REFUTATION
        left = self._remaining().bounds.seconds
        if left is None or left > 0:
            return None
        return next((run.cut for run in reversed(self.runs) if run.cut is not None), NO_TIME)

    def _remaining(self) -> Options:
        """The options with the remaining seconds, of the time limit and after the first counterexample."""
        if not self.runs and not self.excluded:
            return self.options
        return attrs.evolve(self.options, bounds=attrs.evolve(self.options.bounds, seconds=self.time.left()))

    def _combined(self) -> EngineRun:
        """The last search, with the answers of all."""
        *earlier, last = self.runs
        return attrs.evolve(
            last,
            answers=tuple(self.answers[instance] for instance in self.properties),
            cut=next((run.cut for run in self.runs if run.cut is not None), None),
            exhausted=_union(run.exhausted for run in self.runs),
            fired=frozenset().union(*(run.fired for run in self.runs)),
            marks=frozenset().union(*(run.marks for run in self.runs)),
            diagnostics=_union(run.diagnostics for run in self.runs),
            statistics=joined_statistics([one for run in self.runs for one in run.statistics]),
            rows=JoinedRows(tuple(run.rows for run in self.runs)),
            merged=frozenset().union(*(run.merged for run in self.runs)) - self.excluded,
            earlier=tuple(earlier),
            answered_first=self.answered_first,
            resumed=all(run.resumed for run in self.runs),
        )


def _union(parts: Iterable[Iterable[str]]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(one for part in parts for one in part))
