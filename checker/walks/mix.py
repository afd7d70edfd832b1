"""The settings for some random runs: the scope, the actions, and how steps are picked."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from attrs import Factory

from clusterproof.data_classes import frozen

Manner = Literal["uniform", "rare", "priority"]
MANNERS: tuple[Manner, ...] = ("uniform", "rare", "priority")


@frozen(kw_only=True)
class Mix:
    """The settings for some random runs.

    scope: which system. off: actions that are excluded (swarm testing: the others happen more often). weights: how much
    more often than others an action is taken. manner: see `schedule.py`. changes: how often priorities change.
    disturbance_rate: the probability of a step without fairness, such as a fault, if others are possible. restart_rate:
    the probability that a run begins in a rarely visited state instead of the start. brief: most runs are much shorter
    than allowed. seed: for the choices during the runs. Source: Groce and others, "Swarm Testing" (ISSTA 2012).
    """

    scope: int = 0
    off: frozenset[str] = frozenset()
    weights: Mapping[str, int] = Factory(dict)
    manner: Manner = "uniform"
    changes: int = 1
    disturbance_rate: float = 0.1
    restart_rate: float = 0.5
    brief: bool = False
    seed: int = 0
