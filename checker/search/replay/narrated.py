"""Collects the lines and arrows that the steps of an execution give to `narrate`."""

from collections.abc import Sequence

import attrs

from clusterproof.checker.results.trace import Message, TraceStep
from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.narrated_steps import NarratedStep, collecting_narration
from clusterproof.runtime.branches import ByLabel
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.single_steps import evaluate_branches


def narrated(compiled: Compiled, row: str, step_name: StepName) -> NarratedStep | None:
    """The narration of a step from a row; None if it has none. Several calls of `narrate` are joined."""
    instance, label = step_name
    if instance.action is None:
        return None
    with collecting_narration() as recorded:
        evaluate_branches(compiled, row, instance, ByLabel(label))
    labels = (label, label.rpartition(" #")[0] or label)  # see with_unique_labels
    fitting = [each for each in recorded if ", ".join(each.choices) in labels]
    narration = [each for each in fitting if each.choices is fitting[0].choices]
    if not narration:
        return None
    arrows = tuple(arrow for each in narration for arrow in each.arrows)
    return attrs.evolve(narration[0], line="; ".join(each.line for each in narration), arrows=arrows)


def with_line(step: TraceStep, narration: NarratedStep | None) -> TraceStep:
    """The step with its own line and lane, if it has them."""
    if narration is None:
        return step
    return attrs.evolve(
        step, line=narration.line, process=narration.by or step.process, is_routine=narration.is_routine
    )


def arrows_of(steps: Sequence[NarratedStep | None]) -> tuple[Message, ...]:
    """The arrows of the steps, as messages that end in the step that sends them."""
    return tuple(
        Message(
            text=arrow.text,
            sender=arrow.sender,
            to=arrow.to,
            field="",
            sent=number,
            ended=number,
            fate="lost" if arrow.lost else "received",
        )
        for number, narration in enumerate(steps, start=1)
        for arrow in (narration.arrows if narration else ())
    )
