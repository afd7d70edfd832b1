"""The pytest plugin: `clusterproof.yaml` and files that end in `.clusterproof.yaml` are tests.

A clusterproof.yaml with sources is drilled, with a test for each Service and event, and `conclusion[drill]` for any
other failure. With events it is also checked, with tests such as `after-rollout[Deployment/web]`. Another check file
has a test for each property and object, and one for each mistake. Only the selected tests are searched. UNDETERMINED
fails unless the file allows it, and so does a file of which nothing was checked. `--junitxml` gets the counterexamples,
the verdicts and the numbers of states.

pytest loads this module in every project where clusterproof is installed. So it imports the rest only when it finds a
check file.
"""

import logging
import re
import sys
from collections.abc import Iterator, Sequence
from importlib.machinery import ModuleSpec, PathFinder
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING, Any

import pytest

from clusterproof.checker.pytest_plugin.folders import out_folder
from clusterproof.checker.testing.current_test import CurrentTest, running

if TYPE_CHECKING:
    from clusterproof.checker.logs.collecting import EventLog

SUFFIXES = (".clusterproof.yaml", ".clusterproof.yml")


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options for the traces and for rendering."""
    group = parser.getgroup("clusterproof")
    group.addoption(
        "--clusterproof-out",
        metavar="DIR",
        default=None,
        help="write the traces of refuted properties into this folder instead of pytest's cache",
    )
    group.addoption("--clusterproof-environment", metavar="NAME", default="", help="check only this environment")
    group.addoption("--clusterproof-fetch", action="store_true", help="download remote charts and bases")
    group.addoption("--clusterproof-run-commands", action="store_true", help="run the commands in check files")


class _PlainImports:
    """Finds our modules before pytest does, which rewrites the assertions of a plugin's whole package.

    That ignores the installed bytecode, and takes seconds. So does a module with PYTEST_DONT_REWRITE.
    """

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        return PathFinder.find_spec(fullname, path, target) if fullname.startswith("clusterproof.") else None


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Import our modules as Python does, before any file of the user asks for them."""
    finder = _PlainImports()
    sys.meta_path.insert(0, finder)
    early_config.add_cleanup(lambda: sys.meta_path.remove(finder) if finder in sys.meta_path else None)


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.File | None:
    """Collect a check file."""
    if not (file_path.name.endswith(SUFFIXES) or _declares_sources(file_path)):
        return None
    from clusterproof.checker.pytest_plugin.check_files import CheckFile  # noqa: PLC0415  (only where there is such a file)

    return CheckFile.from_parent(parent, path=file_path)


def _declares_sources(file: Path) -> bool:
    """Whether a file is a clusterproof.yaml with sources. Other files of that name were never tests."""
    return f".{file.name}" in SUFFIXES and bool(re.search(rb"(?m)^(sources|environments):", file.read_bytes()))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Iterator[None]:
    """Tell the functions of `clusterproof.testing` which test calls them."""
    seed = item.config.getoption("--hypothesis-seed", None)

    def note_statistics(text: str) -> None:
        """The plugin of Hypothesis prints this attribute, also from the workers of pytest-xdist."""
        before = getattr(item, "hypothesis_statistics", f"{item.nodeid}:")
        item.hypothesis_statistics = f"{before}\n\n{text}"  # type: ignore[attr-defined]

    with running(CurrentTest(item.nodeid, lambda: out_folder(item.config), seed, note_statistics)):
        yield


@pytest.fixture
def clusterproof_log() -> Iterator[EventLog]:
    """Collects what is logged during a test, at any level; `.validate(system)` compares it with a specification."""
    from clusterproof.checker.logs.collecting import EventLog  # noqa: PLC0415  (only for tests that ask for it)

    root, log = logging.getLogger(), EventLog()
    level = root.level
    root.addHandler(log)
    root.setLevel(logging.DEBUG)
    yield log
    root.setLevel(level)
    root.removeHandler(log)


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """List the tests that passed only because their file allows UNDETERMINED."""
    lines = [
        f"{report.nodeid}: UNDETERMINED: {recorded['reason']}"
        for report in terminalreporter.getreports("passed")
        if (recorded := dict(getattr(report, "user_properties", ()))).get("verdict") == "UNDETERMINED"
    ]
    if lines:
        terminalreporter.section("clusterproof: allowed to be undetermined")
        for line in lines:
            terminalreporter.line(line)
