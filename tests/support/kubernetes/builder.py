"""Builds manifests for tests: each function returns one object, and `as_text` makes a file of them."""

import json
from collections.abc import Mapping
from typing import Any

import yaml
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION

Object = dict[str, Any]
Fields = Mapping[str, Any]

HOSTNAME, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
READY = {"readinessProbe": {"tcpSocket": {"port": 80}}}
NO_PROBE = {"readinessProbe": None}
RECREATE = {"type": "Recreate"}
QUEUE = {"type": "External", "external": {"metric": {"name": "orders"}, "target": {"type": "Value", "value": "5"}}}
"""A metric with which an autoscaler may have no minimum."""


def as_text(*objects: Object | str) -> str:
    """Return a file with one line for each object. A text is taken as it is."""
    return "\n---\n".join(each if isinstance(each, str) else json.dumps(each) for each in objects)


def as_yaml(manifest: Object) -> str:
    """Return an object as YAML, with a line for each of its fields and each field of its spec.

    A message about such a text names the line of the field, and not only that of the object.
    """
    metadata = {key: value for key, value in manifest["metadata"].items() if value}
    lines = []
    for key, value in (manifest | {"metadata": metadata}).items():
        if key == "spec" and value:
            lines += ["spec:", *(f"  {_line(*field)}" for field in value.items())]
        else:
            lines.append(_line(key, value))
    return "\n" + "\n".join(lines) + "\n"


def _line(key: str, value: object) -> str:
    text: str = yaml.dump({key: value}, Dumper=yaml.CSafeDumper, default_flow_style=True, sort_keys=False, width=-1)
    return text.strip()[1:-1]


def flow(fields: str) -> Object:
    """Return fields that are written as in a flow mapping of YAML, such as "replicas: 2, paused: true"."""
    return block(f"{{{fields}}}")


def block(fields: str) -> Object:
    """Return fields that are written as lines of YAML."""
    return yaml.load(fields, yaml.CSafeLoader) or {}


def read(*objects: Object | str, version: str = DEFAULT_VERSION) -> Manifests:
    """Return what `kubectl apply -f` would read from these objects."""
    return load_document_texts([("web.yaml", as_text(*objects))], version=version)


def thing(kind: str, name: str, api: str = "v1", marks: Fields | None = None, **fields: object) -> Object:
    """Return an object. marks: its annotations."""
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name, "annotations": marks or {}}, **fields}


def with_metadata(manifest: Object, **fields: object) -> Object:
    """Return an object with further fields in its metadata."""
    return manifest | {"metadata": manifest["metadata"] | fields}


def said(**values: str) -> dict[str, str]:
    """Return annotations for clusterproof."""
    return {f"clusterproof/{key.replace('_', '-')}": value for key, value in values.items()}


# ---------------------------------------------------------------- workloads


def workload(
    name: str = "web",
    container: Fields | None = None,
    *,
    kind: str = "Deployment",
    labels: Fields | None = None,
    selector: Fields | None = None,
    marks: Fields | None = None,
    pod: Fields | None = None,
    **spec: object,
) -> Object:
    """Return a workload with a readiness probe. container, pod, spec: further fields; None removes a container's."""
    selector, fields = selector or {"app": name}, {"name": name, "image": f"{name}:1", **READY, **(container or {})}
    containers = [{key: value for key, value in fields.items() if value is not None}]
    template = {
        "metadata": {"labels": {**selector, **(labels or {})}},
        "spec": {"containers": containers, **(pod or {})},
    }
    return thing(
        kind, name, "apps/v1", marks, spec={"selector": {"matchLabels": selector}, "template": template, **spec}
    )


def app(
    name: str = "web",
    container: Fields | None = None,
    *,
    needs: str = "",
    namespace: str = "default",
    service: Fields | None = None,
    **fields: Any,
) -> str:
    """Return a workload and its Service. service: further fields of that; the other arguments are for `workload`."""
    spec = {"selector": {"app": name}, "ports": [{"port": 80}], **(service or {})}
    fields = {"marks": said(needs=needs), **fields} if needs else fields
    both = workload(name, container, **fields), thing("Service", name, spec=spec)
    return as_text(*(with_metadata(each, namespace=namespace) for each in both))


def bare_pod(name: str = "web", container: Fields | None = None, *, app: str = "", **spec: object) -> Object:
    """Return a pod that nothing owns."""
    containers = [{"name": name, "image": f"{name}:1", **(container or {})}]
    return with_metadata(thing("Pod", name, spec={"containers": containers, **spec}), labels={"app": app or name})


def job(
    name: str = "migrate", container: Fields | None = None, *, app: str = "", pod: Fields | None = None, **spec: object
) -> Object:
    """Return a Job. container, pod, spec: further fields."""
    one = bare_pod(name, container, app=app, **{"restartPolicy": "Never", **(pod or {})})
    template = {"metadata": {"labels": one["metadata"]["labels"]}, "spec": one["spec"]}
    return thing("Job", name, "batch/v1", spec={"template": template, **spec})


def cron_job(of: Object, schedule: str, **spec: object) -> Object:
    """Return a CronJob that runs a Job, and has its name."""
    whole = {"schedule": schedule, "jobTemplate": {"spec": of["spec"]}, **spec}
    return thing("CronJob", of["metadata"]["name"], "batch/v1", spec=whole)


def postgres(instances: object, name: str = "db", marks: Fields | None = None, **spec: object) -> Object:
    """Return a Cluster of CloudNativePG."""
    return thing("Cluster", name, "postgresql.cnpg.io/v1", marks, spec={"instances": instances, **spec})


# ---------------------------------------------------------------- fields of containers and pods


def env(**variables: str) -> Object:
    """Return the fields of a container with these variables."""
    return {"env": [{"name": name, "value": value} for name, value in variables.items()]}


def probe(kind: str, *command: str) -> Object:
    """Return the fields of a container with a probe that runs a command."""
    return {f"{kind}Probe": {"exec": {"command": list(command)}}}


def requests(**amounts: object) -> Object:
    """Return the fields of a container with these requests."""
    return {"resources": {"requests": amounts}}


def ports(*numbers: int, **fields: object) -> Object:
    """Return the fields of a container that declares these ports."""
    return {"ports": [{"containerPort": number, **fields} for number in numbers]}


def pause(seconds: int) -> Object:
    """Return the fields of a container that sleeps before it stops."""
    return {"lifecycle": {"preStop": {"sleep": {"seconds": seconds}}}}


def init(script: str, **fields: object) -> Object:
    """Return the fields of a pod with an init container that runs a script."""
    return {"initContainers": [{"name": "first", "image": "busybox", "command": ["sh", "-c", script], **fields}]}


def mounts(claim_name: str) -> Object:
    """Return the fields of a pod that uses a claim."""
    return {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim_name}}]}


def apart(app: str = "web", key: str = HOSTNAME) -> Object:
    """Return the fields of a pod that must not share a node, or another place, with the pods of an application."""
    return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [_term(app, key)]}}}


def beside(app: str = "web", key: str = HOSTNAME) -> Object:
    """Return the fields of a pod that must share a node, or another place, with a pod of an application."""
    return {"affinity": {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [_term(app, key)]}}}


def prefers(app: str = "web", affinity: str = "podAffinity") -> Object:
    """Return the fields of a pod that prefers the nodes of an application, or with podAntiAffinity the others."""
    terms = [{"weight": 100, "podAffinityTerm": _term(app, HOSTNAME)}]
    return {"affinity": {affinity: {"preferredDuringSchedulingIgnoredDuringExecution": terms}}}


def spread(app: str = "web", key: str = HOSTNAME, **fields: object) -> Object:
    """Return the fields of a pod that must be spread evenly."""
    rule = {**_term(app, key), "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", **fields}
    return {"topologySpreadConstraints": [rule]}


def on_nodes(values: Mapping[str, list[str]], operator: str = "In") -> Object:
    """Return the fields of a pod that needs nodes with some values of some labels."""
    expressions = [{"key": key, "operator": operator, "values": each} for key, each in values.items()]
    terms = {"nodeSelectorTerms": [{"matchExpressions": expressions}]}
    return {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}}


def _term(app: str, key: str) -> Object:
    return {"topologyKey": key, "labelSelector": {"matchLabels": {"app": app}}}


# ---------------------------------------------------------------- other objects


def service(name: str = "web", selector: Fields | None = None, marks: Fields | None = None, **spec: object) -> Object:
    """Return a Service, by default for the workload of its name."""
    whole = {"selector": selector or {"app": name}, "ports": [{"port": 80}], **spec}
    return thing("Service", name, marks=marks, spec=whole)


def ingress(
    backend: str = "web", host: str = "shop.example.com", *, marks: Fields | None = None, **spec: object
) -> Object:
    """Return an Ingress for one Service."""
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": backend, "port": {"number": 80}}}}
    rules = [{"host": host, "http": {"paths": [path]}}]
    return thing("Ingress", backend, "networking.k8s.io/v1", marks, spec={"rules": rules, **spec})


def budget(name: str = "web", selector: Fields | None = None, **spec: object) -> Object:
    """Return a PodDisruptionBudget, by default with maxUnavailable: 1 for the workload of its name."""
    whole = {"selector": {"matchLabels": selector or {"app": name}}, **(spec or {"maxUnavailable": 1})}
    return thing("PodDisruptionBudget", name, "policy/v1", spec=whole)


def autoscaler(minimum: int = 1, maximum: int = 6, *, kind: str = "Deployment", **spec: object) -> Object:
    """Return a HorizontalPodAutoscaler for the workload `web`."""
    target = {"apiVersion": "apps/v1", "kind": kind, "name": "web"}
    whole = {"scaleTargetRef": target, "minReplicas": minimum, "maxReplicas": maximum, **spec}
    return thing("HorizontalPodAutoscaler", "web", "autoscaling/v2", spec=whole)


def scaled_object(**spec: object) -> Object:
    """Return KEDA's scaler for the workload `web`."""
    return thing("ScaledObject", "web", "keda.sh/v1alpha1", spec={"scaleTargetRef": {"name": "web"}, **spec})


def quota(hard: Fields, **spec: object) -> Object:
    """Return ResourceQuota/team."""
    return thing("ResourceQuota", "team", spec={"hard": hard, **spec})


def limit_range(**limits: object) -> Object:
    """Return LimitRange/small, for containers."""
    return thing("LimitRange", "small", spec={"limits": [{"type": "Container", **limits}]})


def claim(name: str, size: str = "1Gi", marks: Fields | None = None, **spec: object) -> Object:
    """Return a claim, by default one that all nodes can mount."""
    whole = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": size}}, **spec}
    return thing("PersistentVolumeClaim", name, marks=marks, spec=whole)


def disk(name: str = "data") -> Object:
    """Return a claim that one node at a time can mount. It also serves among `volumeClaimTemplates`."""
    return claim(name, accessModes=["ReadWriteOnce"])


def default_class(provisioner: str = "ebs.csi.aws.com", **parameters: str) -> Object:
    """Return the default StorageClass, by default of zonal disks."""
    marks = {"storageclass.kubernetes.io/is-default-class": "true"}
    fields = {"provisioner": provisioner, "parameters": parameters, "volumeBindingMode": "WaitForFirstConsumer"}
    return thing("StorageClass", "main", "storage.k8s.io/v1", marks, **fields)


def webhook(backend: str = "web", resources: str = "pods", **fields: object) -> Object:
    """Return ValidatingWebhookConfiguration/policy, which a Service answers when objects are created."""
    hook = {
        "name": "policy.example.com",
        "clientConfig": {"service": {"namespace": "default", "name": backend, "port": 80}},
        "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE"], "resources": [resources]}],
        "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
    }
    return thing(
        "ValidatingWebhookConfiguration", "policy", "admissionregistration.k8s.io/v1", webhooks=[hook | fields]
    )


def node(name: str, labels: Fields | None = None, size: Fields | None = None, **spec: object) -> Object:
    """Return a worker. size: its allocatable resources."""
    whole = thing("Node", name, spec=spec, status={"allocatable": size} if size else {})
    return with_metadata(whole, labels={HOSTNAME: name, **(labels or {})})
