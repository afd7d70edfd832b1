"""The events of a run, each of which gets a lane, and the lane in which a later step stands."""

from collections import Counter
from collections.abc import Iterable, Sequence

from clusterproof.checker.search.outages import captions
from clusterproof.checker.search.outages.captions import Caption
from clusterproof.checker.search.outages.own_code import OwnCode
from clusterproof.checker.search.outages.snapshots import Snapshot
from clusterproof.models.kubernetes.components import faults, kubectl
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, NodeId, PodId, StatefulSetId
from clusterproof.runtime.instances import Instance
from clusterproof.wording import some_of


class Events:
    """The faults and commands of a run. All numbers are positions of snapshots."""

    def __init__(self, snapshots: Sequence[Snapshot], positions: Iterable[int], own: OwnCode | None) -> None:
        self._snapshots = snapshots
        self._steps = {at: each.step for at, each in enumerate(snapshots) if each.step is not None}
        self._numbered = own.captions(snapshots) if own else {}
        in_own_lanes = self._numbered.keys() & (own.positions if own else ())
        found = [at for at in positions if at not in in_own_lanes]
        self.ends = self._uncordons(found)
        """For each uncordon before a further event, the drain that it ends. Both share a lane."""
        self.starts = [at for at in found if at not in self.ends]
        self._actors = {at: _actor(self._steps[at]) for at in self._numbered if at not in (*found, *self.ends)}
        self.components = tuple(dict.fromkeys(self._actors.values()))
        """See `Outage.components`."""

    def _uncordons(self, events: Sequence[int]) -> dict[int, int]:
        drains, ends = {}, {}
        for at, step in self._steps.items():
            if step.action is kubectl.drain:
                drains[step.arguments] = at
            elif step.action in (kubectl.uncordon, kubectl.return_node) and step.arguments in drains:
                ends[at] = drains.pop(step.arguments)
        return {at: drain for at, drain in ends.items() if drain in events and at < max(events)}

    def boxes(self) -> dict[int, tuple[Caption, int]]:
        """The words for each start, each end and each step of a component, with its event."""
        ends = {at: (captions.of_uncordon(self._steps[at]), drain) for at, drain in self.ends.items()}
        boxes = {at: (self._words(at)[1], at) for at in self.starts} | ends
        for at, numbered in self._numbered.items():
            caption, event = boxes.get(at, (Caption(numbered.text), at))
            boxes[at] = Caption(caption.text, "; ".join(filter(None, [numbered.why, caption.why]))), event
        return boxes

    def kind(self, event: int | None) -> str:
        """Such as `rollout`; empty without an event."""
        return "" if event is None else self._words(event)[0]

    def lane(self, event: int | None) -> int | None:
        """See `Moment.event`."""
        if event in self._actors:
            return len(self.starts) + self.components.index(self._actors[event])
        return None if event is None else self.starts.index(event)

    def names(self) -> tuple[str, ...]:
        """The headings of the lanes. Of several, each has its workload, and equal ones have their node or pod."""
        counts = Counter(map(self.kind, self.starts))
        names = []
        for at in self.starts:
            kind, target = self.kind(at), self._workloads(at) or self._control_plane(at)
            if not target and counts[kind] > 1:
                target = next(iter(captions.arguments_of(self._steps[at], self._snapshots[at - 1])), "")
            names.append(f"{kind} of {target}" if target else kind)
        return tuple(names)

    def _words(self, at: int) -> tuple[str, Caption]:
        if node := self._control_plane(at):
            return captions.of_control_plane(NodeId(node), self._snapshots[at].state)
        return captions.of_event(self._steps[at], self._snapshots[at - 1], self._snapshots[-1], self._workloads(at))

    def _control_plane(self, at: int) -> str:
        """Which of several control-plane nodes a step stops or starts. That is its choice, and no argument."""
        before, after = self._snapshots[at - 1].state, self._snapshots[at].state
        nodes = after.scope.control_planes
        if len(nodes) == 1 or self._steps[at].action not in (faults.stop_control_plane, faults.start_control_plane):
            return ""
        return next((n for n in nodes if before.machines[n].up != after.machines[n].up), "")

    def _workloads(self, at: int) -> str:
        """The workloads that a command changes; empty for the only event of a run."""
        step, before = self._steps[at], self._snapshots[at - 1]
        if len(self.starts) == 1:
            return ""
        if step.action is kubectl.apply:
            return some_of(captions.with_new_template(before.state, self._snapshots[-1].state), captions.MAX_NAMES)
        return captions.arguments_of(step, before)[0] if _pods_of_workload(before.state, step) else ""

    def of_loss(self, at: int, p: PodId) -> int | None:
        """The last event that fits the loss of a pod; else the only one that has not ended and may concern it."""
        step, c = self._steps[at], self._snapshots[at - 1].state
        if step.is_own and not step.fault and at not in self.starts:
            return None

        def fits(event: Instance) -> bool:
            if step.action in captions.EVICTIONS:
                return event.action is kubectl.drain and c.pods[p].node in event.arguments
            if step.component in captions.WORKLOAD_CONTROLLERS:
                is_of_workloads = {*c.scope.nodes, *c.scope.all_pods}.isdisjoint(event.arguments)
                return event.component == kubectl.user.name and is_of_workloads
            return event.fault and (p in event.arguments or c.pods[p].node in event.arguments)

        ended = {drain for end, drain in self.ends.items() if end < at}
        running = (each for each in self.starts if each <= at and each not in ended)
        possible = [each for each in running if p in (_pods_of_workload(c, self._steps[each]) or [p])]
        fitting = [each for each in possible if fits(self._steps[each])]
        return max(fitting, default=possible[0] if len(possible) == 1 else None)


def _actor(step: Instance) -> str:
    return f"your {step.component}" if step.is_own else step.component


def _pods_of_workload(c: Cluster, event: Instance) -> Sequence[PodId]:
    """The possible pods of the workload that an event names; none if it names no workload."""
    kind = next(iter(event.action.parameters.values()), None) if event.action else None
    if kind is DeploymentId:
        return c.scope.pods_of_deployment[event.arguments[0]]
    if kind is StatefulSetId:
        return c.scope.stateful_sets[event.arguments[0]].all_pods
    return c.scope.daemon_sets[event.arguments[0]].all_pods if kind is DaemonSetId else ()
