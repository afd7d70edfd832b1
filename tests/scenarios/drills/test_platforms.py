"""What a drill knows of volumes, providers and operators, and what it only asks."""

from typing import Any

import pytest
from support.kubernetes.builder import (
    app,
    default_class,
    disk,
    ingress,
    mounts,
    node,
    postgres,
    said,
    scaled_object,
    thing,
    with_metadata,
)
from support.kubernetes.drills import drill, drill_cells, workers

from clusterproof.checker.k8s.drill.outcomes import replays

pytestmark = pytest.mark.slow

WITH_DISK = app("web", pod=mounts("data")), disk()
BROKERS = thing("RabbitmqCluster", "mq", "rabbitmq.com/v1beta1", spec={"replicas": 6})
GKE = {"cloud.google.com/gke-nodepool": "a"}


def test_a_hang_on_an_assumed_disk_is_a_question() -> None:
    """It fails nothing, also not for the address, and the question says what to write."""
    found = drill("rollout", *WITH_DISK, ingress())

    [question] = found.warned("disk-kind")
    assert (found.code, found.cell()["feared"]["outcome"]) == (0, "unfinished")
    assert "storage_classes: {default: zonal}" in question["fix"]


@pytest.mark.parametrize(("rule", "claims"), [("disk-kind", [disk()]), ("access-mode", [])])
@pytest.mark.parametrize("names", [["web"], ["web", "api"]])
def test_recreate_is_advised_only_for_the_one_user_of_a_disk(rule: str, claims: list[Any], names: list[str]) -> None:
    """Beside another user, the old pod would stop, and the new one might never start."""
    questions = drill("rollout", *(app(each, pod=mounts("data")) for each in names), *claims).warned(rule)

    assert questions
    assert ("Recreate" in str(questions)) == (len(names) == 1)


@pytest.mark.parametrize(("kind", "code"), [("zonal", 1), ("network", 1), ("local", 0), ("shared", 0), ("ssd", 2)])
def test_the_check_file_answers_the_question(kind: str, code: int) -> None:
    """The hang is then a finding or gone, and a wrong kind is refused."""
    files = {"own.yaml": f"drill: {{storage_classes: {{default: {kind}}}}}"}
    found = drill_cells("rollout", *WITH_DISK, options="own.yaml", files=files)

    assert found.code == code
    assert "own.yaml:1" in found.err if code == 2 else not found.warned("disk-kind")


def test_an_outage_on_every_disk_keeps_its_cell() -> None:
    """It would be shorter on a shared file system, but still fails with its full length."""
    found = drill_cells("worker-lost", *WITH_DISK)

    assert (found.code, found.cell()["outcome"], found.cell()["feared"]) == (1, "never", None)


def test_an_outage_on_nodes_without_a_size_is_a_question() -> None:
    """On two nodes, the quorum is lost whatever their size, and that still fails."""
    four, two = (drill_cells("worker-lost", BROKERS, options=workers(count)) for count in (4, 2))

    assert (four.code, len(four.warned("node-size"))) == (0, 1)
    assert (two.code, two.warned("node-size")) == (1, [])


@pytest.mark.parametrize(
    "objects",
    [
        WITH_DISK,
        (postgres(2),),
        (app("db", kind="StatefulSet", replicas=3, volumeClaimTemplates=[disk()]), app("web", marks=said(needs="db"))),
    ],
)
def test_skipped_replays_change_no_cell(objects: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """The rows are the same if every event is played again."""
    quick = drill_cells("", *objects).rows
    monkeypatch.setattr(replays, "_may_need", lambda *_: True)

    assert drill_cells("", *objects).rows == quick


@pytest.mark.parametrize(
    ("storage", "remedy"),
    [
        (default_class(), "bring"),
        (default_class("disk.csi.azure.com", skuName="Premium_ZRS"), "delete"),
        (default_class("rook-ceph.rbd.csi.ceph.com"), "delete"),
        (default_class("driver.longhorn.io", dataLocality="strict-local"), "bring"),
    ],
)
def test_known_provisioners(storage: Any, remedy: str) -> None:
    """Only a regional or network disk leaves its zone."""
    found = drill_cells("worker-lost", *WITH_DISK, storage, options=workers(2, zones=2))

    assert found.cell()["action"].startswith(remedy)


def test_a_local_volume_is_on_one_node() -> None:
    """Its replicas go down together, although all nodes have the label that it asks for."""
    terms = [{"matchExpressions": [{"key": "disk", "operator": "In", "values": ["one"]}]}]
    spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "local": {"path": "/d"}}
    volume = thing("PersistentVolume", "v", spec=spec | {"nodeAffinity": {"required": {"nodeSelectorTerms": terms}}})

    found = drill_cells("worker-lost", app("web", replicas=2, pod=mounts("data")), disk(), volume)

    assert found.cell()["outcome"] == "never"


def test_local_volumes_of_one_pod_are_on_one_node() -> None:
    """Pods that mount only one of them do not take them apart, which would leave the pod that mounts both Pending."""
    terms = [{"matchExpressions": [{"key": "disk", "operator": "In", "values": ["one"]}]}]
    modes = {"accessModes": ["ReadWriteOnce"]}
    volume = modes | {"capacity": {"storage": "1Gi"}, "nodeAffinity": {"required": {"nodeSelectorTerms": terms}}}
    claim = modes | {"resources": {"requests": {"storage": "1Gi"}}}
    objects = []
    for name in "ab":
        objects.append(thing("PersistentVolume", name, spec=volume | {"local": {"path": f"/{name}"}}))
        objects.append(thing("PersistentVolumeClaim", name, spec=claim | {"volumeName": name}))
        objects.append(app(name, pod=mounts(name)))
    both = {"volumes": [{"name": name, "persistentVolumeClaim": {"claimName": name}} for name in "ab"]}

    found = drill_cells("rollout", *objects, app("web", pod=both), options="--placements=5")

    assert "volume node affinity conflict" not in " ".join(found.out.split())
    assert found.code == 0


@pytest.mark.parametrize(
    ("labels", "provisioner", "options", "outcome", "code"),
    [
        (GKE, "pd.csi.storage.gke.io", "--accept=worker-lost<=30m", "down", 1),
        (GKE, "pd.csi.storage.gke.io", "--accept=worker-lost<=80m", "down", 0),
        (GKE, "pd.csi.storage.gke.io", "--set node_repair=none", "never", 1),
        (GKE, "topolvm.io", "", "never", 1),
        ({"eks.amazonaws.com/nodegroup": "a"}, "ebs.csi.aws.com", "", "never", 1),
        ({"karpenter.sh/nodepool": "a", "eks.amazonaws.com/compute-type": "auto"}, "ebs.csi.aws.com", "", "down", 1),
        ({}, "ebs.csi.aws.com", "--set node_repair=5m --accept=worker-lost<=15m", "down", 0),
    ],
)
def test_a_provider_replaces_a_lost_node(labels: Any, provisioner: str, options: str, outcome: str, code: int) -> None:
    """The longest repair counts; the new node takes the disks of its zone, but has no local volume."""
    nodes = [node(name, labels | {"topology.kubernetes.io/zone": name}) for name in "ab"]
    found = drill_cells("worker-lost", *WITH_DISK, default_class(provisioner), nodes=nodes, options=options)

    assert (found.cell()["outcome"], found.code) == (outcome, code)


@pytest.mark.parametrize(
    "objects",
    [
        (app("web"), scaled_object() | {"kind": "HTTPScaledObject"}),
        (thing("Prometheus", "a", "monitoring.coreos.com/v1", spec={"shards": 2}),),
        (postgres(1), scaled_object(scaleTargetRef={"kind": "Cluster", "name": "db"})),
    ],
)
def test_an_unread_field_leaves_the_replicas_open(objects: Any) -> None:
    """The drill asks, and proposes no number that something else would overwrite."""
    found = drill("container-crash", *objects, options="--twice=all")

    assert (len(found.warned("replica-count")), found.fixes) == (1, {})


@pytest.mark.parametrize(("value", "warnings"), [("true", 1), ("True", 1), ("false", 0)])
def test_a_paused_scaler_leaves_the_replicas_open(value: str, warnings: int) -> None:
    """KEDA also accepts the capital that a template may write."""
    scaler = with_metadata(scaled_object(minReplicaCount=1), annotations={"autoscaling.keda.sh/paused": value})

    assert len(drill("container-crash", app("web"), scaler, options="--twice=all").warned("replica-count")) == warnings


def test_what_is_switched_off_has_no_row() -> None:
    """That is a hibernated database, a disabled Service, and a workload that KEDA holds at zero."""
    asleep = postgres(1, "old", {"cnpg.io/hibernation": "on"})
    db = postgres(1, managed={"services": {"disabledDefaultServices": ["r", "ro"]}})
    paused = with_metadata(scaled_object(), annotations={"autoscaling.keda.sh/paused-replicas": "0"})

    assert [*drill_cells("container-crash", asleep, db, app("web"), paused).rows] == ["db-rw"]


def test_a_pooler_is_named_as_not_drilled() -> None:
    """Requests pass it, so the database alone is not the whole."""
    db = thing("postgresql", "db", "acid.zalan.do/v1", spec={"enableConnectionPooler": True})

    [pooler] = drill_cells("container-crash", db).data["coverage"]["not_drilled"]

    assert pooler["name"] == "db (spec.enableConnectionPooler)"


def test_merged_gateways_share_one_proxy() -> None:
    """The routes of each Gateway go down with it."""
    api = "gateway.networking.k8s.io/v1"
    spec = {"controllerName": "gateway.envoyproxy.io/gatewayclass-controller", "parametersRef": {"name": "edge"}}
    route = {
        "parentRefs": [{"name": "b"}],
        "hostnames": ["b.org"],
        "rules": [{"backendRefs": [{"name": "web", "port": 80}]}],
    }
    found = drill_cells(
        "container-crash",
        thing("EnvoyProxy", "edge", "gateway.envoyproxy.io/v1alpha1", spec={"mergeGateways": True}),
        thing("GatewayClass", "edge", api, spec=spec),
        *(thing("Gateway", name, api, spec={"gatewayClassName": "edge"}) for name in "ab"),
        thing("HTTPRoute", "web", api, spec=route),
        app("web", replicas=2),
    )

    assert {*found.rows} == {"b.org", "web", "envoy-gateway-system/envoy-edge"}
    assert found.cell("b.org")["outcome"] == "down"
