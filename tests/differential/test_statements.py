"""Functions that run statement by statement have the steps and claims of whole functions, and those of the kernel."""

import random
from collections import Counter
from typing import Any

import attrs
import numpy as np
import pytest
from differential import alias_programs, statement_programs
from differential.test_engines import answer_facts, explored
from differential.test_kernel import row_of
from differential.test_plain_python import system_of
from support.harness.cuts import cutting_early
from support.harness.effort import minimum, seeds
from support.strategies.services import service

from clusterproof import Bounds, SpecError, System, always
from clusterproof.checker.kernel.steps import Semantics
from clusterproof.checker.search.engines.choice import ENGINES
from clusterproof.checker.search.engines.learned.learning.cuts import FAILED, Cuts
from clusterproof.checker.search.engines.learned.learning.learner import Learner
from clusterproof.checker.search.engines.learned.pieces import cache
from clusterproof.checker.search.engines.learned.trees.effects import END, FIRST
from clusterproof.checker.search.replay.replay import replay_steps
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.checker.search.shared.options import Options
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.schema import patch

pytestmark = pytest.mark.usefixtures("called_once", "without_new_branches")


def all_cut(system: System[Any]) -> Cuts:
    """Return the pieces of all functions of a system."""
    compiled = Compiled(system)
    findings = [Finding(each) for prop in system.properties for each in compiled.property_instances(prop)]
    cuts = Cuts(Learner(compiled, findings, Options()))
    for root in range(len(cuts.learner.instances)):
        cuts.cut_action(root)
    for number in range(len(findings)):
        cuts.cut_property(number)
    return cuts


def rows_after(cuts: Cuts, root: int, row: str) -> list[str]:
    """Return the row after each outcome of an action, by its pieces."""
    learner = cuts.learner
    (leaves,), passing = cuts.steps([root], np.array([[*map(ord, row)]], np.int32), lambda _: None)
    arrays, leaf = learner.effects.arrays(passing), -2 - leaves[0]
    records = arrays.records[arrays.leaves[leaf, 0] : arrays.leaves[leaf + 1, 0]]
    writes = [arrays.writes[first:end].tolist() for first, end in records[:, [FIRST, END]]]
    return [patch(row, tuple((learner.columns.slots[column], chr(value)) for column, value in own)) for own in writes]


def compare_steps(system: System[Any], draw: random.Random, seen: Counter[str]) -> None:
    """Compare the pieces with the whole functions and with the kernel, in the states of a random run."""
    cuts, semantics = all_cut(system), Semantics(system)
    compiled, state = cuts.learner.compiled, semantics.start(system.initial_states[0])
    for _ in range(6):
        row, found = row_of(compiled, state), set()
        compare_claims(cuts, row, seen)
        for root, instance in enumerate(cuts.learner.instances):
            try:
                expected = [patch(row, each.writes) for each in compiled.evaluate(row, instance).outcomes]
            except (SpecError, UserCodeError) as error:
                with pytest.raises(type(error)):
                    rows_after(cuts, root, row)
                seen["refused"] += 1
                return
            assert rows_after(cuts, root, row) == expected
            found |= {(instance.info, after) for after in expected if after != row}
        steps = semantics.steps(state)[0]
        assert found == {(step.call.info, row_of(compiled, step.after)) for step in steps}
        seen["steps"] += len(found)
        state = draw.choice([step.after for step in steps] or [state])
    seen["statements"] += sum(cuts.statements.calls().values())
    seen["whole"] += cuts.learner.calls_of.total()


def compare_claims(cuts: Cuts, row: str, seen: Counter[str]) -> None:
    for finding in cuts.findings:
        ((leaf,),) = cuts.judge([finding], np.array([[*map(ord, row)]], np.int32), lambda _: None)
        try:
            expected = cuts.learner.compiled.judge(finding.instance, row)
        except UserCodeError:
            assert leaf == FAILED
        else:
            found = cuts.learner.state_judgements.results[leaf][1]
            assert [made for made, _ in found.claims] == [made for made, _ in expected.claims]
            seen["claims"] += len(found.claims)


def system_with_claims(seed: int) -> System[Any]:
    system = system_of(statement_programs.program(seed), ("one", "other"))
    holds = system.components[0].actions[0].function.__globals__["holds"]
    return attrs.evolve(system, properties=[always(holds)])


def test_variables_cross_statements() -> None:
    """Lists, aliases, closures, iterators, unbound names and exceptions mean the same in pieces, which do the work."""
    seen: Counter[str] = Counter()
    for seed in seeds(40):
        compare_steps(system_with_claims(seed), random.Random(seed), seen)

    assert min(seen["steps"], seen["claims"]) >= minimum(100)
    assert seen["statements"] > 10 * seen["whole"]


def test_objects_are_moved_between_statements() -> None:
    """Actions that swap, replace and alias parts of the state have the same steps, or the same kind of error."""
    seen: Counter[str] = Counter()
    for seed in seeds(40):
        draw = random.Random(seed)
        compare_steps(system_of(alias_programs.program(draw.choice, ("one",)), ("one",)), draw, seen)

    assert min(seen["steps"], seen["refused"]) >= minimum(3)


def facts(system: System[Any], engine: str) -> object:
    """The engines' own paths are compared, because a trace leaves out some steps of the clock."""
    compiled, options = Compiled(system), Options(bounds=Bounds(depth=6), symmetry=False)
    run = explored(compiled, ENGINES[engine], options)
    for shown in (each for answer in run.answers for each in answer.counterexamples):
        replay_steps(compiled, shown.path.rows[0], shown.path.steps, shown.path.rows)
    return run.states, run.transitions, [*map(answer_facts, run.answers)]


@pytest.mark.parametrize("timing", ["timed", "untimed"])
def test_searches_are_the_same(timing: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """With timers, budgets, serial numbers and all kinds of properties, also if the cache is often emptied."""
    monkeypatch.setattr(cache, "MAX_ENTRIES", 40)
    for seed in seeds(8, 963987368):  # for the named one, the engines let the clock advance at different steps
        system = attrs.evolve(service(seed, actions=6), timing=timing)
        with cutting_early(compared_every=2 + seed * 1000):
            assert facts(system, "learned") == facts(system, "reference"), seed
