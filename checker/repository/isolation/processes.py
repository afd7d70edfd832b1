"""Runs a program within limits of time, output and memory, and leaves none of its processes behind."""

import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import IO

from attrs import Factory

from clusterproof.checker.repository.isolation.sandbox import Hidden, confined
from clusterproof.checker.repository.units import NotRenderedError
from clusterproof.checker.signals import interrupted_by_signals
from clusterproof.data_classes import define, frozen
from clusterproof.deadlines import stop_if_overdue
from clusterproof.models.kubernetes.api.omissions import Reason

MAX_ERROR_BYTES = 2**16
"""How much of the end of a program's error output is read."""

_WATCH_SECONDS = 0.05
_OUT_OF_MEMORY = re.compile(
    r"^(fatal error|runtime(/cgo)?): .*(out of memory|cannot allocate|pthread_create)", re.MULTILINE
)


@frozen(kw_only=True)
class Limits:
    """What a program may use. A template can loop or print forever."""

    seconds: int = 600
    output_bytes: int = 128 * 2**20
    memory_bytes: int | None = None
    """Only Linux enforces it."""


class ProgramError(NotRenderedError):
    """A program has failed. errors: the end of its error output, as it was printed."""

    def __init__(self, detail: str, errors: str = "") -> None:
        super().__init__(Reason.FAILED, detail)
        self.errors = errors


def run_program(
    words: Sequence[str],
    folder: Path,
    *,
    limits: Limits = Limits(),  # noqa: B008 (it is frozen)
    environment: Mapping[str, str] | None = None,
    hidden: Hidden = Hidden.NOTHING,
) -> str:
    """The output of a command that runs in a folder. Raises ProgramError if it cannot start, fails or exceeds a limit.

    The bound on time of the whole command ends it with Overdue.

    environment: None for that of this process.
    hidden: what the program does not see. The folder and the program itself are always readable.
    """
    stop_if_overdue()
    name = Path(words[0]).name
    with interrupted_by_signals(), ExitStack() as stack:
        output, errors = (stack.enter_context(tempfile.TemporaryFile()) for _ in range(2))
        nothing = stack.enter_context(Path(os.devnull).open("rb"))  # the sandbox would hide it
        job = _Job(limits, (output, errors))
        stack.callback(job.end)

        def start() -> None:
            job.process = subprocess.Popen(
                words, cwd=folder, env=environment, stdin=nothing, stdout=output, stderr=errors, start_new_session=True
            )

        try:
            confined(hidden, (folder, Path(words[0])), start)
        except (OSError, ValueError) as error:  # ValueError: a NUL in a word
            raise ProgramError(f"{name} cannot be started: {getattr(error, 'strerror', error)}") from None
        code = job.wait()
        if job.exceeded:
            raise ProgramError(f"{name} {job.exceeded}")
        if code == 0:
            output.seek(0)
            return output.read(limits.output_bytes).decode(errors="replace")
        errors.seek(max(_size(errors) - MAX_ERROR_BYTES, 0))
        said = errors.read(MAX_ERROR_BYTES).decode(errors="replace")
        if limits.memory_bytes and _OUT_OF_MEMORY.search(said):
            raise ProgramError(f"{name} needs more than {limits.memory_bytes >> 20:,} MiB of memory")
        raise ProgramError(f"{name}: {_last_error(said) or f'exit code {code}'}", said)


@define(eq=False)
class _Job:
    """A process with all that it starts."""

    limits: Limits
    streams: Sequence[IO[bytes]]
    process: subprocess.Popen[bytes] | None = None
    exceeded: str = ""
    """The limit that it has exceeded, as the end of a sentence."""
    _has_ended: threading.Event = Factory(threading.Event)

    def wait(self) -> int:
        """Enforce the limits until the process ends, and return its exit code. Raises Overdue."""
        assert self.process is not None
        self._limit_in_kernel(self.process.pid)
        threading.Thread(target=self._note_end, daemon=True).start()  # a wait with a timeout would notice it late
        self._watch()
        code = self.process.wait()
        self._check_output()
        return code

    def _note_end(self) -> None:
        assert self.process is not None
        self.process.wait()
        self._has_ended.set()

    def end(self) -> None:
        """Kill whatever still runs."""
        if self.process is not None:
            self._kill()
            self.process.wait()

    def _limit_in_kernel(self, pid: int) -> None:
        """Limit the memory. The limit on CPU time ends a loop even if clusterproof itself is killed."""
        if sys.platform == "linux" and self.limits.memory_bytes:
            import resource  # noqa: PLC0415 (Windows lacks it)

            # Go reserves far more addresses than it uses, so RLIMIT_AS would keep it from starting.
            for kind, most in (
                (resource.RLIMIT_DATA, self.limits.memory_bytes),
                (resource.RLIMIT_CPU, self.limits.seconds * (os.cpu_count() or 1)),
                (resource.RLIMIT_CORE, 0),
            ):
                with suppress(OSError):  # it has ended, or has a lower limit already
                    resource.prlimit(pid, kind, (most, most))

    def _watch(self) -> None:
        until = time.monotonic() + self.limits.seconds
        while not (self.exceeded or self._has_ended.wait(_WATCH_SECONDS)):
            stop_if_overdue()
            if time.monotonic() > until:
                self.exceeded = f"did not end in {self.limits.seconds} s"
            self._check_output()
        if self.exceeded:
            self._kill()

    def _check_output(self) -> None:
        if sum(map(_size, self.streams)) > self.limits.output_bytes:
            self.exceeded = f"printed more than {self.limits.output_bytes >> 20} MiB"

    def _kill(self) -> None:
        assert self.process is not None
        with suppress(OSError):  # all have ended
            if sys.platform == "win32":
                self.process.kill()
            else:
                os.killpg(self.process.pid, signal.SIGKILL)


def _size(stream: IO[bytes]) -> int:
    return os.fstat(stream.fileno()).st_size


def _last_error(text: str) -> str:
    """A program's output after `Error:`, without earlier warnings and without Helm's hint about --debug."""
    error = re.split(r"^[Ee]rror: ", text, flags=re.MULTILINE)[-1]
    return " ".join(error.partition("Use --debug flag")[0].split())
