"""No report calls proved what an error denies, one flaw gives one error, and each caveat can be traced."""

from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import Ran, run_on
from support.harness.evidence import giving
from support.kubernetes.builder import Object, as_text, budget, cron_job, job, mounts, ports, said, service, thing
from support.kubernetes.changes import workload

from clusterproof.checker.reports.terminal.caveats import caveats_of
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.limits import Limit

pytestmark = pytest.mark.usefixtures("in_empty_folder")

CRASH = "prove --event=container-crash"
AVAILABLE = "prove --event=rollout --property=service-available"
TINY = workload(container={"resources": {"limits": {"memory": "512m"}}})
INVALID = workload(container={"securityContext": {"runAsUser": "1000"}})
ERRORS: dict[str, list[Object]] = {
    "an invalid field": [INVALID],
    "a refused budget": [workload(), budget(minAvailable=1, maxUnavailable=1)],
}


def everywhere(words: str, monkeypatch: pytest.MonkeyPatch, *objects: Object) -> list[str]:
    """Return the screen, the details, the page and the job summary, and then JUnit's XML."""
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")
    ran = run_on(f"{words} --html=a.html --junit=a.xml", *objects)
    files = [Path(each).read_text() for each in ("a.html", "summary.md", "a.xml")]
    return [ran.out, run_on(f"{words} -v", *objects).out, *files]


def errors(ran: Ran) -> list[str]:
    """Return the codes of the errors."""
    return [code for level, code in ran.diagnostics if level == "error"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ERRORS)
def test_no_output_proves_a_workload_that_has_an_error(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """JUnit skips its result, so that the one error is the only failure."""
    screen, *others, junit = everywhere(CRASH, monkeypatch, *ERRORS[name])

    assert ("see error" in screen, ["PROVED" in each for each in (screen, *others)]) == (True, [False] * 4)
    assert 'skipped message="the search does not cover an error' in junit


@pytest.mark.slow
def test_every_output_proves_a_healthy_workload(monkeypatch: pytest.MonkeyPatch) -> None:
    """JUnit has only passed cases."""
    *texts, junit = everywhere(CRASH, monkeypatch, workload(), budget())

    assert (["PROVED" in each for each in texts], "<skipped" in junit) == ([True] * 4, False)


@pytest.mark.slow
def test_only_the_workload_with_a_new_error_loses_its_proof() -> None:
    """The proof returns when the user accepts the error, and the undisturbed cluster loses its proof, too."""
    assert "Deployment/web see error Deployment/cart PROVED" in run_on(CRASH, INVALID, workload("cart")).screen
    assert "Deployment/web PROVED" in run_on(f"{CRASH} --accept=invalid-field", INVALID).screen
    undisturbed = "prove --fault=crash-container=0 --fault=stop-control-plane=0"
    assert ["PROVED" in run_on(undisturbed, each).out for each in (INVALID, workload())] == [False, True]


def refused_claim(name: str) -> Object:
    """Return a claim with an unknown access mode."""
    spec = {"accessModes": ["ReadWriteAll"], "resources": {"requests": {"storage": "1Gi"}}}
    return thing("PersistentVolumeClaim", name, spec=spec)


RIVAL = {"labelSelector": {"matchLabels": {"app": "db"}}, "topologyKey": "kubernetes.io/hostname"}
NEIGHBOURS = {
    "a stranger": (workload(), "data", True),
    "a client": (workload(marks=said(needs="db: start")), "data", False),
    "in the same search": (
        workload(pod={"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [RIVAL]}}}),
        "data",
        False,
    ),
    "no pod names the claim": (workload(), "Data_", False),
    "the name of the claim has that of the neighbour": (workload(), "Old-web-0", False),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", NEIGHBOURS)
def test_a_refused_claim_takes_only_the_proofs_that_it_concerns(name: str) -> None:
    """The run fails in any case."""
    neighbour, claim, is_proved = NEIGHBOURS[name]
    user = workload("db", replicas=1, pod=mounts("data"))
    ran = run_on("prove --event=drain --try-fixes=off", neighbour, user, service("db"), refused_claim(claim))

    assert (ran.code, "Deployment/web PROVED" in ran.screen, "db PROVED" in ran.screen) == (2, is_proved, False)


@pytest.mark.slow
def test_a_wait_is_no_caveat() -> None:
    """Only a cell that reads `PROVED, but` makes the first lines say so."""
    waiting = run_on("prove --event=worker-lost", workload(kind="StatefulSet", replicas=1))
    limited = run_on("prove --event=control-plane-away", workload(container={"args": ["--leader-elect"]}))

    assert ("may wait" in waiting.screen, "with caveats" in waiting.screen) == (True, False)
    assert limited.out.startswith("PASSED with caveats")


@pytest.mark.slow
def test_nothing_is_proved_of_no_workload() -> None:
    """A Job need not recover."""
    alone, beside = run_on(CRASH, job()), run_on(CRASH, job(), workload("cart"))

    assert (alone.code, "PROVED" in alone.out, "no pod has to recover" in alone.out) == (0, False, True)
    assert (beside.code, "Deployment/cart PROVED" in beside.screen) == (0, True)


@pytest.mark.slow
@pytest.mark.parametrize(("port", "code", "word"), [(9090, 1, "see error"), (8080, 0, "PROVED")])
def test_a_service_is_not_proved_if_the_change_takes_it_down(port: int, code: int, word: str) -> None:
    """Each version alone is available, but the Service gets its new targetPort before any pod listens there."""

    def version(number: int, image: str) -> list[Object]:
        container = {"image": image, **ports(number), "readinessProbe": {"tcpSocket": {"port": number}}}
        return [workload(container=container), service(ports=[{"port": 80, "targetPort": number}])]

    Path("old.yaml").write_text(as_text(*version(8080, "main:1")))
    ran = run_on(f"{AVAILABLE} --from=old.yaml", *version(port, "main:2"))

    assert (ran.code, f"Deployment/web {word}" in ran.screen, "PROVED" in ran.out) == (code, True, not code)


@pytest.mark.slow
def test_a_mistake_and_its_counterexample_are_one_error() -> None:
    """The mistake names the Service, and the counterexample its workload, and the change repeats neither."""
    Path("old.yaml").write_text(as_text(workload(), service()))
    ran = run_on(f"{AVAILABLE} --from=old.yaml", workload(), service("web", {"app": "wbe"}))

    assert ran.diagnostics == [("error", "wrong-selector")]


@pytest.mark.slow
def test_a_blocked_drain_is_one_error_until_it_is_accepted() -> None:
    """The CronJob lacks a verdict only because of that drain, which must fail the run after the acceptance."""
    refresh: Any = cron_job(job("refresh"), "* * * * *", concurrencyPolicy="Forbid")
    refresh["spec"]["jobTemplate"]["spec"]["template"]["metadata"] = {"labels": {"app": "web"}}
    objects = workload(selector={"app": "web", "part": "a"}), refresh, budget(maxUnavailable="50%")
    ran, accepted = (run_on(f"prove --event=drain {e}", *objects) for e in ("", "--accept=drain-is-not-blocked"))

    assert (ran.code, errors(ran), ("warning", "no-answer") in ran.diagnostics) == (1, ["eviction-refused"], True)
    assert (accepted.code, errors(accepted)) == (3, ["no-answer"])


@pytest.mark.slow
def test_a_mistake_that_voids_the_proof_is_one_error_until_it_is_accepted() -> None:
    """The model does not cover pods that are killed again and again."""
    ran, accepted = run_on(CRASH, TINY), run_on(f"{CRASH} --accept=tiny-limit", TINY)

    assert (ran.code, errors(ran), accepted.code, errors(accepted)) == (1, ["tiny-limit"], 3, ["no-answer"])


def texts_of(*cells: tuple[str, str, Limit]) -> list[str]:
    """Return the caveats of proved cells, each with a workload, an event and a limit."""
    own = (
        EventCell(workload=row, event=event, evidence=giving(Verdict.PROVED), limits=(one,))
        for row, event, one in cells
    )
    result = CheckResult(engine="", timing="", cells=tuple(own))
    return [each.text for each in caveats_of(result, 3, lambda limit: limit)]


def test_a_caveat_says_whose_cells_it_explains() -> None:
    """It adds the workloads that its sentence lacks, and the events if they tell two caveats of a workload apart."""
    leader, node = Limit(LimitKind.LIKELY_LEADER, "Deployment/a"), Limit(LimitKind.NEW_NODE, "Karpenter")

    assert texts_of(("Deployment/a", "rollout", leader)) == [str(leader)]
    assert texts_of(("Deployment/a", "rollout", leader), ("Deployment/a", "drain", node)) == [
        f"Under rollout, {leader}",
        "For Deployment/a under drain, a pod may not fit on any node until Karpenter adds one.",
    ]


@pytest.mark.slow
def test_no_caveat_that_the_table_needs_is_cut() -> None:
    """Seven workloads each have a caveat of their own."""
    names = [f"app{number}" for number in range(7)]
    volumes = ({"volumes": [{"name": "data", "hostPath": {"path": f"/srv/{name}"}}]} for name in names)
    container = {"volumeMounts": [{"name": "data", "mountPath": "/data"}]}
    objects = (workload(name, container, replicas=1, pod=pod) for name, pod in zip(names, volumes, strict=True))
    screen = run_on("prove --event=drain", *objects).screen

    assert screen.count("PROVED, but") == len(names)
    assert [name for name in names if f"{name} is assumed to find its data" not in screen] == []
