"""Which containers start while the registry is away or its images are broken."""

import pytest
from support.kubernetes.builder import app
from support.kubernetes.clusters import manifests, topology

from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.models.kubernetes.cluster import FaultBudget, Scope
from clusterproof.models.kubernetes.components import faults, kubectl
from clusterproof.models.kubernetes.state import ContainerState


@pytest.mark.parametrize(
    ("fault", "image", "replicas", "what", "starts"),
    [
        ("stop-registry", "web:1", 1, "crash", True),
        ("stop-registry", "web:latest", 1, "crash", False),
        ("stop-registry", "web:1", 1, "delete", False),
        ("stop-registry", "web:1", 2, "delete", True),
        ("break-images", "web:1", 1, "crash", True),
        ("break-images", "web:1", 2, "delete", False),
    ],
)
def test_a_container_needs_its_image(fault: str, image: str, replicas: int, what: str, starts: bool) -> None:
    """A node has the image of a pod that runs there, and after the repair every container starts."""
    scope = Scope(start="apply", faults={fault: FaultBudget()})
    sim = SimulatedCluster([manifests(app("web", {"image": image}, replicas=replicas))], topology(1), scope)
    (known,) = (each for each in faults.FAULTS if each.name == fault)

    def runs_after(*actions: object) -> bool:
        assert all(sim.do(action) for action in actions)
        sim.run()
        return sum(each.state is ContainerState.RUNNING for each in sim.state.containers.values()) == replicas

    assert runs_after(kubectl.apply)
    if (what, replicas) == ("delete", 1):  # so that the old pod is gone before the new one is bound
        assert runs_after(known.action, kubectl.cordon, kubectl.delete_pod) is False
        assert runs_after(kubectl.uncordon) == starts
    else:
        assert runs_after(known.action, faults.crash_container if what == "crash" else kubectl.delete_pod) == starts
    assert runs_after(known.repair)


def test_the_state_has_no_registry_unless_it_may_fail() -> None:
    """So proofs stay small, and old traces replay."""
    sim = SimulatedCluster([manifests(app("web"))], topology(1), Scope(start="apply"))

    assert (len(sim.state.registries), len(sim.state.excluded)) == (0, 0)
