"""Standard output that survives a full disk or a closed stream, so that the verdict is always printed."""

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, redirect_stdout, suppress
from typing import Any, TextIO, cast

from attrs import field

from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.request.errors import shown
from clusterproof.data_classes import define

NOT_WRITTEN = Reason.NOT_WRITTEN.exit_code
"""The exit code instead of 0 if a result could not be written."""


@define(eq=False)
class Output:
    """A stream that falls back to standard error if it cannot be written, and repeats all earlier text there."""

    stream: Any
    problem: str = ""
    """Why the stream is not used; empty if it is."""
    has_failed: bool = False
    """Whether writing failed, as on a full disk."""
    _written: list[str] = field(init=False, factory=list)

    def write(self, text: str) -> int:
        """Write text to the stream or to standard error."""
        self._written.append(text)
        self._attempt("write", text)
        return len(text)

    def flush(self) -> None:
        """Write buffered text now."""
        self._attempt("flush")

    def discard(self) -> None:
        """Discard what the stream still contains, because Python would try to write it at the end."""
        with suppress(OSError, ValueError):
            os.dup2(os.open(os.devnull, os.O_WRONLY), self.stream.fileno())

    def __getattr__(self, name: str) -> Any:
        return getattr(self.stream, name)

    def _attempt(self, how: str, *words: str) -> None:
        try:
            getattr(self.stream, how)(*words)
        except BrokenPipeError:
            raise
        except OSError as error:
            if self.problem:  # standard error fails, too
                return
            self.problem = f"standard output cannot be written: {error.strerror}"
            self.has_failed = True
            self.discard()
            self.stream = sys.stderr
            self._attempt("write", "".join(self._written))


@contextmanager
def standard_output() -> Iterator[Output]:
    """Replace standard output by a stream that never fails; if it is closed, by standard error."""
    for number in range(3):  # otherwise the next file to be opened would take the place of the closed stream
        with suppress(OSError):
            os.fstat(number)
            continue
        os.open(os.devnull, os.O_RDWR)
    if sys.stderr is None:
        sys.stderr = open(os.devnull, "w")  # noqa: SIM115, PTH123  (for as long as the process lives)
    output = Output(sys.stderr, "standard output is closed") if sys.stdout is None else Output(sys.stdout)
    with redirect_stdout(cast(TextIO, output)):
        yield output


def output_has_failed() -> bool:
    """Whether something could not be written to standard output."""
    return isinstance(sys.stdout, Output) and sys.stdout.has_failed


def is_written(write: Callable[[], object]) -> bool:
    """Call a function that writes files. If it fails, name the file on standard error, and go on."""
    try:
        write()
    except BrokenPipeError:
        raise
    except OSError as error:
        sys.stdout.flush()
        with suppress(OSError):
            print(f"clusterproof: {not_written(error)}", file=sys.stderr)
        return False
    return True


def not_written(error: OSError) -> str:
    """The message for a file that could not be written."""
    return shown(f"{error.filename or 'a file'} could not be written: {error.strerror or error}")
