"""What the user can do about the cells that read `may wait`."""

from collections.abc import Sequence

from clusterproof.checker.results.cell import WORKER_LOST, ZONE_LOST, EventCell
from clusterproof.models.kubernetes.excuses import Excuse

DELETE_NODE = (
    "If the node will not return, make sure that it is powered off, and then delete its Node object. "
    "That helps only if another node can run the pods, which a local disk rules out."
)
REPLACE_NODE = "Bring the node back, or replace it. Delete its Node object only after the node is powered off."
ALLOW_NODE = "Add a second node that the pods can use, or relax their placement rules if they do not need that node."
ALLOW_ZONE = "Add a node that the pods can use in another zone, or relax their placement rules if they can run there."
STANDBY = "To stay up, run a standby in another zone, with its own copy of any data."
CARRY_LOAD = "Make sure that the remaining pods can carry the load."
_FOR_A_ZONE: dict[Excuse | None, str] = {Excuse.PIN: ALLOW_ZONE, Excuse.KEPT_APART: CARRY_LOAD}
_FOR_A_NODE: dict[Excuse | None, str] = {
    Excuse.STATEFUL_SET: DELETE_NODE,
    Excuse.CLAIM: DELETE_NODE,
    Excuse.PIN: ALLOW_NODE,
    Excuse.NO_OTHER_NODE: "Add a second node.",
    Excuse.UNDECIDED: "To let that search finish, raise --bound.",
}


def advice_for(cell: EventCell) -> str:
    """What ends or prevents the wait of a cell. A Node that is deleted while it runs could leave two writers."""
    if cell.excuse_kind in (Excuse.NEED, Excuse.NEIGHBOUR):
        return "Start with that other workload."
    if cell.event == ZONE_LOST:
        return _FOR_A_ZONE.get(cell.excuse_kind, STANDBY)
    return _FOR_A_NODE.get(cell.excuse_kind, REPLACE_NODE)


def how_to_fail(waiting: Sequence[EventCell]) -> str:
    """The command that fails for the outages of such cells. No drill plays a fault that was added to an event."""
    if all(each.excuse_kind is Excuse.NO_OTHER_NODE for each in waiting):
        return f"The loss of the only node fails the run if you name the event {WORKER_LOST}."
    options = [f"--event {name}" for name in (WORKER_LOST, ZONE_LOST) if any(each.event == name for each in waiting)]
    drill = f" To fail if it causes an outage, run clusterproof drill {' '.join(options)} on the same input."
    return "Such a wait is not a finding." + (drill if options else "")
