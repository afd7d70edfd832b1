"""What a drill leaves out to be quick changes no answer."""

from __future__ import annotations

import attrs
import pytest
from support.kubernetes.group_manifests import AWAY_FROM, budget, daemon_set, service, workload

from clusterproof.checker.drill.fixes import confirmation
from clusterproof.checker.drill.fixes.trials import with_fixes
from clusterproof.checker.drill.model.events import BY_NAME, EVENTS, Event
from clusterproof.checker.drill.model.placement import WITH_SIZES
from clusterproof.checker.drill.outcomes.cluster_drill import Sampling, drill_cluster
from clusterproof.checker.drill.outcomes.player import Player
from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.checker.drill.plan.independence import are_independent
from clusterproof.checker.drill.simulate import strikes
from clusterproof.checker.drill.simulate.building import drilled_cluster
from clusterproof.checker.drill.simulate.capacity import has_ample_capacity
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.models.kubernetes.api import Topology
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

BY_ZONE = (
    f"topologySpreadConstraints: [{{maxSkew: 1, topologyKey: {ZONE}, whenUnsatisfiable: DoNotSchedule, "
    "labelSelector: {matchLabels: {app: spread}}}]"
)
SPREAD = [workload("spread", replicas=2, spec=BY_ZONE), service("spread")]
MIXED = [
    *SPREAD,
    workload("one"),
    service("one"),
    workload("apart", replicas=2, spec=AWAY_FROM.format("apart")),
    service("apart"),
    budget("apart"),
    daemon_set("agent"),
]


def in_two_zones(workers: int) -> Topology:
    """Return workers with four cores each."""
    topology = managed_topology(workers)
    nodes = (attrs.evolve(n, labels={**n.labels, ZONE: f"zone-{i % 2}"}) for i, n in enumerate(topology.nodes))
    return attrs.evolve(topology, nodes=tuple(nodes))


def cluster_of(documents: list[str]) -> DrilledCluster:
    """Return the manifests on four workers."""
    manifests = load_document_texts([("k8s.yaml", "---\n".join(documents))])
    return drilled_cluster(manifests, applications(manifests), in_two_zones(4), sizes=())


def cells(cluster: DrilledCluster, events: tuple[Event, ...], sampling: Sampling) -> dict[tuple[str, str], object]:
    """Return the outcome, its length and its likelihood for each Service and event."""
    rows = drill_cluster(cluster, events, sampling, Runner()).rows.values()
    return {(row.name, e): (o.grade, o.seconds, o.likelihood) for row in rows for e, o in row.outcomes.items()}


@pytest.mark.slow
def test_skipped_strikes_change_no_answer() -> None:
    """Striking every worker, zone and pod in every placement gives the same outcomes and likelihoods."""
    cluster = cluster_of(MIXED)

    quick = cells(cluster, EVENTS, Sampling(placements=2))

    assert not cluster.is_coupled
    assert quick == cells(cluster, EVENTS, Sampling(placements=2, skips_strikes=False))


def test_a_strike_that_is_skipped_wrongly_is_noticed(monkeypatch: pytest.MonkeyPatch) -> None:
    """If no Service counts as exposed, the outage after a rollout is missed, and the comparison shows it."""
    cluster, events = cluster_of(SPREAD), (BY_NAME["zone-lost"],)
    monkeypatch.setattr(strikes, "_groups", lambda *_: {})

    quick = cells(cluster, events, Sampling(placements=0))

    assert quick != cells(cluster, events, Sampling(placements=0, skips_strikes=False))


def test_one_placement_keeps_the_sizes_of_the_workers() -> None:
    """A DaemonSet fills the small workers of one zone, so both pods go to the other, however crowded the cluster is."""
    agent = daemon_set("agent").replace("image: main", "image: main, resources: {requests: {cpu: 1, memory: 2Gi}}")
    documents = [agent, workload("web", replicas=2, cpu="200m"), service("web"), *(workload(f"w{n}") for n in range(6))]
    manifests, topology = load_document_texts([("k8s.yaml", "---\n".join(documents))]), in_two_zones(4)
    large = {"cpu": 64_000, "memory": 2**38, "pods": 110}
    small = {"cpu": 3_000, "memory": 5 * 2**30, "pods": 110}
    nodes = (
        attrs.evolve(n, allocatable=large if i < 3 else small, labels={**n.labels, ZONE: f"z{i // 3}"})
        for i, n in enumerate(topology.nodes)
    )
    cluster = drilled_cluster(manifests, applications(manifests), attrs.evolve(topology, nodes=tuple(nodes)))
    row = drill_cluster(cluster, [BY_NAME["zone-lost"]], Sampling(placements=0), Runner()).rows["Service/web"]

    assert Player(cluster).ignores_sizes
    assert row.outcomes["zone-lost"].origin.placement == WITH_SIZES


def test_confirming_only_what_changed_changes_no_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    """Independent applications get the same confirmed fixes with and without the applications that have none."""
    cluster = cluster_of([*SPREAD, workload("calm", replicas=2), service("calm"), workload("one"), service("one")])
    events, sampling, player = (BY_NAME["zone-lost"],), Sampling(placements=0), Player(cluster)
    found = drill_cluster(player, events, sampling, Runner()).rows
    rows = [tuple(found[each.name] for each in subjects_of(one)) for one in cluster.applications]
    tried = with_fixes(player, rows, events, sampling, Runner())

    def confirmed(*, is_large: bool) -> list[object]:
        monkeypatch.setattr(confirmation, "is_large", lambda _: is_large)
        results = confirmation.confirmed(cluster, tried, events, sampling, Runner())
        return [(one.fixes, [row.outcomes["zone-lost"].badness for row in one.fixed_rows]) for one in results]

    assert [bool(one.fixes) for one in tried] == [True, False, True]
    assert confirmed(is_large=True) == confirmed(is_large=False)


def test_a_preference_makes_acquaintances() -> None:
    """Applications are not independent if the pods of one prefer those of the other."""
    term = "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: one}}}"
    preferred = f"preferredDuringSchedulingIgnoredDuringExecution: [{{weight: 1, podAffinityTerm: {term}}}]"
    near = workload("near", spec=f"affinity: {{podAffinity: {{{preferred}}}}}")

    assert are_independent(cluster_of(MIXED).applications)
    assert not are_independent(cluster_of([*MIXED, near]).applications)


@pytest.mark.parametrize(
    ("documents", "is_ample"),
    [
        pytest.param([workload("web", replicas=3, cpu="1")], True, id="twice in one zone"),
        pytest.param([workload("web", replicas=4, cpu="1")], False, id="no room for a rollout in one zone"),
        pytest.param([workload("web", cpu="3")], False, id="a pod that needs a nearly empty node"),
        pytest.param(
            [workload("web", replicas=2, cpu="1", spec="nodeSelector: {kubernetes.io/hostname: worker-1}")],
            False,
            id="a small pool",
        ),
    ],
)
def test_when_room_is_ample(documents: list[str], is_ample: bool) -> None:
    """Room is ample if the nodes that pods may use hold all of them twice, even without a zone."""
    manifests = load_document_texts([("k8s.yaml", "---\n".join(documents))])

    assert has_ample_capacity(manifests, in_two_zones(4).nodes) is is_ample
