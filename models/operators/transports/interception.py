"""Switches the interception on and off, and patches each library as soon as it is imported."""

import os
import socket
import sys
from collections.abc import Callable, Generator, Sequence
from contextlib import contextmanager
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

from clusterproof.models.operators.transports import http_libraries, kubernetes_clients, sockets
from clusterproof.models.operators.transports.connection import Connection, Send, connections, replace


def _silence_loguru(module: Any) -> None:
    """loguru keeps the real standard error if it was imported before the operator."""
    replace(sys.modules[f"{module.__package__}._handler"].Handler, "emit", lambda *_, **__: None)


_VARIABLES = {
    "KUBECONFIG": kubernetes_clients.KUBECONFIG,
    "KUBERNETES_SERVICE_HOST": "kubernetes.default.svc",
    "KUBERNETES_SERVICE_PORT": "443",
}
_OFFICIAL_PATCHES = {
    "client.configuration": kubernetes_clients.patch_official_configuration,
    "config.kube_config": kubernetes_clients.patch_official_kubeconfig,
    "config.incluster_config": kubernetes_clients.patch_official_service_account,
    "dynamic.discovery": kubernetes_clients.patch_official_discovery,
}
_pending: dict[str, Callable[[Any], None]] = {
    socket.__name__: sockets.patch_socket,
    "aiohttp": http_libraries.patch_aiohttp,
    "aiohttp.connector": http_libraries.patch_aiohttp_connector,
    "httpx": http_libraries.patch_httpx,
    "httpx2": http_libraries.patch_httpx,
    "loguru._logger": _silence_loguru,
    "requests.sessions": http_libraries.patch_requests,
    "urllib.request": http_libraries.patch_urllib,
    "urllib3": http_libraries.patch_urllib3,
    "easykube.kubernetes.config": kubernetes_clients.patch_easykube_configuration,
    "kr8s._async_utils": kubernetes_clients.patch_kr8s_thread,
    "kr8s._auth": kubernetes_clients.patch_kr8s_credentials,
    "lightkube.config.client_adapter": kubernetes_clients.patch_lightkube_certificates,
    "lightkube.config.kubeconfig": kubernetes_clients.patch_kubeconfig_class,
    "pykube.config": kubernetes_clients.patch_kubeconfig_class,
    **{
        f"{package}.{module}": patch
        for package in ("kubernetes", "kubernetes.aio", "kubernetes_asyncio")
        for module, patch in _OFFICIAL_PATCHES.items()
    },
    **{module: sockets.native_client_patch(paths) for module, paths in sockets.NATIVE_CLIENTS.items()},
}
"""The patches that are not applied yet, by module."""


def patch_on_import(name: str, patch: Callable[[Any], None]) -> None:
    """Patch a module before the first intercepted code can use it."""
    _pending[name] = patch


def _patch(name: str) -> None:
    """A patch that fails stays pending, so that a library is never used without it."""
    try:
        _pending[name](sys.modules[name])
    except (AttributeError, KeyError) as error:
        connections[-1].refuse(f"uses a version of {name.partition('.')[0]} that is not supported: {error}")
    del _pending[name]


class _PatchingFinder:
    """Finds modules with the other finders, and patches them after they have run."""

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if name not in _pending:
            return None
        found = (each.find_spec(name, path, target) for each in sys.meta_path if each is not self)
        spec = next(filter(None, found), None)
        if spec is not None and spec.loader is not None:
            loader: Any = spec.loader
            run = loader.exec_module

            def run_and_patch(module: ModuleType) -> None:
                run(module)
                if module.__name__ in _pending and connections:
                    _patch(module.__name__)

            loader.exec_module = run_and_patch
        return spec


_FINDER = _PatchingFinder()


@contextmanager
def intercepted(
    send: Send, outside: Send | None = None, explain: Callable[..., str] = "the operator {}".format
) -> Generator[None]:
    """Give requests to the API server to `send`, and other HTTP requests to `outside`.

    For `outside`, the path of a request begins with the scheme and the host. Every other
    use of the network raises NetworkError, which is raised again at the end of the block if the operator has caught it.
    """
    connection, outer = Connection(send, outside, explain), {name: os.environ.get(name) for name in _VARIABLES}
    if not connections:
        sys.meta_path.insert(0, _FINDER)
    connections.append(connection)
    os.environ.update(_VARIABLES)
    try:
        for name in [name for name in _pending if name in sys.modules]:
            _patch(name)
        yield
    finally:
        connections.pop()
        if not connections:
            sys.meta_path.remove(_FINDER)
        for name, value in outer.items():
            if value is None:
                os.environ.pop(name, None)
            else:
                os.environ[name] = value
        if connection.refused is not None:
            raise connection.refused from None
