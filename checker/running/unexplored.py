"""The result for a subject that nothing has searched."""

from __future__ import annotations

from clusterproof.checker.check.assumptions import assumptions_of
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.check.selection import result_for
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.compiled import Compiled


def unexplored(subject: Subject, compiled: Compiled | None = None) -> CheckResult:
    """The result if no initial state was found in time: every property in scope is UNDETERMINED."""
    compiled = compiled or Compiled(subject.system)
    obligations = Obligations.of(compiled, subject.named or None)
    results = obligations.results(lambda each: result_for(each, Verdict.UNDETERMINED, subject.incomplete))
    return CheckResult(
        engine=subject.request.engine,
        timing=subject.system.timing,
        properties=tuple(results.values()),
        assumptions=assumptions_of(compiled),
    )
