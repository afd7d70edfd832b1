"""Fixtures that spare a scenario the work that it does not look at."""

from collections.abc import Iterator

import pytest


@pytest.fixture
def first_finding_only() -> Iterator[None]:
    """End `check` and `explore` at their first counterexample, for a test that reads no further one."""
    with pytest.MonkeyPatch.context() as patch:
        for module in ("searches", "in_tests"):
            patch.setattr(f"clusterproof.checker.testing.{module}.SECONDS_AFTER_FAILURE", 0.0)
        yield
