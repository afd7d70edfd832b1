"""What the reader noticed about an object that Kubernetes accepts."""

from __future__ import annotations

from enum import Enum, auto

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import Source


class Flaw(Enum):
    """The kinds of remarks."""

    MISSPELT_FIELD = auto()
    """Kubernetes drops the field, and the model would read it if it were spelt or indented correctly."""
    UNKNOWN_FIELD = auto()
    REPEATED_FIELD = auto()
    REPEATED_OBJECT = auto()
    DOUBTFUL_VALUE = auto()
    MISSING_SERVICE = auto()
    MISSING_PORT = auto()


@frozen(kw_only=True)
class Remark:
    """A probable mistake in one object. `str` gives it as one of `Manifests.warnings`."""

    flaw: Flaw
    part: str
    """The path of the field, or the Service that a route leads to."""
    source: Source
    port: int | str | None = None
    """For MISSING_PORT, the one that the route names."""
    text: str
    about: tuple[str, str, str] = ("", "", "")
    """The kind, namespace and name of the object."""

    def __str__(self) -> str:
        return f"{self.source}: {self.text}"
