"""A guess neither fails nor warns for files that only it has put together."""

from pathlib import Path

import pytest
from support.harness.commands import run_command
from unit.checker.repository.repositories import (
    chart,
    deployed,
    needs_helm,
    needs_kustomize,
    read,
    replicas,
    workload,
    write,
)

from clusterproof.checker.request.omissions import choices

PROVE = ("prove", "--event=container-crash", "--try-fixes=off", "--cores=1")


def secret(text):
    """Return the Secret `database`."""
    return f"---\n{{apiVersion: v1, kind: Secret, metadata: {{name: database}}, stringData: {{name: {text}}}}}\n"


def ingress(service):
    """Return an Ingress for a Service."""
    backend = f"{{service: {{name: {service}, port: {{number: 8080}}}}}}"
    head = f"apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {{name: {service}}}\n"
    return f"{head}spec: {{defaultBackend: {backend}}}\n"


APPLICATIONS = {
    "forum/all.yaml": workload("forum") + secret("forum"),
    "wiki/all.yaml": workload("wiki") + secret("wiki"),
}
KUSTOMIZED = {f"{each}/kustomization.yaml": "resources: [all.yaml]" for each in ("forum", "wiki")}
STAGES = {"envs/dev/web.yaml": workload("trial"), "envs/prod/web.yaml": workload("web")}


@pytest.mark.parametrize(
    ("changed", "names", "clashes"),
    [
        ({}, {"forum", "wiki/wiki"}, False),
        ({"wiki/all.yaml": workload("wiki") + secret("forum")}, {"forum", "wiki"}, False),
        ({"routes/wiki.yaml": ingress("wiki")}, {"forum/forum", "wiki"}, False),
        ({"routes/wiki.yaml": ingress("wiki"), "routes/forum.yaml": ingress("forum")}, {"forum", "wiki"}, True),
        ({"wiki/all.yaml": secret("wiki")}, {"forum"}, False),
        ({"wiki/all.yaml": workload("forum") + secret("wiki")}, {"forum"}, True),
    ],
    ids=["different", "equal", "one is tied", "both are tied", "no application", "one application"],
)
def test_two_applications_without_a_namespace(changed, names, clashes):
    """One gets a namespace of its own if they contradict each other, and nothing else joins them."""
    found = read(APPLICATIONS | changed)

    assert ({*replicas(found)}, any("given twice" in each.detail for each in found.errors)) == (names, clashes)


@pytest.mark.slow
@pytest.mark.parametrize("more", [{}, pytest.param(KUSTOMIZED, marks=needs_kustomize)])
def test_the_clash_stays_a_caveat_after_init(more):
    """The check file has the made-up namespace, and the applications clash once the user gives them the same one."""
    write(APPLICATIONS | more)
    before, _, after = run_command(*PROVE), run_command("init"), run_command(*PROVE)
    own = Path("clusterproof.yaml")
    own.write_text(own.read_text().replace("made_up_namespace: wiki", "namespace: default"))

    assert (before.code, after.code, run_command(*PROVE).code) == (0, 0, 2)
    assert all("than forum, which has its own Secret/database" in each.said for each in (before, after))


@pytest.mark.parametrize(("environment", "routes"), [("", {"web", "docs"}), ("dev", {"trial", "docs"})])
def test_routes_go_with_their_environment(environment, routes):
    """A stage that is no environment of the repository says nothing."""
    named = {"dev-ingress": "trial", "ingress.production": "web", "preview": "docs"}
    write(STAGES | {f"routes/{file}.yaml": ingress(service) for file, service in named.items()})

    assert {each.name for each in deployed(environment=environment).resources if each.kind == "Ingress"} == routes


@pytest.mark.slow
def test_init_leaves_out_the_routes_of_other_environments():
    """A route of the chosen environment still gets its warning."""
    write(STAGES | {"routes/dev-ingress.yaml": ingress("trial"), "routes/shop.yaml": ingress("gone")})
    before, _, after = run_command(*PROVE), run_command("init"), run_command(*PROVE, "--environment=prod")

    assert all(("Ingress/trial" in each.said, "Ingress/gone" in each.said) == (False, True) for each in (before, after))


@needs_helm
@pytest.mark.parametrize(("folder", "is_read"), [("templates/web", True), ("deploy", False)])
def test_a_file_among_the_templates_overrides_no_values(folder, is_read):
    """In another folder it may, although .helmignore lists it, and values beside Chart.yaml are named."""
    more = {f"{folder}/values.part.yaml": "web: {replicas: 3}", "values.large.yaml": "web: {replicas: 5}"}
    write(chart(".") | more | {".helmignore": f"{folder}/values.part.yaml"})
    found = deployed()

    assert bool(found.resources) is is_read
    assert any("values.large.yaml" in each.text for each in choices(found)) is is_read
