"""Set-up of the tests about the source tree."""

from collections.abc import Iterator

import pytest
from support.harness.checkout import parse


@pytest.fixture(autouse=True, scope="module")
def _forget_syntax_trees() -> Iterator[None]:
    """Free the trees of all files, which would slow down the garbage collector for later tests."""
    yield
    parse.cache_clear()
