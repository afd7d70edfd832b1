"""Repeats one step of a system, without running the other branches of its action."""

from clusterproof.runtime.branches import Branches, ByLabel
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance, Step, priority


def evaluate_branches(compiled: Compiled, row: str, instance: Instance, selection: Branches) -> Evaluation:
    """Run only some branches of an instance on a row."""
    assert instance.action is not None, "the clock has no branches"
    compiled.evaluator.recorder.part = instance.part
    who, budget = str(instance), instance.budget_slot
    return compiled.evaluator.run_action(instance.action, instance.arguments, row, who, budget, selection)


def steps_labelled(compiled: Compiled, row: str, instance: Instance, label: str) -> list[Step]:
    """The steps of an instance with a label. No other option runs, and no other action unless it may go first."""
    if instance is compiled.clock or instance.queued:
        return [step for step in compiled.steps(row).steps if step.instance is instance and step.label == label]
    if compiled.is_beyond(row) or has_to_wait(compiled, row, instance):
        return []
    outcomes = evaluate_branches(compiled, row, instance, ByLabel(label)).outcomes
    return [*filter(None, (compiled.step(row, instance, each) for each in outcomes if each.label == label))]


def uniquely_labelled(
    compiled: Compiled, step_name: tuple[Instance, str], before: str, after: str
) -> tuple[Instance, str]:
    """The name of a step that ran as a single branch, with "#2" if an earlier option looks the same."""
    instance, label = step_name
    if label and instance is not compiled.clock:
        for outcome in evaluate_branches(compiled, before, instance, ByLabel(label)).outcomes:
            step = compiled.step(before, instance, outcome)
            if step is not None and step.row == after and step.label.startswith(label):
                return instance, step.label
    return step_name


def has_to_wait(compiled: Compiled, row: str, instance: Instance) -> bool:
    """Whether an instance has `last=True`, and another one has to act first."""
    if not instance.last:
        return False
    earlier = (each for each in compiled.enabled_with(row) if priority(each[0]) < priority(instance))
    return any(compiled.holds_up_clock(row, *each) for each in earlier)
