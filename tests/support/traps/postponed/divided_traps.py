"""Small systems in which an action reports several things, of which others need one at once."""

from collections.abc import Callable

from support.kubernetes.clusters import deployment, small_system
from support.kubernetes.variety import ANTI_AFFINITY
from support.traps.order_traps import Plant, at_the_hour, dials, plant
from support.traps.postponed.comparison_traps import RED, Pump
from support.traps.postponed.late_traps import passing_one

from clusterproof import Claims, Component, System, always, claim, fresh, require, require_change, step, weak
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.deployment_state import ProgressReason


def reporting(c: Component, needed: Callable[[Plant], int]) -> None:
    """Add an action that writes a copy of a dial, and another dial that is needed at once."""

    @c.action(writes=("copy", "y", "revision"), recomputes=("copy", "y"))
    def report(p: Plant) -> None:
        p.copy, p.y = p.x, needed(p)
        require_change()
        p.revision = fresh


def follows_its_own_report() -> System[Plant]:
    """What is needed at once is the copy as it was before, so it depends on when the copy was written."""
    c = Component("c", fair=weak)
    reporting(c, lambda p: p.copy or 0)
    passing_one(c)
    dials(c, "look", {"x": 2, "y": 1}, {"alarm": True})
    return plant(c)


def follows_a_report_of_another() -> System[Plant]:
    """What is needed at once is a copy of a copy."""
    c = Component("c", fair=weak)

    @c.action(writes=("z",), recomputes=True)
    def follow(p: Plant) -> None:
        p.z = p.x

    reporting(c, lambda p: p.z)
    passing_one(c)
    dials(c, "look", {"x": 2, "y": 1}, {"alarm": True})
    return plant(c)


def corrects_only_with_its_copies() -> System[Plant]:
    """A report that others reset is written again only if one of the copies is out of date, too."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "z", "y"), recomputes=True)
    def report(p: Plant) -> None:
        require((p.copy, p.z) != (p.x, p.x))
        p.copy = p.z = p.y = p.x

    dials(c, "turn", {"x": 0}, {"x": 1})
    dials(c, "reset", {"y": 1, "ready": False}, {"y": 0, "ready": True})
    at_the_hour(c, lambda p: p.y == 0)
    return plant(c)


def follows_two_notes() -> System[Plant]:
    """What is needed at once follows from two notes that only this action reads, and makes on the way."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "z", "ready", "y"), recomputes=("copy",))
    def report(p: Plant) -> None:
        p.copy = p.x
        if p.x == 1:
            p.z, p.ready = 1, True
        elif p.z == 1 and p.ready:
            p.y = 1

    passing_one(c)
    dials(c, "look", {"y": 1}, {"alarm": True})
    return plant(c)


def acts_last_itself() -> System[Plant]:
    """Two actions wait until nothing else is urgent, and one of them needs what the other one has not yet written."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "y"), recomputes=True, last=True)
    def report(p: Plant) -> None:
        p.copy = p.y = p.x

    dials(c, "turn", {"x": 0}, {"x": 1})
    dials(c, "look", {"x": 1, "y": 0}, {"alarm": True}, last=True)
    return plant(c)


def a_late_rollout_goes_on() -> System[Cluster]:
    """A crash in a Deployment that waits for a node counts as progress, if its status shows the crash."""
    late = deployment(2, spec=ANTI_AFFINITY, more="progressDeadlineSeconds: 60")

    @always
    def stays_late(c: Cluster) -> Claims:
        for progress in c.rollout_progress.values():
            yield claim(progress.reason is ProgressReason.PROGRESS_DEADLINE_EXCEEDED, "the rollout is late")

    return small_system(late, workers=1, faults={"crash-container": 1}, properties=(stays_late,))


def writes_both_in_one_step() -> System[Plant]:
    """One step changes the dial that is needed at once and issues a number, which a property forbids."""
    c = Component("c", fair=weak)
    reporting(c, lambda p: p.x)
    passing_one(c)
    dials(c, "look", {"x": 0, "y": 1}, {"alarm": True})

    @step
    def one_at_a_time(before: Plant, after: Plant) -> Claims:
        yield claim(before.y == after.y or before.revision == after.revision, "only one of them changes")

    return plant(c, prop=one_at_a_time)


def reports_both_in_one_step() -> System[Pump]:
    """One step changes the lamp, which is needed at once, and the report, which a property forbids."""
    c = Component("c", fair=weak)

    @c.action(writes=("report.strokes", "lit"), recomputes=True)
    def report(p: Pump) -> None:
        p.report.strokes = p.strokes
        p.lit = {RED} if p.strokes == 0 else set()

    @c.action
    def move(p: Pump) -> None:
        require(RED in p.lit)
        p.strokes = 1

    @step
    def one_at_a_time(before: Pump, after: Pump) -> Claims:
        yield claim(before.lit == after.lit or before.report == after.report, "only one of them changes")

    return System(Pump(), components=[c], properties=[one_at_a_time])
