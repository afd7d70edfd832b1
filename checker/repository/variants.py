"""Recognises another way to install the same workloads, such as a chart beside the plain manifests made from it."""

import re
from collections.abc import Collection, Iterable, Mapping

from clusterproof.checker.repository.units import CHART, Rendered

WORKLOADS = {"DaemonSet", "Deployment", "Rollout", "StatefulSet"}
MIN_NAMES = 3
"""This many equal workload names are no coincidence. Fewer count only if the images are equal, too."""


def repeated_by(new: Rendered, parents: Mapping[Rendered, Rendered | None]) -> Rendered | None:
    """The earlier unit whose workloads a new top-level unit installs again in another namespace.

    Only units of another kind count, because two units of one kind may be the copies of two teams. A single shared
    workload, such as `redis`, is enough only for a chart, whose namespace is made up, or if Flux or Argo CD deploys
    the earlier unit.
    """
    releases = {each.namespace for unit in (new, *parents) if unit.unit.kind == CHART for each in unit.resources}
    own = _workloads(new, releases)
    theirs = {each: _workloads(each, releases) for each in parents if own and each.unit.kind != new.unit.kind}
    others = [each for each in theirs if own.keys() & theirs[each]]
    named = {(name, image) for each in others for name, image in theirs[each].items() if name in own}
    names = {name for name, _ in named}
    shared = names if len(names) >= MIN_NAMES else {name for name, image in named if own[name] == image}
    if new.unit.kind == CHART:
        has_main = any(each.namespace in shared for each in new.resources)  # named like the chart
        is_repeated = has_main or len(shared) > len(own) / 2
    else:
        is_repeated = len(shared) > len(own) / 2 and (len(shared) > 1 or any(parents[each] for each in others))
    return others[0] if is_repeated else None


def rewritten_by(new: Rendered, earlier: Iterable[Rendered]) -> Rendered | None:
    """The earlier unit that has one of the new one's workloads as another kind, as two overlays of a base may.

    A Job counts only if the units share files, because a migration is often named after its application.
    """
    own = _kinds(new)
    for unit in earlier if own else ():
        for name, kinds in _kinds(unit).items():
            is_other = own.get(name, kinds).isdisjoint(kinds)
            if is_other and (own[name] | kinds <= WORKLOADS or not unit.folders.isdisjoint(new.folders)):
                return unit
    return None


def _kinds(unit: Rendered) -> dict[tuple[str, str], set[str]]:
    """The kinds of the objects with a template of pods, by namespace and name."""
    found: dict[tuple[str, str], set[str]] = {}
    for each in (each for each in unit.resources if each.items("spec", "template", "spec", "containers")):
        found.setdefault((each.namespace, each.name), set()).add(each.kind)
    return found


def _workloads(unit: Rendered, releases: Collection[str]) -> dict[str, str]:
    """The first image of each workload without registry and tag, by its name without that of a release."""
    found: dict[str, str] = {}
    for each in unit.resources:
        for container in each.items("spec", "template", "spec", "containers")[:1] if each.kind in WORKLOADS else ():
            name = min((each.name, *(each.name.removeprefix(f"{release}-") for release in sorted(releases))), key=len)
            found[name] = re.split("[:@]", container.text("image").rpartition("/")[2])[0]
    return found
