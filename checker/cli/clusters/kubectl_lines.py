"""The output of kubectl and curl in a story: requests (`-v=6`), tables and errors.

Source: https://kubernetes.io/docs/reference/using-api/api-concepts/ and staging/src/k8s.io/kubectl/pkg/cmd/util
"""

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.pods import pods
from clusterproof.models.kubernetes.kubectl.api_objects.static_pods import static_pods
from clusterproof.models.kubernetes.kubectl.api_server.resources import BY_NAME
from clusterproof.models.kubernetes.kubectl.client.client import Client
from clusterproof.models.kubernetes.kubectl.printers.kinds import POD
from clusterproof.models.kubernetes.kubectl.printers.table import Options, lay_out
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, ServiceId


def apply_lines(kind: str, qualified_name: str) -> list[str]:
    """The requests of `kubectl apply` for a new object: GET, then POST."""
    namespace, _, name = qualified_name.rpartition("/")
    collection = _collection(kind, namespace)
    return [f"GET {collection}/{name} 404", f"POST {collection} 201"]


def _collection(kind: str, namespace: str) -> str:
    """The path for all objects of a kind. Webhooks have no namespace; their kind takes its place."""
    if kind == "WebhookConfiguration":
        return f"/apis/admissionregistration.k8s.io/v1/{namespace.lower()}s"
    if kind == "ResourceQuota":
        return f"/api/v1/namespaces/{namespace or 'default'}/resourcequotas"
    return BY_NAME[kind.lower()].path(namespace or "default")


def get_pods_lines(c: Cluster, *, namespace: str = "default") -> Iterator[str]:
    """`kubectl get pods`: the request and the table with the nodes, or the error."""
    yield "$ kubectl get pods" + (f" -n {namespace}" if namespace != "default" else "")
    yield from _pods_answer(c, namespace, pods, ("NAME", "READY", "STATUS", "RESTARTS", "NODE"))


def get_control_plane_lines(c: Cluster) -> Iterator[str]:
    """`kubectl get pods -n kube-system`: the static pods of the control plane."""
    yield "$ kubectl get pods -n kube-system"
    yield from _pods_answer(c, "kube-system", static_pods, ("NAME", "READY", "STATUS", "RESTARTS"))


def refusal(c: Cluster) -> str:
    """The error of kubectl if no API server answers, else empty."""
    return Client(instant=Instant(cluster=c), namespace=None).refusal()


def _pods_answer(
    c: Cluster, namespace: str, listed: Callable[[Any], Iterator[Any]], shown: Sequence[str]
) -> Iterator[str]:
    """The pods of a namespace, with the columns that fit into a story."""
    if refused := refusal(c):
        yield refused
        return
    yield f"GET /api/v1/namespaces/{namespace}/pods?limit=500 200"
    wide = Options(wide=True)
    rows = [POD.cells(pod, wide) for pod in listed(Instant(cluster=c)) if pod["metadata"]["namespace"] == namespace]
    columns = [POD.headings(wide).index(name) for name in shown]
    yield from lay_out([shown, *([row[column] for column in columns] for row in rows)])


def curl_lines(c: Cluster) -> Iterator[str]:
    """The answers of the host's mapped ports."""
    for mapping in c.scope.port_mappings:
        for s, service in c.scope.services.items():
            if any(port.node_port == mapping.container_port for port in service.ports):
                address = mapping.listen_address if mapping.listen_address not in ("", "0.0.0.0") else "127.0.0.1"  # noqa: S104
                yield f"$ curl http://{address}:{mapping.host_port}/"
                yield _answer(c, NodeId(mapping.node), s)


def _answer(c: Cluster, node: NodeId, service: ServiceId) -> str:
    if not c.machines[node].up:
        return f"no answer: {node}, where the port leads, is down"
    endpoints = list(c.proxies[node].rules[service])
    live = [p for p in endpoints if p in c.containers and c.containers[p].state.value == "running"]
    if not live:
        return f"no answer: no live endpoint is programmed on {node}"
    dead = len(endpoints) - len(live)
    return f"200 OK, from one of {', '.join(live)}" + (f" ({dead} more endpoints are dead)" if dead else "")
