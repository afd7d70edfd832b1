"""Says what a `check` of manifests asks if the user names no question, and leads to `prove`."""

from __future__ import annotations

from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.request.command_lines import command_of
from clusterproof.checker.request.request import Request

QUESTION = "This check asks whether Services stay up when a container crashes or the control plane stops."


def asks_the_default_question(outcome: ReportData) -> bool:
    """Whether the report is that of a `check` of a cluster without any event, fault, action or property."""
    return outcome.command == "check" and not outcome.subject.request.names_a_question


def prove_hint(asked: Request) -> str:
    """The `prove` command for the same input. It is one line, so that it can be copied."""
    return f"For rollouts, drains and lost nodes, run: {command_of(asked, 'prove')}"


def slow_check_notice(asked: Request) -> str:
    """What to say while such a check is still searching."""
    return f"this check searches all states, which can take minutes. {prove_hint(asked)}"
