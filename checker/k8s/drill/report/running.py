"""The order of findings for a running cluster: what is likelier, and what the user runs, comes first."""

from collections.abc import Sequence

from clusterproof.checker.k8s.cluster.programs import named
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules.drains import replacement_fails
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.notes import Note, Severity
from clusterproof.models.kubernetes.api.refs import Ref

WRONG_NOW, NO_REPLACEMENT, FAULT, RELEASE = range(4)
_ADD_ONS = named("kube-system flux-system argocd cert-manager monitoring observability logging grafana prometheus loki")
"""The usual names and namespaces of what delivers and observes applications. This guess decides only the order."""


def is_add_on(name: str) -> bool:
    """Whether a row or a workload belongs to the platform."""
    ref = Ref.named(name)
    return bool(_ADD_ONS.search(ref.namespace) or _ADD_ONS.search(ref.name))


def urgency(result: DrillResult, rows: Sequence[ServiceResult], event: Event | None) -> tuple[int, bool]:
    """A sort key for an outage, the lowest first. It is always the same for manifests.

    rows: the row that goes down, and then those that go down with it.
    event: None if it is down now.
    """
    if not result.is_running:
        return WRONG_NOW, False
    failing = (str(note.objects[0]) for note in result.notes if note.rule == replacement_fails.name)
    stage = RELEASE if event and event.release != "none" else FAULT
    stage = NO_REPLACEMENT if stage == FAULT and not set(rows[0].workloads).isdisjoint(failing) else stage
    return stage if event else WRONG_NOW, all(is_add_on(row.name) for row in rows)


def by_urgency(notes: Sequence[Note]) -> list[Note]:
    """The notes on a running cluster in the same order, within each severity."""

    def key(note: Note) -> tuple[int, bool, bool]:
        is_of_add_on = any(is_add_on(str(each)) for each in note.objects[:1])
        return [*Severity].index(note.severity), note.rule == replacement_fails.name, is_of_add_on

    return sorted(notes, key=key)
