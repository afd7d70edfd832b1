"""Takes the proofs from a search that has missed states, or whose verdict something else has contradicted."""

import attrs

from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.reasons import as_one_notice, as_reasons
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import as_stop_reason
from clusterproof.notices import Notice

BESIDE_A_DISPUTE = "another verdict of its search was contradicted; add --reductions off"


def with_disputes_settled(result: CheckResult) -> CheckResult:
    """The bug behind a contradiction may have hidden any state, so no proof of that search stands."""
    is_disputed = any(one.is_disputed for one in result.properties)
    return without_proofs(result, BESIDE_A_DISPUTE) if is_disputed else result


def without_proofs(result: CheckResult, *why: str | Notice) -> CheckResult:
    """Doubt every answer that needs all states. Counterexamples remain."""
    cut = as_stop_reason(as_one_notice(as_reasons(why)))
    return attrs.evolve(
        result,
        properties=tuple(one.with_evidence(Kind.DOUBT_ABOUT_STATES, Source.SEARCH, *why) for one in result.properties),
        explorations=tuple(attrs.evolve(one, cut=one.cut or cut) for one in result.explorations),
    )
