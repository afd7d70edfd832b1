"""A cause is stated in a state that confirms it, and not in a similar state that does not."""

from types import SimpleNamespace

import pytest
from support.kubernetes.builder import as_yaml, workload
from support.kubernetes.clusters import (
    after,
    autoscaler,
    changed,
    config_map,
    daemon_set,
    deployment,
    running_cluster,
    service,
    without,
)

from clusterproof import Timer
from clusterproof.checker.results.outage import PodCell, PodStatus
from clusterproof.checker.search.outages import captions
from clusterproof.checker.search.outages.snapshots import Snapshot, Watched
from clusterproof.models.kubernetes.components import kube_proxy, replicaset_controller, taint_eviction
from clusterproof.models.kubernetes.explain.catalogue.target import no_targets
from clusterproof.models.kubernetes.explain.diagnosis import routes
from clusterproof.models.kubernetes.explain.diagnosis.lost_workers import daemon_rollouts_blocked
from clusterproof.models.kubernetes.explain.diagnosis.outage_changes import codes_of_outage
from clusterproof.models.kubernetes.explain.diagnosis.services import service_unanswered
from clusterproof.models.kubernetes.explain.diagnosis.settings import replicas_beside_autoscaler, short_deadline
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.runtime.instances import Instance
from clusterproof.testing import edited

POD, ENTRY, OTHER = "web-a", "kind-worker", "kind-worker2"
WATCHED = Watched(name="Service/web", pods=[POD], is_down=bool, services=["web"], entries=[ENTRY])


def on(node: str, policy: str = "Cluster") -> Cluster:
    """Return a cluster at rest with one pod. The port on the host leads to ENTRY."""
    pod = deployment(spec=f"nodeSelector: {{kubernetes.io/hostname: {node}}}")
    return running_cluster(pod, service(f"externalTrafficPolicy: {policy}"), workers=2)


def without_rules(c: Cluster) -> Cluster:
    """Return the cluster before the proxy of ENTRY has written its rules."""
    return edited(c, kube_proxy.wipe, ENTRY)


def seen(c: Cluster, status: PodStatus = PodStatus.READY, seconds: int = 0) -> Snapshot:
    """Return a snapshot with the one pod."""
    return Snapshot(
        step=None, seconds=seconds, state=c, names={POD: POD}, pods={POD: PodCell(status=status)}, is_down=True
    )


def told(c: Cluster) -> str:
    """Return the cause in the picture and the diagnosis, for a port on the host that fails."""
    found = service_unanswered(c, no_targets, "web", [ENTRY])
    return " ".join([captions.of_outage(seen(c), seen(c), WATCHED).why, *(e for each in found for e in each.happened)])


def test_routes_are_late_only_if_a_step_would_change_them() -> None:
    """The proxy's step ends the wait, and with it both phrases."""
    late = without_rules(on(OTHER))
    current = after(late, kube_proxy.program_rules, ENTRY, "web")

    for phrase in ("not up to date", "connections yet"):
        assert (phrase in told(late), phrase in told(current)) == (True, False)
    assert not routes.awaits_route(late, "web", POD, [OTHER])


def test_the_policy_local_is_named_only_if_a_pod_elsewhere_would_answer() -> None:
    """Neither late routes to a local pod, nor a stopped pod elsewhere, nor a lost node are its fault."""
    elsewhere = on(OTHER, "Local")
    others = without_rules(on(ENTRY, "Local")), without(elsewhere, "containers", POD)

    assert told(elsewhere).count("externalTrafficPolicy") == 2
    assert "not up to date" not in told(elsewhere)
    for c in (*others, changed(elsewhere, "machines", ENTRY, up=False)):
        assert "externalTrafficPolicy" not in told(c)


@pytest.mark.parametrize(("pause", "is_named"), [(0, False), (5, True), (60, False)])
def test_only_a_whole_pause_is_over(pause: int, is_named: bool) -> None:
    """A pod may also stop late because its kubelet was away, or because its grace period of 30 seconds has ended."""
    hook = f"lifecycle: {{preStop: {{exec: {{command: [sleep, '{pause}']}}}}}}" if pause else ""
    c = running_cluster(deployment(container=hook), service())

    caption = captions.of_outage(seen(c, PodStatus.TERMINATING), seen(c, PodStatus.STOPPED, 30), WATCHED)
    assert bool(caption.why) == is_named


@pytest.mark.parametrize("is_cordoned", [True, False])
def test_no_node_fits_only_if_the_filters_say_so(is_cordoned: bool) -> None:
    """Otherwise the pod waits for a scheduler that does not act."""
    c = changed(changed(on(ENTRY), "pods", POD, node=None), "nodes", ENTRY, unschedulable=is_cordoned)

    assert ("no node fits" in captions.of_dead_end([seen(c, PodStatus.PENDING)], WATCHED).why) == is_cordoned


def test_a_rollout_deletes_only_through_its_controllers() -> None:
    """An eviction for a taint may happen during a rollout, too."""
    c = on(ENTRY)
    before, deleted = seen(c), seen(changed(c, "pods", POD, deleting=True))
    actions = replicaset_controller.delete_pod, taint_eviction.delete
    steps = (Instance(number=0, action=each, component=each.component.name, name=each.name) for each in actions)

    texts = [captions.of_loss(each, captions.ROLLOUT, POD, [POD], before, deleted).text for each in steps]
    assert ["rollout" in each for each in texts] == [True, False]


def test_a_deadline_is_short_only_for_a_pod_that_is_on_its_way() -> None:
    """No deadline is long enough for a pod on a lost node."""
    starting = changed(on(ENTRY), "pods", POD, ready=False)

    assert [*short_deadline(starting, "web")]
    assert not [*short_deadline(changed(starting, "machines", ENTRY, up=False), "web")]


@pytest.mark.parametrize("is_given", [True, False])
def test_replicas_are_blamed_only_if_a_manifest_has_them(is_given: bool) -> None:
    """The diagnosis reads the field, and does not infer it from the property."""
    written = deployment() if is_given else deployment().replace("  replicas: 1\n", "")

    assert bool([*replicas_beside_autoscaler(running_cluster(written, autoscaler()), "web")]) == is_given


def test_a_missing_probe_is_blamed_only_for_a_pod_that_is_ready_too_early() -> None:
    """A probe would not help a pod that listens, and only waits for its route."""
    listening = running_cluster(deployment(), service(), workers=1)
    starting = changed(listening, "containers", POD, startup=Timer(10))
    target = SimpleNamespace(workload=listening.scope.deployments["web"][-1])

    assert [*codes_of_outage(starting, lambda _: target, [POD])] == ["no-readiness-probe"]
    assert [*codes_of_outage(without_rules(listening), lambda _: target, [POD])] == ["unknown-cause"]


@pytest.mark.parametrize(("name", "is_named"), [("web", True), ("other", False)])
def test_a_missing_key_explains_only_the_service_of_its_pod(name: str, is_named: bool) -> None:
    """The pod of another workload cannot start either, but no request goes to it."""
    variable = {"name": "PORT", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "PROT"}}}
    both = (workload(each, {"env": [variable]} if each == name else {}, replicas=1) for each in ("web", "other"))
    c = running_cluster(*map(as_yaml, both), service(), config_map(PORT="80"))

    assert ("has no key PROT" in told(c)) == is_named


@pytest.mark.parametrize(("allowed", "is_named"), [(1, True), (2, False)])
def test_a_lost_node_blocks_a_daemon_set_only_if_it_uses_up_the_allowance(allowed: int, is_named: bool) -> None:
    """With a higher maxUnavailable, the rollout could go on."""
    agent = daemon_set(spec=f"updateStrategy: {{rollingUpdate: {{maxUnavailable: {allowed}}}}}")
    c = changed(running_cluster(agent, workers=2), "machines", ENTRY, up=False)
    (other,) = (p for p, pod in c.pods.items() if pod.node == OTHER)

    assert any(daemon_rollouts_blocked(changed(c, "pods", other, owner="an-older-revision"))) == is_named
