"""The clock is strongly fair: a retry loop reaches its timeout, and loops with a flaw are still found."""

from collections.abc import Callable
from typing import Any, NewType

import attrs
import pytest
from support.systems.retries import Call, gives_up, retrying

from clusterproof import (
    Claims,
    Component,
    Map,
    System,
    Timer,
    claim,
    eventually_always,
    require,
    state,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.kernel import verdicts as kernel
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.walks.summaries import PythonWalks
from clusterproof.fairness import Fairness
from clusterproof.runtime.compiled import Compiled

Check = Callable[..., CheckResult]
Client = NewType("Client", str)
CLIENTS = (Client("a"), Client("b"), Client("c"))

FLAWS = [{"restarts": 30}, {"restarts": 3}, {"restarts": 30, "has_deadline": False}]
"""In all but the first, a jump of the clock would end the timeout, so the loop needs a shorter wait."""


def waits_in_loop(result: PropertyResult) -> list[str]:
    """Return the waits in the loop of the only counterexample."""
    (trace,) = result.traces
    assert trace.run["loop_from"] is not None
    return [wait for name, wait in trace.run["steps"][trace.run["loop_from"] :] if name == "clock.advance()"]


@state
class Attempts(Call):
    """A call for systems without processes, with a report of its progress."""

    is_calling: bool = False
    reported: bool = False


def attempts(*, restarts: bool = False, reports: str = "", **pace: Any) -> System[Attempts]:
    """Return the client as actions. reports: the field that its report copies. pace: that of its call."""
    client = Component("client", fair=weak)

    @client.action(writes=("gave_up", "is_calling", "timeout"))
    def test(s: Attempts) -> None:
        require(not s.is_calling and not s.gave_up)
        s.gave_up, s.is_calling = s.timeout.due(), not s.timeout.due()
        if restarts and s.is_calling:
            s.timeout = Timer(30)

    @client.action(writes=("is_calling",), **pace)
    def call(s: Attempts) -> None:
        s.is_calling = False

    def report(s: Attempts) -> None:
        s.reported = getattr(s, reports)

    if reports:
        client.action(writes=("reported",), recomputes=True)(report)
    return System(Attempts(), components=[client], properties=[gives_up])


@pytest.mark.slow
@pytest.mark.parametrize("timing", ["timed", "ticks"])
@pytest.mark.parametrize("has_deadline", [True, False])
def test_a_client_reaches_its_timeout(check: Check, has_deadline: bool, timing: str) -> None:
    """The proof has no limit, and the kernel agrees."""
    result = check(attrs.evolve(retrying(has_deadline=has_deadline), timing=timing))

    assert [(one.verdict, one.limits) for one in result.properties] == [(Verdict.PROVED, ())]
    assert result.second_opinion.is_complete


@pytest.mark.parametrize("audit", [True, False])
@pytest.mark.parametrize("flaw", FLAWS)
def test_a_restarted_timeout_is_refuted(check: Check, flaw: Any, audit: bool) -> None:
    """Time passes in the loop, also without the help of the kernel."""
    (result,) = check(retrying(**flaw), audit=audit).properties

    assert result.verdict is Verdict.REFUTED
    assert waits_in_loop(result)


@pytest.mark.parametrize("pace", [{}, {"within_seconds": 0}])
def test_a_loop_that_stops_the_clock_is_refuted(check: Check, pace: Any) -> None:
    """Time cannot pass before an urgent step, or one whose deadline has come."""
    (result,) = check(attempts(**pace)).properties

    assert (result.verdict, waits_in_loop(result)) == (Verdict.REFUTED, [])


@pytest.mark.slow
@pytest.mark.parametrize("timing", ["timed", "ticks"])
@pytest.mark.parametrize("has_deadline", [True, False])
def test_a_restarted_timeout_of_one_second_limits_the_proof(check: Check, has_deadline: bool, timing: str) -> None:
    """Only rounds of less than a second put it off forever, whereas a longer one is refuted with whole seconds."""
    short, longer = (attrs.evolve(retrying(restarts=n, has_deadline=has_deadline), timing=timing) for n in (1, 2))
    result = check(short)

    assert (result.verdict, [each.kind for each in result.caveats]) == (Verdict.PROVED, [LimitKind.WHOLE_SECONDS])
    assert check(longer).verdict is Verdict.REFUTED


@state
class Timed(Attempts):
    """A call whose attempts have a timeout of their own."""

    attempt: Timer = Timer()


def with_short_attempts(timeout: int, *, reads_seconds: bool = False) -> System[Timed]:
    """Return a client that starts a timer of one second in each round, and never starts its timeout again."""
    client = Component("client", fair=weak)

    @client.action
    def test(s: Timed) -> None:
        require(not s.is_calling and not s.gave_up)
        assert not reads_seconds or (s.timeout.seconds or 0) <= timeout
        s.gave_up, s.is_calling = s.timeout.due(), not s.timeout.due()
        s.attempt, s.timeout = Timer(1), s.timeout

    @client.action(within_seconds=1)
    def call(s: Timed) -> None:
        s.is_calling = False

    @eventually_always
    def ends(s: Timed) -> Claims:
        yield claim(s.gave_up, "the client gives up")

    return System(Timed(timeout=Timer(timeout)), components=[client], properties=[ends])


@pytest.mark.parametrize(("timeout", "reads_seconds"), [(1, False), (3, False), (3, True)])
def test_short_rounds_reach_a_timeout_that_runs_on(check: Check, timeout: int, reads_seconds: bool) -> None:
    """The proof has no limit, also if a function copies the timeout or reads its seconds."""
    result = check(with_short_attempts(timeout, reads_seconds=reads_seconds))

    assert (result.verdict, result.caveats) == (Verdict.PROVED, {})


def test_an_unfinished_search_with_half_seconds_limits_the_proof(monkeypatch: pytest.MonkeyPatch) -> None:
    """The limit says where that search stopped."""
    monkeypatch.setattr("clusterproof.checker.check.finer_clocks.HALVES_STATES", 3)
    (limit,) = check_system(with_short_attempts(3)).caveats

    assert limit.kind is LimitKind.WHOLE_SECONDS
    assert "did not end" in limit.detail


def test_delays_keep_the_loops_of_urgent_steps(check: Check) -> None:
    """A search with delayed steps stands for the system in which they are urgent, and stop the clock."""
    system = attempts()
    (result,) = check(attrs.evolve(system, delayed=system.components[0].actions[1:])).properties

    assert (result.verdict, waits_in_loop(result)) == (Verdict.REFUTED, [])


@state
class Pool:
    """Equal clients take turns with one connection."""

    is_calling: Map[Client, bool] = Map(dict.fromkeys(CLIENTS, False))
    timeout: Timer = Timer(30)
    gave_up: bool = False


def sharing(*, restarts: bool) -> System[Pool]:
    clients = Component("clients", each=Client, fair=weak)

    @clients.action
    def test(s: Pool, c: Client) -> None:
        require(not s.gave_up and not any(s.is_calling.values()))
        s.gave_up, s.is_calling[c] = s.timeout.due(), not s.timeout.due()
        if restarts and not s.gave_up:
            s.timeout = Timer(30)

    @clients.action(within_seconds=5)
    def call(s: Pool, c: Client) -> None:
        s.is_calling[c] = False

    @eventually_always
    def all_give_up(s: Pool) -> Claims:
        yield claim(s.gave_up, "the clients give up")

    return System(Pool(), components=[clients], properties=[all_give_up], symmetric=[Client])


@pytest.mark.slow
def test_merged_states_give_the_same_verdicts() -> None:
    """The search for fair loops among symmetric states lets time pass, too."""
    (mended,) = check_system(sharing(restarts=False), engine="learned").properties
    (flawed,) = check_system(sharing(restarts=True), engine="learned").properties

    assert (mended.verdict, flawed.verdict) == (Verdict.PROVED, Verdict.REFUTED)
    assert Reduction.DECLARED_SYMMETRY in mended.rests_on
    assert waits_in_loop(flawed)


@pytest.mark.slow
def test_postponed_reports_give_the_same_verdicts() -> None:
    """Partial-order reduction leaves loops to all orders, in which a report that lags behind stalls no timer."""
    (mended,) = check_system(attempts(reports="gave_up", within_seconds=5)).properties
    (flawed,) = check_system(attempts(reports="gave_up", within_seconds=5, restarts=True)).properties
    (lagging,) = check_system(attempts(reports="is_calling", within_seconds=5)).properties

    assert (mended.verdict, flawed.verdict, lagging.verdict) == (Verdict.PROVED, Verdict.REFUTED, Verdict.PROVED)
    assert Reduction.PARTIAL_ORDER not in mended.rests_on


@pytest.mark.slow
@pytest.mark.usefixtures("only_jumps")
@pytest.mark.parametrize("in_python", [True, False])
@pytest.mark.parametrize("flaw", FLAWS)
def test_random_walks_tell_the_pair_apart(flaw: Any, in_python: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    """Both kinds of walks pass the mended client, and show a loop of the flawed one in which time passes."""
    if in_python:
        monkeypatch.setattr("clusterproof.checker.explore.scopes._fastest_walks", PythonWalks)
    mended = retrying(**{**flaw, "restarts": 0})
    (passed,) = explore_system(mended, seed=1, examples=20, steps=10).properties
    (found,) = explore_system(retrying(**flaw), seed=1, examples=20, steps=10).properties

    assert (passed.verdict, found.verdict) == (Verdict.UNDETERMINED, Verdict.REFUTED)
    assert len(waits_in_loop(found)) == 1
    assert len(found.traces[0].steps) <= 4


# --- planted defects
def reason_of(system: System[Any]) -> str:
    """Return why the only property is an ERROR."""
    (result,) = check_system(system).properties
    assert result.verdict is Verdict.ERROR
    return result.reason


def test_the_kernel_notices_a_weakly_fair_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """It contradicts the loop in which the engines let no time pass."""
    monkeypatch.setattr("clusterproof.runtime.compiled.fairness_of_clock", lambda **_: Fairness.WEAK)

    assert "the reference interpreter disagrees: the claim holds in the counterexample" in reason_of(retrying())


def test_the_engines_notice_a_weakly_fair_clock_of_the_kernel(monkeypatch: pytest.MonkeyPatch) -> None:
    """The two implementations then disagree about the mended client."""
    promises = kernel._promises
    monkeypatch.setattr(kernel, "_promises", lambda *a: [p._replace(fairness=Fairness.WEAK) for p in promises(*a)])
    monkeypatch.setattr(kernel.Verdicts, "_could_wait", lambda *_: False)

    assert "can repeat forever" in reason_of(retrying())


@pytest.mark.parametrize("is_planted", [False, True])
def test_timers_without_a_clock_are_weakly_fair(is_planted: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    """A timer that is stopped again and again need not run out, and the kernel notices if the engines think so."""
    client = Component("client", fair=weak)

    @client.action
    def toggle(s: Call) -> None:
        require(not s.gave_up)
        s.gave_up = s.timeout.due()
        s.timeout = Timer() if s.timeout.armed else Timer(30)

    system = System(Call(), components=[client], properties=[gives_up], timing="untimed")
    if is_planted:
        instances = Compiled._instances

        def all_strong(compiled: Compiled, state: Any) -> Any:
            return tuple(attrs.evolve(each, fairness=Fairness.STRONG) for each in instances(compiled, state))

        monkeypatch.setattr(Compiled, "_instances", all_strong)
        assert "the reference interpreter disagrees" in reason_of(system)
    else:
        result = check_system(system)
        assert (result.verdict, result.second_opinion.replayed) == (Verdict.REFUTED, 1)
