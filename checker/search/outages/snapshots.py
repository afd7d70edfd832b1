"""Follows the pods behind a Service through a run, and on until the Service answers again."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress

import attrs

from clusterproof.checker.results.outage import PodCell, PodStatus
from clusterproof.checker.search.outages.evictions import evicted_pods
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.simulator import LimitError, Simulator
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.components.endpoints import listens, serves
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId, pod_name
from clusterproof.models.kubernetes.state.pods import ENDED
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance

MAX_NAME = 16
"""Longer names of pods lose their beginning, which the title has."""
MAX_INSTANTS = 40
"""How far a run is continued. A crash loop never ends."""


@frozen(kw_only=True)
class Watched:
    """A Service, an address or a workload, with the pods that it depends on."""

    name: str
    pods: Sequence[PodId]
    is_down: Callable[[Cluster], bool]
    needed: int = 1
    services: Sequence[ServiceId] = ()
    """The Services through which requests reach the pods."""
    entries: Sequence[NodeId] = ()
    """The nodes to which a port of the host leads, if requests come that way."""


@frozen(kw_only=True, eq=False)
class Snapshot:
    """The watched pods after a step."""

    step: Instance | None
    """None at the start, and where the run was continued."""
    seconds: int
    state: Cluster
    names: Mapping[PodId, str]
    """The name under which each existing pod is shown."""
    pods: Mapping[str, PodCell]
    is_down: bool
    is_eviction: bool = False
    """Whether the step is the user's own, and has evicted every ready pod that it has taken away."""

    def having(self, status: PodStatus) -> list[str]:
        """The names of the pods with a status."""
        return [name for name, cell in self.pods.items() if cell.status is status]

    @property
    def ready(self) -> list[str]:
        """The pods that answer and are not being deleted."""
        return self.having(PodStatus.READY)


class Recording:
    """The snapshots of a run: one for its start, and one for each step."""

    def __init__(self, compiled: Compiled, path: Path, watched: Watched) -> None:
        self.watched = watched
        self.is_timed = compiled.system.timing == "timed"
        self.snapshots: list[Snapshot] = []
        self.is_final = False
        """Whether the Service stays as it is in the last snapshot."""
        self._system = compiled.system
        self._short_names = _short_names(watched.pods)
        self._uses: Counter[PodId] = Counter()
        self._last_names: dict[PodId, str] = {}
        seconds = 0
        self._add(None, seconds, compiled.schema.state(path.rows[0]))
        for (instance, label), row in zip(path.steps, path.rows[1:], strict=True):
            if instance is compiled.clock and self.is_timed:
                seconds += int(label.strip("+s"))
            self._add(instance, seconds, compiled.schema.state(row))
            self._mark_eviction(evicted_pods(compiled, path, len(self.snapshots) - 1))

    def _mark_eviction(self, evicted: Sequence[PodId]) -> None:
        before, now = self.snapshots[-2:]
        if evicted and {*before.ready} - {*now.ready} <= {before.names.get(p) for p in evicted}:
            self.snapshots[-1] = attrs.evolve(now, is_eviction=True)

    def name_at(self, at: int, p: PodId) -> str:
        """The name of a pod in a snapshot. A pod that is gone has its last name, because routes may outlast it."""
        earlier = (each.names[p] for each in reversed(self.snapshots[: at + 1]) if p in each.names)
        return next(earlier, self._short_names[p])

    def go_on(self) -> None:
        """Add the instants that follow without further faults and repairs, until the Service answers."""
        last = self.snapshots[-1]
        simulator = Simulator(attrs.evolve(self._system, initial=last.state), constants=["scope"])
        with suppress(LimitError):  # the length of the outage then stays unknown
            for _ in range(MAX_INSTANTS):
                simulator.settle()
                self._add(None, last.seconds + simulator.now, simulator.frozen())
                if not self.snapshots[-1].is_down or not simulator.advance():
                    self.is_final = True
                    return

    def _add(self, step: Instance | None, seconds: int, c: Cluster) -> None:
        names = dict(self._names(c))
        pods = {name: PodCell(status=status_of(c, p), node=c.pods[p].node or "") for p, name in names.items()}
        if self.snapshots:
            pods |= self._out_of_step(step, c, names)
        self._last_names |= names
        is_down = self.watched.is_down(c)
        self.snapshots.append(Snapshot(step=step, seconds=seconds, state=c, names=names, pods=pods, is_down=is_down))

    def _out_of_step(
        self, step: Instance | None, c: Cluster, names: Mapping[PodId, str]
    ) -> Iterator[tuple[str, PodCell]]:
        """The containers that outlive their pods, and the pods whose containers the user's code has removed."""
        before = self.snapshots[-1]
        for p, name in self._last_names.items():
            if p not in names and runs(c, p):
                lane = f"old {name}" if name in names.values() else name
                yield lane, PodCell(status=PodStatus.LEFT_RUNNING, node=c.containers[p].node or "")
            elif p in names and p not in c.containers and status_of(c, p) is PodStatus.STARTING:
                is_removed = step is not None and step.is_own and p in before.state.containers
                if is_removed or (p in before.names and name in before.having(PodStatus.STOPPED)):
                    yield name, PodCell(status=PodStatus.STOPPED, node=c.pods[p].node or "")

    def _names(self, c: Cluster) -> Iterator[tuple[PodId, str]]:
        """The model uses the name of a deleted pod again. Kubernetes does that only in a StatefulSet."""
        before = self.snapshots[-1].names if self.snapshots else {}
        for p in self.watched.pods:
            if p not in c.pods:
                continue
            if p not in before and c.pods[p].owner in c.scope.replica_sets:
                self._uses[p] += 1
            suffix = str(self._uses[p]) if self._uses[p] > 1 else ""
            yield p, self._short_names[p] + suffix


def _short_names(pods: Sequence[PodId]) -> dict[PodId, str]:
    whole = {p: pod_name(p).rpartition("/")[2] for p in pods}
    short = {p: "-".join(name.split("-")[-2:]) for p, name in whole.items()}
    short = {p: f"pod-{name}" if name[0].isdigit() else name for p, name in short.items()}
    is_long = any(len(name) > MAX_NAME for name in whole.values())
    is_clear = len(set(short.values())) == len(set(whole.values()))
    return short if is_long and is_clear else whole


def status_of(c: Cluster, p: PodId) -> PodStatus:
    """How an existing pod is drawn."""
    pod = c.pods[p]
    if pod.node is None:
        return PodStatus.PENDING
    if not c.machines[pod.node].up:
        return PodStatus.NODE_DOWN
    if pod.deleting:
        return PodStatus.TERMINATING if listens(c, p) else PodStatus.STOPPED
    return _container_status(c, p)


def _container_status(c: Cluster, p: PodId) -> PodStatus:
    container = c.containers.get(p)
    if container is None:
        return PodStatus.STOPPED if c.pods[p].phase in ENDED else PodStatus.STARTING
    if container.state is ContainerState.EXITED or container.sidecars_exited:
        return PodStatus.CRASHED
    if "readiness" in container.silent:
        return PodStatus.NOT_READY
    return PodStatus.READY if serves(c, p) else PodStatus.STARTING
