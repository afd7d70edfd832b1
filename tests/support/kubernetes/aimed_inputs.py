"""Small clusters that are aimed at the arguments about room, each with what Kubernetes does and why.

The answers are model-labelled. For a dump, they are meant from its own placement.
"""

from pathlib import Path

from attrs import frozen
from support.kubernetes import builder
from support.kubernetes.builder import ZONE, Object, apart, budget, quota, spread, thing, with_metadata
from support.kubernetes.checked_dumps import stored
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
    priority_class,
    rolling,
    running,
    sized,
    worker,
    workers,
)


@frozen
class Aimed:
    """An input, and the right answer for one of its cells."""

    reason: str
    asked: Asked
    workload: str = "Deployment/web"
    recovers: bool = False
    needs_verdict: bool = True
    """Whether the cell has been decided rightly, so that UNDETERMINED would be a loss."""
    limit: str = ""
    """The limit that names the cause of a failure which no model has. A proof with it is right."""

    def cell(self, folder: Path) -> Object:
        """Return the cell. The check ends at its first counterexample, if there should be one."""
        options = [f"--workload={self.workload}", *([] if self.recovers else ["--stop-at-first"])]
        return self.asked.cells(folder, *options)[self.workload]


LOST, CRASH, ROLLOUT, UPGRADE = "worker-lost", "container-crash", "rollout", "upgrade"
NO_SURGE, ONLY_SURGE = rolling(0, 1), rolling(1, 0)
HIGH, IS_HIGH = priority_class("high", 100), {"priorityClassName": "high"}
WEB, API = sized("web", 600), sized("api", 600)
TWO, THREE = workers(1000, 1000), workers(1000, 1000, 1000)
SCALED_API = {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "api"}}
VM = thing("RuntimeClass", "vm", "node.k8s.io/v1", handler="vm")
LOCAL = thing(
    "StorageClass",
    "local",
    "storage.k8s.io/v1",
    provisioner="rancher.io/local-path",
    volumeBindingMode="WaitForFirstConsumer",
)
SCRATCH = {"volumeClaimTemplate": {"spec": builder.disk()["spec"] | {"storageClassName": "local"}}}


# What the bound must count.
_BOUND = {
    "two-resources": Aimed(
        "One neighbour fills a node's CPU, the other a node's memory.",
        Asked(
            LOST,
            [sized("web", 600, memory="600Mi"), sized("cpu", 900), sized("mem", 100, memory="900Mi")],
            workers(1000, 1000, 1000, memory="1000Mi"),
        ),
    ),
    "pod-count": Aimed(
        "Two pods to a node, and a DaemonSet is one of them.",
        Asked(
            LOST,
            [sized("web", 10), sized("api", 10), sized("agent", 10, kind="DaemonSet")],
            workers(4000, 4000, pods=2),
        ),
    ),
    "init-container": Aimed(
        "The neighbour's init container reserves its node.",
        Asked(LOST, [WEB, sized("api", 100, pod={"initContainers": [container("load", 900)]})], TWO),
    ),
    "sidecar": Aimed(
        "A sidecar adds to the neighbour's requests.",
        Asked(
            LOST,
            [WEB, sized("api", 300, pod={"initContainers": [container("proxy", 300, restartPolicy="Always")]})],
            TWO,
        ),
    ),
    "overhead": Aimed(
        "A RuntimeClass adds to the neighbour's requests.",
        Asked(
            LOST,
            [WEB, sized("api", 300, pod={"runtimeClassName": "vm"}), VM | {"overhead": {"podFixed": {"cpu": "300m"}}}],
            TWO,
        ),
    ),
    "limit-range": Aimed(
        "A LimitRange gives the neighbour its requests.",
        Asked(LOST, [WEB, sized("api", 0), builder.limit_range(defaultRequest={"cpu": "600m"})], TWO),
    ),
    "daemon-on-one-node": Aimed(
        "A DaemonSet fills the only spare node.",
        Asked(
            LOST,
            [WEB, sized("agent", 600, kind="DaemonSet", pod=in_pool("b"))],
            [worker("n1", 1000), worker("n2", 1000, pool="b")],
        ),
    ),
    "tainted-spare": Aimed(
        "The empty node has a taint.",
        Asked(LOST, [WEB, API], [*TWO, worker("n3", 4000, taints=[{"key": "gpu", "effect": "NoSchedule"}])]),
    ),
    "cordoned-spare": Aimed(
        "The empty node is cordoned.", Asked(LOST, [WEB, API], [*TWO, worker("n3", 4000, unschedulable=True)])
    ),
    "dead-spare": Aimed(
        "The empty node of the dump is NotReady.",
        Asked(LOST, [*running("web", 600, "n1"), *running("api", 600, "n2"), *TWO, not_ready(worker("n3", 1000))]),
        needs_verdict=False,
    ),
    "rivals-close-the-rest": Aimed(
        "The only node without a sibling is full.",
        Asked(LOST, [sized("web", 500, 2, pod=apart()), sized("api", 1800)], workers(2000, 2000, 2000)),
    ),
    "zone-of-the-disks": Aimed(
        "Both disks are in one zone, whose other node is full. The budget then holds the drain.",
        Asked(
            UPGRADE,
            [
                sized("db", 1000, 2, "StatefulSet", volumeClaimTemplates=[builder.disk()]),
                budget("db"),
                sized("api", 1500, pod=in_pool("a")),
            ],
            [
                worker("n1", 2000, pool="c"),
                worker("n2", 2000, pool="a"),
                worker("n3", 2000, "b"),
                worker("n4", 2000, "b"),
            ],
        ),
        workload="StatefulSet/db",
    ),
    "siblings-move-together": Aimed(
        "Two pods leave one node, and one finds room.",
        Asked(LOST, [*running("web", 500, "n1", "n1"), *running("api", 500, "n2"), *TWO]),
    ),
    "surge-of-a-daemon": Aimed(
        "A neighbour leaves no room for the second pod.",
        Asked(
            ROLLOUT,
            [sized("agent", 300, kind="DaemonSet", updateStrategy=ONLY_SURGE), sized("api", 600, strategy=NO_SURGE)],
            TWO,
        ),
        workload="DaemonSet/agent",
    ),
    "terminating-pod": Aimed(
        "The pod on the spare node is about to end.",
        Asked(
            LOST,
            [
                *running("web", 600, "n1"),
                with_metadata(pod_of(sized("old", 900), "n2"), deletionTimestamp="2026-03-02T12:00:30Z"),
                *TWO,
            ],
        ),
        recovers=True,
    ),
    "job-ends": Aimed(
        "The Job that fills the spare node ends.",
        Asked(LOST, [WEB, nightly("report", 600)], TWO),
        recovers=True,
        needs_verdict=False,
    ),
    "scaled-now": Aimed(
        "The autoscaler of the neighbour is above its minimum.",
        Asked(
            LOST,
            [
                *running("web", 600, "n1"),
                *running("api", 600, "n2", "n3"),
                builder.autoscaler(1, 4, **SCALED_API),
                *THREE,
            ],
        ),
    ),
    "asked-at-max": Aimed(
        "The user asks for maxReplicas, at which every node is full.",
        Asked(LOST, [WEB, API, builder.autoscaler(1, 2, **SCALED_API)], THREE, ["--set=autoscaled=max"]),
    ),
    "operator-pod-moves": Aimed(
        "An operator replaces its pod from the same node, and that takes the only gap.",
        Asked(LOST, [*running("web", 500, "n1"), *operated("broker", 500, "n1"), *workers(1000, 600)]),
        needs_verdict=False,
    ),
    "other-namespace-moves": Aimed(
        "The same with a Deployment of a namespace that was not asked for.",
        Asked(
            LOST,
            [
                *running("web", 500, "n1", namespace="shop"),
                *running("api", 500, "n1", namespace="other"),
                *workers(1000, 600),
            ],
            options=["--namespace=shop"],
        ),
        workload="Deployment/shop/web",
        needs_verdict=False,
    ),
    "pods-in-the-nodes-file": Aimed(
        "The file of nodes is a dump, whose pods fill the spare node.",
        Asked(LOST, [WEB], [*TWO, *running("api", 900, "n2", namespace="other")]),
        needs_verdict=False,
    ),
}


# When a pod does not find its old place again.
_WAY_BACK = {
    "pending-pod-takes-the-place": Aimed(
        "A waiting pod of an operator takes the place of the old pod.",
        Asked(ROLLOUT, [*running("web", 600, "n1", strategy=NO_SURGE), *operated("broker", 600, "n2", PENDING), *TWO]),
        needs_verdict=False,
    ),
    "pending-replica-takes-the-place": Aimed(
        "The same with a Deployment's pod.",
        Asked(ROLLOUT, [*running("web", 600, "n1", strategy=NO_SURGE), *running("api", 600, "n2", PENDING), *TWO]),
    ),
    "successor-is-larger": Aimed(
        "The running pod was resized in place. Its successor does not fit there.",
        Asked(
            ROLLOUT,
            [
                stored(sized("web", 800, strategy=NO_SURGE)),
                pod_of(sized("web", 300), "n1"),
                *running("api", 600, "n1", "n2", strategy=NO_SURGE),
                *TWO,
            ],
        ),
    ),
    "skewed-now": Aimed(
        "Both pods are in one zone, so a new one must go to the other, which is full.",
        Asked(
            UPGRADE,
            [
                *running("web", 400, "n1", "n2", pod=spread(key=ZONE)),
                *running("api", 900, "n3"),
                *workers(500, 500),
                worker("n3", 1000, "b"),
            ],
        ),
    ),
    "budget-waits-for-a-neighbour": Aimed(
        "web waits for the uncordon, proxy must run beside web, and its budget holds the drain.",
        Asked(
            UPGRADE,
            [sized("web", 800), sized("proxy", 10, 2, pod=beside("web")), budget("proxy"), sized("api", 800)],
            TWO,
        ),
        workload="Deployment/proxy",
    ),
    "budget-waits-for-a-need": Aimed(
        "cache waits for the uncordon, web is not ready without it, and its budget holds the drain.",
        Asked(
            UPGRADE,
            [
                sized("web", 10, 2, marks=builder.said(needs="cache: readiness"), container=builder.READY),
                budget(),
                sized("cache", 800),
                builder.service("cache"),
                sized("api", 800),
            ],
            TWO,
            ["--set=dependencies=on"],
        ),
        needs_verdict=False,
    ),
    "budget-of-a-pod-without-requests": Aimed(
        "proxy always has room, but must run beside web, which waits. Its budget holds the drain.",
        Asked(
            UPGRADE,
            [sized("web", 800), sized("proxy", 0, 2, pod=beside("web")), budget("proxy"), sized("api", 800)],
            TWO,
        ),
        workload="Deployment/proxy",
    ),
    "follower-after-the-return": Aimed(
        "web has moved. When the node returns, db must follow it to a full node.",
        Asked(LOST, [sized("web", 100), sized("db", 600, 1, "StatefulSet", pod=beside("web")), API], TWO),
        workload="StatefulSet/db",
    ),
    "follower-of-a-pod-with-room": Aimed(
        "web always has room elsewhere. When the node returns, db must follow it to a full node.",
        Asked(
            LOST,
            [WEB, sized("db", 500, 1, "StatefulSet", pod=beside("web")), sized("api", 450)],
            workers(1500, 1500, 1500),
        ),
        workload="StatefulSet/db",
    ),
    "job-preempts": Aimed(
        "The Job evicts api, which takes the place of web. The place of api is closed to web.",
        Asked(
            ROLLOUT,
            [
                sized("web", 600, strategy=NO_SURGE, pod=in_pool("a")),
                sized("api", 600, strategy=NO_SURGE),
                nightly("report", 600, IS_HIGH | in_pool("b")),
                HIGH,
            ],
            [worker("n1", 1000, pool="a"), worker("n2", 1000, pool="b")],
        ),
    ),
    "preempted": Aimed("The lost pod preempts web.", Asked(LOST, [WEB, sized("api", 600, pod=IS_HIGH), HIGH], TWO)),
    "preempted-by-an-operator-pod": Aimed(
        "The same with an operator's pod. web may run only on its present node.",
        Asked(
            LOST,
            [
                *running("web", 600, "n1", pod=in_pool("a")),
                *operated("broker", 1500, "n3", priority=100),
                *running("api", 900, "n2", pod=IS_HIGH | in_pool("b")),
                HIGH,
                worker("n1", 1500, pool="a"),
                worker("n2", 1000, pool="b"),
                worker("n3", 1500),
            ],
        ),
        needs_verdict=False,
    ),
    "scratch-disk": Aimed(
        "Each new pod gets a new local disk, so it may move, and the budget waits for it.",
        Asked(
            UPGRADE,
            [
                *running("web", 400, "n1", "n1", pod={"volumes": [{"name": "tmp", "ephemeral": SCRATCH}]}),
                LOCAL,
                budget(),
                *running("api", 900, "n2"),
                *TWO,
            ],
        ),
    ),
}


# When one placement says too little.
_ONE_PLACEMENT = {
    "recreated-on-one-node": Aimed(
        "The first new pod takes a small gap, and its siblings must join it there.",
        Asked(
            ROLLOUT,
            [
                *running("web", 300, "n1", "n1", "n1", strategy=builder.RECREATE, pod=beside("web")),
                *running("api", 900, "n2", strategy=NO_SURGE),
                *workers(1300, 1300),
            ],
        ),
    ),
    "other-order-of-arrival": Aimed(
        "If the small pods come first, the default scores put one on each node, and no node has room for web.",
        Asked(LOST, [sized("web", 700), sized("api", 400), sized("mail", 400), sized("auth", 200)], THREE),
    ),
    "spread-start-passes": Aimed(
        "The spread start has a gap. If web arrives last, the default scores leave none.",
        Asked(LOST, [WEB, sized("api", 300, 3, strategy=NO_SURGE), sized("mail", 200, 2, strategy=NO_SURGE)], THREE),
    ),
}


# What only looks like a shortage.
_NO_SHORTAGE = {
    "stateful-pod-stays": Aimed(
        "db is not replaced while its node is away, so it takes no gap.",
        Asked(LOST, [*running("web", 500, "n1"), *running("db", 500, "n1", kind="StatefulSet"), *workers(1000, 600)]),
        recovers=True,
        needs_verdict=False,
    ),
    "placeholder-is-preempted": Aimed(
        "The spare node has a placeholder of low priority.",
        Asked(LOST, [*running("web", 600, "n1"), *operated("spare", 900, "n2", priority=-10), *TWO]),
        recovers=True,
    ),
    "one-large-replica": Aimed(
        "Only one replica of the neighbour was resized.",
        Asked(
            LOST,
            [
                *running("web", 600, "n1"),
                sized("api", 100, 2),
                pod_of(sized("api", 100), "n2"),
                pod_of(sized("api", 900), "n3", 1),
                *THREE,
            ],
        ),
        recovers=True,
    ),
    "large-pod-preempts-at-start": Aimed(
        "web has the higher priority, so it runs.",
        Asked(CRASH, [sized("web", 600, pod=IS_HIGH), sized("api", 700, 2), HIGH], TWO),
        recovers=True,
    ),
    "one-pending-pod": Aimed(
        "A neighbour has more replicas than nodes. The nodes are nearly empty.",
        Asked(LOST, [sized("web", 100), sized("api", 100, 4, pod=apart("api"))], workers(4000, 4000, 4000)),
        recovers=True,
    ),
    "follower-is-larger": Aimed(
        "A large pod must run beside a small one. The nodes are nearly empty.",
        Asked(
            LOST,
            [sized("web", 100), sized("api", 100), sized("cache", 200, pod=beside("api"))],
            workers(4000, 4000, 4000),
        ),
        recovers=True,
    ),
}


# What a search with fewer nodes, or without a quota, would miss.
_FEWER_NODES_AND_QUOTAS = {
    "daemon-fills-the-quota": Aimed(
        "The DaemonSet on seven nodes leaves no pod of the quota for a surge.",
        Asked(
            ROLLOUT,
            [sized("web", 10, strategy=ONLY_SURGE), sized("agent", 10, kind="DaemonSet"), quota({"pods": 8})],
            workers(*[4000] * 7),
        ),
    ),
    "daemon-exceeds-the-quota": Aimed(
        "The quota allows four pods, and there are six nodes.",
        Asked(CRASH, [sized("agent", 10, kind="DaemonSet"), quota({"pods": 4})], workers(*[4000] * 6)),
        workload="DaemonSet/agent",
    ),
    "label-of-a-runtime-class": Aimed(
        "Only a RuntimeClass reads the label.",
        Asked(
            LOST,
            [sized("web", 100, pod={"runtimeClassName": "vm"}), VM | {"scheduling": in_pool("vm")}],
            workers(4000, 4000, 4000, pool="vm"),
        ),
        recovers=True,
    ),
    "quota-and-an-injected-sidecar": Aimed(
        "The running pod has an injected sidecar, and two such pods exceed the quota.",
        Asked(
            ROLLOUT,
            [
                sized("web", 100, strategy=ONLY_SURGE),
                pod_of(sized("web", 100), "n1", containers=[container("web", 100), container("proxy", 400)]),
                quota({"requests.cpu": "700m"}),
                *workers(4000, 4000),
            ],
        ),
        needs_verdict=False,
    ),
    "quota-at-the-edge": Aimed(
        "The quota has no pod for a surge.",
        Asked(
            ROLLOUT,
            [sized("web", 10, strategy=ONLY_SURGE), sized("db", 10, 2, "StatefulSet"), quota({"pods": 3})],
            workers(4000, 4000),
        ),
    ),
}

AIMED = _BOUND | _WAY_BACK | _ONE_PLACEMENT | _NO_SHORTAGE | _FEWER_NODES_AND_QUOTAS
