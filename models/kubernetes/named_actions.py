"""Refuses a test's own step property that spells an action as a trace does.

A trace shows `admin-cordons` for a fault and `daemon.acquire` for a step, but `StepInfo.action` is the name of the
function or label. A comparison with the other spelling is only false, so a claim about that action would be proved.

Source: the project's own; see docs/reference/language.md.
"""

from __future__ import annotations

from typing import Any

from clusterproof import SpecError, System
from clusterproof.models.kubernetes.own_code import compared_with, functions_of
from clusterproof.runtime.external_inputs import is_built_in
from clusterproof.runtime.source_lines import at, first_line
from clusterproof.wording import dashed


def refuse_misspelled_actions(system: System[Any]) -> None:
    """Raise SpecError for such a comparison. Other unknown names stay allowed: each event has its own actions."""
    roots = [each.function for each in system.properties if not is_built_in(each.function) and each.wants_step]
    actions = [action for component in system.components for action in component.actions]
    names = {each.name for each in actions}
    shown = {dashed(text): each.name for each in actions for text in (each.name, f"{each.component.name}.{each.name}")}
    for function in (each for root in roots for each in functions_of(root)):
        for text in sorted(each for each in compared_with(function, "action") if isinstance(each, str)):
            if text not in names and (name := shown.get(dashed(text))):
                problem = f"{function.__name__} compares the action of a step with {text!r}, but its name is {name!r}"
                raise SpecError(f"{problem}.\n  write {name!r}{at(first_line(function))}")
