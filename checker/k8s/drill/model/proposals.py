"""The fixes that a drill proposes for an application, each with the outcomes that it changed when it was tried."""

import attrs

from clusterproof.checker.k8s.drill.model.outcome import Outcome
from clusterproof.checker.k8s.drill.model.story import Reason
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.traffic import Sender
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix


@frozen(kw_only=True)
class Effect:
    """The outcome of one event for one Service, without a fix and with it."""

    event: str
    service: str
    before: Outcome
    after: Outcome


@frozen(kw_only=True)
class ProposedFix(Fix):
    """A fix that was tried for one workload."""

    rule: str
    """The name of its `FixRule`."""
    workload: str
    """The full name of the workload."""
    cause: str
    """The fields that it changes, as the user has written them."""
    effects: tuple[Effect, ...]
    """The outcomes that it changed in the trial."""
    is_stacked: bool = False
    """Whether it was tried on top of other fixes."""
    is_overridden: bool = False
    """Whether a setting hides a field that it changes, so that no report may show it as an edit of the files."""
    doubt: Reason | None = None
    """Why the drill of the whole cluster has made a question of it."""
    may_lack_room: bool = False
    """Whether it adds or moves pods while capacity is short, and no drill of the whole cluster has confirmed it."""

    @classmethod
    def of(cls, fix: Fix, rule: str, workload: str, cause: str, effects: tuple[Effect, ...]) -> ProposedFix:
        """A fix with the result of its trial."""
        return cls(**attrs.asdict(fix, recurse=False), rule=rule, workload=workload, cause=cause, effects=effects)


@frozen(kw_only=True)
class MissingPause(Fix):
    """The fix for a workload whose pods stop listening while requests still come."""

    workload: str
    source: api.Source
    sender: Sender
    """The sender with the longest delay."""
    failing_seconds: int
    pause_seconds: int
    """The proposed pause."""
