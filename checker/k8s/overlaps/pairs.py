"""Which events of the drill may overlap, and where each can start. Other processes get events by their names."""

from collections.abc import Sequence
from itertools import combinations

import attrs

from clusterproof.checker.k8s.drill.simulate.world import World
from clusterproof.checker.k8s.events.catalogue import BY_NAME
from clusterproof.checker.k8s.events.script import Script
from clusterproof.checker.k8s.events.scripts.nodes import drain
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.check_scope import FAULTS, USER_ACTIONS
from clusterproof.models.kubernetes.components import faults
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import NodeId

ROLLOUT = "rollout"
DRAIN = "drain"
NODE_FAILURE = "worker-lost"
CRASH = "container-crash"
CONTROL_PLANE = "control-plane-away"

EVENTS = (ROLLOUT, DRAIN, NODE_FAILURE, CRASH, CONTROL_PLANE)
"""The planned ones come first."""

Pair = tuple[str, str]


def action_name(event: str) -> str:
    """The fault or the command that starts an event. A lost node stays away, and one `apply` releases everything."""
    return "apply" if event == ROLLOUT else BY_NAME[event].starts[0]


ACTIONS = {each: {**FAULTS, **USER_ACTIONS}[action_name(each)] for each in EVENTS}


def is_planned(event: str) -> bool:
    """Whether somebody starts an event on purpose."""
    return action_name(event) in USER_ACTIONS


def pairs_of(events: Sequence[str]) -> list[Pair]:
    """The pairs with a planned event. Two faults beat any two pods, which tells nothing about the manifests."""
    return [pair for pair in combinations(events, 2) if is_planned(pair[0])]


def orders_of(pair: Pair) -> list[Pair]:
    """The orders in which two events can start. Nobody can give a command without the control plane."""
    return [order for order in (pair, (pair[1], pair[0])) if order[0] != CONTROL_PLANE]


@frozen
class Start:
    """An event with its node or pod."""

    event: str
    arguments: tuple[str, ...] = ()

    def script(self, world: World, after_seconds: int = 0) -> Script:
        """The drill's steps. Of an upgrade it takes only one drain, so that the node stays cordoned."""
        if self.event == DRAIN:
            first, *rest = drain([NodeId(self.arguments[0])], lambda step, _: step)
        else:
            ((first, *rest),) = BY_NAME[self.event].scripts(attrs.evolve(world.cluster.site, pods=world.pods_of))
        if self.arguments:  # the model decides whether this target can be hit now
            first = attrs.evolve(first.on(*self.arguments), choice=faults.APPLICATION, is_optional=True)
        return attrs.evolve(first, after_seconds=after_seconds), *rest


def starts_in(c: Cluster, event: str) -> list[Start]:
    """An event for each running pod, or for each worker that has a pod."""
    if event == CRASH:
        return [Start(event, (p,)) for p, each in c.containers.items() if each.state is ContainerState.RUNNING]
    if event in (DRAIN, NODE_FAILURE):
        used = {pod.node for pod in c.pods.values()}
        return [Start(event, (n,)) for n in c.scope.user.drains if n in used and c.machines[n].up]
    return [Start(event)]
