"""Slow steps cannot stall a timer by taking turns, and loops that really stop the clock are still found."""

from collections.abc import Callable
from typing import Any, NewType

import attrs
import pytest

from clusterproof import (
    Claims,
    Component,
    Map,
    System,
    Timer,
    always,
    choose,
    claim,
    eventually_always,
    require,
    state,
    unbounded,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.slow_steps import SlowSteps
from clusterproof.testing import PropertyFailed, assert_fixed

pytestmark = pytest.mark.slow

Check = Callable[..., CheckResult]
Client = NewType("Client", str)


@state
class Calls:
    """Two clients share a timeout."""

    is_calling: Map[Client, bool] = Map({Client("a"): False, Client("b"): False})
    timeout: Timer = Timer(3)
    spare: Timer = Timer()
    gave_up: bool = False
    polls: bool = True
    bit: bool = False


@eventually_always
def gives_up(s: Calls) -> Claims:
    yield claim(s.gave_up, "the clients give up")


def clients(*others: Component, restarts: int = 0, is_deaf: bool = False, seconds: int = 2) -> System[Calls]:
    """Return clients with an urgent test and a slow call. is_deaf: whether they ignore the timeout."""
    client = Component("client", each=Client, fair=weak)

    @client.action
    def test(s: Calls, c: Client) -> None:
        require(not s.gave_up and not s.is_calling[c])
        s.gave_up, s.is_calling[c] = s.timeout.due() and not is_deaf, True
        s.timeout = Timer(restarts) if restarts else s.timeout

    @client.action(within_seconds=seconds)
    def call(s: Calls, c: Client) -> None:
        s.is_calling[c] = False

    budgets = {action: unbounded for each in others for action in each.actions if action.fault}
    return System(Calls(), components=[client, *others], properties=[gives_up], budgets=budgets)


def test_two_clients_reach_their_timeout(check: Check) -> None:
    """A step that copies the timer does not start it again, and the kernel agrees."""
    result = check(clients())

    assert (result.verdict, result.caveats, result.second_opinion.is_complete) == (Verdict.PROVED, {}, True)


@pytest.mark.parametrize("flaw", [{"restarts": 3}, {"restarts": 1}, {"is_deaf": True}, {"seconds": 0}])
def test_flawed_clients_are_refuted(check: Check, flaw: Any) -> None:
    """A restart counts although it leaves the timer as it is, and a step without any time is not slow."""
    assert check(clients(**flaw)).verdict is Verdict.REFUTED


@pytest.mark.parametrize("way_out", ["none", "fault", "luck", "unfair step", "fair step"])
def test_an_urgent_poller_proves_nothing(check: Check, way_out: str) -> None:
    """It stops the clock beside the slow calls, unless fairness ends it."""
    poller, stopper = (
        Component("poller", fair=weak),
        Component("stopper", fair=weak if way_out == "fair step" else None),
    )

    @poller.action
    def poll(s: Calls) -> None:
        require(s.polls)
        s.bit = not s.bit
        s.polls = way_out != "luck" or choose([True, False])

    def stop(s: Calls) -> None:
        require(way_out not in ("none", "luck"))
        s.polls = False

    (stopper.fault if way_out == "fault" else stopper.action)(stop)

    assert check(clients(poller, stopper)).verdict is (Verdict.PROVED if way_out == "fair step" else Verdict.REFUTED)


def test_a_longer_loop_that_restarts_the_timer_is_found(check: Check) -> None:
    """The shortest loop through the same states stalls it."""
    user = Component("user", fair=None, urgent=False)

    @user.action
    def extend(s: Calls) -> None:
        s.bit, s.timeout = not s.bit, Timer(1)

    assert check(attrs.evolve(clients(user), initial=Calls(timeout=Timer(1)))).verdict is Verdict.REFUTED


def test_a_loop_without_the_slow_steps_is_found(check: Check) -> None:
    """A fault can end each call instead, and is no slow step."""
    network = Component("network")

    @network.fault
    def reset(s: Calls, c: Client) -> None:
        require(s.is_calling[c])
        s.is_calling[c], s.bit = False, not s.bit

    assert check(clients(network)).verdict is Verdict.REFUTED


def test_merged_clients_have_the_same_verdicts() -> None:
    """The loops are judged on the states behind the merged ones."""
    systems = (attrs.evolve(clients(is_deaf=is_deaf), symmetric=[Client]) for is_deaf in (False, True))
    mended, flawed = (check_system(each, engine="learned").properties[0] for each in systems)

    assert (mended.verdict, flawed.verdict) == (Verdict.PROVED, Verdict.REFUTED)
    assert Reduction.DECLARED_SYMMETRY in mended.rests_on


@pytest.mark.parametrize("flaw", [{}, {"restarts": 3}, {"is_deaf": True}])
def test_random_walks_refute_only_flawed_clients(flaw: Any) -> None:
    """They let time pass in a loop that stalls the timer."""
    (result,) = explore_system(clients(**flaw), seed=1, examples=10, steps=4).properties

    assert result.verdict is (Verdict.REFUTED if flaw else Verdict.UNDETERMINED)


def test_a_pinned_loop_fails_until_it_is_mended() -> None:
    """Time can pass only in another order of its steps, which the failure shows."""
    steps = ["client[a].test()", "client[a].call()", "client[b].test()", "client[b].call()"]
    assert_fixed(clients(), steps, property_name="gives-up", loop_from=0)

    with pytest.raises(PropertyFailed, match=r"\+2s"):
        assert_fixed(clients(is_deaf=True), steps, property_name="gives-up", loop_from=0)


@pytest.mark.parametrize(("could_wait", "seconds"), [(False, 2), (True, 0)])
def test_the_kernel_notices_a_wrong_rule(could_wait: bool, seconds: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """It contradicts both the false counterexample and the false proof."""
    monkeypatch.setattr(SlowSteps, "could_wait", lambda *_: could_wait)

    assert check_system(clients(seconds=seconds)).second_opinion.failed


def test_the_kernel_takes_a_copy_from_another_field_for_a_start() -> None:
    """It agrees with the engines, although both fields hold the same timer after the first copy."""
    copier = Component("copier", fair=None, urgent=False)

    @copier.action
    def copy(s: Calls) -> None:
        s.timeout = s.spare = s.spare if s.bit else s.timeout
        s.bit = not s.bit

    assert not check_system(clients(copier)).second_opinion.failed


@pytest.mark.parametrize("engine", ["reference", "learned"])
@pytest.mark.parametrize("is_cut", [False, True])
def test_a_discarded_loop_beside_a_constraint_is_a_caveat(engine, is_cut):
    """The runs in which the timeout ends may lie beyond the constraint, so nothing judges the loop."""

    @always
    def early(s: Calls) -> Claims:
        yield claim(not (is_cut and s.gave_up and s.is_calling[Client("a")]), "it is early")

    result = check_system(attrs.evolve(clients(), constraint=early), engine=engine)

    assert result.verdict is Verdict.PROVED
    assert ("discarded-loop" in {each.kind.code for each in result.caveats}) is is_cut
