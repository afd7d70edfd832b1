"""The logs of a lock service show the bugs that are planted in it, also with gaps and with overlapping calls."""

import gc
import itertools
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from random import Random
from typing import Any

import pytest
from support.systems.leased_lock import LEASE, DeniedError, Locks, system

from clusterproof.checker.logs import search
from clusterproof.checker.logs.events import Event
from clusterproof.checker.logs.validation import LogVerdict
from clusterproof.checker.logs.whole_log import LogResult, Options, validate_log

BUGS = (
    "a token is used again",
    "an expired lease is renewed",
    "a former holder releases",
    "the lease ends a second late",
    "a write is lost in a restart",
)
Record = dict[str, Any]


def called(locks: Locks, action: str, client: str) -> Record:
    """The line for one call. The service's tokens go in tens, those of the specification in ones."""
    record: Record = {"action": action, "args": {"c": client}}
    try:
        token = getattr(locks, action)(client)
    except DeniedError:
        return record | {"ok": False}
    return record if token is None else record | {"result": token // 10}


def log_of(bug: str, lines: int) -> Iterator[Record]:
    """Random calls, with pauses and restarts between them."""
    locks, draw = Locks(bug), Random(1)
    for _ in range(lines):
        locks.wait(draw.choice([0, 0, 0, 0, LEASE // 2, LEASE]))
        if draw.random() < 0.3:
            locks.restart()
        action = draw.choice(["acquire", "renew", "release", "write"])
        yield called(locks, action, draw.choice(["ann", "bob"])) | {"time": locks.seconds}


def validated(records: Iterator[Record] | list[Record], without: str = "") -> LogResult:
    """The result for the records, without one of their keys."""
    kept = ({key: value for key, value in record.items() if key != without} for record in records)
    return validate_log(system(), "log", enumerate(kept, start=1), Options(hidden=["sweep"]))


@pytest.mark.slow
@pytest.mark.parametrize("without", ["", "time", "result", "args"])
def test_the_right_service_is_explained(without: str) -> None:
    """The log of the service without a bug is explained, whatever it leaves out."""
    assert validated(log_of("", 200), without).answer is LogVerdict.EXPLAINED


@pytest.mark.slow
@pytest.mark.parametrize("bug", BUGS)
def test_full_logs_name_the_first_wrong_answer(bug: str) -> None:
    """The unexplained line is the first one in which the service answers otherwise than the right one."""
    pairs = zip(log_of(bug, 200), log_of("", 200), strict=True)
    first = next(line for line, (wrong, right) in enumerate(pairs, start=1) if wrong != right)

    [(_, found)] = validated(log_of(bug, 200)).failures

    assert (found.answer, found.event.line) == (LogVerdict.UNEXPLAINED, first)


@pytest.mark.slow
@pytest.mark.parametrize("without", ["time", "result"])
@pytest.mark.parametrize("bug", BUGS)
def test_logs_with_gaps_show_the_bugs(bug: str, without: str) -> None:
    """Without the clock or without results, each bug still leaves a line that nothing explains."""
    assert validated(log_of(bug, 200), without).answer is LogVerdict.UNEXPLAINED


@pytest.mark.parametrize(("bug", "answer"), [("", LogVerdict.EXPLAINED), ("no transaction", LogVerdict.UNEXPLAINED)])
def test_overlapping_calls_show_a_missing_transaction(bug: str, answer: LogVerdict) -> None:
    """Of two threads that ask for the lock at once, both get it only without a transaction."""
    locks, ticks, clients = Locks(bug), itertools.count(), ("ann", "bob")
    locks.service.now = lambda: time.sleep(0.002) or 0  # the other thread runs while one reads the clock

    def timed(action: str, client: str) -> Record:
        start = next(ticks)
        return called(locks, action, client) | {"start": start / 1e6, "end": next(ticks) / 1e6}

    records: list[Record] = []
    with ThreadPoolExecutor(2) as threads:
        for _ in range(30):
            records += threads.map(timed, ["acquire"] * 2, clients)
            records += threads.map(timed, ["write"] * 2, clients)
            records += (timed("release", client) for client in clients)

    assert validated(records).answer is answer


@pytest.mark.slow
def test_long_logs_are_not_held(monkeypatch: pytest.MonkeyPatch) -> None:
    """At the end of a log only the last events are in memory, also behind a call that never got an answer."""
    monkeypatch.setattr(search, "WINDOW", 20)
    held: list[int] = []
    run = search.Search.run

    def counting(self: search.Search, starts: Any) -> None:
        run(self, starts)
        gc.collect()
        held.append(sum(type(each) is Event for each in gc.get_objects()))

    monkeypatch.setattr(search.Search, "run", counting)
    lost = {"action": "write", "args": {"c": "ann"}, "time": 0, "ok": None}

    assert validated(itertools.chain([lost], log_of("", 500))).answer is LogVerdict.EXPLAINED
    assert max(held) < 100
