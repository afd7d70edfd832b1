"""The engines: each must pass every test of this folder."""

from collections.abc import Callable
from functools import partial

import pytest

from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.engines.choice import ENGINES

Check = Callable[..., CheckResult]


@pytest.fixture(params=sorted(ENGINES))
def check(request: pytest.FixtureRequest) -> Check:
    """Check a system with one of the engines."""
    return partial(check_system, engine=request.param)
