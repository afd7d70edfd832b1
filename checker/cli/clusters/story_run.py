"""The run that a story describes: from apply until nothing changes, and what a fault does then."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.results.trace import Change
from clusterproof.checker.search.replay.differences import Differences
from clusterproof.checker.search.simulator import LimitError, Simulator
from clusterproof.checker.search.simulator.traces import Rows
from clusterproof.components import Action
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.check_scope import HEALS
from clusterproof.models.kubernetes.components.scheduler import bind, feasible_nodes, scheduler
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance
from clusterproof.wording import dashed

STEPS, STEPS_PER_POD = 5000, 100
"""More steps than any cluster needs until nothing changes."""


@frozen(kw_only=True)
class StoryStep:
    """One step of the run, with its time and its changes."""

    instance: Instance
    label: str
    """The choices of the step."""
    at_seconds: int
    changes: tuple[Change, ...]

    @property
    def name(self) -> str:
        """Component and action."""
        return f"{self.instance.component}.{self.instance.name}"


@contextmanager
def _limits_as_usage_errors() -> Iterator[None]:
    try:
        yield
    except LimitError as error:
        raise UsageError(f"{error}, so there is no story to tell") from None


class StoryRun:
    """A run of a cluster in one fixed order of steps; pods are spread over the nodes. max_seconds: the time limit."""

    def __init__(self, compiled: Compiled, max_seconds: float | None = None) -> None:
        self.compiled = compiled
        self.steps: list[StoryStep] = []
        self._actions = [action for component in compiled.system.components for action in component.actions]
        self._heals = [action for action in self._actions if action in HEALS.values()]
        by_people = [a for a in self._actions if a.fault or a in self._heals or a.component.name in ("clients", "user")]
        self._simulator = Simulator(
            compiled.system,
            eager=[action for action in self._actions if action not in by_people],
            orders=dict.fromkeys(scheduler.actions, lambda _: (1,)),  # after the controllers have made all pods
        )
        self._simulator.max_steps = STEPS + STEPS_PER_POD * len(self._simulator.state.pods.ids)
        self._simulator.recording, self._simulator.prefer = True, self._spread
        self.rows, self._differences = Rows(compiled), Differences(compiled)
        self._followed, self._max_seconds, self._started = 0, max_seconds, work_clock.now()

    @property
    def state(self) -> Any:
        """The current state of the cluster."""
        return self._simulator.frozen()

    @property
    def seconds(self) -> int:
        """The time since the beginning."""
        return self._simulator.now

    def settle(self) -> list[StoryStep]:
        """Continue, without faults and repairs, until nothing changes. Raises UsageError if that never comes."""
        with _limits_as_usage_errors():
            self._simulator.run()
        return self._new_steps()

    def inject(self, fault: str) -> StoryStep | None:
        """Let a fault happen where it first can; None if it cannot."""
        return self._first(action for action in self._actions if action.fault and dashed(action.name) == fault)

    def change_demand(self, autoscaler: str, millicores: int) -> StoryStep | None:
        """Let the workload of an autoscaler need another amount of CPU; None if it needs that already."""
        return self._first([self._simulator.action_named("change_demand")], autoscaler, millicores)

    def heal(self) -> StoryStep | None:
        """Repair something; None if nothing is broken."""
        return self._first(self._heals)

    def _first(self, actions: Iterable[Action[Any]], *arguments: object) -> StoryStep | None:
        with _limits_as_usage_errors():
            is_taken = any(self._simulator.do(action, *arguments) for action in actions)
        return self._new_steps()[0] if is_taken else None

    def _spread(self, action: Action[Any], arguments: tuple[Any, ...], options: Sequence[Any]) -> Any:
        """Choose the feasible node that has got the fewest pods so far; for everything else, the first option."""
        self._check_time_limit()
        if action is not bind:
            return options[0]
        c, [p] = self._simulator.state, arguments
        feasible = feasible_nodes(c, p, c.pods[p])
        bound = Counter(taken.label for taken in self._simulator.history if taken.action is bind)
        return min(options, key=lambda n: (n not in feasible, bound[f"node={n}"]))

    def _check_time_limit(self) -> None:
        if self._max_seconds is not None and work_clock.now() - self._started > self._max_seconds:
            raise UsageError(
                f"the story does not end within {self._max_seconds:g} seconds; write fewer replicas, or --bound "
                "seconds=N for more time"
            )

    def _new_steps(self) -> list[StoryStep]:
        rows, begun, history = self.rows, len(self.steps), self._simulator.history
        for taken in history[self._followed :]:
            self._check_time_limit()
            rows.follow([taken], taken.time)
        rows.follow([], self.seconds)
        self._followed = len(history)
        for number, (instance, label) in enumerate(rows.steps[begun:], start=begun):
            changes = tuple(_shown_changes(self._differences.between(rows.rows[number], rows.rows[number + 1])))
            self.steps.append(StoryStep(instance=instance, label=label, at_seconds=rows.times[number], changes=changes))
        return self.steps[begun:]


def _shown_changes(changes: Sequence[Change]) -> Iterator[Change]:
    """The changes as a story shows them: new objects are marked as new, and the counter of documents is hidden."""
    for change in changes:
        if change.object_name == "kubectl":
            continue
        if (change.path, change.after) == (".exists", "true") or (change.path, change.before) == (".data", "0"):
            yield attrs.evolve(change, path="", before=None, after="")
        else:
            yield change
