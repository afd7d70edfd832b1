"""Applications that are larger than one node, checked by groups and compared with the search of the whole cluster."""

import random
from pathlib import Path
from typing import Any

import pytest
from support.harness.effort import all_if_full, seeds
from support.kubernetes.group_manifests import AWAY_FROM, service, workload

from clusterproof.checker.answering.preparing import prepare_subject
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import with_questions
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.question import completed
from clusterproof.checker.request.request import ActionChoice, FaultChoice, Request
from clusterproof.checker.request.subject import Preparation, Subject
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups import separate_groups
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.running.one_check import check_one, with_time_left
from clusterproof.checker.search.shared.options import Options
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.setup.initial import shares

pytestmark = pytest.mark.slow

QUIET = {"stop-control-plane": FaultChoice(budget=0), "crash-container": FaultChoice(budget=0)}
EVENTS: dict[str, dict[str, Any]] = {
    "crash": {"faults": {**QUIET, "crash-container": FaultChoice()}},
    "lost worker": {"faults": {**QUIET, "crash-node": FaultChoice()}},
    "drain": {"faults": QUIET, "actions": (ActionChoice(action="drain", object_name="worker-1"),)},
    "rollout": {"faults": QUIET, "actions": (ActionChoice(action="rollout", object_name="deployment/a"),)},
}
SPECS = ("", "", "", AWAY_FROM, "nodeSelector: {{kubernetes.io/hostname: worker-2}}")


@pytest.fixture(autouse=True)
def only_the_argument(monkeypatch):
    """Remove what could hide a wrong argument: the audit, the estimate of lost nodes, and the search for timers."""
    monkeypatch.setattr(separate_groups, "with_audit", lambda result, *_: result)
    monkeypatch.setattr(separate_groups, "MAX_PLACEMENTS", 0)
    monkeypatch.setattr(Scope, "nodes_away", lambda _: 0)


def subject_of(folder: Path, documents: list[str], event: str, workers: int, *, is_divided: bool = True) -> Subject:
    """Return what the plan searches for some manifests on workers of four cores, whose room is not counted."""
    (folder / "k8s.yaml").write_text("---\n".join(documents))
    request = Request(
        manifests=(str(folder / "k8s.yaml"),),
        settings={"workers": str(workers), "node_cpu": "4", "room": "shared"},
        properties=("replicas-converge", "node-capacity", "service-available"),
        bounds={"states": 200_000},
        **EVENTS[event],
    )
    plan = EventPlan.of(prepare_subject(request, completed(request), ProgressLine()))
    together = with_questions(plan.request, plan.groups[0].questions)
    preparation = Preparation(bounds=request.all_bounds(), separate_groups=is_divided)
    return with_time_left(plan.subject_for(together, preparation), preparation.bounds, preparation)


def verdicts(subject: Subject) -> dict[tuple[str, str], Verdict | None]:
    """Return the verdict for each property and object."""
    check = Options()
    result = (
        separate_groups.check_groups(subject, check)[0] if subject.groups else check_one(subject, check, lambda _: None)
    )
    return {one.key: one.verdict for one in joined(result).properties}


def random_crowded_subjects(folder: Path, chance: random.Random) -> tuple[Subject, Subject]:
    """Return the first random cluster that is divided although it does not fit on one node, and the same undivided."""
    event = chance.choice(list(EVENTS))
    while True:
        documents = [service("a")]
        for name, replicas in zip("abc", chance.choice([(1, 1), (2, 1), (1, 2), (1, 1, 1)]), strict=False):
            cpu = f"{chance.randrange(300, 3000, 100)}m"
            documents.append(workload(name, replicas=replicas, cpu=cpu, spec=chance.choice(SPECS).format(name)))
        workers = chance.choice((2, 3))
        subject = subject_of(folder, documents, event, workers)
        if subject.is_crowded:
            return subject, subject_of(folder, documents, event, workers, is_divided=False)


@pytest.mark.parametrize("seed", all_if_full(seeds(3), always=[0]))
def test_random_tight_clusters(seed, tmp_path):
    """Every verdict that the whole search reaches is that of the groups."""
    subject, whole = random_crowded_subjects(tmp_path, random.Random(seed))
    decided = {key: each for key, each in verdicts(whole).items() if each is not Verdict.UNDETERMINED}

    assert decided.items() <= verdicts(subject).items()


def test_a_pod_with_one_choice_during_the_deployment(tmp_path, monkeypatch):
    """Only the count of full nodes prevents a false proof if others may fill the one worker that a pod can take."""
    apart = workload("a", cpu="900m", replicas=2, spec=AWAY_FROM.format("a"))
    documents = [apart, service("a"), workload("b", cpu="1600m", replicas=2)]
    key = ("replicas-converge", "Deployment/a")
    subject = subject_of(tmp_path, documents, "crash", 2)

    assert subject.is_crowded
    assert verdicts(subject)[key] is Verdict.REFUTED
    monkeypatch.setattr(shares, "max_full_nodes", lambda *_: 0)
    assert verdicts(subject_of(tmp_path, documents, "crash", 2))[key] is Verdict.PROVED
