"""The answers of a drill as JSON; docs/drill-json.md has the schema."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from math import inf
from typing import Any

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.outcome import Likelihood, Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import MissingPause, ProposedFix
from clusterproof.checker.drill.outcomes.entry_points import same_outage
from clusterproof.checker.drill.report.notes import joined, note_json, says, sentences
from clusterproof.checker.drill.report.places import places_of_fix
from clusterproof.checker.drill.report.story import action_text, diagnosis_of, line_text, reason_text
from clusterproof.checker.drill.report.values_to_set import values_to_set
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency
from clusterproof.checker.reports.answers import all_findings
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.routes import routes

FORMAT = 1


def json_report(result: DrillResult) -> dict[str, Any]:
    """The result as plain values."""
    unaccepted, hosts = set(result.outages), _hosts(result.written)
    rows = result.with_all_cells or {row.name: row for row in (*result.entry_points, *result.rows)}
    return {
        "format": FORMAT,
        "exit_code": result.exit_code,
        "events": {event.name: event.says for event in result.played or result.events},
        "shown_events": [event.name for event in result.events],
        "not_drilled": result.not_drilled,
        "placements": result.drawn,
        "coverage": result.coverage.to_json(),
        "notes": [*result.coverage.notes(verbose=False), *(sentences(*group) for group in joined(result.notes))],
        "warnings": [*map(note_json, result.notes)],
        "shortage": " ".join(says(*group) for group in joined(result.notes) if group[0].rule == "no-capacity"),
        "findings": [finding.to_json() for finding in all_findings(result.answers)],
        "entry_points": [_entry_point(rows[row.name], unaccepted, rows) for row in result.entry_points],
        "services": [_row(rows[row.name], unaccepted, hosts.get(row.name, ())) for row in result.rows],
        "dependencies": [_dependency(each) for each in result.dependencies],
        "changes": [_fix(one, fix, result.written) for one in result.drilled for fix in one.fixes],
        "questions": [_question(one, each, result.written) for one in result.drilled for each in one.questions],
        "missing_pauses": [_pause(each) for each in result.pauses],
    }


def _hosts(written: Sequence[WrittenObject]) -> Mapping[str, Iterable[str]]:
    """The addresses with a host that lead to each Service."""
    found: dict[str, dict[str, None]] = {}
    for route in routes(written):
        if route.has_host:
            found.setdefault(f"Service/{qualified(route.namespace, route.service)}", {})[route.address] = None
    return found


def _entry_point(
    row: ServiceResult, unaccepted: Collection[tuple[str, str]], rows: Mapping[str, Any]
) -> dict[str, Any]:
    """The JSON of an address. `same_as` names the row with the finding, if the address only repeats its outage."""
    events = {}
    for name, outcome in row.outcomes.items():
        same = same_outage(row, name, rows) if outcome.is_outage else ""
        events[name] = {
            **_outcome(outcome),
            "accepted": (same or row.name, name) not in unaccepted,
            "same_as": same or None,
        }
    return {
        "name": row.name,
        "services": list(row.services),
        "controllers": list(row.controllers),
        "workloads": list(row.workloads),
        "pods": row.pods,
        "broken": None if row.broken is None else "; ".join(diagnosis_of(row.broken).happened),
        "events": events,
    }


def _pause(pause: MissingPause) -> dict[str, Any]:
    return {
        "workload": pause.workload,
        "file": pause.source.file,
        "line": pause.source.line,
        "sender": pause.sender.name,
        "failing_seconds": pause.failing_seconds,
        "pause_seconds": pause.pause_seconds,
        "what_to_do": pause.what_to_do,
        "patches": list(pause.patches),
    }


def _row(row: ServiceResult, unaccepted: Collection[tuple[str, str]], addresses: Iterable[str]) -> dict[str, Any]:
    return {
        "name": row.name,
        "workloads": list(row.workloads),
        "pods": row.pods,
        "addresses": list(addresses),
        "broken": None if row.broken is None else "; ".join(diagnosis_of(row.broken).happened),
        "lacks": None if row.lacks is None else "; ".join(diagnosis_of(row.lacks).happened),
        "events": {
            name: {**_outcome(outcome), "accepted": (row.name, name) not in unaccepted}
            for name, outcome in row.outcomes.items()
        },
    }


def _outcome(outcome: Outcome) -> dict[str, Any]:
    """The JSON of a cell. `seconds` is null for an outage that does not end by itself."""
    return {
        "outcome": outcome.grade.value,
        "feared": outcome.feared and _outcome(outcome.feared),
        "seconds": _seconds(outcome.seconds),
        "partly_seconds": _seconds(outcome.partly_seconds),
        "action": action_text(outcome),
        "stuck": outcome.stuck and reason_text(outcome.stuck.why),
        "no_answer": reason_text(outcome.unknown) or None,
        "excuse": reason_text(outcome.excuse) or None,
        "sampled": outcome.likelihood is not None,
        "first": "",
        "likelihood": _likelihood(outcome.likelihood),
        "fails_with": list(outcome.fails_with),
        "may_fail_with": list(outcome.may_fail_with),
        "story": [{"seconds": line.seconds, "text": line_text(line)} for line in outcome.story],
    }


def _dependency(dependency: Dependency) -> dict[str, Any]:
    return {
        "workload": dependency.workload,
        "service": dependency.service,
        "purpose": dependency.purpose.value,
        "certain": dependency.is_certain,
        "origin": dependency.origin.value,
        "evidence": dependency.evidence,
        "file": dependency.source.file,
        "line": dependency.source.line,
    }


def _likelihood(found: Likelihood | None) -> dict[str, int] | None:
    return None if found is None else {"placements": found.count, "of": found.drawn, "now": found.now}


def _seconds(seconds: float) -> int | None:
    return None if seconds == inf else int(seconds)


def _question(one: ApplicationResult, fix: ProposedFix, written: Sequence[WrittenObject]) -> dict[str, Any]:
    """The JSON of a question. It has no patches, so that no program applies a fix that may do harm."""
    found = {
        key: value for key, value in _fix(one, fix, written).items() if key not in ("values", "patches", "resources")
    }
    return {"question": fix.question, **found}


def _fix(one: ApplicationResult, fix: ProposedFix, written: Sequence[WrittenObject]) -> dict[str, Any]:
    source, field = places_of_fix(fix, written, one.sources[fix.workload])
    return {
        "kind": fix.rule,
        "cause": fix.cause,
        "what_to_do": fix.what_to_do,
        "evidence": fix.evidence or None,
        "workload": fix.workload,
        "file": source.file,
        "line": source.line,
        "values_key": source.key or None,
        "template": {"file": field.file, "line": field.line} if source.key else None,
        "values": values_to_set(fix, written) or None,
        "patches": list(fix.patches),
        "resources": list(fix.resources),
        "effects": [
            {
                "service": effect.service,
                "event": effect.event,
                "before": _outcome(effect.before),
                "after": _outcome(effect.remains or effect.after),
            }
            for effect in fix.effects
        ],
    }
