"""A guess keeps together what belongs together, and the screen says no more than the files show."""

from pathlib import Path

import pytest
import yaml
from unit.checker.repository.repositories import (
    URL,
    argo,
    chart,
    custom,
    deployed,
    flux,
    needs_helm,
    read,
    replicas,
    workload,
    write,
)

from clusterproof.checker.cli import main
from clusterproof.checker.request.omissions import unit_rows


def _in(namespace, text):
    return text.replace("\nmetadata:\n", f"\nmetadata:\n  namespace: {namespace}\n")


def _mostly_in(namespace):
    """Return the Deployment web without a namespace, and its Service and another workload with one."""
    deployment, service = workload("web").split("---")
    return f"{deployment}---{_in(namespace, service)}---\n{_in(namespace, workload('db'))}"


@pytest.mark.slow
def test_objects_without_a_namespace_stay_with_their_unit(drill):
    """The guess is named, and `init` writes it down for that unit alone."""
    files = {"k8s/shop/all.yaml": _mostly_in("shop"), "k8s/blog/all.yaml": workload("blog")}

    assert replicas(read(files)) == {"shop/web": 1, "shop/db": 1, "blog": 1}
    assert "In k8s/shop, objects without a namespace are assumed" in drill("-f", ".").said
    assert "read, assuming the namespace shop" in drill("-f", ".", "--list-units").said
    assert main(["init"]) == 0
    sources = yaml.safe_load(Path("clusterproof.yaml").read_text())["sources"]
    assert sources == [{"path": "k8s/blog/"}, {"path": "k8s/shop/all.yaml", "namespace": "shop"}]


@pytest.mark.slow
@needs_helm
def test_a_chart_gets_the_namespace_that_most_of_its_objects_name():
    """Its templates see that namespace instead of the made-up one."""
    more = {"a/templates/more.yaml": _in("store", workload("db") + "---\n" + workload("{{ .Release.Namespace }}"))}

    assert {*replicas(read(chart("a") | more | {"blog/all.yaml": workload("blog")}))} == {
        "store/shop-shop",
        "store/db",
        "store/store",
        "blog",
    }


@pytest.mark.parametrize(
    "files",
    [
        {"all.yaml": _mostly_in("shop")},
        {"a/web.yaml": workload("web"), "a/db.yaml": _in("shop", workload("db")), "b/all.yaml": workload("blog")},
        {"a/web.yaml": _mostly_in("shop"), "a/x.yaml": _in("logs", workload("x")), "b/all.yaml": workload("blog")},
    ],
)
def test_no_namespace_is_guessed_without_a_clear_sign(files):
    """A single unit, a tie and a unit with two namespaces are read as kubectl applies them."""
    assert "web" in replicas(read(files))


ORIGIN = {".git/config": f'[remote "origin"]\nurl = {URL}\n'}


def _statuses():
    return {row["name"]: row["status"] for row in unit_rows(deployed())}


@pytest.mark.slow
def test_a_lone_folder_does_not_name_the_environment(drill):
    """Without a choice, the name says nothing about the other units."""
    write({"apps/web.yaml": workload("web"), "clusters/edge/db.yaml": workload("db")})
    text = drill("-f", ".").said

    assert ("Read 2" in text, "Environment" in text) == (True, False)


def test_a_stray_application_is_not_read_where_others_are_listed():
    """One that deploys the kustomization beside it still is."""
    files = {"argo/kustomization.yaml": "resources: [web.yaml]", "argo/web.yaml": argo("web", "base/web")}
    for name, path in (("db", "base/db"), ("old", "base/gone")):
        files[f"base/{name}/kustomization.yaml"] = "resources: [all.yaml]"
        files |= {f"base/{name}/all.yaml": workload(name), f"base/{name}/application.yaml": argo(name, path)}
    found = read(ORIGIN | files | {"base/web/all.yaml": workload("web")})

    assert (replicas(found), [*found.omitted]) == ({"web/web": 1, "db/db": 1}, [])
    assert _statuses()["base/old/application.yaml"] == "not read: nothing that was read deploys it"


@pytest.mark.parametrize(("wanted", "used", "left"), [("", "prod", "dev"), ("dev", "dev", "prod")])
def test_folders_of_routes_for_two_stages_are_alternatives(wanted, used, left):
    """The workloads beside them belong to both."""
    routes = {f"k8s-{each}/in.yaml": custom("networking.k8s.io/v1", "Ingress", each) for each in ("dev", "prod")}
    write({"k8s/web.yaml": workload("web")} | routes)
    found = deployed(environment=wanted)

    assert {each.unit.name for each in found.units} == {"k8s", f"k8s-{used}"}
    assert {unit.name: why.name for unit, why in found.skipped.items()} == {f"k8s-{left}": "ENVIRONMENT"}


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(
    ("template", "reason"),
    [("{{ .Values.db.host }}", "values missing")]
    + [(each, "rendering failed") for each in ("{{ if }}", "a: b: c", "{{ (.Values.a) and (.Values.b) }}")],
)
def test_values_are_blamed_only_if_helm_names_them(template, reason):
    """A broken template is not mended by --values."""
    assert [each.reason.value for each in read(chart(".") | {"templates/x.yaml": template}).omitted] == [reason]


def test_an_unused_folder_of_the_only_cluster_is_no_other_environment():
    """Flux bootstraps a subfolder of the cluster, and the applications lie beside it."""
    top = "clusters/home"
    sync = flux("flux-system", f"./{top}/boot") + flux("web", f"./{top}/apps/web")
    write(
        {
            f"{top}/boot/flux-system/sync.yaml": sync,
            f"{top}/boot/flux-system/kustomization.yaml": "resources: [sync.yaml]",
        }
    )
    write({f"{top}/apps/{each}/all.yaml": workload(each) for each in ("web", "old")})

    assert _statuses()[f"{top}/apps/old"] == "not read: nothing that was read deploys it"


def test_routes_alone_do_not_outrank_a_stage_with_workloads():
    """Production would have nothing to drill."""
    route = custom("networking.k8s.io/v1", "Ingress", "web")

    assert replicas(read({"k8s/dev/web.yaml": workload("web"), "k8s/prod/in.yaml": route})) == {"web": 1}


def test_config_maps_do_not_move_a_workload_to_their_namespace():
    """Dashboards go to the namespace of the program that shows them."""
    maps = (f"---\n{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {n}, namespace: charts}}}}\n" for n in "abc")
    files = {"k8s/shop/all.yaml": workload("web") + "".join(maps), "k8s/blog/all.yaml": workload("blog")}

    assert replicas(read(files)) == {"web": 1, "blog": 1}
