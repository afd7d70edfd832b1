"""NodeVolumeLimits: a node attaches only so many volumes of each CSI driver.

Source: pkg/scheduler/framework/plugins/nodevolumelimits/csi.go
"""

from collections import Counter
from math import inf

from clusterproof.models.kubernetes.api.status import ClusterStatus

Volumes = set[tuple[str, str]]
"""The driver and the name of each."""


def can_attach(node: str, new: Volumes, in_use: Volumes, status: ClusterStatus) -> bool:
    """Whether a node has room for new volumes, beside those of its pods and its VolumeAttachments."""
    attached = {*in_use, *status.attachments.get(node, ())}
    counts = Counter(driver for driver, _ in attached | new)
    return all(counts[driver] <= status.volume_limits.get((node, driver), inf) for driver, _ in new - attached)
