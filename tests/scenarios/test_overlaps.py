"""`explore --overlaps`: which pairs of events are findings, their fixes, and the exit codes."""

import time
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.harness.checkout import Checkout
from support.harness.commands import Ran, run_on
from support.harness.effort import only_if_full
from support.kubernetes.builder import apart, app, as_text, budget, node, pause, requests, said, service, workload

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.cli import main
from clusterproof.checker.k8s.cluster.facts.commands import Command
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.overlaps import limits
from clusterproof.checker.k8s.overlaps.judging import judged
from clusterproof.checker.k8s.overlaps.pairs import CRASH, ROLLOUT
from clusterproof.checker.k8s.overlaps.proofs import verdict_of
from clusterproof.checker.k8s.overlaps.run import planned_overlaps
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.testing import PropertyFailed, explore_overlaps, system_from

pytestmark = pytest.mark.usefixtures("in_empty_folder")

GIVES_UP_A_POD = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
FLAWED = as_text(app(replicas=2, pod=apart(), strategy=GIVES_UP_A_POD), budget(minAvailable=1))
SOUND = as_text(app(replicas=2, pod=apart()), budget(minAvailable=1))
UNPROTECTED = app(kind="StatefulSet", replicas=2, serviceName="web")
QUORUM = as_text(
    app("web", pause(5), kind="StatefulSet", replicas=3, podManagementPolicy="Parallel", marks=said(quorum="2")),
    budget(maxUnavailable=1),
)
WITHOUT_GATE = "--set=kubernetes_version=1.36"
NO_FAULTS = [f"--fault={name}=0" for name in ("crash-node", "crash-container", "stop-control-plane")]


def explored(manifests: str, *more: str) -> Ran:
    """Search for overlaps without proofs, and with a single random run."""
    return run_on(["explore", "--overlaps", "--examples=1", "--database=none", "--bound=seconds=600", *more], manifests)


def test_a_single_pod_is_only_named() -> None:
    """What one event stops is no finding, and the report does not call it safe."""
    ran = explored(app(replicas=1))

    assert ran.code == 0
    text = ran.out
    assert "There is no overlap to try" in text
    assert "one pod   Service/web" in text


def test_pairs_that_were_not_tried_give_no_answer() -> None:
    """Without time, all seven pairs are named, and the exit code is 3."""
    ran = explored(SOUND, "--bound=seconds=0.000001")
    assert (ran.code, len(ran.data["overlaps"]["not_tried"])) == (3, 7)


def test_an_unhealthy_workload_has_no_answer() -> None:
    """Pods that do not all fit cannot pass."""
    assert explored(SOUND, "--workers=1").code == 3


def test_a_service_with_a_wrong_selector_has_no_answer() -> None:
    """It belongs to no application, but is named all the same, and its mistake fails the run."""
    ran = explored(as_text(workload(), service(selector={"app": "wbe"})), "--html=page.html")
    assert (ran.code, len(ran.data["overlaps"]["not_tried"])) == (1, 7)


@pytest.mark.slow
def test_pods_on_the_control_plane_meet_no_drain() -> None:
    """Only workers are drained or fail, so five of the seven pairs have no answer."""
    role = {"node-role.kubernetes.io/control-plane": ""}
    size = {"cpu": 4, "memory": "8Gi", "pods": 110}
    taints = [{"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}]
    nodes = [node("worker", size=size), *(node(name, role, size, taints=taints) for name in ("one", "two", "three"))]
    Path("nodes.yaml").write_text(as_text(*nodes), encoding="utf-8")
    pod = apart() | {"nodeSelector": role, "tolerations": taints}
    ran = explored(app(replicas=2, pod=pod), "--nodes=nodes.yaml")
    assert (ran.code, len(ran.data["overlaps"]["not_tried"])) == (3, 5)


@pytest.mark.slow
def test_a_sound_deployment_only_lacks_pods() -> None:
    """A fault during a drain stops any two pods, so it is named and fails nothing."""
    ran = explored(SOUND)
    assert (ran.code, ran.data["overlaps"]["findings"]) == (0, [])
    assert [each["events"] for each in ran.data["overlaps"]["few_pods"]] == [
        ["drain", "node failure"],
        ["drain", "crash"],
    ]


@pytest.mark.slow
@pytest.mark.parametrize("workers", [2, 4])
def test_the_fix_of_a_rollout_says_what_it_costs(workers: int) -> None:
    """Both faults make one finding, whose fix needs a third node whether or not the cluster has one."""
    ran = explored(FLAWED, f"--workers={workers}")
    (finding,) = ran.data["overlaps"]["findings"]
    windows = {tuple(each["events"]): each["seconds"] for each in finding["windows"]}
    assert ran.code == 1
    assert windows == {("rollout", "node failure"): 20, ("node failure", "rollout"): 50, ("rollout", "crash"): 20}
    assert "maxUnavailable: 1" in finding["cause"]
    assert "needs a third node" in finding["fix"]
    assert ("share a zone" in finding["fix"]) == (workers == 2)


@pytest.mark.slow
def test_a_quorum_is_never_told_to_start_in_order() -> None:
    """A rollout takes a second member for 15 seconds after a drain, unless Kubernetes has the feature gate."""
    ran = explored(QUORUM, *NO_FAULTS, WITHOUT_GATE)
    (window,) = ran.data["overlaps"]["findings"][0]["windows"]
    assert (ran.code, window["events"], window["seconds"]) == (1, ["drain", "rollout"], 15)
    assert "OrderedReady" not in ran.out
    assert explored(QUORUM, *NO_FAULTS, "--set=kubernetes_version=1.37").code == 0


@pytest.mark.slow
def test_the_trace_of_a_finding_replays_until_it_is_fixed() -> None:
    """The saved run repeats, also among neighbours on full nodes, and a PodDisruptionBudget makes it impossible."""
    crowded = as_text(app("web", requests(cpu=1), kind="StatefulSet", replicas=2), app("other", requests(cpu=2)))
    assert explored(crowded, *NO_FAULTS, "--set=node_cpu=2", "--out=out", "--html=page.html").code == 1
    assert "there is no PDB" in Path("out/overlap-Service-web.svg").read_text(encoding="utf-8")
    assert "there is no PDB" in Path("page.html").read_text(encoding="utf-8")
    assert main(["replay", "out/overlap-Service-web.json"]) == 0
    Path("app.yaml").write_text(as_text(crowded, budget(minAvailable=1)), encoding="utf-8")
    assert main(["replay", "out/overlap-Service-web.json"]) == 2


@pytest.mark.slow
def test_a_finding_can_be_accepted_or_known() -> None:
    """An outage fails nothing up to its accepted length, or if the baseline has it."""
    assert explored(UNPROTECTED, *NO_FAULTS, "--accept=web:overlap<=5s").code == 1
    Path("out.json").rename("old.json")
    assert explored(UNPROTECTED, *NO_FAULTS, "--accept=web:overlap<=10s").code == 0
    assert explored(UNPROTECTED, *NO_FAULTS, "--baseline=old.json").code == 0


@pytest.mark.slow
def test_a_race_gets_a_line_and_fails_nothing() -> None:
    """An eviction can slip past the budget in the instant in which a rollout deletes the other pod."""
    ran = explored(FLAWED, *NO_FAULTS, "--examples=60", "--workers=3", "--out=out")
    assert (ran.code, ran.data["overlaps"]["races"]) == (0, [{"object": "Service/web", "events": ["rollout", "drain"]}])
    assert main(["replay", "out/race-Service-web.json"]) == 0


@pytest.mark.slow
def test_a_named_property_is_explored_too() -> None:
    """Its counterexample gives exit code 1, in one report with one exit code."""
    named = ["--property=service-available", "--examples=8", "--seed=1", "--stop-at-first", "--html=page.html"]
    ran = explored(app(replicas=1), *named)

    assert ran.code == 1
    text = ran.out
    assert "service-available" in text
    assert text.count("exit code") == 1
    assert '"headline":"FAILED' in Path("page.html").read_text(encoding="utf-8")


@pytest.mark.slow
def test_the_check_proves_the_fix_and_refutes_its_absence() -> None:
    """The proof is not vacuous, and without time there is none."""
    Path("app.yaml").write_text(FLAWED, encoding="utf-8")
    plan = planned_overlaps(expanded(Request(manifests=("app.yaml",))))
    later = time.monotonic() + 600
    pair = (ROLLOUT, CRASH)
    result = judged(plan.facts.applications[0], Player(plan.facts.cluster), pair, later)
    fix = result.findings[0].fix
    web = plan.subjects["Service/web"]
    assert verdict_of(fix, web, pair, later) is Verdict.PROVED
    assert verdict_of(attrs.evolve(fix, cluster=result.cluster), web, pair, later) is Verdict.REFUTED
    assert verdict_of(fix, web, pair, 0) is Verdict.UNDETERMINED


@pytest.mark.slow
def test_a_test_fails_for_pairs_that_were_not_tried() -> None:
    """`explore_overlaps` passes only with an answer for every pair."""
    Path("app.yaml").write_text(SOUND, encoding="utf-8")
    with pytest.raises(PropertyFailed, match="the time ran out"):
        explore_overlaps(system_from(manifests=["app.yaml"]), seconds=1e-6)


@pytest.mark.slow
def test_the_picture_of_the_manual_is_current(checkout: Checkout) -> None:
    """docs/pictures/outage.svg is what the example draws; copy it from `--out` after a change."""
    docs = checkout.root / "docs"
    explored((docs / "examples/overlap/queue.yaml").read_text(encoding="utf-8"), *NO_FAULTS, WITHOUT_GATE, "--out=out")
    drawn = Path("out/overlap-Service-queue.svg").read_text(encoding="utf-8")
    assert drawn == (docs / "pictures/outage.svg").read_text(encoding="utf-8")


def sturdy(**fields: Any) -> str:
    """Return an application that survives a rollout during a drain by itself."""
    return as_text(app(replicas=2, **fields), budget())


@pytest.mark.slow
@pytest.mark.parametrize(("purpose", "stopped"), [("requests", True), ("readiness", True), ("nothing", False)])
def test_a_service_goes_down_with_what_it_needs(purpose: str, stopped: bool) -> None:
    """The drain of a single pod takes its clients along."""
    found = explored(as_text(sturdy(needs=f"cart: {purpose}"), app("cart")), *NO_FAULTS).data["overlaps"]
    assert found["one_event"] == ([{"object": "Service/web", "events": ["drain"]}] if stopped else [])


@pytest.mark.slow
@pytest.mark.parametrize("purpose", [*only_if_full("requests"), "readiness"])
def test_an_overlap_passes_to_clients_with_its_fix(purpose: str) -> None:
    """The cause is in the needed workload, and the client's trace replays."""
    both = as_text(sturdy(needs=f"db: {purpose}"), app("db", kind="StatefulSet", replicas=2))
    found = explored(both, *NO_FAULTS, "--out=out", "--html=page.html").data["overlaps"]
    fixes = {each["objects"][0]: each["fix"] for each in found["findings"]}
    assert fixes["Service/web"] == fixes["Service/db"]
    assert main(["replay", "out/overlap-Service-web.json"]) == 0


@pytest.mark.slow
def test_nodes_that_are_too_small_change_nothing() -> None:
    """If one large node is drained and the other fails, no pod is left."""
    nodes = [node(f"n{n}", size={"cpu": cpu, "memory": "64Gi", "pods": 110}) for n, cpu in enumerate((32, 32, 1, 1))]
    Path("nodes.yaml").write_text(as_text(*nodes), encoding="utf-8")
    text = as_text(app("web", requests(cpu=2), replicas=3), budget())
    found = explored(text, "--nodes=nodes.yaml", *NO_FAULTS[1:]).data["overlaps"]
    assert any("node failure" in each["events"] for each in (*found["few_pods"], *found["one_event"]))


@pytest.mark.slow
def test_a_release_deletes_a_hook() -> None:
    """The rollout is that of the drill, so it alone is an outage, and a drain is none."""
    found = explored(sturdy(container=pause(5), marks={"helm.sh/hook": "pre-upgrade"}), *NO_FAULTS).data["overlaps"]
    assert found["one_event"] == [{"object": "Service/web", "events": ["rollout"]}]


@pytest.mark.slow
def test_a_guess_that_is_not_simulated_is_named() -> None:
    """The screen, the JSON and JUnit have it, and none speaks of a proof."""
    ran = explored(sturdy(container={"args": ["--leader-elect"]}), *NO_FAULTS, "--junit=junit.xml")
    assert ran.code == 0
    for text in (ran.out, ran.data["overlaps"]["limits"][0]["text"], Path("junit.xml").read_text(encoding="utf-8")):
        assert ("--leader-elect" in text, "PROVED" in text) == (True, False)


@pytest.mark.slow
def test_a_declared_fact_that_is_not_honoured_leaves_no_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    """A new kind of fact needs no code in overlaps for that."""
    monkeypatch.setattr(limits, "OVERLAPS", Command(honours=()))
    assert explored(QUORUM, *NO_FAULTS, "--set=kubernetes_version=1.37").code == 3


@pytest.mark.slow
def test_next_offers_nothing_that_the_run_has_done() -> None:
    """After -v and --html, only the traces are left."""
    ran = explored(FLAWED, "-v", "--html=page.html")

    assert "add --out DIR for the traces\n" in ran.out
