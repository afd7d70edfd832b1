"""Differential testing: compares an engine with the reference engine on the first states of the same system.

The reference engine searches them without a cache, and calls every function twice. It uses no reduction. If not
all states are compared, complete breadth-first levels are, so that both engines stop at the same place.
"""

import math
from collections.abc import Iterable, Iterator, Sequence
from functools import partial

import attrs

from clusterproof.checker.results.stop_reason import StoppedBy, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.replay.building import RUN
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun, has_clock, located
from clusterproof.checker.search.shared.breadth_first import Search
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.shared.monitor import LIVENESS, Monitor
from clusterproof.checker.search.shared.options import Engine, Options
from clusterproof.data_classes import define, frozen
from clusterproof.errors import ImpureError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.system import Bounds


@frozen(kw_only=True)
class Verification:
    """The result of a comparison."""

    states: int
    """The number of states that were compared."""
    depth: int
    """The distance of the farthest one."""
    whole: bool = False
    """These were all states of the scope."""
    difference: str = ""
    """The difference and its location; empty if there is none."""
    interrupted: bool = False
    """There is no result."""

    @property
    def succeeded(self) -> bool:
        """Whether everything that was compared is equal."""
        return not self.difference and not self.interrupted

    def __str__(self) -> str:
        if self.interrupted:
            return "interrupted before the engines were compared"
        extent = f"all {self.states:,} states" if self.whole else f"{self.states:,} states, to depth {self.depth}"
        if self.difference:
            return self.difference
        return f"{extent}: the reference engine gives the same answers, and every function gave the same result twice"


def verify_engine(
    compiled: Compiled,
    property_instances: Sequence[PropertyInstance],
    options: Options,
    *,
    states: int,
    engine: Engine,
    called: str = "the engine",
) -> Verification:
    """Compare an engine with the reference engine.

    options: the options of the engine's run; their bounds on states and time are ignored.
    states: the approximate number of states to compare. The first level is always compared.
    """
    only_to_depth = attrs.evolve(
        options,
        bounds=Bounds(depth=options.bounds.depth),
        stop_at_first=False,
        more_seconds=math.inf,
        progress=None,
        calls_twice=False,
        saves_in=None,
        symmetry=False,
    )
    instances = [*property_instances, PropertyInstance(prop=RUN)]
    return _Comparison(compiled, instances, only_to_depth, engine, called).verification(states)


@define(eq=False)
class _Comparison:
    """One system, searched by an engine and by the reference engine."""

    compiled: Compiled
    property_instances: Sequence[PropertyInstance]
    options: Options
    engine: Engine
    called: str

    def verification(self, states: int) -> Verification:
        """Search with both engines, compare, and locate a difference."""
        search = self._survey(states)
        if isinstance(search.error, ImpureError):
            wrong = located(search.error, search.path(search.error_state).steps).text
            return Verification(states=search.states, depth=search.depth, difference=wrong)
        options = self.options
        if stopped_by(search.cut) is StoppedBy.STATES:  # the last level may be incomplete
            options = self._to_depth(max(search.depth - 1, 1))
        expected = self._reference(self.compiled, self.property_instances, options)
        done = partial(Verification, states=expected.states, depth=expected.depth, whole=expected.cut is None)
        if StoppedBy.USER in (stopped_by(search.cut), stopped_by(expected.cut)):
            return done(interrupted=True)
        wrong = next((answer.reason for answer in expected.answers if answer.verdict is Verdict.ERROR), "")
        if wrong:
            return done(difference=wrong)
        try:
            found = self.engine(self.compiled, self.property_instances, options)
        except ImpureError as error:
            return done(difference=str(error))
        if stopped_by(found.cut) is StoppedBy.USER:
            return done(interrupted=True)
        differences = list(_differences(expected, found))
        if not differences:
            return done()
        message = f"{self.called} and the reference engine disagree: {'; '.join(differences)}"
        return done(difference=f"{message}{self._locate(search, expected.depth)}")

    def _survey(self, states: int) -> Search:
        """A search for about this many states, which gives the depth of the comparison and the path to each state."""
        compiled = self.compiled
        before = compiled.evaluate_with, compiled.enabled_with
        remember(compiled)
        try:
            search = Search(compiled, self.options.bounded(states=states), Monitor((), compiled.judge))
            search.run()
        finally:
            compiled.evaluate_with, compiled.enabled_with = before
        return search

    def _reference(
        self, compiled: Compiled, property_instances: Sequence[PropertyInstance], options: Options
    ) -> EngineRun:
        return run_reference(compiled, property_instances, attrs.evolve(options, memo=False, calls_twice=True))

    def _to_depth(self, depth: int) -> Options:
        least = depth if self.options.bounds.depth is None else min(depth, self.options.bounds.depth)
        return attrs.evolve(self.options, bounds=Bounds(depth=least))

    # ---------------------------------------------------------------- locating a difference
    def _locate(self, search: Search, depth: int) -> str:
        """Name the function that differs and the path to its state, if it also differs in isolation."""
        rows = [row for number, row in enumerate(search.rows) if row and search.depth_of(number) < depth]
        suspects: list[list[Instance]] = [[]] if has_clock(self.compiled) else []
        for suspect in (*suspects, *([instance] for instance in self.compiled.instances)):
            if self._differs(suspect, rows):
                blamed = rows.index(self._first_wrong(suspect, rows))
                culprit = str(suspect[0]) if suspect else str(self.compiled.clock)
                return "; " + located(ValueError(f"{culprit} differs"), search.path(blamed).steps).text
        return ""

    def _first_wrong(self, suspect: Sequence[Instance], rows: Sequence[str]) -> str:
        """The first of these rows on which the engines differ, by bisection."""
        fine, wrong = 0, len(rows)
        while wrong - fine > 1:
            middle = (fine + wrong) // 2
            if self._differs(suspect, rows[:middle]):
                wrong = middle
            else:
                fine = middle
        return rows[wrong - 1]

    def _differs(self, suspect: Sequence[Instance], rows: Sequence[str]) -> bool:
        """Whether a single step from these rows differs if only these instances act."""
        part = self.compiled.with_instances(suspect)
        part.starts = tuple(rows)
        options, nothing = self._to_depth(1), [PropertyInstance(prop=RUN)]
        expected, found = (explore(part, nothing, options) for explore in (self._reference, self.engine))
        return any(_differences(expected, found))


def _differences(expected: EngineRun, found: EngineRun) -> Iterator[str]:
    """The differences between two runs."""
    for name in ("states", "transitions", "stuttering", "depth"):
        ours, theirs = getattr(found, name), getattr(expected, name)
        if ours != theirs:
            yield f"{ours:,} {name}, not {theirs:,}"
    for depth, (ours, theirs) in enumerate(zip(found.levels, expected.levels, strict=False)):
        if ours != theirs:
            yield f"at depth {depth} {ours}, not {theirs}"
            break
    unshared = (set(found.rows) ^ set(expected.rows)) - {""} if found.rows else ()
    if unshared:
        yield f"{len(unshared):,} states were found by only one of them"
    if set(found.exhausted) != set(expected.exhausted):
        yield "they ran out of ids in different pools"
    if found.fired != expected.fired:
        yield f"only one of them saw {_listed(found.fired ^ expected.fired)}"
    if found.marks != expected.marks:
        yield f"only one of them met {_listed(found.marks ^ expected.marks)}"
    for ours, theirs in zip(found.answers, expected.answers, strict=True):
        if _summary(ours) != _summary(theirs):
            name = f"{theirs.instance.prop.name} {theirs.instance.object_name}".strip()
            yield f"for {name} they say {_text(ours)} and {_text(theirs)}"


def _summary(answer: EngineAnswer) -> object:
    """The verdict, and for each claim the numbers of steps and faults in its trace. All loops count as equal."""
    if answer.instance.prop.kind in LIVENESS:
        return answer.verdict
    shown = ((c.says, len(c.path.steps), sum(by.fault for by, _ in c.path.steps)) for c in answer.counterexamples)
    return answer.verdict, set(shown)


def _text(answer: EngineAnswer) -> str:
    word = "nothing" if answer.verdict is None else answer.verdict.value
    lengths = ", ".join(f"{c.says!r} in {len(c.path.steps)} steps" for c in answer.counterexamples)
    return f"{word} ({lengths})" if lengths else word


def _listed(names: Iterable[object]) -> str:
    return ", ".join(sorted(map(str, names)))
