"""The report for the terminal. By default it fits one screen; `-v` and `--explain` leave nothing out."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property

import attrs

from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.report.coverage import (
    assumed_sources,
    coverage_lines,
    coverage_notes,
    omission_notes,
    read_text,
    unsimulated,
)
from clusterproof.checker.k8s.drill.report.diagnostics import Describer
from clusterproof.checker.k8s.drill.report.findings import Finding
from clusterproof.checker.k8s.drill.report.legend import harmless_events, legend
from clusterproof.checker.k8s.drill.report.needs import dependency_lines
from clusterproof.checker.k8s.drill.report.note_diagnostics import LEVELS
from clusterproof.checker.k8s.drill.report.notes import joined, says, sentences, with_namespaces
from clusterproof.checker.k8s.drill.report.overview import Entry, entries_of, full_diagnostics, notes_on, outcome_text
from clusterproof.checker.k8s.drill.report.story import line_text
from clusterproof.checker.k8s.drill.report.table import table_of
from clusterproof.checker.k8s.drill.report.words import outage_text, short_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.reports.conclusion.acceptance import accepted_lines
from clusterproof.checker.reports.diagnostics.diagnostic import (
    Diagnostic,
    Level,
    block_lines,
    brief_lines,
    lines_of_others,
)
from clusterproof.checker.reports.terminal.layout import PLAIN_WIDTH, Terminal, wrapped
from clusterproof.checker.reports.terminal.passages import ASSUMED, NOT_CHECKED
from clusterproof.checker.request.omissions import choices, fixtures
from clusterproof.groups import grouped
from clusterproof.wording import duration, limited, listed

MAX_LINES = 40
MAX_BLOCKS = 3
"""The most causes that get more than a line. The question comes on top."""
MAX_OF_A_CODE = 3
MAX_TEXT_LINES = 3
MAX_CONTEXT_LINES = 9
EXTRA_LETTERS = (140, 70)
"""If the screen has room left, the names of affected workloads may exceed their line by this much."""
ALWAYS_SHOWN = (
    "defaults",
    "shared-file-system",
    "default-class",
    "bound-claim",
    "host-path",
    "node-repair",
    "date",
    "memory-headroom",
    "unmodelled-program",
)
"""The rules whose assumptions the default screen has, too."""
ONLY_NAMED = ("moving-tag", "pull-always", "scale-down-together", "no-prestop")
"""The codes that most manifests have. Beside an outage, the default screen only names them."""
GENERAL_LIMITS = ("capacity", "certificates", "proxy", "memory-use", "disk-use")
"""What most drills cannot check. The default screen says so only if it reports no outage."""


class Screen:
    """The default output. Each cause gets a line, and the first ones get a block while there is room."""

    def __init__(self, result: DrillResult, hint: str = "Details: --explain NAME, -v") -> None:
        self._result = result
        self._hint = hint
        self._entries = entries_of(result)
        self._has_outages = any(each.findings and not each.is_brief for each in self._entries)
        questions = [each for each in self._entries if each.diagnostic.level is Level.QUESTION]
        # Beside an outage, a question has to say what to write.
        self._question = [each for each in questions if each.diagnostic.details or not self._has_outages][:1]
        by_code = grouped((each.diagnostic.code, each) for each in self._entries)
        self._listed = [each for each in self._entries if self._is_listed(each, by_code[each.diagnostic.code])]
        self._leading = [each for each in self._listed if not each.is_brief and each not in self._question][:MAX_BLOCKS]
        self.context = [*filter(None, self._context_texts())]
        """What the answers leave out and rest on. The page has these sentences, too."""

    def _is_listed(self, entry: Entry, same_code: Sequence[Entry]) -> bool:
        if entry.diagnostic.level is Level.QUESTION:
            return entry in self._question
        if entry.findings:
            first = entry.findings[0]
            return not (first.expected or (self._has_outages and first.cause.code == "partial-recovery"))
        return entry in same_code[:MAX_OF_A_CODE] and not (self._has_outages and entry.diagnostic.code in ONLY_NAMED)

    def needs_fixes(self) -> set[str]:
        """The workloads whose fixes it may show."""
        return _workloads_of([each.findings[0] for each in self._leading if each.findings], self._result)

    def preview(self, terminal: Terminal) -> list[str]:
        """The first causes, for the time in which fixes are searched."""
        return [*(line for each in self._leading for line in brief_lines(each.diagnostic, terminal, 1)), ""]

    def text(self, terminal: Terminal) -> str:
        """The whole screen. A narrow terminal gets the same contents in more lines."""
        shown = self._listed[:MAX_LINES]
        blocks: dict[Entry, Diagnostic] = {}
        for entry in self._leading[:1]:  # the first block has its room before any further line
            self._expand(entry, [*dict.fromkeys((*shown[:MAX_BLOCKS], entry))], blocks)
        shown = [each for each in self._listed if each in shown or each in blocks]
        while not self._fits(shown, blocks) and (spare := [each for each in shown if each not in blocks]):
            harmless = [each for each in spare[MAX_BLOCKS:] if each.diagnostic.level is not Level.ERROR]
            shown.remove((harmless or spare)[-1])
        for entry in (*self._leading[1:2], *self._question, *self._leading[2:]):
            if entry in shown:
                self._expand(entry, shown, blocks)
        extra = next((each for each in EXTRA_LETTERS if self._fits(shown, blocks, each)), 0)
        terminal = attrs.evolve(terminal, width=min(terminal.width, PLAIN_WIDTH))
        return _joined(self._sections(shown, blocks, terminal, extra))

    def _expand(self, entry: Entry, shown: Sequence[Entry], blocks: dict[Entry, Diagnostic]) -> None:
        """Give an entry a block if that fits, if need be without its diff."""
        whole = entry.diagnostic
        short = attrs.evolve(whole, diffs=(), details=(*whole.details, ("diff", "in -v")))
        for form in (whole, short):
            if self._fits(shown, blocks | {entry: form}):
                blocks[entry] = form
                return

    def _fits(self, shown: Sequence[Entry], blocks: dict[Entry, Diagnostic], extra: int = 0) -> bool:
        return _joined(self._sections(shown, blocks, Terminal(), extra)).count("\n") <= MAX_LINES

    def _sections(
        self, shown: Sequence[Entry], blocks: dict[Entry, Diagnostic], terminal: Terminal, extra: int
    ) -> list[list[str]]:
        scale = 1 if terminal.width >= PLAIN_WIDTH else 3
        limit = MAX_TEXT_LINES * scale
        sections = [wrapped(read_text(self._result), terminal.width, limit), []]
        for entry in shown:
            if entry in blocks:
                sections += [
                    block_lines(blocks[entry], terminal, limit),
                    lines_of_others(entry.diagnostic, terminal, limit),
                ]
            else:
                sections[-1] += brief_lines(entry.diagnostic, terminal, limit, 0 if entry.is_brief else extra)
        if hidden := [each.diagnostic.code for each in self._entries if each not in shown]:
            sections[-1] += wrapped(f"More in -v: {listed(dict.fromkeys(hidden), 8)}", terminal.width, limit)
        context: list[str] = []
        for text in self.context:
            lines = wrapped(text, terminal.width, 2 * limit)
            context += lines if len(context) + len(lines) <= MAX_CONTEXT_LINES * scale else []
        ending = wrapped(f"{self.outcome} {self._hint}", terminal.width, limit)
        return [*sections, [*(terminal.paint(each, "dim") for each in context), *ending]]

    @cached_property
    def outcome(self) -> str:
        """The sum of the drill."""
        return outcome_text(self._result, self._entries)

    def passages(self) -> Iterator[tuple[str, str]]:
        """What is assumed and what is not checked, each with its heading."""
        result = self._result
        groups = (each for rule in ALWAYS_SHOWN for each in joined(n for n in result.notes if n.rule == rule))
        if assumed := [says(*with_namespaces(each, result.namesakes)).strip() for each in groups]:
            yield ASSUMED, " ".join(assumed)
        rules = dict.fromkeys(each.rule for each in result.notes if each.severity is Severity.UNCHECKED)
        left_out = ("unread-kind", *(GENERAL_LIMITS if self._has_outages else ()))
        if unchecked := [RULES[each].title for each in rules if each not in left_out]:
            yield NOT_CHECKED, f"{', '.join(unchecked)}."

    def _context_texts(self) -> Iterator[str]:
        """The most important first."""
        result = self._result
        yield from assumed_sources(result.coverage, verbose=False)
        yield unsimulated(result)
        yield from map(": ".join, self.passages())
        yield from (" ".join(one.text for one in choices(each)) for each in result.coverage.folders)
        yield from limited(_accepted(result), MAX_OF_A_CODE, "more accepted (-v)")
        # With --strict they are errors, and of many the first line says enough.
        if not result.is_strict and len(result.coverage.omitted) <= MAX_OF_A_CODE:
            yield from [*omission_notes(result.coverage, verbose=False)][:1]
        yield from fixtures(result.coverage.folders)


def explained_workloads(result: DrillResult, about: Collection[str]) -> set[str]:
    """The workloads whose fixes `--explain` shows for some rows."""
    return _workloads_of((finding for each in entries_of(result, about) for finding in each.findings), result)


def _workloads_of(found: Iterable[Finding], result: DrillResult) -> set[str]:
    return {name for each in found for name in result.by_name[each.typical[-1].row].workloads}


def full_text(result: DrillResult, terminal: Terminal, about: Collection[str] = ()) -> str:
    """Every diagnostic, the table and all assumptions. about: the rows to explain; empty for all."""

    def lines(texts: Iterable[str]) -> list[str]:
        return [line for text in texts for line in wrapped(text, terminal.width)]

    entries, describer = entries_of(result, about), Describer(result)
    names = short_names(result.by_name)
    rows = [row for row in result.all_rows if row.broken is None and (not about or row.name in about)]
    table = table_of(rows, result.events, names)
    below = [" ".join(legend(rows, table.cells)), " ".join(harmless_events(rows, result.events, names))]
    below.append(f"Events: {', '.join(each.name for each in result.events)}." if result.events else "")
    groups = joined(each for each in notes_on(result, about) if each.severity not in LEVELS and not each.accepted)
    assumed = [f"{sentences(*with_namespaces(each, result.namesakes))} [{each[0].rule}]" for each in groups]
    diagnostics = [each for entry in entries for each in full_diagnostics(entry, describer)]
    sections = [
        lines([read_text(result)]),
        *(part for each in diagnostics for part in (block_lines(each, terminal), lines_of_others(each, terminal))),
        *(lines(_steps(row, event, names[row.name])) for row in (rows if about else ()) for event in result.events),
        table.lines,
        lines([*below, *dependency_lines(result, names, about)]),
        lines(assumed),
    ]
    if not about:
        coverage = [*coverage_lines(result.coverage), *coverage_notes(result.coverage, verbose=True)]
        sections.append(lines([*coverage, *_accepted(result), outcome_text(result, entries)]))
    return _joined(sections)


def _steps(row: ServiceResult, event: Event, name: str) -> Iterator[str]:
    """The steps of a cell as its page has them, if the drill ran with scenes."""
    outcome = row.outcomes[event.name]
    if outcome.scenes:
        yield f"{outage_text(name, event, outcome.facts[0])}:"
        yield from (f"{duration(each.seconds):>7}  {line_text(each)}" for each in outcome.scenes[1:])


def _accepted(result: DrillResult) -> list[str]:
    """What the user accepts, and first what the user no longer does."""
    answers = sorted(result.answers, key=lambda answer: answer.state != "finding")
    notes = (f"{each.rule}, {each.accepted}" for each in result.notes if each.accepted)
    return [*dict.fromkeys((*accepted_lines(answers), *notes))]


def _joined(sections: Iterable[Sequence[str]]) -> str:
    return "\n\n".join("\n".join(lines) for lines in sections if lines) + "\n"
