"""Finds the calls of undescribed services that every fault-free run sends after each step of the user."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.comparable_state import is_ignored
from clusterproof.models.operators.oracle.ends import Ends
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun, Plan
from clusterproof.models.operators.steps.deliveries import descriptions_of
from clusterproof.models.operators.steps.reconciling import call_title


class UndescribedCall(NamedTuple):
    """A call of an undescribed service."""

    done: int
    """The number of steps that the user had taken."""
    descriptions: tuple[str, ...]
    title: str
    place: str
    may_only_read: bool


def undescribed_calls(run: FaultFreeRun) -> Iterator[UndescribedCall]:
    """A run's calls of undescribed services. A task that fails may do so only because it came early."""
    m, pending = run.model, list[UndescribedCall]()
    for move in run.moves:
        if move.call and (descriptions := descriptions_of(m, move.call.request)):
            title, is_question = call_title(m, move.call), not getattr(move.call.request, "may_fail", True)
            pending.append(UndescribedCall(move.world.done, descriptions, title, move.call.place, is_question))
        if move.ended:
            yield from () if move.ended.error else pending
            pending = []


def expected_calls(m: Model) -> dict[int, dict[str, str]]:
    """By the number of the user's steps, each call with the most exact description that all runs share, and its line.

    The runs differ in their ids, random numbers, times and schedules.
    """
    ends, expected = Ends(m), dict[int, dict[str, str]]()
    if ends.reference_run.rest_after(len(m.script)) is None or not any(undescribed_calls(ends.reference_run)):
        return expected
    others = [ends.run(Plan(), 1), ends.run(Plan(), is_later=True), ends.run(Plan(backwards=True, is_slow=True))]
    for run in others:
        run.rest_after(len(m.script))
    sent = [{(each.done, text) for each in undescribed_calls(run) for text in each.descriptions} for run in others]
    for write in undescribed_calls(ends.reference_run):
        shared = (text for text in write.descriptions if all((write.done, text) in each for each in sent))
        if (text := next(shared, "")) and not is_ignored(write.title, m.ignored):
            expected.setdefault(write.done, {}).setdefault(text, f"{write.title} at {write.place}")
    return expected
