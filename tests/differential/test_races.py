"""Where steps of a deployment race, a check begins in the same states as with `--reductions off`."""

import random
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.harness.effort import seeds
from support.kubernetes.clusters import (
    CPU,
    EARLY,
    USED,
    autoscaler,
    claim,
    daemon_set,
    deployment,
    limit_range,
    manifests,
    pod,
    quota,
    replica_set,
    service,
    stateful_set,
    topology,
    webhook,
)

from clusterproof import System
from clusterproof.checker.check import check_system
from clusterproof.checker.k8s.simulator.placements import SIMULATED
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.symmetry.exchanged import with_exchanged_states
from clusterproof.checker.testing import system_from
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.setup.initial import deployed
from clusterproof.models.kubernetes.setup.initial.deployed import Searches, StableStates
from clusterproof.models.kubernetes.state import Cluster

NAMED = "nodeName: kind-worker"
HIGH = "priorityClassName: high"
IMPORTANT = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10}"
BY_HAND = EARLY.replace("ebs.csi.aws.com", "kubernetes.io/no-provisioner")
PORT = "ports: [{containerPort: 80, hostPort: 80}]"
NEAR_WEB = (
    "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
    "[{topologyKey: kubernetes.io/os, labelSelector: {matchLabels: {app: web}}}]}}"
)
BESIDE_DB = NEAR_WEB.replace("kubernetes.io/os", "kubernetes.io/hostname").replace("app: web", "app: db")
OTHER_QUOTA = quota("count/deployments.apps: '5'").replace("name: all", "name: other")
SMALL_PODS = limit_range("type: Container, max: {cpu: '1'}")
LARGE_POD = pod(app="large").replace("image: web", "image: web, resources: {limits: {cpu: '2'}}")


def volume(name: str) -> str:
    """Return a PersistentVolume that any claim of the class `fast` may get."""
    spec = "capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageClassName: fast, nfs: {server: a, path: /}"
    return f"{{apiVersion: v1, kind: PersistentVolume, metadata: {{name: {name}}}, spec: {{{spec}}}}}"


def user_of(name: str) -> tuple[str, str]:
    """Return a claim of the class `fast`, and a pod that uses it."""
    return claim("storageClassName: fast", name=name), pod(USED.replace("Name: data", f"Name: {name}"), name=name)


def deploy(
    *documents: str, reductions: bool = True, searches: Searches | None = None, **nodes: Any
) -> tuple[System[Cluster], StableStates]:
    """Return a system without faults, and what the search for its initial states found."""
    scope = Scope(default_faults=False, reductions=reductions)
    system, found = cluster_system(
        [manifests(*documents)], topology(mapped=False, **nodes), scope, remember=remember, searches=searches
    )
    assert found is not None
    assert found.complete
    return system, found


def starts(*documents: str, **options: Any) -> set[Cluster]:
    """Return the initial states with those that only exchange ids, in a form that can be compared."""
    system = with_exchanged_states(deploy(*documents, **options)[0], always=True)
    return {attrs.evolve(c, scope=None) for c in system.initial_states}


RACES: dict[str, tuple[tuple[str, ...], dict[str, int], int]] = {
    "a quota for one of two pods": ((quota("pods: '1'"), deployment(), replica_set()), {}, 2),
    "a quota after its pods": ((deployment(2), quota("pods: '1'")), {}, 2),
    "a quota and a bare pod": ((quota("pods: '1'"), replica_set(), pod()), {}, 2),
    "a quota of ReplicaSets": ((quota("count/replicasets.apps: '1'"), deployment(), replica_set()), {}, 2),
    "a quota that wants requests": ((replica_set(), quota("requests.cpu: '1'")), {}, 2),
    "a quota and ordinals": ((quota("pods: '2'"), stateful_set(2), daemon_set()), {}, 2),
    "a quota that waits for another": ((deployment(2), OTHER_QUOTA, quota("pods: '1'")), {}, 2),
    "a pod that waits for a quota": ((quota("pods: '1'"), replica_set(), OTHER_QUOTA, pod()), {}, 2),
    "room after a refused pod": ((SMALL_PODS, deployment(), LARGE_POD, replica_set()), {"pods": 1}, 2),
    "a named node without room": ((replica_set(), pod(NAMED)), {"pods": 1}, 2),
    "a named node and a host port": (
        (deployment(container=PORT, spec=NAMED), pod().replace("image: web", f"image: web, {PORT}")),
        {},
        2,
    ),
    "two pods that name one node": ((pod(NAMED, name="a"), pod(NAMED, name="b")), {"pods": 1}, 2),
    "one volume for two claims": ((BY_HAND, volume("only"), *user_of("a"), *user_of("b")), {}, 2),
    "one disk for two nodes": (
        (claim(), pod(USED, name="a"), pod(f"{USED}, {NEAR_WEB}", name="b", app="b")),
        {"workers": 2},
        2,
    ),
    "a DaemonSet and a disk for one pod": ((claim(modes="ReadWriteOncePod"), daemon_set(pod=USED), pod(USED)), {}, 2),
    "a named node and a disk for one pod": (
        (
            EARLY,
            claim("storageClassName: fast", modes="ReadWriteOncePod"),
            pod(USED, name="a"),
            pod(f"{USED}, {NAMED}"),
        ),
        {},
        2,
    ),
    "preemption": ((IMPORTANT, deployment(), service(), pod(HIGH, app="b")), {"pods": 1}, 2),
    "an autoscaler that adds a pod": ((deployment(container=CPU), autoscaler(2, 3)), {}, 1),
    "an autoscaler that prevents a pod": (
        (stateful_set(2), autoscaler(1, 1, target="StatefulSet", name="db"), pod(BESIDE_DB)),
        {"workers": 2},
        4,
    ),
    "a webhook": ((webhook(), deployment(), service(), replica_set()), {}, 1),
    "four equal workers": ((replica_set(2),), {"workers": 4}, 16),
}


@pytest.mark.parametrize(("documents", "nodes", "least"), RACES.values(), ids=RACES)
def test_the_same_states_as_without_reductions(documents: tuple[str, ...], nodes: dict[str, int], least: int) -> None:
    """Whoever wins a race for a quota, for room or for a volume, the result is an initial state."""
    found = starts(*documents, **nodes)

    assert found == starts(*documents, reductions=False, **nodes)
    assert found == starts(*documents, searches=SIMULATED, **nodes)
    assert len(found) >= least


def test_a_quota_with_room_for_all_costs_no_orders() -> None:
    """If a quota refuses nothing in the end, it has refused nothing before, so one order is enough."""
    _, found = deploy(quota("pods: '4'"), deployment(3), replica_set())

    assert found.visited < 50


def test_without_reductions_no_placement_is_left_out() -> None:
    """Without reductions, a pod begins on each of four equal workers, and the system exchanges nothing."""
    system, _ = deploy(pod(), workers=4, reductions=False)

    assert (len(system.initial_states), system.exchanged) == (4, {})


def test_nothing_is_proved_if_the_orders_are_too_many(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the search of all orders stops at its limit, a test gets the states that were found, and no proof."""
    monkeypatch.setattr(deployed, "MAX_STATES", 200)
    (tmp_path / "web.yaml").write_text("\n---\n".join([deployment(2, container=CPU), autoscaler(1, 1)]))
    system = system_from(manifests=[str(tmp_path / "web.yaml")], properties=["no-double-binding"])

    assert {each.verdict for each in check_system(system).properties} == {Verdict.UNDETERMINED}


@pytest.mark.parametrize("spec", [NAMED, ""])
def test_a_preemption_that_never_ends_is_noticed(spec: str) -> None:
    """A deployment is endless if each successor of a preempted pod names the node, and so takes the place again."""
    _, found = deploy(IMPORTANT, deployment(spec=spec), daemon_set(pod=HIGH), pods=1)

    assert found.endless == (spec == NAMED)


@pytest.mark.parametrize(("complete", "endless"), [(True, False), (False, False), (True, True)])
def test_later_manifests_keep_the_gaps_of_earlier_ones(complete: bool, endless: bool) -> None:
    """The states after two versions of the manifests are not all if those after the first version were not."""
    results = iter([{"complete": complete, "endless": endless}, {}])

    def every(system: System[Cluster], **options: Any) -> StableStates:
        return attrs.evolve(deployed.deployed_states(system, **options), **next(results))

    versions, scope = [manifests(pod()), manifests(service())], Scope(default_faults=False, deployed=2)
    _, found = cluster_system(versions, topology(mapped=False), scope, searches=Searches(every=every))

    assert found is not None
    assert (found.complete, found.endless) == (complete, endless)


NAMED_BESIDE_A_DAEMON = 355002981
"""The pod of a Deployment names the worker, whose only place a DaemonSet of a higher priority wants."""


@pytest.mark.parametrize("seed", [*seeds(6), NAMED_BESIDE_A_DAEMON])
def test_random_clusters_have_the_same_states_as_without_reductions(seed: int) -> None:
    """Two workloads with random demands on a small worker begin in the same states, in any order of the documents.

    The exception is a preemption that never ends in the first order. The reduced search then tries no other order,
    and reports that its states support no proof.
    """
    chance = random.Random(seed)
    specs = [chance.choice(["", NAMED, NEAR_WEB, USED, HIGH]) for _ in range(4)]
    workloads = deployment(spec=specs[0]), stateful_set(1, pod=specs[1]), daemon_set(pod=specs[2]), pod(specs[3])
    documents = [*chance.sample(workloads, 2), IMPORTANT, claim(), quota(f"pods: '{chance.randint(1, 3)}'")]
    chance.shuffle(documents)
    pods = chance.randint(1, 2)

    expected = starts(*documents, reductions=False, pods=pods)

    for searches in (None, SIMULATED):
        if {NAMED, HIGH} <= {*specs} and (found := deploy(*documents, searches=searches, pods=pods)[1]).endless:
            assert not found.states or starts(*documents, searches=searches, pods=pods) <= expected
        else:
            assert starts(*documents, searches=searches, pods=pods) == expected
