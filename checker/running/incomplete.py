"""The results of checks that missed some initial states or some behaviours."""

from __future__ import annotations

import attrs

from clusterproof.checker.check.assumptions import assumptions_of
from clusterproof.checker.check.selection import (
    instances_of,
    out_of_scope,
    result_for,
    selected,
    undetermined_if_unchecked,
)
from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import StopReason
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
        explorations=tuple(attrs.evolve(one, cut=one.cut or StopReason(why)) for one in result.explorations),
    )


def unexplored(subject: Subject) -> CheckResult:
    """The result if no initial state was found in time: every property in scope is UNDETERMINED."""
    compiled = Compiled(subject.system)
    wanted = instances_of(compiled, selected(subject.system, subject.named or None))
    results = [out_of_scope(compiled, a) or result_for(a, Verdict.UNDETERMINED, subject.incomplete) for a in wanted]
    said = {one.name for one in results if one.verdict is not None}
    return CheckResult(
        engine=subject.request.engine,
        timing=subject.system.timing,
        properties=tuple(
            undetermined_if_unchecked(one, by_name=bool(subject.named) and one.name not in said) for one in results
        ),
        assumptions=assumptions_of(compiled),
    )
