"""A diff under a template has only lines of that template."""

import re

import pytest
from unit.checker.repository.repositories import chart, needs_helm, needs_kustomize, read

from clusterproof.checker.repository.fixes.diffs import diffs_of, quoted_field
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix

pytestmark = [needs_helm, pytest.mark.slow]

SIDECAR = "      - name: {{ .Release.Name }}-side\n        image: example.org/side:1\n"
POD = "    spec:\n"


def manifests(old: str, new: str, folder: str = ".", **more: str):
    """Return the objects of a chart in whose template a text is replaced."""
    files = chart(folder)
    files[f"{folder}/templates/web.yaml"] = files[f"{folder}/templates/web.yaml"].replace(old, new, 1)
    return read({**files, **more})


def edit(found, spec) -> list[str]:
    """Return the lines of the diff for a patch of the Deployment."""
    metadata = {"name": found.deployments[0].metadata.name}
    patch = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec}
    return [
        line.strip()
        for each in diffs_of(Fix(patches=(patch,), shown=patch), found.written, ())
        for line in each.text_lines()
    ]


def of_container(name: str) -> dict[str, object]:
    """Return a patch that adds a field to a container."""
    return {"template": {"spec": {"containers": [{"name": name, "stdin": True}]}}}


def test_lines_that_a_named_template_prints_are_not_edited():
    """The same field is edited if the template has it."""
    patch = {"template": {"spec": {"nodeSelector": {"disk": None}}}}
    helper = {"templates/_nodes.tpl": '{{ define "nodes" }}disk: ssd{{ end }}'}
    included = f'{POD}      nodeSelector:\n        {{{{ include "nodes" . }}}}\n'

    assert edit(manifests(POD, included, **helper), patch) == []
    assert edit(manifests(POD, f'{POD}      nodeSelector:\n        disk: "ssd" # fast\n'), patch) == ["16 - disk: ssd"]


def test_a_computed_value_is_not_removed():
    """Its line has an action instead of the number, and is quoted as it is written."""
    found = manifests(".Values.web.replicas", "add 1 1")
    [quoted] = quoted_field(next(each for each in found.written if each.kind == "Deployment"), "spec.replicas", ())

    assert edit(found, {"replicas": 3}) == []
    assert [each.text for each in quoted.lines] == ["replicas: {{ add 1 1 }}"]


def test_the_name_of_the_only_container_is_shown_as_it_is_written():
    """Among several containers, the line of a name with an action may be that of another one."""
    alone = manifests("name: main", "name: {{ .Chart.Name }}")
    several = manifests("      - name: main\n", f"{SIDECAR}      - name: main\n")

    assert [re.sub(" +", " ", each) for each in edit(alone, of_container("shop"))] == [
        "16 | - name: {{ .Chart.Name }}",
        "+ stdin: true",
    ]
    assert edit(several, of_container("main")) == []


@needs_kustomize
def test_a_kustomization_keeps_the_template_of_its_chart():
    """The objects pass through kustomize, but their lines are still those of the template."""
    inflating = {"kustomization.yaml": "helmCharts: [{name: shop, releaseName: shop}]"}

    assert edit(manifests(".Values.web.replicas", "add 1 1", "charts/shop", **inflating), {"replicas": 3}) == []
