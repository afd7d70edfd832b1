"""Plays one scenario on the real control plane, in a namespace and on workers of its own."""

import sys
import time
from collections.abc import Callable
from typing import Any

import requests
import yaml
from attrs import define, field
from observed.control_plane import ControlPlane
from observed.kubelets import MERGE
from observed.objects import is_ready
from observed.recording import Recording

REBOOT_SECONDS = 120


@define(eq=False)
class Player:
    """Plays the script of a recording.

    demands: the CPU that each namespace uses, in millicores. begin: called when the first thing happens.
    """

    recording: Recording
    control_plane: ControlPlane
    demands: dict[str, int]
    begin: Callable[[str], None]
    session: requests.Session = field(init=False)
    lost: str = ""

    def __attrs_post_init__(self) -> None:
        self.session = self.control_plane.new_session()

    def prepare(self) -> None:
        """Register the workers, which their kubelets report as ready, and create the namespace."""
        name = self.recording.name
        zones = [zone for zone, size in enumerate(self.recording.workers, 1) for _ in range(size)]
        for number, zone in enumerate(zones, 1):
            labels = {"kubernetes.io/hostname": f"{name}.{number}", "topology.kubernetes.io/zone": f"{name}.{zone}"}
            node = {"metadata": {"name": f"{name}.{number}", "labels": {**labels, "scenario": name}}}
            self.session.post(f"{self.control_plane.server}/api/v1/nodes", json=node, timeout=10).raise_for_status()
        namespace = {"metadata": {"name": name}}
        self.session.post(
            f"{self.control_plane.server}/api/v1/namespaces", json=namespace, timeout=10
        ).raise_for_status()

    def documents(self, manifests: str) -> list[dict[str, Any]]:
        """Return manifests for the namespace of this scenario, whose pods may only use its workers."""
        documents = list(yaml.safe_load_all(manifests))
        for each in documents:
            each["metadata"]["namespace"] = self.recording.name
            if "template" in each.get("spec", {}):
                each["spec"]["template"]["spec"]["nodeSelector"] = {"scenario": self.recording.name}
            for webhook in each.get("webhooks", []):
                webhook["namespaceSelector"] = {"matchLabels": {"kubernetes.io/metadata.name": self.recording.name}}
                webhook["clientConfig"]["service"]["namespace"] = self.recording.name
        return documents

    def play(self) -> None:
        """Do everything that the script says."""
        for number, line in enumerate(self.recording.script):
            what, _, argument = line.partition(" ")
            if number == 0:
                self.begin(self.recording.name)
            getattr(self, what)(argument)

    # ---------------------------------------------------------------- the words of a script
    def lose(self, worker: str) -> None:
        self.lost = f"/api/v1/nodes/{self._worker(worker)}"
        self._change(self.lost, {"metadata": {"annotations": {"played/machine": "off"}}})

    def boot(self, _: str) -> None:
        self._change(self.lost, {"metadata": {"annotations": {"played/machine": None}}})

    def cut(self, worker: str) -> None:
        self.lost = f"/api/v1/nodes/{self._worker(worker)}"
        self._change(self.lost, {"metadata": {"annotations": {"played/machine": "cut"}}})

    def join(self, _: str) -> None:
        self.boot("")

    def reboot(self, worker: str) -> None:
        self.lose(worker)
        time.sleep(REBOOT_SECONDS)
        self.boot(worker)

    def delete_node(self, _: str) -> None:
        self.session.delete(f"{self.control_plane.server}{self.lost}", timeout=30).raise_for_status()

    def taint_out_of_service(self, _: str) -> None:
        taint = {"key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "effect": "NoExecute"}
        self._change(self.lost, {"spec": {"taints": [*self.get(self.lost)["spec"]["taints"], taint]}})

    def drain(self, worker: str) -> None:
        options = ("--ignore-daemonsets", "--delete-emptydir-data", "--force", f"--timeout={self.recording.seconds}s")
        node = self._worker(worker)
        self._change(f"/api/v1/nodes/{node}", {"spec": {"unschedulable": True}})  # so that it begins now
        self.kubectl("drain", node, *options)

    def uncordon(self, worker: str) -> None:
        node = f"/api/v1/nodes/{self._worker(worker)}"
        while not is_ready(self.get(node)):
            time.sleep(0.5)
        self._change(node, {"spec": {"unschedulable": None}})

    def apply(self, _: str) -> None:
        self.kubectl("apply", "-f", "-", text=yaml.safe_dump_all(self.documents(self.recording.later)))

    def release(self, name: str) -> None:
        annotations = {"release": name, "played/listens": "never" if name == "bad" else None}
        for each in self.documents(self.recording.manifests):
            if "template" in each.get("spec", {}):
                kind, workload = each["kind"].lower(), each["metadata"]["name"]
                path = f"/apis/apps/v1/namespaces/{self.recording.name}/{kind}s/{workload}"
                self._change(path, {"spec": {"template": {"metadata": {"annotations": annotations}}}})

    def crash(self, _: str) -> None:
        name = self._pods()[0]["metadata"]["name"]
        path = f"/api/v1/namespaces/{self.recording.name}/pods/{name}"
        self._change(path, {"metadata": {"annotations": {"played/crash": "1"}}})

    def demand(self, millicores: str) -> None:
        self.demands[self.recording.name] = int(millicores)

    def away(self, seconds: str) -> None:
        self.control_plane.pause(float(seconds))

    def wait(self, seconds: str) -> None:
        time.sleep(float(seconds))

    # ---------------------------------------------------------------- requests
    def _pods(self) -> list[dict[str, Any]]:
        return self.get(f"/api/v1/namespaces/{self.recording.name}/pods")["items"]

    def _worker(self, worker: str) -> str:
        if worker != "any":
            return f"{self.recording.name}.{worker}"
        nodes = [pod["spec"]["nodeName"] for pod in self._pods()]
        return max(sorted(set(nodes)), key=nodes.count)

    def get(self, path: str) -> dict[str, Any]:
        """Return what the API server has under a path."""
        return self.session.get(f"{self.control_plane.server}{path}", timeout=30).json()

    def _change(self, path: str, patch: dict[str, Any]) -> None:
        self.session.patch(
            f"{self.control_plane.server}{path}", json=patch, headers=MERGE, timeout=30
        ).raise_for_status()

    def kubectl(self, *arguments: str, text: str = "") -> None:
        """Run kubectl, and print what it complains about."""
        done = self.control_plane.kubectl(*arguments, text=text, check=False)
        if done.returncode:
            print(self.recording.name, *arguments, done.stderr.strip()[:300], file=sys.stderr, flush=True)  # noqa: T201
