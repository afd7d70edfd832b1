"""Every row of the upstream tests, compared with the decision functions of the model."""

from collections.abc import Callable
from typing import Any


def test_case(case: dict[str, Any], adapter: Callable[[Any, Any], object]) -> None:
    """The decision gives the result that the test table of Kubernetes expects."""
    answer = adapter(case["given"], case["expect"])

    assert case["expect"] == answer, f"{case['source'].get('file')} {case['source'].get('test')}: {case.get('notes')}"
