"""Plays scenarios on the subject of an ordinary request, and turns those that fail into its counterexamples."""

from collections.abc import Collection, Iterable, Sequence
from functools import cached_property

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.check.selection import with_traces
from clusterproof.checker.k8s.simulator.scenarios import Scenario, ScenarioPlayer
from clusterproof.checker.request.own_code import own_actions_of
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.shared_traces import trace_with_request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.coverage import Coverage
from clusterproof.checker.results.evidence import Evidence, Source
from clusterproof.checker.results.result import CheckResult, Exploration, PropertyKey, PropertyResult
from clusterproof.checker.results.stop_reason import StopReason
from clusterproof.checker.running.unexplored import unexplored
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.shared.answers import Counterexample, shown_by
from clusterproof.checker.search.simulator import LimitError
from clusterproof.checker.search.simulator.records import OwnActionError, StepLimitError
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.models.kubernetes.excuses import Excuse
from clusterproof.models.kubernetes.property_names import SURVIVE
from clusterproof.properties.needed_excuses import needed_excuses
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance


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
    own_error: str = field(init=False, default="")
    """What a function of the user has raised in a scenario."""
    is_restless: bool = field(init=False, default=False)
    """Whether the user's own actions have kept a scenario from ending, as a controller that polls does."""
    needed_excuses: dict[str, Excuse] = field(init=False, factory=dict)
    """The workloads that still wait for a lost worker at the end of the last scenario. No repair brings one back."""
    _player: ScenarioPlayer | None = field(init=False, default=None)
    _compiled: Compiled | None = field(init=False, default=None)
    _context: WalkContext | None = field(init=False, default=None)

    @property
    def steps(self) -> int:
        """The number of steps so far."""
        return self._player.steps_played if self._player else 0

    @property
    def compiled(self) -> Compiled:
        """The system on rows, which only runs that are judged need."""
        self._compiled = self._compiled or Compiled(self.subject.system)
        return self._compiled

    @cached_property
    def open_instances(self) -> Sequence[PropertyInstance]:
        """The properties in scope, for each of their objects."""
        return Obligations.of(self.compiled, None).open

    @cached_property
    def _of_outages(self) -> Sequence[PropertyInstance]:
        """Those that a run can break during an outage of the control plane, although it ends well."""
        if all(each.name != SURVIVE for each in self.subject.system.properties):
            return ()  # without compiling the system
        return [each for each in self.open_instances if each.prop.name == SURVIVE]

    def _context_for(self, instances: Sequence[PropertyInstance]) -> WalkContext:
        """The context in which a scenario is judged. Scenarios share its caches, because most of their steps recur."""
        if self._context is None:
            self._context = WalkContext(self.compiled, instances)
        else:
            self._context.property_instances = instances
            self._context.trim_caches()
            self._context.reset()
        return self._context

    def player(self) -> ScenarioPlayer:
        """The simulator that begins in the first initial state."""
        self._player = self._player or ScenarioPlayer(self.subject.system)
        return self._player

    def broken_by(
        self, scenario: Scenario, known: Collection[PropertyKey] = (), *, judges_steps: bool = False
    ) -> list[Counterexample]:
        """Play a scenario, and return its counterexamples.

        known: the properties that need no further one.
        judges_steps: judge all steps of a run that ends well, and not only its outages. That takes much longer.
        """
        started, found = work_clock.now(), []
        self.needed_excuses = {}
        try:
            player = self.player()
            try:
                looks_broken = player.play(scenario)
            except StepLimitError:  # only rows show whether it is a loop in which no time passes
                found = self._judged(known)
                raise
            if looks_broken or judges_steps:
                found = self._judged(known)
            elif player.had_outage and (instances := [each for each in self._of_outages if each.key not in known]):
                found = player.counterexamples_in_outages(self._context_for(instances))
        except (LimitError, ReplayError, ImpureError, UserCodeError) as error:
            self.failure = f"a simulated run has no answer: {error}"
            if isinstance(error, (OwnActionError, ImpureError, UserCodeError)):
                self.own_error = str(error)
            self.is_restless |= isinstance(error, StepLimitError) and bool(own_actions_of(self.subject.system))
        else:
            self.runs += 1
            self.needed_excuses = needed_excuses(player.state)
        self.seconds += work_clock.now() - started
        return found

    def _judged(self, known: Collection[PropertyKey]) -> list[Counterexample]:
        instances = [each for each in self.open_instances if each.key not in known]
        return self.player().counterexamples(self._context_for(instances)) if instances else []

    def result(self, found: Counterexample, events: Iterable[str] = ()) -> PropertyResult:
        """The verdict for a counterexample, with a trace that `replay` can run."""
        result = with_traces(self.compiled, shown_by([found], Source.SIMULATION), len(found.path.rows))
        traces = (trace_with_request(each, self.subject.request, self.subject) for each in result.traces)
        return attrs.evolve(result, traces=tuple(attrs.evolve(each, events=tuple(events)) for each in traces))

    def summary(
        self, found: Iterable[PropertyResult], others: Evidence, cut: StopReason, seed: int, profile: str
    ) -> CheckResult:
        """The result of all scenarios: what they have found, and this evidence for every property."""
        result = unexplored(self.subject, self._compiled, others)
        steps, runs = self.steps, self.runs
        coverage = Coverage(
            seed=seed,
            profile=profile,
            examples=runs,
            walks=runs,
            steps=steps,
            seconds=self.seconds,
            seen=0,  # the simulator keeps no states
            at_least=0,
            new_share=0.0,
        )
        exploration = Exploration(
            transitions=steps,
            seconds=self.seconds,
            cut=cut,
        )
        properties = (*found, *result.properties)
        return attrs.evolve(result, properties=properties, coverage=coverage, explorations=(exploration,))
