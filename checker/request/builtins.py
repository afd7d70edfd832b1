"""The built-in systems, by name."""

import importlib
from collections.abc import Callable
from typing import Any

import attrs

from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import ActionChoice, Request
from clusterproof.system import System
from clusterproof.wording import dashed

DEFAULT = "hello-server"

CLASSICS = {
    "two-phase-commit": "clusterproof.models.two_phase_commit",
    "philosophers": "clusterproof.models.philosophers",
    "mini-cluster": "clusterproof.models.mini_cluster",
    "paxos": "clusterproof.models.paxos",
    "raft": "clusterproof.models.raft",
    "snapshot": "clusterproof.models.snapshot",
    "otofu": "clusterproof.models.kubernetes.examples.otofu.otofu",
    "application": "clusterproof.models.kubernetes.examples.application.application",
}

MAX_SIZE = 20
"""The largest parameter for the small examples, whose number of states grows fast."""

CLUSTERS = {
    "shop": "An address, three web pods whose probe asks a cart with one pod, and a database.",
    "hello-server": "Three replicas behind a NodePort, on a kind cluster with two workers.",
    "config-map-trap": "A rollout that changes the port in a ConfigMap, but not in the probes and the Service.",
    "anti-affinity": "Three replicas that may not share a node, on two workers.",
}


def names() -> tuple[str, ...]:
    """All names."""
    return (*CLUSTERS, *CLASSICS)


def classic(name: str) -> System[Any] | Callable[..., System[Any]]:
    """One of the small examples, or the function that builds it."""
    made: System[Any] | Callable[..., System[Any]] = importlib.import_module(CLASSICS[name]).system
    return made


def doc(name: str) -> str:
    """The description of a system, in one line."""
    if name in CLUSTERS:
        return CLUSTERS[name]
    return (importlib.import_module(CLASSICS[name]).__doc__ or "").partition("\n")[0]


def with_manifests(request: Request) -> Request:
    """The request for a cluster, with the files of a built-in one if it has none of its own."""
    if request.manifests and not request.target:
        return request
    return built_in_request(dashed(request.target) or DEFAULT, request)


def built_in_request(name: str, request: Request) -> Request:
    """The request for a built-in cluster, with its files."""
    from clusterproof.models.kubernetes import builtin

    directory = builtin.path(name)
    if request.manifests:
        raise UsageError(f"give {name} or manifests, not both: clusterproof prove {request.manifests[0]}")
    second: tuple[ActionChoice, ...] = ()
    if (directory / "second.yaml").is_file() and not any(each.action == "apply" for each in request.actions):
        second = (ActionChoice(action="apply", object_name=str(directory / "second.yaml")),)
    cluster = directory / "cluster.yaml"
    return attrs.evolve(
        request,
        manifests=(str(directory / "manifests.yaml"),),
        cluster=request.cluster or (str(cluster) if cluster.is_file() else ""),
        actions=(*second, *request.actions),
    )
