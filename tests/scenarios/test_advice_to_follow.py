"""The advice names the real reason, the steps that the API server accepts, and the cells that it mends."""

import json
from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import Ran, run_on
from support.harness.effort import only_if_full
from support.kubernetes import dumps
from support.kubernetes.builder import (
    apart,
    as_text,
    bare_pod,
    budget,
    default_class,
    disk,
    mounts,
    postgres,
    quota,
    service,
    with_metadata,
    workload,
)
from support.kubernetes.drills import drill

from clusterproof.checker.cli import main
from clusterproof.checker.running.trials import fix_trials
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.diagnosis import admission
from clusterproof.suggested_changes import SuggestedChange

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]


STEPS = (
    "set maxSurge to 0 and maxUnavailable to 1, apply that, and then use the strategy Recreate without rollingUpdate"
)
NO_SURGE = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
RECREATE = {"type": "Recreate"}
NO_NUMBER = "has neither minAvailable nor maxUnavailable"
BLANK = {"maxUnavailable": None}
TWO_EVENTS = "--event=rollout --event=worker-lost"


def check(options: str, *objects: Any) -> Ran:
    """Check some objects, and try the fixes."""
    return run_on(f"check --try-fixes=auto {options}", *objects)


def with_disk(**spec: Any) -> list[Any]:
    """Return one pod with a network disk."""
    return [workload(pod=mounts("data"), **spec), service(), disk(), default_class()]


def test_recreate_comes_with_its_first_step() -> None:
    """All files have the step, and each of the two steps ends the hang."""
    ran = check("--event=rollout --json=a.json --html=a.html --comment=a.md", *with_disk())

    assert (ran.code, f"Stop the old pod first: {STEPS}" in ran.screen) == (1, True)
    assert all(STEPS in " ".join(Path(name).read_text().split()) for name in ("a.json", "a.html", "a.md"))
    assert [check("--event=rollout", *with_disk(strategy=each)).code for each in (NO_SURGE, RECREATE)] == [0, 0]


@pytest.mark.parametrize(("spec", "name"), [({}, "default"), ({"storageClassName": "fast"}, "fast")])
def test_the_option_for_local_disks_can_be_copied(spec: dict[str, str], name: str) -> None:
    """The assumption about disks names the user's StorageClass, and with its option the rollout no longer hangs."""
    claim, option = disk(), f"--set storage_classes={name}=local"
    objects = workload(pod=mounts("data")), claim | {"spec": claim["spec"] | spec}

    ran = check("--event=rollout --try-fixes=off -v", *objects)

    assert (ran.code, f"If they are local disks, add {option}." in ran.screen) == (1, True)
    assert check(f"--event=rollout {option}", *objects).code == 0


def test_each_missing_rollout_has_its_own_reason() -> None:
    """The full report says which field keeps each workload from rolling out."""
    by_hand = workload("db", kind="StatefulSet", updateStrategy={"type": "OnDelete"})

    said = check("--event=rollout -v", workload(), workload("held", paused=True), by_hand).screen

    assert "No rollout is checked for StatefulSet/db, because the update strategy is OnDelete." in said
    assert "No rollout is checked for Deployment/held, because the Deployment is paused." in said


@pytest.mark.parametrize(("strategy", "steps"), [({}, STEPS), ({"rollingUpdate": {"maxSurge": 1}}, None)])
def test_the_drill_has_the_step_where_it_is_needed(strategy: Any, steps: str | None) -> None:
    """A rolling update that the manifest has written is removed by every tool."""
    found = drill("rollout", *with_disk(strategy=strategy))

    assert (found.fixes["no-surge"]["steps"], STEPS in found.said) == (steps, bool(steps))


@pytest.mark.parametrize(
    ("manager", "rolling", "is_stored", "is_asked"),
    [
        ("Helm", None, False, True),
        ("kubectl", None, False, True),
        ("Helm", NO_SURGE["rollingUpdate"], False, False),
        ("Helm", {"maxSurge": "25%", "maxUnavailable": "25%"}, True, True),
        ("Helm", NO_SURGE["rollingUpdate"], True, False),
    ],
)
def test_a_change_straight_to_recreate(manager: str, rolling: Any, is_stored: bool, is_asked: bool) -> None:
    """Only those are asked who have not taken the first step, also for plain files, which the server may apply."""
    labels = {"app.kubernetes.io/managed-by": manager}
    before = {"rollingUpdate": rolling} if rolling else {}
    old, new = (with_metadata(workload(strategy=e), labels=labels) for e in (before, RECREATE))
    Path("old.yaml").write_text(as_text(with_metadata(old, uid="1", resourceVersion="1") if is_stored else old))

    ran = check("--event=rollout --from=old.yaml", new)

    assert (ran.code, f"If so, {STEPS}" in ran.screen) == (0, is_asked)


def test_a_fix_is_judged_by_its_cells() -> None:
    """The fix for a rollout is one, although a lost worker still leaves a pod Pending, and the report says both."""
    said = check(f"{TWO_EVENTS} --workers=2 --out=traces", workload(replicas=2, pod=apart())).screen

    assert "no fix" not in said
    assert "PROVED for web after rollout, and no other checked property starts to fail. However," in said
    assert "However, replicas-converge is still REFUTED after worker-lost." in said
    trace = min(Path("traces").glob("replicas-converge*.json"), key=lambda each: len(each.name))
    trial = json.loads(trace.read_text())["#meta"]["why"]["trial"]
    assert trial["still_refuted"] == [{"workload": "Deployment/web", "event": "worker-lost"}]
    assert main(["replay", str(trace)]) == 0
    assert check("--event=rollout --workers=2", workload(replicas=2, pod=apart(), strategy=NO_SURGE)).code == 0


def test_a_fix_that_breaks_a_passed_cell_is_none(monkeypatch: pytest.MonkeyPatch) -> None:
    """That holds even if the broken property is the one that the fix mends in its own cell."""
    harmful = Fix(patches=(workload(replicas=3, strategy=NO_SURGE), quota({"pods": 3})), shown={})
    monkeypatch.setattr(admission, "edit", lambda *_: SuggestedChange("Run three pods.", fixes=(harmful,)))
    monkeypatch.setattr(fix_trials, "MAX_CHECKS", 1)  # a further fix would mend that cell

    said = check(f"{TWO_EVENTS} --workers=3", workload(replicas=2, pod=apart()), quota({"pods": 2})).screen

    assert "Deployment/web REFUTED PROVED" in said
    assert "no fix" in said
    assert "Do not make this change, because replicas-converge is then REFUTED" in said


AGENT = workload("agent", kind="DaemonSet", labels={"app": "web"}, selector={"agent": "yes"})


@pytest.mark.parametrize(
    ("pods", "flawed", "mended", "reason", "advice"),
    [
        ([workload(replicas=2)], BLANK, {"maxUnavailable": 1}, NO_NUMBER, "a maxUnavailable of 1."),
        (
            [workload(replicas=2)],
            {"minAvailable": 2},
            {"maxUnavailable": 1},
            "2 healthy pods, and has 2",
            "instead of min",
        ),
        *only_if_full(
            (
                [workload(replicas=2), AGENT],
                {"maxUnavailable": 1},
                {"minAvailable": 1},
                "cannot count",
                "only minAvail",
            ),
            ([bare_pod()], {"maxUnavailable": 1}, {"minAvailable": 0}, "controllers, and finds none", "only minAvail"),
        ),
    ],
)
def test_a_blocked_drain_has_its_real_reason(
    pods: list[Any], flawed: Any, mended: Any, reason: str, advice: str
) -> None:
    """The check and the drill give the same reason, and the advice fits the budget."""
    ran = check("--event=upgrade --try-fixes=off", *pods, budget(**flawed))

    assert (ran.code, reason in ran.screen, advice in ran.screen) == (1, True, True)
    assert reason in drill("upgrade", *pods, budget(**flawed)).said
    assert "eviction-refused" not in check("--event=upgrade --try-fixes=off", *pods, budget(**mended)).screen


def test_a_dump_of_a_budget_without_a_number(tmp_path: Path) -> None:
    """The answer about one node, and the warning about the whole cluster, do not show the counts of its status."""
    status = {"currentHealthy": 2, "desiredHealthy": 0, "expectedPods": 0, "disruptionsAllowed": 0}
    pods = [*dumps.workload("web"), dumps.pod("web-a", "n1"), dumps.pod("web-b", "n2")]
    objects = [*map(dumps.node, ("n1", "n2", "n3")), *pods, dumps.budget("web", status)]

    for options in ("--event=upgrade --node=n1", "--event=rollout"):
        said = drill("", *objects, options=options).said
        assert NO_NUMBER in said
        assert "healthy pod" not in said


def test_the_budget_of_a_load_generator_gets_a_patch() -> None:
    """It blocks a drain like any other."""
    ran = check("--event=upgrade", workload("loadgenerator", replicas=2), budget("loadgenerator", **BLANK))

    assert (ran.code, "+ maxUnavailable: 1" in ran.screen, "drain-is-not-blocked is PROVED" in ran.screen) == (
        1,
        True,
        True,
    )


def test_the_budget_of_an_operator_is_not_patched() -> None:
    """The fix is a second instance, because the operator would undo a change of its budget."""
    ran = check("--event=upgrade --json=a.json", postgres(1))

    assert ran.code == 1
    assert ["spec.instances" in each for each in ran.details("fix")] == [True]
    assert "drain-is-not-blocked is PROVED" in ran.screen
    assert check("--event=upgrade", postgres(2)).code == 0
