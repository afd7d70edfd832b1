"""Equal pods: of several placements that only exchange them, exactly one is checked."""

from collections import Counter
from collections.abc import Iterable
from typing import Any

import attrs
import pytest
from support.harness.effort import only_if_full
from support.kubernetes.clusters import (
    WORKER,
    autoscaler,
    deployment,
    disruption_budget,
    job,
    pod,
    replica_set,
    service,
    small_system,
)

from clusterproof import Claims, Map, System, always, claim, state
from clusterproof.checker.check import check_system
from clusterproof.checker.testing import PropertyFailed, assert_fixed
from clusterproof.models.kubernetes.setup.initial import equal_pods as module
from clusterproof.models.kubernetes.setup.initial.equal_pods import PodSymmetry
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.runtime.compiled import Compiled

APART = (
    "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: "
    "{labelSelector: {matchLabels: {app: web}}, topologyKey: kubernetes.io/hostname}}]}}"
)
CLUSTERS = {
    "a Deployment": (deployment(3), service(), disruption_budget()),
    "with a bare pod": (deployment(2), pod()),
    "with a ReplicaSet": (deployment(2), replica_set(2)),
    "with a Job": (deployment(2), job()),
    "apart": (deployment(3, spec=APART), service()),
    "with an autoscaler": (deployment(2, container="resources: {requests: {cpu: 200m}}"), autoscaler(1, 2)),
}


@state
class Chosen:
    """Some pods with a number each, and perhaps one that is the leader."""

    numbers: Map[PodId, int]
    leader: PodId | None = None


def placements(system: System[Cluster]) -> Iterable[object]:
    """Return for each initial state which worker has how many pods of which workload."""
    for cluster in system.initial_states:
        yield frozenset(Counter((p.owner, p.node, p.phase) for p in cluster.pods.values()).items())


@pytest.fixture
def told_apart(monkeypatch: pytest.MonkeyPatch) -> Any:
    """Return a function that makes a system whose placements distinguish all pods, or none."""

    def make(documents: tuple[str, ...], *, apart: bool, **options: Any) -> System[Cluster]:
        monkeypatch.setattr(module, "MIN_POOL_SIZE", 1_000 if apart else 1)
        return small_system(*documents, workers=2, scheduler="highest-score", **options)

    return make


@pytest.mark.slow
@pytest.mark.parametrize("documents", CLUSTERS.values(), ids=CLUSTERS)
def test_every_placement_is_there_under_other_names(documents, told_apart):
    """Every way to place so many pods is found, and exactly once."""
    every = list(placements(told_apart(documents, apart=True)))
    found = list(placements(told_apart(documents, apart=False)))

    assert set(found) == set(every)
    assert len(found) == len(set(found)) < len(every)


@pytest.mark.slow
def test_a_pod_that_the_user_may_delete_is_not_equal(told_apart):
    """If the user may delete one certain pod, it matters which of the pods it is, so every placement is checked."""
    deleted = {"actions": {"delete-pod": 1}, "targets": {"delete_pod": ("web-b",)}}

    every, found = (told_apart((deployment(2),), apart=apart, **deleted).initial_states for apart in (True, False))

    assert len(found) == len(every)


@always
def the_first_worker_works(c: Cluster) -> Claims:
    """Refuted if a container on the first worker crashes."""
    here = [container for container in c.containers.values() if container.node == WORKER]
    yield claim(all(container.state is ContainerState.RUNNING for container in here), "its containers run")


@pytest.mark.slow
def test_own_properties_are_judged_in_every_placement(told_apart):
    """A property of a user may name a certain pod, so every placement is checked."""
    own = {"properties": [the_first_worker_works]}

    every, found = (told_apart((deployment(2),), apart=apart, **own).initial_states for apart in (True, False))

    assert len(found) == len(every)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["web-a", "web-b"])
def test_a_pinned_test_finds_the_placement_of_its_pods(name, told_apart):
    """Steps that break a property in an exchanged placement still break it, whichever placement is checked."""
    system = told_apart((deployment(2),), apart=False, faults={"crash-container": 1}, properties=[])
    system = attrs.evolve(system, properties=[the_first_worker_works])

    assert len(system.initial_states) == 1
    with pytest.raises(PropertyFailed):
        assert_fixed(system, [f"fault.crash_container({name})"], property_name="the-first-worker-works")


@pytest.mark.slow
@pytest.mark.parametrize(
    "options",
    [
        {"faults": {"crash-node": 1}},
        *only_if_full({"actions": {"delete-pod": 1}}),
        {"actions": {"drain": 1}, "drains": [WORKER]},
        *only_if_full({"actions": {"scale": 1}, "scales": (1,)}),
    ],
    ids=str,
)
def test_the_states_are_the_same_up_to_names(options, told_apart):
    """A search that merges states with equal pods finds as many from these placements as from all, and the same."""
    documents = deployment(2), service()
    every, found = (
        check_system(told_apart(documents, apart=apart, **options), engine="learned", sliced=False, symmetry=True)
        for apart in (True, False)
    )

    assert found.symmetry == every.symmetry != "none"
    assert found.states == every.states > 1
    answers, expected = (Counter((p.name, p.verdict) for p in result.properties) for result in (found, every))
    assert answers == expected  # an answer about one pod may be about an equal one


def test_a_pod_that_a_value_mentions_has_its_name():
    """States are equal up to the names of pods only if no value contains one of these names."""
    names = (PodId("a"), PodId("b"))
    numbers = Map({names[0]: 1, names[1]: 2}), Map({names[0]: 2, names[1]: 1})
    starts = [Chosen(numbers=each, leader=leader) for leader in (None, *names) for each in numbers]
    compiled = Compiled(System(name="chosen", initial=starts, components=[]))
    without_names = PodSymmetry(compiled, [names])

    keys = [without_names.key(row) for row in compiled.initial_rows()]

    assert keys[0] == keys[1]
    assert len(set(keys)) == len(keys) - 1


@pytest.mark.slow
def test_the_check_says_so():
    """The assumptions of a check name the equal pods."""
    small, large = (small_system(deployment(replicas), workers=2).assumptions for replicas in (4, 5))
    equal = "the pods web-a, web-b, ... are equal, so placements that only exchange them are checked once"

    assert equal in large
    assert equal not in small
