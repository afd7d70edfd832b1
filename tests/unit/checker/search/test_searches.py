"""Several searches of one system: no counterexample is forgotten, and a contradiction is an ERROR."""

import attrs
import pytest
from support.harness.evidence import giving
from support.systems.small import done_is_done, nothing_is_lost, shop

from clusterproof import Claims, Component, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.stop_reason import seconds_bound
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.engines.searches import CONTRADICTION
from clusterproof.checker.search.shared.answers import EngineAnswer


def after_a_refutation(monkeypatch, verdict: Verdict | None, reason: str = "", *, other_is=Verdict.PROVED):
    """Return the result for a property that the first search refutes, and to which the second gives this verdict."""

    def second(compiled, property_instances, options):
        run = choice.run_reference(compiled, property_instances, options)
        refuted, other = run.answers
        return attrs.evolve(
            run, answers=(EngineAnswer(instance=refuted.instance, evidence=giving(verdict, reason)), other)
        )

    monkeypatch.setattr(choice, "SMALL_STATES", 8)
    monkeypatch.setattr(choice, "run_learned", second)
    result, other = check_system(shop(nothing_is_lost, done_is_done)).properties
    assert other.verdict is other_is
    return result


def test_a_search_that_stops_early_takes_nothing_away(monkeypatch):
    """A property stays REFUTED if the next search runs out of time before its counterexample."""
    result = after_a_refutation(monkeypatch, Verdict.UNDETERMINED, seconds_bound(1))

    assert (result.verdict, len(result.traces)) == (Verdict.REFUTED, 1)


@pytest.mark.parametrize("verdict", [Verdict.PROVED, None])
def test_a_contradiction_is_an_error(verdict, monkeypatch):
    """If the next search finds nothing wrong, the answer is an ERROR with the counterexample, and no proof stands."""
    result = after_a_refutation(monkeypatch, verdict, other_is=Verdict.UNDETERMINED)

    assert (result.verdict, result.reason, len(result.traces)) == (Verdict.ERROR, CONTRADICTION, 1)


@state
class Counter:
    """A number that grows."""

    n: int = 0


def counting_to(limit: int) -> System[Counter]:
    """Return a system with two false invariants, one of which fails only in its last state."""
    counter = Component("counter")

    @counter.action
    def count(s: Counter) -> None:
        require(s.n < limit)
        s.n += 1

    @always
    def low(s: Counter) -> Claims:
        yield claim(s.n != 3, "the count is not 3")

    @always
    def high(s: Counter) -> Claims:
        yield claim(s.n != limit, "the count never ends")

    return System(Counter(), components=[counter], properties=[low, high])


@pytest.mark.as_shipped
@pytest.mark.parametrize(
    ("limit", "high"), [(30, Verdict.ERROR), pytest.param(30_000, Verdict.UNDETERMINED, marks=pytest.mark.slow)]
)
def test_an_engine_that_loses_states_proves_nothing(limit, high, monkeypatch):
    """A false invariant is not PROVED beside a contradiction, whether or not the kernel reaches its violation."""

    def loses_states(compiled, instances, options):
        run = choice.run_reference(compiled, instances, options.with_at_most(30))
        proofs = (EngineAnswer(instance=each.instance, evidence=giving(Verdict.PROVED)) for each in run.answers)
        return attrs.evolve(run, answers=tuple(proofs), cut=None)

    monkeypatch.setattr(choice, "SMALL_STATES", 8)
    monkeypatch.setattr(choice, "run_learned", loses_states)
    result = check_system(counting_to(limit))

    assert ([one.verdict for one in result.properties], result.exit_code()) == ([Verdict.ERROR, high], 4)


def test_an_exception_keeps_the_counterexample(monkeypatch):
    """If a function raises an exception in the next search, the ERROR has its reason and the counterexample."""
    result = after_a_refutation(monkeypatch, Verdict.ERROR, "it raised KeyError")

    assert (result.verdict, result.reason, len(result.traces)) == (Verdict.ERROR, "it raised KeyError", 1)
