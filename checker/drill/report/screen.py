"""The report for the terminal. By default it fits one screen; `-v` and `--explain` leave nothing out."""

import sys
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from functools import cache, cached_property
from itertools import chain, takewhile

from clusterproof.checker.drill.model.notes import Note, Severity
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.report.commands import commands_for
from clusterproof.checker.drill.report.coverage import coverage_notes, coverage_text, missing_part
from clusterproof.checker.drill.report.finding_text import Wording, acceptance, pause_facts, pause_summary, the_same
from clusterproof.checker.drill.report.findings import Finding, Rank, Ranking, joined_findings
from clusterproof.checker.drill.report.headline import headline
from clusterproof.checker.drill.report.legend import harmless_events, legend
from clusterproof.checker.drill.report.needs import dependency_lines
from clusterproof.checker.drill.report.notes import joined, says, sentences, subjects, with_namespaces
from clusterproof.checker.drill.report.story import line_text
from clusterproof.checker.drill.report.table import table_of
from clusterproof.checker.drill.report.words import duration, paragraph, some_names
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.drill.rules.table import RULES
from clusterproof.checker.inputs.targets.omissions import choices, sentence
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.acceptance import accepted_lines
from clusterproof.checker.reports.terminal import PLAIN_WIDTH, Terminal
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text
from clusterproof.wording import counted, series

MAX_LINES = 40
SMALL = 4
"""Up to this number of Services, the default report tells stories and shows YAML."""
INDENT = 3
ALWAYS_SHOWN = ("defaults", "network-disk", "shared-file-system", "host-path", "date", "memory-headroom")
"""The rules whose assumptions the default report has, too."""
RISKS = ("near-memory-limit", "drain-pace")
"""The warnings that have a place of their own, so that no others crowd them out."""
UNREAD = "unread-kind"
"""The rule whose objects are named at the top, because they may be addresses."""
_WARNINGS = Severity.WARNING, Severity.QUESTION
MAX_SURPRISING, MAX_FINDINGS = 3, 4
"""The most findings of the default report: above the table, and in all."""

LEAST = {"rows": 2} | dict.fromkeys(
    ("lines", "findings", "advice", "now", "refused", "mistakes", "read", "accepted", "risks", "unread"), 1
)
"""The limits with which any report fits: for the lines of a paragraph, and for the items of each list; else 0."""
WISHES = (
    *({"lines": each, "summary": each} for each in (2, 3, 6, 9)),
    {"findings": 2, "rows": 3, "risks": 3, "read": 2},
    {"read": 4, "findings": 3, "rows": 4, "now": 3, "refused": 3, "lines": MAX_LINES, "mistakes": 2, "warnings": 1},
    {"rows": 6, "advice": 2, "now": 6, "mistakes": 4, "accepted": 4, "remarks": 1, "findings": MAX_FINDINGS},
    {"warnings": 2, "read": 9, "rows": 8, "pauses": 1, "risks": 6},
    {"warnings": 3, "advice": 3, "harmless": 1, "remarks": 4},
)
"""Higher limits, the most important first. Each is granted if the report still fits. summary: a finding's lines."""
FOR_SMALL_INPUTS = ({"fixes": 1, "stories": 1}, {"fixes": 3, "stories": 3})


class Screen:
    """The output of a drill for a terminal.

    verbose: whether nothing is left out.
    about: the rows to explain; empty for a report on all.
    """

    def __init__(
        self, *, result: DrillResult, terminal: Terminal, verbose: bool = False, about: Collection[str] = ()
    ) -> None:
        self._result, self._about, self._is_full = result, about, verbose or bool(about)
        self._ranking = ranking = Ranking(result)
        self._wording = Wording(ranking)
        self._rows = [row for row in result.all_rows if row.broken is None and (not about or row.name in about)]
        self._width = terminal.width if self._is_full else min(terminal.width, PLAIN_WIDTH)
        self._limits = defaultdict(lambda: sys.maxsize) if self._is_full else defaultdict(int, LEAST)
        explained = (e for e in ranking.findings if any(row.name in about for row in self._rows_of(e)))
        found = explained if about else (each for each in ranking.findings if self._is_full or not each.expected)
        self._findings = joined_findings(found, by_advice=self._is_full)
        told = [cell for each in _first(self._findings) for cell in each[0].cells]
        self._table = cache(lambda rows: table_of(self._rows, result.events, ranking.names, rows, told))

    @cached_property
    def _headline(self) -> str:
        return "" if self._about else headline(self._ranking)

    def _rows_of(self, finding: Finding) -> Iterator[ServiceResult]:
        own = (row for row in self._result.all_rows if finding.workload in row.workloads)
        return chain(own, finding.down, finding.guessed)

    def needs_fixes(self) -> set[str]:
        """The workloads whose fixes it may show."""
        findings = chain(*self._findings) if self._is_full else (each[0] for each in _first(self._findings))
        return {name for each in findings if each.cells or self._is_full for name in each.row.workloads}

    def text(self) -> str:
        """The whole report. A narrow terminal gets the same contents in more lines."""
        width, self._width = self._width, PLAIN_WIDTH
        wishes = () if self._is_full else WISHES + FOR_SMALL_INPUTS * (len(self._result.rows) <= SMALL)
        for key, limit in (wish for each in wishes for wish in each.items()):
            before, self._limits[key] = self._limits[key], limit
            if len(self._report().splitlines()) > MAX_LINES:
                self._limits[key] = before
        self._width = width
        return self._report()

    def preview(self) -> list[str]:
        """The first sentence and the table, for the time in which fixes are searched."""
        self._limits.update(wish for each in WISHES for wish in each.items())
        return [*self._paragraph(self._headline), "", *self._table(self._limits["rows"]).lines, ""]

    def _report(self) -> str:
        findings = [(each[0], [*self._finding(number, each)]) for number, each in enumerate(self._shown, 1)]
        count = len(_leading(self._shown))
        above, below = [lines for _, lines in findings[:count]], [lines for _, lines in findings[count:]] or [[]]
        below[0][:0] = [] if any(_is_surprising(each) for each, _ in findings[count:]) else self._heading_of_obvious()
        if not self._limits["fixes"]:
            above, below = [[*chain(*above)]], [[*chain(*below)]]
        sections = [self._opening(), *above, *self._answers(), *below, self._pauses(), self._ending()]
        return "\n\n".join("\n".join(lines) for lines in map(list, sections) if lines) + "\n"

    def _heading_of_obvious(self) -> list[str]:
        """The line above the findings that one pod or a missing probe explains, if there are several."""
        obvious = [each for group in self._findings for each in group if each.rank is Rank.OBVIOUS]
        if any(each[0].rank is Rank.OBVIOUS for each in self._shown):
            left = len(obvious) - sum(len(each) for each in self._shown if each[0].rank is Rank.OBVIOUS)
            more = f"; -v has {left} more" * bool(left)
            return [f"One pod, or no readiness probe ({len(obvious)} workloads{more}):"] * (len(obvious) > 1)
        names = some_names(map(self._wording.who, obvious))
        return self._paragraph(f"One pod, or no readiness probe (-v): {names}." * bool(obvious))

    def _paragraph(self, text: str, first: str = "", indent: int = 0, last: str = "") -> list[str]:
        lines = max(self._limits["lines"], self._limits["summary"] if first else 0)
        limit = lines * (1 if self._width >= PLAIN_WIDTH else 3)
        return paragraph(text, self._width, first.ljust(indent), indent, last, limit)

    def _list(self, key: str, *, flows: bool = False) -> Iterator[str]:
        """The first items of a list, and the number of the others. flows: they make one paragraph."""
        shown = self._lists[key][: self._limits[key]]
        left, texts = len(self._lists[key]) - len(shown), [" ".join(shown)] if flows else shown
        more = " (-v says more on what was read.)" if flows else f" (-v has {left} more.)"
        for number, text in enumerate(texts, 1):
            yield from self._paragraph(text, last=more if left and number == len(texts) else "")

    @cached_property
    def _lists(self) -> dict[str, list[str]]:
        """The texts of each list."""
        result, full, names = self._result, self._is_full, self._ranking.names
        coverage = result.coverage
        drilled = coverage_text(coverage) if result.request is not None and result.request.manifests else ""
        groups = (each for rule in ALWAYS_SHOWN for each in joined(n for n in result.notes if n.rule == rule))
        always = [says(*with_namespaces(each, result.namesakes)).strip() for each in groups]
        assumed = " ".join(["Assumed:", *always]) if always and not full else ""
        answers = sorted(result.answers, key=lambda answer: answer.state != "finding")  # expired acceptances first
        unchecked = self._notes(Severity.UNCHECKED)
        of_all = {
            "scope": [both] if len(both := f"{drilled} {assumed}".strip()) <= PLAIN_WIDTH else [drilled, assumed],
            "read": [text for each in coverage.folders for text in choices(each)],
            "unread": [] if full else [self._note(each) for each in unchecked if each[0].rule == UNREAD],
            "refused": [f"Refused: {sentence(each)}" for each in coverage.refused],
            "remarks": [*coverage_notes(coverage, verbose=full)],
            "accepted": [*accepted_lines(answers), *(f"{n.rule}, {n.accepted}" for n in result.notes if n.accepted)],
        }
        lists = {key: [] if self._about else texts for key, texts in of_all.items()} | {
            "now": [*map(self._note, self._notes(first=True))],
            "mistakes": [*map(self._note, self._notes(Severity.ERROR, Severity.MISTAKE))],
            "harmless": [" ".join(harmless_events(self._rows, result.events, names))],
            "needs": [*dependency_lines(result, names, self._about)] if full else [],
            "risks": [self._note(each) for each in self._notes(*_WARNINGS) if each[0].rule in RISKS],
            "pauses": [] if full else [*pause_summary(result)],
            "assumptions": [*map(self._note, self._notes(Severity.ASSUMPTION, Severity.UNCHECKED))] if full else [],
        }
        return {key: [*dict.fromkeys(filter(None, texts))] for key, texts in lists.items()}

    def _notes(self, *severities: Severity, first: bool = False) -> list[list[Note]]:
        """The groups of notes that the user has not accepted. first: those that stand above the headline."""
        own = {*self._about, *(name for row in self._rows for name in row.workloads)}
        return joined(
            note
            for note in self._result.notes
            if RULES[note.rule].comes_first == first and (first or note.severity in severities) and not note.accepted
            if not self._about or not own.isdisjoint(map(str, note.objects))
        )

    def _note(self, group: Sequence[Note]) -> str:
        return sentences(*with_namespaces(group, self._result.namesakes)) + f" [{group[0].rule}]" * self._is_full

    def _opening(self) -> Iterator[str]:
        """What is wrong now, the worst outage, what was drilled, and the mistakes that may explain the table."""
        yield from self._paragraph(missing_part(self._result.coverage))
        yield from self._list("now")
        yield from (line for text in (self._headline, *self._lists["scope"]) for line in self._paragraph(text))
        yield from (
            *self._list("read", flows=True),
            *self._list("unread"),
            *self._list("refused"),
            *self._list("mistakes"),
        )

    def _answers(self) -> tuple[Sequence[str], Sequence[str]]:
        """The table, and the lines below it."""
        table = self._table(None if self._is_full else self._limits["rows"])
        words = legend(self._rows, table.cells, verbose=self._is_full)
        words += [f"-v adds {series(table.hidden)}."] if table.hidden else []
        return table.lines, [*self._paragraph(" ".join(words)), *self._list("harmless"), *self._list("needs")]

    @property
    def _shown(self) -> list[list[Finding]]:
        return self._findings if self._is_full else _first(self._findings)[: self._limits["findings"]]

    def _finding(self, number: int, group: Sequence[Finding]) -> Iterator[str]:
        finding, wording, limits = group[0], self._wording, self._limits
        others = wording.others(group, with_places=self._is_full)
        earlier = [each[0] for each in self._shown[: number - 1]]
        same = f" {the_same(group, some_names(others))}" if others and not self._is_full else ""
        if finding.rank is Rank.NO_OUTAGE and any(each.rank is Rank.OBVIOUS for each in earlier[-1:]):
            yield "No outage:"  # which ends the heading of the obvious findings
        yield from self._paragraph(wording.summary(finding) + same, f"{number}. ", INDENT)
        for cell in finding.cells[:1] if number <= limits["stories"] else ():
            is_new = self._about or all(cell.event != other.event for each in earlier for other in each.cells[:1])
            is_told = not (cell.outcome.stuck and cell.outcome.grade is Grade.DOWN)  # the story is of the outage
            for line in cell.outcome.story if is_new and is_told else ():
                yield from self._paragraph(line_text(line), f"{duration(line.seconds):>9}", 11)
        advice = wording.advice(finding, with_template=limits["fixes"] > 0)
        for each in [each for each in advice if self._is_full or finding.cells or not each.fix][: limits["advice"]]:
            place = f" ({each.place})" * bool(each.place)
            whose = f" for {wording.who(finding)}" * (bool(same) and not each.fix)  # the others may have a fix
            yield from self._paragraph(f"{each.heading}{whose}{place}: {each.text}", indent=INDENT)
            if each.fix and number <= limits["fixes"]:
                tried = wording.tried(each.fix)
                yield from self._code(wording.yaml(each.fix))
                yield from self._paragraph(tried and f"Tried: {tried}", indent=INDENT)
        may_be_fine = finding.rank not in (Rank.BROKEN, Rank.NO_OUTAGE) and not (finding.expected or finding.row.lacks)
        if number <= limits["fixes"] and may_be_fine and any(each.fix is None for each in advice):
            yield from self._paragraph(f"If its outages are fine, pass {acceptance(finding.row)}.", indent=INDENT)
        # The default report says how to repeat a rollout or a drain only for a real cluster.
        is_real = any(note.rule == "date" for note in self._result.notes) and number <= limits["stories"]
        commands = commands_for(finding.row, self._result.only_nodes) if self._is_full or is_real else ()
        if code := self._code("\n".join(commands)):
            yield from (*self._paragraph("To try its rollout or drain on staging:", indent=INDENT), *code)
        if others and self._is_full:
            yield from self._paragraph(the_same(group, series(others)), indent=INDENT)

    def _code(self, yaml: str) -> list[str]:
        """YAML cannot be broken into lines, so the default report leaves it out if it is too wide."""
        lines = [f"{'':{INDENT + 2}}{printable(line)}" for line in yaml.splitlines()]
        return lines if self._is_full or max(map(len, lines), default=0) <= PLAIN_WIDTH else []

    def _pauses(self) -> Iterator[str]:
        own = {name for row in self._rows for name in row.workloads} if self._is_full else ()
        if pauses := [each for each in self._result.pauses if each.workload in own]:
            title, facts = pause_facts(pauses)
            yield from self._paragraph(title)
            for heading, text in facts:
                yield from self._paragraph(f"{heading}: {text}", indent=INDENT)
            yield from self._code(yaml_text(pauses[0].shown, "compact") if pauses[0].shown else "")

    @cached_property
    def _warnings(self) -> list[list[Note]]:
        """Those about a surprising finding come first, because they may explain it."""
        own = {name for each in _leading(self._findings) for name in (each[0].row.name, each[0].workload)}
        groups = (each for each in self._notes(*_WARNINGS) if each[0].rule not in RISKS)
        return sorted(groups, key=lambda group: own.isdisjoint(str(one) for note in group for one in note.objects))

    def _ending(self) -> Iterator[str]:
        """The lesser findings, the warnings, and what was not checked."""
        hidden = chain(*(each for each in self._findings if each not in self._shown))
        if left := [each for each in hidden if each.rank is not Rank.OBVIOUS]:
            but = ", but goes down" * (left[0].rank is Rank.SEVERAL_PODS and left[0].row.pods != 1)
            yield from self._more(
                len({e.workload for e in left}), "more affected workload", f"{self._wording.title(left[0])}{but}."
            )
        yield from (*self._list("risks"), *self._list("pauses"))
        told = [note for each in self._shown for note in self._wording.blocked(each[0])]
        groups = [group for group in self._warnings if not all(note in told for note in group)]
        shown, rest = groups[: self._limits["warnings"]], groups[self._limits["warnings"] :]
        yield from (line for group in shown for line in self._paragraph(self._note(group)))
        for group in rest[:1]:  # a title alone would be about every workload
            rule, names = RULES[group[0].rule], subjects(*with_namespaces(group, self._result.namesakes))
            is_certain = group[0].severity is rule.severity  # otherwise the title claims more than the note
            text = f"{rule.title} ({names})." if names and is_certain else says(*group)
            yield from self._more(len(rest), "more warning" if shown else "warning", text)
        yield from (*self._list("remarks"), *self._list("accepted"), *self._list("assumptions"))
        if not self._is_full:
            rules = (group[0].rule for group in self._notes(Severity.UNCHECKED))
            unchecked = dict.fromkeys(RULES[rule].title for rule in rules if rule != UNREAD)
            yield from self._paragraph(f"Not checked: {', '.join(unchecked)}." * bool(unchecked))
            name = self._ranking.names[self._shown[0][0].row.name] if self._shown and not self._limits["fixes"] else ""
            explain = f"--explain {name if len(name) <= 30 else 'NAME'} shows the timeline and the YAML. "
            yield from self._paragraph(f"{explain * bool(name)}-v shows everything.")

    def _more(self, count: int, noun: str, first: str) -> list[str]:
        return self._paragraph(f"{counted(count, noun)} (-v){', such as' * (count > 1)}: {first}")


def _is_surprising(finding: Finding) -> bool:
    return finding.rank < Rank.OBVIOUS and not finding.expected


def _leading(groups: Sequence[list[Finding]]) -> list[list[Finding]]:
    """The surprising findings at the beginning. In a running cluster, others may come after a more urgent one."""
    return [*takewhile(lambda each: _is_surprising(each[0]), groups)]


def _first(groups: Sequence[list[Finding]]) -> list[list[Finding]]:
    """The findings that the default report has if there is space."""
    surprising = _leading(groups)
    return [*surprising[:MAX_SURPRISING], *groups[len(surprising) :]][:MAX_FINDINGS]
