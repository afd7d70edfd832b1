"""The versions of kopf that the model can run. It uses private names of kopf, so it refuses other versions."""

import importlib.metadata
import re

from clusterproof.errors import SpecError

OLDEST, NEWEST = (1, 37), (1, 45)
"""Older versions cannot be imported by the Pythons that clusterproof runs on."""


def kopf_version() -> tuple[int, ...]:
    """The major and the minor version of the installed kopf. Raises SpecError if it is not supported."""
    installed = importlib.metadata.version("kopf")
    version = tuple(map(int, re.findall(r"\d+", installed)[:2]))
    if not OLDEST <= version <= NEWEST:
        oldest, newest = (".".join(map(str, each)) for each in (OLDEST, NEWEST))
        nearest = oldest if version < OLDEST else newest
        raise SpecError(
            f"kopf {installed} is not supported, only {oldest} to {newest}: pip install 'kopf=={nearest}.*'"
        )
    return version
