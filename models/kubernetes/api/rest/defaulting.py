"""The values that the API server writes into built-in objects.

Source: the files defaults.go in pkg/apis/*/v1
"""

import base64
import re
from collections.abc import Callable
from copy import deepcopy

from clusterproof.models.kubernetes.api.defaults import BACKOFF_LIMIT, DEFAULTS
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json, set_defaults, value_at

TEMPLATE_GENERATION = "deprecated.daemonset.template.generation"

_IMAGE = re.compile(r"([-.a-zA-Z0-9]+(:\d+)?/)?[a-z0-9][-_./a-z0-9]*(:[-.\w]+)?")
_RBAC = "rbac.authorization.k8s.io"


def add_defaults(value: Json, schema: Schema) -> None:
    """Write the defaults into a decoded value, from the outside in."""
    if isinstance(value, list):
        for each in value:
            add_defaults(each, schema.items)
    elif isinstance(value, dict) and schema.fields:
        if schema.name in DEFAULTS:
            set_defaults(value, **deepcopy(DEFAULTS[schema.name]))
        if schema.name in _COMPUTED:
            _COMPUTED[schema.name](value)
        for name, field in schema.fields.items():
            if name in value:
                add_defaults(value[name], field)
            elif "default" in field.rules:
                value[name] = field.rules["default"]


def _container(container: Body) -> None:
    name, _, digest = container.get("image", "").partition("@")
    tag = name.rpartition("/")[2].partition(":")[2]
    is_latest = _IMAGE.fullmatch(name) and (tag == "latest" or not (tag or digest))
    container.setdefault("imagePullPolicy", "Always" if is_latest else "IfNotPresent")


def _pod_spec(spec: Body) -> None:
    if account := spec.get("serviceAccountName") or spec.get("serviceAccount"):
        spec["serviceAccountName"] = spec["serviceAccount"] = account


def _pod(pod: Body) -> None:
    """The defaults that pods get and pod templates do not."""
    spec = pod["spec"]
    spec.setdefault("enableServiceLinks", True)
    for container in (*(spec["containers"] or ()), *spec.get("initContainers", ())):
        resources = container["resources"]
        if "limits" in resources:
            resources["requests"] = resources["limits"] | resources.get("requests", {})
        for port in container.get("ports", ()) if spec.get("hostNetwork") else ():
            port.setdefault("hostPort", port["containerPort"])


def _volume(volume: Body) -> None:
    if list(volume) == ["name"]:
        volume["emptyDir"] = {}


def _rolling_update(strategy: Body) -> None:
    if strategy.setdefault("type", "RollingUpdate") == "RollingUpdate":
        strategy.setdefault("rollingUpdate", {})


def _daemon_set(daemon_set: Body) -> None:
    daemon_set["metadata"].setdefault("annotations", {}).setdefault(TEMPLATE_GENERATION, "0")


def _stateful_set(spec: Body) -> None:
    if "type" not in spec["updateStrategy"]:
        _rolling_update(spec["updateStrategy"])
    for claim in spec.get("volumeClaimTemplates", ()):
        claim.update(apiVersion="v1", kind="PersistentVolumeClaim")


def _job(job: Body) -> None:
    spec = job["spec"]
    if "parallelism" not in spec:
        set_defaults(spec, completions=1, parallelism=1)
    set_defaults(
        spec,
        backoffLimit=2**31 - 1 if "backoffLimitPerIndex" in spec else BACKOFF_LIMIT,
        completionMode="NonIndexed",
        manualSelector=False,
        podReplacementPolicy="Failed" if "podFailurePolicy" in spec else "TerminatingOrFailed",
        suspend=False,
    )
    if labels := spec["template"]["metadata"].get("labels"):
        job["metadata"].setdefault("labels", labels)  # one map, as in Go: labels that are added later are in both


def _secret(secret: Body) -> None:
    for name, text in secret.pop("stringData", {}).items():
        secret.setdefault("data", {})[name] = base64.b64encode(text.encode()).decode()


def _service(spec: Body) -> None:
    set_defaults(spec, sessionAffinity="None", type="ClusterIP")
    if spec["sessionAffinity"] == "None":
        spec.pop("sessionAffinityConfig", None)
    elif value_at(spec, "sessionAffinityConfig.clientIP.timeoutSeconds") is None:
        spec["sessionAffinityConfig"] = {"clientIP": {"timeoutSeconds": 10800}}
    for port in spec.get("ports", ()):
        port["targetPort"] = port["targetPort"] or port["port"]
    if spec["type"] in ("NodePort", "LoadBalancer") or (spec["type"] == "ClusterIP" and "externalIPs" in spec):
        spec.setdefault("externalTrafficPolicy", "Cluster")
    if spec["type"] != "ExternalName":
        spec.setdefault("internalTrafficPolicy", "Cluster")
    if spec["type"] == "LoadBalancer":
        spec.setdefault("allocateLoadBalancerNodePorts", True)


def _load_balancer(ingress: Body) -> None:
    if "ip" in ingress:
        ingress.setdefault("ipMode", "VIP")


def _namespace(namespace: Body) -> None:
    metadata = namespace["metadata"]
    if "name" in metadata:
        metadata.setdefault("labels", {})["kubernetes.io/metadata.name"] = metadata["name"]


def _scaling_behavior(behavior: Body) -> None:
    def policy(kind: str, value: int) -> Body:
        return {"type": kind, "value": value, "periodSeconds": 15}

    up = [policy("Pods", 4), policy("Percent", 100)]
    set_defaults(behavior.setdefault("scaleUp", {}), policies=up, selectPolicy="Max", stabilizationWindowSeconds=0)
    set_defaults(behavior.setdefault("scaleDown", {}), policies=[policy("Percent", 100)], selectPolicy="Max")


def _role_reference(reference: Body) -> None:
    reference["apiGroup"] = reference["apiGroup"] or _RBAC


def _subject(subject: Body) -> None:
    if subject["kind"] in ("User", "Group"):
        subject.setdefault("apiGroup", _RBAC)


def _network_policy(spec: Body) -> None:
    spec.setdefault("policyTypes", ["Ingress", "Egress"] if "egress" in spec else ["Ingress"])


_COMPUTED: dict[str, Callable[[Body], None]] = {
    "apps.v1.DaemonSet": _daemon_set,
    "apps.v1.DaemonSetUpdateStrategy": _rolling_update,
    "apps.v1.DeploymentStrategy": _rolling_update,
    "apps.v1.StatefulSetSpec": _stateful_set,
    "autoscaling.v2.HorizontalPodAutoscalerBehavior": _scaling_behavior,
    "batch.v1.Job": _job,
    "core.v1.Container": _container,
    "core.v1.LoadBalancerIngress": _load_balancer,
    "core.v1.Namespace": _namespace,
    "core.v1.Pod": _pod,
    "core.v1.PodSpec": _pod_spec,
    "core.v1.Secret": _secret,
    "core.v1.ServiceSpec": _service,
    "core.v1.Volume": _volume,
    "networking.v1.NetworkPolicySpec": _network_policy,
    "rbac.v1.RoleRef": _role_reference,
    "rbac.v1.Subject": _subject,
}
"""The defaults that depend on other fields, by type."""
