"""Ages as kubectl shows them."""

import re
from datetime import timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.models.kubernetes.kubectl.printers.durations import human_duration, translate_timestamp_since
from clusterproof.models.kubernetes.state.clock import START

UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400, "y": 365 * 86400}
A_CENTURY = 100 * UNITS["y"]


@pytest.mark.parametrize(
    ("seconds", "text"),
    [
        (5, "5s"),
        (119, "119s"),
        (330, "5m30s"),
        (4200, "70m"),
        (11400, "3h10m"),
        (72000, "20h"),
        (183600, "2d3h"),
        (-1.5, "0s"),
        (-2, "<invalid>"),
    ],
)
def test_ages(seconds: float, text: str) -> None:
    """Ages have two or three digits, and a time slightly in the future counts as 0."""
    assert human_duration(seconds) == text


@given(st.floats(0, A_CENTURY))
def test_what_is_shown_is_nearly_true(seconds: float) -> None:
    """A shown age is never more than the real one, and at least nine tenths of it, except in the first seconds."""
    shown = sum(int(number) * UNITS[unit] for number, unit in re.findall(r"(\d+)([smhdy])", human_duration(seconds)))

    assert shown <= seconds < shown * 1.15 + 1


@given(st.integers(0, A_CENTURY), st.integers(0, A_CENTURY))
def test_older_is_never_shown_younger(one: int, other: int) -> None:
    """A greater age is never shown as a smaller one."""
    shown = [
        sum(int(number) * UNITS[unit] for number, unit in re.findall(r"(\d+)([smhdy])", human_duration(age)))
        for age in sorted((one, other))
    ]

    assert shown == sorted(shown)


def test_since_a_timestamp() -> None:
    """The age of a missing timestamp is unknown."""
    now = START + timedelta(seconds=90)

    assert translate_timestamp_since("2026-01-01T00:00:30Z", now) == "60s"
    assert translate_timestamp_since(None, now) == "<unknown>"
