"""Finds what a finished check has not put to the test: a fault that never happened, and a `given` that was never true.

A check may consist of several searches, and one of them is enough to test either. So only its whole result is judged.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import attrs

from clusterproof.checker.check.obligations import expecting_verdict, unchecked_warnings
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.reasons import NEVER_GIVEN, joined_reasons
from clusterproof.checker.results.result import CheckResult, limited
from clusterproof.checker.results.verdict import Verdict
from clusterproof.components import Action, Budget
from clusterproof.limits import Limit, LimitKind
from clusterproof.networks import Network
from clusterproof.runtime.external_inputs import is_built_in
from clusterproof.system import System
from clusterproof.wording import dashed


def without_empty_proofs(
    result: CheckResult, system: System[Any], asked: Mapping[str, Budget] | None = None
) -> CheckResult:
    """The result, in which each verdict that would mean nothing is UNDETERMINED.

    asked: the budgets that a request names. A built-in model has further faults by default, which may be impossible.
    """
    if any(each.is_unchanged for each in result.cells):  # a search that was left out might test them
        return result
    chosen = {dashed(each.name): budget for each, budget in system.budgets.items() if _is_chosen(each, system)}
    chosen |= {dashed(name): budget for name, budget in (asked or {}).items()}
    if result.exhaustive:
        names = dict.fromkeys(dashed(each.rpartition(".")[2]) for each in result.idle_faults)
        result = _with_idle_faults(result, [name for name in names if chosen.get(name, 0) != 0])
    return result if 0 in chosen.values() else _with_vacuous_responses(result, system)


def _is_chosen(action: Action[...], system: System[Any]) -> bool:
    """Whether an action has its budget from the user."""
    is_own = not is_built_in(action.function) or isinstance(action.component, Network)
    return is_own or dashed(action.name) in map(dashed, system.named_faults)


def _with_idle_faults(result: CheckResult, names: Sequence[str]) -> CheckResult:
    limits = [Limit(LimitKind.IMPOSSIBLE_FAULT, detail=name) for name in names]
    if not limits:
        return result
    properties = tuple(limited(one, limits) if one.verdict is Verdict.PROVED else one for one in result.properties)
    cells = _without_proofs(result.cells, joined_reasons(map(str, limits)))
    return attrs.evolve(result, properties=properties, cells=cells)


def _without_proofs(cells: Sequence[EventCell], reason: str) -> tuple[EventCell, ...]:
    with_parts = (attrs.evolve(each, parts=_without_proofs(each.parts, reason)) for each in cells)
    return tuple(
        attrs.evolve(each, verdict=Verdict.UNDETERMINED, reason=reason) if each.verdict is Verdict.PROVED else each
        for each in with_parts
    )


def _with_vacuous_responses(result: CheckResult, system: System[Any]) -> CheckResult:
    """The result with a verdict for each of the user's properties whose `given` was true for no object."""
    checked = {one.name for one in result.properties if one.verdict is not None or one.is_simulated}
    own = {each.name: each for each in system.properties if not is_built_in(each.function) and each.name not in checked}
    properties = tuple(
        expecting_verdict(one, own[one.name]) if one.name in own and one.reason == NEVER_GIVEN else one
        for one in result.properties
    )
    outdated = {*unchecked_warnings(system, result.properties)} - {*unchecked_warnings(system, properties)}
    warnings = tuple(each for each in result.warnings if each not in outdated)
    return attrs.evolve(result, properties=properties, warnings=warnings)
