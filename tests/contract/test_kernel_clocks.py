"""Proofs about timers cover every second, or say that they do not."""

from typing import Any, NewType

import pytest
from support.harness.cuts import cutting_early

from clusterproof import (
    Bounds,
    Claims,
    Component,
    System,
    Timer,
    always,
    claim,
    eventually_always,
    evolve,
    label,
    process,
    reachable,
    require,
    state,
    weak,
)
from clusterproof.checker import testing
from clusterproof.checker.check import check_system, finer_clocks
from clusterproof.checker.check.assumptions import SLOW_STEPS
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.replay.replay import ReplayError, replay_steps
from clusterproof.runtime.compiled import Compiled

Worker = NewType("Worker", int)


@state
class Store:
    """A client trusts its lease for some time."""

    lease: Timer = Timer()
    trusted: Timer = Timer()
    is_stale: bool = False
    blinks: bool = False


@always
def is_fresh(s: Store) -> Claims:
    yield claim(not s.is_stale, "no write comes after the lease")


@eventually_always
def ends_fresh(s: Store) -> Claims:
    yield from is_fresh.function(s)


@reachable
def gets_stale(s: Store) -> Claims:
    yield claim(s.is_stale, "a write comes after the lease")


@process
async def client(s: Store) -> None:
    await label("test", urgent=False)
    require(not s.trusted.due())
    await label("write", within_seconds=2)
    s.is_stale = s.lease.due()
    while s.is_stale:
        await label("blink", fair=weak)
        s.blinks = not s.blinks


def store(seconds: int, margin: int, prop: Any = is_fresh) -> System[Store]:
    """Return a store whose client writes within two seconds after it has tested its lease."""
    return System(Store(lease=Timer(seconds), trusted=Timer(seconds - margin)), components=[client], properties=[prop])


@pytest.mark.parametrize("seconds", [6, 86_400])
def test_a_step_just_before_a_timer_refutes(seconds: int) -> None:
    """The trace has the last second, however long the timer is, and the kernel confirms it."""
    result = check_system(store(seconds, 1))

    assert result.verdict is Verdict.REFUTED
    assert [step.at_seconds for step in result.traces[0].steps] == [seconds - 2, seconds]
    assert result.second_opinion.replayed == 1


@pytest.mark.parametrize("engine", ["reference", pytest.param("learned", marks=pytest.mark.slow)])
def test_a_proof_covers_every_second(engine: str) -> None:
    """It then has no limit, and does not assume when slow steps happen."""
    result = check_system(store(15, 2), engine=engine)

    assert (result.verdict, result.caveats) == (Verdict.PROVED, {})
    assert SLOW_STEPS not in result.assumptions
    assert check_system(store(15, 1), engine=engine, audit=False).verdict is Verdict.REFUTED


def test_a_goal_may_need_a_step_between_two_timers() -> None:
    """The clock that jumps misses it, and the kernel does not object."""
    assert check_system(store(6, 1, gets_stale)).verdict is Verdict.PROVED


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:client.blink never happened")
def test_a_proof_says_if_its_allowance_has_ended(monkeypatch: pytest.MonkeyPatch) -> None:
    """The verdict stays, and a test warns; with its advice, there is no proof without the whole search."""
    monkeypatch.setattr(finer_clocks, "PROOF_STATES", 20)

    with pytest.warns(testing.SpecWarning, match=r'from timer to timer.*evolve\(system, timing="ticks"\)'):
        result = testing.check(store(15, 2))
    ticking = evolve(store(15, 2), timing="ticks")

    assert SLOW_STEPS in result.assumptions
    assert check_system(ticking, bounds=Bounds(states=20)).verdict is Verdict.UNDETERMINED
    assert testing.check(ticking).caveats == {}


@pytest.mark.filterwarnings("ignore:client.blink never happened")
def test_a_reached_goal_says_if_a_claim_may_be_missing(monkeypatch: pytest.MonkeyPatch) -> None:
    """A state between two jumps may add a claim, so the proof has a limit if that search does not end."""
    monkeypatch.setattr(finer_clocks, "PROOF_STATES", 20)

    @reachable
    def expires(s: Store) -> Claims:
        yield claim(s.lease.due(), "the lease ends")
        if s.is_stale:
            yield claim(s.blinks, "it blinks")

    with pytest.warns(testing.SpecWarning, match="PROVED, but time advanced only from timer to timer"):
        testing.check(store(15, 2, expires))


@pytest.mark.parametrize("prop", [is_fresh, ends_fresh])
def test_a_run_of_the_kernel_refutes(prop: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the searches miss it, the kernel's run becomes the trace, with its loop."""
    monkeypatch.setattr(finer_clocks, "PROOF_STATES", 1)

    (result,) = check_system(store(6, 1, prop)).properties

    assert (result.verdict, result.limits) == (Verdict.REFUTED, ())
    assert result.traces[0].steps[0].at_seconds == 4
    assert (result.traces[0].loop_from is None) == (prop is is_fresh)


def test_the_middle_of_a_long_timer_is_tried() -> None:
    """The bug needs a start between the second and the fourth hour of a day."""

    @process
    async def backup(s: Store) -> None:
        await label("start", urgent=False)
        s.trusted = Timer(20 * 3600)
        await label("test")
        require(s.trusted.due() and not s.lease.due())
        s.trusted = Timer(2 * 3600)
        await label("end")
        require(s.trusted.due())
        s.is_stale = s.lease.due()

    system = System(Store(lease=Timer(24 * 3600)), components=[backup], properties=[is_fresh])

    assert check_system(system).verdict is Verdict.REFUTED


def test_a_single_timer_can_be_restarted_forever() -> None:
    """A restart changes nothing at the moments that a jump visits, and one timer of any length gets a whole proof."""
    user = Component("user", urgent=False)

    @state
    class Session:
        idle: Timer = Timer(86_400)

    @user.action
    def click(s: Any) -> None:
        require(not s.idle.due())
        s.idle = Timer(86_400)

    @eventually_always
    def ends(s: Any) -> Claims:
        yield claim(s.idle.due(), "the session has ended")

    @always
    def is_watched(s: Any) -> Claims:
        yield claim(s.idle.armed, "the timer is on")

    result = check_system(System(Session(), components=[user], properties=[ends, is_watched]), audit=False)

    assert [(one.verdict, one.limits) for one in result.properties] == [(Verdict.REFUTED, ()), (Verdict.PROVED, ())]


def test_a_trace_may_stop_the_clock_but_not_skip_a_timer() -> None:
    """A stored trace replays whichever clock has found it."""
    compiled = Compiled(store(15, 1))
    (start,) = compiled.initial_rows()

    assert compiled.schema.state(replay_steps(compiled, start, [(compiled.clock, "+9s")])[-1]).lease == Timer(6)
    for text in ("+15s", "+0s", "soon"):
        with pytest.raises(ReplayError):
            replay_steps(compiled, start, [(compiled.clock, text)])


@pytest.mark.parametrize("audit", [True, False])
def test_a_clock_that_never_moves_voids_a_proof(audit: bool) -> None:
    """The search and the kernel both notice it, and it is said once."""
    lamp = Component("lamp")

    @lamp.action
    def blink(s: Store) -> None:
        s.blinks = not s.blinks

    result = check_system(System(Store(lease=Timer(5)), components=[lamp], properties=[is_fresh]), audit=audit)

    assert result.verdict is Verdict.UNDETERMINED
    assert [each.kind for each in result.properties[0].limits] == [LimitKind.STOPPED_CLOCK]


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["reference", "learned"])
@pytest.mark.parametrize(("limit", "verdict"), [(6, Verdict.REFUTED), (7, Verdict.PROVED)])
def test_a_restart_restarts_the_deadline(engine: str, limit: int, verdict: Verdict) -> None:
    """Three seconds of work begin again after a crash, although the label stays the same."""

    @process(ids=[Worker(0), Worker(1)], within_seconds=3)
    async def worker(s: Store, _me: Worker) -> None:
        await label("work")
        s.is_stale |= s.lease.due()

    @worker.fault(writes=("worker",))
    def crash(s: Store, me: Worker) -> None:
        require(worker.at(s, me) == "work")
        worker.restart(s, me)

    system = System(
        Store(lease=Timer(limit)), components=[worker], properties=[is_fresh], budgets={crash: 1}, symmetric=[Worker]
    )

    assert check_system(system, engine=engine, symmetry=True).verdict is verdict
    with cutting_early(compared_every=1):
        assert check_system(system, engine=engine, symmetry=False).verdict is verdict


def test_a_clock_that_stops_after_a_step_between_two_timers_voids_a_proof() -> None:
    """Only a late start outlasts the lease, and then the loop keeps time from reaching the write."""

    @process
    async def job(s: Store) -> None:
        await label("start", urgent=False)
        require(not s.lease.due())
        s.trusted = Timer(2)
        await label("work")
        require(s.lease.due() or s.trusted.due())
        while not s.trusted.due():
            await label("blink")
            s.blinks = not s.blinks
            s.is_stale = s.trusted.due()

    result = check_system(System(Store(lease=Timer(5)), components=[job], properties=[is_fresh]))

    assert result.verdict is Verdict.UNDETERMINED
    assert [each.kind for each in result.properties[0].limits] == [LimitKind.STOPPED_CLOCK]
