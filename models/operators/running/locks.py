"""Watches the locks and semaphores of a run, so that the model knows which other runs have to wait."""

import asyncio
import threading
from collections.abc import Callable
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.running.sandbox import (
    Sandbox,
    entered_sandbox,
    is_called_by_the_operator,
    put_in_sandboxes,
    stand_in,
)
from clusterproof.models.operators.world import Lock, LockUse


class ThreadLock:
    """Replaces a lock of `threading`, which is written in C and cannot be watched."""

    def __init__(self, is_reentrant: bool = False) -> None:
        self.is_reentrant, self._depth = is_reentrant, 0

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        """Take the lock."""
        is_probe = not blocking or timeout >= 0
        if is_probe:
            _report(self, "probe")
        if self._depth and not self.is_reentrant:
            return not is_probe and entered_sandbox().refuse("waits for a lock that it holds itself")
        self._depth += 1
        _report(self, "acquire")
        return True

    def release(self) -> None:
        """Give the lock back."""
        if not self._depth:
            raise RuntimeError("release unlocked lock")
        self._depth -= 1
        _report(self, "release")

    def locked(self) -> bool:
        """Whether the lock is taken."""
        _report(self, "probe")
        return bool(self._depth)

    __enter__ = acquire

    def __exit__(self, *_error: object) -> None:
        self.release()


LOCKS = (ThreadLock, asyncio.Lock, asyncio.Semaphore, threading.Semaphore)
_IN_C: dict[type, bool] = {type(threading.Lock()): False, type(threading.RLock()): True}


def watchable(value: object) -> ThreadLock | None:
    """The replacement for a lock that was made outside a sandbox; None for other values."""
    return ThreadLock(_IN_C[type(value)]) if type(value) in _IN_C else None


def arguments_of(lock: Any) -> tuple[int, ...]:
    """The arguments with which the class of a free lock makes an equal one."""
    if isinstance(lock, ThreadLock):
        return (lock.is_reentrant,)
    return () if isinstance(lock, asyncio.Lock) else (vars(lock)["_value"],)


@define(eq=False)
class HeldLocks:
    """The locks of one run."""

    name_of: Callable[[object], str]
    """The name of a lock that other runs can reach; empty for any other lock."""
    _held: list[tuple[Any, Lock]] = field(factory=list)
    _kept: set[Lock] = field(factory=set)
    _probed: set[str] = field(factory=set)

    def note(self, lock: Any, event: str) -> None:
        """Record that the run has acquired, released or probed a lock."""
        mine = next((each for each in self._held if each[0] is lock), None)
        if event == "release" and mine:
            self._held.remove(mine)
            self._kept &= {each for _, each in self._held}
        elif event == "acquire" and mine:
            self._held.append(mine)
        elif event != "release" and (name := self.name_of(lock)):
            if event == "probe":
                self._probed.add(name)
            else:
                self._held.append((lock, Lock(name, getattr(lock, "_value", 0) + 1)))

    def since_last_call(self) -> LockUse:
        """What the run has done with locks since this was last asked."""
        held = {each for _, each in self._held}
        use = LockUse(frozenset(self._kept), frozenset(held - self._kept), frozenset(self._probed))
        self._kept, self._probed = held, set()
        return use

    def release_all(self) -> None:
        """Free the locks of a run that was stopped, for the next replay."""
        for lock, _ in self._held[:]:
            lock.release()


def _report(lock: object, event: str) -> None:
    try:
        sandbox = entered_sandbox()
    except IndexError:  # the operator's module may be used outside a check, too
        return
    sandbox.on_lock(lock, event)


class _LockFactory:
    """Replaces threading.Lock. It is a class, because annotations such as `Lock | None` need one."""

    def __new__(cls) -> Any:
        return ThreadLock(is_reentrant=False) if is_called_by_the_operator(1) else _REAL_LOCK()


class _ReentrantLockFactory:
    def __new__(cls) -> Any:
        return ThreadLock(is_reentrant=True) if is_called_by_the_operator(1) else _REAL_REENTRANT_LOCK()


_REAL_LOCK, _REAL_REENTRANT_LOCK = threading.Lock, threading.RLock


def _watch(cls: Any) -> None:
    acquire, release = cls.acquire, cls.release
    locked: Any = getattr(cls, "locked", None)

    async def acquire_async(sandbox: Sandbox, lock: object) -> object:
        await acquire(lock)
        sandbox.on_lock(lock, "acquire")
        return True

    def acquire_now(sandbox: Sandbox, lock: object, blocking: bool = True, timeout: float | None = None) -> object:
        if not blocking or timeout is not None:
            sandbox.on_lock(lock, "probe")
        if is_taken := acquire(lock, blocking, timeout):
            sandbox.on_lock(lock, "acquire")
        return is_taken

    def released(sandbox: Sandbox, lock: object, *count: int) -> None:
        release(lock, *count)
        sandbox.on_lock(lock, "release")

    def probed(sandbox: Sandbox, lock: object) -> object:
        if is_called_by_the_operator(2):
            sandbox.on_lock(lock, "probe")
        return locked(lock)

    stand_in(cls, "release", released)
    if locked:
        stand_in(cls, "acquire", acquire_async)
        stand_in(cls, "locked", probed)
    elif cls is threading.Semaphore:
        stand_in(cls, "acquire", acquire_now)
        stand_in(cls, "__enter__", acquire_now)


put_in_sandboxes(threading, "Lock", _LockFactory)
put_in_sandboxes(threading, "RLock", _ReentrantLockFactory)
for _class in (asyncio.Lock, asyncio.Semaphore, threading.Semaphore, threading.BoundedSemaphore):
    _watch(_class)
