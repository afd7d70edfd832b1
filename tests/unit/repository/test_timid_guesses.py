"""Without a check file, a guess is called a guess, and side files neither fail the run nor become its answer."""

from __future__ import annotations

import pytest
from unit.repository.repositories import chart, needs_helm, omitted, read, replicas, workload, write

HELMFILE = "releases:\n- name: a\n  chart: ./charts/shop\n  values: [settings/a.yaml]\n"


def test_a_mistake_in_a_side_file(drill):
    """It is named, and fails the run only in a subfolder that the user has named."""
    write({"k8s/app/web.yaml": workload("web", 2), "k8s/old/bad.yaml": workload("bad", -1), ".git/config": ""})
    code, text = drill("-f", ".")

    assert (code, "k8s/old/bad.yaml:6: spec.replicas" in text, "Guessed what is deployed" in text) == (0, True, True)
    assert drill("-f", "k8s")[0] == 3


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


@needs_helm
def test_values_add_to_those_of_the_environment():
    """--values comes on top of the chart's file for production."""
    files = {**chart("shop"), "shop/values-prod.yaml": "web: {replicas: 3}", "../image.yaml": "image: a"}

    assert replicas(read(files, values=("../image.yaml",))) == {"shop-shop": 3}


def test_the_main_part_is_missing(drill, monkeypatch):
    """That comes first, and an outage of the rest is no answer."""
    write({**chart("shop"), "tools/debug.yaml": workload("debug")})
    monkeypatch.setenv("PATH", "")
    code, text = drill("-f", ".", event="container-crash")

    assert code == 3
    assert text.startswith("What seems to be the main part of this folder could not be read: shop/Chart.yaml:1")
    write({"k8s/web.yaml": workload("web")})
    assert drill("-f", ".", event="container-crash")[0] == 1


def test_a_refusal_lists_the_units_and_the_next_command(drill):
    """A form that is no valid manifest does not hide the reason."""
    write({"forms/new.yaml": "{apiVersion: v1, kind: Service, metadata: {name: }}", "clusters/eu.yaml": HELMFILE})
    code, text = drill("-f", ".")

    assert (code, "clusters/eu.yaml:1: helmfile project clusters: needs helmfile" in text) == (2, True)
    assert "Found: files forms: read helmfile project clusters: not read" in text
    assert text.endswith("Next: `clusterproof init` writes a file in which you say what is deployed.")


def test_a_manifest_with_the_suffix_of_a_template():
    """It is named, because something else renders it."""
    assert omitted(read({"k8s/production.tmpl": workload("web")})) == [("template folder", "k8s", "other tool")]
