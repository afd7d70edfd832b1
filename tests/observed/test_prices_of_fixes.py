"""A real control plane does the harm that the words of a fix announce."""

from typing import Any

import pytest
from observed.installation import Installation
from observed.objects import is_ready
from support.kubernetes.builder import ZONE, Object, disk, mounts, node, read, requests, workload

from clusterproof.checker.k8s.cluster.facts.targets import CheckedTargets
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.catalogue.spread import over_workers, over_zones
from clusterproof.models.kubernetes.manifests.patches import merged

pytestmark = pytest.mark.slow

LARGE, FULL = {"cpu": "32", "memory": "64Gi", "pods": "110"}, {"cpu": "100m", "memory": "64Gi", "pods": "110"}


def fix_for(make: Any, *objects: Object) -> Fix:
    """Return a fix of the catalogue for Deployment/web."""
    return make(CheckedTargets([read(*objects)], ())("Deployment/web"))


def refused_pods(installation: Installation) -> int:
    """Return the number of pods that the scheduler has refused for their spread."""
    conditions = (each for pod in installation.pods() for each in pod["status"].get("conditions", ()))
    return sum("topology spread" in each.get("message", "") for each in conditions)


@pytest.mark.parametrize("make", [over_workers, over_zones])
def test_a_spread_waits_for_a_full_place(installation: Installation, make: Any) -> None:
    """Two of six pods run, although two nodes have room for all."""
    web = workload(container=requests(cpu="1"), replicas=6)
    fix = fix_for(make, web)
    installation.add_workers(
        node(name, {ZONE: name}, size) for name, size in {"a": LARGE, "b": LARGE, "c": FULL}.items()
    )

    installation.apply(merged(web, fix.patches[0]))

    installation.client.wait("two pods are ready", lambda: sum(map(is_ready, installation.pods())) == 2)
    assert installation.client.happens_within(30, lambda: refused_pods(installation) == 4)
    assert "may stay Pending" in fix.drawback


def test_a_spread_over_zones_waits_for_a_shared_disk(installation: Installation) -> None:
    """The disk stays in its zone, so the rollout of the fix hangs."""
    web = workload(pod=mounts("data"), replicas=2)
    fix = fix_for(over_zones, web, disk())
    installation.add_workers(node(name, {ZONE: name}, LARGE) for name in "ab")
    installation.apply(disk(), web)
    installation.wait_until_whole()

    installation.apply(merged(web, fix.patches[0]))

    assert installation.client.happens_within(30, lambda: refused_pods(installation) == 1)
    assert "every zone can mount" in fix.condition
