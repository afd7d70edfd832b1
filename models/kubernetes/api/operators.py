"""The custom kinds of operators: whether their objects get pods, and which object a workload comes from."""

import re

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import ObjectMeta, Source
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, MapNode, Node, node_at

PREFIX = "clusterproof/"
"""The prefix of the annotations for a drill. The annotations of a custom object apply to its workloads."""
QUORUM = "clusterproof/quorum"
"""The annotation that says how many pods of a StatefulSet have to run: `majority`, `none`, or a number."""
QUORUM_GROUP = "clusterproof/quorum-group"
"""The annotation that joins StatefulSets of a namespace: the pods of those with a quorum all vote together."""
LEADER = "clusterproof/leader"
"""The annotation of a Service that leads only to the leader of the pods that it selects."""
MAY_RUN_TWICE = "clusterproof/may-run-twice"
"""The annotation that says whether a fix may give a workload a second pod."""
FAILOVER = "clusterproof/failover"
"""The annotation that says how long it takes the pods of a workload to replace a lost leader."""


@frozen
class UnreadField:
    """A field of an operator's or autoscaler's object that may change its pods, and that is not simulated."""

    owner: Ref
    path: str
    source: Source


@frozen(kw_only=True)
class Maker:
    """The custom object from which an operator makes a workload."""

    api_version: str
    kind: str
    metadata: ObjectMeta
    replicas_field: str = ""
    safe_replicas: int = 0
    """The number of replicas that survives the loss of one, if setting `replicas_field` is enough for that."""
    apart_field: tuple[str, object] | None = None
    """The field and the value that make the operator keep the workload's pods on different nodes."""
    unread: UnreadField | None = None
    """A field that may change the number of the workload's pods."""
    other_pods: UnreadField | None = None
    """A field that asks for pods in front of the workload, such as a connection pooler."""
    is_unknown: bool = False
    """Whether only its pods are known, so that the workload merely stands for them."""


OTHERS_WITH_PODS = {
    "": ("ReplicationController",),
    "acid.zalan.do": ("postgresql",),
    "actions.github.com": ("AutoscalingRunnerSet",),
    "agent.k8s.elastic.co": ("Agent",),
    "apps.kruise.io": ("CloneSet", "DaemonSet", "StatefulSet"),
    "apps.openshift.io": ("DeploymentConfig",),
    "argoproj.io": ("ArgoCD", "EventBus", "EventSource", "Rollout", "Sensor"),
    "clickhouse.altinity.com": ("ClickHouseInstallation",),
    "databases.spotahome.com": ("RedisFailover",),
    "dragonflydb.io": ("Dragonfly",),
    "elasticsearch.k8s.elastic.co": ("Elasticsearch",),
    "grafana.integreatly.org": ("Grafana",),
    "k8s.keycloak.org": ("Keycloak",),
    "k8s.mariadb.com": ("MariaDB",),
    "kafka.strimzi.io": ("Kafka", "KafkaBridge", "KafkaConnect", "KafkaMirrorMaker2"),
    "keycloak.org": ("Keycloak",),
    "kibana.k8s.elastic.co": ("Kibana",),
    "kubevirt.io": ("VirtualMachine",),
    "loki.grafana.com": ("LokiStack",),
    "minio.min.io": ("Tenant",),
    "monitoring.coreos.com": ("Alertmanager", "Prometheus", "PrometheusAgent", "ThanosRuler"),
    "mongodbcommunity.mongodb.com": ("MongoDBCommunity",),
    "mysql.oracle.com": ("InnoDBCluster",),
    "nvidia.com": ("ClusterPolicy",),
    "opentelemetry.io": ("OpenTelemetryCollector",),
    "postgres-operator.crunchydata.com": ("PostgresCluster",),
    "postgresql.cnpg.io": ("Cluster", "Pooler"),
    "rabbitmq.com": ("RabbitmqCluster",),
    "ray.io": ("RayCluster", "RayService"),
    "serving.knative.dev": ("Service",),
    "serving.kserve.io": ("InferenceService",),
    "vault.banzaicloud.com": ("Vault",),
}
"""Kinds that run pods, by API group, and that the model does not know."""

INSTALLERS = {
    "argoproj.io": ("Application", "ApplicationSet"),
    "helm.cattle.io": ("HelmChart",),
    "helm.crossplane.io": ("Release",),
    "helm.fluxcd.io": ("HelmRelease",),
    "helm.toolkit.fluxcd.io": ("HelmRelease",),
    "install.istio.io": ("IstioOperator",),
    "kustomize.toolkit.fluxcd.io": ("Kustomization",),
    "operators.coreos.com": ("Subscription",),
    "template.openshift.io": ("Template",),
}
"""Kinds that install workloads. A dump of a cluster has these workloads, too."""

_GROUPS_WITHOUT_PODS = (
    ".azure.com",
    ".gatekeeper.sh",
    ".istio.io",
    ".k8s.aws",
    ".k8s.io",
    ".toolkit.fluxcd.io",
    ".upbound.io",
    ".argoproj.io",
    ".cert-manager.io",
    ".cilium.io",
    ".config.openshift.io",
    ".external-secrets.io",
    ".keda.sh",
    ".monitoring.coreos.com",
    ".traefik.containo.us",
    ".traefik.io",
)
_KINDS_OF_RULES = re.compile(r"(Class|Constraints|Definition|Policy|Rule|Runtime)$")
"""Matches kinds that describe the pods of other objects, and so may list containers without running any."""
_KINDS_WITHOUT_PODS = re.compile(
    r"(Backup|Binding|Bucket|Claim|Config|Configuration|Dashboard|Datasource|Filter|Group|Identity|Item|Link|Location|"
    r"Pool|Profile|Repository|Role|Route|Schedule|Secret|Stream|Topic|User)$"
)
"""Matches kinds that seldom have pods."""


def makes_pods(group: str, kind: str, content: Node | None, *, is_stored: bool) -> bool | None:
    """Whether pods belong to an object that no workload of the manifests describes; None if that is unknown.

    is_stored: whether the object was read from a cluster.
    """
    if kind in OTHERS_WITH_PODS.get(group, ()):
        return True
    if kind in INSTALLERS.get(group, ()):
        return not is_stored
    if is_stored or "." not in group or f".{group}".endswith(_GROUPS_WITHOUT_PODS) or _KINDS_OF_RULES.search(kind):
        return False
    return False if _KINDS_WITHOUT_PODS.search(kind) and not _lists_containers(content) else None


def _lists_containers(node: Node | None) -> bool:
    """Whether a list of containers of a pod stands anywhere in a node. Azure's storage has `containers`, too."""
    if isinstance(node, ListNode):
        return any(map(_lists_containers, node.items))
    if not isinstance(node, MapNode):
        return False
    containers = node_at(node, "containers")
    for container in containers.items if isinstance(containers, ListNode) else ():
        if any(node_at(container, key) for key in ("image", "command", "env", "resources")):
            return True
    return any(_lists_containers(each.node) for each in node.entries.values())
