"""Follows the advice of a message in trial runs, so that one message names all that a scenario lacks."""

import json
import os
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from attrs import evolve, field

from clusterproof.data_classes import define
from clusterproof.deadlines import Overdue
from clusterproof.models.operators.advice import ENVIRONMENT, Proposal, Stop, either, options_of, stop
from clusterproof.models.operators.scenario import Scenario

_MAX_TRIALS, _MAX_REPLAYS = 24, 1_000

Additions = dict[str, Any]
"""Entries for the arguments of `operator_system`, by argument."""


class Trial(NamedTuple):
    """The outcome of a trial run."""

    stop: Stop
    """Empty if nothing stands between the scenario and a verdict."""
    replays: int = 0
    is_refused: bool = False
    """Whether an argument of the trial was wrong."""


@define(eq=False)
class _Trials:
    """The additions to a scenario that have got it further."""

    scenario: Scenario
    run: Callable[[Scenario], Trial]
    stop: Stop
    additions: Additions = field(factory=dict)
    tried: list[Proposal] = field(factory=list)
    replays: int = 0

    def follow_a_proposal(self) -> bool:
        """Take the first proposal of the present stop that helps, and say whether there was one."""
        for proposal in options_of(self.stop.advice):
            is_spent = len(self.tried) >= _MAX_TRIALS or self.replays >= _MAX_REPLAYS
            if is_spent or proposal in self.tried or not isinstance(proposal, Proposal):
                continue
            additions = dict(self.additions)
            if proposal.argument == ENVIRONMENT:
                os.environ.update({name: value for name, value in proposal.entries.items() if name not in os.environ})
            else:
                additions[proposal.argument] = _joined(additions.get(proposal.argument), proposal.entries)
            changes = {name: _joined(getattr(self.scenario, name), each) for name, each in additions.items()}
            trial = self.run(evolve(self.scenario, **changes))
            self.tried.append(proposal)
            self.replays += trial.replays
            if not (trial.is_refused or (_is_a_stand_in(proposal) and trial.stop.cause == self.stop.cause)):
                self.additions, self.stop = additions, trial.stop
                return True
        return False


def with_later_advice(first: Stop, scenario: Scenario, run: Callable[[Scenario], Trial]) -> str:
    """A message with one line for each argument that needs more."""
    if not scenario.is_imported_anew:
        return str(first)
    trials, outer = _Trials(scenario, run, first), dict(os.environ)
    try:
        with suppress(Overdue):  # the advice so far is still right
            while trials.follow_a_proposal():
                pass
    finally:
        added = {name: os.environ.pop(name) for name in [*os.environ] if name not in outer}
    proposed = {name for each in trials.tried if each.argument == ENVIRONMENT for name in each.entries}
    variables = {name: each for name, each in added.items() if name in proposed}  # libraries set some, too
    if not (variables or trials.additions):
        return str(first)
    if len(trials.tried) == 1 and not trials.stop:
        best, *others = options_of(first.advice)
        return str(stop(first.problem, either(best, *(each for each in others if not _is_a_stand_in(each)))))
    lines = [f"os.environ.update({json.dumps(variables)}) before operator_system"] * bool(variables)
    lines += [f"{name}={json.dumps(value)}" for name, value in trials.additions.items()]
    left = "\n  the next obstacle is then: " + trials.stop.replace("\n", "\n  ")
    return stop(first.problem, "\n  and ".join(lines)) + left * bool(trials.stop)


def _is_a_stand_in(option: str) -> bool:
    return isinstance(option, Proposal) and option.argument == "outside"


def _joined(given: Any, added: Any) -> Any:
    """An argument with more entries."""
    if isinstance(added, Mapping):
        return {**(given or {}), **added}
    names = [(each["kind"], each["metadata"]) for each in added if isinstance(each, dict)]
    before = given if isinstance(given, list | tuple) else [given] * bool(given)
    return [*(e for e in before if not (isinstance(e, dict) and (e.get("kind"), e.get("metadata")) in names)), *added]
