"""Lets a system act by itself for several steps. Faults, repairs and users do nothing meanwhile."""

from collections.abc import Iterator
from typing import Literal

from attrs import field

from clusterproof.checker.cli.explorer.visits import Choices, Visit, Visits
from clusterproof.checker.render.focus import repairs
from clusterproof.checker.search.replay.building import seconds_of
from clusterproof.checker.search.replay.replay import pause
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Step

USERS = ("user", "clients")
MAX_STEPS = 400
"""The most steps that are taken at once."""
RAISES = "The run ends here, because a step raises an exception."

Until = Literal["time", "rest"]
Kind = Literal["fault", "repair", "user", "time", "next"]


def kind_of(step: Step, visit: Visit, compiled: Compiled) -> Kind:
    """Who or what decides about a possible step."""
    if step.instance is compiled.clock:
        return "time"
    if step.instance.fault:
        return "fault"
    if step.instance.component in USERS:
        return "user"
    is_built_in_repair = repairs(step.instance.component) and not step.instance.is_own
    return "repair" if is_built_in_repair or (step.instance, step.label) in visit.damage.repairs else "next"


@define(eq=False)
class Runner:
    """Adds steps to some choices. The action that has waited longest goes first."""

    visits: Visits
    choices: Choices
    _here: Visit = field(init=False)
    _limit: int = field(init=False)
    _last_taken: dict[int, int] = field(init=False, factory=dict)
    _has_promises: bool = field(init=False)

    def __attrs_post_init__(self) -> None:
        compiled = self.visits.compiled
        self._here = self.visits.along(self.choices)[-1]
        self._limit = len(self.choices) + MAX_STEPS
        self._has_promises = any(map(compiled.is_fair, compiled.instances))

    def run(self, until: Until) -> str:
        """Go on until time has to pass, or until the system rests or repeats itself. Returns a note for the user."""
        begin, seen = len(self.choices), {self._here.row}
        while len(self.choices) < self._limit:
            choice = next(self._due(), None)
            if choice is None and until == "rest":
                choice = self._timer()
            if choice is None:
                return "" if len(self.choices) > begin else self._why_nothing_happens()
            self._take(choice)
            if self._here.row in seen:
                return ""
            seen.add(self._here.row)
        return f"The run has stopped after {MAX_STEPS} steps."

    def wait(self, seconds: int) -> str:
        """Go on for exactly this long, whether timers run or not. Returns a note for the user."""
        seen = {self._here.row}  # within this second, so that a loop without time does not stop the clock
        while len(self.choices) < self._limit:
            if self._here.raised:
                return RAISES
            steps = self._here.steps.steps
            choice = next((each for each in self._due() if steps[each].row not in seen), None)
            if choice is None:
                if not seconds:
                    return ""
                if (choice := self._time_within(seconds)) is None:
                    return "Time cannot pass here: choose one of the steps first."
                seconds -= -choice if choice < 0 else seconds_of((steps[choice].instance, steps[choice].label))
                seen.clear()
            self._take(choice)
            seen.add(self._here.row)
        return f"The run has stopped after {MAX_STEPS} steps, before the time was over."

    def _due(self) -> Iterator[int]:
        """The steps that happen without anybody's choice, and before time passes."""
        compiled, here = self.visits.compiled, self._here
        numbered = sorted(enumerate(here.steps.steps), key=lambda e: self._last_taken.get(e[1].instance.number, -1))
        for number, step in numbered:
            is_promised = compiled.is_fair(step.instance) or not self._has_promises
            if kind_of(step, here, compiled) == "next" and is_promised and step.row != here.row:
                yield number

    def _timer(self) -> int | None:
        """The step of the clock, if a timer runs and time may pass."""
        clock = self.visits.compiled.clock
        return next((number for number, step in enumerate(self._here.steps.steps) if step.instance is clock), None)

    def _time_within(self, seconds: int) -> int | None:
        """The choice that lets the most time pass, but no more than this."""
        if (number := self._timer()) is not None:
            step = self._here.steps.steps[number]
            if seconds_of((step.instance, step.label)) <= seconds:
                return number
        return -seconds if pause(self.visits.compiled, self._here.row, seconds) else None

    def _take(self, choice: int) -> None:
        self.choices = (*self.choices, choice)
        self._here = self.visits.at(self.choices)
        if self._here.step is not None:
            self._last_taken[self._here.step.instance.number] = len(self.choices)

    def _why_nothing_happens(self) -> str:
        if self._here.raised:
            return RAISES
        if self._timer() is not None:
            return "Nothing happens before time passes."
        kinds = (kind_of(step, self._here, self.visits.compiled) for step in self._here.steps.steps)
        lasting = " A fault lasts until you repair it." if "repair" in kinds else ""
        return f"Nothing happens by itself here.{lasting}"
