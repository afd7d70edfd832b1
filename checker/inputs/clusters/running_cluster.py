"""Prepares the inputs of a check of events for the running cluster that a dump shows."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

import attrs

from clusterproof.checker.inputs.clusters.comparison.first_state import (
    Comparison,
    compared_with_the_dump,
    health_contradictions,
)
from clusterproof.checker.inputs.clusters.dumped_pods import DumpedPods, dumped_pods, with_dumped_state, with_successors
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.inputs import Inputs, reads_dumped_state
from clusterproof.checker.inputs.clusters.present.reading import read_present
from clusterproof.checker.inputs.clusters.present.record import Present
from clusterproof.checker.inputs.clusters.present.stand_ins import with_stand_ins
from clusterproof.checker.inputs.clusters.present.successors import with_injections
from clusterproof.checker.inputs.clusters.selecting import services_by_workload
from clusterproof.checker.inputs.targets.release import Release
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import workloads_of


@frozen(kw_only=True, eq=False)
class RunningCluster:
    """The inputs with the stand-ins and the successors, and what the dump says about them."""

    inputs: Inputs
    dumped: DumpedPods = attrs.Factory(DumpedPods)
    present: Present = attrs.Factory(Present)
    comparison: Comparison = attrs.Factory(Comparison)

    @classmethod
    def of(cls, inputs: Inputs, request: Request) -> RunningCluster:
        """Without described nodes, no model has the stand-ins, but their health and their budgets still count."""
        (first, *later), topology, release = inputs.applied, inputs.topology, request.release
        if not reads_dumped_state(request) or not (request.nodes or shows_workloads(first)):
            return cls(inputs=inputs)
        if release >= Release.V0_7 and not later:  # otherwise a label alone would start a rollout
            first = with_injections(first)
        dumped = dumped_pods(first, topology, release)
        complete = with_stand_ins(first, dumped.lasting)
        present = read_present(complete, topology, [*workloads_of(complete)])
        # A stand-in is a copy of its pods already.
        own = attrs.evolve(present, workloads={k: v for k, v in present.workloads.items() if k not in dumped.stand_ins})
        successors = partial(with_successors, present=own, release=release)
        complete = successors(complete)
        rows = {name for name in own.workloads if request.namespace in ("", Ref.named(name).namespace)}
        real_nodes = topology if request.nodes else attrs.evolve(topology, nodes=())
        comparison = compared_with_the_dump(complete, present, real_nodes, rows)
        if request.nodes:
            first, later, topology = complete, [*map(successors, later)], with_dumped_state(topology, dumped)
        else:
            dumped = DumpedPods()
        if release >= Release.V0_7:
            budgets = (e for e in first.pod_disruption_budgets if str(Ref.to(e)) not in comparison.budgets.relaxable)
            first = attrs.evolve(first, pod_disruption_budgets=tuple(budgets))
        inputs = attrs.evolve(inputs, applied=(first, *later), topology=topology)
        return cls(inputs=inputs, dumped=dumped, present=present, comparison=comparison)


def shows_workloads(manifests: api.Manifests) -> bool:
    """Whether some manifests say how their workloads are doing."""
    return bool(manifests.status.pods or manifests.status.workloads)


def unhealthy_now(inputs: Inputs) -> Iterator[Contradiction]:
    """What a dump contradicts in a check without events, which has verdicts on Services, too."""
    manifests = inputs.applied[0]
    if not shows_workloads(manifests):
        return
    present = read_present(manifests, inputs.topology, [*workloads_of(manifests)])
    services = services_by_workload(manifests)
    for each in health_contradictions(manifests, present):
        yield attrs.evolve(each, services=tuple(service_name(e) for name in each.workloads for e in services[name]))
