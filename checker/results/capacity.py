"""Whether the pods of each node or zone fit on the other nodes. This says nothing else about their recovery."""

from collections.abc import Mapping
from enum import Enum
from typing import Any, Literal

import attrs

from clusterproof.checker.results.event_names import stored_event
from clusterproof.data_classes import frozen


class Fit(Enum):
    """The results, the best first. The values are those of `--json`."""

    EVERY_ORDER = "fits in every order"
    """Only this one is a proof."""
    TRIED_ORDERS = "fits in the orders that were tried"
    NO = "does not fit"


@frozen(kw_only=True)
class Loss:
    """What becomes of the pods of one node or zone. Each list of pods has the name of each pod's workload."""

    name: str
    nodes: tuple[str, ...]
    pool: str
    """Empty for a zone, and if no label names the pool."""
    fit: Fit
    left: Mapping[str, int]
    """The CPU and the memory that remain where these pods may go. A negative amount is missing."""
    without_room: tuple[str, ...] = ()
    """The pods that find no room, in the worst order that was tried."""
    waiting: tuple[str, ...] = ()
    """The pods that need not run elsewhere, or that wait for a new node."""
    held: tuple[str, ...] = ()
    """The workloads with a pod that must run elsewhere, although its rules allow no other node. Each is named once."""
    is_proved_by_sum: bool = False
    """Whether some pod lacks room in every order."""
    added_by: str = ""
    """The autoscaler or the provider whose new nodes end the shortage; empty if there is none."""

    @property
    def is_short(self) -> bool:
        """Whether a pod lacks room, and no new node comes."""
        return bool(self.without_room) and not self.added_by

    @property
    def badness(self) -> tuple[int, ...]:
        """A sort key."""
        amounts = (-self.left.get(each, 0) for each in ("cpu", "memory"))
        return self.is_short, [*Fit].index(self.fit), self.is_proved_by_sum, len(self.without_room), *amounts


@frozen(kw_only=True)
class Capacity:
    """The answer for one event."""

    event: str
    unit: Literal["node", "zone"]
    is_drain: bool
    """Whether the node returns, so that a pod without room may only have to wait."""
    losses: tuple[Loss, ...]
    is_asked: bool = True
    """False for the zones beside a question about nodes. They fail no run."""

    @property
    def worst(self) -> Loss:
        """The loss that decides the answer."""
        return max(self.losses, key=lambda each: each.badness)

    def to_json(self) -> dict[str, Any]:
        """As JSON."""
        losses = [attrs.asdict(e) | {"fit": e.fit.value, "added_by": e.added_by or None} for e in self.losses]
        return {
            "event": stored_event(self.event),
            "fit": self.worst.fit.value,
            "worst": self.worst.name,
            "losses": losses,
        }
