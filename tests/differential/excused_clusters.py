"""The examples of intended differences that need described nodes."""

from support.kubernetes import dumps
from support.kubernetes.builder import HOSTNAME, service, with_metadata
from support.kubernetes.tight_clusters import Asked, in_pool, operated, running, sized, worker, workers

_POOLS = [worker("n1", 4000, pool="a"), worker("n2", 4000, pool="b")]
_GROWING = {"karpenter.sh/nodepool": "main"}

EXCUSED = {
    "lonely-daemon": Asked(
        "worker-lost", [sized("agent", 100, kind="DaemonSet", pod=in_pool("b")), service("agent")], _POOLS
    ),
    "pinned-by-an-operator": Asked(
        "worker-lost",
        [
            *(*workers(4000, 2000), *running("web", 100, "n2")),
            *(*operated("api", 3000, "n1", nodeSelector={HOSTNAME: "n1"}), service("api")),
        ],
    ),
    "full-after-a-move": Asked(
        "worker-lost",
        [
            *(*workers(4000, 2000), worker("n3", 2000, unschedulable=True)),
            *(*running("web", 2000, "n1"), *running("api", 2000, "n3"), service("web"), service("api")),
        ],
    ),
    "pool-can-grow": Asked(
        "rollout",
        [
            *(with_metadata(each, labels=each["metadata"]["labels"] | _GROWING) for each in workers(4000, 4000)),
            *(*running("web", 3000, "n1", "n2"), service("web")),
        ],
    ),
}

_WEB = [*workers(4000, 4000), *running("web", 100, "n1")]

OTHER_FORMS = {
    "broken-neighbour": Asked(
        "container-crash", [*_WEB, dumps.pod("db-0", "n2", owner="BrokerSet", waiting="CrashLoopBackOff")]
    ),
    "rollout-of-an-operator": Asked("rollout", [*_WEB, *running("api", 3000, "n1", "n2")]),
}
