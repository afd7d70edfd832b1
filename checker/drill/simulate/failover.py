"""The failovers of a Service that leads to one leader. Any pod may lead, so each pod that stops is assumed to."""

from collections.abc import Callable, Sequence

from clusterproof.checker.drill.model.outcome import FOREVER
from clusterproof.checker.drill.simulate.timeline import Timeline
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId

SWITCHOVER_SECONDS = 5
"""The time that a leader needs to hand over when it is stopped gracefully."""


@frozen
class Candidates:
    """The pods that may lead."""

    answering: frozenset[PodId]
    wanted: frozenset[PodId]
    """The pods that exist and are not being deleted. If one of them stops answering, it had no time to hand over."""


@frozen
class Leader:
    """The candidates of a Service with a leader, and the duration of a failover."""

    candidates: Callable[[Cluster], Candidates]
    failover_seconds: int


def with_failovers(timeline: Timeline, changes: Sequence[tuple[int, Candidates]], seconds: int) -> Timeline:
    """Add a gap to a timeline whenever a leader stops. seconds: the duration of a failover.

    A gap ends early if the same pod is back. During a gap there is no leader to lose. If several pods stop at once, the
    longest gap counts.
    """
    gaps: list[tuple[int, int]] = []
    for number, (now, after) in enumerate(changes[1:], 1):
        ends = []
        for p in changes[number - 1][1].answering - after.answering:
            back = next((time for time, later in changes[number:] if p in later.answering), FOREVER)
            ends.append(int(min(back, now + (seconds if p in after.wanted else SWITCHOVER_SECONDS))))
        if ends and (not gaps or gaps[-1][1] < now):
            gaps.append((now, max(ends)))
    times = sorted({time for time, _ in timeline.changes} | {time for gap in gaps for time in gap})

    def at(time: int) -> Availability:
        if any(begins <= time < ends for begins, ends in gaps):
            return Availability.NONE_ANSWERED
        return timeline.until(time).changes[-1][1]

    return Timeline.of((time, at(time)) for time in times)
