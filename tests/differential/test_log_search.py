"""The search for an explanation agrees with brute force on small random systems and logs."""

from collections.abc import Iterator
from functools import cache
from math import inf
from random import Random
from typing import Any

import pytest
from attrs import evolve
from hypothesis import given, settings
from hypothesis import strategies as st
from support.harness.effort import scaled

from clusterproof import Claims, Component, System, Timer, always, choose, claim, require, state
from clusterproof.checker.logs import search
from clusterproof.checker.logs.events import NOT_LOGGED, Event
from clusterproof.checker.logs.search import Limits
from clusterproof.checker.logs.validation import LogVerdict, validate
from clusterproof.stepping import Machine

NAMES = ("a", "b", "c")
CALLS = [(name, flag) for name in NAMES for flag in (False, True)]
SEEDED = settings(max_examples=scaled(50), derandomize=True, database=None, deadline=None)

# For each action, argument and value of n: the outcomes, as the next n and the result.
Rules = dict[tuple[str, bool, int], list[tuple[int, int]]]
OUTCOMES = [(n, result) for n in range(4) for result in (0, 1)]
rule_sets = (
    st.integers()
    .map(Random)
    .map(lambda draw: {(*call, n): draw.sample(OUTCOMES, draw.randrange(3)) for call in CALLS for n in range(4)})
)


@state
class Number:
    n: int = 0


def machine_of(rules: Rules, bad: int | None) -> Machine[Number]:
    """A system that follows the rules, in which n must not be `bad`."""
    component = Component("it")
    fixed = {key: tuple(value) for key, value in rules.items()}

    def add(name: str) -> None:
        def action(s: Number, flag: bool) -> int:
            s.n, result = choose(fixed[name, flag, s.n])
            return result

        action.__name__ = name
        component.action(action)

    @always
    def good(s: Number) -> Claims:
        yield claim(s.n != bad, "n is good")

    for name in NAMES:
        add(name)
    return Machine(System(Number(), components=[component], properties=[good]))


@st.composite
def logs(draw: st.DrawFn) -> list[Event]:
    """A few events, each key of which may be missing."""
    events = []
    for line in range(1, draw(st.integers(1, 5)) + 1):
        start = draw(st.integers(0, 6))
        ok = draw(st.sampled_from([True, True, True, False, None]))
        events.append(
            Event(
                line=line,
                action=draw(st.sampled_from([*NAMES, None])),
                args=draw(st.sampled_from([{}, {"flag": False}, {"flag": True}])),
                result=draw(st.sampled_from([NOT_LOGGED, NOT_LOGGED, 0, 1])) if ok else NOT_LOGGED,
                after=draw(st.just({}) | st.fixed_dictionaries({"n": st.integers(0, 3)})),
                ok=ok,
                start=start,
                end=draw(st.none() | st.integers(start, start + 3)),
                process=draw(st.sampled_from("pq")),
            )
        )
    return events


def end_of(event: Event) -> float:
    """Without an end, an event is an instant, unless it has no answer."""
    if event.end is None:
        return inf if event.ok is None else event.start
    return event.end


def precedes(one: Event, other: Event, order: str) -> bool:
    """Whether an event has to happen before another one."""
    if one.ok is None or one is other:
        return False
    if order != "time":
        return one.line < other.line and (order == "position" or one.process == other.process)
    if one.end is None and other.end is None:
        return (one.start, one.line) < (other.start, other.line)
    if one.process == other.process and end_of(one) == other.start:  # its calls only touch, so they do not overlap
        return (one.start, end_of(one), one.line) < (other.start, end_of(other), other.line)
    return end_of(one) < other.start


def following(rules: Rules, n: int, event: Event) -> Iterator[int]:
    """The values of n after an event, whatever it says about n."""
    if event.ok and event.action is None and not event.args and event.result is NOT_LOGGED:
        yield n
    for name, flag in CALLS:
        if event.action in (None, name) and event.args.get("flag", flag) == flag:
            if event.ok is False:
                yield from [] if rules[name, flag, n] else [n]
            else:
                yield from (m for m, result in rules[name, flag, n] if event.result in (NOT_LOGGED, result))


def explains(rules: Rules, events: list[Event], order: str, hidden: list[str], bad: int | None) -> bool:
    """Try every subset of the events in every order, with all hidden steps between them."""
    seen, todo = set(), [(0, frozenset(events))]
    while todo:
        n, left = node = todo.pop()
        if node in seen or n == bad:
            continue
        seen.add(node)
        if all(event.ok is None for event in left):
            return True
        todo += [(m, left) for name, flag in CALLS if name in hidden for m, _ in rules[name, flag, n]]
        for event in (each for each in left if not any(precedes(other, each, order) for other in left)):
            todo += [(m, left - {event}) for m in following(rules, n, event) if event.after.get("n", m) == m]
    return False


@pytest.mark.parametrize("order", ["position", "time", "process"])
@SEEDED
@given(rule_sets, logs(), st.sampled_from([[], ["c"]]), st.sampled_from([None, 2, 3]), st.data())
def test_answers_are_those_of_brute_force(order, rules, events, hidden, bad, data) -> None:
    """The answer is right also if the search forgets early, and with tight bounds it is right or UNDETERMINED."""
    expected = LogVerdict.UNEXPLAINED
    if explains(rules, events, order, hidden, None):
        expected = LogVerdict.EXPLAINED if explains(rules, events, order, hidden, bad) else LogVerdict.REFUTED
    machine = machine_of(rules, bad)
    tight = Limits(states=data.draw(st.integers(1, 12)), steps=data.draw(st.integers(0, 2)))

    found = validate(machine, events, hidden=hidden, order=order)
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(search, "WINDOW", 1)
        forgetting = validate(machine, events, hidden=hidden, order=order)
    bounded = validate(machine, events, hidden=hidden, order=order, limits=tight)

    assert (found.answer, forgetting.answer) == (expected, expected)
    assert bounded.answer in (expected, LogVerdict.UNDETERMINED)
    if expected is LogVerdict.UNEXPLAINED and order == "position":
        shortest = next(end for end in range(len(events) + 1) if not explains(rules, events[:end], order, hidden, None))
        assert (found.event.line, bool(found.nearest[0].reasons)) == (shortest, True)


# ---------------------------------------------------------------- timers

LEASE = 3


@state
class Lease:
    timer: Timer = Timer()


@cache
def lease_machine() -> Machine[Lease]:
    """A lease that can be taken when it is over, and renewed until then."""
    client = Component("client", urgent=False)

    @client.action
    def take(s: Lease) -> None:
        require(not s.timer.armed or s.timer.due())
        s.timer = Timer(LEASE)

    @client.action
    def renew(s: Lease) -> None:
        require(s.timer.armed and not s.timer.due())
        s.timer = Timer(LEASE)

    return Machine(System(Lease(), components=[client]))


def lease_log(calls: list[tuple[str, Any]], lease: float) -> list[Event]:
    """What a real lease of this length answers to calls, each some time after the one before."""
    events, now, until = [], 100, 0
    for line, (name, pause) in enumerate(calls, start=1):
        now += pause
        ok = (now >= until) == (name == "take")
        until = now + lease if ok else until
        events.append(Event(line=line, action=name, ok=ok, start=now))
    return events


def lease_calls(pauses: st.SearchStrategy[Any]) -> st.SearchStrategy[list[tuple[str, Any]]]:
    """Calls with pauses."""
    return st.lists(st.tuples(st.sampled_from(["take", "renew"]), pauses), min_size=1, max_size=8)


@SEEDED
@given(lease_calls(st.integers(0, 5)), st.sampled_from([LEASE - 1, LEASE, LEASE + 1]))
def test_whole_seconds_are_exact(calls, lease) -> None:
    """A log with whole seconds is explained exactly if a lease of the right length gives the same answers."""
    events = lease_log(calls, lease)
    is_right = [each.ok for each in events] == [each.ok for each in lease_log(calls, LEASE)]

    assert validate(lease_machine(), events).answer is (LogVerdict.EXPLAINED if is_right else LogVerdict.UNEXPLAINED)


@SEEDED
@given(lease_calls(st.integers(0, 32).map(lambda eighths: eighths / 8)), st.sampled_from([[], ["take"]]))
def test_fractions_raise_no_false_alarm(calls, hidden) -> None:
    """The log of a right lease is explained, wherever in a second its calls come, also if some are not logged."""
    events = [each for each in lease_log(calls, LEASE) if each.action not in hidden]
    rounded = [evolve(each, start=2e9 + int(each.start)) for each in events]

    assert validate(lease_machine(), events, hidden=hidden).answer is LogVerdict.EXPLAINED
    assert validate(lease_machine(), rounded, hidden=hidden).answer is LogVerdict.EXPLAINED


def test_no_time_is_invented_after_an_unanswered_call() -> None:
    """Time may pass before the first line, but not between it and the second one."""
    lost = Event(line=1, action="take", start=0, ok=None)

    def answer(start: int) -> LogVerdict:
        return validate(lease_machine(), [lost, Event(line=2, after={"timer": 0}, start=start)]).answer

    assert [answer(LEASE - 1), answer(LEASE)] == [LogVerdict.UNEXPLAINED, LogVerdict.EXPLAINED]


def test_a_line_without_a_time_may_come_last() -> None:
    """In the order by time, a line without one does not hold up the clock."""
    events = [
        Event(line=1, action="take"),
        Event(line=2, action="take", start=0),
        Event(line=3, after={"timer": 3}, start=9),
    ]

    assert (
        validate(lease_machine(), [*events, Event(line=4, action="renew", ok=False, start=8)], order="time").answer
        is LogVerdict.EXPLAINED
    )


@pytest.mark.parametrize(("pause", "lease"), [(LEASE - 1.25, 1), (LEASE + 1, 9)])
def test_fractions_allow_less_than_a_second(pause: float, lease: int) -> None:
    """A lease that ends a second early or late is found, although the times have fractions."""
    events = lease_log([("take", 0.5), ("renew", pause)], lease)

    assert validate(lease_machine(), events).answer is LogVerdict.UNEXPLAINED
