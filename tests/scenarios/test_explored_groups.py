"""The random search of a cluster under named faults, and the confirmation of what a group finds alone."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.harness.commands import run_on
from support.harness.planned import explore_subject
from support.kubernetes.group_manifests import service, workload

from clusterproof import Bounds
from clusterproof.checker.answering.preparing import prepare_for_walks
from clusterproof.checker.answering.reexecution import execute_again
from clusterproof.checker.explore.options import ExploreOptions
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.question import completed
from clusterproof.checker.request.request import FaultChoice, Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups import separate_groups
from clusterproof.checker.running.groups.confirming import NOT_CONFIRMED, with_confirmation

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

PROBE = "readinessProbe: {tcpSocket: {port: 80}}"
CROWDED = "check --set=node_cpu=4 --set=room=shared"


def subject_of(*documents: str, budget: int = 1, **fields: Any) -> Subject:
    """Return the subject for some manifests, with this budget for outages and for crashes."""
    Path("k8s.yaml").write_text("---\n".join(documents))
    faults = dict.fromkeys(("stop-control-plane", "crash-container"), FaultChoice(budget=budget))
    request = Request(manifests=("k8s.yaml",), faults=faults, **{"properties": ("service-available",), **fields})
    return prepare_for_walks(request, completed(request), ProgressLine(), None)


def explored(subject: Subject, examples: int, seconds: float = 3600) -> CheckResult:
    """Return the result of a search whose length does not depend on the machine."""
    search = ExploreOptions(examples=examples, seed=1, bounds=Bounds(seconds=seconds), stops_after_finding=False)
    return explore_subject(subject, search, ProgressLine())


def replayed(trace: Trace) -> Trace:
    """Return the trace as `replay` runs it."""
    return execute_again(attrs.evolve(trace, run=json.loads(json.dumps(trace.run))), Path("trace.json")).trace


def confirmations(monkeypatch: pytest.MonkeyPatch, change: Callable[[Trace], Trace]) -> list[CheckResult]:
    """Change each trace of a group before its confirmation, and return the list that gets the results."""
    results = []

    def confirmed(result, *given):
        properties = (attrs.evolve(one, traces=tuple(map(change, one.traces))) for one in result.properties)
        results.append(with_confirmation(attrs.evolve(result, properties=tuple(properties)), *given))
        return results[-1]

    monkeypatch.setattr(separate_groups, "with_confirmation", confirmed)
    return results


def test_a_fault_that_only_saves_steps_is_removed():
    """The trace of a crash replays without a stopped control plane, although both may happen."""
    (trace,) = explored(subject_of(workload("web", container=PROBE), service("web"), workload("db")), 1).traces

    assert [each.action for each in trace.steps if each.fault] == ["crash-container"]
    assert replayed(trace).steps == trace.steps


def test_endless_counterexamples_are_confirmed(monkeypatch):
    """The whole cluster repeats the run after which a group never converges."""
    results = confirmations(monkeypatch, lambda trace: trace)
    monkeypatch.setattr(proving, "played_alone", lambda *_: ())  # a simulated counterexample would spare the search
    web = workload("web", cpu="2500m", kind="StatefulSet")
    run_on(f"{CROWDED} --workers=6 --fault=crash-node=1 --property=replicas-converge", web, workload("db", cpu="2500m"))

    assert ("replicas-converge", "StatefulSet/web") in {one.key for one in results[0].properties if one.traces}


def test_an_impossible_counterexample_is_not_confirmed(monkeypatch):
    """In a crowded cluster, steps that break nothing in the whole cluster refute nothing."""

    def harmless(trace):
        return attrs.evolve(trace, run={**trace.run, "steps": [s for s in trace.run["steps"] if "fault" not in s[0]]})

    results = confirmations(monkeypatch, harmless)
    documents = workload("web", cpu="2500m"), service("web"), workload("db", cpu="2500m")
    ran = run_on(
        f"{CROWDED} --workers=2 --fault=crash-container=1 --property=service-available --property=node-capacity",
        *documents,
    )
    (one,) = (each for each in results[0].properties if each.name == "service-available")

    assert (one.verdict, one.reason, ran.code) == (Verdict.UNDETERMINED, NOT_CONFIRMED, 1)


def test_the_whole_cluster_is_walked_too():
    """Three pods that fit alone, but not together, are refuted by a run with all of them."""
    documents = (workload(name, cpu="2500m") for name in ("a", "b", "c"))
    subject = subject_of(*documents, properties=("replicas-converge",), settings={"node_cpu": "4", "workers": "2"})
    trace = explored(subject, 1).traces[0]

    assert {"pods[a-a].node", "pods[b-a].node", "pods[c-a].node"} <= trace.states[-1].keys()
    assert replayed(trace).says == trace.says


def test_groups_without_a_walk_do_not_pass():
    """If the time is over before a group has its turn, the search has gaps."""
    subject = subject_of(workload("web"), service("web"), workload("db"), budget=0)

    assert explored(subject, 1, seconds=0).exit_code("refuted") == 3
    assert explored(subject, 1).exit_code("refuted") == 0
