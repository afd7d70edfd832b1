"""What a check does with the opinion of the kernel, and its warnings about conditions that never change."""

import contextlib
import copy
import dataclasses
import enum
from collections.abc import Callable
from typing import Annotated, Any, Literal

import attrs
import pytest

from clusterproof import (
    Claims,
    Component,
    Map,
    SetOf,
    StepInfo,
    System,
    Timer,
    always,
    claim,
    eventually_always,
    evolve,
    reachable,
    require,
    state,
    step,
    weak,
)  # fmt: skip
from clusterproof.checker import testing
from clusterproof.checker.check import check_system
from clusterproof.checker.check.assumptions import SLOW_STEPS
from clusterproof.checker.reports.terminal.proof_basis import audit_lines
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


@pytest.mark.slow
def test_a_small_proof_is_repeated_and_a_large_one_is_sampled(monkeypatch: pytest.MonkeyPatch) -> None:
    """The result says how far the kernel has followed a proof."""
    monkeypatch.setattr("clusterproof.checker.check.second_opinion.MAX_STATES", 10)
    small, large = (check_system(oven(is_not_cold, gets_warm, top=top)) for top in (3, 20))

    assert (small.verdict, large.verdict) == (Verdict.PROVED, Verdict.PROVED)
    expected = {"states": 4, "complete": True, "replayed": 0, "failed": False, "stopped_by": None}
    assert small.to_json()["kernel"] == expected
    assert "in full: 4 states" in next(audit_lines(small))
    assert "sampled 21 of 21 states" in next(audit_lines(large))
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

    assert (wrong.verdict, other.verdict, goal.verdict) == (Verdict.ERROR, Verdict.UNDETERMINED, Verdict.PROVED)
    assert wrong.reason.endswith(reason)


@pytest.mark.usefixtures("only_jumps")
def test_a_sample_tries_the_last_second_of_a_long_timer() -> None:
    """A run between two timers is found although the kernel cannot visit each second."""
    cook = Component("cook", urgent=False)

    @cook.action
    def look(s: Oven) -> None:
        require(not s.bell.due() and not s.light.armed)
        s.light = Timer(5)

    @always
    def is_dark_in_time(s: Oven) -> Claims:
        yield claim(not (s.bell.due() and s.light.armed and not s.light.due()), "the light is out when it rings")

    result = check_system(System(Oven(bell=Timer(3600)), components=[cook], properties=[is_dark_in_time]))

    assert result.traces[0].steps[0].at_seconds == 3599


@pytest.mark.slow
@pytest.mark.usefixtures("only_jumps")
def test_a_sample_tries_new_orders_of_timers(monkeypatch: pytest.MonkeyPatch) -> None:
    """A run between two timers is found although most steps have nothing to do with them."""
    monkeypatch.setattr("clusterproof.checker.check.second_opinion.MAX_STATES", 10)
    cook = Component("cook", urgent=False)

    @cook.action
    def turn(s: Oven, heat: int) -> None:
        s.heat = heat

    @cook.action
    def look(s: Oven) -> None:
        require(s.heat == 3 and not s.bell.due() and not s.light.armed)
        s.light = Timer(5)

    @always
    def is_dark_in_time(s: Oven) -> Claims:
        yield claim(not (s.bell.due() and s.light.armed and not s.light.due()), "the light is out when it rings")

    system = System(Oven(bell=Timer(60)), components=[cook], properties=[is_dark_in_time], domains={int: range(12)})

    assert [step.at_seconds for step in check_system(system).traces[0].steps if step.action == "look"] == [59]


@always
def is_silent(s: Oven) -> Claims:
    yield claim(not s.bell.due(), "the bell does not ring")


def renewing(prop: Any, **options: Any) -> System[Oven]:
    """Return an oven whose cook winds up the bell again and again."""
    cook = Component("cook", **options)

    @cook.action
    def wind(s: Oven) -> None:
        s.bell = Timer(5)

    return System(Oven(bell=Timer(5)), components=[cook], properties=[prop])


@pytest.mark.parametrize(("seconds", "verdict"), [(4, Verdict.PROVED), (5, Verdict.REFUTED)])
def test_the_deadline_of_a_heartbeat_runs_from_the_start_of_its_timer(seconds: int, verdict: Verdict) -> None:
    """A step that restarts a timer has a deadline, although it changes nothing at first."""
    result = check_system(renewing(is_silent, within_seconds=seconds))

    assert (result.verdict, result.warnings) == (verdict, ())


def test_the_clock_ticks_if_an_urgent_heartbeat_decides_the_verdict() -> None:
    """A clock that jumps would let the bell ring, although it is wound up each second."""
    result = check_system(renewing(is_silent, urgent=True))

    assert (result.verdict, result.warnings) == (Verdict.PROVED, ())


def test_an_urgent_heartbeat_is_a_warning() -> None:
    """A check skips the seconds in which it would happen."""
    (warning,) = check_system(renewing(is_not_cold)).warnings

    assert warning.startswith("cook.wind() restarts a running timer")


@dataclasses.dataclass(frozen=True)
class Recipe:
    """Its name does not count in comparisons."""

    seconds: int = 7
    name: str = dataclasses.field(default="bread", compare=False)


BREAD, REMINDERS = Recipe(), (Timer(3),)


def by_keyword(s: Oven) -> bool:
    return s.bell == Timer(seconds=3)


def by_variable(s: Oven) -> bool:
    soon = Timer(3)
    return s.bell == soon


def by_constant(s: Oven) -> bool:
    return s.bell in REMINDERS


def by_other_seconds(s: Oven) -> bool:
    return s.heat < BREAD.seconds


def by_being_off(s: Oven) -> bool:
    s.light = copy.deepcopy(s.bell)
    return s.light not in (Timer(), Timer(0)) and evolve(s, heat=1).bell.armed


def by_key(s: Oven) -> bool:
    return {Timer(3): True}.get(s.bell, False)


def by_text(s: Oven) -> bool:
    return f"{s.bell}" == "3s"


def by_pattern(s: Oven) -> bool:
    match s.bell:
        case Timer(3):
            return True
    return False


def by_another_field(s: Oven) -> bool:
    s.light = s.bell
    return s.light.seconds == 3


def by_swallowing(s: Oven) -> bool:
    with contextlib.suppress(BaseException):
        return s.bell.seconds == 3
    return False


@pytest.mark.parametrize(
    "is_soon",
    [
        *(by_keyword, by_variable, by_constant, by_key, by_text, by_pattern, by_another_field, by_swallowing),
        *(by_other_seconds, by_being_off),
    ],
)
def test_the_clock_ticks_only_if_a_function_can_notice(is_soon: Callable[[Oven], bool]) -> None:
    """A slow step may then come in any second, also for the kernel."""
    cook = Component("cook", urgent=False)

    @cook.action
    def look(s: Oven) -> None:
        require(is_soon(s))
        s.door = "open"

    @reachable
    def opens(s: Oven) -> Claims:
        yield claim(s.door == "open", "the door is open")

    system = System(Oven(bell=Timer(5)), components=[cook], properties=[opens])

    for audit in (True, False):
        result = check_system(system, audit=audit)
        assert result.verdict is Verdict.PROVED
        assert (SLOW_STEPS in result.assumptions) is (is_soon in (by_other_seconds, by_being_off))


class Heat(enum.Flag):
    """The value without a member has no name."""

    TOP, BOTTOM = 1, 2


@state
class Rack:
    """A record that serves as an id."""

    level: int


@state
class Bakery:
    """Legal values that few specifications have."""

    recipe: Annotated[Recipe, {"note": "any object"}] = BREAD
    heats: frozenset[Heat] = frozenset({Heat(0), Heat.TOP})
    rack: Rack = Rack(level=1)
    used: SetOf[Rack] = SetOf([Rack(level=1), Rack(level=2)])
    prices: Map[str, int] = Map({"bread": 1})


@pytest.mark.slow
def test_unusual_values_keep_their_proofs() -> None:
    """The kernel tells the same values apart as the engines."""
    baker = Component("baker")

    @baker.action
    def rename(s: Bakery) -> None:
        s.recipe = Recipe(name="cake")

    @baker.action
    def move(s: Bakery) -> None:
        s.used.add(s.rack)
        s.rack.level = 2

    @reachable
    def works(s: Bakery) -> Claims:
        yield claim(s.recipe.name == "cake", "there is cake")
        yield claim(s.rack.level == 2 and s.used == {Rack(level=1)}, "the first rack is used")
        yield claim(isinstance(s.prices, Map) and isinstance(s.used, SetOf) and len([*s.heats]) == 2, "types fit")

    result = check_system(System(Bakery(), components=[baker], properties=[works]))

    assert (result.verdict, result.warnings) == (Verdict.PROVED, ())


def test_all_initial_states_have_the_ids_of_the_first() -> None:
    """A later one may give a plain set for a SetOf."""
    baker = Component("baker")

    @baker.action
    def use(s: Bakery, rack: Rack) -> None:
        s.used.add(rack)

    @always
    def has_two_racks(s: Bakery) -> Claims:
        yield claim(len(s.used.universe) == 2, "there are two racks")

    initial = [Bakery(), evolve(Bakery(), used=frozenset({Rack(level=1)}))]

    assert check_system(System(initial, components=[baker], properties=[has_two_racks])).verdict is Verdict.PROVED


@pytest.mark.slow
def test_a_sample_notices_that_time_stands_still(monkeypatch: pytest.MonkeyPatch) -> None:
    """Urgent steps begin after a second, and have more states than the kernel visits."""
    monkeypatch.setattr("clusterproof.checker.check.second_opinion.MAX_STATES", 10)
    monkeypatch.setattr("clusterproof.checker.check.second_opinion.MIN_SAMPLE", 600)
    fan = Component("fan")

    @fan.action
    def turn(s: Oven, by: Literal[-1, 1, 40]) -> None:
        require(s.light.due())
        s.heat = (s.heat + by) % 300

    result = check_system(System(Oven(bell=Timer(5), light=Timer(1)), components=[fan], properties=[is_silent]))

    (limit,) = result.properties[0].limits
    assert limit.detail.startswith("it seems to stand still after +1s")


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


def a_list(s: Oven, _by: StepInfo) -> bool:
    return not [s.heat < limit for limit in (1, 2)]


def half_a_comparison(s: Oven, _by: StepInfo) -> bool:
    return not (s.phase == Phase.IDLE or Phase.BUSY)


def a_case(s: Oven, _by: StepInfo) -> bool:
    match s.phase:
        case "idle" | "busy":
            return True
    return False


def nothing_wrong(s: Oven, by: StepInfo) -> bool:
    return s.door == "open" or s.heat > 9 or by.component == "clock" or s.bell.armed


def with_options(variant: str, hook: Callable[[Oven], bool] | None) -> Callable[[Oven, StepInfo], bool]:
    """Return a condition that depends on options, which are constant on purpose."""

    def is_bad(s: Oven, _by: StepInfo) -> bool:
        return variant == "unsafe" or is_broken(variant) or (hook(s) if hook else False)

    return is_bad


def is_broken(variant: str) -> bool:
    return variant == "broken"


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
        (a_list, r"write all\(...\)"),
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


def test_options_of_a_specification_cause_no_warning() -> None:
    """The variants that a check does not select, and an optional callback, are no mistakes."""
    assert check_system(never(with_options("safe", lambda s: s.heat > 9))).warnings == ()
