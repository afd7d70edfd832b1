"""Phrases that all formats of a trace share, already safe to print."""

import re
from collections.abc import Mapping

from attrs import evolve

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.fixes import fix_rows
from clusterproof.checker.render.short_names import Verbatim
from clusterproof.checker.render.shortages.text import shortage_lines
from clusterproof.checker.results.codes import UNKNOWN_CAUSE
from clusterproof.checker.results.trace import DRILL, ERROR_KIND, Change, Starved, Trace, TraceStep, Why, Witness
from clusterproof.data_classes import frozen
from clusterproof.wording import capitalized, counted, with_full_stop, with_object

SAFETY_KINDS = frozenset({"always", "step"})
RUN_KIND = "run"
WITNESS_KINDS = frozenset({"reachable", "cover"})
NOTHING_MORE = "From here on, nothing more happens."
NO_WAY_BACK = "no way back"
ONSET = "goes wrong from here"
MAX_CHOICES = 30
"""A sentence names a step without choices that have more letters."""
GUESS = "guess"
"""The heading for the guesses on which a finding rests."""
UNUSUAL_PLACEMENT = (
    "This placement of the pods is possible, but not the usual one. "
    "The default scheduler prefers others, in which the simulations pass."
)
UNSET = "-"
_API_OBJECT = re.compile(r"[A-Z][A-Za-z0-9]*/\S")


@frozen
class ChangeCells:
    """A change as table cells: the object, the path in it, and the values. Only the object is always there."""

    object_name: str
    path: str
    value: str

    def __str__(self) -> str:
        return " ".join(cell for cell in (self.object_name, self.path, self.value) if cell)


def change_cells(change: Change) -> ChangeCells:
    """Split a change into cells: `+ Pod/web-b`, or `Pod/web-a`, `.spec.nodeName`, `None -> n1`."""
    name, path = printable(change.object_name), printable(change.path)
    if change.before == change.after and not change.after:
        return ChangeCells(name, path, "")
    if change.before is None:
        after = printable(change.after or "")
        return ChangeCells(name, path, f"+ {after or UNSET}") if path else ChangeCells(f"+ {name}", "", after)
    if change.after is None:
        before = printable(change.before)
        return ChangeCells(name, path, f"- {before or UNSET}") if path else ChangeCells(f"- {name}", "", before)
    return ChangeCells(name, path, f"{printable(change.before) or None} -> {printable(change.after) or None}")


def is_api_object(change: Change) -> bool:
    """Whether the change affects an API object, named `Kind/name`, and not a machine or process."""
    return _API_OBJECT.match(change.object_name) is not None


def length_text(trace: Trace) -> str:
    """The length of a trace, such as `7 steps, no fault`."""
    counts = (len(trace.steps), "step"), (trace.faults, "fault")
    return ", ".join(counted(number, noun) if number else f"no {noun}" for number, noun in counts)


def title(trace: Trace) -> str:
    """The title of a trace, such as `REFUTED replicas-converge [Deployment/web]`."""
    if trace.kind == RUN_KIND:
        return printable(f"DRILL {trace.says}" if DRILL in trace.run else f"RUN that breaks {trace.says or 'nothing'}")
    if trace.kind == ERROR_KIND:
        return f"ERROR {printable(trace.property_name)}"
    word = "REACHED" if trace.kind in WITNESS_KINDS else "REFUTED"
    return f"{word} {printable(with_object(trace.property_name, trace.object_name))}"


def claim_of(trace: Trace) -> str:
    """The text of the claim that a trace is about."""
    return trace.why.says if trace.why else trace.says


def headline_parts(trace: Trace) -> list[str]:
    """The parts of the headline: the property, the length, whether there is no clock, and the number of states."""
    length = length_text(trace)
    parts = [title(trace), f"shortest: {length}" if trace.shortest else length]
    parts += ["without a clock"] if trace.timing == "untimed" else []
    return [*parts, f"found after {trace.states_seen:,} states"] if trace.states_seen else parts


def scope_text(trace: Trace) -> str:
    """The settings of the scope in which the trace was found, if there were several."""
    scope = trace.run.get("drawn")
    if not isinstance(scope, Mapping):
        return ""
    return printable(", ".join(f"{key}={value}" for key, value in scope.items()))


def step_text(step: TraceStep) -> str:
    """The step as its own line, or `lane.action(arguments) -> choices`; for a step of the clock, its duration."""
    if step.component == "clock":
        return f"{step.choices.removeprefix('+')} pass"
    text = (f"FAULT {step.line}" if step.fault else step.line) if step.line else str(step)
    return printable(f"{text} at {step.place}" if step.place else text)


def time_text(at_seconds: int | None) -> str:
    """The time since the start; empty if the run is untimed."""
    return "" if at_seconds is None else f"+{at_seconds}s"


def mark(trace: Trace) -> str:
    """The effect of the last step, for properties that a single step decides."""
    # An outage breaks a step property when it lasts: while time passes, or until a repair.
    if trace.outage and trace.kind == "step" and trace.steps and trace.steps[-1].component != "clock":
        return "<- down until this repair"
    if trace.kind in SAFETY_KINDS:
        return "<- breaks it"
    return "<- reached" if trace.kind in WITNESS_KINDS else ""


def flag_of(trace: Trace) -> tuple[int, str]:
    """The step at which the flaw begins, with a few words for it; 0 if the trace marks no such step."""
    if lost := trace.no_way_back:
        return lost.step, f"{NO_WAY_BACK} since the wait" if lost.is_wait else NO_WAY_BACK
    return trace.onset, ONSET


def mark_of_step(trace: Trace, number: int) -> str:
    """What stands beside a step: its flag, or `mark` for the last one."""
    flagged, flag = flag_of(trace)
    if number and number == flagged:
        return f"<- {flag} before this step" if trace.no_way_back and trace.no_way_back.is_wait else f"<- {flag}"
    return mark(trace) if number == len(trace.steps) else ""


def way_back_lines(trace: Trace, *, with_call: bool = True) -> list[str]:
    """The sentence on the step after which there is no way back, if the trace has one. That step need not be wrong."""
    lost = trace.no_way_back
    if lost is None:
        return []
    step, subject = trace.steps[lost.step - 1], f"Step {lost.step}"
    if lost.is_wait:
        subject = f"The wait before step {lost.step}"
    elif with_call:
        choices = step.choices if len(step.choices) <= MAX_CHOICES else ""
        subject += f", {step_text(evolve(step, place='', choices=choices))},"
    without = printable(f" without further {' or '.join(lost.without)}") if lost.without else ""
    return [f"{subject} leaves {NO_WAY_BACK}: after it, no run{without} recovers for good."]


def loop_steps(trace: Trace) -> range:
    """The numbers of the steps that repeat forever; empty if there are none."""
    if trace.loop_from is None:
        return range(0)
    return range(trace.loop_from + 1, len(trace.steps) + 1)


def ending(trace: Trace) -> str:
    """How an infinite trace continues after its last step; empty for a finite one."""
    repeated = loop_steps(trace)
    if len(repeated) == 1:
        return f"Step {repeated[0]} repeats forever."
    if repeated:
        return f"Steps {repeated[0]} to {repeated[-1]} repeat forever."
    stuck = trace.loop_from is not None or trace.stutters
    return NOTHING_MORE if stuck and trace.kind not in {*SAFETY_KINDS, *WITNESS_KINDS, RUN_KIND} else ""


def final_parts(trace: Trace) -> list[str]:
    """The fields of the last state; none if it is the initial one, or if the system summarizes its states."""
    return [*map(printable, trace.final)] if trace.steps else []


def starved_text(starved: Starved) -> str:
    """A fair action that the loop never takes."""
    where = f"{starved.enabled_in} of {counted(starved.loop_states, 'state')} of the loop"
    return f"{printable(starved.step)} is possible in {where}, but never happens"


def reasons(
    trace: Trace, subject: str = "this", *, brief: bool = False, with_fixes: bool = True
) -> list[tuple[str, list[str]]]:
    """The explanation of a trace as headings with their lines: `expected`, `happened` and the fixes, or `shows`.

    subject: how the lines of `happened` refer to the claim.
    brief: if the system explains in words what happened, leave out the violating objects. Without steps of the
        user's own components, also leave out the step after which there is no way back.
    """
    why = trace.why or Why(says=trace.says)
    says = [_expectation(why)] if why.says else []
    details = [f"  {witness_text(witness)}" for witness in why.witnesses]
    details += [f"  {printable(note)}" for note in why.notes]
    if brief and why.happened:
        details = []
    if trace.kind in WITNESS_KINDS:
        parts = [("shows", [*says, *details])]
    else:
        happened = [*map(printable, (*why.blame, *what_happened(why)))]
        happened = happened or (_false_since(trace, subject) if says else [])
        is_explained = brief and why.happened and not any(step.is_own for step in trace.steps)
        lost = [] if is_explained else way_back_lines(trace)
        parts = [("expected", says), ("happened", [*happened, *details, *lost])]
        parts += [(GUESS, [*map(printable, why.guesses)])]
        parts += [("placement", [UNUSUAL_PLACEMENT])] if why.has_unusual_placement else []
        parts += [("capacity", [*map(printable, shortage_lines(trace.shortage))])] if trace.shortage else []
        parts += ((heading, [*map(printable, lines)]) for heading, lines in fix_rows([trace] if with_fixes else []))
    return [(heading, lines) for heading, lines in parts if lines]


def summary_rows(trace: Trace) -> list[tuple[str, list[str]]]:
    """The row with which a page begins the explanation of a scenario."""
    return [("events", [printable(trace.summary)])] if trace.summary else []


def _expectation(why: Why) -> str:
    """A built-in claim as a sentence. Its own text is a key in stored files. A user's claim stays as it was written."""
    says = printable(why.says)
    return with_full_stop(capitalized(says)) if why.failure else Verbatim(says)


def what_happened(why: Why) -> tuple[str, ...]:
    """The causes if the system knows some, or else what goes wrong; empty if it knows neither."""
    return why.happened or tuple(filter(None, [why.failure]))


def code_rows(*traces: Trace) -> list[tuple[str, list[str]]]:
    """The row with the codes of the causes; none if no cause is known."""
    codes = [*dict.fromkeys(code for each in traces for code in each.codes)]
    if set(codes) <= {UNKNOWN_CAUSE}:
        return []
    return [("code", [printable(f"{', '.join(codes)} (see clusterproof prove --explain {codes[0]})")])]


def _false_since(trace: Trace, subject: str) -> list[str]:
    """Since when the claim is false, if the system has no better explanation."""
    if trace.kind in SAFETY_KINDS:
        return [f"{subject} is false " + (f"after step {len(trace.steps)}" if trace.steps else "at the start")]
    if trace.kind == "eventually_always" and len(trace.false_in) > len(trace.steps):
        return [f"{subject} never becomes true"]
    endings = {
        "leads_to": "the condition holds, and what should follow never does",
        "again_and_again": f"{subject} stops happening",
        "always_eventually": f"from some moment on, {subject} is never true again",
    }
    return [endings.get(trace.kind, f"{subject} does not stay true")]


def witness_text(witness: Witness) -> str:
    """An object that violates the claim, and since when."""
    since = f"since step {witness.since_step}" if witness.since_step else "since the start"
    note = f", {printable(witness.note)}" if witness.note else ""
    return f"{printable(witness.text)} ({since}{note})"
