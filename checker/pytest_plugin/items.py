"""The base of all items, and an item for each part of the manifests that the others say nothing about."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

import pytest

from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.gaps import Gap


class FileItem(pytest.Item):
    """A test of a check file."""

    def stay_in(self, group: str) -> None:
        """With xdist's `--dist loadgroup`, run in one process with the other items that need the same result."""
        if self.config.pluginmanager.hasplugin("xdist"):
            self.add_marker(pytest.mark.xdist_group(group))

    def reportinfo(self) -> tuple[Path, None, str]:
        """The location for reports: the file, and the name of the item."""
        return self.path, None, self.name


def gap_items(parent: pytest.File, gaps: Iterable[Gap]) -> Iterator[GapItem]:
    """An item for each gap."""
    for gap in gaps:
        yield GapItem.from_parent(parent, name=printable(f"{gap.name}[{gap.about}]"), gap=gap)


class GapItem(FileItem):
    """Fails for a refused object or a missing answer, and is skipped for anything else that was left out."""

    def __init__(self, *, gap: Gap, **options: Any) -> None:
        super().__init__(**options)
        self.gap = gap

    def runtest(self) -> None:
        """Fail or skip, with the reason."""
        if self.gap.fails:
            pytest.fail(printable(self.gap.text), pytrace=False)
        pytest.skip(printable(self.gap.text))


class ConclusionItem(FileItem):
    """Fails if the command would, and no other test of the file stands for the reason."""

    def __init__(self, *, failures: Callable[[], Iterable[str]], group: str, **options: Any) -> None:
        super().__init__(**options)
        self.failures = failures
        self.stay_in(group)

    def runtest(self) -> None:
        """Fail with the lines of these failures."""
        if lines := [*self.failures()]:
            pytest.fail("\n".join(lines), pytrace=False)
