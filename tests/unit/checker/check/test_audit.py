"""The audit of proofs: what it judges, when it stops, and what a result says about it."""

import signal
from typing import Any

import attrs
import pytest
from support.kubernetes.clusters import deployment, service, small_system

from clusterproof import (
    Bounds,
    Claims,
    Component,
    System,
    always,
    choose,
    claim,
    eventually_always,
    require,
    state,
    step,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.check.complete import with_audit
from clusterproof.checker.check.selection import instances_of, result_for, selected
from clusterproof.checker.render.text import trace_text
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.compiled import Compiled


@state
class Counter:
    n: int = 0


counter = Component("counter", fair=weak)


@counter.action
def count(s: Counter) -> None:
    require(s.n < 5)
    s.n += 1


@always
def small(s: Counter) -> Claims:
    yield claim(s.n < 3, "below 3")


@always
def bounded(s: Counter) -> Claims:
    yield claim(s.n <= 3, "at most 3")


@always
def not_negative(s: Counter) -> Claims:
    yield claim(s.n >= 0, "not negative")


@step
def never_reaches_four(before: Counter, after: Counter) -> Claims:
    yield claim((before.n, after.n) != (3, 4), "no step from 3 to 4")


@eventually_always
def ends_at_zero(s: Counter) -> Claims:
    yield claim(s.n == 0, "at 0")


@eventually_always
def ends_at_five(s: Counter) -> Claims:
    yield claim(s.n == 5, "at 5")


def counting(*properties: Any, **options: Any) -> System[Counter]:
    """Return the counter with some properties."""
    return System(Counter(), **{"components": [counter], **options}, properties=properties)


def audit_of(system: System[Any], bounds: Bounds | None = None) -> CheckResult:
    """Return the audit of a check that claims to have proved everything by a reduction."""
    property_instances = instances_of(Compiled(system), selected(system, None))
    used = frozenset({Reduction.SYMMETRY})
    proofs = tuple(
        attrs.evolve(result_for(instance).with_evidence(Kind.PROOF, Source.SEARCH), reductions=used)
        for instance in property_instances
    )
    return with_audit(CheckResult(engine="learned", timing="timed", properties=proofs), system, bounds or Bounds())


@pytest.mark.parametrize("false", [small, never_reaches_four, ends_at_zero], ids=lambda prop: prop.kind)
def test_a_false_proof_is_an_error(false: Any) -> None:
    """States, steps and the ends of runs are judged, and the other proofs are no longer trusted."""
    true, broken = audit_of(counting(not_negative, false)).properties

    assert (true.verdict, broken.verdict) == (Verdict.UNDETERMINED, Verdict.ERROR)
    assert "report it as a bug" in " ".join(trace_text(broken.traces[0], "", 100).split())


def test_a_fair_loop_refutes_liveness() -> None:
    """A run that goes round forever breaks what should hold in the end."""
    wheel = Component("wheel", fair=weak)

    @wheel.action
    def turn(s: Counter) -> None:
        s.n = (s.n + 1) % 3

    assert audit_of(counting(ends_at_zero, components=[wheel])).traces[0].loop_from is not None


@pytest.mark.slow
def test_true_proofs_stay() -> None:
    """An audit that finds nothing changes no verdict, and takes the same steps every time."""
    first, second = (audit_of(counting(not_negative, ends_at_five)) for _ in range(2))

    assert first.verdict is Verdict.PROVED
    assert first.audit == second.audit
    assert first.to_json()["audit"]["steps"] > 0


@pytest.mark.slow
def test_runs_stay_within_the_constraint() -> None:
    """No run goes on beyond the constraint, or counts the state there as an end or a deadlock."""
    assert audit_of(counting(bounded, ends_at_five, constraint=small, deadlock="forbidden")).verdict is Verdict.PROVED


def test_an_exception_is_an_error() -> None:
    """An action that raises an exception in a state which the proof left out gives an ERROR with the steps."""
    careless = Component("careless")

    @careless.action
    def divide(s: Counter) -> None:
        s.n += 1 // (1 - s.n)

    (found,) = audit_of(counting(not_negative, components=[careless])).properties

    assert found.verdict is Verdict.ERROR
    assert "after careless.divide()" in found.reason


def test_the_time_limit_ends_the_audit() -> None:
    """Without time left, the proof stays, and the result says that it was not audited."""
    result = audit_of(counting(small), Bounds(seconds=0))

    assert result.verdict is Verdict.PROVED
    assert result.to_json()["audit"] == {"runs": 0, "steps": 0, "failed": False, "stopped_by": "no time left"}


@pytest.mark.usefixtures("with_side_effects")
def test_ctrl_c_ends_the_audit() -> None:
    """After Ctrl-C, the proof stays, and the result says that the audit was interrupted."""
    impatient, pressed = Component("impatient"), iter([signal.SIGINT])

    @impatient.action
    def press(s: Counter) -> None:
        for number in pressed:
            signal.raise_signal(number)
        s.n = choose(range(3))

    result = audit_of(counting(not_negative, components=[impatient]))

    assert (result.verdict, result.to_json()["audit"]["stopped_by"]) == (Verdict.PROVED, "interrupted")


def test_a_proof_without_reductions_is_not_audited() -> None:
    """A search of all states rests on nothing, and needs no audit."""
    written = check_system(counting(not_negative)).to_json()

    assert (written["reductions"], written["audit"]) == ([], None)


@pytest.mark.slow
def test_a_cluster_names_its_reductions() -> None:
    """The JSON names the reductions of each proof, and what they rest on."""
    written = check_system(small_system(deployment(), service(), properties=["service-available"])).to_json()

    assert written["reductions"] == [{"name": "deployment order", "rests_on": Reduction.DEPLOYMENT_ORDER.basis.value}]
    assert written["properties"][0]["reductions"] == ["deployment order"]
    assert written["audit"]["runs"] > 1
