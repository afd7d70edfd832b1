"""When the learned engine leaves the tree of a function for those of its statements, and that no answer changes."""

from typing import Any, NewType

import pytest

from clusterproof import Claims, Component, Map, System, always, claim, require, state, step
from clusterproof.checker.check import check_system
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.statistics import statistics_rows
from clusterproof.checker.search.engines.learned import splitting
from clusterproof.checker.search.engines.learned.learning import cuts
from clusterproof.models import paxos, philosophers

pytestmark = pytest.mark.slow

Jar = NewType("Jar", int)


@state
class Shelf:
    """Jars of beans, and all beans in the order in which they came."""

    beans: Map[Jar, int]
    history: tuple[Jar, ...] = ()


def shelf(beans: int, *, remembers: bool) -> System[Shelf]:
    """Return two jars into which beans come, with or without a history of their order."""
    cook = Component("cook")

    @cook.action
    def put(s: Shelf, jar: Jar, other: Jar) -> None:
        require(jar != other and s.beans[other] + s.beans[jar] < beans)
        s.beans[jar] += 1
        if remembers:
            s.history += (jar,)

    @always
    def has_space(s: Shelf) -> Claims:
        yield claim(s.beans[Jar(1)] < beans, "the second jar has space")

    @step
    def never_ends_alike(before: Shelf, after: Shelf) -> Claims:
        yield claim(len(after.history) < beans or after.history[-1] != before.history[-1], "the last two differ")

    start = Shelf(beans=Map({Jar(0): 0, Jar(1): 0}))
    return System(start, components=[cook], properties=[has_space, never_ends_alike])


def facts(result: CheckResult) -> Any:
    traces = [(one.verdict, [len(trace.states) for trace in one.traces]) for one in result.properties]
    return result.states, result.transitions, result.depth, traces


def were_cut(result: CheckResult) -> set[str]:
    return {one.name for one in result.statistics if one.in_statements}


def test_small_trees_stay_whole() -> None:
    """Functions whose values repeat are not cut, and are called far less often than there are states."""
    result = check_system(philosophers.system(6), engine="learned")

    assert not were_cut(result)
    assert sum(one.calls for one in result.statistics) < result.states / 10


def test_a_large_tree_is_cut() -> None:
    """The action reads both jars, so its tree would have a path for each state; without reductions it stays."""
    system = shelf(40, remembers=False)
    result, whole = check_system(system, engine="learned"), check_system(system, engine="learned", reductions=False)

    assert facts(result) == facts(whole)
    assert ("cook.put" in were_cut(result), were_cut(whole)) == (True, set())
    assert any("calls of single statements of cook.put" in row for row in statistics_rows(result.statistics))


def test_a_field_with_many_values_leaves_the_arrays(monkeypatch: pytest.MonkeyPatch) -> None:
    """A node would need a child for every history, so an action and a step property are cut whatever they cost."""
    monkeypatch.setattr(cuts, "CALLS", 1 << 20)
    result = check_system(shelf(11, remembers=True), engine="learned")

    assert were_cut(result) == {"cook.put", "never-ends-alike"}
    assert facts(result) == facts(check_system(shelf(11, remembers=True), engine="reference"))


def test_splitting_is_given_up_after_many_calls(monkeypatch: pytest.MonkeyPatch) -> None:
    """The search then begins again with whole sets, and has the same result."""
    split = check_system(paxos.system(ballots=2), engine="learned", symmetry=False)
    monkeypatch.setattr(splitting, "MAX_CALLS", 3)
    whole = check_system(paxos.system(ballots=2), engine="learned", symmetry=False)

    assert [Reduction.SET_SPLITTING in each.reductions for each in (split, whole)] == [True, False]
    assert facts(split) == facts(whole)
