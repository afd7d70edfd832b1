"""Which Services select the pods of a StatefulSet, and which of these are not for clients."""

from __future__ import annotations

import pytest

from clusterproof.checker.drill.outcomes.wrong_selectors import wrong_selectors
from clusterproof.checker.drill.plan.selecting import pods_selected, services_of_members, services_of_peers
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.manifests.load import load_document_texts

BROKER = """\
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: peers
  replicas: 2
  selector: {matchLabels: {app: kafka}}
  template: {metadata: {labels: {app: kafka}}, spec: {containers: [{name: kafka, image: kafka}]}}
"""


def service(name: str, selector: str, more: str = "") -> str:
    """Return the manifest of a Service."""
    spec = f"{{selector: {{{selector}}}, ports: [{{port: 9092}}]{more}}}"
    return f"---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {spec}\n"


def of_pod(number: int) -> str:
    """Return the manifest of a Service that leads to one pod."""
    return service(f"outside-{number}", f"statefulset.kubernetes.io/pod-name: kafka-{number}")


def manifests(*services: str) -> Manifests:
    """Return the manifests of a StatefulSet with some Services."""
    return load_document_texts([("kafka.yaml", BROKER + "".join(services))])


def test_service_of_one_pod() -> None:
    """A Service can select one pod by the name that the StatefulSet gives it."""
    read = manifests(of_pod(1))

    assert pods_selected(read.services[0], read.stateful_sets[0]) == [False, True]


def test_a_service_for_each_pod() -> None:
    """If each pod has its own Service, clients can use another one; a single such Service is necessary."""
    assert services_of_members(manifests(of_pod(0), of_pod(1))) == ["Service/outside-0", "Service/outside-1"]
    assert services_of_members(manifests(of_pod(0))) == []


def test_service_by_which_pods_find_each_other() -> None:
    """A headless Service with unready pods is only for the pods themselves, if there is another Service."""
    peers = service("peers", "app: kafka", ", clusterIP: None, publishNotReadyAddresses: true")

    assert services_of_peers(manifests(peers, service("kafka", "app: kafka"))) == ["Service/peers"]
    assert services_of_peers(manifests(peers)) == []


@pytest.mark.parametrize(
    ("selector", "wrong"),
    [("app: kafka, tier: back", False), ("app: kafka-2, tier: back", True), ("app: kafka-2, role: primary", False)],
    ids=["another label", "another value", "a label of the leader"],
)
def test_service_that_misses_the_workload_of_its_name(selector: str, wrong: bool) -> None:
    """A Service whose workload has another value of a label is wrong, even if another Service selects the pods."""
    found = wrong_selectors(manifests(service("kafka", selector), service("all", "app: kafka")))

    assert [one.metadata.name for one, _ in found] == ["kafka"] * wrong
