"""Limits of resources within which no pod runs."""

from clusterproof.models.kubernetes.api import PodSpec

DISK = "ephemeral-storage"
MIN_LIMIT = 2**12
"""One page of memory or block of a disk, in bytes. A lower limit comes from a missing unit, or from m for Mi."""


def unusable_limit(spec: PodSpec) -> tuple[str, int] | None:
    """The resource and the bytes of such a limit. A limit of 0 means none for memory, but not for the disk.

    Source: pkg/kubelet/eviction/eviction_manager.go (podEphemeralStorageLimitEviction)
    """
    limits = [each.limits for each in (*spec.init_containers, *spec.containers)]
    found = [("memory", each["memory"]) for each in limits if each.get("memory")]
    if disk := [each.limits[DISK] for each in spec.containers if DISK in each.limits]:
        found.append((DISK, sum(disk)))
    return next(((resource, limit) for resource, limit in found if limit < MIN_LIMIT), None)
