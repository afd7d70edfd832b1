"""Searches with the actions that recompute fields postponed until nothing else is urgent, and keeps what this proves.

A controller that writes a status can do so before, between and after all other steps of an instant. If nobody reads the
status meanwhile, these orders make no difference, because only the last write counts. So it runs last, and the search
finds far fewer states. The conditions and the argument are in docs/adr/partial-order-reduction.md.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import Any

import attrs

from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.search.engines.partial_order.proofs import Proofs
from clusterproof.checker.search.engines.partial_order.reduced_system import (
    CannotPostpone,
    Fields,
    ReducedSystem,
    fields_of,
)
from clusterproof.checker.search.shared.answers import EngineRun
from clusterproof.checker.search.shared.marks import marks_named_by
from clusterproof.checker.search.shared.options import Engine, Options
from clusterproof.components import Action
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance

NOTICED_ROLES = {"timer", "deadline", "budget", "held serial"}
"""The roles of slots whose changes are always visible."""

NOTICED, NOT_POSTPONABLE = (
    "it is a timer or a held serial number",
    "the action is not urgent, not fair, or is limited in `budgets`",
)
"""The reasons for which a field is written at once even if nobody reads it."""

SAMPLED = 50
"""The number of known states in which reads are sampled first, because restarting a search takes longer."""


def prove(
    compiled: Compiled,
    property_instances: Sequence[PropertyInstance],
    options: Options,
    engine: Engine,
    known: Sequence[str] = (),
    explain: Callable[[Iterable[str]], object] = lambda _: None,
    last: Collection[Action[Any]] = (),
) -> list[EngineRun]:
    """Run reduced searches, which keep only the answers that hold in all orders; none if no action can be postponed.

    If some actions are visible to a property, it is searched again with only the others postponed.

    known: some reachable states.
    explain: receives sentences about what prevents the reduction.
    last: see `promised_last`.
    """
    if not compiled.evaluator.timed or compiled.constraint:  # then nothing is urgent, or some states have no steps
        return []
    at_once = _written_at_once(compiled)
    actions = _with(at_once, {})
    unable = {each.action for each in compiled.instances if not _may_postpone(each)}
    for action, names in at_once.items():
        why = NOT_POSTPONABLE if action in unable else NOTICED
        explain(_lines({action: names}, why))
    runs: list[EngineRun] = []
    used = [Reduction.PARTIAL_ORDER, *([Reduction.LATE_TERMINATION] if last else [])]
    while actions and property_instances:
        try:
            system = ReducedSystem(compiled, actions, last)
            system.sample_reads(known[:: len(known) // SAMPLED + 1])
            run = engine(system.reduced, property_instances, attrs.evolve(options, keep_rows=True, find_ends=True))
        except CannotPostpone as found:
            actions = _with(actions, found.fields)
            explain(_lines(found.fields, str(found)))
            continue
        proofs = Proofs(system, run)
        trusted = [Reduction.STALE_REPORTS] if proofs.reads_stale_reports else []
        runs.append(
            attrs.evolve(
                run,
                answers=tuple(answer.using(*used, *trusted) for answer in proofs.answers),
                fired=run.fired | {*system.writes},
                postponed=True,
                possible_marks=frozenset(marks_named_by(action.function for action in actions)),
            )
        )
        explain(proofs.obstacles())
        options = options.after(run.seconds)
        noticed = frozenset().union(*proofs.noticed.values())
        property_instances, actions = (
            [*proofs.noticed],
            {each: at_once for each, at_once in actions.items() if each not in noticed},
        )
    return runs


def promised_last(
    compiled: Compiled, property_instances: Sequence[PropertyInstance], explain: Callable[[Iterable[str]], object]
) -> Collection[Action[Any]]:
    """The actions that the system allows to run last in a proof of these properties; else `explain` gets why."""
    promise = compiled.system.last_in_proofs
    actions = dict.fromkeys(each.action for each in compiled.instances if each.action is not None)
    why = promise.obstacle(compiled.system, actions, dict.fromkeys(instance.prop for instance in property_instances))
    if why:
        explain([f"{', '.join(map(str, promise.actions))}: not independent, because {why}"])
    return () if why else promise.actions


def _lines(at_once: Fields, why: str) -> Iterator[str]:
    """For each action a sentence about the fields that it cannot write last."""
    for action, names in at_once.items():
        if names:
            yield f"{action} writes {', '.join(sorted(names))} at once: {why}"


def _written_at_once(compiled: Compiled) -> Fields:
    """The actions that recompute fields, each with the fields that it cannot write last in any case."""
    at_once: dict[Action[Any], frozenset[str]] = {}
    for each in compiled.instances:
        if each.action is not None and each.action.recomputes:
            names = (
                name
                for name, slots in fields_of(compiled, each)
                if not _may_postpone(each) or _is_noticed(compiled, slots)
            )
            at_once[each.action] = at_once.get(each.action, frozenset()).union(names)
    return at_once


def _may_postpone(instance: Instance) -> bool:
    """Whether an instance is sure to run before time passes, and has no budget that counts its steps."""
    return instance.urgent and instance.fairness is not None and instance.budget_slot < 0


def _is_noticed(compiled: Compiled, slots: Collection[int]) -> bool:
    """Whether changes to one of these slots are always visible."""
    return any(compiled.schema.slots[slot].role in NOTICED_ROLES for slot in slots)


def _with(at_once: Fields, more: Fields) -> Fields:
    """Add fields that must be written at once, and keep the actions that still have a field to postpone."""
    joined = {action: names | more.get(action, frozenset()) for action, names in at_once.items()}
    return {
        action: names
        for action, names in joined.items()
        if not _recomputed(action) <= names and (not names or _may_be_divided(action))
    }


def _may_be_divided(action: Action[Any]) -> bool:
    """Whether an action may write some fields at once. One with `last=True` may not, because it has to wait."""
    return not action.last


def _recomputed(action: Action[Any]) -> frozenset[str]:
    """The fields that an action recomputes."""
    return frozenset((action.writes if action.recomputes is True else action.recomputes) or ())
