"""Deployable units, and what comes of them."""

from __future__ import annotations

from collections.abc import Sequence
from enum import Enum
from pathlib import Path

from attrs import Factory

from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.objects import Source
from clusterproof.models.kubernetes.objects.omissions import Omission, Reason

FILES, KUSTOMIZATION, CHART = "files", "kustomization", "chart"
MAX_NAMES = 3
UNREADABLE = (ManifestError, OSError, ValueError, RuntimeError)
"""What users' files and paths can cause. ValueError: a NUL in a name. RuntimeError: a loop of links, or too deep."""


def listed(names: Sequence[str], shown: int = MAX_NAMES) -> str:
    """The first names, and the number of the others."""
    return ", ".join(names[:shown]) + (f" and {len(names) - shown} more" if len(names) > shown else "")


@frozen
class Unit:
    """Something that is deployed as a whole.

    kind: FILES, KUSTOMIZATION, CHART, or the kind of an object of Flux or Argo CD. name: its folder as the user would
    type it, or the name of the object. path: the folder or file that it renders, None if that is elsewhere.
    """

    kind: str
    name: str
    path: Path | None = None


class Skipped(Enum):
    """Why a unit is not read."""

    FIXTURE = "a test or an example"
    ENVIRONMENT = "another environment"
    VARIANT = "another variant of the same workloads"
    UNUSED = "nothing deploys it"


@define(eq=False)
class Rendered:
    """The objects of a unit.

    omitted: the parts of it that are missing. errors: why some of its files cannot be read. values: the files of values
    that were chosen for a chart. folders: those of the kustomizations, charts and manifests that it has read.
    For a chart that nothing deploys, project: its name, if that is the repository's, too; placeholders: its
    values.yaml, if it is one of several units and nobody gives it values.
    """

    unit: Unit
    resources: list[Resource] = Factory(list)
    omitted: list[Omission] = Factory(list)
    errors: list[ManifestError] = Factory(list)
    warnings: list[str] = Factory(list)
    values: list[str] = Factory(list)
    folders: set[Path] = Factory(set)
    project: str = ""
    placeholders: str = ""

    def is_in(self, other: Rendered) -> bool:
        """Whether another unit has read the same files."""
        path = self.unit.path
        return path is not None and (path.parent if path.is_file() else path) in other.folders


class NotRenderedError(Exception):
    """A unit cannot be rendered. detail: what it needs, or what went wrong, in one line."""

    def __init__(self, reason: Reason, detail: str) -> None:
        super().__init__(detail)
        self.reason = reason
        self.detail = detail

    @property
    def advice(self) -> str:
        """What the user can do."""
        return self.omission(Unit("", ""), None).advice

    def omission(self, unit: Unit, source: Source | None) -> Omission:
        """The same for the report."""
        return Omission(kind=unit.kind, name=unit.name, reason=self.reason, detail=self.detail, source=source)
