"""Set operations in actions and properties: every engine finds the known number of states."""

from typing import NewType

import pytest

from clusterproof import Claims, Component, SetOf, System, always, choose, claim, require, state
from clusterproof.checker.results.verdict import Verdict

pytestmark = pytest.mark.slow

Voter = NewType("Voter", str)
VOTERS = tuple(map(Voter, ("ann", "bob", "cid", "dan")))


@state
class Election:
    """Who voted, and which votes were counted."""

    voted: SetOf[Voter] = SetOf(VOTERS)
    counted: SetOf[Voter] = SetOf(VOTERS)


people = Component("people")


@people.action
def vote(s: Election) -> None:
    """A voter who has not voted yet votes."""
    s.voted |= {choose(set(VOTERS) - s.voted)}


@people.action
def count_votes(s: Election) -> None:
    """Count all votes, if there are new ones."""
    require(s.counted < s.voted)
    s.counted = s.voted | s.counted


@always
def only_votes_are_counted(s: Election) -> Claims:
    """Never refuted."""
    yield claim(s.counted <= s.voted, "who is counted has voted", *(s.counted - s.voted))


@always
def nobody_is_late(s: Election) -> Claims:
    """Refuted by a vote after the first count."""
    yield claim(s.counted in (set(), s.voted), "all votes are counted, or none")


def test_set_operations_mean_the_same_in_every_engine(check):
    """Every engine finds 3 states for each voter: has not voted, has voted, and is counted."""
    system = System(Election(), components=[people], properties=[only_votes_are_counted, nobody_is_late])
    result = check(system, symmetry=False)

    assert [one.verdict for one in result.properties] == [Verdict.PROVED, Verdict.REFUTED]
    assert result.states == 3 ** len(VOTERS)
    assert len(result.traces[0].steps) == 3
