"""Volumes: when they are created, and when a node releases them."""

from functools import cache
from typing import Any

from support.kubernetes.clusters import CLAIMED, EARLY, USED, WORKER, claim, deployment, small_system, stateful_set

from clusterproof import System
from clusterproof.models.kubernetes.components import volume_controllers
from planted.defect import Defect


@cache
def disk_of_a_lost_node() -> System[Any]:
    """Return a pod with a network disk on a lost node; the user checks this node and deletes it."""
    return small_system(
        stateful_set(1, spec=CLAIMED),
        workers=2,
        faults={"crash-node": 1},
        actions={"delete-node": 1},
        targets={"delete_node": (WORKER,)},
        only_if_down=[("delete_node", WORKER)],
        properties=["lost-pods-are-replaced"],
    )


@cache
def early_volume() -> System[Any]:
    """Return a Deployment whose volume is created before any pod exists."""
    documents = (deployment(spec=USED), claim("storageClassName: fast"), EARLY)
    return small_system(*documents, start="apply", properties=["replicas-converge"])


DEFECTS = (
    Defect(
        name="no disk is ever taken from a lost node",
        system=disk_of_a_lost_node,
        never=[volume_controllers.force_detach],
        red=frozenset({"stateful_sets_outlive_lost_nodes"}),
    ),
    Defect(
        name="nobody makes a volume",
        system=early_volume,
        never=[volume_controllers.provision],
        red=frozenset({"deployments_converge"}),
    ),
)
