"""The coverage of a random search, with an estimate of the states that it missed."""

from collections.abc import Mapping, Sequence
from typing import Any

from attrs import Factory

from clusterproof.checker.results.trace import Trace
from clusterproof.data_classes import frozen

PROVES_NOTHING = "a sample proves nothing"
"""The end of a verdict's reason if a random search found no counterexample."""


@frozen(kw_only=True)
class Coverage:
    """The coverage of a random search, over all scopes."""

    seed: int
    profile: str
    examples: int
    """The number of swarm configurations that were tried."""
    walks: int
    steps: int
    seconds: float
    seen: int
    """The number of different states that were visited."""
    at_least: int
    """A lower bound on the number of all states."""
    new_share: float
    """The share of new states in the last runs."""
    full: bool = False
    """Whether the states did not all fit into memory, so that `seen` may count some twice."""
    scopes: Sequence[str] = ()
    fault_names: frozenset[str] = frozenset()
    """The keys of `times_taken` that are faults."""
    times_taken: Mapping[str, int] = Factory(dict)
    """The number of times that each action and fault changed the state, by `component.action`."""
    times_marked: Mapping[str, int] = Factory(dict)
    """The number of times that each `cover` mark was reached."""
    claims: int = 0
    """The number of different claims that were evaluated."""
    silent: Sequence[str] = ()
    """The properties that made no claim."""
    remembered: int = 0
    """The number of counterexamples of earlier searches that were tried first."""
    runs: Sequence[Trace] = ()
    """A diverse sample of the runs that violated nothing."""

    @property
    def actions(self) -> int:
        """The number of actions that are no faults."""
        return len(self.times_taken) - self.faults

    @property
    def actions_taken(self) -> int:
        """How many of them have changed the state."""
        return sum(map(bool, self.times_taken.values())) - self.faults_struck

    @property
    def faults(self) -> int:
        """The number of faults."""
        return len(self.fault_names)

    @property
    def faults_struck(self) -> int:
        """How many of them have changed the state."""
        return sum(self.times_taken[name] > 0 for name in self.fault_names)

    @property
    def steps_per_second(self) -> float:
        """The speed of the search."""
        return self.steps / self.seconds if self.seconds > 0 else 0.0

    def to_json(self) -> dict[str, Any]:
        """As JSON, without the runs."""
        return {
            "seed": self.seed,
            "profile": self.profile,
            "examples": self.examples,
            "walks": self.walks,
            "steps": self.steps,
            "seconds": round(self.seconds, 3),
            "steps_per_second": round(self.steps_per_second),
            "states_seen": self.seen,
            "states_at_least": self.at_least,
            "new_share_of_last_walks": round(self.new_share, 4),
            "scopes": list(self.scopes),
            "actions": {"taken": self.actions_taken, "of": self.actions},
            "faults": {"struck": self.faults_struck, "of": self.faults},
            "times_taken": dict(self.times_taken),
            "times_marked": dict(self.times_marked),
            "claims_judged": self.claims,
            "silent_properties": list(self.silent),
            "remembered": self.remembered,
        }
