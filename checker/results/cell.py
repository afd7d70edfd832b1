"""The verdict on one workload and one event."""

from clusterproof.checker.results.verdict import Verdict
from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class EventCell:
    """Whether a workload recovers from an event. For a rollout: whether everything recovers from its rollout."""

    workload: str
    event: str
    verdict: Verdict | None
    """None if nothing was asked of the workload."""
    reason: str = ""
    keys: tuple[tuple[str, str], ...] = ()
    """The properties and objects that have given it this verdict."""

    def to_json(self) -> dict[str, str | None]:
        """As JSON."""
        verdict = None if self.verdict is None else self.verdict.value
        return {"workload": self.workload, "event": self.event, "verdict": verdict, "reason": str(self.reason)}
