"""The scripts that drain workers, to reboot them or to replace them by new machines."""

from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from itertools import pairwise

import attrs

from clusterproof.checker.k8s.cluster.nodes.node_pools import Pools, Replacement
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.events.script import EventStep, Phrase, Script, Site
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.components import faults, kubectl, kubectl_nodes, node_objects
from clusterproof.models.kubernetes.setup.workloads import template_of
from clusterproof.models.kubernetes.state import Cluster, DrainState
from clusterproof.models.kubernetes.state.names import NodeId, PodId

REBOOT_SECONDS = 120
"""The duration of a reboot, and of the start of a new machine."""

REBOOT = EventStep(action=faults.reboot_node, tells=Phrase("{0} reboots"))
START = EventStep(action=faults.start_node, after_seconds=REBOOT_SECONDS, tells=Phrase("{0} is back"))
_DRAIN = EventStep(action=kubectl.drain, tells=Phrase("{0} is drained", "{n} nodes are drained"))
_EXCLUDE = EventStep(
    action=kubectl_nodes.exclude_from_balancers,
    tells=Phrase("{0} is taken out of load balancers", "the old nodes are taken out of load balancers"),
)


def drain_in_turn(site: Site) -> Script:
    """Each node is drained, rebooted, and uncordoned when it is ready. Named ones are all drained first."""
    turns = [named] if (named := site.present.named_nodes) else [[n] for n in site.struck(drainable(site))]
    return tuple(step for nodes in turns for step in _drained_and_rebooted(nodes))


def drainable(site: Site) -> list[NodeId]:
    """The nodes that may be drained, in the order of an upgrade. In a running cluster, the control plane is first."""
    workers = workers_of(site.nodes)
    if not (site.present.has_placement or site.present.named_nodes):
        return workers
    return [*(NodeId(each.name) for each in site.nodes if each.name not in workers), *workers]


def _drained_and_rebooted(nodes: Sequence[NodeId]) -> Iterator[EventStep]:
    yield from drain(nodes, _once_drained)
    # A worker that also runs the control plane is only drained: no fault stops such a machine.
    yield from (_once_drained(attrs.evolve(REBOOT.on(n), is_optional=True), nodes) for n in nodes)
    yield from _after(REBOOT_SECONDS, [attrs.evolve(START.on(n), after_seconds=0, is_optional=True) for n in nodes])
    yield from (EventStep(action=kubectl.uncordon, when=partial(node_objects.is_ready, n=n)).on(n) for n in nodes)


def drain(nodes: Sequence[NodeId], after: Callable[[EventStep, Collection[NodeId]], EventStep]) -> Iterator[EventStep]:
    """`kubectl drain` cordons all nodes, and then drains them in turn. after: lets a step wait for some drains.

    Source: staging/src/k8s.io/kubectl/pkg/cmd/drain/drain.go (RunDrain)
    """
    yield from (EventStep(action=kubectl.cordon, arguments=(n,), is_optional=True) for n in nodes[1:])
    yield _DRAIN.on(nodes[0])
    yield from (after(_DRAIN.on(n), [before]) for before, n in pairwise(nodes))


def _once_drained(step: EventStep, nodes: Collection[NodeId]) -> EventStep:
    def awaited(c: Cluster) -> list[PodId]:
        return [p for p, pod in c.pods.items() if pod.node in nodes and pod.awaited]

    return attrs.evolve(step, when=lambda c: all(c.drains[n] is DrainState.DONE for n in nodes), blocked_by=awaited)


def new_nodes(nodes: Sequence[NodeSpec], pools: Pools) -> list[NodeSpec]:
    """The machines that replace the workers. They differ only in name, so they have no images and no local volumes."""
    return [
        attrs.evolve(old, name=_new(old.name), labels={**old.labels, HOSTNAME: _new(old.name)}, unschedulable=False)
        for old in nodes
        if old.name in pools
    ]


def _new(name: str) -> NodeId:
    return NodeId(f"new-{name}")


def without_machine(n: NodeId) -> Script:
    """The script that removes a node, so that a later step can start it as a new one."""
    return REBOOT.on(n), EventStep(action=kubectl_nodes.delete_node, arguments=(n,))


def repair(site: Site, n: NodeId) -> Script:
    """The steps by which a provider replaces a lost node; none if it does not."""
    seconds = site.pools[n][1].repair_seconds if n in site.pools else None
    if seconds is None:
        return ()
    if any(template_of(each).spec.node_name == n for each in site.workloads):
        return ()  # such a pod would be created for the deleted Node and collected again, without end
    delete = EventStep(
        action=kubectl_nodes.delete_node, after_seconds=seconds, tells=Phrase("the provider replaces {0}")
    )
    return delete.on(n), *_started([n])


def replacement(site: Site) -> Script:
    """The script that replaces the workers, pool by pool."""
    pools = grouped(
        (site.pools[n], n) for n in site.struck(NodeId(each.name) for each in site.nodes) if n in site.pools
    )
    return tuple(step for (_, how), nodes in pools.items() for step in _of_pool(nodes, how))


def _of_pool(nodes: Sequence[NodeId], how: Replacement) -> Iterator[EventStep]:
    """The steps that replace one pool. Only a budget makes them wait for the replacements of evicted pods."""
    if how.new_nodes_first == "all":
        yield from _started(nodes)
        yield from (EventStep(action=kubectl.cordon, arguments=(n,), is_optional=True) for n in nodes)
        yield from map(_EXCLUDE.on, nodes if how.leaves_load_balancers else ())
    size = how.at_a_time(len(nodes))
    for first in range(0, len(nodes), size):
        batch = nodes[first : first + size]
        yield from _started(batch) if how.new_nodes_first == "each" else ()
        yield from _after(how.pause_seconds if first else 0, [*_drained(batch, how)])
        yield from _started(batch) if how.new_nodes_first == "none" else ()


def _drained(nodes: Sequence[NodeId], how: Replacement) -> Iterator[EventStep]:
    """The steps that drain and remove nodes. All are cordoned first, so that no pod moves between them."""
    yield from (EventStep(action=kubectl.cordon, arguments=(n,), is_optional=True) for n in nodes)
    yield from map(_EXCLUDE.on, nodes if how.leaves_load_balancers and how.new_nodes_first != "all" else ())
    yield from map(_DRAIN.on, nodes)
    for n in nodes:
        step = EventStep(action=faults.crash_node, arguments=(n,), tells=Phrase("{0} is shut down"))
        if n == nodes[0]:
            step = attrs.evolve(
                _once_drained(step, nodes),
                limit_seconds=how.drain_limit,
                forces=how.force_drain,
                is_impatient=how.force_drain and not how.keeps_grace_period,
            )
        yield step
        yield EventStep(action=kubectl_nodes.delete_node, arguments=(n,))


def _started(old: Sequence[NodeId]) -> Iterator[EventStep]:
    """The steps that start the new machines. A kubelet registers its node at once."""
    return _after(REBOOT_SECONDS, [EventStep(action=faults.start_node, arguments=(_new(n),)) for n in old])


def _after(seconds: int, steps: Sequence[EventStep]) -> Iterator[EventStep]:
    yield attrs.evolve(steps[0], after_seconds=seconds)
    yield from steps[1:]
