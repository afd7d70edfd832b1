"""Builds the system of a cluster from manifests, nodes and a scope, with the properties of the catalogue."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any

import attrs

from clusterproof.checker.inputs.clusters.cluster_facts import cluster_facts, scope_line, start_text
from clusterproof.checker.inputs.clusters.cluster_scope import cluster_scope, refuse_unknown_settings
from clusterproof.checker.inputs.clusters.dependencies.checks import with_dependencies
from clusterproof.checker.inputs.clusters.inputs import (
    Inputs,
    file_warnings,
    not_modelled,
    read_inputs,
    with_assumed_nodes,
    with_enough_workers,
)
from clusterproof.checker.inputs.targets.errors import UsageError, unknown
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.inputs.targets.subject import Group, Preparation, Subject
from clusterproof.checker.results.stop_reason import quoting
from clusterproof.checker.search.shared.memo import remember
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.manifests.limits import MAX_NODES
from clusterproof.models.kubernetes.moments import groups_may_lack_moments
from clusterproof.models.kubernetes.setup.initial.deployed import StableStates
from clusterproof.models.kubernetes.setup.initial.groups import Group as ObjectGroup
from clusterproof.models.kubernetes.setup.initial.groups import (
    independent_groups,
    names_in,
    restricted,
    restricted_actions,
    without_services,
)
from clusterproof.properties.catalogue import CATALOGUE, CLUSTER_WIDE, OPT_IN
from clusterproof.properties.shares import is_about_services, keeps_to_its_share
from clusterproof.system import Bounds, System
from clusterproof.wording import dashed

if TYPE_CHECKING:
    from clusterproof.claims import Property
    from clusterproof.runtime.compiled import Compiled
    from clusterproof.suggested_changes import SuggestedChange


def cluster_subject(title: str, request: Request, preparation: Preparation) -> Subject:
    """The system of a cluster. Raises UsageError for unknown names, and ManifestError for wrong files."""
    refuse_unknown_settings(request)
    chosen_properties(request)  # a wrong name is reported before a long reading
    inputs = read_inputs(request)
    subject = _subject(title, request, inputs, preparation)
    return attrs.evolve(subject, prepare_changed=partial(_changed_subject, title, request, inputs))


def _changed_subject(
    title: str, request: Request, inputs: Inputs, changes: Sequence[SuggestedChange], preparation: Preparation
) -> Subject:
    from clusterproof.checker.inputs.clusters.patching import patched_inputs  # noqa: PLC0415  (only for findings)

    return _subject(title, request, patched_inputs(inputs, request, changes), preparation)


def _subject(title: str, request: Request, inputs: Inputs, preparation: Preparation) -> Subject:
    properties, inputs = chosen_properties(request), with_dependencies(inputs, request)
    if (nodes := len(inputs.topology.nodes)) > MAX_NODES:
        instead = "write --workers 3 --zones 3 for a smaller cluster, or use clusterproof drill"
        raise UsageError(f"the cluster has {nodes} nodes, and at most {MAX_NODES} can be checked; {instead}")
    if preparation.enough_workers:
        inputs, request = with_enough_workers(inputs, request)
    if not request.older:
        inputs = with_assumed_nodes(inputs, request)
    scope = cluster_scope(request, inputs)
    cluster = _Cluster(title=title, request=request, inputs=inputs, scope=scope, properties=properties)
    if request.group:
        return cluster.restricted(request.group).subject(preparation)
    # With delays, Services influence their pods and the clock, and an address joins several of them.
    may_split = preparation.separate_groups and scope.traffic is None
    may_split &= not scope.constants()["memory_may_run_out"]  # all pods of a node share its memory
    if may_split and all(each.parameters and each.name not in CLUSTER_WIDE for each in properties):
        groups = independent_groups(
            inputs.applied, inputs.topology, scope.user_actions, scope.scheduler, pods_stay=scope.pods_stay()
        )
        if len(groups) > 1:
            return cluster.divided(groups)
    return cluster.subject(preparation)


def chosen_properties(request: Request) -> list[Property[Any]]:
    """The properties to check: the requested ones, or else all that are not opt-in."""
    names = list(dict.fromkeys(map(dashed, request.properties)))
    for name in names:
        if name not in CATALOGUE:
            raise unknown("property", name, CATALOGUE, request.place("properties", name))
    wanted = names or [name for name in CATALOGUE if name not in OPT_IN]
    return [part for name in wanted for part in CATALOGUE[name]]


@frozen(kw_only=True)
class _Cluster:
    """A cluster and the properties to check on it."""

    title: str
    request: Request
    inputs: Inputs
    scope: Scope
    properties: Sequence[Property[Any]]

    def subject(self, preparation: Preparation) -> Subject:
        """The system with the initial states that are found within the bounds of the preparation."""

        def begin(compiled: Compiled) -> None:
            preparation.note_size(len(compiled.instances))
            remember(compiled)

        system, found = cluster_system(
            self.inputs.applied,
            self.inputs.topology,
            self.scope,
            properties=self.properties,
            first_only=preparation.first_only,
            keep_going=preparation.keep_going,
            remember=begin,
            name=self.title,
        )
        system = attrs.evolve(system, assumptions=(*system.assumptions, *self.inputs.assumed))
        if found is None:
            return self._subject_of(system, start_text(self.scope.start, len(system.initial_states)))
        start = start_text(self.scope.start, len(found.states), complete=found.complete)
        incomplete = _why_incomplete(found, preparation, sampled=self.scope.start == "sampled")
        return attrs.evolve(self._subject_of(system, start), incomplete=incomplete, unstarted=not found.states)

    def divided(self, groups: Sequence[ObjectGroup]) -> Subject:
        """A subject with a part for each independent group of objects.

        Its own system has all objects, for the audit. Its initial states are not computed.
        """
        about_services = any(map(is_about_services, self.properties))
        apart: list[Group] = []
        for group in groups:
            if group.only_services and not about_services:
                continue
            asked = attrs.evolve(self.request, group=tuple(sorted(group.objects)))
            prepare = partial(_group_subject, self.title, asked, self.inputs)
            alone = partial(prepare, without_services(group)) if group.shares and not group.only_services else None
            made = Group(request=asked, prepare=partial(prepare, group), prepare_independence=alone)
            apart.append(attrs.evolve(made, size=len(group.objects) + group.pods, only_services=group.only_services))
        system = self.subject(Preparation(bounds=Bounds(states=0))).system
        subject = self._subject_of(system, start_text(self.scope.start, 0), len(apart))
        together = self.subject if groups_may_lack_moments(self.scope, system.initial_states[0].scope) else None
        return attrs.evolve(subject, groups=tuple(apart), prepare_together=together)

    def restricted(self, objects: Collection[str]) -> _Cluster:
        """The cluster with some of its objects. Raises UsageError for an unknown one."""
        known = names_in(self.inputs.applied)
        for name in objects:
            if name not in known:
                raise unknown("object", name, sorted(known))
        applied = tuple(restricted(manifests, objects) for manifests in self.inputs.applied)
        actions = restricted_actions(self.scope.user_actions, applied)
        return attrs.evolve(
            self,
            inputs=attrs.evolve(self.inputs, applied=applied),
            scope=attrs.evolve(self.scope, user_actions=actions),
        )

    def _subject_of(self, system: System[Any], start: str, groups: int = 1) -> Subject:
        """Wrap a system of this cluster with its description for the report."""
        return Subject(
            title=self.title,
            request=self.request,
            system=system,
            scope=scope_line(self.inputs.topology, self.scope),
            facts=cluster_facts(self.inputs, self.scope, start, groups),
            named=tuple(dict.fromkeys(map(dashed, self.request.properties))),
            is_cluster=True,
            file_warnings=(*file_warnings(self.inputs), *_refusal_warnings(system)),
            warnings=not_modelled(self.inputs),
            applied=self.inputs.applied,
        )


def _group_subject(
    title: str, request: Request, inputs: Inputs, group: ObjectGroup, preparation: Preparation
) -> Subject:
    """The system of a group of objects, with a property for its share of the nodes."""
    properties = chosen_properties(request)
    if group.only_services:
        properties = [each for each in properties if is_about_services(each)]
    shares = [keeps_to_its_share(group.shares)] if group.shares else []
    scope = cluster_scope(request, inputs)
    cluster = _Cluster(title=title, request=request, inputs=inputs, scope=scope, properties=[*properties, *shares])
    subject = cluster.restricted(group.objects).subject(preparation)
    return attrs.evolve(subject, independence_property=shares[0].name if shares else "")


def _refusal_warnings(system: System[Any]) -> list[str]:
    """A warning for each workload that admission refuses in some initial state, where properties then ignore it."""
    names = dict.fromkeys(name for c in system.initial_states for name, refused in c.refused.items() if refused)
    return [f"{name} may not exist: admission refuses it when kubectl applies it" for name in names]


def _why_incomplete(found: StableStates, preparation: Preparation, *, sampled: bool) -> str:
    """Why not all initial states are known; empty if they are."""
    if not found.complete and not preparation.cut:  # no bound of the user would help
        return f"the search for the initial states gave up after {found.visited:,} states; add --start apply"
    if not found.complete and (why := preparation.cut):
        return quoting("", why, ", reached during the search for the initial states", by=why.by)
    if not found.states or found.endless:
        never = "may never stop" if found.states else "never stops"
        return f"after kubectl apply the cluster {never} changing; add --start apply to see why"
    return f"start: sampled, {len(found.states)} placements, which are not all" if sampled else ""
