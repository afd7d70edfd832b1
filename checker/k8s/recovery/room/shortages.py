"""Looks for a placement and an order in which a pod finds no room. Only a simulation makes a counterexample of it."""

import random
from collections.abc import Iterator, Sequence
from functools import cached_property, partial

import attrs

from clusterproof.checker.k8s.cluster.packing.load import Load
from clusterproof.checker.k8s.cluster.packing.packing import (
    Packing,
    as_written,
    best_deployment,
    by_scores,
    closing,
    size_of,
)
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.cluster.placement import Placement
from clusterproof.checker.k8s.recovery.room.bound import is_replaced
from clusterproof.data_classes import define, frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components.effects import Effects

MAX_BINDINGS = 40_000
"""The allowance of the invented placements for one workload, in pods times nodes."""
MIN_ORDERS, MAX_ORDERS = 2, 1_000


@frozen(kw_only=True, eq=False)
class Suspect:
    """A run that probably leaves a pod of a workload without a node."""

    placement: Placement
    left: frozenset[Pods]
    """The workloads that lack a pod before the event."""
    moving: frozenset[Pods]
    """The workloads whose pods are bound after that, the victim among them."""
    struck: str = ""
    """The worker that is lost or drained."""
    last: frozenset[str] = frozenset()
    """Further workloads whose pods are bound last, with those of the victim."""
    after: dict[str, list[str]] = attrs.Factory(dict)
    """The nodes of the moving pods if the victim comes last, by workload."""


@define(eq=False)
class Suspects:
    """Finds the suspects of one cluster."""

    load: Load

    def before_any_event(self, pods: Pods) -> Iterator[Suspect]:
        """The deployment in the order of the manifests, if it leaves a pod of a workload without a node."""
        packing = self._as_written
        if pods in packing.left or self.load.cannot_start(pods):
            left = frozenset((*packing.left, pods))
            yield Suspect(placement=packing.placement(), left=left, moving=frozenset([pods]))

    def after(self, pods: Pods, event: Effects) -> Iterator[Suspect]:
        """The usual placements first, and then some that are made to leave no gap for a workload."""
        if not _is_followed(pods, event):
            return
        struck = self.load.struck_by(event)
        for packing in self._placements(pods, event):
            if pods in packing.left:
                continue
            homes = [n for n in dict.fromkeys(packing.nodes_of(pods)) if n in struck]
            if event.rolls_out:
                yield from _in_a_rollout(packing, pods)
            else:  # a budget waits on a node with several of its pods
                for n in sorted(homes, key=packing.nodes_of(pods).count, reverse=True):
                    yield from _without_a_worker(packing, pods, event, n)

    def as_dumped(self, pods: Pods, event: Effects) -> Iterator[Suspect]:
        """The event as it strikes a workload where the dump has it, whatever the room."""
        if not _is_followed(pods, event):
            return
        homes = pods.homes & self.load.struck_by(event)
        for n in [""] if event.rolls_out else sorted(homes, key=pods.nodes.__contains__):
            yield suspect_of(self._best, self._best, [pods], n)

    @cached_property
    def _as_written(self) -> Packing:
        return as_written(self.load)

    @cached_property
    def _best(self) -> Packing:
        return best_deployment(self.load)

    @cached_property
    def _sizes(self) -> dict[Pods, float]:
        return {each: size_of(self.load, each) for each in self.load.movable}

    def _placements(self, pods: Pods, event: Effects) -> Iterator[Packing]:
        """The pods of a dump stay where they are. The orders are always the same, so the answer is, too."""
        yield self._best
        start = Packing.of_dump(self.load)
        effort = len(start.left) * len(self.load.scope.nodes)
        for seed in range(min(max(MAX_BINDINGS // effort, MIN_ORDERS), MAX_ORDERS) if effort else 0):
            chance, packing = random.Random(seed), start.copy()  # noqa: S311  (a sample, not a secret)
            home = chance.choice(sorted(pods.nodes)) if pods.nodes else ""
            if not event.rolls_out:
                own = [each for each in packing.left if each is pods]
                packing.place(own[: 2 if event.drains else 1], partial(_at_home, home))
            # Large pods first leave the fewest without a node. Later orders are mixed more.
            sizes = [(-self._sizes[each] * (1 + chance.random() * min(seed, 3)), each) for each in packing.left]
            order = [each for _, each in sorted(sizes, key=lambda pair: pair[0])]
            prefer = partial(closing, pods, "" if event.rolls_out else home)
            packing.place(order, partial(_at_home, home) if pods.is_daemon_set else prefer)
            if len(packing.left) <= len(self._best.left):
                yield packing


def _is_followed(pods: Pods, event: Effects) -> bool:
    """Whether a suspect can be made for an event."""
    return event.rolls_out or (event.takes_a_worker and is_replaced(pods, event))


def _at_home(home: str, _packing: Packing, _pods: Pods, n: str) -> bool:
    return n != home


def _in_a_rollout(before: Packing, pods: Pods) -> Iterator[Suspect]:
    """The first new pod finds no node, after an old one has stopped if the strategy allows that."""
    if pods.is_daemon_set:
        if pods.update.needs_surge and len(before.with_room_for(pods)) < len(pods.nodes):
            yield suspect_of(before, before, [pods])
        return
    for n in [""] if pods.update.needs_surge else dict.fromkeys(before.nodes_of(pods)):
        packing = before.copy()
        if n:
            packing.remove(pods, n)
        packing.place([each for each in packing.left if each is not pods and each.is_exact], partial(closing, pods, ""))
        if not packing.allows(pods, packing.with_room_for(pods)):
            yield suspect_of(before, packing, [pods])
            return


def _without_a_worker(before: Packing, pods: Pods, event: Effects, struck: str) -> Iterator[Suspect]:
    """The other pods of the worker move first, and take the gaps of the victim. Only what is known exactly moves."""
    leaving = [each for each, _ in before.on_node[struck] if is_replaced(each, event) and each.is_exact]
    others = [each for each in leaving if each is not pods]
    for prefer in (by_scores, partial(closing, pods, "")) if pods in leaving else ():
        packing = before.copy()
        for each in leaving:
            packing.remove(each, struck)
        packing.place(sorted(others, key=lambda each: -size_of(before.load, each)), prefer, away=struck)
        packing.place([each for each in leaving if each is pods], by_scores, away=struck)
        if pods in packing.left:
            yield suspect_of(before, packing, leaving, struck)
            return


def suspect_of(before: Packing, after: Packing, moving: Sequence[Pods], struck: str = "") -> Suspect:
    """A pod that already waits may be bound, too."""
    pods = ((each.name, n) for n, there in after.on_node.items() if n != struck for each, _ in there)
    return Suspect(
        placement=before.placement(),
        left=frozenset(before.left),
        moving=frozenset((*moving, *(each for each in before.left if each.is_exact))),
        struck=struck,
        after=grouped(pods),
    )
