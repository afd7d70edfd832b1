"""What Flux or Argo CD deploy to another cluster is neither read nor called undeployed."""

from pathlib import Path

import pytest
from support.harness.commands import run_command
from unit.checker.repository.repositories import (
    HELM,
    OWN,
    SOURCE,
    argo,
    chart,
    custom,
    deployed,
    flux,
    workload,
    write,
)

from clusterproof.checker.repository.units import Skipped

BUILD = {"clusters/build/a.yaml": flux("runner", "./deploy/runner"), "deploy/runner/a.yaml": workload("runner")}
BUILD |= {"deploy/leftover/a.yaml": workload("leftover")}
OTHER, PORTAL = "clusters/trusted/a.yaml", {"deploy/portal/a.yaml": workload("portal")}
KUSTOMIZED = PORTAL | {"deploy/portal/kustomization.yaml": "resources: [a.yaml]"}
RELEASE = custom(HELM, "HelmRelease", "portal", chart={"spec": {"chart": "./deploy/portal", "sourceRef": OWN}})


def unused(files):
    """Return the units that nothing seems to deploy, after making sure that only the chosen cluster is read."""
    write(BUILD | files)
    found = deployed(environment="build", programs=False)
    assert [each.name for each in found.resources if each.kind == "Deployment"] == ["runner"]
    return sorted(unit.name for unit, why in found.skipped.items() if why is Skipped.UNUSED)


@pytest.mark.parametrize(
    "files",
    [
        pytest.param(PORTAL | {OTHER: flux("a", "./deploy/portal")}, id="files"),
        pytest.param(KUSTOMIZED | {OTHER: flux("a", "./deploy/portal")}, id="kustomization"),
        pytest.param(PORTAL | {OTHER: argo("a", "deploy/portal")}, id="Application"),
        pytest.param(chart("deploy/portal") | {OTHER: RELEASE}, id="chart"),
        pytest.param({"more/portal/a.yaml": workload("portal"), OTHER: flux("a", "./more")}, id="another top folder"),
        pytest.param(
            PORTAL | {OTHER: flux("a", "./more"), "more/a.yaml": flux("b", "./deploy/portal") + flux("c", "./more")},
            id="two steps and a loop",
        ),
        pytest.param({OTHER: flux("a", "./deploy/runner") + flux("b", "./gone") + flux("c", "../..")}, id="shared"),
    ],
)
def test_only_the_leftover_is_undeployed(files):
    """The source of the other cluster is left to that environment."""
    assert unused(files) == ["deploy/leftover"]


def test_a_path_in_another_repository_is_not_this_one():
    """The folder of the same name is still one that nothing deploys."""
    source = custom(SOURCE, "GitRepository", "far", url="https://git.invalid/team/far.git")
    far = flux("a", "./portal", sourceRef={"kind": "GitRepository", "name": "far"})
    files = {".git/config": "url = https://git.invalid/team/shop.git", "portal/a.yaml": workload("portal")}
    write(BUILD | files | {OTHER: source + far})

    assert [each.unit.name for each in deployed(environment="build").units if each.is_unreached] == ["portal"]


def test_init_does_not_offer_the_source_of_another_cluster():
    """Only the leftover is commented out."""
    write(BUILD | KUSTOMIZED | {OTHER: flux("a", "./deploy/portal")})

    assert "1 source that might not be deployed" in run_command("init").out
    assert "deploy/portal" not in Path("clusterproof.yaml").read_text()
