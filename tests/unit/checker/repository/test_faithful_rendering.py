"""A unit has the objects that Helm, kustomize, Flux or Argo CD would deploy, or says what it does not understand."""

import base64
import json
import subprocess
from pathlib import Path

import pytest
import yaml
from unit.checker.repository.repositories import (
    ARGO,
    HELM,
    OWN,
    SOURCE,
    URL,
    argo,
    chart,
    config_map,
    custom,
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

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.checker.repository.helm.helm_values import assignments, set_value

PRINTS_VALUES = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: seen}\ndata: {a: {{ toJson .Values | quote }} }\n"


def release(chart_spec=(), **spec):
    """Return a HelmRelease of the chart in the folder `shop`."""
    return custom(
        HELM, "HelmRelease", "a", chart={"spec": {"chart": "shop", "sourceRef": OWN, **dict(chart_spec)}}, **spec
    )


def seen(found):
    """Return what the ConfigMap `seen` says."""
    return json.loads(next(each for each in found.config_maps if each.metadata.name == "seen").data["a"])


def annotated(name, annotations):
    """Return a workload whose Deployment has annotations."""
    return workload(name).replace("metadata:\n", f"metadata:\n  annotations: {json.dumps(annotations)}\n", 1)


@pytest.mark.slow
@needs_helm
def test_a_chart_keeps_its_relative_links():
    """Linked templates, folders and values count, and a link in the templates that leads nowhere is named."""
    files = {**chart("shop"), "shared/cart.txt": workload("cart"), "shared/more/a.txt": "a"}
    write(
        {
            **files,
            "shared/values.txt": "web: {replicas: 4}",
            "shop/templates/b.yaml": workload('{{ .Files.Get "more/a.txt" }}'),
        }
    )
    Path("shop/values.yaml").unlink()
    for link, target in {"values.yaml": "values.txt", "templates/cart.yaml": "cart.txt", "more": "more"}.items():
        Path("shop", link).symlink_to(f"{'../' * (link.count('/') + 1)}shared/{target}")

    assert replicas(read({})) == {"a": 1, "cart": 1, "shop-shop": 4}
    Path("shared/cart.txt").unlink()
    assert "shop/templates/cart.yaml:1: file: is a link to nothing" in read({}).omitted[0].detail


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize("words", [["--set", "kubernetes_version=1.31"], ["--cluster", "../kind.yaml"]])
def test_a_chart_gets_the_version_of_the_cluster(words, capsys):
    """A chart for older clusters is rendered for such a cluster."""
    nodes = [{"role": role, "image": "kindest/node:v1.31.0"} for role in ("control-plane", "worker")]
    cluster = json.dumps({"apiVersion": "kind.x-k8s.io/v1alpha4", "kind": "Cluster", "nodes": nodes})
    write({**chart(".", more="kubeVersion: <1.33\n"), "../kind.yaml": cluster})
    main(["drill", "-f", ".", "--list-units", *words])

    assert capsys.readouterr().out.endswith("  read, with the chart's defaults\n")


@pytest.mark.slow
@needs_helm
def test_a_values_file_with_two_documents():
    """The documents count as they do for the installed helm."""
    files = {**chart("shop"), "two.txt": "web: {replicas: 2}\n---\nweb: {replicas: 3}\n"}
    found = read(files, values=("two.txt",))
    printed = subprocess.run(["helm", "template", "shop", "-f", "two.txt"], check=True, capture_output=True).stdout

    assert [*replicas(found).values()] == [[*yaml.safe_load_all(printed)][-1]["spec"]["replicas"]]


@pytest.mark.slow
@needs_helm
def test_hooks_that_no_release_runs():
    """Helm creates no hook for a deletion or a rollback."""
    hooks = {"a": "pre-delete", "b": "post-rollback", "c": "post-install, pre-delete"}
    files = {f"templates/{name}.yaml": annotated(name, {"helm.sh/hook": hook}) for name, hook in hooks.items()}

    assert sorted(replicas(read({**chart("."), **files}))) == ["c", "shop-shop"]


def test_what_a_sync_does_with_hooks_and_options():
    """Argo CD skips some objects and files, and deletes others in each sync."""
    annotations = {
        "skipped": {"argocd.argoproj.io/hook": "Skip"},
        "cleanup": {"helm.sh/hook": "pre-delete"},
        "hook": {"helm.sh/hook": "post-install"},
        "forced": {"argocd.argoproj.io/sync-options": "Force=true"},
        "plain": {},
    }
    files = {f"web/{name}.yaml": annotated(name, each) for name, each in annotations.items()}
    files["web/values.yaml"] = "# +argocd:skip-file-rendering\n" + workload("values", "many")
    source = {"repoURL": URL, "path": "web"}
    found = read(
        {
            **files,
            "a.yaml": custom(ARGO, "Application", "a", source=source, syncPolicy={"syncOptions": ["Replace=true"]}),
        }
    )

    assert omitted(found) == []
    assert {each.metadata.name: bool(recreated_by(each)) for each in found.deployments} == {
        "forced": True,
        "hook": True,
        "plain": False,
    }


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(("is_forced", "expected"), [(True, "12"), (False, 12)])
def test_an_image_updater_forces_a_string(is_forced, expected):
    """An override file may spell forceString in lower case."""
    override = f"helm: {{parameters: [{{name: tag, value: '12', forcestring: {is_forced}}}]}}"
    files = {"shop/.argocd-source-a.yaml": override, "shop/templates/seen.yaml": PRINTS_VALUES}
    found = read({**chart("shop"), **files, "a.yaml": argo("a", "shop")})

    assert (seen(found)["tag"], found.omitted) == (expected, ())


def test_the_last_source_wins():
    """An object of a later source replaces that of an earlier one, without a warning."""
    sources = [{"repoURL": URL, "path": path} for path in ("z", "b")]
    files = {"z/web.yaml": workload("web", 3), "b/web.yaml": workload("web", 1)}
    found = read({**files, "a.yaml": custom(ARGO, "Application", "a", sources=sources)})

    assert (replicas(found), found.warnings) == ({"web": 1}, ())


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(
    ("helm", "expected"),
    [
        ({"valueFiles": ["v/$ARGOCD_APP_NAME.txt"], "ignoreMissingValueFiles": True}, "a"),
        ({"valueFiles": ["v/*.txt", "none/*.txt"], "ignoreMissingValueFiles": True}, "z"),
        ({"valueFiles": ["v/**/*.txt"]}, "m/m"),
        ({"valueFiles": ["v/z.txt", "v/*.txt"]}, "a"),
        ({"parameters": [{"name": "last", "value": "${ARGOCD_APP_SOURCE_PATH}$$1"}]}, "shop$1"),
        ({"fileParameters": [{"name": "last", "path": "v/a.txt"}]}, "last: a"),
    ],
)
def test_patterns_and_variables_of_an_application(helm, expected):
    """Patterns expand in Argo CD's order, and the build environment is filled in."""
    files = {f"shop/v/{name}.txt": f"last: {name}" for name in ("a", "z", "m/m")}
    files |= {**chart("shop"), "shop/templates/seen.yaml": PRINTS_VALUES, "a.yaml": argo("a", "shop", helm=helm)}

    assert seen(read(files))["last"] == expected


@pytest.mark.slow
@needs_helm
@needs_kustomize
def test_the_capabilities_that_a_chart_is_given():
    """Argo CD and kustomize pass on their API versions and their version of Kubernetes."""
    count = '{{ if .Capabilities.APIVersions.Has "a.example/v1" }}{{ .Capabilities.KubeVersion.Minor }}{{ end }}'
    given = {"apiVersions": ["a.example/v1"], "kubeVersion": "1.30.0"}
    files = {**chart("app/charts/shop"), "app/charts/shop/templates/web.yaml": workload("web", count)}
    files["app/kustomization.yaml"] = json.dumps({"helmCharts": [{"name": "shop", **given}]})

    assert replicas(read(files)) == {"web": 30}
    assert replicas(read({"a.yaml": argo("a", "app/charts/shop", helm=given)})) == {"a/web": 30}


@pytest.mark.slow
@needs_helm
@needs_kustomize
@pytest.mark.parametrize(("merge", "expected"), [("merge", 2), ("override", 3), ("replace", 3)])
def test_values_merge_of_a_kustomization(merge, expected):
    """The values are those of `kustomize build --enable-helm`."""
    entry = {"name": "shop", "valuesFile": "v.txt", "valuesInline": {"web": {"replicas": 3}}, "valuesMerge": merge}
    files = {**chart("charts/shop"), "charts/shop/templates/seen.yaml": PRINTS_VALUES}
    found = read(
        {**files, "v.txt": "{web: {replicas: 2}, b: 1}", "kustomization.yaml": json.dumps({"helmCharts": [entry]})}
    )

    assert seen(found) == {"web": {"replicas": expected}} | ({} if merge == "replace" else {"b": 1})


@pytest.mark.slow
@needs_helm
@needs_kustomize
def test_the_generator_of_charts():
    """The built-in generator is rendered like an entry of `helmCharts`, and its values are no paths."""
    generator = {"apiVersion": "builtin", "kind": "HelmChartInflationGenerator", "metadata": {"name": "a"}}
    generator |= {"name": "shop", "releaseName": "a", "valuesInline": {"web": {"replicas": 2, "path": "/metrics"}}}
    files = {"kustomization.yaml": "generators: [a.yaml]\nnamePrefix: x-", "a.yaml": json.dumps(generator)}

    assert replicas(read({**chart("charts/shop"), **files})) == {"x-a-shop": 2}


@needs_kustomize
def test_argo_edits_the_kustomization():
    """Its prefix and images replace those of the folder, and its labels may stay out of selectors."""
    own = "resources: [web.yaml]\nnamePrefix: old-\nimages: [{name: example.org/main, newName: old.example/main}]\n"
    settings = {
        "namePrefix": "new-",
        "images": ["example.org/main=new.example:5000/main:2"],
        "commonLabels": {"team": "$ARGOCD_APP_NAME"},
        "labelWithoutSelector": True,
        "replicas": [{"name": "web", "count": "4"}],
    }
    found = read(
        {"web/web.yaml": workload("web"), "web/kustomization.yaml": own, "a.yaml": argo("a", "web", kustomize=settings)}
    )
    [web] = found.deployments

    assert (replicas(found), web.template.spec.containers[0].image) == ({"a/new-web": 4}, "new.example:5000/main:2")
    assert (web.metadata.labels, found.services[0].selector) == ({"team": "a"}, {"app": "web"})
    assert place(found, "new-web", replicas=2) == "a.yaml:5"


@needs_kustomize
def test_flux_edits_the_kustomization():
    """Its patches come before the `replicas` of the folder."""
    patch = {"target": {"kind": "Deployment"}, "patch": "- {op: add, path: /spec/replicas, value: 3}"}
    files = {
        "web/web.yaml": workload("web", 2),
        "web/kustomization.yaml": "resources: [web.yaml]\nreplicas: [{name: web, count: 1}]",
    }
    spec = {"patches": [patch], "components": ["gone"], "ignoreMissingComponents": True}
    found = read({**files, "a.yaml": flux("a", "web", commonMetadata={"labels": {"team": "a"}}, **spec)})

    assert (replicas(found), found.deployments[0].metadata.labels) == ({"web": 1}, {"team": "a"})


@pytest.mark.slow
@needs_kustomize
def test_plugins_that_a_kustomization_makes():
    """A built-in plugin works with the patches of its own kustomization, and with files from other folders."""
    plugin = {"apiVersion": "builtin", "kind": "PatchTransformer", "path": "wrong.txt"}
    plugin["metadata"] = {"name": "a", "annotations": {"config.kubernetes.io/local-config": "true"}}
    change = {"target": {"name": "a"}, "patch": "- {op: add, path: /path, value: ../patch.txt}"}
    files = {
        "web/web.yaml": workload("web"),
        "web/kustomization.yaml": "resources: [web.yaml]\ntransformers: [../plugins]",
        "plugins/kustomization.yaml": json.dumps({"resources": ["a.yaml"], "patches": [change]}),
        "plugins/a.yaml": json.dumps(plugin),
        "patch.txt": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 5}}",
    }

    assert replicas(read(files)) == {"web": 5}


def test_files_that_the_source_of_flux_leaves_out():
    """`.sourceignore` and `ignore` keep files out of a folder without a kustomization."""
    source = custom(SOURCE, "GitRepository", "flux-system", url=URL, ignore="/*\n!/apps\nold/")
    files = {f"apps/{name}.yaml": workload(name[-1]) for name in ("a", "old/b", "new/c")}

    assert sorted(replicas(read({**files, "flux/a.yaml": source + flux("a", "apps")}))) == ["a", "c"]
    assert sorted(replicas(read({".sourceignore": "c.yaml", "flux/a.yaml": flux("a", "apps")}))) == ["a", "b"]


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({"chart_spec": {"valuesFiles": ["other.txt"]}}, {"web": {"replicas": 2}}),
        ({"valuesFrom": [{"valuesKey": "three", "targetPath": "web.replicas"}, {}]}, {"web": {"replicas": 4}, "b": 1}),
        (
            {"valuesFrom": [{"valuesKey": "gone", "targetPath": "b", "optional": True}]},
            {"web": {"replicas": 1}, "b": 1},
        ),
        (
            {"valuesFrom": [{"valuesKey": "hosts", "targetPath": "b", "literal": True}]},
            {"web": {"replicas": 1}, "b": "x,y"},
        ),
        (
            {"valuesFrom": [{"valuesKey": "three", "targetPath": "b[0]"}], "values": {"b": [1, 2]}},
            {"web": {"replicas": 1}, "b": [3, 2]},
        ),
    ],
)
def test_the_values_of_a_helm_release(spec, expected):
    """Values files replace the defaults, and `valuesFrom` keeps its order, skips missing keys and can be literal."""
    references = [{"kind": "ConfigMap", "name": "v", **each} for each in spec.get("valuesFrom", ())]
    data = config_map("v", three="3", hosts="x,y", **{"values.yaml": "web: {replicas: 4}"})
    files = {
        **chart("shop"),
        "shop/values.yaml": "{web: {replicas: 1}, b: 1}",
        "shop/templates/seen.yaml": PRINTS_VALUES,
    }

    assert (
        seen(
            read(
                {
                    **files,
                    "other.txt": "web: {replicas: 2}",
                    "a.yaml": data + release(**{**spec, "valuesFrom": references}),
                }
            )
        )
        == expected
    )


@pytest.mark.slow
@needs_helm
def test_target_paths_are_read_like_set():
    """The parser of keys and values agrees with the installed helm."""
    text = r"a.b[1].c=2,d={x,true,3},e=007,f\.g=h\,i,j=,k=-4,l=1.5,m=FALSE,n[0][1]=o=p"
    write({**chart("shop"), "shop/values.yaml": "", "shop/templates/web.yaml": PRINTS_VALUES})
    printed = subprocess.run(["helm", "template", "shop", f"--set={text}"], check=True, capture_output=True).stdout
    values = {}
    for key, value in assignments(text):
        set_value(values, key, value)

    assert values == json.loads(yaml.safe_load(printed)["data"]["a"])


@pytest.mark.slow
@needs_helm
@needs_kustomize
def test_a_post_renderer_is_applied():
    """Its patch changes the chart's object, and is the place of a change."""
    patch = {"target": {"kind": "Deployment"}, "patch": "- {op: add, path: /spec/replicas, value: 3}"}
    found = read({**chart("shop"), "a.yaml": release(postRenderers=[{"kustomize": {"patches": [patch]}}])})

    assert (replicas(found), omitted(found), place(found, "a-shop", replicas=2)) == ({"apps/a-shop": 3}, [], "a.yaml:5")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("x${LINE}", "x2"),
        ("${GONE:=${REGION}-a}", "eu-west-a"),
        ("${REGION:0:2}${REGION: -4}", "eueu-west"),
        ("${REGION/west/east} ${REGION//e/E} ${REGION^^}", "eu-east Eu-wEst EU-WEST"),
        ("${REGION#*-} ${REGION%-*} ${#REGION}", "west eu 7"),
        ("x${GONE}$${REGION}$$ ${a.b} $REGION", "x${REGION}$ ${a.b} $REGION"),
    ],
)
def test_the_functions_of_variables(text, expected):
    """Flux drops line ends, evaluates functions, and takes a missing optional source as empty."""
    secret = config_map("s", LINE=base64.b64encode(b"2\n").decode()).replace("ConfigMap", "Secret")
    sources = [{"kind": "Secret", "name": "s"}, {"kind": "ConfigMap", "name": "gone", "optional": True}]
    deployer = flux("a", "web", postBuild={"substitute": {"REGION": "eu-west"}, "substituteFrom": sources})
    found = read({"a.yaml": secret + deployer, "web/seen.yaml": config_map("seen", a=f'"{text}"')})

    assert seen(found) == expected


@pytest.mark.parametrize(
    ("deployer", "field"),
    [
        (flux("a", "web", postBuild={"invented": 1}, force=True, unset=False), "spec.postBuild.invented"),
        (
            flux("a", "web") + custom(SOURCE, "GitRepository", "flux-system", url=URL, include=[{"toPath": "web"}]),
            "GitRepository/flux-system with spec.include",
        ),
        (argo("a", "web", directory={"invented": True}), "spec.source.directory.invented"),
        (custom(ARGO, "Application", "a", source={"repoURL": URL, "path": "web"}, invented="a"), "spec.invented"),
    ],
)
def test_a_field_that_is_not_understood_is_named(deployer, field):
    """Any field outside the list of understood ones makes the drill incomplete, and the objects are still read."""
    found = read({"a.yaml": deployer, "web/web.yaml": workload("web")})

    assert [(each.reason.value, each.detail) for each in found.omitted] == [("field not understood", field)]
    assert len(found.deployments) == 1
