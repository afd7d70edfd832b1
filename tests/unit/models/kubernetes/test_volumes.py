"""Volumes limit the nodes of pods: where they can be used, and which pod has them.

Source: https://kubernetes.io/docs/concepts/storage/persistent-volumes/
"""

from typing import Any

import pytest
from support.kubernetes.clusters import (
    CLAIMED,
    USED,
    WORKER,
    claim,
    deployment,
    running_cluster,
    small_system,
    stateful_set,
)

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.explain.diagnosis.starting import pods_never_started
from clusterproof.models.kubernetes.explain.narration import unschedulable_pods

LOCAL, NETWORK = ("local disk",), ("network disk",)
DRAIN = {"drains": [WORKER], "actions": {"drain": 1}}
ROLLOUT = {"rollouts": 1, "actions": {"rollout": 1}}


def storage_class(provisioner: str, further: str = "volumeBindingMode: WaitForFirstConsumer") -> str:
    """Return StorageClass/fast."""
    head = "apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}"
    return f"{{{head}, provisioner: {provisioner}, {further}}}"


def volume(name: str, node: str, storage: str = "1Gi") -> str:
    """Return a PersistentVolume on the disk of a node."""
    term = f"{{matchExpressions: [{{key: kubernetes.io/hostname, operator: In, values: [{node}]}}]}}"
    spec = (
        f"capacity: {{storage: {storage}}}, accessModes: [ReadWriteOnce], storageClassName: fast, local: {{path: /d}}, "
        f"nodeAffinity: {{required: {{nodeSelectorTerms: [{term}]}}}}"
    )
    return f"{{apiVersion: v1, kind: PersistentVolume, metadata: {{name: {name}}}, spec: {{{spec}}}}}"


def converges(*documents: str, **options: Any) -> Verdict:
    """Return the verdict on replicas-converge, with two workers."""
    system = small_system(*documents, workers=2, properties=["replicas-converge"], **options)
    verdicts = {each.verdict for each in check_system(system).properties}
    return Verdict.REFUTED if Verdict.REFUTED in verdicts else verdicts.pop()


@pytest.mark.slow
@pytest.mark.parametrize(("storage", "verdict"), [(LOCAL, Verdict.REFUTED), (NETWORK, Verdict.PROVED)])
def test_a_local_disk_keeps_a_drained_pod_waiting(storage: Any, verdict: Verdict) -> None:
    """After a drain, the pod of a StatefulSet can use its network disk on another node, but not its local disk."""
    assert converges(stateful_set(1, spec=CLAIMED), storage=storage, **DRAIN) is verdict


@pytest.mark.slow
@pytest.mark.parametrize(("storage", "verdict"), [(LOCAL, Verdict.PROVED), (NETWORK, Verdict.REFUTED)])
def test_a_network_disk_keeps_the_new_pod_of_a_rollout_waiting(storage: Any, verdict: Verdict) -> None:
    """In a rollout with a network disk, a new pod on another node waits forever for the disk of the old one."""
    assert converges(deployment(spec=USED), claim(), storage=storage, **ROLLOUT) is verdict


@pytest.mark.slow
def test_recreate_hands_the_disk_over() -> None:
    """With the strategy Recreate, a Deployment with a network disk can be rolled out."""
    recreated = deployment(spec=USED, strategy="{type: Recreate}")

    assert converges(recreated, claim(), **ROLLOUT) is Verdict.PROVED


@pytest.mark.slow
def test_a_lost_node_keeps_its_disk() -> None:
    """The replacement of a pod on a lost node never starts, because the disk stays attached to the lost node."""
    documents = (deployment(spec=USED), claim())

    assert converges(*documents, faults={"crash-node": 1}) is Verdict.REFUTED
    assert converges(deployment(), faults={"crash-node": 1}) is Verdict.PROVED


@pytest.mark.slow
@pytest.mark.parametrize("action", ["delete_node", "taint_out_of_service"])
def test_a_node_that_is_given_up_loses_its_disk(action: str) -> None:
    """After the user has given up a lost node, its disk is attached to the replacement after six minutes."""
    system = small_system(
        stateful_set(1, spec=CLAIMED),
        workers=2,
        faults={"crash-node": 1},
        actions={action.replace("_", "-"): 1},
        targets={action: (WORKER,)},
        only_if_down=[(action, WORKER)],
        properties=["lost-pods-are-replaced"],
    )

    assert {each.verdict for each in check_system(system).properties} == {Verdict.PROVED}


@pytest.mark.slow
def test_many_nodes_can_use_a_shared_file_system() -> None:
    """With ReadWriteMany, a rollout works on any node."""
    assert converges(deployment(spec=USED), claim(modes="ReadWriteMany"), **ROLLOUT) is Verdict.PROVED


def test_kind_makes_no_volume_for_many_nodes() -> None:
    """The provisioner of kind refuses ReadWriteMany, so the pod waits for its volume forever."""
    c = running_cluster(deployment(spec=USED), claim(modes="ReadWriteMany"), storage=LOCAL)

    assert any("didn't find available persistent volumes to bind" in line for line in unschedulable_pods(c))


@pytest.mark.slow
def test_one_pod_at_a_time_has_a_claim_with_read_write_once_pod() -> None:
    """With ReadWriteOncePod, a second pod cannot start while the first one runs, not even on the same node."""
    documents = (deployment(2, spec=USED), claim(modes="ReadWriteOncePod"))

    assert converges(*documents, storage=LOCAL) is Verdict.REFUTED
    assert converges(deployment(1, spec=USED), documents[1], storage=LOCAL) is Verdict.PROVED


@pytest.mark.slow
@pytest.mark.parametrize(
    ("provisioner", "verdict"),
    [
        ("rancher.io/local-path", Verdict.REFUTED),
        ("ebs.csi.aws.com", Verdict.PROVED),
        ("nfs.csi.k8s.io", Verdict.PROVED),
    ],
)
def test_the_class_says_where_volumes_are(provisioner: str, verdict: Verdict) -> None:
    """The StorageClass in the manifests decides where volumes can be used, and not the default of the cluster."""
    documents = (deployment(spec=USED), claim("storageClassName: fast"), storage_class(provisioner))

    assert converges(*documents, storage=LOCAL, **DRAIN) is verdict


@pytest.mark.slow
def test_a_volume_of_the_manifests_belongs_to_one_claim() -> None:
    """A local volume belongs to only one claim, so the second of two pods never gets a volume."""
    static = storage_class("kubernetes.io/no-provisioner")
    wanted = stateful_set(2, spec=CLAIMED.replace("1Gi}}}", "1Gi}}, storageClassName: fast}"))

    assert converges(wanted, static, volume("one", WORKER)) is Verdict.REFUTED
    assert converges(wanted, static, volume("one", WORKER), volume("two", WORKER)) is Verdict.PROVED
    assert converges(wanted, static, volume("one", WORKER), volume("two", WORKER, storage="1Mi")) is Verdict.REFUTED


@pytest.mark.slow
def test_local_disks_that_no_manifest_describes_exist() -> None:
    """A class without a provisioner has a disk on every node, unless the manifests contain volumes of that class."""
    wanted = stateful_set(2, spec=CLAIMED.replace("1Gi}}}", "1Gi}}, storageClassName: fast}"))

    assert converges(wanted, storage_class("kubernetes.io/no-provisioner")) is Verdict.PROVED


@pytest.mark.slow
def test_a_volume_that_waits_for_no_pod_may_be_in_the_wrong_place() -> None:
    """With volumeBindingMode Immediate, a local volume may be created on a node on which its pod cannot run."""
    documents = (
        deployment(spec=f"{USED}, nodeSelector: {{kubernetes.io/hostname: {WORKER}}}"),
        claim("storageClassName: fast"),
    )

    assert converges(*documents, storage_class("rancher.io/local-path")) is Verdict.PROVED
    assert converges(*documents, storage_class("rancher.io/local-path", "reclaimPolicy: Retain")) is Verdict.REFUTED


@pytest.mark.slow
def test_what_nobody_said_about_volumes_is_assumed_once() -> None:
    """Assumptions name the default StorageClass, and the claims and classes that are assumed to exist."""
    system = small_system(
        deployment(spec=USED),
        stateful_set(1, spec=CLAIMED.replace("1Gi}}}", "1Gi}}, storageClassName: fast}")),
        storage=(*LOCAL, *NETWORK),
        workers=2,
        properties=(),
    )
    says = [line for line in system.assumptions if "StorageClass" in line or "Claim" in line]

    assert [line.partition(",")[0] for line in says] == [
        "The default StorageClass is unknown",
        "PersistentVolumeClaim/data is not in the manifests",
        "StorageClass/fast is not in the manifests",
    ]


@pytest.mark.slow
def test_a_diagnosis_says_who_has_the_disk() -> None:
    """The explanation names the claim, the node that has its disk, and a solution."""
    system = small_system(deployment(2, spec=USED), claim(), workers=2, properties=())
    apart = next(c for c in system.initial_states if len({pod.node for pod in c.pods.values()}) == 2)

    (found,) = pods_never_started(apart)
    assert "Multi-Attach error: the volume of PersistentVolumeClaim/data is on kind-worker" in found.happened[0]
    assert "Give each pod its own volume" in found.change[0]


@pytest.mark.slow
def test_clusters_without_claims_have_no_state_of_them() -> None:
    """Volumes that do not limit any pod add no fields to the state."""
    assert len(running_cluster(deployment()).claims) == 0
    assert len(running_cluster(deployment(spec=USED), claim(modes="ReadWriteMany")).claims) == 0
