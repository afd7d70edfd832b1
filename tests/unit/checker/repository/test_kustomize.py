"""Kustomizations, built with the real kustomize."""

from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    chart,
    needs_helm,
    needs_kustomize,
    omitted,
    place,
    read,
    replicas,
    workload,
)

pytestmark = needs_kustomize

BASE = {"base/kustomization.yaml": "resources: [web.yaml]\n", "base/web.yaml": workload("web", 2)}
PATCH = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  replicas: 1\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("overlay", "expected"),
    [
        ("namePrefix: a-\nnamespace: default\n", "base/web.yaml:6"),
        ("namePrefix: a-\nreplicas:\n- name: web\n  count: 1\n", "prod/kustomization.yaml:5"),
        ("patches:\n- path: patch.yaml\n", "prod/patch.yaml:6"),
        ("patchesStrategicMerge: [patch.yaml]\n", "prod/patch.yaml:6"),
        (
            "patches:\n- target: {name: w.*}\n  patch: '- {op: add, path: /metadata/labels, value: {}}'\n",
            "base/web.yaml:6",
        ),
        (
            "patches:\n- target: {kind: Deployment}\n  patch: '- {op: add, path: /spec/replicas, value: 1}'\n",
            "prod/kustomization.yaml:4",
        ),
        ("patches:\n- target: {name: other}\n  path: patch.yaml\n", "base/web.yaml:6"),
    ],
)
def test_a_change_belongs_to_the_file_that_sets_the_field(overlay, expected):
    """An overlay replaces its base as a unit, and is the place of a change only if it sets the field."""
    found = read({**BASE, "prod/patch.yaml": PATCH, "prod/kustomization.yaml": f"resources: [../base]\n{overlay}"})
    assert found.omitted == ()
    [name] = replicas(found)

    assert place(found, name, replicas=3) == expected
    assert found.deployments[0].metadata.annotations == {}


def test_one_base_under_two_prefixes():
    """Each copy of a base has the overlay through which it came."""
    found = read(
        {
            **BASE,
            "a/kustomization.yaml": "resources: [../base]\nnamePrefix: a-\n",
            "b/kustomization.yaml": "resources: [../base]\nnamePrefix: b-\nreplicas: [{name: web, count: 1}]\n",
            "all/kustomization.yaml": "resources: [../a, ../b]\n",
        }
    )

    assert [place(found, name, replicas=3) for name in replicas(found)] == ["base/web.yaml:6", "b/kustomization.yaml:3"]


@pytest.mark.slow
def test_a_refused_value_has_the_line_of_its_patch():
    """A mistake that an overlay makes is named in the overlay."""
    overlay = {"prod/kustomization.yaml": "resources: [../base]\npatches: [{path: p.yaml}]\n"}
    found = read({**BASE, **overlay, "prod/p.yaml": PATCH.replace("replicas: 1", "replicas: -1")})

    assert [each.detail.partition(": is")[0] for each in found.omitted] == ["prod/p.yaml:6: spec.replicas"]


@pytest.mark.slow
def test_a_remote_base_is_fetched_only_on_request(server):
    """Without fetching, a remote base is named, its patches are passed over, and no request is made."""
    (server.folder / "db.yaml").write_text(workload("db"))
    overlay = f"resources: [../base, '{server.url}/db.yaml']\npatches: [{{path: p.yaml}}]\n"
    both = PATCH.replace("web", "db").replace("replicas: 1", "replicas: 4") + "---\n" + PATCH
    files = {**BASE, "prod/kustomization.yaml": overlay, "prod/p.yaml": both}
    found = read(files)

    assert (replicas(found), omitted(found)) == ({"web": 1}, [("base", f"{server.url}/db.yaml", "remote")])
    assert server.requests == []
    assert replicas(read(files, fetch=True)) == {"db": 4, "web": 1}


@pytest.mark.parametrize(
    "field",
    [
        "components: [URL]",
        "patches: [{path: URL}]",
        "configMapGenerator: [{name: a, behavior: merge, files: [a=URL]}]",
        "transformers: [patcher.yaml]",
        "transformers: ['{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: \"URL\"}']",
    ],
)
def test_other_remote_files_leave_the_unit_out(server, field):
    """What would change local objects from elsewhere is not guessed, and not downloaded."""
    patcher = "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: 'URL'}"
    files = {"prod/kustomization.yaml": f"resources: [../base]\n{field}\n", "prod/patcher.yaml": patcher}
    found = read({**BASE, **{name: text.replace("URL", f"{server.url}/x") for name, text in files.items()}})

    assert (omitted(found), server.requests) == ([("kustomization", "prod", "remote")], [])


def test_a_generator_with_a_remote_file(server):
    """Its object is assumed to exist, so that a dashboard does not cost the whole unit."""
    text = f"resources: [../base]\nconfigMapGenerator: [{{name: a, files: ['a={server.url}/x']}}]"
    found = read({**BASE, "prod/kustomization.yaml": text})

    assert (replicas(found), omitted(found), server.requests) == ({"web": 2}, [], [])
    assert "a is assumed to exist, although" in found.warnings[0]


def test_no_plugin_runs():
    """A generator that is a program is named and never started, and one that only decrypts Secrets is passed over."""
    function = "apiVersion: x/v1\nkind: %s\nmetadata:\n  name: a\n  annotations:\n    config.kubernetes.io/function: 'exec: {path: ./run}'\n"  # noqa: E501
    files = {"prod/a.yaml": function % "Maker", "prod/b.yaml": function % "ksops", "prod/run": "#!/bin/sh\nexit 1\n"}
    found = read({**BASE, **files, "prod/kustomization.yaml": "resources: [../base]\ngenerators: [a.yaml, b.yaml]\n"})

    assert (replicas(found), omitted(found)) == ({"web": 2}, [("generator", "a", "plugin")])


def test_files_outside_the_repository_are_not_read(repository):
    """A kustomization may take files from elsewhere in the repository, as with Flux, but from nowhere else."""
    (repository.parent / "private").write_text("a")
    generator = "resources: [../base/web.yaml]\nconfigMapGenerator: [{name: a, files: [%s]}]\n"

    assert replicas(read({"base/web.yaml": workload("web"), "a/kustomization.yaml": generator % "../base/web.yaml"}))
    for path in ("../../private", repository.parent / "private"):
        assert "is outside of" in read({"a/kustomization.yaml": generator % path}).omitted[0].detail


def test_a_failed_build_costs_only_its_unit():
    """The error of kustomize is given with the user's paths, and other units are read."""
    found = read({**BASE, "other/kustomization.yaml": "resources: [gone.yaml]\n"})

    assert (replicas(found), omitted(found)) == ({"web": 2}, [("kustomization", "other", "rendering failed")])
    assert "other/gone.yaml" in found.omitted[0].detail
    assert "clusterproof-" not in found.omitted[0].detail


@pytest.mark.slow
@needs_helm
def test_charts_in_a_kustomization():
    """A local chart of helmCharts is rendered and patched, a remote one is named, and nothing is written."""
    charts = "helmCharts:\n- {name: shop, releaseName: a, valuesInline: {web: {replicas: 3}}}\n- {name: db, repo: 'oci://db.invalid'}\n"
    found = read({**chart("app/charts/shop"), "app/kustomization.yaml": f"namePrefix: x-\n{charts}"})

    assert (replicas(found), omitted(found)) == ({"x-a-shop": 3}, [("chart", "db", "remote")])
    assert place(found, "x-a-shop", replicas=2) == "web.replicas app/kustomization.yaml:3"
    assert sorted(each.name for each in Path("app").iterdir()) == ["charts", "kustomization.yaml"]


def test_replicas_of_a_workload_in_a_remote_base(server):
    """An entry of replicas whose workload is not fetched costs nothing, and the others still count."""
    counts = "replicas: [{name: db, count: 3}, {name: web, count: 5}]\n"
    overlay = f"resources: [../base, '{server.url}/db.yaml']\nnamePrefix: x-\n{counts}"
    found = read({**BASE, "prod/kustomization.yaml": overlay})

    assert (replicas(found), omitted(found)) == ({"x-web": 5}, [("base", f"{server.url}/db.yaml", "remote")])
    assert place(found, "x-web", replicas=2) == "prod/kustomization.yaml:3"
