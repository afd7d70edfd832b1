"""Random runs try the seconds between timers, and the delays of steps that are urgent only by default."""

from typing import Any

import pytest
from attrs import evolve

from clusterproof import Claims, Component, System, Timer, always, claim, label, process, require, state
from clusterproof.checker.results.audit import Audit
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.stop_reason import INTERRUPTED
from clusterproof.testing import Verdict, check_system, explore_system

pytestmark = pytest.mark.slow


@state
class Store:
    """A store with a lease."""

    lease: Timer = Timer(15)
    is_stale: bool = False
    lamp: bool = False


@always
def writes_in_time(s: Store) -> Claims:
    """Fails for a write after the lease."""
    yield claim(not s.is_stale, "no write comes after the lease")


def leased(trusted_for: int) -> System[Store]:
    """Return a client that tests its lease, and then writes within two seconds."""

    @process
    async def client(s: Store) -> None:
        trusted: Timer = Timer(trusted_for)
        await label("test", urgent=False)
        require(not trusted.due())
        await label("write", within_seconds=2)
        s.is_stale = s.lease.due()

    return System(Store(), components=[client], properties=[writes_in_time])


@pytest.mark.parametrize("seed", range(3))
def test_explore_draws_its_waits(seed: int) -> None:
    """It finds the one second that breaks the lease, joins the waits before it, and accepts the mended margin."""
    (trace,) = explore_system(leased(14), seed=seed, examples=300).traces

    assert [choice for _, choice in trace.run["steps"]] == ["+13s", "", "+2s", ""]
    assert not explore_system(leased(13), seed=seed, examples=12).traces


def hasty(*, blinks: bool = False, timing: Any = "timed", **options: Any) -> System[Store]:
    """Return a client that writes after a second, beside a lamp that then goes on, or blinks forever."""

    @process(**options)
    async def client(s: Store) -> None:
        boot: Timer = Timer(1)
        await label("boot", urgent=True)
        require(boot.due())
        await label("write")
        s.is_stale = s.lease.due()

    lamp = Component("lamp")

    @lamp.action
    def switch(s: Store) -> None:
        require(client.at(s) == "write" and (blinks or not s.lamp))
        s.lamp = not s.lamp

    return System(Store(), components=[client, lamp], properties=[writes_in_time], timing=timing)


@pytest.mark.parametrize("timing", ["timed", "ticks"])
def test_a_late_step_voids_the_proof(timing: str) -> None:
    """The limit names the step that matters, and not the lamp."""
    result = check_system(hasty(timing=timing))

    assert result.verdict is Verdict.UNDETERMINED
    assert [(each.kind, each.about) for each in result.properties[0].limits] == [
        (LimitKind.INSTANT_STEP, "client.write")
    ]


@pytest.mark.parametrize("options", [{"urgent": True}, {"within_seconds": 13}])
def test_written_timing_is_believed(options: dict[str, Any]) -> None:
    """Both of the limit's remedies remove it."""
    result = check_system(hasty(**options))

    assert (result.verdict, result.caveats) == (Verdict.PROVED, {})


def test_an_interrupted_test_leaves_a_warning(monkeypatch: pytest.MonkeyPatch) -> None:
    """The proof must not look as if it had passed that test."""

    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr("clusterproof.checker.check.late_steps.drawn_wait", interrupt)

    assert any("Ctrl-C" in each for each in check_system(hasty()).warnings)


def test_ctrl_c_in_an_earlier_test_keeps_no_hasty_proof(monkeypatch):
    """The late steps are still tried after Ctrl-C has ended the kernel or the audit."""
    interrupted = Audit(cut=INTERRUPTED)
    monkeypatch.setattr(
        "clusterproof.checker.check.complete._tested", lambda result, *_: evolve(result, audit=interrupted)
    )

    assert check_system(hasty()).verdict is Verdict.UNDETERMINED


def test_a_loop_is_a_stopped_clock() -> None:
    """The lamp keeps a slow write from being late, although the loop has an exit."""
    (limit,) = check_system(hasty(blinks=True, within_seconds=20)).properties[0].limits

    assert (limit.kind, limit.detail) == (LimitKind.STOPPED_CLOCK, "lamp.switch repeats in no time")


def test_a_step_before_the_loop_is_not_said_to_repeat() -> None:
    """The limit names the steps of the loop, even if another one was late."""

    @process
    async def client(s: Store) -> None:
        await label("write", within_seconds=20)
        s.is_stale, s.lamp = s.lease.due(), True

    @process
    async def waiter(s: Store) -> None:
        await label("start")
        while not s.lamp:
            await label("look")
            await label("again")

    (limit,) = (
        check_system(System(Store(), components=[client, waiter], properties=[writes_in_time])).properties[0].limits
    )

    assert limit.detail == "waiter.again or waiter.look repeats in no time"
