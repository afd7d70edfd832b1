"""Finds the workloads that need a preStop pause. It only ends errors of a few seconds, so it gets no trial."""

from collections.abc import Iterable, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.k8s.drill.model.proposals import MissingPause
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.events.catalogue import BY_NAME, Kind
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.traffic import KUBE_PROXY, Sender, Traffic
from clusterproof.models.kubernetes.decisions.stop_race import listening_seconds
from clusterproof.models.kubernetes.explain.catalogue.pauses import add_pause, long_enough
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of


def missing_pauses(cluster: DrilledCluster, rows: Iterable[ServiceResult]) -> list[MissingPause]:
    """The workloads that need a pause, the worst first. A pause cannot help one that goes down whenever a pod stops."""
    traffic, version = cluster.traffic, cluster.topology.kubernetes_version
    if traffic is None:
        return []
    suffering = {
        workload
        for row in rows
        for event, outcome in row.outcomes.items()
        if outcome.grade is Grade.SOME and BY_NAME[event].kind in (Kind.ROLLOUT, Kind.DRAIN, Kind.SCALE_DOWN)
        for workload in row.workloads
    }
    senders = grouped((each.service, traffic.sender_of(each)) for each in traffic.backends)
    found = [
        pause
        for application in cluster.applications
        for workload in workloads_of(application.as_written)
        if full_name(workload) in suffering
        and full_name(workload) not in application.makers
        and (pause := _pause(application, workload, traffic, senders, version))
    ]
    return sorted(found, key=lambda each: -each.failing_seconds)


def _pause(
    application: Application,
    workload: Workload,
    traffic: Traffic,
    senders: Mapping[str, Sequence[Sender]],
    version: str,
) -> MissingPause | None:
    """The pause for the senders whose delay exceeds the time for which a deleted pod listens; None without any.

    With publishNotReadyAddresses a pod stays an endpoint while it stops, so no pause helps.
    """
    late: list[tuple[api.Service, Sender, int]] = []
    for service in application.as_written.services:
        if selects(service, workload) and not service.publish_not_ready_addresses:
            listens = listening_seconds(service, template_of(workload).spec, traffic.keeps_listening)
            inside = [traffic.senders[KUBE_PROXY.name]] if service.cluster_ip != "None" else []
            late += (
                (service, sender, sender.delay - listens)
                for sender in (*inside, *senders.get(name_of(service), ()))
                if sender.delay > listens and (sender.targets == "pods" or service.external_traffic_policy == "Local")
            )
    if not late:
        return None
    services, slow, seconds = zip(*late, strict=True)
    sender = max(slow, key=lambda each: each.delay)
    fix = add_pause(workload, services, sender.delay, version)
    return MissingPause(
        **attrs.asdict(fix, recurse=False),
        workload=full_name(workload),
        source=workload.source,
        sender=sender,
        failing_seconds=max(seconds),
        pause_seconds=long_enough(sender.delay),
    )
