"""Inputs that are aimed at what a dump shows beside the manifests, and at the drains of other groups.

Each had a wrong answer although the counting was right. The answers are model-labelled.
"""

from support.kubernetes import builder, dumps
from support.kubernetes.aimed_inputs import (
    API,
    CRASH,
    IS_HIGH,
    LOCAL,
    LOST,
    NO_SURGE,
    ROLLOUT,
    THREE,
    TWO,
    UPGRADE,
    WEB,
    Aimed,
)
from support.kubernetes.builder import ZONE, Object, budget, with_metadata
from support.kubernetes.tight_clusters import (
    PENDING,
    Asked,
    beside,
    container,
    in_pool,
    nightly,
    not_ready,
    operated,
    pod_of,
    pods_of,
    running,
    sized,
    worker,
    workers,
)


def _foreign(name: str, cpu: int, on: str, kind: str, api: str = "apps/v1", **spec: object) -> Object:
    """A pod of another namespace, whose owner is of some kind and not in the input."""
    owner = with_metadata(sized(name, cpu), namespace="other") | {"apiVersion": api, "kind": kind}
    return pod_of(owner, on, **spec)


def _with_disks(*nodes: str, storage: Object, **fields: object) -> list[Object]:
    """The StatefulSet db with its class and its pods. The dump lacks their claims and volumes."""
    claim = dumps.changed(builder.disk(), "spec", storageClassName=storage["metadata"]["name"])
    db = sized("db", 100, len(nodes), "StatefulSet", volumeClaimTemplates=[claim], **fields)
    return [db, storage, *(pod_of(db, on, n, **builder.mounts(f"data-db-{n}")) for n, on in enumerate(nodes))]


def _without_replicas(workload: Object) -> Object:
    return workload | {"spec": {key: value for key, value in workload["spec"].items() if key != "replicas"}}


def _with_gpu(name: str) -> Object:
    amounts = {"nvidia.com/gpu": 1}
    return container(name, 0, resources={"requests": amounts, "limits": amounts})


def _gpu_worker(name: str) -> Object:
    return builder.node(name, size={"cpu": "1", "memory": "64Gi", "pods": "110", "nvidia.com/gpu": "1"})


DB, IN_SHOP, SHOP_WEB = "StatefulSet/db", ["--namespace=shop"], "Deployment/shop/web"
RUNNING_WEB = running("web", 600, "n1")
CORDONED_ZONE = [worker("n1", 1000, "a", unschedulable=True), worker("n2", 1000, "b"), worker("n3", 1000, "b")]
ON_N1 = {"nodeSelectorTerms": [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["n1"]}]}]}
ONLY_N1 = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": ON_N1}}
WAITS_FOR_WEB = builder.init("until nc -z web 80; do sleep 1; done")
CONTROL_PLANE = builder.node(
    "cp", {"node-role.kubernetes.io/control-plane": ""}, {"cpu": "2", "memory": "64Gi", "pods": "110"}
)
MIRRORED = {"kubernetes.io/config.mirror": "abc"}

# Pods that take room, although a model of the manifests lacks them.
_MORE_PODS = {
    "scaled-by-hand": Aimed(
        "The manifest has no replicas, and somebody has scaled it to three pods, each of which fills a node.",
        Asked(LOST, [_without_replicas(WEB)], [*THREE, *pods_of(WEB, "n1", "n2", "n3")]),
    ),
    "virtual-machine": Aimed(
        "A pod with restartPolicy Never that never ends fills the only other node.",
        Asked(
            LOST,
            [
                *RUNNING_WEB,
                _foreign("vm", 900, "n2", "VirtualMachineInstance", "kubevirt.io/v1", restartPolicy="Never"),
                *TWO,
            ],
        ),
    ),
    "job-waits-for-web": Aimed(
        "The Job takes the place of the old pod, and waits there for the new one.",
        Asked(
            ROLLOUT,
            [sized("web", 600, strategy=NO_SURGE), builder.service(), nightly("report", 600, WAITS_FOR_WEB)],
            workers(1000),
        ),
        needs_verdict=False,
    ),
    "foreign-job-waits-for-web": Aimed(
        "The pod of a Job fills the other node, and its init container waits for web.",
        Asked(
            LOST,
            [
                *RUNNING_WEB,
                builder.service(),
                _foreign("load", 900, "n2", "Job", "batch/v1", restartPolicy="Never", **WAITS_FOR_WEB),
                *TWO,
            ],
        ),
        needs_verdict=False,
    ),
    "pending-foreign-daemon": Aimed(
        "The Pending pod of a DaemonSet takes the place of the old pod.",
        Asked(
            ROLLOUT,
            [
                *running("web", 600, "n1", strategy=NO_SURGE),
                _foreign("agent", 600, PENDING, "DaemonSet", affinity=ONLY_N1),
                _foreign("logs", 600, "n2", "DaemonSet"),
                *TWO,
            ],
        ),
    ),
    "terminating-stateful-pod": Aimed(
        "The terminating pod of a StatefulSet comes back at once, and fills the only other node.",
        Asked(
            LOST,
            [
                *RUNNING_WEB,
                with_metadata(_foreign("kafka", 900, "n2", "StatefulSet"), deletionTimestamp=dumps.ago(-30)),
                *TWO,
            ],
        ),
    ),
    "gpu-held-by-a-staying-pod": Aimed(
        "A DaemonSet has the GPU of the other node. That is a lack of room, and no excuse.",
        Asked(
            LOST,
            [
                *running("web", 0, "n1", container=_with_gpu("web")),
                _foreign("miner", 0, "n2", "DaemonSet", containers=[_with_gpu("miner")]),
                _gpu_worker("n1"),
                _gpu_worker("n2"),
            ],
        ),
    ),
    "large-static-pod": Aimed(
        "A static pod leaves no room for the surge on the control plane's node.",
        Asked(
            ROLLOUT,
            [
                *RUNNING_WEB,
                with_metadata(_foreign("etcd", 1700, "cp", "Node", "v1"), annotations=MIRRORED),
                worker("n1", 1000),
                CONTROL_PLANE,
            ],
        ),
    ),
    "daemon-comes-last": Aimed(
        "Two pods of web may fill a node before the DaemonSet is applied.",
        Asked(UPGRADE, [sized("web", 500, 2), sized("agent", 100, kind="DaemonSet")], THREE),
        workload="DaemonSet/agent",
        limit="first-deployment",
    ),
}

# Drains that never end, while web waits for the uncordon.
_HELD_DRAINS = {
    "budget-of-another-group": Aimed(
        "The budget of another group allows no eviction.",
        Asked(UPGRADE, [WEB, sized("solo", 50), budget("solo", minAvailable=1), API], TWO),
        needs_verdict=False,
    ),
    "two-budgets-of-another-group": Aimed(
        "A pod with two budgets is never evicted.",
        Asked(UPGRADE, [WEB, sized("solo", 50), budget("solo"), budget("again", {"app": "solo"}), API], TWO),
        needs_verdict=False,
    ),
    "budget-of-another-namespace": Aimed(
        "The budget of another namespace allows no eviction.",
        Asked(
            UPGRADE,
            [
                *running("web", 600, "n1", namespace="shop"),
                *running("solo", 50, "n1", namespace="other"),
                with_metadata(budget("solo", minAvailable=1), namespace="other"),
                *running("api", 600, "n2", namespace="other"),
                *TWO,
            ],
            options=IN_SHOP,
        ),
        workload=SHOP_WEB,
        needs_verdict=False,
    ),
}

# Placements that no first deployment reaches.
_MISPLACED = {
    "local-disk-on-a-cordoned-node": Aimed(
        "The new pod can use its disk only on the cordoned node.",
        Asked(ROLLOUT, [*_with_disks("n1", storage=LOCAL), *CORDONED_ZONE]),
        workload=DB,
    ),
    "disk-in-a-cordoned-zone": Aimed(
        "The only node in the zone of the disk is cordoned.",
        Asked(ROLLOUT, [*_with_disks("n1", storage=builder.default_class()), *CORDONED_ZONE]),
        workload=DB,
    ),
    "disks-against-the-spread": Aimed(
        "Both disks are in one zone, but the spread wants a zone that was added later.",
        Asked(
            ROLLOUT,
            [
                *_with_disks("n1", "n2", storage=builder.default_class(), pod=builder.spread("db", ZONE)),
                *TWO,
                worker("n3", 1000, "b"),
            ],
        ),
        workload=DB,
    ),
    "leader-on-a-cordoned-node": Aimed(
        "web must run beside api, whose node is cordoned.",
        Asked(ROLLOUT, [*running("web", 100, "n1", pod=beside("api")), *running("api", 100, "n1"), *CORDONED_ZONE]),
    ),
}

# What only the pods or the nodes of a dump say.
_ONLY_IN_THE_DUMP = {
    "priority-only-in-the-pod": Aimed(
        "The dump lacks the PriorityClass. api preempts web, which may use only its own node.",
        Asked(
            LOST,
            [
                *running("web", 600, "n2", pod=in_pool("b")),
                sized("api", 600, pod=IS_HIGH),
                pod_of(API, "n1", priority=100, **IS_HIGH),
                worker("n1", 1000),
                worker("n2", 1000, pool="b"),
            ],
        ),
    ),
    "own-priority-only-in-the-pod": Aimed(
        "The dump lacks the PriorityClass. web preempts the pod on the other node.",
        Asked(
            LOST,
            [
                sized("web", 600, pod=IS_HIGH),
                pod_of(WEB, "n1", priority=1000, **IS_HIGH),
                *operated("batch", 600, "n2", priority=10),
                *TWO,
            ],
        ),
        recovers=True,
    ),
    "injected-node-selector": Aimed(
        "Admission gives the pods of web a node selector. The other node of that pool is full.",
        Asked(
            LOST,
            [
                WEB,
                pod_of(WEB, "n1", **in_pool("a")),
                *operated("broker", 900, "n2", **in_pool("a")),
                *workers(1000, 1000, pool="a"),
                worker("n3", 4000),
            ],
        ),
        needs_verdict=False,
    ),
    "third-dead-node-stops-evictions": Aimed(
        "With three of five nodes of a small zone unhealthy, the node controller evicts nothing.",
        Asked(LOST, [*running("web", 100, "n1"), *THREE, not_ready(worker("n4", 1000)), not_ready(worker("n5", 1000))]),
        limit="unmodelled-program",
    ),
}

# Runs that the dump rules out.
_NO_FINDINGS = {
    "bare-pod-does-not-move": Aimed(
        "Nothing replaces a bare pod, so web gets the gap.",
        Asked(
            LOST,
            [
                *running("web", 500, "n1", namespace="shop"),
                with_metadata(_foreign("debug", 500, "n1", "Pod"), ownerReferences=[]),
                *workers(1000, 600),
            ],
            options=IN_SHOP,
        ),
        workload=SHOP_WEB,
        recovers=True,
    ),
    "foreign-pod-tolerates-forever": Aimed(
        "The other pod tolerates an unreachable node, so it does not move.",
        Asked(
            LOST,
            [
                *running("web", 500, "n1"),
                *operated("broker", 500, "n1", tolerations=[{"operator": "Exists"}]),
                *workers(1000, 600),
            ],
        ),
        recovers=True,
    ),
    "pending-for-its-claim": Aimed(
        "The Pending pod waits for a claim that does not exist, so it takes no place.",
        Asked(
            ROLLOUT,
            [
                *running("web", 600, "n1", strategy=NO_SURGE),
                *operated("broker", 600, "n2"),
                *operated("stuck", 600, PENDING, **builder.mounts("missing")),
                *TWO,
            ],
        ),
        recovers=True,
        needs_verdict=False,
    ),
    "dump-is-well-spread": Aimed(
        "No node of the dump has two pods of the budget, so the drain ends.",
        Asked(
            UPGRADE,
            [
                *running("web", 400, "n1", "n2", pod=beside("api", ZONE)),
                budget(),
                *running("api", 500, "n1", "n2"),
                *TWO,
            ],
        ),
        recovers=True,
        needs_verdict=False,
    ),
    "one-resized-replica": Aimed(
        "One of three replicas was resized. All run, and a crash moves none.",
        Asked(
            CRASH,
            [sized("web", 100, 3), *pods_of(sized("web", 100), "n2", "n2"), pod_of(sized("web", 900), "n1", 2), *TWO],
        ),
        recovers=True,
    ),
    "full-cordoned-node": Aimed(
        "The pods would not fit without the cordoned node, but a crash moves none.",
        Asked(CRASH, [*running("web", 600, "n1", "n2"), *CORDONED_ZONE[:2]]),
        recovers=True,
    ),
}

AIMED_AT_DUMPS = _MORE_PODS | _HELD_DRAINS | _MISPLACED | _ONLY_IN_THE_DUMP | _NO_FINDINGS
