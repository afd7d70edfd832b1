"""Finds circular waits: the certain needs by which a workload waits for itself, directly or through others.

In a check, only `all-pods-restart` follows them. The other events ignore them, and their cells read `PROVED, but`.
"""

from collections.abc import Mapping, Sequence
from functools import cache, partial

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.checks import LOSE_ALL_PODS, SETTING, merged_manifests
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import needs_of_webhooks
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import effect_of, is_always_followed, needs_of
from clusterproof.checker.k8s.cluster.facts.quorums import quorum_of
from clusterproof.checker.request.request import Request
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped, reachable
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import Need
from clusterproof.models.kubernetes.api.operators import QUORUM
from clusterproof.models.kubernetes.setup.workloads import full_name


@frozen(kw_only=True)
class Cycles:
    """The circular waits of a cluster. Without them, all workloads can start, one after the other."""

    workloads: frozenset[str]
    needs: Mapping[str, tuple[Need, ...]]
    """The needs on a cycle, by workload. A webhook may close a cycle, too, and the model calls it anyway."""

    def others(self, dependencies: Dependencies) -> Dependencies:
        """The dependencies that a check still ignores if it follows these needs."""
        followed = {(name, each.target, each.effect) for name, own in self.needs.items() for each in own}
        edges = (each for each in dependencies.edges if (each.workload, each.service, effect_of(each)) not in followed)
        return evolve(dependencies, edges=tuple(edges), needs_quorum=dict.fromkeys(dependencies.services_of, False))


def follows_cycles(request: Request) -> bool:
    """Whether a check follows the needs on cycles, although it does not follow all needs."""
    fault = request.faults.get(LOSE_ALL_PODS)
    return fault is not None and fault.budget != 0 and not request.is_on(SETTING)


def cycles_in(applied: Sequence[api.Manifests], dependencies: Dependencies) -> Cycles:
    """The circular waits. A guess must not refute, so a Service needs a quorum only if that is declared."""
    manifests, quorums = merged_manifests(applied), dict[str, int]()
    for each in manifests.stateful_sets:
        if QUORUM in each.metadata.annotations and (pods := quorum_of(each, ())) > 1:
            quorums |= dict.fromkeys((full_name(each), *dependencies.services_of[full_name(each)]), pods)
    found = needs_of(manifests, dependencies, quorums)
    needs = [(name, need) for name, own in found.items() for need in own if not is_always_followed(need)]
    waits = [(name, need.target) for name, need in needs]
    waits += ((each.workload, each.service) for one in applied for each in needs_of_webhooks(one))
    behind = ((service, name) for name, own in dependencies.services_of.items() for service in own)
    reached = cache(partial(reachable, grouped((*waits, *behind))))
    circular = grouped((name, need) for name, need in needs if name in reached(need.target))
    return Cycles(
        workloads=frozenset(name for name, target in waits if name in reached(target)),
        needs={name: tuple(own) for name, own in circular.items()},
    )
