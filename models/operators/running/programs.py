"""Answers the programs that an operator starts with the stand-ins of the scenario. No program really runs."""

import asyncio
import io
import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Sequence
from functools import cached_property
from itertools import takewhile
from pathlib import PurePath
from traceback import walk_stack
from typing import Any

from clusterproof.models.operators.advice import stand_in_advice
from clusterproof.models.operators.running.sandbox import Sandbox, stand_in

PROGRAM = "program:"
"""The prefix of the keys in `outside` that name programs."""

_REAL_WHICH = shutil.which


class _Process(subprocess.Popen[Any]):
    """A process that runs in one step: at once, or when its input is complete."""

    def __init__(self, sandbox: Sandbox, args: Any, **options: Any) -> None:
        self.args, self.pid, self.returncode, self._child_created = args, 1, None, False
        self._sandbox, self._options, self._words = sandbox, options, _words(args, shell=bool(options.get("shell")))
        self._name = PurePath(self._words[0]).name
        if self._name not in sandbox.programs and not _is_in_the_import_of_a_library(sandbox):
            advice = stand_in_advice(PROGRAM + self._name)
            sandbox.refuse(f"starts a program, {self._name}", advice)
        self._is_text = any(options.get(each) for each in ("text", "universal_newlines", "encoding", "errors"))
        self._input = _Input() if options.get("stdin") == subprocess.PIPE else None
        vars(self)["stdin"] = self._input
        if self._input is None:
            self.wait()

    @cached_property
    def _outputs(self) -> dict[str, Any]:
        given = self._input.text if self._input else ""
        run = self._sandbox.programs.get(self._name, _tell_a_version)
        self.returncode, out, errors = self._result(run(args=self._words, input=given))
        texts = {"stdout": out + errors * (self._options.get("stderr") == subprocess.STDOUT), "stderr": errors}
        pipes: dict[str, Any] = {}
        for name, text in texts.items():
            target: Any = self._options.get(name)
            if target == subprocess.PIPE:
                pipes[name] = io.StringIO(text) if self._is_text else io.BytesIO(text.encode())
            elif hasattr(target, "write"):
                target.write(text if isinstance(target, io.TextIOBase) else text.encode())
                target.flush()
        return pipes

    def _result(self, result: object) -> tuple[int, str, str]:
        match result:
            case (int(code), str(out)):
                return code, out, ""
            case (int(code), str(out), str(errors)):
                return code, out, errors
            case _:
                what = f"gets {result!r} from the stand-in for {self._name}"
                advice = f'outside={{"{PROGRAM}{self._name}": lambda args: (0, "its output")}}'
                return self._sandbox.refuse(what, advice)

    def __getattr__(self, name: str) -> Any:
        if name not in ("stdout", "stderr"):
            self._sandbox.refuse(f"uses `{name}` of a process")
        return self._outputs.get(name)

    def communicate(self, input: Any = None, timeout: float | None = None) -> tuple[Any, Any]:  # noqa: A002, ARG002
        if self.stdin is not None and input:
            self.stdin.write(input)
        return self.stdout and self.stdout.read(), self.stderr and self.stderr.read()

    def wait(self, timeout: float | None = None) -> int:  # noqa: ARG002
        _ = self._outputs
        return self.returncode or 0

    def poll(self) -> int:
        return self.wait()

    def send_signal(self, sig: int) -> None:
        """The process has ended, or never begins."""

    def __exit__(self, kind: object, *_error: object) -> None:
        if kind is None:
            self.wait()


class _Input:
    """The standard input of a process, for both the blocking and the asynchronous API."""

    text = ""

    def write(self, data: str | bytes) -> None:
        self.text += data if isinstance(data, str) else data.decode(errors="replace")

    def flush(self) -> None:
        pass

    close = write_eof = flush

    async def drain(self) -> None:
        pass

    wait_closed = drain


class _AsyncProcess:
    """A process of asyncio."""

    def __init__(self, process: _Process) -> None:
        self._process, self._readers = process, dict[str, asyncio.StreamReader]()

    def __getattr__(self, name: str) -> Any:
        found = getattr(self._process, name)
        if name not in ("stdout", "stderr") or found is None:
            return found
        if name not in self._readers:
            self._readers[name] = asyncio.StreamReader()
            self._readers[name].feed_data(found.read())
            self._readers[name].feed_eof()
        return self._readers[name]

    async def communicate(self, input: bytes | None = None) -> tuple[Any, Any]:  # noqa: A002
        return self._process.communicate(input)

    async def wait(self) -> int:
        return self._process.wait()


def _tell_a_version(args: Sequence[str], **_others: object) -> object:
    return 0, f"{PurePath(args[0]).name} version 1.0.0\n"


def _is_in_the_import_of_a_library(sandbox: Sandbox) -> bool:
    """Libraries ask programs such as ldconfig about the machine, and many cannot be imported again after a refusal."""
    frames = (each for each, _ in walk_stack(sys._getframe()))  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
    inner = takewhile(lambda each: not sandbox.is_own(each.f_globals.get("__name__", "")), frames)
    return any(each.f_code.co_name == "_find_and_load" for each in inner)


def _words(args: Any, *, shell: bool) -> list[str]:
    words = [os.fsdecode(each) for each in ([args] if isinstance(args, str | bytes | os.PathLike) else args)]
    try:
        return (shlex.split(words[0]) if shell else words) or ["sh"]
    except ValueError:
        return ["sh", "-c", *words]


def _open_process(sandbox: Sandbox, process: Any, args: Sequence[str], *others: object, **options: Any) -> None:
    process.__class__ = _Process
    positional = dict(zip(("bufsize", "executable", "stdin", "stdout", "stderr"), others, strict=False))
    _Process.__init__(process, sandbox, args, **positional, **options)


async def _execute(sandbox: Sandbox, *args: str, **options: Any) -> _AsyncProcess:
    return _AsyncProcess(_Process(sandbox, args, **options))


async def _execute_in_a_shell(sandbox: Sandbox, cmd: str, **options: Any) -> _AsyncProcess:
    return _AsyncProcess(_Process(sandbox, cmd, shell=True, **options))  # noqa: S604


def _system(sandbox: Sandbox, command: str) -> int:
    return _Process(sandbox, command, shell=True).wait() << 8  # noqa: S604


def _which(sandbox: Sandbox, cmd: str, *others: Any, **options: Any) -> str | None:
    name = PurePath(cmd).name
    return f"/usr/bin/{name}" if name in sandbox.programs else _REAL_WHICH(cmd, *others, **options)


stand_in(subprocess.Popen, "__init__", _open_process)
stand_in(os, "system", _system)
stand_in(shutil, "which", _which)
for _module in (asyncio, asyncio.subprocess):
    stand_in(_module, "create_subprocess_exec", _execute)
    stand_in(_module, "create_subprocess_shell", _execute_in_a_shell)
