"""The report for the terminal. By default it fits one screen; `-v` and `--explain` leave nothing out."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property
from textwrap import wrap

from attrs import evolve

from clusterproof.checker.drill.model.notes import Note, Severity
from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.report.commands import commands_for
from clusterproof.checker.drill.report.finding_text import Wording, acceptance, general_advice
from clusterproof.checker.drill.report.findings import Finding, Harm, findings_of
from clusterproof.checker.drill.report.headline import first_sentences
from clusterproof.checker.drill.report.legend import harmless_events, legend, missing_pods
from clusterproof.checker.drill.report.needs import dependency_lines
from clusterproof.checker.drill.report.notes import joined, says, sentences
from clusterproof.checker.drill.report.pauses import pause_facts, pause_title
from clusterproof.checker.drill.report.story import line_text
from clusterproof.checker.drill.report.table import Table, names_of, some_names, table_of
from clusterproof.checker.drill.report.words import duration
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.drill.rules.table import RULES
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.acceptance import accepted_lines
from clusterproof.checker.reports.terminal import PLAIN_WIDTH, Terminal
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text
from clusterproof.wording import counted

MAX_LINES = 40
SMALL = 4
"""Up to this number of Services, the default report tells stories and shows YAML."""
INDENT = 3
ALWAYS_SHOWN = ("defaults", "date", "memory-headroom")
"""The rules whose assumptions the default report has, too."""


@frozen(kw_only=True)
class Detail:
    """How much a report shows. None stands for no limit."""

    findings: int | None = 3
    stories: int | None = 0
    """The number of findings with their story."""
    fixes: int | None = 0
    """The number of findings with their YAML and its tried effect."""
    rows: int | None = 8
    items: int | None = 4
    """The limit for each list, such as the mistakes."""
    warnings: int | None = 3
    """The number of warnings and questions in full. The others are only named."""
    lines: int | None = 4
    """The limit for each paragraph. Those that matter most get more."""
    has_harmless_events: bool = True


EVERYTHING = Detail(findings=None, stories=None, fixes=None, rows=None, items=None, warnings=None, lines=None)
FOR_SMALL_INPUTS = (Detail(stories=3, fixes=3), Detail(stories=1, fixes=3), Detail(stories=1, fixes=1), Detail(fixes=1))
SHORTER_AND_SHORTER = tuple(
    Detail(findings=findings, rows=rows, items=items, warnings=warnings, lines=lines, has_harmless_events=rows == 8)
    for findings, rows, items, warnings, lines in (
        (3, 8, 4, 3, 4),
        (3, 7, 3, 3, 4),
        (3, 7, 2, 2, 4),
        (3, 6, 2, 1, 4),
        (3, 6, 1, 1, 3),
        (3, 6, 1, 0, 3),
        (3, 6, 1, 0, 2),
        (3, 4, 1, 0, 2),
        (2, 4, 1, 0, 2),
        (1, 2, 1, 0, 2),
        (1, 2, 1, 0, 1),
    )
)
"""The default report is the first of these that fits. The limits of the last one add up to less than MAX_LINES."""


class Screen:
    """The output of a drill for a terminal.

    verbose: whether nothing is left out.
    about: the rows to explain; empty for a report on all.
    """

    def __init__(
        self, *, result: DrillResult, terminal: Terminal, verbose: bool = False, about: Collection[str] = ()
    ) -> None:
        self._result, self._about, self._is_full = result, about, verbose or bool(about)
        self._names, self._wording = names_of(result.all_rows), Wording(result)
        self._rows = [row for row in result.all_rows if row.broken is None and (not about or row.name in about)]
        self._terminal_width = self._width = terminal.width if self._is_full else min(terminal.width, PLAIN_WIDTH)
        self._detail = EVERYTHING if self._is_full else SHORTER_AND_SHORTER[0]
        self._tables: dict[int | None, Table] = {}

    def text(self) -> str:
        """The whole report. A narrow terminal gets the same contents in more lines."""
        if not self._is_full:
            self._width = PLAIN_WIDTH
            for detail in (*FOR_SMALL_INPUTS * (len(self._result.rows) <= SMALL), *SHORTER_AND_SHORTER):
                self._detail = detail
                if len(self._report().splitlines()) <= MAX_LINES:
                    break
            self._width = self._terminal_width
        return self._report()

    def preview(self) -> list[str]:
        """The first sentence and the table, for the time in which fixes are searched."""
        return [*self._paragraph(first_sentences(self._result)), "", *self._table().lines, ""]

    def _report(self) -> str:
        findings = [[*self._finding(number, each)] for number, each in enumerate(self._shown, 1)]
        if not self._is_full and not self._detail.fixes:
            findings = [[line for each in findings for line in each]]
        table = self._table()
        sections = [self._opening(), table.lines, self._below(table), *findings, self._pauses(), self._ending()]
        return "\n\n".join("\n".join(lines) for lines in map(list, sections) if lines) + "\n"

    def _paragraph(self, text: str, first: str = "", indent: int = 0, last: str = "", more: int = 0) -> list[str]:
        """A text in lines, between `first` and `last`. Only the full report keeps long words whole.

        more: the number of lines that it may have beyond the limit.
        """
        return wrap(
            printable(text) + last,
            max(self._width, 40),
            initial_indent=first.ljust(indent),
            subsequent_indent=" " * indent,
            break_on_hyphens=False,
            break_long_words=not self._is_full,
            max_lines=self._detail.lines and max(self._detail.lines + more, 1),
            placeholder=f" ...{last}",
        )

    def _list(self, texts: Iterable[str], extra: int = 0, more: int = 0) -> Iterator[str]:
        """The first of some paragraphs, and the number of the others. extra: how many more than usual are shown."""
        found = [*filter(None, texts)]
        shown = found[: None if self._detail.items is None else self._detail.items + extra]
        for number, text in enumerate(shown, 1):
            is_cut = number == len(shown) < len(found)
            yield from self._paragraph(text, last=f" (-v has {len(found) - number} more.)" * is_cut, more=more)

    def _notes(self, *severities: Severity, first: bool = False) -> list[list[Note]]:
        """The groups of notes that the user has not accepted. first: those that stand above the headline."""
        subjects = {*self._about, *(name for row in self._rows for name in row.workloads)}
        return joined(
            note
            for note in self._result.notes
            if RULES[note.rule].comes_first == first and (first or note.severity in severities) and not note.accepted
            if not self._about or not subjects.isdisjoint(map(str, note.objects))
        )

    def _opening(self) -> Iterator[str]:
        """What is wrong now, the worst outage, what was drilled, and the mistakes that may explain the table."""
        result, coverage = self._result, self._result.coverage
        yield from self._paragraph(coverage.headline, more=1)
        yield from self._list((self._note(group) for group in self._notes(first=True)), extra=2, more=1)
        if not self._about:
            yield from self._paragraph(first_sentences(result), more=1)
            is_own = result.request is not None and result.request.manifests
            lines = coverage.first_lines(verbose=self._is_full) if is_own else ("",)
            drilled, *read = [*lines][bool(coverage.headline) :]
            always = [says(note).strip() for rule in ALWAYS_SHOWN for note in result.notes if note.rule == rule]
            assumed = " ".join(["Assumed:", *always]) if always and not self._is_full else ""
            both = f"{drilled} {assumed}".strip()
            yield from self._list([both] if len(both) <= PLAIN_WIDTH else [drilled, assumed], extra=1)
            yield from self._list(read, extra=1)
        yield from self._list(map(self._note, self._notes(Severity.ERROR, Severity.MISTAKE)), more=1)

    def _note(self, group: Sequence[Note]) -> str:
        return sentences(*map(self._with_namespace, group)) + f" [{group[0].rule}]" * self._is_full

    def _with_namespace(self, note: Note) -> Note:
        """As in the table, the subject has its namespace where the name alone means several."""
        if not note.objects or self._namesakes[note.objects[0].kind, note.objects[0].name] < 2:
            return note
        subject, *others = note.objects
        return evolve(note, objects=(evolve(subject, name=qualified(subject.namespace, subject.name)), *others))

    @cached_property
    def _namesakes(self) -> Counter[tuple[str, str]]:
        return Counter((each.kind, each.metadata.name) for each in self._result.written)

    def _table(self) -> Table:
        limit = self._detail.rows
        if limit not in self._tables:
            self._tables[limit] = table_of(self._rows, self._result.events, self._names, limit)
        return self._tables[limit]

    def _below(self, table: Table) -> Iterator[str]:
        result, hidden = self._result, [" ".join(each.heading) for each in table.hidden]
        more = f" -v adds {hidden[0]!r}." if len(hidden) == 1 else f" -v adds {len(hidden)} columns." * bool(hidden)
        yield from self._paragraph(legend(self._rows, table.cells, result.drawn, verbose=self._is_full), last=more)
        if self._detail.has_harmless_events:
            yield from self._paragraph(" ".join(harmless_events(self._rows, result.events, self._names)))
        if self._is_full:
            yield from self._list(dependency_lines(result, self._names, self._about))

    @cached_property
    def _findings(self) -> list[Finding]:
        found = findings_of(self._result, by_advice=self._is_full)
        return [own for each in found if (own := [harm for harm in each if self._concerns(harm)])]

    def _concerns(self, harm: Harm) -> bool:
        return not self._about or any(row.name in self._about for row in (harm.row, *harm.down, *harm.guessed))

    @property
    def _ranked(self) -> list[Finding]:
        return [each for each in self._findings if self._is_full or not (each[0].is_general or each[0].expected)]

    @property
    def _shown(self) -> list[Finding]:
        return self._ranked[: self._detail.findings]

    def _finding(self, number: int, finding: Finding) -> Iterator[str]:
        harm, wording, detail = finding[0], self._wording, self._detail
        others = wording.others(finding)
        same = f" The same cause affects {some_names([*others])}." if others and not self._is_full else ""
        yield from self._paragraph(wording.summary(harm) + same, f"{number}. ", INDENT, more=2)
        is_new = all(each[0].event != harm.event for each in self._shown[: number - 1]) or bool(self._about)
        if is_new and number <= (number if detail.stories is None else detail.stories):
            for line in harm.outcome.story if harm.row.broken is None else ():
                yield from self._paragraph(line_text(line), f"{duration(line.seconds):>9}", 11)
        for heading, text in wording.advice(harm)[: detail.items]:
            place = wording.place(harm, with_template=detail.fixes != 0)
            yield from self._paragraph(f"{heading}{f' ({place})' * bool(place)}: {text}", indent=INDENT, more=2)
        if number <= (number if detail.fixes is None else detail.fixes):
            if harm.fix is not None:
                yield from self._code(wording.yaml(harm.fix))
                yield from self._paragraph(f"Tried: {wording.tried(finding)}.", indent=INDENT)
            elif not harm.expected and harm.outcome.is_outage and not (harm.row.broken or harm.row.lacks):
                yield from self._paragraph(f"If this is fine, pass {acceptance(harm)}.", indent=INDENT)
        yield from self._commands(number, harm)
        if others and self._is_full:
            yield from self._paragraph(f"The same cause affects {', '.join(others.values())}.", indent=INDENT)

    def _commands(self, number: int, harm: Harm) -> Iterator[str]:
        """How to repeat a rollout or a drain, once for each row. The default report says so only for a real cluster."""
        result, is_new = self._result, all(each[0].row != harm.row for each in self._shown[: number - 1])
        is_real = any(note.rule == "date" for note in result.notes) and number <= (self._detail.stories or 0)
        lines = [*commands_for(harm.row, result.only_nodes)] if is_new and (self._is_full or is_real) else []
        if code := self._code("\n".join(lines)):
            yield from (*self._paragraph("To repeat it on staging:", indent=INDENT), *code)

    def _code(self, yaml: str) -> list[str]:
        """YAML cannot be broken into lines, so the default report leaves it out if it is too wide."""
        lines = [f"{'':{INDENT + 2}}{printable(line)}" for line in yaml.splitlines()]
        return lines if self._is_full or max(map(len, lines), default=0) <= PLAIN_WIDTH else []

    def _pauses(self) -> Iterator[str]:
        own = {name for row in self._rows for name in row.workloads}
        if pauses := [each for each in self._result.pauses if self._is_full and each.workload in own]:
            yield from self._paragraph(pause_title(pauses))
            for heading, text in pause_facts(pauses):
                yield from self._paragraph(f"{heading}: {text}", indent=INDENT)
            yield from self._code(yaml_text(pauses[0].shown, "compact") if pauses[0].shown else "")

    def _ending(self) -> Iterator[str]:
        """The lesser findings, the general advice, the warnings, and what was not checked."""
        result, full = self._result, self._is_full
        if left := self._ranked[len(self._shown) :]:
            titles = "; ".join(self._wording.title(each[0]) for each in left)
            yield from self._paragraph(f"{counted(len(left), 'more finding')}: {titles}.", more=-2)
        yield from () if full else self._list(general_advice(result, self._findings), extra=1)
        yield from self._warnings()
        if self._about:
            yield from self._list(map(self._note, self._notes(Severity.ASSUMPTION, Severity.UNCHECKED)))
            return
        if self._detail.warnings != 0:
            yield from self._list([*missing_pods(result, self._names), *result.coverage.notes(verbose=full)])
        yield from self._list(self._accepted())
        if full:
            yield from self._list(map(self._note, self._notes(Severity.ASSUMPTION, Severity.UNCHECKED)))
            return
        if unchecked := dict.fromkeys(RULES[group[0].rule].title for group in self._notes(Severity.UNCHECKED)):
            yield from self._paragraph(f"Not checked: {', '.join(unchecked)}.")
        yield from self._hint()

    def _warnings(self) -> Iterator[str]:
        told = [note for each in self._shown for note in self._wording.blocked(each[0])]
        groups = [g for g in self._notes(Severity.WARNING, Severity.QUESTION) if not all(note in told for note in g)]
        shown = groups[: self._detail.warnings]
        yield from (line for group in shown for line in self._paragraph(self._note(group)))
        if titles := [*dict.fromkeys(RULES[group[0].rule].title for group in groups[len(shown) :])]:
            more = counted(len(groups) - len(shown), "more warning" if shown else "warning")
            yield from self._paragraph(f"{more} (-v){', such as' * (len(titles) > 1)}: {titles[0]}.")

    def _accepted(self) -> list[str]:
        """The acceptances, those that have expired first."""
        notes = (f"{note.rule}, {note.accepted}" for note in self._result.notes if note.accepted)
        answers = sorted(self._result.answers, key=lambda answer: answer.state != "finding")
        return [*accepted_lines(answers), *dict.fromkeys(notes)]

    def _hint(self) -> list[str]:
        first: ServiceResult | None = next((each[0].row for each in self._shown), None)
        name = self._names[first.name] if first and not self._detail.fixes else ""
        name = name if len(name) <= 30 else "NAME"
        explain = f"--explain {name} tells the story and shows the YAML. " if name else ""
        return self._paragraph(f"{explain}-v shows everything.")
