"""`check --from`: what counts as changed, and what counts as new."""

import ast
import json
import subprocess
from pathlib import Path

import attrs
import pytest
from attrs import evolve
from support.harness.checkout import Checkout, parse
from support.harness.commands import run_on
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes.builder import (
    Object,
    app,
    as_text,
    autoscaler,
    budget,
    claim,
    default_class,
    env,
    limit_range,
    mounts,
    node,
    quota,
    requests,
    said,
    thing,
    webhook,
    with_metadata,
    workload,
)

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery import change
from clusterproof.checker.k8s.recovery.group_keys import GroupKeys
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.planning import events_subject
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Preparation
from clusterproof.checker.results.audit import Audit
from clusterproof.checker.results.stop_reason import INTERRUPTED

pytestmark = pytest.mark.usefixtures("in_empty_folder")

Objects = list[Object | str]

WEB, CART, BLOCKING = workload(), workload("cart"), budget(minAvailable=1)
READS_SECRET = workload("web", {"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": "s", "key": "a"}}}]})
READS_MAP = workload("web", {"env": [{"name": "A", "valueFrom": {"configMapKeyRef": {"name": "m", "key": "a"}}}]})
READS_PORT = workload("web", {"env": [{"name": "PORT", "valueFrom": {"configMapKeyRef": {"name": "m", "key": "a"}}}]})
GUARDED_CART = [app("web"), CART, webhook("web", objectSelector={"matchLabels": {"app": "cart"}})]
WITH_DISK, SCALED = workload(pod=mounts("data")), workload("web", requests(cpu="100m"))
GUARD = webhook("cart", objectSelector={"matchLabels": {"app": "web"}})
RBAC = "rbac.authorization.k8s.io/v1"
LEASES = [
    thing("Role", "r", RBAC, rules=[{"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["*"]}]),
    thing(
        "RoleBinding",
        "r",
        RBAC,
        roleRef={"kind": "Role", "name": "r"},
        subjects=[{"kind": "ServiceAccount", "name": "default", "namespace": "default"}],
    ),
]


def secret(**keys: str) -> Object:
    """Return the Secret of READS_SECRET."""
    return thing("Secret", "s", stringData=keys)


def settings(**keys: str) -> Object:
    """Return the ConfigMap of READS_MAP."""
    return thing("ConfigMap", "m", data=keys)


SAME: dict[str, tuple[Objects, Objects]] = {
    "image": ([WEB, BLOCKING], [workload("web", {"image": "web:2"}), BLOCKING]),
    "texts": ([WEB], [workload("web", env(MODE="x") | {"args": ["-v"]}, marks={"team": "a"})]),
    "value of a key": ([READS_MAP, settings(a="1")], [READS_MAP, settings(a="2")]),
    "value beside a port": ([READS_PORT, settings(a="80", b="1")], [READS_PORT, settings(a="80", b="2")]),
    "lines and a neighbour": ([WEB], [CART, budget("cart", minAvailable=1), WEB]),
    "another namespace": ([WEB], [WEB, *(with_metadata(e, namespace="b") for e in (CART, secret(a="x"), claim("c")))]),
}
CHANGED: dict[str, tuple[Objects, Objects]] = {
    "replicas": ([WEB], [workload(replicas=2)]),
    "budget": ([WEB, budget(maxUnavailable=1)], [WEB, BLOCKING]),
    "quota": ([WEB], [WEB, quota({"pods": 1})]),
    "quota of objects": ([WEB, quota({"secrets": 0})], [WEB, quota({"secrets": 0}), secret(a="x")]),
    "limit range": ([SCALED], [SCALED, limit_range(max={"cpu": "50m"})]),
    "key of a Secret": ([READS_SECRET, secret(a="x")], [READS_SECRET, secret(b="x")]),
    "key of a ConfigMap": ([READS_MAP, settings(a="1")], [READS_MAP, settings(b="1")]),
    "port in a variable": ([workload("web", env(PORT="80"))], [workload("web", env(PORT="81"))]),
    "port under any key": ([READS_PORT, settings(a="80")], [READS_PORT, settings(a="81")]),
    "client that may block its drain": (
        [*GUARDED_CART, budget("cart", maxUnavailable=1)],
        [*GUARDED_CART, budget("cart", minAvailable=1)],
    ),
    "claim": ([WITH_DISK, claim("data")], [WITH_DISK, claim("data", accessModes=["ReadWriteOnce"])]),
    "storage class": ([WITH_DISK, claim("data")], [WITH_DISK, claim("data"), default_class("rancher.io/local-path")]),
    "largest size": ([SCALED, autoscaler(1, 2)], [SCALED, autoscaler(1, 3)]),
    "declared need": ([WEB, app("cart")], [workload(marks=said(needs="cart: start")), app("cart")]),
    "argument that elects a leader": ([WEB], [workload("web", {"args": ["--leader-elect"]})]),
    "right to write Leases": ([WEB], [WEB, *LEASES]),
    "shared allowances": ([app(replicas=15)], [app(replicas=15), app("cart", replicas=15)]),
    "new webhook": ([WEB, app("cart")], [WEB, app("cart"), GUARD]),
    "pods of a webhook": ([WEB, app("cart", replicas=2), GUARD], [WEB, app("cart", replicas=1), GUARD]),
    "node": tuple([workload("web", requests(cpu=1)), node("a", size={"cpu": cpu})] for cpu in (2, 1)),
}


def plan_of(objects: Objects) -> EventPlan:
    """Return the plan for all events."""
    request = Request(manifests=("a",), texts={"a": as_text(*objects)}, events=("all",))
    return events_subject("", request, Preparation()).plan


def keys_of_web(objects: Objects) -> list[bytes]:
    """Return the keys of the groups with Deployment/web."""
    plan = plan_of(objects)
    return [GroupKeys(plan).of(each) for each in plan.groups if "Deployment/web" in each.workloads]


def compared(old: Objects, new: Objects, *words: str) -> tuple[int, dict[str, str]]:
    """Return the exit code of a change, and what each workload reads under `upgrade`."""
    Path("old.yaml").write_text(as_text(*old))
    ran = run_on(["check", "--from=old.yaml", "--event=upgrade", *words], *new)
    return ran.code, {each["workload"].partition("/")[2]: each["shown"] for each in ran.data["cells"]}


def commit() -> None:
    """Commit the current folder."""
    for words in ("init -q", "add -A", "-c user.name=a -c user.email=a@example.com commit -qm a"):
        subprocess.run(["git", *words.split()], check=True)


@pytest.mark.parametrize("name", CHANGED)
def test_the_key_has_what_can_change_a_cell(name: str) -> None:
    """That includes objects outside the group, and texts from which only a limit follows."""
    old, new = CHANGED[name]

    assert keys_of_web(old) == keys_of_web(old) != keys_of_web(new)


@pytest.mark.slow
@pytest.mark.parametrize("name", all_if_full(SAME, always=["image", "value beside a port"]))
def test_one_key_means_the_same_cells(name: str) -> None:
    """The whole check of both versions agrees where `--from` would search nothing."""
    old, new = (
        [e for e in run_on("check --event=all", *each).data["cells"] if e["workload"] == "Deployment/web"]
        for each in SAME[name]
    )

    assert keys_of_web(SAME[name][0]) == keys_of_web(SAME[name][1])
    assert old == new != []


def test_a_new_field_is_in_the_key() -> None:
    """Nobody has to list it, and a value that cannot be hashed makes its group count as changed."""
    plan = plan_of([WEB])
    wider = attrs.make_class("Wider", ["more"], bases=(WorkloadGroup,), frozen=True, eq=False, kw_only=True)
    fields, unknown = attrs.asdict(plan.groups[0], recurse=False), object()
    first, again, *others = (GroupKeys(plan).of(wider(**fields, more=each)) for each in (1, 1, 2, unknown, unknown))

    assert first == again
    assert len({first, *others}) == 4


@pytest.mark.slow
def test_no_search_reads_what_the_key_leaves_out(checkout: Checkout) -> None:
    """Steps, properties and simulations read no texts, and no objects of other groups, beyond those in the key."""
    left_out = {"image", "command_line", "environment", "annotations", "data", "written", "others"}
    left_out |= {"made", "not_modelled", "described", "facts"}
    model = ("components", "state", "decisions", "recovery", "setup/initial")
    folders = [*(f"models/kubernetes/{each}" for each in model), "properties", "checker/k8s/recovery"]
    files = (file for each in (*folders, "checker/k8s/simulator") for file in (checkout.root / each).rglob("*.py"))
    planning = (
        "group_keys",
        "planning",
        "left_out",
        "guarded_groups",
        "selection",
        "counting",
        "records",
        "stuck_jobs",
    )
    found = {
        f"{file.stem}.{each.attr}"
        for file in files
        if file.stem not in planning and file.parent.name != "admission"
        for each in ast.walk(parse(file))
        if isinstance(each, ast.Attribute) and each.attr in left_out
    }

    in_the_key = {"ports.environment", "ports.data", "missing_keys.data"}  # the variable PORT, and names of keys
    in_the_key |= {"playback.described"}  # the guess and its Service
    in_the_key |= {"shared_drains.facts"}  # which other groups may hold a drain; `--from` compares their keys
    in_the_key |= {"impossible.described", "lost_zones.described", "spared_nodes.described"}  # the nodes
    in_the_key |= {"beside_proofs.facts", "written.facts"}  # the waits, whose limits and servers a key has
    in_the_key |= {f"{each}.made" for each in ("mixing", "scenarios", "stage", "starts", "walking")}  # only moves
    in_the_key |= {f"{each}.written" for each in ("exploring", "stage", "starts")}  # the group with its servers
    in_the_key |= {"plan.described"}  # the replicas, if there are none
    beside_searches = {"spared_nodes.facts"}  # for lines of the report, and no cell
    beside_searches |= {"broken_now.described", "broken_now.facts"}  # `--from` compares what is broken now
    beside_searches |= {"playback.facts"}  # the clients of the API server, for an assumption that changes no cell
    beside_searches |= {"drains.facts"}  # unknown parts, which only add a limit to a cell that has passed
    # The account has no cells.
    beside_searches |= {"owners.described", "hindrances.described", "hindrances.facts", "hindrances.written"}
    assert found == in_the_key | beside_searches


def test_only_a_new_finding_fails() -> None:
    """An old finding of a changed group is known, and it hides no new one of another workload."""
    larger = workload("web", requests(cpu="100m"))

    assert compared([WEB, BLOCKING, CART], [larger, BLOCKING, CART]) == (0, {"web": "REFUTED", "cart": "unchanged"})
    assert compared([WEB, BLOCKING, CART], [larger, BLOCKING, CART, budget("cart", minAvailable=1)])[0] == 1


@pytest.mark.slow
def test_only_a_new_bad_object_fails() -> None:
    """It is in no group, so that nothing else has changed."""
    bad = workload("cart", replicas=-1)

    assert compared([WEB], [WEB, bad]) == (2, {"web": "unchanged"})
    assert compared([WEB, bad], [WEB, bad]) == (0, {"web": "unchanged"})
    assert compared([WEB, bad], [WEB, with_metadata(bad, namespace="b")]) == (2, {"web": "unchanged"})


@pytest.mark.slow
@pytest.mark.parametrize("what", [*only_if_full("drain-is-not-blocked", "drain"), "eviction-refused"])
@pytest.mark.parametrize(("year", "code"), [(2020, 1), (2999, 0)])
def test_an_expired_acceptance_fails(what: str, year: int, code: int) -> None:
    """It does so whether or not the group has changed, and no other group is searched for it."""
    marks = said(accept=f"{what} until {year}-01-01")
    old, new = [workload(marks=marks), BLOCKING], [workload("web", requests(cpu="100m"), marks=marks), BLOCKING]

    shown = {"web": "REFUTED" if code else "unchanged", "cart": "unchanged"}
    assert compared([*old, CART], [*old, CART]) == (code, shown)
    assert compared(old, new)[0] == code


@pytest.mark.slow
def test_other_nodes_are_a_change() -> None:
    """A revision is checked on the nodes of its time."""
    words = "--from=HEAD", "--event=upgrade", "--nodes=nodes.yaml"
    Path("app.yaml").write_text(as_text(workload(pod={"nodeSelector": {"disk": "ssd"}})))
    Path("nodes.yaml").write_text(as_text(node("a", {"disk": "ssd"}), node("b", {"disk": "ssd"})))
    commit()
    assert run_on(["check", *words], Path("app.yaml").read_text()).data["cells"][0]["unchanged"]

    Path("nodes.yaml").write_text(as_text(node("a"), node("b")))
    assert run_on(["check", *words], Path("app.yaml").read_text()).code == 1


@pytest.mark.slow
def test_after_a_broken_revision_all_is_new() -> None:
    """The report says why."""
    Path("app.yaml").write_text("{")
    commit()

    ran = run_on("check --from=HEAD --event=upgrade", WEB, BLOCKING)

    assert ran.code == 1
    assert "Every finding counts as new" in ran.out


@pytest.mark.slow
def test_an_absolute_path_is_not_compared_with_itself() -> None:
    """The check file of the revision names the file of today."""
    Path("own.yaml").write_text(json.dumps({"manifests": [str(Path("app.yaml").resolve())], "events": ["upgrade"]}))
    commit()
    Path("app.yaml").write_text(as_text(WEB, BLOCKING))

    assert main(["check", "own.yaml", "--from=HEAD", "--cores=1", "--try-fixes=off"]) == 1


@pytest.mark.slow
def test_the_comment_says_if_recovery_was_not_asked() -> None:
    """Otherwise its headline would vouch for a drain that hangs."""
    Path("old.yaml").write_text(as_text(WEB))
    run_on("check --from=old.yaml --event=upgrade --property=replicas-converge --comment=out.md", WEB, BLOCKING)

    assert all(each in Path("out.md").read_text().splitlines()[0] for each in ("replicas-converge", "not checked"))


@pytest.mark.slow
@pytest.mark.parametrize(("was_flawed", "seconds", "code"), [(True, None, 0), (False, None, 1), (True, 0.0, 3)])
def test_a_finding_is_not_new_without_the_earlier_answer(
    monkeypatch: pytest.MonkeyPatch, was_flawed: bool, seconds: float | None, code: int
) -> None:
    """The search of the new version may leave no time for the earlier one."""
    with_time_left = change.with_time_left

    def shortened(subject, bounds, preparation):
        return with_time_left(subject, attrs.evolve(bounds, seconds=seconds), preparation)

    monkeypatch.setattr(change, "with_time_left", shortened)
    Path("old.yaml").write_text(as_text(WEB, BLOCKING) if was_flawed else as_text(WEB))

    assert run_on("check --event=drain --from=old.yaml", SCALED, BLOCKING).code == code


@pytest.mark.slow
def test_a_finding_is_not_new_after_an_interrupt(monkeypatch: pytest.MonkeyPatch) -> None:
    """The earlier version is then not searched at all, but a workload that it lacks cannot have failed in it."""
    findings, audit = change.EarlierVersion.findings, Audit(cut=INTERRUPTED)
    monkeypatch.setattr(
        change.EarlierVersion,
        "findings",
        lambda self, result, *rest: findings(self, evolve(result, audit=audit), *rest),
    )
    for old, code in ((WEB, BLOCKING), 3), ((CART,), 1):
        Path("old.yaml").write_text(as_text(*old))

        assert run_on("check --event=drain --from=old.yaml", SCALED, BLOCKING).code == code
