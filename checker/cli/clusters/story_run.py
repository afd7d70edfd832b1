"""The run that a story describes: from apply until nothing changes, and what a fault does then."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, Any, TypeVar

import attrs
from attrs import field

from clusterproof.checker.evidence.differences import Differences
from clusterproof.checker.results.trace import Change
from clusterproof.checker.searching.memo import Memo
from clusterproof.checker.targets.errors import UsageError, dashed
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define, frozen
from clusterproof.instances import Instance, Step
from clusterproof.outcomes import Outcome

if TYPE_CHECKING:
    from clusterproof.models.kubernetes.initial.calm_run import CalmRun

STEPS, STEPS_PER_POD = 5000, 100
"""More steps than any cluster needs until nothing changes."""

T = TypeVar("T")


@frozen(kw_only=True)
class Moment:
    """One step of the run: who took it, when, and what it changed. before, after: the rows."""

    instance: Instance
    label: str
    at_seconds: int
    changes: tuple[Change, ...]
    before: str
    after: str

    @property
    def name(self) -> str:
        """Component and action."""
        return f"{self.instance.component}.{self.instance.name}"


@define
class StoryRun:
    """A run of a cluster in one fixed order of steps; pods are spread over the nodes.

    most_seconds: the time limit. Raises UsageError if the cluster never stops changing.
    """

    compiled: Compiled
    most_seconds: float | None = None
    moments: list[Moment] = field(init=False, factory=list)
    seconds: int = field(init=False, default=0)
    _run: CalmRun = field(init=False)
    _differences: Differences = field(init=False)
    _bound: Counter[str] = field(init=False, factory=Counter)
    _heals: frozenset[str] = field(init=False)
    _started: float = field(init=False, factory=time.monotonic)

    def __attrs_post_init__(self) -> None:
        from clusterproof.models.kubernetes.check_scope import HEALS
        from clusterproof.models.kubernetes.initial.calm_run import CalmRun
        from clusterproof.models.kubernetes.initial.races import is_branched_on

        self.compiled.evaluate_with = Memo(self.compiled).evaluate
        self._differences = Differences(self.compiled)
        self._heals = frozenset(str(action) for action in HEALS.values())
        first = self.compiled.initial_rows()[0]
        pinned = self.compiled.schema.state(first).scope.pinned_pods
        self._run = CalmRun(
            self.compiled,
            first,
            lambda instance: is_branched_on(instance, pinned),
            ordered=self._spread,
            takes_part=lambda i: not (i.fault or i.component in ("clients", "user") or self._is_heal(i)),
        )

    @property
    def state(self) -> Any:
        """The current state of the cluster."""
        return self.compiled.schema.state(self._run.row)

    def settle(self) -> list[Moment]:
        """Continue, without faults and repairs, until nothing changes."""
        begun = len(self.moments)
        most = STEPS + STEPS_PER_POD * len(self.state.pods.ids)
        row = self._run.row
        while (step := self._run.take_step()) is not None:
            self._note(row, step)
            row = step.row
            if len(self.moments) - begun > most:
                raise UsageError(f"after {most} steps the cluster still changes, so there is no story to tell")
            if self.most_seconds is not None and time.monotonic() - self._started > self.most_seconds:
                raise UsageError(
                    f"the story does not end within {self.most_seconds:g} seconds; write fewer replicas, or --bound "
                    "seconds=N for more time"
                )
        return self.moments[begun:]

    def strike(self, fault: str) -> Moment | None:
        """Let a fault happen where it first can; None if it cannot."""
        return self._first(lambda i: i.fault and dashed(i.name) == fault)

    def change_demand(self, autoscaler: str, millicores: int) -> Moment | None:
        """Let the workload of an autoscaler need another amount of CPU; None if it needs that already."""
        return self._first(lambda i: i.name == "change_demand" and i.arguments == (autoscaler, millicores))

    def heal(self) -> Moment | None:
        """Repair something; None if nothing is broken."""
        return self._first(self._is_heal)

    def _is_heal(self, instance: Instance) -> bool:
        return f"{instance.component}.{instance.name}" in self._heals

    def _first(self, wanted: Callable[[Instance], bool]) -> Moment | None:
        row = self._run.row
        for step in self.compiled.steps(row).steps:
            if wanted(step.instance):
                self._run.move(step.row)
                return self._note(row, step)
        return None

    def _spread(self, those: Sequence[T]) -> Sequence[T]:
        """Choose the node with the fewest pods so far; for everything else, the first option."""
        return sorted(those, key=lambda one: self._bound[one.label] if isinstance(one, Outcome) else 0)

    def _note(self, row: str, step: Step) -> Moment:
        if step.instance is self.compiled.clock:
            self.seconds += int(step.label.strip("+s"))
        if step.instance.component == "scheduler":
            self._bound[step.label] += 1
        moment = Moment(
            instance=step.instance,
            label=step.label,
            at_seconds=self.seconds,
            changes=tuple(_told(self._differences.between(row, step.row))),
            before=row,
            after=step.row,
        )
        self.moments.append(moment)
        return moment


def _told(changes: Sequence[Change]) -> Iterator[Change]:
    """The changes as a story shows them: new objects are marked as new, and the counter of documents is hidden."""
    for change in changes:
        if change.object_name == "kubectl":
            continue
        if (change.path, change.after) == (".exists", "true") or (change.path, change.before) == (".data", "0"):
            yield attrs.evolve(change, path="", before=None, after="")
        else:
            yield change
