"""The virtual clock: how far one of its steps goes, and what that does to timers and deadlines.

A clock has a *stride*. With `JUMPS` it goes to the next moment at which something is due. With a number of seconds it
also stops that often, and one second before such a moment. Only with `TICKS` does it stop at every second.
"""

import re
import sys
from collections.abc import Iterable
from random import Random
from typing import Any

from clusterproof.fairness import Fairness
from clusterproof.interpreter import INTERPRETER
from clusterproof.runtime.recorder import current_recorder
from clusterproof.values import Timer

JUMPS = None
TICKS = 1
LAST_SECONDS = sys.maxsize
"""The stride of a clock that stops only when something is due, and one second before."""


def fairness_of_clock(*, has_delays: bool) -> Fairness:
    """Time passes if it can do so again and again, so that a retry loop reaches its timeout.

    A system with delays has to keep the runs of the one without, in which a loop of those steps stops the clock.
    """
    return Fairness.WEAK if has_delays else Fairness.STRONG


def step_length(stride: int | None, wait: int) -> int:
    """The seconds that pass in one step, if the next timer or deadline is due after `wait`.

    A longer wait never gives a shorter step, so an engine may ask for each timer alone, and take the minimum.

    >>> [step_length(stride, 300) for stride in (JUMPS, LAST_SECONDS, 20, TICKS)]
    [300, 299, 20, 1]
    """
    if stride is None or wait <= 1:
        return wait
    return min(stride, wait - 1)


def drawn_wait(wait: int, rng: Random) -> int:
    """The seconds that pass in a random run: all until something is due, all but one, or any part of them."""
    return rng.choice((wait, max(wait - 1, 1), rng.randint(1, wait)))


def seconds_of(label: str) -> int:
    """The length of a step of the clock with a label such as "+13s"; 0 for any other text."""
    written = re.fullmatch(r"\+([1-9]\d{0,17})s", label)
    return int(written[1]) if written else 0


def seconds_left(value: Timer | int | None) -> int:
    """The time until a timer or a deadline is due; 0 unless it is running."""
    return (value.seconds if isinstance(value, Timer) else value) or 0


def later_by(value: Timer | int, seconds: int) -> Timer | int:
    """A running timer or deadline, some seconds later."""
    left = seconds_left(value) - seconds
    return Timer(left) if isinstance(value, Timer) else left


def restart_deadline(action: object, arguments: Iterable[Any]) -> None:
    """In an action: let the `within_seconds` of a step begin again, although that step stays possible."""
    call = action, tuple(arguments)
    if (recorder := current_recorder()) is not None:
        if call in recorder.deadline_slots:
            recorder.write(recorder.deadline_slots[call], None)  # a deadline that is off starts after the step
    elif (interpreter := INTERPRETER.get()) is not None:
        interpreter.restart_deadline(*call)
