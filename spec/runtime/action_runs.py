"""Runs an action once for each of its branches, or for selected ones, and collects the outcomes."""

from collections.abc import Callable, Iterable

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.deadlines import stop_if_overdue
from clusterproof.runtime.branches import Branches, FirstStep, Sample, Undecided
from clusterproof.runtime.drafts import Drafts
from clusterproof.runtime.outcomes import ActionOutcome
from clusterproof.runtime.recorder import Recorder
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.source_lines import first_line

RUNS_PER_POLL = 1_000
"""An evaluation asks whether the time of its search is up after so many runs."""
_SAMPLE = Sample()


@define(eq=False)
class ActionRuns:
    """The runs of one evaluation. `Evaluation` explains what they collect."""

    recorder: Recorder
    drafts: Drafts
    schema: Schema
    row: str
    run_branch: Callable[[list[ActionOutcome], list[str]], None]
    """Runs the recorder's current branch, and adds its outcome or its exhausted pool to the lists."""
    outcomes: list[ActionOutcome] = Factory(list)
    exhausted: list[str] = Factory(list)
    is_partial: bool = False
    runs: int = 0

    def run(self, selection: Branches | None) -> None:
        """Run the selected branches; None stands for all."""
        recorder = self.recorder
        recorder.selection = selection
        recorder.begin_action()
        while True:
            known = len(self.outcomes)
            self.run_branch(self.outcomes, self.exhausted)
            self.runs += 1
            self.is_partial = recorder.skipped_at is not None
            if not recorder.next_branch():
                return
            if selection is not None and (
                selection.is_enough(recorder.runs, has_skipped=self.is_partial)
                or (selection.ends_at_step and self._has_step(self.outcomes[known:]))
            ):
                self.is_partial = True
                return
            if recorder.runs % RUNS_PER_POLL == 0:
                stop_if_overdue()
            self.drafts.reset()
            recorder.begin_branch()

    def sample(self, max_runs: int, function: object) -> None:
        """Run a sample of the branches. It has a step if the action has one, or else says that this is unknown.

        Deadlocks, fairness and the clock rest on that promise. max_runs: the limit of the search for such a step.
        """
        self.run(_SAMPLE)
        if self._is_decided():
            return
        line = self.recorder.skipped_at or first_line(function)
        self.outcomes.clear()
        self.drafts.reset()
        self.run(FirstStep(max_runs))
        if not self._is_decided():
            self.exhausted.append(Undecided(line))

    def _is_decided(self) -> bool:
        """Whether the runs so far tell if the action is possible."""
        return not self.is_partial or self._has_step(self.outcomes)

    def _has_step(self, outcomes: Iterable[ActionOutcome]) -> bool:
        """Whether an outcome certainly changes the row; renumbering may undo the change of a serial number.

        The answer decides which branches run, so a cache has to know the slots that it depends on.
        """
        for outcome in outcomes:
            for slot, character in outcome.writes:
                if slot not in self.schema.serial_slots:
                    self.recorder.reads[slot] = None
                    if self.row[slot] != character:
                        return True
        return False
