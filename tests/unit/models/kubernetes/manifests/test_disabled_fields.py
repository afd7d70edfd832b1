"""Fields behind feature gates have no effect in versions in which the gate is off.

Source: pkg/features/kube_features.go
"""

import pytest
from support.kubernetes.clusters import deployment, indexed_job, manifests

from clusterproof.models.kubernetes.decisions.autoscaler import calculate_pod_requests
from clusterproof.models.kubernetes.decisions.resource_quota import constraints, pod_compute_usage
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import pod_requests
from clusterproof.models.kubernetes.manifests.disabled_fields import without_disabled_fields

ALIKE = "{topologyKey: zone, labelSelector: {matchLabels: {app: web}}, matchLabelKeys: [pod-template-hash]}"


@pytest.mark.parametrize(("version", "keys"), [("1.30", ()), ("1.31", ("pod-template-hash",))])
def test_label_keys_of_affinity_came_with_1_31(version: str, keys: tuple[str, ...]) -> None:
    """Before 1.31, matchLabelKeys in affinity has no effect, so the term applies to the pods of every revision."""
    spec = f"affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{ALIKE}]}}}}"
    (stored,) = without_disabled_fields(manifests(deployment(spec=spec)), version).deployments

    assert stored.template.spec.required_pod_anti_affinity[0].match_label_keys == keys


@pytest.mark.parametrize(("version", "rules"), [("1.30", 0), ("1.31", 1)])
def test_success_policies_came_with_1_31(version: str, rules: int) -> None:
    """Before 1.31, successPolicy has no effect, so a Job ends when all of its indexes have succeeded."""
    written = manifests(indexed_job("successPolicy: {rules: [{succeededCount: 1}]}"))
    (stored,) = without_disabled_fields(written, version).jobs

    assert len(stored.success_policy) == rules


@pytest.mark.parametrize(
    ("version", "resources", "cpu"),
    [
        ("1.33", "{requests: {cpu: 3}}", 500),
        ("1.34", "{requests: {cpu: 3}}", 3000),
        ("1.34", "{limits: {cpu: 3}}", 500),
    ],
)
def test_requests_of_whole_pods_came_with_1_34(version: str, resources: str, cpu: int) -> None:
    """From 1.34 on, the requests of a whole pod replace those of its containers."""
    web = deployment(spec=f"resources: {resources}", container="resources: {requests: {cpu: 500m}}")
    (stored,) = without_disabled_fields(manifests(web), version).deployments

    assert pod_requests(stored.template.spec)["cpu"] == cpu


@pytest.mark.parametrize(
    ("version", "limit", "unspecified", "requested"),
    [("1.33", 0, ("requests.cpu",), None), ("1.34", 2000, (), 100)],
)
def test_quotas_and_autoscalers_use_the_resources_of_whole_pods(
    version: str, limit: int, unspecified: tuple[str, ...], requested: int | None
) -> None:
    """From 1.34 on, pod-level resources are enough for a quota and an autoscaler, and their limit is charged."""
    web = deployment(spec="resources: {requests: {cpu: 100m}, limits: {cpu: 2}}")
    spec = without_disabled_fields(manifests(web), version).deployments[0].template.spec

    assert pod_compute_usage(spec)["limits.cpu"] == limit
    assert constraints(["requests.cpu"], spec) == unspecified
    assert calculate_pod_requests(spec) == requested


@pytest.mark.parametrize(
    ("hook", "version", "seconds"),
    [
        ("sleep: {seconds: 5}", "1.29", None),
        ("sleep: {seconds: 5}", "1.30", 5),
        ("exec: {command: [sleep, '5']}", "1.29", 5),
    ],
)
def test_the_sleep_action_came_with_1_30(hook: str, version: str, seconds: int | None) -> None:
    """Before 1.30, the preStop action `sleep` has no effect, while a sleep command works in all versions."""
    web = deployment(container=f"lifecycle: {{preStop: {{{hook}}}}}")
    (stored,) = without_disabled_fields(manifests(web), version).deployments

    assert stored.template.spec.containers[0].pre_stop_sleep_seconds == seconds
