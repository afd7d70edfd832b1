"""Checks of random systems that are killed or run out of memory repeatedly, compared with undisturbed checks."""

import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, suppress
from pathlib import Path
from typing import Any
from unittest import mock

import attrs
import pytest
from hypothesis import Phase
from hypothesis import strategies as st
from support.harness.cuts import cutting_early
from support.harness.effort import for_drawn, only_if_thorough
from support.harness.resuming import Death, cut_short, dying, facts
from support.strategies.hotel_properties import FAIR_TO_IDS, UNFAIR_TO_IDS
from support.strategies.symmetric_systems import recipes, symmetric_system
from support.strategies.table_systems import properties_of, system_of, tables

from clusterproof import Bounds, System
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.engines.learned.learning import journal
from clusterproof.checker.search.engines.learned.orbits import merging
from clusterproof.checker.search.engines.learned.search.breadth_first import LearnedSearch
from clusterproof.checker.search.shared.checkpoints import Checkpoints

FATES: dict[str, Callable[[int], AbstractContextManager[Any]]] = {
    "dies": dying,
    "has no room for one search": lambda moment: cut_short(moment, once=True),
    "has no more room": lambda moment: cut_short(moment, once=False),
}
LIVES = st.lists(
    st.tuples(st.sampled_from(sorted(FATES)), st.sampled_from([1, 2, 0, 3, 5, 8, 12])),  # short checks have few moments
    min_size=3,
    max_size=3,
    unique_by=lambda life: life[0],
)


def checked(make: Callable[[], System[Any]], directory: Path | None = None) -> CheckResult:
    """Return the result of a check with the learned engine.

    directory: where the checkpoints are kept.
    """
    checkpoints = None
    if directory is not None:
        resume = (directory / "check.json").exists()
        checkpoints = Checkpoints(directory=directory, every_seconds=0, resume=resume)
    system = attrs.evolve(make(), bounds=Bounds(states=100))
    return check_system(system, engine="learned", more_seconds=600.0, checkpoints=checkpoints)


def compare(make: Callable[[], System[Any]], lives: list[tuple[str, int]], seen: Counter[str]) -> None:
    """Assert that interruptions do not change the result, and that a finished check is not explored again."""
    expected = facts(checked(make))
    with tempfile.TemporaryDirectory() as place:
        directory = Path(place) / "kept"
        for how, moment in lives:
            with FATES[how](moment), suppress(Death):
                seen[how] += facts(checked(make, directory)) != expected
                continue
            seen[how] += 1
        result = checked(make, directory)
        assert facts(result) == expected

        explores_again = mock.patch.object(LearnedSearch, "_expand_level", side_effect=AssertionError)
        with explores_again, dying(None) as done:
            assert facts(checked(make, directory)) == expected
        assert done == []
    seen["merged"] += any(one.symmetry != "none" for one in result.explorations)
    seen["several"] += len(result.explorations) > 1


@pytest.fixture
def seen(monkeypatch: pytest.MonkeyPatch) -> Iterator[Counter[str]]:
    """Count what happens, such as calls of pieces; functions are cut early here."""
    seen: Counter[str] = Counter()
    note = journal.Journal.record

    def noted(self: journal.Journal, kind: int, *rest: Any, **more: Any) -> None:
        seen["without a tree"] += kind == journal.MISSES
        note(self, kind, *rest, **more)

    monkeypatch.setattr(journal.Journal, "record", noted)
    monkeypatch.setattr(merging, "FEW_RENAMINGS", 0)  # a search that gives up merging leaves no result to resume
    with cutting_early(1, compared_every=5):
        yield seen


@pytest.mark.parametrize("declared", [False, *only_if_thorough(True)])
@pytest.mark.usefixtures("only_jumps")
def test_symmetric_systems(declared: bool, seen: Counter[str]) -> None:
    """A check of a symmetric system has the same counts, verdicts and traces, whether it is interrupted or not."""
    properties = st.lists(st.sampled_from(FAIR_TO_IDS + UNFAIR_TO_IDS), min_size=1, max_size=3, unique=True)

    @for_drawn(6, recipes(fair=True, counting=True), properties, LIVES, phases=[Phase.generate])
    def live(recipe: Any, judged: Any, lives: list[tuple[str, int]]) -> None:
        compare(lambda: symmetric_system(recipe, *judged, declared=declared), lives, seen)

    live()
    assert min(seen["without a tree"], seen["merged"]) > 0
    assert seen["several"]
    assert [how for how in FATES if not seen[how]] == []


@pytest.mark.parametrize("timed", [True, *only_if_thorough(False)])
@pytest.mark.usefixtures("only_jumps")
def test_systems_of_cells(timed: bool, seen: Counter[str]) -> None:
    """A check with timers, serial numbers and counts has the same result, whether it is interrupted or not."""

    @for_drawn(
        6,
        tables(timed=timed).filter(lambda table: table.cells > 2 and len(table.rules) > 3),
        LIVES,
        phases=[Phase.generate],
    )
    def live(table: Any, lives: list[tuple[str, int]]) -> None:
        compare(lambda: system_of(table, properties_of(table)), lives, seen)

    live()
    assert seen["without a tree"] > 0
    assert [how for how in FATES if not seen[how]] == []
