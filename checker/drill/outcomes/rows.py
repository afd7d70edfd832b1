"""Turns a run of an event into an outcome for each Service, and says what is wrong before any event."""

from __future__ import annotations

from collections.abc import Collection

from clusterproof.checker.drill.model.outcome import FOREVER, Grade, Outcome
from clusterproof.checker.drill.simulate.obstacles import (
    recovery_action,
    why_lacking,
    why_never_answered,
    why_pending,
    workloads_lacking_pods,
)
from clusterproof.checker.drill.simulate.subjects import Subject
from clusterproof.checker.drill.simulate.timeline import DOWN, FAILING
from clusterproof.checker.drill.simulate.world import Run, World, why_unanswered
from clusterproof.checker.search.simulator import LimitError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.system import Diagnosis

UNNOTICED_SECONDS = 60
"""Nobody sends requests to a workload without a Service, so a gap up to this length is no outage."""

OK = Outcome(grade=Grade.OK)
NOT_POSSIBLE = Outcome(grade=Grade.NOT_POSSIBLE)


@frozen
class Defect:
    """A problem that a subject has in the deployed cluster, before any event."""

    is_down: bool
    """Whether it does not answer at all. Otherwise only some of its pods do not run."""
    why: Diagnosis


def defects_of(world: World) -> dict[str, Defect]:
    """The subjects that do not work although nothing has happened."""
    found = {}
    for name, subject in world.subjects.items():
        if subject.availability(world.state) is Availability.NONE_ANSWERED:
            found[name] = Defect(True, why_never_answered(world.part(subject.workloads), subject))
        elif subject.running(world.state) < (subject.pods or 0):
            found[name] = Defect(False, why_lacking(world.part(subject.workloads)))
    return found


def unanswered(error: LimitError) -> Outcome:
    """The outcome of a run that reached a limit of the simulator."""
    return Outcome(grade=Grade.NO_ANSWER, action=why_unanswered(error))


def outcomes_of(run: Run, world: World) -> dict[str, Outcome]:
    """The outcome for each subject, without its story. The cluster has to be as the run has left it."""
    if run.limit or not run.done:
        return dict.fromkeys(world.subjects, unanswered(run.limit) if run.limit else NOT_POSSIBLE)
    lacking = workloads_lacking_pods(world.state, world.workload_of) if run.event.release == "good" else set()
    return {name: _outcome(run, subject, lacking, world) for name, subject in world.subjects.items()}


def _outcome(run: Run, subject: Subject, lacking: Collection[str], world: World) -> Outcome:
    """The outcome for one subject. lacking: the workloads whose rollout has not ended."""
    if run.event.release != "none" and subject.has_own_releases:
        return NOT_POSSIBLE
    down = partly = 0.0
    if subject.name in run.timelines:
        timeline = run.timeline(subject)
        down, partly = timeline.longest(DOWN).seconds, timeline.longest(FAILING).seconds
    causes = world.needs.causes(subject.name, run.timeline(subject).longest(DOWN), run.timelines) if down else ()
    if down == FOREVER:
        workloads = [*subject.workloads, *(each for name in causes for each in world.subjects[name].workloads)]
        action = recovery_action(run.event, world.part(workloads))
        return Outcome(grade=Grade.NEVER, seconds=down, partly_seconds=partly, action=action, fails_with=causes)
    if down > (0 if subject.takes_requests else UNNOTICED_SECONDS):
        forced = not run.forced.isdisjoint(subject.workloads)
        return Outcome(grade=Grade.DOWN, seconds=down, partly_seconds=partly, fails_with=causes, was_forced=forced)
    if obstacle := _obstacle(run, subject, lacking, world):
        return Outcome(grade=Grade.UNFINISHED, action=obstacle)
    if run.done < len(run.script):
        return Outcome(grade=Grade.NO_ANSWER, action="another workload keeps the event from going on")
    if subject.name not in run.timelines:
        return OK
    partly = partly if subject.takes_requests else 0
    action = (
        recovery_action(run.event, world.part(subject.workloads)) if _lacks_pods_after_loss(run, subject, world) else ""
    )
    return Outcome(grade=Grade.SOME if partly else Grade.OK, partly_seconds=partly, action=action)


def _obstacle(run: Run, subject: Subject, lacking: Collection[str], world: World) -> str:
    """The reason why the event does not end for a subject; empty if it ends."""
    stuck = next((run.stuck[name].why for name in subject.workloads if name in run.stuck), "")
    waiting = [name for name in subject.workloads if name in lacking]
    return stuck or (why_pending(world.part(waiting)) if waiting else "")


def _lacks_pods_after_loss(run: Run, subject: Subject, world: World) -> bool:
    """Whether fewer pods run than before, because a machine is lost."""
    if subject.pods is None or subject.name not in run.fewer_pods:
        return False
    return any(machine.lost for machine in world.state.machines.values())
