"""What a check does with the opinion of the kernel, and its warnings about conditions that never change."""

from __future__ import annotations

import enum
from collections.abc import Callable
from typing import Any, Literal

import attrs
import pytest

from clusterproof import (
    Claims,
    Component,
    StepInfo,
    System,
    Timer,
    always,
    claim,
    eventually_always,
    reachable,
    require,
    state,
    step,
    weak,
)  # fmt: skip
from clusterproof.checker import testing
from clusterproof.checker.check import check_system
from clusterproof.checker.reports.proof_basis import audit_lines
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.compiled import Compiled


class Phase(enum.Enum):
    """Traces show a member as its text, which it never equals."""

    IDLE, BUSY = "idle", "busy"


@state
class Oven:
    """It heats in steps."""

    heat: int = 0
    phase: Phase = Phase.IDLE
    door: Literal["open", "shut"] = "shut"
    bell: Timer = Timer()
    light: Timer = Timer()


def oven(*properties: Any, top: int = 3, **options: Any) -> System[Oven]:
    """Return an oven that heats up to a limit."""
    heater = Component("heater", fair=weak)

    @heater.action
    def warm(s: Oven) -> None:
        require(s.heat < top)
        s.heat, s.phase = s.heat + 1, Phase.BUSY

    return System(Oven(), components=[heater], properties=properties, **options)


@always
def is_not_cold(s: Oven) -> Claims:
    yield claim(s.heat >= 0, "it is not cold")


@always
def is_mild(s: Oven) -> Claims:
    yield claim(s.heat < 2, "it is mild")


@eventually_always
def ends_mild(s: Oven) -> Claims:
    yield from is_mild.function(s)


@reachable
def gets_warm(s: Oven) -> Claims:
    yield claim(s.heat == 1, "it is warm")


def test_a_small_proof_is_repeated_and_a_large_one_is_sampled(monkeypatch: pytest.MonkeyPatch) -> None:
    """The result says how far the kernel has followed a proof."""
    monkeypatch.setattr("clusterproof.checker.check.second_opinion.MAX_STATES", 10)
    small, large = (check_system(oven(is_not_cold, gets_warm, top=top)) for top in (3, 20))

    assert (small.verdict, large.verdict) == (Verdict.PROVED, Verdict.PROVED)
    assert small.to_json()["kernel"] == {"states": 4, "complete": True, "failed": False, "stopped_by": None}
    assert "in full: 4 states" in next(audit_lines(small))
    assert "sampled" in next(audit_lines(large))
    assert check_system(oven(is_not_cold), audit=False).second_opinion is None


@pytest.mark.parametrize(
    ("broken", "reason"),
    [
        (is_mild, "it is false that it is mild after heater.warm(), heater.warm()"),
        (ends_mild, "heater.warm(), heater.warm(), heater.warm(), if nothing more happens"),
    ],
)
def test_a_wrong_proof_is_undetermined(broken: Any, reason: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the engines lose a step, no exhaustive proof stays, and the reason has the run of the kernel."""
    steps = Compiled.steps

    def only_the_first(compiled: Compiled, row: str) -> Any:
        found = steps(compiled, row)
        return found if row in compiled.initial_rows() else attrs.evolve(found, steps=[])

    monkeypatch.setattr(Compiled, "steps", only_the_first)
    wrong, other, goal = check_system(oven(broken, is_not_cold, gets_warm), engine="reference").properties

    assert (wrong.verdict, other.verdict, goal.verdict) == (Verdict.UNDETERMINED, Verdict.UNDETERMINED, Verdict.PROVED)
    assert wrong.reason.endswith(reason)


def test_a_violation_between_two_timers_is_a_warning() -> None:
    """A run that the printed assumptions exclude leaves the proof, and is shown with a warning."""
    cook = Component("cook")

    @cook.fault
    def look(s: Oven) -> None:
        require(not s.bell.due())
        s.light = Timer(5)

    @always
    def is_dark_in_time(s: Oven) -> Claims:
        yield claim(not (s.bell.due() and s.light.armed and not s.light.due()), "the light is out when it rings")

    result = check_system(
        System(Oven(bell=Timer(7)), components=[cook], properties=[is_dark_in_time], budgets={look: 1})
    )

    assert result.verdict is Verdict.PROVED
    assert [line.endswith("after +3s, cook.look(), +4s") for line in result.warnings] == [True]


def an_enum_and_a_text(s: Oven, _by: StepInfo) -> bool:
    return s.phase == "busy"


def a_misspelt_action(_s: Oven, by: StepInfo) -> bool:
    return by.action == "wram"


def a_misspelt_literal(s: Oven, _by: StepInfo) -> bool:
    return s.door in ("opne", "open")


def a_timer(s: Oven, _by: StepInfo) -> bool:
    return not s.bell


def a_tuple(s: Oven, _by: StepInfo) -> bool:
    return not (s.heat > 9, "too hot")


def a_method(s: Oven, _by: StepInfo) -> bool:
    return not s.bell.due


def half_a_comparison(s: Oven, _by: StepInfo) -> bool:
    return not (s.phase == Phase.IDLE or Phase.BUSY)


def a_case(s: Oven, _by: StepInfo) -> bool:
    match s.phase:
        case "idle" | "busy":
            return True
    return False


def nothing_wrong(s: Oven, by: StepInfo) -> bool:
    return s.door == "open" or s.heat > 9 or by.component == "clock" or s.bell.armed


def never(is_bad: Callable[[Oven, StepInfo], bool]) -> System[Oven]:
    """Return an oven with the property that a condition never holds."""

    @step
    def is_good(_before: Oven, after: Oven, by: StepInfo) -> Claims:
        yield claim(not is_bad(after, by), "it is good")

    return oven(is_good)


@pytest.mark.parametrize(
    ("is_bad", "warning"),
    [
        (an_enum_and_a_text, "compares a Phase with a text"),
        (a_misspelt_action, "did you mean 'warm'"),
        (a_misspelt_literal, "'opne', which never occurs"),
        (a_timer, r"`s.bell` is always true"),
        (a_tuple, "is always true"),
        (a_method, "call the function"),
        (half_a_comparison, "`Phase.BUSY` is always true"),
        (a_case, "compares a Phase with a text"),
    ],
)
def test_a_condition_that_cannot_change_is_a_warning(is_bad: Any, warning: str) -> None:
    """A test whose proof rests on a condition that cannot change warns of it."""
    with pytest.warns(testing.SpecWarning, match=warning):
        testing.check(never(is_bad))


def test_other_constant_conditions_are_details() -> None:
    """A condition that only happens to be constant causes no warning."""
    result = testing.check(never(nothing_wrong))

    assert any(line.endswith("`s.heat > 9` was always false") for line in result.diagnostics)
