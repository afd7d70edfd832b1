"""Applies manifests to an empty cluster before a check begins, one after the other, each until nothing changes."""

from collections.abc import Callable, Sequence

import attrs

from clusterproof import Map, System, evolve
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.components.endpoints import entry_nodes
from clusterproof.models.kubernetes.setup.constants.documents import document_count, late_documents
from clusterproof.models.kubernetes.setup.initial.deployed import StableStates
from clusterproof.models.kubernetes.setup.initial.placements import why_in_any_placement
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import WebhookConfigurationId
from clusterproof.models.kubernetes.state.needs import Presence
from clusterproof.system import RunToQuiescence

FindStable = Callable[[Sequence[Cluster]], StableStates]
"""A function that finds the stable states which runs without faults reach from some states."""


def about_to_apply(c: Cluster, documents: int) -> Cluster:
    """The cluster while `kubectl apply -f` is sending this many more documents."""
    return evolve(c, kubectl=evolve(c.kubectl, to_apply=c.kubectl.to_apply + documents))


def without_assumed_needs(c: Cluster) -> Cluster:
    """The cluster in which a needed Service that has not answered yet counts as unavailable."""
    return evolve(c, needed=Map((n, Presence.AWAY if p is Presence.ASSUMED else p) for n, p in c.needed.items()))


def states_after_apply(
    empty: Cluster, applied: Sequence[api.Manifests], find: FindStable, *, first_only: bool
) -> tuple[Sequence[Cluster], StableStates | None]:
    """The states in which a check begins, and the result of the last search for them.

    Jobs and other pods that run to completion are not applied yet, unless one state is enough (first_only).
    """
    constants, late = empty.scope, 0
    found: StableStates | None = None
    if why_in_any_placement(constants, len(applied)):  # otherwise scores would hide some placements
        empty = evolve(empty, scope=attrs.evolve(constants, scheduler="any-feasible-node"))
    states: Sequence[Cluster] = [empty]
    for manifests in applied:
        earlier, late = late, 0 if first_only else len(late_documents(manifests))
        ready = [about_to_apply(c, earlier + document_count(manifests) - late) for c in states]
        before, found = found, _after_every_document(ready, find)
        if before is not None:
            found = _with_gaps_of(before, found)
        states = found.states or ready
        if not found.states:
            break
    known = states if first_only or found is None or found.complete else ()
    marked = (_with_dead_ports_marked(evolve(c, scope=constants), known) for c in states)
    return [about_to_apply(without_assumed_needs(c), late) for c in marked], found


def any_state_after_apply(
    empty: Cluster,
    applied: Sequence[api.Manifests],
    without_faults: Callable[[Sequence[Cluster]], System[Cluster]],
    come_to_rest: RunToQuiescence[Cluster],
) -> Cluster | None:
    """A state in which a check may begin, after steps in any order; None if the cluster did not converge."""

    def find(states: Sequence[Cluster]) -> StableStates:
        last = come_to_rest(without_faults(states))
        return StableStates([] if last is None else [last], 0, complete=False)

    states, found = states_after_apply(empty, applied, find, first_only=False)
    return states[0] if found is not None and found.states else None


def _after_every_document(initial: Sequence[Cluster], find: FindStable) -> StableStates:
    """The stable states after every document was sent. A webhook that would wait forever is created anyway."""
    found = find(initial)
    while any(kubectl.next_document(c) for c in found.states):
        more = find([_after_waiting_document(c) for c in found.states])
        found = _with_gaps_of(found, attrs.evolve(more, visited=found.visited + more.visited))
    return found


def _with_gaps_of(earlier: StableStates, later: StableStates) -> StableStates:
    """The result of a search that began in the states of another, and so lacks what that one has left out."""
    return attrs.evolve(
        later,
        complete=earlier.complete and later.complete,
        endless=earlier.endless or later.endless,
        has_small_pools=earlier.has_small_pools or later.has_small_pools,
        has_few_nodes=earlier.has_few_nodes or later.has_few_nodes,
        equal_zones=earlier.equal_zones or later.equal_zones,
        missing=earlier.missing or later.missing,
    )


def _after_waiting_document(c: Cluster) -> Cluster:
    """A stable state after its next document, if there is one: a webhook is created although it does not answer."""
    document = kubectl.next_document(c)
    if document is None:
        return c
    w = WebhookConfigurationId(document.name)
    created = {**c.webhook_configurations, w: evolve(c.webhook_configurations[w], exists=True)}
    return evolve(c, kubectl=evolve(c.kubectl, applied=c.kubectl.applied + 1), webhook_configurations=Map(created))


def _with_dead_ports_marked(c: Cluster, deployed: Sequence[Cluster]) -> Cluster:
    """A deployed state in which a host port that answers in no deployed state counts as having answered before.

    deployed: all deployed states; none if some may be missing.
    """
    services = {}
    for s, service in c.services.items():
        mapped = bool(entry_nodes(c, s))
        never = bool(deployed) and mapped and not any(o.services[s].has_been_reachable for o in deployed)
        services[s] = evolve(service, has_been_reachable=True) if never else service
    return evolve(c, services=Map(services))


def counted_as_reachable(c: Cluster) -> Cluster:
    """A deployed state in which Services without a host port count as having been reachable from outside.

    No property reads their flag, and a flag that starts as True has the same value in every order of steps.
    """
    asked = {s for s in c.services if entry_nodes(c, s)}
    services = {s: each if s in asked else evolve(each, has_been_reachable=True) for s, each in c.services.items()}
    return evolve(c, services=Map(services))
