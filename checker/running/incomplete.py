"""The results of checks that missed some initial states or some behaviours."""

from __future__ import annotations

import attrs

from clusterproof.checker.check.assumptions import assumptions_of
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.check.selection import result_for
from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import quoting
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.compiled import Compiled


def without_proofs(result: CheckResult, why: str) -> CheckResult:
    """Make every verdict UNDETERMINED that needs all states. Counterexamples remain."""
    return attrs.evolve(
        result,
        properties=tuple(
            attrs.evolve(one, verdict=Verdict.UNDETERMINED, reason=why) if one.rests_on_every_state else one
            for one in result.properties
        ),
        explorations=tuple(attrs.evolve(one, cut=one.cut or quoting("", why)) for one in result.explorations),
    )


def unexplored(subject: Subject) -> CheckResult:
    """The result if no initial state was found in time: every property in scope is UNDETERMINED."""
    compiled = Compiled(subject.system)
    obligations = Obligations.of(compiled, subject.named or None)
    results = obligations.results(lambda each: result_for(each, Verdict.UNDETERMINED, subject.incomplete))
    return CheckResult(
        engine=subject.request.engine,
        timing=subject.system.timing,
        properties=tuple(results.values()),
        assumptions=assumptions_of(compiled),
    )
