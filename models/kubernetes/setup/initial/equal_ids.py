"""Decides for which workers and pods a search may take the symmetry of the model for granted.

tests/quality/test_equal_ids.py runs every action and property of the model under renamings of these ids.
"""

from collections.abc import Sequence
from typing import Any

from clusterproof.equal_names import EqualIds
from clusterproof.models.kubernetes.setup.initial.equal_nodes import equal_for_the_model, equal_nodes
from clusterproof.models.kubernetes.setup.initial.equal_pods import unnamed_pools
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope

MAX_TESTED_WORKERS = 4
"""A test's own actions are tried under every renaming of the merged workers, so only this many of a class are."""


def breaks_ties_by_name(scope: ClusterScope) -> bool:
    """Whether an action may take the first of equal objects: a victim of preemption, or the node of an early volume."""
    return bool(scope.preempting_pods) or not all(claim.waits for claim in scope.claims.values())


def alike_ids(scope: ClusterScope, *, kills_processes: bool) -> dict[Any, Sequence[Sequence[Any]]]:
    """The groups for `System(alike=...)`. The search tests those that are no `EqualIds`, and finds pools by itself.

    kills_processes: whether that fault is in scope. Its argument contains a node's name, which no renaming finds.
    """
    if scope.user.has_own_components:
        return {NodeId: [nodes[:MAX_TESTED_WORKERS] for nodes in equal_for_the_model(scope)]}
    if kills_processes or breaks_ties_by_name(scope):
        return {NodeId: equal_nodes(scope)}
    return {NodeId: [*map(EqualIds, equal_nodes(scope))], PodId: [*map(EqualIds, unnamed_pools(scope))]}
