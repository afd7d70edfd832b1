"""Clusters of hundreds of nodes and objects: an application is drilled with the few that it can tell apart."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Mapping

import pytest
from support.kubernetes.drills import drilled

from clusterproof.checker.drill.model.outcome import Grade
from clusterproof.checker.drill.plan.fewer_nodes import fewer_nodes
from clusterproof.checker.drill.plan.grouping import Application, applications
from clusterproof.checker.drill.simulate.building import drilled_cluster
from clusterproof.checker.inputs.clusters.capacity import shortage
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.manifests.load import load_document_texts

WEB = {"matchLabels": {"app": "web"}}
APART = {
    "podAntiAffinity": {
        "requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": HOSTNAME, "labelSelector": WEB}]
    }
}
BY_ZONE = {"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": WEB}
ANYWHERE = [{"operator": "Exists"}]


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


def workload(kind: str = "Deployment", more: Mapping[str, object] = {}, **pod: object) -> dict[str, object]:
    """Return a workload with these fields in its spec and in that of its pods."""
    spec = {"containers": [{"name": "web", "image": "web"}], **pod}
    template = {"metadata": {"labels": {"app": "web"}}, "spec": spec}
    return item("apps/v1", kind, "web", spec={"selector": WEB, "template": template, **more})


def item(api_version: str, kind: str, name: str, **fields: object) -> dict[str, object]:
    """Return an object."""
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, **fields}


def read(*items: object) -> api.Manifests:
    """Return the manifests of these objects."""
    return load_document_texts([("dump.json", json.dumps({"kind": "List", "items": items}))])


def application(*items: object) -> Application:
    """Return the only application of these objects, with a Service."""
    service = item("v1", "Service", "web", spec={"selector": {"app": "web"}, "ports": [{"port": 80}]})
    [found] = applications(read(*items, service), nodes=CLUSTER.nodes)
    return found


@pytest.mark.parametrize(
    ("written", "zones"),
    [
        pytest.param(workload(more={"replicas": 3}), {"a": 3, "b": 3, "c": 3}, id="other pools are one node"),
        pytest.param(workload("DaemonSet", tolerations=ANYWHERE), {"a": 2, "b": 2, "c": 2}, id="tolerated taints"),
        pytest.param(workload(more={"replicas": 3}, affinity=APART), {"a": 5, "b": 5, "c": 5}, id="pods keep apart"),
        pytest.param(
            workload(tolerations=ANYWHERE, nodeSelector={"example.com/pool": "9"}),
            {"a": 1, "b": 1, "c": 7},
            id="a pool in the last zone",
        ),
    ],
)
def test_few_nodes_stand_for_all(written, zones):
    """Of 500 nodes, each zone keeps enough usable ones, and one for those that no pod can use."""
    cluster = fewer_nodes(application(written).manifests, CLUSTER)

    assert Counter(each.labels[ZONE] for each in cluster.nodes) == zones


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pod", "is_outage"),
    [
        ({"topologySpreadConstraints": [BY_ZONE]}, False),
        ({"affinity": APART, "tolerations": ANYWHERE, "nodeSelector": {"example.com/pool": "9"}}, True),
    ],
)
def test_a_drill_on_500_nodes_answers(pod, is_outage):
    """Two pods survive the loss of a zone if they are spread, and not if their pool is in one zone."""
    [row] = drilled(application(workload(more={"replicas": 2}, **pod)), CLUSTER, ("zone-lost",)).rows

    assert row.outcomes["zone-lost"].is_outage is is_outage
    assert row.outcomes["zone-lost"].grade not in (Grade.NO_ANSWER, Grade.NOT_POSSIBLE)


def test_an_application_beyond_the_limits_is_left_out():
    """A StatefulSet of a thousand pods is not simulated, and does not end the drill of other applications."""
    huge, small = (application(workload("StatefulSet", {"replicas": count})) for count in (1000, 3))

    assert drilled_cluster(api.Manifests(), [huge, small], CLUSTER).applications == (small,)


def test_an_application_gets_only_its_own_settings_and_volumes():
    """Of the ConfigMaps and bound volumes of a cluster, an application has those that it uses."""
    missing_key = {"configMapKeyRef": {"name": "map-7", "key": "A"}}
    container = {"name": "web", "image": "web", "env": [{"name": "A", "valueFrom": missing_key}]}
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    more = {"replicas": 2, "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": claim}]}
    disk = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/data"}}
    maps = [item("v1", "ConfigMap", f"map-{number}", data={"PORT": "80"}) for number in range(20)]
    volumes = [
        item("v1", "PersistentVolume", name, spec=disk | {"claimRef": {"namespace": "default", "name": name}})
        for name in ("data-web-0", "data-web-1", "data-db-0")
    ]

    found = application(workload("StatefulSet", more, containers=[container]), *maps, *volumes).manifests

    assert [each.metadata.name for each in found.config_maps] == ["map-7"]
    assert [each.metadata.name for each in found.persistent_volumes] == ["data-web-0", "data-web-1"]


@pytest.mark.parametrize(("replicas", "missing"), [(98, None), (99, 1)])
def test_room_is_counted_on_all_nodes(replicas, missing):
    """Fifty usable workers hold two pods each, so one that is lost leaves room for 98."""
    container = {"name": "web", "image": "web", "resources": {"requests": {"cpu": 2}}}

    found = shortage(read(workload(more={"replicas": replicas}, containers=[container])), CLUSTER.nodes)

    assert (found and sum(found.pods.values())) == missing
