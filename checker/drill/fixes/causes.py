"""Groups the fixes of a drill by their cause, and ranks the causes by the downtime that they explain."""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import Effect, ProposedFix
from clusterproof.data_classes import frozen

UNTIL_SOMEBODY_ACTS = 3600
"""The seconds that the ranking counts for an outage that does not end by itself."""
STUCK_SECONDS = 600
"""The seconds that the ranking counts for a rollout or an upgrade that never ends."""


@frozen
class Cause:
    """One thing that is wrong with several workloads in the same way."""

    found: tuple[tuple[ApplicationResult, ProposedFix], ...]
    """The fix for each workload, with the result of its application."""

    @property
    def fixes(self) -> list[ProposedFix]:
        """The fix for each workload."""
        return [fix for _, fix in self.found]

    @property
    def effects(self) -> list[Effect]:
        """The effects of all fixes."""
        return [effect for fix in self.fixes for effect in fix.effects]


def causes(drilled: Sequence[ApplicationResult]) -> list[Cause]:
    """The causes, first those whose fixes help most addresses, then those that save most downtime."""
    addresses = [row for one in drilled for row in one.entry_points]
    alike: dict[tuple[str, ...], list[tuple[ApplicationResult, ProposedFix]]] = {}
    for one in drilled:
        for fix in (*one.fixes, *one.questions):
            alike.setdefault((fix.rule, fix.cause, fix.what_to_do, fix.question), []).append((one, fix))

    def weight(cause: Cause) -> tuple[float, ...]:
        return _weight(cause.effects, addresses)

    found = (
        sorted(each, key=lambda pair: _weight(pair[1].effects, addresses), reverse=True) for each in alike.values()
    )
    return sorted((Cause(tuple(each)) for each in found), key=weight, reverse=True)


def _weight(effects: Sequence[Effect], addresses: Sequence[ServiceResult]) -> tuple[float, ...]:
    """The sort key of some effects.

    It has the number of addresses that they help, the seconds saved there, the number of addresses that they may help,
    the seconds saved in all rows, and the number of these rows.
    """
    saved = {(each.service, each.event): _lost(each.before) - _lost(each.after) for each in effects}
    certain, guessed, rows = dict[str, float](), set[str](), dict[str, float]()
    for (name, event), seconds in saved.items():
        rows[name] = max(rows.get(name, 0), seconds)
        for address in addresses if seconds > 0 else ():
            outcome = address.outcomes[event]
            if name in (address.name, *outcome.fails_with):
                certain[address.name] = max(certain.get(address.name, 0), seconds)
            elif name in outcome.may_fail_with:
                guessed.add(address.name)
    return len(certain), sum(certain.values()), len(guessed), sum(rows.values()), len(rows)


def _lost(outcome: Outcome) -> float:
    return STUCK_SECONDS * bool(outcome.stuck) + min(outcome.seconds, UNTIL_SOMEBODY_ACTS)


def with_remaining_outages(drilled: Sequence[ApplicationResult]) -> list[ApplicationResult]:
    """Record in each effect the outage that remains because a proxy or a needed Service still goes down."""
    changed = {row.name: row for one in drilled for row in (*one.fixed_rows, *one.fixed_entry_points)}

    def completed(effect: Effect) -> Effect:
        left = changed[effect.service].outcomes[effect.event]
        after = attrs.evolve(effect.after, may_fail_with=left.may_fail_with)
        return attrs.evolve(effect, after=after, remains=left if left.fails_with and left.is_outage else None)

    def all_completed(fixes: Sequence[ProposedFix]) -> tuple[ProposedFix, ...]:
        return tuple(attrs.evolve(fix, effects=tuple(map(completed, fix.effects))) for fix in fixes)

    return [
        attrs.evolve(one, fixes=all_completed(one.fixes), questions=all_completed(one.questions)) for one in drilled
    ]
