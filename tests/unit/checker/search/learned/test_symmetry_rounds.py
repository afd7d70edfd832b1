"""How many explorations the learned engine needs if ids are interchangeable, and the purpose of each."""

from functools import partial
from typing import Any, NewType

import attrs
import pytest

from clusterproof import (
    Bounds,
    Claims,
    Component,
    Map,
    System,
    Table,
    Whenever,
    always,
    claim,
    eventually_always,
    leads_to,
    require,
    state,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.check.selection import instances_of
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import run_learned
from clusterproof.checker.search.engines.learned import engine
from clusterproof.checker.search.engines.learned.exploration import explore
from clusterproof.checker.search.engines.learned.orbits.classes import find_classes
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.shared.answers import EngineAnswer
from clusterproof.checker.search.shared.options import Options
from clusterproof.runtime.compiled import Compiled

pytestmark = pytest.mark.slow

Worker = NewType("Worker", str)
Parcel = NewType("Parcel", str)


@state
class Parcelled:
    """An existing parcel."""

    sent: bool = False


@state
class Depot:
    """Workers who are up or down, parcels that come and go, and a clock."""

    up: Map[Worker, bool]
    parcels: Table[Parcel, Parcelled]
    ticks: int = 0


staff = Component("staff", fair=weak)


@staff.action
def wake(d: Depot, w: Worker) -> None:
    """A worker gets up."""
    require(not d.up[w])
    d.up[w] = True


@staff.action(fair=None)
def rest(d: Depot, w: Worker) -> None:
    """A worker lies down again."""
    require(d.up[w] and d.ticks == 0)
    d.up[w] = False


@staff.action
def tick(d: Depot) -> None:
    """Time passes when all workers are up."""
    require(all(d.up.values()) and d.ticks < 3)
    d.ticks += 1


@staff.action
def post(d: Depot) -> None:
    """Late in the day, a parcel is posted."""
    require(d.ticks == 3 and not d.parcels)
    d.parcels.add(Parcelled())


@staff.action
def send(d: Depot, p: Parcel) -> None:
    """The parcel is sent."""
    require(p in d.parcels and not d.parcels[p].sent)
    d.parcels[p].sent = True


@always
def few_ticks(d: Depot) -> Claims:
    """A property of all workers."""
    yield claim(d.ticks <= 3, "there are no more than three ticks")


@always
def stays_down(d: Depot, w: Worker) -> Claims:
    """A property of one worker."""
    yield claim(not d.up[w], "it stays down", w)


@always
def never_alone(d: Depot, w: Worker) -> Claims:
    """A property that compares one worker with the others."""
    yield claim(not d.up[w] or sum(d.up.values()) > 1, "it is not the only one who is up", w)


@eventually_always
def gets_up(d: Depot, w: Worker) -> Claims:
    """One worker stays up in the end."""
    yield claim(d.up[w], "it is up", w)


@leads_to
def goes_out(d: Depot, p: Parcel) -> Whenever:
    """A posted parcel is sent."""
    return Whenever(given=p in d.parcels, then=p not in d.parcels or d.parcels[p].sent)


@always
def ann_is_first(d: Depot) -> Claims:
    """A property with the name of a worker in its code."""
    yield claim(not d.up[Worker("ann")] or d.ticks > 0, "ann sleeps while time stands still")


def depot(*properties: Any, declared: bool = True, **options: Any) -> System[Depot]:
    """Return a depot with three workers and two parcels."""
    start = Depot(up=Map((Worker(w), False) for w in ("ann", "bob", "cy")), parcels=Table(map(Parcel, "pq")))
    symmetric = [Worker] if declared else []
    return System(start, components=[staff], properties=properties, symmetric=symmetric, name="depot", **options)


def parts(result: CheckResult) -> list[tuple[str, bool]]:
    """Return for each exploration the ids by which states were merged, and whether it was exhaustive."""
    return [(one.symmetry, one.exhaustive) for one in result.explorations]


checked = partial(check_system, engine="learned")


def test_one_exploration_where_merged_states_say_everything():
    """Properties of all ids or of a single one, and liveness properties that hold, need only one exploration."""
    result = checked(depot(few_ticks, stays_down, goes_out))

    assert parts(result) == [("2 Parcels, 3 Workers", True)]
    assert [one.verdict for one in result.properties] == [
        Verdict.PROVED, *[Verdict.REFUTED] * 3, Verdict.PROVED, None
    ]  # fmt: skip
    assert [trace.run["steps"][0][0] for trace in result.traces] == [
        f"staff.wake({worker})" for worker in ("ann", "bob", "cy")
    ]


def test_promises_about_one_id_are_judged_with_it_told_apart():
    """A liveness property of one worker needs an exploration that distinguishes this worker, and its result applies to
    all.
    """
    result = checked(depot(few_ticks, gets_up))

    assert parts(result) == [("2 Parcels, 3 Workers", True), ("2 Parcels, 2 Workers", True)]
    assert [one.verdict for one in result.properties] == [Verdict.PROVED, *[Verdict.REFUTED] * 3]
    looping = [{step for step, _ in trace.run["steps"]} for trace in result.traces]
    for worker, texts in zip(("ann", "bob", "cy"), looping, strict=True):
        assert {f"staff.wake({worker})", f"staff.rest({worker})"} <= texts


def test_a_property_that_names_an_id_has_an_exploration_of_its_own():
    """A property that names an id has its own exploration, and the others are still judged on merged states."""
    result = checked(depot(few_ticks, ann_is_first))

    assert parts(result) == [("2 Parcels, 3 Workers", True), ("2 Parcels", False)]  # everything is decided by then
    assert [one.verdict for one in result.properties] == [Verdict.PROVED, Verdict.REFUTED]
    assert [trace.run["steps"] for trace in result.traces] == [[["staff.wake(ann)", ""]]]


def test_symmetry_can_be_switched_off():
    """Symmetry can be switched off for a check, or for a system, which a check can override."""
    assert parts(checked(depot(few_ticks), symmetry=False)) == [("none", True)]
    assert parts(checked(depot(few_ticks, symmetry=False))) == [("none", True)]
    assert parts(checked(depot(few_ticks, symmetry=False), symmetry=True)) == [("2 Parcels, 3 Workers", True)]


def test_counts_with_and_without():
    """The report has the number of merged states, and of the states for which they stand."""
    merged, whole = checked(depot(few_ticks)), checked(depot(few_ticks), symmetry=False)

    assert (whole.states, whole.full_states) == (13, 13)
    assert (merged.states, merged.full_states) == (9, 15)
    (told,) = merged.to_json()["explorations"]
    assert (told["symmetry"], told["states"], told["full_states"]) == ("2 Parcels, 3 Workers", 9, 15)
    assert "full_states" not in whole.to_json()["explorations"][0]


def test_a_pool_that_no_walk_met(monkeypatch):
    """If an action unexpectedly uses a pool, the exploration starts again and considers the pool."""
    begun = []

    def explored(*given: Any) -> Any:
        begun.append([(each.hint, each.pooled) for each in given[3].of])
        return explore(*given)

    monkeypatch.setattr(engine, "find_classes", partial(find_classes, walked=1))
    monkeypatch.setattr(engine, "explore", explored)
    result = checked(depot(few_ticks, declared=False))

    assert begun == [[(Parcel, False)], [(Parcel, True)]]
    assert result.properties[0].verdict is Verdict.PROVED
    assert parts(result) == [("2 Parcels", True)]


def test_what_is_left_after_a_bound_is_undetermined():
    """After a bound on states or time, properties of single ids are undetermined, and no further exploration starts."""
    result = checked(depot(few_ticks, gets_up), bounds=Bounds(states=4))
    late = checked(depot(few_ticks, gets_up), bounds=Bounds(seconds=0.0))

    assert {one.verdict for one in (*result.properties, *late.properties)} == {Verdict.UNDETERMINED}
    assert len(late.explorations) == 1


def test_the_first_refutation_ends_it():
    """With --stop-at-first, no further exploration starts after a refutation."""
    result = checked(depot(stays_down, gets_up), stop_at_first=True)

    assert len(result.explorations) == 1
    verdicts = [one.verdict for one in result.properties]
    assert verdicts.count(Verdict.REFUTED) >= 1
    assert set(verdicts[3:]) == {Verdict.UNDETERMINED}


@pytest.mark.parametrize("bits", [64, 96])
def test_wide_fingerprints(bits):
    """Merged states also work with fingerprints of 96 bits."""
    assert checked(depot(few_ticks), fingerprint_bits=bits).states == 9


def test_verification_merges_nothing():
    """`verify` compares the engine with the reference engine without merging states."""
    result = checked(depot(few_ticks), verify=100)

    assert result.verified.startswith("all 13 states")


def test_deadlocks_on_merged_states():
    """A deadlock is found on merged states, and its trace has real names."""
    system = attrs.evolve(depot(few_ticks), deadlock="forbidden")
    result, whole = checked(system), checked(system, symmetry=False)

    assert result.symmetry != "none"
    assert [len(trace.steps) for trace in result.traces] == [len(trace.steps) for trace in whole.traces] == [8]


def test_a_property_of_one_member_of_a_family():
    """A property of only one worker is judged correctly, although merged states
    may show its violation for another one.
    """
    compiled = Compiled(depot(stays_down, never_alone, gets_up, few_ticks))
    property_instances = [
        instance for instance in instances_of(compiled, compiled.system.properties) if instance.arguments != ("ann",)
    ]
    for chosen in ([one] for one in property_instances):
        run, expected = run_learned(compiled, chosen, Options()), run_reference(compiled, chosen, Options())

        assert [one.instance for one in run.answers] == chosen
        assert [shown(one) for one in run.answers] == [shown(one) for one in expected.answers]


def shown(answer: EngineAnswer) -> object:
    """Return the verdict, and the lengths of the traces."""
    return answer.verdict, [len(each.path.steps) for each in answer.counterexamples]


Pair = tuple[Worker, Worker]


@always
def never_the_only_two(d: Depot, pair: Pair) -> Claims:
    """A property of two workers, given as one argument."""
    up = [w for w, is_up in d.up.items() if is_up]
    yield claim(len(up) != 2 or set(up) != set(pair), "they are not the only ones who are up")


def test_ids_inside_of_an_argument():
    """A property of a pair of ids is judged for every pair."""
    workers = [Worker(w) for w in ("ann", "bob", "cy")]
    pairs = [(one, other) for one in workers for other in workers if one < other]
    result = checked(depot(never_the_only_two, few_ticks, domains={Pair: pairs}))
    some = checked(depot(never_the_only_two, few_ticks, domains={Pair: pairs[1:]}))

    assert [one.verdict for one in result.properties] == [*[Verdict.REFUTED] * 3, Verdict.PROVED]
    assert [one.verdict for one in some.properties] == [*[Verdict.REFUTED] * 2, Verdict.PROVED]
    assert {len(trace.steps) for trace in (*result.traces, *some.traces)} == {2}
