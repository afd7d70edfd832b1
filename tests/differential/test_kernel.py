"""The kernel compared with the engines: the sets of steps, and the verdicts. And laws that all verdicts obey."""

import random
from contextlib import suppress
from typing import Any

import attrs
import pytest
from differential.alias_programs import program
from differential.test_plain_python import system_of as system_of_program
from support.harness.effort import is_thorough, minimum, seeds
from support.kubernetes.variety import SYSTEMS
from support.strategies.services import CONDITIONS, service

from clusterproof import Bounds, SpecError, System
from clusterproof.checker.check import check_system
from clusterproof.checker.kernel.graph import Graph, Obligation
from clusterproof.checker.kernel.steps import Semantics, State
from clusterproof.checker.kernel.verdicts import Verdicts
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.memo import remember
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled

pytestmark = pytest.mark.usefixtures("called_once")


def row_of(compiled: Compiled, state: State) -> str:
    """Return the row that stands for a state of the kernel."""
    schema, budgets = compiled.schema, compiled.system.budgets
    row = schema.row(state.copy.root)
    rest = {
        i.budget_slot: budgets[i.action] - state.used.get(i.action, 0) for i in compiled.instances if i.budget_slot >= 0
    }
    rest |= {i.deadline_slot: state.deadlines.get((i.action, i.arguments)) for i in compiled.instances}
    return compiled.renumber(
        row + "".join(schema.encode(slot, rest[slot]) for slot in range(len(row), len(schema.slots)))
    )


def steps_of_both(compiled: Compiled, semantics: Semantics, state: State) -> tuple[set[Any], set[Any]]:
    """Return who acts and the next row, for each step of the engines and for each of the kernel."""
    row = row_of(compiled, state)
    ours = {(step.instance.info, step.row) for step in compiled.steps(row).steps}
    steps = semantics.steps(state._replace(is_quiet=semantics.timed), leaps=True)[0]
    theirs = {(step.call.info, row_of(compiled, step.after)) for step in steps if not step.after.is_quiet}
    return {each for each in ours if each[1] != row}, {each for each in theirs if each[1] != row}


def compare_a_run(seed: int, timing: str) -> int:
    """Assert that the kernel and the engines have the same steps in each state of a run, and return their number."""
    system, draw = attrs.evolve(service(seed, actions=6), timing=timing), random.Random(seed)
    compiled, semantics = Compiled(system), Semantics(system)
    state, compared = semantics.start(system.initial), 0
    assert [row_of(compiled, state)] == compiled.initial_rows()
    for _ in range(12):
        ours, theirs = steps_of_both(compiled, semantics, state)
        assert ours == theirs, (seed, state.copy.root)
        compared += len(ours)
        state = draw.choice([step.after for step in semantics.steps(state)[0]] or [state])
    return compared


@pytest.mark.parametrize("timing", ["timed", "untimed"])
def test_the_steps_are_the_same(timing: str) -> None:
    """In the states of random runs, the kernel and the engines have the same steps."""
    assert sum(compare_a_run(seed, timing) for seed in seeds(40 if timing == "timed" else 12)) >= minimum(300)


def test_a_change_after_require_change_has_the_same_steps() -> None:
    """In the run of this seed, an action gives a field its old value, calls `require_change`, and then changes it."""
    compare_a_run(355002993, "timed")


def test_objects_are_moved_in_the_same_way() -> None:
    """Actions that swap, replace and alias records and collections have the same steps, unless they are refused."""
    compared = 0
    for seed in seeds(60):
        system = system_of_program(program(random.Random(seed).choice, ("one",)), ("one",))
        compiled, semantics = Compiled(system), Semantics(system)
        with suppress(SpecError, UserCodeError):
            ours, theirs = steps_of_both(compiled, semantics, semantics.start(system.initial_states[0]))
            assert ours == theirs, seed
            compared += bool(ours)
    assert compared >= minimum(15)


def kernels_verdicts(semantics: Semantics) -> dict[str, bool] | None:
    """Return whether each property holds, or None for a system that is too large."""
    obligations = [Obligation(prop) for prop in semantics.system.properties]
    graph = Graph(semantics, obligations)
    if not graph.search(lambda: len(graph.visited) > 60, early=True) or any(node.error for node in graph.visited):
        return None
    verdicts = Verdicts(graph, early=True)
    found = {"no-deadlock": verdicts.deadlock()}
    for each in obligations:
        found[each.prop.name] = (verdicts.missed_goal if each.prop.kind == "reachable" else verdicts.violation)(each)
    return {name: violation is None for name, violation in found.items()}


def verdicts_of(system: System[Any], **options: Any) -> dict[str, Verdict | None]:
    """Return the verdicts of the search itself, before an idle fault or a stopped clock voids a proof."""
    result = check_system(system, bounds=Bounds(states=1000), is_whole=False, **options)
    return {one.name: Verdict.PROVED if one.is_voided else one.verdict for one in result.properties}


def test_the_verdicts_are_the_same() -> None:
    """The kernel and the engines agree on all kinds of properties, and each kind gets both verdicts."""
    seen = set()
    for seed in seeds(30, 8, 9, 12, 19, 239024858):  # the named ones have the rare verdicts, and an urgent renewal
        system = attrs.evolve(service(seed, actions=3), timing="timed" if seed % 4 else "untimed")
        semantics = Semantics(system)
        if (holds := kernels_verdicts(semantics)) is not None:
            if semantics.urgent_renewals:  # a check relies on the kernel to notice these, and then lets the clock tick
                system = attrs.evolve(system, timing="ticks")
            for engine in ("reference", "learned")[: 1 + seed % 2]:
                for name, verdict in verdicts_of(system, engine=engine).items():
                    assert (verdict is not Verdict.REFUTED) == holds[name], (seed, engine, name)
                    seen.add((name, verdict))
    assert len({each for each in seen if each[1] is not None}) == 2 * 8


def test_every_counterexample_is_confirmed(monkeypatch: pytest.MonkeyPatch) -> None:
    """The kernel replays the counterexamples of all kinds of properties, and contradicts none."""
    monkeypatch.setattr("clusterproof.checker.check.complete.needs_kernel", lambda *_: True)
    replayed = 0
    for seed in seeds(16):
        system = attrs.evolve(service(seed, actions=4), timing="timed" if seed % 4 else "untimed")
        refuted = [name for name, verdict in verdicts_of(system, audit=False).items() if verdict is Verdict.REFUTED]
        opinion = check_system(system, properties=refuted, bounds=Bounds(states=1000)).second_opinion
        assert opinion is None or not opinion.failed, seed
        replayed += opinion.replayed if opinion else 0
    assert replayed >= minimum(30)


def test_more_behaviours_prove_no_more() -> None:
    """More faults, or no timing, never turn a refuted invariant or deadlock into PROVED."""
    refuted = 0
    for seed in seeds(20):
        system = service(seed, actions=3, conditions=CONDITIONS)  # a cause promises that no timer is due without it
        system = attrs.evolve(system, properties=[each for each in system.properties if each.kind == "always"])
        none = attrs.evolve(system, budgets={a: 0 if a.fault else times for a, times in system.budgets.items()})
        few, more = verdicts_of(none), verdicts_of(system)
        untimed = verdicts_of(attrs.evolve(system, timing="untimed"))
        for smaller, larger in ((few, more), (more, untimed)):
            names = [name for name, verdict in smaller.items() if verdict is Verdict.REFUTED]
            assert Verdict.PROVED not in map(larger.get, names), seed
            refuted += len(names)
    assert refuted >= minimum(15)


@pytest.mark.parametrize("name", list(SYSTEMS) if is_thorough() else ["apply second manifests", "node crashes"])
def test_the_steps_of_clusters_are_the_same(name: str) -> None:
    """In sampled states of clusters, the kernel and the engines have the same steps."""
    system, draw = SYSTEMS[name](), random.Random(0)
    compiled, semantics = Compiled(system), Semantics(system)
    remember(compiled)
    row = compiled.initial_rows()[0]
    for number in range(40):
        if number % 4 == 0:
            value_at = compiled.schema.value_at
            used = {
                i.action: system.budgets[i.action] - value_at(row, i.budget_slot)
                for i in compiled.instances
                if i.budget_slot >= 0
            }
            state = semantics.start(compiled.schema.state(row))._replace(used=used)
            ours, theirs = steps_of_both(compiled, semantics, state)
            assert ours == theirs, number
        row = draw.choice([step.row for step in compiled.steps(row).steps] or compiled.initial_rows())
