"""What the reader noticed about an object that it could read."""

from enum import Enum, auto

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import Source


class Flaw(Enum):
    """The kinds of remarks."""

    MISSPELT_FIELD = auto()
    """Kubernetes would know the field if it were spelt or indented correctly."""
    UNKNOWN_FIELD = auto()
    INVALID_FIELD = auto()
    REMOVED_API = auto()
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
    is_refused: bool = False
    """Whether the object is deployed, and `kubectl apply` or its controller certainly refuses it."""
    may_be_refused: bool = False
    """Whether it only says that some clusters refuse the object."""
    about: tuple[str, str, str] = ("", "", "")
    """The kind, namespace and name of the object."""

    def __str__(self) -> str:
        return f"{self.source}: {self.text}"
