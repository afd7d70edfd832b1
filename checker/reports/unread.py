"""Names the bad objects and the missing sources without which a command has gone on."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from typing import TYPE_CHECKING

from clusterproof.checker.inputs.targets.errors import shown
from clusterproof.checker.inputs.targets.omissions import sentence
from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.wording import limited

if TYPE_CHECKING:
    from clusterproof.models.kubernetes.api.omissions import Omission

MAX_LINES = 5


def errors_of(subject: Subject) -> list[Omission]:
    """What could not be read."""
    return subject.inputs.errors if subject.inputs else []


def unread_lines(subject: Subject, *, is_whole: bool) -> Iterator[str]:
    """A line for each, which is not wrapped, so that editors and terminals link its place."""
    texts = [shown(sentence(each)) for each in errors_of(subject)]
    for text in texts if is_whole else limited(texts, MAX_LINES, "more, shown with -v"):
        yield f"NOT READ  {text}"


def warn_of_unread(subject: Subject) -> None:
    """Print these lines for a command that only shows a cluster."""
    for line in unread_lines(subject, is_whole=True):
        print(line, file=sys.stderr)
