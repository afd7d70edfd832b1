"""States of small clusters at a point in time, reached step by step, for tests of what kubectl shows."""

from typing import Any

from attrs import define, field
from support.kubernetes.clusters import after

from clusterproof import Action
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, PastStep
from clusterproof.models.kubernetes.state import Cluster


@define
class Run:
    """A run of a cluster, as steps with time between them; seconds is None for an untimed run."""

    cluster: Cluster
    seconds: int | None = 0
    past: list[PastStep] = field(init=False, factory=list)

    def take(self, action: Action[Any], *arguments: Any) -> Run:
        """Take a step that has only one outcome."""
        return self.become(after(self.cluster, action, *arguments), action, *arguments)

    def become(self, cluster: Cluster, action: Action[Any], *arguments: Any) -> Run:
        """Take a step that has several outcomes, and choose this one."""
        self.past.append(
            PastStep(
                action=f"{action.component.name}.{action.name}",
                arguments=tuple(map(str, arguments)),
                at_seconds=self.seconds,
                before=self.cluster,
                after=cluster,
            )
        )
        self.cluster = cluster
        return self

    def wait(self, seconds: int) -> Run:
        """Let time pass."""
        self.seconds = (self.seconds or 0) + seconds
        return self

    @property
    def now(self) -> Instant:
        """Return the current state, with its time and the past steps."""
        return Instant(cluster=self.cluster, at_seconds=self.seconds, past=tuple(self.past))
