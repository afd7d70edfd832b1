"""Checks only some cells of a plan: for `--workload`, `--part`, `--from` and the selected tests."""

from collections.abc import Callable, Collection, Sequence

import attrs

from clusterproof.checker.k8s.recovery.cells import cells_of
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.planning import with_plan
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.request.division import share_of_part
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.object_names import the_object
from clusterproof.checker.request.subject import Part, Subject
from clusterproof.checker.results.cell import CellKey
from clusterproof.checker.results.mistake import Mistake


def with_only(subject: Subject, keep: Callable[[WorkloadGroup, Question], bool]) -> Subject:
    """The subject with only some questions. Those of one column must stay together, because a cell needs them all."""
    return with_plan(subject, EventPlan.of(subject).only(keep))


def with_only_cells(subject: Subject, cells: Collection[CellKey]) -> Subject:
    """The subject with the questions that decide these cells."""
    return with_only(subject, lambda group, each: any((row, each.event) in cells for row in group.rows(each)))


def with_only_mistakes(subject: Subject, keep: Callable[[Mistake], bool]) -> Subject:
    """The subject with only some of its mistakes."""
    return attrs.evolve(subject, mistakes=subject.mistakes and tuple(filter(keep, subject.mistakes)))


def with_only_workloads(subject: Subject, names: Sequence[str]) -> Subject:
    """The subject with the questions that the rows of `--workload` need. Raises UsageError."""
    plan = EventPlan.of(subject)
    if plan.unplanned:
        return with_plan(subject, attrs.evolve(plan, judges_other_pods=False))
    cells = cells_of(plan)
    try:
        rows = {the_object("workload", name, {row for row, _ in cells}, "--workload") for name in names}
    except UsageError:
        if subject.inputs is not None:
            subject.inputs.refuse_errors()  # it may be the object that was left out
        raise
    subject = with_only_mistakes(subject, lambda each: not rows.isdisjoint(each.workloads))
    own = tuple(each for each in plan.contradictions if not rows.isdisjoint(each.workloads))
    plan = attrs.evolve(plan, contradictions=own, judges_other_pods=False)
    if plan.additions.own_components:  # they may harm these workloads during the rollout of any other
        return with_plan(subject, plan)
    return with_plan(subject, plan.only(lambda group, each: not rows.isdisjoint(group.rows(each))))


def with_only_part(subject: Subject, part: Part) -> Subject:
    """The subject of one part. The searches of a group share work and one audit, so they stay together.

    The mistakes belong to the first part.
    """
    plan = EventPlan.of(subject)
    if plan.unplanned:  # it would pass as a part with nothing to check
        return subject
    sizes = [len(group.objects) for group in plan.searched]
    numbers, part = share_of_part(part, sizes, (each.name for each in subject.system.properties))
    own = {group for number, group in enumerate(plan.searched) if number in numbers}
    subject = with_only(subject, lambda group, _: group in own)
    subject = with_only_mistakes(subject, lambda _: part.number == 1)
    return attrs.evolve(subject, part=part, facts=(("part", part.description), *subject.facts))
