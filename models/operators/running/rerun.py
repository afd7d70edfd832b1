"""Finds the next call of an operator by deterministic replay: it runs the code again with the recorded replies."""

import importlib
import json
import sys
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import contextmanager
from traceback import walk_stack
from types import FrameType
from typing import Any, NamedTuple, NoReturn

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, SpecError
from clusterproof.models.operators.advice import as_stop, leaving_out, stop
from clusterproof.models.operators.api_server import ApiServer, Fresh, NotModelledError, Request, Response
from clusterproof.models.operators.running.anything import DOCUMENT
from clusterproof.models.operators.running.caches import Caches
from clusterproof.models.operators.running.call_sites import called_name, drops_the_result
from clusterproof.models.operators.running.container import Container
from clusterproof.models.operators.running.daemons import Daemon, Round, can_suspend, live_variables, suspension_at
from clusterproof.models.operators.running.inventions import Inventions
from clusterproof.models.operators.running.loading import Program
from clusterproof.models.operators.running.locks import HeldLocks
from clusterproof.models.operators.running.memory import Memory
from clusterproof.models.operators.running.operator import Operator, error_text
from clusterproof.models.operators.running.outside import TIMED_OUT, Service, undescribed_call
from clusterproof.models.operators.running.sandbox import FREE_SLEEPS, Sandbox, Unwind
from clusterproof.models.operators.transports.connection import NetworkError
from clusterproof.models.operators.transports.interception import intercepted
from clusterproof.models.operators.world import (
    Call,
    CannotFollowError,
    DelayedTask,
    RunInput,
    RunResult,
    ServiceCall,
    Sleep,
)

MAX_CALLS = 200
_OWN_FUNCTION = "that part as a function of its own, and a stand-in for that function into outside="

Replies = tuple[Response, ...]
Guess = Callable[[Call], Response | None]
"""Predicts the reply to a call if nothing interferes, so that one replay finds several calls."""


class Progress(NamedTuple):
    """How far one run has come."""

    calls: tuple[Call, ...]
    ended: RunResult | None
    """None if the run has stopped at its last call."""


@define(eq=False)
class _Attempt:
    """One execution of the operator's code."""

    sandbox: Sandbox
    start: RunInput
    replies: list[Response]
    known: int
    """The number of calls that earlier replays found. Their details are not collected again."""
    guess: Guess | None
    locks: HeldLocks
    rounds: list[tuple[RunInput, list[Response]]] = field(factory=list)
    """The earlier rounds of a daemon that are not replayed yet, each with its unused replies."""
    daemon: Daemon | None = None
    ended: RunResult | None = None
    calls: list[Call] = field(factory=list)
    is_over: bool = False
    late_calls: int = 0
    failure: Exception | None = None
    """The reason why the model cannot go on. It is kept here because the operator may catch the exception."""

    def stop(self, failure: Exception) -> None:
        """End the attempt with its first failure. The code runs on until its next call."""
        if not self.is_over:
            self.failure, self.is_over = failure, True


@define(eq=False)
class Runner:
    """Replays an operator, and caches the results."""

    server: ApiServer
    program: Program
    memory: Memory
    operator: Operator = field(init=False)
    answer_at_import: Callable[[ServiceCall], Response] | None = None
    """Answers the calls of services while there is no run."""
    programs: Mapping[str, Callable[..., object]] = field(factory=dict)
    """The stand-ins for programs, by name."""
    services: Sequence[Service] = ()
    container: Container = field(factory=Container)
    _progress: dict[tuple[RunInput, Replies], Progress] = field(factory=dict)
    _failed: dict[tuple[RunInput, Replies], Exception] = field(factory=dict)
    _constant: dict[Request, Response | None] = field(factory=dict)
    replays: int = 0
    """How often the code has run."""
    _attempt: _Attempt | None = None
    inventions: Inventions = field(init=False)
    caches: Caches = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.inventions = Inventions(self.program, self.container)
        self.caches = Caches(self.memory, lambda: len(self._attempt.calls) if self._attempt else 0)

    def progress(self, start: RunInput, replies: Replies, guess: Guess | None = None) -> Progress:
        """The calls so far, and the next one or the end. Raises SpecError or CannotFollowError."""
        found = self._progress.get((start, replies))
        if found is None and (start, replies) not in self._failed:
            self._replay(start, replies, guess)
            found = self._progress.get((start, replies))
        if found is None:
            failure = self._failed[start, replies]
            raise type(failure)(*failure.args)
        return found

    def forget(self) -> None:
        """Drop the cached runs, because the API server has got another kind, or a stand-in another answer."""
        for service in self.services:
            service.forget()
        self._progress, self._failed, self._constant = {}, {}, {}

    def _replay(self, start: RunInput, replies: Replies, guess: Guess | None) -> None:
        before = self.progress(start, replies[:-1]).calls if replies else ()
        attempt, ended = self._run(start, replies, len(before), guess)
        if not attempt.failure and [each.request for each in attempt.calls[: len(before)]] != [
            each.request for each in before
        ]:
            attempt.failure = _impure(before, attempt.calls, start.task.timer)
        if attempt.failure and len(attempt.calls) <= len(before):
            self._failed[start, replies] = attempt.failure
            return
        calls, given = (*before, *attempt.calls[len(before) :]), tuple(attempt.replies)
        for count in range(len(replies), len(calls)):
            self._progress[start, given[:count]] = Progress(calls[: count + 1], None)
        if attempt.failure:
            self._failed[start, given] = attempt.failure
        elif ended is not None:
            self._progress[start, given] = Progress(calls, ended)

    def run_variant(self, start: RunInput, replies: Replies) -> Progress:
        """Run the operator with changed inputs, without caching, to find out what it depends on."""
        attempt, ended = self._run(start, replies, len(replies) + 1, None)
        return Progress(tuple(attempt.calls), None if attempt.failure else ended)

    def _run(
        self, start: RunInput, replies: Replies, known: int, guess: Guess | None
    ) -> tuple[_Attempt, RunResult | None]:
        rounds: tuple[Round, ...] = start.task.suspended.rounds
        first, locks = rounds[0].start if rounds else start, HeldLocks(self.memory.name_of_lock)
        sandbox = self.sandbox(first.seed, first.now)
        sandbox.on_sleep, sandbox.on_refusal, sandbox.on_pause = self._sleep, self._refused, self._pause
        sandbox.on_lock, sandbox.on_empty_answer = locks.note, self._watch_errors
        sandbox.on_undescribed_call = self._call_undescribed
        if start.task.reason == "startup":
            sandbox.on_background = lambda _work: None  # it is known since the first start
        attempt = self._attempt = _Attempt(sandbox, start, [*replies], known, guess, locks)
        self.inventions.begin_run(attempt.stop, start.task.timer)
        self.replays += 1
        attempt.rounds = [(each.start, [*each.replies]) for each in rounds]
        modules, tracer = len(self.program.private), sys.gettrace()
        with self.program.importable():
            self.memory.adopt_changes()
            self.caches.clear_bypassed()
            try:
                with self._catching_unwind(attempt), intercepted(self.send, self.send, self.explain), sandbox.entered():
                    self.memory.restore(first.memory)
                    result: Any = self.program.call(lambda: self.operator.run(first))
                    if not attempt.is_over:
                        self._end(attempt, result)
            finally:
                if sys.gettrace() is not tracer:
                    sys.settrace(tracer)
                locks.release_all()
                self.memory.reset()
                self._attempt = None
        if name := self.caches.clear_bypassed():
            what = f"the operator calls {name}, which has functools.cache, other than by a global name or as a method"
            raise CannotFollowError(f"{what}\n  write the call in one of these ways, or remove the cache")
        if len(self.program.private) != modules:  # it has imported a module of its own in a function
            return self._run_after_import(start, replies, known)
        return attempt, attempt.ended

    def sandbox(self, seed: int, now: int) -> Sandbox:
        """A sandbox for the operator's code."""
        sandbox = Sandbox(seed, now, is_own=self.program.is_own, programs=self.programs, container=self.container)
        sandbox.on_test = self.inventions.decide
        return sandbox

    def logged(self, sandbox: Sandbox, *, warnings: bool = False) -> list[str]:
        """The exceptions that the operator's own code has caught and logged as errors, or else as warnings."""
        found = (each for each in sandbox.logged if each.is_warning == warnings and self.program.is_own(each.module))
        return [error_text(each.error, self.program) for each in found]

    def explain(self, what: str, advice: str = "", *, by_a_client: bool = False) -> str:
        """The message about something that the running code does, with its line and what to write in the scenario."""
        place, general = self._caller(by_a_client=by_a_client)
        return stop(f"{place or 'the operator'} {what}", advice or general or _OWN_FUNCTION)

    def advice_for(self, error: str) -> str:
        """What to write for an error that the operator never gets past; empty if nothing seems to be missing."""
        return self.container.advice_for(error, is_fatal=True) or self.guess_at(error)

    def guess_at(self, error: str) -> str:
        """The last resort for a fatal error: advice on missing files, unless the error is clearly a bug."""
        return self.container.advice_for_missing_files() if self.inventions.may_have_caused(error) else ""

    def _caller(self, *, by_a_client: bool = False) -> tuple[str, str]:
        """The line of the running code, and the ways to keep that code from running."""
        place, names = self.program.caller(by_a_client=by_a_client)
        return place, self.program.advice(names, self._attempt.start.task.timer if self._attempt else "")

    def _end(self, attempt: _Attempt, result: RunResult) -> None:
        sandbox, locks = attempt.sandbox, attempt.locks.since_last_call()
        if attempt.rounds:
            raise CannotFollowError(self.explain("does something else each time, with the same replies"))
        if locks.kept or locks.taken:
            raise CannotFollowError(self.explain("still holds a lock when it returns or sleeps, which is not modelled"))
        logged = (f"it logs {each}" for each in dict.fromkeys(self.logged(sandbox)) if each not in result.error)
        mishaps = (*result.mishaps, *logged)
        if self.inventions.is_to_blame(error := result.error or "".join(mishaps[-1:])):
            raise self.inventions.failure(error)
        attempt.ended = result._replace(
            memory=self.memory.saved(),
            mishaps=mishaps,
            warnings=tuple(self.logged(sandbox, warnings=True)),
            used_random=sandbox.used_random,
            read_clock=sandbox.read_clock,
            locks=locks,
        )

    def _watch_errors(self, name: str) -> None:
        if self._attempt and not self._attempt.is_over:
            self.inventions.watch(name)

    def _run_after_import(self, start: RunInput, replies: Replies, known: int) -> tuple[_Attempt, RunResult | None]:
        """The run may have changed the variables of the new modules already, so they are imported again."""
        with self.program.importable(), intercepted(self.send, self.send), self.sandbox(0, start.now).entered():
            for module in self.program.private.values():
                if not self.memory.is_tracked(module):
                    importlib.reload(module)
            self.memory.track(self.program.modules())
        return self._run(start, replies, known, None)

    @contextmanager
    def _catching_unwind(self, attempt: _Attempt) -> Generator[None]:
        """Catch the exception that unwinds the operator, and record a failure in the attempt."""
        try:
            yield
        except KeyboardInterrupt:
            raise
        except BaseException as error:
            if attempt.is_over:
                return
            if isinstance(error, NetworkError):
                attempt.failure = SpecError(as_stop(error))
            elif isinstance(error, CannotFollowError):
                attempt.failure = error
            else:
                raise

    # ---------------------------------------------------------------- called by the operator's code
    def send(
        self, request: Request | ServiceCall | Sleep, live: bool = False, results: tuple[str, ...] = ()
    ) -> Response:
        """The recorded reply to a call. At the first call without one, the code is unwound."""
        attempt = self._attempt
        if attempt is None:
            assert self.answer_at_import is not None
            assert isinstance(request, ServiceCall)
            return self.answer_at_import(request)
        if attempt.is_over:
            self._unwind(attempt)
        try:
            return self._reply(attempt, request, live=live, results=results)
        except Exception as error:  # noqa: BLE001  (the operator must not get it)
            what = str(error) if isinstance(error, NotModelledError) else f"clusterproof fails with {error!r}"
            attempt.failure = SpecError(self.explain(f"makes a call that the model cannot answer: {what}"))
            self._unwind(attempt)

    def _reply(self, attempt: _Attempt, request: Request | ServiceCall | Sleep, **details: Any) -> Response:
        if isinstance(request, Request) and (constant := self._constant_reply(request)):
            if constant.code >= 400:
                self._watch_errors("")
            return constant
        locks = attempt.locks.since_last_call()
        if attempt.rounds:
            if not attempt.rounds[0][1]:
                attempt.sandbox.refuse("does something else each time, with the same replies")
            return attempt.rounds[0][1].pop(0)
        number = len(attempt.calls)
        attempt.calls.append(
            Call(request, "")
            if number < attempt.known
            else self._call(attempt, request)._replace(locks=locks, **details)
        )
        if number == len(attempt.replies):
            reply = attempt.guess(attempt.calls[-1]) if attempt.guess else None
            if reply is None:
                self._unwind(attempt)
            attempt.replies.append(reply)
        is_invalid = attempt.replies[number].code in (400, 422)  # it may contain the empty answer
        is_unseen = isinstance(request, Request) and (request.agent == "kopf" or is_invalid)
        if not (is_unseen or isinstance(request, Sleep)):
            self._watch_errors(self._empty_service(request, attempt.replies[number]))
        return attempt.replies[number]

    def _empty_service(self, request: Request | ServiceCall | Sleep, reply: Response) -> str:
        is_empty = isinstance(request, Request) and reply.code < 300 and reply.text in ("{}", DOCUMENT, "")
        stateless = (each for each in self.services if not each.has_state)
        return next((each.name for each in stateless if is_empty and each.serves(getattr(request, "path", ""))), "")

    def _call(self, attempt: _Attempt, request: Request | ServiceCall | Sleep) -> Call:
        sandbox, (place, advice) = attempt.sandbox, self._caller()
        if isinstance(request, Request) and "://" not in request.path:
            self.program.note_cluster_call()
        if len(attempt.calls) >= MAX_CALLS:
            last = attempt.replies[-1]
            refusal = f" (the last is refused: {last.body().get('message')})" if last.code == 422 else ""
            sandbox.refuse(f"makes more than {MAX_CALLS} calls without returning{refusal}")
        return Call(
            request,
            place,
            used_random=sandbox.used_random,
            read_clock=sandbox.read_clock,
            writes_globals=self.memory.differs_from(attempt.start.memory),
            advice=advice,
        )

    def _call_undescribed(self, program: str, arguments: Sequence[object], named: Mapping[str, object]) -> None:
        """A call of "anything" is a step. If the code reads its result, it may be a question with a fallback."""
        frames = self.program.running_frames()
        name, is_dropped = program or (called_name(frames[0]) if frames else ""), drops_the_result(frames)
        if frames:
            call = undescribed_call(name, arguments, named)._replace(may_fail=is_dropped)
            if self.send(call).code == TIMED_OUT:
                raise (TimeoutError if program else self.inventions.error_of_a_lost_call)(f"{name} did not answer")
        if not (is_dropped and sys.exception()):  # a cleanup does not cause the exception that it follows
            self._watch_errors(name)

    def _constant_reply(self, request: Request) -> Response | None:
        """The reply to discovery or a new Event. These are not steps: discovery is constant, and Events are dropped."""
        if request not in self._constant:
            self._constant[request] = constant_reply(self.server, request)
        return self._constant[request]

    def run_as_daemon(self, daemon: Daemon) -> None:
        """From now on, the sleeps of the running code separate rounds."""
        assert self._attempt is not None
        self._attempt.daemon = daemon

    def _pause(self) -> bool:
        """End a round of a daemon at a sleep of its own code, or begin the next one if this one is a replay."""
        attempt, here = self._attempt, sys._getframe()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        if attempt is None or attempt.daemon is None or attempt.is_over:
            return False
        modules = (each.f_globals.get("__name__", "") for each, _ in walk_stack(here))
        sleeper = next(
            each for each in modules if not each.startswith(("clusterproof.", "kopf._cogs.aiokits.aioenums"))
        )
        frames, start = self.program.own_frames(here), attempt.start
        if not (self.program.is_own(sleeper) and can_suspend(frames)):
            return False
        try:
            if attempt.rounds:
                self._wake(attempt, attempt.daemon, frames)
                return True
            point = suspension_at(frames, attempt.daemon, self.memory, start, tuple(attempt.replies))
            self._end(attempt, RunResult(delayed=(DelayedTask(start.task._replace(suspended=point)),)))
        except CannotFollowError as error:
            attempt.failure = error
        return self._unwind(attempt)

    def _wake(self, attempt: _Attempt, daemon: Daemon, frames: Sequence[FrameType]) -> None:
        del attempt.rounds[0]
        start = attempt.rounds[0][0] if attempt.rounds else attempt.start
        if self.memory.differs_from(start.memory):
            shared = {name: value for _, name, value in live_variables(frames) if not daemon.is_given(value)}
            if name := self.memory.switch_to(start.memory, shared):
                message = f"shares {name} with the handlers while it sleeps, which is not modelled"
                raise CannotFollowError(self.explain(message, leaving_out(start.task.timer)))
        self._watch_errors("")
        attempt.sandbox.restart(start.seed, start.now)
        daemon.after_sleep(start.task)

    def _sleep(self, seconds: float) -> None:
        attempt = self._attempt
        if attempt is not None and attempt.is_over:
            self._unwind(attempt)
        if attempt is not None and attempt.sandbox.sleeps > FREE_SLEEPS:
            self.send(Sleep(round(seconds, 3)))

    def _refused(self, advice: str) -> None:
        attempt = self._attempt
        if attempt is not None and not attempt.is_over:
            attempt.stop(CannotFollowError(self.explain(f"{attempt.sandbox.refused}, which is not modelled", advice)))

    def _unwind(self, attempt: _Attempt) -> NoReturn:
        """Only the first new call counts, whatever a `finally` or a bare `except` does afterwards."""
        attempt.late_calls += attempt.is_over
        attempt.is_over = True
        if attempt.late_calls > 20:  # a loop around a bare `except`: the next exception must start in its handler
            sys.settrace(lambda _frame, _event, _argument: None)
            for frame in self.program.running_frames():
                frame.f_trace, frame.f_trace_lines = _raise_at_next_line, True
        raise Unwind


def _raise_at_next_line(_frame: FrameType, event: str, _argument: object) -> Any:
    if event == "line":
        raise Unwind
    return _raise_at_next_line


def constant_reply(server: ApiServer, request: Request) -> Response | None:
    """The reply to a request that does not depend on any object, or None. Raises NotModelledError."""
    if "://" in request.path:
        return None
    target = server.target(request)
    writes_a_crd = "/customresourcedefinitions/" in request.path and request.method in ("PUT", "PATCH")
    if target.verb == "discover" or writes_a_crd:
        return server.handle((), request, Fresh.numbered(0))[1]
    if target.kind is not None and target.kind.kind in ("SelfSubjectAccessReview", "SubjectAccessReview"):
        review = {"apiVersion": target.kind.api_version, "kind": target.kind.kind, **json.loads(request.body)}
        return Response(201, json.dumps(review | {"status": {"allowed": True}}))
    if target.subresource == "token" and target.verb == "create":
        status = {"token": "token", "expirationTimestamp": "2031-01-01T00:00:00Z"}
        answer = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {"audiences": []}}
        return Response(201, json.dumps(answer | {"status": status}))
    is_event = target.kind is not None and target.kind.kind == "Event" and not target.kind.is_custom
    return Response(201, request.body) if is_event and target.verb == "create" else None


def _impure(before: Sequence[Call], now: Sequence[Call], timer: str) -> ImpureError:
    changed = next((old for old, new in zip(before, now, strict=False) if old.request != new.request), before[-1])
    message = (
        f"{changed.place or 'the operator'} did something else the second time, although it had the same replies.\n"
        "  look for state in files or in a library, an iterator in a global variable, or a generator of "
        "random numbers other than random, secrets, uuid and os.urandom"
    )
    return ImpureError(stop(message, leaving_out(timer)))
