"""What differs between a command, a check file and a test, which all run `prove` or `explore`."""

from collections.abc import Collection, Sequence
from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING, Protocol

from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.shared.machines import Machines
from clusterproof.data_classes import frozen

if TYPE_CHECKING:  # these load Hypothesis and the model
    from clusterproof.checker.explore import ScopeChoice
    from clusterproof.checker.k8s.recovery.change import EarlierVersion


@frozen(kw_only=True)
class Planned:
    """All that is known before the search."""

    subject: Subject
    expected: ExpectedFindings
    earlier: EarlierVersion | None = None
    """The version of `--from`."""
    machines: AbstractContextManager[Machines | None] = nullcontext()
    """Connects to those of `--ray`."""
    scopes: Sequence[ScopeChoice] = ()
    """The systems that `explore` draws from, if the settings have ranges."""
    required_faults: Collection[str] = ()
    """Those that fail `explore` unless they are known to happen, as `component.action`."""

    @property
    def expects_findings(self) -> bool:
        """Whether the first finding may be an accepted or a known one, which must not hide a new one."""
        return bool(self.expected.accepted or self.expected.earlier or self.earlier)


class Job[Outcome](Protocol):
    """A question about one environment. To find the environments, its caller has rendered the sources."""

    def read(self) -> Request:
        """The complete request. Raises UsageError."""

    def plan(self, request: Request) -> Planned:
        """Build its subject with `prepared`, and select the searches that the user wants."""

    def conclude(self, result: CheckResult, planned: Planned) -> Outcome:
        """Judge the result, so that the outcome has a `Conclusion`."""
