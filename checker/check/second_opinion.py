"""Asks the kernel about the verdicts on a user's specification: see docs/adr/kernel.md.

It replays each counterexample, repeats proofs of up to about 1,000 states, and samples larger ones. A violation that it
finds between two timers is REFUTED. If it contradicts a verdict in another way, that verdict is disputed.
"""

import math
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from functools import partial
from itertools import groupby

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.check.conditions import constant_conditions
from clusterproof.checker.check.finer_clocks import has_early_steps
from clusterproof.checker.check.kernel_runs import refuted_by
from clusterproof.checker.interrupts import deferred_interrupts
from clusterproof.checker.kernel.graph import Graph, Move, Node, Obligation, text_of
from clusterproof.checker.kernel.steps import Call, Semantics
from clusterproof.checker.kernel.verdicts import Verdicts, Violation
from clusterproof.checker.results.audit import SecondOpinion
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.result import CheckResult, PropertyResult, limited
from clusterproof.checker.results.stop_reason import NO_TIME, StoppedBy
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.replay.building import seconds_of
from clusterproof.checker.search.replay.replay import replay_steps, start_of, steps_named
from clusterproof.checker.search.shared.answers import EngineRun
from clusterproof.checker.search.shared.fixed_claims import fixed_claims_of
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.errors import SpecError, TimeIsRead, UserCodeError
from clusterproof.limits import Limit
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.system import Bounds

MAX_STATES, MAX_RUNS = 1_100, 100_000
"""The limits of a complete search by the kernel: its states, and its runs of actions."""

MIN_SAMPLE = 1_500
"""The least number of runs of actions in a sample."""

STATEMENTS_PER_CALL = 20
"""So many single statements take as long as the call of a whole function."""


REPORT_IT = "please report this as a bug of clusterproof"

_ERROR = "an error"

_RENEWAL = (
    "restarts a running timer each second, which a check skips; "
    "write require(not timer.armed) to start it once, or within_seconds=... to renew it"
)


def with_second_opinion(
    result: CheckResult,
    compiled: Compiled,
    answers: Mapping[PropertyInstance, PropertyResult],
    bounds: Bounds,
    look: EngineRun | None,
) -> CheckResult:
    """The result after the kernel has tried its verdicts. One that it contradicts becomes an ERROR.

    answers: the obligations of the check, with the results that `result` has for them.
    bounds: only the seconds and the memory apply.
    look: see `constant_conditions`.

    Raises TimeIsRead if the check has let the clock jump, but a function reads the time left, or a skipped renewal of
    a timer may change a verdict.
    """
    started, options = work_clock.now(), Options.after_check(bounds, result.seconds)
    watched = [each for each, one in answers.items() if one.verdict is Verdict.PROVED or one.vacuous]
    opinion, summary, mistakes, constant = _Opinion(compiled, answers), None, list[str](), list[str]()
    try:
        summary = _ask(opinion, result, options)
        if opinion.proved and not summary.cut:
            mistakes, constant = constant_conditions(compiled, watched, look, _size_of(result))
    except Exception as error:  # noqa: BLE001  (a bug in a safeguard says nothing against the proofs)
        opinion.warnings[_ERROR] = f"the reference interpreter could not repeat the check: {error!r}; {REPORT_IT}"
    return attrs.evolve(
        result,
        properties=tuple(map(opinion.corrected, result.properties)),
        second_opinion=summary,
        warnings=(*mistakes, *opinion.warnings.values(), *result.warnings),
        diagnostics=(*result.diagnostics, *constant),
        seconds=result.seconds + work_clock.now() - started,
    )


def _ask(opinion: _Opinion, result: CheckResult, options: Options) -> SecondOpinion:
    """Let the kernel replay counterexamples, search without early steps and with them, and sample."""
    compiled = opinion.compiled
    semantics = Semantics(compiled.system, ticks=compiled.ticks)
    obligations = [each for each in (*opinion.proved, *opinion.unreached) if each.prop is not NO_DEADLOCK]
    whole, sample = Graph(semantics, obligations), Graph(semantics, obligations)
    is_complete, cut = False, None
    skips_seconds = has_early_steps(compiled)
    with deferred_interrupts() as interrupted:
        watchdog = Watchdog(options, interrupted)

        def poll() -> None:
            if semantics.is_time_read and not semantics.ticks:
                raise TimeIsRead
            watchdog.poll()

        has_ended = partial(_has_ended, whole, poll)
        try:
            with watchdog.stopping_functions():
                if opinion.proved or opinion.unreached:
                    is_complete = _may_be_small(result, compiled) and whole.search(has_ended, early=False)
                if opinion.proved and is_complete and whole.search(has_ended, early=True):
                    skips_seconds = False
                elif opinion.proved:
                    sample.sample(runs_for(result), poll)
                    if has_early_steps(compiled) and len(compiled.clock_slots) > 1:
                        sample.probe_timers(partial(_has_run, semantics, semantics.runs + runs_for(result), poll))
                opinion.replay(semantics, poll)
        except Cut as stop:
            cut = NO_TIME if stop.why.by is StoppedBy.SECONDS else stop.why
    if semantics.is_time_read and not semantics.ticks:
        raise TimeIsRead
    is_complete = is_complete and Verdicts(whole, early=False).error() is None
    opinion.read(whole, is_complete=is_complete)
    opinion.read(sample, is_complete=False)
    renewals = () if semantics.ticks else semantics.urgent_renewals
    has_reached = any(one.kind == "reachable" and one.verdict is Verdict.PROVED for one in result.properties)
    if renewals and (opinion.contradicted or has_reached):  # whether a renewal is a step depends on the time left
        raise TimeIsRead
    for call in renewals:
        opinion.warnings.setdefault(_RENEWAL, f"{text_of(call)} {_RENEWAL}")
    return SecondOpinion(
        states=len(whole.visited) + len(sample.visited),
        shared_states=len({key for graph in (whole, sample) for key in _states_of_check(graph)}),
        checked_states=_size_of(result),
        replayed=opinion.replayed,
        is_complete=is_complete and not skips_seconds,
        failed=bool(opinion.contradicted),
        cut=cut,
    )


def _states_of_check(graph: Graph) -> Iterator[Hashable]:
    """The visited states that a check has too: it skips the seconds between two timers, and what only they lead to."""
    return (graph.semantics.key(node.state) for node in Verdicts(graph, early=False).paths if not node.state.is_quiet)


def _size_of(result: CheckResult) -> int:
    return max((max(one.states, one.full_states) for one in result.explorations), default=0)


def runs_for(result: CheckResult) -> int:
    """The runs of actions in a sample: the minimum, and about one for ten calls of the check."""
    calls = sum(one.calls // (STATEMENTS_PER_CALL if one.in_statements else 1) for one in result.statistics)
    return MIN_SAMPLE + calls // 10 + math.isqrt(result.transitions)


def _may_be_small(result: CheckResult, compiled: Compiled) -> bool:
    """Whether a complete search is worth trying. The kernel needs a state for each second of a timer."""
    ticking = compiled.timer_slots if compiled.evaluator.timed else ()
    lengths = [timer.seconds or 0 for slot in ticking for timer in compiled.schema.decode[slot] if timer]
    return max([_size_of(result), *lengths]) <= MAX_STATES


def _has_run(semantics: Semantics, runs: int, poll: Callable[[], None]) -> bool:
    poll()
    return semantics.runs >= runs


def _has_ended(graph: Graph, poll: Callable[[], None]) -> bool:
    poll()
    return max(len(graph.visited), len(graph.starts)) > MAX_STATES or graph.semantics.runs > MAX_RUNS


class _Opinion:
    """What the graphs of the kernel say about the results of a check."""

    def __init__(self, compiled: Compiled, answers: Mapping[PropertyInstance, PropertyResult]) -> None:
        self.instances = {Obligation(each.prop, each.arguments): each for each in answers}
        results = {obligation: answers[each] for obligation, each in self.instances.items()}
        self.compiled, self.replayed = compiled, 0
        self.proved = {each: one for each, one in results.items() if one.verdict is Verdict.PROVED}
        refuted = {each: one for each, one in results.items() if one.verdict is Verdict.REFUTED}
        self.unreached = {each: one for each, one in refuted.items() if one.kind == "reachable"}
        self.violated = {each: one for each, one in refuted.items() if one.kind != "reachable"}
        self.contradicted: dict[int, str] = {}
        """The reason for each contradicted result, by its `id`."""
        self.refuted: dict[int, PropertyResult] = {}
        """The replacement for each proof that a run between two timers breaks, by its `id`."""
        self.timelock: Limit | None = None
        self.warnings: dict[str, str] = {}
        """The warnings, by what they are about."""

    def read(self, graph: Graph, *, is_complete: bool) -> None:
        """Note the violations in a graph. One that needs an early step refutes a proof, but shows no bug of ours."""
        assumed = Verdicts(graph, early=False)
        has_early_edges = any(edge.is_early for node in graph.visited for edge in node.edges)
        for obligation, found in self._violations(assumed, is_complete=is_complete and not has_early_edges):
            self.contradicted.setdefault(id(self.proved[obligation]), _text(found))
        for goal, result in self.unreached.items():
            may_lack_claims = has_early_steps(self.compiled) and fixed_claims_of(goal.prop.function) is None
            if is_complete and not may_lack_claims and assumed.missed_goal(goal) is None:
                self.contradicted[id(result)] = "it reaches the goal"
        if (error := assumed.error()) is not None:
            self._note_error(error)
        with_early = Verdicts(graph, early=True) if has_early_edges else assumed
        if (timelock := with_early.timelock()) is not None:
            self.timelock = self.timelock or Limit(LimitKind.STOPPED_CLOCK, detail=_text(timelock))
        if has_early_edges:
            for obligation, found in self._violations(with_early, is_complete=False):
                self._refute(obligation, found, graph.semantics)

    def _refute(self, obligation: Obligation, found: Violation, semantics: Semantics) -> None:
        """Replace a proof by a run between two timers."""
        result = self.proved[obligation]
        if id(result) in self.contradicted or id(result) in self.refuted:
            return
        if refuted := refuted_by(found, self.instances[obligation], self.compiled, semantics):
            self.refuted[id(result)] = refuted
        else:
            self.contradicted[id(result)] = _text(found)

    def replay(self, semantics: Semantics, poll: Callable[[], None]) -> None:
        """Take the steps of each counterexample, and look for the violation among the states on the way."""
        for obligation, result in self.violated.items():
            is_deadlock = obligation.prop is NO_DEADLOCK
            for trace in result.traces:
                graph = Graph(semantics, [] if is_deadlock else [obligation])
                impossible = graph.follow(*self._moves_of(trace), poll)
                verdicts = Verdicts(graph, early=True)
                if verdicts.deadlock() if is_deadlock else verdicts.violation(obligation):
                    self.replayed += 1
                elif verdicts.error() is None:  # otherwise it does not know all steps
                    why = (
                        f"it cannot take the step `{text_of(impossible.call)}` of"
                        if impossible
                        else "the claim holds in"
                    )
                    self.contradicted[id(result)] = f"{why} the counterexample"

    def _moves_of(self, trace: Trace) -> tuple[object, list[Move]]:
        """The first state of a counterexample, and its steps."""
        compiled = self.compiled
        steps = steps_named(compiled, trace.run["steps"])
        first, *states = map(compiled.schema.state, replay_steps(compiled, start_of(compiled, trace.run), steps))
        moves = []
        for (instance, label), after in zip(steps, states, strict=True):
            call = Call(None) if instance.is_expiry else Call(instance.action, instance.arguments)
            moves.append(Move(call, seconds_of((instance, label)) if instance is compiled.clock else 0, after))
        return first, moves

    def _violations(self, verdicts: Verdicts, *, is_complete: bool) -> Iterator[tuple[Obligation, Violation]]:
        for obligation in self.proved:
            if obligation.prop is NO_DEADLOCK:
                found = verdicts.deadlock()
            elif obligation.prop.kind == "reachable":
                found = verdicts.missed_goal(obligation) if is_complete else None
            else:
                found = verdicts.violation(obligation)
            if found is not None:
                yield obligation, found

    def _note_error(self, error: Violation) -> None:
        """An error contradicts the proofs if the engines have it in this state, too, and so never came here."""
        if error.end is not None and self._fails_in(error.end):
            exhaustive = (result for result in self.proved.values() if result.rests_on_every_state)
            self.contradicted |= {id(result): _text(error) for result in exhaustive}
        else:
            self.warnings[_ERROR] = f"the reference interpreter could not repeat the check: {_text(error)}; {REPORT_IT}"

    def _fails_in(self, node: Node) -> bool:
        compiled = self.compiled
        try:
            (row,) = compiled.rows_of([node.state.copy.root])
            for prop, arguments in (each for each in self.proved if each.prop.kind != "step"):
                compiled.evaluator.judge(prop, arguments, row)
            return bool(compiled.steps(row).exhausted)
        except SpecError, UserCodeError:
            return True

    def corrected(self, result: PropertyResult) -> PropertyResult:
        """A result, with the reason if the two implementations disagree about it."""
        if id(result) in self.refuted:
            return self.refuted[id(result)]
        if (why := self.contradicted.get(id(result))) is not None:
            reason = f"the reference interpreter disagrees: {why}"
            return attrs.evolve(result, traces=()).with_evidence(Kind.CONTRADICTION, Source.KERNEL, reason)
        return result if self.timelock is None else limited(result, [self.timelock])


def _text(found: Violation) -> str:
    """A violation with its run, in one line."""
    if found.end is None:
        return found.says
    steps: list[str] = []
    for is_wait, group in groupby(found.steps, key=lambda step: step.seconds > 0):
        taken = list(group)
        named = [f"{text_of(step.call)} -> {step.choices}".removesuffix(" -> ") for step in taken]
        steps += [f"+{sum(step.seconds for step in taken)}s"] if is_wait else named
    where = f"after {', '.join(steps)}" if steps else "in the initial state"
    return f"{found.says} {where}{_forever(found.loop)}"


def _forever(loop: Sequence[Call] | None) -> str:
    if loop is None:
        return ""
    return f", because {' and '.join(map(text_of, loop))} can repeat forever" if loop else ", if nothing more happens"
