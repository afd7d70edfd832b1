"""The limits that facts put on the proofs of a check."""

import math
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import partial
from typing import Any

import attrs

from clusterproof import Property, unbounded
from clusterproof.assumption_kinds import SpecificAssumption
from clusterproof.checker.inputs.clusters.facts.commands import CHECK
from clusterproof.checker.inputs.clusters.facts.dependencies.checks import SETTING, merged_manifests
from clusterproof.checker.inputs.clusters.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.inputs.clusters.facts.dependencies.unmet import unmet_needs
from clusterproof.checker.inputs.clusters.facts.finding import facts_in
from clusterproof.checker.inputs.clusters.facts.record import Fact, FactKind, Stake
from clusterproof.checker.inputs.clusters.inputs import Inputs
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.explain.diagnosis.diagnose import DRAIN_PROPERTIES, OUTAGE_PROPERTIES
from clusterproof.models.kubernetes.explain.limits import ObjectLimit
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.properties.catalogue import CATALOGUE

_STAKES = {
    **dict.fromkeys(CATALOGUE, Stake.OTHERS),
    **dict.fromkeys(OUTAGE_PROPERTIES, Stake.SERVICES),
    **dict.fromkeys(DRAIN_PROPERTIES, Stake.DRAINS),
}


def limits_of_check(whole: Inputs, request: Request, scope: Scope, objects: Collection[str]) -> Iterator[ObjectLimit]:
    """The limits for some objects of a cluster, and for its addresses."""
    manifests = merged_manifests(whole.applied)
    dependencies = find_dependencies(manifests, request, with_guesses=False)
    yield from unmet_needs(whole, dependencies, scope, objects)
    for fact, limit in _ignored(facts_in(manifests, dependencies, whole.applied, _own_kinds(request)), request, scope):
        concerns = partial(_is_at_stake, fact.stake)
        if fact.is_cluster_wide:
            yield ObjectLimit(fact.about, limit, concerns=concerns, is_cluster_wide=True)
        elif str(fact.about) in objects:
            yield ObjectLimit(fact.about, limit, fact.stake is Stake.SERVICES, concerns)


def with_ignored_facts(inputs: Inputs, request: Request, scope: Scope, properties: Sequence[Property[Any]]) -> Inputs:
    """Add the limits to the assumptions, for random walks, which have no proof that could name them."""
    manifests = merged_manifests(inputs.applied)
    dependencies = find_dependencies(manifests, request, with_guesses=False)
    facts = facts_in(manifests, dependencies, inputs.applied, _own_kinds(request))
    relevant = (each for each in facts if any(_is_at_stake(each.stake, prop) for prop in properties))
    lines = (SpecificAssumption(limit) for _, limit in _ignored(relevant, request, scope))
    return attrs.evolve(inputs, assumed=(*lines, *inputs.assumed))


def _own_kinds(request: Request) -> Collection[tuple[str, str]]:
    return table_of(request.drill.kinds) if request.drill and request.drill.kinds else ()


def _ignored(facts: Iterable[Fact], request: Request, scope: Scope) -> Iterator[tuple[Fact, Limit]]:
    honours = {*CHECK.honours}
    if request.is_on(SETTING):
        honours.add(FactKind.NEED_OF_PODS)
    if scope.actions.get("demand"):
        honours.add(FactKind.AUTOSCALER)
    return attrs.evolve(CHECK, honours=honours).limits(facts, _stopped_pods(scope))


def _is_at_stake(stake: Stake, prop: Property[Any]) -> bool:
    return _STAKES.get(prop.name, Stake.COUNTS) in stake


def _stopped_pods(scope: Scope) -> float:
    """The most pods of one workload that can stop. Only crashes of containers are known to stop one each."""
    budgets = {name: each.budget for name, each in scope.fault_budgets().items() if name != "stop-control-plane"}
    crashes = budgets.pop("crash-container")
    if crashes is unbounded or any(
        each != 0 for each in (*budgets.values(), *scope.actions.values(), *scope.own.values())
    ):
        return math.inf
    return float(crashes)
