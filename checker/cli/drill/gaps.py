"""What a drill does not cover, for the files of results."""

from __future__ import annotations

from clusterproof.checker.cli.drill.result import DrillResult
from clusterproof.checker.cli.reports.report_files import Gap
from clusterproof.checker.cli.reports.words import counted


def gaps_of(result: DrillResult) -> list[Gap]:
    """Every reason why the answers are not about all that is deployed."""
    left = f"Interrupted: {counted(result.not_drilled, 'application')} not drilled."
    return [Gap(kind="interrupted", text=left)] if result.not_drilled else []
