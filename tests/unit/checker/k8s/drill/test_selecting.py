"""Which Services select the pods of a StatefulSet, and which of these are not for clients."""

import pytest
import yaml
from support.kubernetes.builder import Object, read, service, workload

from clusterproof.checker.k8s.cluster.selecting import services_of_members, services_of_peers
from clusterproof.checker.k8s.mistakes.rules.services import wrong_selectors
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.setup.selected_pods import pods_selected

KAFKA = {"app": "kafka"}


def of_pod(number: int) -> Object:
    """Return a Service that leads to one pod."""
    return service(f"outside-{number}", {"statefulset.kubernetes.io/pod-name": f"kafka-{number}"})


def manifests(*services: Object) -> Manifests:
    """Return the manifests of a StatefulSet with some Services."""
    return read(workload("kafka", kind="StatefulSet", replicas=2, serviceName="peers"), *services)


def test_service_of_one_pod() -> None:
    """A Service can select one pod by the name that the StatefulSet gives it."""
    found = manifests(of_pod(1))

    assert pods_selected(found.services[0], found.stateful_sets[0]) == [False, True]


def test_a_service_for_each_pod() -> None:
    """If each pod has its own Service, clients can use another one; a single such Service is necessary."""
    assert services_of_members(manifests(of_pod(0), of_pod(1))) == ["Service/outside-0", "Service/outside-1"]
    assert services_of_members(manifests(of_pod(0))) == []


def test_service_by_which_pods_find_each_other() -> None:
    """A headless Service with unready pods is only for the pods themselves, if there is another Service."""
    peers = service("peers", KAFKA, clusterIP="None", publishNotReadyAddresses=True)

    assert services_of_peers(manifests(peers, service("kafka", KAFKA))) == ["Service/peers"]
    assert services_of_peers(manifests(peers)) == []


@pytest.mark.parametrize(
    ("selector", "wrong"),
    [("app: kafka, tier: back", False), ("app: kafka-2, tier: back", True), ("app: kafka-2, role: primary", False)],
    ids=["another label", "another value", "a label of the leader"],
)
def test_service_that_misses_the_workload_of_its_name(selector: str, wrong: bool) -> None:
    """A Service whose workload has another value of a label is wrong, even if another Service selects the pods."""
    services = service("kafka", yaml.safe_load(f"{{{selector}}}")), service("all", KAFKA)
    found = wrong_selectors(manifests(*services), "1.37")

    assert [one.metadata.name for one, _ in found] == ["kafka"] * wrong
