"""The record of something that a search of a group lacks, or has although the manifests do not.

Each record carries a limit. That limit stands on every cell that the record concerns, unless the record is answered.
So whoever adds a simplification and forgets its answer causes a "PROVED, but", and never a false proof.
docs/adr/recovery.md has the table of the simplifications.
"""

from collections.abc import Iterable, Iterator
from enum import Enum, auto

from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.results.cell import EventCell
from clusterproof.data_classes import frozen
from clusterproof.limits import Effect, Limit
from clusterproof.models.kubernetes.check_scope import EFFECTS


class Cover(Enum):
    """What can answer a simplification."""

    NOTHING = auto()
    WRITTEN_RUN = auto()
    """A simulation on the nodes of the whole cluster, at the written size, and with the webhooks: `playback.py`."""
    LARGEST_RUN = auto()
    """The same at the largest size."""
    SMALLEST_RUN = auto()
    """The same at the smallest size, if named properties keep the autoscalers in the search."""
    RUN_WITHOUT_SPARES = auto()
    RUN_WITH_GUESS = auto()
    """A simulation in which a guessed wait is declared."""
    RUN_WITH_QUOTA = auto()
    """A simulation of all workloads under the quota that the search replaces by delays: `delaying_quotas.py`."""
    WRITTEN_SEARCH = auto()
    """A search at the written size, because one placement does not stand for the others: `event_search.py`."""
    LARGEST_SEARCH = auto()
    GUARANTEE = auto()
    """A proof about the group with the pods that are left out: `guards.py`."""
    SHARED_SEARCH = auto()
    """A search of the whole cluster on its real nodes, if no simulation finds a shortage first: `room/`."""


SIMULATED_SIZES = {Cover.SMALLEST_RUN: "min", Cover.WRITTEN_RUN: "written", Cover.LARGEST_RUN: "max"}
SEARCHED_SIZES = {Cover.WRITTEN_SEARCH: "written", Cover.LARGEST_SEARCH: "max"}
"""The value of the setting `autoscaled` for these runs and searches."""


@frozen(kw_only=True, eq=False)
class Simplification:
    """One difference between the manifests and the model of a group."""

    cover: Cover
    limit: Limit
    rows: tuple[str, ...]
    """The workloads whose cells it concerns."""
    starts: tuple[str, ...] = ()
    """The faults and commands under whose effects it matters; empty for all. Unknown effects may include these."""
    questions: tuple[Question, ...] = ()
    """The questions for which it matters; empty for all."""
    omitted: tuple[object, ...] = ()
    """What its answer reads besides the group, so that `--from` notices a change."""

    def concerns(self, question: Question) -> bool:
        """Whether it matters for a question."""
        is_asked = not self.questions or question in self.questions
        if not self.starts or not question.effects.is_known:
            return is_asked
        return is_asked and any(question.effects == EFFECTS[each] for each in self.starts)


def limited_cells(unanswered: Iterable[Simplification], question: Question, rows: Iterable[str]) -> Iterator[EventCell]:
    """The parts of cells that have only a limit. A limit that voids a proof belongs on the verdict instead."""
    named = [each for each in unanswered if each.limit.kind.effect is not Effect.VOIDS]
    for row in rows:
        if limits := tuple(each.limit for each in named if row in each.rows):
            yield EventCell(workload=row, event=question.event, limits=limits)
