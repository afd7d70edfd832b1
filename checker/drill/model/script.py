"""The script of an event: a few actions of the model, one after the other."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence

import attrs
from attrs import Factory

from clusterproof import Action
from clusterproof.checker.drill.model.present import Present
from clusterproof.checker.drill.model.story import Happening
from clusterproof.checker.drill.model.transition import Transition
from clusterproof.checker.inputs.clusters.node_pools import Pools
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.explain.catalogue.target import Scaler
from clusterproof.models.kubernetes.setup.workloads import Workload
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId


@frozen(kw_only=True)
class EventStep:
    """One action of a script, and the conditions for taking it."""

    action: Action[...]
    arguments: tuple[Hashable, ...] = ()
    """The arguments of the action. If they are omitted, an action with a parameter gets the struck worker or pod."""
    choice: Hashable = None
    """The option to take if the action has a choice."""
    only: int | None = None
    """For `apply`, the position of the only document to send."""
    arrival: Callable[[PodId], int] | None = None
    """The order in which pods reach the scheduler, from this step to the end of the script. None keeps the order."""
    after_seconds: int = 0
    """The delay after the previous step."""
    when: Callable[[Cluster], bool] | None = None
    """A condition that the step waits for."""
    blocked_by: Callable[[Cluster], Sequence[PodId]] | None = None
    """The pods that keep `when` from becoming true. They are reported and deleted, so that the others are drilled."""
    limit_seconds: int | None = None
    """The longest wait after the previous step until these pods are deleted. None waits until the cluster is quiet."""
    forces: bool = False
    """Whether deleting the pods after this limit is part of the event, so that the event is not stuck."""
    is_impatient: bool = False
    """Whether the step is taken right after the forced deletion, without waiting for `when`."""
    when_quiet: bool = False
    """Whether it waits until nothing else happens."""
    is_optional: bool = False
    """Whether it is left out if it is not possible when it is due."""
    tells: Happening | None = None
    """Its clause in a story; None if stories leave it out."""

    def on(self, *arguments: Hashable) -> EventStep:
        """The same step with these arguments."""
        return attrs.evolve(self, arguments=arguments)


Script = tuple[EventStep, ...]


@frozen(kw_only=True)
class Site:
    """The facts about a cluster that scripts depend on."""

    nodes: Sequence[api.NodeSpec]
    pools: Pools = Factory(dict)
    workloads: Sequence[Workload] = ()
    scalers: Mapping[str, Scaler] = Factory(dict)
    """By the name of the workload that they scale."""
    may_deadlock: bool = False
    """Whether pods may wait for each other to be created, to start or to become ready."""
    pods: Mapping[str, Sequence[PodId]] = Factory(dict)
    """The pods that each workload has now; empty before the cluster is deployed."""

    present: Present = Factory(Present)
    transition: Transition | None = None

    def struck(self, nodes: Iterable[NodeId]) -> list[NodeId]:
        """Those of some nodes that an event may strike."""
        return [n for n in nodes if n not in self.present.dead_nodes and self.present.is_asked_about(n)]

    @property
    def deployments(self) -> list[api.Deployment]:
        """The Deployments among the workloads."""
        return [each for each in self.workloads if isinstance(each, api.Deployment)]
