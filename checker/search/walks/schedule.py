"""Chooses the order in which a random walk tries its next steps. The walk takes the first enabled one.

- "uniform" picks any step, by weight.
- "rare" prefers steps that have seldom been taken.
- "priority" is probabilistic concurrency testing (PCT). Every lane has a random priority, and the highest one that can
    act does so. At a few random moments the acting lane gets the lowest priority. This finds a bug that needs d
    orderings with a known probability.

Source: Burckhardt and others, "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs" (ASPLOS 2010).
"""

import random
from collections.abc import Iterator, Sequence
from collections.abc import Set as AbstractSet
from math import log
from statistics import fmean

from attrs import field

from clusterproof.checker.search.walks.strikes import Aim
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.data_classes import define
from clusterproof.runtime.instances import Instance


@define(eq=False)
class Weights:
    """The weights of the instances of a system and its clock, from a configuration and from the declared weights."""

    config: SwarmConfig
    instances: Sequence[Instance]
    of: list[float] = field(init=False)
    """The weight of each instance, by number."""
    are_equal: bool = field(init=False)
    ordinary: frozenset[int] = field(init=False)
    """The allowed instances that are no disturbances."""
    disturbances: frozenset[int] = field(init=False)
    """The allowed faults and user actions: see `is_disturbance`."""
    calm: frozenset[int] = field(init=False)
    """The allowed instances after a strike: see `strikes.py`."""
    disturbance_rate: float = field(init=False)
    """The configured rate, scaled as in `scaled`."""

    def __attrs_post_init__(self) -> None:
        config, instances = self.config, self.instances
        names = [f"{instance.component}.{instance.name}" for instance in instances]
        self.of = [_declared(each) * config.weights.get(name, 1) for name, each in zip(names, instances, strict=True)]
        self.are_equal = len(set(self.of)) == 1
        allowed = frozenset(number for number, name in enumerate(names) if name not in config.off)
        self.disturbances = frozenset(number for number in allowed if is_disturbance(instances[number]))
        self.ordinary = allowed - self.disturbances
        self.calm = allowed - {n for n in self.disturbances if instances[n].fault or instances[n].budget_slot >= 0}
        self.disturbance_rate = self.scaled(config.disturbance_rate, self.disturbances)

    def scaled(self, rate: float, some: AbstractSet[int]) -> float:
        """A rate for some instances, with its odds scaled by their mean declared weight over that of ordinary ones."""
        of_some, of_others = (
            fmean([_declared(self.instances[n]) for n in each] or [1]) for each in (some, self.ordinary)
        )
        return rate * of_some / (rate * of_some + (1 - rate) * of_others)


@define(eq=False)
class Schedule:
    """Orders the steps of one walk."""

    weights: Weights
    taken: Sequence[int]
    """The number of times that each instance was taken, in all walks."""
    length: int
    """The maximum number of steps."""
    rng: random.Random
    aim: Aim | None = None
    """None unless the walk is aimed."""
    _priorities: dict[str, float] = field(init=False, factory=dict)
    _changes: set[int] = field(init=False, factory=set)
    """The steps at which a priority changes."""
    _steps: int = field(init=False, default=0)

    def __attrs_post_init__(self) -> None:
        if self.weights.config.strategy == "priority":
            self._changes = {self.rng.randrange(self.length) for _ in range(self.weights.config.changes)}

    def order(self, candidates: AbstractSet[int]) -> Iterator[int]:
        """The allowed candidates, in the order in which to try them."""
        weights, aim = self.weights, self.aim
        if aim is not None and aim.has_struck:
            candidates = candidates & weights.calm
        elif aim is not None and aim.follows_write and self.rng.random() < aim.rate:
            yield from self._shuffled(candidates & weights.disturbances & aim.strikes.faults)
            candidates = candidates - aim.strikes.faults
        disturbs = self.rng.random() < weights.disturbance_rate
        if disturbs:
            yield from self._shuffled(candidates & weights.disturbances)
        ordinary = self._shuffled(candidates & weights.ordinary)
        yield from self._by_priority(ordinary) if weights.config.strategy == "priority" else ordinary
        if not disturbs:
            yield from self._shuffled(candidates & weights.disturbances)

    def _shuffled(self, numbers: AbstractSet[int]) -> list[int]:
        """A random order in which, of any subset, each one comes first with a probability in proportion to its weight.

        Source: P. Efraimidis and P. Spirakis, "Weighted random sampling with a reservoir" (IPL 2006).
        """
        draw, weight, taken = self.rng.random, self.weights.of, self.taken
        if self.weights.config.strategy == "rare":
            return sorted(numbers, key=lambda n: -log(1 - draw()) * (1 + taken[n]) / weight[n])
        if self.weights.are_equal:
            return sorted(numbers, key=lambda _: draw())
        return sorted(numbers, key=lambda n: -log(1 - draw()) / weight[n])

    def _by_priority(self, numbers: list[int]) -> Iterator[int]:
        """The instances of lanes with a high priority first. At a change, the lane that acts gets the lowest one."""
        priorities, instances, draw = self._priorities, self.weights.instances, self.rng.random
        numbers.sort(
            key=lambda n: priorities.get(instances[n].lane) or priorities.setdefault(instances[n].lane, draw())
        )
        self._steps += 1
        if self._steps not in self._changes:
            yield from numbers
            return
        for number in numbers:
            lane = instances[number].lane
            before, priorities[lane] = priorities[lane], max(priorities.values()) + 1  # a small number goes first
            yield number
            priorities[lane] = before  # it could not act


def _declared(instance: Instance) -> float:
    return 1 if instance.action is None else instance.action.weight


def is_disturbance(instance: Instance) -> bool:
    """Whether the step has no fairness and nothing waits for it: a fault, or an action of a user."""
    return instance.fault or (instance.fairness is None and not instance.urgent and instance.action is not None)
