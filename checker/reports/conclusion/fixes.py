"""The fixes of a check as data, for programs that apply them. docs/verdicts.md has the schema."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import attrs

from clusterproof.checker.inputs.clusters.edits import edits_json
from clusterproof.checker.reports.diagnostics.change_diffs import objects_and_secrets
from clusterproof.checker.results.result import CheckResult, PropertyKey
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.trial import Effect, Trial
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.explain.catalogue.fix import caution_for
from clusterproof.suggested_changes import SuggestedChange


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
        "cells": [{"workload": workload, "event": event} for workload, event in cells],
        "properties": [{"name": name, "object": about} for name, about in dict(refuted)],
        "effect": trial.effect.value,
        "reason": trial.reason or None,
        "what_to_do": [str(SuggestedChange(each.summary, object_name=each.object_name)) for each in changes],
        "caution": caution_for(fixes) or None,
        "nodes": [attrs.asdict(fix.nodes) | {"pool": fix.nodes.pool or None} for fix in fixes if fix.nodes],
        "edits": edits_json(fixes, *objects_and_secrets(applied)),
    }
