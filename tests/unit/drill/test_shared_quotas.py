"""Changes of ResourceQuotas in clusters with several applications or namespaces."""

from __future__ import annotations

from typing import Any

from support.kubernetes.drills import drilled_together

from clusterproof.checker.drill.fixes.quota_fixes import with_shared_quotas
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

ONE_POD = """
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: 1
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec: {{containers: [{{name: web, image: web, resources: {{requests: {{cpu: 100m}}}}}}]}}
"""
QUOTA = "\n---\n{{apiVersion: v1, kind: ResourceQuota, metadata: {{name: team, namespace: {0}}}, spec: {{hard: {1}}}}}"


def proposed(text: str) -> list[ProposedFix]:
    """Return the changes that are proposed for all applications on two workers."""
    topology = managed_topology(2)
    found = applications(load_document_texts([("web.yaml", text)], None), nodes=topology.nodes, twice=["all"])
    results = drilled_together(found, topology, ("rollout", "worker-lost"))
    quotas = found[0].as_written.resource_quotas
    return [fix for own in with_shared_quotas([one.fixes for one in results], quotas) for fix in own]


def amounts(found: list[ProposedFix]) -> list[Any]:
    """Return the new amounts of the quotas, in the order in which they are written."""
    return [patch["spec"]["hard"] for each in found for patch in each.patches if patch["kind"] == "ResourceQuota"]


def test_the_changes_of_all_applications_fit_together() -> None:
    """A quota for two applications gets room for a second pod of both, and for those of two rollouts."""
    text = ONE_POD.format(name="web") + ONE_POD.format(name="api") + QUOTA.format("default", "{pods: 2, cpu: 250m}")
    found = proposed(text)

    assert amounts(found)[-1] == {"pods": 6, "cpu": "650m"}
    assert [each.rule for each in found].count("second-pod") == 2
    assert found[0].shown["spec"] == {"hard": amounts(found)[0]}


def test_a_quota_of_another_namespace_stays() -> None:
    """Of two quotas with one name, only that of the application's namespace is changed."""
    found = proposed(
        ONE_POD.format(name="web") + QUOTA.format("test", "{pods: 9}") + QUOTA.format("default", "{pods: 1}")
    )

    assert amounts(found) == [{"pods": 2}, {"pods": 3}]


def test_the_defaults_of_a_limit_range_count() -> None:
    """Pods that say nothing of memory use what a LimitRange gives them, so a quota may have no room for a new one."""
    limits = "\n---\n{apiVersion: v1, kind: LimitRange, metadata: {name: all}, spec: {limits: [%s]}}"
    default = limits % "{type: Container, default: {memory: 1Gi}}"
    found = proposed(ONE_POD.format(name="web") + default + QUOTA.format("default", "{limits.memory: 1Gi}"))

    assert amounts(found) == [{"limits.memory": "2Gi"}, {"limits.memory": "3Gi"}]


def test_the_pods_of_a_daemon_set_count() -> None:
    """A DaemonSet has a pod on each of two workers, so a quota of three pods has no room for a new one of `web`."""
    agent = """
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec: {containers: [{name: agent, image: agent}]}
"""
    text = ONE_POD.format(name="web") + agent

    assert amounts(proposed(text + QUOTA.format("default", "{pods: 3}"))) == [{"pods": 4}, {"pods": 5}]
    assert amounts(proposed(text + QUOTA.format("default", "{pods: 5}"))) == []
