"""Rules on programs that pods depend on, and that are not simulated."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.commands import DRILL
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import with_always_followed_needs
from clusterproof.checker.k8s.cluster.facts.finding import facts_in
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption
from clusterproof.models.kubernetes.explain.other_programs import ASSUMED_TO, other_programs
from clusterproof.models.kubernetes.setup.workloads import template_of, workloads_of


@assumption(
    "Other schedulers, readiness gates and leader election",
    {role: f"{{0}} {{0:is|are}} assumed to {words}." for role, words in (*ASSUMED_TO.items(), ("fact", "{assumed}"))},
)
def unmodelled_program(facts: Facts) -> Iterator[Note]:
    """Another scheduler, the controller of a readiness gate, or a leader election may keep pods from answering."""
    for workload in workloads_of(with_always_followed_needs(facts.manifests, facts.dependencies)):
        for role, name in other_programs(template_of(workload).spec):
            yield note_on(workload, case=role, name=name)
    for fact, _ in DRILL.limits(facts_in(facts.manifests, facts.dependencies)):
        yield note_on(fact.about, source=fact.source, case="fact", assumed=fact.assumed)
