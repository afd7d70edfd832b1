"""ResourceQuotas: what admission refuses and charges, and what the quota controller subtracts.

Source: plugin/pkg/admission/resourcequota, pkg/controller/resourcequota
"""

from functools import cache
from typing import Any

import pytest
from support.kubernetes.clusters import (
    AGENT,
    CPU,
    DB,
    WEB,
    WORKER,
    after,
    changed,
    daemon_set,
    deployment,
    is_enabled,
    job,
    limit_range,
    pod,
    quota,
    replica_set,
    running_cluster,
    service,
    small_system,
    stateful_set,
    without,
)

from clusterproof import Map, Timer
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.components import (
    kubectl,
    quota_controller,
    quotas,
    replicaset_controller,
    statefulset_controller,
)
from clusterproof.models.kubernetes.explain.diagnosis.admission import refused_pods
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.admission_state import Resource
from clusterproof.models.kubernetes.state.names import Ordinal, PodId, QuotaId, ReplicaSetId, ServiceId

ALL, WEB_1, A = QuotaId("all"), ReplicaSetId("web-1"), PodId("web-a")
PODS = Resource("pods")


@cache
def full() -> Cluster:
    """Return a Deployment of two pods that uses up a quota of two pods."""
    return running_cluster(deployment(2), quota("pods: 2, count/replicasets.apps: 1"))


@pytest.mark.slow
def test_what_is_let_in_is_charged() -> None:
    """Each admitted object is charged to the quota, here two pods and their ReplicaSet."""
    assert dict(full().quotas[ALL].used) == {"pods": 2, "count/replicasets.apps": 1}
    assert quotas.current_usage(full(), ALL) == {"pods": 2, "count/replicasets.apps": 1}


@pytest.mark.slow
def test_a_pod_beyond_the_quota_is_refused_until_another_one_has_gone() -> None:
    """A pod beyond the quota is refused until another one is deleted and the quota controller has counted again."""
    leaving = changed(full(), "pods", A, deleting=True)
    assert not is_enabled(leaving, replicaset_controller.create_pod, WEB_1)
    assert not is_enabled(leaving, quota_controller.sync, ALL)

    gone = without(leaving, "pods", A)
    assert not is_enabled(gone, replicaset_controller.create_pod, WEB_1)
    c = after(gone, quota_controller.sync, ALL)
    assert after(c, replicaset_controller.create_pod, WEB_1).quotas[ALL].used[PODS] == 2


def test_a_deleted_pod_of_a_lost_node_counts_for_a_while() -> None:
    """A terminating pod on a lost node counts for 12 minutes, so its replacement is refused until then."""
    leaving = changed(changed(full(), "pods", A, deleting=True, node=WORKER), "machines", WORKER, up=False)

    c = after(leaving, quota_controller.count_lost_pods, ALL)
    assert c.quotas[ALL].lost == Timer(720)
    assert not is_enabled(c, quota_controller.sync, ALL)

    later = changed(c, "quotas", ALL, lost=Timer(0))
    assert after(later, quota_controller.sync, ALL).quotas[ALL].used[PODS] == 1


def test_a_quota_forgets_that_pods_were_lost() -> None:
    """Once the node is back, its terminating pods count as usual."""
    c = after(changed(full(), "quotas", ALL, lost=Timer(0)), quota_controller.count_lost_pods, ALL)

    assert not c.quotas[ALL].lost.armed


def test_without_a_status_nothing_is_let_in() -> None:
    """A quota without a status refuses every object that it limits."""
    c = changed(without(full(), "pods", A), "quotas", ALL, observed=False, used=Map({PODS: 0}))

    assert refused_pods(c) == ["ReplicaSet/web-1 cannot create a pod: status unknown for quota: all, resources: pods"]


@pytest.mark.slow
def test_why_names_the_quota() -> None:
    """The explanation has the API server's message about the quota, for each kind of owner."""
    hard = quota("requests.cpu: 200m")
    refusal = "exceeded quota: all, requested: requests.cpu=200m, used: requests.cpu=200m, limited: requests.cpu=200m"
    two = running_cluster(hard, deployment(2, container=CPU))
    assert refused_pods(two) == [f"ReplicaSet/web-1 cannot create a pod: {refusal}"]

    silent = "failed quota: all: must specify requests.cpu"
    for name, document in (
        ("ReplicaSet/solo", replica_set()),
        ("StatefulSet/db", stateful_set(1)),
        ("DaemonSet/agent", daemon_set()),
    ):
        assert refused_pods(running_cluster(hard, document)) == [f"{name} cannot create a pod: {silent}"]


@pytest.mark.slow
def test_a_stateful_set_waits_too() -> None:
    """The second pod of a StatefulSet waits if the quota has no room for it."""
    c = running_cluster(quota("pods: 1"), stateful_set(2))

    assert (len(c.pods), c.stateful_sets[DB].replicas) == (1, 2)
    assert not is_enabled(c, statefulset_controller.create_pod, DB, Ordinal(1))


@pytest.mark.parametrize(
    ("kind", "document"),
    [("deployments", deployment()), ("statefulsets", stateful_set()), ("daemonsets", daemon_set())],
)
def test_workloads_count_as_objects(kind: str, document: str) -> None:
    """If the quota for workloads is used up, `kubectl apply` is refused, and continues with the next document."""
    c = running_cluster(quota(f"count/{kind}.apps: 0"), document, service())

    assert (c.kubectl.applied, c.kubectl.to_apply) == (3, 3)
    assert not {WEB, AGENT, DB} & {*c.deployments, *c.daemon_sets, *c.stateful_sets}
    assert c.services[ServiceId("web")].exists


@pytest.mark.slow
def test_a_refused_document_is_sent_once() -> None:
    """A document that the quota refuses is not sent again, even if there is room later."""
    other = deployment().replace("name: web", "name: other")
    options = {"second": (other, deployment(2)), "actions": {"apply": 1}}
    c = after(running_cluster(quota("count/deployments.apps: 1"), deployment(1), **options), kubectl.apply)
    assert not is_enabled(c, kubectl.apply_document)
    c = after(after(c, kubectl.skip_document), kubectl.apply_document)

    assert list(c.deployments) == [WEB]
    assert c.deployments[WEB].replicas == 2


@pytest.mark.slow
def test_a_quota_without_room_for_a_surge_stops_a_rollout() -> None:
    """A rollout with a surge stops if the quota has no room for the new pod."""
    options: dict[str, Any] = {"rollouts": 1, "actions": {"rollout": 1}, "properties": ["replicas-converge"]}
    (found,) = check_system(small_system(quota("pods: 1"), deployment(), **options)).properties
    assert found.verdict is Verdict.REFUTED
    assert any("exceeded quota: all" in line for line in found.traces[0].why.notes)

    (found,) = check_system(small_system(quota("pods: 2"), deployment(), **options)).properties
    assert found.verdict is Verdict.PROVED


@pytest.mark.slow
def test_what_a_quota_does_not_count_is_said() -> None:
    """An assumption says that other resources always have room, and that a quota with scopes is ignored."""
    system = small_system(deployment(), quota("services: 0, pods: 5"))
    assert any("services is assumed to stay within ResourceQuota/" in line for line in system.assumptions)

    system = small_system(deployment(), quota("pods: 0", "scopes: [BestEffort]"))
    assert any("because its scopes select only some pods" in line for line in system.assumptions)
    assert len(system.initial_states[0].pods) == 1


# ---------------------------------------------------------------- LimitRanges


@pytest.mark.slow
def test_a_limit_range_lets_silent_pods_in() -> None:
    """A quota for cpu refuses containers without a request, unless a LimitRange gives them a default."""
    hard, usual = quota("requests.cpu: 200m"), limit_range("type: Container, defaultRequest: {cpu: 50m}")
    for document in (deployment(2), replica_set(2), stateful_set(2)):
        c = running_cluster(hard, usual, document)
        assert (len(c.pods), c.quotas[ALL].used[Resource("requests.cpu")]) == (2, 100)
    assert running_cluster(hard, usual, pod()).quotas[ALL].used[Resource("requests.cpu")] == 50
    assert running_cluster(hard, usual, daemon_set()).quotas[ALL].used[Resource("requests.cpu")] == 50


def test_a_pod_beyond_a_limit_range_is_never_let_in() -> None:
    """A pod that exceeds a LimitRange is never admitted, and the explanation says so."""
    system = small_system(deployment(container=CPU), limit_range("type: Container, min: {cpu: 300m}"))
    (c,) = system.initial_states

    assert len(c.pods) == 0
    assert refused_pods(c) == [
        "ReplicaSet/web-1 cannot create a pod: minimum cpu usage per Container is 300m, but request is 200m"
    ]
    assert any("LimitRange/usual" in line and line.endswith("exists from the beginning") for line in system.assumptions)


@pytest.mark.slow
def test_jobs_count_and_wait() -> None:
    """A quota counts Jobs and their pods, which also get the defaults of a LimitRange."""
    c = after(running_cluster(quota("requests.cpu: 200m, count/jobs.batch: 1"), job()), kubectl.apply_document)
    (line,) = refused_pods(c)
    assert line.startswith("Job/")
    assert line.endswith("cannot create a pod: failed quota: all: must specify requests.cpu")
    assert quotas.current_usage(c, ALL)["count/jobs.batch"] == 1

    usual = limit_range("type: Container, defaultRequest: {cpu: 50m}")
    (template,) = [each.template.spec for each in running_cluster(usual, job()).scope.jobs.values()]
    assert template.containers[0].requests == {"cpu": 50}
