"""The log of GitHub Actions, in which users' text must stay text.

The runner obeys a line that begins with `::`, and `##[` anywhere in a line, on standard output and standard error.
Source: https://github.com/actions/runner, src/Runner.Common/ActionCommand.cs
"""

import os
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, TextIO, cast

from clusterproof.data_classes import define

_COMMAND = re.compile(r"(?:^|(?<=[\r\n]))[^\S\r\n]*::|##\[")


def is_github() -> bool:
    """Whether this is a run of GitHub Actions."""
    return os.environ.get("GITHUB_ACTIONS") == "true"


def without_commands(text: str) -> str:
    r"""The text with an escape in each command. In a string of JSON, the escape stands for the same character.

    >>> print(without_commands("::stop-commands::a ##[error]b"))
    :\u003astop-commands::a ##\u005berror]b
    """
    return _COMMAND.sub(lambda found: f"{found[0][:-1]}\\u{ord(found[0][-1]):04x}", text)


@define(eq=False)
class _Log:
    """A stream that escapes workflow commands."""

    stream: Any
    line: str = ""
    """The current line, shortened to the characters that decide whether a command may follow."""

    def write(self, text: str) -> int:
        escaped = without_commands(self.line + text)
        self.stream.write(escaped[len(self.line) :])
        line = escaped[max(escaped.rfind("\n"), escaped.rfind("\r")) + 1 :].lstrip()
        self.line = line if len(line) <= 2 else f"_{line[-2:]}"
        return len(text)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.stream, name)


@contextmanager
def guarded_log() -> Iterator[None]:
    """In a run of GitHub Actions, let only `send_command` write commands."""
    before = sys.stdout, sys.stderr
    if is_github():
        sys.stdout, sys.stderr = (each and cast(TextIO, _Log(each)) for each in before)
    try:
        yield
    finally:
        sys.stdout, sys.stderr = before


def send_command(command: str) -> None:
    """Write a command of our own, such as an annotation, to standard error."""
    log: Any = sys.stderr
    if isinstance(log, _Log):
        log.write("\n" if log.line else "")
        log = log.stream
    print(f"::{without_commands(command.removeprefix('::'))}", file=log)
