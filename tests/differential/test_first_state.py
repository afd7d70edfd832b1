"""At second 0, a drill has exactly the pods and the ready endpoints of its dump, whatever the templates say."""

import json
from collections.abc import Iterator
from random import Random

import pytest
from support.harness.effort import seeds
from support.kubernetes.dumps import Object, condition, container, node, pod, workload

from clusterproof.checker.k8s.drill.model.outcome import Placement, Source
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.request.request import DrillChoice, Request
from clusterproof.models.kubernetes.components.endpoints import answers

pytestmark = pytest.mark.slow

NODES = ("n1", "n2", "n3", "n4")
OWNERS = {"Deployment": "ReplicaSet", "StatefulSet": "StatefulSet", "DaemonSet": "DaemonSet", "Cache": "Cache"}
HEALTH: list[Object] = [{}] * 5 + [{"waiting": "CrashLoopBackOff"}, {"ready": False}, {"ready": False, "age": 3}]
TAINT = {"key": "dedicated", "effect": "NoExecute"}
QUOTA = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "late"}, "spec": {"hard": {"pods": "1"}}}


def application(draw: Random, name: str) -> Iterator[Object]:
    """Yield a Service with pods that differ from their template, which may be unable to make any."""
    kind, nodes = draw.choice([*OWNERS]), draw.choices(NODES, k=draw.randint(1, 4))
    nodes = [*NODES] if kind == "DaemonSet" else nodes
    owner, service = workload(name, len(nodes), kind, cpu=draw.choice(["100m", "9"]))
    spec = owner["spec"]["template"]["spec"]
    if kind == "DaemonSet":
        spec["tolerations"] = [{"operator": "Exists"}]
    elif draw.random() < 0.3:
        spec["nodeSelector"] = {"label": "gone"}
    if kind == "Deployment":
        owner["spec"]["paused"] = draw.random() < 0.3
    service["spec"]["selector"] |= draw.choice([{}, {"injected": "yes"}])
    service["spec"]["ports"] = [{"port": 80, "targetPort": draw.choice([80, "proxy"])}]
    yield from (service,) if kind == "Cache" else (owner, service)
    for number, on in enumerate(nodes):
        made = pod(f"{name}-{number}", on, owner=OWNERS[kind], **draw.choice(HEALTH))
        made["metadata"]["labels"]["injected"] = "yes"
        made["spec"]["containers"].append(container("proxy") | {"ports": [{"name": "proxy", "containerPort": 80}]})
        made["spec"]["tolerations"] = [{"key": "dedicated", "operator": "Exists"}]
        yield made


def random_dump(draw: Random) -> list[Object]:
    """Return nodes that would take few new pods, and three applications."""
    states = [{}, {}, {"unschedulable": True}, {"taints": [TAINT]}]
    nodes = [
        node(name, "a", *draw.choice([(), (condition("DiskPressure", True),)]), **draw.choice(states)) for name in NODES
    ]
    return [*nodes, *(each for name in "abc" for each in application(draw, name)), *draw.choice([[], [QUOTA]])]


@pytest.mark.parametrize("seed", seeds(20))
def test_second_zero_is_the_dump(seed: int) -> None:
    """Each pod has its name, node and readiness, and each ready one answers behind its Service."""
    dump = random_dump(Random(seed))
    pods = {each["metadata"]["name"]: each for each in dump if each["kind"] == "Pod"}
    ready = {name for name, each in pods.items() if each["status"]["conditions"][0]["status"] == "True"}
    texts = {"dump.json": json.dumps({"apiVersion": "v1", "kind": "List", "items": dump})}
    plan = planned_drill(Request(manifests=tuple(texts), texts=texts, drill=DrillChoice()))

    c = Player(plan.cluster).deployed(Placement(Source.REAL)).state

    found = {p: (each.node, each.ready, each.deleting) for p, each in c.pods.items()}
    assert found == {name: (each["spec"]["nodeName"], name in ready, False) for name, each in pods.items()}
    endpoints = [(s, p) for s in c.services for p, e in c.services[s].endpoints.items() if e.condition.conditions.ready]
    assert sorted(endpoints) == sorted((name[0], name) for name in ready)
    assert all(answers(c, p, s) for s, p in endpoints)
