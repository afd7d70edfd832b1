"""Which step a schedule takes, and the mixes that Hypothesis draws."""

import random
from collections import Counter
from itertools import pairwise
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from support.systems.small import Number, all_is_done, lease, nobody_notices, shop
from unit.checker.explore.contexts import context_of

from clusterproof import Component, SpecError, System
from clusterproof.checker.explore.configs import MAX_CHANGES, drawn_examples, swarm_configs
from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.checker.search.walks.schedule import Schedule, Weights, is_disturbance
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.checker.search.walks.walk import Walker

NAMES = ("a.one", "a.two", "b.three", "c.four")


def schedule(config: SwarmConfig, taken: list[int] | None = None, length: int = 100) -> tuple[Schedule, dict[str, int]]:
    """Return a schedule for a shop with two jobs, and the numbers of its instances."""
    context = context_of(shop(all_is_done, jobs=2))
    made = Schedule(Weights(config, context.instances), taken or context.taken, length, random.Random(1))
    return made, {str(instance): instance.number for instance in context.instances}


def pick(made: Schedule, numbers: list[int]) -> int:
    """Return the position of the instance that a schedule tries first; -1 if it tries none."""
    return next(map(numbers.index, made.order(set(numbers))), -1)


def walked(system: Any, config: SwarmConfig, length: int = 30) -> list[StepName]:
    """Return the steps of some walks from the start."""
    walker = Walker(context_of(system))
    return [step for number in range(20) for step in walker.walk(config, random.Random(number), length).steps]


@pytest.mark.slow
@settings(max_examples=25, deadline=None)
@given(st.sampled_from(["worker.start", "worker.finish", "machine.crash", "machine.recover"]), st.data())
def test_what_is_off_is_never_taken(name, data):
    """No walk takes an action or fault that is switched off."""
    config = data.draw(swarm_configs([["worker.start", "worker.retry"]]))
    config = SwarmConfig(
        off=frozenset({name}), strategy=config.strategy, weights=config.weights, disturbance_rate=0.3, restart_rate=0.0
    )

    assert name not in {f"{i.component}.{i.name}" for i, _ in walked(shop(all_is_done, jobs=2, crashes=2), config)}


def test_nothing_is_picked_where_everything_is_off():
    """A schedule takes no step if every possible one is switched off."""
    made, numbers = schedule(SwarmConfig(off=frozenset({"worker.start"})))

    assert pick(made, [numbers["worker[j0].start()"], numbers["worker[j1].start()"]]) == -1


def test_the_highest_lane_acts_until_a_change():
    """With priorities, one lane acts whenever it can, until a change gives another one the highest priority."""
    possible = ["worker[j0].start()", "worker[j1].start()"]
    made, numbers = schedule(SwarmConfig(strategy="priority", changes=0, disturbance_rate=0.0))
    picks = {pick(made, [numbers[one] for one in possible]) for _ in range(99)}
    changed, _ = schedule(SwarmConfig(strategy="priority", changes=1, disturbance_rate=0.0), length=50)
    later = [pick(changed, [numbers[one] for one in possible]) for _ in range(49)]

    assert len(picks) == 1
    assert sum(before != after for before, after in pairwise(later)) == 1


def test_what_was_rarely_taken_is_preferred():
    """With a preference for rare actions, one that was taken a hundred times as often is chosen a hundred times less
    often.
    """
    _, numbers = schedule(SwarmConfig())
    rare, often = numbers["worker[j0].start()"], numbers["worker[j1].start()"]
    taken = [0] * len(numbers)
    taken[often] = 99
    made, _ = schedule(SwarmConfig(strategy="rare", disturbance_rate=0.0), taken)
    uniform, _ = schedule(SwarmConfig(disturbance_rate=0.0), taken)

    assert Counter(pick(made, [rare, often]) for _ in range(2000))[1] < 60
    assert 900 < Counter(pick(uniform, [rare, often]) for _ in range(2000))[1] < 1100


def test_weights_count():
    """An action with 16 times the weight is taken about 16 times as often."""
    made, numbers = schedule(SwarmConfig(weights={"worker.start": 16}, disturbance_rate=0.0))
    picks = Counter(pick(made, [numbers["worker[j0].start()"], numbers["machine.recover()"]]) for _ in range(1700))

    assert 1500 < picks[0] < 1680


@pytest.mark.parametrize(("rate", "least", "most"), [(0.0, 0, 0), (0.1, 50, 150), (1.0, 1000, 1000)])
def test_disturbances_come_at_their_rate(rate, least, most):
    """Faults strike at the given rate if another step is possible."""
    made, numbers = schedule(SwarmConfig(disturbance_rate=rate))
    picks = Counter(pick(made, [numbers["worker[j0].start()"], numbers["machine.crash()"]]) for _ in range(1000))

    assert least <= picks[1] <= most


def test_a_disturbance_is_what_nobody_promised():
    """Only faults count as disturbances, and neither fair actions nor the clock do."""
    context = context_of(lease(nobody_notices))

    assert [str(i) for i in context.instances if is_disturbance(i)] == ["holder.let_go()"]


@pytest.mark.slow
@given(swarm_configs([NAMES, NAMES[:1], ()]))
def test_manners_are_drawn_within_bounds(config):
    """A drawn mix uses only actions of its scope, and switches off at most half of them."""
    names = (NAMES, NAMES[:1], ())[config.scope]

    assert config.off <= set(names)
    assert config.weights.keys() <= set(names)
    assert len(config.off) <= len(names) / 2
    assert 0 <= config.changes <= MAX_CHANGES
    assert config.strategy in ("uniform", "rare", "priority")


def test_a_seed_decides_the_mixes():
    """The same seed gives the same mixes and another seed others, already in the first one."""
    first, again, other = (drawn_examples(swarm_configs([NAMES]), 5, seed) for seed in (1, 1, 2))

    assert first == again
    assert len(first) == 5
    assert first[0] != other[0]


def weighted(often: float, fault: float = 1) -> System[Number]:
    """Return a counter with two actions and a fault, which are always possible."""
    counter = Component("counter")

    @counter.action(weight=often)
    def up(n: Number) -> None:
        n.value += 1

    @counter.action
    def down(n: Number) -> None:
        n.value -= 1

    @counter.fault(weight=fault)
    def jump(n: Number) -> None:
        n.value += 7

    return System(Number(), components=[counter], budgets={jump: 1000})


@pytest.mark.slow
def test_declared_weights_count():
    """An action with weight 9 is taken nine times as often as one without, and a fault with a small weight seldom."""
    config = SwarmConfig(disturbance_rate=0.5, restart_rate=0.0)
    plain, heavy, calm = (
        Counter(instance.name for instance, _ in walked(system, config, 100))
        for system in (weighted(1), weighted(9), weighted(1, fault=0.05))
    )

    assert 0.8 < plain["up"] / plain["down"] < 1.25
    assert 7 < heavy["up"] / heavy["down"] < 12
    assert 0 < calm["jump"] < plain["jump"] / 5


@pytest.mark.parametrize("weight", [0, -1, float("nan"), float("inf"), True, "3"])
def test_a_weight_is_a_positive_number(weight):
    """Any other weight is refused where the action is declared."""
    with pytest.raises(SpecError, match=r"counter\.up: weight=.* is no number from"):
        weighted(weight)
