"""The states that a user has visited, each under the choices that led to it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from attrs import field

from clusterproof.checker.render.html.document import Frame
from clusterproof.checker.reports.files.cluster_run import ClusterRun
from clusterproof.checker.reports.files.trace_story import BEFORE, frame_of, is_cluster, visible_fields
from clusterproof.checker.search.replay.building import seconds_of, trace_step
from clusterproof.checker.search.replay.differences import Differences, state_values
from clusterproof.checker.search.replay.narrated import narrated, with_line
from clusterproof.checker.search.replay.whole_run import Run
from clusterproof.checker.search.replay.whole_states import Serials, serial_names
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.memo import Memo, remember
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Step, Steps

Choices = tuple[int, ...]
"""The index of an initial state, then the index of a step in each state."""


class NoSuchStep(ValueError):
    """The choices lead nowhere."""


@define(eq=False)
class Visit:
    """A visited state."""

    row: str
    step: Step | None
    """The step that led here; None for an initial state."""
    steps: Steps
    """The steps that are possible here."""
    frame: Frame | None = None


@define(eq=False)
class Visits:
    """All visited states of a system."""

    compiled: Compiled
    memo: Memo = field(init=False)
    """Caches the results of the system's functions."""
    _known: dict[Choices, Visit] = field(init=False, factory=dict)
    starts: list[str] = field(init=False)
    """The initial rows."""
    _differences: Differences = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.memo = remember(self.compiled)
        self.starts = self.compiled.initial_rows()
        self._differences = Differences(self.compiled)

    def along(self, choices: Choices) -> list[Visit]:
        """The visited states, from the initial one. Raises NoSuchStep."""
        return [self._at(choices[:length]) for length in range(1, len(choices) + 1)]

    def _at(self, choices: Choices) -> Visit:
        known = self._known.get(choices)
        if known is None:
            *before, last = choices
            possible = self._known[tuple(before)].steps.steps if before else self.starts
            if not 0 <= last < len(possible):
                raise NoSuchStep(f"step {len(before)}: there is no choice {last}")
            found = possible[last]
            step, row = (None, found) if isinstance(found, str) else (found, found.row)
            known = self._known[choices] = Visit(row=row, step=step, steps=self.compiled.steps(row))
        return known

    def frames(self, choices: Choices) -> list[Frame]:
        """A frame for each state along the choices."""
        visits = self.along(choices)
        if any(visit.frame is None for visit in visits):
            path = path_of(visits)
            serials = serial_names(self.compiled, path.steps, path.rows)
            states = self._states(visits, path, serials)
            seconds = 0 if self.compiled.system.is_timed and self.compiled.timer_slots else None
            for number, visit in enumerate(visits):
                step = visit.step
                if seconds is not None and step is not None and step.instance is self.compiled.clock:
                    seconds += seconds_of((step.instance, step.label))
                visit.frame = visit.frame or self._frame(visits, serials, number, states[number], seconds)
        return [visit.frame for visit in visits if visit.frame is not None]

    def _frame(
        self, visits: Sequence[Visit], serials: Sequence[Serials], number: int, state: Any, seconds: int | None
    ) -> Frame:
        visit = visits[number]
        if visit.step is None:
            return Frame(text=BEFORE, seconds=seconds, state=state)
        changes = self._differences.between(visits[number - 1].row, visit.row, (serials[number - 1], serials[number]))
        stepped = visit.step.instance, visit.step.label
        said = narrated(self.compiled, visits[number - 1].row, stepped)
        return frame_of(with_line(trace_step(stepped, changes, seconds), said), state)

    def _states(self, visits: Sequence[Visit], path: Path, serials: Sequence[Serials]) -> list[Any]:
        """The picture of a cluster, or the fields of any other system. A picture that is cached is None."""
        if not is_cluster(self.compiled.system):
            return [
                *visible_fields([state_values(self.compiled, visit.row) for visit in visits], self.compiled, serials)
            ]
        run = ClusterRun(Run(compiled=self.compiled, steps=path.steps, rows=path.rows, shown=range(len(visits))))
        return [None if visit.frame else run.picture(number) for number, visit in enumerate(visits)]


def path_of(visits: Sequence[Visit]) -> Path:
    """The execution that visits these states."""
    steps = tuple((visit.step.instance, visit.step.label) for visit in visits if visit.step is not None)
    return Path(steps=steps, rows=tuple(visit.row for visit in visits))
