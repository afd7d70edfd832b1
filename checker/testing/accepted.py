"""The findings that do not fail a test."""

from clusterproof.checker.answering.drill_names import drill_names
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings, accepted_of
from clusterproof.checker.request.subject import Subject


def expected_in_tests(subject: Subject) -> ExpectedFindings:
    """Those that the user accepts, because a test has no baseline. Raises UsageError."""
    return ExpectedFindings(accepted=accepted_of(subject, drill_names), earlier={})
