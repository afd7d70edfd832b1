"""Refuses connections that do not go through a library for HTTP."""

from collections.abc import Callable
from typing import Any, NoReturn

from clusterproof.models.operators.transports.connection import connections, replace

_ADVICE = "only HTTP is modelled"
_ALL_INTERFACES = (None, "", "0.0.0.0", "::")  # noqa: S104

NATIVE_CLIENTS = {
    "google.auth": ("default",),  # it would look for credentials on this machine, and then ask a metadata server
    "grpc": ("insecure_channel", "secure_channel"),
    "grpc.aio": ("insecure_channel", "secure_channel"),
    "MySQLdb": ("Connect", "connect"),
    "psycopg.connection": ("Connection.connect",),
    "psycopg.connection_async": ("AsyncConnection.connect",),
    "psycopg2": ("connect",),
    "pycurl": ("Curl",),
    "pygit2": ("clone_repository", "Remote.fetch", "Remote.push"),
    "pyodbc": ("connect",),
    "sqlite3": ("connect",),  # a replay would find what the last one has written
    "sqlite3.dbapi2": ("connect",),
}
"""The functions that reach the world outside without the module `socket`, mostly from C, by module."""


def patch_socket(socket: Any) -> None:
    """Patch the module `socket`."""

    def look_up(_: Any, host: object, *__: Any, **___: Any) -> NoReturn:
        if host == "kubernetes.default.svc":
            connections[-1].refuse("opens a stream to the API server; exec, attach and port-forward are not modelled")
        connections[-1].refuse(f"connects to {host}; {_ADVICE}", by_a_client=True)

    def addresses(original: Any, host: object, port: object, *_: Any, **__: Any) -> object:
        if host not in _ALL_INTERFACES:
            look_up(original, host)
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (host, port))]

    def connect(original: Any, _: Any, *arguments: Any) -> None:
        address = arguments[-1]
        look_up(original, ":".join(map(str, address[:2])) if isinstance(address, tuple) else address)

    def create(original: Any, created: Any, family: int = -1, *others: Any, **named: Any) -> None:
        """Other families, such as netlink, need no connection to change this machine."""
        if family not in (-1, socket.AF_INET, socket.AF_INET6, getattr(socket, "AF_UNIX", -1)):
            connections[-1].refuse(f"opens a socket of the family {family!r}; {_ADVICE}", by_a_client=True)
        original(created, family, *others, **named)

    def accept(*_: Any) -> NoReturn:
        connections[-1].refuse("waits for a connection, which never comes", by_a_client=True)

    replace(socket.socket, "__init__", create)
    for name in ("gethostbyaddr", "gethostbyname", "gethostbyname_ex", "getnameinfo"):
        replace(socket, name, look_up)
    for name in ("connect", "connect_ex", "sendmsg", "sendto"):
        replace(socket.socket, name, connect)
    replace(socket, "getaddrinfo", addresses)
    replace(socket, "getfqdn", lambda *_: "operator")
    # A server, such as one for metrics, starts without getting a port.
    replace(socket.socket, "bind", lambda *_: None)
    replace(socket.socket, "listen", lambda *_: None)
    replace(socket.socket, "accept", accept)


def native_client_patch(paths: tuple[str, ...]) -> Callable[[Any], None]:
    """The patch for a module of NATIVE_CLIENTS."""

    def patch(module: Any) -> None:
        def refuse(*_: Any, **__: Any) -> None:
            connections[-1].refuse(f"connects with {module.__name__}; {_ADVICE}", by_a_client=True)

        for path in paths:
            owner, _, name = path.rpartition(".")
            replace(getattr(module, owner) if owner else module, name, refuse)

    return patch
