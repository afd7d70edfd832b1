"""Chooses the results of an operator's tests on invented answers, so that its first run does its work."""

from collections.abc import Callable
from typing import NamedTuple

from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.expected_calls import undescribed_calls
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun
from clusterproof.models.operators.oracle.waiting import makes_something
from clusterproof.models.operators.running.guesses import (
    Guesses,
    InventedAnswerError,
    InventedStartError,
    Question,
    RejectedAnswerError,
)

_MAX_STARTS = 8
_MAX_MOVES = 3_000
"""The search ends when its runs have taken this many steps together, counting at least _MOVES_PER_RUN for each."""

_MOVES_PER_RUN = 75


class _Rank(NamedTuple):
    """How well a run went. The smaller one is the better one."""

    is_rejected: bool
    is_idle: bool
    missing_rests: int
    unmade: int
    """The number of objects at the rests, with a minus sign. A guess must not hide work."""
    errors: int
    is_hidden: bool
    """Whether all its work is behind "anything"."""


class _Trial(NamedTuple):
    rank: _Rank
    progress: int
    flipped: frozenset[Question]
    untried: list[Question]
    """The tests whose other result has not been tried after this run. The most recent one is the first suspect."""
    is_accepted: bool


def with_accepted_start[T](start: Callable[[Guesses], T]) -> T:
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


def with_accepted_answers(m: Model, run: FaultFreeRun, first_run: Callable[[Model], FaultFreeRun]) -> FaultFreeRun:
    """The first run after a best-first search for results of tests, each of which differs in one test from another."""
    guesses = m.runner.inventions.guesses

    def run_with(flipped: frozenset[Question]) -> FaultFreeRun:
        guesses.start_again(flipped)
        m.forget_runs()
        return first_run(m)

    trials, moves, usual_mishaps = [_trial(m, run)], 0, run.mishaps()
    while moves < _MAX_MOVES and not _best(trials).is_accepted and any(each.untried for each in trials):
        parent = _most_promising(trials)
        flipped = parent.flipped | {parent.untried.pop()}
        if all(each.flipped != flipped for each in trials):
            run = run_with(flipped)
            trials.append(_trial(m, run))
            moves += max(len(run.moves), _MOVES_PER_RUN)
    best = _best(trials)
    run = run if best is trials[-1] else run_with(best.flipped)
    guesses.avoided = sorted({*guesses.avoided, *usual_mishaps} - {*run.mishaps()})
    return run


def _most_promising(trials: list[_Trial]) -> _Trial:
    return min((each for each in trials if each.untried), key=lambda each: (each.rank[1:], -each.progress))


def _best(trials: list[_Trial]) -> _Trial:
    """Among runs that stop or do nothing, the one that gets farthest shows most."""

    def order(each: _Trial) -> tuple[_Rank, int, int]:
        return each.rank, -each.progress * (each.rank.is_idle or each.rank.missing_rests > 0), len(each.flipped)

    return min(trials, key=order)


def _doubtful_errors(m: Model, run: FaultFreeRun) -> set[str]:
    """The errors that an invented answer may have caused. A guess should not hide the others."""
    tasks = [((move.task.key, move.task.timer), move) for move in run.moves if move.task]
    callers = {task for task, move in tasks if move.call and not move.exchanges}
    ends = (move.ended for task, move in tasks if move.ended and task in callers)
    return {each for end in ends for each in (end.error, *end.mishaps) if m.runner.inventions.may_have_caused(each)}


def _trial(m: Model, run: FaultFreeRun) -> _Trial:
    """A run that stops for another reason, such as a missing stand-in, is accepted: a guess must not hide that code."""
    guesses = m.runner.inventions.guesses
    errors = _doubtful_errors(m, run)
    writes = any(not each.may_only_read for each in undescribed_calls(run))
    is_idle = not (run.failure or run.is_endless or makes_something(run) or writes)
    is_misled = isinstance(run.failure, InventedAnswerError)
    progress = len(guesses.asked) + len({move.call.place for move in run.moves if move.call})
    is_rejected = isinstance(run.failure, RejectedAnswerError)
    made = {each.key for rest in run.rests.values() for each in rest.objects}
    missing_rests, is_hidden = len(m.script) + 1 - len(run.rests), not (run.failure or makes_something(run))
    rank = _Rank(is_rejected, is_idle, missing_rests, -len(made), len(errors) + is_misled, is_hidden)
    asked = (each for each in guesses.asked if rank.errors or each.test not in ("answering with JSON", "answering 200"))
    untried = [each for each in asked if each not in guesses.flipped]
    return _Trial(rank, progress, guesses.flipped, untried, not (is_hidden or rank.errors or run.is_endless))
