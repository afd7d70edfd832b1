"""The folders beside the checkout that some tests read, because their files are not part of the repository.

Most of these tests have a case for each file. Without the folder, those cases are never collected, and the count of
skipped tests does not show them. So the summary of a run names each missing folder.
"""

from pathlib import Path

import pytest
from attrs import evolve, frozen
from support.harness.checkout import Checkout

_SHARED = Checkout.around_the_tests().root.parent / "shared"


@frozen
class SharedFolder:
    """A folder of inputs for tests."""

    place: str
    """Its path below ../shared, or an absolute path."""
    files: str
    """A pattern that matches some of its files. The folder counts as missing if none matches."""
    subject: str
    """What its tests are about."""

    @property
    def path(self) -> Path:
        """The absolute path."""
        return _SHARED / self.place

    @property
    def shown(self) -> str:
        """The path as seen from the root of the checkout."""
        return Path("..", _SHARED.name, self.place).as_posix()

    @property
    def reason(self) -> str:
        """Why its tests are skipped."""
        return f"needs {self.shown}"

    @property
    def needed(self) -> pytest.MarkDecorator:
        """The mark that skips a test if the folder is missing."""
        return pytest.mark.skipif(self.is_missing(), reason=self.reason)

    def is_missing(self) -> bool:
        """Return whether the tests have nothing to read."""
        return not any(self.path.glob(self.files))


CASES = SharedFolder("cases", "*/expected.txt", "that the drill and the check agree on stored dumps, in each form")
CHARTS = SharedFolder("inputs/charts", "*.yaml", "that popular charts with production values keep their verdicts")
MANIFESTS = SharedFolder("inputs/manifests", "index.csv", "that manifests of real projects are loaded and checked")
PLANTED_FLAWS = SharedFolder(
    "reference/an-explorer-that-finds/inputs", "*/case.txt", "that explore finds flaws that need two events"
)
_TABLES = SharedFolder("conformance", "*.json", "that the model decides as the test tables of Kubernetes expect")


def conformance_tables(config: pytest.Config) -> SharedFolder:
    """Return the folder of the test tables of Kubernetes, which `--conformance-dir` can choose."""
    chosen = config.getoption("--conformance-dir")
    return evolve(_TABLES, place=str(config.invocation_params.dir / chosen)) if chosen else _TABLES


def missing_folders(config: pytest.Config) -> list[SharedFolder]:
    """Return the folders that are missing or empty."""
    return [each for each in (conformance_tables(config), CASES, CHARTS, MANIFESTS, PLANTED_FLAWS) if each.is_missing()]
