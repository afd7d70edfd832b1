"""Related checks of drawn manifests agree, and no simulation of the written cluster refutes a plain proof."""

import pytest
from differential import relations
from differential.relations import Checker
from hypothesis import Phase, note
from support.harness.effort import all_if_full, for_drawn, minimum
from support.kubernetes import builder
from support.kubernetes.builder import HOSTNAME, apart, autoscaler, budget, quota, service, with_metadata, workload
from support.strategies.clusters.drawing import manifests
from support.strategies.clusters.features import autoscaled, daemon_under_quota, zonal_disks
from support.strategies.clusters.parts import Drawn

from clusterproof.checker.k8s.cluster import whole
from clusterproof.checker.k8s.recovery import group_keys, planning
from clusterproof.checker.k8s.recovery.caveats import guards

pytestmark = pytest.mark.slow

TRIED = {
    "in_simulations": (relations.in_simulations, manifests(), 20, 12),
    "on_one_cluster-workers": (relations.on_one_cluster, manifests(daemon_under_quota), 3, 2),
    "on_one_cluster-zones": (relations.on_one_cluster, manifests(zonal_disks), 4, 1),
    "at_written_size": (relations.at_written_size, manifests(autoscaled), 3, 1),
    "with_large_quotas": (relations.with_large_quotas, manifests(), 10, 2),
    "reordered": (relations.reordered, manifests(), 3, 2),
    "split": (relations.split, manifests(), 3, 2),
    "renamed": (relations.renamed, manifests(), 4, 3),
    "moved": (relations.moved, manifests(), 3, 2),
    "with_a_stranger": (relations.with_a_stranger, manifests(), 3, 2),
    "by_workload": (relations.by_workload, manifests(), 4, 3),
    "in_parts": (relations.in_parts, manifests(), 4, 3),
    "by_field": (relations.by_field, manifests(), 3, 1),
}
"""The relation, its manifests, their number, and how many of them the relation must say something about."""

FIXED_SEEDS = {"on_one_cluster-zones": 2, "with_large_quotas": 1}
"""For the relations that say nothing about the first manifests of the shared seed."""


@pytest.fixture(scope="module")
def check(tmp_path_factory):
    """Return the checker that all relations share. Most have one seed, so that their first checks are known."""
    return Checker(tmp_path_factory.mktemp("relations"))


@pytest.mark.parametrize(
    "name", all_if_full(TRIED, always=["in_simulations", "on_one_cluster-workers", "at_written_size", "renamed"])
)
def test_a_relation_holds_on_drawn_manifests(check, name):
    """No cluster breaks the relation, and enough of them meet its condition."""
    relation, clusters, examples, fewest = TRIED[name]
    applied = set()

    # A smaller seed gives no smaller cluster, so nothing is shrunk.
    @for_drawn(examples, clusters, fixed_seed=FIXED_SEEDS.get(name, 0), phases=[Phase.generate])
    def holds(drawn):
        note(str(drawn))
        assert check.table(drawn), check.report(drawn).text
        broken = relation(check, drawn)
        assert not broken
        if broken is not None:
            applied.add(str(drawn))

    holds()

    assert len(applied) >= minimum(fewest)


# ---------------------------------------------------------------- planted mistakes


def no_playback(patch):
    """Forget what a search leaves out, so that nothing is played back and no limit remains."""
    patch.setattr(planning, "simplifications_of", lambda *_: ())


def always_own_nodes(patch):
    """Prove each group only on the nodes that it needs itself."""
    no_playback(patch)
    patch.setattr(whole, "notices_nodes", lambda *_: False)


def always_plain_guarantee(patch):
    """Take for granted that whatever a client needs is never away."""
    patch.setattr(guards.Guards, "_outage", lambda *_: guards._Outage(guards._Away.NEVER, is_plain=True))


def key_without_ports(patch):
    """Leave the values of ConfigMaps out of the key of a group."""
    patch.setattr(group_keys, "_port_keys", lambda _: frozenset())


def with_another_port(check, drawn):
    """Compare `--from` with a full check after the port in the first object has changed."""
    return relations.after_a_change(check, drawn, (0, "data", "http-port"), "81")


PINNED_DB = workload("db", pod={"nodeSelector": {HOSTNAME: "worker-1"}}), service("db")
ASKS_DB = builder.probe("readiness", "nc", "-z", "db", "80")
PORT = {"name": "PORT", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "http-port"}}}

NO_ROOM_TO_SURGE = Drawn(
    "rollout", [workload(container=builder.requests(cpu="100m"), replicas=2), autoscaler(1, 2), quota({"pods": 2})]
)
ONE_DAEMON_TOO_MANY = Drawn(
    "container-crash",
    [
        *(with_metadata(each, namespace="agents") for each in (workload(kind="DaemonSet"), quota({"pods": 2}))),
        workload("db", replicas=2, pod=apart("db")),
    ],
)
WAITS_WITH_ITS_DB = Drawn("worker-lost", [*PINNED_DB, workload(container=ASKS_DB)])
NEEDS_ITS_WEBHOOK = Drawn(
    "worker-lost", [*PINNED_DB, workload(), builder.webhook("db", objectSelector={"matchLabels": {"app": "web"}})]
)
HOLDS_THE_DRAIN = Drawn("upgrade", [*PINNED_DB, workload(replicas=2, container=ASKS_DB), budget()])
PORT_FROM_SETTINGS = Drawn(
    "rollout", [builder.thing("ConfigMap", "settings", data={"http-port": "80"}), workload(container={"env": [PORT]})]
)

PLANTED = {
    "size": (no_playback, NO_ROOM_TO_SURGE, [relations.in_simulations, relations.at_written_size]),
    "nodes": (always_own_nodes, ONE_DAEMON_TOO_MANY, [relations.in_simulations, relations.on_one_cluster]),
    "wait": (always_plain_guarantee, WAITS_WITH_ITS_DB, [relations.in_simulations]),
    "webhook": (always_plain_guarantee, NEEDS_ITS_WEBHOOK, [relations.in_simulations]),
    "drain": (always_plain_guarantee, HOLDS_THE_DRAIN, [relations.in_simulations]),
    "key": (key_without_ports, PORT_FROM_SETTINGS, [with_another_port]),
}
"""The mistake, a cluster whose workload `web` it wrongly passes, and the relations that notice that."""


@pytest.mark.parametrize("name", all_if_full(PLANTED, always=["size", "webhook", "key"]))
@pytest.mark.usefixtures("without_scenarios")
def test_a_planted_mistake_breaks_a_relation(check, tmp_path, monkeypatch, name):
    """The relations hold for the cluster, until the mistake gives one of its cells a wrong word."""
    plant, drawn, noticing = PLANTED[name]
    assert not any(relation(check, drawn) for relation in noticing)

    plant(monkeypatch)

    mistaken = Checker(tmp_path)
    for relation in noticing:
        assert any(row.endswith("/web") for row in relation(mistaken, drawn) or ()), relation.__name__
