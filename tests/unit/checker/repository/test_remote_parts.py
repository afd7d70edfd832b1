"""A guess answers for the repository's own workloads, and gives no answer if all of them need a download."""

from pathlib import Path

import pytest
from support.harness.commands import run_command
from unit.checker.repository.repositories import (
    ARGO,
    HELM,
    SOURCE,
    chart,
    custom,
    deployed,
    flux,
    needs_helm,
    workload,
    write,
)

CHARTS = "https://charts.invalid"
WEB = {"k8s/web.yaml": workload("web", 2)}
NEEDS_LIBRARY = chart("shop", more=f"dependencies: [{{name: common, version: 1.0.0, repository: '{CHARTS}'}}]") | {
    "shop/templates/web.yaml": '{{ include "common.deployment" . }}'
}
BLOCKS_DRAINS = """---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: helm, namespace: flux-system}
spec: {minAvailable: 1, selector: {matchLabels: {app: helm-controller}}}
"""


def applications(*names):
    """Return a file of Applications for remote charts."""
    sources = ({"repoURL": CHARTS, "chart": each, "targetRevision": "1.0.0"} for each in names)
    return {"argo/all.yaml": "".join(custom(ARGO, "Application", each["chart"], source=each) for each in sources)}


def bootstrapped(namespace="flux-system"):
    """Return the files of a cluster with three controllers of Flux and a remote chart."""
    names = ("helm-controller", "kustomize-controller", "source-controller")
    controllers = (workload(each).replace("\n  name:", f"\n  namespace: {namespace}\n  name:") for each in names)
    source = {"chart": "nats", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}
    release = custom(HELM, "HelmRelease", "nats", chart={"spec": source})
    return {
        "cluster/flux.yaml": "---\n".join(controllers) + flux("apps", "apps"),
        "apps/nats.yaml": release + custom(SOURCE, "HelmRepository", "charts", url=CHARTS),
    }


def prove(*words, event="container-crash"):
    """Prove the current folder under one event."""
    return run_command("prove", *words, f"--event={event}", "--try-fixes=off", "--cores=1")


@pytest.mark.parametrize(
    ("files", "missing"),
    [
        (applications("a", "b", "c") | WEB, []),
        (applications("a", "b"), ["a", "b"]),
        (applications("a") | {"k8s/db.yaml": custom("postgresql.cnpg.io/v1", "Cluster", "db", instances=3)}, []),
        (bootstrapped() | WEB, []),
        (bootstrapped(), ["nats"]),
        (bootstrapped("shop"), []),
    ],
    ids=["own", "none", "operator", "own beside Flux", "only Flux", "namesakes of Flux"],
)
def test_remote_parts_are_essential_only_without_own_workloads(files, missing):
    """Their number does not matter, and Flux's controllers are not the repository's own."""
    write(files)

    assert [each.name for each in deployed().missing] == missing


@pytest.mark.slow
def test_own_workloads_get_an_answer():
    """One line says what needs --fetch, and only --strict fails for it."""
    write(applications("a", "b", "c") | WEB)
    ran = prove()

    assert ran.code == 0
    assert "Not checked without --fetch: 3 Applications (a, b and c)." in ran.out.splitlines()
    assert prove("--strict").code == 3


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "parts"), [(applications("a", "b"), "2 Applications (a and b)"), (bootstrapped(), "1 HelmRelease (nats)")]
)
def test_one_line_without_own_workloads(files, parts):
    """Nothing else is said, and `init` does not turn it into a pass."""
    write(files)
    ran = prove()
    run_command("init")

    assert (ran.code, ran.out, prove().code) == (2, "", 2)
    assert ran.err.splitlines() == [
        f"clusterproof: nothing was checked, because none of your workloads was read; add --fetch to download {parts}"
    ]


@pytest.mark.slow
@needs_helm
def test_init_keeps_a_pass_and_a_declared_source_fails():
    """A chart that gives nothing without its download becomes optional."""
    write(NEEDS_LIBRARY | WEB)
    before, _, after = prove(), run_command("init"), prove()
    own = Path("clusterproof.yaml")
    own.write_text(own.read_text().replace("optional: true", ""))

    assert (before.code, after.code, prove().code) == (0, 0, 2)


@pytest.mark.slow
@needs_helm
def test_a_change_that_makes_a_chart_remote_gets_no_answer():
    """The earlier version had its workload, so the rest cannot pass for it."""
    write({f"../old/{name}": text for name, text in (chart("shop") | WEB).items()} | NEEDS_LIBRARY | WEB)

    assert prove("--from", "../old").code == 2


@pytest.mark.slow
def test_the_controllers_of_flux_take_one_row_unless_they_fail():
    """They are not counted among the workloads, and -v still has each."""
    write(bootstrapped() | WEB)
    passed, verbose = prove(event="drain"), prove("-v", event="drain")
    write({"cluster/budget.yaml": BLOCKS_DRAINS})
    failed = prove(event="drain")

    assert "1 workload and Flux's controllers, under drain" in passed.said
    assert "Deployment/web PROVED Flux's controllers PROVED" in passed.said
    assert "Deployment/flux-system/source-controller PROVED" in verbose.said
    assert failed.code == 1
    assert "Deployment/flux-system/helm-controller REFUTED" in failed.said
    assert "Flux's other controllers PROVED" in failed.said
