"""Drops the logs of running code, and keeps the exceptions that they report."""

import logging
import sys
from traceback import walk_stack

from clusterproof.models.operators.running.sandbox import LoggedError, Sandbox, stand_in

_PASS_RECORDS_ON = ("clusterproof.", "logging", "kopf._core.actions.loggers")


def _is_enabled(sandbox: Sandbox, logger: logging.Logger, level: int) -> bool:
    """Only the operator's own records are made, because wrong arguments raise. `kopf run` logs from INFO on."""
    error = sys.exception()
    if level >= logging.WARNING and error is not None and error.__traceback__ is not None:
        module = error.__traceback__.tb_frame.f_globals.get("__name__", "")
        sandbox.logged.append(LoggedError(module, error, is_warning=level < logging.ERROR))
    if level < max(logging.INFO, _own_level(logger), logger.manager.disable + 1) or logger.disabled:
        return False
    modules = (each.f_globals.get("__name__", "") for each, _ in walk_stack(sys._getframe()))  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
    return sandbox.is_own(next((each for each in modules if not each.startswith(_PASS_RECORDS_ON)), ""))


def _own_level(logger: logging.Logger) -> int:
    """The level that a logger has or inherits, other than from the root."""
    return 0 if logger.parent is None else logger.level or _own_level(logger.parent)


stand_in(logging.Logger, "isEnabledFor", _is_enabled)
stand_in(logging.Logger, "handle", lambda *_: None)
