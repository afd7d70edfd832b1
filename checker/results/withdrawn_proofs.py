"""Takes the proofs from a search that has missed states, or whose verdict something else has contradicted."""

from __future__ import annotations

import attrs

from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import quoting
from clusterproof.checker.results.verdict import Verdict

BESIDE_A_DISPUTE = "another verdict of its search was contradicted; add --reductions off"


def with_disputes_settled(result: CheckResult) -> CheckResult:
    """Make each disputed verdict of a search an ERROR. Its bug may have hidden any state, so no proof stands."""
    if not any(one.is_disputed for one in result.properties):
        return result
    properties = (attrs.evolve(one, verdict=Verdict.ERROR) if one.is_disputed else one for one in result.properties)
    return without_proofs(attrs.evolve(result, properties=tuple(properties)), BESIDE_A_DISPUTE)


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
