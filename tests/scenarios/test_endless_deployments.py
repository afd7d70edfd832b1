"""A cluster whose first deployment never comes to rest is searched from `kubectl apply`, however it is asked."""

import json
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.harness.commands import run_command, run_on

from clusterproof.testing import PropertyFailed, check, replay, system_from

pytestmark = pytest.mark.usefixtures("in_empty_folder")

EVICTING = {"key": "retired", "effect": "NoExecute"}
HOSTNAME = "kubernetes.io/hostname"


def node(name: str, *taints: dict[str, str]) -> dict[str, Any]:
    """Return a worker with room for all pods."""
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "labels": {HOSTNAME: name}},
        "spec": {"taints": [*taints]},
        "status": {"allocatable": {"cpu": 8, "memory": "8Gi", "pods": 110}},
    }


def deployment(name: str, **spec: object) -> dict[str, Any]:
    """Return a Deployment of one pod, with further fields of that pod."""
    labels = {"app": name}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": name, "image": "shop:1"}], **spec}}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name},
        "spec": {"selector": {"matchLabels": labels}, "template": template},
    }


NODES = [node("new"), node("old", EVICTING)]
PINNED = deployment("shop", nodeName="old")
"""Each of its pods is evicted at once."""


@pytest.mark.parametrize("words", ["prove --event=rollout", "explore", "prove --fault=crash-node --timing=untimed"])
def test_a_deployment_that_never_ends_is_refuted(words: str) -> None:
    """The first screen shows the loop from `kubectl apply`, and its trace can be replayed."""
    ran = run_on(f"{words} --out=traces", PINNED, nodes=NODES)

    assert ran.code == 1
    for expected in ("even without an event", "kubectl.apply_document", "taint-eviction.delete", "repeat forever"):
        assert expected in ran.screen
    assert run_command("replay", "traces/replicas-converge-Deployment-shop.json").code == 0


def test_the_mended_deployment_is_proved_from_its_placements() -> None:
    """Without nodeName the deployment ends, so the check begins with running pods."""
    ran = run_on("prove --event=rollout -v", deployment("shop"), nodes=NODES)

    assert ran.code == 0
    assert "the check begins when all pods run" in ran.screen


def test_a_search_from_apply_that_nobody_asked_for_proves_nothing() -> None:
    """A property that the loop does not break stays UNDETERMINED, and the report says where the search began."""
    ran = run_on("prove --event=container-crash --property=node-capacity -v", PINNED, nodes=NODES)

    assert ran.code == 3
    assert "the cluster never stops changing, so the search began there and proves nothing" in ran.screen
    assert "the check begins with an empty cluster" in ran.screen
    assert "the check begins when all pods run" not in ran.screen


def test_a_deployment_that_ends_only_in_some_placements_is_refuted() -> None:
    """A pod that must follow another one to the tainted node is evicted there every 30 seconds."""
    beside = {"labelSelector": {"matchLabels": {"app": "cache"}}, "topologyKey": HOSTNAME}
    shop = deployment(
        "shop",
        tolerations=[{**EVICTING, "operator": "Exists", "tolerationSeconds": 30}],
        affinity={"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [beside]}},
    )
    cache = deployment("cache", tolerations=[{"operator": "Exists"}])
    ran = run_on("prove --event=container-crash --out=traces", cache, shop, nodes=NODES)

    assert ran.code == 1
    assert "REFUTED for shop, even without an event" in ran.screen
    assert "the cluster may never stop changing" in ran.screen
    assert run_command("replay", "traces/replicas-converge-Deployment-shop.json").code == 0


def test_a_toleration_ends_on_a_healthy_node_without_a_clock() -> None:
    """An untimed check lets the wait for a lasting taint run out, too."""
    shop = deployment("shop", nodeName="old", tolerations=[{**EVICTING, "operator": "Exists", "tolerationSeconds": 30}])
    ran = run_on("prove --event=container-crash --timing=untimed", shop, nodes=NODES)

    assert ran.code == 1
    assert "taint-eviction.delete" in ran.screen


@pytest.mark.parametrize("is_copy", [False, True])
def test_a_test_gets_the_same_counterexample(is_copy: bool) -> None:
    """`check` fails for a result of `system_from` and for a copy of it, with a trace that begins without pods."""
    Path("nodes.yaml").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": NODES}))
    system = system_from(
        manifests=[PINNED], nodes="nodes.yaml", faults={"crash-node": 1}, properties=["replicas-converge"]
    )
    system = attrs.evolve(system) if is_copy else system

    with pytest.raises(PropertyFailed, match="repeat forever") as failed:
        check(system)
    states = replay(system, str(failed.value).partition("replay(system, '")[2].partition("'")[0])

    assert not states[0].pods
    assert any(each.pods for each in states)
