"""Unmodified clients talk to the model of the API server, and to nothing else."""

import asyncio
import os
import socket
import subprocess
import sys
import urllib.error
import urllib.request
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from pathlib import Path

import pytest
from support.operators.api_requests import Model

from clusterproof.models.operators.api_server import Request, Response
from clusterproof.models.operators.transports.connection import NetworkError
from clusterproof.models.operators.transports.interception import intercepted

pytestmark = pytest.mark.filterwarnings("ignore::DeprecationWarning", "ignore:Kubernetes version")

SETTINGS = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "default"}}
CHANGE = {"data": {"size": "2"}}


def official() -> tuple[dict, int]:
    """Create, patch and list with the official client, and return the data and the code of a second creation."""
    from kubernetes import client, config

    config.load_incluster_config()
    api = client.CoreV1Api()
    api.create_namespaced_config_map("default", SETTINGS)
    config.load_kube_config("/no/such/file")
    client.CoreV1Api().patch_namespaced_config_map("a", "default", CHANGE)
    with pytest.raises(client.ApiException) as caught:
        api.create_namespaced_config_map("default", SETTINGS)
    return api.list_namespaced_config_map("default").items[0].data, caught.value.status


def dynamic() -> tuple[dict, int]:
    """The same with the dynamic client and server-side apply, without loading a configuration."""
    from kubernetes import client
    from kubernetes.dynamic import DynamicClient, exceptions

    api = DynamicClient(client.ApiClient(client.Configuration())).resources.get(api_version="v1", kind="ConfigMap")
    api.create(SETTINGS)
    api.server_side_apply(body=SETTINGS | CHANGE, field_manager="me")
    with pytest.raises(exceptions.ConflictError) as caught:
        api.create(SETTINGS)
    return api.get(namespace="default").to_dict()["items"][0]["data"], caught.value.status


def with_pykube() -> tuple[dict, int]:
    """The same with pykube."""
    import pykube

    api = pykube.HTTPClient(pykube.KubeConfig.from_env())
    pykube.ConfigMap(api, SETTINGS).create()
    pykube.ConfigMap.objects(api).get_by_name("a").patch(CHANGE)
    with pytest.raises(pykube.exceptions.HTTPError) as caught:
        pykube.ConfigMap(api, SETTINGS).create()
    return next(iter(pykube.ConfigMap.objects(api))).obj["data"], caught.value.code


def with_lightkube() -> tuple[dict, int]:
    """The same with lightkube, whose asynchronous client patches."""
    import lightkube
    from lightkube.resources.core_v1 import ConfigMap

    api = lightkube.Client()
    api.create(ConfigMap.from_dict(SETTINGS))
    asyncio.run(lightkube.AsyncClient().patch(ConfigMap, "a", CHANGE))
    with pytest.raises(lightkube.ApiError) as caught:
        api.create(ConfigMap.from_dict(SETTINGS))
    return next(iter(api.list(ConfigMap))).data, caught.value.status.code


def with_kr8s() -> tuple[dict, int]:
    """The same with kr8s, whose asynchronous client patches."""
    import kr8s

    async def patch() -> None:
        await (await kr8s.asyncio.objects.ConfigMap.get("a")).patch(CHANGE)

    kr8s.objects.ConfigMap(SETTINGS).create()
    asyncio.run(patch())
    assert kr8s.objects.ConfigMap.get("a").exists()
    with pytest.raises(kr8s.ServerError) as caught:
        kr8s.objects.ConfigMap(SETTINGS).create()
    return next(iter(kr8s.get("configmaps"))).raw["data"], caught.value.response.status_code


def on_aiohttp(package: str) -> tuple[dict, int]:
    """The same with one of the asynchronous forms of the official client."""
    client, config = import_module(f"{package}.client"), import_module(f"{package}.config")

    async def run() -> tuple[dict, int]:
        await config.load_kube_config()
        config.load_incluster_config()
        async with client.ApiClient() as session:
            api = client.CoreV1Api(session)
            await api.create_namespaced_config_map("default", SETTINGS)
            await api.patch_namespaced_config_map("a", "default", CHANGE, _content_type="application/merge-patch+json")
            with pytest.raises(client.ApiException) as caught:
                await api.create_namespaced_config_map("default", SETTINGS)
            return (await api.list_namespaced_config_map("default")).items[0].data, caught.value.status

    return asyncio.run(run())


CLIENTS = {
    "kubernetes": official,
    "kubernetes.dynamic": dynamic,
    "kubernetes.aio": lambda: on_aiohttp("kubernetes.aio"),
    "kubernetes_asyncio": lambda: on_aiohttp("kubernetes_asyncio"),
    "pykube": with_pykube,
    "lightkube": with_lightkube,
    "kr8s": with_kr8s,
}


class Unwound(BaseException):
    """Stops a client at its first write."""


def stop_at_a_write(request: Request) -> Response:
    """Answer reads, and raise at anything else."""
    if request.method != "GET":
        raise Unwound
    return Model()(request)


@pytest.mark.slow
@pytest.mark.parametrize("library", CLIENTS)
def test_clients_reach_the_model(library: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Each client works without reading the user's kubeconfig, and can be unwound at a request."""
    (tmp_path / "config").write_text("[no kubeconfig")
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "config"))
    pytest.importorskip(library)

    with pytest.raises(Unwound), intercepted(stop_at_a_write):
        CLIENTS[library]()
    with intercepted(Model()):
        assert CLIENTS[library]() == (CHANGE["data"], 409)
    assert os.environ["KUBECONFIG"] == str(tmp_path / "config")


@pytest.mark.slow
def test_a_library_is_patched_when_it_is_imported() -> None:
    """A client that the operator imports inside a function is intercepted, too."""
    pytest.importorskip("pykube")
    program = """
from clusterproof.models.operators.transports.interception import intercepted
from clusterproof.models.operators.api_server import Response
with intercepted(lambda request: Response(200, '{"major": "7", "minor": "8"}')):
    import pykube
    print(*pykube.HTTPClient(pykube.KubeConfig.from_service_account()).version)
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False)

    assert done.stdout == "7 8\n", done.stderr


@pytest.fixture
def port():
    """Return a port of this test on which nothing may arrive."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield server.getsockname()[1]
        server.setblocking(False)
        with pytest.raises(BlockingIOError):
            server.accept()


def connect(port: int) -> None:
    """Open a socket by its address."""
    with socket.socket() as client:
        client.connect(("127.0.0.1", port))


@pytest.mark.parametrize(
    ("attempt", "said"),
    [
        (connect, "connects to 127.0.0.1:"),
        (lambda _port: socket.socket(9999), "opens a socket of the family 9999"),
        (lambda port: socket.create_connection(("127.0.0.1", port)), "connects to 127.0.0.1; only HTTP"),
        (lambda port: urllib.request.urlopen(f"http://127.0.0.1:{port}/a"), r"sends GET http://127.0.0.1:\d+/a; desc"),
    ],
)
def test_other_connections_are_refused(attempt: Callable[[int], object], said: str, port: int) -> None:
    """A connection to anything else is an error, even if the operator catches every exception."""
    with pytest.raises(NetworkError, match=said), intercepted(Model()), suppress(BaseException):
        attempt(port)


def test_other_hosts_go_to_outside(port: int) -> None:
    """A request to another host arrives with its whole URL, and its status code becomes the library's error."""
    seen, url = [], f"http://127.0.0.1:{port}/buckets"

    def outside(request: Request) -> Response:
        seen.append(request)
        return Response(404, "{}")

    with intercepted(Model(), outside), pytest.raises(urllib.error.HTTPError, match="404") as caught:
        urllib.request.urlopen(f"{url}?a=1", b"text")
    caught.value.close()

    assert [(each.method, each.path, each.query, each.body) for each in seen] == [("POST", url, (("a", "1"),), "text")]


def test_sockets_work_afterwards() -> None:
    """Outside the block, the patched functions behave as usual."""
    with intercepted(Model()):
        pass
    with socket.create_server(("127.0.0.1", 0)) as server:
        connect(server.getsockname()[1])
        accepted, address = server.accept()
        accepted.close()

    assert address[0] == "127.0.0.1"
