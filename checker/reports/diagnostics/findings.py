"""Findings: refuted properties with the same cause are shown together, with all their objects."""

from collections.abc import Iterable, Iterator, Sequence
from textwrap import shorten, wrap

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.fixes import fix_rows
from clusterproof.checker.render.focus import initial_in_focus, is_event
from clusterproof.checker.render.outages.text import outage_lines
from clusterproof.checker.render.phrases import (
    change_cells,
    claim_of,
    code_rows,
    ending,
    loop_steps,
    mark_of_step,
    reasons,
    step_text,
    time_text,
)
from clusterproof.checker.render.steps.rows import folded_steps, rows_of, span_text
from clusterproof.checker.render.text import Printed, execution_lines
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.results.cell import WORKER_LOST
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.shortage import Shortage
from clusterproof.checker.results.trace import Trace, Why
from clusterproof.checker.results.verdict import Verdict
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import counted, dashed, limited, listed, with_object

COLUMN = 12
MAX_OBJECTS = 4
MAX_LINES = 22
"""How many lines the findings of an operator may take on the first screen."""
MAX_STEPS = 6
MAX_OWN_STEPS = 12
MAX_LOG_LINES = 16
"""The limit if every step has a line of its own. It is larger, because a log with gaps explains little."""
MAX_INITIAL = 2
MAX_START_LETTERS = 240
MAX_REASONS = 4
MAX_CHANGES = 3
MORE_LINES = "more lines, shown with -v"


@frozen
class Finding:
    """One way to break a property: the text of the claim, and a trace for each object."""

    property_name: str
    """A shortage may break several properties, which are then listed."""
    says: str
    objects: tuple[str, ...]
    traces: tuple[Trace, ...]

    def lines(self, terminal: Terminal, *, with_steps: bool) -> Iterator[str]:
        """The headline, the rows `expected`, `happened` and `fix`, and optionally the steps."""
        yield from headline(terminal, Verdict.REFUTED, self.property_name, self.objects)
        if not self.traces:
            yield from terminal.rows([("expected", [self.says])], COLUMN)
            return
        first = self.traces[0]
        causes = [
            ("events", self.event_lines()),
            *reasons(first, brief=True, with_fixes=False),
            *code_rows(*self.traces),
        ]
        rows = [(heading, limited(lines, MAX_REASONS, MORE_LINES)) for heading, lines in causes]
        yield from terminal.rows([*rows, *self.fixes()], COLUMN)
        if with_steps and first.outage:
            yield from outage_lines(first.outage, terminal.width)
        elif with_steps:
            yield from terminal.with_full_names.rows([("steps", step_lines(first, terminal.width - COLUMN))], COLUMN)

    def fixes(self) -> list[tuple[str, list[str]]]:
        """The fixes and what became of them, each under its heading."""
        return [
            (heading, limited([*_merged_changes(own)], MAX_CHANGES, MORE_LINES))
            for heading, own in fix_rows(self.traces)
        ]

    @property
    def outnumbered_pods(self) -> int:
        """As in `Trace`."""
        return self.traces[0].outnumbered_pods if self.traces else 0

    @property
    def lack_of_pods(self) -> str:
        """One clause for Services that only lack pods."""
        pods = self.outnumbered_pods
        why = "one fault or drain stops the only pod" if pods == 1 else f"{pods} faults or drains stop all {pods} pods"
        return f"{why} of {listed(self.objects, MAX_OBJECTS)}"

    def event_lines(self) -> list[str]:
        """Each minimal set of events, with its objects unless it breaks all of them."""
        lines = []
        for events, objects in grouped(
            (trace.events, name) for trace in self.traces if trace.events for name in trace.shown_objects
        ).items():
            text = " + ".join(dashed(each.split(".", 1)[-1]) for each in events)
            is_for_all = set(objects) >= {name for each in self.traces for name in each.shown_objects}
            lines.append(text if is_for_all else f"{text}: {listed(dict.fromkeys(objects), MAX_CHANGES)}")
        return [*lines[:1], *(f"or {line}" for line in lines[1:])]

    def whole_lines(self, terminal: Terminal, printed: Printed) -> Iterator[str]:
        """The headline, all reasons, and the first trace with nothing left out."""
        first = self.traces[0]
        yield from headline(terminal, Verdict.REFUTED, self.property_name, self.objects)
        shown = [f"the steps for {first.object_name}; -v shows the others"] if len(self.objects) > 1 else []
        yield from terminal.rows([*reasons(first), *code_rows(first), ("shown", shown)], COLUMN)
        yield from execution_lines(first, terminal.width, printed)


def _merged_changes(changes: Iterable[str]) -> Iterator[str]:
    """The fixes as lines. Those for one field of several objects are told once, even if their values differ."""
    alike: dict[object, list[SuggestedChange]] = {}
    for change in map(SuggestedChange.of, changes):
        kinds = tuple((e.what_to_do if e.shown else change.field, e.condition, bool(e.price)) for e in change.fixes)
        alike.setdefault(kinds or (change.place and change.field) or change.text, []).append(change)

    def named(found: Iterable[SuggestedChange]) -> str:
        return listed((f"{each.object_name} ({each.place})" for each in found), MAX_OBJECTS)

    for first, *others in alike.values():
        if others and not first.fixes and all(each.text == first.text for each in others):
            yield f"{first.text.removesuffix('.')}: {named([first, *others])}"
            continue
        yield from (each for each in (first, *others) if each.object_name == first.object_name)
        if elsewhere := [each for each in others if each.object_name != first.object_name]:
            what = "these fields" if len(first.fixes) > 1 or not first.field else first.field
            caution = " The same caution applies." if any(fix.caution for fix in first.fixes) else ""
            yield f"Also change {what} of {named(elsewhere)}.{caution}"


def _objects_of(found: Iterable[tuple[str, Trace | None]]) -> tuple[str, ...]:
    names: list[str] = []
    for about, trace in found:
        names += trace.shown_objects if trace and trace.cells and trace.object_name == about else [about]
    return tuple(dict.fromkeys(filter(None, names)))


def findings(properties: Iterable[PropertyResult]) -> list[Finding]:
    """The refuted claims, grouped by property and claim, or by their shortage: first those with the fewest faults."""
    groups: dict[object, list[tuple[PropertyResult, Trace | None]]] = {}
    refuted = [(one, trace) for one in properties if one.verdict is Verdict.REFUTED for trace in one.traces or (None,)]
    always_short = {_pool(each.shortage) for _, each in refuted if each and each.shortage and not _events(each)}
    for one, trace in refuted:
        key: object = one.name, _claim(one, trace), trace and (trace.codes, _cause(trace))
        if trace and trace.shortage:  # an event only adds to a shortage that exists without it
            pool = _pool(trace.shortage)
            key = pool if pool in always_short else (pool, _events(trace))
        groups.setdefault(key, []).append((one, trace))
    return sorted(map(_finding_of, groups.values()), key=_order)


def _claim(one: PropertyResult, trace: Trace | None) -> str:
    return claim_of(trace) if trace else one.reason or one.doc


def _finding_of(found: Sequence[tuple[PropertyResult, Trace | None]]) -> Finding:
    """A shortage is shown by a trace without an event, or else by that in which the most pods wait."""
    traces = [trace for _, trace in found if trace is not None]
    traces.sort(key=lambda each: (bool(_events(each)), -len(each.shortage.waiting)) if each.shortage else (False, 0))
    traces.sort(key=lambda each: each.has_unusual_placement)  # the first one speaks for all
    return Finding(
        property_name=", ".join(dict.fromkeys(one.name for one, _ in found)),
        says=_claim(found[0][0], next(iter(traces), None)),
        objects=_objects_of((one.object_name, trace) for one, trace in found),
        traces=tuple(traces),
    )


def _pool(shortage: Shortage) -> tuple[tuple[str, ...], bool]:
    """What tells the shortages after one event apart: their nodes, and whether further nodes would help."""
    return shortage.pool_nodes, bool(shortage.like)


def _events(trace: Trace) -> frozenset[str]:
    return frozenset(trace.events or (step.action for step in trace.steps if is_event(step)))


def _cause(trace: Trace) -> object:
    """What tells the findings of a search by events apart: too few pods, or the field to change."""
    if trace.outnumbered_pods:
        return trace.outnumbered_pods
    if trace.events and trace.why:
        return frozenset(fix.what_to_do for line in trace.why.change for fix in SuggestedChange.of(line).fixes)
    return None


def repeated_traces(properties: Iterable[PropertyResult]) -> dict[int, Trace]:
    """By the `id` of each trace that only repeats a flaw, as on an equal worker, the trace that shows this flaw."""
    flaws = (own for each in findings(properties) for own in grouped((_flaw(e), e) for e in each.traces).values())
    return {id(trace): first for first, *others in flaws for trace in others if trace is not first}


def _flaw(trace: Trace) -> object:
    """What tells the flaws of one finding apart: their events, workloads, guilty actions, and needed changes."""
    if trace.shortage:
        return None  # each shortage is a finding of its own
    (kind, _, name), why = trace.object_name.partition("/"), trace.why or Why(says="")
    cause = _events(trace), frozenset(trace.cells), why.culprits if why.is_own else ()
    if kind == "Node" and not trace.is_whole:
        return cause, frozenset(each.replace(name, "") for each in why.change)
    is_named = kind == "Pod" and bool(trace.cells or why.change)  # either of these names the pod's workload
    return cause, frozenset(why.change), kind if is_named else (why.workloads or trace.object_name, why.culprits)


def _order(finding: Finding) -> tuple[bool, int, bool, int, bool]:
    """First comes the shortage with which the report begins, and then what else never recovers in a cluster.

    Then come few causes, and then the outages of a search by events.
    """
    is_announced = any(e.shortage and e.shortage.like and _events(e) <= {WORKER_LOST} for e in finding.traces[:1])
    is_endless = any(each.focus and (each.stutters or each.loop_from is not None) for each in finding.traces[:1])
    causes = min((len(each.events) or each.faults for each in finding.traces), default=0)
    is_no_outage = any(each.events and not each.outage for each in finding.traces)
    return not is_announced, finding.outnumbered_pods, not is_endless, causes, is_no_outage


def finding_sections(found: Sequence[Finding], terminal: Terminal) -> Iterator[list[str]]:
    """Each finding with its whole trace. Of summarized ones, those that fit on a screen, and the first one's steps."""
    space, printed = MAX_LINES, Printed()
    for number, finding in enumerate(found):
        if finding.traces and finding.traces[0].is_whole:
            yield [*finding.whole_lines(terminal, printed)]
            continue
        lines = [*finding.lines(terminal, with_steps=number == 0)]
        if number and len(lines) + 1 > space:
            rest = (with_object(one.property_name, listed(one.objects, 2)) for one in found[number:])
            names = listed(dict.fromkeys(rest), MAX_OBJECTS)
            yield terminal.row("REFUTED", f"{len(found) - number} more, shown with -v: {printable(names)}", COLUMN)
            return
        space -= len(lines) + 1
        yield lines


def headline(terminal: Terminal, verdict: Verdict, name: str, objects: Iterable[str]) -> Iterator[str]:
    """The verdict, the property and its objects."""
    word = verdict.value
    text = printable("   ".join(filter(None, [name, listed(objects, MAX_OBJECTS)])))
    first, *others = terminal.row(word, text, max(COLUMN, len(word) + 2))
    yield terminal.paint(word, word) + first[len(word) :]
    yield from others


def step_lines(trace: Trace, space: int) -> list[str]:
    """The steps of a trace, one on each line: faults, actions of users, and the last steps."""
    kept, timed = _shown_steps(trace), any(step.at_seconds is not None for step in trace.steps)
    starts = (f"At the start: {printable(line)}" for line in initial_in_focus(trace)[:MAX_INITIAL])
    lines = [shorten(each, MAX_START_LETTERS, placeholder=" ...") for each in starts]
    spans = {row[-1]: row for row in rows_of(trace)[1:] if trace.steps[row[0] - 1].is_routine}
    labels = {number: span_text(spans.get(number, [number])) for number in sorted(kept)}
    width, last = max([2, *map(len, labels.values())]), 0
    for number, label in labels.items():
        step, first = trace.steps[number - 1], spans.get(number, [number])[0]
        if first > last + 1:
            lines.append(f"{'':{width}}  ... {counted(first - last - 1, 'more step')}, shown with -v")
        time = f"{time_text(step.at_seconds):>5}  " if timed else ""
        text, last = f"{label:>{width}}  {time}{step_text(step)}", number
        change = f"   {change_cells(step.changes[0])}" if step.changes else ""
        text += change if len(text + change) <= space else ""
        text += f"   {mark_of_step(trace, number)}" if number == trace.onset else ""
        lines += wrap(text, space, subsequent_indent=" " * (width + 2), break_on_hyphens=False) if step.line else [text]
    return [*lines, *filter(None, [ending(trace)])]


def _shown_steps(trace: Trace) -> set[int]:
    """The numbers of the steps on the first screen: causes, the user's own, and those that made the claim false."""
    count = len(trace.steps)
    is_log = all(step.line for step in trace.steps)
    causes = [n for n, step in enumerate(trace.steps, start=1) if is_event(step)]
    if is_log:
        rows = sorted({*range(1, count + 1)} - folded_steps(trace))
        marked = [at for at, number in enumerate(rows) if number in causes or number == trace.onset]
        near = [rows[at + apart] for apart in (0, -1, 1, -2, 2) for at in marked if 0 <= at + apart < len(rows)]
        ranked = dict.fromkeys([count, *near[: len(marked)], *rows[:-5:-1], *near, *reversed(rows)])
        return {*rows} if len(rows) <= MAX_LOG_LINES else {*[*ranked][: MAX_LOG_LINES - 3]}
    if count <= MAX_STEPS:
        return {*range(1, count + 1)}
    since = sorted({witness.since_step for witness in trace.why.witnesses} - {0}) if trace.why else []
    own = (n for n, step in enumerate(trace.steps, start=1) if step.is_own and n not in causes)
    lost = [trace.no_way_back.step] if trace.no_way_back and trace.no_way_back.step not in causes else []
    loop = () if causes else loop_steps(trace)  # it is the only cause
    return {*[*lost, *causes, *since][: MAX_STEPS - 1], *([*own] or loop)[-MAX_OWN_STEPS:], count}
