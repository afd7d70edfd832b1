"""Finds the outages that say nothing about a workload but its size: one fault against one pod, or two against two."""

from collections.abc import Sequence

import attrs

from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.trace import Trace, TraceStep
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.selected_pods import pods_selected
from clusterproof.models.kubernetes.setup.workloads import replicas_of, workloads_of


def with_outnumbered_pods(result: CheckResult, applied: Sequence[api.Manifests]) -> CheckResult:
    """The result, with `outnumbered_pods` in each trace that stops every pod of a Service by an event of its own."""
    pods = {f"Service/{name_of(each)}": _pods_behind(each, applied[0]) for each in applied[0].services}

    def marked(trace: Trace) -> Trace:
        is_outage = trace.property_name == "service-available" and trace.kind in ("step", "always")
        count = pods.get(trace.object_name, 0)
        if is_outage and count <= sum(map(_stops_pods, trace.steps)):
            return attrs.evolve(trace, outnumbered_pods=count)
        return trace

    properties = (attrs.evolve(one, traces=tuple(map(marked, one.traces))) for one in result.properties)
    return attrs.evolve(result, properties=tuple(properties))


def _pods_behind(service: api.Service, manifests: api.Manifests) -> int:
    """The number of pods that a Service selects; 0 if it depends on the nodes."""
    count = 0
    for workload in workloads_of(manifests):
        selected = pods_selected(service, workload)
        pods = replicas_of(workload) if all(selected) else sum(selected)
        if pods is None:
            return 0
        count += pods
    return count


def _stops_pods(step: TraceStep) -> bool:
    return step.action == "drain" or (step.fault and step.action != "stop-control-plane")
