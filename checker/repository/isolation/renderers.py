"""Runs helm, kustomize and git: in a sandbox to render, and with the user's credentials to download."""

import os
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from attrs import Factory

from clusterproof.checker.repository.isolation import sandbox
from clusterproof.checker.repository.isolation.processes import Limits, ProgramError, run_program
from clusterproof.checker.repository.isolation.sandbox import Hidden
from clusterproof.data_classes import define
from clusterproof.notices import Notice, ShortForm

LIMITS = Limits(memory_bytes=2 * 2**30)
"""The limits for each call."""

_OFFLINE = {
    **dict.fromkeys(("HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"), "http://127.0.0.1:0"),
    **dict.fromkeys(("NO_PROXY", "no_proxy"), ""),
    "GIT_ALLOW_PROTOCOL": "none",
}
"""For systems without a sandbox. Go ignores the proxy for loopback addresses."""
_ONLINE = {"GIT_ALLOW_PROTOCOL": "https:http:ssh", "GIT_TERMINAL_PROMPT": "0"}


def download(words: Sequence[str], folder: Path) -> str:
    """The output of a command that may use the network. Raises ProgramError."""
    return run_program(words, folder, limits=LIMITS, environment={**os.environ, **_ONLINE, **_no_plugins(folder)})


@define(eq=False)
class Renderers:
    """Runs each program in the strictest sandbox in which it can start."""

    _hidden: dict[str, Hidden] = Factory(dict)
    """By program."""
    _tested: set[str] = Factory(set)

    def run(self, words: Sequence[str], folder: Path) -> str:
        """The output of a command. Raises ProgramError."""
        program = words[0]
        hidden = self._hidden.setdefault(program, sandbox.available())
        try:
            return _run(words, folder, hidden)
        except ProgramError:
            if hidden and program not in self._tested:
                self._tested.add(program)
                self._hidden[program] = _strictest(program, hidden)
            if self._hidden[program] == hidden:
                raise
        return _run(words, folder, self._hidden[program])

    def warnings(self) -> Iterator[Notice]:
        """A line for each program that ran without the whole sandbox. Users of other systems expect none."""
        for program, hidden in self._hidden.items() if sys.platform == "linux" else ():
            names = {Hidden.FILES: "your other files", Hidden.NETWORK: "the network"}
            if seen := " and ".join(name for part, name in names.items() if part not in hidden):
                is_wrapper = hidden != sandbox.available()
                why = "it does not start in one, like most wrappers" if is_wrapper else "this system does not allow it"
                name = Path(program).name
                short = ShortForm("trusted sources ({names} ran without a full sandbox)", (name,))
                yield Notice(f"{name} ran without a sandbox for {seen}, because {why}.", short)


def _strictest(program: str, hidden: Hidden) -> Hidden:
    """The most that can be hidden from a program. A wrapper, such as those of asdf or snap, needs the user's files.

    The test runs in an empty folder, so that no repository can influence it.
    """
    with tempfile.TemporaryDirectory(prefix="clusterproof-") as folder:
        for attempt in (hidden, hidden & Hidden.NETWORK, Hidden.NOTHING):
            with suppress(ProgramError):
                _run([program, "--help"], Path(folder), attempt)
                return attempt
    return hidden


def _run(words: Sequence[str], folder: Path, hidden: Hidden) -> str:
    inherited = {"HOME": str(folder)} if Hidden.FILES in hidden else os.environ
    environment = {**inherited, **_OFFLINE, **_no_plugins(folder)}
    return run_program(words, folder, limits=LIMITS, environment=environment, hidden=hidden)


def _no_plugins(folder: Path) -> dict[str, str]:
    return {"HELM_PLUGINS": str(folder / "no-plugins")}
