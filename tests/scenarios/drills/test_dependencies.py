"""What a drill makes of workloads that need each other: cells, exit codes and stories."""

from typing import Any

import pytest
from support.kubernetes.builder import RECREATE, app, budget, env, ingress, init, postgres, probe, said, thing, webhook
from support.kubernetes.drills import drill, drill_cells, workers

pytestmark = pytest.mark.slow

DB = app("db", kind="StatefulSet")
WAITS_FOR_DB = init("until nc -z db 80; do sleep 1; done")


@pytest.mark.parametrize(
    ("callers", "outcome", "key"),
    [
        ([app("web", needs="api"), app("api", needs="db")], "down", "fails_with"),
        ([app("web", needs="api"), app("api", needs="web, db")], "down", "fails_with"),
        ([app("web", env(DB_HOST="db"), needs="api"), app("api", needs="db")], "down", "fails_with"),
        ([app("web", needs="api"), app("api", env(DB_HOST="db"))], "some", "may_fail_with"),
        ([app("web", env(API_HOST="api")), app("api", needs="db")], "some", "may_fail_with"),
        ([app("web", needs="api: readiness"), app("api", needs="db")], "some", "may_fail_with"),
    ],
    ids=["a chain", "a circle", "beside a guess", "a guess last", "a guess first", "through a probe"],
)
def test_an_outage_passes_only_along_certain_edges(callers: list[str], outcome: str, key: str) -> None:
    """One guess on the way makes the whole way a guess."""
    cell = drill_cells("rollout", *callers, DB, options=workers(2)).cell()

    assert (cell["outcome"], "Service/db" in cell[key]) == (outcome, True)


def test_a_part_of_the_requests_fails_with_one_of_two_workloads() -> None:
    """A Service goes down only if all workloads behind it need the other one, and never with its callers."""
    canary = app("canary", selector={"app": "web", "track": "canary"}).partition("\n")[0]

    found = drill_cells(
        "rollout", app("web", needs="db"), canary, app("db", kind="StatefulSet", needs="api"), app("api")
    )

    assert (found.outage(), found.cell()["partly_seconds"] >= found.cell("db")["seconds"]) == (("some", 0), True)
    assert (found.outage("api"), found.cell("api")["fails_with"]) == (("some", 0), [])


def test_an_outage_and_a_stuck_upgrade_are_two_findings() -> None:
    """The cell has both, and neither an accepted outage nor one in the baseline hides the budget."""
    apps = app("web", needs="db", replicas=2), app("db")
    blocked = *apps, budget(minAvailable=2)

    def since(earlier: Any, *objects: Any) -> Any:
        return drill_cells(
            "upgrade", *objects, options=f"{workers(2)} --baseline=b", files={"b": earlier.files["drill.json"]}
        )

    down = drill_cells("upgrade", *apps, options=workers(2))
    stuck = drill_cells("upgrade", app("web", replicas=2), *blocked[1:], options=workers(2))
    both, accepted = (
        drill_cells("upgrade", *blocked, options=f"{workers(2)} {a}") for a in ("", "--accept=upgrade<=30s")
    )

    assert (accepted.code, both.cell()["outcome"], bool(both.cell()["stuck"])) == (1, "down", True)
    assert "PodDisruptionBudget/web forbids the eviction" in accepted.said
    assert [since(earlier, *blocked).code for earlier in (down, stuck, both)] == [1, 1, 0]


def test_a_guess_fails_no_build() -> None:
    """A declared dependency fails a build that accepts the outage of the database, and a guessed one does not."""
    guessed, declared = (
        drill("rollout", web, DB, options="--accept 'db: any<=1m' -v")
        for web in (app("web", env(DATABASE_URL="postgres://db/shop")), app("web", needs="db"))
    )

    assert (guessed.code, declared.code) == (0, 1)
    assert "web may fail with db (DATABASE_URL, all.yaml:1)." in guessed.said
    assert declared.cell()["story"][0]["text"] == "web needs db (declared, all.yaml:1)"
    assert [declared.cell(name)["fails_with"] for name in ("web", "db")] == [["Service/db"], []]


def test_a_guess_forbids_no_outage() -> None:
    """If a guessed Service never answers, nothing says that the others keep answering."""
    found = drill("rollout", app("web", env(DB_HOST="db")), app("db", pod={"schedulingGates": [{"name": "never"}]}))

    assert "may affect web" in found.said
    assert "no outage" not in found.said


def test_a_dependent_points_at_the_fix_of_its_service() -> None:
    """The finding about web has the fix that helps db."""
    found = drill("rollout", app("web", needs="db"), app("db", strategy=RECREATE, replicas=2), options="--twice=all")

    web, db = found.data["findings"]
    assert db["change"]
    assert (web["change"], web["line"]) == (f"db: {db['change']}", db["line"])


def test_the_fix_of_a_service_ends_the_outage_of_those_that_probe_it() -> None:
    """With a second pod of api, no outage of web is said to remain."""
    web = app("web", probe("readiness", "curl", "api"), replicas=2)

    found = drill("container-crash", web, app("api"), options="--twice=all")

    assert found.cell()["fails_with"] == ["Service/api"]
    assert found.titles == ["error[single-replica]: api has 1 replica"]


@pytest.mark.parametrize(("startup", "outcome", "causes"), [("20s", "some", []), ("60s", "down", ["Service/db"])])
def test_a_liveness_probe_takes_all_pods_down(startup: str, outcome: str, causes: list[str]) -> None:
    """A restart of db kills the containers that ask it, unless it is back before the third probe."""
    web = app("web", probe("liveness", "redis-cli", "-h", "db", "ping"), replicas=2)

    cell = drill_cells("rollout", web, DB, options=f"--set statefulset/db.startup={startup}").cell()

    assert (cell["outcome"], cell["fails_with"]) == (outcome, causes)


def test_a_crash_loop_without_end_stays_down() -> None:
    """While db never returns, web counts as down, and the remedy is that of db."""
    found = drill_cells("worker-lost", app("web", probe("liveness", "curl", "db"), replicas=2), DB, options=workers(3))

    assert (found.cell()["outcome"], found.cell()["action"]) == ("never", found.cell("db")["action"])
    assert "db, which it needs, stops answering" in found.cell()["story"][0]["text"]


def test_a_need_at_the_start_matters_only_to_new_pods() -> None:
    """The crash of db does nothing to web, but a web that is lost together with db waits for it."""
    found = drill_cells("container-crash worker-lost", app("web", pod=WAITS_FOR_DB), DB, options=workers(2))

    crash, lost = found.rows["web"]["events"].values()
    assert (crash["seconds"], crash["fails_with"]) == (10, [])
    assert (lost["outcome"], lost["fails_with"]) == ("never", ["Service/db"])


def test_a_cycle_runs_until_both_are_down() -> None:
    """Two workloads that need each other to start are deployed, survive a crash, and not the loss of their worker."""
    apps = app("a", needs="b: start"), app("b", needs="a: start")

    cells = drill_cells("container-crash worker-lost", *apps, options=workers(2)).rows["a"]["events"]

    assert [each["outcome"] for each in cells.values()] == ["down", "never"]


@pytest.mark.parametrize(("needs", "code"), [("a", 0), ("a: readiness", 1)])
def test_only_a_cycle_that_blocks_never_starts_again(needs: str, code: int) -> None:
    """Calls may go round in a circle, and waiting may not."""
    assert drill_cells("all-pods-restart", app("a", needs="b: start"), app("b", needs=needs)).code == code


@pytest.mark.parametrize(("policy", "outcome"), [("OrderedReady", "never"), ("Parallel", "down")])
def test_an_ordered_quorum_does_not_come_back(policy: str, outcome: str) -> None:
    """When all pods are drained from the only worker, the first new one waits for a second that is never created."""
    db = app("db", needs="quorum: readiness", kind="StatefulSet", replicas=3, podManagementPolicy=policy)

    found = drill("upgrade", db, options=workers(1))

    assert (found.cell("db")["outcome"], "OrderedReady" in found.said) == (outcome, policy == "OrderedReady")


def test_a_probe_that_asks_a_leader() -> None:
    """Its workload is down during a failover, whose length the custom object can say, and the page shows its end."""
    objects = postgres(2, marks=said(failover="1m33s")), app("web", needs="db-rw: readiness", replicas=2)

    found = drill("worker-reboot", *objects, options=f"{workers(3)} --html=page.html")

    assert found.outage() == ("down", 93)
    assert "db-rw answers again" in found.files["page.html"]  # at a second in which nothing else happens


def test_a_probe_with_a_second_host_is_a_guess() -> None:
    """It succeeds without the first one."""
    web = app("web", probe("readiness", "sh", "-c", "nc -z db 80 || nc -z localhost 80"))

    assert [each["certain"] for each in drill_cells("rollout", web, app("db")).data["dependencies"]] == [False]


def test_a_block_passes_to_callers_and_addresses() -> None:
    """Whatever needs a Service that a NetworkPolicy cuts off never answers, and the server itself does."""
    policy = thing("NetworkPolicy", "db", "networking.k8s.io/v1", spec={"podSelector": {"matchLabels": {"app": "db"}}})

    found = drill_cells("rollout", app("web", needs="api"), app("api", needs="db"), app("db"), ingress(), policy)

    assert [name for name, row in found.rows.items() if not row["broken"]] == ["db"]


@pytest.mark.parametrize(("operator", "causes"), [("Exists", ["Service/hook"]), ("DoesNotExist", [])])
def test_a_webhook_sees_the_hash_of_a_template(operator: str, causes: list[str]) -> None:
    """The Deployment controller adds that label, so a webhook for bare pods holds up no rollout."""
    selector = {"matchExpressions": [{"key": "pod-template-hash", "operator": operator}]}
    objects = app("web", strategy=RECREATE), app("hook", kind="StatefulSet"), webhook("hook", objectSelector=selector)

    assert drill_cells("rollout", *objects).cell("web")["fails_with"] == causes
