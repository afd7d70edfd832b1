"""Gives running code a deterministic clock and random numbers, and keeps it from starting threads and programs."""

import asyncio
import contextvars
import gc
import inspect
import os
import platform
import random
import select
import signal
import socketserver
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import warnings
from collections import OrderedDict
from collections.abc import Callable, Coroutine, Generator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial, wraps
from types import ModuleType, SimpleNamespace
from typing import Any, NamedTuple, NoReturn

import time_machine
from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.advice import stand_in_advice
from clusterproof.models.operators.outer_loop import outer_loop_aside
from clusterproof.models.operators.running.container import Container, scratch_folder
from clusterproof.models.operators.running.guesses import Test
from clusterproof.signatures import signature_of

LOWEST, HIGHEST = -1, -2
"""Seeds with which `random.random()` gives its extreme values."""

FREE_SLEEPS = 2
"""This many sleeps in one run end at once. Code that sleeps more often is polling, and waits for the cluster."""

_ROUNDS_TO_FINISH = 20
_NULL = os.open(os.devnull, os.O_WRONLY)  # some code asks for the descriptor of its output

LIBRARIES = frozenset(
    "aiohttp anyio asyncio concurrent email http httpcore httpcore2 httpx httpx2 importlib kopf kr8s kubernetes "  # noqa: SIM905
    "lightkube logging prometheus_client pykube queue requests structlog threading urllib3".split()
)
"""These libraries read the clock for timeouts and logs, which does not make the operator depend on it."""


class Unwind(BaseException):
    """Stops the running code. The reason is recorded elsewhere, because the code may swallow this exception."""


class LoggedError(NamedTuple):
    """An exception that a module was handling when it logged an error or a warning."""

    module: str
    error: BaseException
    is_warning: bool


@define(eq=False)
class Sandbox:
    """The clock and the random numbers of one run, and whether the run has used them."""

    seed: int
    now: int
    on_sleep: Callable[[float], None] = lambda _seconds: None
    on_draw: Callable[[], None] = lambda: None
    """Called when the code asks for random bytes."""
    slept: float = 0.0
    sleeps: int = 0
    read_clock: bool = False
    refused: str = ""
    """The operation that stopped the code because the model cannot follow it; empty if none."""
    on_refusal: Callable[[str], None] = lambda _advice: None
    """Called at the first refusal, with what to write in the scenario; empty for a stand-in of the calling function."""
    on_pause: Callable[[], bool] = lambda: False
    """Called before a sleep. Returns True if the sleep has separated two rounds of a daemon, and so is over."""
    on_background: Callable[[Callable[[], object]], None] | None = None
    """Gets the work of each thread and task that the code leaves running. None refuses them."""
    on_lock: Callable[[object, str], None] = lambda _lock, _event: None
    is_own: Callable[[str], bool] = lambda _module: False
    container: Container = field(factory=Container)
    on_empty_answer: Callable[[str], None] = lambda _name: None
    on_test: Callable[[Test, bool], bool] = lambda _test, usual: usual
    """Decides a branch of the operator on a reply that the model has made up, as in `if reply == "ok"`.

    Gets the kind of condition and its default outcome, and returns the outcome for this run.
    """
    on_undescribed_call: Callable[[str, Sequence[object], Mapping[str, object]], None] = lambda _program, _a, _n: None
    """Gets the program, if it is one, and the arguments of a call of "anything". May raise TimeoutError."""
    programs: Mapping[str, Callable[..., object]] = field(factory=dict)
    """The stand-ins for programs, by name."""
    logged: list[LoggedError] = field(factory=list)
    _thread: int = field(factory=threading.get_ident)
    _bytes: random.Random | None = None
    _seeded: object = None
    _loops: list[VirtualLoop] = field(factory=list)

    @property
    def used_random(self) -> bool:
        """Whether the code has used random numbers. Valid while it runs."""
        return self._bytes is not None or random.getstate() != self._seeded

    @contextmanager
    def entered(self) -> Generator[Sandbox]:
        """Run code in the sandbox. Its output, logs and warnings are dropped, because it runs many times."""
        outer, null = random.getstate(), open(_NULL, "w", encoding="utf-8", closefd=False)  # noqa: SIM115
        own = [(sys, "stdout", null), (sys, "stderr", null), (tempfile, "tempdir", scratch_folder())]
        self.restart(self.seed, self.now)
        while _UNINSTALLED_HOOKS:
            sys.addaudithook(_UNINSTALLED_HOOKS[-1])
            _UNINSTALLED_HOOKS.pop()  # only now, so that an interrupt cannot lose the hook
        _ENTERED.append(self)
        try:
            with (
                outer_loop_aside(),
                replaced([*_STAND_INS, *own]),
                warnings.catch_warnings(action="ignore"),
                time_machine.travel(self.now, tick=False) as traveller,
            ):
                setattr(traveller, "time_ns", self._time_ns)  # noqa: B010  (every patched function asks it)
                try:
                    yield self
                finally:
                    for loop in self._loops:
                        loop.abandon()
        finally:
            _ENTERED.pop()
            random.setstate(outer)

    def restart(self, seed: int, now: int) -> None:
        """Go on with other random numbers and another time, as if nothing had been used."""
        random.seed(seed % 2**32)
        self.seed, self._seeded, self._bytes = seed, random.getstate(), None
        self.now, self.slept, self.sleeps, self.read_clock = now, 0.0, 0, False
        self.logged = []

    def is_own_thread(self) -> bool:
        """Whether the calling thread is the one in the sandbox."""
        return threading.get_ident() == self._thread

    def _time_ns(self) -> int:
        if not self.is_own_thread():
            return int(time_machine.escape_hatch.time.time_ns())
        return int(self.seconds(depth=2) * 1000) * 10**6

    def seconds(self, depth: int = 2) -> float:
        """Read the clock. depth: how many frames away the reader is."""
        reader = sys._getframe(depth).f_globals.get("__name__", "")  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        self.read_clock |= reader.partition(".")[0] not in LIBRARIES
        return self.now + self.slept

    def sleep(self, seconds: float) -> None:
        """Let time pass. While the code polls, each sleep is twice as long as the last, so that timeouts come soon."""
        self.sleeps += 1
        self.on_sleep(seconds)
        self.slept += seconds * 2 ** min(max(self.sleeps - FREE_SLEEPS, 0), 16)

    def random_bytes(self, count: int) -> bytes:
        """Bytes in place of those of the operating system."""
        self.on_draw()
        self._bytes = self._bytes or random.Random(f"bytes {self.seed}")  # noqa: S311
        return self._bytes.randbytes(count)

    def fraction(self) -> float:
        """A number in place of `random.random()`."""
        drawn = random.getrandbits(53) / 2**53
        return {LOWEST: 0.0, HIGHEST: 1 - 2**-53}.get(self.seed, drawn)

    def refuse(self, what: str, advice: str = "") -> NoReturn:
        """Stop the code, because it does something that the model cannot follow."""
        if not self.refused:
            self.refused = what
            self.on_refusal(advice)
        raise Unwind

    def held_back_work(self) -> list[Callable[[], object]]:
        """The work of the operator's tasks that have not begun."""
        return [work for loop in self._loops for _, work in loop.held_back.values()]

    def new_loop(self) -> VirtualLoop:
        """An event loop on this clock."""
        self._loops.append(VirtualLoop(self))
        return self._loops[-1]


class VirtualLoop(asyncio.BaseEventLoop):
    """An event loop without sockets and threads, whose time passes only when all its tasks sleep."""

    def __init__(self, sandbox: Sandbox) -> None:
        super().__init__()
        self._sandbox = sandbox
        self._selector = self
        self._clock_resolution = 1e-6
        self.set_exception_handler(lambda _loop, _context: None)
        self.held_back: dict[asyncio.Task[Any], tuple[asyncio.Event, Callable[[], object]]] = {}
        """The operator's tasks that begin only when they are awaited, each with its gate and its work."""
        self._tasks: list[asyncio.Task[Any]] = []

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        """Start a task. At the operator's start it is held back, because it may be meant to run in the background."""
        frame = getattr(coro, "cr_frame", None)
        is_own = frame is not None and self._sandbox.is_own(frame.f_globals.get("__name__", ""))
        if not (is_own and self._sandbox.on_background and self.is_running()):
            self._tasks.append(super().create_task(coro, **options))
            return self._tasks[-1]
        gate = asyncio.Event()

        async def later() -> object:
            try:
                await gate.wait()
                return await coro
            finally:
                coro.close()

        task = super().create_task(later(), **options)
        self.held_back[task] = gate, _repeatable(coro)
        return task

    def add_signal_handler(self, sig: int, callback: Callable[..., object], *args: Any) -> None:  # type: ignore[override]
        """No signal ever comes."""

    async def create_server(self, *_arguments: Any, **_options: Any) -> Any:
        """A server, such as one for health checks, to which no request ever comes."""
        return SimpleNamespace(sockets=(), close=lambda: None, wait_closed=partial(_REAL_SLEEP, 0))

    def time(self) -> float:
        """The seconds that the run has slept."""
        return self._sandbox.slept

    def select(self, timeout: float | None) -> list[object]:
        """Advance the clock. The base class calls this when no task is ready."""
        due = [task for task in self.held_back if timeout is None or (timeout > 0 and _is_awaited(task))]
        if due:
            for task in due:
                self.held_back.pop(task)[0].set()
        elif timeout is None:
            self._sandbox.refuse("waits for something that no request brings")
        elif timeout > 0:
            self._sandbox.sleep(timeout)
        return []

    def _process_events(self, _events: object) -> None:
        """There are no sockets."""

    def _write_to_self(self) -> None:
        """No other thread has to wake the loop."""

    def run_in_executor[T](self, executor: object, func: Callable[..., T], *args: object) -> asyncio.Future[T]:  # noqa: ARG002
        """Call a function at once, as if in a thread without a loop and without context variables."""
        future: asyncio.Future[T] = self.create_future()
        try:
            with outer_loop_aside():
                future.set_result(contextvars.Context().run(func, *args))
        except StopIteration as error:  # a future cannot hold it
            future.set_exception(RuntimeError(repr(error)))
        except Exception as error:  # noqa: BLE001
            future.set_exception(error)
        return future

    def abandon(self) -> None:
        """End the tasks that are left now. Otherwise their `finally` would run later, outside the sandbox."""
        for task in asyncio.all_tasks(self):
            try:
                if coroutine := task.get_coro():
                    coroutine.close()
            except BaseException:  # noqa: BLE001, S112
                continue
        while self._tasks:  # `all_tasks` would visit those of every earlier run until they are collected
            vars(asyncio)["_unregister_task"](self._tasks.pop())
        if not self.is_closed():
            self.close()


def _refusing(what: str) -> Callable[..., object]:
    def refuse(*_arguments: object, **_named: object) -> object:
        _ENTERED[-1].refuse(what)

    return refuse


for _name, _method in inspect.getmembers(VirtualLoop, inspect.isfunction):
    if _method.__code__.co_names == ("NotImplementedError",):
        setattr(VirtualLoop, _name, _refusing(f"uses {_name.strip('_')} of the event loop"))


def _is_awaited(task: Any) -> bool:
    """Whether another task, or a function such as `gather`, waits for a task."""
    callbacks = (getattr(each, "func", each) for each, _ in task._callbacks or ())  # noqa: SLF001
    owners = (getattr(each, "__self__", None) or getattr(each, "__module__", None) for each in callbacks)
    return any(isinstance(each, asyncio.Task) or str(each).startswith("asyncio") for each in owners)


def _repeatable(coroutine: Any) -> Callable[[], object]:
    """The call that has made a coroutine, which has not begun."""
    referents = gc.get_referents(coroutine)
    function = next(each for each in referents if getattr(each, "__code__", None) is coroutine.cr_code)
    given, signature = coroutine.cr_frame.f_locals, signature_of(function, follow_wrapped=False)
    bound = inspect.BoundArguments(signature, OrderedDict((name, given[name]) for name in signature.parameters))
    return partial(function, *bound.args, **bound.kwargs)


def entered_sandbox() -> Sandbox:
    """The sandbox in which the code runs now."""
    return _ENTERED[-1]


def run_to_completion[T](coroutine: Coroutine[Any, Any, T]) -> T:
    """Run a coroutine in the sandbox that has been entered."""
    sandbox = _ENTERED[-1]
    loop = sandbox.new_loop()
    result = loop.run_until_complete(coroutine)
    for _ in range(_ROUNDS_TO_FINISH):  # an abandoned async generator is closed by a task
        if not asyncio.all_tasks(loop):
            return result
        loop.run_until_complete(asyncio.sleep(0))
    background = [work for task, (_, work) in loop.held_back.items() if not task.done()]
    if len(left := asyncio.all_tasks(loop)) > len(background):
        frames = [frame for each in left if (frame := getattr(each.get_coro(), "cr_frame", None))]
        names = [f"{each.f_globals.get('__name__')}.{each.f_code.co_qualname}" for each in frames]
        named = sorted(each for each in names if "<" not in each)
        sandbox.refuse("leaves an asyncio task running", stand_in_advice(named[0]) if named else "")
    for work in background:
        _in_the_background(sandbox, work)
    return result


@contextmanager
def replaced(replacements: Sequence[tuple[object, str, object]]) -> Generator[None]:
    """Give attributes other values inside the block."""
    before = [(owner, name, getattr(owner, name)) for owner, name, _ in replacements]
    try:
        for owner, name, value in replacements:
            setattr(owner, name, value)
        yield
    finally:
        for owner, name, value in before:
            setattr(owner, name, value)


# ---------------------------------------------------------------- stand-ins for functions of the standard library

_ENTERED: list[Sandbox] = []
_STAND_INS: list[tuple[object, str, object]] = []
_UNINSTALLED_HOOKS: list[Callable[[str, tuple[Any, ...]], None]] = []

STAND_IN_FOR: dict[int, object] = {}
"""The stand-ins by the id of the real function, for modules that imported that function before the check."""

_REAL_SLEEP = asyncio.sleep


def stand_in(owner: object, name: str, inside: Callable[..., object]) -> None:
    """Replace a function inside sandboxes. `inside` also gets the sandbox. Code may keep the replacement."""
    real = getattr(owner, name)

    @wraps(real)
    def either(*arguments: object, **named: object) -> object:
        if is_in_a_sandbox():
            return inside(_ENTERED[-1], *arguments, **named)
        return real(*arguments, **named)

    put_in_sandboxes(owner, name, either)


def put_in_sandboxes(owner: object, name: str, value: object) -> None:
    """Give an attribute of a module or a class another value while a sandbox is entered."""
    if isinstance(owner, ModuleType):
        STAND_IN_FOR[id(getattr(owner, name))] = value
    _STAND_INS.append((owner, name, value))


def audit_in_sandboxes(hook: Callable[[str, tuple[Any, ...]], None]) -> None:
    """Install an audit hook when a sandbox is first entered. It slows down the whole process, and cannot be removed."""
    _UNINSTALLED_HOOKS.append(hook)


def is_in_a_sandbox() -> bool:
    """Whether the calling code runs in a sandbox."""
    return bool(_ENTERED) and _ENTERED[-1].is_own_thread()


def is_called_by_the_operator(depth: int) -> bool:
    """Whether the function this many frames above the caller belongs to the operator in the entered sandbox."""
    return is_in_a_sandbox() and _ENTERED[-1].is_own(sys._getframe(depth + 1).f_globals.get("__name__", ""))  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]


def _monotonic_ns(sandbox: Sandbox) -> int:
    return int(sandbox.seconds(depth=3) * 1000) * 10**6


def _sleep(sandbox: Sandbox, seconds: float) -> None:
    if not sandbox.on_pause():
        sandbox.sleep(seconds)


async def _async_sleep(sandbox: Sandbox, delay: float, result: object = None) -> object:
    return result if delay > 0 and sandbox.on_pause() else await _REAL_SLEEP(delay, result)


def _wait_for_event(sandbox: Sandbox, event: threading.Event, timeout: float | None = None) -> bool:
    while not event.is_set() and sandbox.on_pause():
        if timeout is not None:
            return event.is_set()
    return event.is_set() or _wait_in_vain(sandbox, event, timeout)


def _wait_in_vain(sandbox: Sandbox, _condition: object, timeout: float | None = None) -> bool:
    if timeout is None:
        sandbox.refuse("waits for another thread")
    sandbox.sleep(timeout)
    return False


def _select(sandbox: Sandbox, _reading: object, _writing: object, _failing: object, timeout: Any = None) -> object:
    """Nothing ever arrives on a descriptor."""
    if timeout != 0 and not sandbox.on_pause():
        _wait_in_vain(sandbox, None, timeout)
    return [], [], []


def _in_the_background(sandbox: Sandbox, work: Callable[[], object]) -> None:
    if sandbox.on_background is None:
        sandbox.refuse("starts a thread", "a ThreadPoolExecutor or asyncio.to_thread, whose work is followed")
    sandbox.on_background(work)


def _start_thread(sandbox: Sandbox, thread: Any) -> None:
    target = vars(thread).get("_target") if type(thread).run is threading.Thread.run else None
    _in_the_background(sandbox, partial(target, *thread._args, **thread._kwargs) if target else partial(thread.run))  # noqa: SLF001


def _install() -> None:
    stand_ins: list[tuple[object, str, Callable[..., object]]] = [
        (time, "sleep", _sleep),
        (time, "monotonic perf_counter", Sandbox.seconds),
        (time, "monotonic_ns perf_counter_ns", _monotonic_ns),
        (os, "urandom", Sandbox.random_bytes),
        (random, "_urandom", Sandbox.random_bytes),
        (random, "random", Sandbox.fraction),
        (socketserver.BaseServer, "serve_forever", lambda *_, **__: None),  # no request ever comes
        (asyncio, "sleep", _async_sleep),
        (asyncio, "new_event_loop", Sandbox.new_loop),
        (asyncio.events, "new_event_loop", Sandbox.new_loop),
        # Each replay has a new loop, but the operator's locks and queues stay.
        (sys.modules["asyncio.mixins"]._LoopBoundMixin, "_get_loop", lambda *_: asyncio.get_running_loop()),  # noqa: SLF001
        (vars(platform)["_Processor"], "get", lambda *_: ""),  # it would start uname, in the imports of many libraries
        (ssl.SSLContext, "load_default_certs load_verify_locations load_cert_chain", lambda *_, **__: None),  # slow
        (select, "select", _select),
        (platform, "architecture", lambda *_, **__: ("64bit", "ELF")),  # it would start the program file
        (signal, "signal", lambda *_: signal.SIG_DFL),
        (threading.Event, "wait", _wait_for_event),
        (threading.Condition, "wait", _wait_in_vain),
        (threading.Thread, "start", _start_thread),
        (threading.Thread, "join", _refusing("waits for a thread")),
        (subprocess.Popen, "_execute_child", _refusing("starts a program")),
        (os, "fork posix_spawn posix_spawnp execv execve", _refusing("starts a program")),
        (os, "_exit", _refusing("ends its process")),
        (os, "kill", _refusing("sends a signal")),
    ]
    for owner, names, inside in stand_ins:
        for name in filter(partial(hasattr, owner), names.split()):
            stand_in(owner, name, inside)


_install()
