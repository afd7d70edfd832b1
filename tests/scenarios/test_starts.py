"""A check and a drill agree on pods that are refused, and name the same gates."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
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

from clusterproof.checker.cli import main

pytestmark = pytest.mark.slow

CHECK = (
    "check",
    "--property=replicas-converge",
    "--try-fixes=off",
    "--fault=stop-control-plane=0",
    "--fault=crash-container=0",
)
DRILL = "drill", "--event=rollout", "--placements=0"
DATABASE = workload("db", kind="StatefulSet", replicas=2, volumeClaimTemplates=[disk()])

Ask = Callable[..., tuple[int, str]]


@pytest.fixture
def ask(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Ask:
    """Return a function that gives the exit code and the screen for a folder with some objects."""

    def asked(objects: list[Object], *words: str) -> tuple[int, str]:
        (tmp_path / "app.yaml").write_text(as_text("", *objects))
        code = main([*words, "-f", str(tmp_path), "--cores=1"])
        return code, " ".join(capsys.readouterr().out.split())

    return asked


@pytest.mark.parametrize("command", [CHECK, DRILL], ids=["check", "drill"])
@pytest.mark.parametrize("words", REFUSED)
def test_refused_pods_fail_every_command(ask: Ask, command: tuple[str, ...], words: str) -> None:
    """The first screen has the reason."""
    make, wrong, _ = REFUSED[words]

    code, screen = ask([*make(wrong), *CLASSES], *command)

    assert (code, words in screen) == (1, True), screen


@pytest.mark.parametrize("command", [CHECK, DRILL], ids=["check", "drill"])
def test_a_runtime_class_counts_and_is_named(ask: Ask, command: tuple[str, ...]) -> None:
    """Its overhead fills a quota; if the pods fit, its gate changes no exit code."""
    web = workload(container=requests(cpu="10m"), pod={"runtimeClassName": "sandbox"})

    assert ask([web, *CLASSES, quota({"requests.cpu": "200m"})], *command)[0] == 1
    code, screen = ask([web, *CLASSES, quota({"requests.cpu": "9"})], *command)
    assert code == 0, screen
    assert "web is assumed to find the container runtime on any node (runtimeClassName)" in screen


@pytest.mark.parametrize(("size", "is_named"), [("1Gi", True), ("2Gi", False)])
def test_a_drill_names_a_quota_that_it_does_not_enforce(ask: Ask, size: str, is_named: bool) -> None:
    """It does so only if the claims may exceed it."""
    assert ("ResourceQuota/team" in ask([DATABASE, quota({"requests.storage": size})], *DRILL)[1]) == is_named


@pytest.mark.parametrize(("limits", "code", "is_named"), [((1, 9), 3, True), ((1, 9, 9), 0, True), ((2, 2), 0, False)])
def test_limits_on_attached_volumes(ask: Ask, limits: tuple[int, ...], code: int, is_named: bool) -> None:
    """They are named if a node can be full, and void the proof if all but one can."""
    drivers = ([{"name": "ebs.csi.aws.com", "nodeID": "a", "allocatable": {"count": each}}] for each in limits)
    nodes = (thing("CSINode", f"n{n}", "storage.k8s.io/v1", spec={"drivers": each}) for n, each in enumerate(drivers))
    objects = [DATABASE, default_class(), *nodes]

    found, screen = ask(objects, *CHECK)

    assert (found, "attached volumes (CSINode n0)" in screen) == (code, is_named), screen
    assert ("attached volumes (CSINode/n0)" in ask(objects, *DRILL)[1]) == is_named


@pytest.mark.parametrize(("zones", "is_stranded"), [("east", True), ("east__west", False)])
def test_the_zone_of_a_volume(ask: Ask, zones: str, is_stranded: bool) -> None:
    """Assumed nodes get the zones that its label names, and its pod cannot leave them."""
    spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "nfs": {"server": "a", "path": "/"}}
    volume = with_metadata(thing("PersistentVolume", "a", spec=spec), labels={"topology.kubernetes.io/zone": zones})
    objects = [workload(pod=mounts("data"), replicas=1), disk(), volume]

    assert ask(objects, *CHECK, "--workers=2", "--zones=2")[0] == 0
    code, screen = ask(objects, "drill", "--event=zone-lost", "--accept=zone-lost<=20m")
    assert code == is_stranded, screen
