"""Whether a Service answers: every running node must have rules that lead to a listening pod."""

from functools import cache

import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    WORKER,
    after,
    changed,
    daemon_set,
    deployment,
    running_cluster,
    service,
)

from clusterproof import Map, SetOf, Table
from clusterproof.models.kubernetes.components import faults
from clusterproof.models.kubernetes.components.endpoints import Availability, availability
from clusterproof.models.kubernetes.components.wanted_pods import is_wanted
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId, ServiceId

WEB = ServiceId("web")
A, B = PodId("web-a"), PodId("web-b")
HEADLESS = "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {clusterIP: None, selector: {app: web}}}"


@cache
def calm(further: str = "") -> Cluster:
    """Return two pods on one worker that answer."""
    return running_cluster(deployment(replicas=2), HEADLESS if further == HEADLESS else service(further))


@pytest.mark.slow
def test_a_service_answers_while_one_of_its_pods_does() -> None:
    """If one of two pods does not listen, some connections fail, and if both do not, all fail."""
    one = after(calm(), faults.crash_container, A)
    both = after(one, faults.crash_container, B)

    assert availability(calm(), WEB) is Availability.ANSWERED
    assert availability(one, WEB) is Availability.SOME_FAIL
    assert availability(both, WEB) is Availability.NONE_ANSWERED


def test_every_node_has_to_lead_somewhere() -> None:
    """If the rules of one node lead to no pod, clients on this node get no answer."""
    one = after(calm(), faults.crash_container, A)
    c = changed(one, "proxies", WORKER, rules=Map({WEB: SetOf((A, B), (A,))}))

    assert availability(c, WEB) is Availability.NONE_ANSWERED


def test_a_node_that_has_just_booted_does_not_count() -> None:
    """A node that has just started, or is down, does not count for the availability of a Service."""
    down = after(calm(), faults.stop_control_plane)
    booted = after(down, faults.start_control_plane)
    assert not list(booted.proxies[CONTROL_PLANE].rules[WEB])

    assert availability(down, WEB) is availability(booted, WEB) is Availability.ANSWERED


@pytest.mark.slow
def test_clients_on_a_node_need_its_own_pod() -> None:
    """With internalTrafficPolicy Local, some connections fail as soon as the pod of one node does not answer."""
    spec = "{internalTrafficPolicy: Local, selector: {app: agent}, ports: [{port: 80}]}"
    local = f"{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {spec}}}"
    c = running_cluster(daemon_set(), local, workers=2)
    crashed = after(c, faults.crash_container, next(iter(c.pods)))

    assert availability(c, WEB) is Availability.ANSWERED
    assert availability(crashed, WEB) is Availability.SOME_FAIL


@pytest.mark.slow
@pytest.mark.parametrize("crashed", [1, 2])
def test_a_headless_service_leads_where_its_endpoints_are_ready(crashed: int) -> None:
    """A headless Service answers through the addresses of ready pods in DNS, without rules on the nodes."""
    c = calm(HEADLESS)
    for p in (A, B)[:crashed]:
        c = after(c, faults.crash_container, p)

    assert availability(calm(HEADLESS), WEB) is Availability.ANSWERED
    assert availability(c, WEB) is (Availability.SOME_FAIL if crashed == 1 else Availability.NONE_ANSWERED)


def test_a_service_without_endpoints_is_not_answered() -> None:
    """A Service without endpoints does not answer."""
    c = changed(calm(HEADLESS), "services", WEB, endpoints=Table((A, B)))

    assert availability(c, WEB) is Availability.NONE_ANSWERED


CUSTOM = "{apiVersion: example.com/v1, kind: Database, metadata: {name: db}}"


@pytest.mark.parametrize(
    ("selector", "further", "wanted"),
    [
        ("selector: {app: web}", [], True),
        ("selector: {app: nobody}", [], True),
        ("selector: {app: nobody}", [CUSTOM], False),
        ("selector: {app: web, role: primary}", [], False),
        ("", [], False),
    ],
)
def test_a_service_is_missed_where_pods_should_answer(selector: str, further: list[str], wanted: bool) -> None:
    """A selector that matches no pod is a mistake, unless a custom resource may create the pods, or label them."""
    spec = f"{{{selector}{', ' if selector else ''}ports: [{{port: 80}}]}}"
    document = f"{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {spec}}}"

    assert is_wanted(running_cluster(deployment(replicas=1), document, *further), WEB) is wanted
