"""Nothing that a repository deploys is passed over in silence, and nothing is counted twice."""

import os
from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    chart,
    needs_helm,
    needs_kustomize,
    omitted,
    read,
    replicas,
    workload,
    write,
)


def installed(folder, namespace, *names):
    """Return a file of workloads in a namespace."""
    texts = (workload(each).replace("\nmetadata:\n", f"\nmetadata:\n  namespace: {namespace}\n") for each in names)
    return {f"{folder}/all.yaml": "---\n".join(texts)}


@pytest.mark.parametrize(
    ("file", "text", "kind"),
    [
        ("helmfile.yaml", "releases:\n- {name: a, chart: b/c}\n", "helmfile project"),
        ("helmfile.d/10-apps.yaml.gotmpl", "releases:\n{{ range .Values.apps }}\n", "helmfile project"),
        ("main.tf", 'resource "helm_release" "a" {}\n', "Terraform module"),
        ("main.tf", 'resource "kubernetes_deployment_v1" "a" {}\n', "Terraform module"),
        ("fleet.yaml", "helm:\n  chart: a\n", "Fleet bundle"),
        ("index.ts", 'import * as k8s from "@pulumi/kubernetes";\n', "Pulumi program"),
        ("spec.json", '{"apiVersion": "tanka.dev/v1alpha1", "kind": "Environment"}', "Tanka environment"),
        ("web.yaml.j2", workload("{{ name }}"), "template folder"),
    ],
)
def test_other_tools_are_named(file, text, kind):
    """What a tool that is not run deploys is missing, with and without manifests beside it, but not in an example."""
    missing = [(kind, str(Path("infra", file).parent), "other tool")]

    assert omitted(read({f"infra/{file}": text, f"examples/{file}": text})) == missing
    found = read({"k8s/web.yaml": workload("web")})
    assert (replicas(found), omitted(found)) == ({"web": 1}, missing)


def test_a_tool_without_workloads_is_not_missing():
    """Terraform that only makes the cluster leaves the drill complete."""
    assert omitted(read({"main.tf": 'resource "aws_eks_cluster" "a" {}', "k8s/web.yaml": workload("web")})) == []


def test_a_generator_is_missing_only_without_output():
    """Jsonnet beside manifests has probably made them, so it only gets a warning."""
    assert omitted(read({"src/web.jsonnet": "{kind: 'Deployment'}"})) == [("Jsonnet program", "src", "other tool")]
    found = read({"manifests/web.yaml": workload("web")})
    assert omitted(found) == []
    assert any("src/web.jsonnet: generators are not run" in each for each in found.warnings)


def test_usual_hidden_folders_are_searched():
    """Manifests in .k8s are read, and those of other hidden folders are not."""
    assert replicas(read({".k8s/web.yaml": workload("web"), ".cache/old.yaml": workload("old")})) == {"web": 1}


@pytest.mark.parametrize("can_be_listed", [False, True])
def test_a_folder_without_permission_costs_only_itself(monkeypatch, can_be_listed):
    """A folder whose files cannot be reached is named, and the rest is read."""
    write({"data/db/a.yaml": "", "data/db/start.sh": "", "k8s/web.yaml": workload("web")})

    def guard(owner, name, is_denied):  # root may read anything, so chmod would not do
        original = getattr(owner, name)

        def guarded(path, *arguments, **options):
            if is_denied(Path(str(path))):
                raise PermissionError(13, "Permission denied")
            return original(path, *arguments, **options)

        monkeypatch.setattr(owner, name, guarded)

    guard(Path, "iterdir", lambda path: path.name == "db" and not can_be_listed)
    for name in ("stat", "lstat"):
        guard(os, name, lambda path: path.parent.name == "db")
    found = read({})

    assert replicas(found) == {"web": 1}
    assert "data/db: not searched" in found.warnings[0]


@pytest.mark.slow
@needs_helm
def test_a_chart_beside_its_manifests_is_a_variant():
    """The workloads count once, and the chart is the one that is read if the user asks for it or gives values."""
    write({**chart("charts/shop"), **installed("deploy", "live", "shop"), "../mine.yaml": "web: {replicas: 3}"})

    assert replicas(read({})) == {"live/shop": 1}
    assert replicas(read({}, environment="charts/shop"))["shop-shop"] == 1
    assert replicas(read({}, values=("../mine.yaml",)))["shop-shop"] == 3


@pytest.mark.slow
@needs_helm
def test_a_name_alone_makes_no_variant():
    """A chart whose workload has another image is another application."""
    files = {name: text.replace("main:1", "other:1") for name, text in installed("deploy", "live", "shop").items()}

    assert sorted(replicas(read({**chart("charts/shop"), **files}))) == ["live/shop", "shop-shop"]


@pytest.mark.parametrize(
    ("names", "is_kustomized", "expected"), [(["web", "db"], True, 2), (["web", "db"], False, 4), (["db"], True, 2)]
)
def test_the_same_workloads_in_two_namespaces(names, is_kustomized, expected):
    """Manifests that repeat a kustomization are its variant; the copies of two teams and one common name are not."""
    files = {**installed("a", "a", *names), **installed("b", "b", *names)}
    files |= {"a/kustomization.yaml": "resources: [all.yaml]"} if is_kustomized else {}

    assert len(read(files).deployments) == expected


@pytest.mark.parametrize("kustomization", ["resources: [../../outside.yaml]", "Resources: [../../outside.yaml]"])
def test_no_file_outside_the_repository_is_included(kustomization):
    """A file above the repository is refused, also where no program is needed and however the key is spelt."""
    found = read({"../outside.yaml": workload("outside"), "web/kustomization.yaml": kustomization})

    assert replicas(found) == {}
    assert "is outside of" in found.omitted[0].detail


def test_no_path_climbs_out_of_the_copy():
    """A path with more `..` than there are folders is refused before kustomize runs."""
    found = read({"web/kustomization.yaml": f"configMapGenerator: [{{name: a, files: ['{'../' * 60}a.txt']}}]"})

    assert "is outside of the repository" in found.omitted[0].detail


@pytest.mark.slow
@needs_helm
def test_links_that_loop_are_not_copied():
    """A chart with links to itself and to the folder above it is rendered."""
    write(chart("charts/shop"))
    for name, target in (("self", "."), ("up", ".."), ("loop", "loop")):
        Path("charts/shop", name).symlink_to(target)

    assert replicas(read({})) == {"shop-shop": 1}


@needs_kustomize
def test_a_missing_file_of_passwords_costs_no_workload():
    """A Secret from a file that is not in git is assumed, and a warning says so."""
    written = "resources: [a.yaml]\nnamespace: shop\nsecretGenerator: [{name: passwords, envs: [.env]}]"
    found = read({"web/kustomization.yaml": written, "web/a.yaml": workload("web")})

    assert (replicas(found), omitted(found)) == ({"shop/web": 1}, [])
    assert "passwords is assumed to exist, although .env does not" in found.warnings[0]


@pytest.mark.parametrize(("folder", "file"), [(".", "templates/a.yaml.tpl"), ("charts/shop", "tools/a.yaml.j2")])
def test_the_files_of_a_chart_need_no_other_tool(folder, file):
    """Templates in the folders of a chart belong to it."""
    found = read({**chart(folder), f"{folder}/{file}": workload("a")}, programs=False)

    assert [kind for kind, _, _ in omitted(found)] == ["chart"]


@pytest.mark.slow
@needs_helm
def test_a_loose_service_yields_to_a_chart():
    """Another form of one of its Services does not cost a chart all its workloads."""
    service = workload("shop-shop").partition("---\n")[2].replace("metadata:", "metadata:\n  namespace: shop")
    found = read({**chart("charts/shop"), "cloud/lb.yaml": service.replace("8080", "80")})

    assert (replicas(found), len(found.services)) == ({"shop-shop": 1}, 1)
