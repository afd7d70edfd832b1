"""The violations of the Pod Security Standards in the spec of a pod."""

from typing import Literal

from clusterproof.data_classes import frozen

Level = Literal["privileged", "baseline", "restricted"]
LEVELS: tuple[Level, ...] = ("privileged", "baseline", "restricted")

ALWAYS = 1000
"""A minor version that no policy reaches."""


@frozen
class Violation:
    """A violation of a Pod Security Standard."""

    level: Level
    says: str
    """The message of the API server."""
    since: int = 0
    """The first minor version of the policy that forbids it."""
    until: int = ALWAYS
    """The first minor version of the policy that allows it again."""
