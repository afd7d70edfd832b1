"""Finds the StatefulSets that answer only while most of their pods run.

A PodDisruptionBudget alone does not say it: many charts write one for every StatefulSet, also for read replicas.
"""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from math import ceil

from clusterproof.checker.k8s.cluster.nodes.assumed_capacity import with_autoscaled_replicas
from clusterproof.checker.k8s.cluster.programs import application_containers, named, program_of, settings_of
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.operators import QUORUM, QUORUM_GROUP
from clusterproof.models.kubernetes.manifests.data_stores import Voting, store_names
from clusterproof.models.kubernetes.manifests.masking.known_words import VOTES
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, identity_of

_ALWAYS = named(store_names(Voting.ALWAYS))
"""Programs whose members always vote."""
_USUALLY = named(store_names(Voting.IF_HIGHLY_AVAILABLE))
"""Programs that vote when they are set up for high availability. A budget suggests that they are."""
_NO_VOTE = named("data ingest coordinating client broker brokers read replica replicas hidden")
"""The names that charts give to those of their members that do not vote."""


@frozen
class Quorum:
    """Workloads whose pods vote together, and the number of them that have to run."""

    voters: tuple[Workload, ...]
    needed: int


def group_of(workload: Workload) -> tuple[str, str] | None:
    """The namespace and the name of the quorum that a workload shares with others; None if it shares none."""
    name = workload.metadata.annotations.get(QUORUM_GROUP)
    return (workload.metadata.namespace, name) if name and isinstance(workload, api.StatefulSet) else None


def shared_quorum(workload: Workload, workloads: Sequence[Workload]) -> Quorum | None:
    """The quorum of the group in which a workload votes; None if it does not vote, or is alone."""
    group = group_of(workload)
    members = [each for each in workloads if isinstance(each, api.StatefulSet) and group_of(each) == group]
    voters = tuple(each for each in members if each.metadata.annotations.get(QUORUM) != "none")
    if group is None or len(members) < 2 or not any(each.metadata.name == workload.metadata.name for each in voters):
        return None
    return Quorum(voters, sum(each.replicas for each in voters) // 2 + 1)


def quorum_of(workload: Workload, budgets: Iterable[api.PodDisruptionBudget]) -> int:
    """The number of pods of a workload, as it is written, that have to run for any of them to answer."""
    return _quorum(workload, budgets) if isinstance(workload, api.StatefulSet) else 1


def ready_without_a_zone(manifests: api.Manifests) -> dict[str, int]:
    """How many pods of each Deployment with a required anti-affinity must outlast a zone, for the others to wait.

    A guess only withholds an excuse here. So it also applies to Deployments, and an unknown program needs a majority.
    """
    unready = Counter(each.workload for each in manifests.status.pods if each.is_active and not each.is_ready)
    found = {}
    for each in with_autoscaled_replicas(manifests).deployments:
        if each.template.spec.required_pod_anti_affinity:
            maker = manifests.made.get(identity_of(each))
            is_unknown = maker is not None and maker.is_unknown
            quorum = each.replicas // 2 + 1 if is_unknown else _quorum(each, manifests.pod_disruption_budgets)
            found[full_name(each)] = max(quorum, ceil(each.replicas / 2)) + unready[identity_of(each)]
    return found


def _quorum(workload: api.StatefulSet | api.Deployment, budgets: Iterable[api.PodDisruptionBudget]) -> int:
    if workload.replicas < 2:
        return 1
    majority = workload.replicas // 2 + 1
    said = workload.metadata.annotations.get(QUORUM)
    if said is not None:
        return min(int(said) or 1, workload.replicas) if said.isdecimal() else 1 if said == "none" else majority
    programs = [program_of(each) for each in application_containers(workload.template.spec)]
    if any(map(_ALWAYS.search, programs)):
        return majority
    if workload.replicas < 3 or _NO_VOTE.search(workload.metadata.name) or not is_protected(workload, budgets):
        return 1
    part = workload.metadata.name.rpartition("-")[2]  # a product may have one image for all its parts
    is_started = any(part in re.split(r"[\s;]", each.command_line) for each in workload.template.spec.containers)
    votes = any(map(_USUALLY.search, programs)) or (is_started and _ALWAYS.search(part))
    return majority if votes or VOTES.search(settings_of(workload.template.spec)) else 1


def is_protected(workload: Workload, budgets: Iterable[api.PodDisruptionBudget]) -> bool:
    """Whether a budget selects the pods of a workload."""
    return any(selects(budget, workload) for budget in budgets)
