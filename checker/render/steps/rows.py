"""The lanes and rows of a trace. A step that only moves its own process shares a row with that process's next step."""

from collections.abc import Sequence
from itertools import pairwise

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.phrases import UNSET, flag_of, step_text
from clusterproof.checker.results.trace import Change, Message, Trace, TraceStep

MAX_NAMED = 3
"""Of more steps in one row, only the first, the last and those with a choice are named."""


def lane_of(trace: Trace, step: TraceStep) -> str:
    """The lane of a step; empty for the clock and for faults of the network."""
    if trace.messages or step.component == "clock":
        return step.process
    return step.process or step.lane


def lanes_of(trace: Trace, steps: Sequence[TraceStep]) -> list[str]:
    """The lanes of some steps and of all messages, in the order in which they first act."""
    ends = [end for message in trace.messages for end in (message.sender, message.to)]
    return [*dict.fromkeys([*filter(None, (lane_of(trace, step) for step in steps)), *ends])]


def rows_of(trace: Trace) -> list[list[int]]:
    """The numbers of the steps in each row; the first row is the start."""
    folded = folded_steps(trace)
    ends = {0, trace.loop_from, *(number for each in trace.messages for number in (each.sent, each.ended))}
    if flagged := flag_of(trace)[0]:  # that step has a row of its own
        ends |= {flagged - 1, flagged}
    false = set(trace.false_in)
    rows = [[0]]
    for number, step in enumerate(trace.steps, start=1):
        keeps_claim = (number - 1 in false) == (number - 2 in false)
        is_local = number - 1 not in ends and keeps_claim and _leads_up_to(trace.steps[number - 2], step)
        if is_local or number - 1 in folded:
            rows[-1].append(number)
        else:
            rows.append([number])
    return rows


def folded_steps(trace: Trace) -> set[int]:
    """The routine steps that share the row of a later step. If another lane comes in between, the last one is shown."""
    folded: set[int] = set()
    lanes: set[str] = set()
    for number, (step, following) in enumerate(pairwise(trace.steps), start=1):
        lanes = lanes | {step.process} if step.is_routine else set()
        leads_on = following.is_routine or (following.process in lanes and not following.fault)
        if step.is_routine and leads_on and number != trace.loop_from:
            folded.add(number)
    return folded


def _leads_up_to(earlier: TraceStep, step: TraceStep) -> bool:
    is_local = bool(earlier.place) and len(_private(earlier)) == len(earlier.changes)
    is_same = (earlier.lane, earlier.at_seconds) == (step.lane, step.at_seconds)
    return is_local and is_same and not (earlier.fault or earlier.line or earlier.is_own or step.fault)


def _private(step: TraceStep) -> list[tuple[str, Change]]:
    """The changes to the label and the variables of the step's own process, each with its name."""
    own = step.component
    if step.lane != own:
        own += "/" + step.lane[len(own) + 1 : -1]
    named = ((each.object_name + each.path, each) for each in step.changes if step.place)
    return [(name.removeprefix(f"{own}."), each) for name, each in named if name.startswith(f"{own}.")]


def span_text(row: Sequence[int]) -> str:
    """The numbers of the steps in a row."""
    return f"{row[0]}-{row[-1]}" if row[1:] else str(row[0] or "start")


def caption(trace: Trace, row: Sequence[int]) -> str:
    """The steps of a row, and the values that they give to private variables."""
    names: list[str] = []
    values: dict[str, str] = {}
    for number in row[-1:] if trace.steps[row[0] - 1].is_routine else row:
        step = trace.steps[number - 1]
        if len(row) <= MAX_NAMED or number in (row[0], row[-1]) or step.choices:
            names.append(_call(trace, number))
        elif names[-1] != "...":
            names.append("...")
        for name, change in _private(step):
            if change.before is None or change.after is None:  # a member of a set
                values[f"{name} {'gains' if change.after else 'loses'} {change.after or change.before}"] = ""
            elif name != "at" and change.after not in ("", UNSET):
                values[name] = f" = {change.after}"
    assigned = ", ".join(name + value for name, value in values.items())
    return f"{', '.join(names)}; now {assigned}" if assigned else ", ".join(names)


def _call(trace: Trace, number: int) -> str:
    step = trace.steps[number - 1]
    if step.component == "clock":
        return step_text(step)
    call = f"{step.action}({', '.join(step.arguments)})" if step.arguments else step.action
    text = step.line or " -> ".join(filter(None, [call, shown_choices(trace, number)]))
    return f"FAULT {text}" if step.fault else text


def shown_choices(trace: Trace, number: int) -> str:
    """The choices of a step, unless an arrow shows which message it chose."""
    choices = trace.steps[number - 1].choices
    return "" if choices.startswith("message=") and any(each.ended == number for each in trace.messages) else choices


def arrow_text(message: Message) -> str:
    """The label of a message, with a note if it is a duplicate, lost, or in flight."""
    notes = ["duplicate"] if message.is_copy else []
    if message.fate != "received":
        notes.append(message.fate)
    return printable(message.text) + (f" ({', '.join(notes)})" if notes else "")
