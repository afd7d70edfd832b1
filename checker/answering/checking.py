"""Checks a subject exhaustively."""

from __future__ import annotations

import attrs

from clusterproof.checker.answering.choice import procedure_for
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.contradicted import with_contradictions
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import StoppedBy, stopped_by
from clusterproof.checker.running.joined_properties import with_whole_bound
from clusterproof.checker.running.one_check import OneCheck
from clusterproof.checker.search.shared.machines import Machines


def check_subject(
    subject: Subject, progress: ProgressLine, check: OneCheck | None = None, machines: Machines | None = None
) -> tuple[CheckResult, Subject]:
    """Check a subject. Return one verdict for each property and object, and the subject with updated facts."""
    check = check or OneCheck()
    if subject.is_idle:
        result = CheckResult(engine=subject.request.engine, timing=subject.system.timing)
    else:
        contradictions = subject.contradictions
        result, subject = procedure_for(subject.request).checked(subject, check, progress, machines)
        result = with_contradictions(result, contradictions)
        subject = attrs.evolve(subject, contradictions=contradictions)  # a check by groups may prepare it again
    return with_whole_bound(result, subject.max_seconds), subject


def with_events_played(result: CheckResult, subject: Subject, request: Request) -> CheckResult:
    """The result of a command, which also simulates the events if the user has named nothing to try.

    request: the expanded request.
    """
    is_interrupted = StoppedBy.USER in map(stopped_by, (subject.incomplete, *(e.cut for e in result.explorations)))
    if request.names_a_question or is_interrupted or not subject.is_cluster or subject.is_idle:
        return result
    from clusterproof.checker.k8s.recovery.unasked import with_unasked_events  # loads the model

    return with_unasked_events(result, subject, request)
