"""Finds the StatefulSets that answer only while most of their pods run.

A PodDisruptionBudget alone does not say it: many charts write one for every StatefulSet, also for read replicas.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from clusterproof.checker.drill.plan.programs import named, program_of, settings_of
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.drill.plan.sidecars import application_containers
from clusterproof.checker.inputs.clusters.workloads import Workload
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.operators import QUORUM

_ALWAYS = named("etcd zookeeper cockroach cockroachdb consul galera xtradb-cluster redis-sentinel clickhouse-keeper pd")
"""Programs whose members always vote."""
_USUALLY = named("vault openbao nats rabbitmq kafka redpanda elasticsearch opensearch mongo mongodb minio cassandra")
"""Programs that vote when they are set up for high availability. A budget suggests that they are."""
_NO_VOTE = named("data ingest coordinating client broker brokers read replica replicas hidden")
"""The names that charts give to those of their members that do not vote."""
_VOTES = re.compile(r"(?<![a-z])(?:k?raft|quorum|replset)(?![a-z])", re.IGNORECASE)


def quorum_of(workload: Workload, budgets: Iterable[objects.PodDisruptionBudget]) -> int:
    """The number of pods of a workload, as it is written, that have to run for any of them to answer."""
    if not isinstance(workload, objects.StatefulSet) or workload.replicas < 2:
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
    return majority if any(map(_USUALLY.search, programs)) or _VOTES.search(settings_of(workload.template.spec)) else 1


def is_protected(workload: Workload, budgets: Iterable[objects.PodDisruptionBudget]) -> bool:
    """Whether a budget selects the pods of a workload."""
    return any(selects(budget, workload) for budget in budgets)
