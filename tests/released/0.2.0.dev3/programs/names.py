"""The names and arguments of docs/api.md that are new in 0.2.0.dev3."""

import inspect

from clusterproof import Claims, Component, System, always, claim, require, state
from clusterproof.checker.logs.events import Event
from clusterproof.checker.logs.validation import validate
from clusterproof.checker.testing import SpecWarning
from clusterproof.operators import operator_system
from clusterproof.stepping import Machine

counter = Component("counter")


@state
class Count:
    n: int = 0


@counter.action
def add(s: Count, by: bool) -> int:
    require(s.n < 2)
    s.n += 1
    return s.n


@counter.fault
def reset(s: Count) -> None:
    require(s.n > 0)
    s.n = 0


@always
def small(s: Count) -> Claims:
    yield claim(s.n <= 2, "the count is small")


def made(**more):
    return System(Count(), components=[counter], properties=[small], budgets={reset: 1}, **more)


def test_spec_warning():
    assert issubclass(SpecWarning, UserWarning)


def test_stepwise():
    assert isinstance(made(stepwise=True), System)


def test_events():
    first = Event(line=1, action="add", args={"by": True}, result=1, after={"n": 1}, ok=True, start=1.0, end=2.0, process="p")
    answers = [
        validate(Machine(made()), [first, Event(line=2, action="counter.add", args=[False], result=n, start=3.0)]).answer.name
        for n in (2, 7)
    ]
    assert answers == ["EXPLAINED", "UNEXPLAINED"]


def test_arguments_of_a_scenario():
    inspect.signature(operator_system).bind("operator", user=[], files={}, may_stay=[])


def test_examples_are_systems():
    from clusterproof.models.kubernetes.examples.application import application
    from clusterproof.models.kubernetes.examples.otofu import otofu

    assert isinstance(application.system, System) and isinstance(otofu.system, System)


for test in [each for name, each in globals().items() if name.startswith("test_")]:
    test()
