"""The conditions under which an answer is kept although some actions acted last, each with a way to switch it off."""

from collections.abc import Callable, Sequence
from typing import Any

import attrs
from support.harness.evidence import giving

from clusterproof import weak
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.partial_order import proving
from clusterproof.checker.search.engines.partial_order.comparing import ReportComparisons
from clusterproof.checker.search.engines.partial_order.fresh_ids import FreshIds
from clusterproof.checker.search.engines.partial_order.merged_ids import MergedIds
from clusterproof.checker.search.engines.partial_order.proofs import Proofs
from clusterproof.checker.search.engines.partial_order.reduced_system import ReducedSystem
from clusterproof.checker.search.engines.partial_order.settling import Settling
from clusterproof.checker.search.shared.answers import EngineAnswer
from clusterproof.checker.search.shared.rows import ListedRows
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.recorder import Recorder


def without_reads(note: Callable[..., None]) -> Callable[..., None]:
    """Ignore that others read what postponed actions write."""

    def some(system: ReducedSystem, row: str, who: Instance, found: Evaluation, read: frozenset[int]) -> None:
        note(system, row, who, found, read if who in system.writes else frozenset())

    return some


def without_writes(note: Callable[..., None]) -> Callable[..., None]:
    """Ignore that others write what postponed actions write."""

    def some(system: ReducedSystem, row: str, who: Instance, found: Evaluation, read: frozenset[int]) -> None:
        note(system, row, who, found if who in system.writes else attrs.evolve(found, outcomes=()), read)

    return some


def without_inputs(note: Callable[..., None], ignored: Callable[[ReducedSystem, Instance], Any]) -> Callable[..., None]:
    """Ignore that postponed actions read some slots."""

    def some(system: ReducedSystem, who: Instance, found: Evaluation) -> None:
        note(system, who, attrs.evolve(found, reads=tuple(s for s in found.reads if s not in ignored(system, who))))

    return some


def without_besides(note: Callable[..., None]) -> Callable[..., None]:
    """Ignore that some writes happen only if a report changes."""

    def some(system: ReducedSystem, who: Instance, found: Evaluation) -> None:
        note(system, who, attrs.evolve(found, guard=attrs.evolve(found.guard, dependent=frozenset())))

    return some


def with_instances(may_wait: Callable[..., bool], **changes: Any) -> Callable[..., bool]:
    """Judge whether an instance may wait as if it were a little different."""
    return lambda instance: may_wait(attrs.evolve(instance, **changes))


def without_circles(judge: Callable[[Proofs], None]) -> Callable[[Proofs], None]:
    """Treat a search with endless runs as one in which no run ends."""

    def some(proofs: Proofs) -> None:
        if proofs.run.ends is None:
            proofs.run = attrs.evolve(proofs.run, ends=ListedRows())
        judge(proofs)

    return some


def without_silence(is_unaffected: Callable[..., bool]) -> Callable[..., bool]:
    """Treat properties that made no claim as proved."""

    def some(proofs: Proofs, judged: Any, answers: Sequence[EngineAnswer]) -> bool:
        return is_unaffected(
            proofs, judged, [attrs.evolve(a, evidence=giving(a.verdict or Verdict.PROVED)) for a in answers]
        )

    return some


def without_needs(is_open: Callable[..., bool]) -> Callable[..., bool]:
    """Ignore which actions a property needs."""
    return lambda proofs, answer: is_open(proofs, attrs.evolve(answer, needs=""))


class Unnoticed(tuple[Any, ...]):
    """A tuple that seems to be empty."""

    __slots__ = ()

    def __bool__(self) -> bool:
        return False


def without_constraint(prepare: Callable[[Compiled], None]) -> Callable[[Compiled], None]:
    """Hide that a system has a constraint, which still applies."""

    def some(compiled: Compiled) -> None:
        prepare(compiled)
        compiled.constraint = Unnoticed(compiled.constraint)

    return some


Condition = tuple[Any, str, Any]
"""The owner of a function or value, its name, and what replaces it."""

READS: Condition = (ReducedSystem, "_observe_action", without_reads(ReducedSystem._observe_action))
WRITES: Condition = (ReducedSystem, "_observe_action", without_writes(ReducedSystem._observe_action))
INPUTS: Condition = (
    ReducedSystem,
    "_observe_postponed",
    without_inputs(ReducedSystem._observe_postponed, lambda w, _: w.written),
)
BESIDES: Condition = (ReducedSystem, "_observe_postponed", without_besides(ReducedSystem._observe_postponed))
EQUAL_SLOTS: Condition = (MergedIds, "with_equals", lambda _, slots: set(slots))
COMPARED: Condition = (ReportComparisons, "compares_while_written", lambda *_: False)
COUNTED: Condition = (Recorder, "note_fold", lambda recorder, fold: recorder.folds.append(fold))
ROLES: Condition = (proving, "NOTICED_ROLES", set())
BUDGETS: Condition = (proving, "_may_postpone", with_instances(proving._may_postpone, budget_slot=-1))
LAST: Condition = (proving, "_may_be_divided", lambda _: True)
FAIRNESS: Condition = (proving, "_may_postpone", with_instances(proving._may_postpone, fairness=weak))
CONSTRAINTS: Condition = (Compiled, "_prepare", without_constraint(Compiled._prepare))
CIRCLES: Condition = (Proofs, "__attrs_post_init__", without_circles(Proofs.__attrs_post_init__))
REST: Condition = (Settling, "is_acyclic", lambda *_: True)
REST_ALONE: Condition = (Proofs, "_rests", True)
SERIALS: Condition = (Proofs, "_observes_serials", lambda *_: False)
NUMBERS: Condition = (ReducedSystem, "serial_writers", {})
ISSUED: Condition = (Proofs, "_after", lambda _, __, row, ___: [row])
OTHER_NAMES: Condition = (MergedIds, "under_renamings", lambda _, __, look: look)
NAMES: Condition = (FreshIds, "_ignore_free_ids", lambda *_: True)
ALL_OBJECTS: Condition = (FreshIds, "_cover_all_objects", lambda *_: True)
KEPT_OBJECTS: Condition = (FreshIds, "_keeps_its_objects", lambda *_: True)
SILENCE: Condition = (Proofs, "_is_unaffected", without_silence(Proofs._is_unaffected))
NEEDS: Condition = (Proofs, "_is_open", without_needs(Proofs._is_open))
PROMISES: Condition = (Proofs, "_awaited_steps_are_fair", True)
STEPS: Condition = (Proofs, "_holds_on_postponed_steps", lambda *_: True)
CORRECTED: Condition = (Settling, "holds_when_settled", lambda *_, **__: True)
NOTES: Condition = (ReducedSystem, "with_history", frozenset())
