"""The manifests that a simulation applies for a change, and for pods that lack an object which was deleted."""

from collections.abc import Collection

import attrs

from clusterproof.checker.k8s.events.script import Transition
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    only_workloads,
    template_of,
    with_each_workload,
    with_pod_spec,
    with_template,
)
from clusterproof.models.kubernetes.state import Cluster

MISSING = "clusterproof-missing"
"""A ConfigMap that stands for whatever new pods lack. It exists until the cluster is deployed."""
_CHANGED = "clusterproof/change"
"""The annotation that makes a template a new one. A drill drops the images and settings that really differ."""


def with_missing(manifests: Manifests, names: Collection[str]) -> Manifests:
    """Let the pods of some workloads need `MISSING`, instead of keys that they could not be deployed without."""

    def changed(workload: Workload) -> Workload:
        volumes = (*template_of(workload).spec.config_map_volumes, MISSING)
        is_named = full_name(workload) in names
        return with_pod_spec(workload, config_map_volumes=volumes, required_keys=()) if is_named else workload

    return with_each_workload(manifests, changed) if names else manifests


def delete_missing(c: Cluster) -> None:
    """Delete `MISSING` in every namespace. Running containers do not notice."""
    for m in c.scope.config_maps:
        if m.rpartition("/")[2] == MISSING:
            c.config_maps[m].version = 0


def versions_of(manifests: Manifests, transition: Transition) -> tuple[Manifests, list[Manifests]]:
    """The objects before a change, and those that each wave applies."""
    applied = transition.applied

    def new(workload: Workload) -> Workload:
        template = template_of(workload)
        if full_name(workload) in transition.restarted or full_name(workload) not in transition.running:
            return with_template(workload, attrs.evolve(template, annotations={**template.annotations, _CHANGED: ""}))
        return _started(workload)

    def old(workload: Workload) -> Workload | None:
        name = full_name(workload)
        if name not in transition.running:
            return None if name in applied else _started(workload)
        running = transition.running[name]
        return _started(running if name in transition.restarted else with_template(running, template_of(workload)))

    def wave(names: Collection[str]) -> Manifests:
        own = only_workloads(manifests, lambda each: new(each) if full_name(each) in names else None)
        return attrs.evolve(own, config_maps=manifests.config_maps)

    before = attrs.evolve(with_each_workload(manifests, old), config_maps=transition.config_maps)
    return before, [wave(each.applied) for each in transition.waves if each.applied]


def _started(workload: Workload) -> Workload:
    """A workload whose pods run already, whatever their start needed. The new Services may not answer yet."""
    needs = tuple(each for each in template_of(workload).spec.needs if each.effect in ("liveness", "readiness"))
    return with_pod_spec(workload, needs=needs, required_keys=())
