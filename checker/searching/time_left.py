"""How long a search may continue: until its time limit, and for a while after the first counterexample."""

from __future__ import annotations

import math
import time
from typing import Any

from attrs import asdict, field

from clusterproof.checker.results.stop_reason import StopReason, more_seconds_over, seconds_bound
from clusterproof.data_classes import define


@define(eq=False)
class TimeLeft:
    """The time of several searches that have one limit.

    seconds: the limit, None if there is none. more_seconds: how long to continue after the first counterexample.
    share: the part of both that may be used now. started: when the time began. refuted_at: when the first
    counterexample was found.
    """

    seconds: float | None
    more_seconds: float
    share: float = 1.0
    started: float = field(init=False, factory=time.monotonic)
    refuted_at: float | None = field(init=False, default=None)

    def note(self, *, refuted: bool, resumed: bool) -> None:
        """Record the end of a search. resumed: it read earlier results, which takes none of the time that is left."""
        if (refuted or self.refuted_at is not None) and (self.refuted_at is None or resumed):
            self.refuted_at = time.monotonic()

    def left(self) -> float | None:
        """The seconds that are left, None if there is no limit yet."""
        now = time.monotonic()
        left = [] if self.seconds is None else [self.share * self.seconds - (now - self.started)]
        if self.refuted_at is not None and self.more_seconds < math.inf:
            left.append(self.share * self.more_seconds - (now - self.refuted_at))
        return max(min(left), 0.0) if left else None

    def __getstate__(self) -> dict[str, Any]:
        """Moments are pickled as times of day, because `time.monotonic` means nothing on another machine."""
        return _shifted(asdict(self), time.time() - time.monotonic())

    def __setstate__(self, fields: dict[str, Any]) -> None:
        for name, value in _shifted(fields, time.monotonic() - time.time()).items():
            setattr(self, name, value)

    def over(self) -> StopReason:
        """The reason if no time is left: the limit, or the end of the time after the first counterexample."""
        if self.refuted_at is None or (
            self.seconds is not None and self.started + self.seconds < self.refuted_at + self.more_seconds
        ):
            return seconds_bound(self.seconds or 0.0)
        return more_seconds_over(self.more_seconds)


def _shifted(fields: dict[str, Any], seconds: float) -> dict[str, Any]:
    """The fields of a TimeLeft, with its moments so much later."""
    return fields | {name: fields[name] + seconds for name in ("started", "refuted_at") if fields[name] is not None}
