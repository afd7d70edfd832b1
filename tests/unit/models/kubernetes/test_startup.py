"""Containers listen some time after their start, whatever their probes say."""

import pytest
from support.kubernetes.clusters import (
    WORKER,
    after,
    changed,
    deployment,
    is_enabled,
    running_cluster,
    service,
    without,
)

from clusterproof import Timer
from clusterproof.models.kubernetes.api import Probe
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.components import application, kubelet
from clusterproof.models.kubernetes.components.endpoints import listens, live_endpoints
from clusterproof.models.kubernetes.decisions.probes import first_success_seconds
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId, ServiceId, StartingPodId

WEB_A = StartingPodId(PodId("web-a"))
PROBE = "readinessProbe: {tcpSocket: {port: 80}}"


def started(container: str = "", further: str = "") -> Cluster:
    """Return the cluster directly after the containers of its only pod were restarted."""
    c = running_cluster(deployment(replicas=1, container=container), service(further), startup_seconds=10)
    return after(without(c, "containers", WEB_A), kubelet.start_container, WORKER, WEB_A)


@pytest.mark.slow
def test_a_pod_without_a_probe_is_ready_before_it_listens() -> None:
    """A pod without a readiness probe is ready before it listens, so its Service does not answer during the startup."""
    c = started()
    assert (c.containers[WEB_A].ready, c.containers[WEB_A].startup) == (True, Timer(10))
    assert list(c.proxies[WORKER].rules[ServiceId("web")]) == [WEB_A]
    assert live_endpoints(c, WORKER, ServiceId("web")) == []
    assert not is_enabled(c, application.listen, WEB_A)

    c = after(changed(c, "containers", WEB_A, startup=Timer(0)), application.listen, WEB_A)

    assert live_endpoints(c, WORKER, ServiceId("web")) == [WEB_A]


@pytest.mark.slow
def test_a_readiness_probe_waits_for_the_application() -> None:
    """A pod with a readiness probe is ready only when it listens, so the startup needs no timer."""
    c = started(PROBE)

    assert (c.containers[WEB_A].startup, c.containers[WEB_A].probe) == (Timer(), Timer(10))
    assert not listens(c, WEB_A)
    assert listens(changed(c, "containers", WEB_A, ready=True), WEB_A)


@pytest.mark.slow
def test_addresses_that_are_published_early_answer_early() -> None:
    """With publishNotReadyAddresses, a pod gets and answers connections before its readiness probe succeeds."""
    c = started(PROBE.replace("80}", "80}, initialDelaySeconds: 60"), "publishNotReadyAddresses: true")
    assert not listens(c, WEB_A)

    c = after(changed(c, "containers", WEB_A, startup=Timer(0)), application.listen, WEB_A)

    assert (c.containers[WEB_A].ready, listens(c, WEB_A)) == (False, True)


@pytest.mark.parametrize(
    ("delay", "period", "startup", "seconds"),
    [(0, 10, 0, 0), (0, 10, 10, 10), (5, 5, 10, 10), (7, 10, 10, 17), (30, 10, 10, 30), (0, 3, 10, 12)],
)
def test_a_probe_succeeds_at_its_first_question_after_the_startup(
    delay: int, period: int, startup: int, seconds: int
) -> None:
    """A readiness probe succeeds with its first check after the startup: after its delay, then once per period."""
    probe = Probe(initial_delay_seconds=delay, period_seconds=period)

    assert first_success_seconds([probe], startup) == seconds


def test_containers_take_ten_seconds_unless_told() -> None:
    """The default startup time is ten seconds; with 0, a pod without a probe would never cause an outage."""
    assert Scope().startup_seconds == 10
