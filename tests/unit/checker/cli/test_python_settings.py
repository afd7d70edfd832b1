"""Settings become arguments of the function that builds a system, each with the type of its parameter."""

import enum
from typing import Any, Literal

import pytest

from clusterproof import Component, System
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.python_targets import python_subject
from clusterproof.checker.request.request import FaultChoice, Request
from clusterproof.models import philosophers


class Pace(enum.Enum):
    """A setting with fixed values."""

    SLOW = "slow"
    FAST = "fast"


def argument(key: str, text: str) -> object:
    """Return the value that a function receives for a setting."""
    received: dict[str, object] = {}

    def make(
        *,
        share: float | None = None,
        rate=0.1,
        mode: str = "1",
        size: int | None = None,
        limit="all",
        pace: Pace | None = None,
        level: Literal["1", 2] = 2,
    ) -> System[Any]:
        received.update(share=share, rate=rate, mode=mode, size=size, limit=limit, pace=pace, level=level)
        return philosophers.system()

    python_subject("shop", Request(settings={key: text}), make)
    return received[key]


@pytest.mark.parametrize(
    ("key", "text", "value"),
    [("share", "0.5", 0.5), ("rate", "-1e3", -1000), ("mode", "02", "02"), ("limit", "3", 3), ("limit", "few", "few")],
)
def test_a_setting_gets_the_type_of_its_parameter(key: str, text: str, value: object) -> None:
    """The annotation decides, then a numeric default; without both, only digits become a number."""
    assert argument(key, text) == value


@pytest.mark.parametrize(("key", "text"), [("share", "half"), ("share", "nan"), ("size", "1.5")])
def test_a_setting_of_another_type_is_refused(key: str, text: str) -> None:
    """A function never receives text where it expects a number."""
    with pytest.raises(UsageError, match=f"--set {key}={text}: shop takes a (whole )?number here"):
        argument(key, text)


def test_a_setting_is_one_of_the_values_of_an_enum_or_a_literal() -> None:
    """The function gets the value itself, and a misspelt one is refused."""
    assert argument("pace", "fast") is argument("pace", "FAST") is Pace.FAST
    assert (argument("level", "1"), argument("level", "2")) == ("1", 2)
    with pytest.raises(UsageError, match="fsat"):
        argument("pace", "fsat")


def test_a_budget_applies_to_all_faults_of_its_name() -> None:
    """Two components may each have a fault that is called crash."""

    def crash(_state: object) -> None:
        pass

    components = [Component("server"), Component("client")]
    budgets = {component.fault(crash): 0 for component in components}
    system = System(philosophers.system().initial, components=components, budgets=budgets)

    subject = python_subject("shop", Request(faults={"crash": FaultChoice(budget=2)}), system)

    assert list(subject.system.budgets.values()) == [2, 2]
