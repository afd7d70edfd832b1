"""What the objects of Flux and Argo CD deploy."""

import subprocess
from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    ARGO,
    FLUX,
    HELM,
    OWN,
    SOURCE,
    URL,
    argo,
    chart,
    config_map,
    custom,
    deployed,
    flux,
    needs_helm,
    needs_kustomize,
    omitted,
    place,
    read,
    replicas,
    workload,
    write,
)


@pytest.mark.slow
def test_flux_deploys_one_cluster():
    """Only what the chosen cluster names is read, whatever its folder is called."""
    files = {f"apps/{name}/app.yaml": workload(name) for name in ("web", "staging", "retired", "toy")}
    for cluster, apps in (("prod", ["web", "staging"]), ("dev", ["toy"])):
        files[f"clusters/{cluster}/apps.yaml"] = "".join(flux(each, f"./apps/{each}") for each in apps)
        files[f"clusters/{cluster}/flux-system/sync.yaml"] = flux("flux-system", f"./clusters/{cluster}")
        files[f"clusters/{cluster}/flux-system/kustomization.yaml"] = "resources: [sync.yaml]\n"
    found = read(files, programs=False)

    assert (sorted(replicas(found)), deployed().environment) == (["staging", "web"], "prod")
    assert [*replicas(read({}, programs=False, environment="dev"))] == ["toy"]


@pytest.mark.parametrize(
    ("written", "expected"),
    [("${A}", 2), ("${B}", 3), ("${C:=4}", 4), ("${A:-5}", 2), ("${C}", 1), ("${A}${B}", 23)],
)
def test_variables_are_filled_in(written, expected):
    """Variables come from the Kustomization before ConfigMaps, may have defaults, and are empty otherwise."""
    variables = {"substitute": {"A": "2"}, "substituteFrom": [{"kind": "ConfigMap", "name": "settings"}]}
    files = {
        "flux/all.yaml": flux("web", "./apps/web", postBuild=variables) + flux("settings", "./apps/settings"),
        "apps/web/app.yaml": workload("web", written),
        "apps/settings/map.yaml": config_map("settings", A="9", B="3"),
    }

    assert replicas(read(files)) == {"web": expected}


def test_an_unknown_variable_is_not_guessed():
    """If a variable may be in a Secret that is not there, its object is named and not refused."""
    variables = {"substituteFrom": [{"kind": "Secret", "name": "settings"}]}
    found = read({"flux.yaml": flux("web", "./web", postBuild=variables), "web/app.yaml": workload("web", "${A}")})

    assert omitted(found) == [("Deployment", "web", "variable")]


@needs_kustomize
def test_flux_changes_what_it_builds():
    """The patches and the namespace of a Kustomization are applied, and a change belongs to the patch."""
    patch = {"target": {"kind": "Deployment"}, "patch": "- {op: replace, path: /spec/replicas, value: 3}"}
    files = {"flux.yaml": flux("a", "./web", patches=[patch], targetNamespace="shop"), "web/app.yaml": workload("web")}
    found = read(files)

    assert found.omitted == ()
    assert (replicas(found), place(found, "web", replicas=2)) == ({"shop/web": 3}, "flux.yaml:5")


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({"valuesFrom": [{"kind": "ConfigMap", "name": "values"}]}, {"apps/a-shop": 2}),
        (
            {"valuesFrom": [{"kind": "ConfigMap", "name": "values"}], "values": {"web": {"replicas": 4}}},
            {"apps/a-shop": 4},
        ),
        (
            {"valuesFrom": [{"kind": "ConfigMap", "name": "values", "valuesKey": "n", "targetPath": "web.replicas"}]},
            {"apps/a-shop": 3},
        ),
        ({"targetNamespace": "b"}, {"b/b-a-shop": 1}),
    ],
)
def test_a_release_of_a_local_chart(spec, expected):
    """A HelmRelease renders its chart once, with its values in Flux's order."""
    release = custom(HELM, "HelmRelease", "a", chart={"spec": {"chart": "./charts/shop", "sourceRef": OWN}}, **spec)
    values = config_map("values", n="3", **{"values.yaml": "web: {replicas: 2}"})

    assert replicas(read({**chart("charts/shop"), "flux/a.yaml": release + values})) == expected


@pytest.mark.slow
@needs_helm
def test_what_a_release_lacks_is_said():
    """An unknown post-renderer makes the drill incomplete, and missing values get a warning."""
    spec = {"postRenderers": [{"script": "run"}], "valuesFrom": [{"kind": "Secret", "name": "gone"}]}
    release = custom(HELM, "HelmRelease", "a", chart={"spec": {"chart": "./charts/shop", "sourceRef": OWN}}, **spec)
    found = read({**chart("charts/shop"), "flux/a.yaml": release})

    assert omitted(found) == [("HelmRelease", "a", "field not understood")]
    assert "a is rendered without Secret/gone" in found.warnings[0]


@pytest.mark.slow
def test_another_repository_is_fetched_only_on_request(server):
    """A path in another git repository is not taken for the user's folder of the same name."""
    write({"../other/web/app.yaml": workload("theirs"), ".git/config": f'[remote "origin"]\n\turl = {URL}\n'})
    git = ["git", "-C", "../other", "-c", "user.name=a", "-c", "user.email=a@example.org"]
    for words in (["init"], ["add", "."], ["commit", "-m", "a"], ["clone", "--bare", ".", server.folder / "o.git"]):
        subprocess.run([*git, *words], check=True, capture_output=True)
    subprocess.run(["git", "-C", server.folder / "o.git", "update-server-info"], check=True)
    source = custom(SOURCE, "GitRepository", "other", url=f"{server.url}/o.git")
    files = {"flux/a.yaml": source + flux("a", "./web", sourceRef={"kind": "GitRepository", "name": "other"})}
    found = read({**files, "web/app.yaml": workload("ours")})

    assert (replicas(found), omitted(found)) == ({"ours": 1}, [("Kustomization", "a", "remote")])
    assert server.requests == []
    assert sorted(replicas(read({}, fetch=True))) == ["ours", "theirs"]


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(
    ("helm", "expected"),
    [
        ({"valueFiles": ["values-prod.yaml"]}, 2),
        ({"valueFiles": ["/settings/web.yaml", "gone.yaml"], "ignoreMissingValueFiles": True}, 6),
        ({"valueFiles": ["values-prod.yaml"], "values": "web: {replicas: 3}"}, 3),
        ({"values": "web: {replicas: 3}", "valuesObject": {"web": {"replicas": 4}}}, 4),
        ({"valuesObject": {"web": {"replicas": 4}}, "parameters": [{"name": "web.replicas", "value": "5"}]}, 5),
    ],
)
def test_an_application_of_a_chart(helm, expected):
    """An Application renders its chart with its values in Argo CD's order, and those of other stages are left out."""
    applications = argo("a", "charts/shop", helm=helm) + argo(
        "b", "charts/shop", helm={"valueFiles": ["values-dev.yaml"]}
    )
    values = {f"charts/shop/values-{stage}.yaml": "web: {replicas: 2}" for stage in ("prod", "dev")}
    files = {**chart("charts/shop"), **values, "settings/web.yaml": "web: {replicas: 6}", "argo/all.yaml": applications}

    assert replicas(read(files)) == {"a/a-shop": expected}


@pytest.mark.slow
@needs_helm
def test_applications_that_a_chart_makes():
    """An application of applications is followed, with values from a second source."""
    sources = [
        {"repoURL": URL, "ref": "own"},
        {"repoURL": URL, "path": "charts/shop", "helm": {"valueFiles": ["$own/v.yaml"]}},
    ]
    made = custom(ARGO, "Application", "a", sources=sources, destination={"namespace": "{{ .Release.Name }}"})
    files = {"root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0", "root/templates/a.yaml": made}

    assert replicas(read({**files, **chart("charts/shop"), "v.yaml": "web: {replicas: 2}"})) == {"root/a-shop": 2}


def test_an_application_of_a_folder():
    """A plain folder is read as Argo CD reads it, and a plugin is named."""
    files = {f"apps/web/{name}.yaml": workload(Path(name).name) for name in ("a", "b", "below/c")}
    directory = {"recurse": True, "exclude": "{b.yaml,x}"}
    applications = argo("x", "apps/web") + argo("y", "apps/web", directory=directory) + argo("z", "apps/web", plugin={})
    found = read({**files, "argo.yaml": applications})

    assert (sorted(replicas(found)), omitted(found)) == (["x/a", "x/b", "y/a", "y/c"], [("Application", "z", "plugin")])


GIT = {"repoURL": URL, "directories": [{"path": "apps/*"}, {"path": "apps/c", "exclude": True}]}


@pytest.mark.parametrize(
    ("generator", "path", "name", "expected"),
    [
        ({"list": {"elements": [{"app": "a"}]}}, "apps/{{app}}", "{{ .app }}", ["a/a"]),
        ({"git": GIT}, "{{path}}", "{{path.basename}}", ["a/a", "b/b"]),
        ({"git": GIT}, "{{ .path.path }}", "{{ index .path.segments 1 }}", ["a/a", "b/b"]),
        ({"git": {"repoURL": URL, "files": [{"path": "apps/**/app.json"}]}}, "{{path}}", "{{team.name}}", ["x/c"]),
        ({"matrix": {"generators": [{"git": GIT}, {"clusters": {}}]}}, "{{path}}", "{{path[1]}}", ["a/a", "b/b"]),
    ],
)
def test_application_sets(generator, path, name, expected):
    """Generators that need only the repository make their Applications."""
    spec = {"source": {"repoURL": URL, "path": path}, "destination": {"namespace": name}}
    generating = custom(
        ARGO, "ApplicationSet", "all", generators=[generator], template={"metadata": {"name": name}, "spec": spec}
    )
    files = {f"apps/{each}/app.yaml": workload(each) for each in "abc"}

    assert (
        sorted(replicas(read({**files, "apps/c/app.json": '{"team": {"name": "x"}}', "a.yaml": generating})))
        == expected
    )


@pytest.mark.parametrize(
    ("generator", "path"), [({"pullRequest": {}}, "a"), ({"git": GIT}, "{{ .path.path | lower }}")]
)
def test_other_application_sets_are_named(generator, path):
    """What cannot be evaluated is named, and the folders are read as they are."""
    template = {"metadata": {"name": "a"}, "spec": {"source": {"repoURL": URL, "path": path}}}
    found = read(
        {
            "apps/a/app.yaml": workload("a"),
            "a.yaml": custom(ARGO, "ApplicationSet", "all", generators=[generator], template=template),
        }
    )

    assert (replicas(found), omitted(found)) == ({"a": 1}, [("ApplicationSet", "all", "generator")])


def artifact(*copies):
    """Return an ArtifactGenerator with these copies, and a Kustomization of the folder `live` of its artifact."""
    made = [{"name": "apps", "copy": [{"from": source, "to": to} for source, to in copies]}]
    sources = [{"alias": "own", **OWN}]
    generator = custom("source.extensions.fluxcd.io/v1beta1", "ArtifactGenerator", "a", sources=sources, artifacts=made)
    return generator + flux("a", "./live", sourceRef={"kind": "ExternalArtifact", "name": "apps"})


@pytest.mark.parametrize("copy", [("@own/apps/**", "@artifact/"), ("@own/apps/live/**", "@artifact/live/")])
def test_an_artifact_is_followed_to_its_folder(copy):
    """A Kustomization of a generated artifact reads the folder that is copied there."""
    found = read({"flux.yaml": artifact(copy), "apps/live/a.yaml": workload("a"), "apps/old/b.yaml": workload("b")})

    assert (replicas(found), omitted(found)) == ({"a": 1}, [])


def test_an_artifact_of_several_folders_is_not_guessed():
    """If two copies make one folder, the Kustomization is named."""
    files = {"flux.yaml": artifact(("@own/a/**", "@artifact/live/"), ("@own/b/**", "@artifact/live/"))}

    assert omitted(read({**files, "a/a.yaml": workload("a")})) == [("Kustomization", "a", "plugin")]


def test_a_patch_for_a_kustomization_deploys_nothing():
    """A Kustomization without source and path does not stand for the root of the repository."""
    files = {"flux/a.yaml": flux("a", "./apps/a"), "patches/b.yaml": custom(FLUX, "Kustomization", "b", prune=False)}

    assert replicas(read({**files, "apps/a/a.yaml": workload("a"), "apps/b/b.yaml": workload("b")})) == {"a": 1}


@pytest.mark.slow
@needs_helm
def test_applications_of_one_stage_are_read():
    """Values for production that no Application uses do not rule out the only Applications."""
    values = {"charts/shop/values-prod.yaml": "web: {replicas: 3}", "charts/shop/demo/a.yaml": "web: {replicas: 2}"}
    files = {
        **chart("charts/shop"),
        **values,
        "argo.yaml": argo("a", "charts/shop", helm={"valueFiles": ["demo/a.yaml"]}),
    }

    assert replicas(read(files)) == {"a/a-shop": 2}


@needs_helm
def test_a_chart_that_fails_is_not_read_with_other_values():
    """The defaults of a chart do not stand in for an Application that cannot be rendered."""
    found = read({**chart("charts/shop"), "argo.yaml": argo("a", "charts/shop", helm={"valueFiles": ["gone.yaml"]})})

    assert (replicas(found), omitted(found)) == ({}, [("Application", "a", "rendering failed")])


def test_argo_prefers_a_kustomization_to_a_chart():
    """A folder with both is a kustomization, unless the Application has settings for Helm."""
    files = {**chart("web"), "web/kustomization.yaml": "resources: [a.yaml]", "web/a.yaml": workload("plain")}

    assert replicas(read({**files, "argo.yaml": argo("a", "web")}, programs=False)) == {"a/plain": 1}


@pytest.mark.parametrize("path", ["a\0b", "x" * 5000, "a**b/["])
def test_an_impossible_path_costs_only_its_object(path):
    """Whatever an Application or a generator names, the rest is read."""
    generators = [{"git": {"repoURL": URL, "directories": [{"path": path}]}}]
    text = argo("a", path) + custom(ARGO, "ApplicationSet", "b", generators=generators, template={})

    assert replicas(read({"argo.yaml": text, "web/a.yaml": workload("web")})) == {"web": 1}


def go_template(namespace, **more):
    """Return an ApplicationSet for the folders a and b, of which the first has a team."""
    generators = [{"list": {"elements": [{"app": "a", "team": {"name": "X"}}, {"app": "b"}]}}]
    spec = {"source": {"repoURL": URL, "path": "apps/{{ .app }}"}, "destination": {"namespace": namespace}}
    template = {"metadata": {"name": "{{ .app }}"}, "spec": spec}
    generating = custom(
        ARGO, "ApplicationSet", "all", goTemplate=True, generators=generators, template=template, **more
    )
    return {"all.yaml": generating, **{f"apps/{each}/app.yaml": workload(each) for each in "abc"}}


@pytest.mark.slow
@needs_helm
def test_functions_of_go_templates():
    """Functions, conditions and a templatePatch are evaluated."""
    patch = "{{ if .team }}\nspec:\n  source: {path: apps/c}\n{{ end }}"

    assert sorted(replicas(read(go_template('{{ dig "team" "name" .app . | lower }}')))) == ["b/b", "x/a"]
    assert sorted(replicas(read(go_template("shop", templatePatch=patch)))) == ["shop/b", "shop/c"]


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize("namespace", ["{{ .unknown }}", "{{ slugify .app }}"])
def test_a_set_that_is_not_evaluated_may_deploy_any_folder(namespace):
    """An unknown value or function is not guessed, and no folder beside a deployed one is called unused."""
    found = read({**go_template(namespace), "c.yaml": argo("c", "apps/c")})

    assert (sorted(replicas(found)), omitted(found)) == (["a", "b", "c/c"], [("ApplicationSet", "all", "generator")])


@pytest.mark.slow
@needs_helm
def test_overrides_in_the_folder_of_an_application():
    """The file for all Applications and then that for one change the source, and the report names their lines."""
    helm = {"releaseName": "x", "valuesObject": {"web": {"replicas": 2}}}
    files = {
        "charts/shop/.argocd-source.yaml": "path: other\nhelm:\n  valuesObject:\n    web:\n      replicas: 3\n",
        "charts/shop/.argocd-source-b.yaml": "helm: {releaseName: null, parameters: [{name: web.replicas, value: 4}]}",
        "argo.yaml": argo("a", "charts/shop", helm=helm) + argo("b", "charts/shop", helm=helm),
    }
    found = read({**chart("charts/shop"), **files})

    assert replicas(found) == {"a/x-shop": 3, "b/b-shop": 4}
    assert place(found, "x-shop", replicas=2) == "web.replicas charts/shop/.argocd-source.yaml:5"


@pytest.mark.slow
@needs_helm
def test_file_parameters(repository):
    """A parameter gets the text of its file, which has to be there, and in the repository."""
    (repository.parent / "private").write_text("3")
    paths = {"a": "/count", "b": "gone", "c": "../../../private"}
    helm = {name: {"fileParameters": [{"name": "web.replicas", "path": path}]} for name, path in paths.items()}
    applications = "".join(argo(name, "charts/shop", helm=each) for name, each in helm.items())
    found = read({**chart("charts/shop"), "count": "7", "argo.yaml": applications})

    assert replicas(found) == {"a/a-shop": 7}
    assert omitted(found) == [("Application", name, "rendering failed") for name in "bc"]


@pytest.mark.parametrize(("branch", "reason"), [("main", "rendering failed"), ("team", "remote")])
def test_a_folder_on_another_branch(branch, reason):
    """A folder that the user's files lack may be on the other branch that its source names."""
    source = custom(SOURCE, "GitRepository", "team", url=URL, ref={"branch": branch})
    found = read({"flux.yaml": source + flux("a", "./team", sourceRef={"kind": "GitRepository", "name": "team"})})

    assert omitted(found) == [("Kustomization", "a", reason)]


@needs_helm
@needs_kustomize
@pytest.mark.slow
@pytest.mark.parametrize(("strategy", "expected"), [("combined", 3), ("nohooks", 1)])
def test_the_strategy_says_whether_hooks_are_post_rendered(strategy, expected):
    """`postRenderStrategy` is applied, and so gives no omission."""
    hook = workload("hook").replace("  name: hook\n", "  name: hook\n  annotations: {helm.sh/hook: pre-install}\n")
    patch = {"target": {"kind": "Deployment"}, "patch": "- {op: replace, path: /spec/replicas, value: 3}"}
    spec = {"postRenderStrategy": strategy, "postRenderers": [{"kustomize": {"patches": [patch]}}]}
    release = custom(HELM, "HelmRelease", "a", chart={"spec": {"chart": "shop", "sourceRef": OWN}}, **spec)
    manifests = read(chart("shop") | {"shop/templates/hook.yaml": hook, "release.yaml": release})
    assert (replicas(manifests), omitted(manifests)) == ({"apps/a-shop": 3, "apps/hook": expected}, [])


def test_a_prefix_of_tags_is_understood():
    """It chooses among revisions, and the user's files are read as they are."""
    manifests = read({"web/all.yaml": workload("web"), "app.yaml": argo("web", "web", tagPrefix="web/")})
    assert (replicas(manifests), omitted(manifests)) == ({"web/web": 1}, [])
