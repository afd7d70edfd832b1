"""The sources of manifests that a check file declares. A guess proposes the same records."""

from collections.abc import Mapping, Sequence
from pathlib import Path

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.manifests.resources import Resource

UNKNOWN_VALUES = "YOUR-VALUES.yaml"
"""The placeholder that `init` writes, as a comment, for unknown values. A chart that names it is not drilled."""


@frozen(kw_only=True, eq=False)
class DeclaredSource:
    """An entry under `sources`. Its paths are relative to the folder of the check file."""

    kind: str
    """`path`, `kustomization`, `chart` or `command`."""
    text: str
    """The path, the name of a remote chart, or the command."""
    place: Source
    namespace: str = ""
    is_namespace_made_up: bool = False
    is_optional: bool = False
    """Whether a run may pass if it cannot be rendered, as with a minor part of a guess."""
    release: str = ""
    repository: str = ""
    version: str = ""
    values: Sequence[str] = ()
    """The values files, in rising precedence."""
    inline_values: Resource | None = None
    """The values of a mapping under `set`."""
    assignments: Sequence[str] = ()
    """The arguments for `--set`."""


@frozen(kw_only=True, eq=False)
class Declaration:
    """What a check file says is deployed in one environment."""

    file: Path
    sources: Sequence[DeclaredSource]
    excluded: Mapping[str, int]
    """The patterns for files and objects that are not deployed, each with the line of its `exclude`."""
    environment: str = ""
    environments: Sequence[str] = ()
    """The names of all environments in the file."""
    is_argument: bool = False
    """Whether it stands for the `Chart` of a test. Then `file` is only a name in the right folder."""

    @property
    def has_values_in_memory(self) -> bool:
        """Whether files alone cannot give its manifests again."""
        return self.is_argument and any(each.inline_values and each.inline_values.value() for each in self.sources)
