"""Turns findings into diagnostics. Every text is one field of a record; none is joined to another."""

from collections.abc import Iterable, Iterator, Sequence

import attrs

from clusterproof.checker.k8s.drill.model.causes import Cause, Cure, Harm
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, HOUR, ServiceResult
from clusterproof.checker.k8s.drill.model.proposals import ProposedFix
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.report.commands import commands_for
from clusterproof.checker.k8s.drill.report.effects import effect_text
from clusterproof.checker.k8s.drill.report.findings import Finding, alike, findings_of, is_invented, title_template
from clusterproof.checker.k8s.drill.report.story import assuming, diagnosis_of, line_text, reason_text, remedy_text
from clusterproof.checker.k8s.drill.report.words import cell, short_names, workload_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.reports.conclusion.acceptance import FOR_GOOD
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Impact, OtherSubject
from clusterproof.checker.repository.fixes.diffs import diffs_of, quoted_field
from clusterproof.checker.results.codes import CODES
from clusterproof.checker.results.diff import Diff
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.wording import duration, listed, paragraph

Detail = tuple[str, str]
MAX_AFFECTED = 3
SELF_EXPLAINING = ("multi-attach", "pinned")
"""The codes whose title says as much as the message of Kubernetes."""


@frozen(kw_only=True)
class FurtherFix:
    """A fix that has helped, and is not the recommended one."""

    heading: str
    what_to_do: str
    diffs: tuple[Diff, ...]
    effects: tuple[str, ...]
    cautions: tuple[str, ...]

    def listing(self) -> tuple[str, tuple[str, ...]]:
        """The heading and the lines for a terminal."""
        code = [(f"--> {each.with_heading(each.place or 'a new object')}", *each.text_lines()) for each in self.diffs]
        return self.heading, (self.what_to_do, *(line for each in code for line in each), *self.effects, *self.cautions)


def diagnostics_of(result: DrillResult, answers: Iterable[Answer], *, is_joined: bool = True) -> list[Diagnostic]:
    """The diagnostics that explain some answers, the most important first.

    is_joined: whether the workloads with the same cause and remedy share one.
    """
    found = findings_of(result, answers)
    return [*map(Describer(result).short, alike(found) if is_joined else ([each] for each in found))]


class Describer:
    """Describes the findings of one result."""

    def __init__(self, result: DrillResult) -> None:
        self._result = result
        self._rows = short_names(result.by_name)
        self._workloads = workload_names(name for row in result.all_rows for name in row.workloads)
        self._events = {each.name: each for each in result.events}
        self._proposals = grouped((each.workload, each) for each in result.proposals)

    def subject(self, cause: Cause) -> str:
        """The name of the workload, or of the Service if it is not known which of its workloads has the cause."""
        if cause.about.kind == "Service" and not cause.field:
            return self._rows[str(cause.about)]
        return self._workloads.get(cause.workload, cause.workload)

    def title(self, cause: Cause) -> str:
        """The fact of the manifests."""
        return title_template(cause).format(name=self.subject(cause), about=_object_name(cause), value=cause.value)

    def effect(self, harm: Harm) -> Impact:
        """What one event does, without and with the fix for its cause."""
        return self._impact(harm, self._result.cures.get(harm.cause), is_full=True)

    def short(self, group: Sequence[Finding]) -> Diagnostic:
        """The first of some findings with its typical effects, and the titles of the others."""
        first = group[0]
        others = {each.name: each for each in map(self._other, group[1:]) if each.name != self._other(first).name}
        keys = tuple(key for each in group for key in _keys_of(each))
        return attrs.evolve(self._diagnostic(first, is_full=False), also=tuple(others.values()), keys=keys)

    def _other(self, finding: Finding) -> OtherSubject:
        name = self.subject(finding.cause)
        if "{about}" in title_template(finding.cause):  # or the object in another's title would seem to be its cause
            name += f" ({_object_name(finding.cause)})"
        return OtherSubject(name, self._marked_title(finding))

    def full(self, finding: Finding) -> Diagnostic:
        """A finding with all its effects, its timeline, and the further fixes."""
        found = self._diagnostic(finding, is_full=True)
        row = self._result.by_name[finding.typical[-1].row]
        details = [*found.details]
        if finding.cause not in self._result.cures and "help" not in dict(details):
            details.append(("untried", CODES[finding.cause.code].remedy))
        if finding.worst.is_outage and not (finding.defect or finding.expected or row.lacks):
            details.append(("to accept", _acceptance(row)))
        listings = [*self._timeline(finding), *(each.listing() for each in self.further_fixes(finding))]
        events = {each.event for each in finding.harms if each.outcome.is_outage and not each.defect}
        if commands := tuple(commands_for(row, events, self._result.only_nodes)):
            listings.append(("to try it on staging", commands))
        return attrs.evolve(found, details=tuple(details), listings=tuple(listings))

    def _diagnostic(self, finding: Finding, *, is_full: bool) -> Diagnostic:
        cause = finding.cause
        harms = sorted(finding.harms, key=lambda each: each.outcome.badness) if is_full else finding.typical
        cure = self._result.cures.get(cause)
        details = [
            *self._reasons(finding, is_full=is_full),
            *self._reach(finding, is_full=is_full),
            *self._advice(finding, cure),
        ]
        return Diagnostic(
            level=finding.level,
            code=cause.code,
            title=self._marked_title(finding),
            place=self._place(cause),
            diffs=self._diffs(cure.fixes if cure else ()) or self._quote(cause),
            effects=tuple(self._impact(each, cure, is_full=is_full) for each in harms if not each.defect),
            details=tuple(details),
        )

    def _marked_title(self, finding: Finding) -> str:
        marks = [finding.expected] if finding.expected else []
        if not finding.defect and is_invented(finding.typical[-1], self._result):
            marks.append("the zones are assumed: --zones")
        if finding.is_guess:
            unit = self._result.coverage.units[finding.cause.workload].unit
            marks.append(f"a guess: nothing that was read deploys {unit.name}")
        return self.title(finding.cause) + "".join(f" ({each})" for each in marks)

    def _place(self, cause: Cause) -> str:
        source = cause.source or self._result.sources.get(cause.workload)
        if source is None or source.file.startswith("-"):  # the output of a program has no lines to edit
            return ""
        return f"{source} ({source.key})" if source.key else str(source)

    def _quote(self, cause: Cause) -> tuple[Diff, ...]:
        written = self._result.objects.get(str(cause.about))
        return quoted_field(written, cause.field, self._result.secret_values) if written else ()

    def _diffs(self, fixes: Iterable[ProposedFix]) -> tuple[Diff, ...]:
        shown = (e for e in fixes if not (e.is_overridden or _asks_for_a_second_pod(e) or _labels_nodes(e)))
        return tuple(
            diff for each in shown for diff in diffs_of(each, self._result.written, self._result.secret_values)
        )

    def _impact(self, harm: Harm, cure: Cure | None, *, is_full: bool) -> Impact:
        result, event = self._result, self._events[harm.event]
        is_exact = is_full or result.knows_startup or result.by_name[harm.row].is_address
        with_fix = ""
        if cure and (after := cure.after.get((harm.row, harm.event))):
            with_fix = effect_text(after, is_exact=is_exact, takes_requests=result.by_name[harm.row].takes_requests)
            if any(each.rule == "more-instances" for each in cure.fixes) and 0 < after.seconds < FOREVER:
                with_fix = "fails over"
            if result.by_name[harm.row].outcomes[harm.event].feared:  # the trial had the harmless value of a guess
                with_fix += " at best"
        without_fix = effect_text(harm.outcome, is_exact=is_exact)
        if harm.cause.code == "leader-failover":
            without_fix = f"assumed to take {duration(harm.outcome.seconds)}"
        label = f"assumed {event.name}" if is_invented(harm, result) else event.name
        return Impact(label, without_fix, with_fix)

    def _reasons(self, finding: Finding, *, is_full: bool) -> Iterator[Detail]:
        """What the simulated cluster says, and the assumptions that the outage rests on."""
        outcome = finding.worst
        if finding.defect:
            yield "reason", paragraph(diagnosis_of(finding.defect).happened).rstrip(".")
            return
        obstacle: Reason | None = outcome.remedy.obstacle if outcome.remedy else None
        why = outcome.stuck.why if outcome.stuck else obstacle
        if why and (is_full or finding.cause.code not in SELF_EXPLAINING):
            yield "reason", reason_text(why).rstrip(".")
        row = self._result.by_name[finding.typical[-1].row]
        if row.needed > 1 and outcome.seconds:
            yield "assumed", f"it needs a quorum of {row.needed} (annotation clusterproof/quorum)"
        is_release = self._events[finding.typical[-1].event].release != "none"
        if is_release and outcome.seconds and len(row.workloads) > 1 and not row.is_address:
            yield "assumed", f"all {len(row.workloads)} workloads behind {row.name} roll out at once"

    def _reach(self, finding: Finding, *, is_full: bool) -> Iterator[Detail]:
        yield from self._names("affects", finding.down, is_full=is_full)
        for need in finding.probes if is_full else finding.probes[:1]:
            yield "through", f"the {need.purpose.value}Probe of {self._workloads[need.workload]} ({need.source})"
        yield from self._names("blocks start of", finding.waiting, is_full=is_full)
        if is_full or finding.defect:
            yield from self._names("may affect", finding.guessed, is_full=is_full)

    def _names(self, label: str, rows: Sequence[ServiceResult], *, is_full: bool) -> Iterator[Detail]:
        if rows:
            yield label, listed((self._rows[row.name] for row in rows), len(rows) if is_full else MAX_AFFECTED)

    def _advice(self, finding: Finding, cure: Cure | None) -> Iterator[Detail]:
        """What the diff does not say."""
        cause = finding.cause
        single = self._result.single_pods.get(cause.workload)
        if cure:
            yield from (detail for fix in cure.fixes for detail in self._conditions(fix))
            if any(fix.may_lack_room for fix in cure.fixes):
                yield "caution", "Capacity is short, so this fix may leave pods Pending. Add -v to test that."
            elif self._result.are_fixes_tried_alone and not all(fix.caution for fix in cure.fixes):
                yield "not tried", "The fix may harm other applications. Add -v to test that."
            yield from self._names("still fails with", self._still_needed(finding), is_full=False)
        elif cause.code in ("unhealthy-pods", "starting-pods"):
            yield "help", CODES[cause.code].remedy
        elif cause.code == "partial-recovery" and (remedy := finding.worst.remedy) and remedy.kind is not Why.ACT:
            yield "help", f"It does not recover until you {remedy_text(remedy)}{assuming(remedy)}."
        elif finding.defect:
            yield from (("help", each) for each in diagnosis_of(finding.defect).change[:2])
        elif cause.workload in self._result.untried:
            yield "not tried", "No fix was searched for this workload. Add -v to search for one."
        elif cause.code == "no-standby" and single:
            reason = single.reason
            if single.is_guess:
                reason = f"a guess, because {reason} (--twice {self.subject(cause)}, if two pods may share its data)"
            yield "not scaled up", reason

    def _conditions(self, fix: ProposedFix) -> Iterator[Detail]:
        if _asks_for_a_second_pod(fix):
            yield "fix", f"Run 2 replicas, but only if {fix.condition} (--twice {self._workloads[fix.workload]})."
            single = self._result.single_pods.get(fix.workload)
            if single and single.reason:
                yield "consider", single.reason
            return
        if fix.caution or fix.steps or fix.is_overridden:
            yield "fix", fix.what_to_do
        elif fix.drawback:
            yield "drawback", fix.drawback
        if fix.caution:
            yield "caution", fix.caution

    def _still_needed(self, finding: Finding) -> list[ServiceResult]:
        """The Services that take the workload down in the same events, whatever its own fix does."""
        rows = self._result.by_name
        names = (name for each in finding.typical for name in rows[each.row].outcomes[each.event].fails_with)
        return [rows[name] for name in dict.fromkeys(names) if name in rows]

    def _timeline(self, finding: Finding) -> Iterator[tuple[str, tuple[str, ...]]]:
        if not finding.defect and (story := finding.worst.story):
            yield "timeline", tuple(f"{duration(each.seconds):>5}  {line_text(each)}" for each in story)

    def further_fixes(self, finding: Finding) -> Iterator[FurtherFix]:
        """The fixes that have changed one of its cells in the search, and that are not part of its cure."""
        cure = self._result.cures.get(finding.cause)
        cells = {(each.row, each.event) for each in finding.harms}
        workloads = () if finding.defect else self._result.by_name[finding.typical[-1].row].workloads
        for fix in (each for name in workloads for each in self._proposals.get(name, ())):
            effects = [each for each in fix.effects if (each.service, each.event) in cells]
            if not effects or (cure and fix in cure.fixes):
                continue
            outcomes = dict.fromkeys(f"{e.event}: {cell(e.after)}" for e in effects)
            doubt = f"not confirmed: {reason_text(fix.doubt)}" if fix.doubt else ""
            yield FurtherFix(
                heading=f"another fix, tried {'after the safe fixes before it' if fix.is_stacked else 'alone'}",
                what_to_do=f"{Ref.named(fix.workload).name}: {fix.what_to_do}",
                diffs=self._diffs([fix]),
                effects=tuple(outcomes),
                cautions=tuple(filter(None, (fix.caution, doubt))),
            )


def _object_name(cause: Cause) -> str:
    return f"{cause.about.kind}/{cause.about.name}"


def _asks_for_a_second_pod(fix: ProposedFix) -> bool:
    """Whether the user has not allowed a second pod. Then reports show no YAML that somebody might paste."""
    return fix.rule == "second-pod" and bool(fix.condition)


def _labels_nodes(fix: ProposedFix) -> bool:
    """Whether it changes nodes, so that its patch only stands for it in trials."""
    return fix.shown.get("kind") == "Node"


def _acceptance(row: ServiceResult) -> str:
    """The option that accepts all outages of a row."""
    longest = max(FOREVER if each.stuck else each.seconds for each in row.outcomes.values())
    return f'--accept "{row.name}: any<={duration(longest) if longest < HOUR else FOR_GOOD}"'


def _keys_of(finding: Finding) -> list[FlawKey]:
    """A check reports a Service that never answers under its own name, and not under that of its workload."""
    cause = finding.cause
    objects = (cause.workload, str(cause.about))
    rows = dict.fromkeys(each.row for each in finding.harms if not each.inherited_from)
    services = [each for each in rows if cause.code == "never-answers" and Ref.named(each).kind == "Service"]
    return [FlawKey((cause.code,), (*objects, each)) for each in services] or [FlawKey((cause.code,), objects)]
