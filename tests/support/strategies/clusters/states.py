"""The states in which a dump may catch a workload. Most are illnesses, but a start and a rollout are none."""

from collections.abc import Callable, Sequence
from random import Random

from support.kubernetes import dumps
from support.kubernetes.builder import Object
from support.kubernetes.tight_clusters import PENDING
from support.strategies.clusters.parts import (
    App,
    Health,
    Node,
    Owner,
)
from support.strategies.clusters.placing import allows
from support.strategies.clusters.running import Running

State = Callable[[Random, Running, App], None]


def healthy(_: Random, __: Running, ___: App) -> None:
    """Change nothing."""


def crashing(chance: Random, running: Running, app: App) -> None:
    """Let containers exit again and again."""
    for pod in _one_or_all(chance, running.pods[app]):
        _set_unready(pod, waiting="CrashLoopBackOff", restarts=280, last_exit=("Error", 60))


def without_image(chance: Random, running: Running, app: App) -> None:
    """Let pods wait for their image."""
    for pod in _one_or_all(chance, running.pods[app]):
        _set_unready(pod, waiting="ImagePullBackOff")
        pod["status"]["phase"] = "Pending"


def unready(chance: Random, running: Running, app: App) -> None:
    """Let pods fail their readiness probe for a day."""
    for pod in _one_or_all(chance, running.pods[app]):
        _set_unready(pod)


def pending(_: Random, running: Running, app: App) -> None:
    """Let the scheduler refuse a pod, for a reason that the dump need not show."""
    running.pods[app][-1] = app.dumped_pod(len(app.homes) - 1, PENDING)


def stuck_terminating(chance: Random, running: Running, app: App) -> None:
    """Let a finalizer hold a deleted pod."""
    pod = running.pods[app][0]
    pod["metadata"]["finalizers"] = ["example.com/backup"]
    _delete(chance, running, app, pod)


def dead_node(chance: Random, running: Running, app: App) -> None:
    """Let the node of a pod be dead."""
    node = next(each for each in running.cluster.nodes if each.name == app.homes[0])
    node.health = Health.NOT_READY
    evict_from(chance, running, node)


def starting(_: Random, running: Running, app: App) -> None:
    """Let a pod be a few seconds old."""
    _set_unready(running.pods[app][-1], age=3)


def rolling_out(chance: Random, running: Running, app: App) -> None:
    """Let the first pod of a new revision start, beside the old ones if the strategy has a surge."""
    if app.kind == "Deployment" and app.spec.get("strategy", {}).get("rollingUpdate", {}).get("maxSurge"):
        _add_pod(chance, running, app)
    labels = running.pods[app][-1]["metadata"]["labels"]
    labels["pod-template-hash" if "pod-template-hash" in labels else "controller-revision-hash"] = "r2"
    (owner,) = running.pods[app][-1]["metadata"]["ownerReferences"]
    owner["name"] = owner["name"].replace("-r1", "-r2")
    starting(chance, running, app)


ILLNESSES = (crashing, without_image, unready, pending, stuck_terminating, dead_node)
STATES = (healthy, starting, rolling_out, *ILLNESSES)


def evict_from(chance: Random, running: Running, node: Node) -> None:
    """Delete the pods of a dead node, except those of DaemonSets. They all stay, because no kubelet confirms it."""
    for app, pods in running.pods.items():
        for pod in [each for each in pods if each["spec"].get("nodeName") == node.name]:
            if app.kind == "DaemonSet":
                _set_unready(pod)
            else:
                _delete(chance, running, app, pod)


def _one_or_all(chance: Random, pods: Sequence[Object]) -> Sequence[Object]:
    return chance.choice((pods[:1], pods))


def _set_unready(pod: Object, **how: object) -> None:
    pod["status"] = dumps.pod(pod["metadata"]["name"], pod["spec"].get("nodeName", PENDING), ready=False, **how)[
        "status"
    ]


def _delete(chance: Random, running: Running, app: App, pod: Object) -> None:
    """Only a ReplicaSet replaces a pod that still exists."""
    pod["metadata"]["deletionTimestamp"] = dumps.ago(dumps.HOUR)
    _set_unready(pod)
    if app.kind == "Deployment" and app.owner is not Owner.OPERATOR:
        _add_pod(chance, running, app)


def _add_pod(chance: Random, running: Running, app: App) -> None:
    """Add a pod where the rules allow it and no disk holds it back. Its node grows, so that it stays as tight."""
    nodes = [
        each for each in running.cluster.nodes if each.health is Health.OPEN and allows(running.cluster, app, each)
    ]
    home = PENDING
    if nodes and "volumes" not in app.pod:
        node = chance.choice(nodes)
        node.size, home = node.size + app.size, node.name
    running.pods[app].append(app.dumped_pod(len(running.pods[app]), home))
