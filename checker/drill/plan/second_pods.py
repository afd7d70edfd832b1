"""Decides whether a workload may run twice. A second bot answers twice, and a second database has other data."""

import re

from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.programs import application_containers, named, program_of, settings_of
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence, Twice
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of

ANNOTATION = "clusterproof/may-run-twice"

ALL = "all"
"""The value of `--twice` for every workload without evidence against a second pod."""

PORTS = {
    1433: "SQL Server",
    1521: "Oracle",
    2181: "ZooKeeper",
    2379: "etcd",
    4222: "NATS",
    3306: "MySQL",
    5432: "PostgreSQL",
    5672: "RabbitMQ",
    5984: "CouchDB",
    6379: "Redis",
    7687: "Neo4j",
    8086: "InfluxDB",
    8983: "Solr",
    9042: "Cassandra",
    9092: "Kafka",
    9200: "Elasticsearch",
    11211: "Memcached",
    26257: "CockroachDB",
    27017: "MongoDB",
}
"""The usual ports of data stores and queues."""

_STORES = named(
    """redis valkey keydb dragonfly memcached mysql mariadb percona postgres postgresql postgis timescaledb pgvector
    mssql cockroach mongo mongodb couchdb couchbase arangodb rethinkdb neo4j cassandra scylla clickhouse dynamodb
    influxdb victoria-metrics prometheus loki tempo elasticsearch opensearch solr rabbitmq activemq kafka nats pulsar
    zookeeper etcd consul vault minio seaweedfs localstack azurite registry nexus3? jenkins gitea
    gitlab-[ce]e sonarqube"""
)
_TOOLS = re.compile(
    r"exporter|operator|adapter|proxy|agent|injector|reloader|commander|express|admin|runner|backup|client|consumer"
    r"|producer|connect|migrat|seed|controller|dashboards|[-_](ui|k8s)\b"
)
"""Programs that only use a data store."""
_PROXIES = re.compile(
    r"nginx(-unprivileged)?|httpd|haproxy|envoy|pgbouncer|pgpool2?|pgcat|proxysql|twemproxy|coredns|cloudflared"
)
"""Programs that pass requests on, and keep nothing between them."""
_CONTROLLERS = named("operator manager")
"""Programs that act by themselves. Without a leader, two of them work against each other."""
_LEADER_ELECTION = re.compile(
    r"(?<![\w-])(?:--?)?(?:enable[-_])?(?:leader[-_]?elect(?:ion)?(?:[-_]enabled)?(?:=true)?(?![\w=-])|election-id\b)",
    re.IGNORECASE,
)


def may_run_twice(application: Application, workload: Workload) -> Evidence:
    """Decide by the user's word, then by evidence against a second pod, then by evidence for it."""
    written, name = application.written(workload), full_name(workload)
    said = written.metadata.annotations.get(ANNOTATION, template_of(written).annotations.get(ANNOTATION, "")).lower()
    if name in application.only_once or said == "false":
        return Evidence(Twice.FORBIDDEN, "you said that it may run only once")
    if name in application.makers:
        return Evidence(Twice.OF_AN_OPERATOR, "an operator makes it")
    if isinstance(written, api.StatefulSet):
        return Evidence(Twice.HAS_DATA, "it is a StatefulSet")
    if name in application.may_run_twice or said == "true":
        return Evidence(Twice.YES, "its annotation allows it" if said == "true" else "you said so")
    if against := _why_once(workload, written):
        return against
    reason = "you said so" if ALL in application.may_run_twice else _why_twice(application, written)
    return Evidence(Twice.YES if reason else Twice.UNKNOWN, reason)


def _why_once(workload: Workload, written: Workload) -> Evidence | None:
    spec = template_of(written).spec
    if spec.claims:
        return Evidence(Twice.HAS_DATA, "it keeps data in a volume")
    for container in spec.containers:
        program = program_of(container)
        if _PROXIES.fullmatch(program) or _TOOLS.search(program):
            continue
        ports = [each.container_port for each in container.ports if each.container_port in PORTS]
        if found := _STORES.search(program):
            return Evidence(Twice.HAS_DATA, "it looks like a data store", f"image {found[1]}")
        if ports:
            return Evidence(Twice.HAS_DATA, "it looks like a data store", f"port {ports[0]}, {PORTS[ports[0]]}")
    if isinstance(workload, api.Deployment) and (workload.strategy, workload.replicas) == ("Recreate", 1):
        return Evidence(Twice.STOPS_FIRST, "its strategy is Recreate")
    return None


def _why_twice(application: Application, workload: Workload) -> str:
    """The evidence that the authors planned for several pods or that the program is made for them; empty if none."""
    spec = template_of(workload).spec
    scaler = application.scalers.get(full_name(workload))
    services = [each for each in application.manifests.services if selects(each, workload)]
    programs = [program_of(each) for each in application_containers(spec)]
    if scaler is not None and scaler.may_grow:
        return "its autoscaler may add pods"
    if spec.host_network and not any(each.ports for each in spec.containers):
        return ""  # two pods on one node may need the same port, and the scheduler cannot know
    if _LEADER_ELECTION.search(settings_of(spec)):
        return "it elects a leader"
    if not services or any(map(_CONTROLLERS.search, programs)):
        return ""
    if all(map(_PROXIES.fullmatch, programs)):
        return f"{programs[0]} keeps no data"
    if application.is_webhook and len(application.workloads) == 1:
        return "it answers a webhook"
    if _keeps_apart(workload):
        return "it has rules that keep its pods apart"
    if isinstance(workload, api.Deployment) and workload.max_unavailable in (0, "0%"):
        return "its strategy asks for two pods during a rollout"
    return ""


def _keeps_apart(workload: Workload) -> bool:
    """Whether it must keep away from its own pods. Many charts write a mere preference for every workload."""
    template = template_of(workload)
    selectors = [each.label_selector for each in template.spec.required_pod_anti_affinity]
    selectors += (each.label_selector for each in template.spec.topology_spread_constraints)
    return any(matches(selector, template.labels) for selector in selectors)
