"""The full report for `--verbose`: every trace and verdict, the scope, counts, assumptions and warnings."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.text import trace_text
from clusterproof.checker.reports.acceptance import accepted_lines
from clusterproof.checker.reports.advice import next_steps, why_so_many
from clusterproof.checker.reports.coverage_rows import coverage_rows
from clusterproof.checker.reports.evidence_files import Evidence
from clusterproof.checker.reports.proof_basis import audit_lines, rests_on
from clusterproof.checker.reports.report_data import ReportData
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.checker.reports.words import in_files
from clusterproof.checker.results.coverage import PROVES_NOTHING, Coverage
from clusterproof.checker.results.reasons import NEVER_GIVEN, NO_CLAIM, joined_reasons, parts_of
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.statistics import statistics_rows
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.data_classes import frozen
from clusterproof.wording import counted, listed

FACTS_COLUMN = 16
VERDICT_COLUMN = 16
MAX_OBJECTS = 4
MAX_LEFT_OUT = 2
MAX_UNMERGED = 8


def details(outcome: ReportData) -> str:
    """The full report, for `--verbose`."""
    return _Details(outcome).text()


@frozen
class _Details:
    outcome: ReportData

    def text(self) -> str:
        """All sections; refuted properties come first, as on the first screen."""
        coverage = self.result.coverage
        sections = [
            [self._summary()],
            *([story] for story in self._stories()),
            *([run] for run in self._runs()),
            self._verdicts(),
            self._facts(),
            self._counts() if coverage is None else self._coverage(coverage),
            self._statistics() if self.outcome.statistics else (),
            self._assumptions_and_notes(),
            self._next(),
            [self.outcome.exit_line()],
        ]
        return "\n\n".join("\n".join(lines) for lines in map(list, sections) if lines) + "\n"

    @property
    def result(self) -> CheckResult:
        """The result of the check."""
        return self.outcome.result

    @property
    def subject(self) -> Subject:
        """The system that was checked."""
        return self.outcome.subject

    @property
    def terminal(self) -> Terminal:
        """The terminal for which the text is written."""
        return self.outcome.terminal

    @property
    def evidence(self) -> Evidence:
        """The files that were written."""
        return self.outcome.evidence

    # ---------------------------------------------------------------- scope
    def _facts(self) -> Iterator[str]:
        for heading, text in self.subject.facts:
            yield from self.terminal.row(heading, printable(text), FACTS_COLUMN, indent=2)

    # ---------------------------------------------------------------- verdicts
    def _verdicts(self) -> Iterator[str]:
        groups: dict[tuple[str, Verdict | None, str], list[PropertyResult]] = {}
        for one in self.result.properties:
            groups.setdefault((one.name, one.verdict, _explanation(one)), []).append(one)
        checked = [key for key in groups if key[1] is not None]
        column = VERDICT_COLUMN + max((len(name) for name, *_ in groups), default=0) + 3
        for key in checked:
            yield from self._verdict(groups[key], column)
        left_out = [key for key in groups if key[1] is None]
        if left_out and checked:
            yield ""
        for name, _, reason in left_out:
            objects = listed([one.object_name for one in groups[name, None, reason]], MAX_LEFT_OUT)
            text = printable(f"{reason}: {objects}" if objects else reason)
            lines = self.terminal.row(f"{'not checked':<{VERDICT_COLUMN}}{printable(name)}", text, column)
            yield from (self.terminal.paint(line, "dim") for line in lines)

    def _verdict(self, group: Sequence[PropertyResult], column: int) -> Iterator[str]:
        """The verdict, the property and its objects, with the explanation below them."""
        one = group[0]
        assert one.verdict is not None
        word = one.verdict.value
        objects = printable(listed([each.object_name for each in group], MAX_OBJECTS))
        lines = self.terminal.row(f"{word:<{VERDICT_COLUMN}}{printable(one.name)}", objects, column)
        yield self.terminal.paint(word, word) + lines[0][len(word) :]
        yield from lines[1:]
        for line in self.terminal.row("", printable(_explanation(one)), VERDICT_COLUMN + 2):
            yield self.terminal.paint(line, "dim" if one.verdict is Verdict.PROVED else "")

    # ---------------------------------------------------------------- stories
    def _stories(self) -> Iterator[str]:
        for one in self.result.properties:
            if one.verdict is Verdict.REFUTED:
                for trace in one.traces:
                    yield trace_text(trace, self.outcome.replay_command(trace), self.terminal.width).rstrip("\n")
                if not one.traces:
                    yield f"REFUTED {_name(one)}: {printable(one.reason)}"

    def _runs(self) -> Iterator[str]:
        """Runs that broke nothing, if requested."""
        for trace in self.result.coverage.runs if self.result.coverage is not None else ():
            yield trace_text(trace, "", self.terminal.width).rstrip("\n")

    # ---------------------------------------------------------------- counts and assumptions
    def _coverage(self, coverage: Coverage) -> Iterator[str]:
        for heading, text in coverage_rows(self.result, coverage):
            yield from self.terminal.row(heading, printable(text), FACTS_COLUMN, indent=2)
        yield from self._written_files()

    def _counts(self) -> Iterator[str]:
        result = self.result
        kept = [one for one in result.explorations if one.merged]
        parts = [
            counted(result.states, "state"),
            counted(result.transitions, "transition"),
            *([f"depth {result.depth}"] if len(kept) < len(result.explorations) else []),
            f"{result.seconds:.1f} s",
            f"{result.peak_mib:.0f} MiB",
            f"engine {result.engine}",
        ]
        if len(result.explorations) > 1:
            parts.insert(0, f"{len(result.explorations)} explorations")
        yield from self.terminal.row("searched", ", ".join(parts), FACTS_COLUMN, indent=2)
        whole = "this scope, complete up to reductions" if result.reduced else "all states of this scope"
        extent = f"not all states: {self.outcome.cut}" if self.outcome.cut else whole
        yield from self.terminal.row("", extent, FACTS_COLUMN, indent=2)
        for text in (*in_files(result.disk_bytes), *why_so_many(result, is_cluster=self.outcome.subject.is_cluster)):
            yield from self.terminal.row("", text, FACTS_COLUMN, indent=2)
        if kept:
            states = counted(sum(one.states for one in kept), "state")
            text = f"some orders of steps were left out: {states} kept"
            yield from self.terminal.row("", text, FACTS_COLUMN, indent=2)
        if result.symmetry != "none":
            text = f"states that differ only in the names of {result.symmetry} were merged"
            if result.full_states:
                text += f"; without merging: up to {counted(result.full_states, 'state')}"
            yield from self.terminal.row("", printable(text), FACTS_COLUMN, indent=2)
        if result.chance_missed:
            text = f"states were compared by fingerprint: one was missed with probability {result.chance_missed:.0e}"
            yield from self.terminal.row("", text, FACTS_COLUMN, indent=2)
        for text in rests_on(result):
            yield from self.terminal.row("rests on", text, FACTS_COLUMN, indent=2)
        for text in audit_lines(result):
            yield from self.terminal.row("audit", text, FACTS_COLUMN, indent=2)
        if result.verified:
            yield from self.terminal.row("verified", printable(result.verified), FACTS_COLUMN, indent=2)
        yield from self._written_files()

    def _written_files(self) -> Iterator[str]:
        if self.evidence.files:
            text = ", ".join(str(path) for path in self.evidence.files)
            yield from self.terminal.row("wrote", printable(text), FACTS_COLUMN, indent=2)
        if self.evidence.message:
            yield from self.terminal.row("", printable(self.evidence.message), FACTS_COLUMN, indent=2)

    def _statistics(self) -> Iterator[str]:
        for number, text in enumerate(statistics_rows(self.result.statistics)):
            yield from self.terminal.row("" if number else "functions", printable(text), FACTS_COLUMN, indent=2)
        for number, text in enumerate(self.result.unmerged[:MAX_UNMERGED]):
            yield from self.terminal.row("" if number else "more orders", printable(text), FACTS_COLUMN, indent=2)

    def _assumptions_and_notes(self) -> Iterator[str]:
        result = self.result
        sections = (
            ("assumed", self.outcome.assumed),
            ("accepted", [*accepted_lines(self.outcome.answers)]),
            ("warnings", self.outcome.warnings),
            ("not covered", list(result.marks_missing)),
            ("notes", list(result.diagnostics)),
            ("unused", self._unused_actions()),
        )
        for heading, lines in sections:
            for number, line in enumerate(lines):
                head = f"{'' if number else heading:<{FACTS_COLUMN - 2}}- "
                yield from self.terminal.row(head, printable(line), FACTS_COLUMN + 2, indent=2)

    def _unused_actions(self) -> list[str]:
        """Actions that never happened and give no warning, by component."""
        unused = _by_component(name for name in self.result.never_fired if name in self.subject.machinery)
        return [unused] if unused else []

    # ---------------------------------------------------------------- next steps
    def _next(self) -> Iterator[str]:
        steps = list(next_steps(self.subject, self.result, self.evidence, self.outcome.command))
        column = FACTS_COLUMN + max((len(command) for command, _ in steps), default=0) + 3
        for number, (command, text) in enumerate(steps):
            head = f"  {'' if number else 'next':<{FACTS_COLUMN - 2}}{printable(command)}"
            yield from ([f"{head}", *self.terminal.row("", text, FACTS_COLUMN + 2)] if column > 80
                        else self.terminal.row(head, text, column))  # fmt: skip

    def _summary(self) -> str:
        verdicts = [one.verdict for one in self.result.properties if one.verdict is not None]
        counts = [f"{verdicts.count(each)} {each.value}" for each in Verdict if each in verdicts]
        left_out = len(self.result.not_checked)
        counts += [f"{left_out} not checked"] if left_out else []
        return f"properties, counted for each object: {', '.join(counts) or 'none'}"


def _why_not(reason: str) -> str:
    """Why a property was not checked, in words for people who do not write properties."""
    words = {NO_CLAIM: "nothing to check", NEVER_GIVEN: "this never occurred"}
    return joined_reasons(words.get(part, part) for part in parts_of(reason))


def _explanation(one: PropertyResult) -> str:
    """The description of a PROVED property, or the reason for any other verdict."""
    if one.verdict is Verdict.PROVED:
        return one.doc
    if one.verdict is Verdict.UNDETERMINED and PROVES_NOTHING in parts_of(one.reason):
        return "no counterexample"
    if one.verdict is None and one.reason:
        return _why_not(one.reason)
    if one.verdict is Verdict.REFUTED and one.traces:
        broken = dict.fromkeys(f"after {counted(len(trace.steps), 'step')}: {_claim(trace)}" for trace in one.traces)
        return f"false {'; '.join(broken)}"
    return " ".join((one.reason or one.doc).split())


def _claim(trace: Trace) -> str:
    return (trace.why.says if trace.why else trace.says).rstrip(".")


def _name(one: PropertyResult) -> str:
    return printable(f"{one.name} [{one.object_name}]" if one.object_name else one.name)


def _by_component(names: Iterable[str]) -> str:
    """Actions by component; the component is the part before the last dot."""
    actions: dict[str, list[str]] = {}
    for name in names:
        component, _, action = name.rpartition(".")
        actions.setdefault(component, []).append(action)
    return "; ".join(f"{component}: {', '.join(listed)}" for component, listed in actions.items())
