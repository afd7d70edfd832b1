"""Chooses the results of an operator's tests on invented answers, so that its first run does its work."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple, TypeVar

from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.expected_writes import writes_of
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun
from clusterproof.models.operators.oracle.waiting import makes_something
from clusterproof.models.operators.running.guesses import (
    Guesses,
    InventedAnswerError,
    InventedStartError,
    Question,
    RejectedAnswerError,
)

T = TypeVar("T")

_MAX_TRIALS, _MAX_STARTS = 30, 8


class _Rank(NamedTuple):
    """How well a run went. The smaller one is the better one."""

    is_rejected: bool
    is_idle: bool
    missing_rests: int
    errors: int


class _Trial(NamedTuple):
    rank: _Rank
    progress: int
    flipped: frozenset[Question]
    untried: list[Question]
    """The tests whose other result has not been tried after this run. The most recent one is the first suspect."""
    is_accepted: bool


def with_accepted_start(start: Callable[[Guesses], T]) -> T:
    """Start the operator. While that fails, give the most recent test on an invented answer its other result."""
    guesses, failures = Guesses(), list[Exception]()
    while True:
        try:
            return start(guesses)
        except InventedStartError as error:
            failures.append(error)
        untried = [each for each in guesses.asked if each not in guesses.flipped]
        if not untried or len(failures) == _MAX_STARTS:
            raise failures[0] from None
        guesses = Guesses(guesses.flipped | {untried[-1]})


def with_accepted_answers(m: Model, first_run: Callable[[Model], FaultFreeRun]) -> FaultFreeRun:
    """The first run after a best-first search for results of tests, each of which differs in one test from another."""
    guesses, run = m.runner.inventions.guesses, first_run(m)

    def run_with(flipped: frozenset[Question]) -> FaultFreeRun:
        guesses.start_again(flipped)
        m.forget_runs()
        return first_run(m)

    trials = [_trial(m, run)]
    while len(trials) < _MAX_TRIALS and not _best(trials).is_accepted and any(each.untried for each in trials):
        parent = _most_promising(trials)
        flipped = parent.flipped | {parent.untried.pop()}
        if all(each.flipped != flipped for each in trials):
            run = run_with(flipped)
            trials.append(_trial(m, run))
    best = _best(trials)
    return run if best is trials[-1] else run_with(best.flipped)


def _most_promising(trials: list[_Trial]) -> _Trial:
    return min((each for each in trials if each.untried), key=lambda each: (each.rank[1:], -each.progress))


def _best(trials: list[_Trial]) -> _Trial:
    """Among runs that are not accepted, the one that gets farthest shows most."""
    return min(trials, key=lambda each: (each.rank, -each.progress * (not each.is_accepted), len(each.flipped)))


def _trial(m: Model, run: FaultFreeRun) -> _Trial:
    """A run that stops for another reason, such as a missing stand-in, is accepted: a guess must not hide that code."""
    guesses = m.runner.inventions.guesses
    errors = {each for move in run.moves if move.ended for each in (move.ended.error, *move.ended.mishaps)} - {""}
    writes = any(not each.may_only_read for each in writes_of(run))
    is_idle = not (run.failure or run.is_endless or makes_something(run) or writes)
    is_misled = isinstance(run.failure, InventedAnswerError)
    progress = len(guesses.asked) + len({move.call.place for move in run.moves if move.call})
    is_rejected = isinstance(run.failure, RejectedAnswerError)
    rank = _Rank(is_rejected, is_idle, len(m.script) + 1 - len(run.rests), len(errors) + is_misled)
    asked = (each for each in guesses.asked if rank.errors or each.test != "answering with JSON")
    untried = [each for each in asked if each not in guesses.flipped]
    return _Trial(rank, progress, guesses.flipped, untried, not (is_idle or rank.errors or run.is_endless))
