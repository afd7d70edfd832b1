"""The answers of a drill for other programs: one for each address or Service and each event."""

from collections.abc import Iterator, Mapping, Sequence
from math import inf

import attrs

from clusterproof.checker.k8s.drill.model.causes import Harm
from clusterproof.checker.k8s.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.proposals import ProposedFix
from clusterproof.checker.k8s.drill.outcomes.excuses import same_outage
from clusterproof.checker.k8s.drill.report.diagnostics import Describer
from clusterproof.checker.k8s.drill.report.story import action_text, caution_of, diagnosis_of, line_text, reason_text
from clusterproof.checker.k8s.drill.report.words import cell, outage_text, short_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.checker.reports.conclusion.answers import Answer, is_expected
from clusterproof.checker.reports.repository import in_repository
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.setup.workloads import bare_name
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import duration, paragraph

HELP = "A simulated event causes an outage, or never ends. `clusterproof drill --explain NAME` shows the timeline."
"""It names no fix, because findings with different causes can share a rule."""

Accepted = Mapping[tuple[str, str], str]
"""By row and event, the outages that fail no run: `accepted`, `known` from a baseline, or `tolerated` for an excuse."""


def drill_answers(result: DrillResult) -> Iterator[Answer]:
    """An answer for each row, each event and each fact of their cell, with the cause and the fix if one was found."""
    answers = _Answers(result)
    for row in answers.rows.values():
        for event in result.events:
            for fact in row.outcomes[event.name].facts[: 1 if row.broken else None]:
                yield answers.of(row, event, fact)


class _Answers:
    """Makes the answers of a result."""

    def __init__(self, result: DrillResult) -> None:
        self._result, self.rows = result, result.by_name
        self._names = short_names(self.rows)
        self._describer = Describer(result)
        self._harms = grouped((each.key, each) for each in result.harms)
        own = sorted((each for each in result.harms if not each.inherited_from), key=lambda each: each.outcome.badness)
        self._worst_own = {(each.cause, each.event): each for each in own}
        # The addresses that lead to or through each Service.
        self._addresses = grouped((name, e) for e in result.entry_points for name in (*e.services, *e.controllers))

    def of(self, row: ServiceResult, event: Event, fact: Outcome) -> Answer:
        """The answer for one fact of a cell."""
        answer = Answer(
            name=event.name, about=row.name, state="holds", objects=(row.name, *row.services, *row.workloads)
        )
        if fact.excuse:
            return attrs.evolve(answer, text=f"{cell(fact)}; {reason_text(fact.excuse)}")
        if row.broken or fact.is_outage:
            return self._finding(answer, row, event, fact)
        if fact.unknown:
            return attrs.evolve(answer, state="no answer", text=action_text(fact))
        if fact.grade is Grade.NOT_POSSIBLE:
            return attrs.evolve(answer, state="not checked", text="the event cannot happen here")
        guess = f", but may fail with {self._listed(*fact.may_fail_with)}" * bool(fact.may_fail_with)
        return attrs.evolve(answer, text=cell(attrs.evolve(fact, may_fail_with=())) + guess)

    def _listed(self, *names: str) -> str:
        return some_names(self._names[name] for name in names)

    def _finding(self, answer: Answer, row: ServiceResult, event: Event, fact: Outcome) -> Answer:
        """A finding with the title, the effect and the fix of the diagnostic for its cause."""
        who, broken = self._names[row.name], row.broken and diagnosis_of(row.broken)
        text = (
            f"{who} never answers: {paragraph(broken.happened).removesuffix('.')}"
            if broken
            else outage_text(who, event, fact)
        )
        if row.is_address and (same := same_outage(row, event.name, self.rows, fact)):
            text += f"; this counts as the finding of {self._names[same]}"
            return attrs.evolve(answer, state="not checked", text=text)
        causes = fact.fails_with if fact.seconds and not broken else ()
        harms = self._harms.get((event.name, row.name, bool(fact.stuck)), [])  # applying a change has none
        harm = next(iter(harms), None)
        cause = harm.cause if harm else None
        cure = self._result.cures.get(cause) if cause else None
        place, _ = self._result.places(self.rows[(row.name, *causes)[-1]].workloads[0])
        change = ""
        if cure:
            fix = cure.fixes[0]
            place, _ = self._result.places(fix.workload, fix)
            change = " ".join(map(_advice, cure.fixes))
            if self._result.are_fixes_tried_alone:
                change += " It was not tried beside the other applications; add -v."
            if harm and harm.inherited_from:
                change = f"{bare_name(fix.workload)}: {change}"
        elif cause and cause.source:
            place = cause.source
        addresses = [] if fact.stuck else self._addresses.get(row.name, [])
        down = [each.name for each in addresses if each.outcomes[event.name].seconds]
        text += f"; it fails with {self._listed(*causes)}" if causes else ""
        text += f"; it serves {self._listed(*down)}" if down else ""
        file, line = in_repository(place.file, place.line)
        return attrs.evolve(
            answer,
            state="finding",
            text=text,
            effect=self._effect(harm) if harm and not broken else "",
            rule="never-answers" if broken else self._rule((row.name, *causes), event, fact),
            cause=self._describer.title(cause) if cause else "Outage",
            code=cause.code if cause else "",
            codes=tuple(dict.fromkeys(each.cause.code for each in harms if each.outcome.is_outage or each is harm)),
            help=HELP,
            change=" ".join(broken.change) if broken else change,
            change_has_place=any(SuggestedChange.of(each).place for each in (broken.change[:1] if broken else ())),
            story=tuple(f"{duration(each.seconds):>8}  {line_text(each)}" for each in fact.story),
            file=file,
            line=line,
            objects=(*answer.objects, *(down if len(addresses) == 1 else ())),  # its only address can accept it, too
            event=event.says,
            is_stuck=bool(fact.stuck),
            seconds=fact.seconds or inf,
        )

    def _effect(self, harm: Harm) -> str:
        """As in a diagnostic, the effect is that on the subject of the title."""
        if harm.inherited_from:
            harm = self._worst_own.get((harm.cause, harm.event), harm)
        return str(self._describer.effect(harm))

    def _rule(self, rows: Sequence[str], event: Event, fact: Outcome) -> str:
        """The name of the first fix that has helped one of the rows. Stored SARIF alerts are identified by it."""
        tried = (each for row in rows for each in self._result.effects.get((row, event.name), ()))
        return next((fix.rule for fix, effect in tried if not (fact.stuck and effect.after.stuck)), "outage")


def _advice(fix: ProposedFix) -> str:
    return " ".join(filter(None, (fix.what_to_do, caution_of(fix))))


def accepted_outages(result: DrillResult) -> Accepted:
    """The outages that fail no run. An address that only shows the outage of a Service follows it."""
    failing = set(result.outages)  # a cell whose outage is accepted may still be stuck
    expected = (a for a in result.answers if is_expected(a) and (a.about, a.name) not in failing)
    found: dict[tuple[str, str], str] = {(a.about, a.name): a.state for a in expected}
    rows = result.by_name
    for row in result.entry_points if found else ():
        for event, outcome in row.outcomes.items():
            fails = any((name, event) in failing for name in (row.name, *row.services, *outcome.fails_with))
            if outcome.is_outage and not fails and (word := found.get((same_outage(row, event, rows), event))):
                found[row.name, event] = word
    for name, row in rows.items():  # an excuse may be that the outage counts under another event
        if row.broken is None and all((name, e) in found for e, each in row.outcomes.items() if each.is_outage):
            found |= {(name, event): "tolerated" for event, each in row.outcomes.items() if each.excuse}
    return found
