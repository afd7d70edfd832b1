"""What operators make of custom objects, and Services that lead to a leader."""

import json

import pytest
import yaml

from clusterproof.checker.k8s.cluster.facts.applications import applications
from clusterproof.checker.k8s.cluster.facts.leaders import with_leaders
from clusterproof.checker.k8s.cluster.nodes.node_pools import PoolSettings, pools_of
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.live_objects import reduced
from clusterproof.models.kubernetes.manifests.load import load_objects
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology
from clusterproof.models.kubernetes.manifests.operator_kinds.generation import fields_read
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of


def custom(api_version, kind, spec, name="x", **metadata):
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name, **metadata}, "spec": spec}


def load(*documents):
    return load_objects(["a.yaml"], texts={"a.yaml": yaml.safe_dump_all(documents)}, operator_kinds=table_of())


def stateful_set(labels, replicas=3, **metadata):
    container = {"name": "c", "image": "own", "readinessProbe": {"tcpSocket": {"port": 80}}}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    spec = {"replicas": replicas, "serviceName": "x", "selector": {"matchLabels": labels}, "template": template}
    return custom("apps/v1", "StatefulSet", spec, **metadata)


def service(selector):
    return custom("v1", "Service", {"selector": selector, "ports": [{"port": 80}]})


CNPG = custom("postgresql.cnpg.io/v1", "Cluster", {"instances": 1})
ZALANDO = custom("acid.zalan.do/v1", "postgresql", {"numberOfInstances": 2, "patroni": {"ttl": 20}})
KAFKA = custom("kafka.strimzi.io/v1beta2", "Kafka", {"kafka": {"version": "4"}})
POOL = {"replicas": 3, "roles": ["controller", "broker"]}
NODE_SETS = [{"name": "m", "count": 3}, {"name": "d", "count": 4, "config": {"node.roles": ["data"]}}]
ELASTIC = custom("elasticsearch.k8s.elastic.co/v1", "Elasticsearch", {"nodeSets": NODE_SETS})
GATEWAY = "gateway.networking.k8s.io/v1"
ENVOY = {"controllerName": "gateway.envoyproxy.io/gatewayclass-controller", "parametersRef": {"name": "x"}}
TWO_PROXIES = {"provider": {"kubernetes": {"envoyDeployment": {"replicas": 2}}}}

MADE = {
    "CloudNativePG": ([CNPG], {"x": (1, 1)}, {"x-rw": 60, "x-r": None}, 1),
    "Zalando": ([ZALANDO], {"x": (2, 1)}, {"x": 20}, 1),
    "Crunchy": (
        [custom("postgres-operator.crunchydata.com/v1beta1", "PostgresCluster", {"instances": [{"replicas": 2}]})],
        {"x-00": (2, 1)},
        {"x-primary": 30},
        1,
    ),
    "Strimzi with a pool": (
        [KAFKA, custom(KAFKA["apiVersion"], "KafkaNodePool", POOL, "p", labels={"strimzi.io/cluster": "x"})],
        {"x-p": (3, 2)},
        {"x-kafka-bootstrap": None},
        1,
    ),
    "Strimzi with ZooKeeper": (
        [{**KAFKA, "spec": {"kafka": {"replicas": 2}, "zookeeper": {"replicas": 3}}}],
        {"x-kafka": (2, 1), "x-zookeeper": (3, 2)},
        {"x-kafka-bootstrap": None, "x-zookeeper-client": None},
        2,
    ),
    "Prometheus": (
        [custom("monitoring.coreos.com/v1", kind, {"replicas": 2}) for kind in ("Prometheus", "Alertmanager")],
        {"prometheus-x": (2, 1), "alertmanager-x": (2, 1)},
        {"prometheus-operated": None, "alertmanager-operated": None},
        0,
    ),
    "RabbitMQ": (
        [custom("rabbitmq.com/v1beta1", "RabbitmqCluster", {"replicas": 3})],
        {"x-server": (3, 2)},
        {"x": None},
        0,
    ),
    "ECK": ([ELASTIC], {"x-es-m": (3, 2), "x-es-d": (4, 1)}, {"x-es-http": None}, 1),
    "Keycloak": (
        [custom("k8s.keycloak.org/v2alpha1", "Keycloak", {"instances": 2})],
        {"x": (2, 1)},
        {"x-service": None},
        0,
    ),
    "Envoy Gateway": (
        [
            custom(GATEWAY, "GatewayClass", ENVOY),
            custom("gateway.envoyproxy.io/v1alpha1", "EnvoyProxy", TWO_PROXIES),
            custom(GATEWAY, "Gateway", {"gatewayClassName": "x"}),
        ],
        {"envoy-default-x": (2, 1)},
        {"envoy-default-x": None},
        0,
    ),
    "another Gateway": ([custom(GATEWAY, "Gateway", {"gatewayClassName": "x"})], {}, {}, 0),
}


@pytest.mark.parametrize(("documents", "workloads", "services", "budgets"), MADE.values(), ids=MADE)
def test_what_operators_make(documents, workloads, services, budgets) -> None:
    """Each kind gets its workloads with their pods and quorum, its Services with their failover, and its budgets."""
    manifests = load(*documents)
    found = applications(manifests)

    assert manifests.warnings == ()
    assert {w.metadata.name: (w.replicas, one.quorum(w)) for one in found for w in one.workloads} == workloads
    assert {s.metadata.name: one.failover(s) for one in found for s in one.manifests.services} == services
    assert sum(len(one.manifests.pod_disruption_budgets) for one in found) == budgets


@pytest.mark.parametrize("selector", [{"application": "spilo", "cluster-name": "x", "spilo-role": "master"}, None])
def test_a_dump_has_the_real_workload(selector) -> None:
    """The real StatefulSet takes the place of the assumed one, and its Service gets the operator's failover."""
    labels = {"application": "spilo", "cluster-name": "x"}
    real = stateful_set(labels, name="real", uid="1")
    [application] = applications(with_leaders(load(ZALANDO, real, service(selector))))

    assert [(each.metadata.name, each.replicas) for each in application.workloads] == [("real", 3)]
    assert application.failover(application.manifests.services[0]) == 20
    assert application.makers["StatefulSet/real"].kind == "postgresql"


def test_live_keeps_only_what_the_table_reads() -> None:
    """Of a custom object in a cluster, settings that may be secret are dropped, and what it makes stays the same."""
    pod = {"spec": {"containers": [{"env": "secret"}], "nodeSelector": {"disk": "ssd"}}}
    whole = {**ELASTIC, "spec": {"auth": "secret", "nodeSets": [{**each, "podTemplate": pod} for each in NODE_SETS]}}
    kept = reduced(json.loads(json.dumps(whole)))

    assert "secret" not in json.dumps(kept)
    assert load(kept).stateful_sets == load(whole).stateful_sets


def test_an_object_that_cannot_be_understood() -> None:
    """A custom object with a wrong field makes nothing, and the warning names it."""
    manifests = load({**CNPG, "spec": {"instances": "many"}})

    assert (manifests.stateful_sets, manifests.services) == ((), ())
    assert "what the operator makes of Cluster/x is unknown (spec.replicas" in manifests.warnings[0]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("- kind: Cache", "1: kind: write it with its API group"),
        ("- kind: Cache.a.b\n  pods: []", "2: pods: is unknown; write one of"),
        ("- kind: Cache.a.b\n  services: [{name: a}]", "2: port: is missing"),
        ("- kind: Cache.a.b\n  workloads: 3", "2: workloads: must be a list"),
        ("- kind: Cache.a.b\n  related: {a: b}", "2: related: write NAME"),
    ],
)
def test_wrong_entries(tmp_path, text, message) -> None:
    """A mistake in a file of kinds gets one line with its place."""
    (tmp_path / "kinds.yaml").write_text(text)

    with pytest.raises(ManifestError, match=message):
        table_of([str(tmp_path / "kinds.yaml")])


@pytest.mark.parametrize(
    ("window", "instances", "budgets"),
    [
        ({}, 1, 1),
        ({"inProgress": True}, 1, 0),
        ({"inProgress": True, "reusePVC": False}, 1, 1),
        ({"inProgress": True}, 3, 1),
    ],
)
def test_a_maintenance_window(window, instances, budgets) -> None:
    """CloudNativePG drops the budget of a single instance only in a window that keeps its volume."""
    read = load({**CNPG, "spec": {"instances": instances, "nodeMaintenanceWindow": window, "failoverDelay": 300}})

    assert len(read.pod_disruption_budgets) == budgets
    assert read.stateful_sets[0].metadata.annotations["clusterproof/failover"] == "360s"


def test_a_live_cluster_keeps_only_the_requests_of_a_container() -> None:
    """The requests in a podTemplate count, and the environment beside them, which may be secret, is dropped."""
    container = {
        "name": "elasticsearch",
        "env": [{"name": "A", "value": "b"}],
        "resources": {"limits": {"memory": "3Gi"}},
    }
    spec = {"nodeSets": [{"name": "a", "podTemplate": {"spec": {"containers": [container]}}}]}
    kept = fields_read(table_of()["elasticsearch.k8s.elastic.co", "Elasticsearch"], spec)

    assert "env" not in json.dumps(kept)
    assert load({**ELASTIC, "spec": kept}).stateful_sets[0].template.spec.containers[0].requests["memory"] == 3 * 2**30


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('quorum: "false"', "none"),
        ("quorum: $(spec.size)>5", "none"),
        ("quorum: $(spec.size) >= 3", "majority"),
        ("failover: 2m", "120s"),
        ("quorum: $(spec.size) above 5", "kinds.yaml:5: quorum: is no condition"),
        ("failover: soon", "kinds.yaml:5: failover: is no time"),
    ],
)
def test_conditions_and_times_as_people_write_them(tmp_path, line, expected) -> None:
    """They mean what they say, or are refused with their line."""
    file = tmp_path / "kinds.yaml"
    file.write_text(f"- kind: Cache.example.org\n  workloads:\n  - name: a\n    labels: {{a: b}}\n    {line}\n")
    text = json.dumps(custom("example.org/v1", "Cache", {"size": 3}))
    try:
        read = load_objects(["a.yaml"], texts={"a.yaml": text}, operator_kinds=table_of([str(file)]))
        found = read.stateful_sets[0].metadata.annotations[f"clusterproof/{line.partition(':')[0]}"]
    except ManifestError as error:
        found = str(error)

    assert expected in found


@pytest.mark.parametrize(
    ("budgets", "at_a_time"),
    [
        (None, 3),
        ([{"nodes": "20%"}, {"nodes": "4"}], 4),
        ([{"nodes": "0"}], None),
        ([{"nodes": "0", "schedule": "@daily", "duration": "8h"}], 30),
    ],
)
def test_the_budgets_of_karpenter(budgets, at_a_time) -> None:
    """The strictest budget for the size of the pool counts, and one with a schedule is no limit outside it."""
    written = load(custom("karpenter.sh/v1", "NodePool", {"disruption": {"budgets": budgets}})).written
    pools = pools_of(PoolSettings(), managed_topology(30).nodes, written, is_asked=True)

    assert {how.at_a_time(30) for _, how in pools.values()} == {at_a_time} - {None}
