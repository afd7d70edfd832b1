"""Errors for wrong specifications."""

from __future__ import annotations

from clusterproof.advice import advice_for


class SpecError(Exception):
    """The specification is wrong; the message says what was written and what to write instead."""


class ImpureError(SpecError):
    """A function depends on more than the state: equal states give different results."""


def impure(who: str, does: str = "gave another result the second time") -> ImpureError:
    """The error for a function that depends on more than the state."""
    message = f"{who} {does}: it depends on more than the state.\n"
    return ImpureError(message + "  look for random numbers, the wall clock, globals, or the order of a set")


class UserCodeError(Exception):
    """A function of the specification raised an exception; the message names the step or property."""

    def __init__(self, who: str, cause: BaseException, where: str = "") -> None:
        advice = advice_for(cause)
        said = ": ".join(filter(None, (type(cause).__name__, str(cause))))
        super().__init__(f"{who} raised {said}" + (f"\n  {advice}" if advice else "") + where)
        self.who = who
