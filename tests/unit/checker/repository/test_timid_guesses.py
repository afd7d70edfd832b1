"""Without a check file, a guess is called a guess, and side files neither fail the run nor become its answer."""

import pytest
from unit.checker.repository.repositories import (
    ARGO,
    HELM,
    SOURCE,
    URL,
    argo,
    chart,
    custom,
    deployed,
    flux,
    needs_helm,
    needs_kustomize,
    omitted,
    read,
    replicas,
    workload,
    write,
)

from clusterproof.notices import Notice

HELMFILE = "releases:\n- name: a\n  chart: ./charts/shop\n  values: [settings/a.yaml]\n"


@pytest.mark.slow
def test_a_mistake_in_a_side_file(drill):
    """It is named, and fails the run only in a subfolder that the user has named."""
    write({"k8s/app/web.yaml": workload("web", 2), "k8s/old/bad.yaml": workload("bad", -1), ".git/config": ""})
    ran = drill("-f", ".")

    assert (ran.code, "k8s/old/bad.yaml:6: spec.replicas" in ran.said, "that you deploy are a guess" in ran.said) == (
        0,
        True,
        True,
    )
    assert drill("-f", "k8s").code == 3


@needs_helm
@pytest.mark.parametrize(
    ("files", "is_drilled"),
    [
        ({"helmfile.yaml": HELMFILE}, False),
        ({"infra/a.tf": 'resource "helm_release" "a" {\n  chart = "${path.module}/../charts/shop"\n  set {\n'}, False),
        ({".github/workflows/cd.yaml": "- run: |\n    helm upgrade a \\\n      charts/shop -f $ENV.yaml"}, False),
        ({"Makefile": "up:\n\thelm upgrade a $(ROOT)/charts/shop --set web.replicas=3"}, False),
        ({"config/prod.yaml": "web: {replicas: 3}"}, False),
        ({"clusters/eu/shop.values.yaml": "web: {replicas: 3}"}, False),
        ({"deploy.sh": "helm upgrade a charts/shop --set image.tag=$TAG"}, True),
        ({"deploy.sh": "helm upgrade shop other/shop -f a.yaml"}, True),
        ({"README.md": "helm install a charts/shop -f mine.yaml"}, True),
        ({".github/workflows/e2e.yaml": "- run: helm install a charts/shop -f ci.yaml"}, True),
        ({"config/prod.yaml": "database: {pool: 3}"}, True),
    ],
)
def test_defaults_are_drilled_only_if_nothing_supplies_values(files, is_drilled):
    """A script, a tool or a values file outside the chart is named instead."""
    found = read({**chart("charts/shop"), **files})

    assert bool(replicas(found)) is is_drilled
    assert is_drilled or any(next(iter(files)) in each.detail for each in found.omitted if each.kind == "chart")


@pytest.mark.slow
@needs_helm
def test_values_add_to_those_of_the_environment():
    """With --environment, --values comes on top of the chart's file for production."""
    files = {**chart("shop"), "shop/values-prod.yaml": "web: {replicas: 3}", "../image.yaml": "image: a"}

    assert replicas(read(files, environment="prod", values=("../image.yaml",))) == {"shop-shop": 3}


@pytest.mark.slow
def test_the_main_part_is_missing(drill, monkeypatch):
    """That comes first, and an outage of the rest is no answer."""
    write({**chart("shop"), "tools/debug.yaml": workload("debug")})
    monkeypatch.setenv("PATH", "")
    ran = drill("-f", ".", event="container-crash")

    assert ran.code == 3
    assert "[not-read]: What seems to be the main part of this folder could not be read: shop/Chart.yaml:1" in ran.said
    write({"k8s/web.yaml": workload("web")})
    assert drill("-f", ".", event="container-crash").code == 1


def test_a_refusal_lists_the_units_and_the_next_command(drill):
    """A form that is no valid manifest does not hide the reason."""
    write({"forms/new.yaml": "{apiVersion: v1, kind: Service, metadata: {name: }}", "clusters/eu.yaml": HELMFILE})
    ran = drill("-f", ".")

    assert (ran.code, "clusters/eu.yaml:1: helmfile project clusters: needs helmfile" in ran.said) == (2, True)
    assert "Found: files forms: read helmfile project clusters: not read" in ran.said
    assert ran.said.endswith("Next: `clusterproof init` writes a file in which you say what is deployed.")


def test_a_manifest_with_the_suffix_of_a_template():
    """It is named, because something else renders it."""
    assert omitted(read({"k8s/production.tmpl": workload("web")})) == [("template folder", "k8s", "other tool")]


@pytest.mark.slow
@needs_kustomize
def test_overlays_that_make_other_kinds_of_one_workload(drill):
    """They are alternatives, although no object of one has the kind and name of an object of the other."""
    patch = "- {op: replace, path: /kind, value: DaemonSet}\n- {op: remove, path: /spec/replicas}"
    write({"base/kustomization.yaml": "resources: [web.yaml]", "base/web.yaml": workload("web")})
    for name, patches in (("daemons", "{target: {kind: Deployment}, path: patch.yaml}"), ("plain", "")):
        write({f"{name}/kustomization.yaml": f"resources: [../base]\npatches: [{patches}]"})
    write({"daemons/patch.yaml": patch})
    text = drill("-f", ".").said

    assert "Read 1 workload" in text
    assert "Not read, as they seem to be alternatives: plain (--environment PATH)." in text


def test_files_that_each_have_the_whole_application():
    """One is read with the files beside it, and a single workload that is given twice skips no file."""
    files = {f"k8s/{name}.yaml": f"{workload('web', n)}---\n{workload('db')}" for n, name in enumerate("ab", 2)}
    files |= {"k8s/c.yaml": workload("cache"), "k8s/d.yaml": workload("cache", 4)}

    assert replicas(read(files)) == {"web": 2, "db": 1, "cache": 4}
    assert [each.name for each in deployed().skipped] == ["k8s/b.yaml"]
    assert replicas(read({}, environment="k8s/b.yaml")) == {"web": 3, "db": 1, "cache": 4}


@pytest.mark.slow
@needs_helm
def test_a_chart_beside_manifests_with_the_name_of_its_release():
    """The name of the release does not hide that both have the same workload."""
    assert replicas(read({**chart("chart"), "k8s/web.yaml": workload("shop-shop", 2)})) == {"shop-shop": 2}


@pytest.mark.parametrize("is_bootstrapped", [True, False])
def test_clusters_are_not_mixed(is_bootstrapped):
    """The folders of another cluster are not read, nor loose ones if Flux has bootstrapped several clusters."""
    files = {"loose/c.yaml": workload("loose")}
    for name, folder in (("east", "data"), ("west", "apps")):
        files[f"clusters/{name}/apps.yaml"] = flux(folder, f"./{folder}/{name}")
        files[f"{folder}/{name}/a.yaml"] = workload(name)
        if is_bootstrapped:
            files[f"clusters/{name}/flux-system/kustomization.yaml"] = "resources: [sync.yaml]"
            files[f"clusters/{name}/flux-system/sync.yaml"] = flux("flux-system", f"./clusters/{name}")

    assert {*replicas(read(files))} == ({"east"} if is_bootstrapped else {"east", "loose"})


@pytest.mark.slow
def test_a_mirror_with_another_name(drill):
    """A URL is taken for this repository if a deep path exists here, and the report says so."""
    write({".git/config": "url = /mirrors/17.git", "apps/web/a.yaml": workload("web"), "db/a.yaml": workload("db")})
    write({"argo/apps.yaml": argo("db", "db")})
    assert f"(if that is this repository: git remote add upstream {URL})" in drill("-f", ".", "-v").said

    write({"argo/apps.yaml": argo("db", "db") + argo("web", "apps/web")})
    text = drill("-f", ".").said
    assert "Read 2 workloads" in text
    assert f"Assumed that {URL} is this repository, because apps/web exists here" in text


def test_a_known_repository_is_no_mirror():
    """If an object names the remote, another URL is another repository, even with a path that exists here."""
    apps = argo("web", "apps/web") + argo("db", "apps/db", repoURL="https://git.invalid/team/db.git")
    files = {".git/config": f"url = {URL}", "a.yaml": apps, "apps/web/a.yaml": workload("web"), "apps/db/a.yaml": ""}

    assert omitted(read(files)) == [("Application", "db", "remote")]


@pytest.mark.slow
@needs_kustomize
def test_a_remote_base_counts_once():
    """Two units include the line that names it."""
    files = {f"{name}/kustomization.yaml": "resources: [../crds, web.yaml]" for name in "ab"}
    files |= {f"{name}/web.yaml": workload(name) for name in "ab"}
    found = read({**files, "crds/kustomization.yaml": "resources: ['https://git.invalid/crds.yaml']"})

    assert (replicas(found), omitted(found)) == (
        {"a": 1, "b": 1},
        [("base", "https://git.invalid/crds.yaml", "remote")],
    )


@pytest.mark.slow
@needs_kustomize
def test_an_empty_environment_is_named(drill):
    """What only another environment has is not said to be absent."""
    source = {"kind": "OCIRepository", "name": "db"}
    write({"clusters/production/kustomization.yaml": "resources: []", "apps/web.yaml": workload("web", 2)})
    write({"clusters/local/kustomization.yaml": "resources: [db.yaml]"})
    write({"clusters/local/db.yaml": custom(SOURCE, "OCIRepository", "db", url="oci://charts.invalid/db")})
    write({"apps/db.yaml": custom(HELM, "HelmRelease", "db", chartRef=source)})
    text = drill("-f", ".", "-v").said

    assert "Environment: production. Others, guessed from file names: local (--environment NAME)." in text
    assert "needs OCIRepository/db, which is not in the files that were read" in text


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(
    ("environment", "expected"),
    [("", {"aws/aws-agent": 1, "shop/shop-shop": 2}), ("argo/apps/gcp", {"gcp/gcp-agent": 1, "shop/shop-shop": 3})],
)
def test_applications_of_two_clusters_are_not_merged(environment, expected):
    """Two Applications install one chart in the same place, so all else in their folders is an alternative, too."""
    files = {".git/config": f'[remote "origin"]\n  url = {URL}\n', **chart("charts/shop")}
    for count, name in enumerate(("aws", "gcp"), 2):
        shop = argo("shop", "charts/shop", helm={"releaseName": "shop", "valuesObject": {"web": {"replicas": count}}})
        files[f"argo/roots/{name}.yaml"] = argo(f"root-{name}", f"argo/apps/{name}")
        files[f"argo/apps/{name}/a.yaml"] = argo(name, f"agents/{name}")
        files[f"argo/apps/{name}/b.yaml"] = shop.replace('"name": "shop"', f'"name": "shop-{name}"')
        files[f"agents/{name}/a.yaml"] = workload(f"{name}-agent")

    assert replicas(read(files, environment=environment)) == expected


@pytest.mark.parametrize("volume", ["./proxy:/config:ro", "{type: bind, source: ./proxy/, target: /config}"])
def test_settings_that_compose_mounts(volume):
    """They look like manifests and reach no cluster, but a mounted folder with workloads is still read."""
    compose = f"services:\n  a:\n    volumes:\n    - {volume}\n    - ./k8s:/manifests\n    - data:/data\n"
    gateway = custom("gateway.networking.k8s.io/v1", "Gateway", "edge")
    write({"compose.yaml": compose, "proxy/gateway.yaml": gateway, "k8s/web.yaml": workload("web")})
    found = deployed()

    assert [each.unit.name for each in found.units] == ["k8s"]
    assert {unit.name: why.value for unit, why in found.skipped.items()} == {"proxy": "a Compose file mounts it"}


def test_nothing_to_drill_is_about_what_was_read(drill):
    """The workloads that no Application deploys are named, with the option that reads them."""
    write({".git/config": f'[remote "origin"]\n  url = {URL}\n', "argo/app.yaml": argo("settings", "k8s/settings")})
    write({"k8s/settings/a.yaml": workload("a").partition("---")[2], "k8s/web/web.yaml": workload("web")})
    ran = drill("-f", ".")

    assert (ran.code, "in the files that were read" in ran.said) == (2, True)
    assert "The guess left out k8s/web; -f FOLDER reads a folder by itself." in ran.said


def test_ordinary_files_at_the_top_get_no_warning():
    """They are named only beside manifests, or to explain that nothing was found."""
    write({"package.json": "{}"})
    assert deployed().warnings == [Notice("skipped package.json: not a manifest.")]

    write({"k8s/web.yaml": workload("web")})
    assert deployed().warnings == []


@pytest.mark.slow
def test_a_warning_about_no_object_is_quoted(drill):
    """On a full screen, the title of its rule would say nothing."""
    write({f"web{number}.yaml": workload(f"web{number}") for number in range(6)})
    write({f"again{number}.yaml": workload(f"web{number}", 2) for number in range(6)})
    text = drill("-f", ".", event="container-crash").said

    assert "warning[input]: web" in text
    assert "Something in the files" not in text


@pytest.mark.slow
def test_a_url_in_a_command_to_paste_is_quoted(drill):
    """The repository chooses the URL."""
    write({".git/config": "url = /mirrors/17.git", "apps/web/a.yaml": workload("web"), "db/a.yaml": workload("db")})
    write({"argo/apps.yaml": argo("db", "db").replace(URL, f"{URL};id")})

    assert f"git remote add upstream '{URL};id')" in drill("-f", ".", "-v").said


def test_a_unit_with_two_problems_counts_once():
    """Its folder is missing, and it has a field that is not understood."""
    found = read({"web/a.yaml": workload("web"), "flux/a.yaml": flux("a", "./gone", kubeConfig={"secretRef": {}})})

    assert omitted(found) == [("Kustomization", "a", "rendering failed")]


def _kustomized(folder, name):
    return {f"{folder}/kustomization.yaml": "resources: [all.yaml]", f"{folder}/all.yaml": workload(name)}


def test_a_folder_that_the_list_above_leaves_out(drill):
    """It is switched off unless the user asks for it, while an overlay of a listed folder is not."""
    for name in ("a", "b", "old"):
        write(_kustomized(f"apps/{name}", name))
    write({"apps/kustomization.yaml": "resources:\n- a\n- b\n# - old"})

    assert "apps/old not read: nothing that was read deploys it" in drill("-f", ".", "--list-units").said
    assert "old" in replicas(read({}, environment="apps/old"))
    overlay = {"apps/old/kustomization.yaml": "resources: [all.yaml, ../a]", "apps/a/all.yaml": workload("a")}
    write(overlay)
    assert "nothing that was read deploys it" not in drill("-f", ".", "--list-units").said


def test_stages_that_one_kustomization_lists():
    """They are deployed together, so they are no environments."""
    for stage in ("dev", "prod"):
        write(_kustomized(f"shop/{stage}/app", f"shop-{stage}"))
        write({f"shop/{stage}/kustomization.yaml": "resources: [ks.yaml]"})
        write({f"shop/{stage}/ks.yaml": flux(stage, f"shop/{stage}/app")})
    found = read({"shop/kustomization.yaml": "resources: [dev, prod]"})

    assert ({*replicas(found)}, deployed().environment) == ({"shop-dev", "shop-prod"}, "")


def test_the_guess_names_only_what_is_guessed(drill):
    """An unreached unit comes last, and an Application whose files only a plugin can render is not dropped."""
    write({"root/apps.yaml": argo("web", "apps/web") + argo("shop", "apps/shop"), "apps/web/web.yaml": workload("web")})
    write({"apps/shop/main.k": "", "apps/shop/README.md": "", "install.yaml": workload("a") + "---\n" + workload("b")})
    text = drill("-f", ".", event="container-crash").said

    assert "root, the files in this folder, with what Argo CD deploys from there" in text
    assert "Application shop: needs a plugin for main.k, which is not run" in text


def _remote(name: str, *more: dict[str, str]) -> str:
    """Return an Application for a remote chart, with the values in the folder of its name."""
    values = {"valueFiles": [f"$own/{name}/values.yaml"]}
    sources = [{"repoURL": "https://charts.invalid", "chart": name, "helm": values}, {"repoURL": URL, "ref": "own"}]
    return custom(ARGO, "Application", name, sources=[*sources, *more], destination={"namespace": name})


def _skipped(**settings: str) -> dict[str, str]:
    return {unit.name: why.name for unit, why in deployed(**settings).skipped.items()}


VALUES = "controller:\n  kind: Deployment\n  selector: {}\n"
ORIGIN = {".git/config": f'[remote "origin"]\n  url = {URL}\n'}


@pytest.mark.slow
@needs_kustomize
def test_an_application_beside_its_kustomization_is_read():
    """All Applications of the file count, and no values file is called undeployed or no manifest."""
    manifests = read(
        ORIGIN
        | {
            "web/application.yaml": argo("web", "web") + _remote("db"),
            "web/kustomization.yaml": "resources: [web.yaml]\n",
            "web/web.yaml": workload("web"),
            "web/values.yaml": VALUES,
            "db/values.yaml": VALUES,
            "logs/application.yaml": _remote("logs"),
            "logs/values.yaml": VALUES,
        }
    )

    assert replicas(manifests) == {"web/web": 1}
    assert sorted(omitted(manifests)) == [("Application", "db", "remote"), ("Application", "logs", "remote")]
    assert (_skipped(), manifests.warnings) == ({}, ())


def test_what_a_list_of_deployers_omits_is_named():
    """Applications, Flux objects and objects of operators are named if a kustomization leaves them out."""
    left = {
        "apps/off.yaml": _remote("off"),
        "apps/flux/ks.yaml": flux("old", "./old"),
        "apps/release.yaml": custom(HELM, "HelmRelease", "cache"),
        "apps/db.yaml": custom("postgresql.cnpg.io/v1", "Cluster", "db", instances=2),
    }
    manifests = read(ORIGIN | left | {"apps/kustomization.yaml": "resources: [a.yaml]\n", "apps/a.yaml": _remote("a")})

    assert omitted(manifests) == [("Application", "a", "remote")]
    assert _skipped() == dict.fromkeys(left, "UNUSED")


@pytest.mark.parametrize(("wanted", "name"), [("", "main"), ("storage", "storage")])
def test_two_flux_clusters_outside_clusters_are_not_mixed(wanted, name):
    """Folders whose Kustomizations deploy themselves under one name are environments."""
    files = {}
    for each in ("main", "storage"):
        files[f"k8s/{each}/flux/all.yaml"] = flux("root", f"./k8s/{each}/flux") + flux(each, f"./k8s/{each}/apps")
        files[f"k8s/{each}/apps/web.yaml"] = workload(each)

    assert replicas(read(files, environment=wanted)) == {name: 1}
    assert deployed().environments == ["main", "storage"]


def test_namesakes_that_deploy_other_folders_are_no_clusters():
    """Two Kustomizations of one name do not split a repository if they do not deploy themselves."""
    write({f"apps/{each}/ks.yaml": flux("db", f"./apps/{each}/db") for each in "ab"})
    write({f"apps/{each}/db/web.yaml": workload(each) for each in "ab"})

    assert not deployed().environments


@pytest.mark.slow
def test_a_small_part_is_not_called_the_main_part(drill):
    """The first line counts all that was not read, also below a unit that gave a workload."""
    apps = {"apps/web.yaml": workload("web"), "apps/db.yaml": _remote("db"), "apps/logs.yaml": _remote("logs")}
    write(ORIGIN | apps | {"root/root.yaml": argo("root", "apps"), "ansible/vip.yaml.j2": workload("vip")})

    text = drill("-f", ".", event="container-crash").said

    assert "could not be read: 3 parts (drill --list-units), such as apps/db.yaml:2: Application db" in text
