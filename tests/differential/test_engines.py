"""Every engine compared with the reference engine, on small random systems: same counts, same answers."""

from collections import Counter
from typing import Any

import attrs
import pytest
from hypothesis import Phase, given
from support.harness.effort import fixed, for_drawn, minimum, scaled
from support.strategies.table_systems import properties_of, tables
from support.strategies.table_systems import system_of as system_of_table
from support.strategies.world_properties import PROPERTIES
from support.strategies.worlds import MOTORS, Plan, Rule, add, system_of, worlds

from clusterproof import Bounds, Claims, System, always, claim
from clusterproof.checker.check.selection import instances_of, selected
from clusterproof.checker.search.engines.choice import ENGINES
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.replay.replay import replay_steps
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun
from clusterproof.checker.search.shared.monitor import LIVENESS
from clusterproof.checker.search.shared.options import Engine, Options
from clusterproof.fairness import Fairness
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.radix_trees import insert

MAX_STATES = 150
"""Larger systems are not compared, because each engine may stop at a different state."""

OPTIONS = Options(bounds=Bounds(states=MAX_STATES), more_seconds=600.0, keep_rows=True, symmetry=False)


def without_memory(compiled: Compiled, property_instances: Any, options: Options) -> EngineRun:
    """Run the reference engine, calling every function every time."""
    return run_reference(compiled, property_instances, attrs.evolve(options, memo=False))


OTHERS: dict[str, Engine] = {name: engine for name, engine in ENGINES.items() if name != "reference"}


@always
def goes_on(_state: object) -> Claims:
    """Always true, so that no search ends early because everything is decided."""
    yield claim(True, "it goes on")


def prepared(system: System[Any]) -> Compiled:
    """Return a compiled system with one more property, which keeps the search going."""
    return Compiled(attrs.evolve(system, properties=[*system.properties, goes_on]))


def explored(compiled: Compiled, engine: Engine, options: Options = OPTIONS) -> EngineRun:
    """Return the result of an engine for all properties of a system."""
    return engine(compiled, instances_of(compiled, selected(compiled.system, None)), options)


def facts(run: EngineRun) -> dict[str, Any]:
    """Return the facts on which all engines must agree."""
    return {
        "counts": (run.states, run.transitions, run.stuttering, run.depth),
        "levels": list(run.levels)[: run.depth + 1],
        "rows": set(run.rows) - {""},
        "exhaustive": (run.exhaustive, run.cut, set(run.exhausted)),
        "fired": {str(instance) for instance in run.fired},
        "marks": run.marks,
        **{f"{a.instance.prop.name} [{a.instance.object_name}]": answer_facts(a) for a in run.answers},
    }


def answer_facts(answer: EngineAnswer) -> object:
    """Return the verdict, and for each claim the steps and faults of its shortest trace.

    Loops are left out, because engines may show different ones.
    """
    if answer.instance.prop.kind in LIVENESS:
        return answer.verdict, len(answer.counterexamples), answer.needs
    shown = {c.says: (len(c.path.steps), sum(i.fault for i, _ in c.path.steps)) for c in answer.counterexamples}
    return answer.verdict, shown, answer.needs


def agree(system: System[Any], seen: Counter[object]) -> None:
    """Assert that all engines give the same result for a system, and that their traces can be replayed."""
    compiled = prepared(system)
    expected = explored(compiled, run_reference)
    if expected.cut is not None:
        seen["too large"] += 1
        return
    for name, engine in OTHERS.items():
        found = explored(compiled, engine)
        assert facts(found) == facts(expected), name
        for shown in (c for answer in found.answers for c in answer.counterexamples):
            replay_steps(compiled, shown.path.rows[0], shown.path.steps, shown.path.rows)
            assert shown.loop_from is None or shown.path.rows[shown.loop_from] == shown.path.rows[-1], name
    seen.update(what_it_was(system, expected))


def what_it_was(system: System[Any], run: EngineRun) -> set[object]:
    """Return the features of the language and the kinds of answers that occurred in a system."""
    kinds = {(a.instance.prop.kind, a.verdict and a.verdict.name) for a in run.answers}
    traits = {
        "some states": run.states > 8,
        "many states": run.states > 30,
        "stuttering": run.stuttering > 0,
        "a pool ran out": bool(run.exhausted),
        "time passed": any(instance.component == "clock" for instance in run.fired),
        "a fault struck": any(instance.fault for instance in run.fired),
        "a lane ran": any(instance.component == "lane" for instance in run.fired),
        "marks": bool(run.marks),
        "untimed": system.timing == "untimed",
        "several starts": len(system.initial_states) > 1,
        "a fault on a trace": any(i.fault for a in run.answers for c in a.counterexamples for i, _ in c.path.steps),
    }
    return kinds | {trait for trait, is_there in traits.items() if is_there}


SOMETIMES = (
    *((kind, verdict) for kind in ("always", "step", "eventually_always", "always_eventually", "leads_to", "reachable")
      for verdict in ("PROVED", "REFUTED")),
    ("always", "UNDETERMINED"), ("eventually_always", "UNDETERMINED"),
    ("always", None), ("step", None), ("leads_to", None),
    "many states", "stuttering", "a pool ran out", "time passed", "a fault struck", "a lane ran", "marks", "untimed",
    "several starts", "a fault on a trace",
)  # fmt: skip


_ADDS_FOREVER = Rule(guards=(), effects=((add, 0, 1),), fair=Fairness.WEAK)
RARE_WORLDS = (Plan(rules=(MOTORS[0], _ADDS_FOREVER), properties=PROPERTIES),)
"""A pool runs out, so that proofs are withheld. Which worlds a seed draws changes with the releases of Hypothesis."""


def test_worlds():
    """All engines agree on systems that use the whole language, with every kind of answer among them."""
    seen: Counter[object] = Counter()

    def compare(plan):
        agree(system_of(plan), seen)

    for fixed_seed in (7, 14):  # one quarter alone lacks some kinds of answers
        for_drawn(200, worlds(PROPERTIES), fixed_seed=fixed_seed)(compare)()
    for plan in RARE_WORLDS:
        compare(plan)
    assert {what: seen[what] for what in SOMETIMES if seen[what] < minimum(2)} == {}


def test_a_fault_without_a_free_id_is_no_way_out():
    """All engines agree on a state in which nothing but a fault could act, if the fault's pool were larger."""
    usual = {"effects": ((add, 0, 1),), "each": "", "fair": None, "within_seconds": None, "budget": 0}
    fills = Rule(guards=(("few things", 0, 1),), urgent=True, fault=False, **usual)
    strikes = Rule(guards=(), urgent=False, fault=True, **usual)
    plan = Plan(rules=(fills, strikes), properties=(), timed=False, starts=1, only_lit=False, deadlock=True)

    agree(system_of(plan), Counter())


def test_tables():
    """All engines agree on systems of guarded updates, with and without time."""
    seen: Counter[object] = Counter()

    @for_drawn(25, tables(timed=True))
    def timed(table):
        agree(system_of_table(table, properties_of(table)), seen)

    @for_drawn(25, tables())
    def untimed(table):
        agree(system_of_table(table, properties_of(table)), seen)

    timed()
    untimed()
    assert seen["too large"] < scaled(10)
    assert seen["some states"] >= minimum(3)


def one_read_short(root: Any, reads: Any, row: str, leaf: Any, who: str) -> Any:
    """Store an evaluation without the slot that it read last."""
    return insert(root, reads[:-1] or reads, row, leaf, who)


def test_a_wrong_engine_is_found_out(monkeypatch):
    """An engine that forgets one slot that was read gives a different result on some of these systems."""
    monkeypatch.setattr("clusterproof.checker.search.shared.memo.insert", one_read_short)

    @fixed(60, phases=[Phase.generate])
    @given(worlds(PROPERTIES))
    def compare(plan):
        compiled = prepared(system_of(plan))
        assert facts(explored(compiled, without_memory)) == facts(explored(compiled, run_reference))

    with pytest.raises(AssertionError):
        compare()
