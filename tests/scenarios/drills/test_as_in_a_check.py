"""The drill takes the events and settings that `check` does, and means the same by them."""

import pytest
from support.kubernetes.builder import app, as_text, claim, mounts, webhook
from support.kubernetes.drills import drill_cells

from clusterproof.checker.cli import main

pytestmark = pytest.mark.slow

MOUNT = {"volumeMounts": [{"name": "data", "mountPath": "/data"}]}
ON_A_DISK = as_text(
    app("web", MOUNT, replicas=1, pod=mounts("data")),
    claim("data", accessModes=["ReadWriteOnce"], storageClassName="fast"),
)


@pytest.mark.parametrize("operations", [["CREATE"], ["CREATE", "DELETE"], ["*"]])
def test_no_webhook_keeps_its_pods_through_a_restart_of_all(operations: list[str]) -> None:
    """It can refuse a deletion, but no loss."""
    rules = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": operations, "resources": ["pods"]}]
    found = drill_cells("all-pods-restart", app(), webhook(rules=rules))

    assert (found.code, [each["code"] for each in found.data["causes"]]) == (1, ["pod-refused"])


def test_all_means_the_default_events() -> None:
    """It also overrides those of a check file, and cannot stand beside another event."""
    files = {"clusterproof.yaml": "{sources: [all.yaml], drill: {events: rollout}}"}
    default = drill_cells("", app()).rows["web"]["events"]

    assert drill_cells("all", app()).rows["web"]["events"] == default
    assert drill_cells("", app(), options="-f .", files=files).rows["web"]["events"].keys() == {"rollout"}
    assert drill_cells("all", app(), options="-f .", files=files).rows["web"]["events"] == default
    assert "--event all includes the other events" in drill_cells("all rollout", app()).err


@pytest.mark.parametrize(("kind", "code"), [("zonal", 1), ("shared", 0)])
def test_the_setting_answers_for_a_storage_class(kind: str, code: int) -> None:
    """The question is gone."""
    found = drill_cells("rollout", ON_A_DISK, options=f"--set storage_classes=fast={kind}")

    assert (found.code, found.warned("disk-kind")) == (code, [])


def test_a_tiny_limit_is_not_left_to_the_drill(tmp_path, capsys) -> None:
    """The drill does not simulate it either, so `check` does not recommend the drill."""
    (tmp_path / "all.yaml").write_text(app("web", {"resources": {"limits": {"memory": 512}}}))

    assert main(["check", "-f", str(tmp_path / "all.yaml"), "--event=rollout", "--cores=1"]) == 1
    assert "this check does not cover whether its pods run" in " ".join(capsys.readouterr().out.split())


def test_the_question_assumes_the_disks_of_a_check() -> None:
    """The drill passes what `check` refutes."""
    found = drill_cells("rollout", ON_A_DISK)

    assert (found.code, len(found.warned("disk-kind"))) == (0, 1)
    assert "This assumes that the StorageClass fast makes network disks" in found.said
    assert "does no harm" not in found.said
