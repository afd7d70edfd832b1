"""The preStop pause that keeps a deleted pod listening until every proxy and load balancer has dropped it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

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
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.decisions.stop_race import containers_on_the_path, listening_seconds, pause_seconds
from clusterproof.models.kubernetes.explain.catalogue.fix import pod_fix
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of

MAX_MARGIN = 15
"""The most seconds by which a pause exceeds the delay. Users have measured up to 35 s for a delay of 20 s."""
ENOUGH_FOR_SIGTERM = 20
"""A grace period stays unchanged if it leaves this many seconds after the pause."""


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
    spec, latest = template_of(workload).spec, max(late, key=lambda each: each.sender.delay)
    seconds = long_enough(latest.sender.delay)
    on_path = {c.name: c for each in late for c in containers_on_the_path(each.service, spec)}.values()
    short = [each for each in on_path if not each.has_unknown_pre_stop and pause_seconds(each, spec) < seconds]
    # A command may do more than sleep, so it is never replaced.
    commands = [each for each in short if each.pre_stop_sleep_seconds is not None and not each.pre_stop_sleeps]
    has_sleep = has(version, "PodLifecycleSleepAction")
    hook = {"sleep": {"seconds": seconds}} if has_sleep else {"exec": {"command": ["sleep", str(seconds)]}}
    hooks = [{"name": each.name, "lifecycle": {"preStop": hook}} for each in short if each not in commands]
    written: dict[str, object] = {"containers": hooks} if hooks else {}
    words = [f"pause for {seconds}s before SIGTERM" + ("" if has_sleep else ", if the image has sleep")] * bool(hooks)
    words += [f"let the preStop command of {each.name} sleep for {seconds}s" for each in commands]
    grace = spec.termination_grace_period_seconds
    if grace < seconds + ENOUGH_FOR_SIGTERM:
        after_pause = max(grace - max((each.pre_stop_sleep_seconds or 0 for each in on_path), default=0), 0)
        written = {"terminationGracePeriodSeconds": max(seconds + after_pause, grace), **written}
        words.append("lengthen the grace period")
    fix = pod_fix(workload, written)
    return MissingPause(
        workload=full_name(workload),
        source=workload.source,
        sender=latest.sender,
        failing_seconds=max(each.seconds for each in late),
        pause_seconds=seconds,
        what_to_do=", and ".join(words),
        shown=written,
        patches=fix.patches if written and not commands else (),
    )


def long_enough(delay: int) -> int:
    """A pause for a delay, with a margin, in steps of five seconds.

    >>> [long_enough(delay) for delay in (2, 5, 20, 60, 120)]
    [5, 10, 35, 75, 135]
    """
    return -(-min(2 * delay, delay + MAX_MARGIN) // 5) * 5
