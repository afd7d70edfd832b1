"""Turns an exception into one line for the user, and an exit code."""

import os
import sys
import traceback

from clusterproof.checker.request.errors import Place, UsageError, one_line
from clusterproof.checker.search.shared.memory import address_limit, no_memory
from clusterproof.errors import ImpureError, JitError, SpecError, UserCodeError
from clusterproof.runtime.value_limit import TooManyValuesError

USAGE_ERROR = 2
UNDETERMINED = 3
INTERNAL_ERROR = 4

FILE_ERRORS = {
    "clusterproof.models.kubernetes.manifests.errors": "ManifestError",
    "clusterproof.checker.render.itf_reading": "TraceFileError",
    "clusterproof.checker.search.replay.replay": "ReplayError",
    "clusterproof.checker.search.shared.checkpoints": "CheckpointError",
}
"""The errors that reading a file can raise, by their modules, which take too long to import for every command."""


class UnbuiltSystemError(Exception):
    """The time limit has ended the building of a system, such as the first runs of an operator."""

    def __init__(self, seconds: float) -> None:
        message = f"the bound of {seconds:g} seconds ended before the system was built, so nothing is decided.\n"
        super().__init__(f"{message}  write --bound seconds={10 * max(seconds, 6):g}")


def message_and_code(error: BaseException) -> tuple[str, int]:
    """The message for an exception, in one line with its notes below, and the exit code."""
    error = _to_report(error)
    if isinstance(error, ImpureError):
        return f"impure: {error}", INTERNAL_ERROR
    if isinstance(error, (SpecError, UserCodeError)):
        return f"specification: {error}", USAGE_ERROR if isinstance(error, SpecError) else INTERNAL_ERROR
    if isinstance(error, (UsageError, JitError, *_file_errors())):
        return "\n".join([one_line(error), *getattr(error, "__notes__", ())]), USAGE_ERROR
    if isinstance(error, (UnbuiltSystemError, TooManyValuesError)):
        return str(error), UNDETERMINED
    if isinstance(error, OSError) and error.filename:
        return f"{error.filename}: {error.strerror}", USAGE_ERROR
    if isinstance(error, MemoryError) or (isinstance(error, (OSError, ImportError)) and address_limit() is not None):
        return f"{no_memory()}; allow more, or check fewer objects", UNDETERMINED
    where = traceback.extract_tb(error.__traceback__)[-1]
    text = (
        f"internal error: {type(error).__name__}: {one_line(error)} ({os.path.basename(where.filename)}:{where.lineno})"  # noqa: PTH119
    )
    return f"{text}; --debug shows more, please report it", INTERNAL_ERROR


def place_of(error: BaseException) -> Place | None:
    """The line of a file that an error is about; None if there is none."""
    error = _to_report(error)
    if isinstance(error, UsageError):
        return error.place if isinstance(error.place, Place) else None
    file, line = getattr(error, "file", ""), getattr(error, "line", 0)
    return Place.of(file, line) if isinstance(error, _file_errors()) and file else None


def _to_report(error: BaseException) -> BaseException:
    """If a Python target gives `system_from` a wrong file or argument, the user has to correct that input."""
    cause = error.__cause__ if isinstance(error, UserCodeError) else None
    return cause if cause is not None and isinstance(cause, (UsageError, *_file_errors())) else error


def _file_errors() -> tuple[type[Exception], ...]:
    """The classes of FILE_ERRORS whose modules are loaded."""
    return tuple(getattr(sys.modules[module], name) for module, name in FILE_ERRORS.items() if module in sys.modules)
