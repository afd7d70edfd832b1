"""A trace as a Mermaid sequence diagram with a lane for each component or process, for pull requests."""

import re
from collections.abc import Iterable, Iterator

from attrs import evolve

from clusterproof.checker.render.escape import markdown, printable
from clusterproof.checker.render.phrases import (
    change_cells,
    ending,
    final_parts,
    is_api_object,
    length_text,
    loop_steps,
    mark_of_step,
    reasons,
    starved_text,
    step_text,
    summary_rows,
    time_text,
    title,
)
from clusterproof.checker.render.steps.rows import arrow_text, folded_steps, lanes_of, shown_choices
from clusterproof.checker.results.trace import Trace, TraceStep
from clusterproof.wording import limited

API_SERVER = "kube-apiserver"
# A diagram with more messages or lanes is unreadable.
MAX_MESSAGES = 25
MAX_LANES = 9
MAX_LINES = 6
# Mermaid moves lanes apart until the longest line fits, and a pull request shrinks the result to about 800 pixels.
LANE_LETTERS, MIN_LETTERS, MAX_LETTERS = 14, 32, 64
LANE_PIXELS, MIN_GAP_PIXELS, WIDE_NOTE_PIXELS = 90, 10, 500
_WORD = re.compile(r"\s*\S+")
_PART_OF_WORD = re.compile(r"(?<=[-_(/,=])|(?=[.\[])")
_SAFE = re.compile(r"[^A-Za-z0-9 _.,/()='*+\[\]-]")
_WORD_END = re.compile(r"\b([eE])(?=nd\b)", re.IGNORECASE)
_RED_BACKGROUND = "rect rgb(253, 226, 226)"


class SequenceDiagram:
    """Builds a Mermaid sequence diagram: lanes, messages between them, and notes.

    Lanes appear in the order of their first use. Text is wrapped and escaped only here.
    """

    def __init__(self) -> None:
        self._lanes: dict[str, str] = {}
        self._body: list[str] = []
        self._depth = 0

    def lane(self, name: str) -> str:
        """The identifier of a lane, which is declared if necessary."""
        return self._lanes.setdefault(name, f"L{len(self._lanes)}")

    def message(self, source: str, target: str, lines: Iterable[str], arrow: str = "->>") -> None:
        """Draw an arrow from lane to lane. arrow: its shape, in Mermaid's notation."""
        ends = f"{self.lane(source)}{arrow}{self.lane(target)}"
        distance = abs([*self._lanes].index(source) - [*self._lanes].index(target))
        room = distance * max(LANE_LETTERS, MAX_LETTERS // max(1, len(self._lanes) - 1))
        self._add(f"{ends}: {_text(lines, min(max(MIN_LETTERS, room), MAX_LETTERS))}")

    def note(self, lane: str, lines: Iterable[str]) -> None:
        """Write a note over a lane."""
        self._add(f"Note over {self.lane(lane)}: {_text(lines, MIN_LETTERS)}")

    def note_over_all(self, lines: Iterable[str]) -> None:
        """Write a note over all lanes so far."""
        lanes = [*self._lanes.values()] or [self.lane("system")]
        across = lanes[0] if len(lanes) == 1 else f"{lanes[0]},{lanes[-1]}"
        self._add(f"Note over {across}: {_text(lines, MAX_LETTERS)}")

    def begin(self, block: str) -> None:
        """Open a block around the next steps, such as a loop. block: in Mermaid's notation, and not escaped."""
        self._add(block)
        self._depth += 1

    def close(self) -> None:
        """Close the block that was opened last."""
        self._depth -= 1
        self._add("end")

    def __str__(self) -> str:
        lanes = [f"    participant {key} as {_text([name], LANE_LETTERS)}" for name, key in self._lanes.items()]
        # A note over several lanes does not grow with its text, so few lanes stand further apart.
        gap = max(MIN_GAP_PIXELS, (WIDE_NOTE_PIXELS + LANE_PIXELS) // max(2, len(lanes)) - LANE_PIXELS)
        sizes = {"width": LANE_PIXELS, "actorMargin": gap, "diagramMarginX": MIN_GAP_PIXELS}
        settings = f"    %%{{init: {{'sequence': {sizes}}}}}%%"
        return "\n".join(["sequenceDiagram", settings, *lanes, *self._body]) + "\n"

    def _add(self, line: str) -> None:
        self._body.append("    " * (self._depth + 1) + line)


def sequence_diagram(trace: Trace) -> str:
    """Draw the steps of a trace as a Mermaid sequence diagram.

    The messages of a network are arrows between processes. Without any, a step that changes an API object is a message
    to the API server, any other one a note over its own lane.
    """
    diagram = SequenceDiagram()
    for lane in _lanes(trace):
        diagram.lane(lane)
    diagram.note_over_all([title(trace), *trace.initial])
    repeated, folded = loop_steps(trace), folded_steps(trace)
    for number, step in enumerate(trace.steps, start=1):
        if number in repeated[:1]:
            diagram.begin("loop forever")
        if number in folded:
            continue
        if step.fault:
            diagram.begin(_RED_BACKGROUND)
        if trace.messages:
            _add_with_messages(diagram, trace, number)
        else:
            _add_step(diagram, trace, number)
        if step.fault:
            diagram.close()
    if repeated:
        diagram.close()
    _add_arrows(diagram, trace, None)
    if last := _last_lines(trace):
        diagram.note_over_all(last)
    return str(diagram)


def _lanes(trace: Trace) -> list[str]:
    if trace.messages:
        return [*lanes_of(trace, trace.steps)]
    lanes = [step.lane for step in trace.steps]
    if any(is_api_object(change) for step in trace.steps for change in step.changes):
        lanes.append(API_SERVER)
    return [*dict.fromkeys(lanes)]


def _add_with_messages(diagram: SequenceDiagram, trace: Trace, number: int) -> None:
    step = evolve(trace.steps[number - 1], choices=shown_choices(trace, number))
    _add_arrows(diagram, trace, number)
    lines = _step_lines(trace, number, step_text(step))
    if step.process:
        diagram.note(step.process, lines)
    else:
        diagram.note_over_all(lines)


def _step_lines(trace: Trace, number: int, text: str) -> list[str]:
    """A step with its changes, the messages that it sends, and its effect on the claim."""
    step = trace.steps[number - 1]
    networks = {each.field for each in trace.messages}
    changes = [str(change_cells(each)) for each in step.changes if each.object_name not in networks]
    sent = (each for each in trace.messages if each.sent == number and each.field and not each.is_copy)
    lines = [" ".join(filter(None, [str(number), time_text(step.at_seconds), text]))]
    lines += changes if trace.is_whole else limited(changes, MAX_LINES, "more changes")
    lines += limited([f"sends {each.text} to {each.to}" for each in sent], MAX_LINES, "more changes")
    if mark := mark_of_step(trace, number):
        lines.append(mark)
    elif number in trace.false_in:
        lines.append("the claim is false")
    return lines


def _add_arrows(diagram: SequenceDiagram, trace: Trace, ended: int | None) -> None:
    """Mermaid's arrows are level. So each is drawn where it ends, and says where it began."""
    for each in trace.messages:
        if each.ended == ended:
            line = "--" if each.is_copy or each.fate == "in flight" else "-"
            head = {"received": ">>", "lost": "x", "in flight": ")"}[each.fate]
            since = f"sent in step {each.sent}" if each.sent else "there at the start"
            diagram.message(each.sender, each.to, [arrow_text(each), *[since] * bool(each.field)], line + head)


def _add_step(diagram: SequenceDiagram, trace: Trace, number: int) -> None:
    step = trace.steps[number - 1]
    lines = _step_lines(trace, number, _action(step))
    if any(map(is_api_object, step.changes)) and not step.fault:
        diagram.message(step.lane, API_SERVER, lines)
    else:
        diagram.note(step.lane, lines)


def _action(step: TraceStep) -> str:
    """The text of a step without its lane."""
    text = step_text(step)
    return text if step.fault else text.removeprefix(printable(step.lane) + ".")


def _last_lines(trace: Trace) -> list[str]:
    """The last state, and what follows it."""
    final = [part if number else f"end: {part}" for number, part in enumerate(final_parts(trace))]
    return [*filter(None, [*final, ending(trace), *map(starved_text, trace.starved)])]


def why_lines(trace: Trace) -> list[str]:
    """The rows `expected`, `happened` and `change` as lines."""
    return [
        line.strip() if number else f"{heading}: {line}"
        for heading, lines in (*summary_rows(trace), *reasons(trace))
        for number, line in enumerate(lines)
    ]


def step_table(trace: Trace) -> str:
    """Write the steps of a trace as a Markdown table."""
    rows = [("0", "", "initial", printable(", ".join(trace.initial)))]
    for number, step in enumerate(trace.steps, start=1):
        changes = [str(change_cells(change)) for change in step.changes]
        if mark := mark_of_step(trace, number):
            changes = [f"{changes[0]} {mark}", *changes[1:]] if changes else [mark]
        rows.append((str(number), time_text(step.at_seconds), step_text(step), "\n".join(changes)))
    timed = any(time for _, time, _, _ in rows)
    kept = [row if timed else (row[0], row[2], row[3]) for row in rows]
    heading = ("step", "time", "action", "change") if timed else ("step", "action", "change")
    lines = ["| " + " | ".join(heading) + " |", "|" + " --- |" * len(heading)]
    lines += ["| " + " | ".join(map(markdown, row)) + " |" for row in kept]
    return "\n".join(lines) + "\n"


def trace_markdown(trace: Trace) -> str:
    """Write a trace as Markdown: a sequence diagram if it is readable, else a table, and the explanation."""
    if len(trace.steps) - len(folded_steps(trace)) <= MAX_MESSAGES and len(_lanes(trace)) <= MAX_LANES:
        steps, after = f"```mermaid\n{sequence_diagram(trace)}```\n", why_lines(trace)
    else:
        steps = f"**{markdown(title(trace))}**, {length_text(trace)}\n\n{step_table(trace)}"
        after = [*_last_lines(trace), *why_lines(trace)]
    return f"{steps}\n" + "".join(f"- {markdown(line)}\n" for line in after)


def _text(lines: Iterable[str], width: int) -> str:
    parts = (part for line in lines for part in _wrapped(printable(line), width))
    return "<br/>".join(map(escaped, parts)) or "-"  # an empty message is a syntax error


def _wrapped(line: str, width: int) -> list[str]:
    """Break a line between words. Only a word that fits on no line is divided, if possible at its punctuation."""
    lines = [""]
    for piece in _pieces(line, width):
        if lines[-1] and len(lines[-1] + piece) > width:
            lines.append("")
        lines[-1] = (lines[-1] + piece).lstrip()
    return lines


def _pieces(line: str, width: int) -> Iterator[str]:
    for word in _WORD.findall(line):
        if len(word.lstrip()) <= width:
            yield word
        else:
            yield from (
                part[at : at + width] for part in _PART_OF_WORD.split(word) for at in range(0, len(part), width)
            )


def escaped(text: str) -> str:
    """Escape text for Mermaid, using entity codes, because the word `end` would close a block."""
    coded = _SAFE.sub(lambda found: f"#{ord(found.group())};", printable(text))
    return _WORD_END.sub(lambda found: f"#{ord(found.group())};", coded)
