"""Routes are called frozen only if the control plane has stopped before a write that would mend them."""

import pytest
from support.kubernetes.clusters import after, changed, deployment, service, small_system, without

from clusterproof.models.kubernetes.components import endpointslice_controller, faults, kube_proxy
from clusterproof.models.kubernetes.explain.catalogue.target import no_targets
from clusterproof.models.kubernetes.explain.diagnosis.outage_changes import is_hit_by_fault
from clusterproof.models.kubernetes.explain.diagnosis.routes import Routes, frozen_routes
from clusterproof.models.kubernetes.explain.diagnosis.services import service_unanswered
from clusterproof.models.kubernetes.explain.picture import picture
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.testing import edited

OLD, NEW, LATE = "web-a", "web-b", "kind-worker2"


def with_rules(c: Cluster, *, but: str = "") -> Cluster:
    """Return the cluster after the proxies have written their rules."""
    for n in c.scope.nodes:
        c = c if n == but else after(c, kube_proxy.program_rules, n, "web")
    return c


def synced(c: Cluster) -> Cluster:
    """Return the cluster after its endpoints are written."""
    return after(c, endpointslice_controller.sync, "web")


def stopped(c: Cluster) -> Cluster:
    """Return the cluster without its control plane."""
    return after(c, faults.stop_control_plane)


@pytest.fixture(scope="module")
def replaced() -> Cluster:
    """Return a cluster whose new pod is ready and whose old pod has stopped, before any route knows of that."""
    c = small_system(deployment(replicas=2), service(), workers=2, properties=()).initial_states[0]
    c = with_rules(synced(changed(c, "pods", NEW, ready=False)))
    return without(changed(changed(c, "pods", NEW, ready=True), "pods", OLD, deleting=True), "containers", OLD)


def test_the_first_missing_write_is_named(replaced: Cluster) -> None:
    """That is the endpoints, then the rules of the late node, and at last nothing."""
    states = replaced, with_rules(synced(replaced), but=LATE), with_rules(synced(replaced))
    found = [frozen_routes(stopped(c), "web") for c in states]

    assert found == [Routes("web"), Routes("web", LATE), None]
    for c, stale in zip(states[:2], found, strict=False):
        assert (stale.pods(c), stale.missing(c)) == ([OLD], [NEW])
        (diagnosis,) = service_unanswered(stopped(c), no_targets, "web", [])
        (shown,) = picture(Instant(cluster=stopped(c)))["Services"]
        assert [LATE in text for text in (diagnosis.happened[0], shown.really)] == [stale.node is not None] * 2
        assert shown.really.index(OLD) < shown.really.index(NEW)


def test_routes_do_not_freeze_while_the_control_plane_runs(replaced: Cluster) -> None:
    """They are only late."""
    assert frozen_routes(replaced, "web") is None


def test_a_write_that_would_not_help_is_no_cause(replaced: Cluster) -> None:
    """The new pod was not ready when the outage began, or it does not answer either."""
    for c in changed(replaced, "pods", NEW, ready=False), without(replaced, "containers", NEW):
        assert frozen_routes(stopped(c), "web") is None


def test_rules_that_lag_for_another_reason_are_not_blamed_on_the_outage(replaced: Cluster) -> None:
    """The proxy is stopped, or a reboot has emptied the rules behind the host's port."""
    late = stopped(with_rules(synced(replaced), but=LATE))

    assert frozen_routes(changed(late, "machines", LATE, proxy=False), "web") is None
    assert frozen_routes(edited(late, kube_proxy.wipe, LATE), "web", [LATE]) is None


def test_a_deleted_pod_that_outlasts_its_container_is_not_on_a_lost_node(replaced: Cluster) -> None:
    """Its kubelet cannot finish the deletion, so spreading the pods would not help."""
    assert not is_hit_by_fault(stopped(replaced), OLD)
    nodes = picture(Instant(cluster=stopped(replaced)))["Nodes"]
    assert [pod.really for node in nodes for pod in node.inside if pod.name == OLD] == ["stopped"]
