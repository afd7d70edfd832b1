"""`System.delayed`: the clock does not wait for an urgent action, which still happens in the end."""

import pytest

from clusterproof import Claims, Component, System, Timer, always, claim, eventually_always, require, state, weak
from clusterproof.checker.check.complete import check_system


@state
class Order:
    patience: Timer = Timer(5)
    is_served: bool = False
    is_late: bool = False


shop = Component("shop", fair=weak, urgent=True)


@shop.action
def serve(s: Order) -> None:
    s.is_served = True


@shop.action
def give_up(s: Order) -> None:
    require(s.patience.due())
    s.patience, s.is_late = Timer(), not s.is_served


@always
def in_time(s: Order) -> Claims:
    yield claim(not s.is_late, "it is in time")


@eventually_always
def served(s: Order) -> Claims:
    yield claim(s.is_served, "it is served")


@pytest.mark.parametrize("engine", ["reference", pytest.param("learned", marks=pytest.mark.slow)])
@pytest.mark.parametrize(("delayed", "verdicts"), [((), ["PROVED", "PROVED"]), ((serve,), ["REFUTED", "PROVED"])])
def test_a_timer_may_overtake_a_delayed_action(engine, delayed, verdicts):
    """The engines and the kernel agree on that."""
    system = System(Order(), components=[shop], properties=[in_time, served], delayed=delayed)

    assert [one.verdict.value for one in check_system(system, engine=engine).properties] == verdicts
