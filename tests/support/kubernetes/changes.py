"""The workload of the tests of `drill --from`."""

from typing import Any

from support.kubernetes import builder


def workload(name: str = "web", container: builder.Fields | None = None, **fields: Any) -> builder.Object:
    """Return a workload of two pods, which answers during a rollout."""
    main = {"name": "main", "image": "main:1", **builder.pause(5), **(container or {})}
    return builder.workload(name, main, **{"replicas": 2, **fields})


def mounting(name: str) -> builder.Object:
    """Return the workload `web` with a claim."""
    return workload(pod=builder.mounts(name))
