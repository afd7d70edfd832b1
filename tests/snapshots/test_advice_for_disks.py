"""The advice for a drain that hangs because a disk cannot leave its node."""

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import budget, disk, workload
from support.kubernetes.dumps import NODES


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
def test_other_storage_is_the_last_advice(snapshot):
    """Pods are kept apart only if each can have a node, and a further node is of no use to a local disk."""
    lines = []
    for replicas, options in ((3, ""), (4, ""), (3, "--set storage_classes=default=local")):
        objects = (
            workload("db", replicas=replicas, kind="StatefulSet", volumeClaimTemplates=[disk()]),
            budget("db", maxUnavailable=1),
        )
        ran = run_on(f"check --event upgrade --bound states=5000 {options}", *objects, nodes=NODES)
        lines += (*ran.details("placement"), *ran.details("fix"), *ran.details(""), "")

    snapshot("advice-for-disks.txt", "\n".join(lines))
