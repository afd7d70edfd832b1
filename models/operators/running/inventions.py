"""Follows the answers that the checker invents, so that an error which they may have caused is never a finding."""

import re
import sys
from collections import Counter
from collections.abc import Callable, Collection
from types import FrameType, ModuleType
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.advice import stand_in_advice, stop
from clusterproof.models.operators.running.call_sites import called_name, drops_the_result, is_raising
from clusterproof.models.operators.running.container import Container
from clusterproof.models.operators.running.guesses import (
    Guesses,
    InventedAnswerError,
    Question,
    RejectedAnswerError,
    Test,
)
from clusterproof.models.operators.running.loading import Program, place_of
from clusterproof.models.operators.running.operator import error_text
from clusterproof.models.operators.running.sandbox import LIBRARIES, Unwind

_MAX_TESTS = 50
"""Code that makes one test more often in one run is waiting for another answer."""

_CLIENTS = ("kubernetes", "kr8s", "lightkube", "pykube")
_ENDS_A_LOOP = (StopIteration, StopAsyncIteration)
_ROUTINE = (KeyError, OSError, ImportError, *_ENDS_A_LOOP)
"""Code catches these in its normal course, and "anything" causes none of them."""


@define(eq=False)
class Inventions:
    """The invented answers of one operator."""

    program: Program
    container: Container
    undescribed: Collection[str] = ()
    """The entries of `outside` that say "anything"."""
    guesses: Guesses = field(factory=Guesses)
    latest: str = ""
    """The name of a stand-in that has given the running code an empty answer since its last request."""
    _stop: Callable[[Exception], None] = lambda _failure: None
    _tests: Counter[Question] = field(factory=Counter)
    _earlier_errors: list[str] = field(factory=list)
    _timer: str = ""
    _last: str = ""
    """The stand-in that has answered last, in any run."""
    _wrappers: dict[str, list[str]] = field(factory=dict)
    """For each stand-in, the functions that last got its empty answer."""
    _failing: list[str] = field(factory=list)
    """The functions in which the first exception after that answer was raised."""

    def begin_run(self, on_failure: Callable[[Exception], None], timer: str = "") -> None:
        """Forget the last run. on_failure: gets the reason why the new one cannot be followed."""
        self.latest, self._stop, self._timer = "", on_failure, timer
        self._tests, self._earlier_errors, self._failing = Counter(), [], []

    def decide(self, test: Test, usual: bool) -> bool:
        """The result of a test that the running code makes on an invented answer."""
        frames = self.program.running_frames()
        if not frames:
            return usual
        question = Question(place_of(frames[0]), test)
        self._tests[question] += 1
        if self._tests[question] > _MAX_TESTS:
            self._stop(RejectedAnswerError(*self.failure(f"{question.place} waits for another answer").args))
            raise Unwind
        return self.guesses.answer(question, usual=usual)

    def note_answer(self, name: str) -> None:
        """The running code has got the empty answer of a stand-in or, without a name, a real one."""
        self.latest, self._failing = name, []
        if name:
            through_a_library = self.program.caller(by_a_client=True)[1][:1] * ("://" in name)
            clients = [each for each in through_a_library if each.partition(".")[0] not in LIBRARIES]
            self._last = name
            self._wrappers[name] = [*self.program.wrapper(self.program.running_frames()), *clients]

    def watch(self, name: str) -> None:
        """After the empty answer of a stand-in, see each exception. Catching it would hide the code that follows."""
        if name or self.latest:
            self.note_answer(name)
            sys.settrace(self._trace if name else None)
            for frame in self.program.running_frames():
                frame.f_trace, frame.f_trace_lines = self._trace, False

    def _trace(self, frame: FrameType, event: str, argument: Any) -> Any:
        error = argument[1] if event == "exception" else None
        if isinstance(error, Exception) and not (self._failing or isinstance(error, _ENDS_A_LOOP)):
            callee = called_name(frame)
            is_replaceable = not is_raising(frame) and callable(frame.f_globals.get(callee))
            frames = self.program.own_frames(frame)
            only_validates = is_raising(frame) and drops_the_result(frames[1:])  # without it, errors would pass
            own = [] if only_validates or _names_a_client(frame) else self.program.wrapper(frames)
            self._failing = [*[callee] * is_replaceable, *own]
        if isinstance(error, Exception) and not isinstance(error, _ROUTINE):
            text = error_text(error.with_traceback(argument[2]), self.program)
            if self.may_have_caused(text):
                is_raised_here = argument[2].tb_next is None and is_raising(frame)
                failure = self.failure(text)
                self._stop(RejectedAnswerError(*failure.args) if is_raised_here else failure)
        return self._trace if self.program.is_own(frame.f_globals.get("__name__", "")) else None

    def note_error(self, error: str) -> None:
        """A handler has raised an exception. Only an earlier answer can have caused it, not one to a later handler."""
        if not self.latest:
            self._earlier_errors.append(error)
        elif self.may_have_caused(error):
            self._stop(self.failure(error))

    def is_to_blame(self, error: str) -> bool:
        """Whether the error with which a run ends may come from an answer since its last request."""
        is_earlier = any(each in error for each in self._earlier_errors)
        return bool(self.latest) and self.may_have_caused(error) and not is_earlier

    @property
    def error_of_a_lost_call(self) -> type[Exception]:
        """Database drivers have their own class for a lost connection (PEP 249), and operators catch that."""
        modules = (sys.modules.get(each.rpartition(".")[0]) for each in self.undescribed)
        return next(filter(None, (getattr(each, "OperationalError", None) for each in modules)), TimeoutError)

    def may_have_caused(self, error: str) -> bool:
        """Whether an error may come from an invented answer. A misspelling, a lacking await or a fault does not."""
        return bool(error) and not re.search(r"\bNameError|\bcoroutine\b|\((409|504)\)|did not answer", error)

    def failure(self, error: str) -> InventedAnswerError:
        """The reason why an error after an empty answer decides nothing, with what to write."""
        name = self.latest or self._last or next(iter(self.undescribed))
        is_given = name in self.program.replaced_names and name not in self.undescribed
        replacing = self.program.advice([*self._wrappers.get(name, ()), *self._failing], self._timer)
        advice = self.container.advice_for(error, is_fatal=False) or (stand_in_advice(name) if is_given else replacing)
        what = f"{error}, after the empty answer of {name}"
        return InventedAnswerError(stop(what, advice or "a stand-in that answers as the real one does", cause=error))


def _names_a_client(frame: FrameType) -> bool:
    """Whether a function uses a library for Kubernetes. It may send requests after the line at which it fails."""
    values = (frame.f_globals.get(name) for name in frame.f_code.co_names)
    modules = (each.__name__ if isinstance(each, ModuleType) else getattr(each, "__module__", "") for each in values)
    return any(str(each).startswith(_CLIENTS) for each in modules)
