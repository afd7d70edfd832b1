"""etcd members that lose their disks: a single one starts with an empty store, and one of several must be replaced.

Source: https://etcd.io/docs/v3.6/op-guide/failures/, https://etcd.io/docs/v3.6/op-guide/runtime-configuration/
"""

from typing import Any

import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    CONTROL_PLANE2,
    CPU,
    WEB,
    WORKER,
    after,
    autoscaler,
    changed,
    config_map,
    cron_job,
    daemon_set,
    deployment,
    disruption_budget,
    is_enabled,
    job,
    pod,
    quota,
    running_cluster,
    service,
    small_system,
    stateful_set,
    webhook,
)
from support.kubernetes.runs import Run

from clusterproof.checker.check import check_system
from clusterproof.models.kubernetes.components import (
    apiserver,
    control_plane,
    etcd,
    faults,
    kubectl,
    kubelet,
    lost_disks,
    node_objects,
)
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.explain.narration import explain
from clusterproof.models.kubernetes.kubectl.api_objects.add_ons import add_on_pods
from clusterproof.models.kubernetes.kubectl.api_objects.static_pods import static_pods
from clusterproof.models.kubernetes.setup.initial.empty_cluster import empty_cluster
from clusterproof.models.kubernetes.state import Cluster, Disk
from clusterproof.models.kubernetes.state.names import MemberId, NodeId, PodId
from clusterproof.models.kubernetes.state.static_pods import APISERVER, ETCD, static_pod

BARE = PodId("bare")
MEMBER, MEMBER2 = MemberId(CONTROL_PLANE), MemberId(CONTROL_PLANE2)


def calm(*documents: str, **options: Any) -> Cluster:
    """Return a cluster whose etcd members may lose their disks."""
    return running_cluster(*(documents or (pod(),)), faults={"lose-disk": 1}, **options)


def lost(c: Cluster, *members: NodeId) -> Cluster:
    """Return the cluster after these members lost their disks."""
    for n in members:
        label = f"node={n}" if len(c.disks) > 1 else ""
        (c,) = (found for chosen, found in faults.lose_disk.outcomes(c).items() if chosen == label)
    return c


def begun_anew(*documents: str, **options: Any) -> Cluster:
    """Return the cluster after its only member started with an empty disk."""
    return after(lost(calm(*documents, **options), CONTROL_PLANE), lost_disks.start_empty_store, MEMBER)


def test_a_cluster_that_loses_no_disk_knows_nothing_of_disks() -> None:
    """Without the fault lose-disk, the state has no fields for disks."""
    c = running_cluster(pod())

    assert not c.disks
    assert not c.removable_nodes


# ---------------------------------------------------------------- one member


def test_a_member_that_loses_its_disk_stops() -> None:
    """A member that loses its disk stops, and its kubelet does not simply restart it."""
    c = lost(calm(), CONTROL_PLANE)

    assert not apiserver.is_serving(c)
    assert not is_enabled(c, control_plane.start_static_pod, static_pod(ETCD, CONTROL_PLANE))
    assert not is_enabled(c, faults.lose_disk)


def test_a_member_that_is_down_may_lose_its_disk() -> None:
    """A member that is down may also lose its disk."""
    member = static_pod(ETCD, CONTROL_PLANE)
    c = lost(changed(calm(), "static_pods", member, running=False), CONTROL_PLANE)

    assert c.disks[CONTROL_PLANE] is Disk.EMPTY


def test_the_only_member_starts_an_empty_store() -> None:
    """The only member starts with an empty store, the API server answers without any objects, and the disk may be lost
    again.
    """
    c = begun_anew()

    assert apiserver.is_serving(c)
    assert c.disks[CONTROL_PLANE] is Disk.BEGUN_ANEW
    assert not c.pods
    assert node_objects.existing_nodes(c) == []
    assert is_enabled(c, faults.lose_disk)


def test_it_takes_a_kubelet_to_start_it() -> None:
    """The empty store starts only if the kubelet of its machine runs."""
    c = changed(lost(calm(), CONTROL_PLANE), "machines", CONTROL_PLANE, up=False)

    assert not is_enabled(c, lost_disks.start_empty_store, MEMBER)
    assert explain(c, "") == []


@pytest.mark.slow
def test_objects_of_every_kind_are_lost() -> None:
    """A lost store loses the objects of every kind, as if no manifest had been applied."""
    documents = (
        deployment(container=CPU, more="progressDeadlineSeconds: 60"),
        stateful_set(1),
        daemon_set(),
        cron_job(),
        job(),
        service(),
        disruption_budget(),
        autoscaler(),
        config_map(a="1"),
        quota("pods: 20"),
        webhook(),
    )
    everything = {"cascades": (PropagationPolicy.ORPHAN, PropagationPolicy.FOREGROUND)}
    c = calm(*documents, **everything)
    full = begun_anew(*documents, **everything)
    empty = empty_cluster(c.scope)
    without_history = changed(full, "services", WEB, has_been_reachable=False, has_answered=False)

    for name in (*lost_disks.STORED_IN_TABLES, *lost_disks.STORED_IN_MAPS):
        assert getattr(without_history, name) == getattr(empty, name), name
    assert c.pods.keys() == c.containers.keys() == full.containers.keys() != set()


def test_every_part_of_the_state_is_stored_or_is_not() -> None:
    """Every field of the state is either lost with the store, or listed here as an exception."""
    nodes = {"nodes", "removable_nodes", "excluded"}
    machines = {"machines", "static_pods", "disks", "containers", "proxies", "cpu_demands", "needed", "missed"}
    machines |= {"memory", "failing", "shutdowns"}
    outside = {"target_groups", "load_balancers", "registries"}
    processes = {"zones", "leases", "drains", "kubectl", "refused", "controller_processes", "work_items", "creates"}
    rest = {"scope", "etcd", "autoscaler_memories"} | nodes | machines | processes | outside
    stored = {*lost_disks.STORED_IN_TABLES, *lost_disks.STORED_IN_MAPS}

    assert stored | rest == set(Cluster.__annotations__)
    assert stored.isdisjoint(rest)


@pytest.mark.slow
def test_a_namespace_that_somebody_made_is_lost() -> None:
    """A namespace of the user is lost with the store, so no object can be created in it."""
    in_shop = deployment().replace("metadata: {name: web}", "metadata: {name: web, namespace: shop}", 1)
    c = begun_anew(in_shop, targets={"delete_namespace": ("shop",)}, actions={"delete-namespace": 1})

    assert not next(iter(c.namespaces.values())).exists


@pytest.mark.slow
def test_machines_run_on_and_kubelets_stop_what_nobody_knows() -> None:
    """After the store is lost, containers keep running until their kubelets list their pods, and then stop."""
    c = begun_anew()
    assert BARE in c.containers

    c = after(c, kubelet.hear_deletion, WORKER, BARE)
    assert BARE not in after(c, kubelet.stop_container, WORKER, BARE).containers


@pytest.mark.slow
def test_a_kubelet_registers_its_node_when_it_is_restarted() -> None:
    """After the store is lost, a node registers only when its kubelet restarts, and the explanation says so."""
    c = begun_anew()
    assert not is_enabled(c, kubelet.register_node, WORKER)
    assert explain(c, "") == [
        "etcd has begun anew on an empty disk; a kubelet creates its Node again only when it is restarted"
    ]

    for n in (WORKER, CONTROL_PLANE):
        c = after(changed(c, "machines", n, synced=False), kubelet.register_node, n)
    assert node_objects.existing_nodes(c) == [CONTROL_PLANE, WORKER]


@pytest.mark.slow
def test_manifests_may_be_applied_to_the_new_store() -> None:
    """Manifests can be applied to the new store, and create new objects with the old names."""
    c = begun_anew(deployment(), second=(deployment(),), actions={"apply": 1})
    c = after(after(c, kubectl.apply), kubectl.apply_document)

    assert c.deployments[WEB].uid > 0


@pytest.mark.slow
def test_a_scale_under_way_fails() -> None:
    """A running `kubectl scale` fails when the store is lost, because its object is gone."""
    scaling: dict[str, Any] = {"scales": (2,), "actions": {"scale": 1}}
    c = after(calm(deployment(), **scaling), kubectl.scale, WEB, kubectl.Replicas(2))
    c = after(lost(c, CONTROL_PLANE), lost_disks.start_empty_store, MEMBER)

    assert c.kubectl.scaling is None


def test_kubectl_shows_neither_mirror_pods_nor_add_ons() -> None:
    """After the store is lost, kubectl shows no pods in kube-system until the Node is registered again."""
    run = Run(begun_anew())
    assert [*static_pods(run.now), *add_on_pods(run.now)] == []

    run = Run(changed(run.cluster, "removable_nodes", CONTROL_PLANE, exists=True))
    assert len(list(static_pods(run.now))) == 4
    assert list(add_on_pods(run.now)) == []


# ---------------------------------------------------------------- several members


@pytest.mark.slow
def test_one_of_three_fails_until_it_is_replaced() -> None:
    """If one of three members loses its disk, the others keep the data, and the replaced member gets a copy."""
    c = lost(calm(control_planes=3), CONTROL_PLANE)
    member = static_pod(ETCD, CONTROL_PLANE)
    assert apiserver.is_serving(c)
    assert not etcd.answers_on(c, CONTROL_PLANE)
    assert not any(
        is_enabled(c, action, argument)
        for action, argument in ((control_plane.start_static_pod, member), (lost_disks.start_empty_store, MEMBER))
    )
    assert explain(c, "") == ["the etcd member on kind-control-plane lost the disk, and waits until it is replaced"]

    c = after(c, lost_disks.replace_member, MEMBER)
    assert BARE in after(c, control_plane.start_static_pod, member).pods
    assert not is_enabled(c, lost_disks.replace_member, MEMBER)


@pytest.mark.slow
def test_only_members_that_are_named_are_replaced() -> None:
    """Only the members in the scope are replaced, or any if it names none."""
    c = lost(calm(control_planes=5, targets={"replace_member": (CONTROL_PLANE2,)}), CONTROL_PLANE, CONTROL_PLANE2)

    assert is_enabled(c, lost_disks.replace_member, MEMBER2)
    assert not is_enabled(c, lost_disks.replace_member, MEMBER)


@pytest.mark.slow
def test_nobody_replaces_a_member_without_a_quorum() -> None:
    """Without a quorum, no member can be replaced."""
    c = lost(calm(control_planes=3), CONTROL_PLANE, CONTROL_PLANE2)

    assert not apiserver.is_serving(c)
    assert not is_enabled(c, lost_disks.replace_member, MEMBER)
    (line,) = explain(c, "")
    assert line.startswith("the etcd members on kind-control-plane, kind-control-plane2 lost the disk, and wait until")
    assert line.endswith(" they are replaced, which takes more than half of all members")


def test_an_apiserver_without_its_member_is_not_started() -> None:
    """An API server does not start without the etcd member of its own node."""
    c = lost(calm(control_planes=3), CONTROL_PLANE)
    here = static_pod(APISERVER, CONTROL_PLANE)
    c = changed(c, "static_pods", here, running=False)

    assert not is_enabled(c, control_plane.start_static_pod, here)


# ---------------------------------------------------------------- whole stories


@pytest.mark.slow
@pytest.mark.parametrize(
    ("control_planes", "disks", "verdicts"),
    [
        (1, 1, {"kept": "REFUTED", "outlived": "REFUTED", "answers": "PROVED"}),
        (3, 1, {"kept": "PROVED", "outlived": "PROVED", "answers": "PROVED"}),
        (3, 2, {"kept": "PROVED", "outlived": "PROVED", "answers": "REFUTED"}),
    ],
)
def test_what_a_lost_disk_costs(control_planes: int, disks: int, verdicts: dict[str, str]) -> None:
    """A lost disk loses all data with one etcd member and none with three, but two lost disks stop the service."""
    system = small_system(
        deployment(),
        control_planes=control_planes,
        faults={"lose-disk": disks},
        actions={"delete-pod": 1, "replace-member": 1},
        properties=["store-outlives-lost-disks"],
    )
    names = {"kept": "The store never loses a Pod", "outlived": "No kubelet", "answers": "After the last fault"}
    found = check_system(system).properties

    assert {
        short: next(one.verdict.name for one in found if one.doc.startswith(begins) and one.verdict is not None)
        for short, begins in names.items()
    } == verdicts
