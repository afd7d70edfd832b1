"""What is wrong with one field."""

from typing import NamedTuple

from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.manifests.fields import path_below

Steps = tuple[str | int, ...]
"""The keys and indexes that lead to a field."""


class Problem(NamedTuple):
    """A field, and the rest of a sentence about it."""

    steps: Steps
    says: str
    flaw: Flaw = Flaw.INVALID_FIELD
    is_certain: bool = True


def path_of(steps: Steps) -> str:
    """A path such as spec.ports[0].name."""
    path = ""
    for step in steps:
        path = f"{path}[{step}]" if isinstance(step, int) else path_below(path, step)
    return path
