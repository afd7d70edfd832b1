"""Lets code run as if no event loop were running in its thread."""

# ruff: noqa: SLF001
# pyright: reportPrivateUsage=false
import asyncio
from collections.abc import Generator
from contextlib import contextmanager


@contextmanager
def outer_loop_aside() -> Generator[None]:
    """Hide the running loop, such as Jupyter's. asyncio refuses to run one loop inside another."""
    loop = asyncio.events._get_running_loop()
    if loop is None:
        yield
        return
    task = asyncio.current_task(loop)  # it belongs to the thread, and not to the loop
    if task is not None:
        asyncio.tasks._leave_task(loop, task)
    asyncio.events._set_running_loop(None)
    try:
        yield
    finally:
        asyncio.events._set_running_loop(loop)
        if task is not None:
            asyncio.tasks._enter_task(loop, task)
