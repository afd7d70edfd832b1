"""Errors for wrong specifications."""

import sys
from contextvars import ContextVar

from clusterproof.advice import advice_for

LANGUAGE_ERRORS: ContextVar[list[BaseException] | None] = ContextVar("clusterproof mistakes", default=None)
"""The errors that the language has raised in the running function, where plain Python would have raised none."""


def recorded[E: BaseException](error: E) -> E:
    """Record an error and return it. The evaluation then fails even if the running function catches it."""
    if (language_errors := LANGUAGE_ERRORS.get()) is not None:
        language_errors.append(error)
    return error


class SpecError(Exception):
    """The specification is wrong. The message says what was written and what to write instead.

    An action or a property cannot suppress it with `try`, unless it is also the KeyError of a missing entry.
    """

    def __init__(self, *arguments: object, unknown: tuple[object, ...] = ()) -> None:
        super().__init__(*arguments)
        self.unknown = unknown
        """The key, if the error is that it is no id of its collection."""
        if not isinstance(self, KeyError):
            recorded(self)


class MissingIdError(SpecError, KeyError):
    """A Map or a Table has no such entry. A function may catch it, like the KeyError of a dict."""

    __str__ = Exception.__str__  # KeyError would quote the message


class DroppedClaimError(SpecError):
    """A false claim was used as a condition. The error is only recorded, because the property may still yield it."""


class ImpureError(SpecError):
    """A function depends on more than the state: equal states give different results."""


class UncheckableError(SpecError):
    """Code cannot mean in a check what it means in plain Python, whichever way the check runs it."""


class TimeIsRead(BaseException):
    """A function has read the time left on a timer while the clock jumps. The check starts again, with ticks."""


def impure(who: str, does: str = "gave another result the second time") -> ImpureError:
    """The error for a function that depends on more than the state."""
    message = f"{who} {does}: it depends on more than the state.\n"
    return ImpureError(message + "  look for random numbers, the wall clock, globals, or the order of a set")


class UnsupportedStep(str):
    """The reason why a model does not support a step. It counts as an exhausted pool, so nothing is proved."""

    __slots__ = ()


class UserCodeError(Exception):
    """A function of the specification raised an exception; the message names the step or property."""

    def __init__(self, who: str, cause: BaseException, where: str = "", *, is_in_a_spec: bool = True) -> None:
        advice = advice_for(cause) * is_in_a_spec
        said = ": ".join(filter(None, (type(cause).__name__, str(cause))))
        super().__init__(f"{who} raised {said}" + (f"\n  {advice}" if advice else "") + where)
        self.who = who
        self.said = said
        """The class and the text of the exception."""
        self.line = where.removeprefix("\n  at ")
        """Its line, such as "lock.py:23"; empty if unknown."""


class JitError(Exception):
    """Python runs with its JIT, whose optimizer has miscompiled a search. That could also give a wrong proof."""


def refuse_jit() -> None:
    """Raise JitError if the JIT is on. Whatever runs the actions of a system calls this first."""
    if sys._jit.is_enabled():  # noqa: SLF001  (documented)
        raise JitError("Python's JIT is on, and can make the answers wrong; set PYTHON_JIT=0")
