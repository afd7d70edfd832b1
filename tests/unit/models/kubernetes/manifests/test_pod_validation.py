"""Label keys, pod-level resources and mounts are validated as each version of Kubernetes does."""

import pytest
from support.kubernetes.builder import read
from support.kubernetes.validation import ACCEPTED, ON_APPLY, PODS, TEMPLATES, outcome

from clusterproof.models.kubernetes.manifests.errors import ManifestError


@pytest.mark.parametrize("name", TEMPLATES)
def test_outcomes_in_1_34(name: str) -> None:
    """Each workload is accepted, refused on apply, or gets no pod, as on a real API server."""
    expected, *objects = TEMPLATES[name]
    assert outcome("1.34", *objects) == expected


@pytest.mark.parametrize(
    ("name", "version", "expected"),
    [
        ("spread: key in selector", "1.33", ON_APPLY),
        ("spread: key that pods lack", "1.33", ON_APPLY),
        ("spread: key twice", "1.33", ACCEPTED),
        ("required: key in selector", "1.30", ACCEPTED),
        ("required: key in selector", "1.31", PODS),
        ("required: mismatch without selector", "1.30", ACCEPTED),
        ("limit below requests", "1.33", ACCEPTED),
        ("request above limit", "1.33", ACCEPTED),
        ("windows", "1.33", ACCEPTED),
        ("huge pages alone in a container", "1.29", ON_APPLY),
        ("default request beside a written one", "1.36", PODS),
        ("default request beside a written one", "1.37", ACCEPTED),
        ("limit below requests", "1.37", PODS),
    ],
)
def test_outcomes_in_other_versions(name: str, version: str, expected: str) -> None:
    """A version without a feature drops its fields, and the order of merging, defaults and validation has changed."""
    assert outcome(version, *TEMPLATES[name][1:]) == expected


@pytest.mark.parametrize(
    ("name", "field"),
    [
        ("required: match and mismatch", "requiredDuringSchedulingIgnoredDuringExecution[0].mismatchLabelKeys"),
        ("limit below a container's", "spec.template.spec.resources.limits.cpu"),
        ("huge pages alone in a container", "containers[0].resources"),
        ("two mounts at one path", "volumeMounts[1].mountPath"),
    ],
)
def test_a_refusal_names_its_field(name: str, field: str) -> None:
    """The error has the path of the field that has to change."""
    with pytest.raises(ManifestError) as raised:
        read(TEMPLATES[name][1])
    assert raised.value.field.endswith(field)
