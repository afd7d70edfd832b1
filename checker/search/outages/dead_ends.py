"""The pods of a counterexample to liveness: its events, what they change, and what then lasts or repeats for ever."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise

import attrs

from clusterproof.checker.results.outage import Moment, Outage, PodCell, PodStatus
from clusterproof.checker.search.outages import captions
from clusterproof.checker.search.outages.captions import Caption
from clusterproof.checker.search.outages.causes import MAX_PODS, event_of_loss
from clusterproof.checker.search.outages.snapshots import Recording, Watched
from clusterproof.checker.search.outages.waiting import for_ever
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.walks.schedule import is_disturbance
from clusterproof.models.kubernetes.check_scope import HEALS
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.models.kubernetes.state.needs import Presence
from clusterproof.runtime.compiled import Compiled
from clusterproof.wording import counted

MAX_MOMENTS, MAX_IN_LOOP = 7, 4


def dead_end_in(compiled: Compiled, found: Counterexample, says: str, false: Collection[int]) -> Outage | None:
    """The lanes of a run that stops or loops; None if pods do not explain it. false: the rows with a false claim."""
    rows = found.path.rows
    endless = [*map(compiled.schema.state, rows[-1:] if found.loop_from is None else rows[found.loop_from :])]
    if not isinstance(endless[0], Cluster):
        return None
    own = _pods_of(endless[0], found.instance.object_name)
    pods = _with_needed([*own], endless) or [*endless[0].pods.ids]
    watched = Watched(name=found.instance.object_name or "the cluster", pods=pods, is_down=lambda _: False)
    outage = _Story(Recording(compiled, found.path, watched), found.loop_from, false).outage(says)
    last = outage.moments[-1]
    has_cause = last.cause or any(each.cause for each in last.pods)
    has_unready = any(each.status not in (PodStatus.READY, PodStatus.ABSENT) for each in last.pods)
    has_loop = any(each.is_in_loop for each in outage.moments)
    return outage if has_cause or (own and (has_unready or has_loop)) else None


def _pods_of(c: Cluster, subject: str) -> list[PodId]:
    """The pods of an object. Those of a node or a pod come with the other pods of their workloads."""
    scope = c.scope
    workloads: dict[str, Sequence[PodId]] = {each.name: each.pods for each in pod_pools(scope)}
    workloads |= {j: each.pods for j, each in scope.jobs.items()}
    named = workloads | {f"Service/{s}": pods for s, pods in scope.pods_of_service.items()}
    if subject in named:
        return [*named[subject]]
    own = [p for p, pod in c.pods.items() if subject in (f"Node/{pod.node}", f"Pod/{p}")]
    own = [p for p in own if c.pods[p].awaited] or own
    return [*dict.fromkeys([*own, *(p for pods in workloads.values() if set(pods) & set(own) for p in pods)])]


def _with_needed(pods: list[PodId], endless: Sequence[Cluster]) -> list[PodId]:
    """Add the pods of every unavailable dependency, and of theirs."""
    for p in pods:  # it grows during the iteration
        for c in (each for each in endless if p in each.pods):
            targets = {need.target for need in c.scope.template(p, c.pods[p].owner).spec.needs}
            for target, needed in c.scope.needed.items():
                if target in targets and c.needed[target] is not Presence.THERE:
                    pods.extend(q for q in needed.pods if q not in pods)
    return pods


class _Story:
    """All numbers are positions of snapshots."""

    def __init__(self, recording: Recording, loop_from: int | None, false: Collection[int]) -> None:
        self.recording = recording
        self.snapshots = recording.snapshots
        self.false = false
        self.last = len(self.snapshots) - 1
        self.settled = self.last if loop_from is None else loop_from
        self.events = {
            at: captions.of_event(each.step, self.snapshots[at - 1], self.snapshots[-1])
            for at, each in enumerate(self.snapshots)
            if each.step is not None and (is_disturbance(each.step) or each.step.action in HEALS.values())
        }

    def outage(self, says: str) -> Outage:
        """The record for the picture."""
        changes = [*self._changes()]
        in_loop = [at for at in changes if at > self.settled]
        before = [at for at in changes if at <= self.settled]
        shown = self._chosen(in_loop, MAX_IN_LOOP)
        shown += self._chosen(before, max(2, MAX_MOMENTS - len(shown) - len(self.events)))
        for earlier, at in pairwise(sorted([0, *self.events, *shown])):
            if at in before and self.snapshots[at].pods == self.snapshots[earlier].pods:  # its column would be empty
                shown.remove(at)
        kept = sorted([0, *self.events, *shown])
        seen = [*dict.fromkeys(name for at in (*kept, self.last) for name in self.snapshots[at].pods)]
        lanes = self._lanes(seen)
        end = self._end(lanes, "the marked steps repeat" if in_loop else "it stays like this")
        left_out = {"more pod": len(seen) - len(lanes), "change": len(changes) - len(shown)}
        counts = " and ".join(counted(number, noun) for noun, number in left_out.items() if number)
        return Outage(
            subject=self.recording.watched.name,
            claim=says,
            needed=0,
            seconds=None,
            stays_down=True,
            events=tuple(name for name, _ in self.events.values()),
            pods=tuple(lanes),
            moments=(*(self._moment(earlier, at, lanes) for earlier, at in pairwise([0, *kept])), end),
            notes=(f"Not drawn: {counts}.",) if counts else (),
        )

    def _end(self, lanes: Sequence[str], text: str = "") -> Moment:
        ready = len(self.snapshots[-1].ready)
        moment = Moment(text=text, seconds=None, pods=self._cells(self.last, lanes), ready=ready, is_down=True)
        return for_ever(moment, lanes, self.snapshots[self.settled :])

    def _lanes(self, seen: list[str]) -> list[str]:
        """Of too many pods, those with a cause come first. One of each status stays, so that no kind is missing."""
        if len(seen) <= MAX_PODS:
            return seen
        cells = dict(zip(seen, self._end(seen).pods, strict=True))
        ranked = sorted(seen, key=lambda name: not cells[name].cause)
        examples = {cells[name].status: name for name in reversed(ranked)}
        chosen = [*dict.fromkeys([*examples.values(), *ranked])][:MAX_PODS]
        return [name for name in seen if name in chosen]

    def _changes(self) -> Iterator[int]:
        """The steps that change pods. Of those in one instant, only the last one and the losses of pods count."""
        steps = [at for at in range(1, self.last + 1) if self.snapshots[at].pods != self.snapshots[at - 1].pods]
        for at, following in pairwise(sorted({*steps, *self.events, self.last + 1})):
            is_last = following > self.settled or following in self.events
            if at not in self.events and (
                is_last or self._lost(at) or self.snapshots[following].seconds > self.snapshots[at].seconds
            ):
                yield at

    def _chosen(self, steps: Sequence[int], limit: int) -> list[int]:
        """Of too many steps, the last one, those that take ready pods away, and the first ones."""
        return sorted(steps, key=lambda at: (at != steps[-1], not self._lost(at)))[:limit]

    def _lost(self, at: int) -> dict[PodId, str]:
        before, now = self.snapshots[max(0, at - 1)], self.snapshots[at]
        return {p: name for p, name in before.names.items() if name in before.ready and name not in now.ready}

    def _cells(self, at: int, lanes: Sequence[str]) -> tuple[PodCell, ...]:
        return tuple(self.snapshots[at].pods.get(name, PodCell()) for name in lanes)

    def _caption(self, earlier: int, at: int) -> tuple[Caption, int | None]:
        """The words for a step, and the event in whose lane it stands."""
        if at in self.events:
            return self.events[at][1], at
        now, lost = self.snapshots[at], self._lost(at)
        deleted = [p for p in lost if p not in now.state.pods or now.state.pods[p].deleting]
        if not deleted or now.step is None:
            return captions.of_changes(self.snapshots[earlier], self.snapshots[max(0, at - 1)], now), None
        event = event_of_loss(self.snapshots, self.events, at, deleted[0])
        cause = "" if event is None else self.events[event][0]
        return captions.of_loss(now.step, cause, deleted[0], [*lost.values()], self.snapshots[at - 1], now), event

    def _moment(self, earlier: int, at: int, lanes: Sequence[str]) -> Moment:
        now, hit = self.snapshots[at], self._lost(at).values()
        caption, event = self._caption(earlier, at)
        return Moment(
            text=caption.text,
            why=caption.why,
            event=None if event is None else [*self.events].index(event),
            seconds=now.seconds if self.recording.is_timed else None,
            pods=tuple(
                attrs.evolve(cell, is_hit=name in hit) for name, cell in zip(lanes, self._cells(at, lanes), strict=True)
            ),
            ready=len(now.ready),
            is_down=at in self.false,
            is_in_loop=at > self.settled,
        )
