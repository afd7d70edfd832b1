"""What the scenarios of a cluster as it is written have covered."""

from enum import Enum
from typing import Any

from clusterproof.checker.results.event_names import stored_event
from clusterproof.data_classes import frozen


class Skipped(Enum):
    """Why a group has not met all its scenarios."""

    TOO_LARGE = "too-large"
    UNHEALTHY = "unhealthy"
    """Some pods do not become ready in one of its placements, even without an event."""
    NEW_NODE = "new-node"
    """A run has ended with a pod for which an autoscaler may add a node."""
    NO_TIME = "no-time"
    FEWER_WALKS = "fewer-walks"
    """The time limit has ended the random walks before they had seen all their states."""
    EXCUSED_WALK = "excused-walk"
    """Random walks have ended at a counterexample that does not count, and so may have missed another one."""
    FINDING = "finding"
    """A finding has ended the search before any mix of events."""


@frozen(kw_only=True)
class PlayedScenarios:
    """The counts of some scenarios, which can be added up."""

    runs: int = 0
    steps: int = 0
    walks: int = 0
    """The random walks, which need a named fault or a test's own actions. They are not among the `runs`."""
    walked_steps: int = 0
    walked_states: int = 0
    exercised: frozenset[str] = frozenset()
    """The actions that have changed a state in some walk, and the properties that have made a claim in one."""
    crowded: int = 0
    """The runs that began with a crowded worker."""
    after_a_drain: int = 0
    """The runs that began after a finished drain."""
    overlapped: frozenset[tuple[str, str]] = frozenset()
    """The pairs of events of which one began before the cluster had recovered from the other."""
    skipped: tuple[tuple[tuple[str, ...], Skipped], ...] = ()
    """The workloads of each group that has missed some scenarios."""

    @classmethod
    def skipping(cls, workloads: tuple[str, ...], why: Skipped) -> PlayedScenarios:
        """The record of one skipped group."""
        return cls(skipped=((workloads, why),))

    def __bool__(self) -> bool:
        return bool(self.runs or self.walks or self.skipped)

    def __add__(self, other: PlayedScenarios) -> PlayedScenarios:
        return PlayedScenarios(
            runs=self.runs + other.runs,
            steps=self.steps + other.steps,
            walks=self.walks + other.walks,
            walked_steps=self.walked_steps + other.walked_steps,
            walked_states=self.walked_states + other.walked_states,
            exercised=self.exercised | other.exercised,
            crowded=self.crowded + other.crowded,
            after_a_drain=self.after_a_drain + other.after_a_drain,
            overlapped=self.overlapped | other.overlapped,
            skipped=tuple(dict.fromkeys((*self.skipped, *other.skipped))),
        )

    def to_json(self) -> dict[str, Any]:
        """As JSON. The walks are counted in the coverage."""
        return {
            "runs": self.runs,
            "steps": self.steps,
            "crowded": self.crowded,
            "after_a_drain": self.after_a_drain,
            "overlapped": sorted(sorted(map(stored_event, pair)) for pair in self.overlapped),
            "skipped": [{"workloads": [*names], "reason": why.value} for names, why in self.skipped],
        }
