"""`check` names the field to change for what never recovers, and gives no advice that the drill knows to do harm."""

import json
from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import Ran, run_command
from support.harness.effort import all_if_full
from support.kubernetes.builder import (
    Object,
    apart,
    app,
    as_text,
    budget,
    default_class,
    disk,
    mounts,
    ports,
    quota,
    said,
    scaled_object,
    service,
    spread,
    webhook,
    workload,
)

pytestmark = pytest.mark.slow

CALM = {"crash-container": 0, "stop-control-plane": 0}
ROLLOUT = {"actions": [{"rollout": "deployment/web"}]}
DRAIN = {"actions": [{"drain": "kind-worker"}]}
LOSS = {"faults": CALM | {"crash-node": 1}}
CRASH = {"faults": CALM | {"crash-container": 1}}
HOST_PORT = ports(80, hostPort=80)
SURGE = {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}
CONVERGE, DRAINS, AVAILABLE = "replicas-converge", "drain-is-not-blocked", "service-available"

FLAWS = {
    "host port": (
        [workload("web", HOST_PORT, kind="DaemonSet", updateStrategy=SURGE)],
        {"actions": [{"rollout": "daemonset/web"}]},
        CONVERGE,
        "maxSurge: 0",
    ),
    "host port of one pod": ([app("web", HOST_PORT)], ROLLOUT | {"scope": {"workers": 1}}, CONVERGE, "Recreate"),
    "disk": ([app(pod=mounts("data")), disk(), default_class()], ROLLOUT, CONVERGE, "Recreate"),
    "webhook": ([app(), webhook()], DRAIN, CONVERGE, "namespaceSelector"),
    "budget": ([app(), budget(minAvailable=1)], DRAIN, DRAINS, "maxUnavailable: 1"),
    "budget that needs a pod": (
        [app(marks=said(may_run_twice="true")), budget(minAvailable=1)],
        DRAIN,
        DRAINS,
        "replicas: 2",
    ),
    "toleration": ([workload(pod={"tolerations": [{"operator": "Exists"}]})], LOSS, CONVERGE, "tolerations"),
    "anti-affinity": ([app(pod=apart())], ROLLOUT | {"scope": {"workers": 1}}, CONVERGE, "podAntiAffinity"),
    "spread": ([workload(replicas=3, pod=spread())], DRAIN, CONVERGE, "nodeTaintsPolicy"),
    "full quota": ([app(), quota({"pods": 1})], CRASH, AVAILABLE, "Raise ResourceQuota/team"),
    "scaler": ([app(), scaled_object(minReplicaCount=1)], CRASH, AVAILABLE, "minReplicaCount: 2"),
}


def failing_check(folder: Path, objects: list[Object | str], keys: Object, name: str) -> Ran:
    """Check a property with some keys in the check file."""
    (folder / "app.yaml").write_text(as_text(*objects))
    whole = {"manifests": ["app.yaml"], "faults": CALM, "properties": sorted({name, AVAILABLE}), **keys}
    (folder / "check.yaml").write_text(json.dumps(whole))
    ran = run_command("check", str(folder / "check.yaml"), "--cores=1", "--json", str(folder / "out.json"))
    assert ran.code == 1
    return ran


def explanation(folder: Path, objects: list[Object | str], keys: Object, name: str) -> Any:
    """Return what such a check says about the refuted property."""
    found = failing_check(folder, objects, keys, name).data["properties"]
    return next(each["trace"]["#meta"]["why"] for each in found if each["name"] == name and each["trace"])


@pytest.mark.parametrize(
    "flaw", all_if_full(FLAWS, always=["host port", "disk", "budget", "anti-affinity", "full quota"])
)
def test_the_first_change_cures_the_flaw(tmp_path: Path, flaw: str) -> None:
    """The advice names the field, and the property is PROVED with its patch."""
    objects, keys, name, field = FLAWS[flaw]
    why = explanation(tmp_path, objects, keys, name)

    assert field in why["change"][0]
    assert why["trial"]["effect"] == "proved"


@pytest.mark.parametrize(
    ("objects", "keys", "words"),
    [
        ([app(pod=mounts("data")), disk()], CRASH, "it mounts the claim data"),
        ([app("redis")], CRASH, "its image is redis"),
        ([app(marks=said(may_run_twice="false"))], CRASH, "only once"),
        ([app()], CRASH | {"drill": {"once": ["web"]}}, "only once"),
        (
            [workload(kind="StatefulSet", replicas=2), service("web", {"statefulset.kubernetes.io/pod-name": "web-0"})],
            CRASH,
            "by name",
        ),
        ([workload(), service("web", {"app": "web", "writes": "here"})], CRASH, "Correct {writes: here}"),
        ([app("web", ports(8080))], CRASH, "Declare containerPort 80"),
    ],
)
def test_nothing_harmful_is_proposed(tmp_path: Path, objects: list[Object | str], keys: Object, words: str) -> None:
    """There is no patch for a second database, a wider selector or another port, and the advice says why."""
    why = explanation(tmp_path, objects, keys, AVAILABLE)

    assert [words in each for each in why["change"]] == [True]
    assert not why.get("trial")


def test_half_a_fix_names_what_it_cures(tmp_path: Path) -> None:
    """A data store gets no patch, so the trial claims a proof only for the other Service."""
    ran = failing_check(tmp_path, [app("cart"), app("redis")], CRASH, AVAILABLE)

    assert "service-available is PROVED for Service cart, and no other" in ran.screen
