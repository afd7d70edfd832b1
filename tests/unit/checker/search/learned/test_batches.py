"""A statement that runs on a batch of rows does on each what the whole function does, whatever the row before did."""

from collections.abc import Callable
from typing import Any, NewType

import pytest
from support.harness.cuts import cutting_early

from clusterproof import (
    Claims,
    Component,
    Map,
    SpecError,
    System,
    always,
    choose,
    claim,
    cover,
    require,
    state,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models import mini_cluster
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.schema import Schema

Hook = NewType("Hook", int)
HOOKS = (Hook(0), Hook(1))
ONES_AND_TRUTHS = ((), (0, 1), (2, 1), (1,), (0, True), (2, True), (True,), (False, 1))


@state
class Coat:
    """A record that actions move as a whole."""

    size: int = 0


@state
class Hall:
    """A hall whose initial states differ in `day`, so that one batch has a row for each day."""

    coats: Map[Hook, Coat]
    day: int
    is_done: bool = False
    number: int = 0
    log: tuple[int, ...] = ()
    seen: frozenset[int] = frozenset()


@state
class Rack:
    """Nodes that a built-in function can count."""

    nodes: Map[mini_cluster.NodeId, mini_cluster.Node]
    day: int = 0
    has_rung: bool = False


def hall(change: Callable[[Hall], None], *claims: Callable[[Hall], Claims]) -> System[Hall]:
    """Return a hall in which one change happens once."""
    porter = Component("porter")

    @porter.action
    def work(s: Hall) -> None:
        require(not s.is_done)
        change(s)
        s.is_done = True

    starts = [Hall(coats=Map({hook: Coat(size=hook + day % 2) for hook in HOOKS}), day=day) for day in range(12)]
    return System(starts, components=[porter], properties=[always(each) for each in claims or [anything]])


def anything(s: Hall) -> Claims:
    yield claim(s.day >= 0, "days count up from 0")


def in_batches(system: System[Hall]) -> CheckResult:
    with cutting_early():
        result = check_system(system, engine="learned", symmetry=False, audit=False)
    assert any(one.in_statements and one.calls for one in result.statistics)
    return result


def facts(result: CheckResult) -> Any:
    verdicts = [(one.verdict, sorted(trace.says for trace in one.traces)) for one in result.properties]
    return result.states, result.transitions, result.marks, verdicts, len(result.warnings)


def chooses_on_some_days(s: Hall) -> None:
    s.number = choose((1, 2, 3)) + choose((0, 10)) if s.day % 3 else 0


def marks_on_some_days(s: Hall) -> None:
    if s.day == 7:
        cover("a step that is never taken")
    require(s.day != 7) if s.day != 8 else cover("the eighth day")


def is_large(hook: Hook, s: Hall) -> bool:
    return s.coats[hook].size > 0


def counts(s: Hall) -> None:
    s.number = s.coats.count(is_large, s) + s.day
    require(s.number % 3 == 0)


def gives_up_after_a_mark(s: Hall) -> None:
    if s.day == 5:  # only the whole function may change a record that it has assigned
        s.coats[Hook(0)] = Coat()
        s.coats[Hook(0)].size = 3
        cover("a step that is never taken")
    require(s.day != 5)


def swaps(s: Hall) -> None:
    if s.day % 3:
        s.coats[Hook(0)], s.coats[Hook(1)] = s.coats[Hook(1)], s.coats[Hook(0)]
    require(s.coats[Hook(0)].size > s.coats[Hook(1)].size)


def logs_ones_and_truths(s: Hall) -> None:
    s.log, s.day = ONES_AND_TRUTHS[s.day % 8], 0


def sees_ones_and_truths(s: Hall) -> None:
    s.seen, s.day = frozenset(ONES_AND_TRUTHS[s.day % 8]), 0


@pytest.mark.parametrize(
    "change",
    [
        chooses_on_some_days,
        marks_on_some_days,
        counts,
        gives_up_after_a_mark,
        swaps,
        logs_ones_and_truths,
        sees_ones_and_truths,
    ],
)
def test_actions_have_the_same_steps(change: Callable[[Hall], None]) -> None:
    """Choices, marks, counts and moved records stay in their run, and equal members of other types are told apart."""
    assert facts(in_batches(hall(change))) == facts(check_system(hall(change), engine="reference", audit=False))


def test_a_count_sees_what_its_statement_has_assigned() -> None:
    """Counts with a built-in function have a cache, which knows only the row."""
    admin, node = Component("admin"), mini_cluster.NodeId("a")

    def reboot(s: Rack) -> None:
        s.nodes[node].up = False
        s.has_rung = s.nodes.count(mini_cluster.is_down, s) > 0
        s.nodes[node].up = True

    @admin.action
    def work(s: Rack) -> None:
        require(s.nodes.count(mini_cluster.is_down, s) == 0 and s.day < 12)
        s.day += 1
        if s.day == 10:
            reboot(s)

    @always
    def is_quiet(s: Rack) -> Claims:
        yield claim(not s.has_rung, "the alarm never rings")

    system = System(Rack(nodes=Map({node: mini_cluster.Node()})), components=[admin], properties=[is_quiet])
    assert [each.verdict for each in in_batches(system).properties] == [Verdict.REFUTED]


def test_a_stored_tuple_keeps_its_members() -> None:
    """A specification may compare one with `is`, although an equal object has been stored elsewhere."""
    schema = Schema(hall(swaps).initial_states[0])
    first, second = Coat(size=7), Coat(size=7)
    slot = schema.root.children["log"].slot
    schema.encode(slot, (first, first))

    assert schema.decode[slot][ord(schema.encode(slot, (second,)))][0] is second


def test_a_new_tuple_is_accepted_at_once_only_for_known_members() -> None:
    """A member that only equals a known one may have the wrong type."""
    schema = Schema(hall(swaps).initial_states[0])
    slot = schema.root.children["log"].slot
    numbers = [schema.plain_number(slot, each) for each in ((1,), (1, 1), (1,), (1, 1.0), (1, [1]))]

    assert numbers == [0, 1, 0, -1, -1]


def test_the_loop_sees_that_a_record_was_hashed() -> None:
    """It keeps the containers of the drafts for good, and tidies up only if one of them has content."""
    compiled = Compiled(hall(swaps))
    evaluator, records = compiled.evaluator, compiled.evaluator.drafts.records

    def is_seen_after_hashing(s: Hall) -> bool:
        hash(s.coats[Hook(0)])
        return any(records)

    assert evaluator.condition(is_seen_after_hashing, (), compiled.initial_rows()[0])[0]
    assert not any(records)


def grows(s: Hall) -> None:
    s.number = s.day + 1


def false_on_one_day(s: Hall) -> Claims:
    yield claim(s.number != 9, "it is not nine", s.day)
    yield claim(s.number >= 0, "it is no debt")


def made_on_one_day(s: Hall) -> Claims:
    for _ in range(s.number == 9):
        yield claim(True, "it is nine")


def false_after_another_branch(s: Hall) -> Claims:
    if s.number == 9:
        yield claim(False, "it is not nine")
    yield claim(s.number >= 0, "it is no debt")


def false_before_a_shared_leaf(s: Hall) -> Claims:
    yield claim(s.number != 9, "it is not nine")
    yield claim(s.day >= 0, "days count up from 0")


def false_by_a_variable(s: Hall) -> Claims:
    number = 0
    number += s.number // 9
    yield claim(number == 0, "it is below nine")


def false_by_the_type_of_a_member(s: Hall) -> Claims:
    members = [True if s.number == 9 else 1]
    yield claim(str(members) == "[1]", "it is a number")


@pytest.mark.parametrize(
    "claims",
    [
        false_by_the_type_of_a_member,
        false_on_one_day,
        made_on_one_day,
        false_after_another_branch,
        false_before_a_shared_leaf,
        false_by_a_variable,
    ],
)
def test_properties_make_the_same_claims(claims: Callable[[Hall], Claims]) -> None:
    """Runs share a leaf only if their earlier claims, their own claims and their branches are equal."""
    system = hall(grows, claims)

    assert facts(in_batches(system)) == facts(check_system(system, engine="reference", audit=False))


def test_a_place_among_the_ids_of_a_true_claim_is_refused() -> None:
    """The id of the place is accepted."""

    def blames_a_place(s: Hall) -> Claims:
        yield claim(True, "all is well", s.coats[Hook(0)] if s.number == 9 else Hook(0))

    def blames_an_id(s: Hall) -> Claims:
        yield claim(True, "all is well", (Hook(0),) if s.number == 9 else Hook(0))

    with pytest.raises(SpecError, match="a place in the state cannot be kept"):
        in_batches(hall(grows, blames_a_place))
    assert in_batches(hall(grows, blames_an_id)).properties[0].verdict is Verdict.PROVED
