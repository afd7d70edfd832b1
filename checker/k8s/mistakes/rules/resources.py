"""Rules on limits that are too small for their pods."""

import re
from collections.abc import Iterator

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.resource_limits import DISK, unusable_limit
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, error, mistake, warning
from clusterproof.models.kubernetes.decisions.memory import is_killed_at_limit, memory_limit
from clusterproof.models.kubernetes.explain.catalogue.resources import MEBIBYTE
from clusterproof.models.kubernetes.setup.workloads import Workload, identity_of, replicas_of, template_of, workloads_of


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
    for workload in workloads_of(facts.manifests):
        if found := unusable_limit(template_of(workload).spec):
            note = note_on(workload, case=found[0], limit=found[1])
            yield evolve(note, only_warns=replicas_of(workload) == 0 or _may_get_other_limits(workload, facts))


def _may_get_other_limits(workload: Workload, facts: ManifestFacts) -> bool:
    """Whether a VerticalPodAutoscaler may replace its limits, or a dump shows that its pods are ready anyway."""
    status = facts.manifests.status.workloads.get(identity_of(workload))
    if status is not None and status.ready and not status.outdated:
        return True
    scalers = (each for each in facts.manifests.written if each.kind == "VerticalPodAutoscaler")
    scaled = ((e.value("spec.targetRef.kind"), e.metadata.namespace, e.value("spec.targetRef.name")) for e in scalers)
    return identity_of(workload) in scaled


@mistake(
    "A pod needs more memory than its limit",
    "The pods of {0} need {use:bytes}, and are killed at their limit of {limit:bytes}.",
    "Raise the limit.",
    comes_first=True,
)
def use_above_limit(facts: ManifestFacts) -> Iterator[Note]:
    """Only a setting can say so: a measured use is below the limit."""
    for workload in workloads_of(facts.manifests):
        spec = template_of(workload).spec
        if spec.memory_use is not None and is_killed_at_limit(spec.memory_use.anywhere, memory_limit(spec)):
            yield note_on(workload, origin=Basis.DECLARED, use=spec.memory_use.anywhere, limit=memory_limit(spec))


_JAVA = re.compile(r"(?<![\w-])(?:-Xmx|-XX:MaxHeapSize=)(\d{1,15})([kmgt]?)\b", re.IGNORECASE)
_NODE = re.compile(r"(?<![\w-])--max[-_]old[-_]space[-_]size[= ](\d{1,9})\b")
_UNITS = {"": 1, "k": 2**10, "m": 2**20, "g": 2**30, "t": 2**40}


@warning(
    "A heap may grow to the limit of its container",
    "{flag} lets the heap of {0} grow to {heap:bytes}, but its container is killed at {limit:bytes}.",
    "Keep the heap below about three quarters of the limit.",
)
def heap_above_limit(facts: ManifestFacts) -> Iterator[Note]:
    """Of Java and Node.js. The last flag counts, and the command comes after the environment."""
    for workload in workloads_of(facts.manifests):
        for container in template_of(workload).spec.containers:
            heaps = [*_heaps(" ".join((*container.environment.values(), container.command_line)))]
            limit = container.limits.get("memory")
            if heaps and limit and heaps[-1][1] >= limit:
                yield note_on(workload, flag=heaps[-1][0], heap=heaps[-1][1], limit=limit)


def _heaps(text: str) -> Iterator[tuple[str, int]]:
    yield from ((found[0], int(found[1]) * _UNITS[found[2].lower()]) for found in _JAVA.finditer(text))
    yield from ((found[0], int(found[1]) * MEBIBYTE) for found in _NODE.finditer(text))
