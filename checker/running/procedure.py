"""What differs between a request about a cluster and a request about one system."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Protocol

from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Part, Preparation, Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.shared.machines import Machines
from clusterproof.checker.search.shared.options import Options

if TYPE_CHECKING:  # Hypothesis is slow to load
    from clusterproof.checker.explore import ScopeChoice
    from clusterproof.checker.running.timed_search import TimedSearch


class Procedure(Protocol):
    """One way to answer requests."""

    def prepared(self, request: Request, preparation: Preparation, title: str) -> Subject:
        """Build the subject of a request."""

    def with_only_part(self, subject: Subject, part: Part) -> Subject:
        """The subject with the searches that belong to one part of the check."""

    def checked(
        self, subject: Subject, check: Options, progress: ProgressLine, machines: Machines | None
    ) -> CheckResult:
        """Search exhaustively, and return one verdict for each property and object."""

    def scopes(self, request: Request) -> list[Request]:
        """The requests that a random search draws from."""

    def explored(self, timed: TimedSearch, scopes: Sequence[ScopeChoice]) -> CheckResult:
        """Search at random, and try the fixes."""
