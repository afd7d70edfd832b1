"""What a drill makes of dependencies: cells, exit codes, stories and warnings."""

from __future__ import annotations

from collections.abc import Mapping

import pytest
from support.kubernetes.clusters import webhook
from support.kubernetes.dependencies import app, env, init, probe
from support.kubernetes.group_manifests import budget
from support.kubernetes.notes import noted

from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.outcomes.cluster_drill import Sampling, drill_cluster
from clusterproof.checker.drill.planning import planned_drill
from clusterproof.checker.drill.report.json_report import json_report
from clusterproof.checker.drill.report.screen import Screen
from clusterproof.checker.drill.report.story import line_text
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.drill.simulate.calls import Calls, Share
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.drill.simulate.timeline import ALWAYS_DOWN, DOWN
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency, Origin, Purpose
from clusterproof.checker.inputs.targets.request import DrillChoice, Request
from clusterproof.checker.reports.answers import findings
from clusterproof.checker.reports.baseline import with_known
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.components.endpoints import Availability

TWICE = {"replicas": 2}


def drilled(event: str, *documents: str, accept: str = "", **settings: str) -> DrillResult:
    """Return the drill of one event, without random placements."""
    choice = DrillChoice(events=(event,), placements=0, twice=("all",))
    texts = {"all.yaml": "\n---\n".join(documents)}
    request = Request(
        manifests=("all.yaml",), texts=texts, drill=choice, settings=settings, accept=(accept,) if accept else ()
    )
    return planned_drill(request).run(Runner(cores=1))


def cell(result: DrillResult, name: str) -> Outcome:
    """Return the only cell of a Service."""
    (outcome,) = next(row for row in result.rows if row.name == f"Service/{name}").outcomes.values()
    return outcome


def screen(result: DrillResult) -> str:
    """Return the report as one line."""
    return " ".join(Screen(result=result, terminal=Terminal()).text().split())


def called(*edges: str, workloads: tuple[str, ...] = ("a",)) -> Calls:
    """Return the calls among the Services a, b and c. An edge is `a b`, or `a b?` for a guess."""
    own = {"a": workloads, "b": ("b",), "c": ("c",)}
    rows = [ServiceResult(name=f"Service/{name}", workloads=own[name], pods=2) for name in own]
    place = {"purpose": Purpose.REQUESTS, "origin": Origin.DECLARED, "evidence": "", "source": Source("f", 1)}
    found = [Dependency(workload=e[0], service=f"Service/{e[2]}", is_certain="?" not in e, **place) for e in edges]
    return Calls(rows, found)


@pytest.mark.parametrize(
    ("edges", "share"),
    [
        (["a b", "b c"], Share.ALL),
        (["a b", "b a", "b c"], Share.ALL),
        (["a b", "b c?"], Share.GUESS),
        (["a b?", "b c"], Share.GUESS),
        (["a c?", "a b", "b c"], Share.ALL),
        (["c a", "a b"], None),
    ],
)
def test_an_outage_passes_only_along_certain_edges(edges: list[str], share: Share | None) -> None:
    """One guess on the way makes the whole way a guess."""
    calls = called(*edges)
    call = calls.of["Service/a"].get("Service/c")

    assert (call and call.share) == share
    assert any(calls.timeline("Service/a", {"Service/c": ALWAYS_DOWN}).spans(DOWN)) == (share is Share.ALL)


def test_a_part_of_the_requests_fails_with_one_of_two_workloads() -> None:
    """A Service goes down only if all workloads behind it need the other one."""
    timeline = called("a c", workloads=("a", "canary")).timeline("Service/a", {"Service/c": ALWAYS_DOWN})

    assert timeline.changes == ((0, Availability.SOME_FAIL),)


@pytest.mark.parametrize(("earlier", "new"), [((False,), [True]), ((True,), [False]), ((False, True), [])])
def test_a_baseline_keeps_an_outage_and_a_stuck_event_apart(earlier: tuple[bool, ...], new: list[bool]) -> None:
    """Neither finding of a cell makes the other one known."""
    blocking = budget("web", at_least=2)
    answers = drilled("upgrade", app("web", needs="db", **TWICE), app("db"), blocking).answers
    own = [each for each in findings(answers) if each.about == "Service/web"]
    known = with_known(own, {each.key: each for each in own if each.is_stuck in earlier})

    assert [each.is_stuck for each in findings(known)] == new


def test_an_accepted_outage_does_not_hide_a_stuck_upgrade() -> None:
    """The run fails, and the screen names the budget."""
    apps = app("web", needs="db", **TWICE), app("db"), budget("web", at_least=2)
    result = drilled("upgrade", *apps, accept="upgrade<=30s")

    assert result.exit_code == 1
    assert "PodDisruptionBudget/web forbids the eviction" in screen(result)


def test_a_guess_fails_no_build() -> None:
    """A declared dependency fails a build that accepts the outage of the database, and a guessed one does not."""
    guessed, declared = (
        drilled("rollout", web, app("db", kind="StatefulSet"), accept="db: any<=1m")
        for web in (app("web", env(DATABASE_URL="postgres://db/shop")), app("web", needs="db"))
    )

    assert (guessed.exit_code, declared.exit_code) == (0, 1)
    assert (
        "web may fail with db (DATABASE_URL, all.yaml:1)."
        in Screen(result=guessed, terminal=Terminal(), verbose=True).text()
    )
    assert line_text(cell(declared, "web").story[0]) == "web needs db (declared, all.yaml:1)"
    assert [row["events"]["rollout"]["fails_with"] for row in json_report(declared)["services"]] == [["Service/db"], []]


def test_a_guess_forbids_no_outage() -> None:
    """If a guessed Service never answers, nothing says that the others keep answering."""
    homeless = app("db", pod={"schedulingGates": [{"name": "never"}]})
    text = screen(drilled("rollout", app("web", env(DB_HOST="db")), homeless))

    assert "No other outage is certain, but web may fail with db." in text
    assert "No request fails" not in text


def test_a_dependent_points_at_the_fix_of_its_service() -> None:
    """The finding about web has the change that helps db."""
    result = drilled("rollout", app("web", needs="db"), app("db", strategy={"type": "Recreate"}, **TWICE))
    web, db = result.answers

    assert db.change
    assert (web.change, web.line) == (f"for db: {db.change}", db.line)


@pytest.mark.parametrize(("startup", "grade"), [("20s", Grade.SOME), ("60s", Grade.DOWN)])
def test_a_liveness_probe_takes_all_pods_down(startup: str, grade: Grade) -> None:
    """A restart of the cache kills the containers that ask it, unless it is back before the third probe."""
    web = app("web", probe("liveness", "redis-cli", "-h", "cache", "ping"), **TWICE)
    result = drilled("rollout", web, app("cache", kind="StatefulSet"), **{"statefulset/cache.startup": startup})

    assert cell(result, "web").grade is grade
    assert cell(result, "web").fails_with == (("Service/cache",) if grade is Grade.DOWN else ())


def test_a_crash_loop_without_end_stays_down() -> None:
    """While the cache never returns, web counts as down, and the rule is that of the cache."""
    web = app("web", probe("liveness", "curl", "cache"), **TWICE)
    result = drilled("worker-lost", web, app("cache", kind="StatefulSet"))

    assert (cell(result, "web").grade, cell(result, "web").remedy) == (Grade.NEVER, cell(result, "cache").remedy)
    assert "cache, which it needs, stops answering" in line_text(cell(result, "web").story[0])


def test_a_need_at_the_start_matters_only_to_new_pods() -> None:
    """The crash of db does nothing to web, but a web that is lost together with db waits for it."""
    apps = app("web", pod=init("until nc -z db 80; do sleep 1; done")), app("db", kind="StatefulSet")
    crash, lost = (cell(drilled(event, *apps), "web") for event in ("container-crash", "worker-lost"))

    assert (crash.seconds, crash.fails_with) == (10, ())
    assert (lost.grade, lost.fails_with) == (Grade.NEVER, ("Service/db",))


def test_a_cycle_runs_until_both_are_down() -> None:
    """Two workloads that need each other to start are deployed, survive a crash, and not the loss of their worker."""
    apps = app("a", needs="b: start"), app("b", needs="a: start")

    assert [cell(drilled(event, *apps), "a").grade for event in ("container-crash", "worker-lost")] == [
        Grade.DOWN,
        Grade.NEVER,
    ]


@pytest.mark.parametrize(("policy", "grade"), [("OrderedReady", Grade.NEVER), ("Parallel", Grade.DOWN)])
def test_an_ordered_quorum_does_not_come_back(policy: str, grade: Grade) -> None:
    """When all pods are drained from the only worker, the first new one waits for a second that is never created."""
    db = app("db", needs="quorum: readiness", kind="StatefulSet", replicas=3, podManagementPolicy=policy)
    result = drilled("upgrade", db, workers="1")

    assert cell(result, "db").grade is grade
    assert ("OrderedReady" in screen(result)) == (policy == "OrderedReady")


def test_a_registry_behind_an_ingress_cannot_serve_its_own_image() -> None:
    """The host of the image is that of the Ingress."""
    path = "{path: /v2/, pathType: Prefix, backend: {service: {name: hub, port: {number: 80}}}}"
    spec = f"{{rules: [{{host: hub.example.com, http: {{paths: [{path}]}}}}]}}"
    ingress = f"{{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: hub}}, spec: {spec}}}"

    assert "may never start again" in noted(
        "registry-cycle", app("hub", {"image": "hub.example.com/registry:2"}), ingress
    )
    assert noted("registry-cycle", app("hub"), app("web", {"image": "hub.example.com/web:1"}), ingress) == ""


def test_only_a_cycle_that_blocks_never_starts_again() -> None:
    """Calls may go round in a circle; waiting may not, and a registry needs its database to serve that image."""
    registry = app("hub", env(DB_HOST="db")), app("db", {"image": "hub.default.svc/db:1"})

    assert drilled("all-pods-restart", app("a", needs="b: start"), app("b", needs="a")).exit_code == 0
    assert drilled("all-pods-restart", app("a", needs="b: start"), app("b", needs="a: readiness")).exit_code == 1
    assert "web.yaml:5: db needs its image from the registry hub, which needs db" in noted("registry-cycle", *registry)


@pytest.mark.parametrize(
    ("further", "resources", "guarded"),
    [
        ("", "'*'", "nodes, kube-node-lease/leases and 2 more"),
        ("namespaceSelector: {matchLabels: {checked: 'yes'}}", "'*'", "nodes"),
        ("", "configmaps", "kube-system/configmaps"),
        ("", "pods", ""),
        ("failurePolicy: Ignore", "'*'", ""),
        ("objectSelector: {matchLabels: {checked: 'yes'}}", "'*'", ""),
    ],
)
def test_a_webhook_for_vital_objects_is_warned_of(further: str, resources: str, guarded: str) -> None:
    """The warning names what the webhook really guards; no namespaceSelector leaves out Nodes."""
    found = noted("vital-webhook", app("web"), webhook(further, resources=resources))

    assert found.partition("nobody can write ")[2].partition(", so ")[0] == guarded


@pytest.mark.parametrize(("keys", "warned"), [(["pool", "gpu"], True), (["pool", "CriticalAddonsOnly"], False)])
def test_dns_needs_a_node_that_it_tolerates(keys: list[str], warned: bool) -> None:
    """One node for add-ons is enough."""
    node = "{apiVersion: v1, kind: Node, metadata: {name: n%d}, spec: {taints: [{key: %s, effect: NoSchedule}]}}"
    nodes = "\n---\n".join(node % each for each in enumerate(keys))

    assert ("DNS" in noted("tainted-nodes", app("web"), nodes=nodes)) == warned


@pytest.mark.slow
def test_skipped_strikes_hide_no_outage() -> None:
    """With probes and starts that need others, striking every worker in every placement finds nothing worse."""
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "cache"}}}
    together = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": term}]}
    apps = (
        app("db", kind="StatefulSet"),
        app("cache", pod={"affinity": {"podAffinity": together}}, **TWICE),
        app("web", probe("readiness", "curl", "cache"), replicas=3),
        app("mail", pod=init("until nc -z db 80; do sleep 1; done")),
    )
    choice = DrillChoice(events=("worker-lost",), placements=3)
    plan = planned_drill(Request(manifests=("a",), texts={"a": "\n---\n".join(apps)}, drill=choice))
    some, every = (
        drill_cluster(plan.cluster, plan.events, Sampling(placements=3, skips_strikes=skips), Runner(cores=1)).rows
        for skips in (True, False)
    )

    def cells(rows: Mapping[str, ServiceResult]) -> dict[str, object]:
        return {name: (o.grade, o.seconds, o.likelihood) for name, row in rows.items() for o in row.outcomes.values()}

    assert cells(some) == cells(every)
    assert [some[name].outcomes["worker-lost"].fails_with for name in ("Service/web", "Service/mail")] == [
        ("Service/cache",),
        ("Service/db",),
    ]


def test_the_fix_of_a_service_ends_the_outage_of_those_that_probe_it() -> None:
    """With a second pod of api, no outage of web is said to remain."""
    result = drilled("container-crash", app("web", probe("readiness", "curl", "api"), **TWICE), app("api"))

    assert cell(result, "web").fails_with == ("Service/api",)
    assert not any(row.outcomes["container-crash"].is_outage for one in result.drilled for row in one.fixed_rows)
