"""Clusters of hundreds of nodes and objects: an application is drilled with the few that it can tell apart."""

from collections import Counter

import attrs
import pytest
from support.kubernetes import builder
from support.kubernetes.builder import apart, app, disk, read, requests, service, spread, thing, workload
from support.kubernetes.drills import drill_cells

from clusterproof.checker.k8s.cluster.facts.applications import Application, applications
from clusterproof.checker.k8s.cluster.packing.shortage import shortage
from clusterproof.checker.k8s.drill.plan.shrinking import fewer_nodes
from clusterproof.checker.k8s.drill.simulate.building import drilled_cluster
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE

ANYWHERE = {"tolerations": [{"operator": "Exists"}]}
IN_POOL_9 = {**ANYWHERE, "nodeSelector": {"example.com/pool": "9"}}


def node(number: int) -> api.NodeSpec:
    """Return a worker in one of three zones and ten pools. All pools but 0 are tainted, and 9 is only in zone c."""
    pool = str(number % 10)
    zone = "c" if pool == "9" else "abc"[number % 3]
    return api.NodeSpec(
        name=f"node-{number}",
        labels={HOSTNAME: f"node-{number}", ZONE: zone, "example.com/pool": pool, "example.com/id": str(number)},
        taints=() if pool == "0" else (api.Taint(key="pool", value=pool, effect="NoSchedule"),),
        allocatable={"cpu": 4000, "memory": 8 * 2**30, "pods": 110},
    )


CLUSTER = api.Topology(name="large", nodes=tuple(map(node, range(500))), is_managed=True)


def application(*items: object) -> Application:
    """Return the only application of these objects, with a Service."""
    [found] = applications(read(*items, service()), nodes=CLUSTER.nodes)
    return found


@pytest.mark.parametrize(
    ("written", "zones"),
    [
        pytest.param(workload(replicas=3), {"a": 3, "b": 3, "c": 3}, id="other pools are one node"),
        pytest.param(workload(kind="DaemonSet", pod=ANYWHERE), {"a": 2, "b": 2, "c": 2}, id="tolerated taints"),
        pytest.param(workload(replicas=3, pod=apart()), {"a": 5, "b": 5, "c": 5}, id="pods keep apart"),
        pytest.param(workload(pod=IN_POOL_9), {"a": 1, "b": 1, "c": 7}, id="a pool in the last zone"),
    ],
)
def test_few_nodes_stand_for_all(written, zones):
    """Of 500 nodes, each zone keeps enough usable ones, and one for those that no pod can use."""
    cluster = fewer_nodes(application(written).manifests, CLUSTER)

    assert Counter(each.labels[ZONE] for each in cluster.nodes) == zones


@pytest.mark.slow
@pytest.mark.parametrize(("pod", "outcome"), [(spread(key=ZONE), "some"), (apart() | IN_POOL_9, "never")])
def test_a_drill_on_500_nodes_answers(pod, outcome):
    """Two pods survive the loss of a zone if they are spread, and not if their pool is in one zone."""
    size = {"cpu": 4, "memory": "8Gi", "pods": 110}
    nodes = [
        builder.node(each.name, each.labels, size, taints=[attrs.asdict(taint) for taint in each.taints])
        for each in CLUSTER.nodes
    ]

    assert drill_cells("zone-lost", app("web", replicas=2, pod=pod), nodes=nodes).cell()["outcome"] == outcome


@pytest.mark.slow
def test_an_application_beyond_the_limits_is_left_out():
    """A StatefulSet of a thousand pods is not simulated, and does not end the drill of other applications."""
    huge, small = (application(workload(kind="StatefulSet", replicas=count)) for count in (1000, 3))

    cluster = drilled_cluster(DrilledCluster(applications=(huge, small), topology=CLUSTER), api.Manifests())

    assert cluster.applications == (small,)


def test_an_application_gets_only_its_own_settings_and_volumes():
    """Of the ConfigMaps and bound volumes of a cluster, an application has those that it uses."""
    missing_key = {"configMapKeyRef": {"name": "map-7", "key": "A"}}
    container = {"env": [{"name": "A", "valueFrom": missing_key}]}
    spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/data"}}
    maps = [thing("ConfigMap", f"map-{number}", data={"PORT": "80"}) for number in range(20)]
    volumes = [
        thing("PersistentVolume", name, spec=spec | {"claimRef": {"namespace": "default", "name": name}})
        for name in ("data-web-0", "data-web-1", "data-db-0")
    ]
    web = workload("web", container, kind="StatefulSet", replicas=2, volumeClaimTemplates=[disk()])

    found = application(web, *maps, *volumes).manifests

    assert [each.metadata.name for each in found.config_maps] == ["map-7"]
    assert [each.metadata.name for each in found.persistent_volumes] == ["data-web-0", "data-web-1"]


@pytest.mark.slow
@pytest.mark.parametrize(("replicas", "missing"), [(98, None), (99, 1)])
def test_room_is_counted_on_all_nodes(replicas, missing):
    """Fifty usable workers hold two pods each, so one that is lost leaves room for 98."""
    found = shortage(read(workload("web", requests(cpu=2), replicas=replicas)), CLUSTER.nodes)

    assert (found and sum(found.pods.values())) == missing
