"""The caches of the test for symmetry leave out no comparison."""

from typing import Any, NewType

import pytest

from clusterproof import Claims, Component, Map, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.search.engines.learned.orbits import relevant_renamings, symmetry_check

Runner = NewType("Runner", str)
runners = Component("runners", each=Runner)


@state
class Race:
    """It has ids in paths and in a value."""

    laps: Map[Runner, int] = Map(dict.fromkeys(map(Runner, "abc"), 0))
    last: Runner | None = None


@runners.action
def run(s: Race, me: Runner) -> None:
    require(3 not in s.laps.values() and s.last != me)
    s.laps[me] += 1
    s.last = me


@always
def one_wins(s: Race) -> Claims:
    yield claim(sum(laps == 3 for laps in s.laps.values()) <= 1, "at most one has won")


@pytest.mark.slow
def test_the_comparisons_are_those_without_caches(monkeypatch: pytest.MonkeyPatch) -> None:
    """They come in the same order, with the same reads."""
    record, runs = symmetry_check.SymmetryCheck._record, list[list[Any]]()

    def noting(self: Any, function: Any, found: Any, reads: Any) -> Any:
        runs[-1].append((function, found))
        return record(self, function, found, reads)

    monkeypatch.setattr(symmetry_check.SymmetryCheck, "_record", noting)
    system = System(Race(), components=[runners], properties=[one_wins], symmetric=[Runner])
    for size in (1000, 0):
        monkeypatch.setattr(symmetry_check, "MAX_CACHED", size)
        monkeypatch.setattr(relevant_renamings, "_MAX_CACHED", size)
        runs.append([])
        check_system(system, engine="learned", symmetry=True, audit=False)

    assert runs[0] == runs[1] != []
