"""Applies the comparison with a dump to a check without events, which has only the selected workloads."""

from collections.abc import Iterator

import attrs

from clusterproof.checker.inputs.clusters.comparison.held_drains import waiting_budget
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.facts.dependencies.infrastructure import needs_of_webhooks
from clusterproof.checker.inputs.clusters.selecting import services_by_workload
from clusterproof.checker.inputs.clusters.whole import WholeCluster
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref


def contradictions_without_events(whole: WholeCluster) -> Iterator[Contradiction]:
    """Those that concern its workloads, their Services, or the nodes that it drains."""
    comparison, everything = whole.comparison, whole.without_needs.with_unselected
    if everything is None or not (comparison.contradictions or comparison.budgets.waiting):
        return
    user, services = whole.facts.scope.user_actions, services_by_workload(everything)
    callers = grouped((each.service, each.workload) for each in needs_of_webhooks(everything))
    for found in (*comparison.contradictions, *_waiting_budgets(whole)):
        if found.only_drains:
            is_anywhere = user.upgrades or not (found.nodes and whole.request.nodes)
            if user.may_drain and (is_anywhere or not found.nodes.isdisjoint(user.drains)):
                yield found
            continue
        served = (service_name(each) for name in found.workloads for each in services[name])
        struck = dict.fromkeys((*found.workloads, *(name for each in served for name in callers.get(each, ()))))
        own = tuple(filter(whole.has_row, struck))
        if own or Ref.named(found.about).kind == "Node":
            yield attrs.evolve(
                found, workloads=own, services=tuple(service_name(e) for name in own for e in services[name])
            )


def _waiting_budgets(whole: WholeCluster) -> Iterator[Contradiction]:
    """Nothing finds out whether the pods outside the model get another node."""
    for budget, waiting in whole.comparison.budgets.waiting.items():
        if nodes := [node for node, names in waiting.items() if not all(map(whole.has_row, names))]:
            yield waiting_budget(budget, nodes)
