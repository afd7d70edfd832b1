"""Finds the workloads that need a preStop pause. It only ends errors of a few seconds, so it gets no trial."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.events import BY_NAME, Kind
from clusterproof.checker.drill.model.outcome import Grade
from clusterproof.checker.drill.model.proposals import MissingPause
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.traffic import KUBE_PROXY, Sender, Traffic
from clusterproof.models.kubernetes.decisions.stop_race import listening_seconds
from clusterproof.models.kubernetes.explain.catalogue.pauses import add_pause, long_enough
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of


def missing_pauses(cluster: DrilledCluster, drilled: Sequence[ApplicationResult]) -> list[MissingPause]:
    """The workloads that need a pause, the worst first. A pause cannot help one that goes down whenever a pod stops."""
    traffic, version = cluster.traffic, cluster.topology.kubernetes_version
    if traffic is None:
        return []
    suffering = {
        workload
        for one in drilled
        for row in (*one.rows, *one.fixed_rows, *one.entry_points, *one.fixed_entry_points)
        for event, outcome in row.outcomes.items()
        if outcome.grade is Grade.SOME and BY_NAME[event].kind in (Kind.ROLLOUT, Kind.DRAIN, Kind.SCALE_DOWN)
        for workload in row.workloads
    }
    senders: dict[str, list[Sender]] = {}
    for backend in traffic.backends:
        senders.setdefault(backend.service, []).append(traffic.sender_of(backend))
    found = [
        pause
        for application in cluster.applications
        for workload in workloads_of(application.as_written)
        if full_name(workload) in suffering
        and full_name(workload) not in application.makers
        and (pause := _pause(workload, [*_late_senders(application, workload, traffic, senders)], version))
    ]
    return sorted(found, key=lambda each: -each.failing_seconds)


@frozen
class _LateSender:
    """A sender that goes on sending requests of a Service to a pod that has stopped, for some seconds."""

    service: api.Service
    sender: Sender
    seconds: int


def _late_senders(
    application: Application, workload: Workload, traffic: Traffic, senders: Mapping[str, Sequence[Sender]]
) -> Iterator[_LateSender]:
    """The senders whose delay exceeds the time for which a deleted pod listens.

    With publishNotReadyAddresses a pod stays an endpoint while it stops, so no pause helps.
    """
    for service in application.as_written.services:
        if selects(service, workload) and not service.publish_not_ready_addresses:
            listens = listening_seconds(service, template_of(workload).spec, traffic.keeps_listening)
            inside = [traffic.senders[KUBE_PROXY.name]] if service.cluster_ip != "None" else []
            for sender in (*inside, *senders.get(name_of(service), ())):
                if sender.delay > listens and (sender.targets == "pods" or service.external_traffic_policy == "Local"):
                    yield _LateSender(service, sender, sender.delay - listens)


def _pause(workload: Workload, late: Sequence[_LateSender], version: str) -> MissingPause | None:
    if not late:
        return None
    sender = max((each.sender for each in late), key=lambda each: each.delay)
    fix = add_pause(workload, [each.service for each in late], sender.delay, version)
    return MissingPause(
        **attrs.asdict(fix, recurse=False),
        workload=full_name(workload),
        source=workload.source,
        sender=sender,
        failing_seconds=max(each.seconds for each in late),
        pause_seconds=long_enough(sender.delay),
    )
