"""Bases, trials, folders of Flux and copies in Argo CD neither add to what is deployed, nor hide it."""

from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    argo,
    chart,
    config_map,
    deployed,
    flux,
    needs_helm,
    omitted,
    read,
    replicas,
    workload,
    write,
)

from clusterproof.checker.repository.units import Skipped
from clusterproof.checker.request.omissions import choices

PARTS = ("api", "db", "web")
BASE = {"base/kustomization.yaml": "resources: [api, db, web]"}
BASE |= {f"base/{name}/kustomization.yaml": "resources: [app.yaml]" for name in PARTS}
BASE |= {f"base/{name}/app.yaml": workload(name) for name in PARTS}
PROD = "overlays/prod/kustomization.yaml"
MOST_PARTS = "resources: [../../base/api, ../../base/web]"


@pytest.mark.parametrize(
    "overlay",
    [
        pytest.param({PROD: MOST_PARTS}, id="directly"),
        pytest.param(
            {PROD: "resources: [api, web]"}
            | {f"overlays/prod/{e}/kustomization.yaml": f"resources: [../../../base/{e}]" for e in ("api", "web")},
            id="through an overlay for each part",
        ),
    ],
)
def test_an_overlay_of_most_parts_replaces_its_base(overlay):
    """The part that the overlay leaves out is not read, and the base is named as skipped."""
    assert replicas(read(BASE | overlay)) == {"api": 1, "web": 1}
    assert {unit.name: why for unit, why in deployed().skipped.items()} == {"base": Skipped.UNUSED}


@pytest.mark.parametrize(
    "files",
    [
        pytest.param({PROD: "resources: [../../base/api]"}, id="few parts"),
        pytest.param({"examples/small/kustomization.yaml": MOST_PARTS}, id="an example"),
        pytest.param({"overlays/preview/kustomization.yaml": MOST_PARTS}, id="a preview"),
        pytest.param(
            {"base/kustomization.yaml": "resources: [api, db/app.yaml, web/app.yaml]"}
            | {PROD: "resources: [../../base/api]"},
            id="its only folder, but none of its files",
        ),
    ],
)
def test_another_kustomization_leaves_the_base_a_candidate(files):
    """A base is not ruled out unless an overlay has most of what it lists."""
    write(BASE | files)

    assert Skipped.UNUSED not in [why for unit, why in deployed().skipped.items() if unit.name == "base"]


def test_a_base_is_read_if_the_user_asks_for_it():
    """--environment takes its path, as for any other source."""
    assert replicas(read(BASE | {PROD: MOST_PARTS}, environment="base")).keys() == {*PARTS}


INSTALL = "helm upgrade --install shop charts/shop --set web.replicas=3"
TEMPLATE = "helm template charts/shop"
RECIPES = {
    "the template of a README": ("README.md.gotmpl", INSTALL, False),
    "a script with .md in its name": ("deploy.md.sh", INSTALL, True),
    "a script in hack": ("hack/up.sh", INSTALL, False),
    "a script in hack that names production": ("hack/up.sh", f"{INSTALL} -n production", True),
    "a script in hack in the folder of production": ("hack/prod/up.sh", INSTALL, True),
    "a kind cluster": ("up.sh", f"kind create cluster\n{INSTALL}", False),
    "a kind cluster beside production": ("up.sh", f"kind create cluster\n{INSTALL} -n production", True),
    "a comment about minikube": ("up.sh", f"# for a trial, run minikube start\n{INSTALL}", True),
    "a pipe to kubectl": ("up.sh", f"{TEMPLATE} | kubectl apply -f -", False),
    "a pipe to a variable": ("Makefile", f"up:\n\t{TEMPLATE} | $(KUBECTL) -n $(NS) apply -f -", False),
    "a pipe with values": ("up.sh", f"{TEMPLATE} -f $VALUES | kubectl apply -f -", True),
    "other programs": ("up.sh", "rm -f a; kubectl delete -f b && helm install shop charts/shop", False),
    "values after kubectl": ("up.sh", "kubectl apply -f a && helm install shop charts/shop -f $VALUES", True),
    "kubectl in an argument": ("up.sh", "helm install $(true; kubectl get x) charts/shop -f $VALUES", True),
    "Helm in an argument": ("up.sh", f"kubectl apply -f <({TEMPLATE} -f $VALUES)", True),
}


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize("name", RECIPES)
def test_only_a_deployment_with_values_rules_out_the_defaults(name):
    """Documentation, trials and the -f of other programs give a chart no values."""
    file, text, gives_values = RECIPES[name]

    found = read(chart("charts/shop") | {file: text})

    assert omitted(found) == ([("chart", "charts/shop", "values missing")] if gives_values else [])
    assert replicas(found) == ({} if gives_values else {"shop-shop": 1})


def cluster(name):
    """Return a cluster in which Flux starts beside the applications, one of which deploys a further one."""
    top = f"clusters/{name}"
    return {
        f"{top}/bootstrap/flux-system/kustomization.yaml": "resources: [sync.yaml]",
        f"{top}/bootstrap/flux-system/sync.yaml": flux("flux-system", f"./{top}/bootstrap"),
        f"{top}/bootstrap/web.yaml": flux("web", f"./{top}/apps/web"),
        f"{top}/apps/web/app.yaml": workload(f"{name}-web") + flux("mail", f"./{top}/apps/mail"),
        f"{top}/apps/mail/app.yaml": workload(f"{name}-mail"),
    }


@pytest.mark.parametrize(("others", "wanted", "chosen"), [((), "", "eu"), (("us",), "", "eu"), (("us",), "us", "us")])
def test_the_folder_in_which_flux_starts_belongs_to_its_cluster(others, wanted, chosen):
    """All that Flux deploys from there is read, and nothing of another cluster."""
    files = {name: text for each in ("eu", *others) for name, text in cluster(each).items()}

    assert replicas(read(files, environment=wanted)).keys() == {f"{chosen}-web", f"{chosen}-mail"}


INSTALLER = {"apps/web.yaml": argo("web", "web"), "web/1-installer.yaml": workload("web") + config_map("a", b="old")}


def test_argo_cd_uses_the_last_copy():
    """Each object that a later file changes has a warning with both places."""
    found = read(INSTALLER | {"web/2-own.yaml": workload("web", 3) + config_map("a", b="new")})

    assert not found.errors
    assert (replicas(found), [dict(each.data) for each in found.config_maps]) == ({"web/web": 3}, [{"b": "new"}])
    assert len(found.warnings) == 2  # the copies of the Service are equal
    assert all(each.startswith("web/2-own.yaml:") and "web/1-installer.yaml:" in each for each in found.warnings)


@pytest.mark.parametrize(
    "files",
    [
        pytest.param({"a.yaml": config_map("a", b="old"), "b.yaml": config_map("a", b="new")}, id="plain files"),
        pytest.param(
            INSTALLER | {"apps/own.yaml": argo("own", "own"), "own/a.yaml": config_map("a", b="new")},
            id="two Applications",
        ),
    ],
)
def test_other_copies_stay_errors(files):
    """Nothing says which of them is applied last."""
    assert [(each.kind, each.name) for each in read(files).errors] == [("ConfigMap", "a")]


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(
    ("files", "guessed"),
    [
        pytest.param(chart("."), [], id="one chart"),
        pytest.param(chart(".") | {"examples/a.yaml": workload("a")}, [], id="with an example"),
        pytest.param(chart(".") | {"values-prod.yaml": "web: {replicas: 2}"}, [("values-prod.yaml",)], id="values"),
        pytest.param(chart("charts/shop"), [("charts/shop",)], id="a chart that was found"),
    ],
)
def test_a_folder_that_is_a_chart_is_no_guess(files, guessed):
    """The first screen calls only that a guess which the user has not named."""
    write(files)
    shown = [each.short for each in choices(deployed()) if each.short]

    assert [each.names for each in shown if "a guess" in each.words] == guessed


def test_dhall_is_noticed():
    """Alone, it is a part that was not read, and beside manifests, which may be its output, it is a warning."""
    program = {"deploy/web.dhall": "let k8s = ./k8s.dhall in k8s.Deployment::{ metadata = meta }"}

    assert omitted(read(program)) == [("Dhall program", "deploy", "other tool")]
    assert "deploy/web.dhall" in read({"k8s/web.yaml": workload("web")}).warnings[0]
    Path("deploy/web.dhall").write_text("{ port = 80 }")
    assert not read({}).warnings
