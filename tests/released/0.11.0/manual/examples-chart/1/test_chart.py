"""Tests of a chart with many values."""

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from clusterproof.testing import Chart, drill


@settings(deadline=None, max_examples=20, phases=set(Phase) - {Phase.explain})
@given(replicas=st.integers(2, 4), unavailable=st.integers(0, 3))
def test_rollout(replicas: int, unavailable: int) -> None:
    """No values let a rollout stop the Service."""
    chart = Chart("web", {"replicas": replicas, "maxUnavailable": unavailable})
    drill(chart, events=["rollout"], beside=__file__)


@pytest.mark.parametrize("workers", [2, 3])
def test_upgrade(workers: int) -> None:
    """The Service answers while the workers are drained in turn."""
    drill(Chart("web"), events=["drain"], settings={"workers": workers}, beside=__file__)
