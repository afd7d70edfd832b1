"""A greedy search for fixes that end the outages of an application. Each fix is tested with a drill."""

from collections.abc import Callable, Container, Mapping, Sequence
from functools import partial

import attrs
from attrs import Factory

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.drill.fixes.causes import cause_of
from clusterproof.checker.k8s.drill.fixes.patching import patched
from clusterproof.checker.k8s.drill.fixes.rules import FIX_RULES, FixRule
from clusterproof.checker.k8s.drill.fixes.updates import Update, completed
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Grade, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.proposals import Effect, ProposedFix
from clusterproof.checker.k8s.events.catalogue import EVENTS, Event
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.setup.workloads import full_name

Rows = tuple[ServiceResult, ...]
Try = Callable[[Application, Sequence[Event]], Rows]
"""Drills an application with some events."""

MUCH_SHORTER = 0.5
"""An outage is clearly shorter when no more than this part of it is left."""


def find_fixes(
    application: Application,
    rows: Rows,
    drill: Try,
    update: Update,
    wanted: Container[str],
    locked: Container[str] = (),
) -> tuple[list[ProposedFix], Rows]:
    """Return the fixes that end or clearly shorten outages and make nothing worse, and the rows with all of them.

    The first pass accepts fixes that end an outage or a stuck event. The second accepts fixes that shorten the
    remaining outages.

    rows: the rows without fixes.
    drill: a function that drills a fixed application.
    update: a function that plays the update to it.
    wanted: the workloads that may get fixes.
    locked: those of which one pod at a time is ready.
    """
    search = _Search(application, application, rows, drill, update, locked)
    for only_ends in (True, False):
        for rule in FIX_RULES:
            for workload in (name for name in map(full_name, application.workloads) if name in wanted):
                search.consider(rule, workload, only_ends=only_ends)
    return search.found, search.rows


@define
class _Search:
    """An application with the fixes that were found so far, and its rows."""

    written: Application
    application: Application
    rows: Rows
    drill: Try
    update: Update
    locked: Container[str]
    found: list[ProposedFix] = Factory(list)
    _rejected: set[object] = Factory(set)
    """The fixes that were of no use, each with the situation of its workload then."""

    def consider(self, rule: FixRule, workload: str, *, only_ends: bool) -> None:
        """Try a fix, unless it has failed in the same situation, and keep it if it helps."""
        is_repeated = any(each.rule == rule.name for each in self.found)
        key = rule, workload, is_repeated, self._situation(workload)
        if key in self._rejected or any((each.rule, each.workload) == (rule.name, workload) for each in self.found):
            return
        events = _targeted(rule, workload, self.rows)
        if workload in self.locked and _keeps_old_pods(events):
            return
        fix = rule.fix_for(self.application, workload) if events else None
        if not (fix and (fixed := patched(self.application, workload, fix))):
            return
        tried = self.drill(fixed, events)
        helping = [each for each in effects_between(self.rows, tried) if helps(each)]
        if only_ends and helping and not any(helps(each, only_ends=True) for each in helping):
            return  # it is for the second pass
        if helping or is_repeated:
            whole = completed(fix, self.application, workload, self.update)
            if whole is not fix:
                if only_ends and _has_stuck_rollout(workload, self.rows):
                    return  # by the second pass, the fix for all rollouts may have been found
                if not (whole and (fixed := patched(self.application, workload, whole))):
                    self._rejected.add(key)
                    return
                fix, tried = whole, self.drill(fixed, events)
        result = _evaluate(rule, fix, self.rows, tried, partial(self.drill, fixed), is_repeated=is_repeated)
        if result is None or _repeats_question(fix, result[0], self.found):
            self._rejected.add(key)
            return
        cause = cause_of(fix, workload, self.written, fixed)
        proposed = ProposedFix.of(fix, rule.name, workload, cause, result[0])
        self.found.append(attrs.evolve(proposed, is_stacked=self.application is not self.written))
        if not fix.caution:
            self.application, self.rows = fixed, result[1]

    def _situation(self, workload: str) -> object:
        """The fixes of a workload and the harm to its Services. Fixes of other workloads count if they change that."""
        cells = ((row.name, *cell) for row in self.rows if workload in row.workloads for cell in row.outcomes.items())
        harm = tuple((name, event, each.badness) for name, event, each in cells if is_harm(each))
        return harm, sum(each.workload == workload and not each.caution for each in self.found)


def is_harm(outcome: Outcome) -> bool:
    """Whether a fix is wanted for an outcome."""
    return outcome.is_outage or outcome.lacks_pods or outcome.partly_seconds == FOREVER


def _has_stuck_rollout(workload: str, rows: Rows) -> bool:
    outcomes = (row.outcomes.get("rollout") for row in rows if workload in row.workloads)
    return any(each and each.stuck for each in outcomes)


def _keeps_old_pods(events: Sequence[Event]) -> bool:
    """A fix for bad releases keeps the old pods until new ones are ready. With a lock, no release would ever end."""
    return {each.release for each in events} - {"none"} == {"bad"}


def _repeats_question(fix: Fix, effects: Sequence[Effect], found: Sequence[ProposedFix]) -> bool:
    """Whether a fix is a question whose effects an earlier question already promises."""
    promised = {(e.service, e.event, e.after.badness) for each in found if each.caution for e in each.effects}
    return bool(fix.caution and effects) and all((e.service, e.event, e.after.badness) in promised for e in effects)


def _targeted(rule: FixRule, workload: str, rows: Rows) -> list[Event]:
    """The events that harm a workload, and that a rule may help with."""
    outcomes = [(name, outcome) for row in rows if workload in row.workloads for name, outcome in row.outcomes.items()]
    wrong = {name for name, outcome in outcomes if outcome.is_outage or outcome.stays_degraded}
    if rule.finds_places:
        wrong |= {name for name, outcome in outcomes if outcome.lacks_pods}
    return [event for event in EVENTS if event.name in wrong and event.kinds.intersection(rule.helps)]


def _evaluate(
    rule: FixRule, fix: Fix, rows: Rows, tried: Rows, drill: Callable[[Sequence[Event]], Rows], *, is_repeated: bool
) -> tuple[tuple[Effect, ...], Rows] | None:
    """Return the effects of a fix and the rows with it, or None if it helps nothing or makes something worse.

    tried: the rows with the fix, for the events that it may help with. drill: plays further events with it.
    is_repeated: the rule was applied to another workload of the application. While a part of the requests fails for
    good, the rule is applied to the other workloads behind the Service too, because only the last of them ends that.
    """
    first_effects = effects_between(rows, tried)
    if not any(helps(effect) or (is_repeated and effect.after.stays_degraded) for effect in first_effects):
        return None
    if any(map(loses_answer, first_effects)):
        return None
    if any(after.lacks and not before.lacks for before, after in zip(rows, tried, strict=True)):
        return None  # pods would wait for a node even before anything happens
    if fix.condition or fix.price:  # it is tried with all events once the user has answered
        if any(is_worse(each) and not helps(each) for each in first_effects):
            return None
        return tuple(each for each in first_effects if helps(each)), tried
    others = [event for event in EVENTS if event.name in rows[0].outcomes.keys() - tried[0].outcomes.keys()]
    everything = _joined(tried, drill(others))
    effects = effects_between(rows, everything)
    if any(map(loses_answer, effects)):
        return None
    # A stuck rollout also blocks bad releases. Unblocking it does not count as a regression.
    closed = {effect.service for effect in effects if effect.event == "rollout" and effect.before.stuck}
    opened = [effect for effect in effects if effect.event == "bad-release" and effect.service in closed]
    worse = [effect for effect in effects if is_worse(effect)]
    longer = [each for each in worse if rule.delays_readiness and each.before.grade is each.after.grade]
    if any(effect not in opened and effect not in longer for effect in worse):
        return None
    behind = {row.name: row.workloads for row in rows}
    helped = {(behind[each.service], each.event) for each in effects if helps(each)}
    # Another Service of the same pods may stay down. Then the outage is not over.
    reported = (e for e in effects if (behind[e.service], e.event) in helped and (helps(e) or e.after.is_outage))
    return (*reported, *(each for each in worse if (behind[each.service], each.event) not in helped)), everything


def _joined(some: Sequence[ServiceResult], others: Sequence[ServiceResult]) -> Rows:
    """Rows with the events of both."""
    return tuple(attrs.evolve(a, outcomes={**a.outcomes, **b.outcomes}) for a, b in zip(some, others, strict=True))


def effects_between(before: Sequence[ServiceResult], after: Sequence[ServiceResult]) -> list[Effect]:
    """Pair each outcome in `after` with the same cell in `before`."""
    known: Mapping[str, ServiceResult] = {row.name: row for row in before}
    return [
        Effect(event=name, service=row.name, before=known[row.name].outcomes[name], after=outcome)
        for row in after
        for name, outcome in row.outcomes.items()
    ]


def helps(effect: Effect, *, only_ends: bool = False) -> bool:
    """Whether an outage is over, or clearly shorter."""
    before, after = effect.before, effect.after
    if after.grade is Grade.NO_ANSWER or loses_answer(effect):
        return False
    if not before.is_outage:
        was, stays = (each.stays_degraded or each.lacks_pods for each in (before, after))
        return was and not after.badness[0] and not stays
    if after.grade in (Grade.OK, Grade.SOME) or (after.excuse and before.grade is Grade.NEVER is not after.grade):
        return True
    if after.grade is Grade.NEVER or (after.stuck and not before.stuck):
        return False
    if (before.stuck and not after.stuck) or (before.seconds and not after.seconds):
        return True
    return not only_ends and 0 < after.seconds <= before.seconds * MUCH_SHORTER


def loses_answer(effect: Effect) -> bool:
    """Whether a cell has an answer only without the fix. The fix may then do any harm there."""
    return effect.after.unknown is not None and effect.before.unknown is None


def is_worse(effect: Effect) -> bool:
    """Whether an outage is new or longer, or may be.

    An event that only the fix makes possible, such as a lost worker after an upgrade that now ends, does not count.
    """
    if loses_answer(effect):
        return True
    if effect.before.grade is Grade.NOT_POSSIBLE:
        return False
    if effect.after.excuse or (effect.before.excuse and effect.before.grade is effect.after.grade):
        return False
    return effect.after.badness > effect.before.badness and effect.after.badness[0] > 0
