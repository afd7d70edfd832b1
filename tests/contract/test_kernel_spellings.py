"""The methods of sets, `and` and `or` in `require`, and `runs_when` of a process mean the same in every engine."""

from typing import Any

import pytest

from clusterproof import Claims, Component, SetOf, SpecError, System, always, claim, label, process, require, state
from clusterproof.testing import Verdict, check_system

IDS = tuple(range(5))


@state
class Desk:
    """`plain` is what `waiting` would be as a set of Python."""

    waiting: SetOf[int] = SetOf(IDS)
    plain: frozenset[int] = frozenset()
    queue: tuple[int, ...] = ()
    maybe: tuple[int, ...] | None = ()
    count: int = 0
    is_open: bool = True


@always
def agree(s: Desk) -> Claims:
    """Each method has Python's result."""
    for name in ("union", "intersection", "difference", "symmetric_difference", "issubset", "issuperset"):
        yield claim(getattr(s.waiting, name)([1, 2]) == getattr(s.plain, name)([1, 2]), name)


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_the_methods_of_sets(engine: str) -> None:
    """Every subset is reached, and the kernel agrees."""
    clerk = Component("clerk")

    @clerk.action
    def arrive(s: Desk, n: int) -> None:
        s.waiting.update([n], (each for each in (0,) if n not in s.waiting))
        s.plain |= {n, 0} if n not in s.plain else set()

    @clerk.action
    def serve(s: Desk, n: int) -> None:
        try:
            s.waiting.remove(n)
            s.plain -= {n}
        except KeyError:
            s.waiting.clear()
            s.plain = frozenset()

    result = check_system(System(Desk(), components=[clerk], properties=[agree]), engine=engine, symmetry=False)

    assert result.verdict is Verdict.PROVED, result.properties[0].reason
    assert (result.states, result.second_opinion.is_complete) == (32, True)


def outcomes(condition: Any) -> dict[str, Any]:
    """Return the outcomes of an action that calls a function."""

    def act(s: Desk) -> None:
        condition(s)

    return Component("clerk").action(act).outcomes(Desk())


def test_require_looks_through_and_and_or() -> None:
    """An empty collection that is never None disables the step, but a number or an optional operand is ambiguous."""
    assert not outcomes(lambda s: require(s.is_open and s.count == 0 and s.queue))
    assert not outcomes(lambda s: require(not s.is_open or (s.is_open and s.waiting)))
    for ambiguous in (
        lambda s: require(s.is_open and s.count),
        lambda s: require(s.maybe and s.is_open),
        lambda s: require(s.queue or s.maybe),
    ):
        with pytest.raises(SpecError, match="is ambiguous"):
            outcomes(ambiguous)


def test_a_process_runs_only_when_it_may() -> None:
    """`runs_when` gets the id."""

    @process(ids=[1, 2], runs_when=lambda s, me: s.is_open and me == 2)
    async def clerk(s: Desk, me: int) -> None:
        await label("count")
        s.count += me

    @always
    def even(s: Desk) -> Claims:
        yield claim(s.count % 2 == 0, "the count is even")

    result = check_system(System(Desk(), components=[clerk], properties=[even]))

    assert (result.verdict, result.states) == (Verdict.PROVED, 2)
