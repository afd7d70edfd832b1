"""The same operator on each client library is proved, and refuted if it takes one object for two."""

import textwrap

import pytest
from support.operators.checking import answers, happened, new, system_of

pytestmark = pytest.mark.slow

SOURCES = {
    "lightkube": """
        from lightkube import Client
        from lightkube.models.meta_v1 import ObjectMeta
        from lightkube.resources.core_v1 import ConfigMap

        client = Client()

        def reconcile(name, namespace):
            present = [each.metadata.name for each in client.list(ConfigMap, namespace=namespace)]
            for each in missing(present):
                client.create(ConfigMap(metadata=ObjectMeta(name=each, namespace=namespace)))
    """,
    "kr8s": """
        import kr8s
        from kr8s.objects import ConfigMap

        def reconcile(name, namespace):
            for each in missing([each.name for each in kr8s.get("configmaps", namespace=namespace)]):
                ConfigMap({"metadata": {"name": each, "namespace": namespace}}).create()
    """,
    "kr8s with kopf and asyncio": """
        import asyncio
        import kopf
        import kr8s.asyncio
        from kr8s.asyncio.objects import ConfigMap

        async def create(name, namespace):
            child = await ConfigMap({"metadata": {"name": name, "namespace": namespace}})
            await child.create()
            await child.refresh()

        @kopf.on.create("things")
        async def created(namespace, **_):
            present = [each.name async for each in kr8s.asyncio.get("configmaps", namespace=namespace)]
            await asyncio.gather(*(create(each, namespace) for each in missing(present)))
    """,
    "the asynchronous official client": """
        from kubernetes.aio import client, config

        async def reconcile(name, namespace):
            await config.load_kube_config()
            async with client.ApiClient() as connection:
                core = client.CoreV1Api(connection)
                present = [each.metadata.name for each in (await core.list_namespaced_config_map(namespace)).items]
                for each in missing(present):
                    await core.create_namespaced_config_map(namespace, {"metadata": {"name": each}})
    """,
}
MISSING = {
    "right": "def missing(present):\n    return [each for each in 'ab' if each not in present]\n",
    "wrong": "def missing(present):\n    return [] if present else 'ab'\n",
}


@pytest.mark.parametrize("library", SOURCES)
def test_operator_on_a_library(tmp_path, library):
    """The library's requests reach the model, and it adds nothing that the model cannot follow."""
    for name, missing in MISSING.items():
        (tmp_path / f"{name}.py").write_text(missing + textwrap.dedent(SOURCES[library]))

    assert answers(system_of(tmp_path / "right.py", [new()])) == {}
    assert "ConfigMap/b is missing" in happened(system_of(tmp_path / "wrong.py", [new()]), "same-end")
