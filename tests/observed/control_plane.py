"""Starts a real Kubernetes control plane on 127.0.0.1: etcd, API server, controller manager and scheduler."""

import secrets
import subprocess
import threading
import time
from pathlib import Path
from typing import Any

import requests
from attrs import define, field
from observed.objects import CLUSTER_WIDE, collection_of

from clusterproof.models.operators.confirming import real_server
from clusterproof.models.operators.confirming.real_server import ADMIN, RealServer

GUEST = "guest"
"""A user with only the rights that a test gives it with a RoleBinding."""

KUBECONFIG = """\
apiVersion: v1
kind: Config
clusters: [{{name: here, cluster: {{server: "{server}", certificate-authority: {folder}/apiserver.crt}}}}]
users: [{{name: {user}, user: {{token: {token}}}}}]
contexts: [{{name: here, context: {{cluster: here, user: {user}}}}}]
current-context: here
"""


def missing_programs(*further: str) -> list[str]:
    """Return the programs that an API server needs, and the further ones, that are not on the PATH."""
    return real_server.missing_programs((*real_server.PROGRAMS, "kubectl", *further))


@define(eq=False)
class ControlPlane(RealServer):
    """A real API server with kubectl, a second user, and on request the controller manager and the scheduler."""

    session: requests.Session = field(init=False)
    _pausing: threading.Lock = field(init=False, factory=threading.Lock)
    _pauses: int = field(init=False, default=0)

    def __attrs_post_init__(self) -> None:
        super().__attrs_post_init__()
        self.folder.mkdir(parents=True)
        self.tokens[GUEST] = secrets.token_hex(16)
        for user, path in ((ADMIN, self.kubeconfig), (GUEST, self.guest_kubeconfig)):
            text = KUBECONFIG.format(server=self.server, folder=self.folder, user=user, token=self.tokens[user])
            path.write_text(text)
        self.session = self.new_session()

    @property
    def kubeconfig(self) -> Path:
        """What kubectl needs to reach the API server with all rights."""
        return self.folder / "kubeconfig"

    @property
    def guest_kubeconfig(self) -> Path:
        """What kubectl needs to reach the API server as the user `guest`."""
        return self.folder / "guest-kubeconfig"

    def new_session(self) -> requests.Session:
        """Return a session with all rights; one for each thread."""
        session = requests.Session()
        session.headers["Authorization"] = f"Bearer {self.tokens[ADMIN]}"
        session.verify = str(self.folder / "apiserver.crt")
        session.trust_env = False
        return session

    def kubectl(self, *words: str, text: str = "", check: bool = True) -> subprocess.CompletedProcess[str]:
        """Run kubectl with all rights; text is its input."""
        command = ["kubectl", f"--kubeconfig={self.kubeconfig}", f"--cache-dir={self.folder}/cache", *words]
        done = subprocess.run(command, input=text, text=True, capture_output=True, check=False)
        assert done.returncode == 0 or not check, done.stderr
        return done

    def create(self, item: dict[str, Any], namespace: str = "default") -> str:
        """Create an object and write its status, as its controller or kubelet would. Return its address."""
        kind, metadata = item["kind"], item["metadata"]
        within = {} if kind in CLUSTER_WIDE else {"namespace": metadata.get("namespace", namespace)}
        path = self.server + collection_of(item | {"metadata": within})
        status = item.get("status", {})
        if kind == "Node":  # the API server refuses two conditions of one type
            status = status | {"conditions": status["conditions"][-1:]}
        created = self.session.post(path, json=item | {"status": status}, timeout=30)
        assert created.ok, created.text
        if status and kind != "Node":
            written = self.session.put(f"{path}/{metadata['name']}/status", json=created.json() | {"status": status})
            assert written.ok, written.text
        return f"{path}/{metadata['name']}"

    def start(self) -> None:
        """Start everything and wait until the API server answers.

        The settings are the defaults, except for what one machine without a network needs, and for the limits of
        requests per second: many scenarios share one cluster, and must not slow one another down.
        """
        self.start_api_server()
        common = (f"--kubeconfig={self.kubeconfig}", "--secure-port=0", "--leader-elect=false",
                  "--kube-api-qps=500", "--kube-api-burst=1000")  # fmt: skip
        key = f"--service-account-private-key-file={self.folder}/accounts.key"
        self.run("kube-controller-manager", *common, key)
        self.run("kube-scheduler", *common)

    def pause(self, seconds: float) -> None:
        """Stop everything for a while; whoever asks for it meanwhile waits for the same end."""
        asked = self._pauses
        with self._pausing:
            if self._pauses == asked:
                self.stop()
                time.sleep(seconds)
                self.start()
                self._pauses += 1
