"""What the user can do about the cells that read `may wait`."""

from collections.abc import Sequence

from clusterproof.checker.results.cell import NO_OTHER_NODE, UNDECIDED_EXCUSE, WORKER_LOST, ZONE_LOST, EventCell

DELETE_NODE = (
    "If the node will not return, make sure that it is powered off, and then delete its Node object. "
    "That helps only if another node can run the pods, which a local disk rules out."
)
REPLACE_NODE = "Bring the node back, or replace it. Delete its Node object only after the node is powered off."
ALLOW_NODE = "Add a second node that the pods can use, or relax their placement rules if they do not need that node."
ALLOW_ZONE = "Add a node that the pods can use in another zone, or relax their placement rules if they can run there."
STANDBY = "To stay up, run a standby in another zone, with its own copy of any data."
OTHER_WORKLOAD = "Start with that other workload."


def advice_for(cell: EventCell) -> str:
    """What ends or prevents the wait of a cell. A Node that is deleted while it runs could leave two writers."""
    from clusterproof.properties.excuses import Excuse, reason_for_a_zone  # loads the model

    if cell.event == ZONE_LOST:
        of_zone = {Excuse.PIN: ALLOW_ZONE, Excuse.NEED: OTHER_WORKLOAD, Excuse.NEIGHBOUR: OTHER_WORKLOAD}
        return {reason_for_a_zone(excuse): text for excuse, text in of_zone.items()}.get(cell.excuse, STANDBY)
    of_node = {
        Excuse.STATEFUL_SET.value: DELETE_NODE,
        Excuse.CLAIM.value: DELETE_NODE,
        Excuse.PIN.value: ALLOW_NODE,
        Excuse.NEED.value: OTHER_WORKLOAD,
        Excuse.NEIGHBOUR.value: OTHER_WORKLOAD,
        NO_OTHER_NODE: "Add a second node.",
        UNDECIDED_EXCUSE: "To let that search finish, raise --bound.",
    }
    return of_node.get(cell.excuse, REPLACE_NODE)


def how_to_fail(waiting: Sequence[EventCell]) -> str:
    """The command that fails for the outages of such cells. No drill plays a fault that was added to an event."""
    if all(each.excuse == NO_OTHER_NODE for each in waiting):
        return f"The loss of the only node fails the run if you name the event {WORKER_LOST}."
    options = [f"--event {name}" for name in (WORKER_LOST, ZONE_LOST) if any(each.event == name for each in waiting)]
    drill = f" To fail if it causes an outage, run clusterproof drill {' '.join(options)} on the same input."
    return "Such a wait is not a finding." + (drill if options else "")
