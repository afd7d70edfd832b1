"""`conforms` and its phases: stored failures, pairs of steps, random runs, and overlapping calls."""

import asyncio
import contextlib
import json
import os
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from attrs import evolve
from hypothesis import settings

from clusterproof.checker.conformance.comparison import FreshIds
from clusterproof.checker.conformance.driver import Driver, DriverError
from clusterproof.checker.conformance.moves import (
    WAIT,
    Move,
    Named,
    actions_named,
    as_list,
    moves_of,
    moves_written,
    require_method,
)
from clusterproof.checker.conformance.oracle import Explanations, Oracle
from clusterproof.checker.conformance.overlapping import MAX_THREADS, try_overlapping
from clusterproof.checker.conformance.random_runs import can_shorten, shortened, try_at_random
from clusterproof.checker.conformance.reports import Failure, Mismatch, Reached
from clusterproof.checker.conformance.runs import Tester
from clusterproof.checker.conformance.session import Session
from clusterproof.checker.search.shared.answers import has_clock
from clusterproof.checker.search.shared.marks import marks_named_by
from clusterproof.stepping import Machine
from clusterproof.system import System

Path = tuple[Move, ...]


def conforms(
    system: System[Any],
    driver: Callable[[], Driver],
    *,
    hidden: Iterable[Named] = (),
    skip: Iterable[Named] = (),
    may_refuse: Iterable[Named] = (),
    preconditions: Iterable[Named] = (),
    fresh_ids: FreshIds | None = None,
    threads: int = 1,
    steps: int = 10_000,
    seed: int = 0,
    timeout: float | None = 60.0,
    calls: Sequence[str] | None = None,
) -> Reached:
    """Test code against a specification; print and return what was reached. Raises Mismatch, or DriverError.

    It first makes every call in every state within the constraint, once for each action that leads there, shortest
    runs first. Long random runs follow, also beyond the constraint; a failure is repeated, shortened, and kept in
    Hypothesis' database. Faults are called only where they are possible, and no call is made that a budget or a full
    Table would stop. The test keeps every state that explains the answers so far, up to 2,000.

    driver: a subclass of Driver, or a function that makes one.
    hidden: actions that the code takes by itself.
    skip: actions that do not happen, and "wait" if no time passes.
    may_refuse: actions that the code may refuse at any time, without a change.
    preconditions: actions that are called only where they are possible.
    fresh_ids: types of ids that the code generates, each with "equality" or "order". The code never uses one twice,
        and the driver's methods receive the code's values.
    threads: also make this many calls at once, up to 8. `async` methods overlap as tasks. Calls of one component
        instance, such as `client[ann]`, never overlap.
    steps: the approximate number of calls.
    seed: the seed of the random runs. Equal seeds make equal calls, if the code answers equally and no calls overlap.
    timeout: the seconds after which a call counts as hanging; None for a debugger. It needs the main thread on Unix.
    calls: make only these calls, as a failure lists them.
    """
    __tracebackhide__ = True
    try:
        _refuse_mistakes(system, driver, fresh_ids or {}, threads, steps, timeout)
        tester = _tester(system, driver, hidden, skip, may_refuse, preconditions, fresh_ids or {}, timeout)
        error = _search(tester, threads, steps, seed) if calls is None else _pinned(tester, calls)
    except DriverError as wrong:
        raise wrong.with_traceback(None) from wrong.__cause__  # the frames of this package would hide the message
    if error is not None:
        raise error
    print(tester.reached)  # noqa: T201  (pytest shows it with -rP)
    return tester.reached


def _refuse_mistakes(
    system: object, driver: object, fresh_ids: Mapping[Any, str], threads: int, steps: object, timeout: float | None
) -> None:
    if not isinstance(system, System):
        raise DriverError(f"{system!r} is no System.\n  if it is a function that makes one, call it")
    if not callable(driver):
        raise DriverError(f"each run needs a new driver.\n  give the class, {type(driver).__name__}, without ()")
    for kind, how in fresh_ids.items():
        if how not in ("equality", "order") or not hasattr(kind, "__supertype__"):
            raise DriverError(f'fresh_ids has {kind!r}: {how!r}.\n  write a NewType, with "equality" or "order"')
    if threads not in range(1, MAX_THREADS + 1):
        raise DriverError(f"threads={threads!r} is not possible.\n  write a number from 1 to {MAX_THREADS}")
    if not (isinstance(steps, int) and steps >= 1):
        raise DriverError(f"steps={steps!r} makes no call.\n  write a whole number, such as 1000")
    if timeout is not None and not timeout > 0:
        raise DriverError(f"timeout={timeout!r} leaves no time.\n  write seconds, or None for no limit")
    with contextlib.suppress(RuntimeError):
        asyncio.get_running_loop()
        raise DriverError("conforms() runs an event loop of its own.\n  write the test with def, not with async def")


def _tester(
    system: System[Any],
    make: Callable[[], Driver],
    hidden: Iterable[Named],
    skip: Iterable[Named],
    may_refuse: Iterable[Named],
    preconditions: Iterable[Named],
    fresh_ids: FreshIds,
    timeout: float | None,
) -> Tester:
    skip = as_list("skip", skip)
    skipped = actions_named(system, "skip", [each for each in skip if each != WAIT])
    unseen = actions_named(system, "hidden", hidden)
    machine = Machine(evolve(system, budgets={**system.budgets, **dict.fromkeys(skipped, 0)}), constraint=False)
    unseen |= {call.action for call in machine.calls() if call.action and call.instance.is_expiry}
    with Session(make, timeout) as session:
        driver = session.driver
        moves = moves_of(machine, driver, unseen)
        waits = WAIT not in skip and (hasattr(driver, WAIT) or has_clock(machine.initial[0].tables.compiled))
        if waits:
            require_method(driver, WAIT, ["seconds"])
    oracle = Oracle(
        machine=machine,
        hidden=[call for call in machine.calls() if call.action in unseen],
        may_refuse=actions_named(system, "may_refuse", may_refuse),
        preconditions=actions_named(system, "preconditions", preconditions),
        fresh_ids=fresh_ids,
        can_refuse=driver.refused != (),
    )
    return Tester(oracle=oracle, make=make, moves=moves, waits=waits, timeout=timeout)


def _written(tester: Tester, texts: Iterable[str]) -> list[Move]:
    return moves_written([*tester.moves, *([Move(WAIT, seconds=1)] if tester.waits else [])], texts)


def _pinned(tester: Tester, calls: Sequence[str]) -> Mismatch | None:
    if not (moves := _written(tester, calls)):
        raise DriverError("calls is empty, so nothing was tested.\n  list some calls, or leave it out")
    with tester.run() as run:
        for move in moves:
            if run.failure is None and not tester.oracle.can_check(run.now, move):
                raise DriverError(f"calls: the specification cannot judge {move} here; change or delete this test")
            if run.failure is None:
                run.take(move)
    return None if run.failure is None else run.failure.error()


def _search(tester: Tester, threads: int, steps: int, seed: int) -> Mismatch | None:
    database = settings().database
    test = os.environ.get("PYTEST_CURRENT_TEST", "")
    key = f"clusterproof.conformance {test} {getattr(tester.make, '__qualname__', '')}".encode()
    for saved in list(database.fetch(key)) if database else ():
        if (moves := _remembered(tester, saved)) is None:
            continue
        if (again := tester.along(moves).failure) is not None:
            return _error(tester, again, "by an earlier test, and again now")[0]
        if database:
            database.delete(key, saved)
    share = max(steps // (2 if threads == 1 else 3), 1)
    failure, found = _try_pairs(tester, share), "among the pairs of steps"
    if failure is None:
        failure, found = try_at_random(tester, 2 * share, seed), f"in a random run, with seed={seed}"
    if failure is None and threads > 1 and (race := try_overlapping(tester, threads, steps, seed)) is not None:
        return race.error(("found", f"with threads={threads}; it depends on their order, so it cannot be pinned"))
    if failure is None:
        _refuse_empty_test(tester)
        tester.reached.not_reached += _not_reached(tester, threads)
        return None
    error, repeats = _error(tester, failure, found)
    if database and repeats:
        database.save(key, json.dumps(error.calls).encode())
    return error


def _refuse_empty_test(tester: Tester) -> None:
    """Raise DriverError for a test that has passed only because the calls that matter were not possible."""
    accepted, urgent = tester.reached.accepted, tester.oracle.urgent
    if not any(accepted[move.method] for move in tester.moves if move.call):
        message = "no action was possible, so nothing was tested.\n"
        raise DriverError(message + "  look at hidden, skip and the initial state")
    if urgent and not accepted[WAIT]:
        message = f"time never passed, because the clock waits for {', '.join(urgent)}.\n"
        raise DriverError(message + '  write Component(..., urgent=False) in the specification, or skip=["wait"]')


def _remembered(tester: Tester, saved: bytes) -> list[Move] | None:
    """The calls of an earlier failure; None if this release or this specification cannot read them."""
    try:
        return _written(tester, json.loads(saved))
    except DriverError, ValueError, TypeError:
        return None


def _error(tester: Tester, failure: Failure, found: str) -> tuple[Mismatch, bool]:
    """The error for a failure, and whether the same calls fail again."""
    if not failure.hung and not can_shorten(tester, failure):
        caveat = "the same calls passed the second time: the code depends on chance, on time, or on an earlier run"
        return failure.error(("found", found), ("only once", caveat)), False
    failure = shortened(tester, failure)
    pin = f"conforms(..., calls={json.dumps([str(move) for move in failure.moves], ensure_ascii=False)})"
    return failure.error(("found", found), ("to pin it", pin)), True


def _not_reached(tester: Tester, threads: int) -> Iterator[str]:
    reached, oracle = tester.reached, tester.oracle
    if never := [name for name in dict.fromkeys(move.method for move in tester.moves) if not reached.accepted[name]]:
        yield f"never accepted: {', '.join(never)}"
    if not reached.refused:
        yield "no call was refused" + ("" if oracle.can_refuse else ", as the driver has no `refused`")
    if oracle.urgent:
        yield f"no time passed while these urgent actions were possible: {', '.join(oracle.urgent)}"
    if threads > 1 and not reached.overlapping:
        yield "no calls overlapped"
    functions = {move.call.action.function for move in tester.moves if move.call and move.call.action}
    if marks := [mark for mark in marks_named_by(functions) if mark not in reached.marks]:
        yield f"coverage points: {', '.join(marks)}"


# ---------------------------------------------------------------- pairs of steps
# Every call is tried in every state, shortest runs first, once for each action that leads to the state.
# Once for each state is not enough: an expired lease and a released one may be one state of the specification, and
# different rows in the code's database.
def _try_pairs(tester: Tester, until: int) -> Failure | None:
    """The first failure; None if there is none before the test has made `until` calls."""
    reached, machine = tester.reached, tester.oracle.machine
    start = tester.along(())
    if start.failure is not None:
        return start.failure
    level: list[tuple[Path, Explanations, str]] = [((), start.now, "")]
    seen: set[object] = set()
    while level:
        following = []
        for path, now, last in level:
            for move in dict.fromkeys((*tester.moves, *tester.waiting(now))):
                if max(reached.calls, reached.runs) >= until:
                    return None
                if not tester.oracle.can_check(now, move):
                    continue
                run = tester.along((*path, move))
                if run.failure is not None:
                    return run.failure
                states = frozenset(each.state for each in run.now)
                changed = states != {each.state for each in now}
                key = (states, move.method) if changed else (states, last, move.method)
                is_new = (changed or move.call is None) and key not in seen
                if is_new and not all(map(machine.is_beyond, states)):
                    seen.add(key)
                    following.append(((*path, move), run.now, move.method if changed else last))
        level = following
        reached.depth += 1
    reached.complete = True
    return None
