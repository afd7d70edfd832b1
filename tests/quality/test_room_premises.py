"""Each premise of the arguments about room is needed: without it, a named input gets a false proof."""

from functools import partial

import attrs
import pytest
from support.kubernetes import builder
from support.kubernetes.aimed_dumps import AIMED_AT_DUMPS
from support.kubernetes.aimed_inputs import AIMED, API, HIGH, IS_HIGH, NO_SURGE, ONLY_SURGE, TWO, Aimed
from support.kubernetes.builder import HOSTNAME, ZONE
from support.kubernetes.tight_clusters import Asked, in_pool, running, sized, worker

from clusterproof.checker.k8s.cluster import dumped_pods
from clusterproof.checker.k8s.cluster.nodes import own_nodes
from clusterproof.checker.k8s.cluster.packing import pods
from clusterproof.checker.k8s.cluster.packing.load import Load
from clusterproof.checker.k8s.recovery import planning
from clusterproof.checker.k8s.recovery.room import bound, counting, settling
from clusterproof.checker.k8s.recovery.room.shared_drains import SharedDrains
from clusterproof.checker.k8s.recovery.room.way_back import Premise, WayBack

POOLS = [worker("n1", 1000, "a", pool="a"), worker("n2", 1000, "b", pool="b")]
FRONT = {"tier": "front"}
SPREADS_THE_FRONT = builder.spread(key=ZONE, labelSelector={"matchLabels": FRONT})
ZONE_AND_POOL = [{"topologyKey": key, "labelSelector": {"matchLabels": {"app": "web"}}} for key in (ZONE, "pool")]
APART_TWICE = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": ZONE_AND_POOL}}}

FURTHER_INPUTS = {
    "home-is-cordoned": Aimed(
        "The pod runs on a cordoned node, and the other one is full.",
        Asked(
            "rollout",
            [
                *running("web", 600, "n1", strategy=NO_SURGE),
                *running("api", 600, "n2"),
                worker("n1", 1000, unschedulable=True),
                worker("n2", 1000),
            ],
        ),
    ),
    "spread-counts-a-later-pod": Aimed(
        "api came after web and into its zone, so the next pod of web must go to the other zone, which is full.",
        Asked(
            "rollout",
            [
                sized("web", 400, strategy=NO_SURGE, labels=FRONT, pod=SPREADS_THE_FRONT),
                sized("api", 400, labels=FRONT, pod=in_pool("a")),
                sized("mail", 900, pod=in_pool("b")),
            ],
            POOLS,
        ),
    ),
    "sibling-blocks-two-places": Aimed(
        "A new pod takes the zone of one old place and the pool of the other. The only node that is left is full.",
        Asked(
            "rollout",
            [
                *running("web", 600, "n1", "n2", strategy=builder.RECREATE, pod=APART_TWICE),
                *running("api", 600, "n4", pod={"nodeSelector": {HOSTNAME: "n4"}}),
                *POOLS,
                worker("n3", 1000, "a", pool="b"),
                worker("n4", 1000, "b", pool="a"),
            ],
        ),
    ),
    "no-gap-for-a-surge": Aimed(
        "The old pod and a neighbour fill one node each.",
        Asked("rollout", [sized("web", 600, strategy=ONLY_SURGE), API], TWO),
    ),
    "evicted-by-a-drained-pod": Aimed(
        "api preempts web instead of waiting for the uncordon, and web may not use the node that api has left.",
        Asked("upgrade", [sized("web", 600, pod=in_pool("a")), sized("api", 600, pod=IS_HIGH), HIGH], POOLS),
    ),
}
INPUTS = AIMED | AIMED_AT_DUMPS | FURTHER_INPUTS


# ---------------------------------------------------------------- the way back

NEEDED_BY = {
    Premise.HAS_OLD_PLACE: "sidecar",
    Premise.NOBODY_WAITS: "pending-pod-takes-the-place",
    Premise.JOBS_END: "job-waits-for-web",
    Premise.HOME_IS_OPEN: "home-is-cordoned",
    Premise.SUCCESSORS_FIT: "successor-is-larger",
    Premise.RULES_ALLOW_HOME: "skewed-now",
    Premise.NO_AFFINITY: "recreated-on-one-node",
    Premise.SIMPLE_SPREAD: "spread-counts-a-later-pod",
    Premise.EQUAL_PLACES: "sibling-blocks-two-places",
    Premise.SURGE_HAS_ROOM: "no-gap-for-a-surge",
    Premise.DRAIN_ENDS: "scratch-disk",
    Premise.PREEMPTS_NOBODY: "evicted-by-a-drained-pod",
}
WITHOUT_AN_INPUT = {Premise.NEW_PODS_GET_READY}
"""In each cluster that was tried for it, the group also fails alone. Nobody has shown that this is always so."""


def test_each_premise_is_planted():
    """A new premise of the way back needs an input here."""
    assert {*NEEDED_BY, *WITHOUT_AN_INPUT} == {*Premise}


def other_drains_end(patch):
    """Take for granted that no other group holds up the drain."""
    patch.setattr(SharedDrains, "may_hold", lambda *_: False)


def without_premise(premise, patch):
    """Take one premise of the way back for granted."""
    broken = WayBack.broken_premises
    patch.setattr(WayBack, "broken_premises", lambda *given: (each for each in broken(*given) if each is not premise))


# ---------------------------------------------------------------- the bound


def with_other_pods(change, patch):
    """Describe the pods of each workload wrongly. change: returns the wrong fields."""
    read = pods.PodsReader.all_pods
    patch.setattr(pods.PodsReader, "all_pods", lambda reader: (attrs.evolve(e, **change(e)) for e in read(reader)))


def cordons_count_as_room(patch):
    """Count the room of cordoned nodes."""
    patch.setattr(pods, "node_unschedulable", lambda *_: ())


def dead_nodes_count_as_room(patch):
    """Count the room of nodes that are not ready."""
    for module in (counting, dumped_pods):
        patch.setattr(module, "unhealthy_nodes", lambda _: {})


def foreign_pods_stay(patch):
    """Replace no pod of an operator or of another namespace."""
    is_replaced = bound.is_replaced
    patch.setattr(bound, "is_replaced", lambda own, event: is_replaced(own, event) and not own.is_stand_in)


def surges_take_no_room(patch):
    """Count no further pod during a rollout."""
    full_parts = bound._full_parts
    patch.setattr(bound, "_full_parts", lambda *given: full_parts(*given[:-1], further=0))


def daemons_take_no_room(patch):
    """Leave the DaemonSets out of the load."""
    patch.setattr(Load, "daemon_sets", [])


def nobody_preempts(patch):
    """Forget that a pod without room may evict those of other groups."""
    patch.setattr(settling.Room, "_evicting", lambda *_: [])


def always_written_size(patch):
    """Count the written replicas, whatever size the user asks for."""
    room_of = planning.room_of
    patch.setattr(planning, "room_of", lambda whole, request: room_of(whole, attrs.evolve(request, settings={})))


def always_fewer_nodes(patch):
    """Search each group on a few nodes of each kind, and play nothing back on the others."""
    patch.setattr(own_nodes, "_counts_nodes", lambda *_: False)
    patch.setattr(planning, "simplifications_of", lambda *_: ())


PLANTED = {
    **{each.name: (partial(without_premise, each), name) for each, name in NEEDED_BY.items()},
    "other groups let the drain end": (other_drains_end, "budget-of-another-group"),
    "cordoned nodes": (cordons_count_as_room, "cordoned-spare"),
    "nodes that are not ready": (dead_nodes_count_as_room, "dead-spare"),
    "foreign pods move": (foreign_pods_stay, "operator-pod-moves"),
    "rivals": (partial(with_other_pods, lambda _: {"rivals": ()}), "rivals-close-the-rest"),
    "parts": (partial(with_other_pods, lambda own: {"parts": (tuple(own.nodes),)}), "zone-of-the-disks"),
    "surge": (surges_take_no_room, "no-gap-for-a-surge"),
    "DaemonSets": (daemons_take_no_room, "daemon-on-one-node"),
    "preemption": (nobody_preempts, "preempted-by-an-operator-pod"),
    "the size that is asked for": (always_written_size, "asked-at-max"),
    "fewer nodes": (always_fewer_nodes, "daemon-fills-the-quota"),
}
"""The mistake, and an input that fails in Kubernetes."""


@pytest.mark.parametrize("name", PLANTED)
def test_a_planted_mistake_gives_a_false_proof(tmp_path, monkeypatch, name):
    """An input that fails is proved once a premise is taken for granted."""
    plant, failing = PLANTED[name]
    assert not INPUTS[failing].recovers

    plant(monkeypatch)
    monkeypatch.setattr(planning, "counted_capacity", lambda *_: iter(()))  # the count would catch some mistakes

    assert INPUTS[failing].cell(tmp_path)["verdict"] == "PROVED"


@pytest.mark.parametrize("name", FURTHER_INPUTS)
def test_the_further_inputs_fail(tmp_path, name):
    """With all premises, each input that only this file has is refuted."""
    assert INPUTS[name].cell(tmp_path)["verdict"] == "REFUTED", INPUTS[name].reason
