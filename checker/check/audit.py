"""Audits proofs that used a reduction, by seeded random runs without any: see docs/explanation/reductions.md.

The runs are the same in every check. They cannot find a single lost state, so hash compaction and the statement cache
alone need no audit. Nor do they test that a goal is unreachable, that a property had nothing to check, or that the
fairness of an abstract system is kept. If a time limit or Ctrl-C ends them, the proofs stay.
"""

import math
import random
from collections.abc import Mapping, Sequence
from typing import Any

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.check.random_runs import LENGTH, STEPS_PER_CALL, cost_of, drawn_config, endings
from clusterproof.checker.check.selection import instances_of, out_of_scope, result_for, selected, with_traces
from clusterproof.checker.interrupts import deferred_interrupts
from clusterproof.checker.results.audit import Audit
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.stop_reason import NO_TIME, StoppedBy, StopReason
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.results.withdrawn_proofs import with_disputes_settled
from clusterproof.checker.search.replay.replay import START_SEED
from clusterproof.checker.search.shared.answers import Counterexample, located, shown_by
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.shrink import shrunk
from clusterproof.checker.search.walks.starts import Starts
from clusterproof.checker.search.walks.walk import Walker
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.system import Bounds, System

MIN_STEPS = 2_000
"""The least number of steps. They take a tenth of the time that a check needs to start."""

CALLS_PER_SIMULATED_STEP = 3
"""The simulator caches nothing, and a step of it takes as long as this many calls."""

RUNS_PER_START = 2
"""Runs share an initial state, because a deployment takes as long as a run."""


SHORTENING_SECONDS, SHORTENING_STATES = 5.0, 1_000

REPORT_IT = "the audit found this after a proof: please report it as a bug of clusterproof"


def audited(result: CheckResult, system: System[Any], bounds: Bounds, parts: int = 1) -> CheckResult:
    """Audit the proofs of a result, and return the new result.

    If a run breaks a property, that is an ERROR, and no other proof stands.
    bounds: only the seconds and the memory apply.
    parts: the number of audits in one check, which share the least number of steps.
    """
    started = work_clock.now()
    with deferred_interrupts() as interrupted:
        watchdog = Watchdog(Options.after_check(bounds, result.seconds), interrupted)
        compiled = Compiled(system)
        runs = _Runs(compiled, _proved(compiled, result.properties), watchdog, max(LENGTH, 2 * result.depth))
        found, cut = runs.take(max(steps_for(result) - MIN_STEPS + MIN_STEPS // parts, 1))
    audit = Audit(runs=runs.count, steps=runs.steps, failed=bool(found), cut=cut)
    properties, seconds = _with_findings(result.properties, found), result.seconds + work_clock.now() - started
    return with_disputes_settled(attrs.evolve(result, properties=properties, audit=audit, seconds=seconds))


def steps_for(result: CheckResult) -> int:
    """The number of steps that take about a tenth of the time of a check, estimated from its counts.

    A call that is learned costs as much as ten steps. Transitions cost less the more there are: the largest searches
    are those with the smallest states.
    """
    return MIN_STEPS + sum(one.calls for one in result.statistics) + 3 * math.isqrt(result.transitions)


def _proved(compiled: Compiled, results: Sequence[PropertyResult]) -> list[PropertyInstance]:
    """The properties and objects to audit. A result may be that of a whole property, or of one of its functions."""
    keys = {one.key for one in results if one.needs_audit}
    others = {(*one.key, one.kind, one.doc) for one in results if one.verdict not in (Verdict.PROVED, None)}
    return [
        instance
        for instance in instances_of(compiled, selected(compiled.system, None))
        if instance.key in keys and (*instance.key, instance.prop.kind, instance.prop.doc) not in others
        if instance.prop.kind not in ("reachable", "promise") and out_of_scope(compiled, instance) is None
    ]


def _with_findings(results: Sequence[PropertyResult], found: Sequence[PropertyResult]) -> tuple[PropertyResult, ...]:
    """Replace some audited proofs by what the audit has found against them."""
    findings = {one.key: one for one in found}

    def disputed(one: PropertyResult) -> PropertyResult:
        finding = findings.pop(one.key)
        finding = finding.with_evidence(Kind.CONTRADICTION, Source.AUDIT, *finding.reasons, REPORT_IT)
        return attrs.evolve(finding, reductions=one.reductions)

    return tuple(disputed(one) if one.needs_audit and one.key in findings else one for one in results)


@define(eq=False)
class _Runs:
    """The random runs of an audit."""

    compiled: Compiled
    property_instances: Sequence[PropertyInstance]
    watchdog: Watchdog
    length: int
    """The maximum number of steps of a run, and of its fair continuation."""
    count: int = field(init=False, default=0)
    """The number of runs that have begun."""
    seeds: dict[str, int] = field(init=False, factory=dict)
    """The seed that drew each initial row."""
    starts: Starts = field(init=False)
    walker: Walker = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.starts = Starts(self.compiled, self.watchdog.poll)
        self.walker = Walker(WalkContext(self.compiled, self.property_instances, self.watchdog.poll))

    @property
    def _contexts(self) -> list[WalkContext]:
        return [each for each in (self.starts.context, self.walker.context) if each is not None]

    @property
    def steps(self) -> int:
        """The number of steps so far."""
        return self.starts.simulated_steps + sum(each.steps for each in self._contexts)

    def _cost(self) -> int:
        """The work so far, in steps."""
        simulated = self.starts.simulated_steps * (1 + STEPS_PER_CALL * CALLS_PER_SIMULATED_STEP)
        return self.count + simulated + sum(map(cost_of, self._contexts))

    def take(self, steps: int) -> tuple[list[PropertyResult], StopReason | None]:
        """Take runs until one breaks a property or they have cost `steps`.

        Returns the findings of the last run, and the reason if the runs were cut short.
        """
        try:
            with self.watchdog.stopping_functions():
                while self.property_instances and self._cost() < steps:
                    self.watchdog.poll()
                    if found := self._run():
                        return found, None
        except Cut as cut:
            return [], NO_TIME if cut.why.by is StoppedBy.SECONDS else cut.why
        return [], None

    def _run(self) -> list[PropertyResult]:
        """Take one more run, and return its findings."""
        context, seed = self.walker.context, self.count
        self.count += 1
        if seed % RUNS_PER_START == 0:
            row = self.starts.drawn(seed)
            context.starts = [] if row is None else [row]
        if not context.starts:
            return []
        self.seeds.setdefault(context.starts[0], seed - seed % RUNS_PER_START)
        chance = random.Random(seed)  # noqa: S311  (a sample, not a secret)
        config = drawn_config(chance)
        context.trim_caches()
        is_brief = seed % 4 == 3  # so that some runs end before every fault has happened
        walk = self.walker.walk(config, chance, int(self.length ** chance.random()) if is_brief else self.length)
        found = walk.found or endings(walk, chance, self.length)
        if found:
            return [self._broken(found[0])]
        return [] if walk.error is None else [_error(each, walk.error, walk.path) for each in self.property_instances]

    def _broken(self, found: Counterexample) -> PropertyResult:
        """The result for a counterexample, or for the steps after which its property raised an exception."""
        context, compiled, row = self.walker.context, self.compiled, found.path.rows[0]
        error = next(each.error for each in context.monitor.statuses if each.instance is found.instance)
        if error is not None:
            return _error(found.instance, error, found.path)
        context.poll, context.starts = lambda: None, [row]
        until = min(work_clock.now() + SHORTENING_SECONDS, self.watchdog.options.until)
        found = shrunk(context, found, until, self.watchdog.interrupted, SHORTENING_STATES)
        drawn = {} if row in compiled.initial_rows() else {START_SEED: self.seeds[row]}
        compiled.starts = [row] if drawn else compiled.starts
        result = with_traces(compiled, shown_by([found], Source.AUDIT), len(context.visited.rows))
        return attrs.evolve(result, traces=tuple(_marked(trace, drawn) for trace in result.traces))


def _marked(trace: Trace, start: Mapping[str, int]) -> Trace:
    """Add the note to a trace. start: its seed, if its first state is not one of the proof."""
    why = trace.why and attrs.evolve(trace.why, notes=(*trace.why.notes, REPORT_IT))
    return attrs.evolve(trace, why=why, run={**trace.run, **start})


def _error(instance: PropertyInstance, error: Exception, path: Path) -> PropertyResult:
    """The result if a function raises an exception at the end of a path that the proof left out."""
    return result_for(instance).with_evidence(Kind.FAILURE, Source.AUDIT, located(error, path.steps))
