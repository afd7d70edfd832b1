"""Builds a small cluster with little room on a real control plane, takes a node from it, and sees what recovers."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import Any

import pytest
from attrs import Factory, frozen
from observed.control_plane import ControlPlane
from observed.kubelets import MERGE, STRATEGIC
from observed.objects import is_ready
from support.kubernetes import builder

from clusterproof.models.kubernetes.api.topology import ZONE

NAMESPACE, ELSEWHERE = "shop", "other"
URGENT = "urgent"
"""The name of a PriorityClass."""
WORKERS = (1, 2, 3)
SIZE = {"cpu": "4", "memory": "8Gi"}
PATIENCE_SECONDS = 300

Object = dict[str, Any]


@frozen
class App:
    """A Deployment, and the worker of each of its pods."""

    name: str
    workers: tuple[int, ...]
    requests: Mapping[str, str]
    namespace: str = NAMESPACE
    has_budget: bool = False
    pod: Mapping[str, object] = Factory(dict)
    """Further fields of its pods."""

    def deployment(self) -> Object:
        """Return it without replicas. Its pods are ready at once, and leave a lost node after a second."""
        toleration = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}
        pod = {"tolerations": [toleration | {"tolerationSeconds": 1}], **self.pod}
        return builder.workload(self.name, builder.requests(**self.requests) | builder.NO_PROBE, pod=pod, replicas=0)


@frozen
class TightCluster:
    """Three workers with some Deployments. A control plane has one such cluster at a time."""

    server: ControlPlane
    name: str
    """The names of the nodes begin with it, so that no controller remembers them from another cluster."""
    apps: tuple[App, ...]
    zones: str = ""
    """A letter for the zone of each worker."""

    def node(self, worker: int) -> str:
        """Return the name of a worker."""
        return f"{self.name}-{worker}"

    def zone_of(self, node: str) -> list[str]:
        """Return all workers in the zone of one."""
        zones = dict(zip(map(self.node, WORKERS), self.zones, strict=True))
        return [each for each in zones if zones[each] == zones[node]]

    def build(self, cordoned: tuple[int, ...]) -> None:
        """Create everything. The scheduler has to put each pod on its worker, because the others are cordoned then."""
        for worker in WORKERS:
            labels = {ZONE: self.zones[worker - 1]} if self.zones else {}
            self._send("POST", "/api/v1/nodes", builder.node(self.node(worker), labels, SIZE))
        _wait("the nodes lose their taints", self._are_nodes_open)
        for app in self.apps:
            self.server.create(app.deployment(), app.namespace)
            if app.has_budget:
                self.server.create(builder.budget(app.name), app.namespace)
            for replicas, worker in enumerate(app.workers, 1):
                self._place(app, replicas, worker)
        self._cordon_only(*cordoned)
        _wait("the pods are ready, and are counted", self._is_counted)

    def _place(self, app: App, replicas: int, worker: int) -> None:
        earlier = {each["metadata"]["name"] for each in self._active_pods()}
        self._cordon_only(*(each for each in WORKERS if each != worker))
        path = f"/apis/apps/v1/namespaces/{app.namespace}/deployments/{app.name}/scale"
        self._send("PATCH", path, {"spec": {"replicas": replicas}}, MERGE)

        def is_placed() -> bool:
            for pod in self._active_pods():
                if (name := pod["metadata"]["name"]) in earlier or not _node_of(pod):
                    continue
                if _node_of(pod) == self.node(worker):
                    return True
                # The scheduler had not yet seen the cordon.
                self._send("DELETE", f"/api/v1/namespaces/{app.namespace}/pods/{name}")
            return False

        _wait("the new pod is on its worker", is_placed)

    def _cordon_only(self, *workers: int) -> None:
        for worker in WORKERS:
            self._change_node(self.node(worker), {"spec": {"unschedulable": worker in workers}})
        closed = {*map(self.node, workers)}
        _wait("the taints follow the cordons", lambda: self._tainted_nodes() == closed)

    def _are_nodes_open(self) -> bool:
        return all(map(is_ready, self._list("/api/v1/nodes"))) and not self._tainted_nodes()

    def _tainted_nodes(self) -> set[str]:
        return {each["metadata"]["name"] for each in self._list("/api/v1/nodes") if each["spec"].get("taints")}

    def _is_counted(self) -> bool:
        deployments = self._list("/apis/apps/v1/deployments")
        budgets = self._list("/apis/policy/v1/poddisruptionbudgets")
        is_whole = all(each["status"].get("availableReplicas") == each["spec"]["replicas"] for each in deployments)
        return is_whole and all(each["status"]["disruptionsAllowed"] for each in budgets)

    def remove(self) -> None:
        """Delete everything."""
        for namespace in (NAMESPACE, ELSEWHERE):
            self._send("DELETE", f"/apis/apps/v1/namespaces/{namespace}/deployments")
            self._send("DELETE", f"/apis/policy/v1/namespaces/{namespace}/poddisruptionbudgets")
        self._send("DELETE", "/api/v1/nodes")
        _wait("the pods are gone", self._delete_pods)

    def _delete_pods(self) -> bool:
        """Return whether nothing was left, not even a ReplicaSet that could make another pod."""
        is_empty = not (self._list("/apis/apps/v1/replicasets") or self._list("/api/v1/pods"))
        for namespace in (NAMESPACE, ELSEWHERE):
            self._send("DELETE", f"/apis/apps/v1/namespaces/{namespace}/replicasets")
            self._send("DELETE", f"/api/v1/namespaces/{namespace}/pods", {"gracePeriodSeconds": 0})
        return is_empty

    def make_unready(self, app: str) -> None:
        """Let a pod have failed its readiness probe for an hour, and wait until the budget has noticed that."""
        pod = next(each for each in self._active_pods() if _app_of(each) == app)
        path = "/api/v1/namespaces/{namespace}/pods/{name}".format(**pod["metadata"])
        self._send("PATCH", path, {"metadata": {"annotations": {"played/unready-seconds": "3600"}}}, MERGE)
        budget = f"/apis/policy/v1/namespaces/{NAMESPACE}/poddisruptionbudgets/{app}"
        _wait("the budget allows nothing", lambda: not self._send("GET", budget)["status"]["disruptionsAllowed"])

    def refused_evictions(self) -> set[str]:
        """Try to evict each ready pod, and return the Deployments whose budgets refuse that."""
        ready = filter(is_ready, self._active_pods())
        return {_app_of(each) for each in ready if self._evict(each["metadata"]) == HTTPStatus.TOO_MANY_REQUESTS}

    # ---------------------------------------------------------------- events
    def lose(self, *nodes: str) -> set[str]:
        """Switch nodes off for good, and return the Deployments that then lack pods."""
        self.switch_off(*nodes)
        _wait("their pods are evicted", lambda: not any(map(self._active_pods_on, nodes)))
        return self._lacking_pods()

    def switch_off(self, *nodes: str) -> None:
        """Switch nodes off, and wait until they are unreachable.

        The node controller would wait 50 seconds before it doubts a node, so the condition is written for it.
        """
        unknown = {"type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown"}
        for node in nodes:
            self._change_node(node, {"metadata": {"annotations": {"played/machine": "off"}}})
            self._send("PATCH", f"/api/v1/nodes/{node}/status", {"status": {"conditions": [unknown]}}, STRATEGIC)
        _wait("the nodes are unreachable", lambda: self._tainted_nodes().issuperset(nodes))

    def upgrade(self, node: str) -> set[str]:
        """Drain a node, uncordon it if the drain ends, and return the Deployments that then lack pods.

        Evictions are repeated as kubectl does it, but without its pause of five seconds.
        """
        self._change_node(node, {"spec": {"unschedulable": True}})
        _wait("the node is cordoned", lambda: node in self._tainted_nodes())
        _wait("the drain ends or hangs", lambda: self._evict_from(node))
        if not self._active_pods_on(node):
            self._change_node(node, {"spec": {"unschedulable": False}})
            _wait("the pods return", self._is_counted)
        return self._lacking_pods()

    def _evict_from(self, node: str) -> bool:
        """Evict what the budgets allow. Return whether the node is empty, or all its pods wait for one without room."""
        lacking, staying = self._lacking_pods(), self._active_pods_on(node)
        answers = {self._evict(each["metadata"]) for each in staying}
        assert answers <= {HTTPStatus.CREATED, HTTPStatus.TOO_MANY_REQUESTS}
        return HTTPStatus.CREATED not in answers and all(_app_of(each) in lacking for each in staying)

    def _evict(self, metadata: Object) -> int:
        path = "/api/v1/namespaces/{namespace}/pods/{name}/eviction".format(**metadata)
        eviction = builder.thing("Eviction", metadata["name"], "policy/v1")
        return self.server.session.post(f"{self.server.server}{path}", json=eviction, timeout=30).status_code

    def _lacking_pods(self) -> set[str]:
        """Wait until each pod is ready or is refused by the scheduler, and return the Deployments of the latter.

        A refusal is final here: only a preemption frees room on an open node, and a pod that preempts is not refused.
        """
        pods: list[Object] = []

        def is_settled() -> bool:
            pods[:] = self._active_pods()
            is_complete = len(pods) == sum(len(each.workers) for each in self.apps)
            return is_complete and all(is_ready(each) or _is_refused(each) for each in pods)

        _wait("the scheduler has judged all pods", is_settled)
        return {_app_of(each) for each in pods if _is_refused(each)}

    # ---------------------------------------------------------------- requests
    def _active_pods(self) -> list[Object]:
        return [each for each in self._list("/api/v1/pods") if "deletionTimestamp" not in each["metadata"]]

    def _active_pods_on(self, node: str) -> list[Object]:
        return [each for each in self._active_pods() if _node_of(each) == node]

    def _change_node(self, node: str, patch: Object) -> None:
        self._send("PATCH", f"/api/v1/nodes/{node}", patch, MERGE)

    def _list(self, path: str) -> list[Object]:
        return self._send("GET", path)["items"]

    def _send(self, method: str, path: str, body: Object | None = None, headers: Object | None = None) -> Object:
        address = f"{self.server.server}{path}"
        answer = self.server.session.request(method, address, json=body, headers=headers, timeout=30)
        assert answer.ok, answer.text
        return answer.json()


def _app_of(pod: Object) -> str:
    return pod["metadata"]["labels"]["app"]


def _node_of(pod: Object) -> str:
    return pod["spec"].get("nodeName", "")


def _is_refused(pod: Object) -> bool:
    status = pod["status"]
    is_unschedulable = any(each.get("reason") == "Unschedulable" for each in status.get("conditions", ()))
    return is_unschedulable and not status.get("nominatedNodeName")


def _wait(until: str, holds: Callable[[], bool]) -> None:
    end = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        if time.monotonic() > end:
            pytest.fail(f"waited in vain until {until}")
        time.sleep(0.1)
