"""Every name of docs/testing-code.md and docs/validating-logs.md in 0.2.0.dev2."""

import logging
import threading

import pytest
from lock import Lock, Token, acquire, crash, expire, refuted, release, system

from clusterproof.checker.logs.validation import validate
from clusterproof.conformance import Driver, DriverError, Mismatch, Reached, conforms, invisible
from clusterproof.stepping import BrokenClaim, Call, Machine, Refusal, State, Step

USUAL = {"hidden": [expire], "skip": [crash], "fresh_ids": {Token: "order"}}


class Denied(Exception):
    pass


class Locks(Driver):
    refused = Denied

    def start(self):
        self._now, self._owner, self._until, self._token, self._mutex = 0, None, 0, 100, threading.Lock()

    def close(self):
        pass

    def _holder(self):
        return self._owner if self._now < self._until else None

    def acquire(self, c):
        with self._mutex:
            if self._holder():
                raise Denied
            self._owner, self._until, self._token = c, self._now + 30, self._token + 10
            return self._token

    def release(self, c):
        with self._mutex:
            if self._holder() != c:
                raise Denied
            self._owner = None

    def wait(self, seconds):
        self._now += seconds

    @invisible
    def restart(self):
        pass


class Observed(Locks):
    def observe(self):
        return {"holder": self._holder()}


class Async(Locks):
    refused = (Denied, KeyError)

    async def release(self, c):
        super().release(c)


class Careless(Locks):
    def release(self, c):
        self._owner = None


def test_conforms():
    reached = conforms(system, Observed, **USUAL, steps=200, seed=1, timeout=None)
    assert isinstance(reached, Reached) and reached.calls and reached.runs and reached.accepted and reached.refused
    assert reached.not_reached is not None and reached.marks is not None


def test_other_arguments():
    conforms(system, lambda: Async(), **USUAL, may_refuse=[acquire], preconditions=[release], steps=60, timeout=30)
    conforms(system, Locks, skip=[crash, expire, "wait"], fresh_ids={Token: "equality"}, threads=2, steps=90)


def test_mismatch():
    with pytest.raises(Mismatch):
        conforms(system, Careless, **USUAL, steps=100)


def test_remembered_calls():
    """As 0.2.0.dev2 prints them after `to pin it`."""
    calls = ["acquire(ann)", "restart()", "wait(30)", "release(ann)"]
    conforms(system, Locks, **USUAL, calls=calls)
    with pytest.raises(Mismatch):
        conforms(system, Careless, **USUAL, calls=["acquire(ann)", "release(bob)"])


def test_wrong_driver():
    with pytest.raises(DriverError):
        conforms(system, Driver, **USUAL, steps=10)


def test_machine():
    machine = Machine(refuted, constraint=False, budgets=False)
    first, call = machine.initial[0], machine.call(acquire, c="bob")
    (taken,) = machine.take(first, call)
    assert isinstance(first, State) and isinstance(first.value, Lock) and first in {first}
    assert isinstance(call, Call) and call in machine.calls() and isinstance(taken, Step)
    assert (taken.result, taken.after.value.holder, dict(taken.args)) == (1, "bob", {"c": "bob"})
    assert taken.action is acquire and not taken.choices and machine.steps(taken.after)
    assert all(isinstance(each, Refusal) for each in machine.why_not(taken.after, call)) and machine.why_not(taken.after, call)
    assert isinstance(next(iter(machine.broken(taken.after))), BrokenClaim) and machine.broken_by(taken) is not None
    late = machine.wait(taken.after, 60).after
    assert machine.awaited(late) and machine.wait(late, 1) is None
    assert not machine.is_beyond(first) and not machine.is_bounded(first, call)


def test_results():
    assert len(acquire.outcomes(Lock(), "ann")) == 1


def test_log(clusterproof_log):
    logging.info("ann has it", extra={"event": {"action": "acquire", "args": ["ann"], "result": 1}})
    clusterproof_log.validate(system, hidden=["expire"], order="position", states=1000, steps=10)


def test_parsed_log(clusterproof_log):
    logging.info("ann")
    logging.info("bob")

    def parse(record):
        return {"action": "acquire", "args": [record.getMessage()], "lock": record.getMessage()}

    clusterproof_log.validate(system, parse=parse, split_by="lock")
    with pytest.raises((AssertionError, pytest.fail.Exception)):
        clusterproof_log.validate(system, parse=parse)


def test_validate():
    """The class of events is not in docs/api.md, so none can be given."""
    assert validate(Machine(system), [], hidden=[expire], order="position").answer.name == "EXPLAINED"
