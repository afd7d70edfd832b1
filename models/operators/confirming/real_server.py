"""Starts etcd and kube-apiserver on 127.0.0.1, with data and credentials of their own."""

import http.client
import json
import secrets
import shutil
import socket
import ssl
import subprocess
import time
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from urllib.parse import quote, urlencode

from attrs import Factory, field

from clusterproof.data_classes import define
from clusterproof.models.operators.api_server import ApiServer, Request, Response

ADDRESS = "127.0.0.1"
PROGRAMS = ("etcd", "kube-apiserver", "openssl")
ADMIN = "admin"

_DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
_STARTUP_TIMEOUT_SECONDS = 300


class RealServerError(Exception):
    """The real API server does not start, or cannot be prepared."""


def missing_programs(programs: Sequence[str] = PROGRAMS) -> list[str]:
    """The programs that are not on the PATH."""
    return [program for program in programs if shutil.which(program) is None]


def _free_ports() -> tuple[int, ...]:
    """Three ports: for the API server, etcd and its peers."""
    with ExitStack() as stack:
        return tuple(stack.enter_context(socket.create_server((ADDRESS, 0))).getsockname()[1] for _ in range(3))


@define(eq=False)
class RealServer:
    """An API server without controllers."""

    folder: Path
    """A new folder for data and logs."""
    tokens: dict[str, str] = field(init=False, factory=lambda: {ADMIN: secrets.token_hex(16)}, repr=False)
    """The bearer token of each user. The administrator has all rights; others have none."""
    _ports: tuple[int, ...] = field(init=False, factory=_free_ports)
    _running: list[subprocess.Popen[bytes]] = field(init=False, default=Factory(list))
    _connection: http.client.HTTPSConnection | None = field(init=False, default=None)

    def __attrs_post_init__(self) -> None:
        self.folder = self.folder.absolute()

    @property
    def server(self) -> str:
        """The URL of the server."""
        return f"https://{ADDRESS}:{self._ports[0]}"

    def start_api_server(self) -> None:
        """Start etcd and the API server, and wait until it answers. Raises RealServerError."""
        folder, key = self.folder, self.folder / "accounts.key"
        folder.mkdir(parents=True, exist_ok=True)
        users = (f"{token},{user},{user}" + ",system:masters" * (user == ADMIN) for user, token in self.tokens.items())
        (folder / "tokens.csv").write_text("\n".join(users))
        if not key.exists():
            subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)  # noqa: S607
        etcd, peers = (f"http://{ADDRESS}:{port}" for port in self._ports[1:])
        self.run("etcd", f"--data-dir={folder}/etcd", "--unsafe-no-fsync", f"--listen-client-urls={etcd}",
                 f"--advertise-client-urls={etcd}", f"--listen-peer-urls={peers}",
                 f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}")  # fmt: skip
        self.run("kube-apiserver", f"--etcd-servers={etcd}", f"--bind-address={ADDRESS}",
                 f"--secure-port={self._ports[0]}", f"--advertise-address={ADDRESS}",
                 "--endpoint-reconciler-type=none", f"--cert-dir={folder}", "--allow-privileged",
                 "--service-cluster-ip-range=10.96.0.0/16", "--authorization-mode=RBAC",
                 f"--token-auth-file={folder}/tokens.csv", "--disable-admission-plugins=ServiceAccount",
                 "--service-account-issuer=https://kubernetes.default.svc",
                 f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}")  # fmt: skip
        self._wait_for("/readyz")
        self._wait_for("/api/v1/namespaces/default")

    def run(self, program: str, *options: str) -> None:
        """Start a program that `stop` ends."""
        with (self.folder / f"{program}.log").open("ab") as log:
            self._running.append(subprocess.Popen([program, *options], stdout=log, stderr=log, cwd=self.folder))

    def stop(self) -> None:
        """Stop every program. The data stays, so that a new start continues with it."""
        self._disconnect()
        for process in reversed(self._running):
            process.terminate()
            try:
                process.wait(timeout=5)
            except subprocess.TimeoutExpired:  # the API server waits for open watches
                process.kill()
                process.wait()
        self._running.clear()

    def send(self, request: Request) -> Response:
        """Send a request as the administrator."""
        if self._connection is None:
            context = ssl.create_default_context(cafile=self.folder / "apiserver.crt")
            self._connection = http.client.HTTPSConnection(ADDRESS, self._ports[0], timeout=60, context=context)
        headers = {"Authorization": f"Bearer {self.tokens[ADMIN]}", "User-Agent": request.agent}
        headers |= {"Content-Type": request.content_type} if request.content_type else {}
        url = f"{quote(request.path)}?{urlencode(request.query)}"
        try:
            self._connection.request(request.method, url, request.body.encode(), headers)
            response = self._connection.getresponse()
            text = response.read().decode()
        except OSError:
            self._disconnect()
            raise
        if not text.startswith("{"):
            text = json.dumps({"kind": "Status", "reason": "NotFound" * (response.status == 404), "message": text})
        return Response(response.status, text)

    def _disconnect(self) -> None:
        if self._connection is not None:
            self._connection.close()
        self._connection = None

    def define(self, model: ApiServer) -> None:
        """Create the custom resource definitions of a model, and wait for them. Raises RealServerError."""
        for crd in model.crds:
            # The model refuses requests that would need a conversion webhook, and the server must not call one.
            spec = crd["spec"] | {"conversion": {"strategy": "None"}}
            annotations = crd["metadata"].get("annotations")
            name = f"{spec['names']['plural']}.{spec['group']}"
            body = crd | {"metadata": {"name": name, "annotations": annotations}, "spec": spec}
            response = self.send(Request.of("POST", _DEFINITIONS, body))
            if response.code not in (201, 409):
                raise RealServerError(f"the real API server refuses a definition: {response.body()['message']}")
        for kind in model.kinds:
            if kind.is_custom:
                self._wait_for(kind.path())

    def _wait_for(self, path: str) -> None:
        end = time.monotonic() + _STARTUP_TIMEOUT_SECONDS
        while time.monotonic() < end and all(process.poll() is None for process in self._running):
            with suppress(OSError):  # it does not listen yet, or has not written its certificate
                if self.send(Request("GET", path)).code == 200:
                    return
            self._disconnect()  # a server that is still starting may close the connection
            time.sleep(0.2)
        failed = "etcd" if self._running[0].poll() is not None else "kube-apiserver"
        last = (self.folder / f"{failed}.log").read_text(errors="replace").strip().rpartition("\n")[2]
        raise RealServerError(f"the real API server does not answer for {path}; {failed} says: {last}")
