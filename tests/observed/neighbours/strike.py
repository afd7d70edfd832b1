"""Plays one event of a drill on a real control plane, on a copy of the workers and applications of its own."""

import time
from collections.abc import Callable

from attrs import Factory, define
from observed.installation import Installation
from observed.kubelets import Kubelets
from observed.objects import is_ready, is_terminating, node_of
from observed.player import REBOOT_SECONDS
from support.kubernetes.builder import Object

QUIET_SECONDS = 30
"""A rollout or a drain is over, or stuck, if no pod has changed for so long."""
LOST_SECONDS = 450
"""A Service that is down so long after a loss stays down."""
RETRY_SECONDS = 5
"""How often `kubectl drain` asks for an eviction."""


@define(eq=False)
class Strike:
    """An event in one place. Unlike the judge's events, it takes as long as it would in a real cluster."""

    copy: Installation
    event: str
    workers: list[str]
    """Those that are struck."""
    after_rollout: bool
    kubelets: Kubelets
    phases: list[Object] = Factory(list)
    """What was played: the event, when it began and ended, where pods were, and what was stuck."""

    def play(self) -> None:
        """Let the event happen."""
        self._until_quiet()
        for event in ("rollout", self.event) if self.after_rollout else (self.event,):
            pods = sorted(f"{each['metadata']['name']} on {node_of(each)}" for each in self.copy.pods())
            phase = {"event": event, "begins": time.time(), "pods": pods}
            stuck = getattr(self, event.replace("-", "_"))()
            self.phases.append({**phase, "ends": time.time(), "stuck": sorted(stuck or ())})

    # ---------------------------------------------------------------- events; each returns the stuck applications
    def rollout(self) -> set[str]:
        self._release({"release": "good"})
        return {row.partition("/")[2] for row in self.copy.lacking()}

    def bad_release(self) -> None:
        self._release({"played/listens": "never"})

    def upgrade(self) -> set[str]:
        stuck: set[str] = set()
        for worker in self.workers:
            self.copy.cordon(worker)
            stuck |= self._drain(worker)
            self._reboot(worker)
            self.copy.cordon(worker, closed=False)
        self._until_quiet()
        return stuck

    def worker_reboot(self) -> None:
        self._reboot(*self.workers)
        self._until_quiet()

    def worker_lost(self) -> None:
        self.copy.power("off", *self.workers)
        time.sleep(LOST_SECONDS)

    zone_lost = worker_lost

    # ---------------------------------------------------------------- their parts
    def _release(self, annotations: dict[str, str]) -> None:
        for row in self.copy.workloads():
            self.copy.release(row, annotations)
        self._until_quiet()

    def _drain(self, worker: str) -> set[str]:
        """Evict the pods of a worker. Like the drill, delete those that block it for ever."""

        def evict() -> bool:
            for each in self.copy.drainable(worker):
                if not is_terminating(each):
                    self.copy.evict(each)
            return not self.copy.drainable(worker)

        self._until_quiet(evict)
        blocking = self.copy.drainable(worker)
        for each in blocking:
            self.copy.delete(each)
        self.copy.client.wait("the worker is empty", lambda: not self.copy.drainable(worker))
        return {each["metadata"]["labels"]["app"] for each in blocking}

    def _reboot(self, worker: str) -> None:
        self.copy.power("off", worker)
        time.sleep(REBOOT_SECONDS)
        self.copy.power("on", worker)
        self.copy.client.wait("the worker is ready", lambda: is_ready(self.kubelets.nodes[worker]))

    def _until_quiet(self, is_done: Callable[[], bool] = lambda: False) -> None:
        last, since = None, time.monotonic()
        while not is_done():
            own = (each for each in [*self.kubelets.pods.values()] if node_of(each.seen) in self.copy.workers)
            pods = {(each.seen["metadata"]["resourceVersion"], each.listens) for each in own}
            if pods != last:
                last, since = pods, time.monotonic()
            elif time.monotonic() > since + QUIET_SECONDS:
                return
            time.sleep(RETRY_SECONDS)
