"""Rules that ask for the facts on which the marked cells of the table depend."""

from collections.abc import Iterator

from clusterproof.checker.drill.model.notes import Basis, Note, note_on
from clusterproof.checker.drill.plan.invented import LABEL
from clusterproof.checker.drill.plan.related_objects import CLAIM
from clusterproof.checker.drill.rules.rule import Facts, question
from clusterproof.checker.inputs.clusters.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.selecting import services_without_workload
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of


def _feared(facts: Facts, kind: str) -> Iterator[Note]:
    """A note for each workload that uses an invented fact of a kind, and has a marked cell."""
    workloads = {full_name(each): each for each in workloads_of(facts.manifests)}
    feared: dict[str, dict[str, bool]] = {}
    for row in facts.services:
        cells = {event: each.feared.stuck is not None for event, each in row.outcomes.items() if each.feared}
        for name in row.workloads if cells else ():
            feared.setdefault(name, {}).update(cells)
    for name, cells in feared.items():
        for fact in [each for each in facts.cluster.invented.of(workloads[name]) if each.kind == kind][:1]:
            about, case = fact if kind == CLAIM else Ref(PART, fact.name), "stuck" * cells.get("rollout", False)
            yield note_on(workloads[name], about, case=case, origin=Basis.ASSUMED, events=tuple(cells))


@question(
    "An outage depends on the access mode of a missing claim",
    {
        "": "Can only one node at a time mount the claim {1}? Then {0} {0:is|are} down for longer, or more often "
        "({events}).",
        "stuck": "Can only one node at a time mount the claim {1}? Then a rollout of {0} can hang, because the new pod "
        "waits for the old one's volume.",
    },
    {
        "": "Add the claim to the manifests.",
        "stuck": "If so, use the strategy Recreate. Add the claim to the manifests.",
    },
)
def access_mode(facts: Facts) -> Iterator[Note]:
    """Most claims are ReadWriteOnce, but nothing here says so."""
    return _feared(facts, CLAIM)


@question(
    "An outage depends on invented labels of nodes",
    "Do few workers have the label {1} that {0} {0:asks|ask} for? Then {0:it|they} may go down ({events}).",
    "Pass --nodes.",
)
def node_pool(facts: Facts) -> Iterator[Note]:
    """The assumed workers share the values that pods ask for."""
    return _feared(facts, LABEL)


@question(
    "A Service may select no pod of an operator",
    "{0:Does|Do} {0:kind} select pods of an operator? They are not known to have the labels {labels}.",
    "If they do not, it never answers.",
)
def operator_labels(facts: Facts) -> Iterator[Note]:
    """An operator may set more labels than the table of kinds lists. Some of the selector has to match."""
    idle = set(services_without_workload(facts.manifests)) - facts.rows.keys()
    made = [each for one in facts.applications for each in one.workloads if full_name(each) in one.makers]
    for service in (each for each in facts.manifests.services if service_name(each) in idle):
        wanted = (service.selector or {}).items()
        near = (each for each in made if each.metadata.namespace == service.metadata.namespace)
        lacking = min((wanted - template_of(each).labels.items() for each in near), key=len, default=set(wanted))
        if len(lacking) < len(wanted):
            yield note_on(
                service, origin=Basis.ASSUMED, labels=tuple(f"{key}={value}" for key, value in sorted(lacking))
            )
