"""Findings that fail no check: those that the user accepts, and those of an earlier run."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Iterable, Sequence

from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.reports.acceptance import Accepted, DrillNames, accepted_by, with_accepted
from clusterproof.checker.reports.answers import Answer
from clusterproof.checker.reports.baseline import EarlierFindings, differences, read_baseline, with_known
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.checker.reports.verdict_answers import objects_of
from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class ExpectedFindings:
    """The accepted findings and the baseline of a run."""

    accepted: Sequence[Accepted] = ()
    earlier: EarlierFindings
    baseline: Sequence[str] = ()
    """The files from which the earlier findings were read."""

    def marked(self, answers: Iterable[Answer]) -> list[Answer]:
        """Mark the expected findings as accepted or known."""
        return [*with_known(with_accepted(answers, self.accepted), self.earlier)]

    def changes(self, answers: Sequence[Answer], terminal: Terminal, *, complete: bool = True) -> str:
        """Describe the changes since the baseline; empty without one. complete: see `baseline.changes`."""
        if not self.baseline:
            return ""
        return differences(answers, self.earlier, self.baseline, complete=complete).text(terminal, is_whole=True) + "\n"


def expected_findings(
    subject: Subject, options: argparse.Namespace, known: Callable[[], DrillNames]
) -> ExpectedFindings:
    """Read the options, the check file and the manifests. Raises UsageError, so call it before a long search."""
    return ExpectedFindings(
        accepted=accepted_of(subject, known),
        earlier=read_baseline(options.baseline).findings,
        baseline=options.baseline,
    )


def accepted_of(subject: Subject, known: Callable[[], DrillNames]) -> list[Accepted]:
    """The findings that the user accepts. Raises UsageError."""
    own = [prop.name for prop in subject.system.properties]
    return accepted_by(subject.request, objects_of(subject), known, own)
