"""The class that users write to connect a specification with their code."""

from collections.abc import Callable
from typing import Any

HOOKS = ("refused", "start", "observe", "close", "wait")
"""The members of a driver that belong to no action."""

INVISIBLE = "__clusterproof_invisible__"


class DriverError(Exception):
    """The driver or the arguments of `conforms` are wrong; the message says what to write instead."""


class Driver:
    """Calls the code under test. Each run makes a new driver, which must begin with a new instance of the code.

    A driver has a method for each action, with the action's parameters after the state. What the method returns is
    compared with the action's result, if it has one. Every method may be `async`. All of these are optional:

    - `refused`: the exceptions with which the code says no, or a function that recognises such a result. Without
      it, only possible calls are made. Any other exception from an action's method is a `Mismatch`.
    - `wait(seconds)` lets time pass for the code; a specification with timers needs it.
    - `observe()` returns some fields of the state as a dict, to be compared after every call. A record may omit
      fields, too. A Map or Table must be complete, because a missing key counts as None.
    - `start()` and `close()` are called before and after each run.

    The names of other methods begin with an underscore, unless they are `@invisible`. If the name of an action clashes
    with another action or with a member above, call its method `component_action`.

    In results, a list equals a tuple or a set. A dict or an object equals a record with the same fields; in a union of
    records, the name of its class decides first. An Enum member equals its name, its value, and any member of that
    name. True is not 1.
    """

    refused: Any = ()


def invisible[F: Callable[..., Any]](method: F) -> F:
    """Mark a method of a driver that may be called at any time and must change nothing, such as a restart."""
    setattr(method, INVISIBLE, True)
    return method
