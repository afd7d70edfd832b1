"""Replaces the loading of credentials in the clients of Kubernetes, so that no real kubeconfig is read."""

import asyncio
import os
from collections.abc import Callable, Coroutine
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from clusterproof.models.operators.outer_loop import outer_loop_aside
from clusterproof.models.operators.transports.connection import SERVER, replace
from clusterproof.models.operators.transports.http_libraries import without_certificates

KUBECONFIG = str(Path(__file__).with_name("kubeconfig.yaml"))


def patch_official_configuration(module: Any) -> None:
    """Patch `client.configuration` of the official client. Operators on kopf load none, because kopf does that."""

    def configure(original: Any, configuration: Any, *arguments: Any, **options: Any) -> None:
        original(configuration, *arguments, **options)
        if configuration.host in ("", "http://localhost"):
            configuration.host = SERVER

    replace(module.Configuration, "__init__", configure)


def patch_official_kubeconfig(module: Any) -> None:
    """Patch `config.kube_config` of the official client. A configuration that is no file stays as it is."""

    def merge(original: Any, merger: Any, paths: Any) -> None:
        original(merger, paths if hasattr(paths, "read") else KUBECONFIG)

    replace(module.KubeConfigMerger, "__init__", merge)


def patch_official_service_account(module: Any) -> None:
    """Patch `config.incluster_config` of the official client."""

    def load(_: Any, __: Any, client_configuration: Any = None) -> None:
        configuration = client_configuration or module.Configuration()
        configuration.host = SERVER
        if client_configuration is None:
            module.Configuration.set_default(configuration)

    replace(module.InClusterConfigLoader, "load_and_set", load)


def patch_official_discovery(module: Any) -> None:
    """Patch `dynamic.discovery` of the official client, whose cache on disk would mix the kinds of several checks."""

    def discover(original: Any, discoverer: Any, client: Any, *_: Any, **__: Any) -> None:
        original(discoverer, client, f"{os.devnull}/cannot-exist")

    replace(module.Discoverer, "__init__", discover)


def patch_kubeconfig_class(module: Any) -> None:
    """Patch the class KubeConfig of pykube or lightkube."""
    from_file = module.KubeConfig.from_file.__func__

    def load(_: Any, cls: Any, *__: Any, **___: Any) -> Any:
        return from_file(cls, KUBECONFIG)

    replace(module.KubeConfig, "from_file", load)
    replace(module.KubeConfig, "from_service_account", load)


def patch_easykube_configuration(module: Any) -> None:
    """Patch `easykube.kubernetes.config`, which accepts only kubeconfigs with a client certificate."""

    def load(_: Any, cls: Any, *__: Any, **options: Any) -> Any:
        return cls(**{"base_url": SERVER, "default_namespace": "default", "verify": False, **options})

    for name in ("from_environment", "from_kubeconfig", "from_serviceaccount"):
        replace(module.Configuration, name, load)


def patch_lightkube_certificates(module: Any) -> None:
    """Patch `lightkube.config.client_adapter`."""
    replace(module, "verify_cluster", without_certificates)


def patch_kr8s_credentials(module: Any) -> None:
    """Patch `kr8s._auth`."""

    async def authenticate(_: Any, auth: Any) -> None:
        auth.server, auth.active_context = auth._url or SERVER, "model"  # noqa: SLF001

    async def ssl_context(*_: Any) -> bool:
        return True

    replace(module.KubeAuth, "reauthenticate", authenticate)
    replace(module.KubeAuth, "ssl_context", ssl_context)


def patch_kr8s_thread(module: Any) -> None:
    """Patch `kr8s._async_utils`, which runs the synchronous API in a second thread."""

    def portal(_: Any) -> SimpleNamespace:
        return SimpleNamespace(call=_finish)

    replace(module, "Portal", portal)


def _finish(function: Callable[..., Coroutine[Any, Any, Any]], *arguments: Any) -> Any:
    """The result of a coroutine, on a loop of its own in this thread."""
    loop = asyncio.new_event_loop()
    try:
        with outer_loop_aside():
            return loop.run_until_complete(function(*arguments))
    finally:
        if not asyncio.all_tasks(loop):
            loop.close()
