"""Counterexamples without faults that are no cause."""

import pytest
from support.kubernetes.clusters import deployment, service, small_system

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("fewer", [False, True])
def test_a_crash_needs_no_stopped_control_plane(fewer: bool) -> None:
    """A stopped control plane makes the story of a crash shorter, and is left out on request."""
    probed = deployment(1, container="ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}}")
    faults = {"crash-container": 1, "stop-control-plane": 1}
    system = small_system(probed, service(), faults=faults, properties=["service-available"], startup_seconds=10)
    result = check_system(system, fewer_faults=fewer)

    [trace] = [trace for one in result.properties if one.verdict is Verdict.REFUTED for trace in one.traces]
    struck = {step.action for step in trace.steps if step.fault}
    assert ("stop-control-plane" in struck) is not fewer
    assert trace.shortest is not fewer
