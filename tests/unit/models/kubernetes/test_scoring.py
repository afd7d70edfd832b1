"""The steps of the scheduler if scores decide: which nodes it chooses, and which pods it considers.

Source: pkg/scheduler/schedule_one.go (schedulePod)
"""

from collections.abc import Mapping
from typing import Any

import attrs
import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    WORKER,
    WORKER2,
    autoscaler,
    changed,
    daemon_set,
    deployment,
    is_enabled,
    manifests,
    pod,
    replica_set,
    service,
    settled,
    small_system,
    stateful_set,
    topology,
)

from clusterproof import Table, evolve
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.components import scheduler
from clusterproof.models.kubernetes.decisions.scoring import MAX_SCORED_NODES
from clusterproof.models.kubernetes.setup.constants.cluster_scope import build_scope
from clusterproof.models.kubernetes.setup.initial.placements import why_in_any_placement
from clusterproof.models.kubernetes.state import Cluster, Pod, PodPhase, ReplicaSet, StatefulSet
from clusterproof.models.kubernetes.state.names import ControllerRevisionId, PodId, ReplicaSetId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.runtime.compiled import Compiled

WEB_A, WEB_B, WEB_C = PodId("web-a"), PodId("web-b"), PodId("web-c")
WEB_1, WEB_2 = ReplicaSetId("web-1"), ReplicaSetId("web-2")
ON_HOST = "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}"


def preferring(kind: str, weight: int = 1) -> str:
    """Return a pod's preference for hosts with web pods (podAffinity), or for others (podAntiAffinity)."""
    term = f"{{weight: {weight}, podAffinityTerm: {ON_HOST}}}"
    return f"affinity: {{{kind}: {{preferredDuringSchedulingIgnoredDuringExecution: [{term}]}}}}"


def requesting(cpu: str, memory: str = "0") -> str:
    """Return the requests of a container."""
    return f"resources: {{requests: {{cpu: {cpu}, memory: {memory}}}}}"


def cluster(
    *documents: str, pods: Mapping[str, Pod], there: Mapping[str, Any] | None = None, **options: Any
) -> Cluster:
    """Return a cluster of two workers in which scores decide, with only these pods and further tables."""
    options = {"workers": 2, "start": "apply", "scheduler": "highest-score", "properties": (), **options}
    (start,) = small_system(*documents, **options).initial_states
    tables = {
        name: Table(getattr(start, name).ids, entries) for name, entries in {**(there or {}), "pods": pods}.items()
    }
    return evolve(start, **tables)


def nodes(c: Cluster, p: str = WEB_B) -> set[str]:
    """Return the nodes to which a pod may be bound."""
    return {label.removeprefix("node=") for label in scheduler.bind.outcomes(c, PodId(p))}


def test_nodes_that_are_alike_are_a_choice() -> None:
    """Of nodes with equal scores, any one may be chosen."""
    assert nodes(cluster(pod(), pods={"bare": Pod()}), "bare") == {WORKER, WORKER2}


def test_the_emptier_node_is_taken() -> None:
    """Without other rules, a second pod is bound to the emptier node."""
    two = pod(name="a"), pod(name="b")

    assert nodes(cluster(*two, pods={"a": Pod(node=WORKER), "b": Pod()}), "b") == {WORKER2}


def test_who_has_ended_takes_no_room() -> None:
    """For scores, a finished pod needs no room, and a terminating one still does."""
    two = pod("restartPolicy: Never", name="a"), pod(name="b")

    assert nodes(cluster(*two, pods={"a": Pod(node=WORKER, phase=PodPhase.SUCCEEDED), "b": Pod()}), "b") == {
        WORKER,
        WORKER2,
    }
    assert nodes(cluster(*two, pods={"a": Pod(node=WORKER, deleting=True), "b": Pod()}), "b") == {WORKER2}


def test_replicas_are_spread() -> None:
    """Pods of a ReplicaSet are spread over nodes by default, even if the other node is fuller.

    One worker has 95 and 95 left, and the other 47 and 97, because the heavy pod uses half of its cores; balance does
    not count for a pod without requests. Spreading gives 40 and 100, and counts twice: 175 and 272.
    """
    documents = deployment(2), pod(name="heavy").replace("image: web", "image: web, " + requesting("2"))
    heavy = {"heavy": Pod(node=WORKER2)}
    web = {WEB_A: Pod(owner=WEB_1, node=WORKER), WEB_B: Pod(owner=WEB_1)}
    owner = {"replica_sets": {WEB_1: ReplicaSet()}}

    assert nodes(cluster(*documents, pods={**heavy, **web}, there=owner)) == {WORKER2}
    assert nodes(cluster(*documents, pods={**heavy, **web})) == {WORKER}, "the ReplicaSet is gone, and nobody spreads"


def test_revisions_are_spread_by_themselves() -> None:
    """Each revision of a Deployment is spread separately, because the selector of a ReplicaSet has its hash."""
    web = {WEB_A: Pod(owner=WEB_1, node=WORKER), WEB_B: Pod(owner=WEB_2), WEB_C: Pod(owner=WEB_2, node=WORKER2)}
    both = {"replica_sets": {WEB_1: ReplicaSet(), WEB_2: ReplicaSet()}}

    assert nodes(cluster(deployment(3), pods=web, there=both, rollouts=1, actions={"rollout": 1})) == {WORKER}


def test_a_stateful_set_spreads_its_pods() -> None:
    """A StatefulSet spreads all of its pods, of any revision."""
    revision = ControllerRevisionId("StatefulSet/db@1")
    documents = stateful_set(2), pod(name="heavy").replace("image: web", "image: web, " + requesting("2"))
    db = {"db-0": Pod(owner=revision, node=WORKER), "db-1": Pod(owner=revision), "heavy": Pod(node=WORKER2)}

    assert nodes(
        cluster(*documents, pods=db, there={"stateful_sets": {"db": StatefulSet(template=revision)}}), "db-1"
    ) == {WORKER2}
    assert nodes(cluster(*documents, pods=db), "db-1") == {WORKER}


def test_services_spread_bare_pods() -> None:
    """Bare pods are spread over nodes only if a Service selects them."""
    heavy = pod(name="heavy", app="other").replace("image: web", "image: web, " + requesting("2"))
    documents = pod(name="a"), pod(name="b"), heavy, service()
    pods = {"a": Pod(node=WORKER), "b": Pod(), "heavy": Pod(node=WORKER2)}
    before = cluster(*documents, pods=pods)
    web = evolve(before.services["web"], exists=True)

    assert nodes(before, "b") == {WORKER}
    assert nodes(evolve(before, services=type(before.services)({"web": web})), "b") == {WORKER2}


def test_preferences_outweigh_room() -> None:
    """Preferred affinity counts more than free room."""
    documents = pod(name="a"), pod(preferring("podAffinity"), name="b")

    assert nodes(cluster(*documents, pods={"a": Pod(node=WORKER), "b": Pod()}), "b") == {WORKER}


def test_a_preference_is_no_condition() -> None:
    """If only a node that the pod prefers to avoid is feasible, the pod is bound there."""
    documents = pod(name="a"), pod(preferring("podAntiAffinity", 100), name="b")
    c = cluster(*documents, pods={"a": Pod(node=WORKER), "b": Pod()})
    cordoned = {**c.nodes, WORKER2: evolve(c.nodes[WORKER2], unschedulable=True)}

    assert nodes(c, "b") == {WORKER2}
    assert nodes(evolve(c, nodes=type(c.nodes)(cordoned)), "b") == {WORKER}


def test_the_default_takes_any_feasible_node() -> None:
    """By default, preferences have no effect, and any feasible node may be chosen."""
    documents = pod(name="a"), pod(preferring("podAntiAffinity", 100), name="b")
    c = cluster(*documents, pods={"a": Pod(node=WORKER), "b": Pod()}, scheduler="any-feasible-node")

    assert nodes(c, "b") == {WORKER, WORKER2}


@pytest.mark.slow
def test_who_was_put_together_stays_together() -> None:
    """Preferences apply only when a pod is scheduled: after a drain, both replicas stay on one worker."""
    system = small_system(
        deployment(2, spec=preferring("podAntiAffinity", 100)),
        workers=2,
        drains=[WORKER],
        actions={"drain": 1},
        scheduler="highest-score",
        properties=(),
    )
    drained = settled(Compiled(system))
    uncordoned = changed(drained, "nodes", WORKER, unschedulable=False)

    assert {p.node for p in system.initial_states[0].pods.values()} == {WORKER, WORKER2}
    assert [(p.node, p.ready) for p in drained.pods.values()] == [(WORKER2, True)] * 2
    assert not any(is_enabled(uncordoned, scheduler.bind, p) for p in uncordoned.pods)


# ---------------------------------------------------------------- preemption


def preempting(*, nominated: str | None, b_node: str | None) -> Cluster:
    """Return a cluster with an important pod that has a nominated node, and two others, one of which waits."""
    documents = pod(name="a"), pod(name="b"), pod("priorityClassName: high, priority: 10", name="vital")
    pods = {"a": Pod(node=WORKER), "b": Pod(node=b_node), "vital": Pod(nominated=nominated)}
    return cluster(*documents, pods=pods, targets={})


def test_the_freed_node_is_taken_unseen() -> None:
    """A pod is bound to its nominated node if that is feasible, even if another one is emptier."""
    assert nodes(preempting(nominated=WORKER, b_node=None), "vital") == {WORKER}
    assert nodes(preempting(nominated=None, b_node=None), "vital") == {WORKER2}


def test_scores_do_not_see_who_is_only_nominated() -> None:
    """A nominated pod reserves room for filters, but does not change the scores of its node."""
    assert nodes(preempting(nominated=WORKER2, b_node=None), "b") == {WORKER2}


# ---------------------------------------------------------------- what is looked at


def scope_of(*documents: str, workers: int = 2, **options: Any) -> ClusterScope:
    """Return the scope of a cluster where scores decide."""
    return build_scope([manifests(*documents)], topology(workers), UserActions(**options), scheduler="highest-score")


def test_everybody_with_a_choice_looks_at_all() -> None:
    """For a pod with several possible nodes, scores depend on all pods; for one with a single node, and by default, on
    none.
    """
    pinned = pod("nodeSelector: {kubernetes.io/hostname: kind-worker}", name="pinned")
    scope = scope_of(pod(), pinned)

    assert set(scope.neighbours) == {"bare"}
    assert set(scope.neighbours[PodId("bare")]) == {"bare", "pinned"}
    assert build_scope([manifests(pod(), pinned)], topology(2), UserActions()).neighbours == {}


def test_scores_that_are_not_known() -> None:
    """Scores are refused for more than 100 nodes, because upstream then scores only some."""
    many = topology(1)
    workers = tuple(attrs.evolve(many.nodes[1], name=f"w{n}") for n in range(MAX_SCORED_NODES))
    many = attrs.evolve(many, nodes=(many.nodes[0], *workers))
    scope = Scope(start="apply", scheduler="highest-score")

    with pytest.raises(ValueError, match="of more than 100 nodes only a part is scored, and there are 101"):
        cluster_system([manifests(pod())], many, scope)
    cluster_system([manifests(pod())], many, Scope(start="apply"))
    cluster_system([manifests(pod())], topology(1, version="1.29"), scope)


# ---------------------------------------------------------------- where a check begins

SLOW_SET = stateful_set(2).replace(
    "image: 'db:1'", "image: 'db:1', readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 10}"
)
ORDERED = "the pods of a StatefulSet are created one after the other, before or after other pods"


@pytest.mark.parametrize(
    ("documents", "why"),
    [
        ((deployment(2), service(), daemon_set()), ""),
        ((deployment(2), stateful_set(1), pod(name="alone", app="other"), service()), ""),
        ((stateful_set(2), service()), ""),
        ((stateful_set(2), pod(name="alone", app="other")), ""),
        ((SLOW_SET, pod(name="alone", app="other")), ORDERED),
        ((stateful_set(2, spec="minReadySeconds: 5"), pod(name="alone", app="other")), ORDERED),
        ((SLOW_SET,), ""),
        ((SLOW_SET, pod("nodeSelector: {kubernetes.io/hostname: kind-worker}", name="alone", app="other")), ""),
        (
            (
                SLOW_SET.replace("  replicas", "  podManagementPolicy: Parallel\n  replicas"),
                pod(name="alone", app="other"),
            ),
            "",
        ),
        (
            (pod("priorityClassName: high, priority: 10"), pod(name="other")),
            "pods may be preempted before the check begins",
        ),
        (
            (deployment(3, container=requesting("200m")), autoscaler(1, 2)),
            "a controller may delete pods before the check begins",
        ),
        ((pod(), service()), "some pods are spread by a Service that may be created after them"),
        ((pod("nodeSelector: {kubernetes.io/hostname: kind-worker}"), service()), ""),
        (
            (
                pod(f"topologySpreadConstraints: [{{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, {ON_HOST[1:-1]}}}]"),
                service(),
            ),
            "",
        ),
        ((replica_set(2), service().replace("app: web", "app: solo")), ""),
        (
            (
                replica_set(2),
                pod("restartPolicy: Always", app="solo", tier="back"),
                service().replace("app: web", "tier: back"),
            ),
            "some pods are spread by a Service that may be created after them",
        ),
    ],
    ids=[
        "a Deployment",
        "several workloads",
        "an ordered StatefulSet",
        "one beside other pods",
        "one that waits for probes",
        "one that waits until pods are available",
        "one that waits alone",
        "one beside a pod that is pinned",
        "a StatefulSet whose pods come at once",
        "preemption",
        "an autoscaler",
        "a bare pod with a Service",
        "one that is pinned",
        "one with constraints of its own",
        "a ReplicaSet and its Service",
        "a pod that looks like those of a ReplicaSet",
    ],
)
def test_when_a_check_begins_in_any_placement(documents: tuple[str, ...], why: str) -> None:
    """If the order in which pods are scheduled could change their scores, the check begins in every placement."""
    assert why_in_any_placement(scope_of(*documents), 1) == why


def test_later_manifests_replace_pods() -> None:
    """If several manifests are applied before the check, it begins in every placement, because pods may still
    terminate.
    """
    assert why_in_any_placement(scope_of(deployment(2)), 2) == "pods are replaced before the check begins"


@pytest.mark.slow
def test_a_check_begins_where_scores_lead() -> None:
    """With scores, a check begins with two replicas on different workers, and by default with any placement."""

    def placements(**options: Any) -> set[tuple[str | None, ...]]:
        system = small_system(deployment(2), workers=2, properties=(), **options)
        return {tuple(p.node for p in c.pods.values()) for c in system.initial_states}

    assert placements(scheduler="highest-score") == {(WORKER, WORKER2), (WORKER2, WORKER)}
    assert len(placements()) == 4


@pytest.mark.slow
def test_a_check_that_begins_anywhere_goes_on_by_scores() -> None:
    """A check that begins in every placement still uses scores for later pods."""
    system = small_system(pod(name="a"), pod(name="b"), service(), workers=2, properties=(), scheduler="highest-score")

    assert len({tuple(p.node for p in c.pods.values()) for c in system.initial_states}) == 4
    assert {c.scope.scheduler for c in system.initial_states} == {"highest-score"}
    assert (
        "the check also begins in placements that the scheduler would not choose, because some pods are spread by a "
        "Service that may be created after them"
    ) in system.assumptions


def test_the_control_plane_is_scored_where_it_is_feasible() -> None:
    """A pod that tolerates the taint of the control plane may be bound to any of three equal nodes."""
    spec = "tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]"

    assert nodes(cluster(pod(spec), pods={"bare": Pod()}), "bare") == {CONTROL_PLANE, WORKER, WORKER2}
