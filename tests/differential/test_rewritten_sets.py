"""Splitting sets changes no answer where rewritten Python would mean something else."""

from collections import defaultdict
from collections.abc import Callable
from typing import Any

import pytest
from support.systems.language import system_of

from clusterproof import Claims, always, choose, claim, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.engines.learned import splitting
from clusterproof.checker.search.replay.replay import step_text
from clusterproof.checker.testing import replay
from clusterproof.runtime import pushdown
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.split_system import SplitSystem


@state
class Board:
    """Numbers that were called, and what somebody has made of them."""

    called: frozenset[int] = frozenset()
    found: int = 0


def call(s: Board) -> None:
    s.called |= {choose(range(4))}


@always
def is_small(s: Board) -> Claims:
    """It holds."""
    yield claim(s.found < 100, "little was found")


def keys_of_a_defaultdict(s: Board) -> None:
    best: dict[int, int] = defaultdict(int)
    for n in s.called:
        if n > best[n % 3]:  # noqa: PLR1730
            best[n % 3] = n
    s.found = len(best)


def a_set_changes_in_place(s: Board) -> None:
    teams = [{0, 1}]
    for team in teams:
        team -= s.called  # noqa: PLW2901
    s.found = len(teams[0])


def a_closure_reads_late(s: Board) -> None:
    s.found = sum(read() for read in [lambda: n for n in s.called if n < 2])  # noqa: B023


def the_last_member_is_used(s: Board) -> None:
    for n in range(1):
        for n in s.called:  # noqa: PLW2901
            if n < 2:
                s.found = 0
        s.found = n


def checked(act: Callable[[Board], None], **options: Any) -> CheckResult:
    """Check a system with an action that looks at the set."""
    return check_system(system_of(call, act, start=Board(), properties=[is_small]), **options)


def is_split(result: CheckResult) -> bool:
    """Whether a proof rests on split sets."""
    return Reduction.SET_SPLITTING in result.properties[0].reductions


@pytest.fixture(autouse=True)
def _small_sets_are_split(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(splitting, "MANY_SETS", 0)
    monkeypatch.setattr(splitting, "LARGE_SET", 0)


@pytest.mark.parametrize(
    "act", [keys_of_a_defaultdict, a_set_changes_in_place, a_closure_reads_late, the_last_member_is_used]
)
def test_what_would_differ_is_not_rewritten(monkeypatch, act):
    """The rules of the rewriting suffice, even without the comparison with the original function."""
    monkeypatch.setattr(SplitSystem, "evaluate", Compiled.evaluate)
    ours, theirs = checked(act, engine="learned"), checked(act, engine="reference")

    assert (ours.states, ours.transitions) == (theirs.states, theirs.transitions)


def test_a_difference_ends_the_splitting(monkeypatch):
    """If a rule of the rewriting is wrong, the original function shows it, and the search starts again."""
    assert is_split(checked(keys_of_a_defaultdict, engine="learned"))
    monkeypatch.setattr(pushdown, "uses_fixed_values", lambda _condition: True)
    ours, theirs = (checked(keys_of_a_defaultdict, engine=engine) for engine in ("learned", "reference"))

    assert (ours.states, ours.transitions, is_split(ours)) == (theirs.states, theirs.transitions, False)


def test_no_set_is_split_without_reductions():
    """`--reductions off` calls the original functions."""
    assert not is_split(checked(keys_of_a_defaultdict, engine="learned", reductions=False))


@state
class Call:
    """A message whose text does not tell its number."""

    number: int

    def __str__(self) -> str:
        return "a call"


@state
class Desk:
    """Calls, which come in order, and the one that was taken."""

    calls: frozenset[Call] = frozenset()
    found: int = 0


def test_members_with_one_text_have_labels_that_replay():
    """A part of a choice knows only its own members, but a trace needs the label among all of them."""

    def ring(s: Desk) -> None:
        s.calls |= {Call(number=choose(range(4)))}

    def take(s: Desk) -> None:
        s.found = choose(m for m in s.calls if m.number).number

    @always
    def is_polite(s: Desk) -> Claims:
        yield claim(s.found != 3 or len(s.calls) < 4, "the last call waits")

    system = system_of(ring, take, start=Desk(), properties=[is_polite])
    (answer,) = check_system(system, engine="learned").properties
    steps = [step_text(*step) for step in answer.traces[0].run["steps"]]

    assert replay(system, steps)[-1].found == 3
