"""What kubectl sends: apply with its three-way merge, and scale.

Source: staging/src/k8s.io/kubectl/pkg
"""

import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    WEB,
    after,
    changed,
    config_map,
    deployment,
    is_enabled,
    replica_set,
    running_cluster,
    service,
    small_system,
)

from clusterproof.models.kubernetes.components import (
    apiserver,
    control_plane,
    deployment_status_controller,
    faults,
    kubectl,
)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    ConfigMapId,
    PodId,
    ProcessId,
    ReplicaSetId,
    ServiceId,
    StaticPodId,
)


def applied_again(*second: str, replicas: int) -> Cluster:
    """Return a Deployment that somebody scaled, after second manifests were applied."""
    c = running_cluster(deployment(1), second=second)
    c = changed(c, "deployments", WEB, replicas=replicas)
    return after(after(c, kubectl.apply), kubectl.apply_document)


def test_documents_are_applied_in_order() -> None:
    """Documents are applied in order, each with one request."""
    (c,) = small_system(deployment(), service(), start="apply", properties=()).initial_states
    c = after(c, kubectl.apply_document)
    assert (WEB in c.deployments, c.services[ServiceId("web")].exists) == (True, False)

    assert after(c, kubectl.apply_document).services[ServiceId("web")].exists


@pytest.mark.slow
def test_applying_a_field_again_sets_it_back() -> None:
    """Applying a manifest resets a field that somebody else changed, even if both manifests have the same value."""
    assert applied_again(deployment(1, image="web:2"), replicas=3).deployments[WEB].replicas == 1


@pytest.mark.slow
def test_a_changed_field_is_sent() -> None:
    """A new image gives a new template, which the controller has not observed yet."""
    c = applied_again(deployment(2, image="web:2"), replicas=1)
    web = c.deployments[WEB]

    assert (web.replicas, web.template, web.observed) == (2, "revision 2", False)


@pytest.mark.slow
def test_another_command_is_another_template() -> None:
    """A change of a field that the model does not know also gives a new template and a rollout."""
    again = deployment(container="args: [--verbose], imagePullPolicy: IfNotPresent")
    c = running_cluster(deployment(container="imagePullPolicy: IfNotPresent"), second=[again])
    assert after(after(c, kubectl.apply), kubectl.apply_document).deployments[WEB].template == "revision 2"

    default = running_cluster(deployment(), second=[deployment(container="imagePullPolicy: IfNotPresent")])
    assert after(after(default, kubectl.apply), kubectl.apply_document).deployments[WEB].template == "revision 1"


@pytest.mark.slow
@pytest.mark.parametrize(("given", "size"), [("replicas: 3", 3), ("minReadySeconds: 0", 1)])
def test_a_replica_set_is_resized(given: str, size: int) -> None:
    """A ReplicaSet without a Deployment gets the replicas of its next manifest, or the default."""
    c = running_cluster(replica_set(2), second=[replica_set(2).replace("replicas: 2", given)])
    solo = after(after(c, kubectl.apply), kubectl.apply_document).replica_sets[ReplicaSetId("solo")]

    assert (solo.replicas, solo.observed) == (size, False)


@pytest.mark.slow
def test_each_document_is_sent_once() -> None:
    """Each document is sent once: a request without an answer is lost, and the next document is sent."""
    c = after(
        running_cluster(config_map(a="1"), deployment(1), second=[config_map(a="2"), deployment(2)]), kubectl.apply
    )
    c = after(after(c, faults.kill_process, ProcessId("kube-apiserver")), kubectl.skip_document)
    c = after(c, control_plane.start_static_pod, StaticPodId(f"kube-apiserver-{CONTROL_PLANE}"))
    c = after(c, kubectl.apply_document)

    assert (c.config_maps[ConfigMapId("settings")].version, c.deployments[WEB].replicas) == (1, 2)


@pytest.mark.slow
def test_a_scale_sends_no_resource_version() -> None:
    """`kubectl scale` sends a PATCH without a resourceVersion, which is written even if the object has changed."""
    c = after(running_cluster(deployment(), scales=(2,)), kubectl.scale, WEB, kubectl.Replicas(2))
    c = changed(c, "deployments", WEB, resource_version=c.deployments[WEB].resource_version + 5)
    c = after(c, kubectl.update_scale)

    assert (c.deployments[WEB].replicas, c.deployments[WEB].observed, c.kubectl.scaling) == (2, False, None)


@pytest.mark.slow
def test_a_scale_without_an_answer_is_given_up() -> None:
    """`kubectl scale` without an answer changes nothing, and is not repeated."""
    c = after(running_cluster(deployment(), scales=(2,)), kubectl.scale, WEB, kubectl.Replicas(2))
    assert not is_enabled(c, kubectl.abort_scale)
    c = after(after(c, faults.kill_process, ProcessId("kube-apiserver")), kubectl.abort_scale)

    assert (c.deployments[WEB].replicas, c.kubectl.scaling) == (1, None)


@pytest.mark.slow
def test_scaling_to_what_is_there_is_nothing() -> None:
    """Scaling to the current number of replicas changes nothing."""
    c = running_cluster(deployment(), scales=(1, 2))

    assert not is_enabled(c, kubectl.scale, WEB, kubectl.Replicas(1))


@pytest.mark.slow
@pytest.mark.parametrize("process", ["etcd", "kube-apiserver"])
def test_kubectl_is_refused_without_a_control_plane(process: str) -> None:
    """Without a control plane, every request of kubectl is refused and changes nothing."""
    c = after(running_cluster(deployment(), scales=(2,)), faults.kill_process, ProcessId(process))
    requests = [(kubectl.scale, WEB, 2), (kubectl.delete_pod, PodId("web-a")), (kubectl.cordon, "kind-worker")]

    assert not any(is_enabled(c, action, *arguments) for action, *arguments in requests)


@pytest.mark.slow
def test_a_bound_pod_is_deleted_gracefully_and_an_unbound_one_at_once() -> None:
    """A pod on a node is deleted with a grace period, and one without a node at once.

    Only a kubelet can confirm that a pod has stopped. Source: pkg/registry/core/pod/strategy.go (CheckGracefulDelete)
    """
    c = running_cluster(deployment())
    assert after(c, kubectl.delete_pod, PodId("web-a")).pods[PodId("web-a")].deleting
    unbound = changed(c, "pods", PodId("web-a"), node=None)

    assert PodId("web-a") not in after(unbound, kubectl.delete_pod, PodId("web-a")).pods


def test_every_write_gets_the_next_revision() -> None:
    """Every write increases the store's revision, which becomes the resourceVersion of the object."""
    c = running_cluster(deployment())
    written = after(changed(c, "deployments", WEB, observed=False), deployment_status_controller.update_status, WEB)

    assert written.etcd.revision > c.etcd.revision
    assert written.deployments[WEB].resource_version == written.etcd.revision
    assert apiserver.is_serving(written)
