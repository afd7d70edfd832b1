"""The table of versions: known versions, refused ones, and differences between releases."""

import pytest

from clusterproof.models.kubernetes.api.versions import CHANGED_IN, Difference, accepted_version, has


@pytest.mark.parametrize(
    ("text", "version"),
    [
        ("1.29", "1.29"),
        ("v1.35.4", "1.35.4"),
        ("1.37.0-gke.100", "1.37.0"),
        ("v1.33.5+k3s1", "1.33.5"),
        ("v1.99.2", "1.99"),
    ],
)
def test_known_versions_are_read_without_what_providers_add(text: str, version: str) -> None:
    """Versions from kind images, from users and from real nodes are understood, with or without a provider's suffix."""
    assert accepted_version(text) == version


@pytest.mark.parametrize("text", ["1.28", "2.0", "0.35"])
def test_unknown_versions_are_refused_with_the_known_range(text: str) -> None:
    """An unknown version is refused with the known range."""
    with pytest.raises(ValueError, match=r"is not known; write a version from 1\.29 to 1\.38$"):
        accepted_version(text)


@pytest.mark.parametrize("text", ["", "latest", "1", "1.35.0.1", "1.35 ", "1.٣٥"])
def test_what_is_no_version_is_refused(text: str) -> None:
    """Text that is not a version is refused."""
    with pytest.raises(ValueError, match="is not a version of Kubernetes; write one from"):
        accepted_version(text)


@pytest.mark.parametrize(
    ("version", "expected"),
    [("1.34", False), ("1.35.0", True), ("1.35.3", True), ("1.35.4", False), ("1.35", False), ("1.36", False)],
)
def test_patches_turned_a_gate_off_again(version: str, expected: bool) -> None:
    """MaxUnavailableStatefulSet was on only in the first patches of 1.35, and 1.35 means its last patch."""
    assert has(version, "MaxUnavailableStatefulSet") is expected


def test_a_gate_is_on_again_later() -> None:
    """MaxUnavailableStatefulSet is on from 1.37."""
    assert has("1.37", "MaxUnavailableStatefulSet")


@pytest.mark.parametrize("difference", CHANGED_IN)
def test_every_difference_tells_known_versions_apart(difference: Difference) -> None:
    """Every difference in the table exists in some known versions and not in others."""
    assert {has(f"1.{minor}", difference) for minor in range(29, 39)} == {False, True}
