"""Plays scenarios on the subject of an ordinary request, and turns those that fail into its counterexamples."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable

import attrs
from attrs import field

from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.check.selection import with_traces
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.reports.shared_traces import trace_with_request
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.cluster_simulator.scenarios import Scenario, ScenarioPlayer
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.shared.answers import Counterexample, EngineAnswer
from clusterproof.checker.search.simulator import LimitError
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled

Key = tuple[str, str]
"""The name and the object of a property."""


def with_sampled_start(request: Request) -> Request:
    """The request that begins in some placements, because a large cluster has too many to find them all."""
    if request.settings.get("start") == "apply":
        return request
    return attrs.evolve(request, settings={**request.settings, "start": "sampled"})


@define(eq=False)
class Simulation:
    """The scenarios of one subject, which must have initial states and a clock."""

    subject: Subject
    runs: int = field(init=False, default=0)
    """The number of scenarios that were played to their end."""
    seconds: float = field(init=False, default=0.0)
    failure: str = field(init=False, default="")
    """Why the last of the other scenarios has no answer."""
    _players: dict[int, ScenarioPlayer] = field(init=False, factory=dict)
    _compiled: Compiled | None = field(init=False, default=None)

    @property
    def steps(self) -> int:
        """The number of steps so far."""
        return sum(each.steps_played for each in self._players.values())

    def player(self, placement: int = 0) -> ScenarioPlayer:
        """The simulator that begins in an initial state."""
        if placement not in self._players:
            self._players[placement] = ScenarioPlayer(self.subject.system, placement)
        return self._players[placement]

    def broken_by(
        self, scenario: Scenario, known: Collection[Key] = (), placement: int = 0, *, judges_steps: bool = False
    ) -> list[Counterexample]:
        """Play a scenario, and return its counterexamples.

        known: the properties that need no further one.
        judges_steps: also judge a run that ends well. That takes several times as long.
        """
        started, found = time.monotonic(), []
        try:
            player = self.player(placement)
            if player.play(scenario) or judges_steps:
                self._compiled = self._compiled or Compiled(self.subject.system)
                instances = [each for each in Obligations.of(self._compiled, None).open if each.key not in known]
                found = player.counterexamples(self._compiled, instances) if instances else []
        except (LimitError, ReplayError) as error:
            self.failure = f"a simulated run has no answer: {error}"
        else:
            self.runs += 1
        self.seconds += time.monotonic() - started
        return found

    def result(self, found: Counterexample, events: Iterable[str] = ()) -> PropertyResult:
        """The verdict for a counterexample, with a trace that `replay` can run."""
        assert self._compiled is not None
        answer = EngineAnswer(
            instance=found.instance, verdict=Verdict.REFUTED, reason=found.says, counterexamples=(found,)
        )
        result = with_traces(self._compiled, answer, len(found.path.rows))
        traces = (trace_with_request(each, self.subject.request, self.subject) for each in result.traces)
        return attrs.evolve(result, traces=tuple(attrs.evolve(each, events=tuple(events)) for each in traces))
