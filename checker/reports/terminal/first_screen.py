"""The first screen of a check: what is wrong, why, and what to change; then the rest, the scope and next steps."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from clusterproof.assumption_kinds import DetailLine, SourceAssumption, SpecificAssumption
from clusterproof.checker.check.obligations import skipped_without_warning
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.phrases import reasons
from clusterproof.checker.render.text import execution_lines, trace_text
from clusterproof.checker.reports.conclusion.acceptance import accepted_lines
from clusterproof.checker.reports.conclusion.broken_now import HEADING, broken_now_lines, is_only_broken_now
from clusterproof.checker.reports.conclusion.mistakes import mistake_sections
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.conclusion.unread import unknown_pod_lines
from clusterproof.checker.reports.diagnostics.findings import COLUMN, finding_sections, findings, headline
from clusterproof.checker.reports.terminal.advice import next_steps, why_so_many
from clusterproof.checker.reports.terminal.coverage_rows import frequency_rows
from clusterproof.checker.reports.terminal.event_table import event_table, unrecovered_sections
from clusterproof.checker.reports.terminal.proof_basis import (
    audit_lines,
    basis_in_plain_words,
    between_timers,
    merged_limits,
    notes_on_names,
)
from clusterproof.checker.reports.terminal.scenario_lines import scenario_lines
from clusterproof.checker.reports.words import in_files
from clusterproof.checker.results.cell import NOT_ASKED, SIMULATED, UNCHANGED
from clusterproof.checker.results.coverage import PROVES_NOTHING
from clusterproof.checker.results.reasons import Growth, StatesSeen, joined_reasons, parts_of
from clusterproof.checker.results.result import PropertyResult, but
from clusterproof.checker.results.stop_reason import ALL_DECIDED, FIRST_REFUTATION, BoundReached, StoppedBy, stopped_by
from clusterproof.checker.results.trace import ERROR_KIND
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.wording import counted, limited, listed, series, with_object

MAX_GROUPS = 3
MAX_NAMES = 5
MAX_ASSUMED = 3
MAX_FREQUENCIES = 10
MAX_ROWS = 15
MAX_NEXT_STEPS = 2
UNTIL_SIMULATED = "only until a simulation showed the failure"

_BOUNDS: Mapping[StoppedBy | None, str] = {
    StoppedBy.STATES: "states",
    StoppedBy.DEPTH: "depth",
    StoppedBy.SECONDS: "seconds",
}
"""The names that `--bound` takes."""


def first_screen(outcome: ReportData) -> str:
    """The short report; `details` has everything."""
    failing, warning = (
        [*mistake_sections(outcome.judgement.mistakes, outcome.terminal, failing=each)] for each in (True, False)
    )
    if outcome.subject.part and outcome.subject.is_idle:
        return _joined([*failing, *warning, [f"part {outcome.subject.part.description}"], [outcome.exit_line()]])
    if {each.word for each in outcome.result.cells} - {NOT_ASKED} == {UNCHANGED}:
        rows = [
            ("assumed", _about_sources(outcome)),
            ("warning", _first_lines(outcome.subject.file_warnings)),
            ("accepted", [*accepted_lines(outcome.answers)]),
        ]
        return _joined([*failing, *warning, [*outcome.terminal.rows(rows, COLUMN), outcome.exit_line()]])
    runs = outcome.result.coverage.runs if outcome.result.coverage is not None else ()
    sections = [
        *([trace_text(run, "", outcome.terminal.width).rstrip()] for run in runs),
        [*broken_now_lines(outcome.subject.contradictions, outcome.answers, outcome.terminal)],
        *failing,
        *unrecovered_sections(outcome, limit=1),
        *_refuted(outcome),
        *_errors(outcome),
        *_undetermined(outcome),
        *warning,
        [*(_above_table(outcome) if outcome.has_table else _others(outcome))],
        [*event_table(outcome, MAX_ROWS)],
        [*outcome.terminal.rows(_scope(outcome), COLUMN), *_next(outcome)],
        [outcome.exit_line()],
    ]
    return _joined(sections)


def _joined(sections: Iterable[Sequence[str]]) -> str:
    return "\n\n".join("\n".join(line.rstrip() for line in lines) for lines in sections if lines) + "\n"


def _refuted(outcome: ReportData) -> Iterator[list[str]]:
    """What the dump itself refutes has no trace, and its reason stands in the list of what is broken now."""
    subject, terminal = outcome.subject, outcome.terminal
    by_dump = grouped((is_only_broken_now(e.reason, subject.contradictions), e) for e in outcome.judgement.unexpected)
    for name, objects in grouped(each.key for each in by_dump.get(True, ())).items():
        rows = [("happened", [f"The dump shows this without any search. See {HEADING} above."])]
        yield [*headline(terminal, Verdict.REFUTED, name, objects), *terminal.rows(rows, COLUMN)]
    yield from finding_sections(findings(by_dump.get(False, ())), terminal, subject.applied)


def _by_reason(outcome: ReportData, verdict: Verdict | None) -> dict[str, list[PropertyResult]]:
    """The properties with a verdict, by reason. The number of states in a reason is ignored."""
    groups: dict[str, list[PropertyResult]] = {}
    for one in outcome.result.properties:
        if one.verdict is verdict:
            groups.setdefault(_without_counts(one.reason), []).append(one)
    return groups


def _without_counts(reason: str) -> str:
    return joined_reasons(part for part in parts_of(reason) if not isinstance(part, StatesSeen))


def _errors(outcome: ReportData) -> Iterator[list[str]]:
    for reason, found in _by_reason(outcome, Verdict.ERROR).items():
        names = listed(dict.fromkeys(one.name for one in found), MAX_NAMES)
        traces = [trace for one in found for trace in one.traces if trace.kind == ERROR_KIND]
        if not traces:
            yield _with_reason(outcome, Verdict.ERROR, names, reason)
        for trace in traces:
            yield [
                *headline(outcome.terminal, Verdict.ERROR, trace.property_name, []),
                *outcome.terminal.rows([*reasons(trace), ("undecided", [names])], COLUMN),
                *execution_lines(trace, outcome.terminal.width, {}),
            ]


def _open_properties(outcome: ReportData) -> Iterator[tuple[str, list[str]]]:
    """A property has several verdicts if it is about several objects. It is listed once, and not if one is REFUTED."""
    already_shown = {one.name for one in outcome.result.properties if one.verdict is Verdict.REFUTED}
    for reason, found in _by_reason(outcome, Verdict.UNDETERMINED).items():
        names = [*dict.fromkeys(one.name for one in found if one.name not in already_shown)]
        already_shown.update(names)
        yield reason, names


def _open_cells(outcome: ReportData) -> Iterator[tuple[str, list[str]]]:
    """The workloads of undecided cells. A cell with a new finding needs no word on its other properties."""
    failing = {(each.about, each.after) for each in outcome.answers if each.state == "finding"}
    found = (each for each, one in outcome.judgement.answered if one.verdict is Verdict.UNDETERMINED)
    untold = (each for each in found if not is_only_broken_now(each.text, outcome.subject.contradictions))
    by_reason = grouped((_without_counts(e.text), e) for e in untold if (e.about, e.after) not in failing)
    for reason, own in by_reason.items():
        yield reason, [*dict.fromkeys(each.about if each.after else each.name for each in own)]


def _undetermined(outcome: ReportData) -> Iterator[list[str]]:
    """What is undecided, by reason. The results of a random search are left out, because it proves nothing."""
    found = _open_cells(outcome) if outcome.result.cells else _open_properties(outcome)
    groups = [(reason, names) for reason, names in found if names and PROVES_NOTHING not in parts_of(reason)]
    for reason, names in groups[:MAX_GROUPS]:
        if parts_of(reason) == (FIRST_REFUTATION,):
            text = f"{listed(names, MAX_NAMES)}: --stop-at-first ended the search"
            yield outcome.terminal.row("not checked", printable(text), COLUMN + 2)
            continue
        text = _why_undetermined(reason, is_cluster=outcome.subject.is_cluster)
        yield _with_reason(outcome, Verdict.UNDETERMINED, listed(names, MAX_NAMES), text)
    if rest := [name for _, names in groups[MAX_GROUPS:] for name in names]:
        text = f"{len(rest)} more, shown with -v: {listed(rest, MAX_NAMES)}"
        yield [*headline(outcome.terminal, Verdict.UNDETERMINED, text, [])]


def _why_undetermined(reason: str, *, is_cluster: bool) -> str:
    """The reason. If a bound has stopped the search of a cluster, a further sentence says which bound to raise."""
    parts = parts_of(reason)
    first = next(iter(parts), "")
    is_at_bound, bound = isinstance(first, BoundReached), _BOUNDS.get(stopped_by(first))
    if not is_cluster or not (is_at_bound or bound):
        return f"the search stopped at {reason}" if is_at_bound else reason
    line, *hints = reason.split("\n")
    text = f"The search stopped {'at' if is_at_bound else 'early:'} {line.removesuffix('.')}."
    if bound and not any(isinstance(each, Growth) for each in parts):
        hints.append(f"To search further, set a higher --bound {bound}=N.")
    return "\n".join([text, *hints])


def _with_reason(outcome: ReportData, verdict: Verdict, names: str, reason: str) -> list[str]:
    parts = [("reason", reason.split("\n"))]
    return [*headline(outcome.terminal, verdict, names, []), *outcome.terminal.rows(parts, COLUMN)]


def _above_table(outcome: ReportData) -> Iterator[str]:
    """The answer in one line, if nothing has failed."""
    answered = [one for _, one in outcome.judgement.answered if one.verdict is not None]
    if {one.verdict for one in answered} == {Verdict.PROVED}:
        # A property about nodes may be proved in some cells, and only simulated in others.
        names = [*outcome.verdicts_by_property] or [*dict.fromkeys(one.name for one in answered)]
        text = properties(len(names))
        if any(each.is_unchanged for each in outcome.result.cells):
            text += " for the changed workloads"
        if outcome.simulated_count:
            text += f', except where the table shows "{SIMULATED}"'
        if outcome.has_limits:
            text += ", with the caveats below"
        yield from headline(outcome.terminal, Verdict.PROVED, f"{text}: {', '.join(names)}", [])


def _others(outcome: ReportData) -> Iterator[str]:
    """The properties that hold: a number beside findings, otherwise the names."""
    verdicts = outcome.verdicts_by_property
    proved = [name for name, found in verdicts.items() if found == {Verdict.PROVED}]
    failed = [name for name, found in verdicts.items() if found & {Verdict.REFUTED, Verdict.ERROR}]
    if outcome.result.coverage is not None:
        unbroken = properties(len(verdicts) - len(failed), "other" if failed else "")
        text = f"The random search found no counterexample to {unbroken}. This is not a proof."
        if FIRST_REFUTATION in outcome.cut:
            text = f"--stop-at-first ended the search before it had checked {unbroken}."
        yield from outcome.terminal.row("", text, 0) if len(verdicts) > len(failed) else ()
    elif not verdicts:
        yield from _nothing_checked(outcome)
    else:
        caveats = outcome.result.caveats
        by_limits = grouped((tuple(each for each in caveats if name in caveats[each]), name) for name in proved)
        plain = by_limits.pop((), [])
        for limits, names in by_limits.items():
            text = listed(names, MAX_NAMES) + outcome.terminal.names.sentence(_but(limits))
            yield from headline(outcome.terminal, Verdict.PROVED, text, [])
        if plain and len(proved) == len(verdicts):
            yield from headline(
                outcome.terminal, Verdict.PROVED, f"{properties(len(plain))}: {_names(plain, outcome)}", []
            )
        elif len(plain) == 1 and not failed:
            yield from headline(outcome.terminal, Verdict.PROVED, plain[0], [])
        elif plain:
            yield f"{properties(len(plain), 'other')} hold{'s' * (len(plain) == 1)}."


def _but(limits: Sequence[Limit]) -> str:
    """The first limits of a proof."""
    merged = [*merged_limits(limits, MAX_ASSUMED)]
    more = f" Add -v to see {counted(len(merged) - MAX_ASSUMED, 'more caveat')}." if len(merged) > MAX_ASSUMED else ""
    return but(merged[:MAX_ASSUMED]) + more


def _names(proved: Sequence[str], outcome: ReportData) -> str:
    """The names of proved properties. Those that no manifests can break are counted, unless the user names them."""
    if not outcome.subject.is_cluster or outcome.subject.named:
        return ", ".join(proved)
    from clusterproof.models.kubernetes.explain.limits import LAWS

    names = [name for name in proved if name not in LAWS]
    if 0 < len(names) < len(proved):
        return f"{', '.join(names)}, and {len(proved) - len(names)} that no manifest can break"
    return ", ".join(proved)


def _nothing_checked(outcome: ReportData) -> Iterator[str]:
    for reason, found in [*_by_reason(outcome, None).items()][:MAX_GROUPS]:
        names = listed(dict.fromkeys(one.name for one in found), MAX_NAMES)
        yield from outcome.terminal.row("not checked", printable(f"{names}: {reason}"), COLUMN + 2)


def properties(number: int, which: str = "") -> str:
    """A number of properties, in words."""
    return " ".join(filter(None, [f"{number:,}", which, "property" if number == 1 else "properties"]))


# ---------------------------------------------------------------- scope and next steps


def _scope(outcome: ReportData) -> Iterator[tuple[str, Iterable[str]]]:
    result, subject, evidence = outcome.result, outcome.subject, outcome.evidence
    yield "scope", [subject.scope]
    yield "unchecked", [*_without_details(subject.excused, outcome), *unknown_pod_lines(subject, result)]
    yield "together", subject.together[:MAX_GROUPS]
    yield "part", [subject.part.description] if subject.part else []
    yield "searched", [extent(outcome), *between_timers(result), *in_files(result.disk_bytes), *why_so_many(outcome)]
    yield "", scenario_lines(result)
    for heading, text in frequency_rows(result.coverage, MAX_FREQUENCIES) if result.coverage else ():
        yield heading, [text]
    yield "based on", basis_in_plain_words(result, is_cluster=subject.is_cluster)
    yield "audit", audit_lines(result, brief=True)
    skipped = skipped_without_warning(subject.system, result.properties)
    named = dict.fromkeys(with_object(*one.key) for one in skipped)
    yield "skipped", [f"{listed(named, MAX_NAMES)}: {one.reason}" for one in skipped[:1]]
    untested = [f"{one.name} ({one.reason})" for one in result.properties if one.untested]
    yield "untested", [", ".join(untested)] if result.verdict else []
    yield "note", notes_on_names(result) if subject.is_cluster else []
    assumed = [line for line in outcome.assumed if line not in subject.warnings]
    brief = _without_details(assumed, outcome)
    about_sources = _about_sources(outcome)
    others = [line for line in brief if isinstance(line, SpecificAssumption) and line not in about_sources]
    specific = [*about_sources, *others[:MAX_ASSUMED]]
    yield "assumed", specific
    shown = {name for name, found in outcome.verdicts_by_property.items() if found == {Verdict.PROVED}}
    limits = {limit: names for limit, names in result.caveats.items() if shown.isdisjoint(names) and not result.cells}
    yield "caveat", _first_lines([f"{listed(names, MAX_NAMES)}: {limit}" for limit, names in limits.items()])
    warnings = [
        *outcome.without_recovery,
        *outcome.without_object,
        *result.warnings,
        *subject.file_warnings,
        *outcome.never_happened,
        *(subject.warnings if outcome.strict and outcome.exit_code == 3 else ()),
    ]
    yield "warning", _first_lines(warnings)
    more = sum(line not in specific for line in assumed) + len(result.caveats.keys() - result.shown_caveats)
    hidden = [counted(more, "assumption")] if more else []
    hidden += [f"{counted(len(subject.warnings), 'field')} that the model ignores"] if subject.warnings else []
    yield "details", [f"Add -v to see {series(['every verdict', *hidden])}."]
    if outcome.command == "explore" and subject.is_cluster and not (subject.request.overlaps or result.cells):
        yield "", ["Add --overlaps to try rollouts, drains and faults two at a time."]
    yield "accepted", accepted_lines(outcome.answers)
    yield "verified", [result.verified]
    yield "wrote", [f"{counted(len(evidence.files), 'file')} to {evidence.files[0].parent}"] if evidence.files else []
    yield "", [evidence.message]
    yield "warning", [evidence.warning]


def _about_sources(outcome: ReportData) -> list[str]:
    """The assumptions about what is deployed. They hold even if nothing was searched."""
    inputs = outcome.subject.inputs
    return [line for line in (inputs.assumed if inputs else ()) if isinstance(line, SourceAssumption)]


def _without_details(lines: Sequence[str], outcome: ReportData) -> Sequence[str]:
    """Beside a table, leave out each DetailLine, and each line if that of another group says the same and more."""
    if not outcome.has_table:
        return lines
    words = {each: set(re.split("[,.: ]+", each)) for each in lines if not isinstance(each, DetailLine)}
    return [line for line, own in words.items() if not any(own < each for each in words.values())]


def _first_lines(lines: Sequence[str]) -> list[str]:
    return limited(lines, MAX_ASSUMED + 1, "more, shown with -v")


def extent(outcome: ReportData) -> str:
    """How much was searched, and why not more."""
    result = outcome.result
    if outcome.subject.is_decided:
        return f"{counted(result.transitions, 'simulated step')} at the real size, until every property was refuted"
    if result.coverage is not None and outcome.subject.request.events:
        runs, steps = counted(result.coverage.walks, "scenario"), counted(result.coverage.steps, "step")
        return f"{runs}, {steps} in {result.seconds:.1f} s (to repeat them, add --seed {result.coverage.seed})"
    if result.coverage is not None:
        walks, seen = counted(result.coverage.walks, "random run"), counted(result.coverage.seen, "state")
        return f"{walks}, {seen} in {result.seconds:.1f} s"
    if result.cells and not result.explorations and result.verdict is Verdict.REFUTED:
        return UNTIL_SIMULATED
    beyond = f", {result.beyond:,} of them just beyond the constraint," if result.beyond else ""
    found = f"{counted(result.states, 'state')}{beyond} in {result.seconds:.1f} s"
    if result.cells and not result.states and result.verdict is Verdict.REFUTED and outcome.cut:
        found = UNTIL_SIMULATED
    if outcome.cut == ALL_DECIDED:
        return f"{found}, until every property was decided"
    if outcome.cut:
        return f"{found} (incomplete: {outcome.cut})"
    return f"{found}, covering every possible order of steps" if result.reduced else f"all {found}"


def _next(outcome: ReportData) -> Iterator[str]:
    """The next commands. Each stays on one line, so that it can be copied."""
    for number, (command, reason) in enumerate(next_steps(outcome, MAX_NEXT_STEPS)):
        yield f"  {'' if number else 'next':<{COLUMN - 2}}To {reason}: {printable(command)}"
