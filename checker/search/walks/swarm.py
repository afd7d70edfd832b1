"""A configuration for swarm testing: the scope, the allowed actions, and the strategy that picks steps."""

from collections.abc import Mapping
from typing import Literal

from attrs import Factory

from clusterproof.data_classes import frozen

Strategy = Literal["uniform", "rare", "priority"]
STRATEGIES: tuple[Strategy, ...] = ("uniform", "rare", "priority")


@frozen(kw_only=True)
class SwarmConfig:
    """The settings for some random walks.

    Source: Groce and others, "Swarm Testing" (ISSTA 2012).
    """

    scope: int = 0
    """The index of the system."""
    off: frozenset[str] = frozenset()
    """The excluded actions, as `component.action`. The others then happen more often."""
    weights: Mapping[str, int] = Factory(dict)
    """A factor for the probability of some actions."""
    strategy: Strategy = "uniform"
    """The scheduling strategy: see `schedule.py`."""
    changes: int = 1
    """The number of priority changes in a walk, for the strategy "priority"."""
    disturbance_rate: float = 0.1
    """The probability of a step without fairness, such as a fault, if other steps are enabled."""
    restart_rate: float = 0.5
    """The probability that a walk begins in a rarely visited state instead of an initial one."""
    brief: bool = False
    """Whether most walks are much shorter than the limit."""
    draws_waits: bool = False
    """Whether the clock may stop before anything is due. Only the walks in Python do that."""
    seed: int = 0
    """The seed for the choices during the walks."""
