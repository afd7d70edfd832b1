"""Evidence for results that a test makes up."""

from clusterproof.checker.results.evidence import Evidence, Kind, Source
from clusterproof.checker.results.verdict import Verdict

_USUAL_KINDS = {
    Verdict.PROVED: Kind.PROOF,
    Verdict.REFUTED: Kind.COUNTEREXAMPLE,
    Verdict.UNDETERMINED: Kind.GAP,
    Verdict.ERROR: Kind.FAILURE,
    None: Kind.OUT_OF_SCOPE,
}


def giving(verdict, *reasons):
    """Return the usual evidence of a search for this verdict."""
    return (Evidence.of(_USUAL_KINDS[verdict], Source.SEARCH, *reasons),)
