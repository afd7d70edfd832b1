"""Values that are no mapping are refused with their place, however they reach Helm."""

import pytest
from support.harness.commands import run_command
from unit.checker.repository.repositories import (
    HELM,
    OWN,
    argo,
    chart,
    config_map,
    custom,
    needs_helm,
    needs_kustomize,
    read,
    replicas,
    write,
)

pytestmark = [needs_helm, pytest.mark.slow]

PROVE = ["prove", "--event=rollout", "--cores=1", "--try-fixes=off"]
REFUSED = "values: must be a mapping"
TWO = "web: {replicas: 2}"


@pytest.mark.parametrize(
    "text",
    ["replicas:2", "replicas=2\nimage=web", "- replicas: 2", "replicas:\u00a02", "../common/values.yaml"],
    ids=["no space", "assignments", "a list", "a no-break space", "a link as text"],
)
def test_a_values_file_must_be_a_mapping(text):
    """The option and the check file both fail, and name the file."""
    write(chart("shop") | {"own.yaml": text})
    typed = run_command(*PROVE, "shop", "--values=own.yaml")
    write({"clusterproof.yaml": "sources: [{chart: shop, values: own.yaml}]"})

    for ran in (typed, run_command(*PROVE)):
        assert (ran.code, f"own.yaml:1: {REFUSED}" in ran.said) == (2, True)


@pytest.mark.parametrize("text", ["", "# Nothing differs here.", "{}", "null", TWO])
def test_a_values_file_may_be_empty(text):
    """Helm accepts each of these."""
    write(chart("shop") | {"own.yaml": text})

    assert run_command(*PROVE, "shop", "--values=own.yaml").code == 0


def release(files=(), **spec):
    """Return a HelmRelease of the chart in the folder `shop`."""
    source = {"chart": "shop", "sourceRef": OWN, "valuesFiles": [*files]}
    return custom(HELM, "HelmRelease", "a", chart={"spec": source}, **spec)


FROM_CONFIG_MAP = release(valuesFrom=[{"kind": "ConfigMap", "name": "own", "valuesKey": "text"}])
INFLATED = "helmGlobals: {chartHome: ..}\nhelmCharts: [{name: shop, valuesFile: ../shop/own.yaml}]"


@pytest.mark.parametrize(
    "deployer",
    [
        pytest.param(lambda _: {"a.yaml": release(["shop/own.yaml"])}, id="valuesFiles of Flux"),
        pytest.param(lambda text: {"a.yaml": FROM_CONFIG_MAP + config_map("own", text=text)}, id="valuesFrom of Flux"),
        pytest.param(lambda _: {"a.yaml": argo("a", "shop", helm={"valueFiles": ["own.yaml"]})}, id="Argo CD's files"),
        pytest.param(lambda text: {"a.yaml": argo("a", "shop", helm={"values": text})}, id="Argo CD's text"),
        pytest.param(lambda _: {"app/kustomization.yaml": INFLATED}, id="kustomize", marks=needs_kustomize),
    ],
)
def test_the_values_of_other_tools_must_be_a_mapping(deployer):
    """The release fails to render, as it does for its tool."""
    flawed, mended = (read(chart("shop") | {"shop/own.yaml": text} | deployer(text)) for text in ("web:2", TWO))

    assert [each.fails_to_render and REFUSED in each.detail for each in flawed.omitted] == [True]
    assert ([*replicas(mended).values()], mended.omitted) == ([2], ())
