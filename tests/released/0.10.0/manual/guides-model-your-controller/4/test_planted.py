import pytest
from clusterproof.testing import Cluster, NodeId, PropertyFailed, check, plant, system_from

def needs_the_api(c: Cluster, n: NodeId) -> bool:
    return c.machines[n].up and c.machines["kind-control-plane"].up

def test_outage() -> None:
    system = system_from(manifests="web.yaml", properties=["running-workloads-survive-control-plane-loss"])
    check(system)
    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(plant(system, runs_when={"kubelet": needs_the_api}))
