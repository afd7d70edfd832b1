"""Web servers for programs on this machine, and for nobody else: `explorer` and `serve`.

They listen only on 127.0.0.1. Other sites can reach that address by DNS rebinding, so each request must have the
right Host header, and a secret token.
"""

import json
import secrets
import sys
from collections.abc import Mapping
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import is_number

HOST = "127.0.0.1"
MAX_BYTES = 1_000_000


class Refused(Exception):
    """An invalid request."""


class LocalServer(ThreadingHTTPServer):
    """Serves until Ctrl-C. port: 0 for any free one. Raises UsageError if it is in use."""

    def __init__(self, port: int, handler: type[LocalHandler]) -> None:
        try:
            super().__init__((HOST, port), handler)
        except OSError as error:
            raise UsageError(f"--port {port}: {error.strerror}; write another port, or 0 for any free one") from None
        self.token = secrets.token_urlsafe()

    @property
    def address(self) -> str:
        """The address without a path."""
        return f"http://{HOST}:{self.server_port}"

    def serve_until_interrupted(self, announcement: str) -> None:
        """Print how to use the server, and answer requests until Ctrl-C or `kill`, which are no errors."""
        with suppress(KeyboardInterrupt):
            print(announcement, flush=True)
            self.serve_forever()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore clients that disconnect before they have read the response."""
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


class LocalHandler(BaseHTTPRequestHandler):
    """Answers the requests of a connection."""

    server: LocalServer
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server_version, sys_version = "clusterproof", ""

    def answer(self) -> None:
        """Answer a request, whatever its method."""
        raise NotImplementedError

    def do_GET(self) -> None:
        """Pass a request on to `answer`."""
        self.answer()

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET  # noqa: N815  (the names that http.server calls)

    def is_ours(self) -> bool:
        """Whether the Host header names this server."""
        return self.headers.get("Host", "") in (f"{name}:{self.server.server_port}" for name in (HOST, "localhost"))

    def knows(self, token: str) -> bool:
        """Whether this is the token of the server."""
        return secrets.compare_digest(token.encode(), self.server.token.encode())

    def body(self) -> bytes:
        """The body of the request. Raises Refused."""
        length = "" if "Transfer-Encoding" in self.headers else self.headers.get("Content-Length", "0")
        if not (length.isascii() and length.isdecimal() and int(length) <= MAX_BYTES):
            self.close_connection = True
            raise Refused("the question is too long, or has no length")
        return self.rfile.read(int(length))

    def json_body(self) -> Mapping[str, Any]:
        """The JSON object in the body of the request. Raises Refused."""
        try:
            asked = json.loads(self.body())
        except ValueError, RecursionError:
            raise Refused("the question is no JSON") from None
        if not isinstance(asked, dict):
            raise Refused("the question should be an object")
        return asked

    def send(self, status: HTTPStatus | int, kind: str, text: str) -> None:
        """Send an answer. kind: its type, such as text/html."""
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Type", f"{kind}; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        if self.close_connection:
            self.send_header("Connection", "close")
        self.send_header("Cache-Control", "no-store")
        self.send_header("X-Content-Type-Options", "nosniff")
        self.end_headers()
        self.wfile.write(body)

    def send_json(self, status: HTTPStatus | int, data: Any) -> None:
        """Send data as an answer."""
        self.send(status, "application/json", json.dumps(data))

    def log_message(self, *_: object) -> None:
        """Log nothing, because the user watches the client."""


def port_of(text: str) -> int:
    """The value of --port. Raises UsageError."""
    if not is_number(text) or int(text) > 65535:
        raise UsageError(f"--port {text}: write a number up to 65535, or 0 for any free port of {HOST}")
    return int(text)
