"""The property service-available: gaps without duration are no outage, and an endless outage is found, too."""

from typing import Any

import attrs
import pytest
from support.kubernetes.clusters import (
    WEB,
    WORKER,
    deployment,
    manifests,
    pod,
    service,
    small_system,
)

from clusterproof import System
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.topology import default_topology
from clusterproof.properties.catalogue import CATALOGUE

pytestmark = pytest.mark.slow

PROBE = "readinessProbe: {tcpSocket: {port: 80}}"
PROPERTY = ("service-available",)


def result(system: System[Any]) -> PropertyResult:
    """Return the worst result for the Service."""
    found = [one for one in check_system(system).properties if one.verdict is not None]
    return next((one for one in found if one.verdict is Verdict.REFUTED), found[0])


def crash(container: str = "", replicas: int = 1, **options: Any) -> System[Any]:
    """Return a Deployment behind a Service, with a container that may crash once."""
    documents = (deployment(replicas, container=container), service())
    return small_system(*documents, faults={"crash-container": 1}, properties=PROPERTY, **options)


@pytest.mark.parametrize(
    ("replicas", "startup", "timing", "verdict"),
    [
        (1, 0, "timed", Verdict.PROVED),
        (1, 10, "timed", Verdict.REFUTED),
        (2, 10, "timed", Verdict.PROVED),
        (1, 0, "untimed", Verdict.REFUTED),
        (2, 0, "untimed", Verdict.PROVED),
    ],
)
def test_an_outage_takes_time(replicas: int, startup: int, timing: str, verdict: Verdict) -> None:
    """Only a gap that lasts some time is an outage; without a clock, any state may last."""
    assert result(crash(replicas=replicas, startup_seconds=startup, timing=timing)).verdict is verdict


def test_the_outage_ends_the_story() -> None:
    """The counterexample ends with the time that passes, and names the pod that does not listen."""
    (trace,) = result(crash(startup_seconds=10)).traces

    assert (trace.steps[-1].component, trace.steps[-1].choices) == ("clock", "+10s")
    assert trace.why is not None
    assert [witness.text for witness in trace.why.witnesses] == ["web-a"]
    assert "Pod web-a is running, but not listening yet" in trace.why.happened[0]


def test_an_outage_for_ever_needs_no_clock() -> None:
    """An endless outage is found without a clock: an evicted bare pod never returns."""
    system = small_system(pod(), service(), drains=(WORKER,), actions={"drain": 1}, properties=PROPERTY)

    assert result(system).verdict is Verdict.REFUTED


def test_a_repair_takes_time_though_no_timer_runs() -> None:
    """On a cluster with a single node, its stop is an outage, although no timer runs until somebody starts it again."""
    only = default_topology()
    only = attrs.evolve(only, nodes=(attrs.evolve(only.nodes[0], taints=()),))
    scope = Scope(faults={"stop-control-plane": FaultBudget(budget=1)}, default_faults=False)
    applied = [manifests(deployment(1, container=PROBE), service())]
    system, _ = cluster_system(applied, only, scope, properties=CATALOGUE["service-available"])

    assert result(system).verdict is Verdict.REFUTED


def test_nobody_misses_what_was_scaled_away() -> None:
    """A Service whose Deployment is scaled to 0 need not answer."""
    system = small_system(deployment(1), service(), scales=(0,), actions={"scale": 1}, properties=PROPERTY)

    assert WEB in system.initial_states[0].deployments
    assert result(system).verdict is Verdict.PROVED


@pytest.mark.parametrize(
    ("ports", "verdict"),
    [
        ("port: 80, nodePort: 30000", Verdict.PROVED),
        ("port: 80, nodePort: 30000, protocol: UDP", Verdict.REFUTED),
        ("port: 80, nodePort: 30000, targetPort: http", Verdict.REFUTED),
    ],
)
def test_the_port_of_the_host_leads_to_a_port_that_is_answered(ports: str, verdict: Verdict) -> None:
    """The mapped host port works only if its protocol and its target port fit the container."""
    document = service().replace("port: 80, nodePort: 30000", ports)
    system = small_system(deployment(1), document, properties=["entry-point-reachable"])

    assert result(system).verdict is verdict


def test_pods_of_another_application_are_no_endpoints() -> None:
    """If a selector also matches pods of another application, they refuse their part of the connections."""
    declared = "ports: [{{containerPort: {}}}]"
    web = deployment(1, container=declared.format(80))
    other = pod().replace("name: web,", f"name: db, {declared.format(5432)},", 1)
    system = small_system(web, other, service(), properties=["endpoints-eventually-right", "service-available"])

    found = {one.name: one for one in check_system(system).properties if one.verdict is not None}

    assert found["service-available"].verdict is Verdict.PROVED
    assert found["endpoints-eventually-right"].verdict is Verdict.REFUTED
    why = found["endpoints-eventually-right"].traces[0].why
    assert why is not None
    assert "Service/web sends requests to port 80 of pod bare, but nothing listens there." in why.happened
