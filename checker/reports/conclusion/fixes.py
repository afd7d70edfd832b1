"""The fixes of a check: joined for all outputs, and as data for programs. docs/reference/json.md has the schema."""

from collections.abc import Iterator, Sequence
from typing import Any

import attrs

from clusterproof.checker.reports.diagnostics.change_diffs import objects_and_secrets
from clusterproof.checker.reports.diagnostics.findings import findings
from clusterproof.checker.repository.fixes.edits import edits_json
from clusterproof.checker.request.hidden_fields import overriding
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.event_names import stored_event
from clusterproof.checker.results.result import CheckResult, PropertyKey
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.trial import Effect, Trial
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.explain.catalogue.fix import caution_for
from clusterproof.models.kubernetes.explain.diagnosis.combining import combined
from clusterproof.suggested_changes import SuggestedChange


def with_joined_patches(result: CheckResult) -> CheckResult:
    """Untried patches of one object may contradict each other, so each finding's are joined as for a trial."""
    by_id = {id(old): new for each in findings(result.properties) for old, new in _joined_traces(each.traces)}
    joined = (attrs.evolve(one, traces=tuple(by_id.get(id(e), e) for e in one.traces)) for one in result.properties)
    return attrs.evolve(result, properties=tuple(joined))


def _joined_traces(traces: Sequence[Trace]) -> Iterator[tuple[Trace, Trace]]:
    """The traces of a finding whose advice changes, each with its replacement."""
    untried = [(each, each.why) for each in traces if each.why and not each.why.trial]
    changes = (SuggestedChange.of(line) for _, why in untried for line in why.change)
    patches = [each for each in changes if each.fixes and each.object_name]
    by_object = {each.object_name: each for each in combined([], patches)}
    replaced: dict[str, str] = {each: by_object.get(each.object_name, each) for each in patches}
    for trace, why in untried:
        change = tuple(dict.fromkeys(replaced.get(line, line) for line in why.change))
        if change != why.change:
            yield trace, attrs.evolve(trace, why=attrs.evolve(why, change=change))


def without_hidden_edits(result: CheckResult, request: Request) -> CheckResult:
    """A change of a field that a setting overrides keeps only its words, because the file has another value."""

    def shown(lines: Sequence[str]) -> tuple[str, ...]:
        return tuple(_unless_hidden(each, request) for each in lines)

    def of_trace(trace: Trace) -> Trace:
        if (why := trace.why) is None:
            return trace
        trial = why.trial and attrs.evolve(why.trial, changes=shown(why.trial.changes))
        new = attrs.evolve(why, change=shown(why.change), trial=trial)
        return trace if new == why else attrs.evolve(trace, why=new)

    properties = (attrs.evolve(one, traces=tuple(map(of_trace, one.traces))) for one in result.properties)
    return attrs.evolve(result, properties=tuple(properties))


def _unless_hidden(line: str, request: Request) -> str:
    change = SuggestedChange.of(line)
    if why := overriding(request, (patch for fix in change.fixes for patch in fix.patches)):
        return SuggestedChange(f"{change.summary} {why}", object_name=change.object_name, place=change.place)
    return line


def fixes_json(result: CheckResult, applied: Sequence[Manifests]) -> list[dict[str, Any]]:
    """Each set of changes that are to be made together, with what it is for and what its trial has shown."""
    found = grouped((_trial_of(trace), (one.key, trace)) for one in result.properties for trace in one.traces)
    return [_fix(trial, refuted, applied) for trial, refuted in found.items() if trial.changes]


def _trial_of(trace: Trace) -> Trial:
    if trace.why and trace.why.trial:
        return trace.why.trial
    changes = map(SuggestedChange.of, trace.why.change if trace.why else ())
    return Trial(effect=Effect.NOT_TRIED, changes=tuple(each for each in changes if each.fixes))


def _fix(trial: Trial, refuted: Sequence[tuple[PropertyKey, Trace]], applied: Sequence[Manifests]) -> dict[str, Any]:
    """Changes that have failed get no edits, so that no program applies them."""
    changes = [*map(SuggestedChange.of, trial.changes)]
    fixes = [] if trial.has_failed else [fix for each in changes for fix in each.fixes]
    cells = dict.fromkeys(cell for _, trace in refuted for cell in trace.cells)
    return {
        "cells": [{"workload": workload, "event": stored_event(event)} for workload, event in cells],
        "properties": [{"name": name, "object": about} for name, about in dict(refuted)],
        "effect": trial.effect.value,
        "reason": trial.reason or None,
        "what_to_do": [str(SuggestedChange(each.summary, object_name=each.object_name)) for each in changes],
        "caution": caution_for(fixes) or None,
        "nodes": [attrs.asdict(fix.nodes) | {"pool": fix.nodes.pool or None} for fix in fixes if fix.nodes],
        "edits": edits_json(fixes, *objects_and_secrets(applied)),
    }
