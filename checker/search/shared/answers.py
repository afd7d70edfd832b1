"""The answers of an engine, and the rules that derive them from a search."""

from collections.abc import Callable, Collection, Iterable, Sequence
from functools import partial
from typing import Any

from attrs import evolve, field

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.results.audit import Audit
from clusterproof.checker.results.evidence import Evidence, Judged, Kind, Source
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.reasons import (
    NEVER_GIVEN,
    NO_CLAIM,
    Raised,
    states_seen,
)
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import SearchCounts
from clusterproof.checker.results.statistics import FunctionStatistics
from clusterproof.checker.results.stop_reason import FIRST_REFUTATION, INTERRUPTED, NO_TIME_FOR_LOOPS, StopReason
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.graphs import liveness
from clusterproof.checker.search.graphs.stalling import NoTimeLeftError
from clusterproof.checker.search.shared.breadth_first import LevelCounts, Path, SearchState, StepName
from clusterproof.checker.search.shared.fixed_claims import MAY_CLAIM_MORE
from clusterproof.checker.search.shared.growth import growing_field
from clusterproof.checker.search.shared.monitor import LIVENESS, Finding
from clusterproof.checker.search.shared.rows import ListedRows, Rows
from clusterproof.claims import RESPONSES, Property
from clusterproof.data_classes import frozen
from clusterproof.errors import ImpureError, UnsupportedStep, UserCodeError
from clusterproof.fairness import Fairness
from clusterproof.limits import Limit
from clusterproof.notices import Notice
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance, Step
from clusterproof.wording import dashed


@frozen(kw_only=True)
class Counterexample:
    """An execution that refutes a property, or that is a witness for `reachable`."""

    instance: PropertyInstance
    says: str
    """The text of the claim."""
    path: Path
    loop_from: int | None = None
    """The index of the row to which the last step returns."""
    stutters: bool = False
    """Whether nothing happens after the last step."""
    starved: tuple[liveness.Starved, ...] = ()
    """The enabled instances that the loop never takes."""
    shortest: bool = False
    """Whether a breadth-first search has found it. Only for a liveness property may a shorter one exist then."""
    waits: tuple[int, ...] = ()
    """The steps of the clock, counted from 1, that its trace shows, because the explorer has given them numbers."""


@frozen(kw_only=True)
class EngineAnswer(Judged):
    """An engine's answer for one property instance."""

    instance: PropertyInstance
    counterexamples: tuple[Counterexample, ...] = ()
    needs: str = ""
    """The action that the property needs and that never happened."""
    limits: tuple[Limit, ...] = field(default=(), eq=False)
    reductions: frozenset[Reduction] = field(default=frozenset(), eq=False)
    """The reductions of the search that gave the answer."""

    def using(self, *reductions: Reduction) -> EngineAnswer:
        """The same answer, from a search that used these reductions, too."""
        return evolve(self, reductions=self.reductions.union(reductions))


def engine_answer(
    instance: PropertyInstance, kind: Kind, *reasons: str | Notice | None, needs: str = ""
) -> EngineAnswer:
    """The answer of a search that has no trace to show."""
    return EngineAnswer(instance=instance, evidence=(Evidence.of(kind, Source.SEARCH, *reasons),), needs=needs)


def shown_by(found: Sequence[Counterexample], source: Source) -> EngineAnswer:
    """The answer that some runs give: they refute their property, or they meet their goal."""
    first = found[0]
    answer = EngineAnswer(instance=first.instance, counterexamples=tuple(found))
    if first.instance.prop.kind == "reachable":
        return answer.with_evidence(Kind.WITNESS, source)
    return answer.with_evidence(Kind.COUNTEREXAMPLE, source, first.says)


@frozen(kw_only=True)
class EngineRun(SearchCounts):
    """The result of an engine: an answer for each property instance, in the given order, and facts about the search."""

    engine: str
    answers: tuple[EngineAnswer, ...]
    cut: StopReason | None = field()
    """Without the default, so that no engine can forget to say that it stopped early; the same for `exhausted`."""
    exhausted: tuple[str, ...] = field()
    fired: frozenset[Instance]
    """The instances that changed a state."""
    marks: frozenset[str]
    diagnostics: tuple[str, ...] = ()
    rows: Rows = field(default=ListedRows(), repr=False)
    levels: Sequence[LevelCounts] = field(default=(), repr=False)
    statistics: Sequence[FunctionStatistics] = field(default=(), repr=False)
    merged: frozenset[Any] = frozenset()
    """The id types by which states were merged. Every function was checked for symmetry in them."""
    earlier: Sequence[EngineRun] = field(default=(), repr=False)
    """Other searches that were needed, with their own counts."""
    look: EngineRun | None = field(default=None, repr=False)
    """The search with which the reference engine has found the system too large, if any."""
    answered_first: frozenset[PropertyInstance] = field(default=frozenset(), repr=False)
    """The properties whose answers come from the first of all searches."""
    error: Notice | None = None
    """The exception of an action, and the steps before it."""
    ends: Rows | None = field(default=None, repr=False)
    """The states in which runs may end, if they were requested and all runs end."""
    pauses: Rows | None = field(default=None, repr=False)
    """The states in which time passes."""
    turns: Rows | None = field(default=None, repr=False)
    """The states in which an action with last=True runs, or a run ends for a property with `without_fairness`."""
    postponed: bool = False
    """Whether some actions ran last: see engines/partial_order."""
    possible_marks: frozenset[str] = frozenset()
    """The `cover` marks in the source of the postponed actions."""
    symmetry_classes: Collection[tuple[Any, frozenset[Any]]] = ()
    """Each class of interchangeable ids that symmetry reduction used, with its type."""
    unmerged: tuple[str, ...] = ()
    """The obstacles to partial-order reduction."""
    audit: Audit | None = None
    """The random runs with which the engine itself has tested its proofs."""

    def states_behind(self, answer: EngineAnswer) -> int:
        """The number of states of the search that gave an answer."""
        return next((one.states for one in self.earlier if answer in one.answers), self.states)

    def stopped_by(self, why: StopReason) -> EngineRun:
        """The same run with another reason for stopping, which also replaces the old one in its answers."""
        answers = (one.explained(*(why if each == self.cut else each for each in one.reasons)) for one in self.answers)
        return evolve(self, cut=why, answers=tuple(answers))


FindLoop = Callable[[Finding], liveness.FairRun[Any] | None]
"""Looks for a fair run that violates a liveness property."""


def run_of(engine: str, search: SearchState, found: Iterable[EngineAnswer]) -> EngineRun:
    """The result of a search, with the facts that every engine has."""
    return EngineRun(
        engine=engine,
        answers=tuple(found),
        states=search.states,
        transitions=search.transitions,
        stuttering=search.stuttering,
        depth=search.depth,
        seconds=search.seconds,
        cut=search.cut,
        exhausted=tuple(search.exhausted),
        fired=frozenset(search.fired),
        marks=frozenset(search.marks_met),
        levels=search.level_counts,
        error=error_of(search),
        beyond=search.beyond,
    )


def answers(search: SearchState, findings: Sequence[Finding], find_loop: FindLoop) -> list[EngineAnswer]:
    """Decide every property from the result of a search."""
    answers: list[EngineAnswer] = []
    skipped: StopReason | None = None
    growing = None if search.cut is None or search.compiled.system.opaque else growing_field(search.compiled)
    for finding in findings:
        loops: list[Counterexample] = []
        if search.options.stop_at_first and any(a.verdict is Verdict.REFUTED for a in answers):
            skipped = skipped or FIRST_REFUTATION
        if finding.kind in LIVENESS and finding.error is None and not skipped:
            if search.options.is_late:
                skipped = NO_TIME_FOR_LOOPS
            else:
                try:
                    with immediate_interrupts():
                        if (found := find_loop(finding)) is not None:
                            stem = search.path(found.stem_state)
                            loops = [lasso_of(search.compiled, finding.instance, stem, found, partial(_row_of, search))]
                except KeyboardInterrupt:
                    skipped = INTERRUPTED
                except NoTimeLeftError:
                    skipped = NO_TIME_FOR_LOOPS
        answer = _answer(search, finding, loops, growing)
        if answer.verdict is not Verdict.REFUTED and skipped and finding.kind in LIVENESS:
            answer = engine_answer(finding.instance, Kind.GAP, skipped)
        if answer.verdict is Verdict.PROVED and finding.has_discarded_loop and search.beyond:
            answer = evolve(answer, limits=(Limit(LimitKind.DISCARDED_LOOP),))
        answers.append(answer)
    return answers


def _answer(
    search: SearchState, finding: Finding, loops: Sequence[Counterexample], growing: Notice | None
) -> EngineAnswer:
    """Decide one property. A search that stopped early proves nothing; a property without a claim was not checked.

    growing: advice on the field to limit, if the search stopped early.
    """
    instance = finding.instance
    shown = tuple(loops) or counterexamples_of(search, finding)
    answer = partial(engine_answer, instance)
    if finding.error is not None:
        path = () if finding.error_location is None else finding.error_location.path(search).steps
        return answer(Kind.FAILURE, located(finding.error, path))
    if shown and (finding.kind != "reachable" or finding.settled):
        return shown_by(shown, Source.SEARCH)
    if search.error is not None:
        return answer(Kind.FAILURE, error_of(search))
    unfollowed = [each for each in search.exhausted if isinstance(each, UnsupportedStep)][:1]
    if search.cut is not None:
        met = finding.kind == "reachable" and finding.claims and finding.claims == finding.locations.keys()
        more = MAY_CLAIM_MORE if met else ""
        return answer(Kind.GAP, *unfollowed, search.cut, states_seen(search.states), growing, more)
    if unfollowed:
        return answer(Kind.GAP, str(unfollowed[0]))
    if search.exhausted:
        pools = ", ".join(search.exhausted)
        return answer(Kind.GAP, f"the pool {pools} ran out of ids; make it larger")
    idle = never_fired(search.compiled, search.fired, instance)
    if idle:
        return answer(Kind.NO_CLAIM, f"{idle} never fired", needs=idle)
    if finding.vacuous:
        return answer(Kind.NO_CLAIM, NEVER_GIVEN if finding.kind in RESPONSES else NO_CLAIM)
    if finding.kind == "reachable":
        missing = sorted(finding.claims - finding.locations.keys())
        if not missing:
            return shown_by(shown, Source.SEARCH)
        if search.beyond:
            return answer(Kind.GAP, _beyond(missing))
        return answer(Kind.UNREACHABLE, f"in no reachable state: {'; '.join(missing)}")
    return answer(Kind.PROOF)


def _beyond(missing: Iterable[str]) -> str:
    """The reason for UNDETERMINED if no state within the constraint meets these goals."""
    return f"in no state within the constraint, but maybe beyond it: {'; '.join(missing)}; widen the constraint"


def counterexamples_of(search: SearchState, finding: Finding) -> tuple[Counterexample, ...]:
    """A counterexample for each violated claim about states or steps, the shortest first."""
    locations = sorted(finding.locations.items(), key=lambda item: item[1].distance)
    return tuple(
        Counterexample(instance=finding.instance, says=says, path=location.path(search), shortest=True)
        for says, location in locations
    )


def error_of(search: SearchState) -> Notice | None:
    """The exception that an action raised during a search, with the steps before it; None if there was none."""
    return None if search.error is None else located(search.error, search.path(search.error_state).steps)


def located(error: Exception, steps: Sequence[StepName]) -> Notice:
    """The text of an exception, with the steps before it."""
    first, newline, rest = str(error).partition("\n")
    taken = ", ".join(f"{step} -> {label}" if label else str(step) for step, label in steps)
    text = f"{first} ({f'after {taken}' if taken else 'in the initial state'}){newline}{rest}"
    if not isinstance(error, UserCodeError):
        return Notice(text)
    return Raised(text, who=error.who, line=error.line, steps=tuple((str(step), label) for step, label in steps))


def never_fired(compiled: Compiled, fired_instances: Iterable[Instance], property_instance: PropertyInstance) -> str:
    """The first action that the property needs, that the system has, and that never happened; else empty."""
    able = set(map(dashed, compiled.action_names))
    fired = {dashed(instance.name) for instance in fired_instances}
    for need in property_instance.prop.needs:
        names = alternatives(need)
        if names & able and not names & fired:
            return need
    return ""


def alternatives(need: str) -> set[str]:
    """The action names in an entry of `needs`, such as `drain` or `cordon or drain`."""
    return {dashed(name) for name in need.split(" or ")}


def _row_of(search: SearchState, state: int | str) -> str:
    return state if isinstance(state, str) else search.row(state)


def lasso_of(
    compiled: Compiled,
    instance: PropertyInstance,
    stem: Path,
    found: liveness.FairRun[Any],
    row_of: Callable[[Any], str],
    more_steps: Callable[[str], Iterable[Step]] = lambda _: (),
) -> Counterexample:
    """The counterexample that continues a stem with a fair run.

    row_of: returns the row of a state of this run.
    more_steps: returns the steps from a row that the run may take, although the sample of a wide range lacks them.
    """
    path, loop_from = stem, len(stem.steps) + len(found.path)
    for label, target in (*found.path, *found.loop):
        source, row = path.rows[-1], row_of(target)
        steps = (*compiled.steps(source).steps, *more_steps(source))
        path = path.then(_step_to(compiled, steps, label, row), row)
    return Counterexample(
        instance=instance,
        says=statement_of(instance),
        path=path,
        loop_from=loop_from if found.loop else None,
        stutters=not found.loop,
        starved=still_starved(compiled, found.starved, path.steps[loop_from:]),
        shortest=True,
    )


def statement_of(instance: PropertyInstance) -> str:
    """The statement of a liveness property, in one line."""
    return instance.prop.doc or instance.prop.name


def fairness_of(compiled: Compiled, prop: Property[Any] | None = None) -> dict[int, Fairness]:
    """The fairness of each instance, each group and the clock, for one property or in general. Faults have none."""
    unfair = {instance.number for instance in compiled.instances if instance.fault}
    if prop is not None:
        unfair |= unfair_for(compiled, prop)
    return {each.number: each.fairness for each in compiled.promised if each.fairness and each.number not in unfair}


def unfair_for(compiled: Compiled, prop: Property[Any]) -> frozenset[int]:
    """The numbers of the instances in `Property.without_fairness`."""
    if not prop.without_fairness:
        return frozenset()
    instances = [each for each in compiled.instances if str(each.action) in prop.without_fairness]
    assert prop.kind == "leads_to"
    assert not any(each.urgent for each in instances), "time would wait for a step that never comes"
    return frozenset(each.number for each in instances)


def still_starved(
    compiled: Compiled, starved: Sequence[liveness.Starved], taken: Iterable[StepName]
) -> tuple[liveness.Starved, ...]:
    """The starved labels that the loop really never takes. A step counts for its instance and all its groups."""
    labels = {label for instance, _ in taken for label in compiled.fairness_labels(instance)}
    return tuple(one for one in starved if one.label not in labels)


def _step_to(compiled: Compiled, steps: Iterable[Step], label: int, target: str) -> StepName:
    """The one of some steps that leads to a state, with the label of its choices."""
    for step in steps:
        if label in compiled.fairness_labels(step.instance) and step.row == target:
            return step.instance, step.label
    raise ImpureError("a step that was found before is no longer possible: a function is impure")


def has_clock(compiled: Compiled) -> bool:
    """Whether time can pass in the system."""
    deadlines = any(instance.deadline_slot >= 0 for instance in compiled.instances)
    return compiled.evaluator.timed and (bool(compiled.timer_slots) or deadlines)
