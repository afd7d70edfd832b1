"""The model of the API server answers like a real one, to sequences of requests that Hypothesis draws."""

import itertools
from contextlib import suppress

import pytest
from hypothesis import HealthCheck, Phase, given, seed, settings
from observed.control_plane import ControlPlane
from support.operators.api_requests import (
    DATA,
    SERVER,
    Conversation,
    Model,
    Step,
    owners_in,
    owners_in_model,
    sequences,
)

from clusterproof.models.kubernetes.api.rest.errors import StatusError
from clusterproof.models.kubernetes.api.rest.selection import selection_of
from clusterproof.models.operators.api_server import NotModelledError, Request

pytestmark = pytest.mark.slow

NAMESPACES = (f"drawn-{number}" for number in itertools.count())
MORE_SEQUENCES = {"Widget": 12, "Service": 8, "Deployment": 8}
ATTEMPTS = 4


@pytest.fixture(scope="module")
def real(api_server: ControlPlane) -> ControlPlane:
    """Return the real server with the custom kinds."""
    api_server.define(SERVER)
    return api_server


def assert_same_answers(real: ControlPlane, kind: str, steps: list[Step]) -> None:
    """Send the steps to the real server and to the model, in a new namespace, and compare every answer."""
    namespace, model = next(NAMESPACES), Model()
    for send in (real.send, model):
        send(Request.of("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}}))
    theirs, ours = Conversation(real.send, kind, namespace), Conversation(model, kind, namespace)
    for step in steps:
        try:
            found = ours.take(step)
        except NotModelledError:
            return
        expected = theirs.take(step)
        assert ours.comparable(found) == theirs.comparable(expected), (step, expected, found)
        stored = real.send(Request("GET", SERVER.kind(kind).path(namespace, step.name))).body()
        assert owners_in_model(model, step.name) == owners_in({"metadata": {}} | stored), step


@pytest.mark.parametrize("kind", DATA["kinds"])
def test_answers_agree(real: ControlPlane, kind: str) -> None:
    """Codes, reasons, whole objects and the owners of their fields are those of a real server."""

    @seed(kind)
    @settings(
        max_examples=MORE_SEQUENCES.get(kind, 4),
        deadline=None,
        database=None,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
    )
    @given(sequences(kind))
    def compare(steps: list[Step]) -> None:
        # A real server may make a new version for a write that changes nothing, if a new second has begun since the
        # last one. A wrong model differs in every attempt.
        for _ in range(ATTEMPTS - 1):
            with suppress(AssertionError):
                assert_same_answers(real, kind, steps)
                return
        assert_same_answers(real, kind, steps)

    compare()


@pytest.mark.parametrize("path", ["/apis/example.com", "/apis/example.com/v1", "/apis/apps/v1", "/apis/no.such/v1"])
def test_discovery_agrees(real: ControlPlane, path: str) -> None:
    """Clients find the same versions and resources as on a real server."""
    expected, found = (send(Request("GET", path)) for send in (real.send, Model()))

    def listed(body: dict) -> object:
        resources = {each["name"]: (each["kind"], each["namespaced"]) for each in body.get("resources", ())}
        return resources, body.get("versions"), body.get("preferredVersion")

    assert (found.code, listed(found.body())) == (expected.code, listed(expected.body()))


def test_selectors_agree(real: ControlPlane) -> None:
    """Selectors select and fail as on a real server, also on fields that are missing or have another name."""
    namespace = next(NAMESPACES)
    pod = {"containers": [{"name": "a", "image": "a"}]}
    template = {"metadata": {"labels": {"app": "web"}}, "spec": pod}
    about = {"kind": "Pod", "name": "a", "namespace": namespace}
    objects = {
        "Node": ({}, ["spec.unschedulable=false", "spec.unschedulable=", "status.phase=a"]),
        "Job": ({"spec": {"template": {"spec": pod | {"restartPolicy": "Never"}}}}, ["status.successful=0"]),
        "ReplicaSet": (
            {"spec": {"selector": {"matchLabels": {"app": "web"}}, "template": template}},
            ["status.replicas=0"],
        ),
        "Event": ({"involvedObject": about, "reportingComponent": "a"}, ["source=a", "source=", "count=1"]),
        "ConfigMap": ({}, []),
    }
    real.send(Request.of("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}}))
    for name, (body, fields) in objects.items():
        kind = SERVER.kind(name)
        stored = real.send(
            Request.of("POST", kind.path(namespace), {**body, "metadata": template["metadata"] | {"name": namespace}})
        )
        for labels, field in [("", each) for each in fields] or [
            (each, "") for each in ("app=web,", "app>x", "app in (web,)")
        ]:
            query = (("fieldSelector", f"metadata.name={namespace},{field}"), ("labelSelector", labels))
            answer = real.send(Request("GET", kind.path(namespace), query))
            try:
                found = selection_of(kind, labels, field)(stored.body())
            except StatusError as error:
                found = error.code
            expected = bool(answer.body()["items"]) if answer.code == 200 else answer.code
            assert found == expected, (name, labels, field)
        real.send(Request("DELETE", kind.path(namespace, namespace)))
