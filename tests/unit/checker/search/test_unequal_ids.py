"""Ids that start with different values are merged if no action takes them from a pool; the answers stay the same."""

from collections import Counter
from typing import Any

import pytest
from support.harness.effort import for_drawn, minimum
from unit.checker.search.crews import (
    HAND_OVER,
    Member,
    Rule,
    Voyage,
    appoint,
    captains_steer,
    grab,
    hand_over,
    may_steer_awake,
    never_steers,
    sleeps_in_the_end,
    system_of,
    there_is_time,
    voyages,
)

from clusterproof import Bounds, System
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.orbits import merging

pytestmark = pytest.mark.slow

MAX_STATES = 600


@pytest.fixture(autouse=True)
def _merging_few_ids(monkeypatch: pytest.MonkeyPatch) -> None:
    """Merge states of small systems, too."""
    monkeypatch.setattr(merging, "FEW_RENAMINGS", 1)


def answer(one: PropertyResult) -> object:
    """Return what must agree: the verdict, and for states and steps the length of the trace.

    What holds and what is never claimed count as equal, except for `reachable`.
    """
    if one.kind != "reachable" and one.verdict in {None, Verdict.PROVED}:
        return "holds"
    lengths = {len(trace.steps) for trace in one.traces} if one.kind in {"always", "step"} else {0}
    return one.verdict, min(lengths, default=0)


def answers(result: CheckResult) -> dict[tuple[str, str], object]:
    """Return the answers for every property and object."""
    return {(one.name, one.object_name): answer(one) for one in result.properties}


def agree(system: System[Any], seen: Counter[object]) -> None:
    """Assert that a search with merged states has the answers of the reference engine."""
    expected = check_system(system, engine="reference", reductions=False, bounds=Bounds(states=MAX_STATES))
    if any(one.verdict is Verdict.UNDETERMINED for one in expected.properties):
        seen["too large"] += 1
        return
    found = check_system(system, engine="learned", symmetry=True, more_seconds=600.0)
    assert answers(found) == answers(expected)
    seen["merged"] += found.symmetry != "none"
    seen.update((one.kind, one.verdict) for one in expected.properties)


def starting(*, awake: bool = True) -> Any:
    """Return the initial state in which the first of four sailors is captain and steers."""
    return tuple(Member(awake=awake, steers=number == 0) for number in range(4)), 0


@pytest.mark.parametrize(
    "voyage",
    [
        pytest.param(
            Voyage(
                rules=(HAND_OVER, Rule(guards=("after two turns",), effects=(grab,))),
                starts=(starting(),),
                properties=(never_steers,),
            ),
            id="each id has a shortest trace, even if longer ones decide everything",
        ),
        pytest.param(
            Voyage(rules=(HAND_OVER,), starts=(starting(awake=False),), properties=(may_steer_awake,)),
            id="what cannot be reached is refuted for each id",
        ),
        pytest.param(
            Voyage(rules=(HAND_OVER,), starts=(starting(),), properties=(there_is_time, sleeps_in_the_end)),
            id="properties that one search leaves open are searched",
        ),
    ],
)
def test_single_ids(voyage):
    """Answers about one id are its own, although other ids stand for it in merged states."""
    agree(system_of(voyage), Counter())


def test_a_claim_about_an_equal_id_is_enough():
    """A property is checked for every id if its function makes a claim about one of them."""
    pass_on = Rule(guards=("one is captain",), effects=(hand_over, appoint))
    system = system_of(Voyage(rules=(pass_on,), starts=(starting(),), properties=(captains_steer,)))

    result = check_system(system, engine="learned", symmetry=True)

    assert result.symmetry == "4 Sailors"
    assert [one.verdict for one in result.properties] == [Verdict.PROVED] * 4


@pytest.mark.usefixtures("pure_functions")
def test_random_crews():
    """Answers about one id, two ids or all of them are those of a search that merges nothing."""
    seen: Counter[object] = Counter()

    @for_drawn(12, voyages())
    def compare(voyage: Any) -> None:
        agree(system_of(voyage), seen)

    compare()
    assert seen["merged"] >= minimum(5)
