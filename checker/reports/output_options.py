"""What a command line says about the report of `prove`, `explore` or `drill`."""

from collections.abc import Mapping, Sequence
from pathlib import Path

from attrs import evolve

from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class OutputOptions:
    """Where a report goes, what it shows, and what it is compared with."""

    command: str
    files: Mapping[str, str]
    """The requested files, by the name of their option."""
    folders: Mapping[str, str]
    """The same for folders."""
    baseline: Sequence[str]
    has_earlier: bool
    """Whether `--from` is given."""
    saved_dump: str | None
    is_verbose: bool
    has_statistics: bool
    is_strict: bool
    target: str = ""
    """The target as it was typed, which no result may replace."""
    skipped: Sequence[Gap] = ()
    """The specifications in the named folders, which are not searched."""
    environments: Sequence[str] = ()
    """Empty unless the command covers several."""

    @property
    def out(self) -> str:
        """The folder for traces and pictures; empty if there is none."""
        return self.folders.get("out", "")

    def inside(self, folder: str) -> OutputOptions:
        """These options with a folder of their own inside that of `--out`."""
        return evolve(self, folders={**self.folders, "out": str(Path(self.out, folder))}) if self.out else self
