"""The states that a user has visited, each under the choices that led to it."""

from collections.abc import Sequence
from typing import Any

from attrs import field

from clusterproof.checker.cli.explorer.repairs import Damage, name_of
from clusterproof.checker.render.html.document import Frame
from clusterproof.checker.reports.files.cluster_run import ClusterRun
from clusterproof.checker.reports.files.trace_story import BEFORE, frame_of, is_cluster, visible_fields
from clusterproof.checker.search.replay.building import seconds_of, trace_step
from clusterproof.checker.search.replay.differences import Differences, state_values
from clusterproof.checker.search.replay.narrated import narrated, with_line
from clusterproof.checker.search.replay.replay import pause
from clusterproof.checker.search.replay.whole_run import Run
from clusterproof.checker.search.replay.whole_states import Serials, serial_names
from clusterproof.checker.search.shared.answers import has_clock
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.memo import Memo, remember
from clusterproof.data_classes import define
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Step, Steps
from clusterproof.wording import counted

Choices = tuple[int, ...]
"""The index of an initial state, then the index of a step in each state. -60 is a pause of 60 seconds."""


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
    damage: Damage
    number: int
    """The number of that step, as in a trace."""
    is_numbered: bool = True
    """False after a wait that an opened trace shows only as the time of the next step, whose number it shares."""
    raised: UserCodeError | None = None
    """The exception that a step raises here. As in a check, the run cannot go on then."""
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
        return [self.at(choices[:length]) for length in range(1, len(choices) + 1)]

    def at(self, choices: Choices) -> Visit:
        """The state after some choices, all but the last of which have been visited. Raises NoSuchStep."""
        if choices not in self._known:
            self._known[choices] = self._next(choices) if len(choices) > 1 else self._first(*choices)
        return self._known[choices]

    def _first(self, choice: int) -> Visit:
        if not 0 <= choice < len(self.starts):
            raise NoSuchStep(f"there is no start {choice + 1}: the system has {counted(len(self.starts), 'start')}")
        return self._visit(self.starts[choice], None)

    def _next(self, choices: Choices) -> Visit:
        before, choice = self._known[choices[:-1]], choices[-1]
        found = pause(self.compiled, before.row, -choice) if choice < 0 else before.steps.steps[choice : choice + 1]
        if not found:
            raise NoSuchStep(f"step {len(choices) - 1} of this address is not possible in this system")
        return self._visit(found[0].row, (before, found[0]))

    def _visit(self, row: str, came: tuple[Visit, Step] | None) -> Visit:
        try:
            steps, raised = self.compiled.steps(row), None
        except UserCodeError as error:
            steps, raised = Steps([], 0, ()), error
        if came is None:
            damage = Damage(row=row, possible=frozenset(map(name_of, steps.steps)))
            return Visit(row=row, step=None, steps=steps, damage=damage, number=0, raised=raised)
        before, step = came
        damage = before.damage.after(step, steps.steps, self.compiled.schema.slots)
        number = before.number + 1 if before.is_numbered else before.number
        return Visit(row=row, step=step, steps=steps, damage=damage, number=number, raised=raised)

    def frames(self, choices: Choices) -> list[Frame]:
        """A frame for each state along the choices."""
        visits = self.along(choices)
        if any(visit.frame is None for visit in visits):
            path = path_of(visits)
            serials = serial_names(self.compiled, path.steps, path.rows)
            states = self._states(visits, path, serials)
            seconds = 0 if has_clock(self.compiled) else None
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


def waits_in(visits: Sequence[Visit], compiled: Compiled) -> tuple[int, ...]:
    """The `Counterexample.waits` of the execution that visits these states."""
    numbered = ((at, each.step) for at, each in enumerate(visits) if each.is_numbered)
    return tuple(at for at, step in numbered if step is not None and step.instance is compiled.clock)


def path_of(visits: Sequence[Visit]) -> Path:
    """The execution that visits these states."""
    steps = tuple((visit.step.instance, visit.step.label) for visit in visits if visit.step is not None)
    return Path(steps=steps, rows=tuple(visit.row for visit in visits))
