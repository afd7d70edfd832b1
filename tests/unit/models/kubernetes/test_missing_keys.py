"""A container whose ConfigMap or Secret lacks a key waits with CreateContainerConfigError."""

import pytest
from support.kubernetes.clusters import config_map, deployment, small_system

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

pytestmark = pytest.mark.slow

SECRET = "{apiVersion: v1, kind: Secret, metadata: {name: settings}, stringData: {PORT: '80'}}"


def env(source: str, key: str, further: str = "") -> str:
    """Return the env of a container that reads one key."""
    return f"env: [{{name: LISTEN, valueFrom: {{{source}: {{name: settings, key: {key}{further}}}}}}}]"


@pytest.mark.parametrize(
    ("given", "container", "verdict"),
    [
        (config_map(PORT="80"), env("configMapKeyRef", "PORT"), Verdict.PROVED),
        (config_map(PORT="80"), env("configMapKeyRef", "PROT"), Verdict.REFUTED),
        (config_map(PORT="80"), env("configMapKeyRef", "PROT", ", optional: true"), Verdict.PROVED),
        (SECRET, env("secretKeyRef", "PORT"), Verdict.PROVED),
        (SECRET, env("secretKeyRef", "PROT"), Verdict.REFUTED),
        ("", env("configMapKeyRef", "PROT"), Verdict.PROVED),
        ("", env("secretKeyRef", "PROT"), Verdict.PROVED),
    ],
)
def test_a_pod_runs_when_its_keys_are_there(given: str, container: str, verdict: Verdict) -> None:
    """A ConfigMap or Secret that is missing in the manifests is assumed to have every key."""
    documents = [deployment(replicas=1, container=container), *([given] if given else [])]

    result = check_system(small_system(*documents, properties=["replicas-converge"]))

    (converges,) = [one for one in result.properties if one.verdict is not None]
    assert converges.verdict is verdict
    if verdict is Verdict.REFUTED:
        kind = "Secret" if given == SECRET else "ConfigMap"
        assert f"Pod web-a cannot start: {kind}/settings has no key PROT." in converges.traces[0].why.happened


def test_a_key_that_comes_later_lets_the_pod_start() -> None:
    """A container starts as soon as its ConfigMap gets the missing key."""
    container = env("configMapKeyRef", "PROT")
    later = small_system(
        deployment(replicas=1, container=container),
        config_map(PORT="80"),
        second=[config_map(PORT="80", PROT="80")],
        actions={"apply": 1},
        start="apply",
        properties=["replicas-converge"],
    )

    assert all(one.verdict is not None for one in check_system(later).properties)
