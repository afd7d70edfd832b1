"""Starts a real Kubernetes control plane on 127.0.0.1: etcd, API server, controller manager and scheduler."""

from __future__ import annotations

import secrets
import shutil
import socket
import subprocess
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path

import requests
from attrs import Factory, define, field

ADDRESS = "127.0.0.1"
API_SERVER_PROGRAMS = ("etcd", "kube-apiserver", "kubectl", "openssl")
ADMIN, GUEST = "admin", "guest"
"""The users: one has all rights, the other only those that a test gives it with a RoleBinding."""

KUBECONFIG = """\
apiVersion: v1
kind: Config
clusters: [{{name: here, cluster: {{server: "{server}", certificate-authority: {folder}/apiserver.crt}}}}]
users: [{{name: {user}, user: {{token: {token}}}}}]
contexts: [{{name: here, context: {{cluster: here, user: {user}}}}}]
current-context: here
"""


def missing_programs() -> list[str]:
    """Return the programs that an API server needs and that are not on the PATH."""
    return [program for program in API_SERVER_PROGRAMS if shutil.which(program) is None]


def _free_ports() -> tuple[int, ...]:
    """Return three ports, for the API server, etcd and its peers."""
    with ExitStack() as stack:
        return tuple(stack.enter_context(socket.create_server((ADDRESS, 0))).getsockname()[1] for _ in range(3))


@define(eq=False)
class ControlPlane:
    """The four programs. folder: a new one for their data and logs."""

    folder: Path
    session: requests.Session = field(init=False)
    _ports: tuple[int, ...] = field(init=False, factory=_free_ports)
    _tokens: dict[str, str] = field(init=False, factory=lambda: {u: secrets.token_hex(16) for u in (ADMIN, GUEST)})
    _running: list[subprocess.Popen[bytes]] = Factory(list)
    _pausing: threading.Lock = Factory(threading.Lock)
    _pauses: int = 0

    def __attrs_post_init__(self) -> None:
        self.folder = self.folder.absolute()
        self.folder.mkdir(parents=True)
        users = f"{self._tokens[ADMIN]},{ADMIN},{ADMIN},system:masters\n{self._tokens[GUEST]},{GUEST},{GUEST}\n"
        (self.folder / "tokens.csv").write_text(users)
        for user, path in ((ADMIN, self.kubeconfig), (GUEST, self.guest_kubeconfig)):
            text = KUBECONFIG.format(server=self.server, folder=self.folder, user=user, token=self._tokens[user])
            path.write_text(text)
        self.session = self.new_session()
        key = self.folder / "accounts.key"
        subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)

    @property
    def server(self) -> str:
        """The URL of the API server."""
        return f"https://{ADDRESS}:{self._ports[0]}"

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
        session.headers["Authorization"] = f"Bearer {self._tokens[ADMIN]}"
        session.verify = str(self.folder / "apiserver.crt")
        session.trust_env = False
        return session

    def kubectl(self, *words: str, text: str = "", check: bool = True) -> subprocess.CompletedProcess[str]:
        """Run kubectl with all rights; text is its input."""
        command = ["kubectl", f"--kubeconfig={self.kubeconfig}", f"--cache-dir={self.folder}/cache", *words]
        done = subprocess.run(command, input=text, text=True, capture_output=True, check=False)
        assert done.returncode == 0 or not check, done.stderr
        return done

    def start_api_server(self) -> None:
        """Start etcd and the API server, and wait until it answers."""
        folder = self.folder
        etcd, peers = (f"http://{ADDRESS}:{port}" for port in self._ports[1:])
        self._run("etcd", f"--data-dir={folder}/etcd", "--unsafe-no-fsync", f"--listen-client-urls={etcd}",
                  f"--advertise-client-urls={etcd}", f"--listen-peer-urls={peers}",
                  f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}")  # fmt: skip
        self._run("kube-apiserver", f"--etcd-servers={etcd}", f"--bind-address={ADDRESS}",
                  f"--secure-port={self._ports[0]}", f"--advertise-address={ADDRESS}",
                  "--endpoint-reconciler-type=none", f"--cert-dir={folder}", "--allow-privileged",
                  "--service-cluster-ip-range=10.96.0.0/16", "--authorization-mode=RBAC",
                  f"--token-auth-file={folder}/tokens.csv", "--disable-admission-plugins=ServiceAccount",
                  "--service-account-issuer=https://kubernetes.default.svc",
                  f"--service-account-key-file={folder}/accounts.key",
                  f"--service-account-signing-key-file={folder}/accounts.key")  # fmt: skip
        self._wait()

    def start(self) -> None:
        """Start everything and wait until the API server answers.

        The settings are the defaults, except for what one machine without a network needs, and for the limits of
        requests per second: many scenarios share one cluster, and must not slow one another down.
        """
        self.start_api_server()
        common = (f"--kubeconfig={self.kubeconfig}", "--secure-port=0", "--leader-elect=false",
                  "--kube-api-qps=500", "--kube-api-burst=1000")  # fmt: skip
        self._run("kube-controller-manager", *common, f"--service-account-private-key-file={self.folder}/accounts.key")
        self._run("kube-scheduler", *common)

    def stop(self) -> None:
        """Stop everything; the data stays, so that `start` continues with it."""
        for process in reversed(self._running):
            process.terminate()
            try:
                process.wait(timeout=5)
            except subprocess.TimeoutExpired:  # the API server waits for those who watch
                process.kill()
                process.wait()
        self._running.clear()

    def pause(self, seconds: float) -> None:
        """Stop everything for a while; whoever asks for it meanwhile waits for the same end."""
        asked = self._pauses
        with self._pausing:
            if self._pauses == asked:
                self.stop()
                time.sleep(seconds)
                self.start()
                self._pauses += 1

    def _run(self, program: str, *options: str) -> None:
        with (self.folder / f"{program}.log").open("ab") as log:
            self._running.append(subprocess.Popen([program, *options], stdout=log, stderr=log, cwd=self.folder))

    def _wait(self, seconds: int = 300) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end and all(process.poll() is None for process in self._running):
            with suppress(OSError):  # it does not listen yet, or has not written its certificate
                if self.session.get(f"{self.server}/readyz", timeout=5).ok:
                    return
            time.sleep(0.3)
        message = f"the API server does not answer; see the logs in {self.folder}"
        raise TimeoutError(message)
