"""Tiny clusters whose nodes are nearly full, and a check of them."""

from collections.abc import Iterable
from typing import Any

from support.harness.commands import Ran, run_on
from support.kubernetes.builder import Object, node, requests, workload


def nodes(count: int, pool: str = "", cpu: int = 2, **spec: Any) -> list[Object]:
    """Return equal workers, which are named after their pool."""
    labels = {"pool": pool} if pool else {}
    return [node(f"{pool or 'node'}-{n}", labels, {"cpu": cpu}, **spec) for n in range(1, count + 1)]


def asking(name: str, cpu: object = 2, replicas: int = 1, pool: str = "", **fields: Any) -> Object:
    """Return a workload whose pods request some cores, and may select a pool."""
    pod = {**({"nodeSelector": {"pool": pool}} if pool else {}), **fields.pop("pod", {})}
    return workload(name, requests(cpu=cpu), replicas=replicas, pod=pod, **fields)


def checked(objects: Iterable[Object | str], workers: Iterable[Object], *words: str, command: str = "check") -> Ran:
    """Check some objects on some nodes in the current folder: by default for a lost worker, and without trials."""
    events = [] if any(each.startswith("--event") for each in words) else ["--event=worker-lost"]
    return run_on([command, *events, *words], *objects, nodes=workers)


def cell_of(found: Ran, name: str = "web") -> tuple[str, list[str]]:
    """Return what the only cell of a Deployment reads, and the codes of its limits."""
    [cell] = [each for each in found.data["cells"] if each["workload"] == f"Deployment/{name}"]
    return cell["shown"], [each["code"] for each in cell["limits"]]
