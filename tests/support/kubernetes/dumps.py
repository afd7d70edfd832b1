"""Objects as a running cluster prints them, with their status, and drills of them."""

import json
from base64 import b64encode
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from asn1crypto import pem, x509
from attrs import frozen
from support.harness.commands import Ran, run_command

Object = dict[str, Any]

TAKEN = datetime(2026, 3, 2, 12, tzinfo=UTC)
HOUR, DAY = 3600, 86_400
KEY = b64encode(b"a private key").decode()


def ago(seconds: int) -> str:
    """Return a time before the dump was taken."""
    return (TAKEN - timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")


def changed(item: Object, part: str = "metadata", **fields: object) -> Object:
    """Return an object with further fields."""
    return item | {part: item[part] | fields}


def condition(kind: str, status: object, seconds: int = DAY, **more: str) -> Object:
    """Return a condition that has had its status for some seconds."""
    return {"type": kind, "status": str(status), "lastTransitionTime": ago(seconds), **more}


def node(name: str, zone: str = "a", *conditions: Object, cpu: str = "4", memory: str = "8Gi", **spec: Any) -> Object:
    """Return a worker, which is ready unless a condition says otherwise."""
    ready = condition("Ready", True) | {"lastHeartbeatTime": ago(0)}
    labels = {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone}
    status = {"allocatable": {"cpu": cpu, "memory": memory, "pods": "110"}, "conditions": [ready, *conditions]}
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "labels": labels},
        "spec": spec,
        "status": status,
    }


NODES = (node("n1"), node("n2", "b"), node("n3"))


def container(name: str, **requests: str) -> Object:
    """Return a container with a readiness probe."""
    probe = {"tcpSocket": {"port": 80}, "periodSeconds": 5}
    return {"name": name, "image": f"{name}:1", "readinessProbe": probe, "resources": {"requests": requests}}


def workload(
    name: str, replicas: int = 2, kind: str = "Deployment", status: Object | None = None, **requests: str
) -> list[Object]:
    """Return a workload and its Service."""
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container(name, **requests)]}}
    spec = {"selector": {"matchLabels": {"app": name}}, "template": template}
    spec |= {} if kind == "DaemonSet" else {"replicas": replicas}
    service = {"selector": {"app": name}, "ports": [{"port": 80}]}
    return [
        {
            "apiVersion": "apps/v1",
            "kind": kind,
            "metadata": {"name": name, "uid": name},
            "spec": spec,
            "status": status or {},
        },
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": service},
    ]


def budget(name: str, status: Object | None = None, **spec: object) -> Object:
    """Return a PodDisruptionBudget."""
    whole = {"selector": {"matchLabels": {"app": name}}, **spec}
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": name},
        "spec": whole,
        "status": status or {},
    }


def pod(
    name: str,
    on: str,
    *,
    owner: str = "ReplicaSet",
    revision: str = "r1",
    waiting: str = "",
    ready: bool = True,
    age: int = DAY,
    startup: int = 10,
    restarts: int = 0,
    last_exit: tuple[str, int] | None = None,
    **requests: str,
) -> Object:
    """Return a pod of the workload that its name begins with. Without a node it is unschedulable."""
    app = name.rpartition("-")[0]
    reference = {"apiVersion": "apps/v1", "kind": owner, "controller": True, "uid": app}
    reference["name"] = f"{app}-{revision}" if owner == "ReplicaSet" else app
    labels = {"app": app, "pod-template-hash" if owner == "ReplicaSet" else "controller-revision-hash": revision}
    is_ready = ready and not waiting
    state = {"waiting": {"reason": waiting}} if waiting else {"running": {"startedAt": ago(age)}}
    last = {"terminated": {"reason": last_exit[0], "finishedAt": ago(last_exit[1])}} if last_exit else {}
    status = {
        "phase": "Running",
        "startTime": ago(age),
        "conditions": [condition("Ready", is_ready, age - startup * is_ready)],
        "containerStatuses": [
            {"name": app, "ready": is_ready, "restartCount": restarts, "state": state, "lastState": last}
        ],
    }
    pending = {"phase": "Pending", "conditions": [condition("PodScheduled", "False", age, reason="Unschedulable")]}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "labels": labels, "ownerReferences": [reference]},
        "spec": {"containers": [container(app, **requests)], **({"nodeName": on} if on else {})},
        "status": status if on else pending,
    }


def metrics(name: str, memory: str) -> Object:
    """Return the PodMetrics of a pod."""
    use = [{"name": name.rpartition("-")[0], "usage": {"memory": memory}}]
    return {"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetrics", "metadata": {"name": name}, "containers": use}


def tls(name: str, host: str, ends_ago: int) -> list[Object]:
    """Return an Ingress for a Service, and its Secret. The certificate has its dates, and no valid signature."""
    times = {"not_before": ends_ago + 90 * DAY, "not_after": ends_ago}
    subject, algorithm = x509.Name.build({"common_name": host}), {"algorithm": "ed25519"}
    signed = {
        "serial_number": 1,
        "signature": algorithm,
        "issuer": subject,
        "validity": {key: {"utc_time": TAKEN - timedelta(seconds=seconds)} for key, seconds in times.items()},
        "subject": subject,
        "subject_public_key_info": {"algorithm": algorithm, "public_key": bytes(32)},
    }
    whole = x509.Certificate({"tbs_certificate": signed, "signature_algorithm": algorithm, "signature_value": b""})
    data = {"tls.crt": b64encode(pem.armor("CERTIFICATE", whole.dump())).decode(), "tls.key": KEY}
    backend = {"service": {"name": name, "port": {"number": 80}}}
    spec = {"defaultBackend": backend, "tls": [{"hosts": [host], "secretName": name}]}
    return [
        {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"name": name}, "spec": spec},
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "type": "kubernetes.io/tls", "data": data},
    ]


@frozen
class Drilled:
    """Reads the JSON of a drill."""

    ran: Ran

    @property
    def data(self) -> Object:
        """The JSON."""
        return self.ran.data

    def row(self, name: str) -> Object:
        """Return the row of a Service."""
        return next(each for each in self.data["services"] if each["name"].rpartition("/")[2] == name)

    def cell(self, name: str, event: str) -> str:
        """Return an outcome, with its seconds if it is down, and whether the event is stuck."""
        cell = self.row(name)["events"][event]
        down = f"down {cell['seconds']}" if cell["outcome"] == "down" else cell["outcome"]
        return "stuck" if cell["stuck"] else down

    def said(self, *rules: str) -> list[str]:
        """Return the texts of the notes of some rules; by default, of all that are more than assumptions."""
        notes = self.data["warnings"]
        shown = (each for each in notes if each["severity"] not in ("assumption", "unchecked"))
        return [each["text"] for each in (notes if rules else shown) if each["rule"] in rules or not rules]


def drill(folder: Path, objects: list[Object], *words: str) -> Drilled:
    """Drill a dump, without random placements."""
    (folder / "dump.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}, indent=1))
    return drill_with(folder, "-f", str(folder / "dump.json"), *words)


def drill_with(folder: Path, *words: str) -> Drilled:
    """Drill with these arguments, without random placements."""
    return Drilled(run_command("drill", *words, "--cores=1", "--placements=0", f"--json={folder / 'out.json'}"))
