"""Calls the methods of one driver, and tells answers, refusals, exceptions and hangs apart."""

import asyncio
import contextlib
import inspect
import reprlib
import signal
import sys
import threading
import traceback
from collections.abc import Awaitable, Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, Literal, Self

from attrs import field

from clusterproof.checker.conformance.driver import Driver, DriverError
from clusterproof.data_classes import define, frozen
from clusterproof.runtime.source_lines import at

_SHORT = reprlib.Repr()
_SHORT.maxstring = _SHORT.maxother = 80


class Hang(BaseException):
    """A call took too long. It is no Exception, so that the code under test does not catch it."""


@frozen(eq=False)
class CallResult:
    """The outcome of a call."""

    kind: Literal["returned", "refused", "raised", "hung"]
    value: Any
    """The returned value, or the exception."""
    text: str
    """The value as text at the time of the call, for reports."""


@define(eq=False)
class Session:
    """One driver from its start to its end."""

    make: Callable[[], Driver]
    timeout: float | None
    """The seconds that each call may take."""
    driver: Driver = field(init=False)
    _runner: asyncio.Runner = field(init=False, factory=asyncio.Runner)

    def __enter__(self) -> Self:
        self.driver = self._must("making the driver", self.make)
        given: object = self.driver
        if not isinstance(given, Driver):
            name = type(given).__name__
            raise DriverError(f"{name} is no Driver.\n  write class {name}(Driver)")
        try:
            self.hook("start")
        except DriverError as error:
            self.__exit__(DriverError, error)
            raise
        return self

    def __exit__(self, raised: type[BaseException] | None, *_: object) -> None:
        try:
            with contextlib.suppress(*([DriverError] if raised else [])):  # the first error says more
                self.hook("close")
        finally:
            self._runner.close()

    def hook(self, name: str) -> Any:
        """Call an optional method. Raises DriverError if it fails."""
        method = getattr(self.driver, name, None)
        return method and self._must(f"{type(self.driver).__name__}.{name}()", method)

    def answer(self, method: str, arguments: Sequence[Any]) -> CallResult:
        """Call a method."""
        try:
            value = self.finished(lambda: getattr(self.driver, method)(*arguments))
        except (Exception, Hang) as error:  # noqa: BLE001  (the report shows it)
            return self.raised(error)
        return self.returned(value)

    def returned(self, value: Any) -> CallResult:
        """The answer for a result."""
        declared = inspect.getattr_static(self.driver, "refused")
        is_plain = inspect.isfunction(declared) and declared.__code__.co_argcount == 1  # written without `self`
        recognises = declared if is_plain else self.driver.refused
        if not self._refusals() and recognises != () and self._must("refused()", lambda: recognises(value)):
            return CallResult("refused", value, f"refused ({_SHORT.repr(value)})")
        return CallResult("returned", value, _SHORT.repr(value))

    def raised(self, error: BaseException) -> CallResult:
        """The answer for an exception."""
        if isinstance(error, Hang):
            return CallResult("hung", error, f"no answer within {self.timeout:g} s")
        if isinstance(error, self._refusals()):
            return CallResult("refused", error, f"refused ({type(error).__name__})")
        return CallResult("raised", error, f"raised {_SHORT.repr(error)}")

    def finished(self, function: Callable[[], Any]) -> Any:
        """Call a function, await its result if necessary, and return it. Raises Hang."""
        with _alarm(self.timeout):
            value = function()
            return self._runner.run(_awaited(value)) if inspect.isawaitable(value) else value

    def _refusals(self) -> tuple[type[BaseException], ...]:
        declared = self.driver.refused
        listed = tuple(declared) if isinstance(declared, (tuple, list)) else (declared,)
        if all(isinstance(each, type) and issubclass(each, BaseException) for each in listed):
            return listed
        if not callable(declared):
            message = f"refused = {declared!r} is neither an exception nor a function.\n"
            raise DriverError(message + "  write e.g. refused = KeyError, or def refused(self, result)")
        return ()

    def _must(self, what: str, function: Callable[[], Any]) -> Any:
        try:
            return self.finished(function)
        except (Exception, Hang) as error:
            did = f"did not end within {self.timeout:g} s" if isinstance(error, Hang) else f"raised {error!r}"
            raise DriverError(f"{what} {did}{at(own_line(error))}") from error


def own_line(error: BaseException) -> str:
    """The last line of the tested code or the driver before an exception, e.g. "lock.py:23"; or empty."""
    found = ""
    for frame, line in traceback.walk_tb(error.__traceback__):
        if frame.f_globals.get("__name__", "").partition(".")[0] not in {"clusterproof", *sys.stdlib_module_names}:
            found = f"{Path(frame.f_code.co_filename).name}:{line}"
    return found


async def _awaited(value: Awaitable[Any]) -> Any:
    return await value


def _hang(*_: object) -> None:
    raise Hang


@contextlib.contextmanager
def _alarm(seconds: float | None) -> Iterator[None]:
    """Raise Hang after some seconds, where Python has alarms: on Unix, in the main thread.

    A second thread could watch everywhere, but code such as sqlite3 must stay in the thread of the test's fixtures.
    """
    if seconds is None or not hasattr(signal, "setitimer") or threading.current_thread() is not threading.main_thread():
        yield
        return
    handler = signal.signal(signal.SIGALRM, _hang)
    outer, interval = signal.setitimer(signal.ITIMER_REAL, seconds, seconds)
    try:
        yield
    finally:
        left, _ = signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, handler or signal.SIG_DFL)
        if outer:  # of a plugin such as pytest-timeout
            signal.setitimer(signal.ITIMER_REAL, max(outer - (seconds - left), 0.001), interval)
