"""Plays the metrics server: the ready pods of a scenario share its CPU demand."""

import json
import ssl
import threading
from collections.abc import Callable
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import requests
from attrs import Factory, define
from observed.kubelets import Kubelets, now

ADDRESS = ("127.0.0.1", 4443)
API = "/apis/metrics.k8s.io/v1beta1"
SERVICE = {"metadata": {"name": "metrics"}, "spec": {"type": "ExternalName", "externalName": "localhost"}}
API_SERVICE = {
    "metadata": {"name": "v1beta1.metrics.k8s.io"},
    "spec": {
        "group": "metrics.k8s.io",
        "version": "v1beta1",
        "service": {"namespace": "kube-system", "name": "metrics", "port": ADDRESS[1]},
        "insecureSkipTLSVerify": True,
        "groupPriorityMinimum": 100,
        "versionPriority": 100,
    },
}
RESOURCE = {"name": "pods", "singularName": "", "namespaced": True, "kind": "PodMetrics", "verbs": ["get", "list"]}


@define(eq=False)
class Metrics:
    """What the pods of each namespace use. demands: millicores by namespace."""

    kubelets: Kubelets
    demands: dict[str, int] = Factory(dict)

    def start(self, session: requests.Session, server: str, folder: Path) -> None:
        """Listen, and tell the API server. folder: with the certificate of the API server."""
        listening = ThreadingHTTPServer(ADDRESS, partial(_Handler, self.answer))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder / "apiserver.crt", folder / "apiserver.key")
        listening.socket = context.wrap_socket(listening.socket, server_side=True)
        threading.Thread(target=listening.serve_forever, daemon=True).start()
        services = f"{server}/api/v1/namespaces/kube-system/services"
        session.post(services, json=SERVICE, timeout=10).raise_for_status()
        api_services = f"{server}/apis/apiregistration.k8s.io/v1/apiservices"
        session.post(api_services, json=API_SERVICE, timeout=10).raise_for_status()

    def answer(self, path: str) -> dict[str, Any]:
        """Return what is under a path of the API."""
        if "/namespaces/" not in path:
            kind = {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "metrics.k8s.io/v1beta1"}
            return {**kind, "resources": [RESOURCE]}
        namespace = path.partition("/namespaces/")[2].split("/")[0]
        pods = [each for each in list(self.kubelets.pods.values()) if each.seen["metadata"]["namespace"] == namespace]
        ready = [each for each in pods if each.ready and "deletionTimestamp" not in each.seen["metadata"]]
        items = [
            {
                "metadata": {key: each.seen["metadata"].get(key) for key in ("name", "namespace", "labels")},
                "timestamp": now(),
                "window": "1s",
                "containers": [
                    {
                        "name": "web",
                        "usage": {"cpu": f"{self._share(namespace, len(ready), each in ready)}m", "memory": "1Mi"},
                    }
                ],
            }
            for each in pods
            if each.running
        ]
        return {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "metadata": {}, "items": items}

    def _share(self, namespace: str, ready: int, is_ready: bool) -> int:
        return self.demands.get(namespace, 0) // ready if is_ready else 0


class _Handler(BaseHTTPRequestHandler):
    """Answers each request with JSON."""

    def __init__(self, answer: Callable[[str], dict[str, Any]], *arguments: Any) -> None:
        self.answer = answer
        super().__init__(*arguments)

    def do_GET(self) -> None:
        """Answer."""
        body = json.dumps(self.answer(self.path)).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        """Be silent."""
