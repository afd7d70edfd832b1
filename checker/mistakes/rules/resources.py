"""The rule on limits that are too small for any pod."""

from collections.abc import Iterator

from clusterproof.checker.inputs.clusters.facts.resource_limits import DISK, unusable_limit
from clusterproof.checker.mistakes.notes import Note, note_on
from clusterproof.checker.mistakes.rule import ManifestFacts, mistake
from clusterproof.models.kubernetes.setup.workloads import template_of, workloads_of


@mistake(
    "A limit within which no pod runs",
    {
        "memory": "The pods of {0} are killed again and again, because their limit of memory is {limit} B.",
        DISK: "The pods of {0} are evicted again and again, because their limit of ephemeral-storage is {limit} B.",
    },
    "Write an amount such as 512Mi.",
)
def tiny_limit(facts: ManifestFacts) -> Iterator[Note]:
    """The simulation runs such pods all the same."""
    for workload in workloads_of(facts.manifests):
        if found := unusable_limit(template_of(workload).spec):
            yield note_on(workload, case=found[0], limit=found[1])
