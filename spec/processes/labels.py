"""The labels that divide a process into steps."""

from collections.abc import Coroutine
from typing import Any

from clusterproof.errors import SpecError
from clusterproof.fairness import Fairness

DONE = "done"
"""Where a process is after its last statement."""


def label(
    name: str, /, *, fair: Fairness | None = None, urgent: bool = True, within_seconds: int | None = None
) -> Coroutine[Any, Any, None]:
    """End a step of a process, and name the next one. Others may act here.

        await label("write")

    Options that are given replace those of the process for this step, so `fair=None` lets it stay here forever.
    With `urgent=False` any time may pass before the step, and with `within_seconds=2` at most two seconds.
    """
    del fair, urgent, within_seconds  # `@process` reads them from the source
    message = f"label({name!r}) is outside a process.\n"
    raise SpecError(message + "  write it in the async def below @process, or in an async def that it awaits")
