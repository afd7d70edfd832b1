"""Tests linearizability: the answers of overlapping calls are right if some order of the calls explains them.

Source: M. Herlihy and J. Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (TOPLAS 1990).
"""

import asyncio
import contextlib
import inspect
import itertools
import random
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any

from attrs import Factory

from clusterproof.checker.conformance.moves import Move
from clusterproof.checker.conformance.oracle import Explanations, Oracle
from clusterproof.checker.conformance.reports import Failure, raised_rows, state_rows
from clusterproof.checker.conformance.runs import Run, Tester
from clusterproof.checker.conformance.session import CallResult, Hang, Session
from clusterproof.checker.logs.events import Event
from clusterproof.checker.logs.orders import first_position
from clusterproof.data_classes import define
from clusterproof.stepping import State

MAX_THREADS = 8
"""The limit on threads. The work of checking the answers doubles with each one."""

ROUNDS = 12
"""The number of rounds in a run. Each makes one call, or several at once."""

SHORTER_RUNS = 40
"""The number of runs that look for a shorter failure. A run cannot be repeated, because threads choose the order."""

MAX_SWITCHES = 100
"""The number of lines at the beginning of a call at which its thread may yield to the others."""


def try_overlapping(tester: Tester, threads: int, until: int, seed: int) -> Failure | None:
    """The shortest failure that is found; None if there is none before the test has made `until` calls."""
    rng, reached = random.Random(seed), tester.reached  # noqa: S311  (no secret)
    best = None
    while best is None and max(reached.calls, reached.runs) < until:
        best = _failure(tester, threads, ROUNDS * threads, rng)
    for _ in range(SHORTER_RUNS):
        if best is not None and not best.hung and len(best.moves) > 2:
            best = _failure(tester, rng.randint(2, threads), len(best.moves) - 1, rng) or best
    return best


def _failure(tester: Tester, threads: int, max_calls: int, rng: random.Random) -> Failure | None:
    oracle = tester.oracle
    with tester.run() as run:
        for _ in range(ROUNDS):
            if run.failure is not None or not run.now or len(run.moves) >= max_calls:
                break
            # A call that the code may accept comes first, or a run would consist mostly of refusals.
            moves = [move for move in (*tester.moves, *tester.waiting(run.now)) if oracle.can_check(run.now, move)]
            moves.sort(key=lambda move: rng.random() * (1 if oracle.may_accept(run.now, move) else 3))
            size = min(rng.choice((1, threads)), max_calls - len(run.moves))
            if len(together := _together(oracle, run.now, moves, size)) > 1:
                _take_at_once(run, together, rng)
            elif moves:
                run.take(moves[0])
    return run.failure


def _together(oracle: Oracle, now: Explanations, moves: Sequence[Move], size: int) -> list[Move]:
    """The first calls that may overlap: they belong to different lanes, and are specified in every order."""
    found: list[Move] = []
    for move in (move for move in moves for _ in range(2)):  # a call may overlap with itself
        if len(found) < size and move.call is not None and not move.call.instance.fault:
            instance = move.call.instance
            lanes = [each.call.instance.lane for each in found if each.call]
            is_free = instance.lane == instance.component or instance.lane not in lanes
            if is_free and _can_check_in_any_order(oracle, now, [*found, move]):
                found.append(move)
    return found


def _can_check_in_any_order(oracle: Oracle, now: Explanations, moves: Sequence[Move]) -> bool:
    pending: list[tuple[frozenset[int], State[Any]]] = [(frozenset(range(len(moves))), each.state) for each in now]
    seen = set(pending)
    for left, state in pending:  # it grows during the iteration
        for number in left:
            call = moves[number].call
            if call is None or not oracle.is_specified(state, call):
                return False
            for after in oracle.states_after(state, call):
                if (following := (left - {number}, after)) not in seen:
                    seen.add(following)
                    pending.append(following)
    return True


def _take_at_once(run: Run, moves: Sequence[Move], rng: random.Random) -> None:
    oracle = run.tester.oracle
    attempts = [Attempt(move.method, oracle.arguments(run.now, move) or ()) for move in moves]
    _make_at_once(run.session, attempts, rng)
    answers = [each.answer(run.session) for each in attempts]
    run.tester.reached.overlapping += sum(
        any(other.start < each.end and each.start < other.end for other in attempts if other is not each)
        for each in attempts
    )
    for place, number in enumerate(sorted(range(len(moves)), key=lambda number: attempts[number].start)):
        run.note(moves[number], answers[number], "┌ " if place == 0 else "└ " if place == len(moves) - 1 else "│ ")
    before = state_rows(oracle, "before them", run.now)
    if wrong := next((each for each in answers if each.kind in ("raised", "hung")), None):
        says, rows = raised_rows(wrong)
        run.fail(says, [*rows, *before], wrong)
    elif (after := _explanations(oracle, run.now, moves, attempts, answers)) == ():
        run.fail("no order of the overlapping calls explains their answers", before)
    else:
        run.now = after or ()
        if after:
            run.observe()


def _explanations(
    oracle: Oracle, now: Explanations, moves: Sequence[Move], attempts: Sequence[Attempt], answers: Sequence[CallResult]
) -> Explanations | None:
    """The explanations after the answers, in any order that the times allow; None if an id's meaning has changed."""
    events = [Event(line=number, start=each.start, end=each.end) for number, each in enumerate(attempts)]
    level = {first_position(sorted(events, key=lambda event: event.start or 0), "time"): now}
    for _ in moves:
        earlier, level = level, {}
        for position, possible in earlier.items():
            for entry in position.calls:
                number, following = entry.event.line, position.after(entry)
                if oracle.arguments(possible, moves[number]) != list(attempts[number].arguments):
                    return None
                if after := oracle.check_answer(possible, moves[number], answers[number]).after:
                    level[following] = tuple(dict.fromkeys((*level.get(following, ()), *after)))
    return tuple(each for possible in level.values() for each in possible)


# ---------------------------------------------------------------- calls at once, in threads or in tasks
@define(eq=False)
class Attempt:
    """One of the concurrent calls."""

    method: str
    arguments: Sequence[Any]
    start: int = 0
    """The logical time at which the call began."""
    end: int = 0
    """The logical time at which the call ended."""
    value: Any = None
    error: BaseException | None = Factory(Hang)
    """The exception of the call; a Hang until it has ended."""

    def answer(self, session: Session) -> CallResult:
        """The outcome of the call."""
        return session.returned(self.value) if self.error is None else session.raised(self.error)


def _make_at_once(session: Session, attempts: Sequence[Attempt], rng: random.Random) -> None:
    """Make the calls, and wait until they have ended or the timeout has passed."""
    calls = {each: partial(getattr(session.driver, each.method), *each.arguments) for each in attempts}
    moments = itertools.count(1)
    if any(map(inspect.iscoroutinefunction, calls.values())):
        with contextlib.suppress(Hang):  # the attempts that have not ended say so
            session.finished(lambda: _in_tasks(calls, moments))
        return
    together = threading.Barrier(len(attempts))

    def work(attempt: Attempt, switches: list[bool]) -> None:
        together.wait()
        attempt.start = next(moments)
        try:
            attempt.value, attempt.error = _with_switches(calls[attempt], iter(switches)), None
        except BaseException as error:  # noqa: BLE001  (the report shows it)
            attempt.error = error
        attempt.end = next(moments)

    switches = [rng.choices((False, True), k=MAX_SWITCHES) for _ in attempts]
    threads = [threading.Thread(target=work, args=each, daemon=True) for each in zip(attempts, switches, strict=True)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(session.timeout)
        if thread.is_alive():
            return


def _with_switches(call: Callable[[], Any], switches: Iterator[bool]) -> Any:
    """The result of a call that pauses at some lines. Python alone would hardly ever interrupt a short one."""

    def trace(*_: object) -> Any:
        switch = next(switches, None)
        if switch:
            time.sleep(1e-6)
        return None if switch is None else trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        return call()
    finally:
        sys.settrace(before)


async def _in_tasks(calls: dict[Attempt, Any], moments: Iterator[int]) -> None:
    async def work(attempt: Attempt) -> None:
        attempt.start = next(moments)
        try:
            value = calls[attempt]()
            attempt.value, attempt.error = await value if inspect.isawaitable(value) else value, None
        except (Exception, Hang) as error:  # noqa: BLE001  (the report shows it)
            attempt.error = error
        attempt.end = next(moments)

    await asyncio.gather(*map(work, calls))
