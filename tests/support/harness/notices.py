"""Reads what systems and manifests tell the user."""

from collections.abc import Iterable

from clusterproof.notices import Notice


def texts(lines: Iterable[str | Notice]) -> tuple[str, ...]:
    """Return the text of each."""
    return tuple(map(str, lines))
