"""Pod Security admission refuses pods according to the labels of their namespace.

Source: https://kubernetes.io/docs/concepts/security/pod-security-admission/
"""

import pytest
from support.kubernetes.clusters import deployment, pod, running_cluster

from clusterproof.models.kubernetes.explain.diagnosis.admission import refused_pods
from clusterproof.models.kubernetes.manifests import ManifestError

HOST_NETWORK = "hostNetwork: true"


def namespace(level: str, version: str = "latest") -> str:
    """Return the Namespace `default` with a policy."""
    head = "pod-security.kubernetes.io/enforce"
    labels = f"{head}: {level}, {head}-version: '{version}'"
    return f"{{apiVersion: v1, kind: Namespace, metadata: {{name: default, labels: {{{labels}}}}}}}"


@pytest.mark.parametrize(
    ("level", "spec", "pods"),
    [("privileged", HOST_NETWORK, 1), ("baseline", HOST_NETWORK, 0), ("baseline", "", 1), ("restricted", "", 0)],
)
def test_a_workload_gets_only_pods_that_its_namespace_allows(level: str, spec: str, pods: int) -> None:
    """If the namespace forbids the pods of a workload, its ReplicaSet exists,
    but its pods are refused (FailedCreate).
    """
    c = running_cluster(namespace(level), deployment(spec=spec))

    assert (len(c.replica_sets), len(c.pods)) == (1, pods)


@pytest.mark.parametrize(("profile", "pods"), [("unconfined", 0), ("runtime/default", 1), ("localhost/mine", 1)])
def test_baseline_limits_the_apparmor_annotation(profile: str, pods: int) -> None:
    """The level baseline refuses a pod whose annotation turns AppArmor off."""
    annotations = f"annotations: {{container.apparmor.security.beta.kubernetes.io/web: {profile}}}"
    web = deployment().replace("{labels: {app: web}", f"{{{annotations}, labels: {{app: web}}")

    assert len(running_cluster(namespace("baseline"), web).pods) == pods


def test_why_says_what_is_forbidden() -> None:
    """The explanation names the forbidden field, and the level and version of the policy."""
    c = running_cluster(namespace("baseline", "v1.30"), deployment(spec=HOST_NETWORK))

    violation = 'violates PodSecurity "baseline:v1.30": host namespaces (hostNetwork=true)'
    assert refused_pods(c) == [f"ReplicaSet/web-1 cannot create a pod: {violation}"]


def test_a_bare_pod_is_refused_like_any_manifest_that_the_api_server_does_not_take() -> None:
    """A bare pod that its namespace forbids is refused together with the whole manifest, in one line."""
    with pytest.raises(ManifestError, match='spec: violates PodSecurity "baseline:latest": host namespaces'):
        running_cluster(namespace("baseline"), pod(HOST_NETWORK))


@pytest.mark.parametrize(("level", "version"), [("strict", "latest"), ("baseline", "1.30")])
def test_a_policy_that_does_not_exist_is_refused(level: str, version: str) -> None:
    """Namespace labels with an unknown policy are refused, as by the API server."""
    with pytest.raises(ManifestError, match=r"metadata.labels: pod-security.kubernetes.io/enforce.* is .*; write"):
        running_cluster(namespace(level, version), deployment())
