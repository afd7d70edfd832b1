"""The findings that do not fail a test."""

from clusterproof.checker.drill.names import drill_names
from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings, accepted_of


def expected_in_tests(subject: Subject) -> ExpectedFindings:
    """Those that the user accepts, because a test has no baseline. Raises UsageError."""
    return ExpectedFindings(accepted=accepted_of(subject, drill_names), earlier={})
