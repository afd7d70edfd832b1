"""Runs `clusterproof drill` on a few objects, and reads its screen and its JSON."""

import json
import re
import shlex
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager, chdir
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch

from attrs import field, frozen
from support.harness.commands import Ran, run_command
from support.kubernetes.builder import Object, as_text

from clusterproof.checker.k8s.drill.report.screen import Screen
from clusterproof.checker.k8s.drill.run import DrillPlan


@frozen
class Drill(Ran):
    """What a drill has printed and written."""

    files: Mapping[str, str] = field(kw_only=True)

    @property
    def said(self) -> str:
        """Only the screen, because the standard error of a long drill has its progress."""
        return self.screen

    @property
    def titles(self) -> list[str]:
        """The first line of each error and warning."""
        return re.findall(r"(?m)^(?:error|warning)\[.*", self.out)

    @property
    def page(self) -> Any:
        """The data of the page, which `--html=p` has written."""
        return json.loads(self.files["p"].partition('id="data">')[2].partition("</script>")[0])

    @property
    def rows(self) -> dict[str, Any]:
        """The addresses and Services by their names; a Service without its kind."""
        data = self.data
        return {row["name"].removeprefix("Service/"): row for row in (*data["entry_points"], *data["services"])}

    def cell(self, name: str = "web", event: str = "") -> Any:
        """Return the cell of a row for an event, by default for the only one."""
        cells = self.rows[name]["events"]
        [cell] = [cells[event]] if event else cells.values()
        return cell

    def outage(self, name: str = "web", event: str = "") -> tuple[str, int | None]:
        """Return the outcome in a cell, and how long all requests fail."""
        cell = self.cell(name, event)
        return cell["outcome"], cell["seconds"]

    @property
    def fixes(self) -> dict[str, Any]:
        """The fixes, also those that are questions, by their kind."""
        return {each["kind"]: each for each in (*self.data["questions"], *self.data["changes"])}

    def kinds(self, key: str, workload: str = "") -> list[str]:
        """Return the kinds of the `changes` or the `questions`, or only those for one Deployment."""
        return [each["kind"] for each in self.data[key] if not workload or each["workload"] == f"Deployment/{workload}"]

    def warned(self, rule: str) -> list[Any]:
        """Return the warnings of a rule."""
        return [each for each in self.data["warnings"] if each["rule"] == rule]


def drill(
    events: str,
    *objects: Object | str,
    options: str = "",
    nodes: Sequence[Object] = (),
    file: str = "all.yaml",
    files: Mapping[str, str] = {},
) -> Drill:
    """Drill objects in an empty folder, on one core and in the worst placements. All fixes are searched, as with -v.

    events: their names, with spaces between them; empty for the default.
    files: further files, which the options name.
    """
    words = [*(f"--event={each}" for each in events.split()), *["--nodes=nodes"] * bool(nodes), *shlex.split(options)]
    with TemporaryDirectory() as folder, chdir(folder), with_all_fixes():
        Path(file).parent.mkdir(parents=True, exist_ok=True)
        for name, text in {file: as_text(*objects), "nodes": as_text(*nodes), **files}.items():
            Path(name).write_text(text)
        ran = run_command("drill", "-f", file, "--cores=1", "--placements=0", "--json=drill.json", *words)
        written = {path.as_posix(): path.read_text() for path in Path().rglob("*") if path.is_file()}
    return Drill(ran.code, ran.out, ran.err, ran.json_text, files=written)


def drill_cells(events: str, *objects: Object | str, **more: Any) -> Drill:
    """The same without the search for fixes, which takes most of the time."""
    with without_fixes():
        return drill(events, *objects, **more)


def with_all_fixes() -> AbstractContextManager[object]:
    """Return a context in which drills also search for the fixes that their screen has no room for."""
    return patch.object(Screen, "needs_fixes", lambda _: None)


def without_fixes() -> AbstractContextManager[object]:
    """Return a context in which drills search for no fixes."""
    run = DrillPlan.run
    return patch.object(DrillPlan, "run", lambda *given, **named: run(*given, **named | {"has_fixes": False}))


def workers(count: int, zones: int = 1) -> str:
    """Return the options for some equal workers of unknown size."""
    return f"--workers={count} --zones={zones}"
