"""Outages that no event simulates: the drill warns of them, or prints the assumption that hides them."""

from __future__ import annotations

import pytest
from support.kubernetes.clusters import webhook
from support.kubernetes.dependencies import app
from support.kubernetes.notes import noted

from clusterproof.checker.drill.planning import planned_drill
from clusterproof.checker.drill.report.screen import Screen
from clusterproof.checker.drill.run import DrillPlan
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.inputs.targets.request import DrillChoice, Request
from clusterproof.checker.reports.terminal import Terminal

NAME = "kubernetes.io/metadata.name"
BUDGET = """{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web},
  spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}"""
AUTOSCALER = """{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web},
  spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}"""


def planned(*documents: str, event: str = "container-crash") -> DrillPlan:
    """Return the plan for one event, without random placements."""
    texts, choice = {"all.yaml": "\n---\n".join(documents)}, DrillChoice(events=(event,), placements=0)
    return planned_drill(Request(manifests=("all.yaml",), texts=texts, drill=choice))


def test_a_warning_limits_the_first_sentence() -> None:
    """The report does not say a plain "No outage" above a warning of an outage."""
    plan = planned(app("web", {"resources": {"limits": {"memory": "512"}}}, replicas=2))
    text = Screen(result=plan.run(Runner(cores=1), has_fixes=False), terminal=Terminal()).text()

    assert text.startswith("No outage in what was drilled")


@pytest.mark.parametrize(
    ("resources", "exempt", "warned"),
    [
        ("pods/binding", "kube-system", "cannot be scheduled"),
        ("pods/binding", "default", "network plugin"),
        ("pods", "default", "network plugin"),
        ("pods", "default, kube-system", ""),
        ("pods/exec", "other", ""),
    ],
)
def test_a_webhook_that_blocks_what_it_needs(resources: str, exempt: str, warned: str) -> None:
    """A webhook needs the scheduler for its own pods, and the pods of kube-system for its network."""
    selector = f"namespaceSelector: {{matchExpressions: [{{key: {NAME}, operator: NotIn, values: [{exempt}]}}]}}"
    found = noted("vital-webhook", app("web"), webhook(selector, resources=resources))

    assert warned in found if warned else not found


@pytest.mark.parametrize(
    ("limits", "is_tiny"),
    [
        ({"ephemeral-storage": "0"}, True),
        ({"memory": "512"}, True),
        ({"memory": "0"}, False),
        ({"memory": "8Mi"}, False),
    ],
)
def test_limits_within_which_nothing_runs(limits: dict[str, str], is_tiny: bool) -> None:
    """A limit of 0 is no limit for memory, but evicts for the disk."""
    assert bool(noted("tiny-limit", app("web", {"resources": {"limits": limits}}))) == is_tiny


@pytest.mark.parametrize(
    ("medium", "requested", "named"), [("", "0", True), ("", "40Gi", False), ("Memory", "0", False)]
)
def test_a_large_empty_dir_without_a_request(medium: str, requested: str, named: bool) -> None:
    """Only a request keeps room on the disk."""
    pod = {"volumes": [{"name": "work", "emptyDir": {"sizeLimit": "40Gi", "medium": medium}}]}
    found = noted("large-empty-dir", app("web", {"resources": {"requests": {"ephemeral-storage": requested}}}, pod=pod))

    assert ("No disk fills up" in found) == named


@pytest.mark.parametrize(("priority", "named"), [("system-cluster-critical", True), ("", False)])
def test_an_autoscaled_workload_that_would_preempt(priority: str, named: bool) -> None:
    """The note names the workloads with a lower priority."""
    web = app("web", {"resources": {"requests": {"cpu": "1"}}}, pod={"priorityClassName": priority})

    assert noted("preempting-scale-up", web, AUTOSCALER, app("db")).endswith("lower priority: db.") == named


@pytest.mark.parametrize(("image", "warned"), [("agent:1", True), ("web:2", False)])
def test_a_selector_that_takes_pods_without_ports(image: str, warned: bool) -> None:
    """Pods without ports are suspect only if they run another program than those with the port."""
    other = f"""{{apiVersion: v1, kind: Pod, metadata: {{name: other, labels: {{app: web}}}},
      spec: {{containers: [{{name: other, image: "{image}"}}]}}}}"""
    found = noted("wide-selector", app("web", {"ports": [{"containerPort": 80}]}), other)

    assert ("declare no port" in found) == warned


@pytest.mark.parametrize("budgets", [[], [BUDGET]])
def test_an_upgrade_without_a_budget_rests_on_its_pace(budgets: list[str]) -> None:
    """The assumption is printed only for pods that no budget protects."""
    result = planned(app("web", replicas=2), *budgets, event="upgrade").run(Runner(cores=1), has_fixes=False)

    assert any(note.rule == "drain-pace" for note in result.notes) == (not budgets)


def test_an_interrupted_drill_counts_workloads_with_some_answers() -> None:
    """The headline and the number of drilled workloads agree after Ctrl-C."""

    def interrupt(_: str, done: int, total: int) -> None:
        if done == total - 1:
            raise KeyboardInterrupt

    choice = DrillChoice(events=("container-crash", "worker-lost"), placements=0)
    plan = planned_drill(Request(manifests=("a",), texts={"a": app("web")}, drill=choice))

    text = Screen(result=plan.run(Runner(cores=1, progress=interrupt)), terminal=Terminal()).text()

    assert text.startswith("Interrupted: answers are missing. When ")
    assert "Drilled 1 of 1 workload, 1 of them only in part." in text
