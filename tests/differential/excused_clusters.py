"""The examples of intended differences that need described nodes."""

from __future__ import annotations

from support.kubernetes.builder import READY, budget, init, service, with_metadata
from support.kubernetes.tight_clusters import Asked, in_pool, running, sized, worker, workers

_POOLS = [worker("n1", 4000, pool="a"), worker("n2", 4000, pool="b")]
_GROWING = {"karpenter.sh/nodepool": "main"}
_WAITS = init("until nc -z db 80; do sleep 1; done")

EXCUSED = {
    "lonely-daemon": Asked(
        "worker-lost", [sized("agent", 100, kind="DaemonSet", pod=in_pool("b")), service("agent")], _POOLS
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
    "drain-waits-for-its-server": Asked(
        "upgrade",
        [
            *_POOLS,
            *running("db", 100, "n2", container=READY, pod=in_pool("b")),
            *running("web", 100, "n2", "n2", container=READY, pod=_WAITS),
            *(service("db"), service("web"), budget("web")),
        ],
    ),
}
