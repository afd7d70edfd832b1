"""Helm has no cluster here. It is told the version and the revision, and reports name what it cannot look up."""

import os
import subprocess
from pathlib import Path

import pytest
from support.harness.commands import run_command
from unit.checker.repository.repositories import ARGO, HELM, OWN, URL, chart, custom, needs_helm, read, workload, write

from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION

pytestmark = [needs_helm, pytest.mark.slow]

CHECK = ["check", "--event", "upgrade", "--cores", "1", "--try-fixes", "off"]
BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: shop-shop}}}
"""


def test_a_chart_gets_the_version_of_the_model():
    """A budget for only the default version blocks the drain, unless another version is set."""
    condition = f'{{{{ if semverCompare "~{DEFAULT_VERSION}" .Capabilities.KubeVersion.Version }}}}\n'
    assert read(chart(".") | {"templates/budget.yaml": f"{condition}{BUDGET}{{{{ end }}}}"}).pod_disruption_budgets
    assert run_command(*CHECK, "-f", ".").code == 1
    assert run_command(*CHECK, "-f", ".", "--set", "kubernetes_version=1.33").code == 0


# ---------------------------------------------------------------- lookup
ASKS = '{{- define "has.nodes" }}{{ if lookup "v1" "Node" "" "" }}yes{{ end }}{{ end }}'
HELPERS = {"templates/_helpers.tpl": ASKS + '\n{{- define "is.real" }}{{ include "has.nodes" . }}{{ end }}'}
SECRET = 'apiVersion: v1\nkind: Secret\nmetadata: {name: key}\n# {{ lookup "v1" "Secret" "default" "key" }}\n'


def test_a_budget_behind_lookup_is_named_as_missing():
    """A drill and the details of a check name it, also through named templates."""
    write(chart(".") | HELPERS | {"templates/budget.yaml": f'{{{{ if include "is.real" . }}}}\n{BUDGET}{{{{ end }}}}'})
    said = "Helm's `lookup` finds nothing, which may leave out the PodDisruptionBudget of templates/budget.yaml in"
    assert "`lookup`" not in run_command(*CHECK, "-f", ".").said
    ran = run_command(*CHECK, "-f", ".", "-v")
    assert (ran.code, said in ran.said, "may change" in ran.said) == (0, True, False), ran.said
    assert f"Assumed: {said}" in run_command("drill", "-f", ".", "--event", "rollout", "--cores", "1").said


def test_an_object_of_a_packed_subchart_is_named():
    """Under an alias too, and a subchart that is switched off is not."""
    asking = workload("db", '{{ if include "is.real" . }}3{{ else }}2{{ end }}')
    write(chart("../db", "db") | {"../db/templates/web.yaml": asking} | {f"../db/{k}": v for k, v in HELPERS.items()})
    subprocess.run(["helm", "package", "../db", "-d", "charts"], check=True, capture_output=True)
    write(chart(".", more="dependencies: [{name: db, version: 1.0.0, alias: store, condition: store.enabled}]"))
    assert "which may change db and Service db." in run_command(*CHECK, "-f", ".", "-v").said
    write({"values.yaml": "{web: {replicas: 1}, store: {enabled: false}}"})
    assert "lookup" not in run_command(*CHECK, "-f", ".", "-v").said


def test_passwords_and_unused_helpers_stay_off_the_first_screen():
    """A Secret is named only with -v, and a named template that nothing includes is not."""
    write(chart(".") | HELPERS | {"templates/secret.yaml": SECRET})
    assert "lookup" not in run_command(*CHECK, "-f", ".").said
    assert "finds no earlier passwords, which may change Secret key" in run_command(*CHECK, "-f", ".", "-v").said


# ---------------------------------------------------------------- revisions
def configured(top, level, mark="{{ .Release.Revision }}", folder="shop"):
    """Return a chart whose pods read a ConfigMap and have an annotation, beside a workload that does neither."""
    web = workload("web", 2).replace("      labels:", f'      annotations: {{mark: "{mark}"}}\n      labels:')
    web = web.replace("        image:", "        envFrom: [{configMapRef: {name: settings}}]\n        image:")
    settings = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: settings}}\ndata: {{LEVEL: {level}}}"
    place = f"../{top}/{folder}"
    templates = {"web.yaml": web, "settings.yaml": settings, "other.yaml": workload("other-{{ 1 }}", 2)}
    return chart(place) | {f"{place}/templates/{name}": text for name, text in templates.items()}


@pytest.fixture
def change(drill):
    """Return a function that writes files, and gives the text of the drill from ../old to ../new."""

    def text(files):
        write(files)
        return drill("-f", "../new", "--from", "../old", event="change").said

    return text


@pytest.mark.parametrize("folder", ["shop", "all/charts/shop"])
def test_a_revision_in_the_pod_template_restarts_the_pods(change, folder):
    """Only the workload that has it rolls out, also in a subchart, and without it the pods keep the old value."""
    for top in ("old", "new") if folder != "shop" else ():
        write({f"../{top}/all/Chart.yaml": "apiVersion: v2\nname: all\nversion: 1.0.0\ndependencies: [{name: shop}]"})
    text = change(configured("old", "info", folder=folder) | configured("new", "debug", folder=folder))
    assert ("no-restart" in text, ": 2 changed" in text) == (False, True), text
    assert "no-restart" in change(configured("old", "info", "a", folder) | configured("new", "debug", "a", folder))


def test_a_release_without_a_change_keeps_its_revision(change):
    """A change of another chart does not touch it."""
    files = configured("old", "info") | configured("new", "info") | chart("../old/db", "db") | chart("../new/db", "db")
    text = change(files | {"../new/db/values.yaml": "web: {replicas: 2}"})
    assert ": 1 changed" in text, text


@pytest.mark.parametrize(
    ("deployer", "restarts"),
    [
        (custom(HELM, "HelmRelease", "shop", chart={"spec": {"chart": "shop", "sourceRef": OWN}}), True),
        (custom(ARGO, "Application", "shop", source={"repoURL": URL, "path": "shop"}), False),
    ],
    ids=["Flux", "Argo CD"],
)
def test_only_an_upgrade_by_helm_raises_the_revision(change, deployer, restarts):
    """Argo CD renders each version as the first."""
    deployers = {f"../{top}/deploy.yaml": deployer for top in ("old", "new")}
    assert ("no-restart" not in change(configured("old", "info") | configured("new", "debug") | deployers)) == restarts


# ---------------------------------------------------------------- the bound on time
@pytest.mark.skipif(os.name != "posix", reason="the program is a shell command")
@pytest.mark.parametrize(
    ("words", "bounds"),
    [
        ([*CHECK, "--bound", "seconds=1"], ""),
        (CHECK, "bounds: {seconds: 1}"),
        (["explore", "--bound", "seconds=1"], ""),
    ],
    ids=["check", "check file", "explore"],
)
def test_a_bound_on_time_stops_a_renderer(words, bounds, monkeypatch):
    """A program that never ends gives exit code 3, and is gone afterwards."""
    monkeypatch.setattr("clusterproof.checker.answering.preparing.GRACE_SECONDS", 0.5)
    write({"clusterproof.yaml": f"sources: [{{command: 'echo $$ > pid; exec sleep 3600'}}]\n{bounds}"})
    ran = run_command(*words, "--run-commands")
    assert (ran.code, "the bound of 1 seconds ended" in ran.said) == (3, True), ran.said
    for file in Path().glob("pid"):  # a slow machine may not even start it
        with pytest.raises(ProcessLookupError):
            os.kill(int(file.read_text()), 0)
