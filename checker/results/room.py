"""What a check of events has counted on the user's own nodes."""

from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class Margin:
    """By how much all requests may grow before a pod may lack room after the loss of a worker."""

    percent: int
    """A multiple of 5, and at most `MAX_MARGIN`. It is a lower bound."""
    in_every_placement: bool
    """False if it holds only while the pods are where a dump shows them."""


MAX_MARGIN = 200


@frozen(kw_only=True)
class RoomSummary:
    """The nodes and the pods that were counted."""

    workers: int
    """The number of workers, with the closed ones."""
    closed: tuple[str, ...]
    """The workers that take no new pods, because they are cordoned or unhealthy."""
    own_pods: int
    """The pods of the workloads that get cells."""
    other_pods: int
    """The pods that only a dump shows: those of other namespaces, of operators, and in the file of the nodes."""
    size: str
    """The size of autoscaled workloads, as in the setting `autoscaled`; empty if there are none."""
    has_placement: bool
    """Whether a dump says where pods are."""
    others_without_room: tuple[str, ...] = ()
    """The workloads without cells for which counting finds no room after the loss of a worker."""
    adders_for_others: tuple[str, ...] = ()
    """Who may have to add a node for the other workloads without cells."""
    margin: Margin | None = None
    """None if `worker-lost` is not asked, or if counting does not find room for every pod after it."""
