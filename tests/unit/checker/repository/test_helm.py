"""Charts, rendered with the real helm."""

import json
import subprocess
from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    HELM,
    SOURCE,
    chart,
    custom,
    needs_helm,
    omitted,
    place,
    read,
    replicas,
    write,
)

pytestmark = needs_helm

THREE = "web:\n  replicas: 3\n"


@pytest.mark.slow
def test_values_come_from_the_user_the_environment_or_the_chart():
    """The strongest values count, and a change belongs to their key."""
    assert place(read(chart(".")), "shop-shop", replicas=2) == "web.replicas values.yaml:3"
    assert replicas(read({"values-dev.yaml": "web: {replicas: 5}"})) == {"shop-shop": 1}
    assert replicas(read({}, environment="dev")) == {"shop-shop": 5}
    assert place(read({"values-prod.yaml": THREE}), "shop-shop", replicas=2) == "web.replicas values-prod.yaml:2"
    found = read({"mine.yaml": "\nweb: {replicas: 4}"}, values=("mine.yaml",))
    assert (replicas(found), place(found, "shop-shop", replicas=2)) == ({"shop-shop": 4}, "web.replicas mine.yaml:2")


@pytest.mark.slow
def test_values_of_any_size_count():
    """Helm 4.2 drops a values file of exactly 4096 bytes that has no line end."""
    values = {"web": {"replicas": 4}, "note": ""}
    values["note"] = "x" * (4096 - len(json.dumps(values)))

    assert replicas(read({**chart("."), "mine.yaml": json.dumps(values) + "\n"}, values=("mine.yaml",))) == {
        "shop-shop": 4
    }


@pytest.mark.slow
def test_a_comment_is_no_part_of_an_object():
    """Its lines may look like keys."""
    files = chart(".")
    files["./templates/web.yaml"] = "{{/*\nLicence: ours\n*/}}\n" + files["./templates/web.yaml"].lstrip()

    assert read(files).deployments[0].source.line == 4


@pytest.mark.slow
def test_fields_without_a_key_belong_to_the_template():
    """A field that is not rendered has its key if the template has one, and other fields have the template's line."""
    files = chart(".")
    optional = "      {{- with .Values.tolerations }}\n      tolerations:\n        {{- toYaml . | nindent 8 }}\n      {{- end }}\n"  # noqa: E501
    files["./templates/web.yaml"] = files["./templates/web.yaml"].replace("---\n", f"{optional}---\n")
    condition = "spec:\n  {{- if not .Values.off }}\n  {{- end }}\n  replicas"
    files["./templates/web.yaml"] = files["./templates/web.yaml"].replace("spec:\n  replicas", condition)
    found = read({**files, "./values.yaml": "web: {replicas: 1}\ntolerations: []\n"})

    assert place(found, "shop-shop", template={"spec": {"tolerations": [{"key": "a"}]}}) == "tolerations values.yaml:2"
    probe = {"containers": [{"name": "main", "readinessProbe": {"periodSeconds": 1}}]}
    assert place(found, "shop-shop", template={"spec": probe}) == "templates/web.yaml:20"


@pytest.mark.slow
def test_local_dependencies_need_no_build():
    """An umbrella chart is the only unit, its values have the alias, and the repository stays as it is."""
    parts = "dependencies: [{name: part, alias: cart, version: 1.0.0, repository: 'file://../part'}]\n"
    files = {
        **chart("all", more=parts),
        **chart("part", "part"),
        "all/values.yaml": f"{THREE}cart:\n  web: {{replicas: 2}}",
    }
    found = read(files)

    assert replicas(found) == {"shop-cart": 2, "shop-shop": 3}
    assert place(found, "shop-cart", replicas=4) == "cart.web.replicas all/values.yaml:4"
    assert not Path("all/charts").exists()


@pytest.mark.slow
def test_a_chart_that_needs_values():
    """A chart that fails with its defaults says what it needs."""
    needs = {**chart("."), "templates/check.yaml": '# {{ required "set a password" .Values.password }}'}
    [missing] = read(needs).omitted

    assert missing.advice.startswith("needs the value password; ")
    assert "set a password" in missing.advice


@pytest.mark.slow
def test_charts_that_ask_for_kinds():
    """A chart that chooses an apiVersion by the kinds of the cluster gets the current one."""
    version = '{{ if .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }}v1{{ else }}v1beta1{{ end }}'
    budget = (
        f"apiVersion: policy/{version}\nkind: PodDisruptionBudget\nmetadata: {{name: a}}\nspec: {{minAvailable: 1}}"
    )

    assert len(read({**chart("."), "templates/budget.yaml": budget}).pod_disruption_budgets) == 1


@pytest.mark.slow
def test_remote_charts_are_fetched_only_on_request(server):
    """Dependencies, releases and schemas in a repository are named without a request, and rendered on request."""
    write(chart("../db", "db"))
    for words in (["package", "../db", "-d", server.folder], ["repo", "index", server.folder]):
        subprocess.run(["helm", *words], check=True, capture_output=True)
    needed = f"- {{name: db, version: 1.0.0, repository: '{server.url}'}}\n"
    unneeded = needed.replace("}", ", alias: spare, condition: spare.enabled}")
    source = {"kind": "HelmRepository", "name": "charts"}
    release = custom(
        HELM, "HelmRelease", "b", chart={"spec": {"chart": "db", "sourceRef": source}}, values={"web": {"replicas": 2}}
    )
    files = {
        **chart("shop", more=f"dependencies:\n{needed}{unneeded}"),
        "shop/values.yaml": f"{THREE}spare: {{enabled: false}}\n",
        "shop/values.schema.json": f'{{"$ref": "{server.url}/schema.json"}}',
        "flux/b.yaml": release + custom(SOURCE, "HelmRepository", "charts", url=server.url),
    }
    found = read(files)

    assert replicas(found) == {"shop-shop": 3}
    assert (omitted(found), server.requests) == ([("HelmRelease", "b", "remote"), ("chart", "db", "remote")], [])
    found = read({}, fetch=True)
    assert (replicas(found), omitted(found)) == ({"apps/b-db": 2, "shop-db": 1, "shop-shop": 3}, [])
    assert place(found, "b-db", replicas=3) == "web.replicas flux/b.yaml:5"


@pytest.mark.slow
def test_links_that_leave_the_repository_are_not_followed(repository):
    """A template cannot print a file of the user's through a link."""
    (repository.parent / "private").write_text("secret")
    Path("link").symlink_to(repository.parent / "private")
    settings = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: "{{ .Files.Get "link" }}"}\n'

    assert read({**chart("."), "templates/a.yaml": settings}).config_maps[0].data == {"a": ""}
