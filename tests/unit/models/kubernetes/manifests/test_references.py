"""References of containers: a volume must exist, and a key is needed before the container starts."""

import pytest
from support.kubernetes.clusters import manifests, pod, stateful_set

from clusterproof.models.kubernetes.api.other import KeyRef
from clusterproof.models.kubernetes.manifests.errors import ManifestError

VOLUMES = "volumes: [{name: data, emptyDir: {}}, {name: cache, emptyDir: {}}]"


def bare(container: str, spec: str = "") -> str:
    """Return a pod with this container."""
    further = f", {spec}" if spec else ""
    containers = f"containers: [{{name: web, image: i, {container}}}]"
    return f"{{apiVersion: v1, kind: Pod, metadata: {{name: p}}, spec: {{{containers}{further}}}}}"


def keys(container: str, spec: str = "") -> list[str]:
    """Return the keys that the container needs."""
    return [f"{ref.kind}/{ref.name} {ref.key}" for ref in manifests(bare(container, spec)).pods[0].spec.required_keys]


@pytest.mark.parametrize(
    ("mounts", "spec", "says"),
    [
        ("volumeMounts: [{name: data, mountPath: /d}]", "", 'there is no volume "data"; add it to spec.volumes'),
        ("volumeMounts: [{name: dta, mountPath: /d}]", VOLUMES, 'no volume "dta"; write one of data, cache'),
        ("", VOLUMES.replace("cache", "data"), "is given twice"),
        ("volumeDevices: [{name: disk, devicePath: /d}]", VOLUMES, 'there is no volume "disk"'),
    ],
)
def test_a_mount_of_a_volume_that_is_not_there_is_refused(mounts: str, spec: str, says: str) -> None:
    """A mount of a volume that does not exist is refused, as by the API server,
    with the place and the existing names.
    """
    with pytest.raises(ManifestError) as caught:
        manifests(bare(mounts, spec))

    assert says in str(caught.value)
    assert ".volume" in str(caught.value)


def test_the_claims_of_a_stateful_set_are_volumes() -> None:
    """The pods of a StatefulSet can mount its claims by the names of their templates."""
    asked = "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
    claim = f"volumeClaimTemplates: [{{metadata: {{name: data}}, spec: {asked}}}]"
    mounted = stateful_set(spec=claim).replace("image: ", "volumeMounts: [{name: data, mountPath: /d}], image: ", 1)

    assert manifests(mounted).stateful_sets
    with pytest.raises(ManifestError):
        manifests(mounted.replace("{name: data}, spec", "{name: other}, spec"))


@pytest.mark.parametrize(
    ("container", "spec", "expected"),
    [
        ("env: [{name: A, valueFrom: {configMapKeyRef: {name: c, key: a}}}]", "", ["ConfigMap/c a"]),
        ("env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: a}}}]", "", ["Secret/s a"]),
        ("env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: a, optional: true}}}]", "", []),
        ("env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: a}}}, {name: A, value: x}]", "", []),
        ("", "volumes: [{name: v, configMap: {name: c, items: [{key: a, path: b}]}}]", ["ConfigMap/c a"]),
        ("", "volumes: [{name: v, secret: {secretName: s, items: [{key: a, path: b}]}}]", ["Secret/s a"]),
        ("", "volumes: [{name: v, secret: {secretName: s, optional: true, items: [{key: a, path: b}]}}]", []),
        (
            "",
            "volumes: [{name: v, projected: {sources: [{secret: {name: s, items: [{key: a, path: b}]}}]}}]",
            ["Secret/s a"],
        ),
        ("envFrom: [{secretRef: {name: s}}]", "", []),
    ],
)
def test_the_keys_that_a_container_needs(container: str, spec: str, expected: list[str]) -> None:
    """A container needs the keys of its variables and files, except optional ones; of two equal variables the last
    counts.
    """
    assert keys(container, spec) == expected


def test_a_secret_is_read_for_its_keys_alone() -> None:
    """Only the keys of a Secret are read, and its values are not kept."""
    secret = "{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {a: aHVzaA==}, stringData: {b: hush}}"
    (read,) = manifests(secret, pod()).secrets

    assert read.keys == {"a", "b"}
    assert "hush" not in repr(read)
    assert str(KeyRef("Secret", "s", "c")) == "Secret/s has no key c"
