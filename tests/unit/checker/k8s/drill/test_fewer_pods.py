"""Large workloads are drilled with fewer pods, if no rule depends on exact numbers of pods or nodes."""

from typing import Any

import pytest
from support.kubernetes.builder import ZONE, apart, budget, read, spread, workload

from clusterproof.checker.k8s.cluster.facts.applications import applications
from clusterproof.checker.k8s.drill.plan.shrinking import with_fewer_pods

TWIN = workload("twin", selector={"app": "web"}, replicas=20)


@pytest.mark.parametrize(
    ("fields", "others", "pods"),
    [
        pytest.param({}, [], 8, id="nothing counts pods"),
        pytest.param({"pod": spread(key=ZONE)}, [], 8, id="spread over zones"),
        pytest.param({}, [budget(minAvailable="50%")], 8, id="a budget in percent"),
        pytest.param({}, [budget(minAvailable="90%")], 10, id="a budget that would let no pod of fewer go"),
        pytest.param({"pod": apart()}, [], 20, id="pods keep apart"),
        pytest.param({}, [budget(minAvailable=15)], 20, id="a budget counts pods"),
        pytest.param({}, [budget(maxUnavailable="5%")], 8, id="one may go"),
        pytest.param({}, [budget(maxUnavailable="90%")], 10, id="one stays"),
        pytest.param({}, [budget(minAvailable="50%"), TWIN], 20, id="a shared budget"),
        pytest.param({"pod": spread(key=ZONE, maxSkew=9)}, [], 20, id="the skew counts pods"),
        pytest.param({"strategy": {"rollingUpdate": {"maxUnavailable": 3}}}, [], 20, id="the strategy counts pods"),
    ],
)
def test_how_many_of_twenty_pods_are_drilled(fields: Any, others: list[Any], pods: int) -> None:
    """A Deployment is made smaller only as far as its rules mean the same."""
    (application,) = applications(read(workload(replicas=20, **fields), *others))

    assert with_fewer_pods(application).manifests.deployments[0].replicas == pods
