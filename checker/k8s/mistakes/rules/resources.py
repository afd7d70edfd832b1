"""Rules on limits that are too small for their pods."""

from collections.abc import Iterator

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.named_objects import pods_in
from clusterproof.checker.k8s.cluster.facts.resource_limits import DISK, unusable_limit
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, error, warning
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.memory import is_killed_at_limit, memory_limit
from clusterproof.models.kubernetes.explain.catalogue.resources import MEBIBYTE
from clusterproof.models.kubernetes.manifests.masking.known_words import JAVA_HEAP, NODE_HEAP


@error(
    "A limit within which no pod runs",
    {
        "memory": "The pods of {0} are killed again and again, because their memory limit is {limit} B.",
        DISK: "The pods of {0} are evicted again and again, because their ephemeral-storage limit is {limit} B.",
    },
    "Set the limit to an amount such as 512Mi.",
)
def tiny_limit(facts: ManifestFacts) -> Iterator[Note]:
    """The simulation runs such pods all the same."""
    for owner, source, spec in pods_in(facts.manifests):
        if found := unusable_limit(spec):
            note = note_on(owner, source=source, case=found[0], limit=found[1])
            yield evolve(note, only_warns=_may_get_other_limits(owner, facts))


def _may_get_other_limits(owner: Ref, facts: ManifestFacts) -> bool:
    """Whether a VerticalPodAutoscaler may replace its limits, or a dump shows that its pods are ready anyway."""
    workload = owner.kind, owner.namespace, owner.name
    status = facts.manifests.status.workloads.get(workload)
    if status is not None and status.ready and not status.outdated:
        return True
    scalers = (each for each in facts.manifests.written if each.kind == "VerticalPodAutoscaler")
    scaled = ((e.value("spec.targetRef.kind"), e.metadata.namespace, e.value("spec.targetRef.name")) for e in scalers)
    return workload in scaled


@error(
    "A pod needs more memory than its limit",
    "The pods of {0} need {use:bytes}, and are killed at their limit of {limit:bytes}.",
    "Raise the limit.",
    comes_first=True,
)
def use_above_limit(facts: ManifestFacts) -> Iterator[Note]:
    """Only a setting can say so: a measured use is below the limit."""
    for owner, source, spec in pods_in(facts.manifests):
        use, limit = spec.memory_use, memory_limit(spec)
        if use is not None and is_killed_at_limit(use.anywhere, limit):
            note = note_on(owner, source=source, origin=Basis.DECLARED, use=use.anywhere, limit=limit)
            yield evolve(note, only_warns=_may_get_other_limits(owner, facts))


_UNITS = {"": 1, "k": 2**10, "m": 2**20, "g": 2**30, "t": 2**40}


@warning(
    "A heap may grow to the limit of its container",
    "{flag} lets the heap of {0} grow to {heap:bytes}, but its container is killed at {limit:bytes}.",
    "Keep the heap below about three quarters of the limit.",
)
def heap_above_limit(facts: ManifestFacts) -> Iterator[Note]:
    """Of Java and Node.js. The last flag counts, and the command comes after the environment."""
    for owner, source, spec in pods_in(facts.manifests):
        for container in spec.containers:
            heaps = [*_heaps(" ".join((*container.environment.values(), container.command_line)))]
            limit = container.limits.get("memory")
            if heaps and limit and heaps[-1][1] >= limit:
                yield note_on(owner, source=source, flag=heaps[-1][0], heap=heaps[-1][1], limit=limit)


def _heaps(text: str) -> Iterator[tuple[str, int]]:
    yield from ((found[0], int(found[1]) * _UNITS[found[2].lower()]) for found in JAVA_HEAP.finditer(text))
    yield from ((found[0], int(found[1]) * MEBIBYTE) for found in NODE_HEAP.finditer(text))
