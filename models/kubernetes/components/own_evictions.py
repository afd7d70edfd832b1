"""Notes the evictions that a test's own actions ask for, while a counterexample is explained.

No state tells an eviction from a deletion if the pod has no budget, and a refusal changes nothing at all.

Source: the project's own; see docs/guides/model-your-controller.md.
"""

from collections.abc import Generator
from contextlib import contextmanager
from contextvars import ContextVar

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components.disruption_controller import budgets_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import BudgetId, PodId
from clusterproof.runtime.recorder import current_recorder


@frozen(kw_only=True)
class Eviction:
    """One request for a pod that was neither gone nor terminating."""

    pod: PodId
    is_accepted: bool
    budgets: tuple[BudgetId, ...]
    """Those that have refused it."""
    is_removed: bool
    """Whether the pod was gone at once, because it has no node or no grace period."""
    choices: list[str]
    """The labels of the run that made the request. The list is complete once the run has ended."""


_COLLECTED: ContextVar[list[Eviction] | None] = ContextVar("clusterproof own evictions", default=None)


def note_eviction(c: Cluster, p: PodId, *, is_accepted: bool) -> None:
    """Note a request that has just been answered, if somebody collects them."""
    collected, recorder = _COLLECTED.get(), current_recorder()
    if collected is not None and recorder is not None:
        budgets, is_removed = () if is_accepted else budgets_of(c, p), p not in c.pods
        collected.append(
            Eviction(pod=p, is_accepted=is_accepted, budgets=budgets, is_removed=is_removed, choices=recorder.labels)
        )


@contextmanager
def collecting_evictions() -> Generator[list[Eviction]]:
    """Collect the requests within this context, also those of runs that a later `require` ends."""
    collected: list[Eviction] = []
    token = _COLLECTED.set(collected)
    try:
        yield collected
    finally:
        _COLLECTED.reset(token)
