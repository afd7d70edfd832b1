"""The pieces for the clock, deadlines and serial numbers give the steps of whole functions and of the kernel."""

import random
from collections import Counter
from typing import Any

import attrs
import numpy as np
import pytest
from differential.test_kernel import row_of, steps_of_both
from differential.test_statements import all_cut
from support.harness.cuts import cutting_early
from support.harness.effort import minimum, seeds
from support.strategies.services import service

from clusterproof import (
    Claims,
    Component,
    HeldSerial,
    Serial,
    SpecError,
    System,
    Timer,
    always,
    claim,
    cover,
    fresh,
    require,
    state,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.kernel.steps import Semantics
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.learning.cuts import Cuts
from clusterproof.checker.search.engines.learned.trees.effects import AWAITED, END, FIRST, FLAGS
from clusterproof.runtime.schema import patch


def steps_in_pieces(cuts: Cuts, rows: list[str]) -> list[set[tuple[Any, str, bool]]]:
    """Return for each row who can act, the next row, and whether the clock waits for that."""
    learner, found = cuts.learner, [set[tuple[Any, str, bool]]() for _ in rows]
    registers = np.array([[*map(ord, row)] for row in rows], np.int32)
    leaves, passing = cuts.steps(range(len(learner.instances)), registers, lambda _: None)
    arrays = learner.effects.arrays(passing)
    for (index, root), leaf in np.ndenumerate(-2 - leaves):
        for record in arrays.records[arrays.leaves[leaf, 0] : arrays.leaves[leaf + 1, 0]]:
            writes = arrays.writes[record[FIRST] : record[END]].tolist()
            after = patch(rows[index], tuple((learner.columns.slots[column], chr(code)) for column, code in writes))
            if after != rows[index]:
                found[index].add((learner.instances[root].info, after, bool(record[FLAGS] & AWAITED)))
    return found


@pytest.mark.slow
@pytest.mark.usefixtures("called_once")
def test_steps_are_those_of_whole_functions_and_of_the_kernel(monkeypatch: pytest.MonkeyPatch) -> None:
    """In random runs of timed systems with budgets and serial numbers, also if the steps come in several batches."""
    monkeypatch.setattr("clusterproof.checker.search.engines.learned.pieces.consequences.AT_ONCE", 7)
    seen: Counter[str] = Counter()
    for seed in seeds(30):
        system, draw = attrs.evolve(service(seed, actions=5), properties=[]), random.Random(seed)
        cuts, semantics = all_cut(system), Semantics(system)
        compiled, states = cuts.learner.compiled, [semantics.start(system.initial_states[0])]
        for _ in range(12):
            states.append(draw.choice([step.after for step in semantics.steps(states[-1])[0]] or states))
        rows = [row_of(compiled, each) for each in states]
        with cutting_early():
            in_pieces = steps_in_pieces(cuts, rows)
        for each, row, found in zip(states, rows, in_pieces, strict=True):
            outcomes = ((i, outcome) for i in compiled.instances for outcome in compiled.evaluate(row, i).outcomes)
            steps = [step for pair in outcomes if (step := compiled.step(row, *pair)) and step.row != row]
            expected = {(step.instance.info, step.row, compiled.is_awaited(row, step)) for step in steps}
            if later := compiled.advance_clock(row):
                expected.add((compiled.clock.info, later[1], compiled.clock.urgent))
            assert found == expected, seed
            assert steps_of_both(compiled, semantics, each)[1] <= {step[:2] for step in found}, seed
            seen.update(clock=bool(later), overdue=sum(compiled.is_overdue(row, step.instance) for step in steps))

    assert min(seen.values()) >= minimum(10)


@always
def anything(_s: object) -> Claims:
    """This holds everywhere, so that the search visits all states."""
    yield claim(True, "anything goes")


@state
class Oven:
    """An oven whose cake is taken out at once, or at some time."""

    is_out: bool = False
    burns: Timer = Timer(5)


@pytest.mark.parametrize(("urgent", "verdict"), [(True, Verdict.PROVED), (False, Verdict.ERROR)])
def test_an_exception_counts_only_if_the_clock_gets_there(urgent: bool, verdict: Verdict) -> None:
    """An action with a deadline may raise an exception in a state that an urgent step keeps the clock from."""
    cook = Component("cook")

    @cook.action(urgent=urgent)
    def take_out(s: Oven) -> None:
        s.is_out = True

    @cook.action(within_seconds=9)
    def taste(s: Oven) -> None:
        require(s.burns.due() and 1 / s.is_out > 0)
        s.burns = Timer()

    with cutting_early(compared_every=1):
        result = check_system(System(Oven(), components=[cook], properties=[anything]), engine="learned")

    assert result.verdict is verdict


@state
class Page:
    """A page, and the version that a reader has seen."""

    version: Serial = 0
    seen: HeldSerial = None
    note: str = ""


def touch(s: Page) -> None:
    s.version = fresh
    cover("touched")


def look(s: Page) -> None:
    require(s.seen != s.version)
    s.seen = s.version


def note_digits(s: Page) -> None:
    text = "v" + str(s.version)
    s.note = text[:3]


def assign_number(s: Page) -> None:
    s.seen = 0


def checked_in_pieces(*functions: Any) -> Any:
    editor = Component("editor")
    for function in functions:
        editor.action(function)
    with cutting_early(-1):
        return check_system(System(Page(), components=[editor], properties=[anything]), engine="learned")


@pytest.mark.usefixtures("without_new_branches")
def test_statements_read_and_assign_serial_numbers() -> None:
    """No whole function runs for them, and a step counts for `cover` even if renumbering undoes it."""
    result = checked_in_pieces(touch, look)

    assert result.states == 3
    assert {one.name for one in result.statistics if not one.in_statements} <= {"anything"}
    assert "touched" in checked_in_pieces(touch).marks


@pytest.mark.parametrize(("function", "message"), [(note_digits, "uses the digits"), (assign_number, "assigns 0")])
def test_statements_hide_no_misuse_of_a_serial_number(function: Any, message: str) -> None:
    """The errors are those of the whole function."""
    with pytest.raises(SpecError, match=message):
        checked_in_pieces(function)
