"""What `clusterproof drill` says about a repository."""

import json
from pathlib import Path

import pytest
from unit.checker.repository.repositories import (
    HELM,
    SOURCE,
    chart,
    custom,
    needs_helm,
    needs_kustomize,
    workload,
    write,
)

from clusterproof.checker.cli import main

REMOTE = custom(SOURCE, "HelmRepository", "charts", url="https://charts.invalid") + custom(
    HELM,
    "HelmRelease",
    "db",
    chart={"spec": {"chart": "db", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}},
)
BASE = {"base/kustomization.yaml": "resources: [web.yaml]\n", "base/web.yaml": workload("web")}


@pytest.mark.slow
def test_what_is_not_drilled_is_counted(drill):
    """The first lines and the JSON count what is missing, no outage is unqualified, and only --strict fails."""
    operated = custom("k8s.keycloak.org/v2alpha1", "Keycloak", "login") + custom("example.org/v1", "Widget", "a")
    write({"web.yaml": workload("web", 2), "more.yaml": REMOTE + operated})
    ran = drill("-f", ".", "--json", "../out.json")
    coverage = json.loads(Path("../out.json").read_text())["coverage"]

    assert "; skipped 1 HelmRelease not downloaded (--fetch); 1 Keycloak" in ran.said
    assert "Not simulated: Widget." in ran.said
    assert "no outage in what was drilled" in ran.said
    assert [(each["name"], each["reason"]) for each in coverage["not_drilled"]] == [
        ("db", "remote"),
        ("login", "operator"),
    ]
    assert (ran.code, drill(".", "--strict").code, coverage["complete"]) == (0, 3, False)


@pytest.mark.slow
def test_a_complete_drill(drill):
    """If everything is drilled, the answer comes first and --strict passes."""
    write({"web.yaml": workload("web", 2)})
    ran = drill("-f", ".", "--strict")

    assert (ran.code, "Simulated 1 event: no outage." in ran.said) == (0, True)


@pytest.mark.slow
def test_a_refused_object(drill):
    """The rest is drilled, and the exit code is 2 only if the object is deployed."""
    write({"k8s/web.yaml": workload("web", 2), "tests/bad.yaml": workload("bad", -1)})
    assert drill("-f", ".").code == 0

    write({"k8s/bad.yaml": workload("bad", -1)})
    ran = drill("-f", ".")
    assert (ran.code, "error[refused]: k8s/bad.yaml:6: spec.replicas: " in ran.said, "skipped 1" in ran.said) == (
        2,
        True,
        True,
    )


@pytest.mark.slow
def test_an_event_that_cannot_happen(drill):
    """A drill in which no event can happen does not pass."""
    write({"web.yaml": workload("web", 2)})
    ran = drill("-f", ".", "--workers", "3", "--zones", "1", event="zone-lost")

    assert (ran.code, "Nothing was simulated, because this cannot happen here: zone-lost." in ran.said) == (2, True)


def test_a_service_that_never_answers_fails_with_any_event(drill):
    """A container that never starts cannot crash, and its Service is down all the same."""
    never = workload("web").replace("      containers:", "      nodeName: gone\n      containers:")
    write({"web.yaml": never.replace("port: 8080\n---", "port: nothing\n---")})

    assert drill("-f", ".", event="container-crash").code == 1


@pytest.mark.slow
def test_a_missing_key_stops_a_workload(drill):
    """A container that needs a key which its ConfigMap lacks never starts."""
    variable = "        env: [{name: A, valueFrom: {configMapKeyRef: {name: a, key: b}}}]\n        readinessProbe:"
    settings = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {c: d}}"
    write({"web.yaml": workload("web", 2).replace("        readinessProbe:", variable), "settings.yaml": settings})

    assert drill("-f", ".").code == 1


@pytest.mark.slow
def test_environments_are_named(drill):
    """The report says which environment it is about, the units can be listed, and a wrong name is refused."""
    write({f"k8s/{name}/web.yaml": workload("web", 2) for name in ("dev", "prod")})

    assert drill("-f", ".").said.startswith("PASSED in 2 environments: prod, dev.")
    assert "Environment: prod. Others, guessed from file names: dev" in drill("-f", ".", "--environment", "prod").said
    assert drill("-f", ".", "--list-units", "--environment", "dev").said.startswith(
        "files k8s/dev read files k8s/prod not read: it seems to belong to another environment"
    )
    misspelt = drill("-f", ".", "--environment", "prdo")
    assert (misspelt.code, misspelt.said) == (
        2,
        "clusterproof: --environment: there is no environment 'prdo'; did you mean prod?",
    )


@pytest.mark.slow
def test_a_missing_program(drill, monkeypatch):
    """Without helm the report says where to get it and drills the rest, and a check file never asks for it."""
    write({**chart("chart"), "web.yaml": workload("web", 2), "all.clusterproof.yaml": "manifests: .\n"})
    monkeypatch.setenv("PATH", "")

    assert "skipped 1 chart because helm is not installed (see https:" in drill(".").said
    assert "1 chart because `manifests` starts no program" in drill("all.clusterproof.yaml").said
    assert "there is nothing to drill: chart/Chart.yaml:1: chart chart: helm is not installed" in drill("chart").said


@pytest.mark.slow
@needs_helm
def test_a_change_of_a_chart_names_its_key(drill):
    """The report names the key of the values and the line of the template."""
    write(chart("."))
    text = drill("-f", ".", event="container-crash").said

    assert "--> values.yaml:3 (web.replicas)" in text
    assert "there is no chart here" in drill("-f", "values.yaml", "--values", "values.yaml").said


@pytest.mark.slow
@needs_helm
def test_a_trace_of_a_chart_is_rendered_again(monkeypatch, capsys):
    """A counterexample of a rendered folder replays, and without helm it says what is missing."""
    write(chart("chart"))
    assert main(["check", "-f", "chart", "--fault", "crash-container=1", "--out", "../out", "--cores", "1"]) == 1
    (trace,) = Path("../out").glob("*.json")
    assert main(["replay", str(trace)]) == 0
    monkeypatch.setenv("PATH", "")

    assert main(["replay", str(trace)]) == 2
    assert "helm" in capsys.readouterr().err


@pytest.mark.slow
@needs_kustomize
@pytest.mark.parametrize(
    ("overlay", "says"),
    [
        ("namePrefix: a-\nnamespace: shop\n", "Built with kustomize and drilled again: all changes work."),
        (
            "replicas:\n- {name: web, count: 1}\n",
            "so make it in prod/kustomization.yaml:3, which overrides the component. Run two pods.",
        ),
    ],
)
def test_written_fixes_are_built_and_drilled(drill, overlay, says):
    """A fix is said to work only if it does in the user's kustomization, which stays as it is."""
    write({**BASE, "prod/kustomization.yaml": f"resources: [../base]\n{overlay}"})
    text = drill("-f", ".", "--twice", "all", "--write-fixes", "prod/fixes", event="container-crash").said

    assert "add this to prod/kustomization.yaml: components: [fixes]" in text
    assert text.endswith(says)
    assert "components" not in Path("prod/kustomization.yaml").read_text()


@pytest.mark.slow
@needs_kustomize
def test_each_kustomization_gets_its_own_fixes(drill):
    """Changes for several kustomizations and plain files are separate components, which are tried together."""
    write(
        {**BASE, "a/kustomization.yaml": "resources: [../base]\nnamePrefix: a-\n", "plain/cart.yaml": workload("cart")}
    )
    text = drill("-f", ".", "--twice", "all", "--write-fixes", "fixes", event="container-crash").said

    assert sorted(each.name for each in Path("fixes").iterdir()) == ["for-a", "for-other-manifests"]
    assert text.endswith("all changes work.")


@pytest.mark.slow
@needs_helm
def test_the_fixes_of_a_chart_are_values(drill):
    """The report shows them, and each release gets a file, which is tried with helm."""
    releases = "sources: [{chart: shop, namespace: a, values: a.yaml}, {chart: shop, namespace: b, release: b}]"
    write({**chart("shop"), "a.yaml": "web: {replicas: 1}", "clusterproof.yaml": releases})
    text = drill("--twice", "all", "--write-fixes", "fixes", event="container-crash").said

    assert "web: {replicas: 2}" in text
    assert "merge fixes/for-shop/fixed-values.yaml into the values in a.yaml" in text
    assert [each.read_text() for each in Path("fixes").glob("*/*")] == ["web:\n  replicas: 2\n"] * 2
    assert text.endswith("Built with helm and drilled again: all changes work.")
    assert "fixed-values.yaml exists" in drill("--write-fixes", "fixes").said


@pytest.mark.slow
@needs_helm
@pytest.mark.parametrize("replicas", ["1", "{{ sub .Values.web.replicas 2 }}"])
def test_a_fix_that_no_value_makes(drill, replicas):
    """If the template has a constant or computes the field, its line is named, and nothing is written."""
    write({**chart("."), "templates/web.yaml": workload("{{ .Chart.Name }}", replicas)})
    write({"values.yaml": "web: {replicas: 3}"})
    text = drill("-f", ".", "--twice", "all", "--write-fixes", "fixes", event="container-crash").said

    assert "by hand (templates/web.yaml:6), because no value of the chart was found for it" in text
    assert not Path("fixes").exists()
