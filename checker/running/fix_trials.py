"""Tries the fixes for the findings of a cluster: patches the manifests, and checks them again with the same options.

If that gives a counterexample with a further fix, both are tried together. No verdict depends on a trial.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Protocol

import attrs
from attrs import Factory

from clusterproof.checker import work_clock
from clusterproof.checker.check.complete import with_audit
from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.interrupts import immediate_interrupts, was_interrupted
from clusterproof.checker.reports.expected import ExpectedFindings
from clusterproof.checker.reports.findings import findings
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.results.cell import CellKey
from clusterproof.checker.results.coverage import PROVES_NOTHING
from clusterproof.checker.results.reasons import StatesSeen, parts_of
from clusterproof.checker.results.result import CheckResult, PropertyKey, PropertyResult
from clusterproof.checker.results.stop_reason import BoundReached, StoppedBy, stopped_by
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.trial import Effect, RefutedCell, Trial
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.checking import check_subject
from clusterproof.checker.running.errors import message_and_code
from clusterproof.checker.running.one_check import OneCheck, with_time_left
from clusterproof.checker.running.preparing import preparation_for
from clusterproof.checker.running.trial_cells import in_own_cells, in_passed_cells
from clusterproof.data_classes import define
from clusterproof.limits import LimitKind
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import series

MIN_STATES = 40_000
"""The states that any short trial may search, because a second pod makes a small cluster many times larger."""
SHARE_OF_STATES = 4
"""A short trial may also search one state for this many states of the check."""
MAX_CHECKS = 4
"""The number of checks that all short trials together may run. No trial of one finding runs more."""
_FINE = (Verdict.PROVED, None)

Wanted = dict[PropertyKey, set[CellKey]]
"""The properties that a finding refutes, each with its cells in a check of events."""


class AnyTrials(Protocol):
    """Tries fixes, by checks or by random searches."""

    first: CheckResult
    subject: Subject
    progress: ProgressLine

    def of(self, traces: Sequence[Trace]) -> Trial:
        """Try the fixes of a finding."""


def with_trials(trials: AnyTrials, expected: ExpectedFindings) -> CheckResult:
    """The first result with a trial in each trace that has a patch, except for findings that the user expects."""
    result, of_trace = trials.first, dict[int, Trial]()
    news = expected.judge(result, trials.subject).unexpected
    for finding in findings(news):
        if traces := [trace for trace in finding.traces if _patches([trace]) and not trace.outnumbered_pods]:
            trials.progress.trying(news)
            of_trace |= dict.fromkeys(map(id, traces), trials.of(traces))

    def with_trial(trace: Trace) -> Trace:
        return attrs.evolve(trace, why=trace.why and attrs.evolve(trace.why, trial=of_trace.get(id(trace))))

    tried = (attrs.evolve(one, traces=tuple(map(with_trial, one.traces))) for one in result.properties)
    return attrs.evolve(result, properties=tuple(tried))


class NotTried(Exception):
    """The reason why some changes cannot be tried."""


@define(eq=False, kw_only=True)
class Trials:
    """The trials for one check, which share their results and their limits."""

    first: CheckResult
    subject: Subject
    check: OneCheck
    progress: ProgressLine
    is_short: bool
    """Whether the trials have limits of their own, besides the bounds of the check."""
    results: dict[tuple[frozenset[str], frozenset[CellKey]], CheckResult] = Factory(dict)
    """The result for each set of changes, and for the cells that they were tried on; none stands for all."""
    is_interrupted: bool = False

    def of(self, traces: Sequence[Trace]) -> Trial:
        """Try the fixes of a finding."""
        from clusterproof.models.kubernetes.explain.catalogue.more_nodes import added_nodes  # loads the model

        cells = _cells_for_nodes(self.first, traces) if added_nodes(_patches(traces)) else frozenset[CellKey]()
        trial = trial_of(traces, self.first, partial(self._checked, cells))
        result = self.results.get((frozenset(trial.changes), cells))
        if result and cells and trial.effect is Effect.PROVED:
            return attrs.evolve(trial, reason=_reservations(self.first, result))
        if result and trial.effect is Effect.UNDECIDED and self._own_bound() and StoppedBy.STATES in _stops(result):
            return attrs.evolve(trial, reason=f"{trial.reason}; --try-fixes on searches further")
        return trial

    def _checked(self, cells: frozenset[CellKey], changes: Sequence[SuggestedChange]) -> CheckResult:
        key = frozenset(changes), cells
        if key not in self.results:
            if why := self._obstacle():
                raise NotTried(why)
            try:
                with immediate_interrupts():
                    self.results[key] = self._check(changes, cells)
            except KeyboardInterrupt:
                self.is_interrupted = True
            except Exception as error:  # noqa: BLE001  (no trial may cost the user the verdict)
                raise NotTried(message_and_code(error)[0]) from None
            if self.is_interrupted or was_interrupted() or StoppedBy.USER in _stops(self.results[key]):
                self.is_interrupted = True
                self.results.pop(key, None)  # what the check has not reached may speak against the fix
                raise NotTried(self._obstacle())
        return self.results[key]

    def _obstacle(self) -> str:
        """The reason why no further check may run; empty if one may."""
        stops = {stop for each in (self.first, *self.results.values()) for stop in _stops(each)}
        if self.is_interrupted or StoppedBy.USER in stops:
            return "the check was interrupted"
        if self.subject.elsewhere:
            return "this is only a part of the check"
        if StoppedBy.MEMORY in stops or (StoppedBy.SECONDS in stops and not self._has_much_time()):
            return "the check has no time or memory left"
        if self.is_short and len(self.results) >= MAX_CHECKS:
            return "the fixes for other findings came first; --try-fixes on tries all"
        return ""

    def _has_much_time(self) -> bool:
        """A search that has refuted something is not repeated, so it may stop at its share long before the bound."""
        return work_clock.now() - self.progress.started < (self.subject.max_seconds or math.inf) / 2

    def _own_bound(self) -> int | None:
        """The bound on the states of a short trial; None if only that of the check applies."""
        from clusterproof.checker.recovery.large_searches import bounds_of_check  # loads the model

        of_check = bounds_of_check(self.subject.request, self.subject.system.bounds).states
        is_by_chance = _stops(self.first) & {StoppedBy.REFUTATION, StoppedBy.SECONDS}  # a faster machine counts more
        states = MIN_STATES + (0 if is_by_chance else self.first.states // SHARE_OF_STATES)
        return states if self.is_short and states < (of_check or math.inf) else None

    def _check(self, changes: Sequence[SuggestedChange], cells: frozenset[CellKey]) -> CheckResult:
        """Check the changed manifests, in the time that the first check has left."""
        subject, bounds, now = self.subject, self.subject.system.bounds, work_clock.now()
        assert subject.prepare_changed is not None
        seconds = subject.max_seconds and max(subject.max_seconds - (now - self.progress.started), 0.0)
        bounds = attrs.evolve(bounds, states=self._own_bound() or bounds.states, seconds=seconds)
        preparation = preparation_for(subject.asked or subject.request, subject.request, bounds, now)
        changed = subject.prepare_changed(changes, preparation)
        if cells:
            from clusterproof.checker.recovery.selection import with_only_cells  # loads the model

            changed = with_only_cells(changed, cells)
        check = attrs.evolve(self.check, stop_at_first=False, verify=0, checkpoints=None, audit=False)
        changed = attrs.evolve(with_time_left(changed, bounds, preparation), max_seconds=subject.max_seconds)
        result = check_subject(changed, self.progress, check)[0]
        refuted = {key for key, one in _by_key(self.first).items() if one.verdict is Verdict.REFUTED}
        is_cure = any(one.verdict is Verdict.PROVED and key in refuted for key, one in _by_key(result).items())
        is_audited = bool(changed.groups or changed.request.events)
        if is_audited or not is_cure:  # without a cure no proof is reported
            return result
        left = bounds.seconds and max(bounds.seconds - (work_clock.now() - now), 0.0)
        return with_audit(result, changed.system, attrs.evolve(bounds, seconds=left))


def _cells_for_nodes(first: CheckResult, traces: Sequence[Trace]) -> frozenset[CellKey]:
    """The cells that new nodes are tried on: those that the first check has for the events of a shortage.

    Any other cell may be refuted with or without the nodes, or need more of them for a shortage of its own.
    """
    events = {event for trace in traces for _, event in trace.cells}
    return frozenset(each.key for each in first.cells if each.event in events)


def _reservations(first: CheckResult, result: CheckResult) -> str:
    """What a proof with new nodes leaves open."""
    events = [*dict.fromkeys(each.event for each in result.cells)]
    is_partial = any(each.event not in events for each in first.cells)
    limits = [str(each) for each in result.shown_caveats if each.kind is LimitKind.ONE_PLACEMENT]
    return "; ".join([*([f"only {series(events)} was checked again"] if is_partial else []), *limits[:1]])


def trial_of(
    traces: Sequence[Trace], first: CheckResult, search: Callable[[Sequence[SuggestedChange]], CheckResult]
) -> Trial:
    """Try the fixes of a finding, and add further ones for as long as that leaves a counterexample.

    search: returns the result for the changed manifests, or raises NotTried.
    """
    from clusterproof.models.kubernetes.explain.catalogue.more_nodes import added_nodes
    from clusterproof.models.kubernetes.explain.diagnosis.combining import combined

    wanted: Wanted = {}
    for trace in traces:
        wanted.setdefault((trace.property_name, trace.object_name), set()).update(trace.cells)
    changes, trial = combined([], _patches(traces)), None
    for _ in range(MAX_CHECKS):
        try:
            result = search(changes)
        except NotTried as why:
            # That fewer nodes are too few says nothing against these. After Ctrl-C, this round might have passed.
            if trial and not added_nodes(changes) and not was_interrupted():
                return trial
            return Trial(effect=Effect.NOT_TRIED, changes=tuple(changes), untried=_sentences(traces), reason=str(why))
        trial, left = _judged(first, result, wanted, changes)
        trial = attrs.evolve(trial, untried=_sentences([*traces, *left]))
        further = combined(changes, _patches(left))
        if further == changes:
            if trial.effect is Effect.HARM and any(fix.costs_an_outage for each in changes for fix in each.fixes):
                return _with_accepted_outage(trial, first, result, wanted)
            break
        changes = further
    assert trial is not None
    return trial


def _with_accepted_outage(trial: Trial, first: CheckResult, result: CheckResult, wanted: Wanted) -> Trial:
    """Judge a fix such as Recreate again, without the outage that it asks the user to accept."""
    from clusterproof.models.kubernetes.explain.diagnosis.diagnose import OUTAGE_PROPERTIES

    others = tuple(one for one in result.properties if one.key in wanted or one.name not in OUTAGE_PROPERTIES)
    again, _ = _judged(first, attrs.evolve(result, properties=others), wanted, trial.changes)
    if again.effect not in (Effect.PROVED, Effect.NOT_FOUND):
        return trial
    return attrs.evolve(again, reason=f"the outage that you accept refutes {' and '.join(trial.properties)}")


def _judged(
    first: CheckResult, result: CheckResult, wanted: Wanted, changes: Sequence[str]
) -> tuple[Trial, list[Trace]]:
    """The effect of some changes on the wanted properties and on the others, and the counterexamples against them."""
    before, after = _by_key(first), _by_key(result)
    own = [in_own_cells(one, result, wanted[key]) for key, one in after.items() if key in wanted]
    partly = {key: in_passed_cells(one, first, result) for key, one in after.items()}
    held = [one if _has_held(key, before, wanted) else partly[key] for key, one in after.items()]
    still, harmed = ([one for one in found if one.verdict is Verdict.REFUTED] for found in (own, held))
    left = [trace for one in (*harmed, *still) for trace in one.traces]
    if harmed or still:
        effect, named = (Effect.HARM, harmed) if harmed else (Effect.REFUTED, still)
        reason = next((line for trace in named[0].traces if trace.why for line in trace.why.happened), "")
    elif len(own) == len(wanted) and all(one.verdict is Verdict.PROVED for one in own):
        known = {key for key, one in before.items() if one.verdict is Verdict.REFUTED}
        effect, reason = Effect.PROVED, ""
        others = (partly[key] if key in known else one for key, one in after.items())
        named = [one for one in others if one.verdict not in _FINE or one.is_simulated]
    elif len(own) == len(wanted) and all(PROVES_NOTHING in parts_of(one.reason) for one in own):
        effect, named, reason = Effect.NOT_FOUND, [], ""
    else:
        parts = parts_of(next((one.reason for one in own if one.reason), ""))
        effect, named = Effect.UNDECIDED, []
        reason = "; ".join(
            f"the search stopped at {each}" if isinstance(each, BoundReached) else each
            for each in parts
            if not isinstance(each, StatesSeen)
        )
    names = tuple(dict.fromkeys(one.name for one in named))
    trial = Trial(effect=effect, changes=tuple(changes), properties=names, reason=reason)
    return (trial if trial.has_failed else _with_cells(trial, after, wanted)), left


def _with_cells(trial: Trial, after: Mapping[PropertyKey, PropertyResult], wanted: Wanted) -> Trial:
    """A trial that names its events, unless its verdict holds in all other cells, too."""
    whole = [one for key, one in after.items() if key in wanted]
    expected = Verdict.PROVED if trial.effect is Effect.PROVED else Verdict.UNDETERMINED
    if all(one.verdict in (Verdict.PROVED, expected) for one in whole):
        return trial
    refuted = sorted({cell for one in whole for trace in one.traces for cell in trace.cells})
    events = sorted({event for cells in wanted.values() for _, event in cells})
    return attrs.evolve(trial, events=tuple(events), still_refuted=tuple(RefutedCell(*each) for each in refuted))


def _has_held(key: PropertyKey, before: Mapping[PropertyKey, PropertyResult], wanted: Wanted) -> bool:
    """Whether a property was unbroken, apart from the finding. For a new node, that goes by the other nodes."""
    name, about = key
    if key in before:
        return before[key].verdict in _FINE
    of_nodes = (one for one in before.values() if one.name == name and one.object_name.startswith("Node/"))
    return not about.startswith("Node/") or all(e.verdict is not Verdict.REFUTED or e.key in wanted for e in of_nodes)


def _by_key(result: CheckResult) -> Mapping[PropertyKey, PropertyResult]:
    return {one.key: one for one in result.properties}


def _stops(result: CheckResult) -> set[StoppedBy | None]:
    cuts = [one.cut for one in result.explorations if not one.first_look]
    return {stopped_by(cut) for cut in (*cuts, result.audit.cut if result.audit else None)}


def _changes(traces: Iterable[Trace]) -> list[SuggestedChange]:
    return [SuggestedChange.of(line) for trace in traces if trace.why for line in trace.why.change]


def _patches(traces: Iterable[Trace]) -> list[SuggestedChange]:
    return [each for each in _changes(traces) if each.fixes]


def _sentences(traces: Iterable[Trace]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(each for each in _changes(traces) if not each.fixes))
