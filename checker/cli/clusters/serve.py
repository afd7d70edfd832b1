"""`clusterproof serve`: an API server for the real kubectl, with a context for each step of a trace.

`http://127.0.0.1:PORT/TOKEN/STEP` is the address of the cluster after a step.
The kubeconfig file is removed when the server ends.
"""

import argparse
import json
import os
import shlex
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from http import HTTPStatus
from pathlib import Path
from select import select
from socket import AF_INET, SOCK_STREAM, socket
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from clusterproof.checker import work_clock
from clusterproof.checker.answering.reexecution import Consent
from clusterproof.checker.cli.clusters.instants import run_of_trace, step_number, trace_at
from clusterproof.checker.cli.local_server import HOST, LocalHandler, LocalServer, Refused, port_of
from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import is_number
from clusterproof.models.kubernetes.api.rest.errors import (
    StatusError,
    bad_request,
    method_not_allowed,
    no_such_path,
    unauthorized,
)
from clusterproof.models.kubernetes.kubectl.api_server.reviews import REVIEWS, review
from clusterproof.models.kubernetes.kubectl.api_server.server import ApiServer, Request
from clusterproof.models.kubernetes.kubectl.api_server.store import RunStore
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text
from clusterproof.wording import counted

AS_TABLE = "as=Table"

USERS_OWN = Path(".kube", "config")
"""kubectl's file in the home directory. Other programs may write to it at any time, so it cannot be removed later."""


def run(options: argparse.Namespace) -> int:
    """Serve until Ctrl-C."""
    port = port_of(options.port)
    path, step = _trace(options.trace)
    trace, found = run_of_trace(path, Consent.of(options))
    last = len(trace.steps)
    current = step_number(path, step, last)
    with TraceServer(ApiServer(RunStore(last=last, instant_after=found.instant)), port) as server:
        addresses = [server.cluster_address(number) for number in range(last + 1)]
        text = kubeconfig(addresses, ["start", *map(str, trace.steps)], current)
        with written(text, options.kubeconfig) as file:
            server.serve_until_interrupted(
                f"{path}: {counted(last, 'step')}, from step-0 to step-{last}. In another terminal:\n"
                f"  export KUBECONFIG={shlex.quote(str(file.absolute()))}\n"
                f"  kubectl --context step-{current} get pods -o wide\n"
                "Ctrl-C ends the server and removes the file."
            )
    return 0


def _trace(word: str) -> tuple[Path, str]:
    """The file and the step of `TRACE` or `TRACE@STEP`. Raises UsageError."""
    found = trace_at(word)
    if found is None:
        why = "is not a trace" if Path(word).exists() else "does not exist"
        raise UsageError(f"{word}: {why}; write a file that clusterproof check --out DIR has written")
    return found


# ---------------------------------------------------------------- HTTP
# The token is in the path because kubectl sends no credentials without TLS.
class TraceServer(LocalServer):
    """Serves every step of a trace. port: 0 for any free one. Raises UsageError if it is in use."""

    def __init__(self, api: ApiServer, port: int) -> None:
        super().__init__(port, _Handler)
        self.api = api
        self.refusing = socket(AF_INET, SOCK_STREAM)
        """Holds a port on which nothing listens, so that connections are refused as during an outage."""
        self.refusing.bind((HOST, 0))

    def server_close(self) -> None:
        """Free both ports."""
        super().server_close()
        self.refusing.close()

    def cluster_address(self, step: int) -> str:
        """The address of the API server after a step."""
        if not self.api.answers(step):
            return f"http://{HOST}:{self.refusing.getsockname()[1]}"
        return f"{self.address}/{self.token}/{step}"


class _Handler(LocalHandler):
    server: TraceServer

    def answer(self) -> None:
        """Read objects, watch them, or refuse to change anything."""
        try:
            body = self.body()  # always read it, because the next request follows it on the connection
            step, path = self._cluster()
            if self.command == "GET":
                self._read(step, path)
            else:
                self.send_json(HTTPStatus.CREATED, self._review(path, body))
        except Refused as error:
            self.send_json(HTTPStatus.BAD_REQUEST, bad_request(str(error)).status)
        except StatusError as error:
            self.send_json(error.code, error.status)

    def _cluster(self) -> tuple[int, str]:
        """The step that the address names, and the path in its cluster. Raises StatusError."""
        _, token, step, *path = [*urlsplit(self.path).path.split("/"), "", ""]
        if not self.is_ours() or not self.knows(token):
            raise unauthorized()
        if not (step and is_number(step) and self.server.api.answers(int(step))):
            raise no_such_path()
        return int(step), "/" + "/".join(path).strip("/")

    def _read(self, step: int, path: str) -> None:
        options = dict(parse_qsl(urlsplit(self.path).query, keep_blank_values=True))
        asked = Request(path=path, options=options, as_table=AS_TABLE in self.headers.get("Accept", ""))
        if asked.is_watch:
            self._stream(self.server.api.watch(step, asked), options.get("timeoutSeconds", ""))
        else:
            self.send_json(HTTPStatus.OK, self.server.api.get(step, asked))

    def _review(self, path: str, body: bytes) -> Any:
        """Answer an access review, which is the only POST that is served. Raises StatusError."""
        if (self.command, path) != ("POST", REVIEWS):
            raise method_not_allowed()
        return review(body, self.server.api.resources)

    def _stream(self, batches: Iterable[Any], timeout_seconds: str) -> None:
        """Send the events of a watch, one in a line, until its time is over or the client goes away."""
        seconds = int(timeout_seconds) if timeout_seconds and is_number(timeout_seconds) else 0
        ends = work_clock.now() + seconds if seconds else float("inf")
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Type", "application/json")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for events, wait_seconds in batches:
            for event in events:
                self._send_chunk(json.dumps(event) + "\n")
            left = min(wait_seconds, ends - work_clock.now())
            if left <= 0 or select([self.connection], [], [], left)[0]:
                break
        self._send_chunk("")

    def _send_chunk(self, text: str) -> None:
        """Send a chunk of a response; an empty one ends it."""
        body = text.encode()
        self.wfile.write(b"%x\r\n%s\r\n" % (len(body), body))


# ---------------------------------------------------------------- the kubeconfig file
def kubeconfig(addresses: Sequence[str], steps: Sequence[str], current: int) -> str:
    """The text of the file. Each state has the address of its cluster and the step that led to it."""
    names = [printable(f"{number} {step}") for number, step in enumerate(steps)]
    contexts = [{"name": f"step-{n}", "context": {"cluster": name, "user": ""}} for n, name in enumerate(names)]
    clusters = [{"name": name, "cluster": {"server": url}} for name, url in zip(names, addresses, strict=True)]
    config = {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": f"step-{current}",
        "contexts": contexts,
        "clusters": clusters,
    }
    return yaml_text(config)


@contextmanager
def written(text: str, name: str) -> Iterator[Path]:
    """Write the file, which only its owner can read, and remove it at the end. name: default: a temporary file.

    Raises UsageError if it exists already, and OSError.
    """
    path = Path(name) if name else Path(tempfile.mkdtemp(prefix="clusterproof-")) / "kubeconfig"
    if path.absolute() == Path.home() / USERS_OWN:
        raise UsageError(f"--kubeconfig {name}: this file belongs to kubectl; write another name")
    try:
        file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    except FileExistsError:
        raise UsageError(f"--kubeconfig {name}: the file exists already; write the name of a new one") from None
    try:
        with os.fdopen(file, "w", encoding="utf-8") as opened:
            opened.write(text)
        yield path
    finally:
        with suppress(OSError):
            path.unlink()
            if not name:
                path.parent.rmdir()
