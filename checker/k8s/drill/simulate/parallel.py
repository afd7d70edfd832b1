"""Runs the independent tasks of a drill on all cores, or on other machines."""

from collections.abc import Callable, Sequence
from functools import partial

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.search.processes.tasks import Processes, processes_for
from clusterproof.checker.search.shared.machines import Machines, Share, ShowProgress
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import define
from clusterproof.system import Bounds

Progress = Callable[[str, int, int], None]
"""A callback that gets the name of the tasks, the number of finished ones, and their total."""


@define(eq=False, kw_only=True)
class Runner:
    """Runs tasks in processes or on other machines. No result depends on where a task runs."""

    cores: int = 1
    machines: Machines | None = None
    progress: Progress = lambda *_: None
    interrupted: bool = False
    """Whether Ctrl-C has stopped it. It then starts no more tasks."""
    is_nested: bool = False
    """Whether it runs inside a task, so that Ctrl-C has to end that task."""

    def results[Task, Result](
        self, work: Callable[[Task], Result], tasks: Sequence[Task], what: str
    ) -> list[tuple[Task, Result]]:
        """Each task with its result, in order; some are missing after Ctrl-C."""
        found: dict[int, Result] = {}
        try:
            with immediate_interrupts():
                self._collect(work, tasks, found, lambda: self.progress(what, len(found), len(tasks)))
        except KeyboardInterrupt:
            if self.is_nested:
                raise
            self.interrupted = True
        return [(tasks[number], found[number]) for number in sorted(found)]

    def _collect[Task, Result](
        self,
        work: Callable[[Task], Result],
        tasks: Sequence[Task],
        found: dict[int, Result],
        show_progress: Callable[[], None],
    ) -> None:
        show_progress()
        if self.machines is not None and not self.interrupted:
            shares = (Share(number=number, bounds=Bounds(), workers=1) for number in range(len(tasks)))
            remote = partial(_run_remotely, work, tasks)
            cores, unlimited = sum(self.machines.cores), TimeLeft(None)
            for share, result in self.machines.run(remote, shares, cores, unlimited, lambda *_: None):
                found[share.number] = result
                show_progress()
            self.interrupted = self.machines.interrupted
        left = [number for number in range(len(tasks)) if number not in found and not self.interrupted]
        cores = processes_for(len(left), self.cores)
        processes = Processes(work=partial(_numbered, work, tasks), max_processes=cores, while_waiting=show_progress)
        for number, result in processes.run(left):
            found[number] = result
            show_progress()
        self.interrupted |= processes.interrupted


def _numbered[Task, Result](work: Callable[[Task], Result], tasks: Sequence[Task], number: int) -> Result:
    return work(tasks[number])


def _run_remotely[Task, Result](
    work: Callable[[Task], Result], tasks: Sequence[Task], share: Share, _: ShowProgress
) -> Result:
    return work(tasks[share.number])
