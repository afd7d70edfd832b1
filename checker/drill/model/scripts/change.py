"""The script that applies a change."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

import attrs

from clusterproof.checker.drill.model.script import EventStep, Script, Site
from clusterproof.checker.drill.model.scripts.workloads import deletion_of
from clusterproof.checker.drill.model.story import Happening
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, pods_of
from clusterproof.models.kubernetes.state import Cluster


def apply_change(site: Site) -> list[Script]:
    """Each wave deletes and applies its workloads at one instant. Without any, the Services alone have changed."""
    if site.transition is None:
        return []
    workloads, script = {full_name(each): each for each in site.workloads}, list[EventStep]()
    apply = EventStep(action=kubectl.apply, tells=Happening.CHANGE_APPLIED)
    for wave in site.transition.waves:
        steps = [attrs.evolve(deletion_of(workloads[name]), tells=Happening.PRUNED) for name in wave.deleted]
        steps += [apply] if wave.applied else []
        if wave.waits_for:
            are_ready = partial(_are_ready, [workloads[name] for name in wave.waits_for])
            steps[0] = attrs.evolve(steps[0], when_quiet=True, when=are_ready)
        script += steps
    return [tuple(script) or (attrs.evolve(apply, is_optional=True),)]


def _are_ready(workloads: Sequence[Workload], c: Cluster) -> bool:
    return all(c.pods[p].ready for each in workloads for p in pods_of(c.scope, each) if p in c.pods)
