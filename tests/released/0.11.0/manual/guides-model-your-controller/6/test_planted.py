import pytest
from clusterproof.testing import PropertyFailed, api_answers, check, plant, system_from

def test_outage() -> None:
    system = system_from(manifests="web.yaml", properties=["running-workloads-survive-control-plane-loss"])
    check(system)
    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(plant(system, runs_when={"kubelet": api_answers}))
