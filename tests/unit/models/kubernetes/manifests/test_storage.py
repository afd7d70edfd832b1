"""Claims, volumes and storage classes: defaults, and invalid values."""

import pytest

CLAIM = "{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: data}}, spec: {{{}}}}}\n"
CLASS = "{{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {{name: fast{}}}, provisioner: a.b{}}}\n"
VOLUME = "{{apiVersion: v1, kind: PersistentVolume, metadata: {{name: one}}, spec: {{{}}}}}\n"
MODES = "accessModes: [ReadWriteOnce]"


def test_a_claim_says_what_it_needs(load):
    """A claim without a class uses the default one, and one with an empty class uses none."""
    spec = f"{MODES}, resources: {{requests: {{storage: 1Gi}}}}"
    (default,) = load(CLAIM.format(spec)).persistent_volume_claims
    (none,) = load(CLAIM.format(f"{spec}, storageClassName: ''")).persistent_volume_claims

    assert (default.access_modes, default.storage_bytes) == (("ReadWriteOnce",), 2**30)
    assert (default.storage_class, none.storage_class) == (None, "")


def test_a_class_binds_at_once_unless_it_says_otherwise(load):
    """volumeBindingMode is Immediate by default, and an annotation makes a class the default one of the cluster."""
    (early,) = load(CLASS.format("", "")).storage_classes
    default = ", annotations: {storageclass.kubernetes.io/is-default-class: 'true'}"
    (late,) = load(CLASS.format(default, ", volumeBindingMode: WaitForFirstConsumer")).storage_classes

    assert (early.waits, early.is_default) == (False, False)
    assert (late.waits, late.is_default) == (True, True)


@pytest.mark.parametrize(
    ("document", "message"),
    [
        (CLAIM.format("resources: {requests: {storage: 1Gi}}"), "spec.accessModes: is missing; write for example"),
        (CLAIM.format(f"{MODES}, resources: {{requests: {{cpu: 1}}}}"), "requests: has no storage; write for example"),
        (
            CLAIM.format("accessModes: [ReadWriteTwice], resources: {requests: {storage: 1Gi}}"),
            '"ReadWriteTwice" is unknown; write one of ReadWriteOnce,',
        ),
        (CLASS.format("", ", volumeBindingMode: Later"), '"Later" is unknown'),
        (VOLUME.format(f"{MODES}, capacity: {{storage: 1Gi}}, local: {{path: /d}}"), "spec.nodeAffinity: is missing"),
    ],
)
def test_what_the_api_server_would_refuse_is_refused(refusal, document, message):
    """Claims, volumes and classes that the API server would refuse are refused in one line with the field and what to
    write.
    """
    assert message in refusal(document)
