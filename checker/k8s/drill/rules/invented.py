"""Rules that ask for the facts on which the marked cells of the table depend."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.assumed_storage import assumed_disks
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import service_name
from clusterproof.checker.k8s.cluster.facts.storage import CLAIM, disk_users
from clusterproof.checker.k8s.cluster.invented import LABEL
from clusterproof.checker.k8s.cluster.selecting import services_without_workload
from clusterproof.checker.k8s.drill.model.outcome import Outcome
from clusterproof.checker.k8s.drill.model.story import Premise, Why
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import question
from clusterproof.models.kubernetes.api import Deployment
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.api.storage import DEFAULT_CLASS_NAME
from clusterproof.models.kubernetes.explain.catalogue.refusals import TO_RECREATE
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of


def _feared_cells(facts: Facts, premise: Premise | None) -> Iterator[tuple[Workload, dict[str, Outcome]]]:
    """Each workload with its feared outcomes by event, if it has some for this reason."""
    feared: dict[str, dict[str, Outcome]] = {}
    for row in facts.services:
        for event, cell in row.outcomes.items():
            if cell.feared and cell.feared.is_outage and cell.feared_if is premise:
                for name in row.workloads:
                    feared.setdefault(name, {})[event] = cell.feared
    return ((each, feared[full_name(each)]) for each in workloads_of(facts.manifests) if full_name(each) in feared)


def _case_of_a_hang(facts: Facts, workload: Workload) -> str:
    """If another pod keeps the disk on its node, the strategy Recreate would turn the hang into an outage."""
    sharing = disk_users(workloads_of(facts.manifests), facts.manifests)
    is_alone = all(len(users) == 1 for users in sharing if workload in users)
    return "stuck" if is_alone and isinstance(workload, Deployment) and workload.replicas == 1 else "shared"


def _feared(facts: Facts, kind: str) -> Iterator[Note]:
    """A note for each workload that uses an invented fact of a kind, and has a marked cell."""
    for workload, cells in _feared_cells(facts, None):
        for fact in [each for each in facts.cluster.invented.of(workload) if each.kind == kind][:1]:
            about = fact if kind == CLAIM else Ref(PART, fact.name)
            case = _case_of_a_hang(facts, workload) if "rollout" in cells and cells["rollout"].stuck else ""
            yield note_on(workload, about, case=case, origin=Basis.ASSUMED, events=tuple(cells))


@question(
    "An outage depends on the kind of a volume",
    {
        "": "{0} can go down or get stuck ({events}). "
        "This assumes that the StorageClass {1} makes network disks, each in one zone.",
        "stuck": "A rollout of {0} can hang on Multi-Attach, unless {0:it uses|they use} the strategy Recreate. "
        "This assumes that the StorageClass {1} makes network disks.",
        "shared": "{0} can hang on Multi-Attach, because pods on different nodes share a claim. "
        "This assumes that the StorageClass {1} makes network disks.",
    },
    "Write {setting} in clusterproof.yaml, or local, regional, network or shared. "
    "Until then, this does not fail the drill.",
)
def disk_kind(facts: Facts) -> Iterator[Note]:
    """The outage is gone with a local disk or with a shared file system."""
    for workload, cells in _feared_cells(facts, Premise.DISK):
        classes = assumed_disks(workload, facts.cluster.manifests, facts.cluster.topology)
        hangs = any(each.stuck and each.stuck.why.kind is Why.NOT_MOUNTED for each in cells.values())
        for name in dict.fromkeys(each or DEFAULT_CLASS_NAME for each in classes):
            yield note_on(
                workload,
                Ref("StorageClass", name),
                case=_case_of_a_hang(facts, workload) if hangs else "",
                origin=Basis.ASSUMED,
                feared="multi-attach" if hangs else "",
                events=tuple(cells),
                setting=f"`drill: {{storage_classes: {{{name}: zonal}}}}`",
            )


@question(
    "An outage depends on the size of the nodes",
    "How large are your nodes? If their load does not spread the replicas, {0} can go down ({events}).",
    "Pass --nodes, or --set node_cpu=8 --set node_memory=32Gi.",
)
def node_size(facts: Facts) -> Iterator[Note]:
    """The outage is gone on nodes with a size, of which the scheduler prefers the emptier one."""
    for workload, cells in _feared_cells(facts, Premise.SIZE):
        yield note_on(workload, origin=Basis.ASSUMED, events=tuple(cells))


@question(
    "An outage depends on the access mode of a missing claim",
    {
        "": "Can only one node at a time mount the claim {1}? Then {0} {0:is|are} down for longer, or more often "
        "({events}).",
        "stuck": "Can only one node at a time mount the claim {1}? Then a rollout of {0} can hang, because the new pod "
        "waits for the old one's volume.",
        "shared": "Can only one node at a time mount the claim {1}? Then a rollout of {0} can hang, because pods on "
        "different nodes share it.",
    },
    {
        "": "Add the claim to the manifests.",
        "stuck": f"If so, {TO_RECREATE}. Add the claim to the manifests.",
        "shared": "Add the claim to the manifests.",
    },
)
def access_mode(facts: Facts) -> Iterator[Note]:
    """Most claims are ReadWriteOnce, but nothing here says so."""
    return _feared(facts, CLAIM)


@question(
    "An outage depends on invented labels of nodes",
    "Do few nodes have the label {1} that {0} {0:asks|ask} for? Then {0:it|they} may go down ({events}).",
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


@question(
    "A field that is not read may change the replicas",
    "How many replicas {0:does|do} {0} have? The drill does not read {field} of {1:kind}, which may change them.",
    "Drill the running cluster with --live.",
)
def replica_count(facts: Facts) -> Iterator[Note]:
    """The drill simulates the number that the other fields give."""
    for name, field in facts.coverage.open_counts.items():
        yield note_on(name, field.owner, source=field.source, origin=Basis.ASSUMED, field=field.path)
