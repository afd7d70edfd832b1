"""The result for a subject that nothing has searched."""

import attrs

from clusterproof.checker.check.assumptions import assumptions_of
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.check.selection import result_for
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.evidence import Evidence, Kind, Source
from clusterproof.checker.results.result import CheckResult
from clusterproof.runtime.compiled import Compiled


def unexplored(subject: Subject, compiled: Compiled | None = None, evidence: Evidence | None = None) -> CheckResult:
    """The result with the same evidence for every property in scope; by default, that no initial state was found."""
    evidence = evidence or Evidence.of(Kind.GAP, Source.SEARCH, subject.incomplete)
    compiled = compiled or Compiled(subject.system)
    obligations = Obligations.of(compiled, subject.named or None)
    results = obligations.results(lambda each: attrs.evolve(result_for(each), evidence=(evidence,)))
    return CheckResult(
        engine=subject.request.engine,
        timing=subject.system.timing,
        properties=tuple(results.values()),
        notices=assumptions_of(compiled),
    )
