"""The words for the fixes of a finding, and for what their trial has shown."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.trial import Effect, Trial
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import listed, series

FIX, TRIED, UNTRIED, NO_FIX = "fix", "tried", "untried", "no fix"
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
        rows = [
            (NO_FIX if trial.has_failed else FIX, trial.changes),
            (TRIED, [trial_text(trial, name, [about for each in tried for about in each.shown_objects if about])]),
            (UNTRIED, [*dict.fromkeys((*trial.untried, *rest))]),
        ]
    return [(heading, lines) for heading, lines in rows if lines]


def trial_text(trial: Trial, property_name: str, objects: Sequence[str]) -> str:
    """What a trial has shown about a property of some objects, in one line. It may still fail for others."""
    whose = f" for {listed(dict.fromkeys(objects), MAX_NAMES)}" if objects else ""
    if trial.events:
        whose += f" in {series(trial.events)}"
    adds_nodes = any(fix.nodes for each in trial.changes for fix in SuggestedChange.of(each).fixes)
    these = f"with the changed {'cluster' if adds_nodes else 'manifests'}"
    names = listed(trial.properties, MAX_NAMES)
    reason = f": {trial.reason}" if trial.reason else ""
    broken = "something else" if property_name in trial.properties else names
    undecided = f"whether it breaks {broken} is not decided" if names else ""
    others = "; ".join(filter(None, (trial.reason, undecided)))
    but = f", but {trial.reason}" if trial.reason else ""
    text = {
        Effect.PROVED: f"{these}, {property_name} is PROVED{whose}; {others or 'no checked property breaks'}",
        Effect.NOT_FOUND: f"{these}, random runs of the same events find no counterexample{whose}{but}",
        Effect.REFUTED: f"{these}, {names} is still REFUTED{reason}",
        Effect.HARM: f"{these}, {names} would be REFUTED, which does harm{reason}",
        Effect.UNDECIDED: f"{these}, {property_name} is not decided{reason}",
        Effect.NOT_TRIED: f"no: {trial.reason}",
    }[trial.effect]
    return f"{text}. It is still REFUTED in {_cells_text(trial, objects)}" if trial.still_refuted else text


def _cells_text(trial: Trial, objects: Sequence[str]) -> str:
    """The cells that are still refuted. Their workloads are named unless the line is about only that one."""
    names = (
        each.event if {each.workload} == {*objects} else f"{each.event} of {each.workload}"
        for each in trial.still_refuted
    )
    return listed(names, MAX_NAMES)
