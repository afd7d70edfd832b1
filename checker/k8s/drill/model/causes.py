"""The cause of each outage, as data."""

from collections.abc import Mapping

from clusterproof.checker.k8s.drill.model.outcome import Outcome
from clusterproof.checker.k8s.drill.model.proposals import ProposedFix
from clusterproof.checker.k8s.drill.model.story import Reason
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref


@frozen(kw_only=True)
class Cause:
    """A fact of the manifests that explains outages."""

    code: str
    """A key of `CODES`."""
    workload: str
    """The full name of the workload whose own cause it is."""
    about: Ref
    """The object with the field: the workload, or its Service, budget, autoscaler or custom object."""
    field: str = ""
    """Such as `spec.replicas`, which need not be written; empty if no single field is to blame."""
    source: Source | None = None
    """The place that sets the field, or else that of its parent."""
    case: str = ""
    """Selects the title, if the code has several."""
    value: str = ""
    """The name or number in the title."""


@frozen(kw_only=True)
class Harm:
    """What one cause does to one row in one event."""

    row: str
    event: str
    outcome: Outcome
    """It has one fact: an outage, a stuck event, or an incomplete recovery. A defect may have none."""
    cause: Cause
    defect: Reason | None = None
    """Why the row does not work even before the event."""
    inherited_from: str = ""
    """The row that passes the outage on; empty if it is the row's own."""
    is_decisive: bool = True
    """False if it is inherited, but the row's own outage lasts as long."""

    @property
    def key(self) -> tuple[str, str, bool]:
        """The key of its answer."""
        return self.event, self.row, self.outcome.stuck is not None


@frozen(kw_only=True)
class Cure:
    """The fixes for one cause."""

    fixes: tuple[ProposedFix, ...]
    """The whole patch that was tried: the cause's own fixes, and then those of other causes that they need."""
    after: Mapping[tuple[str, str], Outcome]
    """By row and event, the outcomes with exactly these fixes."""
