"""The memory of the HorizontalPodAutoscaler controller about each autoscaler. A restart clears it.

A recommendation that every sync repeats needs no timer. One that is no longer made counts for the rest of a window.

Source: pkg/controller/podautoscaler/horizontal.go (recommendations, scaleUpEvents, scaleDownEvents)
"""

from clusterproof import Map, Timer
from clusterproof.models.kubernetes.decisions.autoscaler import Memory
from clusterproof.models.kubernetes.decisions.autoscaler_behavior import Recommendation, ScaleEvent
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.autoscaler_state import Period, Size
from clusterproof.models.kubernetes.state.names import AutoscalerId


def read(c: Cluster, a: AutoscalerId, current: int) -> Memory:
    """The controller's memory. Before the first sync, the current size counts as just recommended.

    Source: recordInitialRecommendation
    """
    memory, scope = c.autoscaler_memories[a], c.scope.autoscalers[a]
    if memory.recommended is None:
        return Memory(recommendations=[Recommendation(current)])
    recommendations = [Recommendation(memory.recommended)]
    up, down = scope.scale_up_window_seconds, scope.scale_down_window_seconds
    for size in map(Size, range(1, scope.most + 1)):
        in_up, in_down = _counts(memory.keeps_down, size), _counts(memory.keeps_up, size)
        if in_up or in_down:
            only = 0 if in_up and in_down else up if in_down else down
            recommendations.append(Recommendation(size, only if only < max(up, down) else 0))
    ups, downs, before = [], [], (0, 0, 0)
    for period in scope.long_periods:
        change = memory.changes[Period(period)]
        ups.append(ScaleEvent(change.up - before[1], before[0]))
        downs.append(ScaleEvent(change.down - before[2], before[0]))
        before = (period, change.up, change.down)
    return Memory(recommendations=recommendations, ups=ups, downs=downs)


def _counts(timers: Map[Size, Timer], size: Size) -> bool:
    return size in timers and timers[size].armed


def record(c: Cluster, a: AutoscalerId, current: int, proposed: int) -> None:
    """Remember a recommendation that is no longer made, for the duration of each window; weaker ones are forgotten."""
    memory, scope = c.autoscaler_memories[a], c.scope.autoscalers[a]
    now = min(max(proposed, 1), scope.most)
    before = min(max(current if memory.recommended is None else memory.recommended, 1), scope.most)
    memory.recommended = now
    for size in memory.keeps_up:
        if size == before > now:
            memory.keeps_up[size] = Timer(scope.scale_down_window_seconds)
        elif size <= max(before, now) and memory.keeps_up[size].armed and before != now:
            memory.keeps_up[size] = Timer()
    for size in memory.keeps_down:
        if size == before < now:
            memory.keeps_down[size] = Timer(scope.scale_up_window_seconds)
        elif size >= min(before, now) and memory.keeps_down[size].armed and before != now:
            memory.keeps_down[size] = Timer()


def record_change(c: Cluster, a: AutoscalerId, change: int) -> None:
    """Record a change of the size. A policy with a long period sums all changes, until the last one is a period old.

    Source: storeScaleEvent
    """
    for period, recent in c.autoscaler_memories[a].changes.items():
        most = c.scope.autoscalers[a].most
        recent.up = min(recent.up + max(change, 0), most)
        recent.down = min(recent.down + max(-change, 0), most)
        recent.counts = Timer(int(period))


# ---------------------------------------------------------------- forgetting


def due(c: Cluster, a: AutoscalerId) -> list[str]:
    """The names of the entries that have expired: the pause after a sync, recommendations, and changes of the size."""
    memory = c.autoscaler_memories[a]
    found = ["pause"] if memory.pause.due() else []
    found += [name for name, timers, size in _recommendations(c, a) if timers[size].due()]
    return found + [_within(period) for period, change in memory.changes.items() if change.counts.due()]


def forget(c: Cluster, a: AutoscalerId, which: str) -> None:
    """Forget one of the entries that `due` names."""
    memory = c.autoscaler_memories[a]
    if which == "pause":
        memory.pause = Timer()
    for name, timers, size in _recommendations(c, a):
        if which == name:
            timers[size] = Timer()
    for period, change in memory.changes.items():
        if which == _within(period):
            change.up = change.down = 0
            change.counts = Timer()


def _recommendations(c: Cluster, a: AutoscalerId) -> list[tuple[str, Map[Size, Timer], Size]]:
    """Each recommendation that may still count: its name, the map that has its timer, and its size."""
    memory = c.autoscaler_memories[a]
    directions = (("no less than", memory.keeps_up), ("no more than", memory.keeps_down))
    return [(f"{words} {size}", timers, size) for words, timers in directions for size in timers]


def _within(period: Period) -> str:
    return f"changes within {period}s"


def forget_everything(c: Cluster) -> None:
    """The controller manager stops: everything about every autoscaler is forgotten."""
    for a, memory in c.autoscaler_memories.items():
        memory.recommended = None
        memory.pause = Timer()
        for _, timers, size in _recommendations(c, a):
            timers[size] = Timer()
        for change in memory.changes.values():
            change.up = change.down = 0
            change.counts = Timer()
