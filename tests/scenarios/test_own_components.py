"""A test's own faults and controllers in a cluster, and what `@about` sees."""

from typing import Any

import pytest
from support.kubernetes.builder import apart, app, job, workload

from clusterproof import Bounds, Component, SpecError, always, choose, claim, eventually_always, require, weak
from clusterproof.testing import (
    Cluster,
    NodeId,
    PropertyFailed,
    UsageError,
    about,
    check,
    delete_pod,
    explore,
    pods_of,
    stop_node,
    system_from,
    zones_of,
)

pytestmark = pytest.mark.slow

ZONES = {"workers": 3, "zones": 2}


def cluster(manifests: Any, prop: Any, *components: Component, faults: Any = None, **options: Any) -> Any:
    """Return a cluster without the default faults."""
    faults = {"crash-container": 0, "stop-control-plane": 0, **(faults or {})}
    return system_from(manifests=manifests, properties=[prop], components=components, faults=faults, **options)


def fault(change: Any) -> Component:
    """Return a component whose fault `strike` calls a function."""
    cloud = Component("cloud")

    @cloud.fault
    def strike(c: Cluster) -> None:
        change(c)

    return cloud


def holds(name: str, condition: Any, kind: Any = always) -> Any:
    """Return a property of one workload."""

    def own(state: Any):
        yield claim(condition(state), "the condition holds")

    return about(name)(kind(own))


def assert_refuted(system: Any) -> None:
    """Fail unless a check finds a counterexample."""
    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(system)


def lose_zone(c: Cluster) -> None:
    """All nodes of a zone fail."""
    for node in zones_of(c)[choose(zones_of(c))]:
        stop_node(c, node)


def test_a_lost_zone():
    """Pods on two nodes may share a zone, and pods in two zones survive, unless both are lost."""
    one_is_ready = holds("Deployment/web", lambda web: web.ready >= 1)
    flawed = cluster(workload(replicas=2, pod=apart()), one_is_ready, fault(lose_zone), settings=ZONES)
    mended = workload(replicas=2, pod=apart(key="topology.kubernetes.io/zone"))

    assert_refuted(flawed)
    with pytest.raises(PropertyFailed, match="FAULT strike"):
        explore(flawed, seed=0, bounds=Bounds(states=500))
    check(cluster(mended, one_is_ready, fault(lose_zone), settings=ZONES))
    assert_refuted(cluster(mended, one_is_ready, fault(lose_zone), settings=ZONES, faults={"strike": 2}))


@pytest.mark.parametrize("node", ["kind-worker", "kind-worker2"])
def test_a_fault_may_name_a_node(node):
    """No placement is left out because the workers look alike."""
    assert_refuted(cluster(app(), "service-available", fault(lambda c: stop_node(c, node))))


@pytest.mark.parametrize("node", ["kind-worker", "kind-control-plane"])
def test_a_node_returns_only_if_asked(node):
    """A deleted pod is replaced once the only worker, or the control plane, is back."""

    def system(returns: bool) -> Any:
        def change(c: Cluster) -> None:
            delete_pod(c, pods_of(c, "Deployment/web")[0])
            stop_node(c, node, returns=returns)

        ready = holds("Deployment/web", lambda web: web.ready == 1, eventually_always)
        return cluster(workload(), ready, fault(change), settings={"workers": 1})

    check(system(returns=True))
    assert_refuted(system(returns=False))


def test_a_controller_joins_independent_workloads():
    """It restarts web while db is down, which neither group would show."""
    restarter = Component("restarter", fair=weak)

    @restarter.action
    def restart(c: Cluster) -> None:
        require(not all(c.pods[p].ready for p in pods_of(c, "Deployment/db")))
        delete_pod(c, choose(p for p in pods_of(c, "Deployment/web") if c.pods[p].ready))

    stays = holds("Deployment/web", lambda web: not any(pod.terminating for pod in web.pods))
    with pytest.raises(PropertyFailed, match=r"(?s)REFUTED.*because the component restarter can see all"):
        check(cluster([workload(), workload("db")], stays, restarter, faults={"crash-container": 1}))


def test_mistakes_pass_nothing():
    """A machine that is set by hand, a fault that never happens, and names that mean nothing are errors."""
    cloud = Component("cloud")

    @cloud.fault
    def power_off(c: Cluster, n: NodeId) -> None:
        c.machines[n].up = False

    with pytest.raises(SpecError, match=r"(?s)power_off sets `up` .*call stop_node"):
        check(cluster(app(), "service-available", cloud))
    with pytest.raises(PropertyFailed, match="The fault strike never changes the state"):
        check(cluster(app(), "service-available", fault(lambda c: None)))
    with pytest.raises(SpecError, match="no node has a zone"):
        check(cluster(app(), "service-available", fault(lose_zone)))
    with pytest.raises(UsageError, match="did you mean power-off"):
        cluster(app(), "service-available", cloud, faults={"power-of": 1})


@pytest.mark.parametrize("stops", [True, False])
def test_events_take_components(stops):
    """A controller that stops workers during a drain leaves no place for the evicted pod."""
    saver = Component("saver", fair=weak)

    @saver.action
    def save(c: Cluster, n: NodeId) -> None:
        require(c.nodes[n].unschedulable)
        if stops:
            stop_node(c, choose(each for each in c.scope.nodes if c.machines[each].up))
        else:
            delete_pod(c, choose(p for p in pods_of(c, "Deployment/web") if c.pods[p].node == n and c.pods[p].ready))

    system = system_from(manifests=[workload()], events="upgrade", components=[saver])
    if stops:
        assert_refuted(system)
    else:
        assert [each.verdict.value for each in check(system).cells] == ["PROVED"]


def test_containers_outlive_their_pod():
    """After a forced deletion, two containers run for the one pod of a StatefulSet."""

    def system(condition: Any, force: bool) -> Any:
        deletion = fault(lambda c: delete_pod(c, pods_of(c, "StatefulSet/web")[0], force=force))
        return cluster(workload(kind="StatefulSet", serviceName="web"), holds("StatefulSet/web", condition), deletion)

    check(system(lambda web: len(web.pods) <= 1, force=True))
    assert_refuted(system(lambda web: web.running <= 1, force=True))
    check(system(lambda web: web.running <= 1, force=False))


def test_revisions():
    """Two versions run side by side in a rolling update, and not with Recreate."""

    def system(kind: str, condition: Any, **spec: Any) -> Any:
        return cluster(
            workload(kind=kind, **spec), holds(f"{kind}/web", condition), actions=[{"rollout": f"{kind.lower()}/web"}]
        )

    def one_version(web: Any) -> bool:
        return {pod.revision for pod in web.pods if pod.running} != {1, 2}

    assert_refuted(system("Deployment", one_version))
    assert_refuted(system("StatefulSet", one_version, replicas=2, serviceName="web"))
    check(system("Deployment", one_version, strategy={"type": "Recreate"}))


def test_jobs():
    """A Job survives a crash only with a retry."""
    completes = holds("Job/migrate", lambda own: any(each.is_complete for each in own.jobs), eventually_always)
    options = {"faults": {"crash-container": 1}}

    assert_refuted(cluster(job(backoffLimit=0), completes, **options))
    check(cluster(job(backoffLimit=1), completes, **options))
