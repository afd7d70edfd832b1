"""The learned engine with merged states compared with the reference engine: same verdicts, equally long traces."""

import random
from collections import Counter
from collections.abc import Callable
from typing import Any

import attrs
import pytest
from hypothesis import strategies as st
from support.harness.effort import for_drawn, minimum
from support.kubernetes.clusters import WORKER, deployment, small_system
from support.strategies.hotel_properties import FAIR_TO_IDS, UNFAIR_TO_IDS, goes_on
from support.strategies.symmetric_systems import UNFAIRLY_COUNTING, Recipe, recipes, symmetric_system
from support.strategies.world_properties import PROPERTIES
from support.strategies.worlds import MOTORS, Plan, system_of, worlds
from support.systems.builtin import NO_FAULTS, example
from support.systems.small import (
    all_is_done,
    at_most_one_thing,
    box,
    done_is_done,
    errand,
    heart,
    it_is_delivered,
    it_settles,
    lease,
    nobody_notices,
    nothing_is_lost,
    shop,
    things_are_new,
)

from clusterproof import Bounds, SpecError, System, strong, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.check.selection import instances_of, out_of_scope, selected
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import run_learned
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.replay.replay import replay_steps
from clusterproof.checker.search.shared.answers import Counterexample, EngineAnswer, EngineRun, fairness_of
from clusterproof.checker.search.shared.monitor import LIVENESS
from clusterproof.checker.search.shared.options import Options
from clusterproof.fairness import Fairness
from clusterproof.models import mini_cluster, philosophers, two_phase_commit
from clusterproof.runtime.compiled import Compiled

MAX_STATES = 600
OPTIONS = Options(bounds=Bounds(states=MAX_STATES), more_seconds=600.0)


def explored(system: System[Any], **options: Any) -> tuple[EngineRun, EngineRun] | None:
    """Return the results of the reference engine and of the learned one, or None
    if the system is too large to compare.
    """
    compiled = Compiled(attrs.evolve(system, properties=[*system.properties, goes_on]))
    property_instances = instances_of(compiled, selected(compiled.system, None))
    expected = run_reference(compiled, property_instances, OPTIONS)
    if expected.cut is not None:
        return None
    found = run_learned(compiled, property_instances, attrs.evolve(OPTIONS, **options))
    for answer in found.answers:
        for shown in answer.counterexamples:
            check_shown(compiled, shown)
    return expected, found


def check_shown(compiled: Compiled, shown: Counterexample) -> None:
    """Assert that a counterexample can be replayed, violates the property, and has a fair loop if it has one."""
    rows = shown.path.rows
    replay_steps(compiled, rows[0], shown.path.steps, rows)
    if shown.instance.prop.kind in LIVENESS:
        around = rows[-1:] if shown.loop_from is None else rows[shown.loop_from :]
        assert around[0] == around[-1]
        judged = [compiled.judge(shown.instance, row) for row in around]
        good = [j.holds if j.response is None else j.response.then for j in judged]
        assert not (all(good) if shown.instance.prop.kind == "eventually_always" else any(good))
        first = len(rows) if shown.loop_from is None else shown.loop_from
        taken = {instance.number for instance, _ in shown.path.steps[first:]}
        check_fair(compiled, list(around), taken)


def check_fair(compiled: Compiled, rows: list[str], taken: set[int]) -> None:
    """Assert that it is fair to repeat these rows forever, or to stay in one."""
    enabled = [{s.instance.number for s in compiled.steps(row).steps if s.row != row} for row in rows]
    for label, promise in fairness_of(compiled).items():
        often = [label in one for one in enabled]
        assert label in taken or not (all(often) if promise is Fairness.WEAK else any(often))


def facts(answer: EngineAnswer) -> object:
    """Return the verdict, and for each claim the length of its trace; engines may show different loops."""
    if answer.instance.prop.kind in LIVENESS:
        return answer.verdict, answer.reason, answer.needs
    shown = {c.says: (len(c.path.steps), sum(i.fault for i, _ in c.path.steps)) for c in answer.counterexamples}
    return answer.verdict, shown, answer.needs


def agree(system: System[Any], seen: Counter[object], **options: Any) -> EngineRun | None:
    """Assert that both engines give the same answer for every property."""
    both = explored(system, **options)
    if both is None:
        seen["too large"] += 1
        return None
    expected, found = both
    for one, other in zip(expected.answers, found.answers, strict=True):
        about = f"{one.instance.prop.name} [{one.instance.object_name}]"
        if other.verdict is None and one.verdict is Verdict.PROVED and one.instance.arguments:
            seen["silent"] += 1  # all claims happened to be about ids that are interchangeable with this one
            continue
        assert facts(other) == facts(one), about
        seen[one.instance.prop.kind, one.verdict and one.verdict.name] += 1
    assert {i.name for i in found.fired} == {i.name for i in expected.fired}
    assert found.marks == expected.marks
    merged = next((run for run in (*found.earlier, found) if run.symmetry != "none"), None)
    seen["merged"] += merged is not None and merged.states < expected.states
    seen["explored again"] += bool(found.earlier)
    return found


KINDS = ("always", "step", "reachable", "eventually_always", "always_eventually", "leads_to")

TAKING_TURNS = Recipe(
    tangled=False,
    guests=2,
    rooms=2,
    present=2,
    rules=((("nobody holds",), ("hold",)), (("holds",), ("let go",)), ((), ("toggle",)), ((), ("mark",))),
    fairness=(strong, weak, weak, weak),
)
"""A hotel in which liveness properties hold, which is rare among random ones."""


@pytest.mark.parametrize("declared", [True, False], ids=["declared", "found"])
def test_random_hotels(declared):
    """Both engines agree on properties of every kind: about all ids, about one id, and about pairs."""
    seen: Counter[object] = Counter()

    @for_drawn(60 if declared else 15, recipes(fair=True, roomy=True), st.integers(0, 2**32))
    def compare(recipe, seed):
        properties = random.Random(seed).sample(FAIR_TO_IDS, 8)  # evenly, so that few examples have every kind
        system = symmetric_system(recipe, *sorted(properties, key=lambda p: p.name), declared=declared)
        agree(system, seen)

    compare()
    agree(symmetric_system(TAKING_TURNS, *FAIR_TO_IDS, declared=declared), seen)
    assert seen["merged"] >= minimum(3)
    assert seen["silent"] < seen["always", "PROVED"] / 20
    if declared:
        assert {(k, v): seen[k, v] for k in KINDS for v in ("PROVED", "REFUTED") if not seen[k, v]} == {}


def test_random_worlds():
    """Both engines agree on systems with time, faults, serial numbers, and a pool whose ids are merged."""
    seen: Counter[object] = Counter()

    @for_drawn(80, worlds(PROPERTIES))
    def compare(plan):
        agree(system_of(plan), seen)

    compare()
    agree(system_of(Plan(rules=MOTORS[2:5], properties=PROPERTIES)), seen)  # few drawn worlds treat their items alike
    assert seen["merged"] >= minimum(3)


def test_properties_that_tell_ids_apart():
    """Both engines agree on a property that names or compares ids, because its states are not merged by these ids."""
    seen: Counter[object] = Counter()

    @for_drawn(
        35, recipes(fair=True, roomy=True), st.sampled_from(UNFAIR_TO_IDS), st.sampled_from(FAIR_TO_IDS), st.booleans()
    )
    def compare(recipe, unfair, fair, declared):
        agree(symmetric_system(recipe, unfair, fair, declared=declared), seen)

    compare()
    assert seen["explored again"] >= minimum(5)


def agree_or_refuse(system: System[Any], seen: Counter[object], *, declared: bool) -> None:
    """Assert that both engines agree, or refuse ids that are declared symmetric but treated differently."""
    try:
        agree(system, seen)
    except SpecError as error:
        seen["an error"] += declared and "treats ids differently that are declared symmetric" in str(error)
        seen["another error"] += not declared


def test_actions_that_tell_ids_apart():
    """An action that treats ids differently is an error if they are declared
    symmetric; otherwise they are not merged.
    """
    seen: Counter[object] = Counter()

    @for_drawn(45, recipes(fair=True, unfair_rules=True, roomy=True), st.sampled_from(FAIR_TO_IDS), st.booleans())
    def compare(recipe, judged, declared):
        agree_or_refuse(symmetric_system(recipe, judged, declared=declared), seen, declared=declared)

    compare()
    assert seen["an error"] >= minimum(5)
    assert not seen["another error"]


def test_hotels_that_count():
    """Both engines agree on systems that count ids, and notice a count that treats ids differently.

    Such a count is noticed even if the states that differ share a leaf of a decision tree.
    """
    seen: Counter[object] = Counter()

    @for_drawn(15, recipes(fair=True, roomy=True, counting=True), st.sampled_from(FAIR_TO_IDS), st.booleans())
    def compare(recipe, judged, declared):
        agree(symmetric_system(recipe, judged, declared=declared), seen)

    @for_drawn(35, recipes(unfair_rules=True, roomy=True, counting=True), st.sampled_from(FAIR_TO_IDS), st.booleans())
    def compare_unfair(recipe, judged, declared):
        agree_or_refuse(symmetric_system(recipe, judged, declared=declared), seen, declared=declared)

    compare()
    compare_unfair()
    assert seen["merged"] >= minimum(3)
    assert seen["an error"] > 0
    assert not seen["another error"]


@pytest.mark.parametrize("guard", UNFAIRLY_COUNTING)
def test_what_counts_unfairly_is_refused(guard):
    """A count or total that treats ids differently is an error if they are declared symmetric."""
    rules = ((("fewer than 3",), ("arrive",)), ((), ("cheer up",)), ((), ("mark",)), ((guard,), ("count",)))
    recipe = Recipe(tangled=False, guests=3, rooms=1, present=0, rules=rules)
    seen: Counter[object] = Counter()

    agree_or_refuse(symmetric_system(recipe, FAIR_TO_IDS[0]), seen, declared=True)
    assert seen["an error"] == 1
    assert not seen["another error"]


CONTRACT: dict[str, Callable[[], System[Any]]] = {
    "two phase commit": lambda: two_phase_commit.system(4),
    "philosophers": lambda: philosophers.system(3),
    "mini cluster": lambda: mini_cluster.system(p=2),
    "box": lambda: box(at_most_one_thing, things_are_new),
    "shop": lambda: shop(nothing_is_lost, all_is_done, done_is_done, jobs=2, crashes=1),
    "lease": lambda: lease(nobody_notices),
    "heart": lambda: heart(it_settles),
    "errand": lambda: errand(it_is_delivered),
    "drain": lambda: small_system(deployment(2), drains=[WORKER], start="apply"),
    "lost node, where scores decide": lambda: small_system(
        deployment(2), workers=2, faults={"crash-node": 1}, scheduler="highest-score"
    ),
    "lost node": lambda: small_system(deployment(2), faults={"crash-node": 1}),
    "crashes": lambda: small_system(deployment(2), faults={"crash-container": 1}, timing="untimed"),
    "lost control plane": lambda: small_system(deployment(2), faults={"stop-control-plane": 1}),
}


@pytest.mark.parametrize("name", CONTRACT)
def test_known_systems(name):
    """Both engines give the same verdicts and equally long traces, on the models and on small clusters."""
    system = CONTRACT[name]()
    system = attrs.evolve(system, bounds=Bounds(), deadlock="allowed")
    compiled = Compiled(attrs.evolve(system, properties=[*system.properties, goes_on]))
    property_instances = [
        a for a in instances_of(compiled, selected(compiled.system, None)) if out_of_scope(compiled, a) is None
    ]
    options = Options(more_seconds=600.0)
    expected, found = (
        run_reference(compiled, property_instances, options),
        run_learned(compiled, property_instances, options),
    )

    assert [facts(answer) for answer in found.answers] == [facts(answer) for answer in expected.answers]


@pytest.mark.parametrize(
    ("system", "states", "merged"),
    [
        (lambda: two_phase_commit.system(5), 8_832, 314),
        (mini_cluster.system, 61_944, 5_738),
        (lambda: example("hello-server", ["replicas-converge"], faults={**NO_FAULTS, "crash-container": 1},
                         timing="untimed"), 9_632, 2_410),
    ],
    ids=["two-phase-commit-5", "mini-cluster", "hello-server"],
)  # fmt: skip
def test_known_counts(system, states, merged):
    """The numbers of merged states, and of the states that they stand for, are those counted by brute force."""
    result = check_system(system(), engine="learned", symmetry=True, sliced=False)
    whole = check_system(system(), engine="learned", symmetry=False, sliced=False)

    assert (result.states, result.full_states, whole.states) == (merged, states, states)
    assert result.symmetry != "none" == whole.symmetry
    assert [p.verdict for p in result.properties] == [p.verdict for p in whole.properties]
