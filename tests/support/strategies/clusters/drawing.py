"""Draws small clusters. In `crossed_from`, all features can meet, also in unhealthy dumps.

The other strategies draw from the same parts, but only what the oracles of their tests can judge. They draw
from a seed, because Hypothesis' own examples resemble each other too much.
"""

from collections import Counter
from collections.abc import Sequence
from random import Random

from attrs import frozen
from hypothesis import strategies as st
from support.kubernetes import builder
from support.kubernetes.tight_clusters import Asked, rolling
from support.strategies.clusters import features, states
from support.strategies.clusters.features import FEATURES, NEEDS, OF_ROOM, OWNERS, SIMPLIFIED, Feature, Target
from support.strategies.clusters.parts import (
    App,
    Drawn,
    DrawnCluster,
    Form,
    Health,
    Node,
    drawn_size,
)
from support.strategies.clusters.placing import add_pending_pod, place, size_nodes
from support.strategies.clusters.running import Running

_EVENTS = (*("rollout", "upgrade", "worker-lost") * 3, "container-crash", "control-plane-away", "all-pods-restart")
_EVENTS_OF_ROOM = (*("rollout", "upgrade", "worker-lost") * 5, "container-crash")
_REPLICAS = ((1, 1), (1, 1, 1), (1, 1, 1), (2, 1), (2, 1), (1, 2), (2, 1, 1))
_ZONES = ("aa", "aa", "ab", "aaa", "aaa", "aab", "abc")
_STRATEGIES = (rolling(1, 0), rolling(1, 1), rolling(0, 1), rolling(0, 1), builder.RECREATE)
_LIKELY = (*SIMPLIFIED, *NEEDS, features.autoscaled, *NEEDS, features.waiting)


@frozen
class Crossed:
    """What the user gives to a command, and what was drawn for it."""

    asked: Asked
    traits: frozenset[Feature | states.State | Form]


def crossed_from(chance: Random) -> Crossed:
    """Return a cluster with Services on sized nodes, with any features. Most are dumps, in any state."""
    while True:
        cluster = _on_nodes(chance, (Form.MANIFESTS, Form.DUMPED_NODES, *(Form.DUMP,) * 8), _EVENTS)
        chosen = {*chance.sample(OF_ROOM, chance.randint(0, 2)), *chance.sample(_LIKELY, chance.randint(0, 3))}
        if _has_other_owners(chance, cluster):
            chosen.update(chance.sample(OWNERS, chance.choice((1, 1, 2))))
        for feature in sorted(chosen, key=FEATURES.index):
            pair = cluster.apps[:2] if feature in OWNERS else _pair(chance, cluster.apps)
            feature(Target(chance, cluster, *pair))
        if place(chance, cluster) and all(each.homes for each in cluster.apps):
            break
    for app in cluster.apps:
        app.has_service = True
    size_nodes(chance, cluster)
    if chance.random() < 0.6:  # a shortage fails a check anyway, and would hide what it overlooks
        for node in cluster.nodes:
            node.size += Counter(cpu=20, memory=20, pods=10)
    if cluster.form is not Form.DUMP:
        return Crossed(cluster.asked(), frozenset({*chosen, cluster.form}))
    state = chance.choice((*states.STATES, states.healthy))
    return Crossed(_dumped(chance, cluster, state), frozenset({*chosen, cluster.form, state}))


def _dumped(chance: Random, cluster: DrawnCluster, state: states.State) -> Asked:
    running = Running.of(cluster)
    for node in (each for each in cluster.nodes if each.health is Health.NOT_READY):
        states.evict_from(chance, running, node)
    state(chance, running, chance.choice(cluster.apps))
    options = [f"--namespace={cluster.apps[0].namespace}"] if chance.random() < 0.3 else []
    return Asked(cluster.event, running.dump(), options=options)


def manifests(*always: Feature) -> st.SearchStrategy[Drawn]:
    """Draw manifests without nodes, with what a check simplifies. always: further features of the first workload."""
    return st.randoms(use_true_random=True).map(lambda chance: _manifests_from(chance, always))


def _manifests_from(chance: Random, always: Sequence[Feature]) -> Drawn:
    kinds = ("Deployment",) * 4 + ("StatefulSet", "DaemonSet")
    apps = [
        App(name, chance.choice(kinds), chance.choice((1, 1, 1, 2)), Counter(cpu=1), {}, namespace="", has_service=True)
        for name in ("web", "db", "gate")[: chance.choice((2, 2, 3))]
    ]
    cluster = DrawnCluster(event="", form=Form.MANIFESTS, apps=apps, nodes=[])
    chosen = [(each, apps[:2]) for each in always]
    chosen += [(each, _pair(chance, apps)) for each in chance.sample(_LIKELY, chance.randint(2, 4) - len(always))]
    for feature, pair in sorted(chosen, key=lambda each: FEATURES.index(each[0])):
        feature(Target(chance, cluster, *pair))
    return Drawn(chance.choice(_EVENTS), [each for app in apps for each in app.objects()])


def tight_cluster() -> st.SearchStrategy[DrawnCluster]:
    """Draw a cluster whose pods only just fit their nodes, or only just recover from an event."""
    return st.randoms(use_true_random=True).map(_tight_from)


def _tight_from(chance: Random) -> DrawnCluster:
    while True:
        cluster = _on_nodes(chance, (Form.MANIFESTS,) * 3 + (Form.DUMP,) * 4 + (Form.DUMPED_NODES,), _EVENTS_OF_ROOM)
        apps, chosen = cluster.apps, {*chance.sample(OF_ROOM, chance.randint(1, 3))}
        if cluster.form is Form.DUMP and chance.random() < 0.3:
            chosen.add(features.spare)
        for feature in sorted(chosen, key=FEATURES.index):
            feature(Target(chance, cluster, chance.choice(apps), apps[0]))
        if _has_other_owners(chance, cluster):
            features.given_away(Target(chance, cluster, chance.choice(apps[1:]), apps[0]))
        if place(chance, cluster):
            free = size_nodes(chance, cluster)
            if chance.random() < 0.4:
                add_pending_pod(chance, cluster, free)
            return cluster


def busy_dump() -> st.SearchStrategy[DrawnCluster]:
    """Draw a healthy dump in several zones. It has more pods than a search could take, so that their order matters."""
    return st.randoms(use_true_random=True).map(_busy_from)


def _busy_from(chance: Random) -> DrawnCluster:
    while True:
        names = ("web", "api", "mail", "cart")
        apps = [App(name, "Deployment", chance.choice((1, 2, 2, 3)), drawn_size(chance, 4), {}) for name in names]
        zones = chance.choice(("aab", "abc", "aabb", "aabc"))
        nodes = [Node(f"n{number}", zone) for number, zone in enumerate(zones, 1)]
        event = chance.choice(("worker-lost", "worker-lost", "zone-lost", "upgrade"))
        cluster = DrawnCluster(form=Form.DUMP, event=event, apps=apps, nodes=nodes)
        chosen = {*chance.sample(OF_ROOM, chance.randint(0, 3))} - {features.holding_budget}
        chosen.update(chance.sample((features.urgent, features.stateful, features.zonal_disks), chance.randint(0, 2)))
        for feature in sorted(chosen, key=FEATURES.index):
            feature(Target(chance, cluster, *chance.sample(apps, 2)))
        if place(chance, cluster) and all(each.homes for each in apps):
            size_nodes(chance, cluster)
            return cluster


def _on_nodes(chance: Random, forms: Sequence[Form], events: Sequence[str]) -> DrawnCluster:
    """Deployments and nodes, without features and before they are placed."""
    apps = [
        App(name, "Deployment", replicas, drawn_size(chance, 4), {"strategy": chance.choice(_STRATEGIES)})
        for name, replicas in zip(("web", "api", "mail"), chance.choice(_REPLICAS), strict=False)
    ]
    nodes = [Node(f"n{number}", zone) for number, zone in enumerate(chance.choice(_ZONES), 1)]
    return DrawnCluster(form=chance.choice(forms), event=chance.choice(events), apps=apps, nodes=nodes)


def _has_other_owners(chance: Random, cluster: DrawnCluster) -> bool:
    return cluster.form is Form.DUMPED_NODES or (cluster.form is Form.DUMP and chance.random() < 0.5)


def _pair(chance: Random, apps: Sequence[App]) -> Sequence[App]:
    """Several features of one workload are more likely to hide a flaw than one of each."""
    return apps[:2] if chance.random() < 0.6 else chance.sample(apps, 2)
