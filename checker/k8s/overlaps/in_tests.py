"""The search for overlaps as a test runs it: without a command line."""

from collections.abc import Callable
from pathlib import Path

from clusterproof.checker import work_clock
from clusterproof.checker.explore.profiles import Profile
from clusterproof.checker.interrupts import raised_interrupts
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.overlaps.report.files import write_traces
from clusterproof.checker.k8s.overlaps.report.whole import Presentation, overlaps_report
from clusterproof.checker.k8s.overlaps.run import Effort, OverlapPlan
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.files.evidence_files import EvidenceFiles
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.search.shared.memory import rare_collections


@raised_interrupts()
@rare_collections()
def report_for_tests(
    plan: OverlapPlan, directory: Callable[[], Path | None], seconds: float | None = None, seed: int = 0
) -> Report:
    """Search, and write traces and pictures into a folder. Ctrl-C ends the tests, and not only the search."""
    seconds = seconds or plan.facts.request.bounds.get("seconds", Profile().seconds) or float("inf")
    result = plan.run(Effort(deadline=work_clock.now() + seconds, seed=seed, runner=Runner()))
    expected = ExpectedFindings(accepted=plan.facts.accepted, earlier={})
    folder = directory() if result.findings or result.races else None
    evidence = write_traces(result, folder) if folder else EvidenceFiles()
    return overlaps_report(result, Presentation(expected=expected, evidence=evidence))
