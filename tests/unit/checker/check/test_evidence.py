"""One function derives every verdict from evidence."""

import pickle

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.results.evidence import Evidence, Judged, Kind, Source, decide
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict

PROVED, REFUTED, UNDETERMINED, ERROR = Verdict.PROVED, Verdict.REFUTED, Verdict.UNDETERMINED, Verdict.ERROR

# The deciding kind, the kinds that it overrules, and the verdict.
ROWS = [
    (Kind.CONTRADICTION, [Kind.FAILURE, Kind.COUNTEREXAMPLE, Kind.PROOF], ERROR),
    (Kind.FAILURE, [Kind.COUNTEREXAMPLE, Kind.DOUBT_ABOUT_TRACES, Kind.PROOF], ERROR),
    (Kind.DOUBT_ABOUT_TRACES, [Kind.COUNTEREXAMPLE, Kind.WITNESS], UNDETERMINED),
    (Kind.COUNTEREXAMPLE, [Kind.GAP, Kind.DOUBT_ABOUT_STATES, Kind.PASSED_SIMULATIONS], REFUTED),
    (Kind.GAP, [Kind.PROOF, Kind.WITNESS, Kind.PASSED_SIMULATIONS, Kind.PASSED_SAMPLES, Kind.UNTESTED], UNDETERMINED),
    (Kind.WITNESS, [Kind.DOUBT_ABOUT_STATES], PROVED),
    (Kind.DOUBT_ABOUT_STATES, [Kind.PROOF], UNDETERMINED),
    (Kind.DOUBT_ABOUT_STATES, [Kind.UNREACHABLE], UNDETERMINED),
    (Kind.DOUBT_ABOUT_STATES, [Kind.NO_CLAIM], UNDETERMINED),
    (Kind.PROOF, [Kind.PASSED_SIMULATIONS, Kind.PASSED_SAMPLES, Kind.OUT_OF_SCOPE], PROVED),
    (Kind.UNREACHABLE, [Kind.PASSED_SAMPLES], REFUTED),
    (Kind.PASSED_SIMULATIONS, [Kind.DOUBT_ABOUT_STATES, Kind.PASSED_SAMPLES], None),
    (Kind.PASSED_SAMPLES, [Kind.DOUBT_ABOUT_STATES, Kind.OUT_OF_SCOPE], UNDETERMINED),
    (Kind.NO_CLAIM, [Kind.OUT_OF_SCOPE], None),
    (Kind.UNTESTED, [Kind.DOUBT_ABOUT_STATES], None),
    (Kind.OUT_OF_SCOPE, [Kind.DOUBT_ABOUT_STATES], None),
]
DOUBTS = [Kind.CONTRADICTION, Kind.FAILURE, Kind.DOUBT_ABOUT_TRACES, Kind.COUNTEREXAMPLE, Kind.GAP]
KINDS = st.lists(st.sampled_from(Kind))


def evidence(kinds):
    """Return a piece of each kind, whose reason is the name of the kind."""
    return [Evidence.of(each, Source.SEARCH, each.name) for each in kinds]


@pytest.mark.parametrize(("kind", "overruled", "verdict"), ROWS)
def test_each_row(kind, overruled, verdict):
    """Each row of the table gives its verdict and its reason, whatever lower rows have evidence."""
    decision = Judged(evidence=evidence([*overruled, kind]))

    assert (decision.verdict, decision.reason) == (verdict, kind.name)


def test_every_kind_has_a_row():
    """A new kind of evidence needs a row in this test."""
    assert {kind for kind, _, _ in ROWS} == set(Kind)


@pytest.mark.parametrize("kinds", [[], [Kind.DOUBT_ABOUT_STATES]])
def test_anything_else_is_undetermined(kinds):
    """A property about which no stage has said anything does not pass."""
    assert Judged(evidence=evidence(kinds)).verdict is UNDETERMINED


@given(KINDS, st.randoms())
def test_the_order_of_stages_does_not_matter(kinds, chance):
    """The same evidence gives the same decision in every order."""
    assert decide(evidence(kinds)) == decide(evidence(chance.sample(kinds, len(kinds))))


@given(KINDS, st.sampled_from(DOUBTS))
def test_no_evidence_lifts_a_doubt(kinds, doubt):
    """Nothing is PROVED, or passes without a verdict, beside a gap, a counterexample or an error."""
    assert Judged(evidence=evidence([doubt, *kinds])).verdict not in (PROVED, None)


@given(KINDS)
def test_other_words_keep_the_verdict(kinds):
    """A new reason changes nothing else, and a result keeps both in another process."""
    result = PropertyResult(name="calm", evidence=tuple(evidence(kinds)))
    explained = pickle.loads(pickle.dumps(result.explained("other words")))

    assert (explained.verdict, explained.decided_by, explained.reason) == (
        result.verdict,
        result.decided_by,
        "other words",
    )


def test_the_first_doubt_gives_the_reason():
    """A later doubt about a proof does not hide the first one."""
    result = PropertyResult(name="calm").with_evidence(Kind.PROOF, Source.SEARCH)
    for reason in ("first", "second"):
        result = result.with_evidence(Kind.DOUBT_ABOUT_STATES, Source.MODEL, reason)

    assert result.reason == "first"
