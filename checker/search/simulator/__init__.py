"""Discrete-event simulation: follows one execution of a system in a mutable state.

It trades all other orders of steps for scale: a step costs only what it touches, however large the state is.
"""

from clusterproof.checker.search.simulator.simulator import (
    Change,
    LimitError,
    Mark,
    OutOfIdsError,
    Simulator,
    StepLimitError,
    Taken,
)

__all__ = ["Change", "LimitError", "Mark", "OutOfIdsError", "Simulator", "StepLimitError", "Taken"]
