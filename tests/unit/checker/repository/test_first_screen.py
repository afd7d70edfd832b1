"""The first screen says nothing false about a repository."""

import pytest
from unit.checker.repository.repositories import custom, workload, write

pytestmark = pytest.mark.slow


def test_only_sources_with_workloads_are_named(drill):
    """No workload was read from a folder that has only a Namespace."""
    namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: a}}"
    write({"a/a.yaml": namespace, "k8s/web.yaml": workload("web"), "clusterproof.yaml": "sources: [a/, k8s/]"})

    assert drill().said.startswith("Read 1 workload from k8s ")


def test_an_installation_of_istio_counts_as_skipped(drill):
    """It makes the pods of the gateways, unlike the other kinds of Istio."""
    write({"web.yaml": workload("web"), "mesh.yaml": custom("install.istio.io/v1alpha1", "IstioOperator", "mesh")})

    assert "skipped 1 IstioOperator" in drill("-f", ".").said


def test_an_outage_that_needs_several_rollouts_says_so(drill):
    """The Service would survive the rollout of either workload alone."""
    web = workload("web").replace("replicas: 1", "strategy: {type: Recreate}")
    write({"web.yaml": web, "other.yaml": web.partition("---")[0].replace("name: web", "name: other")})

    assert "all 2 workloads behind Service/web roll out at once" in drill("-f", ".").said


def test_a_data_store_is_called_a_guess(drill):
    """An application may only share a word of its name with one."""
    write({"web.yaml": workload("web").replace("main:1", "dragonfly-api:1")})

    assert "a guess, because its image dragonfly-api is named like" in drill("-f", ".", event="worker-lost").said
