"""Pairs of a flawed input that fails and a mended one that passes, for what the input obliges a check to answer."""

from pathlib import Path

import attrs
import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import only_if_full
from support.kubernetes import dumps
from support.kubernetes.builder import (
    apart,
    as_text,
    budget,
    claim,
    disk,
    job,
    mounts,
    quota,
    service,
    thing,
    webhook,
    with_metadata,
)
from support.kubernetes.checked_dumps import stored
from support.kubernetes.tight_clusters import limits_of, not_ready, operated, running, sized, workers

from clusterproof.checker.k8s.recovery import planning

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

LOST, UPGRADE, ROLLOUT = (f"check --event={each}" for each in ("worker-lost", "upgrade", "rollout"))
WEB = [*workers(4000, 4000), *running("web", 100, "n1")]
GADGET = thing("Gadget", "db", "example.com/v1", spec={})


def answers(ran):
    """Return the answer for each object, by its bare name."""
    return {each["object"].rpartition("/")[2]: each["answer"] for each in ran.data["account"]}


def test_each_owner_has_an_answer():
    """Rows have verdicts, counting answers for other pods, and the rest is exempt."""
    ran = run_on(LOST, *WEB, *operated("broker", 100, "n1"), job(), GADGET)

    assert ran.code == 0
    assert answers(ran) == {"web": "verdict", "broker": "capacity", "migrate": "job", "db": "unknown-kind"}
    assert "Gadget" in ran.out


def test_a_forgotten_group_fails(monkeypatch):
    """A plan that loses a workload does not pass."""
    whole_plan = planning._whole_plan

    def forgetful(*arguments):
        plan, *rest = whole_plan(*arguments)
        return attrs.evolve(plan, groups=plan.groups[1:]), *rest

    monkeypatch.setattr(planning, "_whole_plan", forgetful)
    ran = run_on(LOST, sized("web", 100), sized("api", 100))

    assert (ran.code, sorted(answers(ran).values())) == (3, ["unanswered", "verdict"])


def test_a_skipped_count_fails(monkeypatch):
    """Without the count, nothing answers for the pods of an operator."""
    monkeypatch.setattr(planning, "counted_capacity", lambda *_: iter(()))
    ran = run_on(LOST, *WEB, *operated("broker", 100, "n1"))

    assert (ran.code, answers(ran)["broker"]) == (3, "unanswered")


@pytest.mark.parametrize(
    ("option", "code"),
    [
        ("", 3),
        ("--accept=broker:unanswered", 0),
        ("--accept=web:unanswered", 3),
        ("--accept=unschedulable", 3),
        ("--workload=web", 0),
    ],
)
def test_only_the_user_closes_an_open_entry(option, code):
    """The pods of an operator keep apart, so one of them finds no node."""
    assert run_on(f"{LOST} {option}", *WEB, *operated("broker", 100, "n1", "n2", **apart("broker"))).code == code


@pytest.mark.parametrize(("volume", "code"), [(disk, 0), (claim, 1)])
def test_only_a_disk_excuses_the_pod_of_an_operator(volume, code):
    """A pod with a shared volume has to fit on another node."""
    pods = [operated("broker", 3000, "n1", "n2", **mounts(name))[n] for n, name in enumerate("ab")]

    assert run_on(LOST, *WEB, *pods, volume("a"), volume("b")).code == code


@pytest.mark.parametrize(
    "option", [*only_if_full("--fault=crash-container=1 --bound=states=50"), "--set=scheduler=highest-score"]
)
def test_no_option_hides_a_shortage(option):
    """The count does not depend on how the rows are searched."""
    assert run_on(f"{LOST} {option}", *WEB, *operated("broker", 3000, "n1", "n2")).code == 1


@pytest.mark.parametrize("spec", [{}, mounts("unread")], ids=["exact", "inexact"])
def test_an_accepted_row_does_not_excuse_an_operator(spec):
    """Both lack a node after the same loss."""
    objects = *workers(4000, 4000), *running("web", 1500, "n1", "n2"), *operated("broker", 2000, "n1", "n2", **spec)

    assert [
        run_on(f"{LOST} --accept={each}", *objects).code
        for each in ("web:worker-lost", "web:unschedulable", "unschedulable")
    ] == [1, 1, 0]


def test_the_only_node_is_exempt_under_all():
    """Only the named event fails."""
    named, exempt = (run_on(each, sized("web", 100), nodes=workers(4000)) for each in (LOST, "check --event=all"))

    assert (named.code, named.data["findings"][0]["codes"]) == (1, ["only-node"])
    assert run_on(f"{LOST} --workers=1", sized("web", 100)).code == 1
    assert run_command("check", "--explain=only-node").out.startswith("only-node: ")
    assert (exempt.code, {each["answer"] for each in exempt.data["account"]}) == (0, {"verdict", "only-node"})


def test_an_unknown_kind_limits_only_counts_and_idle_budgets():
    """A dump shows its pods, and assumed nodes suffice for them."""
    web = sized("web", 100)
    plain = run_on(LOST, *WEB, GADGET), run_on(UPGRADE, web, GADGET)
    limited = run_on(LOST, web, GADGET, nodes=workers(4000, 4000)), run_on(UPGRADE, web, GADGET, budget("db"))

    assert [limits_of(each.cell()) for each in (*plain, *limited)] == [set(), set(), *[{"unmodelled-program"}] * 2]


def test_an_unrelated_kind_excuses_no_selector():
    """The Service contradicts the workload of its name."""
    assert run_on(ROLLOUT, sized("web", 100), service(selector={"app": "wbe"}), GADGET).code == 1


@pytest.mark.parametrize(("used", "code"), [("1", 0), ("2", 3)])
def test_a_quota_counts_pods_that_the_input_lacks(used, code):
    """Its status shows whether the surge pod fits."""
    assert run_on(ROLLOUT, sized("web", 100), quota({"pods": "2"}) | {"status": {"used": {"pods": used}}}).code == code


def test_an_unreadable_budget_beside_the_nodes_stays_open():
    """It can hinder only a drain."""
    dump = [*WEB, budget("other", minAvailable="many")]

    assert [run_on(each, sized("web", 100), nodes=dump).code for each in (UPGRADE, LOST)] == [3, 0]


def test_a_claim_that_is_being_deleted_stops_new_pods():
    """The running pod still has it."""
    web, *pods = running("web", 100, "n1", pod=mounts("data"))
    claims = stored(claim("data")), with_metadata(stored(claim("data")), deletionTimestamp=dumps.ago(60))

    assert [run_on(LOST, *workers(4000, 4000), stored(web), *pods, each).code for each in claims] == [0, 3]


def test_running_pods_do_not_answer_for_fewer_replicas():
    """The budget blocks once the manifest is applied."""
    dump = [*workers(4000, 4000), *running("web", 100, "n1", "n2", "n2")]

    assert [run_on(UPGRADE, sized("web", 100, n), budget(minAvailable=1), nodes=dump).code for n in (1, 2)] == [3, 0]


@pytest.mark.parametrize(("replicas", "policy", "code"), [(1, "Fail", 3), (2, "Fail", 0), (1, "Ignore", 0)])
def test_a_pod_that_the_manifest_removes_saves_no_webhook(replicas, policy, code):
    """After the loss of its only pod, the webhook would refuse the replacement."""
    dump = [*workers(4000, 4000, 4000), *running("web", 100, "n1", "n2", pod=apart("web"))]
    objects = sized("web", 100, replicas, pod=apart("web")), service("web"), webhook(failurePolicy=policy)

    assert run_on(LOST, *objects, nodes=dump).code == code


@pytest.mark.parametrize(
    ("guarded", "replicas", "code"),
    [({}, 1, 3), ({}, 2, 0), *only_if_full(({"app": "api"}, 0, 3), ({"app": "api"}, 1, 0))],
)
def test_a_pod_that_the_manifest_removes_saves_no_client(guarded, replicas, code):
    """A webhook stays away if it refuses its own pod or has none, also if only its client is selected."""
    dump = [*workers(4000, 4000, 4000), *running("web", 100, "n1", "n2", pod=apart("web"))]
    guard = service("web"), webhook(failurePolicy="Fail", objectSelector={"matchLabels": guarded})
    objects = sized("web", 100, replicas, pod=apart("web")), sized("api", 100), *guard

    assert run_on(f"{LOST} --workload=api", *objects, nodes=dump).code == code


@pytest.mark.parametrize(("after", "code"), [(1, 3), (2, 0)])
def test_an_entry_that_was_open_hides_no_further_change(after, code):
    """Both versions of a webhook have fewer replicas than run now."""
    dump = [*workers(4000, 4000, 4000, 4000), *running("web", 100, "n1", "n2", "n3", pod=apart("web"))]
    guard = service("web"), webhook(failurePolicy="Fail")
    old, new = (sized("web", 100, n, pod=apart("web")) for n in (2, after))
    Path("old.yaml").write_text(as_text(old, *guard))

    assert run_on(f"{LOST} --from=old.yaml", new, *guard, nodes=dump).code == code


@pytest.mark.parametrize(("before", "after", "code"), [(2, 1, 3), (1, 2, 0), (1, 1, 0)])
@pytest.mark.parametrize(("words", "other"), [(LOST, webhook(failurePolicy="Fail")), (UPGRADE, budget(minAvailable=1))])
def test_a_change_that_opens_an_entry_has_no_answer(words, other, before, after, code):
    """The searches of both versions are equal, because they have the pods that run now."""
    dump = [*workers(4000, 4000, 4000), *running("web", 100, "n1", "n2", pod=apart("web"))]
    old, new = ((sized("web", 100, n, pod=apart("web")), service("web"), other) for n in (before, after))
    Path("old.yaml").write_text(as_text(*old))

    assert run_on(f"{words} --from=old.yaml", *new, nodes=dump).code == code


def test_an_unselected_pod_on_a_dead_node_needs_no_answer():
    """No event moves it."""
    *up, down = workers(4000, 4000, 4000)

    ran = run_on(LOST, sized("web", 100), nodes=[*up, not_ready(down), *running("db", 100, "n3")])

    assert answers(ran)["db"] == "selection"
