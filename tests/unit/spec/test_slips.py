"""A natural slip in a specification never gets a false property PROVED."""

import sys
from collections.abc import Callable
from typing import Any, NamedTuple, NewType

import pytest

from clusterproof import (
    Claims,
    Component,
    Property,
    SpecError,
    StepInfo,
    System,
    Table,
    Timer,
    always,
    claim,
    evolve,
    reachable,
    require,
    state,
    step,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.linearizability import answered, linearizable, register


@state
class Count:
    """A number."""

    n: int = 0


counter = Component("counter")


@counter.action
def count_up(s: Count) -> None:
    """The number grows to three."""
    require(s.n < 3)
    s.n += 1


def small(s: Count) -> Claims:
    """The number never reaches three, which is false."""
    yield claim(s.n < 3, "it is small")


def checked(*properties: Property[Any], by: Component = counter, **options: Any) -> CheckResult:
    """Check properties of a number."""
    return check_system(System(Count(), components=[by], properties=properties, **options))


def joined_by_and(s: Count) -> Claims:
    """Python yields only the second claim."""
    yield claim(s.n < 3, "it is small") and claim(s.n >= 0, "it is positive")


def joined_by_all(s: Count) -> Claims:
    """Python finds every claim true."""
    yield claim(all(small(s)), "all is well")


@pytest.mark.parametrize("function", [joined_by_and, joined_by_all])
def test_a_false_claim_is_no_condition(function: Callable[[Count], Claims]) -> None:
    """A claim that Python takes for true although it is false is an error with its line."""
    with pytest.raises(SpecError, match=r"(?s)'it is small' is used as a condition.*at test_slips\.py"):
        checked(always(function))


def test_a_claim_may_be_told_from_none() -> None:
    """A property may test whether there is a claim, and then yield it."""

    @always
    def optional(s: Count) -> Claims:
        if first := next(small(s), None):
            yield first

    assert checked(optional).verdict is Verdict.REFUTED


def test_goals_with_one_text_are_reached_each() -> None:
    """A goal that is reached does not stand in for another one with the same text."""

    @reachable
    def goals(s: Count) -> Claims:
        for wanted in (1, 9):
            yield claim(s.n == wanted, "it gets there", wanted)

    assert [one.reason for one in checked(goals).properties] == ["in no reachable state: it gets there #2"]


JobId = NewType("JobId", str)
type MaybeJob = JobId | None
type Lease = Timer


@state
class Aliased:
    """A state whose types have aliases, as `type Lease = Timer` makes them."""

    jobs: Table[JobId, Count] = Table((JobId("j1"), JobId("j2")), {JobId("j1"): Count()})
    held: tuple[MaybeJob, ...] = (JobId("j1"),)
    lease: Lease = Timer(5)


def test_an_alias_hides_no_id_and_no_timer() -> None:
    """The timer runs out, and the new job does not get the id that is still held."""
    owner = Component("owner")

    @owner.action
    def replace(s: Aliased) -> None:
        require(s.lease.due())
        del s.jobs[JobId("j1")]
        s.jobs.add(Count())
        s.lease = Timer()

    @always
    def exists(s: Aliased) -> Claims:
        yield claim(s.held[0] in s.jobs, "the job exists")

    assert check_system(System(Aliased(), components=[owner], properties=[exists])).verdict is Verdict.REFUTED


class Grant(NamedTuple):
    """A value with a timer inside."""

    expires: Timer


@state
class Hidden:
    """A state whose timer has no field of its own."""

    grant: Grant = Grant(Timer(5))


def test_a_timer_inside_a_value_is_refused() -> None:
    """The clock would never advance it."""
    with pytest.raises(SpecError, match="grant holds a timer that would never run out"):
        check_system(System(Hidden()))


@pytest.mark.parametrize("named", [count_up, counter])
def test_a_name_is_not_compared_with_its_action(named: object) -> None:
    """The comparison would never be true."""

    @step
    def never(_before: Count, _after: Count, by: StepInfo) -> Claims:
        yield claim(named not in (by.action, by.component), "it never acts")

    with pytest.raises(SpecError, match="never equal"):
        checked(never)


def compares(s: Count) -> None:
    """The assignment has one sign too many."""
    s.n == 3  # noqa: B015


def copies(s: Count) -> None:
    """The copy is not assigned."""
    evolve(s, n=3)


def answers(s: Count) -> None:
    """The new history is not assigned."""
    if s.n:
        answered((), "ann")


def judges(s: Count) -> None:
    """The claims are not yielded."""
    [linearizable((), register(first)) for first in range(s.n)]


async def _set_later(s: Count) -> None:
    s.n = 3


def never_awaits(s: Count) -> None:
    """The coroutine never runs."""
    if s.n:
        _set_later(s)


@pytest.mark.parametrize("function", [compares, copies, answers, judges, never_awaits])
def test_a_statement_without_effect_is_refused(function: Callable[[Count], None]) -> None:
    """The system would lack the change that its writer meant."""
    idle = Component("idle")
    idle.action(function)

    with pytest.raises(SpecError, match="has no effect"):
        checked(always(small), by=idle)


def test_an_exit_is_an_error() -> None:
    """`sys.exit()` in a specification does not end the check with the exit code 0."""

    @always
    def leaves(s: Count) -> Claims:
        yield claim(s.n < 3 or sys.exit(), "it is small")

    assert checked(leaves).verdict is Verdict.ERROR


def only_at_nine(s: Count) -> Claims:
    """It makes no claim, because the number never gets there."""
    if s.n == 9:
        yield claim(True, "it is nine")


def test_a_goal_without_a_claim_is_not_reached() -> None:
    """It is UNDETERMINED, like an invariant without a claim."""
    assert checked(reachable(only_at_nine)).verdict is Verdict.UNDETERMINED
    assert checked(always(only_at_nine)).verdict is Verdict.UNDETERMINED


def test_an_empty_domain_is_reported() -> None:
    """Neither the action nor the property vanishes."""
    setter = Component("setter")

    @setter.action
    def set_to(s: Count, n: int) -> None:
        s.n = n

    @always
    def differs(s: Count, n: int) -> Claims:
        yield claim(s.n != n, "it differs")

    system = System(Count(), components=[setter], properties=[always(small), differs], domains={int: range(3, 1)})
    result = check_system(system)

    assert result.never_fired == ("setter.set_to",)
    assert result.warnings == ("differs was not checked: one of its parameters has no values",)
    assert check_system(system, properties=["small", "differs"]).verdict is Verdict.UNDETERMINED


def test_needs_is_a_list() -> None:
    """One text would be read as the names of single letters, so that the property is never checked."""
    with pytest.raises(SpecError, match=r"write needs=\['count_up'\]"):
        always(needs="count_up")
