"""Functions that cannot be learned as a decision tree are called directly, and reported with what they read."""

from __future__ import annotations

from typing import NewType

import pytest

from clusterproof import Claims, Component, Map, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.statistics import statistics_rows
from clusterproof.checker.search.engines.learned.learning import hit_rates, learner
from clusterproof.models import philosophers


def test_the_answers_stay_the_same(monkeypatch):
    """Counts and verdicts are those of the reference engine, even if every decision tree is given up at once."""
    known = check_system(philosophers.system(3), engine="reference")
    monkeypatch.setattr(learner, "ABANDON_MIN_STATES", 1)
    monkeypatch.setattr(learner, "ABANDON_SHARE", 0.0)
    result = check_system(philosophers.system(3), engine="learned")

    assert (result.states, result.transitions, result.depth) == (known.states, known.transitions, known.depth)
    assert [one.verdict for one in result.properties] == [one.verdict for one in known.properties]
    given_up = [one for one in result.statistics if one.called_directly]
    assert given_up
    assert all(one.slots for one in given_up)
    assert any("directly for every state: it reads" in row for row in statistics_rows(result.statistics))


def test_what_is_learned_is_called_seldom():
    """With small decision trees, none is given up, and functions are called far less often than there are states."""
    result = check_system(philosophers.system(6), engine="learned")

    assert not any(one.called_directly for one in result.statistics)
    assert sum(one.calls for one in result.statistics) < result.states / 10


Jar = NewType("Jar", int)


@state
class Shelf:
    """Jars of beans, and how often the shelf was dusted."""

    beans: Map[Jar, int]
    dusted: int = 0


def shelf(max_dusted: int) -> System[Shelf]:
    """Return three jars that fill up. With six beans or more in the first, the shelf may be dusted."""
    cook = Component("cook")

    @cook.action
    def add(s: Shelf, jar: Jar) -> None:
        require(s.beans[jar] < 7)
        s.beans[jar] += 1

    @cook.action
    def dust(s: Shelf) -> None:
        require(s.beans[Jar(0)] >= 6 and s.dusted < max_dusted)
        s.dusted += 1

    @always
    def few_beans(s: Shelf) -> Claims:
        yield claim(sum(s.beans.values()) != 20, "there are not twenty beans")
        yield claim(sum(s.beans.values()) < 22, "there is room")

    return System(Shelf(beans=Map({Jar(n): 0 for n in range(3)})), components=[cook], properties=[few_beans])


@pytest.mark.parametrize(("max_dusted", "stays_direct"), [(0, True), (20, False)])
def test_learning_follows_the_hit_rate(monkeypatch, max_dusted, stays_direct):
    """A property that reads other values in every state is called directly, until values repeat; no result changes."""
    always_learned = check_system(shelf(max_dusted), engine="learned")
    monkeypatch.setattr(hit_rates, "WINDOW", 16)
    given_up, give_up = [], learner.Learner.abandon
    monkeypatch.setattr(learner.Learner, "abandon", lambda *some, **more: given_up.append(give_up(*some, **more)))
    result = check_system(shelf(max_dusted), engine="learned")

    assert (result.states, result.properties) == (always_learned.states, always_learned.properties)
    assert len(given_up) == 1
    assert [one.name for one in result.statistics if one.called_directly] == ["few-beans"] * stays_direct
