"""Where tests save their traces."""

from pathlib import Path

import pytest


def out_folder(config: pytest.Config) -> Path | None:
    """The folder of --clusterproof-out, or one in pytest's cache; None without a cache that can be written."""
    given: str | None = config.getoption("--clusterproof-out")
    if given is not None:
        return config.invocation_params.dir / given
    cache = getattr(config, "cache", None)  # missing with -p no:cacheprovider
    try:
        return None if cache is None else Path(cache.mkdir("clusterproof"))
    except OSError:
        return None
