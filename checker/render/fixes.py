"""The words for the fixes of a finding, and for what their trial has shown."""

from collections.abc import Sequence

from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.trial import Effect, Trial
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import listed, series, some_of, with_full_stop

FIX, TRIED, UNTRIED, NO_FIX, TRIAL = "fix", "tried", "untried", "no fix", "trial"
NONE_WORKS = "No working fix was found. This is what was tried:"
MAX_NAMES = 3


def fix_rows(traces: Sequence[Trace]) -> list[tuple[str, Sequence[str]]]:
    """The advice for the traces of a finding, as headings with their lines. What has failed is not called a fix."""
    whys = [trace.why for trace in traces if trace.why]
    trial = next((why.trial for why in whys if why.trial), None)
    rest = [line for why in whys if why.trial is None for line in why.change]
    rows: list[tuple[str, Sequence[str]]] = [(FIX, [*dict.fromkeys(rest)])]
    if trial is not None:
        name = traces[0].property_name
        tried = (each for each in traces if each.why and each.why.trial == trial and each.property_name == name)
        objects = [about for each in tried for about in _tried_objects(each) if about]
        rows = [
            (NO_FIX, [NONE_WORKS, *trial.changes]) if trial.has_failed else (FIX, trial.changes),
            (TRIAL if trial.effect is Effect.NOT_TRIED else TRIED, [trial_text(trial, name, objects)]),
            (UNTRIED, [*dict.fromkeys((*trial.untried, *rest))]),
        ]
    return [(heading, lines) for heading, lines in rows if lines]


def _tried_objects(trace: Trace) -> Sequence[str]:
    """The workloads of one shortage share a trace, and each copy has the cells of its own workload."""
    if trace.shortage and trace.cells:
        return [workload for workload, _ in trace.cells]
    return trace.shown_objects


def fix_paragraph(traces: Sequence[Trace]) -> str:
    """The fixes and their trial as one paragraph, without their places."""
    sentences: list[str] = []
    for heading, lines in fix_rows(traces):
        if heading == UNTRIED:
            sentences.append("The following advice was not tried.")
        changes = map(SuggestedChange.of, lines)
        sentences += (f"{each.object_name}: {each.text}" if each.object_name else each for each in changes)
    return " ".join(sentences)


def trial_text(trial: Trial, property_name: str, objects: Sequence[str]) -> str:
    """What a trial has shown about a property of some objects. It may still fail for others."""
    count = sum(len(SuggestedChange.of(each).fixes) or 1 for each in trial.changes)
    change = "this change" if count == 1 else "these changes"
    whose = f" for {some_of(dict.fromkeys(objects), MAX_NAMES)}" if objects else ""
    if trial.events:
        whose += f" after {series(trial.events)}"
    refuted = f"{series(trial.properties)} {'are' if len(trial.properties) > 1 else 'is'}" if trial.properties else ""
    reason = f": {with_full_stop(trial.reason)}" if trial.reason else "."
    runs = "simulations of the same events"
    proved = f"With {change}, {property_name} is PROVED{whose}"
    text = {
        Effect.PROVED: f"{proved}{_reservations(trial, property_name)}",
        Effect.NEW_PODS: f"{proved} only in a new installation{_reservations(trial, property_name)}",
        Effect.NOT_FOUND: f"With {change}, {runs} found no violation of {property_name}{whose}. {trial.reason}",
        Effect.REFUTED: f"With {change}, {refuted} still REFUTED{reason}",
        Effect.HARM: f"Do not make {change}, because {refuted} then REFUTED{reason}",
        Effect.HANGS: f"Make {change} only in a new installation, because the update of running pods hangs{reason}",
        Effect.UNDECIDED: f"With {change}, {property_name} is UNDETERMINED{reason}",
        Effect.NOT_TRIED: f"{change.capitalize()} could not be tried{reason}",
    }[trial.effect].rstrip()
    if trial.still_refuted:
        text += f" However, {property_name} is still REFUTED after {_cells_text(trial, objects)}."
    return text


def _reservations(trial: Trial, property_name: str) -> str:
    """The end of the sentence on a proof, and the sentences on what the proof leaves open."""
    sentences = [with_full_stop(trial.reason)] if trial.reason else []
    if trial.properties:
        others = "anything else" if property_name in trial.properties else listed(trial.properties, MAX_NAMES)
        sentences.append(f"The trial could not decide whether the fix breaks {others}.")
    return f". {' '.join(sentences)}" if sentences else ", and no other checked property starts to fail."


def _cells_text(trial: Trial, objects: Sequence[str]) -> str:
    """The cells that are still refuted. Their workloads are named unless the line is about only that one."""
    names = (
        each.event + ("" if {each.workload} == {*objects} else f" of {each.workload}") for each in trial.still_refuted
    )
    return listed(names, MAX_NAMES)
