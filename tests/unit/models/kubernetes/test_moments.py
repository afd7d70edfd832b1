"""In which scopes independent groups of workloads may notice each other's timers."""

import pytest
from support.kubernetes.builder import app, probe
from support.kubernetes.group_manifests import autoscaler, workload

from clusterproof.checker.k8s.recovery import planning
from clusterproof.checker.request.question import completed
from clusterproof.checker.request.request import FaultChoice, Request
from clusterproof.checker.request.subject import Preparation

TWO = (workload("web"), workload("db"))
NO_FAULTS = {"stop-control-plane": 0, "crash-container": 0}
KIND = {"control_plane": "kind"}


@pytest.mark.parametrize(
    ("documents", "faults", "settings", "may_notice"),
    [
        (TWO, {}, {}, False),
        (TWO, {}, {"workers": "2"}, False),
        (TWO, {"crash-container": 2}, {}, True),
        (TWO, {"crash-node": 1}, {}, True),
        (TWO, {"crash-node": 1}, {"timing": "untimed"}, False),
        (TWO, {**NO_FAULTS, "crash-node": 1}, {}, False),
        (TWO, {**NO_FAULTS, "crash-node": 1}, {"start": "apply"}, True),
        (TWO, {**NO_FAULTS, "reboot-node": 1}, {}, True),
        ((workload("web"), workload("db", spec="tolerations: [{operator: Exists}]")), {}, KIND, True),
        ((app("web", probe("liveness", "kubectl", "version")) + "\n", workload("db")), {}, {}, True),
        ((app("web", needs="kubernetes") + "\n", workload("db")), {}, {}, False),
        ((workload("web", cpu="100m"), autoscaler("web"), workload("db")), {}, {}, True),
    ],
)
def test_who_may_notice_the_timers_of_others(documents, faults, settings, may_notice, tmp_path, monkeypatch):
    """The whole cluster is needed only if something can strike one group while timers run in two."""
    monkeypatch.setattr(planning, "MAX_PODS_TOGETHER", 0)
    path = tmp_path / "k8s.yaml"
    path.write_text("---\n".join(documents))
    budgets = {name: FaultChoice(budget=budget) for name, budget in (dict.fromkeys(NO_FAULTS, 1) | faults).items()}
    request = completed(Request(manifests=(str(path),), faults=budgets, settings=settings))
    subject = planning.events_subject("", request, Preparation())
    assert len(subject.plan.groups) == 2
    assert subject.shares_timers == may_notice
