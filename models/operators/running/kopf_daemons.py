# pyright: basic, reportAttributeAccessIssue=false
"""What kopf does around the sleeps of a daemon: it updates the object, shares the memo, and asks the daemon to stop."""

import asyncio
import copy
import inspect
import json
from collections.abc import MutableMapping
from contextlib import suppress
from typing import Any

from kopf._cogs.aiokits import aioenums
from kopf._core.intents import stoppers

from clusterproof.models.operators.running.daemons import Daemon
from clusterproof.models.operators.running.sandbox import entered_sandbox
from clusterproof.models.operators.world import Task


class _AsyncWaiter(aioenums.AsyncFlagWaiter[Any]):
    """The argument `stopped` of an asynchronous daemon. kopf's own hides the sleep in another task."""

    async def wait(self, timeout: float | None = None) -> _AsyncWaiter:  # type: ignore[override]  # pyright: ignore[reportIncompatibleMethodOverride]  # noqa: ASYNC109
        with suppress(asyncio.CancelledError):  # kopf cancels only a daemon that does not notice the flag
            while not self and entered_sandbox().on_pause():
                if timeout is not None:
                    return self
        if not self:
            await (asyncio.Event().wait() if timeout is None else asyncio.sleep(timeout))
        return self


def new_stopper() -> Any:
    """The flag with which kopf stops a daemon."""
    stopper = stoppers.DaemonStopper()
    stopper.async_waiter = _AsyncWaiter(stopper)
    return stopper


def daemon_for(handler: Any, cause: Any, memos: MutableMapping[str, Any], shared_memo: Any) -> Daemon:
    """The hooks for a daemon. memos: the memo of each object by uid, if it differs from `shared_memo`."""
    uid, arguments = cause.body["metadata"]["uid"], [*cause.sync_kwargs.values(), *cause.async_kwargs.values()]
    given = {id(each): each for each in arguments if not isinstance(each, str | int | None)}
    may_cancel = handler.cancellation_timeout is not None

    def is_given(value: object) -> bool:
        return id(value) in given

    def before_sleep() -> object:
        if may_cancel and cause.stopper.is_set():  # kopf abandons it
            raise asyncio.CancelledError
        keep_memo(memos, uid, cause.memo, shared_memo)
        return dict(cause.patch)

    def after_sleep(task: Task) -> None:
        cause.body._replace_with(json.loads(task.body))  # noqa: SLF001
        present = copy.copy(memos.get(uid) or shared_memo)
        vars(cause.memo).update(vars(present))
        if isinstance(cause.memo, dict):
            cause.memo.clear()
            cause.memo.update(present)
        if task.is_stopping:
            reasons = stoppers.DaemonStoppingReason
            is_deleted = "deletionTimestamp" in cause.body["metadata"]
            cause.stopper.when = 0.0  # otherwise kopf asks the event loop, which a thread does not have
            cause.stopper.set(reason=reasons.RESOURCE_DELETED if is_deleted else reasons.FILTERS_MISMATCH)
            if may_cancel and inspect.iscoroutinefunction(inspect.unwrap(handler.fn)):
                raise asyncio.CancelledError

    return Daemon(is_given, before_sleep, after_sleep)


def keep_memo(memos: MutableMapping[str, Any], uid: str, memo: Any, shared_memo: Any) -> None:
    """Store the memo of an object, unless it is still a copy of the operator's memo."""
    if memo == shared_memo:
        memos.pop(uid, None)
    else:
        memos[uid] = memo
