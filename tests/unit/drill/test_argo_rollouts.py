"""Argo Rollouts are drilled with everything except new releases, which Argo Rollouts decides about."""

from __future__ import annotations

from typing import Any

from support.kubernetes.drills import drilled

from clusterproof.checker.drill.fixes.node_fixes import leave_early
from clusterproof.checker.drill.fixes.replica_fixes import second_pod
from clusterproof.checker.drill.plan.argo_rollouts import ROLLOUTS, without_namesakes
from clusterproof.checker.drill.plan.grouping import Application, applications
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

TEMPLATE = """\
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web, ports: [{containerPort: 80}]}]}
"""
ROLLOUT = (
    "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: web}\nspec:\n"
    f"  strategy: {{canary: {{steps: [{{pause: {{}}}}]}}}}\n{TEMPLATE}"
)
SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n"
DEPLOYMENT = f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\nspec:\n{TEMPLATE}"


def read(*documents: str) -> Any:
    """The manifests as a drill reads them."""
    return without_namesakes(load_document_texts([("web.yaml", "---\n".join(documents))], custom=ROLLOUTS))


def application() -> Application:
    """A Rollout with a Service."""
    (one,) = applications(read(ROLLOUT, SERVICE))
    return one


def test_pods_are_drilled_and_releases_are_not():
    """A lost worker is an outage for a single pod; a release has no answer."""
    (row,) = drilled(application(), managed_topology(workers=2), ("bad-release", "rollout", "worker-lost")).rows

    assert row.workloads == ("Rollout/web",)
    assert {name: found.grade.value for name, found in row.outcomes.items()} == {
        "bad-release": "not possible",
        "rollout": "not possible",
        "worker-lost": "down",
    }


def test_patches_contain_no_lists():
    """Kustomize replaces whole lists of custom kinds, so only other changes are patches."""
    one = application()
    (rollout,) = one.workloads

    more = second_pod(one, rollout)
    early = leave_early(one, rollout)

    assert more is not None
    assert more.patches == (
        {
            "apiVersion": "argoproj.io/v1alpha1",
            "kind": "Rollout",
            "metadata": {"name": "web"},
            "spec": {"replicas": 2},
        },
    )
    assert early is not None
    assert early.shown["tolerations"]
    assert not early.can_be_written


def test_what_is_no_workload_of_its_own():
    """A Rollout that takes its pods from a Deployment, or has the name of one, is not modelled."""
    reference = (
        ROLLOUT.partition("  selector")[0] + "  workloadRef: {apiVersion: apps/v1, kind: Deployment, name: web}\n"
    )

    for rollout in (ROLLOUT, reference):
        manifests = read(rollout, DEPLOYMENT)

        assert [type(each).__name__ for each in manifests.deployments] == ["Deployment"]
        assert [each.kind for each in manifests.others] == ["Rollout"]
