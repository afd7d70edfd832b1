"""A check and a drill agree on pods that are refused, and name the same gates."""

from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command
from support.kubernetes.builder import (
    Object,
    as_text,
    default_class,
    disk,
    mounts,
    quota,
    requests,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.starts import CLASSES, REFUSED

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

CHECK = (
    "check",
    "--property=replicas-converge",
    "--try-fixes=off",
    "--fault=stop-control-plane=0",
    "--fault=crash-container=0",
)
DRILL = "drill", "--event=rollout", "--placements=0"
DATABASE = workload("db", kind="StatefulSet", replicas=2, volumeClaimTemplates=[disk()])


def ask(objects: list[Object], *words: str) -> Ran:
    """Run a command on a folder with some objects."""
    Path("app.yaml").write_text(as_text("", *objects))
    return run_command(*words, "-f", str(Path.cwd()), "--cores=1")


@pytest.mark.parametrize("command", [CHECK, DRILL], ids=["check", "drill"])
@pytest.mark.parametrize("words", REFUSED)
def test_refused_pods_fail_every_command(command: tuple[str, ...], words: str) -> None:
    """The first screen has the reason."""
    make, wrong, _ = REFUSED[words]

    ran = ask([*make(wrong), *CLASSES], *command)

    assert (ran.code, words in ran.screen) == (1, True), ran.screen


@pytest.mark.parametrize("command", [CHECK, DRILL], ids=["check", "drill"])
def test_a_runtime_class_counts_and_is_named(command: tuple[str, ...]) -> None:
    """Its overhead fills a quota; if the pods fit, its gate changes no exit code."""
    web = workload(container=requests(cpu="10m"), pod={"runtimeClassName": "sandbox"})

    assert ask([web, *CLASSES, quota({"requests.cpu": "200m"})], *command).code == 1
    ran = ask([web, *CLASSES, quota({"requests.cpu": "9"})], *command)
    assert ran.code == 0, ran.screen
    assert "web is assumed to find the container runtime on any node (runtimeClassName)" in ran.screen


@pytest.mark.parametrize(("size", "is_named"), [("1Gi", True), ("2Gi", False)])
def test_a_drill_names_a_quota_that_it_does_not_enforce(size: str, is_named: bool) -> None:
    """It does so only if the claims may exceed it."""
    assert ("ResourceQuota/team" in ask([DATABASE, quota({"requests.storage": size})], *DRILL).screen) == is_named


@pytest.mark.parametrize(("limits", "code", "is_named"), [((1, 9), 3, True), ((1, 9, 9), 0, True), ((2, 2), 0, False)])
def test_limits_on_attached_volumes(limits: tuple[int, ...], code: int, is_named: bool) -> None:
    """They are named if a node can be full, and void the proof if all but one can."""
    drivers = ([{"name": "ebs.csi.aws.com", "nodeID": "a", "allocatable": {"count": each}}] for each in limits)
    nodes = (thing("CSINode", f"n{n}", "storage.k8s.io/v1", spec={"drivers": each}) for n, each in enumerate(drivers))
    objects = [DATABASE, default_class(), *nodes]

    ran = ask(objects, *CHECK)

    assert (ran.code, "attached volumes (CSINode n0)" in ran.screen) == (code, is_named), ran.screen
    assert ("attached volumes (CSINode/n0)" in ask(objects, *DRILL).screen) == is_named


@pytest.mark.parametrize(("zones", "is_stranded"), [("east", True), ("east__west", False)])
def test_the_zone_of_a_volume(zones: str, is_stranded: bool) -> None:
    """Assumed nodes get the zones that its label names, and its pod cannot leave them."""
    spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "nfs": {"server": "a", "path": "/"}}
    volume = with_metadata(thing("PersistentVolume", "a", spec=spec), labels={"topology.kubernetes.io/zone": zones})
    objects = [workload(pod=mounts("data"), replicas=1), disk(), volume]

    assert ask(objects, *CHECK, "--workers=2", "--zones=2").code == 0
    ran = ask(objects, "drill", "--event=zone-lost", "--accept=zone-lost<=20m")
    assert ran.code == is_stranded, ran.screen
