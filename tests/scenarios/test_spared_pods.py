"""With own actions, a lost worker excuses only the pods that it keeps from running."""

from pathlib import Path

import pytest
from support.harness.effort import all_if_full
from support.kubernetes.builder import (
    apart,
    as_text,
    beside,
    disk,
    job,
    mounts,
    node,
    on_nodes,
    quota,
    said,
    service,
    webhook,
    workload,
)

from clusterproof import Component, choose, label, process, require, weak
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.testing import (
    Cluster,
    PodId,
    PropertyFailed,
    built_in,
    check,
    delete_pod,
    plant,
    stop_node,
    system_from,
)

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")]

RECREATE = {"type": "Recreate"}
DATABASE = [workload("db", kind="StatefulSet", replicas=1), service("db")]
TWO_WORKERS, THREE_WORKERS = {"settings": {"workers": 2}}, {"settings": {"workers": 3}}
ONLY_A_ZONE = {"crash-zone": 1, "crash-container": 0, "stop-control-plane": 0}
TWO_ZONES = {"events": (), "faults": ONLY_A_ZONE, "nodes": "zones.yaml", "settings": {"may_wait": "on"}}
"""The event `zone-lost` is only simulated beside own actions, so these ask for a search with its fault."""
IN_A_ROLLOUT = {"events": "rollout", "faults": {"crash-node": 1}, **TWO_WORKERS}

EXCUSED = {
    "DaemonSet": ([workload(kind="DaemonSet")], TWO_WORKERS),
    "DaemonSet in a zone": ([workload(kind="DaemonSet")], TWO_ZONES),
    "DaemonSet in a rollout": ([workload(kind="DaemonSet")], IN_A_ROLLOUT),
    "ReplicaSet": ([workload(kind="ReplicaSet", replicas=1)], TWO_WORKERS),
    "StatefulSet": ([workload(kind="StatefulSet", replicas=2, pod=apart())], TWO_WORKERS),
    "StatefulSet in a zone": ([workload(kind="StatefulSet", replicas=2, volumeClaimTemplates=[disk()])], TWO_ZONES),
    "claim": ([workload(replicas=1, pod=mounts("data"), strategy=RECREATE), disk()], TWO_WORKERS),
    "claim in a zone": ([workload(replicas=1, pod=mounts("data"), strategy=RECREATE), disk()], TWO_ZONES),
    "pin": ([workload(replicas=1, pod=on_nodes({HOSTNAME: ["worker-1"]}))], TWO_WORKERS),
    "need": ([workload(replicas=1, marks=said(needs="db=readiness")), *DATABASE], TWO_WORKERS),
    "affinity": ([workload(replicas=1, pod=beside("db")), *DATABASE], TWO_WORKERS),
    "webhook": (
        [workload(replicas=1), webhook("db", objectSelector={"matchLabels": {"app": "web"}}), *DATABASE],
        TWO_WORKERS,
    ),
    "kept apart": ([workload(replicas=2, pod=apart(key=ZONE))], TWO_ZONES),
    "rollout": ([workload(replicas=1, strategy=RECREATE)], IN_A_ROLLOUT),
    "quota": ([workload(kind="ReplicaSet", replicas=1), quota({"pods": 2})], TWO_WORKERS),
}
"""For each kind of excuse, manifests in which `web` has it, and the options of the check."""


@pytest.fixture(autouse=True)
def _beside_two_zones(in_empty_folder):
    nodes = (node(f"worker-{n}", {ZONE: f"zone-{n}"}, {"cpu": 4, "memory": "8Gi", "pods": 9}) for n in (1, 2))
    Path("zones.yaml").write_text(as_text(*nodes), encoding="utf-8")


def has_lost_one(c):
    return any(machine.lost for machine in c.machines.values())


def killer(*, is_wrong):
    """Return a component that keeps removing the containers of `web` after a loss, or one that never acts."""
    component = Component("killer", fair=weak, within_seconds=60)

    @component.action
    def kill(c: Cluster, p: PodId) -> None:
        require(is_wrong and has_lost_one(c) and p.startswith("web") and p in c.containers and c.pods[p].ready)
        del c.containers[p]

    return component


def fencer():
    """Return a component that removes the pods of a lost worker, so that their replacements wait elsewhere."""
    component = Component("fencer", fair=weak)

    @component.action
    def fence(c: Cluster, p: PodId) -> None:
        require(p in c.pods and c.pods[p].deleting and c.pods[p].node is not None)
        require(c.machines[c.pods[p].node].lost)
        delete_pod(c, p, force=True)

    return component


def system(manifests, *components, **options):
    options = {"events": "worker-lost", "properties": ["replicas-converge"], **options}
    return system_from(manifests=manifests, components=components, **options)


def assert_refuted(flawed, text="web"):
    with pytest.raises(PropertyFailed, match=rf"(?s)REFUTED replicas-converge.*{text}"):
        check(flawed)


@pytest.mark.parametrize("name", all_if_full(EXCUSED, always=["DaemonSet", "StatefulSet", "claim in a zone", "quota"]))
def test_an_excuse_hides_no_damage_on_the_other_workers(name):
    """A component that keeps killing the pods that are left is refuted, and one that only fences is not."""
    manifests, options = EXCUSED[name]

    assert_refuted(system(manifests, killer(is_wrong=True), **options), "your killer.kill")
    check(system(manifests, killer(is_wrong=False), **options))
    check(system(manifests, fencer(), **options))


@pytest.mark.parametrize(
    ("action", "manifest"),
    [
        (
            "statefulset-controller",
            workload(kind="StatefulSet", replicas=2, podManagementPolicy="Parallel", pod=apart()),
        ),
        ("daemonset-controller", workload(kind="DaemonSet")),
    ],
)
def test_a_pod_that_could_be_created_has_to_exist(action, manifest):
    """Neither a pod on the lost worker nor a quota with room excuses a controller that replaces no other pod."""

    @process(fair=weak)
    async def restarter(c: Cluster) -> None:
        await label("restart")
        require(has_lost_one(c))
        delete_pod(c, choose([p for p, pod in c.pods.items() if pod.node and c.machines[pod.node].up]))

    sound = system([manifest, quota({"pods": 100})], restarter, **TWO_WORKERS)

    check(sound)
    assert_refuted(plant(sound, remove=f"{action}.create_pod"))


def test_a_job_still_counts_its_pods():
    """A controller that stops writing the status after a loss is refuted, and the built-in one is not."""

    def update(c, j):
        require(not has_lost_one(c))
        built_in("job-controller.update_status").function(c, j)

    sound = system([job("web")], fencer(), **TWO_WORKERS)

    check(sound)
    assert_refuted(plant(sound, replace={"job-controller.update_status": update}), "counts its active pods")


@pytest.mark.parametrize("kind", ["StatefulSet", "ReplicaSet"])
def test_a_cordon_is_no_lack_of_nodes(kind):
    """A pod that is Pending because of an own cordon does not wait for the lost worker."""

    def closer(*, is_wrong):
        @process(fair=weak)
        async def closer(c: Cluster) -> None:
            await label("close")
            require(has_lost_one(c))
            for n in c.nodes:
                c.nodes[n].unschedulable = is_wrong or c.machines[n].lost

        return system([workload(kind=kind, replicas=1)], closer, fencer(), **TWO_WORKERS)

    assert_refuted(closer(is_wrong=True))
    check(closer(is_wrong=False))


def test_a_worker_that_was_removed_earlier_excuses_no_other_damage():
    """The loss strikes a smaller cluster, in which the pods that are left still have to run."""

    def shrunk(*, is_wrong):
        @process(fair=weak)
        async def autoscaler(c: Cluster) -> None:
            await label("shrink")
            require(not has_lost_one(c))
            stop_node(c, choose([n for n in c.nodes if all(pod.node != n for pod in c.pods.values())]))
            await label("forget")
            require(sum(machine.lost for machine in c.machines.values()) == 2)
            c.nodes[choose([n for n in c.nodes if c.machines[n].up])].unschedulable = is_wrong

        return system([workload(replicas=1)], autoscaler, **THREE_WORKERS)

    assert_refuted(shrunk(is_wrong=True))
    check(shrunk(is_wrong=False))


def test_an_own_drain_is_no_second_fault():
    """A component that drains the last worker for good is refuted, although the user may do the same."""

    def drained(*, is_wrong):
        @process(fair=weak)
        async def maintainer(c: Cluster) -> None:
            await label("drain")
            require(is_wrong and has_lost_one(c) and c.machines["worker-1"].up)
            built_in("user.drain").function(c, "worker-1")

        return system([workload(replicas=1)], maintainer, actions=[{"drain": "worker-1"}], **TWO_WORKERS)

    assert_refuted(drained(is_wrong=True), "maintainer.drain")
    check(drained(is_wrong=False))
