"""Tries the fixes for the findings of a cluster, and judges what a search of the patched manifests has found.

If that gives a counterexample with a further fix, both are tried together. No verdict depends on a trial.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Protocol

import attrs

from clusterproof.checker.interrupts import was_interrupted
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.diagnostics.findings import findings
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.cell import CellKey
from clusterproof.checker.results.event_names import stored_event
from clusterproof.checker.results.reasons import (
    NEVER_SEARCHED,
    in_one_text,
    without_counts,
)
from clusterproof.checker.results.result import CheckResult, PropertyKey, PropertyResult
from clusterproof.checker.results.stop_reason import StoppedBy, names_a_bound, stopped_by
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.trial import Effect, RefutedCell, Trial
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.trials.trial_cells import in_own_cells, in_passed_cells
from clusterproof.checker.search.replay.way_back import without_marks
from clusterproof.data_classes import frozen
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import series

MAX_CHECKS = 4
"""The number of checks that all short trials together may run. No trial of one finding runs more."""
_FINE = (Verdict.PROVED, None)
_CUTS = (StoppedBy.STATES, StoppedBy.DEPTH, StoppedBy.SECONDS, StoppedBy.MEMORY, StoppedBy.REFUTATION)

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
        if traces := [trace for trace in finding.traces if patches_of([trace]) and not trace.outnumbered_pods]:
            trials.progress.trying(news)
            with without_marks():
                of_trace |= dict.fromkeys(map(id, traces), trials.of(traces))

    def with_trial(trace: Trace) -> Trace:
        return attrs.evolve(trace, why=trace.why and attrs.evolve(trace.why, trial=of_trace.get(id(trace))))

    tried = (attrs.evolve(one, traces=tuple(map(with_trial, one.traces))) for one in result.properties)
    return attrs.evolve(result, properties=tuple(tried))


class NotTried(Exception):
    """The reason why some changes cannot be tried."""


@frozen(kw_only=True)
class TriedUpdate:
    """What happens when changes are applied over the running pods."""

    changes: tuple[SuggestedChange, ...]
    """With the further fixes that the update needs."""
    hang: str = ""
    """Why it does not end all the same; empty if it ends."""
    unknown: str = ""
    """Why it could not be simulated; empty if it could."""
    unfinished: tuple[str, ...] = ()
    """The workloads that keep old pods, because of their strategy or because they lacked pods before."""


TryUpdate = Callable[[Sequence[SuggestedChange]], TriedUpdate]


def trial_of(
    traces: Sequence[Trace],
    first: CheckResult,
    search: Callable[[Sequence[SuggestedChange]], CheckResult],
    update: TryUpdate,
) -> Trial:
    """Try the fixes of a finding, and add further ones for as long as that leaves a counterexample.

    search: returns the result for the changed manifests, or raises NotTried.
    update: plays their update, or raises NotTried. It comes first, so that the search covers the fixes that it adds.
    """
    from clusterproof.models.kubernetes.explain.catalogue.more_nodes import added_nodes
    from clusterproof.models.kubernetes.explain.diagnosis.combining import combined

    wanted: Wanted = {}
    for trace in traces:
        # The workloads that one shortage strikes share its trace.
        sharing = (one.key for one in first.properties if trace.shortage and any(e is trace for e in one.traces))
        wanted.setdefault(next(sharing, (trace.property_name, trace.object_name)), set()).update(trace.cells)
    changes, trial = combined([], patches_of(traces)), None
    for _ in range(MAX_CHECKS):
        try:
            updated = update(changes)
            result = search(updated.changes)
        except NotTried as why:
            # That fewer nodes are too few says nothing against these. After Ctrl-C, this round might have passed.
            if trial and not added_nodes(changes) and not was_interrupted():
                return trial
            return Trial(effect=Effect.NOT_TRIED, changes=tuple(changes), untried=_sentences(traces), reason=str(why))
        trial, left = _judged(first, result, wanted, updated.changes)
        trial = attrs.evolve(trial, untried=_sentences([*traces, *left]))
        further = combined(changes, patches_of(left))
        costs_an_outage = any(fix.costs_an_outage for each in updated.changes for fix in each.fixes)
        if further == changes and trial.effect is Effect.HARM and costs_an_outage:
            trial = _with_accepted_outage(trial, first, result, wanted)
        trial = _with_update(trial, updated)
        if further == changes:
            break
        changes = further
    assert trial is not None
    return trial


def _with_update(trial: Trial, update: TriedUpdate) -> Trial:
    """A trial of a new installation, with what the update has shown."""
    if trial.has_failed:
        return trial
    if update.hang:
        return Trial(effect=Effect.HANGS, changes=trial.changes, untried=trial.untried, reason=update.hang)
    if trial.effect in (Effect.UNDECIDED, Effect.NOT_TRIED):
        return trial
    if update.unknown:
        reason = f"it holds in a new installation, but the update of running pods was not simulated ({update.unknown})"
        return attrs.evolve(trial, effect=Effect.UNDECIDED, reason=reason)
    if not update.unfinished:
        return trial
    left = f"update leaves old pods of {series(update.unfinished)}, which you have to replace yourself"
    if trial.effect is Effect.PROVED:
        return attrs.evolve(trial, effect=Effect.NEW_PODS, reason=f"An {left}. {trial.reason}".rstrip())
    reason = f"simulations of a new installation found no violation, but an {left}. {trial.reason}"
    return attrs.evolve(trial, effect=Effect.UNDECIDED, reason=reason.rstrip())


def _with_accepted_outage(trial: Trial, first: CheckResult, result: CheckResult, wanted: Wanted) -> Trial:
    """Judge a fix such as Recreate again, without the outage that it asks the user to accept."""
    from clusterproof.models.kubernetes.explain.diagnosis.diagnose import OUTAGE_PROPERTIES

    others = tuple(one for one in result.properties if one.key in wanted or one.name not in OUTAGE_PROPERTIES)
    again, _ = _judged(first, attrs.evolve(result, properties=others), wanted, trial.changes)
    if again.effect not in (Effect.PROVED, Effect.NOT_FOUND):
        return trial
    return attrs.evolve(again, reason=f"The downtime that the fix causes refutes {series(trial.properties)}.")


def _judged(
    first: CheckResult, result: CheckResult, wanted: Wanted, changes: Sequence[str]
) -> tuple[Trial, list[Trace]]:
    """The effect of some changes on the wanted properties and on the others, and the counterexamples against them."""
    before, after = by_key(first), by_key(result)
    if any(wanted.values()):  # pods without a row have a verdict only while they lack capacity
        wanted = {key: cells for key, cells in wanted.items() if cells or key in after}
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
    elif len(own) == len(wanted) and all(map(_has_passed_its_runs, own)):
        effect, named, reason = Effect.NOT_FOUND, [], ""
    elif result.cells and not (own or any(wanted.values())):
        effect, named = Effect.UNDECIDED, []
        reason = "no pod lacks capacity then, but pods without a row are not searched"
    else:
        (effect, reason), named = _without_verdict(own), []
    names = tuple(dict.fromkeys(one.name for one in named))
    trial = Trial(effect=effect, changes=tuple(changes), properties=names, reason=reason)
    return (trial if trial.has_failed else _with_cells(trial, after, wanted)), left


def _without_verdict(own: Sequence[PropertyResult]) -> tuple[Effect, str]:
    """The effect and its reason if some properties are undecided. A search that was cut has not tried the fixes."""
    if cut := next((part for one in own for part in one.reasons if stopped_by(part) in _CUTS), None):
        return Effect.NOT_TRIED, f"the search stopped at {cut}" if names_a_bound(cut) else str(cut)
    return Effect.UNDECIDED, in_one_text(without_counts(next((one.reasons for one in own if one.reasons), ())))


def _has_passed_its_runs(one: PropertyResult) -> bool:
    """Whether no proof was attempted, and no run has failed."""
    return one.found_nothing or one.reason == NEVER_SEARCHED


def _with_cells(trial: Trial, after: Mapping[PropertyKey, PropertyResult], wanted: Wanted) -> Trial:
    """A trial that names its events, unless its verdict holds in all other cells, too."""
    whole = [one for key, one in after.items() if key in wanted]
    expected = Verdict.PROVED if trial.effect is Effect.PROVED else Verdict.UNDETERMINED
    if all(one.verdict in (Verdict.PROVED, expected) for one in whole):
        return trial
    cells = {cell for one in whole for trace in one.traces for cell in trace.cells}
    refuted = sorted(cells, key=lambda cell: (cell[0], stored_event(cell[1])))  # the order of trace files
    events = sorted({event for own in wanted.values() for _, event in own}, key=stored_event)
    return attrs.evolve(trial, events=tuple(events), still_refuted=tuple(RefutedCell(*each) for each in refuted))


def _has_held(key: PropertyKey, before: Mapping[PropertyKey, PropertyResult], wanted: Wanted) -> bool:
    """Whether a property was unbroken, apart from the finding. For a new node, that goes by the other nodes."""
    name, about = key
    if key in before:
        return before[key].verdict in _FINE
    of_nodes = (one for one in before.values() if one.name == name and one.object_name.startswith("Node/"))
    return not about.startswith("Node/") or all(e.verdict is not Verdict.REFUTED or e.key in wanted for e in of_nodes)


def by_key(result: CheckResult) -> Mapping[PropertyKey, PropertyResult]:
    """The result of each property and object."""
    return {one.key: one for one in result.properties}


def _changes(traces: Iterable[Trace]) -> list[SuggestedChange]:
    return [SuggestedChange.of(line) for trace in traces if trace.why for line in trace.why.change]


def patches_of(traces: Iterable[Trace]) -> list[SuggestedChange]:
    """The suggested changes that can be applied to the manifests."""
    return [each for each in _changes(traces) if each.fixes]


def _sentences(traces: Iterable[Trace]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(each for each in _changes(traces) if not each.fixes))
