"""The run of a trace in a cluster, with each moment as kubectl sees it."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import Any

from clusterproof.checker.search.replay.building import seconds_of
from clusterproof.checker.search.replay.whole_run import Run
from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.data_classes import frozen
from clusterproof.runtime.instances import text_of


@frozen
class ClusterRun:
    """A run of a cluster."""

    run: Run

    def instant(self, number: int) -> Any:
        """The moment after this many steps of the trace."""
        from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant

        taken = self.run.shown[number]
        jumps = [seconds_of(each) for each in self.run.steps[:taken] if self._is_clock(each)]
        return Instant(
            cluster=self._states[taken],
            at_seconds=sum(jumps) if self._is_timed() else None,
            past=tuple(self._past(taken)),
        )

    @cached_property
    def _states(self) -> list[Any]:
        return [self.run.compiled.schema.state(row) for row in self.run.rows]

    def _past(self, taken: int) -> Iterator[Any]:
        from clusterproof.models.kubernetes.kubectl.api_objects.instant import PastStep

        timed, seconds = self._is_timed(), 0
        states = self._states[: taken + 1]
        for stepped, before, after in zip(self.run.steps, states, states[1:], strict=False):
            if self._is_clock(stepped):
                seconds += seconds_of(stepped)
                continue
            instance, _ = stepped
            yield PastStep(
                action=f"{instance.component}.{instance.name}",
                arguments=tuple(map(text_of, instance.arguments)),
                at_seconds=seconds if timed else None,
                before=before,
                after=after,
            )

    def _is_timed(self) -> bool:
        """Whether the trace has a clock, even if no time passes in it."""
        return self.run.compiled.system.timing == "timed"

    def _is_clock(self, stepped: StepName) -> bool:
        return stepped[0] is self.run.compiled.clock
