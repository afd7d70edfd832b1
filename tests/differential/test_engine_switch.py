"""`auto` may begin with merged states, give that up, and return to it. The answers are those of one plain search."""

from typing import Any, NewType

import pytest

from clusterproof import Claims, Component, Map, System, always, always_eventually, claim, reachable, state, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.search.engines import choice

Dial = NewType("Dial", str)


@state
class Panel:
    """Three equal dials."""

    dials: Map[Dial, int] = Map((Dial(name), 0) for name in "abc")


hand = Component("hand", each=Dial)


@hand.action(fair=weak)
def turn(s: Panel, dial: Dial) -> None:
    s.dials[dial] = min(s.dials[dial] + 1, 3)


@always
def stays_in_range(s: Panel, dial: Dial) -> Claims:
    yield claim(s.dials[dial] <= 3, "it stays in range")


@always
def is_never_full(s: Panel) -> Claims:
    yield claim(sum(s.dials.values()) < 9, "some dial can turn")


@reachable
def gets_full(s: Panel) -> Claims:
    yield claim(sum(s.dials.values()) == 9, "no dial can turn")


@always_eventually
def returns(s: Panel) -> Claims:
    yield claim(sum(s.dials.values()) < 9, "some dial can turn")


def answers(result: Any) -> list[object]:
    return [(one.name, one.verdict, [len(trace.steps) for trace in one.traces]) for one in result.properties]


@pytest.mark.parametrize(
    ("limits", "states"),
    [
        ({}, 20),
        ({"RENAMED_CALLS": 0}, 64),
        ({"RENAMED_CALLS": 30, "UNMERGED_STATES": 30}, 20),
        ({"RENAMED_CALLS": 30, "UNMERGED_CALLS": 10}, 20),
    ],
)
def test_no_switch_changes_an_answer(limits: dict[str, int], states: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """A search that was given up decides nothing that only the last state shows, and its states do not count."""
    for name, limit in {"SMALL_STATES": 3, **limits}.items():
        monkeypatch.setattr(choice, name, limit)
    properties = [stays_in_range, is_never_full, gets_full, returns]
    system = System(Panel(), components=[hand], properties=properties, symmetric=[Dial])

    result = check_system(system, audit=False)

    assert answers(result) == answers(check_system(system, engine="reference", reductions=False, audit=False))
    assert sum(one.states for one in result.explorations) == states
