"""Several searches of one system: no counterexample is forgotten, and a contradiction is an ERROR."""

from __future__ import annotations

import attrs
import pytest
from support.systems.small import done_is_done, nothing_is_lost, shop

from clusterproof.checker.check import check_system
from clusterproof.checker.results.stop_reason import seconds_bound
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.engines.searches import CONTRADICTION
from clusterproof.checker.search.shared.answers import EngineAnswer


def after_a_refutation(monkeypatch, verdict: Verdict | None, reason: str = ""):
    """Return the result for a property that the first search refutes, and to which the second gives this verdict."""

    def second(compiled, property_instances, options):
        run = choice.run_reference(compiled, property_instances, options)
        refuted, other = run.answers
        return attrs.evolve(
            run, answers=(EngineAnswer(instance=refuted.instance, verdict=verdict, reason=reason), other)
        )

    monkeypatch.setattr(choice, "SMALL_STATES", 8)
    monkeypatch.setattr(choice, "run_learned", second)
    result, other = check_system(shop(nothing_is_lost, done_is_done)).properties
    assert other.verdict is Verdict.PROVED
    return result


def test_a_search_that_stops_early_takes_nothing_away(monkeypatch):
    """A property stays REFUTED if the next search runs out of time before its counterexample."""
    result = after_a_refutation(monkeypatch, Verdict.UNDETERMINED, seconds_bound(1))

    assert (result.verdict, len(result.traces)) == (Verdict.REFUTED, 1)


@pytest.mark.parametrize("verdict", [Verdict.PROVED, None])
def test_a_contradiction_is_an_error(verdict, monkeypatch):
    """If the next search finds nothing wrong, the answer is an ERROR that has the counterexample."""
    result = after_a_refutation(monkeypatch, verdict)

    assert (result.verdict, result.reason, len(result.traces)) == (Verdict.ERROR, CONTRADICTION, 1)


def test_an_exception_keeps_the_counterexample(monkeypatch):
    """If a function raises an exception in the next search, the ERROR has its reason and the counterexample."""
    result = after_a_refutation(monkeypatch, Verdict.ERROR, "it raised KeyError")

    assert (result.verdict, result.reason, len(result.traces)) == (Verdict.ERROR, "it raised KeyError", 1)
