"""The words for a finding: its cause, what it takes down, and what to do."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.model.notes import Note
from clusterproof.checker.drill.model.outcome import FOREVER, Grade, ServiceResult
from clusterproof.checker.drill.model.proposals import Effect, ProposedFix
from clusterproof.checker.drill.model.story import Why
from clusterproof.checker.drill.report.findings import Finding, Harm, Problem
from clusterproof.checker.drill.report.needs import NEEDED_FOR
from clusterproof.checker.drill.report.notes import says
from clusterproof.checker.drill.report.story import diagnosis_of, reason_text
from clusterproof.checker.drill.report.table import names_of, short_names, some_names
from clusterproof.checker.drill.report.values_to_set import values_to_set
from clusterproof.checker.drill.report.words import circumstances, duration, length
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency, Origin
from clusterproof.checker.reports.accepted import FOR_GOOD
from clusterproof.models.kubernetes.explain.catalogue.target import Twice
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text
from clusterproof.models.kubernetes.setup.workloads import bare_name
from clusterproof.wording import counted

HOUR = 3600

_HAS = {
    "second-pod": "has one pod",
    "more-instances": "has one pod",
    "readiness-probe": "has no readiness probe",
    "readiness-gate": "has no readiness gate, so old pods go before new ones get requests",
}
"""The causes that are no sentences, by the rule of their fix."""
_NO_SECOND_POD = {
    Twice.FORBIDDEN: "{reason}.",
    Twice.STOPS_FIRST: "{reason}. If old and new pods may run side by side, remove that and drill again.",
    Twice.OF_AN_OPERATOR: "{reason}: raise the number of pods in the operator's object.",
    Twice.HAS_DATA: "{reason}, so more pods help only if it replicates its data.",
}


class Wording:
    """Describes the findings of one result."""

    def __init__(self, result: DrillResult) -> None:
        self._result, self._names = result, names_of(result.all_rows)
        self._workloads = short_names(name for row in result.all_rows for name in row.workloads)

    def who(self, harm: Harm) -> str:
        """The workload, or the row if the problem is the row's."""
        if harm.problem in (Problem.BROKEN, Problem.LACKS_PODS, Problem.UNFIXED):
            return self._names[harm.row.name]
        return self._workloads[harm.workload].partition("/")[2]

    def title(self, harm: Harm) -> str:
        """The cause in a sentence, without its full stop."""
        who = self.who(harm)
        if harm.fix is not None:
            cause = harm.fix.cause
            return f"{who} {_HAS[harm.fix.rule]}" if harm.fix.rule in _HAS else f"{who}: {cause[0].lower()}{cause[1:]}"
        if harm.row.broken is not None and harm.row.broken.kind is Why.FAILING_NOW:
            return f"{who} is down now"
        words = {
            Problem.BROKEN: "never answers" if harm.row.takes_requests else "never runs",
            Problem.LACKS_PODS: "may never answer" if harm.row.is_address else "has too few pods",
            Problem.SINGLE_POD: "has one pod",
            Problem.UNFIXED: f"blocks the {' '.join(harm.event.heading)}"
            if harm.outcome.stuck
            else f"goes down ({' '.join(harm.event.heading)})",
        }
        return f"{who} {words[harm.problem]}"

    def summary(self, harm: Harm) -> str:
        """The cause, and what it takes down."""
        title = self.title(harm) + (f" ({harm.expected})" if harm.expected else "")
        if harm.defect is not None:
            first = f"{title}: {'; '.join(diagnosis_of(harm.defect).happened).rstrip('.')}."
        elif harm.problem is Problem.UNFIXED:
            first = self._outage(harm, self.who(harm))
        else:
            shown = self._names[harm.row.name]
            first = f"{title}. {self._outage(harm, 'it' if bare_name(shown) == bare_name(harm.workload) else shown)}"
        if harm.row.needed > 1 and harm.outcome.seconds:
            first += f" It is assumed to need a quorum of {harm.row.needed} pods."
        return " ".join([first, *self._reach(harm)]) if harm.problem is not Problem.LACKS_PODS else first

    def _outage(self, harm: Harm, who: str) -> str:
        outcome, when = harm.outcome, f"When {circumstances(harm.event, [harm.outcome])}"
        if outcome.stuck and outcome.seconds != FOREVER:
            stuck = "the rollout" if harm.event.release == "good" else "that"
            return f"{when}, {who} blocks {stuck} permanently: {reason_text(outcome.stuck.why).rstrip('.')}."
        if outcome.grade is Grade.DOWN:
            return f"{when}, {who} is down for {duration(outcome.seconds)}."
        if outcome.remedy is not None:
            suffers = "is down" if outcome.seconds else "lacks a pod"
            return f"{when}, {who} {suffers} until you {reason_text(outcome.remedy)}."
        return f"{when}, some requests to {who} fail for {duration(outcome.partly_seconds)}."

    def _reach(self, harm: Harm) -> Iterator[str]:
        """The rows that go down with it, with the evidence of one that needs it directly."""
        for rows, is_certain in ((harm.down, True), (harm.guessed, False)):
            workloads = {name for row in rows if not row.is_address for name in row.workloads}
            edges = (e for e in self._result.dependencies if e.service == harm.row.name and e.workload in workloads)
            why = next((f" ({_evidence(each)})" for each in edges if each.is_certain == is_certain), "")
            if rows:
                yield f"That {'takes' if is_certain else 'probably takes'} down {self._rows(rows)}{why}."
        yield from map(says, self.blocked(harm))

    def blocked(self, harm: Harm) -> list[Note]:
        """The notes on the webhooks that go down with it."""
        own = {row.name for row in self._result.rows if row.workloads == harm.row.workloads and harm.outcome.seconds}
        return [each for each in self._result.notes if each.rule == "blocking-webhook" and str(each.objects[0]) in own]

    def _rows(self, rows: Sequence[ServiceResult]) -> str:
        """Some rows by name if they are few, and otherwise by number."""
        parts = []
        for is_address, many in ((True, "addresses"), (False, "Services")):
            names = [self._names[row.name] for row in rows if row.is_address == is_address]
            if len(names) > 2 or len(" and ".join(names[1:])) > 20:
                names = [f"{len(names)} {many}"]
            parts += names
        return " and ".join([", ".join(parts[:-1]), parts[-1]]) if len(parts) > 1 else parts[0]

    def advice(self, harm: Harm) -> list[tuple[str, str]]:
        """Headings with their texts: what to do."""
        fix, single, twice = harm.fix, harm.single, f"--twice {self.who(harm)}"
        if fix is not None and _asks_for_a_second_pod(fix):
            return [("Question", f"may two pods run at once? If so, add a pod ({twice} tries it).")]
        if fix is not None and fix.question:
            return [("Question", f"{fix.question} If so, {fix.what_to_do}.")]
        if fix is not None:
            return [("Fix", fix.what_to_do + (f". That is safe, because {fix.evidence}." if fix.evidence else "."))]
        if harm.defect is not None:
            return [("Fix", each) for each in diagnosis_of(harm.defect).change]
        if harm.row.lacks is not None and harm.row.lacks.kind is Why.FAILING_NOW:
            return [("Fix", "repair its pods that are not ready. --healthy shows what remains then.")]
        if single is not None:
            reason = single.reason + f" ({single.detail})" * bool(single.detail)
            text = _NO_SECOND_POD[single.answer].format(reason=reason)
            return [("No simple fix", text + f" If it keeps no data, pass {twice}." * bool(single.detail))]
        if self._result.only_nodes:  # fixes are searched only on request, because the answer has to be quick
            return []
        return [("No fix", "none was tried." if self._result.is_interrupted else "no known patch ends this.")]

    def place(self, harm: Harm, *, with_template: bool = True) -> str:
        """The place to edit; empty for input from a program, and for a defect, whose advice names its own places."""
        source, field = harm.places
        if source.file.startswith("-") or harm.defect is not None:
            return ""
        template = f", for {field}" * (with_template and field.file != source.file)
        return f"{source.key} in {source}{template}" if source.key else str(source)

    def others(self, finding: Finding) -> dict[str, str]:
        """The other workloads with the same cause, each also with its place."""
        places = {self.who(each): self.place(each) for each in finding if self.who(each) != self.who(finding[0])}
        return {who: f"{who} ({place})" if place else who for who, place in places.items()}

    def tried(self, finding: Finding) -> str:
        """The events for which the fixes help, and whether anything gets worse; empty without a fix."""
        effects = [effect for harm in finding if harm.fix for effect in harm.fix.effects]
        by_result: dict[str, list[str]] = {}
        changed, worse = list[str](), list[str]()
        for event in self._result.events:
            own, name = [effect for effect in effects if effect.event == event.name], " ".join(event.heading)
            if left := [effect for effect in own if effect.after.badness[0]]:
                worst = max(left, key=lambda effect: effect.after.badness)
                is_worse = worst.after.badness > worst.before.badness
                (worse if is_worse else changed).append(f"{name}: {length(worst.before)} -> {length(worst.after)}")
            elif own:
                by_result.setdefault(_ended(own), []).append(name)
        ended = [f"{result}: {', '.join(names)}" for result, names in by_result.items()]
        is_complete = finding[0].fix is not None and not finding[0].fix.question
        last = [f"worse: {', '.join(worse)}"] if worse else ["nothing gets worse"] * is_complete
        return "; ".join([*ended, *changed, *last])

    def yaml(self, fix: ProposedFix) -> str:
        """The fix as YAML to paste: into the values of a chart if they can make it, else into the manifest."""
        if _asks_for_a_second_pod(fix):
            return ""
        if values := values_to_set(fix, self._result.written):
            return yaml_text(values, "compact" if any(isinstance(e, dict | list) for e in values.values()) else "block")
        return yaml_text(fix.shown, "compact")


def _asks_for_a_second_pod(fix: ProposedFix) -> bool:
    """Whether nothing says that a second pod is safe. The YAML of that question is an annotation, and no fix."""
    return fix.rule == "second-pod" and not fix.evidence and bool(fix.question)


def _evidence(edge: Dependency) -> str:
    who = bare_name(edge.workload)
    if edge.is_certain:
        return f"{who} needs it {NEEDED_FOR[edge.purpose]}"
    words = {Origin.NAME: "guessed by its name", Origin.CONFIGURATION: f"{who} names it in {edge.evidence}"}
    return words.get(edge.origin, f"{who}: {edge.evidence}")


def _ended(effects: Sequence[Effect]) -> str:
    """The words for outages that a fix has ended, with the needed Services that are still down."""
    needed = dict.fromkeys(bare_name(name) for each in effects if each.remains for name in each.remains.fails_with)
    if needed:
        return f"no outage of its own, but it still fails with {some_names([*needed])}"
    if guessed := dict.fromkeys(bare_name(name) for each in effects for name in each.after.may_fail_with):
        return f"no outage of its own, but it may fail with {some_names([*guessed])}"
    return "no pod stays missing" if all(effect.before.lacks_pods for effect in effects) else "no outage any more"


def acceptance(harm: Harm) -> str:
    """The option that accepts all outages of a row."""
    longest = max(FOREVER if each.stuck else each.seconds for each in harm.row.outcomes.values() if each.is_outage)
    return f'--accept "{harm.row.name}: any<={duration(longest) if longest < HOUR else FOR_GOOD}"'


def general_advice(result: DrillResult, findings: Sequence[Finding]) -> Iterator[str]:
    """One line for each fix that helps almost everywhere."""
    if harms := [harm for each in findings for harm in each if harm.is_general and not harm.expected]:
        fix, outage = harms[0].fix, (harms[0].row.name, harms[0].event.name)
        effect = next(each for each in (fix.effects if fix else ()) if (each.service, each.event) == outage)
        who, gain = _who([each.workload for each in harms]), f"{length(effect.before)} to {length(effect.after)}"
        yield f"For {who}: replacing pods 30s after their node fails (tolerations) shortens {gain}."
    if pauses := result.pauses:
        who, seconds = _who([each.workload for each in pauses]), duration(pauses[0].failing_seconds)
        yield f"For {who}: a preStop pause ends the errors (up to {seconds}) whenever a pod stops."


def _who(workloads: Sequence[str]) -> str:
    return bare_name(workloads[0]) if len(workloads) == 1 else counted(len(workloads), "workload")
