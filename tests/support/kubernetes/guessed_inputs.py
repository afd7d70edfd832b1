"""Volumes, classes and containers about which a check has to guess."""

from support.kubernetes.builder import claim, mounts, on_nodes, ports, thing, workload

HOSTNAME = "kubernetes.io/hostname"
RECREATE = {"strategy": {"type": "Recreate"}}


def one_node_claim(name="data", storage_class=None, marks=None, **spec):
    """Return a claim with ReadWriteOnce, by default of the default class."""
    named = {} if storage_class is None else {"storageClassName": storage_class}
    return claim(name, marks=marks, accessModes=["ReadWriteOnce"], **named, **spec)


def volume(name="store", storage_class="", *, node="", **spec):
    """Return a PersistentVolume: a local one on a node, or else a share."""
    source = {"nfs": {"server": "files", "path": "/"}}
    if node:
        required = on_nodes({HOSTNAME: [node]})["affinity"]["nodeAffinity"].popitem()[1]
        source = {"local": {"path": "/data"}, "nodeAffinity": {"required": required}}
    size = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"]}
    return thing("PersistentVolume", name, spec={"storageClassName": storage_class, **size, **source, **spec})


def storage_class(name, provisioner, marks=None):
    """Return a StorageClass whose claims wait for their first pod."""
    fields = {"provisioner": provisioner, "volumeBindingMode": "WaitForFirstConsumer"}
    return thing("StorageClass", name, "storage.k8s.io/v1", marks, **fields)


def on_node(node, claim_name="data"):
    """Return Deployment/web, which mounts a claim on one node."""
    return workload(pod={**mounts(claim_name), "nodeSelector": {HOSTNAME: node}}, **RECREATE)


def two_users(storage_class=None):
    """Return the Deployments web and db, each with a claim of its own."""
    users = [workload(name, pod=mounts(name), **RECREATE) for name in ("web", "db")]
    return [*users, one_node_claim("web", storage_class), one_node_claim("db", storage_class)]


def probed_on(port, *declared, probe="livenessProbe"):
    """Return the fields of a container with a probe of a port, and with these declared ports."""
    return {"readinessProbe": None, probe: {"tcpSocket": {"port": port}}, **ports(*declared)}


IMPORTS = {"envFrom": [{"configMapRef": {"name": "settings"}}]}
SETTINGS = thing("ConfigMap", "settings", data={"PORT": "3000"})
SHARED_PORT = [
    workload("web", IMPORTS | probed_on(3000, 3000)),
    workload("worker", IMPORTS | probed_on(7400, 7400)),
    SETTINGS,
]
