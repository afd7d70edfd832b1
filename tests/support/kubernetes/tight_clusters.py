"""Builds clusters whose nodes have a size, with the pods of a dump, and checks one event on them.

Sizes are CPU in millicores, unless an argument says otherwise.
"""

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from attrs import frozen
from support.harness.commands import run_command
from support.kubernetes import builder, dumps
from support.kubernetes.builder import HOSTNAME, ZONE, Fields, Object, as_text, with_metadata

MAX_STATES = 6_000
PENDING = ""
"""The node of a pod that has none."""


# ---------------------------------------------------------------- nodes


def worker(
    name: str, cpu: int, zone: str = "a", *, memory: str = "64Gi", pods: int = 110, pool: str = "", **spec: object
) -> Object:
    """Return a worker that is ready. spec: further fields, such as its taints."""
    labels = {ZONE: f"zone-{zone}", **({"pool": pool} if pool else {})}
    node = builder.node(name, labels, {"cpu": f"{cpu}m", "memory": memory, "pods": str(pods)}, **spec)
    return dumps.changed(node, "status", conditions=[dumps.condition("Ready", True)])


def workers(*sizes: int, **fields: Any) -> list[Object]:
    """Return the workers n1, n2 and so on, in one zone."""
    return [worker(f"n{number}", size, **fields) for number, size in enumerate(sizes, 1)]


def not_ready(node: Object) -> Object:
    """Return a worker whose kubelet has stopped reporting."""
    unreachable = {"key": "node.kubernetes.io/unreachable", "effect": "NoSchedule"}
    tainted = dumps.changed(node, "spec", taints=[*node["spec"].get("taints", ()), unreachable])
    return dumps.changed(tainted, "status", conditions=[dumps.condition("Ready", "Unknown")])


# ---------------------------------------------------------------- workloads


def container(name: str, cpu: int, memory: str = "64Mi", **fields: object) -> Object:
    """Return a container. One of size 0 requests nothing."""
    size = builder.requests(cpu=f"{cpu}m", memory=memory) if cpu else {}
    return {"name": name, "image": f"{name}:1", **size, **fields}


def sized(
    name: str, cpu: int, replicas: int = 1, kind: str = "Deployment", *, memory: str = "64Mi", **fields: Any
) -> Object:
    """Return a workload without probes. fields: as for `builder.workload`."""
    of_kind = {
        "Deployment": {"replicas": replicas},
        "StatefulSet": {"replicas": replicas, "serviceName": name},
        "DaemonSet": {},
    }
    own = container(name, cpu, memory) | builder.NO_PROBE | fields.pop("container", {})
    return builder.workload(name, own, kind=kind, **of_kind[kind], **fields)


def nightly(name: str, cpu: int, pod: Fields | None = None, **spec: object) -> Object:
    """Return a CronJob."""
    return builder.cron_job(builder.job(name, container(name, cpu), pod=pod), "0 3 * * *", **spec)


def rolling(surge: int, unavailable: int) -> Object:
    """Return the strategy of a Deployment or a DaemonSet."""
    return {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}}


def in_pool(pool: str) -> Object:
    """Return the fields of a pod that needs a node of a pool."""
    return {"nodeSelector": {"pool": pool}}


def beside(app: str, key: str = HOSTNAME) -> Object:
    """Return the fields of a pod that must share a node, or another place, with a pod of an application."""
    return builder.beside(app, key)


def priority_class(name: str, value: int) -> Object:
    """Return a PriorityClass."""
    return builder.thing("PriorityClass", name, "scheduling.k8s.io/v1", value=value)


# ---------------------------------------------------------------- the pods of a dump


def pod_of(workload: Object, on: str, number: int = 0, **spec: object) -> Object:
    """Return a pod of a workload as a dump shows it. spec: the fields in which it differs from the template."""
    name, kind = workload["metadata"]["name"], workload["kind"]
    pod = dumps.pod(f"{name}-{number}", on, owner="ReplicaSet" if kind == "Deployment" else kind)
    pod["metadata"]["ownerReferences"][0]["apiVersion"] = workload["apiVersion"]
    pod["metadata"]["namespace"] = workload["metadata"].get("namespace", "default")
    return dumps.changed(pod, "spec", **workload["spec"]["template"]["spec"] | spec)


def pods_of(workload: Object, *nodes: str, **spec: object) -> Iterator[Object]:
    """Yield a pod of a workload for each of these nodes."""
    return (pod_of(workload, on, number, **spec) for number, on in enumerate(nodes))


def running(name: str, cpu: int, *nodes: str, namespace: str = "default", **fields: Any) -> list[Object]:
    """Return a workload with a pod on each of these nodes. fields: as for `sized`."""
    workload = with_metadata(sized(name, cpu, len(nodes), **fields), namespace=namespace)
    return [workload, *pods_of(workload, *nodes)]


def of_an_operator(workload: Object) -> Object:
    """Return the owner of a workload's pods if that is of a kind which nobody knows. A dump has only its pods."""
    return workload | {"apiVersion": "example.com/v1", "kind": "BrokerSet"}


def operated(name: str, cpu: int, *nodes: str, **spec: object) -> list[Object]:
    """Return an operator's pods on these nodes. spec: further fields."""
    return [*pods_of(of_an_operator(sized(name, cpu)), *nodes, **spec)]


# ---------------------------------------------------------------- checks


@frozen
class Asked:
    """An event on described nodes."""

    event: str
    objects: Sequence[Object]
    nodes: Sequence[Object] = ()
    """The file of `--nodes`. It is empty for a dump, which has its Nodes among the objects."""
    options: Sequence[str] = ()

    def __str__(self) -> str:
        files = f"{as_text(*self.objects)}\n" + (f"# --nodes\n{as_text(*self.nodes)}\n" if self.nodes else "")
        return f"# --event {self.event} {' '.join(self.options)}\n{files}"

    def written_to(self, folder: Path) -> list[str]:
        """Write the files, and return the options that give the cluster to a command."""
        app, nodes = folder / "app.yaml", folder / "nodes.yaml"
        app.write_text(as_text(*self.objects))
        words = ["-f", str(app), *self.options]
        if self.nodes:
            nodes.write_text(as_text(*self.nodes))
            words += ["--nodes", str(nodes)]
        return words

    def cells(self, folder: Path, *options: str, max_states: int = MAX_STATES) -> dict[str, Object]:
        """Run the command, and return the JSON of each workload's cell. Its files stay in the folder."""
        result = folder / "result.json"
        words = ["check", *self.written_to(folder), "--event", self.event, *options]
        bounds = f"--bound=states={max_states}", "--bound=seconds=1000000"
        ran = run_command(*words, *bounds, "--cores=1", "--try-fixes=off", f"--json={result}")
        assert ran.code in (0, 1, 3)
        cells = {each["workload"]: each for each in ran.data["cells"]}
        assert all(each["verdict"] != "ERROR" for each in cells.values())
        return cells


def limits_of(cell: Object) -> set[str]:
    """Return the codes of the limits on a cell."""
    return {each["code"] for each in cell["limits"]}
