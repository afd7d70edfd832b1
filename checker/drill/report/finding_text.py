"""The words for a finding: its cause, what it takes down, and what to do."""

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.model.notes import Note
from clusterproof.checker.drill.model.outcome import FOREVER, HOUR, Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import Effect, MissingPause, ProposedFix
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.report.findings import Finding, Harm, Ranking
from clusterproof.checker.drill.report.needs import NEEDED_FOR
from clusterproof.checker.drill.report.notes import says
from clusterproof.checker.drill.report.story import diagnosis_of, question_of
from clusterproof.checker.drill.report.values_to_set import values_to_set
from clusterproof.checker.drill.report.words import duration, length, outage_text, short_names, some_names
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency, Origin
from clusterproof.checker.reports.accepted import FOR_GOOD
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence, Twice
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text
from clusterproof.models.kubernetes.setup.workloads import bare_name
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import counted, series

MAX_NAMED = 2
"""More addresses or Services than this are counted."""

_HAS = {
    "second-pod": "has one pod",
    "more-instances": "has one pod",
    "readiness-probe": "has no readiness probe",
    "readiness-gate": "has no readiness gate, so old pods go before new ones get requests",
}
"""The causes that are no sentences, by the rule of their fix."""
_NO_SECOND_POD = {
    Twice.FORBIDDEN: ".",
    Twice.STOPS_FIRST: ". If old and new pods may run side by side, remove that and drill again.",
    Twice.OF_AN_OPERATOR: ": raise the number of pods in the operator's object.",
    Twice.HAS_DATA: ", so more pods help only if it replicates its data.",
}
"""What follows the evidence against a second pod."""
_BAD_RELEASE = "old pods have to stay until a readiness probe of the application itself finds that new ones work."


class Wording:
    """Describes the findings of one result."""

    def __init__(self, ranking: Ranking) -> None:
        self._result, self._names = ranking.result, ranking.names
        self._workloads = short_names(name for row in self._result.all_rows for name in row.workloads)

    def who(self, harm: Harm) -> str:
        """The workload, or the row if the problem is the row's."""
        if isinstance(harm.cause, ProposedFix | Evidence):
            return self._workloads[harm.workload].partition("/")[2]
        return self._names[harm.row.name]

    def title(self, harm: Harm) -> str:
        """The cause in a sentence, without its full stop."""
        who, row = self.who(harm), harm.row
        match harm.cause:
            case ProposedFix(rule=rule, cause=cause):
                return f"{who} {_HAS[rule]}" if rule in _HAS else f"{who}: {cause[0].lower()}{cause[1:]}"
            case Evidence():
                return f"{who} has one pod"
            case Reason(kind=Why.FAILING_NOW):
                return f"{who} is down now"
            case Reason() if row.broken:
                return f"{who} never {'answers' if row.takes_requests else 'runs'}"
            case Reason() if row.is_address:
                return f"{who} may never answer"
            case Reason(placements=placements):
                return f"{who} {'may have' if placements else 'has'} too few pods"
        event = " ".join(harm.event.heading)
        return f"{who} blocks the {event}" if harm.outcome.stuck else f"{who} goes down ({event})"

    def summary(self, harm: Harm) -> str:
        """The cause, and what it takes down."""
        title, shown = self.title(harm) + f" ({harm.expected})" * bool(harm.expected), self._names[harm.row.name]
        if isinstance(harm.cause, Reason):
            first = f"{title}: {'; '.join(diagnosis_of(harm.cause).happened).rstrip('.')}."
            return " ".join([first, *self._reach(harm)]) if harm.row.broken else first
        if harm.cause and (harm.outcome.stuck or Ref.named(harm.row.name).name == bare_name(harm.workload)):
            shown = "It"
        elif harm.cause and harm.row.sort == "Service":
            shown = f"Its Service {shown}"
        found = [*[f"{title}."] * bool(harm.cause), f"{outage_text(shown, harm.event, harm.outcome)}."]
        if harm.row.needed > 1 and harm.outcome.seconds:
            found.append(f"It is assumed to need a quorum of {harm.row.needed} pods.")
        return " ".join([*found, *self._reach(harm)])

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
            parts += [f"{len(names)} {many}"] if len(names) > MAX_NAMED or len("".join(names[1:])) > 20 else names
        return series(parts)

    def advice(self, harm: Harm, *, with_template: bool = True) -> list[tuple[str, str, str]]:
        """What to do: each with a heading, the place to edit, and a text."""
        if isinstance(harm.cause, Reason):
            fixes = [*map(SuggestedChange.of, diagnosis_of(harm.cause).change)]
            whose = (f"{each.object_name}: " * (each.object_name not in ("", harm.row.name)) for each in fixes)
            return [
                ("Fix", each.place, f"{who}{each.text.rstrip('.')}.") for each, who in zip(fixes, whose, strict=True)
            ]
        heading, text = self._advice(harm)
        return [(heading, self.place(harm, with_template=with_template), text)] if text else []

    def _advice(self, harm: Harm) -> tuple[str, str]:
        twice = f"--twice {self.who(harm)}"
        match harm.cause:
            case ProposedFix() as fix if _asks_for_a_second_pod(fix):
                return "Question", f"may two pods run at once? If so, add a pod. {twice} drills it with two."
            case ProposedFix() as fix if question_of(fix):
                return "Question", f"{question_of(fix)} If so, {fix.what_to_do}."
            case ProposedFix() as fix:
                return "Fix", fix.what_to_do + (f". That is safe, because {fix.evidence}." if fix.evidence else ".")
            case Evidence(answer=answer, reason=reason, detail=detail):
                more = f" If it keeps no data, pass {twice}." * bool(detail)
                return "No simple fix", reason + f" ({detail})" * bool(detail) + _NO_SECOND_POD[answer] + more
        if harm.row.lacks is not None and harm.row.lacks.kind is Why.FAILING_NOW:
            return "Fix", "repair its pods that are not ready. --healthy shows what remains then."
        if self._result.only_nodes:  # fixes are searched only on request, because the answer has to be quick
            return "", ""
        if harm.event.release == "bad":
            return "No simple fix", _BAD_RELEASE
        return "No fix", "none was tried." if self._result.is_interrupted else "no known patch ends this."

    def place(self, harm: Harm, *, with_template: bool = True) -> str:
        """The place to edit; empty for input from a program, and for a defect, whose advice names its own places."""
        source, field = self._result.places(harm.workload, harm.fix)
        if source.file.startswith("-") or isinstance(harm.cause, Reason):
            return ""
        template = f", for {field}" * (with_template and field.file != source.file)
        return f"{source.key} in {source}{template}" if source.key else str(source)

    def others(self, finding: Finding, *, with_places: bool) -> list[str]:
        """The other workloads with the same cause."""
        found = {who: each for each in finding if (who := self.who(each)) != self.who(finding[0])}
        return [f"{who} ({at})" if with_places and (at := self.place(each)) else who for who, each in found.items()]

    def tried(self, fix: ProposedFix) -> str:
        """What a fix does in each event, and whether anything gets worse; empty if it works only with others."""
        gains: dict[tuple[str, str], list[str]] = {}
        for event in self._result.events:
            if own := [effect for effect in fix.effects if effect.event == event.name]:
                gains.setdefault(_gain(own, [*map(self._result.after, own)]), []).append(" ".join(event.heading))
        parts = [f"{gain} ({', '.join(names)}){but}" for (gain, but), names in gains.items()]
        is_complete = not question_of(fix) and all(each.after.badness <= each.before.badness for each in fix.effects)
        return f"it {'; '.join(parts)}.{' Nothing gets worse.' * is_complete}" if parts else ""

    def yaml(self, fix: ProposedFix) -> str:
        """The fix as YAML to paste: into the values of a chart if they can make it, else into the manifest."""
        if _asks_for_a_second_pod(fix):
            return ""
        if values := values_to_set(fix, self._result.written):
            return yaml_text(values, "compact" if any(isinstance(e, dict | list) for e in values.values()) else "block")
        return yaml_text(fix.shown, "compact")


def _asks_for_a_second_pod(fix: ProposedFix) -> bool:
    """Whether nothing says that a second pod is safe. Then the report shows no YAML that somebody might paste."""
    return fix.rule == "second-pod" and not fix.evidence and bool(fix.question)


def _evidence(edge: Dependency) -> str:
    who = bare_name(edge.workload)
    if edge.is_certain:
        return f"{who} needs it {NEEDED_FOR[edge.purpose]}"
    words = {Origin.NAME: "a guess from their names", Origin.CONFIGURATION: f"{who} names it in {edge.evidence}"}
    return words.get(edge.origin, f"{who}: {edge.evidence}")


def _gain(effects: Sequence[Effect], left: Sequence[Outcome]) -> tuple[str, str]:
    """What a fix does in one event, and the words for the needed Services that are still down."""
    worst = max(effects, key=lambda each: each.after.badness)
    if worst.after.badness[0]:
        verb = "worsens" if worst.after.badness > worst.before.badness else "shortens"
        return f"{verb} {length(worst.before)} to {length(worst.after)}", ""
    if needed := some_names(bare_name(name) for each in left if each.is_outage for name in each.fails_with):
        return "ends its own outages", f", but it still fails with {needed}"
    if guessed := some_names(bare_name(name) for each in left for name in each.may_fail_with):
        return "ends its own outages", f", but it may still fail with {guessed}"
    return "brings all pods back" if all(each.before.lacks_pods for each in effects) else "ends the outages", ""


def acceptance(harm: Harm) -> str:
    """The option that accepts all outages of a row."""
    longest = max(FOREVER if each.stuck else each.seconds for each in harm.row.outcomes.values() if each.is_outage)
    return f'--accept "{harm.row.name}: any<={duration(longest) if longest < HOUR else FOR_GOOD}"'


def general_advice(harms: Sequence[Harm], pauses: Sequence[MissingPause]) -> Iterator[str]:
    """One line for each fix that helps almost everywhere."""
    harms = [each for each in harms if each.is_general and not each.expected]
    for harm in harms[:1]:
        after = (e.after for e in (harm.fix.effects if harm.fix else ()) if e.before == harm.outcome)
        gain = f"{length(harm.outcome)} to {length(next(after, harm.outcome))}"
        yield f"For {_who(harms)}: leaving a lost node sooner (tolerationSeconds: 30) shortens {gain}."
    if pauses:
        seconds = duration(pauses[0].failing_seconds)
        yield f"For {_who(pauses)}: a preStop pause ends the errors (up to {seconds}) whenever a pod stops."


def pause_facts(pauses: Sequence[MissingPause]) -> tuple[str, list[tuple[str, str]]]:
    """The title for missing pauses, and headings with their texts: what happens, who else needs one, and the fix."""
    worst, seconds = pauses[0], duration(pauses[0].failing_seconds)
    short = "" if all(each.failing_seconds == each.sender.delay for each in pauses) else ", or a short one"
    others = ", ".join(f"{bare_name(each.workload)} ({each.source}, {each.pause_seconds}s)" for each in pauses[1:])
    return f"{_who(pauses)} {'have' if others else 'has'} no preStop pause{short}.", [
        ("Why", f"a proxy or load balancer sends requests to a stopped pod for up to {seconds}. This fails no build."),
        *[("Also", f"{others}.")] * bool(others),
        ("Fix", f"{worst.what_to_do}, in {bare_name(worst.workload)} ({worst.source})."),
    ]


def _who(found: Sequence[Harm] | Sequence[MissingPause]) -> str:
    return bare_name(found[0].workload) if len(found) == 1 else counted(len(found), "workload")
