"""Finds the calls of undescribed services that every fault-free run sends after each step of the user."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from clusterproof.models.operators.api_server import Key
from clusterproof.models.operators.model import ExpectedCall
from clusterproof.models.operators.oracle.comparable_state import is_ignored
from clusterproof.models.operators.oracle.ends import Ends
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun, Plan
from clusterproof.models.operators.steps.deliveries import description_of, first_match
from clusterproof.models.operators.steps.reconciling import call_title

_WORD = re.compile("[A-Za-z0-9]+")
_HOLE = re.compile("(?:[^A-Za-z0-9\n\0]*\0)+[^A-Za-z0-9\n]*")
"""Words that vary, with the signs around them, which may be random too."""


class UndescribedCall(NamedTuple):
    """A call of an undescribed service."""

    done: int
    """The number of steps that the user had taken."""
    task: tuple[Key, int]
    """The object of its task, and the number of tasks that had ended."""
    description: str
    title: str
    place: str
    may_only_read: bool


Calls = Sequence[UndescribedCall]


def undescribed_calls(run: FaultFreeRun) -> Iterator[UndescribedCall]:
    """A run's calls of undescribed services. A task that fails may do so only because it came early."""
    m, pending, tasks = run.model, list[UndescribedCall](), 0
    for move in run.moves:
        if move.task and move.call and not move.lost and (description := description_of(m, move.call.request)):
            title, is_question = call_title(m, move.call), not getattr(move.call.request, "may_fail", True)
            task = move.task.key, tasks
            pending.append(UndescribedCall(move.world.done, task, description, title, move.call.place, is_question))
        if move.ended:
            yield from () if move.ended.error else pending
            pending, tasks = [], tasks + 1


def expected_calls(ends: Ends) -> dict[int, list[ExpectedCall]]:
    """By the number of the user's steps, the calls of all of some runs with other ids, seeds, times and schedules."""
    m = ends.model
    if ends.reference_run.rest_after(len(m.script)) is None or not any(undescribed_calls(ends.reference_run)):
        return {}
    others = [ends.run(Plan(), 1), ends.run(Plan(), is_later=True), ends.run(Plan(backwards=True, is_slow=True))]
    runs = [ends.reference_run, *others, ends.run(Plan(retries=True))]
    for run in runs:
        run.rest_after(len(m.script))
    calls = [[each for each in undescribed_calls(run) if not is_ignored(each.title, m.ignored)] for run in runs]
    found: dict[int, list[ExpectedCall]] = {}
    for done in range(len(m.script) + 1):
        *plain, retried = ([each for each in run if each.done == done] for run in calls)
        found[done] = _shared_calls(plain, retried)
    return {done: each for done, each in found.items() if any(one.times for one in each)}


def _shared_calls(runs: Sequence[Calls], retried: Calls) -> list[ExpectedCall]:
    """The most exact pattern comes first, so that no call counts for another one with a vaguer pattern.

    retried: the calls of a run with retries. It shows which arguments vary, unless it has lost a call of that line.
    """
    lost = Counter(each.place for each in runs[0]) - Counter(each.place for each in retried)
    calls = {_pattern(each, runs if lost[each.place] else [*runs, retried]): each for each in reversed(runs[0])}
    patterns = sorted(filter(None, calls), key=lambda each: (-len(each), each))
    counts = [_counts(patterns, run) for run in runs]
    return [
        ExpectedCall(each, min(one[at] for one in counts), f"{calls[each].title} at {calls[each].place}")
        for at, each in enumerate(patterns)
    ]


def _counts(patterns: Sequence[str], run: Calls) -> Counter[int | None]:
    """How often tasks repeat is up to the schedule, so each object adds only the calls of one of its tasks."""
    most = Counter[tuple[Key, int | None]]()
    for (task, at), number in Counter((each.task, first_match(patterns, each.description)) for each in run).items():
        most[task[0], at] = max(most[task[0], at], number)
    return Counter(at for _, at in most.elements())


def _pattern(call: UndescribedCall, runs: Sequence[Calls]) -> str:
    """A regular expression that fits a call in all runs, with its arguments if possible; empty if there is none."""
    same_line = [" ".join(each.description for each in run if each.place == call.place) for run in runs]
    fixed = set[str].intersection(*({*_WORD.findall(each)} for each in same_line))
    name, _, arguments = _WORD.sub(lambda word: word[0] if word[0] in fixed else "\0", call.description).partition("\n")
    for text in (f"{name}\n{arguments}", f"{name}\n\0"):
        pattern = ".*".join(map(re.escape, _HOLE.split(text)))
        if _WORD.search(name) and all(any(first_match([pattern], e.description) == 0 for e in run) for run in runs):
            return pattern
    return ""
