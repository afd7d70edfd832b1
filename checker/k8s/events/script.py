"""The script of an event: a few actions of the model, one after the other."""

from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence

import attrs
from attrs import Factory

from clusterproof import Action
from clusterproof.checker.k8s.cluster.nodes.node_pools import Pools
from clusterproof.checker.k8s.cluster.present.record import Present
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api import ConfigMap
from clusterproof.models.kubernetes.explain.catalogue.target import Scaler
from clusterproof.models.kubernetes.setup.workloads import Workload
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId


@frozen
class Phrase:
    """The template of a clause in a story. {0} is its first object."""

    of_one: str
    of_several: str = ""
    """The template if it happens {n} times at once, where that differs."""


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
    only_if: Callable[[Cluster], bool] | None = None
    """A condition without which the step is left out when it is due."""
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
    tells: Phrase | None = None
    """Its clause in a story; None if stories leave it out."""

    def on(self, *arguments: Hashable) -> EventStep:
        """The same step with these arguments."""
        return attrs.evolve(self, arguments=arguments)


Script = tuple[EventStep, ...]


@frozen(kw_only=True)
class Wave:
    """The workloads that are deleted and applied at one instant, by their full names."""

    deleted: tuple[str, ...] = ()
    applied: tuple[str, ...] = ()
    waits_for: tuple[str, ...] = ()
    """The workloads of earlier waves that have to be healthy first."""


UPDATED_KINDS = ("Deployment", "StatefulSet", "DaemonSet")
"""The workloads of a transition. The others replace no pod by themselves, or in a way that is not modelled."""


@frozen(kw_only=True)
class Transition:
    """The way from one version of the workloads to the next, which the event `change` plays.

    It has what differs at first from the workloads of a cluster, which are the new and the deleted ones.
    The Services are those of the new version from the start, because a selector takes effect at once.
    """

    running: Mapping[str, Workload]
    """The old version of each applied workload. A new workload has none."""
    restarted: frozenset[str]
    """The applied workloads whose template changes."""
    config_maps: tuple[ConfigMap, ...]
    """The ConfigMaps that the running pods have read."""
    waves: tuple[Wave, ...]
    added_nodes: tuple[NodeId, ...] = ()
    """The nodes that do not exist yet when the old pods are placed."""

    @property
    def applied(self) -> set[str]:
        """The workloads of all waves that are not only deleted."""
        return {name for wave in self.waves for name in wave.applied}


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
