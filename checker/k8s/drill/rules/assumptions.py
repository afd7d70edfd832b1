"""Rules that name the defaults and guesses on which the answers rely, and what they say nothing about."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.assumed_storage import (
    assumed_disks,
    bindings_of,
    claims_a_host_path,
    classes_shared_by_name,
    missing_classes,
    users_of_default_class,
)
from clusterproof.checker.k8s.cluster.facts import quorums
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Origin
from clusterproof.checker.k8s.cluster.invented import missing_claims
from clusterproof.checker.k8s.cluster.nodes.assumed_labels import asked_keys
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of, zones_of
from clusterproof.checker.k8s.cluster.selecting import services_of_members, services_without_workload
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.model.story import Premise
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.drill.simulate.timeline import SWITCHOVER_SECONDS
from clusterproof.checker.k8s.events.scripts.nodes import REBOOT_SECONDS
from clusterproof.checker.k8s.mistakes.notes import WHOLE_CLUSTER, Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption, unchecked
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.operators import FAILOVER, QUORUM, QUORUM_GROUP
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.decisions.claim_binding import Binder
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, waits_for_deletion, workloads_of

PUBLIC_PORTS = {80, 443}
"""Host ports by which clients from outside reach a cluster; others are for agents."""


@assumption(
    "The size of the cluster, and the time of a start",
    {
        "": "{workers:#node}[[ in {zones:#zone}]] (--nodes), pods start in {startup:duration} (--startup).",
        "nodes": "Pods start in {startup:duration} (--startup), on your {workers:#node}[[ in {zones:#zone}]].",
        "seen": "Starts as long as those of your pods, or else {startup:duration}, "
        "on {workers:#node}[[ in {zones:#zone}]].",
    },
    "A reboot takes {reboot:duration}.",
)
def defaults(facts: Facts) -> Iterator[Note]:
    """Every report prints these, so findings that depend on them are no questions."""
    size = {"workers": len(workers_of(facts.nodes)), "zones": len(zones_of(facts.nodes))}
    times = {"startup": facts.cluster.startup_seconds, "reboot": REBOOT_SECONDS}
    is_seen = facts.present.is_exact and any(each.startup_seconds for each in facts.present.workloads.values())
    case = "seen" if is_seen else "nodes" if facts.cluster.labels_known else ""
    yield Note(objects=WHOLE_CLUSTER, data=size | times, case=case, origin=Basis.ASSUMED)


@assumption("Invented labels of nodes", "Nodes have the labels that pods ask for (--nodes).")
def node_labels(facts: Facts) -> Iterator[Note]:
    """Without them, such pods would stay Pending."""
    simulated = [node.labels for node in facts.cluster.topology.nodes]
    if not facts.cluster.labels_known and (
        facts.cluster.unknown_labels or simulated != [n.labels for n in facts.nodes]
    ):
        yield Note(objects=WHOLE_CLUSTER, origin=Basis.ASSUMED)


@assumption(
    "The kind of a volume",
    "The volumes of {0} are network disks, each in one zone[[ (the drill does not know {unknown})]].",
)
def network_disk(facts: Facts) -> Iterator[Note]:
    """The workloads that mount one, and have an obstacle or a remedy that another kind of volume would not have."""

    def rests_on_it(row: ServiceResult) -> bool:
        found = (why for each in row.own.outcomes.values() for why in (each.remedy, each.stuck and each.stuck.why))
        return any(why and why.premise is Premise.DISK for why in (row.broken, row.lacks, *found))

    names = dict.fromkeys(name for row in facts.services if rests_on_it(row) for name in row.workloads)
    own = (each for each in facts.workloads if full_name(each) in names)
    disks = {full_name(each): assumed_disks(each, facts.cluster.manifests, facts.cluster.topology) for each in own}
    used = {name for classes in disks.values() for name in classes}
    unknown = tuple(
        f"the provisioner {each.provisioner} of StorageClass/{each.metadata.name}"
        for each in facts.manifests.storage_classes
        if (each.metadata.name in used or (each.is_default and None in used))
    )
    unknown += tuple(f"StorageClass/{name}" for name in missing_classes(facts.manifests) if name in used)
    return (note_on(name, origin=Basis.ASSUMED, unknown=unknown) for name in names if disks.get(name))


@assumption("The kind of a StorageClass", "{0:kind} {0:is a shared file system|are shared file systems}, by the name.")
def shared_file_system(facts: Facts) -> Iterator[Note]:
    """No manifest has the class, or its provisioner is unknown."""
    for each in classes_shared_by_name(facts.manifests, facts.cluster.topology.storage_classes):
        yield note_on(Ref.to(each), origin=Basis.ASSUMED)


@assumption(
    "The cluster has a default StorageClass",
    "The claims of {0} get the default StorageClass, because the PersistentVolumes without a class are too few.",
)
def default_class(facts: Facts) -> Iterator[Note]:
    """Without a default class, some of these claims would stay Pending."""
    users = users_of_default_class(facts.manifests, facts.cluster.topology.storage_classes)
    return (note_on(each, origin=Basis.ASSUMED) for each in users)


@assumption(
    "A claim gets its PersistentVolume",
    "The claims of {0} get their PersistentVolumes, which depends on the default StorageClass or an administrator.",
)
def bound_claim(facts: Facts) -> Iterator[Note]:
    """The manifests lack the volume, or do not say which class the claim gets."""
    binder = Binder([facts.manifests])
    users = (e for e in facts.workloads if any(each.premise for each in bindings_of(e, facts.manifests, binder)))
    return (note_on(each, origin=Basis.ASSUMED) for each in users)


@assumption(
    "A pod can do without its hostPath",
    "{0} can run on another node, although {0:its|their} data stays behind in a hostPath.",
)
def host_path(facts: Facts) -> Iterator[Note]:
    """Kubernetes starts the new pod with the folder of its new worker."""
    movable = (each for each in facts.workloads if not isinstance(each, api.DaemonSet))
    free = (e for e in movable if not (HOSTNAME in asked_keys(spec := template_of(e).spec) or spec.node_name))
    return (note_on(each, origin=Basis.ASSUMED) for each in free if claims_a_host_path(each, facts.manifests))


@assumption("A claim is in no manifest", "{0:kind} {0:exists|exist}, although no manifest has {0:it|them}.")
def missing_claim(facts: Facts) -> Iterator[Note]:
    """The rule `access-mode` asks where more depends on it."""
    return (note_on(claim, origin=Basis.ASSUMED) for claim in missing_claims(facts.manifests))


@assumption(
    "The number of pods that a StatefulSet needs",
    {
        "": "{0} {0:is|are} taken to need a quorum of {needed} pods.",
        "one": "One running pod is enough for {0}.",
    },
    {
        "": f"The annotation {QUORUM} changes that.",
        "one": f"Where most pods have to run, add the annotation {QUORUM}: majority.",
    },
)
def quorum(facts: Facts) -> Iterator[Note]:
    """The rows that need several pods, and the StatefulSets that have a budget but no other sign of a quorum."""
    said = {full_name(each) for each in facts.workloads if {QUORUM, QUORUM_GROUP} & each.metadata.annotations.keys()}
    for row in (row for row in facts.services if row.needed > 1):
        yield note_on(
            row.name, needed=row.needed, origin=Basis.ASSUMED if said.isdisjoint(row.workloads) else Basis.READ
        )
    for one in facts.applications:
        for each in one.as_written.stateful_sets:
            is_open = each.replicas > 2 and QUORUM not in each.metadata.annotations and one.quorum(each) == 1
            if is_open and quorums.is_protected(each, one.as_written.pod_disruption_budgets):
                yield note_on(each, case="one", origin=Basis.ASSUMED)


@assumption(
    "Operators have their default settings",
    "Default settings for the operators of {0:kind}. Their releases are not drilled.",
)
def operator_defaults(facts: Facts) -> Iterator[Note]:
    """The custom objects whose pods come from the table of operator kinds."""
    makers = (one.makers.get(full_name(each)) for one in facts.applications for each in one.workloads)
    return (note_on(each) for each in dict.fromkeys(Ref.to(each) for each in makers if each and not each.is_unknown))


@unchecked(
    "how fast unknown owners replace their pods",
    "How {0:kind} {0:replaces its|replace their} pods. The times assume that a new one is made at once, on any node.",
)
def unknown_owner(facts: Facts) -> Iterator[Note]:
    """Its pods count like any others."""
    return (note_on(Ref.to(each)) for each in facts.manifests.made.values() if each.is_unknown)


@assumption(
    "The time in which a leader is replaced",
    f"A lost leader of {{0}} is replaced after {{seconds:duration}} (annotation {FAILOVER}), "
    f"and after {SWITCHOVER_SECONDS}s if it is stopped in order.",
)
def failover(facts: Facts) -> Iterator[Note]:
    """For each Service that leads to a leader."""
    for one in facts.applications:
        for service in one.manifests.services:
            if (seconds := one.failover(service)) is not None:
                yield note_on(Ref.to(service), seconds=seconds)


@assumption(
    "A needed Service that is not drilled always answers",
    {
        "": "{0} always answers, although it is not drilled; {1} needs it ({evidence}).",
        "guess": "{0} always answers, although it is not drilled; {1} may need it ({evidence}).",
    },
)
def outside_service(facts: Facts) -> Iterator[Note]:
    """Each with the first workload that needs it."""
    drilled = {*facts.rows, API_SERVER}
    edges = (
        e for e in reversed(facts.dependencies.edges) if e.service not in drilled and e.origin is not Origin.WEBHOOK
    )
    for service, each in sorted({each.service: each for each in edges}.items()):
        about, case = (Ref.named(service), Ref.named(each.workload)), "" if each.is_certain else "guess"
        yield Note(objects=about, source=each.source, case=case, data={"evidence": each.evidence}, origin=Basis.ASSUMED)


@unchecked(
    "capacity (pass --nodes)",
    "Capacity, because the size of the nodes is unknown. Pass --nodes, or set node_cpu and node_memory.",
)
def capacity(facts: Facts) -> Iterator[Note]:
    """Workers without a size have capacity for everything."""
    if not facts.sizes_known:
        yield Note(objects=WHOLE_CLUSTER, origin=Basis.ASSUMED)


@unchecked("releases of Argo Rollouts", "New releases of {0}, because Argo Rollouts is not simulated.")
def argo_rollout(facts: Facts) -> Iterator[Note]:
    """Their pods are drilled in all other events."""
    return (note_on(each) for each in facts.manifests.deployments if isinstance(each, api.Rollout))


@unchecked(
    "releases with OnDelete",
    "New releases of {0}, because with the strategy OnDelete a pod gets one only when it is deleted, by hand or by "
    "the next drain.",
)
def on_delete(facts: Facts) -> Iterator[Note]:
    """Such a release replaces no pod."""
    return map(note_on, filter(waits_for_deletion, workloads_of(facts.manifests)))


@unchecked(
    "Services without pods",
    "{0}, because no workload in {0:its|their} namespace has the labels that {0:it selects|they select}.",
)
def service_without_pods(facts: Facts) -> Iterator[Note]:
    """Something else may create the pods. A Service with a wrong selector has a row instead."""
    names = services_without_workload(facts.manifests)
    return (note_on(name) for name in names if name not in facts.rows)


@unchecked("Services of single pods", "{0}, because each leads to one pod, and clients can use another one.")
def member_service(facts: Facts) -> Iterator[Note]:
    """Such as those of Kafka's brokers."""
    return (note_on(name) for name in services_of_members(facts.manifests))


@unchecked("host ports", "The host ports of {0}, which answer only on nodes where a pod runs.")
def host_port(facts: Facts) -> Iterator[Note]:
    """Only the ports of HTTP and HTTPS."""
    for workload in workloads_of(facts.manifests):
        if any(port.host_port in PUBLIC_PORTS for each in template_of(workload).spec.containers for port in each.ports):
            yield note_on(workload)
