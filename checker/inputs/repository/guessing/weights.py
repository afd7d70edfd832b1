"""Weighs the top-level units of a guess by their workloads, to tell the main part of a folder from the side files."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping

from clusterproof.checker.inputs.repository.gitops import UnitTree
from clusterproof.checker.inputs.repository.units import Rendered
from clusterproof.checker.inputs.repository.variants import WORKLOADS


def weights_of(tree: UnitTree, written: Mapping[Rendered, int]) -> Counter[Rendered]:
    """The workloads of each top-level unit and of all that it deploys.

    written: the number of workloads in the files of a unit, which counts if none could be rendered.
    """
    weights = _rendered_workloads(tree)
    for top, units in _failed(tree).items():
        weights[top] = max(written.get(top, 0), sum(len(each.omitted) for each in units))
    return weights


def essential_units(tree: UnitTree, weights: Mapping[Rendered, int]) -> list[Rendered]:
    """The units that gave no workload, the largest first, if at least as much is missing as was rendered."""
    failed = _failed(tree)
    partial = sum(len(each.omitted) for each, above in tree.parents.items() if above is None and each not in failed)
    if sum(weights[each] for each in failed) + partial < _rendered_workloads(tree).total():
        return []
    return [unit for top in sorted(failed, key=lambda each: -weights[each]) for unit in failed[top]]


def doubtful_units(tree: UnitTree, weights: Counter[Rendered]) -> set[Rendered]:
    """The top-level units that nothing deploys, except one that has most workloads or is all there is."""
    tops = [each for each, above in tree.parents.items() if above is None]
    found = {each for each in tops if each.resources or each.omitted or each.errors}
    certain = {*tree.parents.values(), *(each for each in tops if weights[each] > weights.total() / 2)}
    return found - certain if len(found) + len(tree.parents) - len(tops) > 1 else set()


def _rendered_workloads(tree: UnitTree) -> Counter[Rendered]:
    return Counter(tree.top(unit) for unit in tree.parents for each in unit.resources if each.kind in WORKLOADS)


def _failed(tree: UnitTree) -> dict[Rendered, list[Rendered]]:
    """The units with omissions, by their top-level unit, where that gave no workload at all."""
    working, found = _rendered_workloads(tree), dict[Rendered, list[Rendered]]()
    for unit in (each for each in tree.parents if each.omitted and not working[tree.top(each)]):
        found.setdefault(tree.top(unit), []).append(unit)
    return found
