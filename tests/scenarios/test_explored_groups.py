"""The random search of a cluster: by groups, by events, with confirmations and trials."""

from __future__ import annotations

import json
import math
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.kubernetes.group_manifests import AWAY_FROM, budget, service, workload

from clusterproof import Bounds
from clusterproof.checker.answering.exploring import explore_subject
from clusterproof.checker.answering.preparing import prepare_for_walks
from clusterproof.checker.answering.reexecution import execute_again
from clusterproof.checker.reports.diagnostics.findings import finding_sections, findings
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.request import ActionChoice, FaultChoice, Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.confirming import NOT_CONFIRMED, with_confirmation
from clusterproof.checker.running.one_search import OneSearch

pytestmark = pytest.mark.slow

PROBE = "readinessProbe: {tcpSocket: {port: 80}}"
APART = {"replicas": 2, "spec": AWAY_FROM.format("web"), "container": PROBE}
STOPS_FIRST = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
ROLLOUT = ActionChoice(action="rollout", object_name="deployment/web")
DRAIN = ActionChoice(action="drain", object_name="kind-worker")


def faults(**budgets: int) -> dict[str, FaultChoice]:
    """Return these faults and no others."""
    budgets = {"stop_control_plane": 0, "crash_container": 0, **budgets}
    return {name.replace("_", "-"): FaultChoice(budget=count) for name, count in budgets.items()}


def subject_of(folder: Path, *documents: str, **fields: Any) -> Subject:
    """Return the subject for some manifests, with these fields of the request."""
    (folder / "k8s.yaml").write_text("---\n".join(documents))
    request = Request(manifests=(str(folder / "k8s.yaml"),), **{"properties": ("service-available",), **fields})
    return prepare_for_walks(request, request, ProgressLine(), None)


def explored(subject: Subject, examples: int, seconds: float = 3600) -> CheckResult:
    """Return the result of a search whose length does not depend on the machine."""
    search = OneSearch(examples=examples, seed=1, bounds=Bounds(seconds=seconds), stops_after_finding=False)
    return explore_subject(subject, search, ProgressLine())


def replayed(trace: Trace) -> Trace:
    """Return the trace as `replay` runs it."""
    return execute_again(attrs.evolve(trace, run=json.loads(json.dumps(trace.run))), Path("trace.json")).trace


def screen(result: CheckResult) -> str:
    """Return the findings of the first screen."""
    return "\n".join(line for lines in finding_sections(findings(result.properties), Terminal(200)) for line in lines)


def test_a_flaw_is_not_hidden_behind_too_few_pods(tmp_path):
    """Each minimal set of events has a trace, and the flaw with its tried fix comes before the lack of pods."""
    documents = workload("web", strategy=STOPS_FIRST, **APART), service("web"), workload("db"), service("db")
    events = {"faults": faults(crash_container=1, crash_node=1), "actions": (ROLLOUT,)}
    result = explored(subject_of(tmp_path, *documents, settings={"workers": "3"}, **events), 21)
    text = screen(result)

    assert sorted(trace.events for trace in result.traces if trace.object_name == "Service/web") == [
        ("fault.crash_container", "fault.crash_node"),
        ("fault.crash_container", "user.rollout"),
        ("fault.crash_node", "user.rollout"),
    ]
    assert "Start the new pod first" in text
    assert "simulations of the same events found no violation of" in text
    assert [(each.objects, each.outnumbered_pods) for each in findings(result.properties)][1:] == [
        (("Service/db",), 1),
        (("Service/web",), 2),
    ]
    assert not result.warnings


def test_a_fault_that_only_saves_steps_is_removed(tmp_path):
    """The trace of a crash replays without a stopped control plane, even if the only walks have both."""
    subject = subject_of(tmp_path, workload("web", container=PROBE), service("web"), workload("db"))
    (trace,) = explored(subject, 1).traces

    assert trace.events == ("fault.crash_container",)
    assert replayed(trace).steps == trace.steps


def test_endless_counterexamples_are_confirmed(tmp_path):
    """The whole cluster repeats the runs after which a group never converges, while other pods are evicted, too."""
    documents = workload("web", **APART), budget("web"), workload("db", replicas=2)
    events = {"faults": faults(crash_node=1), "actions": (DRAIN,)}
    result = explored(subject_of(tmp_path, *documents, properties=("replicas-converge",), **events), 3)

    assert {("fault.crash_node",), ("user.drain",)} <= {trace.events for trace in result.traces}
    assert not result.warnings


def test_an_impossible_counterexample_is_not_confirmed(tmp_path):
    """In a crowded cluster, steps that the whole cluster cannot take refute nothing, and the search does not pass."""
    subject = subject_of(tmp_path, workload("web", cpu="2500m"), service("web"), workload("db", cpu="2500m"))
    result = explored(subject, 3)
    (refuted,) = result.properties
    (trace,) = refuted.traces
    harmless = attrs.evolve(trace, run={**trace.run, "steps": [s for s in trace.run["steps"] if "fault" not in s[0]]})
    result = attrs.evolve(result, properties=(attrs.evolve(refuted, traces=(harmless,)),))
    result = with_confirmation(result, subject, math.inf)

    assert [(one.verdict, one.reason) for one in result.properties] == [(Verdict.UNDETERMINED, NOT_CONFIRMED)]
    assert result.exit_code("refuted") == 3


def test_the_whole_cluster_is_walked_too(tmp_path):
    """Three pods that fit alone, but not together, are refuted by a run with all groups."""
    documents = (workload(name, cpu="2500m") for name in ("a", "b", "c"))
    subject = subject_of(tmp_path, *documents, properties=("replicas-converge",), settings={"node_cpu": "4"})
    trace = explored(subject, 1).traces[0]

    assert len(subject.groups) == 3
    assert not trace.run["request"]["group"]
    assert replayed(trace).says == trace.says


def test_groups_without_a_walk_do_not_pass(tmp_path):
    """If the time is over before a group has its turn, the search has gaps."""
    subject = subject_of(tmp_path, workload("web"), service("web"), workload("db"), faults=faults())

    assert explored(subject, 1, seconds=0).exit_code("refuted") == 3
    assert explored(subject, 1).exit_code("refuted") == 0
