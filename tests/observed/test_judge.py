"""The judge tells what is stuck on a real control plane from what is slow, and applies the fixes of `check`."""

from pathlib import Path

import pytest
from attrs import evolve
from observed.installation import Installation
from observed.judge.__main__ import check_all
from observed.judge.draw import Application
from observed.judge.events import Judge
from observed.judge.fixes import apply_fix
from observed.judge.folders import Folder, keep
from observed.judge.labels import Label, labels_of
from observed.judge.plays import Play, perform
from observed.judge.table import Table
from support.harness.effort import skip_unless_full
from support.kubernetes import builder

# In every run, test_labels.py compares the product with labels that the judge has stored.
pytestmark = [pytest.mark.slow, skip_unless_full()]

SIZE = {"cpu": "4", "memory": "8Gi", "pods": "110"}
NODES = [builder.node(f"worker-{n}", {builder.ZONE: "a"}, SIZE) for n in (1, 2)]


def test_the_table_has_each_label_and_a_fix(judge: Judge, tmp_path: Path) -> None:
    """A pod with a disk and a host port is stuck in a rollout until its fix, and waits for a lost worker."""
    web = builder.workload("web", builder.ports(80, hostPort=80) | builder.NO_PROBE, pod=builder.mounts("data"))
    folder, table = Folder(tmp_path, Application([web, builder.disk()], NODES)), Table()
    folder.prepare()
    assert check_all([folder], cores=1)

    for fix in (None, *folder.fixes()):
        for play, file in folder.files(fix).items():
            own = evolve(judge, installation=Installation(judge.installation.client, file.stem))
            keep(file, perform(own, folder.application, play, fix))
            own.installation.remove()
    table.add(folder)

    assert table.cells.keys() == {("REFUTED", Label.STUCK), ("PROVED", Label.RECOVERED), ("may wait", Label.WAITS)}
    assert (table.needed_fixes, table.failures) == ({Label.RECOVERED: 1}, [])


def test_a_fix_meets_the_running_pods(judge: Judge) -> None:
    """Removing an anti-affinity hangs, because the rule of the old pods repels the new one."""
    application = Application([builder.workload("web", builder.NO_PROBE, pod=builder.apart(), replicas=2)], NODES)
    patch = {"spec": {"template": {"spec": {"affinity": None}}}}
    edit = {"action": "patch", "kind": "Deployment", "name": "web", "type": "strategic", "patch": patch}

    outcome = perform(judge, application, Play("worker-lost"), {"nodes": [], "edits": [edit]})

    assert outcome["stuck"]["update"]["Deployment/web"].code == "unschedulable"
    assert labels_of([outcome]) == {("Deployment/web", "worker-lost"): Label.STUCK}


def test_a_recreated_workload_keeps_its_pod(installation: Installation) -> None:
    """A fix of an immutable field replaces only the StatefulSet."""
    db = builder.workload("db", builder.NO_PROBE, kind="StatefulSet", volumeClaimTemplates=[builder.disk()])
    patch = {"spec": {"podManagementPolicy": "Parallel"}}
    edit = {"action": "recreate", "kind": "StatefulSet", "name": "db", "type": "strategic", "patch": patch}
    installation.add_workers(NODES)
    installation.apply(db)
    installation.wait_until_whole()
    [before] = installation.pods()

    apply_fix(installation, Application([db], NODES), {"nodes": [], "edits": [edit]})
    installation.wait_until_whole()

    assert installation.live("StatefulSet/db")["spec"]["podManagementPolicy"] == "Parallel"
    assert [each["metadata"]["uid"] for each in installation.pods()] == [before["metadata"]["uid"]]


def test_a_slow_pod_is_not_stuck(judge: Judge) -> None:
    """The new pod is unschedulable for longer than the canary takes, but only until the old one has stopped."""
    strategy = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
    web = builder.workload("web", builder.pause(10) | builder.NO_PROBE, pod=builder.apart(), strategy=strategy)

    outcome = perform(judge, Application([web], NODES[:1]), Play("rollout"))

    assert labels_of([outcome]) == {("Deployment/web", "rollout"): Label.RECOVERED}
