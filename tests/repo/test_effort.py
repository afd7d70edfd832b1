"""The profiles draw what tests/README.md says, and the costly tests are those with the dearest cases."""

from types import SimpleNamespace

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from support.harness.costs import costly_among, renewed
from support.harness.effort import (
    FACTORS,
    SEED_VARIABLE,
    all_if_full,
    every_fourth,
    for_drawn,
    minimum,
    only_if_full,
    seeds,
)


def examples(full):
    """Return the numbers that Hypothesis draws."""
    drawn = []

    @for_drawn(full, st.integers())
    def keep(number):
        drawn.append(number)

    keep()
    return drawn


@pytest.fixture
def under(monkeypatch):
    """Return a function that asks about a full number of 12, under a profile and a seed."""

    def ask(function, profile, seed=0):
        with monkeypatch.context() as patch:
            patch.setattr(
                "support.harness.effort.FACTORS", {settings.get_current_profile_name(): FACTORS.get(profile, 0)}
            )
            patch.setenv(SEED_VARIABLE, str(seed))
            return function(12)

    return ask


@pytest.mark.parametrize("draw", [seeds, examples])
def test_a_full_run_adds_cases_to_the_fixed_quarter(under, draw):
    """The same seed repeats them, and another seed gives others."""
    quarter, full = under(draw, "ci"), under(draw, "full", 100)

    assert (len(quarter), len(full), full[:3]) == (3, 15, quarter)
    assert under(draw, "full", 100) == full != under(draw, "full", 200)


def test_a_minimum_grows_with_the_draws(under):
    """It leaves a margin for the cases that nobody has seen."""
    assert [under(minimum, profile) for profile in ("ci", "full", "thorough")] == [3, 7, 43]


@pytest.mark.parametrize(("profile", "further"), [("dev", ""), ("ci", ""), ("full", "ac"), ("thorough", "ac")])
def test_listed_cases_wait_for_a_full_run(monkeypatch, profile, further):
    """The named ones run under every profile, and none runs twice."""
    monkeypatch.setattr("support.harness.effort.settings", SimpleNamespace(get_current_profile_name=lambda: profile))

    assert only_if_full("a", "c") == tuple(further)
    assert all_if_full("abcd", always="dbd") == ["d", "b", *further]


def test_every_fourth_case_does_not_depend_on_the_order():
    """It includes the first, so that even a short table keeps a case."""
    assert every_fourth(range(9)) == every_fourth(reversed(range(9))) == [0, 4, 8]
    assert every_fourth({"only"}) == ["only"]


def test_many_cheap_cases_are_not_costly():
    """A single case that takes less than all of them together may be."""
    seconds = {"dearest": 40.0, "dear": 6.0, **{f"table[{number}]": 1.0 for number in range(10)}}

    assert costly_among(seconds) == {"dearest": 40.0, "dear": 6.0}


def test_a_run_renews_the_costs_of_its_own_files():
    """It keeps those of another file, and drops those of a file that is gone."""
    own, other = "tests/repo/test_effort.py", "tests/repo/test_tidy.py"
    earlier = {f"{own}::renamed": 1.0, f"{other}::kept": 2.0, "tests/repo/test_gone.py::dropped": 3.0}

    assert renewed(earlier, {f"{own}::new[1]": 4.0}) == {f"{other}::kept": 2.0, f"{own}::new": 4.0}
