"""Runs a command of clusterproof in the process of the test, and reads what it has printed and written."""

import io
import json
import logging
import shlex
from collections.abc import Iterable, Sequence
from contextlib import redirect_stderr, redirect_stdout
from functools import cached_property
from pathlib import Path
from typing import Any

from attrs import field, frozen
from support.kubernetes.builder import Object, as_text

from clusterproof.checker.cli import main

_LOG = logging.getLogger("commands")  # pytest shows it below a failure
_LOG.setLevel(logging.INFO)


@frozen
class Ran:
    """The exit code of a command, and its outputs."""

    code: int
    out: str
    err: str
    json_text: str | None = field(default=None, eq=False, repr=False)
    """What it has written for `--json`; None if nothing."""

    @property
    def screen(self) -> str:
        """The standard output as one line, so that no test depends on where lines are broken."""
        return " ".join(self.out.split())

    @property
    def said(self) -> str:
        """The standard output and the standard error as one line."""
        return " ".join([*self.out.split(), *self.err.split()])

    @cached_property
    def data(self) -> Any:
        """The JSON."""
        assert self.json_text is not None, f"the command wrote no JSON, and exited with {self.code}: {self.err}"
        return json.loads(self.json_text)

    @property
    def cells(self) -> dict[tuple[str, str], Any]:
        """The cells of `check` or `explore`, by the full name of the workload and the event."""
        return {(each["workload"], each["event"]): each for each in self.data["cells"]}

    @property
    def shown(self) -> dict[tuple[str, str], str]:
        """What each of these cells reads."""
        return {key: each["shown"] for key, each in self.cells.items()}

    @property
    def diagnostics(self) -> list[tuple[str, str]]:
        """The level and the code of each diagnostic of `check` or `explore` on a cluster."""
        return [(each["level"], each["code"]) for each in self.data["diagnostics"]]

    def details(self, label: str) -> list[str]:
        """Return the texts that have a label, such as `fix`, in all these diagnostics."""
        return [row["text"] for each in self.data["diagnostics"] for row in each["details"] if row["label"] == label]

    def cell(self, name: str = "web", event: str = "") -> Any:
        """Return the cell of the workload with a bare name, by default under the first event."""
        own = (each for each in self.data["cells"] if each["workload"].endswith(f"/{name}"))
        return next(each for each in own if event in ("", each["event"]))


def run_command(*words: str) -> Ran:
    """Run the command with exactly these arguments."""
    target = _json_target(words)
    earlier = _version_of(target)
    streams = [io.TextIOWrapper(io.BytesIO(), encoding="utf-8", newline="", write_through=True) for _ in range(2)]
    with redirect_stdout(streams[0]), redirect_stderr(streams[1]):
        code = main(words)
    out, err = (each.buffer.getvalue().decode() for each in streams)
    _LOG.info("clusterproof %a exited with %d\n%s%s", shlex.join(words), code, out, err)
    if target == "-":
        return Ran(code, out, err, out)
    if _version_of(target) in (None, earlier):  # the file of an earlier command is not the answer of this one
        return Ran(code, out, err)
    return Ran(code, out, err, Path(target).read_text(encoding="utf-8"))


def run_on(words: str | Sequence[str], *objects: Object | str, nodes: Iterable[Object] = ()) -> Ran:
    """Run a command on some objects, on one core, with JSON, and without trials of fixes, unless the words differ.

    It writes app.yaml, nodes.yaml and out.json into the current folder, so use the fixture `in_empty_folder`.
    """
    assert not Path(__file__).resolve().is_relative_to(Path.cwd()), "use the fixture in_empty_folder"
    command, *options = words.split() if isinstance(words, str) else words
    usual = ["--cores=1", "--json=out.json"]
    if command != "drill":
        usual.append("--try-fixes=off")
    for option, name, content in (("-f", "app.yaml", objects), ("--nodes", "nodes.yaml", tuple(nodes))):
        if content:
            Path(name).write_text(as_text(*content), encoding="utf-8")
            usual += [option, name]
    return run_command(command, *usual, *options)


def _json_target(words: Sequence[str]) -> str:
    """Return the value of the last `--json`; empty if there is none."""
    target = ""
    for before, word in zip(["", *words], words, strict=False):
        if before == "--json" or word.startswith("--json="):
            target = word.removeprefix("--json=")
    return target


def _version_of(name: str) -> tuple[int, int] | None:
    if not Path(name).is_file():
        return None
    status = Path(name).stat()
    return status.st_ino, status.st_mtime_ns
